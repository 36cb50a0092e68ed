#include "programs/connect/model/relay.h"

#include <assert.h>

#include "programs/common/resources/document.h"
#include "programs/connect/call/values.h"
#include "programs/connect/http/content.h"
#include "programs/connect/model/deltas.h"
#include "programs/connect/model/finish.h"
#include "programs/connect/model/message_text.h"
#include "proto/base/utf8.h"
#include "proto/text/json.h"
#include "proto/value/counted.h"

/* Even with six bytes of JSON for each of these, the text fits into a chunk. */
enum { CHUNK_TEXT_BYTES_MAX = 8192 };

void relay_text(struct call *call, struct bytes text)
{
    while (text.size > 0) {
        const struct bytes chunk = utf8_cut(text, CHUNK_TEXT_BYTES_MAX);
        assert(chunk.size > 0);

        (void)pawl_task_stream(call->task, (const char *)chunk.data, chunk.size, NULL);
        call->has_streamed = true;
        text = bytes_of(text.data + chunk.size, text.size - chunk.size);
    }
}

/* ---- events ---- */

static bool is_reading(const struct relay *relay)
{
    return relay->state == RELAY_OPEN || relay->state == RELAY_FINISHED;
}

/* Most events have these members as null. */
static void member_keep(struct relay *relay, struct bytes map, const char *key, struct bytes *kept)
{
    const struct bytes value = value_member(map, key);
    if (value_kind_of(value) == VALUE_NULL || bytes_equal(value, *kept))
        return;

    *kept = arena_copy(&relay->call->arena, value);
    relay->deltas.is_failed |= kept->data == NULL;
}

static void choice_take(struct relay *relay, struct bytes choice)
{
    const struct bytes delta = value_member(choice, "delta");
    if (value_kind_of(delta) == VALUE_MAP)
        pack_value(&relay->deltas, delta);
    if (!relay->is_muted)
        relay_text(relay->call, message_text(&relay->call->arena, delta));

    const struct bytes reason = value_map_string(choice, KEY("finish_reason"));
    struct bytes earlier = {0};
    if (reason.size == 0)
        return;

    /* Some servers end every stream with "stop", even after "length". */
    (void)value_string(relay->finish_reason, &earlier);
    if (earlier.size == 0 || (finish_is_complete(earlier) && !finish_is_complete(reason)))
        member_keep(relay, choice, "finish_reason", &relay->finish_reason);
    relay->state = RELAY_FINISHED;
}

/* Returns true for an event that is itself the report of an error. */
static bool is_error(const struct relay *relay, struct bytes event)
{
    return relay->events.is_error ||
           bytes_equal(value_map_string(event, KEY("object")), KEY("error")) ||
           bytes_equal(value_map_string(event, KEY("type")), KEY("error"));
}

static void event_take(struct relay *relay, struct bytes data)
{
    if (bytes_have_prefix(data, KEY("[DONE]"))) {
        relay->state = relay->state == RELAY_FINISHED ? RELAY_DONE : RELAY_ABORTED;
        return;
    }

    buffer_reset(&relay->event);
    if (json_read(data, &response_limits, &relay->event, NULL) != PAWL_OK ||
        value_kind_of(buffer_bytes(&relay->event)) != VALUE_MAP) {
        relay->state = RELAY_MALFORMED;
        return;
    }

    const struct bytes event = buffer_bytes(&relay->event);
    struct value_cursor choices = elements_of(value_member(event, "choices"));
    struct bytes choice = {0};
    (void)element_next(&choices, &choice);

    member_keep(relay, event, "usage", &relay->usage);
    member_keep(relay, choice, "error", &relay->error);
    member_keep(relay, event, "error", &relay->error);
    if (relay->error.size == 0 && is_error(relay, event)) {
        relay->error = arena_copy(&relay->call->arena, event);
        relay->deltas.is_failed |= relay->error.data == NULL;
    }
    if (relay->error.size > 0)
        relay->state = RELAY_ERROR;
    else
        choice_take(relay, choice);
}

