/* Settings of long-running programs in environment variables. */
#ifndef PAWL_SHELL_ENVIRONMENT_H
#define PAWL_SHELL_ENVIRONMENT_H

#include "client/shell/command.h"

/* Sets each of the command's options, and --timeout, from PREFIX_NAME unless the command line has
 * it. Returns PAWL_E_INVALID for a malformed value. */
MUST_USE enum pawl_error options_from_environment(struct arguments *arguments, const char *prefix,
                                                  struct pawl_diag *diag);

#endif
