/* The event feed: one page, a long poll for a page, or a stream of server-sent events.
 *
 * The cluster's cursors lie between pages. So that a stream can also resume within a page, the ID
 * of each event but the last is "CURSOR~EVENT": a cursor before the event's log entry, and the
 * event's own id. A cursor is "INDEX-CLUSTER", and an id is "INDEX-RECORD-NUMBER[-CLUSTER]".
 */
#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>

#include "programs/gateway/base/fields.h"
#include "programs/gateway/base/members.h"
#include "programs/gateway/http/connection.h"
#include "programs/gateway/http/reply.h"
#include "programs/gateway/openapi/project.h"
#include "programs/gateway/service/event_stream.h"

#include "programs/gateway/service/handlers.def"

enum { CURSOR_BYTES = 260 };

/* The numbers of an event's id, which order the feed. */
struct position {
    uint64_t index, record, number;
};

struct feed {
    const struct shape *page_shape, *event_shape;
    const char *types;        /* under the cluster's names */
    char after[CURSOR_BYTES]; /* "": from the oldest event */
    struct position seen;     /* of the last event that a resuming client has; index 0: none */
    struct bytes cluster;     /* whose log has that event; empty: the present one */
    bool is_probing;          /* the pending call only shows whether a restore has removed it */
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

static bool number_take(struct bytes *text, uint64_t *number_out)
{
    const struct bytes digits = text_split(text, '-');
    *number_out = 0;
    for (size_t i = 0; i < digits.size; i++) {
        if (!isdigit(digits.data[i]))
            return false;
        *number_out = *number_out * 10 + (uint64_t)(digits.data[i] - '0');
    }
    return digits.size > 0 && digits.size < 20;
}

/* Leaves the id's cluster, if it has one. */
static bool position_take(struct bytes *id, struct position *position_out)
{
    return number_take(id, &position_out->index) && number_take(id, &position_out->record) &&
           number_take(id, &position_out->number) && position_out->index > 0;
}

static struct bytes cluster_of(struct bytes cursor)
{
    (void)text_split(&cursor, '-');
    return cursor;
}

static void cursor_format(uint64_t index, struct bytes cluster, char out[CURSOR_BYTES])
{
    snprintf(out, CURSOR_BYTES, "%" PRIu64 "%s%.*s", index, cluster.size > 0 ? "-" : "",
             (int)cluster.size, cluster.size > 0 ? (const char *)cluster.data : "");
}

/* Compares positions, not ids: the client's last event may have been deleted since. */
static bool is_seen(const struct position *seen, const struct position *event)
{
    return event->index == seen->index &&
           (event->record != seen->record ? event->record < seen->record
                                          : event->number <= seen->number);
}

static bool has_index(struct bytes page, const char *key)
{
    return value_kind_of(value_member(page, key)) != VALUE_NULL;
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
    if (wait_ms == 0 || members_of(value_member(page, "events")).count > 0 ||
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
    reply_project(request, property_shape(feed->page_shape, public_key), value_member(page, key),
                  out);
    text_append(out, "}\n\n");
}

static void page_write(struct request *request, struct bytes page)
{
    struct feed *feed = request->state;
    struct buffer *out = &exchange_of(request)->out;
    const struct bytes next = value_map_string(page, BYTES_LITERAL("next"));
    bool has_cursor = false;
    notice_write(request, "restored", page, "setBackTo", "restoredToIndex");
    notice_write(request, "gap", page, "missingUpTo", "missingUpToIndex");
    cursor_set(feed, next);
    for (struct members at = members_of(value_member(page, "events")); members_next(&at);) {
        const struct bytes id = value_map_string(at.value, BYTES_LITERAL("id"));
        struct bytes rest = id;
        struct position position = {0};
        char before[CURSOR_BYTES];
        if (position_take(&rest, &position) && is_seen(&feed->seen, &position))
            continue;
        has_cursor = at.taken == at.count;
        cursor_format(position.index - 1, cluster_of(next), before);
        text_append(out, "id: ");
        text_append(out, has_cursor ? feed->after : before);
        text_append(out, has_cursor ? "" : "~");
        buffer_append(out, id.data, has_cursor ? 0 : id.size);
        text_append(out, "\ndata: ");
        reply_project(request, feed->event_shape, at.value, out);
        text_append(out, "\n\n");
    }
    if (!has_cursor) {
        text_append(out, "event: cursor\nid: ");
        text_append(out, feed->after);
        text_append(out, "\ndata: {}\n\n");
    }
}

/* A stream that resumes within a log entry first asks for what follows that entry, because only
 * then does the cluster report that a restore has removed it. Otherwise it rereads the entry. */
static void page_take(struct request *request, struct bytes page)
{
    struct feed *feed = request->state;
    const bool is_restored = has_index(page, "setBackTo");
    if (is_restored)
        feed->seen = (struct position){0};
    if (feed->is_probing && !is_restored)
        cursor_format(feed->seen.index - 1, feed->cluster, feed->after);
    else
        page_write(request, page);
    feed->is_probing = false;
}

static void stream_open(struct request *request)
{
    struct feed *feed = request->state;
    event_stream_open(request, &feed->keep_alive);
}

static void stream_finish(struct request *request)
{
    stream_open(request);
    stream_end(exchange_of(request), true);
}

static void stream_answered(struct request *request, struct pawl_answer *answer);

static void stream_continue(struct request *request)
{
    const struct feed *feed = request->state;
    request_next_call(request, &(struct call_options){.on_drain = stream_finish});
    page_ask(request, stream_answered,
             exchange_of(request)->phase == PHASE_STREAMING && !feed->is_probing);
}

static void retry_fired(struct timer *timer)
{
    stream_continue(timer->user);
}

/* A stream opens and stays open without a leader, because an EventSource never reconnects after an
 * error status. One that starts `now` has no position yet, and would skip events if it opened. */
static void stream_answered(struct request *request, struct pawl_answer *answer)
{
    struct feed *feed = request->state;
    struct exchange *exchange = exchange_of(request);
    const enum pawl_error error = pawl_answer_error(answer);
    if (error == PAWL_OK) {
        stream_open(request);
        if (stream_defer(exchange, answer_value(answer).size, stream_continue))
            return;
        page_take(request, answer_value(answer));
        stream_flush(exchange, stream_continue);
    } else if (pawl_error_is_retryable(error)) {
        if (strcmp(feed->after, "now") != 0)
            stream_open(request);
        loop_timer_start(request->loop, &feed->retry, EVENT_STREAM_RETRY_MS);
    } else if (exchange->phase == PHASE_HANDLING) {
        (void)request_relay_error(request, answer);
    } else {
        event_stream_problem(
            request, &(struct problem){.error = error, .detail = pawl_answer_detail(answer)});
        stream_finish(request);
    }
}

/* The cluster rejects an ID that is left as it is because it has no valid form. */
static void stream_start(struct request *request, struct bytes last_id)
{
    struct feed *feed = request->state;
    struct bytes event = last_id;
    const struct bytes cursor = text_split(&event, '~');
    struct position seen;
    cursor_set(feed, last_id);
    if (position_take(&event, &seen)) {
        feed->seen = seen;
        feed->cluster = event.size > 0 ? event : cluster_of(cursor);
        feed->is_probing = true;
        cursor_format(seen.index, feed->cluster, feed->after);
    }
    stream_continue(request);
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
                          .retry = {.fired = retry_fired, .user = request}};
    request->state = feed;
    request_on_end(request, feed_ended);
    if (position.size == 0)
        position = bytes_string(request_text(request, "after"));
    types_translate(request, feed);
    if (is_stream) {
        stream_start(request, position);
        return;
    }
    cursor_set(feed, text_split(&position, '~'));
    page_ask(request, page_answered, false);
}
