/* A resource that a definition names: a script, or the description of a service. */
#ifndef PAWL_CONNECT_RESOURCE_H
#define PAWL_CONNECT_RESOURCE_H

#include "client/connect/call/call.h"

enum { RESOURCE_BYTES_MAX = 8 << 20 };

/* resource: {endpoint: ...}, as the language has it. Its content lies in the call's arena, and
 * *uri_out is where it came from. */
MUST_USE enum pawl_error resource_fetch(struct call *call, struct bytes resource,
                                        struct bytes *content_out, const char **uri_out);

#endif
