/* Reads whole files. Symbolic links are followed and any mode is accepted, as mounted secrets need.
 * Pass an empty buffer, and free it after a failure too. */
#ifndef PAWL_RUNTIME_FILE_H
#define PAWL_RUNTIME_FILE_H

#include "proto/base/bytes.h"
#include "proto/base/error.h"

/* Reads a file, or waits for the end of a pipe. Returns PAWL_E_IO, PAWL_E_NO_MEMORY, or
 * PAWL_E_LIMIT with the first bytes_max bytes. `reason` does not name the file. */
MUST_USE enum pawl_error file_read(const char *path, size_t bytes_max, struct buffer *out,
                                   struct pawl_diag *reason);
/* Reads a regular file of 1 byte to 4 MiB, and never waits for a pipe, so an event loop may call
 * it. Any failure is PAWL_E_INVALID, with a message that calls the file `what`. */
MUST_USE enum pawl_error file_read_regular(const char *path, const char *what, struct buffer *out,
                                           struct pawl_diag *diag);
/* Opens a regular file for reading, and never waits for a pipe. Returns -1 after a failure. */
int file_open_regular(const char *path, uint64_t *size_out, struct pawl_diag *reason);
/* The same, but fails for a symbolic link. For directories that less trusted programs can write. */
int file_open_no_link(const char *path, uint64_t *size_out, struct pawl_diag *reason);

/* All zero for a file that does not exist. */
struct file_version {
    uint64_t device, inode, size, changed_s, changed_ns;
};
/* Updates the version of the file, following links, and returns whether it differs. */
bool file_has_changed(const char *path, struct file_version *version);

#endif
