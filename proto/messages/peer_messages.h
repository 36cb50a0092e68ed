/* What nodes say to each other, and the entry that a leader's decision becomes.
 *
 * A raft message travels with what the host adds to it: the payloads of its entries, the cluster's
 * clock, this node's wall clock and its free disk space.
 */
#ifndef PAWL_PROTO_PEER_MESSAGES_H
#define PAWL_PROTO_PEER_MESSAGES_H

#include "proto/base/limits.h"
#include "proto/codec/codec.h"
#include "proto/messages/rows.h"

/* What nodes of this release understand of each other, of a log and of a data directory. A release
 * that writes what those before it do not understand has the next number, and writes it only once
 * its cluster has come to that level (docs/internals/contributing.md).
 *
 * 0: releases that tell no level. 1: an identity that tells the cluster's; runs that a person has
 * cancelled, paused or helped on. 2: runs that are deleted, and rules for that. 3: incidents that
 * are listed, tries that ask a person, attributes, what runs are found by, how far those have
 * reached that were deleted, runs that have come to another version, tasks side by side, schemas,
 * and runs that have the past of another one. 4: what runs do to each other, and what
 * connectors do. 5: priorities, limits that definitions declare, steps that leave their queue
 * when a breaker opens, quotas, subscriptions, workflows that another namespace runs, forks whose
 * time stands still behind gates. 6: children that go on when their parent is retried. */
