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
    CELL_TIMESTAMP_UTC, /* the same, perhaps with an offset */
};

/* What a copy must also know about the type of a cell. */
enum cell_variant {
    VARIANT_NONE,
    VARIANT_SINGLE, /* a float of 4 bytes */
    VARIANT_PADDED, /* char(n) of PostgreSQL */
    VARIANT_BITS,
    VARIANT_PARSED, /* JSON without repeated keys */
};

struct cell {
    const char *name;
    enum cell_kind kind;
    enum cell_variant variant;
    struct bytes text; /* `data` is NULL for NULL */
    /* Only from MariaDB. An unordered column does not compare with its text as it sorts. */
    bool is_decimal, is_unordered;
    uint8_t bit_count;
};

/* Appends a row to the statement's result. Fails with FAILURE_TOO_LARGE at the batch's limit. */
bool row_append(struct batch *batch, struct statement *statement, const struct cell *cells,
                size_t count, struct failure *failure);

/* Returns true if the nearest float has all the digits of the number. */
bool number_fits_float(struct bytes text, bool is_single);
/* Returns true if each number in the document fits a 64-bit integer or a double. */
bool json_fits_floats(struct bytes json);

#endif
