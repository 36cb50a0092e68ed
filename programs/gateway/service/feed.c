/* The event feed: one page, a long poll for a page, or a stream of server-sent events.
 *
 * The cluster's cursors lie between pages. So that a stream can also resume within a page, the ID
 * of each event but the last is "CURSOR~EVENT": the cursor before its page, and the event's own id.
 */
#include "programs/gateway/base/fields.h"
#include "programs/gateway/base/members.h"
#include "programs/gateway/http/connection.h"
#include "programs/gateway/http/reply.h"
#include "programs/gateway/openapi/project.h"

#include "programs/gateway/service/handlers.def"

enum { CURSOR_BYTES = 260, KEEP_ALIVE_MS = 15 * 1000, RETRY_MS = 1000 };

struct feed {
    const struct shape *page_shape, *event_shape;
    const char *types;        /* under the cluster's names */
    char after[CURSOR_BYTES]; /* "": from the oldest event */
    struct bytes seen;        /* the id of the last event of the first page that the client has */
    struct buffer empty_page; /* the answer of a long poll that ends without events */
    struct timer wait, keep_alive, retry;
};

static const struct shape *property_shape(const struct shape *shape, const char *name)
{
    const struct shape_property *property = shape->properties;
    while (!text_is(property->name, name))
        property++;
    return property->shape;
}

static void types_translate(struct request *request, struct feed *feed)
{
    const struct shape *shape = property_shape(feed->event_shape, "event");
    struct bytes rest = bytes_string(request_text(request, "types"));
    struct buffer types = {0};
    while (rest.size > 0) {
        const struct bytes name =
            project_value_from_public(shape, text_trim(text_split(&rest, ',')));
        buffer_append(&types, ",", types.size > 0);
        buffer_append(&types, name.data, name.size);
    }
    exchange_of(request)->has_no_memory |= types.is_failed;
    if (types.size > 0)
        feed->types = (const char *)request_keep(request, buffer_bytes(&types)).data;
    buffer_done(&types);
}

static void page_ask(struct request *request, request_continuation continuation, bool waits)
{
    const struct feed *feed = request->state;
    const struct pawl_events events = {.size = sizeof events,
                                       .after = feed->after[0] != '\0' ? feed->after : NULL,
                                       .types = feed->types,
                                       .definition = request_text(request, "definition"),
                                       .waits = waits};
    REQUEST_CALL(request, continuation, pawl_events, &events);
}

static void cursor_set(struct feed *feed, struct bytes cursor)
{
    const size_t size = cursor.size < CURSOR_BYTES ? cursor.size : CURSOR_BYTES - 1;
    if (size > 0)
        memcpy(feed->after, cursor.data, size);
    feed->after[size] = '\0';
}

/* Returns the page's events after those that the client has. */
static struct members unseen_events(struct feed *feed, struct bytes page)
{
    const struct members all = members_of(member_of(page, "events"));
    const struct bytes seen = feed->seen;
    feed->seen = bytes_of(NULL, 0);
    for (struct members at = all; seen.size > 0 && members_next(&at);)
        if (bytes_equal(value_map_string(at.value, BYTES_LITERAL("id")), seen))
            return at;
    return all;
}

static bool has_index(struct bytes page, const char *key)
{
    return value_kind_of(member_of(page, key)) != VALUE_NULL;
}

static void wait_end(struct request *request)
{
    struct feed *feed = request->state;
    request_reply_take(request, 200, &feed->empty_page);
}

static void wait_fired(struct timer *timer)
{
    wait_end(timer->user);
}

static void page_answered(struct request *request, struct pawl_answer *answer)
{
    struct feed *feed = request->state;
    const struct bytes page = answer_value(answer);
    const uint32_t wait_ms = request_wait_ms(request);
    if (request_relay_error(request, answer))
        return;
    if (wait_ms == 0 || members_of(member_of(page, "events")).count > 0 ||
        has_index(page, "missingUpTo") || has_index(page, "setBackTo")) {
        request_reply(request, 200, page);
        return;
    }
    if (!feed->wait.is_active)
        loop_timer_start(request->loop, &feed->wait, wait_ms);
    buffer_reset(&feed->empty_page);
    pack_value(&feed->empty_page, page);
    cursor_set(feed, value_map_string(page, BYTES_LITERAL("next")));
    request_next_call(request, &(struct call_options){.on_drain = wait_end});
    page_ask(request, page_answered, true);
}

static void notice_write(struct request *request, const char *name, struct bytes page,
                         const char *key, const char *public_key)
{
    const struct feed *feed = request->state;
    struct buffer *out = &exchange_of(request)->out;
    if (!has_index(page, key))
        return;
    text_append(out, "event: ");
    text_append(out, name);
    text_append(out, "\ndata: {\"");
    text_append(out, public_key);
    text_append(out, "\":");
    reply_project(request, property_shape(feed->page_shape, public_key), member_of(page, key), out);
    text_append(out, "}\n\n");
}

