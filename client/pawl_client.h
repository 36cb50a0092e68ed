/* libpawl: starting workflows, signalling them, waiting for them, and serving their steps.
 *
 * 1. A handle (struct pawl) is one session: it keeps connections to the cluster, follows the leader
 *    and retries by itself. All calls may come from any thread. One handle is enough for a process.
 * 2. A plain call waits for its answer. An _async call, or any call through a scope with a callback
 *    (pawl_scope), returns immediately and passes the answer to the callback, which must not block.
 *    Callbacks run on the handle's own thread, or on the caller's if the handle is in a pawl_loop.
 * 3. The library retries a call until it is answered or times out, always under the same request
 *    id, so it takes effect at most once. After an error, pawl_error_outcome returns whether the
 *    call may have taken effect.
 * 4. A struct of options starts with its size: set it to sizeof, zero the rest, and newer libraries
 *    stay compatible. A new member always starts at or after the previous sizeof, because the
 *    padding at the end of an older program's struct may hold any value.
 * 5. The library never prints, logs or exits, and its threads block all signals but faults such as
 *    SIGSEGV. In a process that is forked after the first pawl_open or pawl_loop_new, opening a
 *    handle, requests and reports return PAWL_E_CLOSED, and closing or freeing a handle, worker or
 *    loop does nothing.
 * 6. Payloads are JSON text or one msgpack value; nothing is guessed.
 *
 * Errors that any call may have: PAWL_E_INVALID (a wrong argument), PAWL_E_NO_MEMORY,
 * PAWL_E_CLOSED, PAWL_E_TIMEOUT, PAWL_E_NO_LEADER, PAWL_E_BUSY. diag may always be NULL.
 */
#ifndef PAWL_CLIENT_H
#define PAWL_CLIENT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

#include "proto/base/pawl_error.h"

#if defined(__GNUC__)
#define PAWL_FORMAT(position) __attribute__((__format__(__printf__, position, (position) + 1)))
#else
#define PAWL_FORMAT(position)
#endif

/* ---- Version ---- */

/* The version of this header. */
#define PAWL_VERSION_MAJOR 0
#define PAWL_VERSION_MINOR 9
#define PAWL_VERSION_PATCH 0

/* Returns the version of the library that is loaded, such as "1.2.3". The string is static. */
const char *pawl_version(void);

struct pawl;
struct pawl_answer;
struct pawl_builder;
struct pawl_loop;
struct pawl_worker;
struct pawl_task;

/* ---- The handle ---- */

struct pawl_options {
    size_t size;
    /* Selects the cluster and the credential. It is one of these:
     *   - a connection string, "pawl://HOST:PORT,HOST:PORT/NAMESPACE?cluster=KEY&secret=KEY";
     *   - the path of a file that contains this string, and that only its owner can read;
     *   - the path of the socket in the data directory of a local node.
     * NULL: PAWL_CONNECTION, else the current context, else a running pawl dev, else the local
     * node at /var/lib/pawl/pawl.sock. */
    const char *connection;
    const char *nodes;          /* "host:port,host:port"; NULL: those of the connection */
    const char *namespace_name; /* NULL: that of the connection, or else "default" */
    const char *name;           /* of this program, shown to operators; may be NULL */
    uint32_t timeout_ms;        /* the default for all calls; 0: 30000 */
    const char *version;        /* of this program, shown to operators; may be NULL */
    /* The private key of a credential as text, which is also its bearer token. If it is set,
     * `connection` must be a connection string, whose own secret may be absent and is ignored. No
     * file, context, environment variable or local socket is used. NULL: the connection's. */
    const char *secret;
    struct pawl_loop *loop; /* runs the handle; NULL: the handle has a thread of its own */
};

/* Creates a handle, which connects in the background. It succeeds even if no node is reachable.
 * `options` may be NULL. Returns PAWL_E_INVALID if the connection or an address is malformed,
 * PAWL_E_NOT_FOUND if no connection is configured, and PAWL_E_UNAUTHENTICATED if `secret` is not
 * a key. `diag` never contains a secret. */
PAWL_MUST_USE enum pawl_error pawl_open(const struct pawl_options *options, struct pawl **pawl_out,
                                        struct pawl_diag *diag);
/* Closes a handle, and answers its pending calls with PAWL_E_CANCELLED. Stop and free its worker
 * first. Accepts NULL. It is not allowed in a callback, except for a scope or a handle in a
 * loop. */
void pawl_close(struct pawl *pawl);
/* Returns the namespace of the handle's workflows and steps. It lives as long as the handle. */
const char *pawl_namespace(const struct pawl *pawl);

enum { PAWL_CONNECTION_BYTES = 8448 }; /* holds every connection string */
/* Writes a connection string without a secret: the addresses, the namespace and the cluster's
 * public key. `connection` is resolved as in struct pawl_options, but does not need a secret.
 * Returns PAWL_E_INVALID for a local socket, and PAWL_E_LIMIT if `size` is too small. */
PAWL_MUST_USE enum pawl_error pawl_connection_public(const char *connection, char *out, size_t size,
                                                     struct pawl_diag *diag);

/* ---- Loops ---- */

