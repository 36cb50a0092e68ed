/* Lets a handler pass its request on to another operation, and put the reply into an envelope.
 *
 * The request keeps its credential and its shares. The other operation validates and answers it as
 * if it had come over HTTP, and the access log and the metrics count it with that operation and its
 * status.
 */
#ifndef PAWL_GATEWAY_FORWARD_H
#define PAWL_GATEWAY_FORWARD_H

#include "programs/gateway/http/request.h"
#include "programs/gateway/openapi/router.h"

/* Appends the JSON that is sent with status 200 instead of a reply. */
typedef void (*reply_wrapper)(void *user, unsigned status, struct bytes reply, struct buffer *out);

/* Applies to every later reply except a 401, which stays a problem. NULL removes the wrapper. */
void request_wrap(struct request *request, reply_wrapper wrapper, void *user);

enum { FORWARD_HEADERS_MAX = 5 };

/* Strings must live in the request's arena. */
struct forward {
    struct route route;
    struct bytes query; /* percent-encoded */
    /* Optional: the body as a value, which is copied. The text can then be empty, unless the
     * handler or the request ID needs it. */
    struct bytes parsed;
    /* They replace all headers of the request. Those without a value are absent. */
    struct {
        const char *name, *value;
    } headers[FORWARD_HEADERS_MAX];
};

/* Takes `body`, which may have failed, and frees the request's own body. The handler must not have
 * called request_on_end. */
void request_forward(struct request *request, const struct forward *forward, struct buffer *body);

#endif