enum {
    LEVEL_INCIDENTS = 3,
    LEVEL_SEARCH = 3,
    LEVEL_EVENTS = 3,
    LEVEL_MIGRATION = 3,
    LEVEL_FORK = 3,
    LEVEL_SCHEMAS = 3,
    LEVEL_ARCHIVE = 3,
    LEVEL_PAST = 3,
    LEVEL_CONNECTORS = 4,
    LEVEL_CHILDREN = 4,
    LEVEL_LISTEN = 4,
    LEVEL_SCHEDULES = 4,
    LEVEL_EXTENSIONS = 4,
    LEVEL_LIMITS = 4,
    LEVEL_FUNCTIONS = 4,
    LEVEL_BATCHES = 4,
    LEVEL_PRIORITIES = 5,
    LEVEL_DECLARED_LIMITS = 5,
    LEVEL_SHEDDING = 5,
    LEVEL_QUOTAS = 5,
    LEVEL_SUBSCRIPTIONS = 5,
    LEVEL_RUN_BY = 5,
    LEVEL_HELD_FORKS = 5,
    LEVEL_CHILDREN_GO_ON = 6,
    LEVEL_WIDER_INPUT = 7, /* more syntax in definitions and queries; higher size limits */
    LEVEL_SERIAL_BACKFILL = 7,
    LEVEL_QUARANTINE = 7,
    LEVEL_REMOTE_WORKERS = 8,
    LEVEL_EVENT_BUDGET = 9,
    LEVEL_RECYCLED_LOG = 9,
    LEVEL_ORDERED_EVENT_IDS = 9,
    LEVEL_EVENT_RANGES = 9, /* one timer for many events, and for many of their IDs */
    LEVEL_COMPUTED_BASE_URI = 10,
    LEVEL_VALUE_SUMS = 10, /* a request's row has the sum of its payload's meaning, not its bytes */
    LEVEL_COMPENSATION_INCIDENTS = 10,
    LEVEL_CHECKPOINTS = 10,
    LEVEL_COMMIT = 10,
    LEVEL_DETACHED_STEPS = 10,
    LEVEL_STARTERS = 10,
    LEVEL_HUMAN_TASKS = 10, /* also the permission `work`, and groups */
    LEVEL_BATCH_LOOPS = 10, /* concurrency, tolerate and collect on a `for` */
    LEVEL_LISTEN_SINCE = 10,
    LEVEL_QUEUED_STARTS = 10,
    LEVEL_SIGNAL_OPTIONS = 10, /* a signal with start or with a reply, and pawl.reply */
    LEVEL_UNREAD_ITEMS = 10,
    LEVEL_DELETIONS = 10, /* of definition versions, and of a run with its children */
    LEVEL_RECEIPTS = 10,
    LEVEL_ISSUED_CREDENTIALS = 10,
    LEVEL_TIME_ZONES = 10, /* in expressions; and timestamps in `wait` */
    LEVEL_RECORDED_ARGUMENTS = 10,
    LEVEL_GATHER = 10,
    LEVEL_CHANGED_ATTRIBUTES = 10,
    LEVEL_RELATION_SEARCH = 10, /* @task and @parent in batches; the index of reused IDs */
    LEVEL_STANDARD_FIELDS = 10, /* @workflowId, @startedAt and @finishedAt in a query */
    LEVEL_SHARED_VALUES = 11,   /* a value's row can refer to parts of other rows */
    LEVEL_RUN_SEARCH = 11,      /* @run in batches */
    LEVEL_SAFE_DEFAULTS = 12,
    LEVEL_STANDBY = 12,
    LEVEL_OPENAPI_SCHEMAS = 12,
    LEVEL_SUBJECTS = 12,   /* in runs and human tasks; scoped credentials; more than 32 groups */
    LEVEL_OUTCOMES = 12,   /* unknown outcomes, counts of effects, and scopes that drain */
    LEVEL_SIGNAL_IDS = 12, /* remembered per workflow ID; and discarding signals */
    LEVEL_FAILED_RETENTION = 12,
    LEVEL_BACKUP_FORMAT_2 = 12,
    LEVEL_WIDER_MIGRATION = 12, /* to other loop options; of a human task without its input */
    LEVEL_FULL_MAILBOX = 12,    /* it accepts a signal that a task consumes immediately */
    LEVEL_QUEUED_MIGRATION = 12,
    LEVEL_REQUESTS = 12,     /* also reassigned human tasks, and the options of their forms */
    LEVEL_ITEM_INDICES = 12, /* in history events */
    LEVEL_PAUSED_RESTORE = 13,
    LEVEL_SERVE_RECORD = 13, /* also the extension of a credential's permissions */
    LEVEL_RECORDS = 13,      /* shared forks, `signalsOnly`, and the pages of requests */
    LEVEL_RUN_INDEX = 13,    /* runs are indexed by namespace, definition and phase */
    LEVEL_ENCODED_ROWS = 13, /* store format 6 */
    LEVEL_EFFECTS = 13,      /* a failure states its effect, and whether a retry can help */
    LEVEL_CODE = 13,         /* the task pawl.code, and the permission call */
    LEVEL_REASONS = 13,      /* the stored warnings of a deployment have reasons */
    LEVEL_BULK_REPAIRS = 13, /* errors of incidents, withdrawals, recovered data, listed batches */
    LEVEL_HANDLED_FAILURES = 14, /* of repeatable steps; they do not hold back retention */
    LEVEL_EFFECT_FACTS = 14,     /* accepted and abandoned work is listed; late reports are kept */
    LEVEL_PROCESSES = 14,        /* addresses; changes and outcomes of requests; blocks migrate */
    LEVEL_LARGE_RESULTS = 14,    /* an assignment has `output.as`; lists go to files */
    LEVEL_CONNECTOR_FACTS = 14,  /* warnings, login records, and run/recovery/http_step.h */
    LEVEL_FUNCTION_RULES = 14,   /* a run of a function records the rules that it began under */
    LEVEL_NAMED_SCHEDULES = 14,  /* schedules that a program creates */
    LEVEL_UNBEGUN_STEPS = 15,    /* a worker names the assignments that it discarded unbegun */
    LEVEL_MAINTENANCE = 15,      /* of a machine, with its connectors and its gateway */
    LEVEL_ARCHIVED_RETENTION = 15, /* retention can be suspended */
    LEVEL_NOTES = 15,              /* listed work that needs no operator; `harmless` */
    LEVEL_COMMITTING_STEPS = 15,   /* `commit: true` on a step */
    LEVEL_ATTEMPT_TIMEOUTS = 15,   /* a timeout that counts from each dispatch */
    LEVEL_BAGGAGE = 15,            /* a caller's context travels with the run */
    LEVEL_FRESH_READS = 15,        /* a read of a function's state waits for its pending turn */
    LEVEL_ERROR_DATA = 15,         /* an error carries data, or a call's response */
    LEVEL_ACCEPTED_ARGUMENTS = 15, /* an operator accepts a function's recorded arguments */
    LEVEL_RENEWED_DEADLINES = 15,  /* a migration renews deadlines on request */
    LEVEL_FOLLOWED_RECORDS = 15,   /* a request's derived values follow its record */
    LEVEL_OBSERVERS = 15,          /* the permission `observe` */
    LEVEL_EXACT_INCIDENTS = 15,    /* an incident names the exception */
    LEVEL_SENSITIVE_CALLS = 15,    /* a connector's task records only its reduced result */
    LEVEL_TASK_CONTACTS = 15,      /* notices of human tasks, their holders and past decisions */
    LEVEL_MISSING_VALUES = 15,     /* a write warns of a missing value in its path or query */
    LEVEL_NAMED_TARGETS = 15,      /* a migration or a fork resolves the name of its version */
    LEVEL_WAITING_ROWS = 15,       /* a function's waiting operations have their own rows */
    LEVEL_STEP_IDENTITY = 15,      /* the events of one step share an identity */
    LEVEL_RESUMED_CHILDREN = 15,   /* a resume stops at a child whose work it would repeat */
    LEVEL_CHILD_LINKS = 16,        /* no batch continues a child that its parent has given up */
    LEVEL_FUNCTION_WAKES = 16,     /* a worker asks for a turn step, to report a defect */
    LEVEL_KNOWN_ANSWERS = 16,      /* a worker's report can answer an incident */
    LEVEL_SAFE_FUNCTIONS = 16,     /* `defaults: safe` as an argument of pawl.code */
    LEVEL_FAILING_JOBS = 16,       /* `mayFail` as an argument of pawl.code */
    LEVEL_REQUIRED_DEFAULTS = 16,  /* a cluster can require `defaults: safe` */
    LEVEL_ERROR_REFERENCES = 16,   /* the type of an error can be a URN or a relative URI */
    LEVEL_RUN_LIMITS = 16,         /* a limit counts the runs of a definition */
    LEVEL_ARCHIVE_ERASURE = 16,    /* archiving takes the lock that an erasure waits for */
    LEVEL_KEY_GENERATIONS = 16,    /* a subject gets a new key after a block */
    LEVEL_TASK_REVISIONS = 16,     /* a human task follows `set`; its answer names a revision */
    LEVEL_WITHDRAWAL_EXITS = 16,   /* `withdraw: exit` */
    LEVEL_HELD_STEPS = 16,         /* a step's own task records its wait behind limits */
    LEVEL_CHECKED_VALUES = 16,     /* the engine warns of values, and finds lost keys */
    LEVEL_FAMILY_REPAIRS = 16,     /* repairs heed grandchildren, and the work of other branches */
    LEVEL_WORKFLOW_COMMITS = 16,   /* `commit: workflow` */
    LEVEL_FAILING_SEARCH = 16,     /* a batch can select by `@failing` */
    RELEASE_LEVEL = 17,
};

