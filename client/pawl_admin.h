/* libpawl: inspecting and repairing workflows, and administering a cluster. The conventions of
 * pawl_client.h apply. */
#ifndef PAWL_ADMIN_H
#define PAWL_ADMIN_H

#include "client/pawl_client.h"

#ifdef __cplusplus
extern "C" {
#endif

/* ---- Inspecting a workflow ---- */

/* Returns the current state of a workflow, or PAWL_E_NOT_FOUND.
 *
 * Answer: the schema Workflow of the HTTP API. */
enum pawl_error pawl_show(struct pawl *pawl, const struct pawl_target *target,
                          struct pawl_answer **answer_out, struct pawl_diag *diag);
PAWL_MUST_USE enum pawl_error pawl_show_async(struct pawl *pawl, const struct pawl_target *target,
                                              pawl_answered answered, void *user,
                                              struct pawl_diag *diag);
/* Explains what a workflow is waiting for.
 *
 * Answer: the schema Explanation of the HTTP API. */
enum pawl_error pawl_why(struct pawl *pawl, const struct pawl_target *target,
                         struct pawl_answer **answer_out, struct pawl_diag *diag);
PAWL_MUST_USE enum pawl_error pawl_why_async(struct pawl *pawl, const struct pawl_target *target,
                                             pawl_answered answered, void *user,
                                             struct pawl_diag *diag);
/* Returns one page of a workflow's history, starting with the newest page. To read another page,
 * pass the run and a cursor in struct pawl_target: `previous` as `before`, or `next` as `after`.
 * With both, the answer has the events between them.
 *
 * Answer: the schema History of the HTTP API. */
enum pawl_error pawl_history(struct pawl *pawl, const struct pawl_target *target,
                             struct pawl_answer **answer_out, struct pawl_diag *diag);
PAWL_MUST_USE enum pawl_error pawl_history_async(struct pawl *pawl,
                                                 const struct pawl_target *target,
                                                 pawl_answered answered, void *user,
                                                 struct pawl_diag *diag);

/* ---- Cancelling and repairing ---- */

enum pawl_act {
    PAWL_ACT_CANCEL = 1, /* compensate the completed steps, then finish */
    PAWL_ACT_TERMINATE,  /* finish immediately, without compensation */
    PAWL_ACT_PAUSE,      /* start no task or step; running steps continue */
    PAWL_ACT_RESUME,
    PAWL_ACT_RETRY,        /* retry now: after an incident, a failure or a backoff */
    PAWL_ACT_SKIP,         /* continue without the current step, wait or compensation */
    PAWL_ACT_DELETE,       /* delete a finished run */
    PAWL_ACT_SET,          /* change the variables or the input, also of a failed run */
    PAWL_ACT_MOVE,         /* continue at another task, with input_json */
    PAWL_ACT_MIGRATE,      /* continue under another version of the definition */
    PAWL_ACT_FORK,         /* start a new workflow from a step of this one */
    PAWL_ACT_GIVE_UP = 20, /* fail a paused try with its error, and otherwise fail the run */
    PAWL_ACT_DELETE_WITH_CHILDREN, /* delete, also its finished descendants in its namespace */
    PAWL_ACT_SETTLE = 29,          /* state whether a step has taken effect */
};

struct pawl_control {
    size_t size;
    enum pawl_act act;
    const char *workflow_id, *run; /* as in struct pawl_target */
    /* A name or a path. retry, skip, set: NULL for all or the only one. move: the target, in an
     * enclosing list. fork: the first step of the new run, or its number. */
    const char *task;
    const char *output_json; /* skip: the task's output instead; NULL: null */
    const char *reason;      /* for the history; may be NULL */
    const char *by;          /* the operator, for the history; may be NULL */
    const char *request_id;  /* a UUID, to repeat an earlier call; NULL: generated */
    bool is_dry_run;         /* return the answer, but change nothing */
    uint32_t timeout_ms;     /* 0: the handle's */
    uint32_t incident;       /* retry, skip, give up: only this incident; 0: any */
    /* set: an object is merged into the current one, key by key, and any other value replaces
     * it. NULL: unchanged. */
    const char *variables_json; /* $context in expressions */
    /* set: the arguments of a step that no worker has, or the input of a task that is waiting or
     * starting. move, fork: the input of the target task; NULL: the current data. migrate: the
     * same, if the target version needs an input that the run no longer has. */
    const char *input_json;
    const char *version; /* migrate, fork: the target, such as 1.1.0; NULL: the same */
    /* migrate, fork: the tasks that have another name or path in the target version, such as
     * {"pay": "/do/2/charge"}. NULL: none. */
    const char *map_json;
    /* delete: `next` of the newest history page. The deletion is rejected if the history has
     * grown since. NULL: no check. */
    const char *seen;
    const char *new_id; /* fork: the new workflow id; NULL: the same, if it is free */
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
    /* Any options as a JSON object, with the names of the HTTP API, such as {"newKey": true}. They
     * replace the members above. An unknown name is PAWL_E_INVALID. May be NULL. */
    const char *options_json;
};

/* Cancels, pauses, repairs or deletes a workflow. A failed run can be retried, skipped or
 * cancelled, and then has no result until it finishes again. Requesting a state that the run
 * already has is harmless. A pause does not reach children, and does not stop deadlines. Returns
 * PAWL_E_CONFLICT if the operation is not possible now; the detail gives the cause and a remedy.
 *
 * A cancel that comes too late for the run of a function ends the workflow at its next
 * continuation. Its answer has `kept`.
 *
 * A fork leaves the original unchanged, and answers for the new run. Every call with a new
 * request id creates another fork. It returns PAWL_E_EXISTS if the new workflow id has an open
 * run.
 *
 * Answer: the schema ControlResult of the HTTP API, or for a fork the schema ForkResult. */
enum pawl_error pawl_control(struct pawl *pawl, const struct pawl_control *control,
                             struct pawl_answer **answer_out, struct pawl_diag *diag);
PAWL_MUST_USE enum pawl_error pawl_control_async(struct pawl *pawl,
                                                 const struct pawl_control *control,
                                                 pawl_answered answered, void *user,
                                                 struct pawl_diag *diag);

/* ---- Event feed and incidents ---- */

struct pawl_events {
    size_t size;
    const char *after;      /* `next` of a page, "now" or a log index; NULL: the start */
    const char *types;      /* "step-failed,workflow-faulted"; NULL: all */
    const char *definition; /* NULL: all */
    bool waits;             /* wait up to 20 seconds if there is no event yet */
    uint32_t timeout_ms;    /* 0: the handle's */
    /* Replaces values by valueOmitted, except those of operations and attribute changes. */
    bool omit_payloads;
};

/* Returns a page of the history events of all workflows, in log order: of the handle's
 * namespace, or of all if it has none. Store `next` after processing the page, and pass it as
 * `after` at any later time. The id of an event is unique, and also serves as `after` of struct
 * pawl_target.
 *
 * Answer: the schema FeedPage of the HTTP API. */
enum pawl_error pawl_events(struct pawl *pawl, const struct pawl_events *events,
                            struct pawl_answer **answer_out, struct pawl_diag *diag);
PAWL_MUST_USE enum pawl_error pawl_events_async(struct pawl *pawl, const struct pawl_events *events,
                                                pawl_answered answered, void *user,
                                                struct pawl_diag *diag);

struct pawl_incidents {
    size_t size;
    const char *cause;   /* list the incidents of this cause; NULL: list the causes */
    uint32_t limit;      /* 0: 50; at most 1000 */
    const char *after;   /* `next` of the previous page */
    uint32_t timeout_ms; /* 0: the handle's */
};

/* Lists the open incidents or their causes: of the handle's namespace, or of all if it has none.
 * Incidents of one kind at one task of a definition have the same cause. pawl_control resolves
 * an incident.
 *
 * Answer: the schema IncidentList of the HTTP API, or without `cause` the schema
 * IncidentCauseList. */
enum pawl_error pawl_incidents(struct pawl *pawl, const struct pawl_incidents *incidents,
                               struct pawl_answer **answer_out, struct pawl_diag *diag);

/* ---- Schedules ---- */

enum pawl_schedule_act {
    PAWL_SCHEDULE_PAUSE = 1, /* start no workflow until it is resumed */
    PAWL_SCHEDULE_RESUME,
    PAWL_SCHEDULE_TRIGGER,  /* start one additional workflow now */
    PAWL_SCHEDULE_BACKFILL, /* start the workflows of a past period */
    /* Like TRIGGER, but returns PAWL_E_CONFLICT while `overlap: skip` forbids another workflow. */
    PAWL_SCHEDULE_TRIGGER_RESPECT_OVERLAP,
    PAWL_SCHEDULE_BACKFILL_DRY_RUN, /* answers like BACKFILL, and starts nothing */
    PAWL_SCHEDULE_BACKFILL_STOP,    /* with a range: only if the backfill has that range */
    PAWL_SCHEDULE_SET,              /* create or change a schedule with a key; also needs `start` */
    PAWL_SCHEDULE_DELETE,           /* delete such a schedule */
};
struct pawl_schedule {
    size_t size;
    const char *definition; /* the name of the schedule: DEFINITION or DEFINITION:KEY */
    enum pawl_schedule_act act;
    uint64_t from_us, until_us; /* BACKFILL: microseconds since 1970; until_us is excluded */
    const char *request_id;     /* a UUID; NULL: generated */
    /* SET: an object with cron or everyMs, and optionally timeZone, overlap, catchUpMs, input. */
    const char *settings_json;
};

/* Sets, deletes, pauses, resumes, triggers or backfills a schedule. Returns PAWL_E_NOT_FOUND if
 * there is no such schedule or, for SET, if the definition has no release.
 *
 * Answer: the schedule, as from pawl_schedule_list. A trigger adds workflowId and run of the new
 * workflow, and overlappingRuns: the open runs that it overlaps despite `overlap: skip`. */
enum pawl_error pawl_schedule(struct pawl *pawl, const struct pawl_schedule *schedule,
                              struct pawl_answer **answer_out, struct pawl_diag *diag);

struct pawl_list;
/* Lists the schedules of the handle's namespace, or of all if it has none. The options are `after`,
 * `limit` (default: 1,000) and `definition`. That selects all schedules of a definition or, as
 * DEFINITION:KEY, a single one.
 *
 * Answer: the schema ScheduleList of the HTTP API. */
enum pawl_error pawl_schedule_list(struct pawl *pawl, const struct pawl_list *list,
                                   struct pawl_answer **answer_out, struct pawl_diag *diag);

/* ---- Limits and quotas ---- */

enum pawl_limit_act {
    PAWL_LIMIT_SET = 1, /* replace all limits of the type */
    PAWL_LIMIT_REMOVE,  /* remove the limits that were set; a pause remains */
    PAWL_LIMIT_PAUSE,   /* dispatch no step; running steps continue */
    PAWL_LIMIT_RESUME,
};
struct pawl_limit {
    size_t size;
    const char *type; /* of the steps */
    enum pawl_limit_act act;
    const char *limits_json; /* SET: {"running": 20, ..}; docs/guides/rate-limits.md */
    const char *key;         /* PAUSE, RESUME: only steps of this key; NULL: all */
    const char *request_id;  /* a UUID; NULL: generated */
};

/* Sets, removes, pauses or resumes the limits of a step type in the handle's namespace. A
 * removal returns PAWL_E_NOT_FOUND if the type has no limits, and PAWL_E_CONFLICT if it has only
 * a pause or those that a definition declares.
 *
 * Answer: the schema Limit of the HTTP API. */
enum pawl_error pawl_limit(struct pawl *pawl, const struct pawl_limit *limit,
                           struct pawl_answer **answer_out, struct pawl_diag *diag);
/* Lists the limits of the handle's namespace, or of all if it has none. With `type`, it returns
 * that type alone with its keys, starting after the key `after`, or PAWL_E_NOT_FOUND. Both may
 * be NULL.
 *
 * Answer: the schema LimitList of the HTTP API. */
enum pawl_error pawl_limits(struct pawl *pawl, const char *type, const char *after,
                            struct pawl_answer **answer_out, struct pawl_diag *diag);

struct pawl_quota {
    size_t size;
    const char *quota_json; /* {"open": 1000, ...}; NULL: remove the quota */
    const char *request_id; /* a UUID; NULL: generated */
};

/* Sets or removes the quota of the handle's namespace, with the permission `admin`. The answer
 * is the quota, as from pawl_quotas. Returns PAWL_E_NOT_FOUND if there is no quota to remove.
 *
 * A call that exceeds a quota returns PAWL_E_QUOTA or PAWL_E_QUOTA_PAYLOAD immediately, and the
 * library does not retry it. Its answer has the schema ExceededQuota. */
enum pawl_error pawl_quota(struct pawl *pawl, const struct pawl_quota *quota,
                           struct pawl_answer **answer_out, struct pawl_diag *diag);
/* Returns the quota and the usage of a namespace. NULL selects the handle's namespace, or all if
 * it has none.
 *
 * Answer: the schema QuotaList of the HTTP API. */
enum pawl_error pawl_quotas(struct pawl *pawl, const char *namespace_name,
                            struct pawl_answer **answer_out, struct pawl_diag *diag);

/* ---- Queues and connected workers ---- */

/* Counts the waiting steps of each type: in the handle's namespace, or in all if it has none.
 *
 * Answer: the schema QueueList of the HTTP API. */
enum pawl_error pawl_steps(struct pawl *pawl, struct pawl_answer **answer_out,
                           struct pawl_diag *diag);

/* Lists the versions of functions that no worker serves, although they have open runs or active
 * schedules: in the handle's namespace, or in all if it has none.
 *
 * Answer: the schema OrphanList of the HTTP API. */
enum pawl_error pawl_orphans(struct pawl *pawl, struct pawl_answer **answer_out,
                             struct pawl_diag *diag);

/* Lists the workers of the handle's namespace, or of all if it has none. Unless `worker` is
 * NULL, it selects workers by id, program, host or host:pid, and the call returns
 * PAWL_E_NOT_FOUND if none matches.
 *
 * Answer: the schema WorkerList of the HTTP API. */
enum pawl_error pawl_workers(struct pawl *pawl, const char *worker, struct pawl_answer **answer_out,
                             struct pawl_diag *diag);
/* Drains the selected workers of one namespace, or resumes them if `is_over` is set. A drained
 * worker finishes its steps and receives no new ones, until it restarts or the leader changes.
 * The answer lists these workers, as from pawl_workers. */
enum pawl_error pawl_worker_drain(struct pawl *pawl, const char *worker, bool is_over,
                                  struct pawl_answer **answer_out, struct pawl_diag *diag);

/* ---- Retention ---- */

/* A rule for how long the handle's namespace keeps finished runs. Without a rule, they are kept
 * forever. */
struct pawl_retention {
    size_t size;
    const char *definition; /* NULL: all definitions without a rule of their own */
    uint64_t keep_s;        /* at least 10; 0: forever */
    bool is_removed;        /* remove the rule */
    uint64_t keep_failed_s; /* a longer period for failed runs; 0: unchanged; UINT64_MAX: forever */
};

/* The first function sets or removes a rule, and both return the rules: of the handle's
 * namespace, or of all if it has none.
 *
 * Answer: the schema Retention of the HTTP API. */
enum pawl_error pawl_retention_set(struct pawl *pawl, const struct pawl_retention *rule,
                                   struct pawl_answer **answer_out, struct pawl_diag *diag);
enum pawl_error pawl_retention(struct pawl *pawl, struct pawl_answer **answer_out,
                               struct pawl_diag *diag);

/* ---- Batches ---- */

enum pawl_batch_act {
    PAWL_BATCH_BEGIN = 1,
    PAWL_BATCH_PAUSE, /* visit no workflow until it is resumed */
    PAWL_BATCH_RESUME,
    PAWL_BATCH_STOP, /* stop permanently; completed operations remain */
};
struct pawl_batch {
    size_t size;
    enum pawl_batch_act act;
    const char *batch; /* pause, resume, stop: the id of the batch */
    /* The remaining members are for PAWL_BATCH_BEGIN. */
    const char *query;                           /* selects the workflows */
    enum pawl_act asks;                          /* any but set, move, fork and give up */
    const struct pawl_publish *event;            /* with asks 0: a signal, without a target */
    const char *version, *input_json, *map_json; /* migrate: as in struct pawl_control */
    uint32_t rate, rate_s;  /* at most rate workflows in rate_s seconds; 0: 100 in 1 */
    const char *reason;     /* for the histories; may be NULL */
    const char *by;         /* the operator, for the history; may be NULL */
    const char *request_id; /* a UUID, to repeat an earlier call; NULL: generated */
    /* Workflow IDs or run IDs, or else idempotency keys, of at most 1 MiB together. The batch
     * visits them in this order, each once. `query` is then optional, and narrows the list. */
    const char *const *ids, *const *keys;
    size_t id_count, key_count;
    const char *task, *output_json; /* skip, settle: as in struct pawl_control */
    enum pawl_effect effect;        /* settle: of the listed keys, or else of all matching steps */
    bool renew_compensations;       /* migrate: as in struct pawl_control */
    const char *options_json;       /* of the operation, as in struct pawl_control */
};

/* Starts, pauses, resumes or stops a batch, which applies one operation to many workflows of the
 * handle's namespace. The cluster visits each workflow once, even if nodes fail. Workflows that
 * start later are not included. The answer is the batch, as from pawl_batches. */
enum pawl_error pawl_batch(struct pawl *pawl, const struct pawl_batch *batch,
                           struct pawl_answer **answer_out, struct pawl_diag *diag);
/* Tries a batch on a page of its workflows, and commits and dispatches nothing. `after` is `next`
 * of the previous page, or NULL. Answer: next (null on the last page), and results, each with
 * outcome (applied, skipped or rejected), detail, count and an example. */
enum pawl_error pawl_batch_evaluate(struct pawl *pawl, const struct pawl_batch *batch,
                                    const char *after, struct pawl_answer **answer_out,
                                    struct pawl_diag *diag);
/* Lists the newest batches, or returns the one with the id `batch`.
 *
 * Answer: the schema BatchList of the HTTP API. */
enum pawl_error pawl_batches(struct pawl *pawl, const char *batch, struct pawl_answer **answer_out,
                             struct pawl_diag *diag);

/* ---- Lists and definitions ---- */

struct pawl_list {
    size_t size;
    const char *definition; /* NULL: all */
    const char *status;     /* NULL: all */
    uint32_t limit;         /* 0: 50; at most 1000; any page may have fewer */
    const void *after;      /* `next` of the previous page */
    size_t after_bytes;
    uint32_t timeout_ms;
    const char *query; /* selects the workflows; NULL: all */
    /* pawl_list() adds tasks and errorMessage to each workflow. pawl_count() adds tasks: for each
     * task, how many of the runs in it are open and faulted. */
    bool has_details;
};

/* Lists workflows, newest first: of the handle's namespace, or of all if it has none. `list` may
 * be NULL. Continue until `next` is null, even after an empty page.
 *
 * Answer: the schema WorkflowList of the HTTP API. */
enum pawl_error pawl_list(struct pawl *pawl, const struct pawl_list *list,
                          struct pawl_answer **answer_out, struct pawl_diag *diag);
PAWL_MUST_USE enum pawl_error pawl_list_async(struct pawl *pawl, const struct pawl_list *list,
                                              pawl_answered answered, void *user,
                                              struct pawl_diag *diag);
/* Counts the matching workflows among the next 3,000 or so, or the next `limit`, up to 20,000.
 * Continue until `next` is null, and add the counts. Answer: count, next, fullScan. */
enum pawl_error pawl_count(struct pawl *pawl, const struct pawl_list *list,
                           struct pawl_answer **answer_out, struct pawl_diag *diag);
/* Lists the definitions by name. Answer: definitions, each with namespace, name, version and
 * deployedAt; next. */
enum pawl_error pawl_definition_list(struct pawl *pawl, const struct pawl_list *list,
                                     struct pawl_answer **answer_out, struct pawl_diag *diag);
/* Returns a definition. A `version` of NULL selects the latest release. Answer: namespace, name,
 * version, deployedAt; definition, the parsed document; source, the text that first deployed
 * this version, or null if an earlier release deployed it. */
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
/* Deploys a definition in YAML or JSON. Answer: namespace, name, version, existing, and
 * warnings, each with message, line and column. */
enum pawl_error pawl_deploy(struct pawl *pawl, const char *source, struct pawl_answer **answer_out,
                            struct pawl_diag *diag);

/* ---- Status and backups ---- */

/* Returns one node's view of itself and its cluster. It needs no leader. Answer: the schema
 * NodeStatus. */
enum pawl_error pawl_status(struct pawl *pawl, struct pawl_answer **answer_out,
                            struct pawl_diag *diag);
/* Returns the status of all nodes that the contacted node can reach. Answer: statuses, each as
 * from pawl_status, starting with that node. A node without a cluster answers as to pawl_status. */
enum pawl_error pawl_cluster_status(struct pawl *pawl, struct pawl_answer **answer_out,
                                    struct pawl_diag *diag);
/* Returns the next chunk of a backup, or the first one if `place` is NULL. A backup can continue
 * after a pause or a failure. If it returns PAWL_E_NOT_FOUND, start it again. Answer: data, to
 * append to the file; place, the cursor of the next chunk; isOver, true when the file is
 * complete; index. */
enum pawl_error pawl_backup(struct pawl *pawl, const void *place, size_t place_bytes,
                            struct pawl_answer **answer_out, struct pawl_diag *diag);

/* ---- Cluster membership ---- */

/* These calls are safe to repeat. */

/* Creates a cluster on the contacted node, which must have none. The cluster accepts work once
 * enough nodes have joined for `voters`: 1, 3, 5, 7 or 9, or 0 for 3. Answer: clusterId, nodeId,
 * name, peerAddress, existing. */
enum pawl_error pawl_init(struct pawl *pawl, uint32_t voters, struct pawl_answer **answer_out,
                          struct pawl_diag *diag);
/* Makes the contacted node, which must have no cluster, join the cluster of a token. The answer
 * is as from pawl_init. */
enum pawl_error pawl_join(struct pawl *pawl, const char *token, struct pawl_answer **answer_out,
                          struct pawl_diag *diag);

struct pawl_members {
    size_t size;
    const char *const *remove; /* the names of the members to remove */
    size_t remove_count;
    uint32_t voters; /* the new number of voters; 0: unchanged */
    /* The name of a learner that must never vote, or of a standby that may vote again. Each must
     * be the only change in its call. */
    const char *standby, *end_standby;
};
/* Removes members, or changes the number of voters or a standby. Returns PAWL_E_CONFLICT if the
 * change would lose the quorum or more fault tolerance than it asks for; the detail gives the
 * remedy.
 *
 * Answer: the schema Membership of the HTTP API. */
enum pawl_error pawl_change_members(struct pawl *pawl, const struct pawl_members *members,
                                    struct pawl_answer **answer_out, struct pawl_diag *diag);
/* Transfers the leadership to the member with this name or id, or with NULL to the most
 * up-to-date one. Returns PAWL_E_CONFLICT, and changes nothing, if that member cannot lead.
 * Answer: leader, nodeId and term of the new leader. */
enum pawl_error pawl_transfer(struct pawl *pawl, const char *node, struct pawl_answer **answer_out,
                              struct pawl_diag *diag);
/* Unblocks the requests and the background work that were blocked because they crashed a node.
 * If the defect remains, they crash a node again. Answer: unblocked, their number. */
enum pawl_error pawl_unblock(struct pawl *pawl, struct pawl_answer **answer_out,
                             struct pawl_diag *diag);
/* Drains the contacted node, whose id is `node`, so that it leads only if no other node can. The
 * drain lasts until a call with `is_over`, or a restart. Returns PAWL_E_CONFLICT if the node is
 * drained but no other node can take over yet. Answer: name, nodeId, drained. */
enum pawl_error pawl_drain(struct pawl *pawl, uint64_t node, bool is_over,
                           struct pawl_answer **answer_out, struct pawl_diag *diag);

/* Starts to defragment the store of the contacted node, whose id is `node`, while the node
 * works. Its status shows when that has finished. Returns PAWL_E_CONFLICT if it cannot start
 * now. Answer: name, nodeId, storeBytes, storeUsedBytes. */
enum pawl_error pawl_compact(struct pawl *pawl, uint64_t node, struct pawl_answer **answer_out,
                             struct pawl_diag *diag);

/* ---- Credentials ---- */

enum pawl_credential_kind {
    PAWL_CREDENTIAL_PERSON = 1,
    PAWL_CREDENTIAL_SERVICE,
    PAWL_CREDENTIAL_WORKER,
    PAWL_CREDENTIAL_TOKEN, /* a join token, with the permission "join" */
};

struct pawl_credential {
    size_t size;
    const char *name;               /* unique */
    enum pawl_credential_kind kind; /* 0: service */
    /* 32 bytes: a public X25519 key, whose private key is the secret of the connection string. */
    const unsigned char *key;
    const char *can;  /* "start,read,serve:payment.*" */
    uint64_t life_ms; /* 0: it is valid until it is deleted */
    /* token: the nodes that may join, repeatedly; none: only the first node that uses it. */
    const char *const *nodes;
    size_t node_count;
    const char *request_id; /* a UUID, to repeat an earlier call; NULL: generated */
    const char *groups;     /* "finance,legal", for human tasks; needs the permission `work` */
    const char *email;      /* the holder's address, for request forms; may be NULL */
};

/* Creates a credential for the holder of a private key. Returns PAWL_E_EXISTS if the name or the
 * key is in use. Answer: name; expiresAt, or null. */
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
     * keeps its own. The answer then has `scoped`. */
    const unsigned char *scoped_key;
    const char *email; /* for request forms; may be NULL */
    /* If `key` is derived from the subject, include this number, from 1. After a block, the call
     * fails with the reason credential-key-revoked, which has the next one. 0: it is not checked.
     */
    uint64_t generation;
};

