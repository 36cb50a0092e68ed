/* What clients and workers say to a node and hear from it. One frame carries one message.
 *
 * 1. Everything mutating carries a request id, drawn by the caller and kept over its retries.
 * 2. (term, attachment) name the attachment a message belongs to; what belongs to an older one has
 * no effect on either side.
 * 3. Answers are values (maps), so that every tool can print them.
 */
#ifndef PAWL_PROTO_CLIENT_MESSAGES_H
#define PAWL_PROTO_CLIENT_MESSAGES_H

#include "proto/codec/codec.h"
#include "proto/messages/credential.h"
#include "proto/messages/requests.h"
#include "proto/value/error_data.h"

#define PROTOCOL_VERSION 1

enum frame_type {
    FRAME_HELLO = 1,      /* client -> node, first on every connection */
    FRAME_WELCOME = 2,    /* node -> client, its answer */
    FRAME_LEADER = 3,     /* node -> client: who leads a partition, when it changes */
    FRAME_ATTACH = 4,     /* client -> leader */
    FRAME_ATTACHED = 5,   /* leader -> client */
    FRAME_REQUEST = 6,    /* client -> node */
    FRAME_RESPONSE = 7,   /* node -> client */
    FRAME_HANDOUTS = 8,   /* leader -> worker */
    FRAME_HEARTBEAT = 9,  /* client -> leader: the session lives; and the answer to it */
    FRAME_GOODBYE = 10,   /* worker -> leader: gone for good, leases end at once */
    FRAME_WITHDRAWN = 11, /* leader -> worker: hand-outs that ended without its report */
    FRAME_CANCEL = 12,    /* client -> leader: a waiting request is no longer needed */

    FRAME_PEER_HELLO = 32, /* node -> node, first on every peer connection, both ways */
    FRAME_PEER_RAFT = 33,
    /* 34 to 37 were used by earlier releases */
    FRAME_PEER_PIECE = 38, /* of a large message */
    FRAME_PEER_PIECE_TAKEN = 39,
    FRAME_PEER_JOIN = 40, /* a node without a cluster -> any member: let me in */
    FRAME_PEER_JOINED = 41,
    FRAME_PEER_PAGE = 42,    /* member -> leader: the next page of rows, please */
    FRAME_PEER_SUMS = 45,    /* node -> node: of its tables, as of a common entry */
    FRAME_PEER_SURVEY = 46,  /* node -> node: how are you? and the answer */
    FRAME_PEER_CRASHES = 48, /* node -> node: engine work that crashed a node */
    FRAME_PEER_LINEAGE = 49, /* node -> client port, and the answer: node/rivals/rivalry.h */
};

/* The fence of one hand-out: unique, rising in (term, index, ordinal). */
struct msg_fence {
    uint32_t partition;
    uint64_t term;
    uint64_t index;
    uint32_t ordinal;
};

struct msg_hello {
    uint32_t version_min, version_max;
    struct id128 cluster; /* none: any cluster */
    struct id128 session;
    struct bytes name;   /* of the program, for people */
    uint64_t node;       /* who shall answer, if need be by being passed on to; 0: who hears it */
    bool is_passed_on;   /* by another node, which speaks for somebody else: */
    struct bytes caller; /* the open key that it has proved to hold; empty: as on a local socket */
    struct id128 ancestor; /* of `cluster`, as its welcome gave it ... */
    uint64_t term;         /* ... and a term that `cluster` has reached */
    struct id128 login;    /* the browser session for which a gateway connects; may be none */
};

/* Whose majorities a member counts in: of the voters, and, while they change, of those before. Who
 * counts in none is a learner; who counted only before leaves with the change. */
enum member_votes { MEMBER_VOTES = 1, MEMBER_VOTED = 2 };

