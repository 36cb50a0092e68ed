#include "programs/connect/http/redirect.h"

#include <strings.h>

#include "programs/common/transfer/url.h"

/* Keeps the headers that `is_dropped` does not select, in a new array. */
static enum pawl_error headers_filter(struct call *call, struct request *request,
                                      bool (*is_dropped)(const struct header *header))
{
    size_t kept = 0;
    struct header *headers = arena_array(&call->arena, request->header_count + 1, sizeof *headers);
    if (headers == NULL)
        return PAWL_E_NO_MEMORY;
    for (size_t i = 0; i < request->header_count; i++)
        if (!is_dropped(&request->headers[i]))
            headers[kept++] = request->headers[i];
    request->headers = headers;
    request->header_count = request->header_capacity = kept;
    return PAWL_OK;
}

static bool is_secret(const struct header *header)
{
    return header->is_secret;
}

static bool describes_body(const struct header *header)
{
    return strncasecmp(header->name, "content-", strlen("content-")) == 0;
}

static bool has_secret(const struct masks *masks, const char *location)
{
    struct buffer masked = {0};
    masks_write(masks, bytes_string(location), &masked);

    const bool is_changed = !bytes_equal(buffer_bytes(&masked), bytes_string(location));
    buffer_done(&masked);
    return is_changed;
}

/* Removes what another origin must not get. */
static enum pawl_error strip(struct call *call, struct request *request, const char *location)
{
    call->is_resource = false; /* the operator has not named this address */
    if (request->service != NULL && has_secret(&call->carried, location))
        return call_refuse(call, "communication",
                           "%s %s is sent on to another host, with a secret of %s in the URL",
                           request->method, request_place(call, request), request->service->type);
    if (request->has_body)
        return call_refuse(call, "communication",
                           "%s %s is sent on to another host, which is not given its body",
                           request->method, request_place(call, request));
    request->user = request->password = NULL;
    return headers_filter(call, request, is_secret);
}

/* Browsers repeat a PUT, a PATCH or a DELETE after 301, as after 308, so that status cannot serve
 * to acknowledge one (see also RFC 9110, 9.3.4). But frameworks send 302 after any write. */
bool redirect_is_unprocessed(const struct request *request, long status)
{
    enum { MOVED_PERMANENTLY = 301 };
    return status == MOVED_PERMANENTLY && !method_is_read(request->method) &&
           strcmp(request->method, "POST") != 0;
}

/* RFC 9110, 15.4. Only 303 changes the method. After 301 or 302 it is unknown whether a POST was
 * processed: a GET could report success for a lost request, and a POST could repeat it. */
static enum pawl_error method_change(struct call *call, struct request *request, long status,
                                     const char *location)
{
    enum { SEE_OTHER = 303 };
    const bool is_once = request->is_at_most_once && !method_is_read(request->method);
    if (status < SEE_OTHER && !redirect_is_unprocessed(request, status) &&
        (is_once || strcmp(request->method, "POST") == 0)) {
        (void)call_refuse(call, "communication",
                          "%s %s answers %ld, a redirect to %s that is not followed for %s; "
                          "use that endpoint, or set 'redirect: true' to accept the response",
                          request->method, request_place(call, request), status,
                          request_place(call, &(struct request){.uri = location}),
                          call->is_unrepeatable ? "this method"
                          : is_once             ? "an atMostOnce step"
                                                : "a POST");
        call->problem.status = (uint32_t)status;
        return PAWL_E_EXPRESSION;
    }
    if (status == SEE_OTHER) /* the work is done, and the next request only reads its result */
        request->is_write = request->is_at_most_once = false;
    if (status != SEE_OTHER || strcmp(request->method, "HEAD") == 0)
        return PAWL_OK;
    request->method = "GET";
    request->has_body = false;
    request->body = bytes_of(NULL, 0);
    request->stream = NULL;
    request->part_count = 0;
    return headers_filter(call, request, describes_body);
}

enum pawl_error redirect_follow(struct call *call, struct request *request, long status,
                                const char *location)
{
    struct url from, to;
    const bool stays = url_parse(&call->arena, NULL, request->uri, &from) &&
                       url_parse(&call->arena, NULL, location, &to) && url_same_origin(&from, &to);
    TRY(method_change(call, request, status, location));
    if (!stays)
        TRY(strip(call, request, location));
    request->uri = location;
    return PAWL_OK;
}
