/* libpawl: starting workflows, asking about them, and working for them, from any program.
 *
 * 1. A handle (struct pawl) is one session: it keeps connections to the cluster, follows the leader
 *    and retries by itself. All calls may come from any thread. One handle is enough for a process.
 * 2. A plain call waits for its answer. An _async call, or any call through a scope with a callback
 *    (pawl_scope), returns immediately and passes the answer to the callback, which must not block.
 *    Callbacks run on the handle's own thread, or on the caller's if the handle is in a pawl_loop.
 * 3. A call is retried inside the library until it is answered or its time is up, always under the
 *    same request id, so it takes effect at most once. The error says which of three happened:
 *    pawl_error_outcome().
 * 4. A struct of options begins with its size: set it to sizeof, zero the rest, and newer libraries
 *    stay compatible. A new member always starts at or after the previous sizeof, because the
 *    padding at the end of an older program's struct may hold any value.
 * 5. The library never prints, logs, exits, takes signals or keeps globals. In a forked child every
 *    call is PAWL_E_CLOSED.
 * 6. Payloads are JSON text or one msgpack value; nothing is guessed.
 *
 * Errors that any call may have: PAWL_E_INVALID (a wrong argument), PAWL_E_NO_MEMORY,
 * PAWL_E_CLOSED, PAWL_E_TIMEOUT, PAWL_E_NO_LEADER, PAWL_E_BUSY. diag may always be NULL.
 */
#ifndef PAWL_H
#define PAWL_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

#include "proto/base/pawl_error.h"

/* The version of this header. */
#define PAWL_VERSION_MAJOR 0
#define PAWL_VERSION_MINOR 5
#define PAWL_VERSION_PATCH 0

/* Returns the version of the library that is loaded, such as "1.2.3". The string is static. */
const char *pawl_version(void);

struct pawl;
struct pawl_answer;
struct pawl_loop;
struct pawl_worker;
struct pawl_task;

/* The handle */

struct pawl_options {
    size_t size;
    /* Which cluster, and who asks:
     *   "pawl://HOST:PORT,HOST:PORT/NAMESPACE?cluster=KEY&secret=KEY", as pawl cluster init and
     *     pawl auth create print it,
     *   or the path of a file that holds this line, and that only its owner can read,
     *   or the path of the socket that a node of this machine has in its data directory.
     * NULL: what PAWL_CONNECTION says in one of these ways; else the context in use, which pawl
     * context chooses; else the node of this machine, at /var/lib/pawl/pawl.sock. */
    const char *connection;
    const char *nodes;          /* "host:port,host:port", in the place of the connection's own; one
                                   is enough, NULL: those of the connection */
    const char *namespace_name; /* of workflows, and of a worker's steps; NULL: the connection's,
                                   else "default" */
    const char *name;           /* of this program, for people; NULL: none */
    uint32_t timeout_ms;        /* of calls that name none; 0: 30000 */
    const char *version;        /* of this program, for people; NULL: none */
    /* The private key of a credential as text, which is also its bearer token. If it is set,
     * `connection` must be a connection string, whose own secret may be absent and is ignored. No
     * file, context, environment variable or local socket is used. NULL: the connection's. */
    const char *secret;
    struct pawl_loop *loop; /* runs the handle; NULL: the handle has a thread of its own */
};

/* Begins to connect in the background; succeeds also while no node can be reached. options NULL:
 * all defaults. PAWL_E_INVALID: the connection is none, or the nodes are no addresses; diag never
 * repeats a secret. PAWL_E_NOT_FOUND: nothing says which cluster is meant.
 * PAWL_E_UNAUTHENTICATED: `secret` is not a key. */
PAWL_MUST_USE enum pawl_error pawl_open(const struct pawl_options *options, struct pawl **pawl_out,
                                        struct pawl_diag *diag);
/* What still waits is answered PAWL_E_CANCELLED. Stop and free the worker first. Not in a callback.
 * NULL is nothing. Loops and scopes, below, have their own rules. */
void pawl_close(struct pawl *pawl);
/* Of workflows, and of a worker's steps; as long as the handle. */
const char *pawl_namespace(const struct pawl *pawl);

enum { PAWL_CONNECTION_BYTES = 8448 }; /* holds every connection string */
/* Writes a connection string without a secret: the addresses, the namespace and the cluster's
 * public key. `connection` is resolved as in struct pawl_options, but does not need a secret.
 * Returns PAWL_E_INVALID for a local socket, and PAWL_E_LIMIT if `size` is too small. */
PAWL_MUST_USE enum pawl_error pawl_connection_public(const char *connection, char *out, size_t size,
                                                     struct pawl_diag *diag);

/* Loops. A loop runs any number of handles on the caller's thread:
 *
 *     for (;;) {
 *         poll(&(struct pollfd){pawl_loop_fd(loop), POLLIN, 0}, 1, pawl_loop_prepare(loop));
 *         pawl_loop_run(loop);
 *     }
 *
 * Only one thread at a time may use a loop and its handles. A blocking call on such a handle
 * returns PAWL_E_INVALID, and so does pawl_worker_new. pawl_close of such a handle does not block
 * and is allowed in a callback; pawl_loop_run then cancels its pending calls. */
PAWL_MUST_USE enum pawl_error pawl_loop_new(struct pawl_loop **loop_out, struct pawl_diag *diag);
/* Answers all pending calls with PAWL_E_CANCELLED. Handles that are still open return PAWL_E_CLOSED
 * from then on, and must still be closed. Not allowed in a callback. Accepts NULL. */
void pawl_loop_free(struct pawl_loop *loop);
/* Returns the descriptor to poll for reading, level-triggered. It never changes. */
int pawl_loop_fd(const struct pawl_loop *loop);
/* Returns the longest time to wait, in milliseconds; -1: no limit. Call it before every wait. */
int pawl_loop_prepare(struct pawl_loop *loop);
/* Handles input and timers, runs callbacks, and sends the submitted requests in one write per
 * connection. Never blocks. Call it after every wait. Not allowed in a callback. */
void pawl_loop_run(struct pawl_loop *loop);

/* Answers */

/* Borrowed by a callback for its duration; from a plain call it is the caller's, to be given to
 * pawl_answer_free. */
enum pawl_error pawl_answer_error(const struct pawl_answer *answer);
/* What happened, for people; "" when there is nothing to say. */
const char *pawl_answer_detail(const struct pawl_answer *answer);
/* Returns the stable reason of an error, such as "run-finished", or "" if it has only its code.
 * Decide by this, never by the detail. Lives as long as the answer. Accepts NULL. */
const char *pawl_answer_reason(const struct pawl_answer *answer);
/* Returns the values of that reason as a JSON object, or NULL without memory. Lives as long as the
 * answer. Accepts NULL. */
const char *pawl_answer_values_json(struct pawl_answer *answer);
/* The log index as of which the answer holds. */
uint64_t pawl_answer_index(const struct pawl_answer *answer);
/* The whole answer as compact JSON text; NULL: no memory. Lives as long as the answer. */
const char *pawl_answer_json(struct pawl_answer *answer);
/* The whole answer as one msgpack value; size_out may be 0 when there is none. */
const void *pawl_answer_msgpack(const struct pawl_answer *answer, size_t *size_out);
/* The string at a key of the answer; NULL: no such key, no string or no memory. Lives as long as
 * the answer. */
const char *pawl_answer_text(struct pawl_answer *answer, const char *key);
void pawl_answer_free(struct pawl_answer *answer);

typedef void (*pawl_answered)(struct pawl_answer *answer, void *user);

/* Scopes. A scope is a lightweight handle that shares the session of its parent and has its own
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
    uint32_t timeout_ms;    /* of calls that name none; 0: the parent's */
    pawl_answered answered; /* NULL: plain calls block */
    void *user;
    /* A second UUID for that call. A call whose request id is new, but whose alias is known, gets
     * the first answer. Leaders of release 0.2.0 ignore it. NULL: none. */
    const char *request_alias;
};
PAWL_MUST_USE enum pawl_error pawl_scope(struct pawl *parent, const struct pawl_scope *options,
                                         struct pawl **scope_out, struct pawl_diag *diag);
/* Cancels the pending calls of a scope, or those made directly on a handle. Each is answered with
 * PAWL_E_CANCELLED unless its answer arrives first, and the node releases those that wait. A
 * cancelled change may still take effect. */
void pawl_cancel(struct pawl *pawl);

/* Calls. A plain call returns the answer's error; *answer_out (may be NULL) is set whenever there
 * is an answer, also one that says no, and is NULL otherwise. An _async call that fails has not
 * been made, and its callback is not called. */

