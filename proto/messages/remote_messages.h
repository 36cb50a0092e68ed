/* Requests of remote workers, which a gateway relays. The leader finds the session by the caller's
 * credential, the namespace and the worker ID, so any connection can carry any of them. */
#ifndef PAWL_PROTO_REMOTE_MESSAGES_H
#define PAWL_PROTO_REMOTE_MESSAGES_H

#include "proto/messages/client_messages.h"

enum { REMOTE_WORKERS_MAX = 4096, REMOTE_REPORTS_MAX = 256 /* in one request */ };

/* Begins the error of a step whose report had an output that is too large or malformed. */
#define REPORT_OUTPUT_REJECTED "the step's output cannot be stored: "
/* The title of the error of any step that took effect, but whose result cannot be delivered. */
#define REPORT_UNDELIVERABLE "Undeliverable result"
/* The titles of a turn that the engine rejects, and of a defect that an SDK reports. */
#define REPORT_INVALID_TURN "Invalid turn"
#define REPORT_CODE_DEFECT  "Error in workflow code"
/* An error with one of these titles has a complete detail. Released SDKs send them, and histories
 * store them, so they never change. */
#define REPORT_GENERAL_TITLES REPORT_UNDELIVERABLE, REPORT_INVALID_TURN, REPORT_CODE_DEFECT

struct msg_remote_worker {
    struct bytes namespace_name; /* empty: "default" */
    struct id128 id;
};

struct msg_poll {
    struct msg_remote_worker worker;
    uint64_t sequence;
    struct list types; /* struct bytes */
    uint32_t slots;
    struct list held; /* struct msg_fence */
    uint32_t wait_ms;
    struct bytes program, version, host;
    uint32_t pid;
    bool takes_large_values; /* as in struct msg_attach */
};

struct msg_reports {
    struct msg_remote_worker worker;
    struct list reports; /* struct msg_report */
};

struct msg_leave {
    struct msg_remote_worker worker;
    uint64_t sequence;
    struct list started; /* struct msg_fence */
};

/* A worker with a session of its own sends the next two requests without a worker ID. */
struct msg_save {
    struct msg_remote_worker worker;
    struct id128 run;
    uint32_t step;
    struct msg_fence fence;
    uint64_t sequence;
    struct bytes value;
    uint32_t rules; /* when it reads turns: the highest that the worker knows; 0: rules 1 */
};

struct msg_step_progress {
    struct msg_fence fence;
    struct bytes progress; /* value; empty: none */
    struct bytes log;
};

struct msg_stream {
    struct msg_fence fence;
    uint64_t oldest, first;
    struct bytes chunks; /* value: an array; empty: none */
    bool is_last;
};

struct msg_progress {
    struct msg_remote_worker worker;
    struct list steps;   /* struct msg_step_progress */
    struct list streams; /* struct msg_stream */
};

/* Uploads a large member (proto/large/member.h). Any client can send it. */
struct msg_chunk_put {
    struct bytes namespace_name; /* empty: "default" */
    struct bytes handle;         /* value */
    struct bytes digests;        /* of all chunks */
    uint32_t index;
    struct bytes data; /* the chunk; empty: only ask which one is missing */
};

struct msg_chunk_get {
    struct bytes namespace_name; /* see chunk_get_scope */
    struct id128 run;            /* only of CHUNK_GET; otherwise the fence names it */
    struct bytes id;             /* of the member */
    uint32_t index;
    struct id128 worker; /* the ID of a remote worker; none: the connection's session */
    struct msg_fence fence;
    struct id128 session; /* the node replaces what a client sends */
};

/* Returns the namespace that the run must have. Empty: any. */
static inline struct bytes chunk_get_scope(enum request_kind kind, const struct msg_chunk_get *get)
{
    return get->namespace_name.size > 0 || kind == REQUEST_CHUNK_GET ? get->namespace_name
                                                                     : BYTES_LITERAL("default");
}

/* Each returns PAWL_E_LIMIT, with a text that names the limit, if the value exceeds one. */
MUST_USE enum pawl_error checkpoint_value_check(struct bytes value, struct pawl_diag *diag);
MUST_USE enum pawl_error progress_value_check(struct bytes value, struct pawl_diag *diag);
/* Returns the last characters of UTF-8 text that fit into bytes_max. */
struct bytes step_log_tail(struct bytes log, size_t bytes_max);

extern const struct schema schema_poll, schema_reports, schema_leave, schema_save, schema_progress,
    schema_chunk_put, schema_chunk_get, schema_turns; /* a struct msg_save without a value */

/* Every schema of this file, ending with NULL; for tests. */
extern const struct schema *const remote_schemas[];

#endif
