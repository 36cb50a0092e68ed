/* Shelf: all rows of an engine in memory, for whoever tries something out. A node has them in
 * node/store/. */
#ifndef PAWL_WORKFLOW_ROWS_SHELF_H
#define PAWL_WORKFLOW_ROWS_SHELF_H

#include "proto/messages/rows.h"

struct shelf_row {
    uint8_t table;
    struct bytes key, value; /* owned */
};

/* Zeroed, there are none. */
struct shelf {
    struct shelf_row *row; /* ascending by table and key */
    size_t count, capacity;
    bool is_failed; /* there was no memory for a write */
};

void shelf_done(struct shelf *shelf);
/* For tests. False: there is no such row. */
bool shelf_get(const struct shelf *shelf, enum row_table table, struct bytes key,
               struct bytes *value_out);
/* For tests: the first row of a table; NULL: it is empty. */
const struct shelf_row *shelf_first(const struct shelf *shelf, enum row_table table);
void shelf_write(struct shelf *shelf, const struct row_write *write);
/* What it shows is alive until the row is written again. */
struct view shelf_view(struct shelf *shelf);

#endif
