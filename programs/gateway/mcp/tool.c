#include "programs/gateway/mcp/tool.h"

#include "programs/common/admin/credentials.h"
#include "programs/gateway/base/fields.h"
#include "programs/gateway/base/members.h"
#include "programs/gateway/http/forward.h"
#include "proto/base/suggestion.h"

struct buffer *pairs_add(struct pairs *pairs, struct bytes key)
{
    pack_string(&pairs->packed, key);
    pairs->count++;
    return &pairs->packed;
}

void pairs_pack_take(struct pairs *pairs, struct buffer *out)
{
    pack_map(out, pairs->count);
    buffer_append(out, pairs->packed.data, pairs->packed.size);
    out->is_failed |= pairs->packed.is_failed;
    buffer_done(&pairs->packed);
    pairs->count = 0;
}

struct pairs tool_begin(struct bytes name, struct bytes description, bool is_read_only)
{
    struct pairs tool = {0}, hints = {0};
    pack_string(pairs_add(&tool, BYTES_LITERAL("name")), name);
    pack_string(pairs_add(&tool, BYTES_LITERAL("description")), description);
    pack_bool(pairs_add(&hints, BYTES_LITERAL("readOnlyHint")), is_read_only);
    /* Any change can run steps, whose effects the gateway cannot know. */
    pack_bool(pairs_add(&hints, BYTES_LITERAL("destructiveHint")), !is_read_only);
    pairs_pack_take(&hints, pairs_add(&tool, BYTES_LITERAL("annotations")));
    return tool;
}

void tool_write_take(struct pairs *tool, struct buffer *list_out)
{
    struct buffer value = {0};
    pairs_pack_take(tool, &value);
    if (list_out->size > 0)
        text_append(list_out, ",");
    rpc_value_write_take(&value, list_out);
}

struct pairs tool_schema_take(struct pairs *properties)
{
    struct pairs schema = {0};
    pack_text(pairs_add(&schema, BYTES_LITERAL("type")), "object");
    pairs_pack_take(properties, pairs_add(&schema, BYTES_LITERAL("properties")));
    pack_bool(pairs_add(&schema, BYTES_LITERAL("additionalProperties")), false);
    return schema;
}

/* Some models send null for every argument that they mean to omit. */
struct bytes tool_argument(const struct tool_call *call, const char *name)
{
    const struct bytes value = value_member(call->arguments, name);
    return value_kind_of(value) == VALUE_NULL ? bytes_of(NULL, 0) : value;
}

bool tool_arguments_check(struct request *request, const struct tool_call *call, struct bytes known)
{
    for (struct members at = members_of(call->arguments); members_next(&at);) {
        struct suggestion suggestion;
        if (result_has_gap(at.value)) {
            request_fail(request, PAWL_E_INVALID,
                         "the argument '%.*s' has an $omitted marker instead of data; nothing was "
                         "changed; read the data with 'part' first",
                         SHOWN(at.key));
            return false;
        }
        if (value_map_part(known, at.key).size > 0)
            continue;
        struct buffer names = {0};
        suggestion_begin(&suggestion);
        for (struct members other = members_of(known); members_next(&other);) {
            suggestion_offer(&suggestion, at.key, other.key);
            text_append(&names, names.size > 0 ? ", " : "; expected one of: ");
            buffer_append(&names, other.key.data, other.key.size);
        }
        buffer_append(&names, "", 1);
        const char *hint = suggestion.text[0] != '\0' || names.is_failed ? suggestion.text
                                                                         : (const char *)names.data;
        request_fail(request, PAWL_E_INVALID, "the tool %.*s has no argument '%.*s'%s",
                     SHOWN(call->name), SHOWN(at.key), hint);
        buffer_done(&names);
        return false;
    }
    return true;
}

void tool_reply_wrap(void *user, unsigned status, struct bytes reply, struct buffer *out)
{
    const struct tool_call *call = user;
    if (reply.size > 0 && reply.data[reply.size - 1] == '\n')
        reply.size--;
    struct buffer bounded = {0};
    bool is_error = status >= 400;
    if (reply.size > RESULT_BYTES_MAX || (!is_error && call->view.part.size > 0)) {
        is_error |= !result_write(reply, is_error ? (struct result_view){0} : call->view, &bounded);
        reply = buffer_bytes(&bounded);
    }
    out->is_failed |= bounded.is_failed;
    rpc_tool_result_write(&call->rpc, is_error ? CONTENT_ERROR : CONTENT_JSON, reply, out);
    buffer_done(&bounded);
}

void mcp_reply_take(struct request *request, unsigned status, struct buffer *response)
{
    request_wrap(request, NULL, NULL);
    if (response->is_failed)
        request_fail_with(request, &(struct problem){.error = PAWL_E_NO_MEMORY});
    else
        request_reply_bytes(request, status, "application/json", buffer_bytes(response));
    buffer_done(response);
}

void mcp_reject(struct request *request, const struct rpc *rpc, unsigned status, enum rpc_code code,
                const char *message)
{
    struct buffer response = {0};
    rpc_error_write(rpc, code, bytes_string(message), bytes_of(NULL, 0), &response);
    mcp_reply_take(request, status, &response);
}

bool mcp_permits(const struct request *request, struct bytes whoami, const char *permissions)
{
    struct pawl_diag ignored;
    return credential_require(whoami, permissions, request->namespace_name, &ignored) == PAWL_OK;
}
