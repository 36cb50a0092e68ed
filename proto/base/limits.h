/* Every limit has its name here. Passing one is an error with a name, never a crash. */
#ifndef PAWL_PROTO_LIMITS_H
#define PAWL_PROTO_LIMITS_H

#define BUFFER_BYTES_MAX      ((size_t)64 << 20)
#define ARENA_BYTES_MAX       ((size_t)64 << 20)
#define ARENA_CHUNK_BYTES_MAX ((size_t)1 << 20)
#define ARENA_KEPT_BYTES_MAX  ((size_t)1 << 20) /* the largest chunk that a reset keeps */

/* Values, texts and messages */
#define VALUE_BYTES_MAX        ((size_t)1 << 20)       /* one payload: input, output, context */
#define LARGE_VALUE_BYTES_MAX  ((size_t)64 << 20)      /* one whose largest members are in chunks */
#define CHUNK_PLAIN_BYTES      ((size_t)512 << 10)     /* of such a member, before compression */
#define UNCLAIMED_KEPT_MS      ((uint64_t)3600 * 1000) /* chunks that no run holds */
#define VALUE_DEPTH_MAX        64
#define VALUE_STACK_MAX        256 /* the deepest value any reader takes, whatever its own limit */
#define DENSE_VALUE_NODES      131072 /* no limit: a value with more is dense (handle.h) */
#define FAULT_TEXT_BYTES_MAX   8192   /* one text of an error */
#define TEXT_BYTES_MAX         ((size_t)16 << 20) /* one JSON or YAML document */
#define TEXT_ANCHORS_MAX       1024               /* of YAML, in one document */
#define TEXT_ANCHORED_MAX      ((size_t)8 << 20)  /* bytes of memory for what has one */
#define CONTROL_TEXT_BYTES_MAX 1024               /* a reason, the pointer of a task, a key */
#define QUERY_BYTES_MAX        4096               /* which runs are wanted */
#define NAME_BYTES_MAX         128                /* step types, node names */
#define WORKFLOW_ID_BYTES_MAX  255                /* NAME_BYTES_MAX below cluster version 17 */
#define FRAME_BYTES_MAX        ((size_t)8 << 20)  /* one frame, its header included */
#define MESSAGE_DEPTH_MAX      16
#define APPEND_ENTRIES_MAX     4096 /* log entries in one message between nodes */

/* Definitions */
#define DEFINITION_BYTES_MAX         ((size_t)256 << 10)
#define DEFINITION_COMPILED_MAX      ((size_t)24 << 20) /* bytes of memory that one takes */
#define DEFINITION_LIGHT_BYTES       ((size_t)4 << 10)  /* more is compiled beside the loop */
#define DEFINITION_TASKS_MAX         1024
#define DEFINITION_NODES_MAX         65536
#define DEFINITION_DEPTH_MAX         224 /* a level of tasks takes up to five */
#define BRANCHES_MAX                 256 /* that run side by side */
#define FUNCTION_ARGUMENTS_MAX       256 /* of a function under use.functions, for each call */
#define TASK_DEPTH_MAX               32
#define CHILD_DEPTH_MAX              32                  /* runs that wait for each other */
#define QUEUED_RUNS_MAX              1024                /* that wait for one workflow ID */
#define CHILD_LINKS_QUICK            32                  /* that begin each other, at once */
#define CHILD_LINK_US                ((uint64_t)1000000) /* from one to the next behind those */
#define DEFINITIONS_CACHED_BYTES_MAX ((size_t)256 << 20) /* compiled ones that an engine keeps */
#define COMPENSATIONS_MAX            10000               /* that one run keeps ready */
#define UNDOS_PENDING_MAX            1024                /* the same below cluster version 17 */

/* Expressions: counts, so that they mean the same on every machine */
#define EXPRESSION_BYTES_MAX  ((size_t)16 << 10)
#define EXPRESSION_FUEL       60000 /* units of work; one is at most about 50 ns */
#define EXPRESSION_ARENA_MAX  ((size_t)8 << 20)
#define EXPRESSION_DEPTH_MAX  256
#define EXPRESSION_OUTPUT_MAX VALUE_BYTES_MAX
#define REGEX_BYTES_MAX       ((size_t)16 << 10) /* of a regular expression */
#define REGEX_DEPTH_MAX       256

/* What passes EXPRESSION_FUEL or EXPRESSION_ARENA_MAX is heavy, and computed beside the loop */
#define HEAVY_FUEL         5000000
#define HEAVY_ARENA_MAX    ((size_t)64 << 20)
#define DENSE_FUEL_MAX     (8 * HEAVY_FUEL) /* both limits grow for dense operands, up to these */
#define DENSE_ARENA_MAX    (4 * HEAVY_ARENA_MAX)
#define HEAVIES_MAX        512                /* of one decision */
#define HEAVIES_FUEL       (8 * HEAVY_FUEL)   /* once they have spent this, no further one begins */
#define HEAVIES_BYTES_MAX  ((size_t)48 << 20) /* of what they read and give */
#define HEAVY_SHARED_BYTES ((size_t)64 << 10) /* a value so large counts once, whoever reads it */