struct msg_member {
    uint64_t node;
    struct bytes name;
    struct bytes peer_address;   /* host:port */
    struct bytes client_address; /* host:port */
    struct id128 data;           /* tells its data from that of any other node or earlier life */
    uint8_t votes;               /* of enum member_votes */
    uint64_t replaces; /* of a learner: the member that leaves when this one votes; or 0 */
    struct bytes key;  /* the open half of the one by which the others know it */
    bool is_standby;   /* a learner that is never promoted */
};

struct msg_welcome {
    uint32_t version;
    struct id128 cluster; /* none: not bootstrapped */
    uint64_t node;
    struct bytes name;
    uint32_t heartbeat_ms;   /* send FRAME_HEARTBEAT this often while attached */
    uint32_t backoff_ms_max; /* longest pause between two dials */
    struct list members;     /* struct msg_member */
    uint32_t error;          /* enum pawl_error: the connection is refused and will be closed */
    struct bytes detail;
    struct id128
        ancestor; /* the oldest cluster from which this one was restored; none: it was not */
    uint64_t term;
    bool has_standard_names; /* the command line of 0.8.0 prints them for this caller */
    bool is_new_caller;      /* it did not exist under 0.8.0, so it expects no other names */
};

struct msg_leader {
    uint32_t partition;
    uint64_t term;
    uint64_t node; /* 0: nobody known */
    struct bytes client_address;
    struct list members;    /* struct msg_member: who belongs to the cluster; empty: as before */
    uint64_t members_index; /* of the log entry that says so; the highest is right */
};

struct msg_attach {
    uint32_t partition;
    uint64_t term;
    uint64_t attachment; /* rises with every attach of the session */
    struct id128 session;
    uint32_t credit;             /* steps it takes at once; 0: no worker, or draining */
    struct list types;           /* struct bytes: step types it serves */
    struct list held;            /* struct msg_fence: received, report not yet acknowledged */
    struct bytes namespace_name; /* whose steps it serves; empty: "default" */
    uint32_t fallback_count;     /* it is only a fallback for this many types, which come first */
    bool can_confirm;            /* it follows `confirm_ms` of the response */
    bool takes_large_values;     /* it can restore an input that has handles */
    /* Of a worker, for people: */
    struct bytes program, version, host;
    uint32_t pid;
    uint64_t serving_ms; /* for how long it has been one */
};

struct msg_attached {
    uint32_t partition;
    uint64_t term;
    uint64_t attachment;
    uint32_t error;        /* enum pawl_error: NOT_LEADER, NOT_READY, STALE (an older attachment) */
    uint64_t clock_ms;     /* the cluster's, as of this answer */
    struct list withdrawn; /* struct msg_fence: held by the session, and out no more */
    uint64_t monotonic_ms; /* of the leader, as of this answer */
    struct bytes detail;   /* for people, when it failed */
    uint32_t waits_max;    /* waiting requests that the connection may have in addition to others */
    uint32_t confirm_ms;   /* send a frame this soon after an assignment */
};

struct msg_request {
    uint64_t
        correlation; /* drawn by the client, unique on its connection; the response echoes it */
    uint32_t partition;
    uint64_t term, attachment; /* 0: without attachment (status, init) */
    struct id128 request;      /* mutating requests; kept over retries */
    uint8_t kind;              /* enum request_kind */
    struct bytes body;         /* binary: the encoded message of that kind */
    uint32_t wait_ms;          /* RESULT, AWAIT: the client has given up after this time. 0: RESULT
                                  waits without a limit, and AWAIT does not wait */
    struct id128 alias;        /* a second ID under which a command is remembered; optional */
};

/* The node still responds to the request, with PAWL_E_CANCELLED if it was waiting. */
struct msg_cancel {
    uint64_t correlation;
};

struct msg_response {
    uint64_t correlation;
    uint32_t error;              /* enum pawl_error, 0: success */
    struct bytes detail;         /* for people, when it failed */
    struct bytes answer;         /* value */
    uint64_t index;              /* the answer is as of this log index */
    struct bytes reason, values; /* of an error, as in struct reason */
    bool states_reasons;         /* set in every error, except by releases that have no reasons */
    struct id128 run;            /* of a RESULT that has handles: it holds their members */
};

