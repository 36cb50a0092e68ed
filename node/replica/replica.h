/* The replica loop of one node: Raft, the rows in memory, decisions and dispatch. The same code in
 * pawld and in the simulator.
 *
 * 1. One thread. A turn takes all inputs that wait, then decides, then sends and writes, batched.
 * 2. It never blocks: disks are reached through jobs, sockets through links.
 * 3. Every answer waits for the commit of what it rests on, and for a read round when it wrote
 * nothing. On losing the role all waiting answers become UNKNOWN_OUTCOME.
 * 4. A new leader decides nothing until its own no-op is applied.
 */
#ifndef PAWL_NODE_REPLICA_REPLICA_H
#define PAWL_NODE_REPLICA_REPLICA_H

#include "node/replica/base/ports.h"
#include "node/replica/io/jobs.h"
#include "proto/base/limits.h"
#include "proto/chaos/chaos_note.h"
#include "proto/messages/peer_messages.h"

struct replica;

/* Where jobs go. Never blocks; the job comes back as REPLICA_JOB_DONE. */
struct jobs_port {
    void *self;
    void (*submit)(void *self, struct job *job_take);
};

/* Who answers INIT, by itself, over the same connection. take NULL: nobody. */
struct init_port {
    void *self;
    void (*take)(void *self, uint64_t connection, const struct msg_request *request);
};

enum defect_event {
    DEFECT_CONTAINED,
    DEFECT_CRASHED,
    DEFECT_QUARANTINED,
    DEFECT_UNBLOCKED,
    DEFECT_VERSION_QUARANTINED,
    DEFECT_DISPATCH_FAILED,
};

/* Receives reports of defects in the engine, for the log. `report` may be NULL. */
struct defects_port {
    void *self;
    void (*report)(void *self, enum defect_event event, const struct suspect *suspect);
};

/* Chooses the faults of a chaos test. Unlike the other ports, it may block the loop, which is one
 * of those faults. `ask` is NULL in any other cluster. */
struct chaos_port {
    void *self;
    enum report_fate (*ask)(void *self, const struct chaos_note *note);
    uint32_t look_ms; /* between two looks at the steps that workers hold */
};

struct formation;
struct worker_seen;

/* A record of the log of reads. Only the first two members are never empty. */
struct payload_read {
    struct bytes credential;
    const char *operation;
    struct bytes namespace_name, workflow_id, run;
    struct bytes id; /* of a human task, a request, a schedule or a batch */
};

