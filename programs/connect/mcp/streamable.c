#include "programs/connect/mcp/streamable.h"

#include "client/worker/assignment.h"
#include "programs/connect/call/values.h"
#include "programs/connect/http/authenticate.h"
#include "programs/connect/http/content.h"
#include "programs/connect/stream/event_stream.h"
#include "proto/text/base64.h"
#include "proto/text/json.h"
#include "proto/text/json_large.h"

enum { CLOSE_MS = 2000 };

struct streamable {
    struct session session;
    struct request base; /* has the task's URL and headers */
    struct bytes authentication;
    const char *id; /* of the server's session; NULL: it has none */
    bool has_responded;
};

/* ---- headers ---- */

static bool needs_base64(struct bytes text)
{
    for (size_t i = 0; i < text.size; i++)
        if (text.data[i] < ' ' || text.data[i] > '~')
            return true;
    return text.size > 0 && (text.data[0] == ' ' || text.data[text.size - 1] == ' ' ||
                             bytes_have_prefix(text, KEY("=?base64?")));
}

/* Adds a header that repeats a value of the body. */
static enum pawl_error mirror_add(struct call *call, struct request *request, const char *prefix,
                                  struct bytes name, struct bytes value)
{
    struct buffer header = {0}, wrapped = {0};
    struct bytes text;
    if (value_kind_of(value) == VALUE_NULL || is_structured(value))
        return PAWL_OK;
    if (!value_string(value, &text))
        text = json_text_of(&call->arena, value);
    if (needs_base64(text)) {
        const struct bytes digits = base64_text(text, &call->arena);
        if (digits.data == NULL)
            return PAWL_E_NO_MEMORY;
        TRY(masks_add(&call->masks, &call->arena, digits)); /* it may hold a secret */
        buffer_append(&wrapped, "=?base64?", strlen("=?base64?"));
        buffer_append(&wrapped, digits.data, digits.size);
        buffer_append(&wrapped, "?=", strlen("?="));
        text = arena_take(&call->arena, &wrapped);
    }
    buffer_append(&header, prefix, strlen(prefix));
    buffer_append(&header, name.data, name.size);
    name = arena_take(&call->arena, &header);
    return name.data != NULL && text.data != NULL ? request_header(call, request, name, text, true)
                                                  : PAWL_E_NO_MEMORY;
}

/* Mirrors the arguments that a tool's schema marks. The depth of a value bounds the recursion. */
static enum pawl_error parameters_add(struct call *call, struct request *request,
                                      struct bytes schema, struct bytes value)
{
    struct value_cursor properties = members_of(value_member(schema, "properties"));
    struct bytes key, property;
    while (value_kind_of(value) == VALUE_MAP && member_next(&properties, &key, &property)) {
        const struct bytes name = value_map_string(property, KEY("x-mcp-header"));
        if (name.size > 0)
            TRY(mirror_add(call, request, "Mcp-Param-", name, value_map_part(value, key)));
        TRY(parameters_add(call, request, property, value_map_part(value, key)));
    }
    return PAWL_OK;
}

static enum pawl_error mirrors_add(struct call *call, struct request *request,
                                   const struct rpc *rpc)
{
    const char *key = bytes_equal(rpc->method, KEY("resources/read")) ? "uri" : "name";
    TRY(request_header(call, request, KEY("Mcp-Method"), rpc->method, true));
    TRY(mirror_add(call, request, "Mcp-", KEY("Name"), value_member(rpc->params, key)));
    return parameters_add(call, request, rpc->input_schema, value_member(rpc->params, "arguments"));
}

static enum pawl_error request_make(const struct streamable *http, struct request *request_out)
{
    struct call *call = http->session.call;
    *request_out = http->base;
    request_out->header_capacity = request_out->header_count; /* so that additions go to a copy */
    if (http->id != NULL)
        TRY(request_header(call, request_out, KEY("Mcp-Session-Id"), bytes_string(http->id), true));
    if (!http->session.is_stateless && !http->has_responded)
        return PAWL_OK; /* the version has yet to be negotiated */
    return request_header(call, request_out, KEY("MCP-Protocol-Version"),
                          bytes_string(http->session.version), false);
}

/* ---- responses ---- */

struct watch {
    struct event_stream stream;
    uint32_t id;
};

static bool is_event_stream(struct bytes type)
{
    return content_is(type, "text/event-stream");
}

/* A server may keep the stream open after its response, or wait for an answer to its request. */
static bool has_response(void *user, const struct answer *answer, struct bytes body)
{
    struct watch *watch = user;
    struct bytes data;
    bool is_found = false;
    if (!is_event_stream(bytes_string(answer_header(answer, "Content-Type"))))
        return false;
    while (!is_found && event_stream_next(&watch->stream, body, &data)) {
        struct buffer message = {0};
        const enum rpc_kind kind =
            json_read_large(data, &response_limits, false, &message, NULL) == PAWL_OK
                ? rpc_classify(buffer_bytes(&message), watch->id)
                : RPC_RESPONSE; /* events_read reports it */
        is_found = kind == RPC_RESPONSE || kind == RPC_REQUEST;
        buffer_done(&message);
    }
    return is_found;
}