enum conflict_policy {
    ON_CONFLICT_FAIL = 0,
    ON_CONFLICT_USE_EXISTING = 1,
    ON_CONFLICT_TERMINATE = 2,
    ON_CONFLICT_QUEUE = 3
};
enum reuse_policy { ON_REUSE_ALLOW = 0, ON_REUSE_ALLOW_IF_FAILED = 1, ON_REUSE_REJECT = 2 };

/* Which of the steps that wait go first. 0: nobody has said. */
enum { PRIORITY_FIRST = 1, PRIORITY_USUAL = 3, PRIORITY_LAST = 5 };

struct msg_start {
    struct bytes namespace_name; /* empty: "default" */
    struct bytes definition;
    struct bytes version;     /* empty: the newest */
    struct bytes workflow_id; /* empty: the request id as text */
    struct bytes input;       /* value; empty: null */
    uint8_t on_conflict, on_reuse;
    bool is_reuse_unstated; /* an older node skips this, but would reject a new `on_reuse` */
    uint8_t priority;
    struct bytes
        attributes; /* value: what the run is found by, beside its definition's; or empty */
    struct bytes traceparent; /* of the caller; empty: none */
    struct bytes baggage;     /* likewise */
    uint64_t start_at_us;     /* since 1970; 0: now */
    uint64_t nonce; /* counts as content, so that only the sender's own retry is equal; 0: none */
};

enum report_outcome {
    REPORT_COMPLETED = 1,
    REPORT_FAILED = 2,
    /* Given back, which spends no attempt: */
    REPORT_RETURNED = 3,    /* it has not begun, and never will under this fence */
    REPORT_HANDED_OVER = 4, /* it may have begun; its worker stops, and others are to go on */
    REPORT_DETACHED = 5,    /* its outcome comes later, as a struct msg_finish */
};

/* What a failed attempt did to the outside world. The numbers are those of enum pawl_effect. */
enum step_effect {
    EFFECT_UNSTATED = 0, /* the engine infers it from the error */
    EFFECT_NONE = 1,
    EFFECT_UNKNOWN = 2,
    EFFECT_DONE = 3,
};

/* Returns "none", "unknown" or "done", or NULL for any other value. */
const char *step_effect_name(enum step_effect effect);
/* Returns EFFECT_UNSTATED if `name` is not the name of an effect. */
enum step_effect step_effect_parse(struct bytes name);

struct msg_fault {
    struct bytes type; /* a URI, or the last segment of a standard one ("communication") */
    uint32_t status;   /* HTTP-like; 0: the type's own */
    struct bytes title, detail;
    bool is_final;           /* no retry, whatever the policy says */
    uint64_t retry_after_ms; /* at least this long before the next attempt; 0: the policy's delay */
    uint8_t effect;          /* enum step_effect, for the whole attempt */
    bool is_retryable;       /* a retry can help, whatever the status; is_final overrides it */
    struct bytes message;    /* `detail` without a stack trace; empty: the same */
    struct error_data data;
};

enum { WARNING_BYTES_MAX = 2048, DOUBT_BYTES_MAX = 512 };
struct msg_report {
    struct id128 run;
    uint32_t step;
    struct msg_fence fence;
    uint8_t outcome; /* enum report_outcome */
    bool is_keyless; /* the service cannot recognise a repetition of the step */
    bool is_unsent;  /* the attempt did nothing; the effect of its failure is an earlier one's */
    struct bytes output; /* value */
    struct msg_fault fault;
    struct bytes warning; /* one on each line */
    struct bytes turn;    /* value; empty: none */
    struct bytes doubt;   /* about the output, as from doubt_pack; empty: none */
};

/* The outcome of a step, from a client that does not hold its assignment. */
struct msg_finish {
    struct bytes namespace_name; /* empty: any */
    struct bytes key;            /* the step's idempotency key, or its callback token */
    uint8_t outcome;             /* REPORT_COMPLETED or REPORT_FAILED */
    struct bytes output;         /* value; empty: null */
    struct msg_fault fault;
};

