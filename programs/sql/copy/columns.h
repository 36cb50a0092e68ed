/* Rejects a value that its target column would change without an error or a warning. */
#ifndef PAWL_SQL_COLUMNS_H
#define PAWL_SQL_COLUMNS_H

#include "programs/sql/copy/plan.h"
#include "programs/sql/database/pool.h"
#include "programs/sql/database/rows.h"

enum column_kind {
    COLUMN_OTHER,
    COLUMN_SINGLE,
    COLUMN_DOUBLE,
    COLUMN_DATE,
    COLUMN_TIME,
    COLUMN_LOCAL_TIMESTAMP,
    COLUMN_INSTANT,
    COLUMN_YEAR,
    COLUMN_VARCHAR,
    COLUMN_TRIMMED, /* char of MariaDB */
    COLUMN_BINARY,  /* of a fixed length */
    COLUMN_BYTEA,
    COLUMN_BITS,
    COLUMN_ENUM,
    COLUMN_SET,
    COLUMN_PARSED_JSON,
};

struct target_column {
    enum column_kind kind;
    long scale, length;     /* negative: any */
    const char *definition; /* such as enum('a','b') */
    bool replaces_null;
};

struct columns {
    const struct pool *source, *target;
    struct arena *arena;
    const char *const *names;
    size_t count;
    struct target_column *at;
};

/* Asks the target. In PostgreSQL, the temporary table must exist. */
bool columns_read(struct columns *columns, const struct plan *plan, struct connection *target,
                  struct failure *failure);
bool columns_check(const struct columns *columns, const struct cell *cells,
                   struct failure *failure);

#endif
