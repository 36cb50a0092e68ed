/* How many bytes the files of a namespace use, without listing them for each upload.
 *
 * The note NAMESPACE/.usage has the total, and the time of the last count. A process adds its own
 * files to that total at most once a second. Two that do so at once lose an addition, and a
 * deletion subtracts nothing, so the total is an estimate. The part `files` corrects it. A writer
 * counts only if there is no note of the last day, or before it rejects a file. */
#ifndef PAWL_FILES_USAGE_H
#define PAWL_FILES_USAGE_H

#include "programs/common/files/store.h"

/* Sets `fits_out` to whether `bytes` more stay within the limit of the namespace. */
MUST_USE enum pawl_error file_usage_check(struct file_store *store, const char *space,
                                          uint64_t bytes, bool *fits_out, struct pawl_diag *diag);
/* Adds a file that was stored. */
void file_usage_add(struct file_store *store, const char *space, uint64_t bytes);
/* Records the result of a count. */
void file_usage_correct(struct file_store *store, const char *space, uint64_t bytes);

#endif
