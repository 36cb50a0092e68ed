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

/* The cluster version says what all members understand of each other, of a log and of a data
 * directory. A release that writes what the one before it cannot read has the next number, and
 * writes it only once its cluster has reached that version (docs/internals/contributing.md).
 *
 * No node decides anything below OLDEST_LEVEL (node/replica/membership/cluster_version.h), so only
 * the features of RELEASE_LEVEL have a gate. Each has a name here, until the next release. */
enum {
    OLDEST_LEVEL = 16,         /* of the previous release */
    LEVEL_DOUBTS = 17,         /* a doubtful value raises an incident, instead of a warning */
    LEVEL_MEANT_MESSAGES = 17, /* a used event stops a wait, and an unfit message is listed */
    LEVEL_KEPT_STARTS = 17,    /* a start without a caller waits, is held or is listed */
    LEVEL_KEPT_PLACES = 17,    /* a limit counts revoked steps, and a run's own version sets it */
    LEVEL_AWAITED_STOPS = 17,  /* a parent waits until a cancelled child has stopped */
    LEVEL_KEPT_CANCELS = 17,   /* a late cancel is kept, and a late replacement is rejected */
    LEVEL_GUARDED_WRITES = 17, /* a write that states nothing stops before it is repeated */
    LEVEL_DELAYED_STARTS = 17, /* a start can name its time */
    LEVEL_OVERDUE_RUNS = 17,   /* a repair after the workflow's deadline needs a renewal */
    LEVEL_WHOLE_BACKUPS = 17,  /* a backup can end with an annex of stored files */
    LEVEL_WHOLE_ERASURES = 17, /* a batch deletes no unsettled run, and leaves no orphan */
    LEVEL_DENSE_VALUES = 17,   /* a value can have more than DENSE_VALUE_NODES nodes */
    RELEASE_LEVEL = 17,
    LEVEL_NO_NEW_RULES_1 = 17,  /* the first turn of a function must choose rules 2 */
    LEVEL_SAFE_BY_DEFAULT = 17, /* a version is stored with its `defaults` as they are written */
    LEVEL_JOBS_REFUND = 17,     /* a function with `mayFail` compensates when it fails */
    LEVEL_LOST_RESULTS = 17,    /* an undeliverable result does not make harmless work matter */
    LEVEL_HIGHER_LIMITS = 17,   /* for workflow IDs, signals and compensations */
    LEVEL_ENDED_LOGINS = 17,    /* a credential lists the browser sessions that have logged out */
    LEVEL_ASKED_GAPS = 17,      /* a migration asks before it skips an approval or a value */
    LEVEL_OWN_SETTLEMENTS = 17, /* a function can settle a failure that it has caught */
    LEVEL_LARGE_VALUES = 17,    /* a value can have members that are stored in chunks */
    LEVEL_WHOLE_EVENTS = 17,    /* limits count, and a fork keeps, each field of a history event */
};
#define OLDEST_RELEASE "0.8.0" /* that supports OLDEST_LEVEL */

struct msg_peer_hello {
    uint32_t version_min, version_max;
    struct id128 cluster;
    uint64_t from, to; /* node ids; 0 while bootstrapping */
    struct bytes name;
    struct bytes peer_address, client_address; /* where the sender is reached now */
    struct id128 process;                      /* drawn at each start */
    uint32_t error;       /* of a refusal: enum pawl_error; the connection is closed then */
    bool is_elsewhere;    /* the sender's newest configuration has it at another address */
    uint64_t knows;       /* that one's index and one more */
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
    bool takes_configurations; /* always; no supported peer reads it */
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
    uint64_t row_count, store_row_count; /* in this page, and in all */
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

/* The engine plans its decisions for DECISION_WRITES_MAX. The rest is reserved for ending the
 * detached steps of a function. */
enum { ENTRY_WRITES_MAX = 2 * DECISION_WRITES_MAX };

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
