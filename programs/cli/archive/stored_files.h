/* Copies the stored files of archived runs to DIR/files/NAMESPACE/ID, the layout of a file store.
 * pawl-connect makes each copy, because it has the code for every kind of store. */
#ifndef PAWL_CLI_ARCHIVE_STORED_FILES_H
#define PAWL_CLI_ARCHIVE_STORED_FILES_H

#include "programs/common/shell/command.h"

/* Finds the store, and returns whether the cluster has one. Call this before the process has
 * threads. Fails if the connection does not lead to the store's settings. */
MUST_USE enum pawl_error stored_files_find(const struct arguments *arguments, bool *has_store_out,
                                           struct pawl_diag *diag);
/* Copies the file NAMESPACE/ID. The copy is durable after the next sync of `folder`. Returns
 * PAWL_E_NOT_FOUND if the store works, but does not have the file. Any thread may call this. */
MUST_USE enum pawl_error stored_file_copy(const char *folder, struct bytes key,
                                          struct pawl_diag *diag);

#endif
