/* Streams rows into a table of PostgreSQL, with COPY. */
#ifndef PAWL_SQL_LOAD_H
#define PAWL_SQL_LOAD_H

#include "programs/sql/database/rows.h"

struct load {
    struct connection *connection;
    struct buffer unsent;
};

/* Runs `copy ... from stdin`. After a success, the connection accepts no batch until load_end. */
bool load_begin(struct load *load, const char *sql, struct failure *failure);
/* The cells have PostgreSQL's text. load_end reports a value that the server rejects. */
bool load_row(struct load *load, const struct cell *cells, size_t count, struct failure *failure);
bool load_end(struct load *load, struct failure *failure);

#endif
