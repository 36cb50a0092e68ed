/* Reads the annex of a backup to its end, and checks or restores its files. */
#ifndef PAWL_CLI_FILES_UNPACKING_H
#define PAWL_CLI_FILES_UNPACKING_H

#include "programs/cli/files/annex.h"
#include "programs/cli/files/folder.h"

/* Continues where pawld, whose answer is `summary`, has stopped. Reads the first record's head.
 * Close the reader also after a failure. */
MUST_USE enum pawl_error unpacking_open(struct annex_reader *reader, const char *backup,
                                        struct bytes summary, struct pawl_diag *diag);
void unpacking_close(struct annex_reader *reader);

/* Restores the intact files into `to`, for the node in `data`, or only checks them if `to` is NULL.
 * Prints each file that is missing afterwards, and then returns PAWL_E_CORRUPT. A check also
 * returns that for any incomplete backup. The reader keeps the verdict. */
MUST_USE enum pawl_error unpacking_run(struct annex_reader *reader, struct walk *walk,
                                       const char *data);

#endif
