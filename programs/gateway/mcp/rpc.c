#include "programs/gateway/mcp/rpc.h"

#include <sodium.h>
#include <stdio.h>

#include "client/pawl.h"
#include "programs/gateway/base/fields.h"
#include "programs/gateway/base/members.h"
#include "proto/base/utf8.h"
#include "proto/text/json.h"

#define CURRENT_VERSION   "2026-07-28"
#define HANDSHAKE_VERSION "2025-11-25"
#define VERSION_KEY       "io.modelcontextprotocol/protocolVersion"
#define CAPABILITIES_KEY  "io.modelcontextprotocol/clientCapabilities"

enum { ID_BYTES_MAX = 1024, NAME_DECODED_BYTES_MAX = 256 };

static const char *const handshake_versions[] = {HANDSHAKE_VERSION, "2025-06-18", "2025-03-26"};
enum { HANDSHAKE_VERSION_COUNT = sizeof handshake_versions / sizeof *handshake_versions };

static bool is_handshake_version(struct bytes version)
{
    for (size_t i = 0; i < HANDSHAKE_VERSION_COUNT; i++)
        if (text_is(version, handshake_versions[i]))
            return true;
    return false;
}

static enum rpc_code reject(struct pawl_diag *diag, enum rpc_code code, const char *message)
{
    (void)diag_fail(diag, PAWL_E_INVALID, "%s", message);
    return code;
}

/* A header has the form =?base64?TEXT?= if its value is not plain ASCII. */
static bool header_is(const char *header, struct bytes value)
{
    static const struct bytes prefix = BYTES_INITIAL("=?base64?");
    uint8_t decoded[NAME_DECODED_BYTES_MAX];
    const char *end = NULL;
    size_t size = 0;
    if (header == NULL || !bytes_have_prefix(bytes_string(header), prefix))
        return header != NULL && text_is(value, header);
    header += prefix.size;
    return sodium_base642bin(decoded, sizeof decoded, header, strlen(header), NULL, &size, &end,
                             sodium_base64_VARIANT_ORIGINAL) == 0 &&
           strcmp(end, "?=") == 0 && bytes_equal(bytes_of(decoded, size), value);
}

/* A proxy may route or authorize by the headers, so they must agree with the body. */
static enum rpc_code headers_check(const struct rpc *rpc, const struct rpc_headers *headers,
                                   struct pawl_diag *diag)
{
    if (headers->version == NULL || !text_is(rpc->version, headers->version))
        return reject(diag, RPC_HEADER_MISMATCH,
                      "the header MCP-Protocol-Version must equal the version in params._meta");
    if (headers->method == NULL || !text_is(rpc->method, headers->method))
        return reject(diag, RPC_HEADER_MISMATCH, "the header Mcp-Method must equal the method");
    if (text_is(rpc->method, "tools/call") &&
        !header_is(headers->name, value_map_string(rpc->params, BYTES_LITERAL("name"))))
        return reject(diag, RPC_HEADER_MISMATCH, "the header Mcp-Name must equal params.name");
    return RPC_OK;
}

static enum rpc_code version_read(struct rpc *rpc, const struct rpc_headers *headers,
                                  struct pawl_diag *diag)
{
    const struct bytes meta = value_member(rpc->params, "_meta");
    const bool has_version = value_string(value_member(meta, VERSION_KEY), &rpc->version);
    if (!has_version)
        rpc->version = bytes_string(headers->version);
    /* `initialize` negotiates, so it accepts any header. */
    rpc->has_handshake =
        !has_version && (headers->version == NULL || is_handshake_version(rpc->version) ||
                         text_is(rpc->method, "initialize"));
    if (rpc->has_handshake)
        return RPC_OK;
    const bool is_request = rpc->id.size > 0;
    const enum rpc_code code =
        has_version && is_request ? headers_check(rpc, headers, diag) : RPC_OK;
    if (code != RPC_OK)
        return code;
    if (!text_is(rpc->version, CURRENT_VERSION))
        return reject(diag, RPC_UNSUPPORTED_VERSION, "the protocol version is not supported");
    if (is_request && (!has_version || value_member(meta, CAPABILITIES_KEY).size == 0))
        return reject(diag, RPC_INVALID_PARAMS,
                      "params._meta needs " VERSION_KEY " and " CAPABILITIES_KEY);
    return RPC_OK;
}

enum rpc_code rpc_read(struct bytes message, const struct rpc_headers *headers, struct rpc *rpc_out,
                       struct pawl_diag *diag)
{
    const struct bytes id = value_member(message, "id"), params = value_member(message, "params");
    const enum value_kind kind = value_kind_of(id);
    *rpc_out = (struct rpc){.params = params.size > 0 ? params : value_empty_map};
    if (value_kind_of(message) == VALUE_ARRAY)
        return reject(diag, RPC_INVALID_REQUEST,
                      "batches are not supported; send each message in its own request");
    if (id.size > ID_BYTES_MAX ||
        (id.size > 0 && kind != VALUE_STRING && kind != VALUE_INTEGER && kind != VALUE_UNSIGNED))
        return reject(diag, RPC_INVALID_REQUEST, "id must be an integer or a short string");
    rpc_out->id = id;
    if (!text_is(value_map_string(message, BYTES_LITERAL("jsonrpc")), "2.0") ||
        !value_string(value_member(message, "method"), &rpc_out->method))
        return reject(diag, RPC_INVALID_REQUEST,
                      "the message must be a JSON-RPC 2.0 request with a method");
    if (value_kind_of(rpc_out->params) != VALUE_MAP)
        return reject(diag, RPC_INVALID_REQUEST, "params must be an object");
    /* Accepting it as a notification would look like a call that succeeded. */
    if (id.size == 0 && !bytes_have_prefix(rpc_out->method, BYTES_LITERAL("notifications/")))
        return reject(diag, RPC_INVALID_REQUEST, "the request has no id, and was not executed");
    return version_read(rpc_out, headers, diag);
}