enum pawl_on_conflict {
    PAWL_CONFLICT_FAIL,
    PAWL_CONFLICT_USE_EXISTING,
    PAWL_CONFLICT_TERMINATE,
    PAWL_CONFLICT_QUEUE /* the new run waits until the earlier runs of the id have finished */
};
enum pawl_on_reuse { PAWL_REUSE_ALLOW, PAWL_REUSE_ALLOW_IF_FAILED, PAWL_REUSE_REJECT };

struct pawl_start {
    size_t size;
    const char *definition;
    const char *version;       /* NULL: the newest release */
    const char *workflow_id;   /* NULL: drawn */
    const char *request_id;    /* a UUID, to try an earlier start again; NULL: drawn */
    const char *input_json;    /* NULL: see input_msgpack */
    const void *input_msgpack; /* NULL, with input_json NULL: no input */
    size_t input_msgpack_bytes;
    enum pawl_on_conflict on_conflict; /* when the workflow id runs */
    enum pawl_on_reuse on_reuse;       /* when the workflow id has ended */
    uint32_t timeout_ms;               /* 0: the handle's */
    const char *attributes_json;       /* a map of texts, numbers, true and false by which it is
                                          found, beside those of its definition; NULL: none */
    uint32_t priority;                 /* from 1 (first) to 5; 0: its definition's, or 3 */
    const char *traceparent;           /* W3C trace context of the caller; NULL or invalid: none */
};

/* Start a workflow. Answer: run, workflowId, existing (true: it is one that was there).
 * A run that waits for its workflow id also has queued (true); wait for its result by its run.
 * If a failed run had the workflow id, replacedRun names it, as it does for a signal with start.
 * If the run failed immediately, for example on its input schema, the call succeeds and the answer
 * also has status ("faulted") and fault (the problem, or null if it exceeds 8 KiB).
 * PAWL_E_INVALID: the workflow id starts or ends with white space.
 * PAWL_E_NOT_FOUND: no such definition. PAWL_E_EXISTS, PAWL_E_CONFLICT: the policies say no. */
enum pawl_error pawl_start(struct pawl *pawl, const struct pawl_start *start,
                           struct pawl_answer **answer_out, struct pawl_diag *diag);
PAWL_MUST_USE enum pawl_error pawl_start_async(struct pawl *pawl, const struct pawl_start *start,
                                               pawl_answered answered, void *user,
                                               struct pawl_diag *diag);

/* Which workflow: the newest run of an id, or exactly one run, which may be of any namespace when
 * the handle names none. */
struct pawl_target {
    size_t size;
    const char *workflow_id;
    const char *run;     /* a UUID */
    uint32_t timeout_ms; /* 0: the handle's; for results: no limit */
    const char *before;  /* histories: `previous` of a page; NULL: the newest page */
    bool is_patient;     /* results: wait on, though a person must resolve an incident first */
    const char *after;   /* histories: `next` of a page; NULL: from the first event on */
};

/* The instance as it is now. PAWL_E_NOT_FOUND. The answer is a map; times are texts like
 * 2026-12-31T23:59:59.999Z, tasks are named by their place in the definition, /do/0/charge:
 *   namespace, workflowId, run, definition, version
 *   status         running, waiting (for a moment or an event), paused (by a person or an
 *                  incident), completed, faulted, cancelled or terminated
 *   startedAt, endedAt (null while it is open)
 *   parent         the run that has started it with a task of its own; left out if none has
 *   priority       left out if none was given
 *   attributes     by which it is found; left out if it has none
 *   position       the task it is at, or failed at; "" when it has ended otherwise
 *   due            when the wait that it is in ends, or its next attempt begins; else null
 *   input
 *   output         of a completed run; all others have
 *   fault          instead: the problem that ended it, or null
 *   variables      its $context; absent until one is set, and after the run has finished unless it
 *                  failed (variablesOmitted: true when the answer has no room for it)
 *   pendingEvents  type and id of the first 200 events that no task has consumed; absent if none
 *   steps          those that workers are given, the newest 200, in their order: step (its number),
 *                  type, task, state (ready: no worker has it; out: one has; held: its run is
 *                  paused; completed, failed, abandoned), attempt, undo (true: it compensates an
 *                  earlier one); and of the newest hand-out session, fence {partition, term, index,
 *                  ordinal}; or workflow, the id of the one that does it, in place of session.
 *                  An open step also has input, its arguments (or inputOmitted: true)
 *   compensations  what would be undone, the first 200: task, type, input (inputOmitted: true when
 *                  the answer has no room for it), capturedAt
 *   incidents      what a person must resolve, the first 200: kind, task, detail, raisedAt; and
 *                  resolvedAt of those that are
 *   omitted        how many steps, compensations or incidents there are beside; not there when
 *                  nothing is left out */
enum pawl_error pawl_show(struct pawl *pawl, const struct pawl_target *target,
                          struct pawl_answer **answer_out, struct pawl_diag *diag);
PAWL_MUST_USE enum pawl_error pawl_show_async(struct pawl *pawl, const struct pawl_target *target,
                                              pawl_answered answered, void *user,
                                              struct pawl_diag *diag);
/* Why it stands still, as of now. Answer: namespace, workflowId, run, status; and waits, what it
 * waits for, each with
 *   says       a sentence
 *   because    the same for programs: nobody-serves, places-taken, workers-drained, workers-away or
 *              free (its step is with no worker), worker-has-it, time, event, retry, incident,
 *              paused, turn (others have theirs), workflow (another one does its step),
 *              compensation (what it has done is being undone), failed (a person may have it go on)
 * and what there is to say of task, type, step, attempt, incident (its number), since, due, by,
 * detail (the error; the reason of a pause), toUndo, and workers, as pawl_workers has them; items
 * (the index in each batch loop around the task, which a command selects as "charge[3]").
 * One that has ended otherwise waits for nothing. */
enum pawl_error pawl_why(struct pawl *pawl, const struct pawl_target *target,
                         struct pawl_answer **answer_out, struct pawl_diag *diag);
PAWL_MUST_USE enum pawl_error pawl_why_async(struct pawl *pawl, const struct pawl_target *target,
                                             pawl_answered answered, void *user,
                                             struct pawl_diag *diag);
/* What happened to it. The answer is one page, and the newest pages come first:
 *   workflowId, run, status, as above
 *   events     in their order: event (what: "step-completed"), time; and what there is to say of
 *              task, type, by, step, attempt, detail, value, due, session and the fence of a
 *              hand-out: term, index, ordinal. What a person has asked for (pawl_control) is
 *              "asked-for", with the act as its type; so is the reason of a batch's "signal".
 *              workflow-started has the traceparent of the start, if it had one
 *   previous   give it as pawl_target.before, with the run, to get the page before; null: this page
 *              has the first event that was asked for
 *   next       give it as pawl_target.after, with the run, to get what came after this page; with
 *              both you get what lies between. The same place again: nothing has come
 *   truncated  true: what came before is no longer kept */
enum pawl_error pawl_history(struct pawl *pawl, const struct pawl_target *target,
                             struct pawl_answer **answer_out, struct pawl_diag *diag);
PAWL_MUST_USE enum pawl_error pawl_history_async(struct pawl *pawl,
                                                 const struct pawl_target *target,
                                                 pawl_answered answered, void *user,
                                                 struct pawl_diag *diag);
/* Its end, waiting for it. The answer is the output itself, whatever value that is. After
 * PAWL_E_WORKFLOW_FAILED it is the error that ended the workflow, a problem object (RFC 9457):
 * type, status, title, detail, and instance, the task that failed. PAWL_E_WAITS_FOR_PERSON: an
 * incident stops it; the detail says which. */
enum pawl_error pawl_result(struct pawl *pawl, const struct pawl_target *target,
                            struct pawl_answer **answer_out, struct pawl_diag *diag);
PAWL_MUST_USE enum pawl_error pawl_result_async(struct pawl *pawl, const struct pawl_target *target,
                                                pawl_answered answered, void *user,
                                                struct pawl_diag *diag);
/* Returns the status of a workflow and, once it has finished, its result. Waits up to wait_ms for
 * it to finish; 0: does not wait. The timeout applies after that. An open or failed workflow is not
 * an error. Answer: namespace, workflowId, run, status; output if it has completed; fault if it has
 * failed, as for pawl_result. A node of an earlier release answers as to pawl_show.
 * PAWL_E_NOT_FOUND. PAWL_E_WAITS_FOR_PERSON as for pawl_result. */
