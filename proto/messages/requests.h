/* Every request that a client sends to a node, once. A place that must know of a new one and does
 * not fails to compile.
 *
 * X(WAY, NAME, number, schema of its body, ID, VERB)
 * 1. A number is never used again or given another meaning.
 * 2. WAY: how a node takes it; one list each.
 * 3. ID: drawn by the client and kept when it asks again, so that it takes effect once. TIMED
 *    rises with time; RANDOM serves where order is of no use; NONE: asking again is harmless.
 * 4. VERB: the right that it needs (rights.h). NONE: to be known is enough.
 */
#ifndef PAWL_PROTO_REQUESTS_H
#define PAWL_PROTO_REQUESTS_H

#include "proto/messages/rights.h"

/* The leader decides them: an entry of the log. */
#define REQUESTS_DECIDED(X)                                                                        \
    X(DECIDED, START, 1, &schema_start, TIMED, START)        /* {run, workflowId, existing} */     \
    X(DECIDED, REPORT, 2, &schema_report, RANDOM, SERVE)     /* {} */                              \
    X(DECIDED, SAVE, 120, &schema_save, RANDOM, SERVE)       /* {} */                              \
    X(DECIDED, TURNS, 240, &schema_turns, RANDOM, SERVE)     /* {count, turns[]} */                \
    X(DECIDED, DEPLOY, 3, &schema_deploy, TIMED, DEPLOY)     /* {namespace, name, version, ..} */  \
    X(DECIDED, CONTROL, 20, &schema_control, TIMED, CONTROL) /* {run, workflowId, status, ..} */   \
    X(DECIDED, UNDEPLOY, 34, &schema_definition, TIMED, DEPLOY)  /* {name, version, latest, ..} */ \
    X(DECIDED, WITHDRAW, 231, &schema_definition, TIMED, DEPLOY) /* likewise */                    \
    X(DECIDED, RESTORE, 232, &schema_definition, TIMED, DEPLOY)  /* likewise */                    \
    X(DECIDED, RECEIPT, 35, &schema_receipt, TIMED, CONTROL)     /* the stored answer, or null */  \
    X(DECIDED, CREDENTIAL, 21, &schema_credential, TIMED, ADMIN) /* {name, expiresAt} */           \
    X(DECIDED, REVOKE, 22, &schema_revoke, TIMED, ADMIN)         /* {name} */                      \
    X(DECIDED, ISSUE, 180, &schema_credential, RANDOM, ISSUE)    /* {name, expiresAt} */           \
    X(DECIDED, NAME_UNBLOCK, 181, &schema_revoke, TIMED, ADMIN)  /* {name} */                      \
    X(DECIDED, RETENTION_SET, 30, &schema_retention, TIMED,                                        \
      CONTROL)                                                   /* {namespace, rules[], ..} */    \
    X(DECIDED, PUBLISH, 52, &schema_publish, TIMED, SIGNAL)      /* {id, source, known, ..} */     \
    X(DECIDED, SIGNAL, 140, &schema_publish, TIMED, SIGNAL)      /* PUBLISH with start or reply */ \
    X(DECIDED, SCHEDULE, 60, &schema_schedule, TIMED, CONTROL)   /* the schedule */                \
    X(DECIDED, LIMIT, 62, &schema_limit_act, TIMED, CONTROL)     /* what limits the type */        \
    X(DECIDED, BATCH, 70, &schema_batch, TIMED, CONTROL)         /* the batch */                   \
    X(DECIDED, FINISH, 160, &schema_finish, TIMED, SERVE)        /* {run, workflowId, ..} */       \
    X(DECIDED, TASK, 161, &schema_task_act, TIMED, WORK)         /* {id, ..} */                    \
    X(DECIDED, CALLBACK, 200, &schema_finish, TIMED, CALLBACK)   /* FINISH by a token */           \
    X(DECIDED, QUOTA, 80, &schema_quota, TIMED, ADMIN)           /* the quota */                   \
    X(DECIDED, SUBMIT, 210, &schema_start, TIMED, REQUEST)       /* {id, namespace} */             \
    X(DECIDED, OPEN_TASK, 211, &schema_task_act, TIMED, CONTROL) /* TASK, by an operator */        \
    /* A requester completes a task of a request, or withdraws the request. */                     \
    X(DECIDED, REQUESTER_ACT, 215, &schema_task_act, TIMED, REQUEST)                               \
    /* For pawl serve. The first answers with {version, value}, the second like CREDENTIAL. */     \
    X(DECIDED, SERVE_RECORD, 170, &schema_serve, RANDOM, ADMIN)                                    \
    X(DECIDED, CREDENTIAL_EXTEND, 171, &schema_credential, RANDOM, ADMIN)                          \
    /* 173 was the requirement of safe defaults, up to 0.8.0. */                                   \
    /* For connectors. It answers with {version, ageMs, value}. */                                 \
    X(DECIDED, LOGIN_RECORD, 172, &schema_serve, RANDOM, SERVE)                                    \
    /* For gateways: ends a browser session of the caller's credential. */                         \
    X(DECIDED, LOG_OUT, 182, &schema_revoke, RANDOM, NONE)                                         \
    /* RETENTION_SET with `keep_failed_s`, a field that an older node would skip. */               \
    X(DECIDED, RETENTION_SET_FAILED, 207, &schema_retention, TIMED, CONTROL)                       \
    /* RETENTION_SET with `change`, likewise. */                                                   \
    X(DECIDED, RETENTION_SUSPEND, 209, &schema_retention, TIMED, CONTROL)                          \
    /* CONTROL with `renews_compensations`, likewise. */                                           \
    X(DECIDED, CONTROL_RENEW, 230, &schema_control, TIMED, CONTROL)                                \
    /* SIGNAL with `on_reuse`, likewise. */                                                        \
    X(DECIDED, SIGNAL_REUSE, 142, &schema_publish, TIMED, SIGNAL)                                  \
    /* START with `start_at_us`, likewise. */                                                      \
    X(DECIDED, START_AT, 237, &schema_start, TIMED, START)                                         \
    /* CONTROL with `required_level`, which covers all later options. */                           \
    X(DECIDED, CONTROL_VERSIONED, 234, &schema_control, TIMED, CONTROL)                            \
    /* Needs start, serve, signal, control or callback. It answers with {next}. */                 \
    X(DECIDED, CHUNK_PUT, 150, &schema_chunk_put, NONE, NONE)                                      \
    /* The same with a `visit`. An older node rejects these, but would skip the field. */          \
    X(DECIDED, CONTROL_AT, 100, &schema_control, TIMED, CONTROL)                                   \
    X(DECIDED, PUBLISH_AT, 101, &schema_publish, TIMED, SIGNAL)

