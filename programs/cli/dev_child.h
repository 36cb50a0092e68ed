/* The child processes of `pawl dev`. */
#ifndef PAWL_CLI_DEV_CHILD_H
#define PAWL_CLI_DEV_CHILD_H

#include <sys/types.h>

#include "proto/base/error.h"

/* Forks; *child_out is 0 in the child. The child gets no signals from the terminal, and the kernel
 * kills it when this process exits. */
MUST_USE enum pawl_error dev_child_fork(pid_t *child_out, struct pawl_diag *diag);
/* In the child: appends its standard output and error to a file, or exits. */
void dev_child_log(const char *path);

#endif