enum pawl_error pawl_await(struct pawl *pawl, const struct pawl_target *target, uint32_t wait_ms,
                           struct pawl_answer **answer_out, struct pawl_diag *diag);

enum pawl_act {
    PAWL_ACT_CANCEL = 1, /* what it has done is undone, then it ends */
    PAWL_ACT_TERMINATE,  /* it ends at once; nothing is undone */
    PAWL_ACT_PAUSE,      /* steps that are out go on; no task and no step begins */
    PAWL_ACT_RESUME,
    PAWL_ACT_RETRY,   /* what an incident stops, or what waits for its next attempt, is tried now;
                        one that has failed goes on from there */
    PAWL_ACT_SKIP,    /* the step, the wait or the compensation that it waits for is not awaited */
    PAWL_ACT_DELETE,  /* it has ended; nothing of it is kept */
    PAWL_ACT_SET,     /* its data changes: variables_json, input_json; also where it has failed */
    PAWL_ACT_MOVE,    /* it goes on at another task, with input_json */
    PAWL_ACT_MIGRATE, /* it goes on under another version of its definition */
    PAWL_ACT_FORK,    /* a new workflow goes on from one of its steps, and has its past */
    PAWL_ACT_GIVE_UP = 20, /* what an incident stops fails for good: a try that has asked a person
                              with its error, anything else with the workflow */
    PAWL_ACT_DELETE_WITH_CHILDREN, /* delete, also its finished descendants in its namespace */
    PAWL_ACT_SETTLE = 29,          /* state whether a step has taken effect */
};

/* What a failed attempt did to the outside world, including anything that a library sent again. */
enum pawl_effect {
    PAWL_EFFECT_UNSTATED = 0, /* the cluster infers it from the type and the status */
    PAWL_EFFECT_NONE = 1,     /* nothing changed */
    PAWL_EFFECT_UNKNOWN = 2,  /* the work may have been done */
    PAWL_EFFECT_DONE = 3,     /* the work was done, so the step must not run again */
};

struct pawl_control {
    size_t size;
    enum pawl_act act;
    const char *workflow_id, *run; /* as in struct pawl_target */
    const char *task;              /* name or pointer: retry, skip, set: NULL: all, or the only one;
                                      move: where it goes on, in a list that it is in; fork: the
                                      step from which the new one does, or its number */
    const char *output_json;       /* skip: the task's output instead; NULL: null */
    const char *reason;            /* for the history, like the next */
    const char *by;                /* who asks */
    const char *request_id;        /* a UUID, to try an earlier one again; NULL: drawn */
    bool is_dry_run;               /* answer what would be, and change nothing */
    uint32_t timeout_ms;           /* 0: the handle's */
    uint32_t incident;             /* retry, skip, give up: only what this one stops; 0: whatever */
    /* set: an object is laid over the one that is there, key by key; anything else takes its place.
     * NULL: it stays as it is. */
    const char *variables_json; /* $context in its expressions */
    /* set: what the task at hand works on: the arguments of a step that no worker has, the input of
     * a task that waits or begins. move: what the task begins with; NULL: what is at hand. migrate:
     * the same, where the other version needs it and it is not at hand. fork: as move. */
    const char *input_json;
    const char *version; /* migrate: the other one, like 1.1.0; fork: the same; NULL: it stays */
    /* migrate, fork: tasks that have another name or place there, {"pay": "/do/2/charge"}; the
     * others keep their names. NULL: all do. */
    const char *map_json;
    /* delete: only if nothing has happened since its newest history page, whose `next` this is.
     * NULL: whatever has. */
    const char *seen;
    const char *new_id; /* fork: workflow id of the new one; NULL: the same, if no other has it */
    /* From pawl_why(); PAWL_E_CONFLICT if the run has moved on since. Not for fork or delete. */
    const char *visit;
    /* skip: discard the unconsumed signals of this type, and skip no task. The answer has
     * discardedSignals. That of a deletion has it too, and discardedCompensations, unless zero. */
    const char *signals;
    /* retry, migrate: accept that a new child repeats uncompensated work of the old one.
     * retry: also accept that a step is sent again that was accepted, or may run at most once. */
    bool repeat;
    /* settle: the idempotency key of the step. `task` or `incident` can select it instead. */
    const char *key;
    /* settle: DONE keeps the step's compensation, and NONE discards it. With DONE, output_json
     * completes a step at which the workflow has stopped. */
    enum pawl_effect effect;
    bool all;     /* settle: every step that matches, instead of exactly one */
    bool new_key; /* retry: give the step, which has had no effect, a new idempotency key */
    /* migrate: give pending compensations the arguments that the target version computes. The
     * answer counts them as renewedCompensations, and otherwise as outdatedCompensations. */
    bool renew_compensations;
};

/* Change what becomes of a workflow. One that has failed can be retried, cancelled, and go on
 * without what failed (skip); it has no result then until it ends again. Answer: run, workflowId,
 * status; toUndo, how many steps are left to undo before it ends; limitAt, when its first time
 * limit ends (those go on while it is paused), or null; of migrate version. A dry run of set tells
 * variables and input, {before, after}, where they would change; one of migrate tasks, each with
 * before, after and how: "goes on", "begins" or "can be undone". Asked again when it is so already,
 * it is harmless. PAWL_E_CONFLICT: it cannot be done now, and the detail says why, and what would
 * help. A pause does not reach children: awaitedChildren lists their namespace and workflowId.
 * After deleting a workflow with stored children, the answer has deletedChildCount,
 * remainingChildCount and remainingChildren: up to 1,000, with namespace, workflowId, run, status.
 *
 * fork leaves the workflow as it is. Its answer is of the new one: run, workflowId, status,
 * version; from, the run whose past it has, up to task; and undoneBy, which of the two undoes
 * that past if it is cancelled. Asked again it is another fork, unless
 * it is the same request. PAWL_E_EXISTS: the workflow id is that of one that runs. */
enum pawl_error pawl_control(struct pawl *pawl, const struct pawl_control *control,
                             struct pawl_answer **answer_out, struct pawl_diag *diag);
PAWL_MUST_USE enum pawl_error pawl_control_async(struct pawl *pawl,
                                                 const struct pawl_control *control,
                                                 pawl_answered answered, void *user,
                                                 struct pawl_diag *diag);

/* An event as CloudEvents 1.0 has them. */
struct pawl_publish {
    size_t size;
    const char *type;       /* "order.paid"; NULL: event_json says it, as all else */
    const char *data_json;  /* what it says; NULL: nothing */
    const char *id;         /* with the source it names the event; NULL: the request id */
    const char *source;     /* a URI; NULL: that of the namespace, "/shop" */
    const char *subject;    /* what it is about; NULL: not said */
    const char *event_json; /* all of it, or other attributes; what is given above comes over it */
    const char *workflow_id, *run; /* a signal: for this run alone, as in struct pawl_target; both
                                      NULL: for all who listen in the handle's namespace */
    uint64_t keep_ms;              /* for whoever comes to listen later, at most a week; 0: an hour;
                                      a signal is kept as long as its workflow runs */
    const char *by;                /* who sends a signal, for the history */
    const char *request_id;        /* a UUID, to try an earlier one again; NULL: drawn */
    uint32_t timeout_ms;           /* 0: the handle's */
    const char *visit;             /* of a signal: as in struct pawl_control */
    /* A signal with start: this definition starts if workflow_id has no open run. NULL: none. */
    const char *definition;
    const char *version, *input_json; /* as in struct pawl_start */
    bool reply;                       /* the signal asks for a reply, which pawl_reply reads */
};

/* Publish an event (docs/guides/events.md). Answer: id, source; known, true: an event with both had
 * come before, and nothing has happened now; of a signal run and workflowId. Every workflow sees
 * events in the order in which they were published, and each once. PAWL_E_LIMIT: it is too large,
 * or, below cluster version 9, too many are kept. PAWL_E_QUOTA: the event budget is full; retry
 * later. Of a signal PAWL_E_CONFLICT: the run has ended. One that is acknowledged is
 * taken by the run when it listens for it; or the run ends first, and its history says so.
 * A signal with start also needs the permission to start, and its answer has `started`. */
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

struct pawl_events {
    size_t size;
    const char *after; /* `next` of the page before; or "now"; or an index of the log; NULL: the
                               first event that there is */
    const char *types; /* "step-failed,workflow-faulted"; NULL: all */
    const char *definition; /* NULL: of all */
    bool waits;             /* where there are none yet, for the next, up to 20 seconds */
    uint32_t timeout_ms;    /* 0: the handle's */
};