enum task_act {
    TASK_CLAIM = 1,
    TASK_RELEASE = 2,
    TASK_COMPLETE = 3,
    TASK_REASSIGN = 4,
    TASK_WITHDRAW = 5, /* `id` is that of a request */
};
struct msg_task_act {
    struct bytes namespace_name, id;
    uint8_t act;       /* enum task_act */
    struct bytes data; /* COMPLETE: value; empty: null */
    /* COMPLETE: of the task as the caller has seen it; empty: any. */
    struct bytes revision;
    /* Only from an operator: */
    struct list users, groups; /* REASSIGN: struct bytes, the new candidates */
    struct bytes from;         /* REASSIGN: the user whom they replace; empty: all candidates */
    struct bytes reason;
};

/* A client that may be a candidate of human tasks. */
struct task_viewer {
    struct bytes name;
    struct bytes subject; /* empty unless its credential is issued */
    struct bytes email;   /* may be empty */
    struct list groups;   /* struct bytes */
    struct list rights;   /* struct right */
    uint64_t created_us;  /* of its credential */
    bool is_admin;
};
struct task_viewer task_viewer_of(const struct credential_row *credential);
/* Returns the owner of the viewer's requests: a digest of the provider and subject of an issued
 * credential. Any other credential is its own owner, even if it has the name of a deleted one. */
struct id128 requester_of(const struct task_viewer *viewer);
/* Returns a request ID that no other requester can produce. */
struct id128 requester_request_id(struct id128 requester, struct id128 request);

/* A read whose answer depends on the caller: of human tasks, request forms or requests. */
struct msg_tasks {
    struct bytes namespace_name; /* empty: default; for a page, all in which the viewer may work */
    struct bytes id;             /* empty: a page of all open tasks */
    struct bytes workflow_id;    /* of a page: only the tasks of this workflow; empty: of all */
    struct bytes user;           /* OPEN_TASKS: only those that name, or are claimed by, this one */
    uint32_t limit;              /* 0: 50; at most 1000 */
    struct bytes after;          /* `next` of the previous page */
    struct task_viewer viewer;   /* the node replaces what a client sends */
    struct bytes words;          /* TASK_SEARCH: only the tasks that show all of them */
    bool is_decided;             /* TASK_SEARCH: those that the viewer has completed */
};
extern const struct schema schema_finish, schema_task_act, schema_tasks;

struct msg_deploy {
    struct bytes source; /* YAML or JSON text */
    bool keeps_source;   /* users of older clients do not expect their comments to be stored */
};

/* What a reader does not get, because it follows a workflow for someone else. */
enum follow_omission { FOLLOW_OMIT_PROGRESS = 1, FOLLOW_OMIT_ERROR = 2 };

struct msg_target {
    struct bytes namespace_name;
    struct bytes workflow_id; /* this, its newest run ... */
    struct id128 run;    /* ... or exactly this run, if it is of the namespace, when one is given */
    struct bytes before; /* history: what came before the page with this `previous` */
    bool is_told;        /* result: also when it waits for a person */
    struct bytes after;  /* history: what came after the page with this `next` */
    struct bytes event_id, event_source; /* reply: of the signal */
    uint64_t asked_us;                   /* state: when the leader got the request; 0: now */
    uint8_t omissions;                   /* follow: of enum follow_omission */
    struct id128 started_run; /* with `workflow_id`: the newest run in the lineage of this one */
    bool includes_children;   /* follow: also the streams of its descendants */
};

