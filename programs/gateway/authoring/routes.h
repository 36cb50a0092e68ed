/* Runs an authoring operation in a child process, for the handler of any request. */
#ifndef PAWL_GATEWAY_AUTHORING_ROUTES_H
#define PAWL_GATEWAY_AUTHORING_ROUTES_H

#include "programs/gateway/http/request.h"

/* Receives either a problem, or NULL and the result, which is in the request's arena. */
typedef void (*authoring_continuation)(struct request *request, const struct problem *problem,
                                       struct bytes result);

/* Queues the operation for an authenticated caller. `body` must last as long as the request. The
 * queue uses request_on_end and request->state until the continuation runs. */
void authoring_submit(struct request *request, const char *operation_id, struct bytes body,
                      authoring_continuation continuation);

#endif