/* A loop runs any number of handles on the caller's thread:
 *
 *     for (;;) {
 *         poll(&(struct pollfd){pawl_loop_fd(loop), POLLIN, 0}, 1, pawl_loop_prepare(loop));
 *         pawl_loop_run(loop);
 *     }
 *
 * Only one thread at a time may use a loop, its handles and their workers, but any thread may use a
 * task. A blocking call on such a handle returns PAWL_E_INVALID. pawl_close of such a handle does
 * not block and is allowed in a callback; pawl_loop_run then cancels its pending calls. */
PAWL_MUST_USE enum pawl_error pawl_loop_new(struct pawl_loop **loop_out, struct pawl_diag *diag);
/* Answers all pending calls with PAWL_E_CANCELLED. Handles that are still open return PAWL_E_CLOSED
 * from then on, and must still be closed. Not allowed in a callback. Accepts NULL. */
void pawl_loop_free(struct pawl_loop *loop);
/* Returns the descriptor to poll for reading, level-triggered. It never changes, but is -1 in a
 * forked child. */
int pawl_loop_fd(const struct pawl_loop *loop);
/* Returns the longest time to wait, in milliseconds; -1: no limit. Call it before every wait. */
int pawl_loop_prepare(struct pawl_loop *loop);
/* Handles input and timers, runs callbacks, and sends the submitted requests in one write per
 * connection. Never blocks. Call it after every wait. Not allowed in a callback. */
void pawl_loop_run(struct pawl_loop *loop);

/* ---- Answers ---- */

/* Returns the error code of an answer. A callback borrows its answer until it returns. The
 * caller of a plain call owns the answer, and frees it with pawl_answer_free. */
enum pawl_error pawl_answer_error(const struct pawl_answer *answer);
/* Returns a message for people, or "" if there is none. */
const char *pawl_answer_detail(const struct pawl_answer *answer);
/* Returns the stable reason of an error, such as "run-finished", or "" if it has only its code.
 * Decide by this, never by the detail. Lives as long as the answer. Accepts NULL. */
const char *pawl_answer_reason(const struct pawl_answer *answer);
/* Returns the values of that reason as a JSON object, or NULL without memory. Lives as long as the
 * answer. Accepts NULL. */
const char *pawl_answer_values_json(struct pawl_answer *answer);
/* Returns the log index at which the answer was valid. */
uint64_t pawl_answer_index(const struct pawl_answer *answer);
/* Returns the answer as compact JSON text, or NULL without memory. Lives as long as the answer. */
const char *pawl_answer_json(struct pawl_answer *answer);
/* Returns the answer as one msgpack value. The size is 0 if the answer has no value. */
const void *pawl_answer_msgpack(const struct pawl_answer *answer, size_t *size_out);
/* Returns the string at a top-level key. Returns NULL if the key is missing or is not a string,
 * and without memory. Lives as long as the answer. */
const char *pawl_answer_text(struct pawl_answer *answer, const char *key);
/* Frees the answer of a plain call. Ignores NULL and the answer that a callback borrows. */
void pawl_answer_free(struct pawl_answer *answer);

typedef void (*pawl_answered)(struct pawl_answer *answer, void *user);

/* ---- Scopes ---- */

/* A scope is a lightweight handle that shares the session of its parent and has its own
 * namespace, request id, timeout and callback. Every request function accepts a scope.
 *
 * With `answered`, a plain call behaves like an _async call: after PAWL_OK the callback is called
 * once, and after any other result it is not called. Pass NULL as answer_out. A scope can make any
 * number of calls, concurrently or from its callback. The _async functions use their own callback.
 *
 * pawl_close of a scope cancels its pending calls without calling back. It is allowed in any
 * callback, and before or after the parent is closed. On another thread than the handle's, it waits
 * for a callback of the scope that is running. */
struct pawl_scope {
    size_t size;
    /* NULL: the parent's. "": none, which means all namespaces for lists, otherwise "default". */
    const char *namespace_name;
    /* A UUID for a call that changes something and has no request id of its own, so make only one
     * such call with it. Reads ignore it. NULL: generated for each call. */
    const char *request_id;
    uint32_t timeout_ms;    /* the default for its calls; 0: the parent's */
    pawl_answered answered; /* NULL: plain calls block */
    void *user;
    /* A second UUID for that call. A call whose request id is new, but whose alias is known, gets
     * the first answer. NULL: none. */
    const char *request_alias;
};
PAWL_MUST_USE enum pawl_error pawl_scope(struct pawl *parent, const struct pawl_scope *options,
                                         struct pawl **scope_out, struct pawl_diag *diag);
/* Cancels the pending calls of a scope, or those made directly on a handle. Each is answered with
 * PAWL_E_CANCELLED unless its answer arrives first, and the node releases those that wait. A
 * cancelled change may still take effect. */
void pawl_cancel(struct pawl *pawl);

/* ---- Building values ---- */

/* A builder writes the output of a step (pawl_task_output), or the JSON text of an input or an
 * event. Each pawl_put_ function adds one value:
 *
 *     pawl_put_string(builder, "customer", name);
 *     pawl_put_array(builder, "amounts");
 *     pawl_put_int(builder, NULL, 20);
 *     pawl_put_end(builder);
 *
 * The builder starts inside an empty object. `key` names a member of the innermost object, and is
 * NULL for an element of an array. If the first call has no key, its value replaces that object.
 *
 * The functions copy their arguments and return nothing. The builder keeps the first error, and
 * pawl_task_complete or pawl_builder_json returns it: PAWL_E_INVALID for a repeated or misplaced
 * key, text that is not UTF-8, malformed JSON, NaN, infinity or an unmatched pawl_put_end, and
 * PAWL_E_LIMIT for a value that is too large. One thread at a time may use a builder. */

