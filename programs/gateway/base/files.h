/* Reading small files. */
#ifndef PAWL_GATEWAY_FILES_H
#define PAWL_GATEWAY_FILES_H

#include "proto/base/bytes.h"
#include "proto/base/error.h"

/* Appends the content of a regular file of at most 4 MiB. Symbolic links are followed and any mode
 * is accepted, as mounted secrets need. `what` names the file in the error. */
MUST_USE enum pawl_error file_read(const char *path, const char *what, struct buffer *out,
                                   struct pawl_diag *diag);

/* All zero for a file that does not exist. */
struct file_version {
    uint64_t device, inode, size, changed_s, changed_ns;
};
/* Updates the version of the file, following links, and returns whether it differs. */
bool file_has_changed(const char *path, struct file_version *version);

#endif
