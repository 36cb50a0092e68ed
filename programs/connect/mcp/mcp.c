#include "programs/connect/mcp/mcp.h"

#include <assert.h>

#include "programs/connect/call/result.h"
#include "programs/connect/call/values.h"
#include "programs/connect/mcp/rejection.h"
#include "programs/connect/mcp/streamable.h"
#include "programs/connect/mcp/subprocess.h"
#include "proto/value/counted.h"
#include "workflow/time/duration.h"

#define DEFAULT_VERSION   "2025-06-18" /* of the workflow specification */
#define STATELESS_VERSION "2026-07-28"
#define META              "io.modelcontextprotocol/"

enum {
    DEFAULT_TIMEOUT_MS = 5 * 60 * 1000, /* of a task without a timeout */
    TOOL_PAGES_MAX = 100,
    CODE_PARSE_ERROR = -32700,
    CODE_INVALID_PARAMS = -32602,
    CODE_INVALID_REQUEST = -32600,
    CODE_HEADER_MISMATCH = -32020,
    CODE_UNSUPPORTED_VERSION = -32022,
};

/* ---- arguments ---- */

/* Returns NULL for a version that is unknown or has no handshake. */
static const char *handshake_version(struct bytes text)
{
    static const char *const versions[] = {"2024-11-05", "2025-03-26", "2025-06-18", "2025-11-25"};
    for (size_t i = 0; i < sizeof versions / sizeof versions[0]; i++)
        if (bytes_equal(text, bytes_string(versions[i])))
            return versions[i];
    return NULL;
}

static enum pawl_error version_read(struct call *call, struct session *session)
{
    const struct bytes given = value_member(call->arguments, "protocolVersion");
    struct bytes text = KEY(DEFAULT_VERSION);
    if (value_kind_of(given) != VALUE_NULL && !value_string(given, &text))
        text = json_text_of(&call->arena, given);
    session->is_stateless = bytes_equal(text, KEY(STATELESS_VERSION));
    session->version = session->is_stateless ? STATELESS_VERSION : handshake_version(text);
    if (session->version != NULL)
        return PAWL_OK;
    return call_refuse(call, "configuration",
                       "unknown protocolVersion '%s'; use " STATELESS_VERSION
                       ", 2025-11-25, 2025-06-18, 2025-03-26 or 2024-11-05",
                       call_quote(call, text));
}

static enum pawl_error deadline_read(struct call *call, struct session *session)
{
    const struct bytes timeout = value_member(call->arguments, "timeout");
    const char *problem = "";
    int64_t us = (int64_t)DEFAULT_TIMEOUT_MS * 1000;
    if (timeout.size > 0 && (!duration_read(timeout, &us, &problem) || us <= 0))
        return call_refuse(call, "configuration", "'timeout' is not a valid duration: %s",
                           us <= 0 ? "it must be positive" : problem);
    session->deadline_ms = timeout.size == 0 && pawl_task_deadline_ms(call->task) != 0
                               ? UINT64_MAX
                               : ending_now_ms() + (uint64_t)us / 1000;
    return PAWL_OK;
}

/* The language also allows a string, which then is JSON. */
static enum pawl_error parameters_read(struct call *call, struct bytes *params_out)
{
    struct bytes text;
    *params_out = value_member(call->arguments, "parameters");
    if (value_kind_of(*params_out) == VALUE_NULL)
        *params_out = value_empty_map;
    if (value_string(*params_out, &text) &&
        json_value_of(&call->arena, text, NULL, params_out, NULL) == PAWL_E_NO_MEMORY)
        return PAWL_E_NO_MEMORY;
    if (value_kind_of(*params_out) == VALUE_MAP)
        return PAWL_OK;
    return call_refuse(call, "configuration",
                       "'parameters' must be a map, or the JSON text of one");
}

/* A server ignores unknown parameters, so it would run the tool without misplaced arguments. */
static enum pawl_error tool_parameters_check(struct call *call, struct bytes params)
{
    struct bytes key, value;
    for (struct value_cursor members = members_of(params); member_next(&members, &key, &value);)
        if (!bytes_equal(key, KEY("name")) && !bytes_equal(key, KEY("arguments")) &&
            !bytes_equal(key, KEY("_meta")))
            return call_refuse(call, "configuration",
                               "unknown parameter '%s'; tools/call has name, arguments and _meta",
                               call_quote(call, key));
    return PAWL_OK;
}

