/* Checks and restores the files of the backup that a command names. `summary` is pawld's answer
 * about that backup. */
#ifndef PAWL_CLI_FILES_COPIES_H
#define PAWL_CLI_FILES_COPIES_H

#include "programs/common/shell/command.h"

enum copies_extent {
    COPIES_ALL,
    COPIES_OMITTED,       /* on purpose, when the backup was made or for this check */
    COPIES_OF_THIS_STORE, /* a warning has named referenced files that may be another store's */
};

/* Fails if a file is missing or corrupt, and prints each. */
MUST_USE enum pawl_error copies_verify(const struct arguments *arguments, struct bytes summary,
                                       enum copies_extent *extent_out, struct pawl_diag *diag);
/* Checks only what is in the backup's own file. */
MUST_USE enum pawl_error copies_inspect(const struct arguments *arguments, struct bytes summary,
                                        struct pawl_diag *diag);
/* Copies the intact files into the store of the restored node, and checks that store likewise. */
MUST_USE enum pawl_error copies_restore(const struct arguments *arguments, struct bytes summary,
                                        struct pawl_diag *diag);

#endif