struct msg_peer_hello {
    uint32_t version_min, version_max;
    struct id128 cluster;
    uint64_t from, to; /* node ids; 0 while bootstrapping */
    struct bytes name;
    struct bytes peer_address, client_address; /* where the sender is reached now */
    struct id128 process;                      /* drawn at each start */
    uint32_t error;       /* of a refusal: enum pawl_error; the connection is closed then */
    bool is_elsewhere;    /* the sender's newest configuration has it at another address */
    uint64_t knows;       /* that one's index and one more; 0: an earlier release */
    struct list contacts; /* struct bytes: where other members say that they are, if elsewhere */
    bool is_answering;    /* the sender says hello again, now and then, to whoever speaks to it */
    struct list members;  /* struct msg_member: node, key and peer_address, as of `knows` */
};

struct msg_raft_entry {
    uint64_t term;
    uint8_t kind; /* raft's */
    struct bytes payload;
};

struct msg_raft {
    uint32_t partition;
    uint64_t from, to;
    uint8_t kind; /* raft's */
    uint64_t term;
    uint64_t previous_index, previous_term, commit_index;
    uint64_t round;
    bool is_rejected;
    uint64_t match_index, hint_index, hint_term;
    struct list entries;     /* struct msg_raft_entry; not in the schema */
    uint64_t clock_us;       /* append: the cluster's clock */
    uint64_t agreed_us;      /* append: what a quorum's wall clocks agree on; 0: nothing */
    uint64_t wall_us;        /* the sender's wall clock */
    uint64_t free_bytes;     /* of the sender's data directory */
    bool is_withheld;        /* append reply: the sender's vote is withheld */
    uint64_t cut_index;      /* append: every member's store has everything up to here */
    uint64_t flushed_index;  /* the sender's store has everything up to here */
    uint32_t previous_check; /* append: of the entry before, as the sender has it; 0: not known */
    uint64_t configuration_index; /* votes and their replies; so are the next two (raft/raft.h) */
    bool is_removed, is_transfer;
    bool takes_configurations; /* always: level 0 asks for it */
    bool is_unfit;             /* the sender had better not lead */
    bool is_drained;           /* an operator is the reason; only for metrics */
    bool is_filling; /* append: what the receiver lacks is gone here; it asks for pages of rows */
    uint32_t level;  /* what the sender's release understands */
    uint32_t level_max;     /* its max-cluster-version; 0: none */
    struct bytes bounds;    /* of the members' logs (node/replica/io/bounds_file.h); may be empty */
    uint64_t voters_digest; /* pre-vote reply */
};

