/* Writes the files of `pawl cluster prepare` into a directory, as one set.
 *
 * The whole set is first stored in one hidden file. A run that is killed after that is completed by
 * the next run, so the files of a directory always belong together. No file is ever overwritten.
 */
#ifndef PAWL_CLI_PREPARED_FILES_H
#define PAWL_CLI_PREPARED_FILES_H

#include "proto/base/bytes.h"
#include "proto/base/error.h"

#define FORMATION_FILE "formation.json"

/* `files` maps file names to their contents, and includes FORMATION_FILE. It is ignored if the
 * directory already has a set; *is_existing_out is then true. Returns PAWL_E_EXISTS if the
 * directory has no set but one of the names is taken, and PAWL_E_IO. */
MUST_USE enum pawl_error prepared_files_write(const char *path, struct bytes files,
                                              bool *is_existing_out, struct pawl_diag *diag);

#endif