struct replica_options {
    struct id128 cluster;
    uint64_t node;
    struct bytes name;
    struct bytes version;                      /* of its release, for people */
    uint32_t level;                            /* that its release understands */
    uint32_t level_min;                        /* the cluster version of its data */
    uint32_t level_max;                        /* max-cluster-version; 0: none */
    const struct zones *zones;                 /* for schedules; borrowed likewise; NULL: UTC */
    struct bytes peer_address, client_address; /* where it is reached now; empty: where it was */
    struct msg_member members[MEMBERS_MAX];    /* texts are borrowed for the replica's life */
    size_t member_count;    /* with which the cluster began; 0: this node has joined it */
    uint32_t voters_wanted; /* then; 0: as many */
    struct cluster_key {
        uint8_t secret[32], open[32];
    } cluster_key; /* by which clients know it; who joins gets it, and every backup */
    struct list first_credentials;     /* struct msg_credential, borrowed: first_credentials.h */
    const struct formation *formation; /* of this cluster, borrowed; NULL: none */
    struct clock_port clock;
    struct entropy_port entropy;
    struct links_port links;
    struct jobs_port jobs;
    struct init_port init;
    struct defects_port defects;
    struct chaos_port chaos;
    /* Logs that a silent worker has lost its steps. Never blocks; may be NULL. */
    void (*lease_expired)(const struct worker_seen *worker, uint32_t step_count, uint32_t lease_ms);
    /* Logs a queue of steps that no worker serves. Never blocks; may be NULL. */
    void (*queue_unserved)(struct bytes namespace_name, struct bytes type, int64_t age_s);
    /* Logs that a client receives payloads. Never blocks; NULL: reads are not logged. */
    void (*payload_read)(const struct payload_read *read);
    /* Returns the status's `parts`, or no bytes. Never blocks; may be NULL. */
    struct bytes (*parts_read)(void);
    /* Starts or ends the maintenance of the machine. NULL without a supervisor. */
    enum pawl_error (*maintenance_set)(bool is_on, struct pawl_diag *diag);
    bool starts_drained;      /* because the machine is in maintenance */
    bool serves_metrics;      /* so it lists the deployed names, whose counters start at zero */
    struct bytes stopped;     /* as an earlier life's status said it; size 0: it has not */
    struct bytes quarantined; /* the same, for the store that it has still */
    uint32_t heartbeat_ms;    /* 0: 50 */
    uint32_t election_timeout_ms_min; /* 0: 300 */
    uint32_t election_timeout_ms_max; /* 0: 600 */
    uint32_t start_retry_ms;          /* as in struct raft_options */
    uint32_t session_lease_ms;        /* 0: SESSION_LEASE_MS */
    uint32_t flush_interval_ms;       /* from the first entry of a window to its flush; 0: 200 */
    size_t flush_bytes;               /* ... at once when its payloads come to this; 0: 8 MiB */
    size_t flush_slot_bytes;   /* ... in the node's next time slot at this size; 0: 512 KiB */
    size_t clean_bytes_max;    /* rows kept in memory although the store has them; 0: 3 MiB */
    size_t window_bytes_busy;  /* unflushed payloads from which starts are told BUSY; 0: 32 MiB */
    size_t window_bytes_stop;  /* ... from which nothing is handed out, timers wait and who follows
                                  applies no more; 0: 64 MiB */
    size_t query_window_bytes; /* ... up to which they are laid over the store for each query;
                                  behind more a query waits for a flush; 0: 4 MiB */
    size_t light_bytes_max;    /* of a definition that the loop compiles itself; 0: 4 KiB */
    size_t timers_aside_max;   /* that wait for a computation (waiting.h); 0: 8192 */
    size_t filter_loads_min;   /* that find nothing, before a table gets a filter; 0: 256 */
    size_t filter_chunk_rows;  /* that one job reads for a filter; 0: 2048 */
    size_t backup_bytes;       /* in one piece of a backup, or one page for a node that is filled,
                                  about; 0: 1 MiB */
    size_t cache_bytes_max;    /* payloads of applied entries kept for followers; 0: 2 MiB */
    size_t remember_bytes;     /* payloads of the window that enter a new leader's memory in one
                                  turn; 0: 512 KiB */
    uint32_t append_bytes_max; /* payloads in one message to a follower; 0: 1 MiB */
    uint32_t direct_bytes_max; /* payloads on their way to a follower past which messages travel in
                                  pieces; 0: 64 KiB */
    uint64_t cut_step;  /* the log is cut when so many entries are in every member's store ... */
    uint64_t cut_keep;  /* ... beside these; 0: 4096 and 1024 */
    uint64_t cut_bytes; /* or when they have so many bytes, and then whole; 0: 16 MiB */
    uint64_t lag_bytes_max; /* how much of the log is kept for members that lack it; 0: 256 MiB */
    uint64_t log_bytes_max; /* how much of it is kept for snapshots and backups; 0: no limit */
    uint32_t compare_interval_ms; /* of the cluster's time, between two comparisons of the tables of
                                     all nodes, which must have the same here; 0: a minute */
    uint32_t scrub_interval_ms;   /* between two rounds through the whole store; 0: an hour */
    size_t scrub_bytes;           /* in one piece of them, about; 0: 256 KiB */
    uint32_t scrub_quick_ms;      /* a node that starts waits so long at most for its first round
                                   before it campaigns; 0: ten seconds */
    size_t client_count_max;      /* connections; 0: CLIENT_CONNECTIONS_MAX */
    uint64_t free_bytes_low;      /* disk space below which new starts are refused; 0: 128 MiB */
    uint64_t free_bytes_for_uploads; /* the same for large values; 0: 512 MiB */
};

/* What the disk held, as replica_restore found it. */
struct replica_restored {
    struct wal_partition log;
    struct raft_bounds bounds; /* the host reads them after replica_restore (io/bounds_file.h) */
    bool is_vote_withheld;
    bool has_lost_entries; /* the log ended before the store */
    bool is_store_lost;    /* nothing of the store can be used. It is taken for one that has all up
                              to the log's beginning, and must be in quarantine */
    bool are_members_lost; /* nothing says any more who belongs to the cluster */
    bool is_paused;        /* by the stored configuration, even that of another cluster */
    struct rows_mark mark; /* of the store */
    struct id128 former_clusters[FORMER_CLUSTERS_MAX]; /* that this one was restored from */
    uint64_t former_ends[FORMER_CLUSTERS_MAX];         /* the last entry that it has of each */
    struct bytes configuration; /* that the store has; size 0: the cluster's first one */
    struct row *credentials;    /* that the store has */
    size_t credential_count;
    bool are_defaults_required;         /* by the store */
    struct raft_configured *configured; /* the same for Raft; NULL: the first one */
    struct id128
        configuration_cluster;  /* whose it is; a store may come from another one's backup */
    struct raft_entry *entries; /* log.base_index + 1 .. log.last_index */
    struct wal_entry *tail; /* with payloads, up to log.last_index; some before mark.index too */
    size_t tail_count;
};