/* What a person, or a program for one, asks of a run. */
enum control_act {
    CONTROL_CANCEL = 1, /* what it has done is undone, then it ends */
    CONTROL_TERMINATE,  /* it ends at once; nothing is undone */
    CONTROL_PAUSE,      /* it begins nothing until it is resumed */
    CONTROL_RESUME,
    CONTROL_RETRY,        /* what waits for a person, or for its next attempt, is tried now */
    CONTROL_SKIP,         /* what it waits for is not awaited any more */
    CONTROL_DELETE,       /* it has ended, and nothing of it is kept */
    CONTROL_SET,          /* its data changes */
    CONTROL_MOVE,         /* it goes on at another task */
    CONTROL_MIGRATE,      /* it goes on under another version of its definition */
    CONTROL_FORK,         /* another run goes on from one of its steps, and has its past */
    CONTROL_GIVE_UP = 20, /* what an incident stops is not tried again: the error takes its way */
    CONTROL_DELETE_WITH_CHILDREN, /* DELETE, also of its finished descendants */
    CONTROL_SKIP_SIGNALS = 28,    /* discards the unconsumed signals of one type */
    CONTROL_SETTLE = 29,          /* states whether a step has taken effect */
    CONTROL_WITHDRAW = 40,        /* not on the wire: a request leaves through its exit */
};

#define REPAIR_MEMBER_BOOL   bool
#define REPAIR_MEMBER_NUMBER uint32_t
#define REPAIR_MEMBER_EFFECT uint8_t
#define REPAIR_MEMBER_TEXT   struct bytes
#define REPAIR_MEMBER_VALUE  struct bytes
#define REPAIR_MEMBER_TABLE  struct bytes

struct msg_control {
    struct bytes namespace_name, workflow_id;
    struct id128 run;        /* as in struct msg_target */
    uint8_t act;             /* enum control_act */
    uint32_t required_level; /* the cluster version that the options need; 0: any */
    bool ignores_blocks;     /* not on the wire: a migration matches tasks only by their paths */
#define REPAIR_OPTION(member, number, kind, ...) REPAIR_MEMBER_##kind member;
#include "proto/messages/repair_options.def"
};

/* An event: for all who listen in a namespace, or for one run alone. */
struct msg_publish {
    struct bytes namespace_name;
    struct bytes event; /* value: its attributes and its data; at least a type */
    uint64_t keep_ms;   /* for whoever comes to listen later; 0: an hour */
    struct bytes by;    /* for the history, as the caller tells it */
    bool is_for_run;    /* for the one that the next two name, as in struct msg_target */
    struct bytes workflow_id;
    struct id128 run;
    struct bytes visit; /* as in struct msg_control */
    bool wants_reply;   /* the run keeps what `pawl.reply` answers, for REPLY */
    struct bytes definition, version,
        input;                /* to start if no run is open, as in struct msg_start */
    uint8_t on_reuse;         /* likewise */
    struct bytes baggage;     /* likewise */
    struct id128 started_run; /* as in struct msg_target */
    uint64_t nonce;           /* as in struct msg_start */
};

enum retention_change { RETENTION_RULE, RETENTION_SUSPEND, RETENTION_RESUME };

/* How long runs are kept that have ended. */
struct msg_retention {
    struct bytes namespace_name;
    struct bytes definition; /* empty: of all that have no rule of their own */
    uint64_t keep_s;         /* 0: for ever */
    bool is_removed;         /* there is to be no such rule */
    uint64_t keep_failed_s;  /* for failed runs; 0: keep_s; UINT64_MAX: forever */
    uint8_t change;          /* enum retention_change; only the first uses the rule above */
};

/* What is asked of the schedule of a definition. */
enum schedule_act {
    SCHEDULE_PAUSE = 1,
    SCHEDULE_RESUME = 2,
    SCHEDULE_TRIGGER = 3,  /* a run begins now */
    SCHEDULE_BACKFILL = 4, /* those that would have begun between two moments do now */
    SCHEDULE_TRIGGER_RESPECT_OVERLAP = 5, /* like TRIGGER, unless `overlap: skip` forbids it */
    SCHEDULE_BACKFILL_DRY_RUN = 6,        /* not a flag, which an older node would skip */
    SCHEDULE_BACKFILL_STOP = 7,           /* with a range: only the backfill of that range */
    SCHEDULE_SET = 8,                     /* creates or changes a schedule that has a key */
    SCHEDULE_DELETE = 9,
};
struct msg_schedule {
    struct bytes namespace_name, definition;
    uint8_t act;
    uint64_t from_us, until_us; /* BACKFILL; the second is not included */
    struct bytes settings;      /* SET: a map, as in the HTTP API */
};