/* A piece of a row of messages, and the answer to it (node/replica/consensus/flow.h). */
struct msg_piece {
    uint32_t partition;
    uint64_t flow;
    uint64_t place; /* of its first byte */
    struct bytes data;
    bool is_of_pages; /* the row is of struct msg_page; else of raft messages */
};
struct msg_piece_taken {
    uint32_t partition;
    uint64_t flow;
    uint64_t place;  /* everything before it has been taken */
    bool is_unknown; /* its beginning was never heard */
};

/* The sums of the sender's tables (node/store/rows_sum.h). */
struct msg_sums {
    uint32_t partition;
    uint64_t index; /* as of this entry */
    struct bytes sums;
    bool is_answer; /* to a node that has told its own again */
};

/* A member is asked how it is, for a person who has asked the sender; and its answer. */
struct msg_survey {
    uint32_t partition;
    uint64_t number;     /* of the question */
    struct bytes status; /* value; empty: this is the question */
};

/* Filling a member: where its walk (node/store/walk.h) stands, for the leader to go on from there;
 * and the answer: the next rows, and where the walk stands then. */
struct msg_page {
    uint32_t partition;
    uint64_t number;                                  /* drawn by who asks, for each page */
    uint64_t first_index, first_term, first_clock_us; /* of the first page; 0: there is none yet */
    uint64_t newest_index;
    uint8_t table;
    struct bytes key;
    bool is_over; /* this is the last page */
    bool is_gone; /* the entries behind the first page are: the walk has to begin again */
    struct bytes rows;
    uint64_t row_count, store_row_count; /* in this page, and in all; 0 from an older release */
};

/* A node without a cluster asks to be let in; from the same data the same answer, however often. */
struct msg_join {
    struct bytes name, peer_address, client_address;
    struct id128 data; /* tells its data from that of any other node or earlier life */
    uint32_t level;    /* what its release understands */
    struct bytes key;  /* the open half of the one by which the others will know it */
    bool is_standby;   /* it must never vote, unless it replaces a voter */
};
struct msg_joined {
    uint32_t error;      /* enum pawl_error: NOT_LEADER, ask the first of contacts */
    struct bytes detail; /* why not, for people */
    struct bytes reason; /* the same for programs; may be empty */
    struct id128 cluster;
    uint64_t node;        /* the new member's id, given out once */
    struct list contacts; /* struct bytes: peer addresses of members; of a refusal: the leader's for
                             clients */
    struct bytes cluster_key; /* its secret half */
    struct bytes name;        /* of the sender, if it has no cluster */
    struct id128 process;     /* of the sender, if it confirms a founding */
};