static enum pawl_error transport_open(const struct session *base, struct session **session_out)
{
    struct call *call = base->call;
    const struct bytes transport = value_member(call->arguments, "transport");
    const struct bytes options = value_member(transport, "options");
    if (options.size > 0 && !bytes_equal(options, value_empty_map))
        return call_refuse(call, "configuration",
                           "this connector has no 'transport.options'; remove them");
    if (value_member(transport, "stdio").size == 0)
        return streamable_open(base, value_member(transport, "http"), session_out);
    if (call->connector->serves_mcp_stdio)
        return subprocess_open(base, value_member(transport, "stdio"), session_out);
    return call_refuse(call, "authorization",
                       "this connector does not run MCP servers over stdio; its operator can allow "
                       "that with --mcp-stdio");
}

/* ---- requests ---- */

/* Packs the three members by which a client introduces itself. */
static void introduction_pack(const struct session *session, struct buffer *out)
{
    const struct bytes client = value_member(session->call->arguments, "client");
    const bool is_stateless = session->is_stateless;
    pack_pair_string(out, is_stateless ? META "protocolVersion" : "protocolVersion",
                     bytes_string(session->version));
    pack_text(out, is_stateless ? META "clientCapabilities" : "capabilities");
    pack_map(out, 0);
    pack_text(out, is_stateless ? META "clientInfo" : "clientInfo");
    if (client.size > 0) {
        pack_value(out, client);
        return;
    }
    pack_map(out, 2);
    pack_pair_string(out, "name", KEY("pawl"));
    pack_pair_string(out, "version", bytes_string(pawl_version()));
}

/* Returns `params` with the connector's members in `_meta`. */
static struct bytes meta_add(const struct session *session, struct bytes params)
{
    struct arena *arena = &session->call->arena;
    struct buffer own = {0}, wrapper = {0};
    const struct bytes given = value_member(params, "_meta");
    const struct counted map = counted_map(&own);
    pack_pair_string(&own, "traceparent", bytes_string(pawl_task_traceparent(session->call->task)));
    if (session->is_stateless)
        introduction_pack(session, &own);
    counted_close(map);

    const struct bytes meta =
        map_overlay(arena, given.size > 0 ? given : value_empty_map, buffer_bytes(&own));
    pack_map(&wrapper, 1);
    pack_text(&wrapper, "_meta");
    pack_value(&wrapper, meta);
    params = own.is_failed || meta.data == NULL || wrapper.is_failed
                 ? bytes_of(NULL, 0)
                 : map_overlay(arena, params, buffer_bytes(&wrapper));
    buffer_done(&own);
    buffer_done(&wrapper);
    return params;
}

/* Returns 0 unless the reply is an error. */
static int64_t error_code(const struct reply *reply)
{
    int64_t code;
    return value_integer(value_member(value_member(reply->message, "error"), "code"), &code) ? code
                                                                                             : 0;
}

/* A server reports these errors before it runs a tool. */
static bool is_rejection(int64_t code)
{
    return (code >= CODE_INVALID_PARAMS && code <= CODE_INVALID_REQUEST) ||
           (code >= CODE_UNSUPPORTED_VERSION && code <= CODE_HEADER_MISMATCH);
}

static bool is_complete(struct bytes result)
{
    const struct bytes type = value_map_string(result, KEY("resultType"));
    return type.size == 0 || bytes_equal(type, KEY("complete"));
}

/* Many servers check a result against the tool's output schema after the tool has run. They report
 * a mismatch like invalid parameters or like an error of the tool, and only the text differs. */
static bool blames_output(struct bytes error)
{
    static const char *const signs[] = {"Output validation error", "Invalid structured content",
                                        "no structured content was provided"};

    for (size_t i = 0; i < sizeof signs / sizeof signs[0] && error.size > 0; i++)
        if (memmem(error.data, error.size, signs[i], strlen(signs[i])) != NULL)
            return true;
    return false;
}

static enum pawl_effect reply_effect(const struct rpc *rpc, const struct reply *reply)
{
    const struct bytes result = value_member(reply->message, "result");
    const int64_t code = error_code(reply);

    if ((is_rejection(code) || code == CODE_PARSE_ERROR) && !blames_output(reply->message))
        return PAWL_EFFECT_NONE;
    if (result_is_rejection(value_map_string(rpc->params, KEY("name")), result))
        return PAWL_EFFECT_NONE;

