/* The rows of one state. A state shares each row with its successors until they overwrite it. */
#ifndef PAWL_TESTS_WORKFLOW_EXPLORE_ROWS_H
#define PAWL_TESTS_WORKFLOW_EXPLORE_ROWS_H

#include "proto/messages/rows.h"

struct shared_row {
    uint32_t reference_count;
    uint8_t table;
    uint64_t sum; /* its share of the fingerprint */
    struct row row;
    uint8_t data[];
};

/* A zeroed one is empty. */
struct rows {
    struct shared_row **sorted; /* by table and key */
    size_t count, capacity;
    uint64_t sum; /* of all rows */
};

struct rows rows_copy(const struct rows *rows);
void rows_done(struct rows *rows);
void rows_write(struct rows *rows, const struct row_write *write, uint64_t sum);
/* Returns the row at that position of a table, or NULL after its last one. */
const struct row *rows_at(const struct rows *rows, enum row_table table, size_t position);
struct view rows_view(struct rows *rows);

#endif
