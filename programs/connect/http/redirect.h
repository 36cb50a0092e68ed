/* Turns a request into the one that follows a redirect. */
#ifndef PAWL_CONNECT_REDIRECT_H
#define PAWL_CONNECT_REDIRECT_H

#include "programs/connect/http/request.h"

/* Returns PAWL_E_EXPRESSION if the redirect must not be followed; the call then has the reason. */
MUST_USE enum pawl_error redirect_follow(struct call *call, struct request *request, long status,
                                         const char *location);
/* Returns true for a 301 that shows that this write was not processed. */
bool redirect_is_unprocessed(const struct request *request, long status);

#endif