/* Returns NULL without memory. Every function accepts NULL as a builder with that error. */
struct pawl_builder *pawl_builder_new(void);
/* Frees a builder from pawl_builder_new. */
void pawl_builder_free(struct pawl_builder *builder);
/* Ends the value, and returns it as JSON text that lives as long as the builder. */
PAWL_MUST_USE enum pawl_error pawl_builder_json(struct pawl_builder *builder, const char **json_out,
                                                struct pawl_diag *diag);

/* Each adds a scalar. A NULL string adds null. */
void pawl_put_string(struct pawl_builder *builder, const char *key, const char *value);
void pawl_put_int(struct pawl_builder *builder, const char *key, int64_t value);
void pawl_put_double(struct pawl_builder *builder, const char *key, double value);
void pawl_put_bool(struct pawl_builder *builder, const char *key, bool value);
void pawl_put_null(struct pawl_builder *builder, const char *key);
/* Adds the string that printf would write. */
PAWL_FORMAT(3)
void pawl_put_format(struct pawl_builder *builder, const char *key, const char *format, ...);
/* Adds the value of a JSON text. NULL adds null. */
void pawl_put_json(struct pawl_builder *builder, const char *key, const char *json);
/* Each opens an object or an array, which receives the following values until pawl_put_end. */
void pawl_put_object(struct pawl_builder *builder, const char *key);
void pawl_put_array(struct pawl_builder *builder, const char *key);
void pawl_put_end(struct pawl_builder *builder);

/* ---- Starting and waiting ---- */

/* A plain call returns the error code of its answer. Unless `answer_out` is NULL, it receives
 * the answer, even that of a rejection, or NULL if no answer has arrived. If an _async function
 * returns an error, no request was sent, and the callback is not called. */

enum pawl_on_conflict {
    PAWL_CONFLICT_FAIL,
    PAWL_CONFLICT_USE_EXISTING,
    PAWL_CONFLICT_TERMINATE,
    PAWL_CONFLICT_QUEUE /* the new run waits until the earlier runs of the id have finished */
};
enum pawl_on_reuse {
    PAWL_REUSE_UNSTATED, /* an error, except for a signal, or a start that queues or terminates */
    PAWL_REUSE_ALLOW_IF_FAILED,
    PAWL_REUSE_REJECT,
    PAWL_REUSE_ALLOW
};

struct pawl_start {
    size_t size;
    const char *definition;
    const char *version;       /* NULL: the latest release */
    const char *workflow_id;   /* NULL: generated */
    const char *request_id;    /* a UUID, to repeat an earlier call; NULL: generated */
    const char *input_json;    /* NULL: see input_msgpack */
    const void *input_msgpack; /* NULL, with input_json NULL: no input */
    size_t input_msgpack_bytes;
    enum pawl_on_conflict on_conflict; /* if the workflow id has an open run */
    enum pawl_on_reuse on_reuse;       /* if the workflow id has a finished run */
    uint32_t timeout_ms;               /* 0: the handle's */
    /* Search attributes, in addition to those of the definition: strings, numbers and booleans;
     * may be NULL. */
    const char *attributes_json;
    uint32_t priority;       /* from 1 (first) to 5; 0: its definition's, or 3 */
    const char *traceparent; /* W3C trace context of the caller; NULL or invalid: none */
    /* W3C baggage of at most 2,048 bytes, for the run's steps and children; NULL: none. */
    const char *baggage;
    /* The run waits before its first task until this time, in microseconds since 1970; 0: none. */
    uint64_t start_at_us;
};

/* Starts a workflow. Returns PAWL_E_NOT_FOUND for an unknown definition, and PAWL_E_EXISTS or
 * PAWL_E_CONFLICT if `on_conflict` or `on_reuse` rejects the start. Returns PAWL_E_INVALID if the
 * input does not fit the definition, if the workflow id starts or ends with white space, or if it
 * has a finished run and `on_reuse` is unstated.
 *
 * Answer: run, workflowId, and existing, which is true if no new run was started. A run that
 * waits for its workflow id also has queued; select it by its run to wait for its result. If a
 * failed run had the workflow id, replacedRun names it, as it does for a signal with start. If
 * the run failed immediately, for example at a `raise`, the call succeeds, and the answer also has
 * status ("faulted") and error (the problem, unless it exceeds 8 KiB). */
enum pawl_error pawl_start(struct pawl *pawl, const struct pawl_start *start,
                           struct pawl_answer **answer_out, struct pawl_diag *diag);
PAWL_MUST_USE enum pawl_error pawl_start_async(struct pawl *pawl, const struct pawl_start *start,
                                               pawl_answered answered, void *user,
                                               struct pawl_diag *diag);

/* Selects the newest run of a workflow id, or one run by its id. If the handle has no namespace,
 * that run can be in any namespace. */
struct pawl_target {
    size_t size;
    const char *workflow_id;
    const char *run;     /* a UUID */
    uint32_t timeout_ms; /* 0: the handle's; for results: no limit */
    const char *before;  /* histories: `previous` of a page; NULL: the newest page */
    bool is_patient;     /* results: keep waiting during an incident */
    const char *after;   /* histories: `next` of a page; NULL: from the first event */
    /* With workflow_id, for pawl_show, pawl_why, pawl_history and pawl_fresh_state: the run that a
     * start returned. Selects it, or its function's newest continuation or fork, whichever run has
     * the ID. For pawl_control, put `startedRun` into options_json. */
    const char *started_run;
};