#define CONFIGURATION_KEY "configuration" /* of its row in TABLE_META */

/* Who belongs to the cluster; the payload of a configuration entry. */
struct msg_configuration {
    struct list members;    /* struct msg_member */
    uint32_t voters_wanted; /* learners become voters by themselves up to this number */
    uint64_t last_node;     /* the highest id that was given out; none is ever given out twice */
    bool is_formed;         /* it has had as many voters as wanted; before that no work is taken */
    struct id128 change;    /* the last request of a person that changed it; or none */
    uint64_t number;        /* drawn for each change */
    uint64_t index;         /* of the entry that holds it */
    struct id128 cluster;   /* whose members they are */
    uint32_t level;         /* what each of them understands; it never falls */
    struct bytes founder;   /* the address of the formation's founder; or empty */
    bool is_paused;         /* since a restore; a further restore inherits this */
    bool is_resuming;       /* the pause has ended, but its timers have not all fired */
};

extern const struct schema schema_join, schema_joined, schema_configuration;
extern const struct schema schema_peer_hello, schema_raft, schema_piece, schema_piece_taken,
    schema_sums, schema_survey, schema_page;
extern const struct schema *const peer_schemas[]; /* NULL at the end */

/* The frame of a raft message, in parts one behind the other, of which the payloads are where they
 * were: its fields behind their size (4 bytes, little-endian), then its entries, each a head of
 * fixed layout and its payload. The fields are in a buffer, the rest in the arena. PAWL_E_INVALID
 * (fields that nobody would take), PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error raft_message_encode(const struct msg_raft *message, struct arena *arena,
                                             struct buffer *fields, struct bytes **parts_out,
                                             size_t *part_count_out);
/* Payloads are views into the frame; the array of entries is in the arena. PAWL_E_INVALID,
 * PAWL_E_LIMIT (more than APPEND_ENTRIES_MAX entries), PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error raft_message_decode(struct bytes frame, struct arena *arena,
                                             struct msg_raft *message_out);

enum { ENTRY_WRITES_MAX = 2 * DECISION_WRITES_MAX };

/* Returns how many writes an entry may have at a cluster version. The engine plans its decisions
 * for DECISION_WRITES_MAX, which every release decodes. The rest is reserved for ending the
 * detached steps of a function. */
static inline size_t entry_writes_max(uint32_t level)
{
    return level >= LEVEL_WAITING_ROWS ? ENTRY_WRITES_MAX : DECISION_WRITES_MAX;
}

/* The payload of a command entry: what one decision changed, and when. */
struct entry {
    uint64_t clock_us; /* cluster time of the decision */
    struct row_write *writes;
    size_t write_count;
};
/* Append the payload to out; keys have at most ROW_KEY_BYTES_MAX bytes. An error shows in
 * out->is_failed. For tests: a node writes it where it has made room for it. */
void entry_encode(const struct entry *entry, struct buffer *out);
/* The same to where there is room for it: how many bytes, and the bytes. */
size_t entry_bytes(const struct entry *entry);
void entry_put(const struct entry *entry, uint8_t *out);
/* Only the clock, for who does not need the writes. PAWL_E_INVALID. */
MUST_USE enum pawl_error entry_clock(struct bytes payload, uint64_t *clock_us_out);
/* Whether the first row that it writes is of this table. */
bool entry_begins_with(struct bytes payload, enum row_table table);
/* Keys and values are views into payload; the write array is in the arena. PAWL_E_INVALID,
 * PAWL_E_LIMIT (more than ENTRY_WRITES_MAX writes), PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error entry_decode(struct bytes payload, struct arena *arena,
                                      struct entry *entry_out);

#endif
