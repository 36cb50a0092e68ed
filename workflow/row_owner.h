/* Finds the run to which a single row belongs, for a reader of a backup that has no store. */
#ifndef PAWL_WORKFLOW_ROW_OWNER_H
#define PAWL_WORKFLOW_ROW_OWNER_H

#include "proto/base/arena.h"
#include "proto/messages/rows.h"

/* Returns false unless the row's table holds the values of runs. */
bool wf_row_run(const struct row_write *row, struct arena *arena, struct id128 *run_out);
/* Takes a row of TABLE_INSTANCE. Returns false if it cannot be read. */
bool wf_header_names(struct bytes header, struct arena *arena, struct bytes *namespace_out,
                     struct bytes *workflow_id_out);

#endif