/* Before replica_restore, with a store that was filled from elsewhere: the log begins behind what
 * the store has, if it does not have that entry, and nothing counts as lost. Again is harmless.
 * PAWL_E_CONFLICT: the log lacks entries behind the store, which is of no use. Errors of the log
 * and the store. Blocks. */
MUST_USE enum pawl_error replica_follow_store(struct wal *wal, struct wal_recovery *recovery,
                                              const struct rows_port *rows, struct arena *arena,
                                              struct pawl_diag *diag);

/* Read what partition 0 needs from an open log and store. Results live in the arena. What was found
 * of the log is told anew if damage is met in it now. rows NULL: the store cannot even be opened.
 * Where it is lost, diag says why, and nothing was written.
 * PAWL_E_CORRUPT: the log is none that a node can have written; PAWL_E_IO, PAWL_E_NO_MEMORY.
 * Blocks. */
MUST_USE enum pawl_error replica_restore(struct wal *wal, struct wal_recovery *recovery,
                                         const struct rows_port *rows, struct arena *arena,
                                         struct replica_restored *restored_out,
                                         struct pawl_diag *diag);

/* A node that has lost its store is about to run: its vote is withheld, also after a restart, until
 * a leader has seen to its log. Only the store could tell that the log has lost its end. Errors of
 * the log. Blocks. */
MUST_USE enum pawl_error replica_withhold_vote(struct wal *wal, const struct wal_recovery *recovery,
                                               struct replica_restored *restored,
                                               struct pawl_diag *diag);

/* PAWL_E_INVALID: options contradict each other; PAWL_E_NO_MEMORY. restored is borrowed for the
 * call. */
MUST_USE enum pawl_error replica_new(const struct replica_options *options,
                                     const struct replica_restored *restored,
                                     struct replica **replica_out);
/* Passes the crash notes of this node (suspect records), before the first turn. */
void replica_learn_crashes(struct replica *replica, struct bytes records);
/* Clients come back by themselves, to this node or another one. */
void replica_close_clients(struct replica *replica);
/* Every job must have come back, or have been abandoned. */
void replica_free(struct replica *replica);
/* Take back a job that nobody will run or report any more. Only replica_free may follow. */
void replica_abandon(struct replica *replica, struct job *job_take);

enum replica_input_kind {
    REPLICA_PEER_FRAME, /* source: node id */
    REPLICA_PEER_LOST,  /* source: node id; its connections are gone and a new one fails. A hint */
    REPLICA_CLIENT_MET, /* source: connection; body: the open key that its caller has proved to
                              hold; empty: who can open the socket in this node's directory. Before
                              its first frame; again changes nothing */
    REPLICA_CLIENT_FRAME,  /* source: connection */
    REPLICA_CLIENT_CLOSED, /* source: connection */
    REPLICA_REMOVED,       /* a member says that this node is none any more */
    REPLICA_VOUCHED,       /* this node was started elsewhere, and nobody else has its vote */
    REPLICA_JOB_DONE,
    REPLICA_FLUSH_NOW,       /* for tests: flush everything that is applied */
    REPLICA_COMPACT_LOG_NOW, /* for tests: compact the log up to the flushed index, even if a member
                                still needs the entries */
};

struct replica_input {
    enum replica_input_kind kind;
    uint64_t source;
    uint8_t type;      /* of a frame */
    struct bytes body; /* of a frame; borrowed for the turn */
    struct job *job;   /* taken */
};

/* One turn: the inputs in order (none: only time has passed), then everything that is due. */
void replica_turn(struct replica *replica, const struct replica_input *inputs, size_t input_count);

/* Between turns: this process is about to end, and leadership goes to another node first, if there
 * is one that can take it. False: that is over, whatever came of it. */
bool replica_retire(struct replica *replica);

/* While this is set, the node starts no election, and admits clients only if it knows a leader. */
void replica_defer_campaign(struct replica *replica, bool is_deferred);
/* Between turns: stops the node and disconnects its clients, for another cluster to serve. */
void replica_supersede(struct replica *replica, const char *why);
/* Returns the IDs of the clusters from which this one was restored. */
struct bytes replica_ancestors(const struct replica *replica);

/* When the next turn is due even without inputs, on the monotonic clock, in microseconds. */
uint64_t replica_deadline_us(const struct replica *replica);

