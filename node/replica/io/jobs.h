/* Jobs: what the replica loop asks of the disk. The loop makes a job and hands it out through the
 * jobs port; another thread (or the simulator, inline) runs it with one of the functions below and
 * hands it back as an input of the loop.
 *
 * 1. A job belongs to the loop, then to who runs it, then to the loop again, which frees it.
 * 2. Appends to the log of one node run in the order they were handed out; flushes and scrubs too.
 * All others may overlap and overtake each other (log_queue.h has what the log does first).
 * 3. A job whose error is PAWL_E_IO ends the process: who runs it sees to that, and the loop never
 * gets it back. Damage (PAWL_E_CORRUPT) is the loop's to judge.
 */
#ifndef PAWL_NODE_REPLICA_JOBS_H
#define PAWL_NODE_REPLICA_JOBS_H

#include "node/log/wal.h"
#include "node/replica/base/suspect.h"
#include "node/store/memory/memory.h"
#include "node/store/net_change.h"
#include "node/store/walk.h"
#include "proto/base/reason.h"
#include "proto/messages/peer_messages.h"
#include "raft/raft.h"
#include "workflow/engine.h"

enum job_kind {
    JOB_LOG_APPEND, /* records, then one sync */
    JOB_LOG_READ,   /* entries for a follower that is far behind */
    JOB_LOG_CUT,
    JOB_FLUSH,   /* the window's net change into the store */
    JOB_SCRUB,   /* the next piece of all rows, read to find damage */
    JOB_LOAD,    /* rows that a decide wanted */
    JOB_QUERY,   /* a read that wants a snapshot */
    JOB_PAGE,    /* rows for a node that is filled */
    JOB_STAGE,   /* ... which stages them */
    JOB_BOUNDS,  /* the file of bounds_file.h, on the store's thread */
    JOB_ENDED,   /* runs that have ended, for which something is due */
    JOB_BATCHES, /* to which runs batches come next */
    JOB_BACKLOG, /* queues and gates, or deployed names, for metrics */
    JOB_KEYS,    /* the next chunk of a table's keys, for a filter */
    JOB_COMPUTE, /* what is too heavy for a decision; needs no disk */
};

enum { JOB_KIND_COUNT = JOB_COMPUTE + 1 };

enum stage_kind {
    STAGE_LOOK, /* how far has it come? */
    STAGE_FIRST_PAGE,
    STAGE_PAGE,
    STAGE_DROP, /* what there is */
};

struct backup_wanted;

/* One thing that a load brings: as memory_loaded takes it. */
struct load_part {
    struct memory_missing missing;
    struct row *rows;
    size_t row_count;
    struct bytes covered_end;
};