/* Creates an expiring credential, or extends the subject's credential and replaces its permissions
 * and groups (docs/operating/access.md). Repeating the call is harmless. Answer: expiresAt, and
 * name, which remains the first one until the credential expires. An empty
 * `can` disables `key` until it is issued again.
 * PAWL_E_FORBIDDEN: the caller cannot grant the name, a permission or a group. PAWL_E_CONFLICT: the
 * name or the subject is blocked. PAWL_E_EXISTS: another subject or issuer has the name or key. */
enum pawl_error pawl_credential_issue(struct pawl *pawl,
                                      const struct pawl_issued_credential *credential,
                                      struct pawl_answer **answer_out, struct pawl_diag *diag);
/* Allows a name to be issued again after pawl_credential_delete blocked it. PAWL_E_NOT_FOUND. */
enum pawl_error pawl_credential_unblock(struct pawl *pawl, const char *name, const char *request_id,
                                        struct pawl_answer **answer_out, struct pawl_diag *diag);
/* Deletes a credential. Once the call has succeeded, no node accepts it. Returns
 * PAWL_E_NOT_FOUND for an unknown name. */
enum pawl_error pawl_credential_delete(struct pawl *pawl, const char *name, const char *request_id,
                                       struct pawl_answer **answer_out, struct pawl_diag *diag);
