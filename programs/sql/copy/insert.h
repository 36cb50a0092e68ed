/* Writes the rows of a copy to MariaDB or MySQL, in chunks that each are one multi-row insert.
 * The first chunk begins the step's transaction, which the server ends if the connector freezes. */
#ifndef PAWL_SQL_INSERT_H
#define PAWL_SQL_INSERT_H

#include "programs/sql/copy/plan.h"
#include "programs/sql/database/rows.h"
#include "programs/sql/steps/transaction.h"

struct insert {
    struct transaction *transaction;
    const struct plan *plan;
    struct writes writes;

    /* The chunk. The parameters have only the sizes of their values until it is sent. */
    struct parameter *parameters;
    struct buffer values;
    size_t rows, count;
};

/* Checks that the table has the index that `upsert` names. */
bool insert_begin(struct insert *insert, struct arena *arena);
/* The cells have the text of their source, except that bytes are decoded. */
bool insert_row(struct insert *insert, const struct cell *cells, size_t count);
/* Sends the chunk, and inserts the step's key even if there is no row. */
bool insert_flush(struct insert *insert);

#endif
