/* The cluster's clock, as one node knows it.
 *
 * 1. Who leads keeps it. It advances by the leader's monotonic clock, and is corrected by at most
 * 1/CLOCK_SLEW_PARTS of that towards the latest time that the wall clocks of a quorum have reached
 * (the lower median of all of them), so a wait lasts as long as it should.
 * 2. Who follows has a copy: a time that the leader's clock is sure to have reached. It is never
 * ahead of that clock, however long a node was away; a leader of a new term is believed whatever it
 * tells, but for what the log knows better: it may not have read its newest stamps yet.
 * 3. A new leader's clock begins at the latest of three: the newest stamp in its log, its copy, and
 * the time of a quorum's wall clocks. That is settled before it decides anything. With wall clocks
 * that are right so is the clock, in every term; with all of them behind it is late at worst.
 * 4. So the stamps of committed entries never run back, and no failover brings a leap. Only a
 * leader that lags by more than CLOCK_JUMP_US later on jumps: its machine slept, or the clocks were
 * set.
 *
 * Times are microseconds; cluster and wall times since 1970 UTC. Source:
 * docs/internals/architecture.md, "Time".
 */
#ifndef PAWL_NODE_REPLICA_CLUSTER_CLOCK_H
#define PAWL_NODE_REPLICA_CLUSTER_CLOCK_H

#include <assert.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "proto/base/limits.h"

#define CLOCK_JUMP_US     ((uint64_t)5 * 1000 * 1000)
#define CLOCK_OFF_US      ((uint64_t)1000 * 1000)
#define CLOCK_OFF_LONG_US ((uint64_t)5 * 1000 * 1000)

enum { CLOCK_SLEW_PARTS = 1000 };

struct cluster_clock {
    uint64_t cluster_us;   /* the cluster's time ... */
    uint64_t monotonic_us; /* ... at this moment of this node */
    uint64_t stamp_us;     /* the newest of entries that are in the log for good */
    uint64_t term;         /* of the leader that told the time last */
    uint32_t slew_rest_us; /* advanced since the last whole microsecond of correction */
    struct clock_wall {
        uint64_t node;
        int64_t offset_us; /* the node's wall clock less our monotonic clock */
        uint64_t heard_us; /* monotonic */
    } walls[MEMBERS_MAX];
    size_t wall_count;
};

void cluster_clock_init(struct cluster_clock *clock, uint64_t stamp_us, uint64_t monotonic_us);
/* A stamp of an entry that is in the log for good: the clock is at least that far. */
void cluster_clock_observe(struct cluster_clock *clock, uint64_t stamp_us, uint64_t monotonic_us);
/* The leader of this term, which is no earlier than any before, tells its time. The copy never
 * falls behind a stamp that was observed. */
void cluster_clock_follow(struct cluster_clock *clock, uint64_t term, uint64_t told_us,
                          uint64_t monotonic_us);
/* What a node's wall clock says now; this node's own included. */
void cluster_clock_wall(struct cluster_clock *clock, uint64_t node, uint64_t wall_us,
                        uint64_t monotonic_us);
/* That one counts no more. */
void cluster_clock_forget(struct cluster_clock *clock, uint64_t node);
static inline uint64_t cluster_clock_read(const struct cluster_clock *clock, uint64_t monotonic_us)
{
    assert(monotonic_us >= clock->monotonic_us);
    return clock->cluster_us + (monotonic_us - clock->monotonic_us);
}

/* What the wall clocks heard lately say together. */
struct clock_quorum {
    uint64_t reached_us; /* the latest time that a quorum of them has reached; 0: they are none */
    uint64_t agreed_us;  /* what a quorum says to within CLOCK_OFF_US; 0: there is none that does */
};
struct clock_quorum cluster_clock_quorum(const struct cluster_clock *clock, uint64_t monotonic_us,
                                         size_t quorum, uint64_t heard_us_max);
/* Advance as the leader does, towards reached_us (0: by the monotonic clock alone). is_deciding:
 * its time has been used. True: it jumped all the same. */
bool cluster_clock_lead(struct cluster_clock *clock, uint64_t monotonic_us, uint64_t reached_us,
                        bool is_deciding);

/* How far a node's wall clock is from what a quorum agrees on, and whether that is far. */
struct clock_watch {
    int64_t off_us;         /* ahead of them; negative: behind */
    uint64_t differs_since; /* monotonic: off_us has disagreed with is_off since; 0: it agrees */
    bool is_off;
};
/* One look. is_off follows once a clock has been more than CLOCK_OFF_US away, or less, for
 * CLOCK_OFF_LONG_US: messages may be slow. agreed_us 0: nobody tells the time; how long a clock was
 * away before counts no more. */
void clock_watch_look(struct clock_watch *watch, uint64_t agreed_us, uint64_t wall_us,
                      uint64_t monotonic_us);

#endif
