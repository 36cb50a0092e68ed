/* The state that partition.h embeds for membership and the cluster clock. */
#ifndef PAWL_NODE_REPLICA_MEMBERSHIP_TYPES_H
#define PAWL_NODE_REPLICA_MEMBERSHIP_TYPES_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "node/replica/membership/cluster_clock.h"
#include "node/replica/membership/configuration.h"
#include "proto/base/limits.h"
#include "proto/messages/client_messages.h"
#include "proto/messages/peer_messages.h"

struct members {
    struct member {
        struct msg_member who;
        bool is_heard;          /* else it has not said yet: */
        uint64_t free_bytes;    /* of its disk, as it said last */
        uint64_t flushed_index; /* its store has all up to here */
        uint32_t level;         /* what its release understands, as it said last */
        uint32_t level_max;     /* its max-cluster-version; 0: none */
        uint64_t level_term;    /* in which it announced both */
        bool is_drained;        /* as it said last, in `level_term` */
        bool is_unfit;          /* it had better not lead, as it said last */
    } at[MEMBERS_MAX];          /* this node included, of whom nothing is heard */
    size_t count;
    uint64_t stored_index_heard; /* the leader says that every member's store has all up to here */
    struct held_configuration {
        struct configuration is;
        struct arena arena;           /* of its texts */
    } latest, before;                 /* in force; and what the log may fall back to */
    uint64_t change_count;            /* how often it was another one */
    const struct configuration *next; /* that Raft is asked to take on just now; NULL: none */
};

/* The last outdated member that was heard (cluster_version.h). */
struct outdated {
    uint64_t node;
    bool is_held;      /* by max-cluster-version; otherwise its release is too old */
    uint64_t until_us; /* it counts as stopped if it is silent until then */
};

struct fitness {
    struct disk_watch {
        uint64_t done_count; /* when it was looked at last */
        uint64_t since_us;   /* nothing was finished */
        bool is_still;
    } log, store, loads, queries;
    uint64_t looked_us, reads_looked_us;
    bool is_drained;
};

struct timekeeper {
    struct cluster_clock clock;
    uint64_t jump_us;                 /* how far it has jumped here; to be put on record */
    uint64_t agreed_us, agreed_at_us; /* the time that a quorum's wall clocks agree on, 0: none;
                                         and when that was, monotonic */
    struct clock_watch watch;
    uint64_t members_seen; /* see members.h: change_count */
};

/* One for each member, and two for each of a few backups, whose first request has another index. */
enum { HELD_LOGS_MAX = MEMBERS_MAX + 7 };

struct held_log {
    struct log_hold {
        uint64_t node;     /* that receives a snapshot, or catches up after one; 0: a backup */
        uint64_t index;    /* the entries after it are needed */
        uint64_t position; /* of the transfer; only compared with the next one */
        uint64_t until_us;
    } at[HELD_LOGS_MAX];
    uint64_t miss_count; /* requests of transfers whose entries were gone */
};

#endif