/* The events of a long answer exceed the limit of a body, so they are not kept. */
static bool chunk_take(void *user, const struct answer *answer, struct bytes chunk)
{
    struct relay *relay = user;
    struct bytes data;
    if (answer->status / 100 != 2 ||
        !content_is(bytes_string(answer_header(answer, "Content-Type")), "text/event-stream"))
        return false;
    if (relay->state == RELAY_UNUSED)
        relay->state = RELAY_OPEN;

    /* The exchange notices a cancellation itself. */
    (void)call_await_memory(relay->call, relay->pending.size + relay->deltas.size);
    buffer_append(&relay->pending, chunk.data, chunk.size);
    while (is_reading(relay) &&
           event_stream_next(&relay->events, buffer_bytes(&relay->pending), &data))
        event_take(relay, data);
    event_stream_discard(&relay->events, &relay->pending);

    if (relay->pending.is_failed || relay->events.data.is_failed || relay->deltas.is_failed)
        relay->state = RELAY_TOO_LARGE;
    return true;
}

static bool is_enough(void *user, const struct answer *answer, struct bytes body)
{
    const struct relay *relay = user;
    (void)answer;
    (void)body;

    return relay->state != RELAY_UNUSED && !is_reading(relay);
}

void relay_init(struct relay *relay, struct call *call, struct request *request)
{
    *relay = (struct relay){.call = call,
                            .is_muted = call->has_streamed,
                            .pending = {.limit = RESPONSE_BYTES_MAX},
                            .events = {.data = {.limit = RESPONSE_BYTES_MAX}},
                            .deltas = {.limit = RESPONSE_BYTES_MAX}};

    request->chunk_take = chunk_take;
    request->is_enough = is_enough;
    request->user_data = relay;
}

void relay_done(struct relay *relay)
{
    buffer_done(&relay->pending);
    buffer_done(&relay->events.data);
    buffer_done(&relay->event);
    buffer_done(&relay->deltas);
}

/* ---- the response ---- */

/* A stream can omit the role, and has an empty text even if the answer only calls tools. */
static void message_pack(struct bytes deltas, struct buffer *out)
{
    struct buffer joined = {0};
    struct bytes name, value;
    deltas_join(deltas, &joined);
    out->is_failed |= joined.is_failed;

    const struct bytes message = joined.is_failed ? value_empty_map : buffer_bytes(&joined);
    const struct bytes content = value_member(message, "content");
    const bool has_content =
        element_count(content) > 0 || value_map_string(message, KEY("content")).size > 0;

    const struct counted map = counted_map(out);
    pack_pair_string(out, "role", KEY("assistant"));
    pack_text(out, "content");
    pack_value(out, has_content ? content : value_null);
    for (struct value_cursor members = members_of(message); member_next(&members, &name, &value);)
        if (!bytes_equal(name, KEY("role")) && !bytes_equal(name, KEY("content"))) {
            pack_string(out, name);
            pack_value(out, value);
        }
    counted_close(map);
    buffer_done(&joined);
}

static struct bytes or_null(struct bytes value)
{
    return value.size > 0 ? value : value_null;
}

static void completion_assemble(const struct relay *relay, struct buffer *out)
{
    pack_map(out, 2);
    pack_text(out, "usage");
    pack_value(out, or_null(relay->usage));

    pack_text(out, "choices");
    pack_array(out, 1);
    pack_map(out, 2);
    pack_text(out, "finish_reason");
    pack_value(out, or_null(relay->finish_reason));
    pack_text(out, "message");
    message_pack(buffer_bytes(&relay->deltas), out);
}

enum pawl_error relay_response(struct relay *relay, struct bytes *response_out)
{
    struct call *call = relay->call;
    const char *type = pawl_task_type(call->task);
    struct buffer response = {0};

    switch (relay->state) {
    case RELAY_UNUSED:
    case RELAY_OPEN:
        return call_fail(call, "communication", "the stream of %s ended before its answer did",
                         type);
    case RELAY_ABORTED:
        return call_fail(call, "communication",
                         "the stream of %s ended without a finish reason, so its answer may be "
                         "incomplete; if the server never sends one, remove 'stream'",
                         type);
    case RELAY_MALFORMED:
        return call_fail(call, "communication", "an event of %s is not a JSON object: %s", type,
                         call_quote(call, buffer_bytes(&relay->events.data)));
    case RELAY_TOO_LARGE:
        return call_refuse(call, "runtime", "the answer of %s has more than %d MiB", type,
                           RESPONSE_BYTES_MAX >> 20);
    case RELAY_ERROR:
        pack_map(&response, 1);
        pack_text(&response, "error");
        pack_value(&response, relay->error);
        break;
    case RELAY_FINISHED: /* some servers omit [DONE] */
    case RELAY_DONE:
        completion_assemble(relay, &response);
        break;
    }

    *response_out = arena_take(&call->arena, &response);
    return response_out->data != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}
