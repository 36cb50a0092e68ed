/* Replaces a file of the user's project. */
#ifndef PAWL_CLI_TYPES_FILE_H
#define PAWL_CLI_TYPES_FILE_H

#include "proto/base/bytes.h"
#include "proto/base/error.h"

/* Writes all of `content` or nothing. Follows a symbolic link, and keeps the file's mode. */
MUST_USE enum pawl_error file_replace(const char *path, struct bytes content,
                                      struct pawl_diag *diag);

#endif