/* What happens in all workflows of the handle's namespace, or of all if it names none, in the order
 * of the log (docs/guides/searching.md). The answer is a page; keep `next` once you have dealt
 * with it:
 *   events       each as in a history, with id (no other event ever has it; as pawl_target.after it
 *                stands for what came after it), namespace, workflowId, run and definition;
 *                valueOmitted, true when the answer has no room for its value. workflow-started and
 *                the closing event also have version and attributes, and the latter has startedAt
 *   next         give it as pawl_events.after to go on, now or at any later time
 *   areMore      true: the next page is there already
 *   missingUpTo  workflows were deleted that had events behind your place, up to this index of the
 *                log: some of those may be missing; else null
 *   setBackTo    the cluster was restored from a backup since your place: what you were told of
 *                entries behind this one has not happened in it; else null */
enum pawl_error pawl_events(struct pawl *pawl, const struct pawl_events *events,
                            struct pawl_answer **answer_out, struct pawl_diag *diag);
PAWL_MUST_USE enum pawl_error pawl_events_async(struct pawl *pawl, const struct pawl_events *events,
                                                pawl_answered answered, void *user,
                                                struct pawl_diag *diag);

struct pawl_incidents {
    size_t size;
    const char *cause;   /* its incidents, one by one; NULL: a line for each cause */
    uint32_t limit;      /* 0: 50; at most 1000 */
    const char *after;   /* `next` of the page before */
    uint32_t timeout_ms; /* 0: the handle's */
};

/* What waits for a person in the handle's namespace, or in all if it names none. Answer: incidents,
 * each with cause (alike for all of a kind at one task of a definition), namespace, kind,
 * definition, task, detail, raisedAt, workflowId, run and incident (its number there); next (null:
 * there are no more). A line for a cause has these of one of them, and count; areMore: there are
 * more than that; errors, each with type, status, title, detail, count, workflowId and a cause that
 * selects only the incidents with that error. pawl_control resolves one. */
enum pawl_error pawl_incidents(struct pawl *pawl, const struct pawl_incidents *incidents,
                               struct pawl_answer **answer_out, struct pawl_diag *diag);

enum pawl_schedule_act {
    PAWL_SCHEDULE_PAUSE = 1, /* nothing begins by itself until it is resumed */
    PAWL_SCHEDULE_RESUME,
    PAWL_SCHEDULE_TRIGGER,  /* a workflow begins now, beside the schedule */
    PAWL_SCHEDULE_BACKFILL, /* those that would have begun between two moments do now */
    /* Like TRIGGER, but returns PAWL_E_CONFLICT while `overlap: skip` forbids another workflow. */
    PAWL_SCHEDULE_TRIGGER_RESPECT_OVERLAP,
    PAWL_SCHEDULE_BACKFILL_DRY_RUN, /* answers like BACKFILL, and starts nothing */
    PAWL_SCHEDULE_BACKFILL_STOP,    /* with a range: only if the backfill has that range */
};
struct pawl_schedule {
    size_t size;
    const char *definition;
    enum pawl_schedule_act act;
    uint64_t from_us, until_us; /* BACKFILL: microseconds since 1970; the second not included */
    const char *request_id;     /* a UUID; NULL: drawn */
};

/* Ask something of the schedule of a definition. Answer: the schedule, as pawl_schedules has it.
 * A trigger adds workflowId and run of the new workflow, and overlaps: the open runs that it was
 * started alongside despite `overlap: skip`.
 * PAWL_E_NOT_FOUND: its newest release has none. */
enum pawl_error pawl_schedule(struct pawl *pawl, const struct pawl_schedule *schedule,
                              struct pawl_answer **answer_out, struct pawl_diag *diag);
/* Which definitions begin by themselves, in the handle's namespace, or in all if it names none.
 * Answer: schedules, each with namespace, definition, version; kind (every, cron, after, on),
 * when, timeZone; isPaused; nextAt (null: when the one that runs has ended, or with an event);
 * lastRun; started and missed, how many; backfilledTo (null: no backfill runs); backfill, while one
 * runs: from, until, total, done; areMore: there are more. */
enum pawl_error pawl_schedules(struct pawl *pawl, struct pawl_answer **answer_out,
                               struct pawl_diag *diag);

enum pawl_limit_act {
    PAWL_LIMIT_SET = 1, /* from now on nothing else limits them */
    PAWL_LIMIT_REMOVE,  /* what was set; a pause stays */
    PAWL_LIMIT_PAUSE,   /* none of them leaves until that is over; what is out goes on */
    PAWL_LIMIT_RESUME,
};
struct pawl_limit {
    size_t size;
    const char *type; /* of the steps */
    enum pawl_limit_act act;
    const char *limits_json; /* SET: {"running": 20, ..}; docs/guides/rate-limits.md */
    const char *key;         /* PAUSE, RESUME: only steps of this key; NULL: all */
    const char *request_id;  /* a UUID; NULL: drawn */
};

/* Limit how steps of a type are handed to workers, in the handle's namespace. Answer: what holds
 * for them now: namespace, type, limits, declaredBy (a definition; null: a person has set them),
 * setAt, isPaused and pausedKeys. PAWL_E_NOT_FOUND: there is nothing to remove; PAWL_E_CONFLICT:
 * nothing but what a definition declares, or a pause. */
enum pawl_error pawl_limit(struct pawl *pawl, const struct pawl_limit *limit,
                           struct pawl_answer **answer_out, struct pawl_diag *diag);
/* Which types have limits, in the handle's namespace, or in all if it names none. Answer: limits,
 * each with what pawl_limit answers; running, how many are out; waiting, how many are not (areMore:
 * more than that); heldBy, why none can leave now (paused, running, rate, breaker; keys: all that
 * wait are held by their keys; null: one can), until (null: no time says), and says, the same in
 * words; breaker (closed, open, half-open; null: it has none); and areMore: there are more.
 * type: of this one alone (PAWL_E_NOT_FOUND: nothing limits it), and keys, each with key, weight,
 * and the same from running on; areMoreKeys: there are more. after: from the key behind this one
 * on. NULL for either: all. */
enum pawl_error pawl_limits(struct pawl *pawl, const char *type, const char *after,
                            struct pawl_answer **answer_out, struct pawl_diag *diag);

struct pawl_quota {
    size_t size;
    const char *quota_json; /* {"open": 1000, ..} (docs/operating/quotas.md); NULL: none any more */
    const char *request_id; /* a UUID; NULL: drawn */
};

/* Say what the handle's namespace may use; it needs the right admin. Answer: the quota, as
 * pawl_quotas has it. PAWL_E_NOT_FOUND: there is nothing to remove.
 * What it does not allow ends at once with PAWL_E_QUOTA or PAWL_E_QUOTA_PAYLOAD, and is not tried
 * again by the library. That answer has quota (open, starts, stored, payload, events), max, and
 * until (null: no time says). */
enum pawl_error pawl_quota(struct pawl *pawl, const struct pawl_quota *quota,
                           struct pawl_answer **answer_out, struct pawl_diag *diag);
/* The quota of a namespace; NULL: of the handle's, or of all if it names none. Answer: quotas, each
 * with namespace; open and storedBytes, what is used (isCounted false: at least); openMax,
 * storedBytesMax, payloadBytesMax, startsMax in startsMs and burst (null: any); missed, children
 * and workflows of schedules that it did not let begin; eventBytes of eventBytesMax, the event
 * budget; dedupMs, and isDedupSet if the quota sets it to the default explicitly. events: the usage
 * of that namespace, even without a quota, or of all that keep events, each with namespace, count,
 * usedBytes and budgetBytes. areMore: there are more. */
enum pawl_error pawl_quotas(struct pawl *pawl, const char *namespace_name,
                            struct pawl_answer **answer_out, struct pawl_diag *diag);

/* Steps that wait, in the handle's namespace, or in all if it names none. Answer: steps, a line for
 * each type: type, namespace, waiting (how many), areMore (there are more than that), since and
 * seconds (the oldest of them has waited); areMore: there are more types. */
enum pawl_error pawl_steps(struct pawl *pawl, struct pawl_answer **answer_out,
                           struct pawl_diag *diag);

/* The workers of the handle's namespace, or all if it names none. Answer: workers, each with worker
 * (its id), program, version, host, pid, namespace, types, state (serving; drained; stopping: it
 * finishes what it has; away: it has lost its connection), places, how many steps it takes at once,
 * taken, free, and since when it works. worker: only this one, by its id, program, host or
 * host:pid; NULL: all. PAWL_E_NOT_FOUND: there is none. */
