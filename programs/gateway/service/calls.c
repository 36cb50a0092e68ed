/* Many starts, signals, waits, polls and reports in one request.
 *
 * 1. Each call is an exchange of its own, which the handler of its operation answers. Validation,
 *    request IDs, draining, metrics and the access log therefore apply as to any request.
 * 2. A call counts as a connection until its line has been sent, which bounds its memory.
 */
#include <stdio.h>

#include "programs/gateway/base/fields.h"
#include "programs/gateway/base/members.h"
#include "programs/gateway/http/authenticate.h"
#include "programs/gateway/http/bounds.h"
#include "programs/gateway/http/connection.h"
#include "programs/gateway/http/dispatch.h"
#include "programs/gateway/http/reply.h"
#include "proto/text/json.h"

#include "programs/gateway/service/handlers.def"

static const char combinable[] =
    "startWorkflow,signalWorkflow,signalRun,signalWithStart,getWorkflowResult,getRunResult,"
    "pollSteps,reportSteps";

/* Their handlers accept a parsed body without its text. */
static const char textless[] = "startWorkflow,pollSteps,reportSteps";

/* The members of one call. Those that are absent are empty. */
struct item {
    struct bytes method, path, key, traceparent, started_run, body;
    int64_t wait_ms;
};

struct calls {
    bool may_have_nul;
    uint32_t count, answered_count;
    struct {
        struct exchange *exchange; /* NULL once it is freed */
        struct share_claim share;
    } each[];
};

static void calls_free(struct calls *calls, bool keeps_unanswered)
{
    for (uint32_t i = 0; i < calls->count; i++) {
        struct exchange *call = calls->each[i].exchange;
        if (call == NULL || (keeps_unanswered && call->phase != PHASE_DONE))
            continue;
        exchange_free(call);
        share_release(&calls->each[i].share);
        calls->each[i].exchange = NULL;
    }
}

static void request_ended(struct request *request)
{
    calls_free(request->state, false);
}

static void lines_sent(struct request *request)
{
    loop_timer_stop(request->loop, &exchange_of(request)->connection->deadline);
    exchange_of(request)->large.is_response = false;
    calls_free(request->state, true);
}

static void line_write(const struct exchange *call, struct buffer *out)
{
    struct bytes body = buffer_bytes(&call->out);
    char text[64];
    snprintf(text, sizeof text, "{\"index\":%u,\"status\":%u,", call->part.index, call->status);
    text_append(out, text);
    for (const struct reply_header *at = call->headers; at != NULL; at = at->next)
        if (strcmp(at->name, "Retry-After") == 0) {
            snprintf(text, sizeof text, "\"retryAfterMs\":%s000,", at->value);
            text_append(out, text);
        }
    if (body.size > 0 && body.data[body.size - 1] == '\n')
        body.size--;
    text_append(out, "\"body\":");
    buffer_append(out, body.data, body.size);
    text_append(out, "}\n");
}

static void call_answered(struct request *request)
{
    struct exchange *call = exchange_of(request), *parent = call->part.parent;
    struct calls *calls = parent->request.state;
    struct timer *deadline = &parent->connection->deadline;
    if (parent->phase != PHASE_STREAMING)
        return;
    parent->large.is_response |= call->large.is_response;
    parent->out.limit = LARGE_BUFFER_BYTES_MAX;
    line_write(call, &parent->out);
    buffer_done(&call->out);
    share_release(&call->response_share);
    if (parent->large.is_response) /* only silence ends it */
        loop_timer_stop(request->loop, deadline);
    else if (!deadline->is_active)
        loop_timer_start(request->loop, deadline, request->gateway->config->idle_timeout_ms);
    if (++calls->answered_count == calls->count)
        stream_end(parent, true);
    else
        stream_flush(parent, lines_sent);
}

/* One pass over the members, because the body can be large. */
static struct item item_read(struct bytes value)
{
    struct item item = {};
    for (struct members at = members_of(value); members_next(&at);) {
        if (text_is(at.key, "method"))
            (void)value_string(at.value, &item.method);
        else if (text_is(at.key, "path"))
            (void)value_string(at.value, &item.path);
        else if (text_is(at.key, "idempotencyKey"))
            (void)value_string(at.value, &item.key);
        else if (text_is(at.key, "traceparent"))
            (void)value_string(at.value, &item.traceparent);
        else if (text_is(at.key, "startedRun"))
            (void)value_string(at.value, &item.started_run);
        else if (text_is(at.key, "waitMs"))
            (void)value_integer(at.value, &item.wait_ms);
        else if (text_is(at.key, "body"))
            item.body = at.value;
    }
    return item;
}

