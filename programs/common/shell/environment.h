/* The start of a long-running program: settings from the environment, and the log format. */
#ifndef PAWL_SHELL_ENVIRONMENT_H
#define PAWL_SHELL_ENVIRONMENT_H

#include "programs/common/shell/command.h"

/* Call this before any thread is started. Sets each of the command's options, --namespace and
 * --timeout from PREFIX_NAME unless the command line has it, selects the log format, and takes on
 * the duties of process 1. Returns PAWL_E_INVALID for a malformed value. */
MUST_USE enum pawl_error service_begin(struct arguments *arguments, const char *prefix,
                                       struct pawl_diag *diag);
/* Sets --names from PAWL_NAMES unless it has a value. Returns PAWL_E_INVALID if it is malformed. */
MUST_USE enum pawl_error names_variable_take(struct arguments *arguments, struct pawl_diag *diag);
/* The same for --namespace and PAWL_NAMESPACE, which the SDKs read too. */
MUST_USE enum pawl_error namespace_variable_take(struct arguments *arguments,
                                                 struct pawl_diag *diag);

#endif