enum pawl_error pawl_workers(struct pawl *pawl, const char *worker, struct pawl_answer **answer_out,
                             struct pawl_diag *diag);
/* Let those of one namespace finish what they have, and hand them nothing new; is_over: again. It
 * holds until they are started anew, or another node leads. Answer as above, of those meant. */
enum pawl_error pawl_worker_drain(struct pawl *pawl, const char *worker, bool is_over,
                                  struct pawl_answer **answer_out, struct pawl_diag *diag);

/* How long workflows are kept that have ended, by the rules of the handle's namespace; without any,
 * for ever. */
struct pawl_retention {
    size_t size;
    const char *definition; /* NULL: of all that have no rule of their own */
    uint64_t keep_s;        /* 0: for ever; else at least 10 seconds */
    bool is_removed;        /* there is to be no such rule any more */
    uint64_t keep_failed_s; /* a longer period for failed runs; 0: none; UINT64_MAX: forever */
};

/* Answer of both: namespace; rules, each with definition (null: all others) and keepSeconds (null:
 * for ever); inForce: also what had ended before the last change is kept by them by now. A handle
 * without a namespace is told the rules of all: namespace is null, and each rule has its own.
 * A rule with a period for failed runs also has keepFailedSeconds (null: forever). */
enum pawl_error pawl_retention_set(struct pawl *pawl, const struct pawl_retention *rule,
                                   struct pawl_answer **answer_out, struct pawl_diag *diag);
enum pawl_error pawl_retention(struct pawl *pawl, struct pawl_answer **answer_out,
                               struct pawl_diag *diag);

enum pawl_batch_act {
    PAWL_BATCH_BEGIN = 1,
    PAWL_BATCH_PAUSE, /* no workflow is asked until it is resumed */
    PAWL_BATCH_RESUME,
    PAWL_BATCH_STOP, /* for good; what has been done stays so */
};
struct pawl_batch {
    size_t size;
    enum pawl_batch_act act;
    const char *batch; /* pause, resume, stop: which one */
    /* begin: */
    const char *query;                /* of which workflows, as docs/guides/searching.md has it */
    enum pawl_act asks;               /* any but set, move, fork and give up */
    const struct pawl_publish *event; /* each is sent this instead, with asks 0; it names none */
    const char *version, *input_json, *map_json; /* migrate: as in struct pawl_control */
    uint32_t rate, rate_s;  /* at most so many workflows in so many seconds; 0: 100 in one */
    const char *reason;     /* for their histories, like the next */
    const char *by;         /* who asks */
    const char *request_id; /* a UUID, to try an earlier one again; NULL: drawn */
    /* Workflow IDs or run IDs, or else idempotency keys, of at most 1 MiB together. The batch
     * visits them in this order, each once. `query` is then optional, and narrows the list. */
    const char *const *ids, *const *keys;
    size_t id_count, key_count;
    const char *task, *output_json; /* skip, settle: as in struct pawl_control */
    enum pawl_effect effect;        /* settle: of the listed keys, or else of all matching steps */
    bool renew_compensations;       /* migrate: as in struct pawl_control */
};

/* Ask many workflows of the handle's namespace for one thing (docs/guides/repairing.md). The
 * cluster comes to one after the other, each once, whatever nodes fail; those that begin later do
 * not belong to it. Answer: the batch, as pawl_batches has it. */
enum pawl_error pawl_batch(struct pawl *pawl, const struct pawl_batch *batch,
                           struct pawl_answer **answer_out, struct pawl_diag *diag);
/* Tries a batch on a page of its workflows, and commits and dispatches nothing. `after` is `next`
 * of the previous page, or NULL. Answer: next (null on the last page), and results, each with
 * outcome (applied, skipped or rejected), detail, count and an example. */
enum pawl_error pawl_batch_evaluate(struct pawl *pawl, const struct pawl_batch *batch,
                                    const char *after, struct pawl_answer **answer_out,
                                    struct pawl_diag *diag);
/* The newest batches, or the one that is named. Answer: batches, each with batch, namespace, verb,
 * query, version, rate, by, reason; state (running, paused, stopped, done), begunAt, endedAt; done;
 * passed, how many were no longer as the query wants them, or end with the workflow that runs them,
 * and were left alone; refused, and refusals: reason, count and the first run; nextAt. Of one that
 * is named also left, how many it has not come to, and leftAreMore: there are more than that. */
enum pawl_error pawl_batches(struct pawl *pawl, const char *batch, struct pawl_answer **answer_out,
                             struct pawl_diag *diag);

struct pawl_list {
    size_t size;
    const char *definition; /* NULL: all */
    const char *status;     /* NULL: all */
    uint32_t limit;         /* 0: 50; at most 1000; a page may hold fewer though `next` says more */
    const void *after;      /* `next` of the page before */
    size_t after_bytes;
    uint32_t timeout_ms;
    const char *query; /* of workflows: which ones, as docs/guides/searching.md has it; NULL: all */
    /* pawl_list() adds tasks and errorMessage to each workflow. pawl_count() adds tasks: for each
     * task, how many of the runs in it are open and faulted. */
    bool has_details;
};

/* Workflows, the newest first, of the handle's namespace or of all. Answer: instances, each with
 * namespace, workflowId, run, definition, version, status, startedAt, endedAt and attributes as
 * above; next (null: there are no more); scans: nothing but looking through all of them answers
 * this query; note: what is probably wrong with it, if anything is.
 * list NULL: the first page of all. */
enum pawl_error pawl_list(struct pawl *pawl, const struct pawl_list *list,
                          struct pawl_answer **answer_out, struct pawl_diag *diag);
PAWL_MUST_USE enum pawl_error pawl_list_async(struct pawl *pawl, const struct pawl_list *list,
                                              pawl_answered answered, void *user,
                                              struct pawl_diag *diag);
/* How many there are. Answer: count, of those up to `next`, from where the next call goes on (null:
 * that was all); scans. One call looks at some 3,000, or at `limit`, up to 20,000. */
enum pawl_error pawl_count(struct pawl *pawl, const struct pawl_list *list,
                           struct pawl_answer **answer_out, struct pawl_diag *diag);
/* Definitions, by their names. Answer: definitions, each with namespace, name, version, deployedAt;
 * next. */
enum pawl_error pawl_definition_list(struct pawl *pawl, const struct pawl_list *list,
                                     struct pawl_answer **answer_out, struct pawl_diag *diag);
/* One definition; version NULL: the newest release. Answer: namespace, name, version, deployedAt;
 * definition, the parsed document; source, the text that first deployed this version, or null if an
 * earlier release deployed it. */
enum pawl_error pawl_definition_show(struct pawl *pawl, const char *name, const char *version,
                                     struct pawl_answer **answer_out, struct pawl_diag *diag);
/* Deletes one version of a definition. request_id: a UUID, to retry an earlier call; or NULL.
 * Answer: namespace, name, version; latest, the latest version now, or null; scheduled, true if
 * that version has a schedule. PAWL_E_CONFLICT: a stored run, a schedule or another definition
 * names the version. PAWL_E_NOT_FOUND. */
enum pawl_error pawl_definition_delete(struct pawl *pawl, const char *name, const char *version,
                                       const char *request_id, struct pawl_answer **answer_out,
                                       struct pawl_diag *diag);
/* Withdraws a version, so that starts without a version use the highest remaining release. The
 * arguments and the answer are those of a deletion. PAWL_E_CONFLICT: no release would remain. */
enum pawl_error pawl_definition_withdraw(struct pawl *pawl, const char *name, const char *version,
                                         const char *request_id, struct pawl_answer **answer_out,
                                         struct pawl_diag *diag);
/* Reverses a withdrawal. */
enum pawl_error pawl_definition_restore(struct pawl *pawl, const char *name, const char *version,
                                        const char *request_id, struct pawl_answer **answer_out,
                                        struct pawl_diag *diag);
/* Deploy a definition, YAML or JSON text. Answer: namespace, name, version, existing, warnings,
 * each with text, line and column. */
enum pawl_error pawl_deploy(struct pawl *pawl, const char *source, struct pawl_answer **answer_out,
                            struct pawl_diag *diag);
/* What one node knows of itself and its cluster; needs no leader. */
enum pawl_error pawl_status(struct pawl *pawl, struct pawl_answer **answer_out,
                            struct pawl_diag *diag);
/* What all nodes know, as far as the one that is asked can reach them. Answer: statuses, each as
 * pawl_status has it, its own first. A node without a cluster, or of an earlier release, answers as
 * to pawl_status. */
