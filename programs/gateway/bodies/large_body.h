/* Shrinks a large request body on a thread, and then handles the request with the small one. */
#ifndef PAWL_GATEWAY_LARGE_BODY_H
#define PAWL_GATEWAY_LARGE_BODY_H

#include "programs/gateway/http/request.h"

/* The request's parameters have been validated, but not its body. */
void large_body_take(struct request *request);

#endif