/* Waits until a workflow finishes. The answer is its output, which can be any value. After
 * PAWL_E_WORKFLOW_FAILED, the answer is a problem object (RFC 9457) with type, status, title,
 * detail, and instance, which is the failed task. Returns PAWL_E_INCIDENT_OPEN if an incident
 * stops the workflow; the detail names the incident. */
enum pawl_error pawl_result(struct pawl *pawl, const struct pawl_target *target,
                            struct pawl_answer **answer_out, struct pawl_diag *diag);
PAWL_MUST_USE enum pawl_error pawl_result_async(struct pawl *pawl, const struct pawl_target *target,
                                                pawl_answered answered, void *user,
                                                struct pawl_diag *diag);
/* Returns the status of a workflow and, once it has finished, its result. Waits up to wait_ms for
 * it to finish; 0: does not wait. The timeout applies after that. An open or failed workflow is not
 * an error. Answer: namespace, workflowId, run, status; output if it has completed; error if it has
 * failed, as for pawl_result.
 * PAWL_E_NOT_FOUND. PAWL_E_INCIDENT_OPEN as for pawl_result. */
enum pawl_error pawl_await(struct pawl *pawl, const struct pawl_target *target, uint32_t wait_ms,
                           struct pawl_answer **answer_out, struct pawl_diag *diag);

/* Downloads a large value of a run. Other answers than results have a summary in its place, whose
 * member "$large" has the `id`. The answer is the value. */
enum pawl_error pawl_large_value(struct pawl *pawl, const char *run, const char *id,
                                 struct pawl_answer **answer_out, struct pawl_diag *diag);

/* Reads the state that a function exposes. Waits up to wait_ms until the function has consumed the
 * messages and results that it can take now, but never for a step. Answer: run; state, or
 * oversizedState; fresh, and if that is false, reason and detail. */
enum pawl_error pawl_fresh_state(struct pawl *pawl, const struct pawl_target *target,
                                 uint32_t wait_ms, struct pawl_answer **answer_out,
                                 struct pawl_diag *diag);

struct pawl_follow {
    size_t size;
    const char *workflow_id;
    const char *run;     /* in its place; with it, the `first` of an earlier answer */
    const char *after;   /* the ID of the last event; NULL: from the present */
    uint32_t wait_ms;    /* for an event; 0: the call does not wait */
    bool omits_progress; /* these two need the permission `read` */
    bool omits_error;
    uint64_t includes_children; /* not 0: also the chunks and progress of awaited descendants */
};
/* Reads the next events of a workflow and its continuations. Answer: first (the run with which it
 * began); events[], each with event and id; finished, once the result has been read. */
enum pawl_error pawl_follow(struct pawl *pawl, const struct pawl_follow *follow,
                            struct pawl_answer **answer_out, struct pawl_diag *diag);

/* ---- Signals and events ---- */

/* An event in the terms of CloudEvents 1.0. */
struct pawl_publish {
    size_t size;
    const char *type;       /* "order.paid"; NULL: taken from event_json */
    const char *data_json;  /* NULL: no data */
    const char *id;         /* identifies the event, with source; NULL: the request id */
    const char *source;     /* a URI; NULL: that of the namespace, "/shop" */
    const char *subject;    /* NULL: none */
    const char *event_json; /* a whole event, which the members above override */
    /* Of a signal, as in struct pawl_target; both NULL: an event for the whole namespace. */
    const char *workflow_id, *run;
    /* How long later listeners receive it: at most a week; 0: an hour. A signal is kept while
     * its run is open. */
    uint64_t keep_ms;
    const char *by;         /* the sender of a signal, for the history */
    const char *request_id; /* a UUID, to repeat an earlier call; NULL: generated */
    uint32_t timeout_ms;    /* 0: the handle's */
    const char *visit;      /* of a signal: as in struct pawl_control */
    /* A signal with start: this definition starts if workflow_id has no open run. NULL: none. */
    const char *definition;
    const char *version, *input_json; /* as in struct pawl_start */
    bool reply;                       /* the signal asks for a reply, which pawl_reply reads */
    /* Of a signal with start: both as in struct pawl_start. */
    enum pawl_on_reuse on_reuse;
    const char *baggage;
    const char *started_run; /* of a signal without start: as in struct pawl_target */
};

/* Publishes an event or sends a signal. Every workflow receives events once, in the order of
 * their publication. A run consumes an acknowledged signal when it listens for it; if the run
 * finishes first, its history records that. A signal with start also needs the permission to
 * start.
 *
 * Returns PAWL_E_LIMIT if the event is too large; PAWL_E_QUOTA if the event budget is full, which
 * is worth retrying; and PAWL_E_CONFLICT if the run of a signal has finished.
 *
 * Answer: id, source, and duplicate, which is true if the event was known and had no effect. A
 * signal also has run and workflowId, and a signal with start has started. */
enum pawl_error pawl_publish(struct pawl *pawl, const struct pawl_publish *publish,
                             struct pawl_answer **answer_out, struct pawl_diag *diag);
