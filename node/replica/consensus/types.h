/* The state that partition.h embeds for the role, replication and snapshot transfer. */
#ifndef PAWL_NODE_REPLICA_CONSENSUS_TYPES_H
#define PAWL_NODE_REPLICA_CONSENSUS_TYPES_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "node/replica/consensus/flow.h"
#include "node/store/walk.h"
#include "proto/base/limits.h"
#include "proto/messages/peer_messages.h"
#include "raft/raft.h"

struct role {
    enum raft_role kind;
    uint64_t term, leader; /* leader 0: nobody is known */
    uint64_t noop_index;   /* of this leadership; 0: it is none */
    bool is_active;        /* leads, and its no-op and the recorded hand-outs are known */
    struct {
        bool is_leading;
        uint64_t term, leader;
    } told; /* what role_news has said */
};

/* A follower takes the leader's commit index as its target, and the next one once it has that. */
struct catch_up {
    uint64_t target_index, target_us; /* the index, and when it was received; 0: never */
    uint64_t previous_us;             /* the same time of the previous target */
    uint64_t held_index;              /* the last committed entry that was durable here */
    uint64_t stuck_since_us; /* since then the leader has had more, and it has not risen; 0: no */
    bool is_stalled;         /* ... for so long that this node does not count */
};

struct bounds {
    uint64_t stored_version; /* of raft_bounds_version */
    uint64_t next_us;        /* the next write starts no earlier */
    bool is_storing;
};

struct consensus {
    bool is_vote_withheld;
    bool is_elsewhere; /* ... only because this node was started at another address */
    bool is_readmission_asked;
    bool is_campaign_deferred;
    uint64_t incarnation;          /* of the log */
    struct raft_synced last_token; /* of the newest append handed out */
    uint32_t appends_out;          /* to the log, and not reported yet */
    uint32_t appends_unadmitted;   /* of those, up to the one that says that the vote is back */
    uint32_t appends_unwithheld;   /* ... and up to the one that records a rollback */
    uint64_t sync_count;
};

struct flows {
    struct peer_flow { /* to and from one other node */
        uint64_t node;
        struct outflow out, pages_out;
        struct inflow in, pages_in;
    } at[MEMBERS_MAX];
    size_t count;
};

enum { STOPPED_WHY_BYTES = 400 };

struct stopped {
    uint64_t node, term; /* of a leader that seems to lack what is committed here; 0: none */
    uint64_t since_us;
    char why[STOPPED_WHY_BYTES]; /* not empty: it does, and this node takes no part */
};

struct window {
    uint64_t flushed_index, applied_index; /* it begins behind the first and ends with the second */
    uint64_t remembered_index;             /* a leader's memory has the window up to here */
    size_t bytes;                          /* of payloads */
    uint64_t head_first; /* entries from here on were decided here and are in memory's head; 0:
                             none */
    size_t head_bytes;   /* of those that are not committed yet */
    /* The first entry of each minute is a common one: a flush ends there on every node. */
    uint64_t common_index;  /* the newest */
    uint64_t common_due_us; /* the next is the first with this clock or a later one; 0: there was no
                               entry yet */
    uint64_t lent_index;    /* queries read entries behind this; UINT64_MAX: none */
    bool is_failed;         /* a committed entry cannot be read: this node has stopped */
};

struct filling {
    bool is_wanted;
    bool is_done;          /* this replica is to be closed */
    bool is_staging;       /* a job is under way */
    bool is_known;         /* how far what is staged has come: */
    struct walk walk;      /* ... to here */
    bool has_leavings;     /* something may be staged, also by an earlier life */
    uint64_t wanted_index; /* its store had all up to here when it was wanted last */
    uint64_t number;       /* of the page that was asked for; 0: none */
    uint64_t ask_us;       /* not before */

    struct snapshot_count {
        uint64_t bytes, row_count;
    } received, staging; /* of this attempt, since the process started; and of the page in a job */
    uint64_t store_row_count; /* of the leader; 0: not known */
    uint64_t restart_count;
};

#endif