/* The leader answers them, as of an index of the log. */
#define REQUESTS_READ(X)                                                                           \
    X(READ, SHOW, 4, &schema_target, NONE, READ)          /* the instance */                       \
    X(READ, LIST, 5, &schema_list, NONE, READ)            /* {instances[], next} */                \
    X(READ, HISTORY, 6, &schema_target, NONE, READ)       /* {events[], previous}, newest first */ \
    X(READ, RESULT, 7, &schema_target, NONE, READ)        /* when the instance has ended */        \
    X(READ, AWAIT, 27, &schema_target, NONE, READ)        /* {run, status, output, ..} */          \
    X(READ, REPLY, 141, &schema_target, NONE, SIGNAL)     /* {run, replied, reply} */              \
    X(READ, STATE, 143, &schema_target, NONE, READ)       /* {run, fresh, state, ..} */            \
    X(READ, FOLLOW, 128, &schema_target, NONE, READ)      /* {first, events[], finished} */        \
    X(READ, DEFINITION_LIST, 8, &schema_list, NONE, READ) /* {definitions[]} */                    \
    X(READ, DEFINITION_SHOW, 9, &schema_definition, NONE, READ) /* the definition */               \
    X(READ, BACKUP, 16, &schema_backup, NONE, ADMIN)            /* {data, place, isOver, index} */ \
    X(READ, CREDENTIAL_LIST, 23, &schema_list, NONE, ADMIN)     /* {credentials[], next} */        \
    X(READ, AUDIT, 24, &schema_list, NONE, ADMIN)               /* {acts[], next}, newest first */ \
    X(READ, WHOAMI, 25, NULL, NONE, NONE)                       /* who asks, as a credential */    \
    X(READ, RETENTION, 31, &schema_retention, NONE, READ)   /* {namespace, rules[], inForce} */    \
    X(READ, SCHEDULE_LIST, 61, &schema_list, NONE, READ)    /* {schedules[], areMore} */           \
    X(READ, LIMIT_LIST, 63, &schema_list, NONE, READ)       /* {limits[], areMore} */              \
    X(READ, BATCHES, 71, &schema_batch, NONE, READ)         /* {batches[]}, newest first */        \
    X(READ, EVALUATE, 233, &schema_batch, NONE, CONTROL)    /* a batch: {results[], next} */       \
    X(READ, TASKS, 162, &schema_tasks, NONE, WORK)          /* {tasks[], next}, or one task */     \
    X(READ, OPEN_TASKS, 212, &schema_tasks, NONE, CONTROL)  /* TASKS of all candidates */          \
    X(READ, TASK_SEARCH, 216, &schema_tasks, NONE, WORK)    /* TASKS by words, or decided ones */  \
    X(READ, FORMS, 213, &schema_tasks, NONE, REQUEST)       /* {forms[], next}, or one */          \
    X(READ, SUBMISSIONS, 214, &schema_tasks, NONE, REQUEST) /* {requests[], next}, or one */       \
    X(READ, QUOTAS, 81, &schema_list, NONE, READ)           /* {quotas[], areMore} */              \
    X(READ, WHY, 40, &schema_target, NONE, READ)            /* {says, waits[], ..} */              \
    X(READ, WORKERS, 41, &schema_workers, NONE, READ)       /* {workers[]} */                      \
    X(READ, INCIDENTS, 43, &schema_incidents, NONE, READ)   /* {incidents[], next} */              \
    X(READ, WORKER_DRAIN, 42, &schema_workers, NONE,                                               \
      CONTROL)                                  /* the same, of those that it meant */             \
    X(READ, FIND, 45, &schema_list, NONE, READ) /* {instances[], next, ..} or {count, next, ..} */ \
    X(READ, CHUNK_GET, 151, &schema_chunk_get, NONE, READ) /* {size, handle, data} */              \
    /* The same for the worker that holds a fence of the run. */                                   \
    X(READ, STEP_CHUNK_GET, 152, &schema_chunk_get, NONE, SERVE)                                   \
    X(READ, ORPHANS, 127, &schema_list, NONE, READ) /* {orphans[], truncated} */                   \
    X(READ, STEPS, 46, &schema_list, NONE, READ)    /* {steps[], areMore}: a line for each type */ \
    X(READ, EVENTS, 50, &schema_events, NONE, READ) /* {events[], next, ..}, oldest first */