PAWL_MUST_USE enum pawl_error pawl_publish_async(struct pawl *pawl,
                                                 const struct pawl_publish *publish,
                                                 pawl_answered answered, void *user,
                                                 struct pawl_diag *diag);

/* A signal that asked for a reply. The strings are those in the answer of pawl_publish. */
struct pawl_reply {
    size_t size;
    const char *run, *id, *source;
    uint32_t wait_ms; /* for the reply, at most 7 days; 0: do not wait */
};

/* Reads or waits for the reply to a signal, with the permission to signal. Answer: run; replied,
 * false if the wait has ended first; reply. Every call returns the same reply while the run is
 * kept. PAWL_E_CONFLICT: the run has finished without a reply, or the signal asked for none. */
enum pawl_error pawl_reply(struct pawl *pawl, const struct pawl_reply *signal,
                           struct pawl_answer **answer_out, struct pawl_diag *diag);

/* ---- Workers ---- */

struct pawl_worker_options {
    size_t size;
    uint32_t concurrency; /* concurrent steps, at most 4096; 0: 16 */
    uint32_t threads;     /* for handlers; 0: one for each slot, at most 16 */
    bool is_inline;       /* run handlers, which must not block, on the handle's thread */
};

enum pawl_task_state {
    PAWL_TASK_DONE,     /* the handler has ended the task; otherwise the step fails */
    PAWL_TASK_DETACHED, /* any thread ends the task later; it keeps its slot */
};

typedef enum pawl_task_state (*pawl_handler)(struct pawl_task *task, void *user);
/* Receives the cluster's answer to a report, on the handle's thread. After PAWL_OK, the outcome
 * is recorded. PAWL_E_STALE means that the step had finished or was dispatched again, and
 * PAWL_E_QUOTA_PAYLOAD that the step has failed because its output is too large. */
typedef void (*pawl_acknowledged)(const struct pawl_task *task, enum pawl_error error, void *user);

/* Is called once, on the handle's thread, when a running task is revoked: it has timed out, its
 * run has continued without it, or the worker stops. Its report will be stale, but it occupies a
 * slot until it ends, so end it soon. A task that has not started is returned without this call. */
typedef void (*pawl_withdrawn)(struct pawl_task *task, void *user);

/* Is called on the handle's thread when the cluster rejects the worker: with
 * PAWL_E_UNAUTHENTICATED if its credential was deleted or has expired, and with PAWL_E_FORBIDDEN
 * if it may not serve one of its step types. Its tasks are revoked first, and go to other
 * workers. A loop that runs in a forked child calls it once, with PAWL_E_CLOSED. */
typedef void (*pawl_refused)(enum pawl_error error, const char *detail, void *user);

/* Is called on the handle's thread, when the worker reaches the leader again, for each task that
 * the cluster has taken back during a silence of about 5 seconds or more. Log `detail`. The task is
 * revoked as well, and is valid only during the call, unless a handler still has it. */
typedef void (*pawl_lease_lost)(const struct pawl_task *task, const char *detail, void *user);

/* Creates the worker of a handle. Returns PAWL_E_EXISTS if the handle already has one. If the
 * handle is in a loop, pawl_loop_run calls the handlers and the callbacks, none of which may
 * block, and `threads` must be 0. */
PAWL_MUST_USE enum pawl_error pawl_worker_new(struct pawl *pawl,
                                              const struct pawl_worker_options *options,
                                              struct pawl_worker **worker_out,
                                              struct pawl_diag *diag);
/* Registers the handler of a step type, before pawl_worker_start. A worker can serve 64 types.
 * Returns PAWL_E_EXISTS if the type already has a handler. */
PAWL_MUST_USE enum pawl_error pawl_worker_handle(struct pawl_worker *worker, const char *type,
                                                 pawl_handler handler, void *user,
                                                 struct pawl_diag *diag);
/* Each registers a callback, before pawl_worker_start. */
void pawl_worker_on_acknowledged(struct pawl_worker *worker, pawl_acknowledged acknowledged,
                                 void *user);
void pawl_worker_on_withdrawn(struct pawl_worker *worker, pawl_withdrawn withdrawn, void *user);
void pawl_worker_on_refused(struct pawl_worker *worker, pawl_refused refused, void *user);
void pawl_worker_on_lease_lost(struct pawl_worker *worker, pawl_lease_lost lease_lost, void *user);
/* Starts the worker, which connects in the background. pawl_worker_get_state shows the outcome. */
PAWL_MUST_USE enum pawl_error pawl_worker_start(struct pawl_worker *worker, struct pawl_diag *diag);

enum pawl_worker_state {
    PAWL_WORKER_STARTING,     /* no leader has accepted it yet */
    PAWL_WORKER_SERVING,      /* the only state in which it is ready */
    PAWL_WORKER_RECONNECTING, /* it keeps its steps for the rest of its lease */
    PAWL_WORKER_DRAINING,     /* it is stopping, and waits for its running steps */
    PAWL_WORKER_STOPPED,      /* also after its handle was closed */
    PAWL_WORKER_FAILED,       /* the cluster has rejected it, as for pawl_refused */
};

/* Returns the state of a worker, for a readiness check. `diag` receives the reason why the worker
 * cannot connect or was rejected, and otherwise an empty text. It sends no request, and any thread
 * may call it, also in a callback and for a worker in a loop. */
