/* Following one workflow as server-sent events, and issuing tokens for that.
 *
 * The leader makes the events and their IDs. The gateway asks for the next page only when the
 * client has taken the last one, so a stalled reader costs one page here, and nothing elsewhere.
 */
#include <stdio.h>

#include "programs/gateway/base/fields.h"
#include "programs/gateway/base/members.h"
#include "programs/gateway/http/call.h"
#include "programs/gateway/http/connection.h"
#include "programs/gateway/service/event_stream.h"

#include "programs/gateway/service/handlers.def"
#include "proto/base/limits.h"
#include "proto/text/json.h"
#include "proto/text/url_escape.h"
#include "runtime/clock.h"
#include "workflow/time/time.h"

enum { WAIT_MS = 30 * 1000, TOKEN_TTL_MS = 3600 * 1000 };
enum { CREATED = 201, NO_CONTENT = 204 };

struct follower {
    char after[FOLLOW_ID_BYTES_MAX + 1];
    char first[37]; /* the run to which its token is bound; "": it has no token */
    struct timer keep_alive, retry, expiry;
};

/* ---- the stream ---- */

/* The ID goes into its own line. JSON has no line break, so the data is one line too. */
static void event_write(struct follower *follower, struct bytes event, struct buffer *out)
{
    const struct bytes name = value_map_string(event, BYTES_LITERAL("event"));
    const struct bytes id = value_map_string(event, BYTES_LITERAL("id"));
    snprintf(follower->after, sizeof follower->after, "%.*s", (int)id.size, (const char *)id.data);

    text_append(out, "event: ");
    buffer_append(out, name.data, name.size);
    text_append(out, "\nid: ");
    text_append(out, follower->after);

    const char *separator = "\ndata: {\"";
    for (struct members at = members_of(event); members_next(&at);) {
        if (text_is(at.key, "id"))
            continue;
        text_append(out, separator);
        buffer_append(out, at.key.data, at.key.size);
        text_append(out, "\":");
        json_write(at.value, JSON_COMPACT, out);
        separator = ",\"";
    }
    text_append(out, "}\n\n");
}

static void stream_finish(struct request *request)
{
    struct follower *follower = request->state;
    event_stream_open(request, &follower->keep_alive);
    stream_end(exchange_of(request), true);
}

static void page_answered(struct request *request, struct pawl_answer *answer);

static void page_ask(struct request *request)
{
    const struct follower *follower = request->state;
    const struct exchange *exchange = exchange_of(request);
    const bool has_token = exchange->follower.has_token;
    const struct pawl_follow follow = {
        .size = sizeof follow,
        .workflow_id = request_text(request, "workflowId"),
        .run = has_token ? follower->first : request_text(request, "run"),
        .after = follower->after[0] != '\0' ? follower->after : NULL,
        .wait_ms = exchange->phase == PHASE_STREAMING ? WAIT_MS : 0,
        .omits_progress = has_token && !exchange->follower.grant.shows_progress,
        .omits_error = has_token,
        .includes_children = has_token ? exchange->follower.grant.shows_children
                                       : request_flag(request, "children")};
    request_next_call(request, &(struct call_options){.on_drain = stream_finish});
    REQUEST_CALL(request, page_answered, pawl_follow, &follow);
}

static void page_take(struct request *request, struct bytes page)
{
    struct follower *follower = request->state;
    struct exchange *exchange = exchange_of(request);
    struct members events = members_of(value_member(page, "events"));
    const bool is_finished = value_map_is_true(page, BYTES_LITERAL("finished"));

    /* An EventSource reconnects after the result, and only this status stops it. */
    if (is_finished && events.count == 0 && exchange->phase == PHASE_HANDLING) {
        request_reply(request, NO_CONTENT, value_null);
        return;
    }

    event_stream_open(request, &follower->keep_alive);
    if (stream_defer(exchange, page.size, page_ask))
        return;
    while (members_next(&events))
        event_write(follower, events.value, &exchange->out);

    if (is_finished)
        stream_finish(request);
    else
        stream_flush(exchange, page_ask);
}

/* The stream opens without a leader, because an EventSource never reconnects after an error. */
static void page_answered(struct request *request, struct pawl_answer *answer)
{
    struct follower *follower = request->state;
    struct exchange *exchange = exchange_of(request);
    const enum pawl_error error = pawl_answer_error(answer);
    if (error == PAWL_OK) {
        page_take(request, answer_value(answer));
    } else if (pawl_error_is_retryable(error)) {
        event_stream_open(request, &follower->keep_alive);
        stream_flush(exchange, NULL);
        loop_timer_start(request->loop, &follower->retry, EVENT_STREAM_RETRY_MS);
    } else if (exchange->phase == PHASE_HANDLING) {
        (void)request_relay_error(request, answer);
    } else {
        const struct problem problem = {.error = pawl_answer_error(answer),
                                        .detail = pawl_answer_detail(answer)};
        event_stream_problem(request, &problem);
        stream_finish(request);
    }
}

static void retry_fired(struct timer *timer)
{
    page_ask(timer->user);
}

