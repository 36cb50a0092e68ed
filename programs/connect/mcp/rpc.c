#include "programs/connect/mcp/rpc.h"

#include "client/worker/assignment.h"
#include "programs/connect/call/values.h"
#include "programs/connect/http/content.h"
#include "proto/text/json.h"
#include "proto/text/json_large.h"
#include "proto/value/counted.h"

struct bytes rpc_text(struct call *call, const struct rpc *rpc)
{
    struct buffer message = {0};
    const struct counted map = counted_map(&message);
    pack_pair_string(&message, "jsonrpc", KEY("2.0"));
    if (rpc->id != 0)
        pack_pair_unsigned(&message, "id", rpc->id);
    pack_pair_string(&message, "method", rpc->method);
    pack_text(&message, "params");
    pack_value(&message, rpc->params);
    counted_close(map);

    const struct bytes value = arena_take(&call->arena, &message);
    return value.data != NULL ? json_text_of(&call->arena, value) : value;
}

enum rpc_kind rpc_classify(struct bytes message, uint32_t awaited_id)
{
    const struct bytes id = value_member(message, "id");
    const struct bytes method = value_map_string(message, KEY("method"));
    const bool has_id = value_kind_of(id) != VALUE_NULL;
    int64_t number;
    if (method.size > 0)
        return !has_id ? RPC_IGNORED : bytes_equal(method, KEY("ping")) ? RPC_PING : RPC_REQUEST;
    const bool is_awaited = value_integer(id, &number) && number == awaited_id;
    /* An error has no ID if the server could not read the request. */
    if (value_kind_of(value_member(value_member(message, "error"), "code")) == VALUE_INTEGER)
        return is_awaited || !has_id ? RPC_RESPONSE : RPC_IGNORED;
    return is_awaited ? RPC_RESPONSE : RPC_IGNORED;
}

enum pawl_error rpc_receive(const struct session *session, struct bytes text, uint32_t awaited_id,
                            enum rpc_kind *kind_out, struct bytes *message_out)
{
    struct call *call = session->call;
    struct pawl_diag diag = {0};
    struct buffer message = {0};
    const enum pawl_error error = json_read_large(text, &response_limits, false, &message, &diag);
    *kind_out = error == PAWL_OK ? rpc_classify(buffer_bytes(&message), awaited_id) : RPC_IGNORED;
    if (*kind_out == RPC_IGNORED)
        buffer_done(&message);
    else if ((*message_out = arena_take(&call->arena, &message)).data == NULL)
        return PAWL_E_NO_MEMORY;
    if (error == PAWL_E_INVALID || error == PAWL_E_LIMIT) {
        (void)call_fail(call, "communication", "a message of %s is not valid JSON: %s: %s",
                        session->server, diag.text, call_quote(call, text));
        /* It may be the result of a tool, which would run again only to send the same. */
        call->problem.is_final = call->effect.latest == PAWL_EFFECT_UNKNOWN;
        return PAWL_E_EXPRESSION;
    }
    if (*kind_out == RPC_REQUEST)
        return call_refuse(call, "runtime", "%s asks for input (%s), which a step cannot give",
                           session->server,
                           call_quote(call, value_map_string(*message_out, KEY("method"))));
    return error;
}

enum pawl_error rpc_lost(const struct session *session, const struct rpc *rpc, const char *why)
{
    if (rpc->is_step && assignment_is_at_most_once(session->call->task))
        return call_refuse(session->call, "outcome-unknown",
                           "the step may run at most once, so check whether it took effect: %s %s",
                           session->server, why);
    return call_fail(session->call, "communication", "%s %s", session->server, why);
}
