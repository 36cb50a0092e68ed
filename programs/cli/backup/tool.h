/* Runs the programs that a backup needs, such as age and rclone, on files without a name. A command
 * that is killed therefore leaves neither a process nor an unencrypted copy behind. */
#ifndef PAWL_CLI_BACKUP_TOOL_H
#define PAWL_CLI_BACKUP_TOOL_H

#include "proto/base/bytes.h"
#include "proto/base/error.h"

/* Returns $TMPDIR, or its default. */
const char *scratch_directory(void);
/* Creates a file there, for reading and writing. *fd_out is -1 after a failure. */
MUST_USE enum pawl_error scratch_open(int *fd_out, struct pawl_diag *diag);
/* Accepts -1. */
void scratch_close(int *fd);

/* Runs a program to its end. It reads the file `input_fd` from the beginning, or nothing if that is
 * -1, and prints its errors itself. Returns PAWL_E_IO with `failure` as the message. */
MUST_USE enum pawl_error tool_run(const char *const *words, int input_fd, int output_fd,
                                  const char *failure, struct pawl_diag *diag);
/* The same, but appends the output to a buffer, also after a failure. *exit_code_out is set if
 * the program has exited; it may be NULL. */
MUST_USE enum pawl_error tool_read(const char *const *words, int input_fd, struct buffer *out,
                                   int *exit_code_out, const char *failure, struct pawl_diag *diag);

#endif