    /* Servers turn any exception of a tool into one of these, also after its work. */
    const bool has_failed = value_kind_of(value_member(reply->message, "error")) != VALUE_NULL ||
                            (value_kind_of(result) == VALUE_MAP &&
                             (value_map_is_true(result, KEY("isError")) || !is_complete(result)));
    return has_failed ? PAWL_EFFECT_UNKNOWN : PAWL_EFFECT_DONE;
}

static enum pawl_error request_send(struct session *session, struct rpc rpc,
                                    struct reply *reply_out)
{
    *reply_out = (struct reply){0};
    rpc.id = ++session->last_id;
    rpc.params = meta_add(session, rpc.params);
    TRY(rpc.params.data != NULL ? session->send(session, &rpc, reply_out) : PAWL_E_NO_MEMORY);

    if (rpc.is_write && reply_out->status == 0) /* an HTTP error has its own effect */
        effect_answer(&session->call->effect, reply_effect(&rpc, reply_out));
    return PAWL_OK;
}

static enum pawl_error result_take(const struct session *session, struct bytes method,
                                   const struct reply *reply, struct bytes *result_out)
{
    struct call *call = session->call;
    const struct bytes error = value_member(reply->message, "error"),
                       data = value_member(error, "data");
    const int64_t code = error_code(reply);
    *result_out = value_member(reply->message, "result");
    if (value_kind_of(error) == VALUE_NULL && value_kind_of(*result_out) == VALUE_MAP)
        return PAWL_OK;
    if (value_kind_of(error) != VALUE_MAP)
        return call_fail(call, "communication", "the response of %s has no result: %s",
                         session->server,
                         call_quote(call, json_text_of(&call->arena, reply->message)));
    (void)call_fail(call, "communication", "%s rejected %.*s with the error %lld: %s%s%s",
                    session->server, TEXT_OF(method), (long long)code,
                    call_quote(call, value_map_string(error, KEY("message"))),
                    data.size > 0 ? "; data: " : "",
                    data.size > 0 ? call_quote(call, json_text_of(&call->arena, data)) : "");
    call->problem.status = reply->status;
    call->problem.retry_after_ms = reply->retry_after_ms;
    /* A server that has lost its session responds with 404, and the next attempt has a new one. */
    const bool is_transient =
        reply->is_retryable || (!session->is_stateless && reply->status == 404);
    call->problem.is_final = !is_transient && is_rejection(code);
    call->problem.is_retryable = is_transient || reply->status == 0;
    return PAWL_E_EXPRESSION;
}

/* Returns true if the server rejects the handshake, and lists the version that has none. */
static bool offers_stateless(const struct reply *reply)
{
    const struct bytes data = value_member(value_member(reply->message, "error"), "data");
    struct bytes version, text;
    if (error_code(reply) != CODE_UNSUPPORTED_VERSION)
        return false;

    EACH_ELEMENT (version, value_member(data, "supported"))
        if (value_string(version, &text) && bytes_equal(text, KEY(STATELESS_VERSION)))
            return true;
    return false;
}

static enum pawl_error handshake(struct session *session)
{
    struct call *call = session->call;
    struct buffer params = {0};
    struct reply reply = {0}, none = {0};
    struct bytes result;
    pack_map(&params, 3);
    introduction_pack(session, &params);
    const struct rpc rpc = {.method = KEY("initialize"),
                            .params = arena_take(&call->arena, &params),
                            .id = ++session->last_id};
    TRY(rpc.params.data != NULL ? session->send(session, &rpc, &reply) : PAWL_E_NO_MEMORY);

    const bool is_pinned =
        value_kind_of(value_member(call->arguments, "protocolVersion")) != VALUE_NULL;
    if (!is_pinned && offers_stateless(&reply)) {
        session->version = STATELESS_VERSION;
        session->is_stateless = true;
        return PAWL_OK;
    }

    TRY(result_take(session, rpc.method, &reply, &result));
    const struct bytes offered = value_map_string(result, KEY("protocolVersion"));
    if (handshake_version(offered) == NULL)
        return call_refuse(call, "communication", "%s offers the unknown protocol version '%s'",
                           session->server, call_quote(call, offered));
    session->version = handshake_version(offered);
    return session->send(
        session,
        &(struct rpc){.method = KEY("notifications/initialized"), .params = value_empty_map},
        &none);
}