enum pawl_error pawl_cluster_status(struct pawl *pawl, struct pawl_answer **answer_out,
                                    struct pawl_diag *diag);
/* The next piece of a backup of the cluster. Answer: data, which belongs behind what came before it
 * in the file; place, to be given for the next piece; isOver, true when the file is whole; index.
 * place NULL: the first piece. A backup may go on after any pause or failure; PAWL_E_NOT_FOUND: not
 * this one any more, begin it again. */
enum pawl_error pawl_backup(struct pawl *pawl, const void *place, size_t place_bytes,
                            struct pawl_answer **answer_out, struct pawl_diag *diag);

/* Who belongs to the cluster. Each of these may be asked again, and is harmless then. */

/* Make a new cluster of the one node that is asked; it has none yet. Others join it, until voters
 * (1, 3, 5, 7 or 9; 0: 3) of them decide; before that no work is taken. Answer: cluster, node,
 * name, peerAddress, existing. */
enum pawl_error pawl_init(struct pawl *pawl, uint32_t voters, struct pawl_answer **answer_out,
                          struct pawl_diag *diag);
/* Let the one node that is asked, and has no cluster yet, join that of a token. Answer as above. */
enum pawl_error pawl_join(struct pawl *pawl, const char *token, struct pawl_answer **answer_out,
                          struct pawl_diag *diag);

struct pawl_members {
    size_t size;
    const char *const *remove; /* names of members that are to leave */
    size_t remove_count;
    uint32_t voters; /* that the cluster is to have from now on; 0: as many as before */
    /* The name of a learner that must never vote, or of a standby that may vote again. Each must be
 * the only change in its call. */
    const char *standby, *end_standby;
};
/* Answer: votersWanted, members. PAWL_E_CONFLICT: it would cost the quorum, or more safety than is
 * given up on purpose; the detail says what to do first. */
enum pawl_error pawl_change_members(struct pawl *pawl, const struct pawl_members *members,
                                    struct pawl_answer **answer_out, struct pawl_diag *diag);
/* Hand the leadership to the member with this name or id, or, NULL, to the one that has most of the
 * log. Answer, of the new leader: leader, node, term. PAWL_E_CONFLICT: it cannot take over; the
 * detail says why, and nothing has changed. Again is harmless. */
enum pawl_error pawl_transfer(struct pawl *pawl, const char *node, struct pawl_answer **answer_out,
                              struct pawl_diag *diag);
/* Lets requests and background work run again that are blocked because they crashed a node. If the
 * defect remains, they crash a node again. Answer: unblocked, their number. */
enum pawl_error pawl_unblock(struct pawl *pawl, struct pawl_answer **answer_out,
                             struct pawl_diag *diag);
/* Let the node that is asked, whose id this is, lead no more while another one can, until that is
 * over or the node is restarted. Answer, when another one leads: name, node, drained.
 * PAWL_E_CONFLICT: it is drained, and leads on until another one can take over. */
enum pawl_error pawl_drain(struct pawl *pawl, uint64_t node, bool is_over,
                           struct pawl_answer **answer_out, struct pawl_diag *diag);

/* Let the node that is asked, whose id this is, write its store anew while it works, so that the
 * file gets shorter. Answer, at once: name, node, storeBytes, storeUsedBytes; the node's status
 * says when it is over. PAWL_E_CONFLICT: it cannot now; the detail says why. Again is harmless. */
enum pawl_error pawl_compact(struct pawl *pawl, uint64_t node, struct pawl_answer **answer_out,
                             struct pawl_diag *diag);

/* Who may do what */

enum pawl_credential_kind {
    PAWL_CREDENTIAL_PERSON = 1,
    PAWL_CREDENTIAL_SERVICE,
    PAWL_CREDENTIAL_WORKER,
    PAWL_CREDENTIAL_TOKEN, /* lets nodes join; its right is "join" */
};

struct pawl_credential {
    size_t size;
    const char *name;               /* no other credential has it */
    enum pawl_credential_kind kind; /* 0: service */
    const unsigned char *key;       /* 32 bytes, the open half of a new X25519 key; the
                                               secret one belongs into a connection's line */
    const char *can;                /* "start,read,serve:payment.*" */
    uint64_t life_ms;               /* 0: it is valid until it is deleted */
    const char *const *nodes;       /* token: names of the nodes that it lets in, again and
                                               again; none: the first that comes, and no other */
    size_t node_count;
    const char *request_id; /* a UUID, to try an earlier one again; NULL: drawn */
    const char *groups;     /* "finance,legal", for human tasks; needs the permission `work` */
};

/* Let whoever holds the other half of a key do something. Answer: name; expiresAt, or null.
 * PAWL_E_EXISTS: the name or the key is taken. */
enum pawl_error pawl_credential_create(struct pawl *pawl, const struct pawl_credential *credential,
                                       struct pawl_answer **answer_out, struct pawl_diag *diag);

enum { PAWL_SUBJECT_BYTES = 32 };

struct pawl_issued_credential {
    size_t size;
    const char *name;               /* matches the caller's permission `issue` */
    enum pawl_credential_kind kind; /* 0: service */
    const unsigned char *subject;   /* PAWL_SUBJECT_BYTES: a digest of the identity */
    const unsigned char *key;       /* 32 bytes: a public X25519 key */
    const char *can;                /* "shop/work,shop/start"; the caller has all of them */
    const char *const *groups;      /* each matches one of the caller's groups */
    size_t group_count;
    uint64_t life_ms; /* at most 30 days; an earlier call's expiry is never shortened */
    /* 32 bytes, or NULL: another public key of the subject. It gets `can` and `groups`, and `key`
     * keeps its own. Ignored below cluster version 12; otherwise the answer has `scoped`. */
    const unsigned char *scoped_key;
};

/* Creates an expiring credential, or extends the subject's credential and replaces its permissions
 * and groups (docs/operating/access.md). Repeating the call is harmless. Answer: expiresAt, and
 * name, which remains the first one until the credential expires. From cluster version 12, an empty
 * `can` disables `key` until it is issued again.
 * PAWL_E_FORBIDDEN: the caller cannot grant the name, a permission or a group. PAWL_E_CONFLICT: the
 * name or the subject is blocked. PAWL_E_EXISTS: another subject or issuer has the name or key. */
enum pawl_error pawl_credential_issue(struct pawl *pawl,
                                      const struct pawl_issued_credential *credential,
                                      struct pawl_answer **answer_out, struct pawl_diag *diag);
/* Allows a name to be issued again after pawl_credential_delete blocked it. PAWL_E_NOT_FOUND. */
enum pawl_error pawl_credential_unblock(struct pawl *pawl, const char *name, const char *request_id,
                                        struct pawl_answer **answer_out, struct pawl_diag *diag);
/* It opens nothing any more once this is answered, on no node. PAWL_E_NOT_FOUND. */
enum pawl_error pawl_credential_delete(struct pawl *pawl, const char *name, const char *request_id,
                                       struct pawl_answer **answer_out, struct pawl_diag *diag);
/* Answer: credentials, each with name, kind, key (as much as tells it from others), can (its
 * rights), createdBy, createdAt, expiresAt, nodes and used; and next. With the status "issued",
 * lists issued credentials and blocked names instead, by name; `query` is then their prefix. */
enum pawl_error pawl_credential_list(struct pawl *pawl, const struct pawl_list *list,
                                     struct pawl_answer **answer_out, struct pawl_diag *diag);
/* What this handle's own is, in the same way. */
enum pawl_error pawl_whoami(struct pawl *pawl, struct pawl_answer **answer_out,
                            struct pawl_diag *diag);
PAWL_MUST_USE enum pawl_error pawl_whoami_async(struct pawl *pawl, uint32_t timeout_ms,
                                                pawl_answered answered, void *user,
                                                struct pawl_diag *diag);
/* Administrative acts, the newest first: acts, each with number, at, by, key, act and detail; and
 * next. */
enum pawl_error pawl_audit(struct pawl *pawl, const struct pawl_list *list,
                           struct pawl_answer **answer_out, struct pawl_diag *diag);

/* Human tasks (docs/guides/human-tasks.md). These calls need the permission `work`. */

struct pawl_human_task_list {
    size_t size;
    const char *workflow_id; /* NULL: of all workflows */
    uint32_t limit;          /* 0: 50; at most 1000 */
    const char *after;       /* `next` of the previous page */
};
/* Lists the open tasks of which the caller is a candidate, by due time: in the handle's namespace,
 * or in all in which the caller may work. `list` may be NULL. Answer: tasks[], each with id,
 * namespace, title, openedAt, and dueAt and claimedBy if set; next. */
