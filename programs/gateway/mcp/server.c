/* Dispatches the messages of MCP.
 *
 * The gateway remembers accepted tokens, and only the cluster knows of a revocation. So a message
 * that needs no other call to the cluster is answered after pawl_whoami.
 */
#include "programs/gateway/base/fields.h"
#include "programs/gateway/base/members.h"
#include "programs/gateway/http/exchange.h"
#include "programs/gateway/mcp/definitions.h"
#include "programs/gateway/mcp/list.h"
#include "programs/gateway/mcp/manual.h"
#include "programs/gateway/mcp/operations.h"
#include "proto/text/json.h"

#include "programs/gateway/mcp/handlers.def"

enum { OK = 200, ACCEPTED = 202, BAD_REQUEST = 400, NOT_FOUND = 404 };

/* Clients show the message of a JSON-RPC error, but not the body of an HTTP error. */
static void problem_wrap(void *user, unsigned status, struct bytes problem, struct buffer *out)
{
    struct buffer value = {0};
    const bool is_read = json_read(problem, NULL, &value, NULL) == PAWL_OK;
    rpc_error_write(user, status == BAD_REQUEST ? RPC_INVALID_PARAMS : RPC_INTERNAL_ERROR,
                    is_read ? value_map_string(buffer_bytes(&value), BYTES_LITERAL("detail"))
                            : problem,
                    problem, out);
    buffer_done(&value);
}

static void tool_unknown(struct request *request, const struct tool_call *call)
{
    (void)diag_fail(&request->diag, PAWL_E_NOT_FOUND,
                    "there is no tool '%.*s'; a definition is a tool if its latest release has "
                    "document.metadata.pawl.tool: true",
                    SHOWN(call->name));
    mcp_reject(request, &call->rpc, OK, RPC_INVALID_PARAMS, request->diag.text);
}

static void on_definition(struct request *request, struct pawl_answer *answer)
{
    struct tool_call *call = request->state;
    const bool is_missing = pawl_answer_error(answer) == PAWL_E_NOT_FOUND;
    if (!is_missing && request_relay_error(request, answer))
        return;
    if (is_missing || !definition_tool_call(request, call, answer_value(answer)))
        tool_unknown(request, call);
}

static void on_identified_for_tool(struct request *request, struct pawl_answer *answer)
{
    const struct tool_call *call = request->state;
    if (request_relay_error(request, answer))
        return;
    if (manual_has_tool(call->name))
        manual_tool_call(request, call);
    else
        tool_unknown(request, call);
}

static void tool_dispatch(struct request *request, struct tool_call *call)
{
    call->arguments = value_member(call->rpc.params, "arguments");
    if (value_kind_of(call->arguments) == VALUE_NULL)
        call->arguments = value_empty_map;
    if (!value_string(value_member(call->rpc.params, "name"), &call->name) ||
        value_kind_of(call->arguments) != VALUE_MAP) {
        mcp_reject(request, &call->rpc, OK, RPC_INVALID_PARAMS,
                   "params.name must be a string, and params.arguments an object");
        return;
    }
    request_wrap(request, tool_reply_wrap, call);
    if (definition_tool_is_name(call->name))
        REQUEST_CALL(request, on_definition, pawl_definition_show,
                     request_member_text(request, call->rpc.params, "name"), NULL);
    else if (!operation_tool_call(request, call))
        REQUEST_CALL(request, on_identified_for_tool, pawl_whoami);
}

static void on_identified(struct request *request, struct pawl_answer *answer)
{
    const struct rpc *rpc = &((const struct tool_call *)request->state)->rpc;
    struct buffer response = {0};
    if (request_relay_error(request, answer))
        return;
    if (rpc->id.size == 0) {
        request_reply_bytes(request, ACCEPTED, NULL, bytes_of(NULL, 0));
    } else if (text_is(rpc->method, "tools/list")) {
        tools_list(request, rpc, answer_value(answer));
    } else if (text_is(rpc->method, rpc->has_handshake ? "initialize" : "server/discover")) {
        rpc_greeting_write(
            rpc, value_map_string(request->operation->source, BYTES_LITERAL("x-instructions")),
            &response);
        mcp_reply_take(request, OK, &response);
    } else if (text_is(rpc->method, "ping") && rpc->has_handshake) {
        rpc_result_begin(rpc, &response);
        rpc_result_end(rpc, &response);
        mcp_reply_take(request, OK, &response);
    } else {
        (void)diag_fail(&request->diag, PAWL_E_UNSUPPORTED,
                        "the server has no method '%.*s'; it serves only tools",
                        SHOWN(rpc->method));
        /* After a handshake, 404 would mean that the session has ended. */
        mcp_reject(request, rpc, rpc->has_handshake ? OK : NOT_FOUND, RPC_METHOD_NOT_FOUND,
                   request->diag.text);
    }
}

static enum rpc_code message_read(struct request *request, struct rpc *rpc_out)
{
    const struct rpc_headers headers = {.version = request_header(request, "MCP-Protocol-Version"),
                                        .method = request_header(request, "Mcp-Method"),
                                        .name = request_header(request, "Mcp-Name")};
    struct input *input = &exchange_of(request)->input;
    if (input_json_read(request->raw_body, input, &request->diag) != PAWL_OK)
        return RPC_PARSE_ERROR;
    return rpc_read(buffer_bytes(&input->body), &headers, rpc_out, &request->diag);
}

void mcp_serve(struct request *request)
{
    struct tool_call *call = request->state = request_alloc(request, sizeof *call);
    if (call == NULL) {
        request_fail_with(request, &(struct problem){.error = PAWL_E_NO_MEMORY});
        return;
    }
    struct rpc *rpc = &call->rpc;
    const enum rpc_code code = message_read(request, rpc);
    if (code != RPC_OK) {
        mcp_reject(request, rpc, BAD_REQUEST, code, request->diag.text);
        return;
    }
    if (rpc->id.size > 0) {
        rpc->id = request_keep(request, rpc->id);
        request_wrap(request, problem_wrap, rpc);
    }
    if (text_is(rpc->method, "tools/call"))
        tool_dispatch(request, call);
    else
        REQUEST_CALL(request, on_identified, pawl_whoami);
}
