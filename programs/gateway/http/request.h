/* One HTTP request, as its handler sees it.
 *
 * 1. Everything runs on one thread, so a handler never blocks.
 * 2. A handler, and each of its continuations, replies, makes one libpawl call, or waits for the
 *    loop after request_on_end.
 * 3. After the reply or a hang-up, the pending call is cancelled without its continuation, and
 *    further calls and replies do nothing.
 * 4. An accessor that runs out of memory returns NULL, and the next call or reply becomes a 503.
 */
#ifndef PAWL_GATEWAY_REQUEST_H
#define PAWL_GATEWAY_REQUEST_H

#include "client/pawl.h"
#include "programs/gateway/base/loop.h"
#include "programs/gateway/openapi/operation.h"
#include "proto/base/reason.h"
#include "proto/value/value.h"

struct gateway;
struct share_holder;

struct request {
    const struct operation *operation;
    struct gateway *gateway;
    struct loop *loop;
    struct share_holder *holder; /* whose share of the gateway the request uses */
    struct arena arena;          /* freed when the request ends */
    const char *namespace_name;  /* of the path; NULL if the path has none, or "-" */
    struct bytes body;           /* the validated JSON body as a value, or an empty map */
    struct bytes raw_body;       /* as received, followed by a NUL */
    const char *media_type;      /* of the body, in lower case, without parameters; "" if none */
    bool has_taken_effect;       /* set by the handler: any later problem is `accepted` */
    /* For each report of a shrunk body, why its output became null, or NULL; may be NULL. */
    const char *const *output_errors;
    void *state;           /* for the handler */
    struct pawl_diag diag; /* for the handler and REQUEST_CALL */
};

typedef void (*request_handler)(struct request *request);

/* A line of a handlers.def binds a function to an operationId. Including the file declares them. */
#define HANDLER(operation_id, function) void function(struct request *request);

/* Parameters of the path, the query and the declared headers, decoded and validated. */

/* Returns NULL if the parameter is absent, or if the operation does not have it. */
const char *request_text(struct request *request, const char *name);
int64_t request_integer(struct request *request, const char *name, int64_t otherwise);
bool request_flag(struct request *request, const char *name);
/* Returns any header by its name, ignoring case; NULL if it is absent. The lines of a list are
 * joined. */
const char *request_header(struct request *request, const char *name);
void request_each_header(struct request *request,
                         void (*each)(void *user, const char *name, const char *value), void *user);
/* Returns whether the reply can have whole large values. That of a tool has summaries. */
bool request_wants_whole_values(struct request *request);
/* Returns whether the worker can fetch an omitted input. */
bool request_takes_large_values(struct request *request);
/* Returns the time of `Prefer: wait`, at most WAIT_S_MAX; 0 without one. */
uint32_t request_wait_ms(struct request *request);

/* Members of a map, usually request->body. Strings live in the arena. */

/* Returns NULL if the member is absent or not a string. */
const char *request_member_text(struct request *request, struct bytes map, const char *key);
/* Returns NULL if the member is absent. */
const char *request_member_json(struct request *request, struct bytes map, const char *key);
int64_t request_member_integer(struct bytes map, const char *key, int64_t otherwise);
const char *request_json(struct request *request, struct bytes value);
/* Returns zeroed memory in the arena. */
void *request_alloc(struct request *request, size_t size);
/* Returns a copy in the arena. */
struct bytes request_keep(struct request *request, struct bytes bytes);

/* For an x-raw body: returns its value if it has been parsed already, or else no bytes. The value
 * is valid until the handler returns. */
struct bytes request_parsed_body(struct request *request);

/* Frees request->body and request->raw_body, before a long wait. */
void request_body_release(struct request *request);

/* Registers the handler's clean-up. It is called once, before the arena is freed: after the reply
 * has been sent, or when the client has gone. */
void request_on_end(struct request *request, request_handler on_end);

/* Replies. Arguments are borrowed for the call. */

