/* Decides whether a complete response is a success. The first of these that states anything
 * applies: the resource's `classify`, a built-in expression, and the status. */
#ifndef PAWL_CONNECT_CLASSIFY_H
#define PAWL_CONNECT_CLASSIFY_H

#include "programs/connect/http/request.h"

/* Sets the effect of the latest transmission, and fails the call unless the response is a success.
 * `is_accepted` is true if its status alone makes it one. */
MUST_USE enum pawl_error response_classify(struct call *call, const struct request *request,
                                           const struct answer *answer, bool is_accepted);

/* Appends the JSON or XML of a body as a value, or else null. */
void response_body_pack(struct bytes body, struct bytes type, struct buffer *out);
/* Appends a map of the headers, with secrets and cookies masked. A header also appears in each
 * spelling that the jq `program`, which may be NULL, has for it. */
void response_headers_pack(const struct call *call, const struct answer *answer,
                           const char *program, struct buffer *out);

#endif