void rpc_value_write_take(struct buffer *value, struct buffer *out)
{
    if (value->is_failed)
        out->is_failed = true;
    else
        json_write(buffer_bytes(value), JSON_COMPACT, out);
    buffer_done(value);
}

void rpc_string_write(struct bytes text, struct buffer *out)
{
    struct buffer repaired = {0}, value = {0};
    if (!utf8_is_valid(text)) {
        utf8_repair(text, &repaired);
        text = buffer_bytes(&repaired);
    }
    pack_string(&value, text);
    value.is_failed |= repaired.is_failed;
    buffer_done(&repaired);
    rpc_value_write_take(&value, out);
}

static void response_begin(const struct rpc *rpc, struct buffer *out)
{
    text_append(out, "{\"jsonrpc\":\"2.0\",\"id\":");
    json_write(rpc->id.size > 0 ? rpc->id : value_null, JSON_COMPACT, out);
}

static void server_info_write(struct buffer *out)
{
    char text[64];
    snprintf(text, sizeof text, "{\"name\":\"pawl\",\"version\":\"%d.%d.%d\"}", PAWL_VERSION_MAJOR,
             PAWL_VERSION_MINOR, PAWL_VERSION_PATCH);
    text_append(out, text);
}

static void versions_write(struct buffer *out)
{
    text_append(out, "[\"" CURRENT_VERSION "\"");
    for (size_t i = 0; i < HANDSHAKE_VERSION_COUNT; i++) {
        text_append(out, ",");
        rpc_string_write(bytes_string(handshake_versions[i]), out);
    }
    text_append(out, "]");
}

void rpc_result_begin(const struct rpc *rpc, struct buffer *out)
{
    response_begin(rpc, out);
    text_append(out, ",\"result\":{");
}

void rpc_result_end(const struct rpc *rpc, struct buffer *out)
{
    if (!rpc->has_handshake) {
        text_append(out, ",\"resultType\":\"complete\","
                         "\"_meta\":{\"io.modelcontextprotocol/serverInfo\":");
        server_info_write(out);
        text_append(out, "}");
    }
    text_append(out, "}}\n");
}

/* A deployment changes the tools, and the server cannot notify its clients. */
void rpc_caching_write(const struct rpc *rpc, struct buffer *out)
{
    if (!rpc->has_handshake)
        text_append(out, ",\"cacheScope\":\"private\",\"ttlMs\":0");
}

void rpc_greeting_write(const struct rpc *rpc, struct bytes instructions, struct buffer *out)
{
    const struct bytes offer = value_map_string(rpc->params, BYTES_LITERAL("protocolVersion"));
    rpc_result_begin(rpc, out);
    if (rpc->has_handshake) {
        text_append(out, "\"protocolVersion\":");
        rpc_string_write(is_handshake_version(offer) ? offer : BYTES_LITERAL(HANDSHAKE_VERSION),
                         out);
        text_append(out, ",\"serverInfo\":");
        server_info_write(out);
    } else {
        text_append(out, "\"supportedVersions\":");
        versions_write(out);
    }
    text_append(out, ",\"capabilities\":{\"tools\":{}},\"instructions\":");
    rpc_string_write(instructions, out);
    rpc_caching_write(rpc, out);
    rpc_result_end(rpc, out);
}

/* An error has no structured content, because clients check that against the output schema. */
void rpc_tool_result_write(const struct rpc *rpc, enum rpc_content kind, struct bytes content,
                           struct buffer *out)
{
    rpc_result_begin(rpc, out);
    text_append(out, "\"content\":[{\"type\":\"text\",\"text\":");
    rpc_string_write(content, out);
    text_append(out, kind == CONTENT_ERROR ? "}],\"isError\":true" : "}],\"isError\":false");
    if (kind == CONTENT_JSON) {
        text_append(out, ",\"structuredContent\":");
        buffer_append(out, content.data, content.size);
    }
    rpc_result_end(rpc, out);
}

void rpc_error_write(const struct rpc *rpc, enum rpc_code code, struct bytes message,
                     struct bytes data, struct buffer *out)
{
    char text[64];
    response_begin(rpc, out);
    snprintf(text, sizeof text, ",\"error\":{\"code\":%d,\"message\":", code);
    text_append(out, text);
    rpc_string_write(message, out);
    if (code == RPC_UNSUPPORTED_VERSION) {
        text_append(out, ",\"data\":{\"supported\":");
        versions_write(out);
        text_append(out, ",\"requested\":");
        rpc_string_write(utf8_cut(rpc->version, 64), out);
        text_append(out, "}");
    } else if (data.size > 0) {
        text_append(out, ",\"data\":");
        buffer_append(out, data.data, data.size);
    }
    text_append(out, "}}\n");
}
