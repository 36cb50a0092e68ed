/* A resource that a definition names: a script, or the description of a service. */
#ifndef PAWL_CONNECT_RESOURCE_H
#define PAWL_CONNECT_RESOURCE_H

#include "programs/connect/http/exchange.h"

/* Builds the request for `resource`, which is {endpoint: ...} as the language has it. */
MUST_USE enum pawl_error resource_read(struct call *call, struct bytes resource,
                                       struct request *request_out,
                                       struct bytes *authentication_out);
/* Sends a request for a resource. A status outside 200 to 299 fails the call. */
MUST_USE enum pawl_error resource_fetch(struct call *call, const struct request *request,
                                        struct bytes authentication, struct answer *answer_out);

#endif
