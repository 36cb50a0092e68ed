/* The state that partition.h embeds for commands, reads and timers. */
#ifndef PAWL_NODE_REPLICA_REQUESTS_TYPES_H
#define PAWL_NODE_REPLICA_REQUESTS_TYPES_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "node/replica/base/id_map.h"
#include "node/replica/base/suspect.h"
#include "node/replica/io/waiting.h"
#include "node/replica/requests/timer_lines.h"
#include "proto/base/bytes.h"
#include "proto/base/list.h"
#include "raft/raft.h"
#include "workflow/engine.h"

struct reading;

struct leases {
    struct buffer cursor; /* recorded hand-outs from this key on are still to be found */
    bool recalls_revoked; /* the cursor has passed them, and is among the revoked ones */
    uint64_t look_due_us; /* monotonic; see chaos/held_steps.h */
};

/* The entries of one kind in a round of the quorum, which ends when `index` is applied. */
struct round_bytes {
    uint64_t index; /* of the first */
    size_t bytes;
};

struct timers {
    struct round_bytes fired, published;
    struct timer_lines lines;
    bool has_gathered;
    struct timer_key gathered; /* the last row that gathering has passed */
    struct timer_heap strays;  /* set before that since, and not in their lines yet */
    struct timer_heap stuck;   /* they become strays ... */
    uint64_t stuck_until_us;   /* ... then */
    uint64_t stuck_count;      /* ever */
    uint64_t slice_ends_us;    /* of the first line; 0: it begins with the next one that fires */
    uint64_t gather_us;        /* when the next page is; 0: a slice after the next one that fires */
    uint64_t expiry_due_us;    /* of the last expiry that was taken, ranges excepted */
    uint64_t overdue_us;       /* while resuming, steps wait for timers up to here; 0: not set */
};

enum { VERSION_WATCHES_MAX = 16 };

struct undeploys {
    size_t count;
    struct version_watch {
        uint8_t operation; /* enum undeploy_operation */
        char namespace_name[NAME_BYTES_MAX + 1], name[NAME_BYTES_MAX + 1];
        char version[NAME_BYTES_MAX + 1];
        uint64_t owner; /* the start of the key of the credential that asked first */
        uint64_t term;
        uint64_t quiet_after; /* no later entry of that term concerns the version */
        uint64_t until_us;
    } watches[VERSION_WATCHES_MAX];
};

enum { SUSPECTS_MAX = 64 };   /* beyond this, the oldest is dropped, crashes last */
enum { VERSION_CRASHES = 3 }; /* of different runs or requests quarantine their version */

struct known_suspect {
    struct suspect suspect;
    bool is_crash;
    uint64_t obsolete_term; /* in which this node, as the leader, found it obsolete */
};

struct defects {
    size_t count;
    uint32_t single_dispatch_count; /* this many more dispatches handle one run each */
    uint64_t due_us;                /* of the next expiry check and message to the peers */
    uint64_t unblocked_us;          /* cluster time of the last unblock that this node knows */
    bool must_send_unblock;         /* a peer may not know it */
    uint64_t assertion_count, dispatch_failure_count, quarantine_count;
    struct id128 dismissed_run; /* of the suspect that was last found obsolete */
    struct known_suspect known[SUSPECTS_MAX];
    size_t version_count; /* the quarantined versions follow from the known crashes */
    uint64_t version_sums[SUSPECTS_MAX / VERSION_CRASHES];
};

struct commands {
    struct raft_entry *batch; /* decided in this turn, not proposed yet */
    size_t batch_count, batch_capacity;
    struct waiting_list waiting;
    uint64_t decision_count, rejection_count;
    uint32_t level;               /* the cluster version of the last decision */
    uint64_t level_since_us;      /* the time of this node's first decision at that version */
    uint64_t batch_request_count; /* decided commands of the kind CMD_BATCH */
};

struct computing {
    LIST_OF(struct computing_line) lines; /* none is empty; the first of the first has its turn */
    struct job *job;                      /* of that command; NULL: it has asked for nothing yet */
    bool is_out;                          /* the job */
    size_t waiting_count;
    uint64_t count; /* of computations, ever */
};

struct outcomes {
    struct outcome_queue {
        struct outcome *first, **last_next;
    } decided,                  /* by index */
        quiet;                  /* wrote nothing: by round */
    struct outcome *free_first; /* for decisions to come */
    size_t free_count;

    /* The last stall of commits, by the cluster's clock. */
    struct {
        uint64_t from_us;            /* its first entry was decided */
        uint64_t first_us, until_us; /* its first and its last entry were committed */
    } late;
};

struct reading_queue {
    struct reading *first, *last;
};

/* No more queries than this are with the reader, and hold a window of their own, at once. */
enum { QUERIES_AT_ONCE = 4 };

struct reads {
    struct reading_queue readings;  /* for their round, oldest first */
    struct reading_queue snapshots; /* for a flush, or for the reader */
    struct reading_queue found;     /* for their command to be decided (scanned_commands.c) */
    struct query_out {              /* that the reader has */
        uint64_t token;             /* of its job */
        struct reading *reading;    /* NULL: it was given up with the role */
        uint64_t window_index; /* the job reads entries of the window behind this; UINT64_MAX: none
                                */
    } queries[QUERIES_AT_ONCE];
    size_t query_count;
    struct id_map cancellable; /* connection and correlation -> a reading that may wait */
    uint64_t resume_us;        /* when to retry those of congested connections; 0: none waits */
    uint64_t sweep_us;         /* when to look for expired RESULTs next */
    size_t count;              /* including those that wait */
    uint64_t audit_index;      /* of this leader's newest audit entry; later reads wait for it */
};

struct result_waits {
    struct id_map by_run; /* run -> the first reading that waits for its end */
    size_t count;
    struct closing {
        struct id128 run;
        uint64_t index;
    } *closings;          /* the last runs that ended while this node led; a ring */
    size_t closing_count; /* ever */
};

enum { FEEDS_MAX = 16384, FEED_PLACES = 64 };

struct feeds {
    LIST_OF(struct reading) ready;   /* to be answered, the oldest first */
    LIST_OF(struct reading) waiting; /* for something to happen */
    LIST_OF(struct reading) awake;   /* it has, or their time is up */
    struct reading *asked;           /* the reader has his query; NULL: nobody's */
    size_t count;                    /* all there are, wherever they are */
    uint64_t due_us;                 /* nobody is answered before */
    uint64_t look_us;                /* when those that wait are looked at; 0: nobody waits */
    uint64_t unknown_index;          /* what entries tell up to here was not noted */
    /* The newest entry that tells of a kind, [0]: of any, in the namespaces of a place, [0]: in all
     * of them. */
    uint64_t told[FEED_PLACES + 1][EV_COUNT];
};

#endif