enum pawl_worker_state pawl_worker_get_state(struct pawl_worker *worker, struct pawl_diag *diag);
/* Returns the name of a state as in the SDKs, such as "serving". The string is static. */
const char *pawl_worker_state_name(enum pawl_worker_state state);

/* Drains a worker. It accepts no new steps, returns those that have not started, and waits until
 * all others, including those of PAWL_TASK_DETACHED, are reported and acknowledged. With a
 * `timeout_ms` of 0, it waits without a limit.
 *
 * Returns PAWL_E_TIMEOUT if a task is still running. That task is revoked and handed over as by
 * pawl_task_hand_over, and its report will be stale. Returns PAWL_E_INVALID if the worker is in
 * a loop. It is not allowed in a handler. */
enum pawl_error pawl_worker_stop(struct pawl_worker *worker, uint32_t timeout_ms);

/* Receives PAWL_OK or PAWL_E_TIMEOUT as from pawl_worker_stop, or PAWL_E_CLOSED if the handle was
 * closed first. It may free the worker and close the handle. */
typedef void (*pawl_stopped)(enum pawl_error error, void *user);
/* Stops a worker in a loop as pawl_worker_stop does, but returns immediately, and is allowed in a
 * handler. After PAWL_OK, the loop calls `stopped` once, unless it is NULL or the worker is freed
 * first. PAWL_E_CONFLICT: the worker is not started, or is already stopping or stopped.
 * PAWL_E_INVALID: it is not in a loop. */
PAWL_MUST_USE enum pawl_error pawl_worker_stop_async(struct pawl_worker *worker,
                                                     uint32_t timeout_ms, pawl_stopped stopped,
                                                     void *user, struct pawl_diag *diag);
/* Frees a worker. It stops the worker immediately if necessary, and waits for running handlers.
 * Tasks of PAWL_TASK_DETACHED stay valid until they end. Accepts NULL. It is not allowed in a
 * handler. In a loop it does not wait, and none of the worker's callbacks runs afterwards. */
void pawl_worker_free(struct pawl_worker *worker);

/* ---- Tasks ---- */

/* The fence of an assignment. Pass it to the resource that the step changes, so that the
 * resource can reject older assignments. Fences are ordered by term, index and ordinal. */
struct pawl_fence {
    uint32_t partition;
    uint64_t term;
    uint64_t index;
    uint32_t ordinal;
};

/* Each returns a property of the task. Strings live as long as the task. */
const char *pawl_task_type(const struct pawl_task *task);
const char *pawl_task_namespace(const struct pawl_task *task);
const char *pawl_task_workflow_id(const struct pawl_task *task);
const char *pawl_task_run(const struct pawl_task *task); /* a UUID */
uint32_t pawl_task_step(const struct pawl_task *task);
uint32_t pawl_task_attempt(const struct pawl_task *task); /* from 1 */
struct pawl_fence pawl_task_fence(const struct pawl_task *task);
const char *pawl_task_fence_text(const struct pawl_task *task); /* "partition-term-index-ordinal" */
/* Returns the idempotency key, which is the same in all attempts of the step. */
const char *pawl_task_idempotency_key(const struct pawl_task *task);
/* Returns the W3C trace context of this attempt. The trace id is the run id. */
const char *pawl_task_traceparent(const struct pawl_task *task);
/* Returns the W3C baggage with which the run was started, or NULL if there is none. */
const char *pawl_task_baggage(const struct pawl_task *task);
/* Returns the deadline in milliseconds since 1970, by the cluster's clock, or 0 if there is
 * none. */
uint64_t pawl_task_deadline_ms(const struct pawl_task *task);
/* Returns whether the task is revoked, as for pawl_withdrawn. A long handler should check this
 * regularly, and return. Any thread may call it. */
bool pawl_task_is_withdrawn(const struct pawl_task *task);
/* Each returns all arguments, or NULL without memory. One thread at a time may call them. */
const char *pawl_task_input_json(struct pawl_task *task);
const void *pawl_task_input_msgpack(const struct pawl_task *task, size_t *size_out);

/* Sets the progress value, or appends a line to the log, that pawl_why shows while the step runs.
 * Neither blocks; any thread may call them until the task has ended. The last 8 KiB of the log are
 * kept. PAWL_E_INVALID: the value is not JSON. PAWL_E_LIMIT: it exceeds 1 KiB. PAWL_E_QUOTA: the
 * leader had no room for the worker's previous update; this one is sent all the same. */
enum pawl_error pawl_task_progress_json(struct pawl_task *task, const char *value,
                                        struct pawl_diag *diag);
enum pawl_error pawl_task_log(struct pawl_task *task, const char *text, struct pawl_diag *diag);
/* Streams a chunk of text or JSON to those who follow the workflow. Neither blocks; any thread may
 * call them until the task has ended. A text can end inside a character, which the next one
 * completes; other invalid UTF-8 is replaced. Beyond 64 KiB as JSON, a text is split, and readers
 * get a gap for any other value. After an error the step can go on. */
enum pawl_error pawl_task_stream(struct pawl_task *task, const char *text, size_t size,
                                 struct pawl_diag *diag);
enum pawl_error pawl_task_stream_json(struct pawl_task *task, const char *value,
                                      struct pawl_diag *diag);