static enum pawl_error events_read(const struct session *session, const struct rpc *rpc,
                                   struct bytes body, struct bytes *message_out)
{
    struct event_stream stream = {0};
    enum rpc_kind kind = RPC_IGNORED;
    enum pawl_error error = PAWL_OK;
    for (struct bytes data;
         error == PAWL_OK && kind != RPC_RESPONSE && event_stream_next(&stream, body, &data);)
        error = rpc_receive(session, data, rpc->id, &kind, message_out);
    buffer_done(&stream.data);
    return error == PAWL_OK && kind != RPC_RESPONSE
               ? rpc_lost(session, rpc, "closed its event stream without a response")
               : error;
}

static enum pawl_error answer_read(const struct session *session, const struct rpc *rpc,
                                   const struct request *request, const struct answer *answer,
                                   struct reply *reply_out)
{
    struct call *call = session->call;
    const bool has_failed = answer->status < 200 || answer->status > 299;
    struct bytes message;
    if (!has_failed && rpc->id == 0)
        return PAWL_OK;
    if (!has_failed && is_event_stream(answer->type))
        return events_read(session, rpc, answer->body, &reply_out->message);
    if (json_value_of(&call->arena, answer->body, &response_limits, &message, NULL) == PAWL_OK &&
        rpc->id != 0 && rpc_classify(message, rpc->id) == RPC_RESPONSE &&
        (!has_failed || value_member(message, "error").size > 0)) {
        *reply_out = (struct reply){message, has_failed ? (uint32_t)answer->status : 0,
                                    answer->retry_after_ms, answer->is_retryable};
        return PAWL_OK;
    }
    if (has_failed)
        return exchange_refused(call, request, answer);
    return call_fail(call, "communication", "the response of %s is not an MCP response: %s",
                     session->server, call_quote(call, answer->body));
}

/* ---- the transport ---- */

static enum pawl_error message_send(struct session *session, const struct rpc *rpc,
                                    struct reply *reply_out)
{
    struct streamable *http = (struct streamable *)session;
    struct call *call = session->call;
    struct watch watch = {.id = rpc->id};
    struct request request;
    struct answer answer = {0};
    const uint64_t now_ms = ending_now_ms();
    TRY(request_make(http, &request));
    TRY(request_header(call, &request, KEY("Content-Type"), KEY("application/json"), false));
    TRY(request_header(call, &request, KEY("Accept"), KEY("application/json, text/event-stream"),
                       false));
    if (session->is_stateless)
        TRY(mirrors_add(call, &request, rpc));
    if (rpc->is_step)
        TRY(request_sign(call, &request));
    request.has_body = true;
    request.body = rpc_text(call, rpc);
    request.is_at_most_once = rpc->is_step && assignment_is_at_most_once(call->task);
    request.is_write = rpc->is_write;
    request.is_enough = has_response;
    request.user_data = &watch;
    if (session->deadline_ms != UINT64_MAX) /* libcurl may stop a millisecond early */
        request.timeout_ms =
            2 + (session->deadline_ms > now_ms ? session->deadline_ms - now_ms : 0);
    const enum pawl_error error =
        request.body.data != NULL
            ? authenticate_and_send(call, http->authentication, &request, false, &answer)
            : PAWL_E_NO_MEMORY;
    buffer_done(&watch.stream.data);
    /* A stream starts before the tool does, so its status proves nothing. */
    if (rpc->is_write && call->effect.latest == PAWL_EFFECT_DONE &&
        is_event_stream(bytes_string(answer_header(&answer, "Content-Type"))))
        effect_answer(&call->effect, PAWL_EFFECT_UNKNOWN);
    TRY(error);
    if (!session->is_stateless && !http->has_responded)
        http->id = answer_header(&answer, "Mcp-Session-Id");
    http->has_responded = true;
    return answer_read(session, rpc, &request, &answer, reply_out);
}

/* Ends the server's session. A failure does not change the outcome of the step. */
static void streamable_close(struct session *session)
{
    const struct streamable *http = (struct streamable *)session;
    struct call *call = session->call;
    const struct pawl_problem problem = call->problem;
    char detail[sizeof call->detail];
    struct request request;
    struct answer answer;
    memcpy(detail, call->detail, sizeof detail);
    if (http->id != NULL && request_make(http, &request) == PAWL_OK) {
        request.method = "DELETE";
        request.timeout_ms = CLOSE_MS;
        const enum pawl_error ignored =
            authenticate_and_send(call, http->authentication, &request, false, &answer);
        (void)ignored;
    }
    memcpy(call->detail, detail, sizeof detail);
    call->problem = problem;
}

enum pawl_error streamable_open(const struct session *base, struct bytes settings,
                                struct session **session_out)
{
    struct call *call = base->call;
    struct streamable *http = ARENA_NEW(&call->arena, struct streamable);
    struct buffer method = {0};
    pack_map(&method, 1);
    pack_pair_string(&method, "method", KEY("post"));
    settings = map_overlay(&call->arena, arena_take(&call->arena, &method), settings);
    if (http == NULL || settings.data == NULL)
        return PAWL_E_NO_MEMORY;
    TRY(request_read(call, settings, &http->base, &http->authentication));
    TRY(request_path_check(call, &http->base));
    http->session = *base;
    http->session.server = request_place(call, &http->base);
    http->session.send = message_send;
    http->session.close = streamable_close;
    *session_out = &http->session;
    return PAWL_OK;
}