static void page_write(struct request *request, struct bytes page)
{
    struct feed *feed = request->state;
    struct buffer *out = &exchange_of(request)->out;
    const struct bytes next = value_map_string(page, BYTES_LITERAL("next"));
    struct members at = unseen_events(feed, page);
    notice_write(request, "restored", page, "setBackTo", "restoredToIndex");
    notice_write(request, "gap", page, "missingUpTo", "missingUpToIndex");
    if (at.taken == at.count) {
        text_append(out, "event: cursor\nid: ");
        buffer_append(out, next.data, next.size);
        text_append(out, "\ndata: {}\n\n");
    }
    while (members_next(&at)) {
        const bool is_last = at.taken == at.count;
        const struct bytes id = is_last ? next : value_map_string(at.value, BYTES_LITERAL("id"));
        text_append(out, "id: ");
        text_append(out, is_last ? "" : feed->after);
        text_append(out, is_last ? "" : "~");
        buffer_append(out, id.data, id.size);
        text_append(out, "\ndata: ");
        reply_project(request, feed->event_shape, at.value, out);
        text_append(out, "\n\n");
    }
    cursor_set(feed, next);
}

static void stream_finish(struct request *request)
{
    stream_end(exchange_of(request), true);
}

static void stream_answered(struct request *request, struct pawl_answer *answer);

static void stream_continue(struct request *request)
{
    request_next_call(request, &(struct call_options){.on_drain = stream_finish});
    page_ask(request, stream_answered, true);
}

static void retry_fired(struct timer *timer)
{
    stream_continue(timer->user);
}

/* A comment keeps proxies from closing the connection. */
static void keep_alive_fired(struct timer *timer)
{
    struct request *request = timer->user;
    struct exchange *exchange = exchange_of(request);
    if (exchange->phase == PHASE_STREAMING && exchange->out.size == 0) {
        text_append(&exchange->out, ": keep-alive\n\n");
        stream_flush(exchange, exchange->on_empty);
    }
    loop_timer_start(request->loop, timer, KEEP_ALIVE_MS);
}

/* The stream outlasts an outage of the cluster: a browser would not reconnect after a 503. */
static void stream_answered(struct request *request, struct pawl_answer *answer)
{
    struct feed *feed = request->state;
    struct exchange *exchange = exchange_of(request);
    const enum pawl_error error = pawl_answer_error(answer);
    if (error == PAWL_OK) {
        page_write(request, answer_value(answer));
        stream_flush(exchange, stream_continue);
    } else if (pawl_error_is_retryable(error)) {
        loop_timer_start(request->loop, &feed->retry, RETRY_MS);
    } else {
        text_append(&exchange->out, "event: problem\ndata: ");
        problem_write(request,
                      &(struct problem){.error = error, .detail = pawl_answer_detail(answer)},
                      &exchange->out);
        text_append(&exchange->out, "\n\n");
        stream_finish(request);
    }
}

/* The first page decides the status, so a wrong cursor or a missing permission is a problem. */
static void stream_opened(struct request *request, struct pawl_answer *answer)
{
    struct feed *feed = request->state;
    struct exchange *exchange = exchange_of(request);
    if (request_relay_error(request, answer))
        return;
    request_add_header(request, "X-Accel-Buffering", "no"); /* for nginx */
    reply_headers_add(request, "text/event-stream");
    stream_begin(exchange);
    text_append(&exchange->out, "retry: 1000\n\n");
    loop_timer_start(request->loop, &feed->keep_alive, KEEP_ALIVE_MS);
    stream_answered(request, answer);
}

static void feed_ended(struct request *request)
{
    struct feed *feed = request->state;
    loop_timer_stop(request->loop, &feed->wait);
    loop_timer_stop(request->loop, &feed->keep_alive);
    loop_timer_stop(request->loop, &feed->retry);
    buffer_done(&feed->empty_page);
}

void service_feed(struct request *request)
{
    struct feed *feed = request_alloc(request, sizeof *feed);
    const char *accept = request_header(request, "Accept");
    struct bytes position = bytes_string(request_text(request, "Last-Event-ID"));
    if (feed == NULL) {
        request_fail_with(request, &(struct problem){.error = PAWL_E_NO_MEMORY});
        return;
    }
    const struct shape *page = response_json(operation_response(request->operation, 200))->shape;
    const bool is_stream =
        accept != NULL && strcasestr(accept, "text/event-stream") != NULL &&
        field_weight(accept, "text/event-stream") >= field_weight(accept, "application/json");
    *feed = (struct feed){.page_shape = page,
                          .event_shape = property_shape(page, "events")->items,
                          .wait = {.fired = wait_fired, .user = request},
                          .keep_alive = {.fired = keep_alive_fired, .user = request},
                          .retry = {.fired = retry_fired, .user = request}};
    request->state = feed;
    request_on_end(request, feed_ended);
    if (position.size == 0)
        position = bytes_string(request_text(request, "after"));
    cursor_set(feed, text_split(&position, '~'));
    feed->seen = position;
    types_translate(request, feed);
    page_ask(request, is_stream ? stream_opened : page_answered, false);
}
