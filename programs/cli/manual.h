/* The man pages of `pawl`, generated from the command table. */
#ifndef PAWL_CLI_MANUAL_H
#define PAWL_CLI_MANUAL_H

#include "programs/common/shell/command.h"

/* Writes pawl.1, and a page such as pawl-wf.1 for each noun, into an existing directory. */
enum exit_code manual_write(const char *directory);

#endif
