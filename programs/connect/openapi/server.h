/* The base URL of an operation. */
#ifndef PAWL_CONNECT_SERVER_H
#define PAWL_CONNECT_SERVER_H

#include "programs/connect/openapi/reference.h"

/* Both append the URL without a trailing slash, or return PAWL_E_INVALID. */

/* OpenAPI 3. `server` is a Server Object; if it is empty, the URL is "/". */
MUST_USE enum pawl_error server_append(const struct resolver *resolver, struct api_node server,
                                       struct buffer *out);
/* OpenAPI 2.0: from `schemes`, `host` and `basePath`. */
MUST_USE enum pawl_error swagger_server_append(const struct resolver *resolver,
                                               struct api_document document, struct bytes operation,
                                               struct buffer *out);

#endif
