/* The state that partition.h embeds for membership changes and background jobs. */
#ifndef PAWL_NODE_REPLICA_ADMIN_TYPES_H
#define PAWL_NODE_REPLICA_ADMIN_TYPES_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "node/replica/sessions/types.h"
#include "proto/base/arena.h"
#include "proto/base/limits.h"

enum { CHANGES_ASKED_MAX = 32 };

struct changes {
    struct change_asked {
        struct origin origin; /* of a node that joins only the connection */
        uint64_t node;        /* the new member's id; 0: a person asked */
    } asked[CHANGES_ASKED_MAX];
    size_t asked_count;
};

enum { TRANSFERS_ASKED_MAX = 32 };

struct transfer {
    struct transfer_asked {
        struct origin origin;
        bool is_drain;
    } asked[TRANSFERS_ASKED_MAX];
    size_t asked_count;
    uint64_t
        moved_us;   /* when one was begun last, or this node was handed the leadership; 0: never */
    bool is_ending; /* this node is */
};

struct surveys {
    LIST_OF(struct survey) open; /* oldest first */
    size_t count;
    uint64_t last_number;
    uint64_t heard[MEMBERS_MAX]; /* stand in for the members while none are known; 0: free */
    uint64_t gone[MEMBERS_MAX];  /* members to whom no link leads; 0: nobody */
};

struct forgetting {
    bool is_under_way;     /* the reader looks */
    struct job *found;     /* it has; NULL: nothing is to be decided */
    struct job *last;      /* what it found before; NULL: it has never looked */
    struct buffer after;   /* where it goes on; empty: from the earliest due */
    uint64_t due_us;       /* when it looks again */
    uint64_t looked_index; /* the last entry when it last looked: earlier pieces are up to there */
    uint64_t broken_count; /* runs that were passed over, at each try */
};

struct new_rules {
    enum {
        RULES_IN_FORCE,   /* as far as this node knows */
        RULES_RESTING,    /* until due_us */
        RULES_SCANNING,   /* a job is out, or has returned as `found` */
        RULES_LOADING,    /* until due_us: a piece of the run index waits for its headers */
        RULES_COMMITTING, /* until wanted_index is applied */
        RULES_FLUSHING,   /* until the store has it, and so the new cursors */
    } state;
    struct job *found;
    struct buffer from; /* the namespace whose turn is next */
    uint64_t begun_us;  /* of the last scan */
    uint64_t due_us, wanted_index;
};

struct backlog {
    uint64_t unserved_due_us; /* when queues without a worker may be logged again */
    bool is_under_way;        /* the reader looks */
    struct job *seen;         /* by it, last; NULL: nothing */
    uint64_t due_us;          /* when it looks again */
    struct job *names;        /* the last scan of the deployed names; NULL: none */
    uint64_t names_sum;       /* flush.latest_sum when the last scan was submitted */
    bool are_names_valid;     /* that scan has not failed */
    uint64_t names_due_us;    /* no scan is submitted before this time */
    struct job *attention;    /* the last scan of the runs that need it; NULL: none */
    uint64_t attention_due_us;
    struct job *stoppages; /* the last scan of incidents and pauses that succeeded; NULL: none */
    uint64_t stoppages_due_us;
};

struct batches {
    bool is_under_way;  /* the reader looks */
    struct job *found;  /* it has, and brought steps; NULL: there are none */
    size_t taken_count; /* of them */
    uint64_t due_us;    /* when it looks again, if it has found nothing */
    uint64_t
        wanted_index; /* it looks once the store has this entry: the last step is up to there */
    uint64_t seen_request_count; /* the part of `batch_request_count` that a search has followed */
};

#endif
