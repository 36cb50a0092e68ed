/* The JSON-RPC messages of MCP. No I/O.
 *
 * Up to revision 2025-11-25, a client starts with `initialize`. From 2026-07-28 on, each request
 * carries its version in `_meta`, and repeats its method and name in headers. The server keeps
 * nothing from a handshake, so it treats each message by its own form.
 */
#ifndef PAWL_GATEWAY_MCP_RPC_H
#define PAWL_GATEWAY_MCP_RPC_H

#include "proto/base/arena.h"
#include "proto/value/value.h"

enum rpc_code {
    RPC_OK = 0,
    RPC_PARSE_ERROR = -32700,
    RPC_INVALID_REQUEST = -32600,
    RPC_METHOD_NOT_FOUND = -32601,
    RPC_INVALID_PARAMS = -32602,
    RPC_INTERNAL_ERROR = -32603,
    RPC_HEADER_MISMATCH = -32020,
    RPC_UNSUPPORTED_VERSION = -32022,
};

/* Each is NULL if it is absent. */
struct rpc_headers {
    const char *version, *method, *name;
};

/* The views point into the message. */
struct rpc {
    struct bytes id; /* a value; empty in a notification */
    struct bytes method;
    struct bytes params;  /* a map */
    struct bytes version; /* as requested */
    bool has_handshake;
};

/* Reads a message. After an error, rpc_out is good enough for rpc_error_write. */
enum rpc_code rpc_read(struct bytes message, const struct rpc_headers *headers, struct rpc *rpc_out,
                       struct pawl_diag *diag);

/* Between these two, the caller appends the members of the result as JSON. Only the result of a
 * method with a handshake can be empty. */
void rpc_result_begin(const struct rpc *rpc, struct buffer *out);
void rpc_result_end(const struct rpc *rpc, struct buffer *out);
/* Appends the members that let a client cache a result, with a leading comma. */
void rpc_caching_write(const struct rpc *rpc, struct buffer *out);
/* Appends the response to `initialize` or `server/discover`. */
void rpc_greeting_write(const struct rpc *rpc, struct bytes instructions, struct buffer *out);

enum rpc_content { CONTENT_TEXT, CONTENT_JSON, CONTENT_ERROR };
/* Appends the response to `tools/call`. */
void rpc_tool_result_write(const struct rpc *rpc, enum rpc_content kind, struct bytes content,
                           struct buffer *out);
/* `data` is JSON, or empty. */
void rpc_error_write(const struct rpc *rpc, enum rpc_code code, struct bytes message,
                     struct bytes data, struct buffer *out);

/* Appends any text as a JSON string. */
void rpc_string_write(struct bytes text, struct buffer *out);
/* Appends a packed value as JSON, and frees its buffer, which may have failed. */
void rpc_value_write_take(struct buffer *value, struct buffer *out);

#endif
