/* call: openapi */
#ifndef PAWL_CONNECT_OPENAPI_H
#define PAWL_CONNECT_OPENAPI_H

#include "programs/connect/call/call.h"

/* As http_run. */
MUST_USE enum pawl_error openapi_run(struct call *call, struct buffer *output);

#endif
