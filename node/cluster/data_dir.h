/* The data directory: everything that a node knows.
 *
 * 1. It belongs to one process at a time (a lock).
 * 2. That its node has begun to take part in a cluster is remembered by a mark of its own, beside
 * the identity.
 */
#ifndef PAWL_NODE_CLUSTER_DATA_DIR_H
#define PAWL_NODE_CLUSTER_DATA_DIR_H

#include "proto/base/arena.h"
#include "proto/base/error.h"

/* In the directory of a node that runs: where programs of its own machine and user connect. */
#define SOCKET_NAME "pawl.sock"

struct data_dir {
    int fd;      /* of the directory */
    int lock_fd; /* -1: it had no lock file, and was not given one */
};

/* What a call that wrote has come to: PAWL_E_DISK_FULL or PAWL_E_IO. */
enum pawl_error data_dir_error(int error_number);

/* Make the directory if it is missing (its parent must exist), lock it. PAWL_E_LOCKED: another
 * process holds it; PAWL_E_IO. */
MUST_USE enum pawl_error data_dir_open(const char *path, struct data_dir *dir_out,
                                       struct pawl_diag *diag);
/* The same for one that is there, and nothing is made. PAWL_E_NOT_FOUND: it is not. */
MUST_USE enum pawl_error data_dir_open_there(const char *path, struct data_dir *dir_out,
                                             struct pawl_diag *diag);
void data_dir_close(struct data_dir *dir);

/* Append a file to text_out. PAWL_E_NOT_FOUND, PAWL_E_IO, PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error data_dir_read(const struct data_dir *dir, const char *name,
                                       struct buffer *text_out, struct pawl_diag *diag);
/* A whole file in place of what was there: durable, all or nothing. PAWL_E_DISK_FULL, PAWL_E_IO. */
MUST_USE enum pawl_error data_dir_write(const struct data_dir *dir, const char *name,
                                        struct bytes text, struct pawl_diag *diag);

/* Leave the mark, durably; again is harmless. PAWL_E_DISK_FULL, PAWL_E_IO. */
MUST_USE enum pawl_error data_dir_begin(const struct data_dir *dir, struct pawl_diag *diag);
bool data_dir_has_begun(const struct data_dir *dir);
bool data_dir_has_store(const struct data_dir *dir);
/* The mark is there, or a log, or a store: there must be an identity too. */
bool data_dir_is_used(const struct data_dir *dir);

/* Remember, durably, that this node takes no part any more, and why. PAWL_E_IO. */
MUST_USE enum pawl_error data_dir_stop(const struct data_dir *dir, struct bytes why,
                                       struct pawl_diag *diag);
/* What was remembered, in the arena; size 0: nothing was, or a person has taken it away. */
MUST_USE enum pawl_error data_dir_stopped(const struct data_dir *dir, struct arena *arena,
                                          struct bytes *why_out, struct pawl_diag *diag);

#endif