/* Lists the credentials. With the status "issued", it lists issued credentials and blocked names
 * instead, by name, and `query` is their prefix. Answer: the schema CredentialList. */
enum pawl_error pawl_credential_list(struct pawl *pawl, const struct pawl_list *list,
                                     struct pawl_answer **answer_out, struct pawl_diag *diag);
/* Returns the handle's own credential, as in that list. */
enum pawl_error pawl_whoami(struct pawl *pawl, struct pawl_answer **answer_out,
                            struct pawl_diag *diag);
PAWL_MUST_USE enum pawl_error pawl_whoami_async(struct pawl *pawl, uint32_t timeout_ms,
                                                pawl_answered answered, void *user,
                                                struct pawl_diag *diag);
/* Lists the audit records, newest first. Answer: the schema AuditRecordList. */
enum pawl_error pawl_audit(struct pawl *pawl, const struct pawl_list *list,
                           struct pawl_answer **answer_out, struct pawl_diag *diag);

/* ---- Human tasks ---- */

/* These calls need the permission `work`; see docs/guides/human-tasks.md. */

struct pawl_human_task_list {
    size_t size;
    const char *workflow_id; /* NULL: of all workflows */
    uint32_t limit;          /* 0: 50; at most 1000 */
    const char *after;       /* `next` of the previous page */
    const char *words;       /* only the tasks that show all of these words; may be NULL */
    bool is_decided;         /* instead the tasks that the caller has completed, newest first */
};
/* Lists the open tasks of which the caller is a candidate, by due time: in the handle's namespace,
 * or in all in which the caller may work. `list` may be NULL. Answer: tasks[], each with id,
 * namespace, title, openedAt, and dueAt, claimedBy, requestTitle, requestedBy and decision if set;
 * next. A page can be short or empty although it is not the last. */