/* Projects the value through the JSON schema of the operation's response for `status`. A response
 * without content ignores the value. */
void request_reply(struct request *request, unsigned status, struct bytes value);
/* The same for a packed buffer, which may have failed, and is freed. */
void request_reply_take(struct request *request, unsigned status, struct buffer *value);
/* Sends the value as JSON, without projecting it. */
void request_reply_verbatim(struct request *request, unsigned status, struct bytes value);
/* Sends the bytes unchanged. content_type is NULL for an empty body. */
void request_reply_bytes(struct request *request, unsigned status, const char *content_type,
                         struct bytes body);
/* Adds a header to the coming reply. */
void request_add_header(struct request *request, const char *name, const char *value);

struct problem {
    enum pawl_error error;
    unsigned status;        /* 0: that of the error */
    const char *detail;     /* NULL: the error's text */
    struct bytes members;   /* a map of further members, sent unchanged; may be empty */
    uint32_t retry_after_s; /* 0: one second if the error is retryable */
    struct reason reason;
};

/* Replies with an RFC 9457 problem. Status, code, outcome and retryable come from errors.def. */
void request_fail(struct request *request, enum pawl_error error, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
void request_fail_with(struct request *request, const struct problem *problem);
/* For an x-raw body that the handler has parsed: validates the value against the operation's first
 * JSON schema. Returns false after replying with the problem. */
bool request_validate(struct request *request, struct bytes value);

/* The usual continuation. An error becomes a problem, and any other answer becomes the reply, with
 * the operation's first 2xx status. */
void request_relay(struct request *request, struct pawl_answer *answer);
/* If the answer is an error, replies with its problem and returns true. */
bool request_relay_error(struct request *request, struct pawl_answer *answer);
struct bytes answer_value(const struct pawl_answer *answer);

/* Calls. */

/* The answer may be an error, and is borrowed for the duration of the continuation. */
typedef void (*request_continuation)(struct request *request, struct pawl_answer *answer);

/* Calls function(handle, ARGUMENTS..., answer_out, diag) of libpawl without blocking, with the
 * caller's credential, the path's namespace and a request id derived from Idempotency-Key. If the
 * call cannot be made, the request fails with that error.
 *
 *     REQUEST_CALL(request, shown, pawl_show, &target);
 *     REQUEST_CALL(request, request_relay, pawl_whoami);
 */
#define REQUEST_CALL(request, continuation, ...)                                                   \
    REQUEST_CALL_WITH(request, continuation, __VA_ARGS__, NULL, &(request)->diag)
#define REQUEST_CALL_WITH(request, continuation, function, ...)                                    \
    do {                                                                                           \
        struct pawl *const call_scope_ = request_call_begin((request), (continuation));            \
        if (call_scope_ != NULL)                                                                   \
            request_call_end((request), (function)(call_scope_, __VA_ARGS__));                     \
    } while (0)
struct pawl *request_call_begin(struct request *request, request_continuation continuation);
void request_call_end(struct request *request, enum pawl_error error);

/* Zero members keep the default. Strings must stay valid until the call is made. */
struct call_options {
    const char *namespace_name; /* instead of the path's; "" for none */
    uint32_t timeout_ms;        /* default: the gateway's request timeout */
    const char *id_salt;        /* a handler that makes several changes gives each a stable text */
    const char *node;           /* "host:port" of the node to ask; never text from the client */
    const char *request_id;     /* instead of the derived one; the alias stays */
    uint64_t id_time_ms;        /* of a timed idempotency key; the request ID starts with it */
    bool keeps_handles;         /* the answer has them instead of summaries; see large_reply.h */
    bool takes_large_values;    /* of a poll */
    /* Marks a long poll. When the gateway drains, the call is cancelled and this function runs
     * instead of the continuation. Other calls are awaited. */
    request_handler on_drain;
};
/* Applies to the next call only. */
void request_next_call(struct request *request, const struct call_options *options);

#endif