/* Engine */
#define DECIDE_FUEL         100000  /* a decide that has spent this stops before the next task */
#define PAST_FUEL           1000000 /* of what a run relives of another one's past, all at once */
#define MOVE_FUEL           240000  /* of all expressions with which a task begins, or ends */
#define INSTANCE_BYTES_MAX  ((size_t)8 << 20)
#define DECISION_WRITES_MAX 4096
#define DECISION_BYTES_MAX  ((size_t)4 << 20)
#define ENTRY_BYTES_MAX                                                                            \
    (FRAME_BYTES_MAX - ((size_t)64 << 10)) /* of one decision: a frame takes it */
#define HANDOUTS_MAX          128          /* steps handed out by one decision */
#define STEP_LEASE_LOSSES_MAX 10           /* a step whose lease is lost this often fails */
#define COMPENSATION_ATTEMPTS 10           /* of one undo, when its definition names no retry */
#define REQUEST_HORIZON_MS    ((uint64_t)24 * 3600 * 1000)

/* What a handler reports while it runs; values count as compact JSON */
#define CHECKPOINT_BYTES_MAX 16384
#define CHECKPOINTS_MAX      BRANCHES_MAX /* of one run */
#define PROGRESS_BYTES_MAX   1024
#define PROGRESS_DEPTH_MAX   32
#define PROGRESS_STEPS_MAX   64   /* in one request */
#define STEP_LOG_BYTES_MAX   8192 /* the end of the log that is kept */
#define FOLLOW_ID_BYTES_MAX  2048 /* of an event for a reader that follows a workflow */

/* Events */
#define PUBLISH_BYTES_MAX     ((size_t)256 << 10) /* one event, with its attributes */
#define EVENT_TYPE_BYTES_MAX  256
#define EVENT_KEPT_MS         ((uint64_t)3600 * 1000) /* unless its publisher says otherwise */
#define EVENT_KEPT_MS_MAX     ((uint64_t)7 * 24 * 3600 * 1000)
#define EVENT_ID_KEPT_MS      ((uint64_t)3600 * 1000) /* longer than the event */
#define EVENTS_KEPT_BYTES_MAX ((uint64_t)1 << 30)     /* in a namespace */
#define EVENT_FILTERS_MAX     32                      /* of one task */
#define QUESTIONS_MAX         128   /* distinct ones that listeners ask of events of one type */
#define QUESTION_FUEL         2000  /* of an answer once DECIDE_FUEL is spent; more is heavy */
#define LISTENERS_MAX         256   /* topics at which one run listens */
#define SIGNALS_MAX           10000 /* that one run has not consumed */
#define ARRIVALS_MAX          256   /* of those, in its header */
#define STARTING_BYTES_MAX    ((size_t)1 << 20) /* of those that are signals with start */

/* Sessions and connections */
#define WORKER_TEXT_BYTES_MAX    (NAME_BYTES_MAX + 16) /* host:pid */
#define SESSION_TYPES_MAX        64
#define REMOTE_TYPES_MAX         1024 /* of a worker that polls */
#define TYPES_SERVED_MAX         4096 /* distinct step types of all sessions that a leader knows */
#define SESSION_CREDIT_MAX       4096
#define SESSION_HELD_MAX         8192  /* with what was reported, and is not answered yet */
#define SESSION_LEASE_MS         10000 /* by default a session silent this long loses its leases */
#define SESSION_LEASE_MS_MIN     5000 /* of the setting worker-lease; a client may assume no more */
#define SESSION_HEARTBEAT_MS     2000
#define RECONNECT_BACKOFF_MS_MAX 500
#define CONNECTIONS_MAX          4096
#define CLIENT_CONNECTIONS_MAX   (CONNECTIONS_MAX - 256) /* the others are left to the peers */
#define HELLO_MS_MAX             5000 /* a client's connection that says nothing is closed */
#define CONNECTION_OUTPUT_MAX    ((size_t)16 << 20)
#define CONNECTION_REQUESTS_MAX  1024   /* unanswered requests of one connection */
#define CONNECTION_WAITS_MAX     16384  /* in addition, those that wait: request_may_wait */
#define READS_WAITING_MAX        16384  /* reads that wait for a round or a snapshot */
#define RESULTS_WAITING_MAX      262144 /* RESULTs that wait for the end of a run */
#define MEMBERS_MAX              9
#define SOCKET_PATH_BYTES_MAX    107 /* the system's own: sun_path, with its end */

/* Credentials */
#define CREDENTIALS_MAX    1024   /* every node keeps them in memory */
#define ISSUED_MAX         100000 /* issued credentials, in addition */
#define ISSUED_LIFE_MS_MAX (30ull * 24 * 3600 * 1000)
#define AUDIT_ROWS_MAX     10000 /* administrative acts on record, the newest */

/* Rows in memory */
#define MEMORY_RANGES_MAX                                                                          \
    1024 /* covered ranges of one table; past it the one used longest ago is given up */

#endif