/* What limits the steps of a type. */
enum limit_act {
    LIMIT_SET = 1, /* the document is all that does */
    LIMIT_REMOVE = 2,
    LIMIT_PAUSE = 3, /* none leaves, of the type or of the key */
    LIMIT_RESUME = 4,
};
struct msg_limit {
    struct bytes namespace_name, type;
    uint8_t act;           /* enum limit_act */
    struct bytes document; /* SET: value */
    struct bytes key;      /* PAUSE, RESUME; empty: the type */
};

/* What a namespace may use. */
struct msg_quota {
    struct bytes namespace_name;
    struct bytes document; /* value; empty: it has no quota any more */
};

/* Stores the answer to an operation that is no command under the request's ID, for the retry
 * horizon. An answer that is already stored stays, and is returned instead. */
enum { RECEIPT_BYTES_MAX = 256 << 10 };
struct msg_receipt {
    struct bytes namespace_name; /* in which the caller needs the permission */
    struct bytes answer;         /* value; empty: only look it up */
};

/* Reads or replaces the one value in which the supervisors of `pawl serve` record what they have
 * agreed on. The cluster does not interpret it. */
enum { SERVE_RECORD_BYTES_MAX = 512 << 10 };
enum { LOGIN_RECORD_BYTES_MAX = 16 << 10, LOGIN_RECORDS_MAX = 256 /* in a namespace */ };
struct msg_serve_record {
    uint64_t version;   /* that is replaced; 0: there is no record yet */
    struct bytes value; /* empty: only read it */
    /* REQUEST_LOGIN_RECORD does the same with a value that the connectors of a namespace share: */
    struct bytes namespace_name;
    struct bytes type; /* that the caller may serve */
    struct bytes name; /* empty: the value is a string, the reason why `type` is not served */
};
extern const struct schema schema_serve;

/* One thing that is asked of many runs, one after the other. */
enum batch_act {
    BATCH_BEGIN = 1,
    BATCH_PAUSE = 2,
    BATCH_RESUME = 3,
    BATCH_STOP = 4,            /* for good; what has been done stays so */
    BATCH_BEGIN_EXTENDED = 5,  /* BEGIN with fields that an older node would skip */
    BATCH_BEGIN_VERSIONED = 6, /* BEGIN with `control.required_level`, likewise */
    BATCH_OF_ARCHIVE = 7,      /* only audits a deletion that the caller performs in an archive */
};
enum { BATCH_LIST_BYTES_MAX = 1 << 20, BATCH_ENTRY_BYTES_MAX = 1024 };
struct msg_batch {
    struct bytes namespace_name;
    uint8_t act;        /* enum batch_act */
    struct id128 batch; /* which one; of BATCHES: none: all */
    /* BEGIN: */
    struct bytes query;         /* of which runs, as FIND has it */
    struct msg_control control; /* what each is asked; it names none. act 0: ... */
    struct bytes event;         /* ... each is sent this, as in struct msg_publish */
    uint32_t rate, rate_s;      /* at most so many runs in so many seconds; 0: 100 in one */
    struct bytes list;          /* lines of workflow IDs or run IDs; the query may then be empty */
    bool lists_keys;            /* the lines are idempotency keys instead */
    struct bytes after;         /* EVALUATE: `next` of the previous page */
};

struct msg_list {
    struct bytes namespace_name;
    struct bytes definition; /* empty: all */
    struct bytes status;     /* empty: all */
    uint32_t limit;          /* 0: 50; at most 1000 */
    struct bytes after;      /* `next` of the page before */
    struct bytes query;      /* of FIND; empty: all */
    bool is_count;           /* of FIND: only how many there are */
    uint64_t asked_us;       /* of FIND: what `2h ago` counts from */
    bool has_details;        /* of LIST and FIND: with tasks and errors */
};

