/* The callback URL of a step: the public address of pawl hooks, and the assignment's token. */
#ifndef PAWL_CONNECT_CALLBACK_H
#define PAWL_CONNECT_CALLBACK_H

#include "programs/connect/call/call.h"

/* Checks the value of --callback-url, which may be NULL. Returns PAWL_E_INVALID. */
MUST_USE enum pawl_error callback_base_check(const char *base, struct pawl_diag *diag);
/* Gives the URL, in the call's arena, or NULL if the step has none. Fails as call_fail does. */
MUST_USE enum pawl_error callback_url_make(struct call *call, const char **url_out);

#endif
