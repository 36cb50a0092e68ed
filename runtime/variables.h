/* Settings in environment variables: with the prefix PAWLD, listen-peer is PAWLD_LISTEN_PEER. */
#ifndef PAWL_RUNTIME_VARIABLES_H
#define PAWL_RUNTIME_VARIABLES_H

#include <stdbool.h>

#include "proto/base/error.h"

enum { VARIABLE_NAME_BYTES = 64 };

/* Writes the name of a setting's variable and returns its value, or NULL if it is unset or empty.
 * The setting log-format falls back to PAWL_LOG_FORMAT, which all programs share. */
const char *variable_get(const char *prefix, const char *setting,
                         char name_out[VARIABLE_NAME_BYTES]);
/* Returns PAWL_E_INVALID unless the value is true, false, 1 or 0. */
MUST_USE enum pawl_error variable_flag(const char *name, const char *value, bool *is_on_out,
                                       struct pawl_diag *diag);
/* Logs a warning for each variable with the prefix that is not that of one of the settings, which
 * end with NULL. Ignores the variables that Kubernetes and Docker generate for services. */
void variables_warn_unknown(const char *prefix, const char *const *settings);
/* Removes the variables with the prefix from the environment. */
void variables_remove(const char *prefix);

#endif