struct msg_definition {
    struct bytes namespace_name, name, version; /* version empty: the newest */
};

/* What waits for a person. */
struct msg_incidents {
    struct bytes namespace_name; /* empty: "default" */
    struct bytes cause;          /* those of one cause, one by one; empty: a line for each cause */
    uint32_t limit;              /* 0: 50; at most 1000 */
    struct bytes after;          /* `next` of the page before */
};

/* What happens in all runs, in the order of the log. */
struct msg_events {
    struct bytes namespace_name; /* empty: of all */
    struct bytes definition;     /* empty: of all */
    struct bytes types;          /* "step-failed,workflow-faulted"; empty: all */
    struct bytes after;          /* `next` of the page before, an index of the log, or EVENTS_NOW;
                                    empty: from the first one on */
    uint32_t wait_ms;            /* without any, the answer waits so long for the first */
    bool omit_payloads;          /* as in struct pawl_events */
};
#define EVENTS_NOW BYTES_LITERAL("now")
enum { EVENTS_WAIT_MS_MAX = 20000 };

/* Workers, as their leader knows them. */
struct msg_workers {
    struct bytes namespace_name; /* empty: of all */
    struct bytes worker;         /* its session, program, host or host:pid; empty: all */
    bool is_over;                /* WORKER_DRAIN: they are handed steps again */
};

struct msg_init {
    uint32_t voters; /* that the cluster is to have; 0: 3 */
};
struct msg_join_at {
    struct bytes token; /* join_token.h */
};
/* The next piece of a backup file. */
struct msg_backup {
    struct bytes place; /* as the answer with the piece before it; empty: the first one */
};
/* One change of who belongs to the cluster. Its request id names it: asked again it is harmless. */
struct msg_members {
    struct list remove; /* struct bytes: names of nodes */
    uint32_t voters;    /* that the cluster is to have from now on; 0: as many as before */
    struct bytes standby, end_standby; /* a learner to mark as a standby, and one to unmark */
    bool resumes;                      /* ends the pause of a restore, and changes nothing else */
};

/* Starts the reason of a node that has stopped for another cluster. Data directories store it. */
#define SUPERSEDED_PREFIX "superseded: "

/* How a node is. */
struct msg_status {
    bool is_of_all; /* ... and what the others say of themselves, whom it asks */
};
/* Another node is to lead. Asked again, when that one leads, it changes nothing. */
struct msg_transfer {
    struct bytes node; /* its name or id; empty: only say who is the best */
};
/* A drained node leads only when nobody else can, until this is taken back or it is restarted. */
struct msg_drain {
    uint64_t node; /* that is meant; others refuse */
    bool is_over;
    bool is_maintenance; /* also of its machine, and across restarts */
};

/* Who holds the secret half of `key` may do this from now on. */
struct msg_credential {
    struct bytes name;
    struct bytes key;     /* KEY_BYTES: the open half */
    uint8_t kind;         /* enum credential_kind */
    struct list rights;   /* struct right */
    uint64_t life_ms;     /* by the cluster's clock; 0: until it is deleted */
    struct list nodes;    /* struct bytes: of a token, the names of the nodes that it lets in; none:
                           whichever comes first, and then no other */
    struct list groups;   /* struct bytes */
    struct bytes subject; /* of REQUEST_ISSUE: a digest of the identity */
    struct bytes email;   /* may be empty */
    struct bytes scoped_key; /* see issued.h; may be empty */
    uint64_t generation;     /* of the subject, from which `key` is derived; 0: it is not checked */
    bool is_extension;       /* not on the wire: it came as REQUEST_CREDENTIAL_EXTEND */
};
/* It opens nothing any more. */
struct msg_revoke {
    struct bytes name;
    struct id128 login; /* of REQUEST_LOG_OUT, which takes an empty name */
    bool is_unblock;    /* not on the wire: it came as REQUEST_NAME_UNBLOCK */
};
/* The store's file is to get shorter. */
struct msg_compact {
    uint64_t node; /* that is meant; others refuse */
};