struct job {
    const struct zones *zones; /* for a reader that replays or evaluates runs; otherwise NULL */
    enum job_kind kind;
    uint32_t partition;
    struct job *next; /* the holder's queue */
    enum pawl_error error;
    struct pawl_diag diag;
    struct reason reason;  /* of a query's error */
    bool is_store_damaged; /* PAWL_E_CORRUPT of a reader is more than a row that says nonsense */
    bool has_failed_assertion; /* in the engine, which `diag` names */
    struct engine_work work;   /* of a job that calls the engine */
    uint64_t submitted_us;     /* the loop's time then */
    struct arena arena;        /* of what the job carries and brings back */
    union {
        struct {
            struct wal_record *records;
            size_t record_count;
            struct raft_synced token;
            bool may_recycle; /* every member's release can read a recycled segment */
            uint32_t
                sync_count; /* brought back: 1 for the first job of a group, whose sync it was */
        } append;
        struct {
            struct msg_raft message; /* to send once its entries are here; without entries */
            uint64_t first, last;
            struct wal_entry *entries; /* brought back: all of them */
            size_t entry_count;
            struct job *query; /* that waits for them; NULL: a follower does */
        } read;
        struct {
            uint64_t index;
        } cut;
        struct {
            struct bytes *payloads; /* of the window's entries, oldest first; empty: of a no-op */
            size_t payload_count;
            struct net_change *change; /* the partition's */
            uint64_t hash_seed;
            struct rows_mark mark;
            bool is_common;        /* the nodes compare what they have then */
            struct rows_sum *sums; /* brought back: of all tables after it. NULL: the store is being
                                      filled, or there was no memory */
            size_t bytes;          /* brought back: of the payloads */
            size_t write_count;    /* brought back: of the net change */
            size_t scattered_count; /* brought back: of those writes, to scattered tables */
            uint64_t free_bytes;    /* brought back: of the data directory; UINT64_MAX: not known */
            struct rows_size size;  /* brought back: of the store */
        } flush;
        struct {
            bool is_first;      /* piece of a round */
            bool is_compacting; /* the round writes the store anew on its way */
            size_t bytes_max;
            bool is_over; /* brought back: it was the last one */
        } scrub;
        struct {
            struct load_part *parts;
            size_t part_count, part_capacity; /* brought back: more or fewer than were asked for */
            uint64_t token;                   /* the loop's name for who waits */
            uint64_t label;
        } load;
        struct {
            enum request_kind kind;
            struct bytes body;
            struct bytes *payloads; /* of the entries behind the store, as those of a flush */
            size_t payload_count;
            uint64_t hash_seed;
            uint64_t index; /* of the last of them; brought back: as of which the answer holds */
            struct bytes answer;
            struct id128 run;
            struct id128 cluster;         /* EVENTS: whose log it is */
            uint64_t newest_index;        /* EVENTS: what was applied when the reader came */
            uint32_t level;               /* EVALUATE: the cluster version */
            bool is_idle;                 /* brought back: of EVENTS, nothing has happened */
            uint64_t token;               /* the loop's name for who waits */
            struct backup_wanted *backup; /* REQUEST_BACKUP: the piece that is wanted ... */
            struct job *log_read;         /* ... with payloads that this one has brought; or NULL */
        } query;
        struct {
            struct walk walk; /* brought back: behind the page */
            size_t bytes_max;
            struct walk_page page; /* brought back */
            uint64_t node, number; /* who wants it, and its name for it */
        } page;
        struct {
            enum stage_kind kind;
            struct walk walk; /* behind the page; brought back: how far what is staged has come */
            struct bytes rows;
        } stage;
        struct {
            uint64_t now_us;     /* the cluster's time */
            struct bytes after;  /* brought back: where the next job goes on */
            struct expired over; /* brought back, like the next */
            bool has_new_rules;  /* that are not in force yet */
            struct quotas_found quotas;
            bool wants_rules;   /* instead of all those; `after` is then a namespace */
            struct list pieces; /* brought back: struct ended, one for each of several rules */
            bool has_old_runs;  /* brought back: that index is not complete */
            struct index_piece index_piece; /* brought back with `pieces`, if so */
        } ended;
        struct {
            uint64_t now_us;      /* the cluster's time */
            struct list excluded; /* struct id128: batches to skip */
            struct list steps;    /* brought back: struct batch_step */
        } batches;
        struct {
            uint64_t now_us;            /* the cluster's time */
            struct bytes steps, limits; /* brought back: as STEPS and LIMIT_LIST answer; or empty */
            bool wants_names;           /* instead of those */
            struct deployed names;      /* brought back */
            bool wants_attention;       /* instead of either */
            struct attention attention; /* brought back */
            struct stoppages *stoppages; /* instead of all those, if not NULL; in the arena */
        } backlog;
        struct {
            enum row_table table;
            struct bytes begin; /* brought back: where the next chunk begins */
            uint64_t seed;
            size_t row_max;
            uint64_t *hashes; /* brought back: one for each row */
            size_t count;
        } keys;
        struct {
            struct id128 cluster;
            const struct raft_bounds *all;
            uint64_t version;
            int error; /* brought back: an errno value. It ends no process; the loop tries again */
        } bounds;
        struct computations computations; /* brought back: the result of the last */
    };
};

struct job *job_new(enum job_kind kind, uint32_t partition); /* NULL: no memory */
void job_free(struct job *job); /* payload references are the loop's to release */

/* Jobs, oldest first; zeroed, an empty list. */
struct job_list {
    struct job *first, **last_next;
};
void job_list_put(struct job_list *list, struct job *job_take);
struct job *job_list_take(struct job_list *list); /* the oldest; NULL: none */
/* All of `from` comes behind what is there; `from` is empty then. */
void job_list_join(struct job_list *list, struct job_list *from);
void job_list_free(struct job_list *list); /* with its jobs */

/* A flush: the net change of the payloads goes into the store, which must have everything before
 * them. PAWL_E_DISK_FULL: nothing happened, run it again later. PAWL_E_CORRUPT: a payload or a row
 * of the store cannot be read. Blocks. */
enum pawl_error job_run_flush(const struct rows_port *rows, struct job *job);
/* A piece of a scrub. PAWL_E_CORRUPT: the store is damaged. Blocks. */
enum pawl_error job_run_scrub(const struct rows_port *rows, struct job *job);
/* A load, a query or a page; engine is the runner's own. A load brings the parts in their order
 * until they are large, the first always whole; with the header of a run come rows that its next
 * decision is likely to read. A query sees the store with its payloads' entries over it. Blocks. */
void job_run_read(const struct rows_port *rows, struct engine *engine, struct job *job);

#endif
