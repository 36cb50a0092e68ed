/* Writes rows into the file store as they arrive, so that their number does not matter. The errors
 * are those of row_writer.h and of the store. */
#ifndef PAWL_RESULTS_ROW_FILE_H
#define PAWL_RESULTS_ROW_FILE_H

#include "programs/common/files/store.h"
#include "programs/common/results/row_writer.h"

struct row_file {
    struct row_writer rows; /* for CSV, the caller finds its columns and calls row_writer_begin */
    struct file_writer *writer;
    struct bytes options;
};

/* `options` has those of row_writer_init, and `type`. Call row_file_close whatever the result. */
MUST_USE enum pawl_error row_file_open(struct row_file *file, struct file_store *store,
                                       const char *space, struct bytes options,
                                       struct pawl_diag *diag);
MUST_USE enum pawl_error row_file_add(struct row_file *file, struct bytes row,
                                      struct pawl_diag *diag);
/* Makes the file durable, and appends its reference. */
MUST_USE enum pawl_error row_file_commit(struct row_file *file, struct buffer *out,
                                         struct pawl_diag *diag);
/* Leaves nothing of a file that was not committed. Accepts a zeroed or a closed one. */
void row_file_close(struct row_file *file);

#endif