/* For tests, health and status. */
struct replica_status {
    enum raft_role role;
    uint64_t term, leader;
    uint64_t last_index, commit_index, applied_index, stable_index, flushed_index;
    uint64_t remembered_index; /* the committed rows of a leader's memory are those as of here */
    uint64_t clock_us;         /* the cluster's clock as this node knows it */
    int64_t clock_off_us;      /* this node's wall clock, ahead of what a quorum agrees on */
    bool is_clock_off;         /* by more than a second, for some seconds */
    bool is_active;            /* leads and has applied its own no-op */
    bool is_vote_withheld;
    enum raft_rollback rollback;
    bool is_stalled; /* it follows a leader, and has long accepted none of its entries */
    bool is_out_of_space;
    bool is_failed; /* a committed entry cannot be read; end the process */
    bool is_drained;
    const char *trouble;  /* why it had better not lead; NULL: it may */
    bool is_filled;       /* its store has been staged anew: close it, and open it again */
    struct bytes stopped; /* not empty: this node holds committed entries that its leader lacks, and
                             takes no part any more; why, for people. Remember it. Borrowed */
    struct bytes quarantined; /* not empty: its store is damaged, and it does not lead; why, for
                                 people. Remember it. Borrowed */
    struct bytes disputed; /* not empty: nodes have different rows, and nobody knows who is right.
                              Borrowed */
    size_t session_count, waiting_count;
    size_t result_count;  /* RESULTs that wait for the end of their run */
    uint64_t stuck_count; /* timers that could not be decided, each time they were tried */
    uint64_t decision_count, rejection_count, load_count, flush_count, sync_count;
    uint64_t runs_with_unknown_outcomes;
    uint64_t child_starts_rejected;
    uint64_t starts_missed, starts_skipped; /* by schedules */
    struct memory_figures memory;
};
struct replica_status replica_status(const struct replica *replica);
/* The progress of the snapshot that this node receives, and of a backup that it serves. */
struct replica_transfers {
    bool is_receiving, is_backing_up;
    uint64_t snapshot_bytes, snapshot_restarts; /* since the process started */
    uint32_t snapshot_percent, backup_percent;  /* of the rows; at most 99 */
    uint64_t log_misses; /* requests of either kind for which this leader had no log any more */
};
struct replica_transfers replica_transfers(const struct replica *replica);
/* Returns NULL if the node has caught up, and otherwise a static text with the reason. */
const char *replica_lag(const struct replica *replica);
/* Who belongs to the cluster by the newest configuration of this node. Texts are borrowed until the
 * next turn. */
struct replica_members {
    size_t count;
    uint64_t index;       /* of the entry that says so; 0: they were the first ones */
    uint64_t removed_max; /* nodes up to this id that are not among them have left; 0: not known */
    uint32_t level;       /* what all of them understand; 0: not known, or nothing new */
    struct bytes absent_founder; /* the address of the formation's founder, if no member has it */
};
/* Rises when they are others. */
uint64_t replica_member_changes(const struct replica *replica);
struct replica_members replica_members(const struct replica *replica,
                                       struct msg_member members_out[MEMBERS_MAX]);
/* The cluster version, as this node knows it. */
struct replica_version {
    uint32_t current, setting;
    uint64_t holds;  /* on the leader, a digest of who holds it back and why; 0: no member */
    bool is_blocked; /* by an outdated member (membership/cluster_version.h) */
};
struct replica_version replica_version(const struct replica *replica);
enum { VERSION_HOLDERS_BYTES = MEMBERS_MAX * (NAME_BYTES_MAX + 32) };
/* Writes a list such as "n1 sets max-cluster-version, n3 runs an older release". */
void replica_version_holders(const struct replica *replica, char text_out[VERSION_HOLDERS_BYTES]);
enum { VERSION_OBSTACLE_BYTES = NAME_BYTES_MAX + 256 };
/* Writes why the node is blocked, and the remedy. */
void replica_version_obstacle(const struct replica *replica, char text_out[VERSION_OBSTACLE_BYTES]);
/* "leader" and so on. */
const char *replica_role_name(enum raft_role role);
/* The committed rows as a leader's memory knows them; for checkers. */
struct view replica_committed_view(struct replica *replica, struct memory_reader *reader);
const struct raft *replica_raft(const struct replica *replica);
/* The payload of an entry in the cache; size 0: not cached, or it has none. For checkers. */
struct bytes replica_entry_payload(const struct replica *replica, uint64_t index);
/* The window as the next flush would take it: payloads of (flushed, applied], size 0: none. The
 * array is the arena's; NULL: no memory. For checkers. */
struct bytes *replica_window(const struct replica *replica, struct arena *arena, size_t *count_out);
/* Assert the invariants that cost little; after each turn; for checkers. */
void replica_check_turn(const struct replica *replica);
/* Assert every invariant of the whole state; for checkers. */
void replica_check(const struct replica *replica);

#endif
