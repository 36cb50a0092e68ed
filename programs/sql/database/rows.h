/* Converts the rows that a statement returns to workflow values. */
#ifndef PAWL_SQL_ROWS_H
#define PAWL_SQL_ROWS_H

#include "programs/sql/database/database.h"

enum cell_kind {
    CELL_TEXT, /* also decimals, and every type that has no kind of its own */
    CELL_BOOL, /* t or f */
    CELL_INTEGER,
    CELL_FLOAT,
    CELL_JSON,
    CELL_BYTES,
    CELL_TIMESTAMP,     /* 2026-12-31 23:59:59.5 */
    CELL_TIMESTAMP_UTC, /* the same, perhaps with +00 */
};

struct cell {
    const char *name;
    enum cell_kind kind;
    struct bytes text; /* `data` is NULL for NULL */
    /* Only from MariaDB. An unordered column does not compare with its text as it sorts. */
    bool is_decimal, is_unordered;
};

/* Appends a row to the statement's result. Fails with FAILURE_TOO_LARGE at the batch's limit. */
bool row_append(struct batch *batch, struct statement *statement, const struct cell *cells,
                size_t count, struct failure *failure);

void base64_pack(struct bytes bytes, struct buffer *out);

#endif