enum pawl_error pawl_human_task_list(struct pawl *pawl, const struct pawl_human_task_list *list,
                                     struct pawl_answer **answer_out, struct pawl_diag *diag);
/* Answer: as in the list, and show and form. */
enum pawl_error pawl_human_task_show(struct pawl *pawl, const char *id,
                                     struct pawl_answer **answer_out, struct pawl_diag *diag);

enum pawl_human_task_action {
    PAWL_HUMAN_TASK_CLAIM = 1,
    PAWL_HUMAN_TASK_RELEASE,
    PAWL_HUMAN_TASK_COMPLETE,
};
struct pawl_human_task_change {
    size_t size;
    const char *id;
    enum pawl_human_task_action action;
    const char *data_json;  /* complete: the filled form; NULL: null */
    const char *request_id; /* a UUID, to repeat an earlier call; NULL: generated */
};
/* Answer: id, state, actor. PAWL_E_INVALID: the data does not fit the form. PAWL_E_CONFLICT:
 * another user has claimed or completed the task. PAWL_E_FORBIDDEN: `except` names the caller. */
enum pawl_error pawl_human_task_change(struct pawl *pawl,
                                       const struct pawl_human_task_change *change,
                                       struct pawl_answer **answer_out, struct pawl_diag *diag);

/* The human tasks of all candidates. These calls need the permission `control`. */

struct pawl_open_task_list {
    size_t size;
    const char *workflow_id; /* NULL: of all workflows */
    const char *user;        /* only the tasks that name, or are claimed by, this user; or NULL */
    const char *after;       /* `next` of the previous page */
    uint32_t limit;          /* 0: 50; at most 1000 */
};
/* Answer: as of pawl_human_task_list; each task also has workflowId, users, groups and excluded. */
enum pawl_error pawl_open_task_list(struct pawl *pawl, const struct pawl_open_task_list *list,
                                    struct pawl_answer **answer_out, struct pawl_diag *diag);

struct pawl_open_task_change {
    size_t size;
    const char *id;
    const char *const *users, *const *groups; /* reassign: the new candidates */
    size_t user_count, group_count;
    const char *from;       /* reassign: the user whom they replace; NULL: all candidates */
    const char *reason;     /* for the history and the audit log; may be NULL */
    const char *request_id; /* a UUID, to repeat an earlier call; NULL: generated */
};
/* Ends the claim of any user. Answer: id, state, actor. */
enum pawl_error pawl_open_task_release(struct pawl *pawl,
                                       const struct pawl_open_task_change *change,
                                       struct pawl_answer **answer_out, struct pawl_diag *diag);
/* Answer: the same. PAWL_E_CONFLICT: `except` names a new user, or `from` is no candidate. */
enum pawl_error pawl_open_task_reassign(struct pawl *pawl,
                                        const struct pawl_open_task_change *change,
                                        struct pawl_answer **answer_out, struct pawl_diag *diag);

/* Requests: runs that a person starts from a form. These calls need the permission `request`. The
 * lists use only `limit` and `after`, and without a namespace cover all that are permitted. */

/* Answer: forms[], each with namespace, definition, title, and summary if set; next. */
enum pawl_error pawl_request_form_list(struct pawl *pawl, const struct pawl_list *list,
                                       struct pawl_answer **answer_out, struct pawl_diag *diag);
/* Answer: as in the list, and form, a JSON Schema. */
enum pawl_error pawl_request_form_show(struct pawl *pawl, const char *definition,
                                       struct pawl_answer **answer_out, struct pawl_diag *diag);

struct pawl_request_submit {
    size_t size;
    const char *definition;
    const char *input_json; /* the filled form; NULL: {} */
    const char *request_id; /* a UUID, to repeat an earlier call; NULL: generated */
};
/* Answer: id, namespace. PAWL_E_INVALID: the input does not fit the form. */
enum pawl_error pawl_request_submit(struct pawl *pawl, const struct pawl_request_submit *submit,
                                    struct pawl_answer **answer_out, struct pawl_diag *diag);
/* Lists the caller's requests, newest first. Answer: requests[], each with id, namespace,
 * definition, title, status, submittedAt, and finishedAt and outcome if set; next. */
enum pawl_error pawl_request_list(struct pawl *pawl, const struct pawl_list *list,
                                  struct pawl_answer **answer_out, struct pawl_diag *diag);
/* Answer: as in the list. */
enum pawl_error pawl_request_show(struct pawl *pawl, const char *id,
                                  struct pawl_answer **answer_out, struct pawl_diag *diag);

/* Working */

struct pawl_worker_options {
    size_t size;
    uint32_t concurrency; /* steps at once, detached ones included; 0: 16; at most 4096 */
    uint32_t threads;     /* that run handlers; 0: one for each step at once, at most 16 */
    bool is_inline;       /* handlers run on the library's thread and never block; no threads */
};

enum pawl_task_state {
    PAWL_TASK_DONE,     /* completed or failed in the handler; else it fails */
    PAWL_TASK_DETACHED, /* will be completed or failed later, by any thread */
};

typedef enum pawl_task_state (*pawl_handler)(struct pawl_task *task, void *user);
/* A report was answered: PAWL_OK, it counts; PAWL_E_STALE, the step had ended or was handed out
 * again; PAWL_E_QUOTA_PAYLOAD, the step has failed in its place; or another error of the list. On
 * the library's thread. */
typedef void (*pawl_acknowledged)(const struct pawl_task *task, enum pawl_error error, void *user);

/* The task was withdrawn: its time is up, its run went on without it, or this worker stops. What it
 * reports is STALE, and it takes one of the worker's steps at once until it ends: end it soon. On
 * the library's thread, once; not for a task that has not begun, which is given back. */
typedef void (*pawl_withdrawn)(struct pawl_task *task, void *user);

/* The cluster gives this worker nothing, now or any more: PAWL_E_UNAUTHENTICATED, its
 * credential was deleted or is over; PAWL_E_FORBIDDEN, one of its step types is not for it.
 * Its tasks are withdrawn first, and given to others. On the library's thread. */
typedef void (*pawl_refused)(enum pawl_error error, const char *detail, void *user);

/* One worker for each handle. PAWL_E_EXISTS: it has one. */
PAWL_MUST_USE enum pawl_error pawl_worker_new(struct pawl *pawl,
                                              const struct pawl_worker_options *options,
                                              struct pawl_worker **worker_out,
                                              struct pawl_diag *diag);
/* Before the start: serve a step type, at most 64. PAWL_E_EXISTS: it has a handler. */
PAWL_MUST_USE enum pawl_error pawl_worker_handle(struct pawl_worker *worker, const char *type,
                                                 pawl_handler handler, void *user,
                                                 struct pawl_diag *diag);
/* Before the start. */
void pawl_worker_on_acknowledged(struct pawl_worker *worker, pawl_acknowledged acknowledged,
                                 void *user);
void pawl_worker_on_withdrawn(struct pawl_worker *worker, pawl_withdrawn withdrawn, void *user);
void pawl_worker_on_refused(struct pawl_worker *worker, pawl_refused refused, void *user);
PAWL_MUST_USE enum pawl_error pawl_worker_start(struct pawl_worker *worker, struct pawl_diag *diag);
/* Take nothing new, give back what has not begun, wait until everything that runs is reported and
 * acknowledged, detached tasks included, and take leave of the cluster. PAWL_E_TIMEOUT: something
 * still runs. It is handed over as by pawl_task_hand_over, its task counts as withdrawn, and what
 * it reports will be STALE. Not in a handler. timeout_ms 0: no limit. */
enum pawl_error pawl_worker_stop(struct pawl_worker *worker, uint32_t timeout_ms);
/* Stops at once if need be, and waits for handlers that run. Detached tasks stay valid until they
 * are completed. Not in a handler. NULL is nothing. */
void pawl_worker_free(struct pawl_worker *worker);

/* The fence of a hand-out: give it to the resource that the step changes, so that it can refuse
 * older ones. It rises in (term, index, ordinal). */
struct pawl_fence {
    uint32_t partition;
    uint64_t term;
    uint64_t index;
    uint32_t ordinal;
};