/* Saves a checkpoint for the step's next attempt. Blocks until it is committed, at most for the
 * handle's timeout, so it is not allowed in a callback, an inline handler or a worker in a loop
 * (PAWL_E_INVALID).
 * PAWL_E_LIMIT: it exceeds 16 KiB. PAWL_E_STALE: the worker has lost the step. */
enum pawl_error pawl_task_save_json(struct pawl_task *task, const char *value,
                                    struct pawl_diag *diag);
/* Returns the checkpoint with which this attempt started, or NULL if there is none. */
const char *pawl_task_checkpoint_json(const struct pawl_task *task);

/* ---- Arguments ---- */

/* These functions read a part of the step's arguments by its path, such as "customer.name" or
 * "items[0].sku". The path "." selects all arguments. `[%zu]` or `[%d]` takes an index from the
 * parameters after the path. `%s` takes one whole key, which may contain any character.
 *
 *     pawl_task_get_int(task, &price, "items[%zu].prices.%s", i, currency)
 *
 * If the part is missing or has another type, a function returns PAWL_E_INVALID and leaves its
 * result unchanged. The task stays open and keeps the first error. pawl_task_complete, or returning
 * PAWL_TASK_DONE without ending the task, then fails the step with a final validation error that
 * names the path. Its effect is unknown, because the handler may have started its work.
 *
 * Strings live as long as the task. One thread at a time may call these functions for a task. */

enum pawl_type {
    PAWL_TYPE_NULL = 0, /* also for a missing part */
    PAWL_TYPE_BOOL,
    PAWL_TYPE_NUMBER,
    PAWL_TYPE_STRING,
    PAWL_TYPE_BINARY, /* only from a msgpack input */
    PAWL_TYPE_ARRAY,
    PAWL_TYPE_OBJECT,
    PAWL_TYPE_ERROR, /* a malformed path, or no memory; the task keeps that error */
};

/* Returns the type of a part, for an argument that is optional or has several forms. */
PAWL_FORMAT(2) enum pawl_type pawl_task_get_type(struct pawl_task *task, const char *path, ...);
/* Rejects a string with a NUL character, which C would truncate. */
PAWL_FORMAT(3)
PAWL_MUST_USE enum pawl_error pawl_task_get_string(struct pawl_task *task, const char **value_out,
                                                   const char *path, ...);
/* Accepts 2.0, but rejects 2.5 and numbers that do not fit. */
PAWL_FORMAT(3)
PAWL_MUST_USE enum pawl_error pawl_task_get_int(struct pawl_task *task, int64_t *value_out,
                                                const char *path, ...);
/* Accepts any number. */
PAWL_FORMAT(3)
PAWL_MUST_USE enum pawl_error pawl_task_get_double(struct pawl_task *task, double *value_out,
                                                   const char *path, ...);
/* Accepts only true and false. */
PAWL_FORMAT(3)
PAWL_MUST_USE enum pawl_error pawl_task_get_bool(struct pawl_task *task, bool *value_out,
                                                 const char *path, ...);
/* Returns the number of elements of an array. */
PAWL_FORMAT(3)
PAWL_MUST_USE enum pawl_error pawl_task_get_length(struct pawl_task *task, size_t *length_out,
                                                   const char *path, ...);
/* Returns a part of any type, including null, as compact JSON text. */
PAWL_FORMAT(3)
PAWL_MUST_USE enum pawl_error pawl_task_get_json(struct pawl_task *task, const char **json_out,
                                                 const char *path, ...);
/* Returns the message of the error that the task keeps, or NULL. Use it as the detail of a failure
 * that you report yourself, for example with PAWL_EFFECT_NONE. */
const char *pawl_task_argument_error(const struct pawl_task *task);

/* ---- Results ---- */

/* These functions read a part of an answer, such as the result of a workflow, with the paths and
 * the rules of the pawl_task_get_ functions. They do not change pawl_answer_error. Strings live as
 * long as the answer. One thread at a time may call them for an answer. */

/* Returns the type of a part. */
PAWL_FORMAT(2)
enum pawl_type pawl_answer_get_type(struct pawl_answer *answer, const char *path, ...);
/* Each reads a part. Returns PAWL_E_INVALID if it is missing or has another type. */
PAWL_FORMAT(3)
PAWL_MUST_USE enum pawl_error pawl_answer_get_string(struct pawl_answer *answer,
                                                     const char **value_out, const char *path, ...);
PAWL_FORMAT(3)
PAWL_MUST_USE enum pawl_error pawl_answer_get_int(struct pawl_answer *answer, int64_t *value_out,
                                                  const char *path, ...);
PAWL_FORMAT(3)
PAWL_MUST_USE enum pawl_error pawl_answer_get_double(struct pawl_answer *answer, double *value_out,
                                                     const char *path, ...);
PAWL_FORMAT(3)
PAWL_MUST_USE enum pawl_error pawl_answer_get_bool(struct pawl_answer *answer, bool *value_out,
                                                   const char *path, ...);
PAWL_FORMAT(3)
PAWL_MUST_USE enum pawl_error pawl_answer_get_length(struct pawl_answer *answer, size_t *length_out,
                                                     const char *path, ...);
PAWL_FORMAT(3)
PAWL_MUST_USE enum pawl_error pawl_answer_get_json(struct pawl_answer *answer,
                                                   const char **json_out, const char *path, ...);
/* Returns the message for the first part that could not be read, or "" if there is none. */
const char *pawl_answer_path_error(const struct pawl_answer *answer);