/* Any node takes them, without an attachment; INIT and JOIN one that has no cluster, DRAIN and
 * COMPACT the one that they name. */
#define REQUESTS_OF_NODE(X)                                                                        \
    X(OF_NODE, STATUS, 10, &schema_status, NONE, NONE) /* the node, or {statuses[]} of all */      \
    X(OF_NODE, INIT, 11, &schema_init, TIMED, LOCAL)   /* {cluster, members[]} */                  \
    X(OF_NODE, JOIN, 12, &schema_join_at, NONE, LOCAL) /* {cluster, node, existing} */             \
    X(OF_NODE, DRAIN, 18, &schema_drain, NONE, ADMIN)  /* {node, name, drained} */                 \
    X(OF_NODE, COMPACT, 32, &schema_compact, NONE,                                                 \
      ADMIN) /* {node, name, storeBytes, storeUsedBytes} */

/* The leader takes them: who belongs to the cluster, and who leads it. */
#define REQUESTS_OF_CLUSTER(X)                                                                     \
    X(OF_CLUSTER, MEMBERS, 13, &schema_members, TIMED, ADMIN)  /* {members[], votersWanted} */     \
    X(OF_CLUSTER, TRANSFER, 17, &schema_transfer, NONE, ADMIN) /* {leader, node, term} */          \
    X(OF_CLUSTER, UNBLOCK, 33, NULL, NONE, ADMIN)              /* {unblocked} */

/* The leader handles them for a remote worker's session, whichever connection carries them. */
#define REQUESTS_REMOTE(X)                                                                         \
    X(REMOTE, POLL, 90, &schema_poll, NONE, SERVE)          /* {steps[], revoked[], leaseMs} */    \
    X(REMOTE, REPORTS, 91, &schema_reports, NONE, SERVE)    /* {results[]} */                      \
    X(REMOTE, PROGRESS, 121, &schema_progress, NONE, SERVE) /* {next[]}; also of other workers */  \
    X(REMOTE, LEAVE, 92, &schema_leave, NONE, SERVE)        /* {} */

#define REQUESTS(X)                                                                                \
    REQUESTS_DECIDED(X)                                                                            \
    REQUESTS_READ(X) REQUESTS_OF_NODE(X) REQUESTS_OF_CLUSTER(X) REQUESTS_REMOTE(X)

#define REQUEST_KIND(way, name, number, schema, id, verb) REQUEST_##name = (number),
enum request_kind { REQUESTS(REQUEST_KIND) };

/* For a switch over all kinds: a list with which it has nothing to do. */
#define REQUEST_CASE(way, name, number, schema, id, verb) case REQUEST_##name:

struct request_rule {
    enum request_way {
        WAY_NONE,
        WAY_DECIDED,
        WAY_READ,
        WAY_OF_NODE,
        WAY_OF_CLUSTER,
        WAY_REMOTE
    } way;
    enum request_id { ID_NONE, ID_TIMED, ID_RANDOM } id;
    uint8_t verb;                /* enum verb */
    const struct schema *schema; /* NULL: it has no body */
};

/* Returns whether the request waits on a run for `wait_ms`, and without one answers immediately. */
static inline bool request_awaits(enum request_kind kind)
{
    return kind == REQUEST_AWAIT || kind == REQUEST_REPLY || kind == REQUEST_STATE ||
           kind == REQUEST_FOLLOW;
}

/* Returns whether a node may keep such a request until something happens. These requests count
 * against CONNECTION_WAITS_MAX, and FRAME_CANCEL ends them. */
static inline bool request_may_wait(enum request_kind kind)
{
    return kind == REQUEST_RESULT || request_awaits(kind) || kind == REQUEST_EVENTS ||
           kind == REQUEST_POLL;
}

/* Of any number from the wire; where there is no such request, its way is WAY_NONE. */
const struct request_rule *request_rule(uint8_t kind);

#endif