/* Returns NULL without memory. */
static struct exchange *call_new(struct exchange *parent, const struct item *item, uint32_t index)
{
    const struct bytes path = item->path, method = item->method;
    char target[2 * HEAD_BYTES_MAX];                     /* the schema bounds both parts */
    const char *shared = parent->request.namespace_name; /* NULL if each path names its own */
    snprintf(target, sizeof target, "/v1/namespaces/%s%s%.*s", shared != NULL ? shared : "",
             shared != NULL ? "/" : "", (int)path.size, (const char *)path.data);
    struct exchange *call = exchange_new(parent->connection, target);
    if (call == NULL)
        return NULL;
    snprintf(call->method, sizeof call->method, "%.*s", SHOWN(method));
    call->phase = PHASE_HANDLING;
    call->client = parent->client;
    call->request.holder = parent->request.holder;
    call->part.parent = parent;
    call->part.index = index;
    call->part.on_response = call_answered;
    caller_share(&parent->use, &call->use);
    return call;
}

static enum pawl_error call_route(struct exchange *call, struct route *route_out)
{
    struct request *request = &call->request;
    TRY(route_find(&request->gateway->api, call->method, call->path, &request->arena, route_out,
                   &request->diag));
    if (route_out->operation == NULL ||
        !list_has(combinable, bytes_string(route_out->operation->id)))
        return diag_fail(&request->diag, PAWL_E_INVALID,
                         "the method and the path are not those of a start, a signal, a result, a "
                         "poll or a report; the path %s",
                         call->part.parent->request.namespace_name != NULL
                             ? "is relative to the namespace, such as 'workflows'"
                             : "starts with a namespace, such as 'shop/workflows'");
    request->operation = route_out->operation;
    return PAWL_OK;
}

static const char *header_keep(struct request *request, struct bytes text)
{
    return text.data != NULL ? (const char *)request_keep(request, text).data : NULL;
}

/* A large body is shrunk from its text, and a report with a NUL character is repaired in it. */
static bool needs_text(const struct exchange *call, struct bytes body)
{
    const struct calls *calls = call->part.parent->request.state;
    return body.size > VALUE_BYTES_MAX || calls->may_have_nul ||
           !list_has(textless, bytes_string(call->request.operation->id));
}

static void call_run(struct exchange *call, const struct item *item, struct share_claim *share)
{
    struct request *request = &call->request;
    const struct bytes value = item->body;
    char prefer[32];
    snprintf(prefer, sizeof prefer, "wait=%u", (unsigned)(item->wait_ms + 999) / 1000);
    struct forward forward = {
        .query = call->query,
        .parsed = value,
        .headers = {{"Content-Type", "application/json"},
                    {"Idempotency-Key", header_keep(request, item->key)},
                    {"traceparent", header_keep(request, item->traceparent)},
                    {"Pawl-Started-Run", header_keep(request, item->started_run)},
                    {"Prefer", header_keep(request, bytes_string(prefer))}}};
    const enum pawl_error error = call_route(call, &forward.route);
    if (error != PAWL_OK) {
        request_fail(request, error, "%s", request->diag.text);
        return;
    }
    /* The request itself has been charged, which pays for the first call. */
    if (call->part.index > 0 && !authenticate_admit_part(call, share))
        return;
    struct buffer body = {0};
    if (value.size > 0 && needs_text(call, value))
        json_write(value, JSON_COMPACT, &body);
    const size_t size = body.size > 0 ? body.size : value.size;
    if (size > SMALL_BYTES) /* replaces a part of the request's claim */
        share_force(&call->body_share, request->holder, RESOURCE_BODIES, size);
    request_forward(request, &forward, &body);
}

void service_calls(struct request *request)
{
    struct exchange *parent = exchange_of(request);
    struct members items = members_of(value_member(request->body, "calls"));
    struct calls *calls = request_alloc(request, sizeof *calls + items.count * sizeof *calls->each);
    if (calls == NULL) {
        request_fail_with(request, &(struct problem){.error = PAWL_E_NO_MEMORY});
        return;
    }
    calls->count = items.count;
    calls->may_have_nul = strstr((const char *)request->raw_body.data, "\\u0000") != NULL;
    request->state = calls;
    request_on_end(request, request_ended);
    request_add_header(request, "X-Accel-Buffering", "no"); /* for nginx */
    reply_headers_add(request, "application/x-ndjson");
    stream_begin(parent);
    text_append(&parent->out, "\n"); /* shows the client that no proxy buffers the stream */
    for (uint32_t i = 0; parent->phase == PHASE_STREAMING && members_next(&items); i++) {
        const struct item item = item_read(items.value);
        calls->each[i].exchange = call_new(parent, &item, i);
        if (calls->each[i].exchange != NULL)
            call_run(calls->each[i].exchange, &item, &calls->each[i].share);
        else
            stream_end(parent, false);
    }
    request_body_release(request);
}