enum pawl_error pawl_human_task_list(struct pawl *pawl, const struct pawl_human_task_list *list,
                                     struct pawl_answer **answer_out, struct pawl_diag *diag);
/* Answer: as in the list, and show, form and revision. */
enum pawl_error pawl_human_task_show(struct pawl *pawl, const char *id,
                                     struct pawl_answer **answer_out, struct pawl_diag *diag);
/* Shows a task that the caller has completed. Answer: as in the list, and request. */
enum pawl_error pawl_human_task_show_decided(struct pawl *pawl, const char *id,
                                             struct pawl_answer **answer_out,
                                             struct pawl_diag *diag);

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
    const char *revision;   /* complete: of the task as it was shown; NULL: any */
};
/* Answer: id, state, actor. PAWL_E_INVALID: the data does not fit the form. PAWL_E_CONFLICT:
 * another user has claimed or completed the task, or it has another revision. PAWL_E_FORBIDDEN:
 * `except` names the caller. */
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

/* ---- Requests ---- */

/* Requests are runs that a user starts from a form. These calls need the permission `request`. The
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
/* Lists the caller's requests that show the words in `query`, newest first. Answer: requests[] (id,
 * namespace, definition, title, status, submittedAt; finishedAt, outcome, stalled if set), next. */
enum pawl_error pawl_request_list(struct pawl *pawl, const struct pawl_list *list,
                                  struct pawl_answer **answer_out, struct pawl_diag *diag);