/* Where an expression has left a segment of an HTTP path empty. The numbers are stored. */
enum empty_segment {
    EMPTY_SEGMENT_NONE = 0,
    EMPTY_SEGMENT_INNER = 1,
    EMPTY_SEGMENT_LAST = 2,
    EMPTY_SEGMENT_POSSIBLE = 3, /* the final slash comes from data, so an ID may be missing */
    EMPTY_SEGMENT_ACCEPTED = 6, /* these are accepted, or the engine has checked them */
};

struct msg_handout {
    struct msg_fence fence;
    struct id128 run;
    uint32_t step;
    uint32_t attempt; /* from 1 */
    struct bytes type;
    struct bytes namespace_name, workflow_id;
    struct bytes idempotency_key; /* the same over all attempts of the step */
    struct bytes input;           /* value */
    uint64_t deadline_ms;         /* since 1970 UTC, cluster clock; 0: none */
    uint8_t empty_segment;        /* enum empty_segment */
    bool is_at_most_once;
    bool has_compensation;
    bool is_compensation;
    bool is_in_doubt;        /* an earlier attempt under its key may have had an effect */
    bool is_of_function;     /* not sent, like the next: only polls answer with them */
    uint32_t operation;      /* 0: it is a turn step */
    uint8_t rules;           /* of the function; 0: rules 1. Not sent either */
    bool is_harmless;        /* not sent: it is declared so, or only reads */
    bool has_callback;       /* not sent: the node then sets callback_token */
    struct bytes checkpoint; /* value that an earlier attempt saved; empty: none */
    struct bytes callback_token;
    struct bytes output_filter;  /* see workflow/run/eval/output_filter.h; empty: none */
    struct bytes baggage;        /* of the run; empty: none */
    struct bytes argument_notes; /* see argument_notes.h; empty: none */
};

struct msg_handouts {
    uint32_t partition;
    uint64_t term, attachment;
    struct list handouts;  /* struct msg_handout */
    uint64_t clock_ms;     /* the cluster's, when they were recorded; 0: they are sent again */
    uint64_t monotonic_ms; /* of the leader, then; tells their age, since it never jumps */
};

/* Whatever is reported under these fences is refused; until then each of them takes a slot. */
struct msg_withdrawn {
    uint32_t partition;
    uint64_t term, attachment;
    struct list fences; /* struct msg_fence */
};

struct msg_heartbeat {
    uint32_t partition;
    uint64_t term, attachment;
    uint64_t sent_ms;      /* on the session's own clock; the answer repeats it */
    uint64_t clock_ms;     /* the cluster's; in the answer */
    uint64_t monotonic_ms; /* of the leader; in the answer */
    bool is_confirmation;  /* of assignments; it gets no response */
};

struct msg_goodbye {
    struct id128 session;
    struct list begun;   /* struct msg_fence: hand-outs that may have begun and are not reported */
    bool is_begun_known; /* no other one has begun, or ever will */
};

extern const struct schema schema_fence, schema_hello, schema_member, schema_welcome, schema_leader,
    schema_attach, schema_attached, schema_request, schema_response, schema_start, schema_fault,
    schema_report, schema_deploy, schema_target, schema_list, schema_definition, schema_init,
    schema_join_at, schema_control, schema_publish, schema_retention, schema_schedule,
    schema_limit_act, schema_batch, schema_credential, schema_revoke, schema_compact, schema_status,
    schema_members, schema_transfer, schema_drain, schema_backup, schema_handout, schema_handouts,
    schema_withdrawn, schema_workers, schema_incidents, schema_events, schema_heartbeat,
    schema_goodbye, schema_quota, schema_cancel, schema_receipt;

/* Every schema of client and peer messages, NULL at the end; for the reference page and for tests.
 */
extern const struct schema *const client_schemas[];

#endif