/* ---- Ending a task ---- */

/* Returns the builder of the task's output, which the task owns. It is NULL without memory, and
 * pawl_task_complete then fails the step. */
struct pawl_builder *pawl_task_output(struct pawl_task *task);
/* Ends the task, from any thread, whatever it returns. Only its handler may use it afterwards,
 * until the handler returns. The output is the value in pawl_task_output, or null if that function
 * was not called. If an argument could not be read or the output is invalid, the step fails
 * instead, and the function returns that error. An invalid output has the effect done.
 * PAWL_E_CONFLICT: the task has already ended. PAWL_E_CLOSED: the handle is closed. */
enum pawl_error pawl_task_complete(struct pawl_task *task, struct pawl_diag *diag);

/* Each completes a task with an encoded output, from any thread. After success, only the handler
 * may use the task, until it returns. Prefer pawl_task_complete, which cannot leave a task open.
 *
 * Returns PAWL_E_INVALID if the output is malformed, and PAWL_E_LIMIT if it is too large. The
 * task is then still open, and fails for that reason when its handler returns PAWL_TASK_DONE.
 * Returns PAWL_E_CONFLICT if the task has already ended, and PAWL_E_CLOSED, which frees the
 * task, if the handle is closed. */
enum pawl_error pawl_task_complete_json(struct pawl_task *task, const char *output,
                                        struct pawl_diag *diag);
enum pawl_error pawl_task_complete_msgpack(struct pawl_task *task, const void *output, size_t size,
                                           struct pawl_diag *diag);
/* Fails a task. The step is retried under the policy of its workflow, unless `is_final` is set.
 * The arguments are those of struct pawl_problem. In their strings, invalid UTF-8 is replaced,
 * and text that is too long is truncated and marked. */
enum pawl_error pawl_task_fail(struct pawl_task *task, const char *type, uint32_t status,
                               const char *detail, bool is_final);
/* Ends a task that this program cannot finish because it is stopping. Another worker starts the
 * step again with the same idempotency key, and no attempt is spent. An at-most-once step fails
 * with the error outcome-unknown instead. */
enum pawl_error pawl_task_hand_over(struct pawl_task *task);

/* What a failed attempt did to the outside world, including anything that a library sent again. */
enum pawl_effect {
    PAWL_EFFECT_UNSTATED = 0, /* the cluster infers it from the type and the status */
    PAWL_EFFECT_NONE = 1,     /* nothing changed */
    PAWL_EFFECT_UNKNOWN = 2,  /* the work may have been done */
    PAWL_EFFECT_DONE = 3,     /* the work was done, so the step must not run again */
};

/* A failure: the members of a problem object (RFC 9457), its effect, and whether to retry. */
struct pawl_problem {
    size_t size;
    const char *type;        /* a URI, or the last segment of a standard one ("communication");
                                NULL: "runtime" */
    const char *title;       /* a few words; NULL: the type's own */
    const char *detail;      /* describes this occurrence; NULL: none */
    uint32_t status;         /* HTTP-like; 0: the type's own */
    uint32_t retry_after_ms; /* the least delay of a retry; 0: that of the policy */
    bool is_final;           /* forbids a retry, whatever the policy is */
    enum pawl_effect effect;
    bool is_retryable;   /* another attempt can help, whatever the status; is_final overrides it */
    const char *message; /* the detail without a stack trace, cut at 2,048 bytes; NULL: the same */
    /* Any value, for a `catch`, a function or a client. If it is invalid, or exceeds 16 KiB or 32
     * levels, the error has `dataOmitted` instead. */
    const char *data_json;    /* NULL: see data_msgpack */
    const void *data_msgpack; /* NULL, with data_json NULL: no data */
    size_t data_msgpack_bytes;
    bool is_data_omitted; /* the caller has left the data out */
};
enum pawl_error pawl_task_fail_as(struct pawl_task *task, const struct pawl_problem *problem,
                                  struct pawl_diag *diag);

/* Ends the task without an outcome: the step holds no lease and no slot until pawl_step_finish
 * completes or fails it, from any process, or its timeout expires. Copy the idempotency key first.
 * The handler returns PAWL_TASK_DONE; PAWL_TASK_DETACHED is different, and keeps the lease. */
enum pawl_error pawl_task_detach(struct pawl_task *task);

struct pawl_step_finish {
    size_t size;
    const char *idempotency_key;
    const char *output_json;            /* NULL: null */
    const struct pawl_problem *problem; /* not NULL: the step fails, and has no output */
    const char *request_id;             /* a UUID, to repeat an earlier call; NULL: generated */
    /* In place of the key: the last segment of a callback URL, of any namespace. It needs the
     * permission `callback` instead. PAWL_E_NOT_FOUND: this cluster has not issued it. */
    const char *callback_token;
};
/* Completes or fails a step that is detached, or that a worker still holds. Needs the permission to
 * serve its type. Answer: run, workflowId, repeated (it was already completed with this output).
 * PAWL_E_BETWEEN_ATTEMPTS: try again later. PAWL_E_STALE: the run does not await the step. */
enum pawl_error pawl_step_finish(struct pawl *pawl, const struct pawl_step_finish *finish,
                                 struct pawl_answer **answer_out, struct pawl_diag *diag);

#ifdef __cplusplus
}
#endif

#endif