static void expiry_fired(struct timer *timer)
{
    struct request *request = timer->user;
    struct exchange *exchange = exchange_of(request);
    const struct problem problem = {.error = PAWL_E_UNAUTHENTICATED,
                                    .detail = "the token has expired"};
    call_cancel(exchange);
    if (exchange->phase == PHASE_HANDLING) {
        request_fail_with(request, &problem);
    } else if (exchange->phase == PHASE_STREAMING) {
        event_stream_problem(request, &problem);
        stream_finish(request);
    }
    connection_expire(exchange->connection);
}

static void follower_ended(struct request *request)
{
    struct follower *follower = request->state;
    loop_timer_stop(request->loop, &follower->keep_alive);
    loop_timer_stop(request->loop, &follower->retry);
    loop_timer_stop(request->loop, &follower->expiry);
}

/* Returns false after rejecting the request. */
static bool grant_apply(struct request *request, const struct follow_grant *grant)
{
    struct follower *follower = request->state;
    const char *workflow_id = request_text(request, "workflowId");
    if (workflow_id == NULL ||
        !id128_equal(grant->workflow, follow_workflow_hash(request->namespace_name, workflow_id))) {
        request_fail(request, PAWL_E_UNAUTHENTICATED, "the token is for another workflow");
        return false;
    }

    const uint64_t now_ms = clock_wall_ms();
    id128_format(grant->first, follower->first);
    loop_timer_start(request->loop, &follower->expiry,
                     grant->expires_ms > now_ms ? grant->expires_ms - now_ms : 0);
    return true;
}

void service_follow(struct request *request)
{
    const struct exchange *exchange = exchange_of(request);
    struct follower *follower = request_alloc(request, sizeof *follower);
    if (follower == NULL) {
        request_fail_with(request, &(struct problem){.error = PAWL_E_NO_MEMORY});
        return;
    }
    follower->retry = (struct timer){.fired = retry_fired, .user = request};
    follower->expiry = (struct timer){.fired = expiry_fired, .user = request};
    request->state = follower;
    request_on_end(request, follower_ended);

    const char *after = request_text(request, "Last-Event-ID");
    if (after == NULL || after[0] == '\0')
        after = request_text(request, "after");
    snprintf(follower->after, sizeof follower->after, "%s", after != NULL ? after : "");

    if (!exchange->follower.has_token || grant_apply(request, &exchange->follower.grant))
        page_ask(request);
}

/* ---- tokens ---- */

/* A browser would resolve the segments "." and "..", so the router takes them after a ';'. */
static void segment_write(const char *text, struct buffer *out)
{
    if (list_has(".,..", bytes_string(text)))
        text_append(out, ";");
    url_escape(bytes_string(text), out);
}

static void token_reply(struct request *request, const char *token, uint64_t expires_ms)
{
    struct buffer path = {0}, value = {0};
    text_append(&path, "/v1/namespaces/");
    text_append(&path, request->namespace_name);
    text_append(&path, "/workflows/");
    segment_write(request_text(request, "workflowId"), &path);
    text_append(&path, "/follow?token=");
    text_append(&path, token);

    pack_map(&value, 3);
    pack_pair_string(&value, "token", bytes_string(token));
    pack_text(&value, "expiresAt");
    time_pack(expires_ms * 1000, &value);
    pack_pair_string(&value, "path", buffer_bytes(&path));

    value.is_failed |= path.is_failed;
    buffer_done(&path);
    request_reply_take(request, CREATED, &value);
}

static void token_issue(struct request *request, struct pawl_answer *answer)
{
    if (pawl_answer_error(answer) != PAWL_OK) {
        (void)request_relay_error(request, answer);
        return;
    }

    const struct bytes body = request->body;
    const uint64_t ttl_ms = (uint64_t)request_member_integer(body, "ttlMs", TOKEN_TTL_MS);
    struct follow_grant grant = {
        .workflow =
            follow_workflow_hash(request->namespace_name, request_text(request, "workflowId")),
        .expires_ms = clock_wall_ms() + ttl_ms,
        .shows_progress = value_map_is_true(body, BYTES_LITERAL("progress")),
        .shows_children = value_map_is_true(body, BYTES_LITERAL("children"))};
    if (!id128_parse(value_map_string(answer_value(answer), BYTES_LITERAL("first")),
                     &grant.first)) {
        request_fail(request, PAWL_E_INTERNAL, "the cluster has not named the workflow's run");
        return;
    }

    char token[FOLLOW_TOKEN_TEXT_BYTES];
    follow_token_write(caller_secret(&exchange_of(request)->use), &grant,
                       request->gateway->cookie_key, token);
    token_reply(request, token, grant.expires_ms);
}

/* Reads as the holder will, which checks the permission and finds the run. */
void service_follow_token(struct request *request)
{
    const struct pawl_follow follow = {.size = sizeof follow,
                                       .workflow_id = request_text(request, "workflowId"),
                                       .run = request_member_text(request, request->body, "run"),
                                       .omits_progress = true,
                                       .omits_error = true};
    REQUEST_CALL(request, token_issue, pawl_follow, &follow);
}
