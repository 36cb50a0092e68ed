/* Checks and restores the files of the backup that a command names. `summary` is pawld's answer
 * about that backup. */
#ifndef PAWL_CLI_FILES_COPIES_H
#define PAWL_CLI_FILES_COPIES_H

#include "programs/common/shell/command.h"

/* Fails if a file is missing or corrupt, and prints each. Warns, and sets `may_miss_files_out`, if
 * there is no folder or list, or if the list may not have every referenced file. */
MUST_USE enum pawl_error copies_verify(const struct arguments *arguments, struct bytes summary,
                                       bool *may_miss_files_out, struct pawl_diag *diag);
/* Copies the intact files into the store of the restored node, and checks that store likewise. */
MUST_USE enum pawl_error copies_restore(const struct arguments *arguments, struct bytes summary,
                                        struct pawl_diag *diag);

#endif
