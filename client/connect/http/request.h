/* An HTTP request, as the arguments of `call: http` describe it. */
#ifndef PAWL_CONNECT_REQUEST_H
#define PAWL_CONNECT_REQUEST_H

#include "client/connect/call/call.h"

struct header {
    const char *name, *value;
    bool is_secret; /* it is not for another host */
};

struct request {
    const char *method;
    const char *uri; /* with its query */
    struct header *headers;
    size_t header_count, header_capacity;
    size_t own_count; /* the first of them are the definition's */
    bool has_body;
    struct bytes body;
    const char *user, *password; /* NULL: none */
    bool is_digest;
    size_t answer_bytes_max; /* 0: 1 MiB */
};

/* Add one, unless the name is there. PAWL_E_EXPRESSION: it might be taken for more than one. */
MUST_USE enum pawl_error request_header(struct call *call, struct request *request,
                                        struct bytes name, struct bytes value, bool is_secret);
const struct header *request_find_header(const struct request *request, const char *name);
/* From method, endpoint, headers, query and body; *authentication_out: empty, or the policy of the
 * endpoint. All of it lies in the call's arena. */
MUST_USE enum pawl_error request_read(struct call *call, struct bytes arguments,
                                      struct request *request_out,
                                      struct bytes *authentication_out);
/* Add what says which step asks: its idempotency key, and the run as the trace. */
MUST_USE enum pawl_error request_sign(struct call *call, struct request *request);
/* "https://example.com/pets/7", without what may be private in it. */
struct bytes request_place(const struct request *request);

#endif
