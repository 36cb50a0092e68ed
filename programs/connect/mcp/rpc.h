/* The JSON-RPC messages of MCP, and what a transport has to provide. No I/O. */
#ifndef PAWL_CONNECT_MCP_RPC_H
#define PAWL_CONNECT_MCP_RPC_H

#include "programs/common/resources/document.h"
#include "programs/connect/call/call.h"

/* A request, or a notification. */
struct rpc {
    struct bytes method;
    struct bytes params; /* a map */
    uint32_t id;         /* 0: a notification */
    bool is_step;        /* it is the task's own request, the only one that can have an effect */
    bool is_write;       /* it counts towards the effect of the call */
    struct bytes input_schema; /* of the called tool, if it is known */
};

struct reply {
    struct bytes message; /* the JSON-RPC response; empty for a notification */
    uint32_t status;      /* an HTTP status that reports an error, or 0 */
    uint32_t retry_after_ms;
    bool is_retryable; /* by that status */
};

/* The conversation of one step with one server. A transport has it as its first member. */
struct session {
    struct call *call;
    const char *server;   /* its name in errors, without secrets */
    const char *version;  /* of the protocol */
    bool is_stateless;    /* that version has no handshake */
    uint64_t deadline_ms; /* by ending_now_ms; UINT64_MAX: none */
    uint32_t last_id;
    /* Sends a message and, for a request, waits for its response. */
    enum pawl_error (*send)(struct session *session, const struct rpc *rpc,
                            struct reply *reply_out);
    void (*close)(struct session *session);
};

enum rpc_kind {
    RPC_IGNORED,  /* a notification, or the response to another request */
    RPC_RESPONSE, /* to the awaited request */
    RPC_PING,
    RPC_REQUEST, /* any other request of the server */
};

/* Returns one line of JSON in the call's arena; `data` is NULL if there is no memory. */
struct bytes rpc_text(struct call *call, const struct rpc *rpc);
enum rpc_kind rpc_classify(struct bytes message, uint32_t awaited_id);
/* Parses a message of the server. Keeps it in the call's arena unless it is RPC_IGNORED. Fails the
 * call if it is not JSON, or if it is an RPC_REQUEST, which a step cannot answer. */
MUST_USE enum pawl_error rpc_receive(const struct session *session, struct bytes text,
                                     uint32_t awaited_id, enum rpc_kind *kind_out,
                                     struct bytes *message_out);
/* Fails the call because a request was sent and its response will not arrive. `why` continues a
 * sentence about the server. */
enum pawl_error rpc_lost(const struct session *session, const struct rpc *rpc, const char *why);

#endif