/* Leaves *schema_out empty if the server does not list the tool. */
static enum pawl_error input_schema_find(struct session *session, struct bytes name,
                                         struct bytes *schema_out)
{
    struct rpc rpc = {.method = KEY("tools/list"), .params = value_empty_map};
    for (int page = 0; page < TOOL_PAGES_MAX; page++) {
        struct buffer params = {0};
        struct reply reply;
        struct bytes result, tool;
        TRY(request_send(session, rpc, &reply));
        TRY(result_take(session, rpc.method, &reply, &result));
        for (struct value_cursor tools = elements_of(value_member(result, "tools"));
             element_next(&tools, &tool);)
            if (bytes_equal(value_map_string(tool, KEY("name")), name))
                *schema_out = value_member(tool, "inputSchema");
        if (schema_out->size > 0 ||
            value_kind_of(value_member(result, "nextCursor")) != VALUE_STRING)
            break;
        pack_map(&params, 1);
        pack_pair_string(&params, "cursor", value_map_string(result, KEY("nextCursor")));
        rpc.params = arena_take(&session->call->arena, &params);
    }
    return PAWL_OK;
}

/* ---- the step ---- */

static enum pawl_error tool_failure(struct call *call, struct bytes name, struct bytes result)
{
    struct buffer texts = {0};
    struct bytes part;
    for (struct value_cursor parts = elements_of(value_member(result, "content"));
         element_next(&parts, &part);) {
        const struct bytes text = value_map_string(part, KEY("text"));
        buffer_append(&texts, "\n", texts.size > 0 && text.size > 0);
        buffer_append(&texts, text.data, text.size);
    }
    if (texts.size == 0)
        value_text_append(result, &texts);
    const char *text = (const char *)arena_take(&call->arena, &texts).data;
    (void)call_fail(call, "runtime", "the tool '%s' failed: %s", call_quote(call, name),
                    text != NULL ? text : "");
    call->problem.is_final = blames_output(result) || result_is_rejection(name, result);
    return PAWL_E_EXPRESSION;
}

static enum pawl_error converse(struct session *session, struct rpc rpc, struct bytes *result_out)
{
    struct call *call = session->call;
    const struct bytes name = value_map_string(rpc.params, KEY("name"));
    const bool is_tool_call = bytes_equal(rpc.method, KEY("tools/call"));
    struct reply reply;
    if (!session->is_stateless)
        TRY(handshake(session));
    result_privacy_begin(call);
    TRY(request_send(session, rpc, &reply));
    /* The tool did not run, because its schema wants some arguments in headers too. */
    if (is_tool_call && reply.status == 400 && error_code(&reply) == CODE_HEADER_MISMATCH)
        TRY(input_schema_find(session, name, &rpc.input_schema));
    if (rpc.input_schema.size > 0)
        TRY(request_send(session, rpc, &reply));
    call->response.message = reply.message;
    TRY(result_take(session, rpc.method, &reply, result_out));
    const struct bytes type = value_map_string(*result_out, KEY("resultType"));
    if (!is_complete(*result_out))
        return call_refuse(call, "runtime",
                           "the result of %s is '%s', but a step needs a complete one and cannot "
                           "give input",
                           session->server, call_quote(call, type));
    return is_tool_call && value_map_is_true(*result_out, KEY("isError"))
               ? tool_failure(call, name, *result_out)
               : PAWL_OK;
}

enum pawl_error mcp_run(struct call *call, struct buffer *output)
{
    struct session base = {.call = call}, *session = NULL;
    struct rpc rpc = {.method = value_map_string(call->arguments, KEY("method")), .is_step = true};
    struct bytes result = {0};
    rpc.is_write = bytes_equal(rpc.method, KEY("tools/call")) || call_declares_effect(call);
    TRY(version_read(call, &base));
    TRY(deadline_read(call, &base));
    TRY(parameters_read(call, &rpc.params));
    if (bytes_equal(rpc.method, KEY("tools/call")))
        TRY(tool_parameters_check(call, rpc.params));
    TRY(transport_open(&base, &session));
    assert(session != NULL);
    enum pawl_error error = converse(session, rpc, &result);
    if (error == PAWL_E_EXPRESSION && ending_now_ms() >= session->deadline_ms &&
        strcmp(call->problem.type, "communication") == 0)
        error = call_fail(call, "timeout", "%s did not respond in time", session->server);
    session->close(session);
    TRY(error);
    pack_value(output, result);
    return PAWL_OK;
}