/* Views that live as long as the task. */
const char *pawl_task_type(const struct pawl_task *task);
const char *pawl_task_namespace(const struct pawl_task *task);
const char *pawl_task_workflow_id(const struct pawl_task *task);
const char *pawl_task_run(const struct pawl_task *task); /* a UUID */
uint32_t pawl_task_step(const struct pawl_task *task);
uint32_t pawl_task_attempt(const struct pawl_task *task); /* from 1 */
struct pawl_fence pawl_task_fence(const struct pawl_task *task);
const char *pawl_task_fence_text(const struct pawl_task *task); /* "partition-term-index-ordinal" */
/* The same over all attempts of the step. */
const char *pawl_task_idempotency_key(const struct pawl_task *task);
/* The W3C trace context of this attempt. The trace id is the run id. */
const char *pawl_task_traceparent(const struct pawl_task *task);
/* Milliseconds since 1970 UTC, cluster clock; 0: none. */
uint64_t pawl_task_deadline_ms(const struct pawl_task *task);
/* The cluster goes on without it (see pawl_withdrawn). For handlers that take long: look now and
 * then, and return. From any thread. */
bool pawl_task_is_withdrawn(const struct pawl_task *task);
/* The arguments. NULL: no memory. One thread at a time. */
const char *pawl_task_input_json(struct pawl_task *task);
const void *pawl_task_input_msgpack(const struct pawl_task *task, size_t *size_out);

/* Sets the progress value, or appends a line to the log, that pawl_why shows while the step runs.
 * Neither blocks; any thread may call them until the task has ended. The last 8 KiB of the log are
 * kept. PAWL_E_INVALID: the value is not JSON. PAWL_E_LIMIT: it exceeds 1 KiB. PAWL_E_QUOTA: the
 * leader had no room for the worker's previous update; this one is sent all the same. */
enum pawl_error pawl_task_progress_json(struct pawl_task *task, const char *value,
                                        struct pawl_diag *diag);
enum pawl_error pawl_task_log(struct pawl_task *task, const char *text, struct pawl_diag *diag);
/* Saves a checkpoint for the step's next attempt. Blocks until it is committed, at most for the
 * handle's timeout, so it is not allowed in a callback or an inline handler (PAWL_E_INVALID).
 * PAWL_E_LIMIT: it exceeds 16 KiB. PAWL_E_STALE: the worker has lost the step. PAWL_E_VERSION: not
 * all nodes run release 0.3.0 or later. */
enum pawl_error pawl_task_save_json(struct pawl_task *task, const char *value,
                                    struct pawl_diag *diag);
/* Returns the checkpoint with which this attempt started, or NULL if there is none. */
const char *pawl_task_checkpoint_json(const struct pawl_task *task);

/* End a task, from any thread, once. After success the task must not be used any more, but by its
 * handler until that returns. PAWL_E_INVALID: the output is not JSON or msgpack; PAWL_E_LIMIT: it
 * is too large; the task is still open then, and fails for that reason when its handler returns
 * PAWL_TASK_DONE. PAWL_E_CONFLICT: it has ended already. PAWL_E_CLOSED: the handle is closed; the
 * task is gone. */
enum pawl_error pawl_task_complete_json(struct pawl_task *task, const char *output,
                                        struct pawl_diag *diag);
enum pawl_error pawl_task_complete_msgpack(struct pawl_task *task, const void *output, size_t size,
                                           struct pawl_diag *diag);
/* A failed step is tried again as the retry policy of its workflow says, unless is_final. Texts may
 * hold anything: what is not UTF-8 is replaced, and what is too long is cut and marked so. type,
 * status and is_final: as in struct pawl_problem. */
enum pawl_error pawl_task_fail(struct pawl_task *task, const char *type, uint32_t status,
                               const char *detail, bool is_final);
/* It cannot be finished here, because this program stops: another worker begins it anew, with the
 * same idempotency key, and no attempt is spent. One that may run at most once fails with the error
 * outcome-unknown instead. */
enum pawl_error pawl_task_hand_over(struct pawl_task *task);

/* What went wrong, in full: the members of a problem object (RFC 9457), and what shall follow. */
struct pawl_problem {
    size_t size;
    const char *type;        /* a URI, or the last segment of a standard one ("communication");
                                NULL: "runtime" */
    const char *title;       /* a few words; NULL: the type's own */
    const char *detail;      /* what happened this time; NULL: none */
    uint32_t status;         /* HTTP-like; 0: the type's own */
    uint32_t retry_after_ms; /* the next attempt comes no sooner; 0: as the policy says */
    bool is_final;           /* no other attempt, whatever the policy says */
    unsigned : 32;           /* padding in older programs */
    /* Clusters below version 13 ignore these two. */
    enum pawl_effect effect;
    bool is_retryable; /* another attempt can help, whatever the status; is_final overrides it */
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

/* Remote workers. These calls relay the requests of a worker that has no connection of its own, as
 * pawl gateway does; docs/reference/http-workers.md states the rules that such a worker follows.
 * The leader finds its session by the handle's credential and namespace and by the worker ID, a
 * UUID, so any handle can relay any request. Below cluster version 8, they return PAWL_E_VERSION
 * or PAWL_E_UNSUPPORTED. */
struct pawl_remote_poll {
    size_t size;
    const char *worker_id;
    uint64_t sequence; /* higher than that of any earlier poll */
    const char *const *types;
    size_t type_count;
    const struct pawl_fence *held; /* received, and not yet acknowledged as reported */
    size_t held_count;
    uint32_t slots;   /* total concurrency; 0: the worker takes no new steps */
    uint32_t wait_ms; /* capped at half the lease; the handle's timeout applies after it */
    const char *program, *version, *host; /* for operators; each may be NULL */
    uint32_t pid;
};
/* Renews the lease and waits for steps. Answer: steps[], revoked[], leaseMs. PAWL_E_STALE: the
 * leader has seen this or a newer poll. PAWL_E_CONFLICT: the worker has left. */
enum pawl_error pawl_remote_poll(struct pawl *pawl, const struct pawl_remote_poll *poll,
                                 struct pawl_answer **answer_out, struct pawl_diag *diag);

enum pawl_step_outcome {
    PAWL_STEP_COMPLETED = 1,
    PAWL_STEP_FAILED = 2,
    PAWL_STEP_RETURNED = 3,    /* it has not started, and will not */
    PAWL_STEP_HANDED_OVER = 4, /* as by pawl_task_hand_over */
    PAWL_STEP_DETACHED = 5,    /* as by pawl_task_detach */
};
struct pawl_remote_report {
    size_t size; /* the same in all elements of an array */
    const char *run;
    uint32_t step;
    enum pawl_step_outcome outcome;
    struct pawl_fence fence;
    const void *output_msgpack;         /* COMPLETED; the step fails if this cannot be stored */
    size_t output_bytes;                /* 0: null */
    const struct pawl_problem *problem; /* FAILED; may be NULL */
};
/* Sends up to 256 reports, and is safe to repeat. Answer: results[] in the same order, each with
 * fence, code, detail and retryable. */
enum pawl_error pawl_remote_report(struct pawl *pawl, const char *worker_id,
                                   const struct pawl_remote_report *reports, size_t count,
                                   struct pawl_answer **answer_out, struct pawl_diag *diag);

struct pawl_remote_checkpoint {
    size_t size;
    const char *worker_id;
    const char *run;
    uint32_t step;
    struct pawl_fence fence;
    uint64_t sequence; /* from 1, higher with each checkpoint of the assignment */
    const void *value_msgpack;
    size_t value_bytes;
};
/* Saves a checkpoint as pawl_task_save_json does, and is safe to repeat. */
enum pawl_error pawl_remote_save(struct pawl *pawl, const struct pawl_remote_checkpoint *checkpoint,
                                 struct pawl_answer **answer_out, struct pawl_diag *diag);

struct pawl_remote_progress {
    size_t size; /* the same in all elements of an array */
    struct pawl_fence fence;
    const void *progress_msgpack;
    size_t progress_bytes; /* 0: none */
    const char *log;       /* UTF-8, of which the last 8 KiB are sent; NULL: none */
};
/* Replaces the progress values and logs of up to 64 steps. */
enum pawl_error pawl_remote_progress(struct pawl *pawl, const char *worker_id,
                                     const struct pawl_remote_progress *steps, size_t count,
                                     struct pawl_answer **answer_out, struct pawl_diag *diag);

/* Ends the session without spending an attempt. `started` lists the steps that may have started and
 * whose reports are not acknowledged: they are handed over, and all others are returned. */
enum pawl_error pawl_remote_leave(struct pawl *pawl, const char *worker_id, uint64_t sequence,
                                  const struct pawl_fence *started, size_t started_count,
                                  struct pawl_answer **answer_out, struct pawl_diag *diag);

#ifdef __cplusplus
}
#endif

#endif