/* Answer: as in the list, and what the definition offers: fields, fieldSchemas, decisions[],
 * cancellable; tasks[], the open human tasks that name the caller, with their forms. */
enum pawl_error pawl_request_show(struct pawl *pawl, const char *id,
                                  struct pawl_answer **answer_out, struct pawl_diag *diag);

struct pawl_request_change {
    size_t size;
    const char *id;         /* of the task to complete, or of the request to withdraw */
    const char *data_json;  /* the filled form of a task; NULL: null */
    const char *request_id; /* a UUID, to repeat an earlier call; NULL: generated */
    const char *revision;   /* of the task as it was shown; NULL: any */
};
/* Completes a human task of the caller's request that names the caller. Answer: id, state, actor.
 * PAWL_E_INVALID: the data does not fit the form. */
enum pawl_error pawl_request_complete(struct pawl *pawl, const struct pawl_request_change *change,
                                      struct pawl_answer **answer_out, struct pawl_diag *diag);
/* Cancels the caller's request. Answer: id, namespace. PAWL_E_CONFLICT: its definition does not
 * offer that, or it has finished. */
enum pawl_error pawl_request_withdraw(struct pawl *pawl, const struct pawl_request_change *change,
                                      struct pawl_answer **answer_out, struct pawl_diag *diag);

