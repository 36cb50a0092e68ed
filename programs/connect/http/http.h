/* call: http */
#ifndef PAWL_CONNECT_HTTP_H
#define PAWL_CONNECT_HTTP_H

#include "programs/connect/http/request.h"

/* Append the result of a step, from its arguments. PAWL_E_EXPRESSION: it has failed, and the call
 * says why; PAWL_E_CANCELLED: it is over. */
MUST_USE enum pawl_error http_run(struct call *call, struct buffer *output);
/* Does the same with a request that is already built. Of the arguments, it reads only
 * those that concern the response. */
MUST_USE enum pawl_error http_send(struct call *call, struct request *request,
                                   struct bytes authentication, struct buffer *output);

#endif