/* ---- Remote workers ---- */

/* These calls relay the requests of a worker that has no connection of its own, as
 * pawl gateway does; docs/reference/http-workers.md states the rules that such a worker follows.
 * The leader finds its session by the handle's credential and namespace and by the worker ID, a
 * UUID, so any handle can relay any request. */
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
    const void *turn_msgpack; /* COMPLETED: the turn of a function that the report carries */
    size_t turn_bytes;        /* 0: none */
};
/* Sends up to 256 reports, and is safe to repeat. Answer: results[] in the same order, each with
 * fence, code, detail and retryable, and with turn if the report had one. */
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

struct pawl_remote_turns {
    size_t size;
    const char *worker_id;
    const char *run;
    uint32_t step;
    uint32_t after; /* the page starts after this turn */
    struct pawl_fence fence;
    uint64_t rules; /* the highest rules of functions that the worker knows; 0: rules 1 */
};
/* Reads recorded turns of the function whose step the worker holds. Answer: count, turns[].
 * PAWL_E_STALE: it does not hold the step. */
enum pawl_error pawl_remote_turns(struct pawl *pawl, const struct pawl_remote_turns *turns,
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

struct pawl_remote_stream {
    size_t size; /* the same in all elements of an array */
    struct pawl_fence fence;
    uint64_t oldest, first;     /* the numbers of the oldest kept chunk, and of the first here */
    const void *chunks_msgpack; /* an array */
    size_t chunks_bytes;
    bool is_last;
};
/* Sends chunks of up to 64 steps. Answer: next[]. */
enum pawl_error pawl_remote_stream(struct pawl *pawl, const char *worker_id,
                                   const struct pawl_remote_stream *streams, size_t count,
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
