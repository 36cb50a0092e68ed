/* What a node counts of its own work, for people who watch it. metrics.def says what each figure
 * means.
 *
 * 1. Nothing is decided by it, and a step pays some additions for it.
 * 2. Whoever starts workflows chooses the names of steps: the first TALLY_TYPES_MAX of them are
 * counted by name, all others together. The same limit applies to definitions.
 */
#ifndef PAWL_NODE_REPLICA_TALLY_H
#define PAWL_NODE_REPLICA_TALLY_H

#include "node/replica/base/types.h"
#include "node/replica/io/jobs.h"

struct partition;

enum { DURATION_BOUNDS = 21 };
/* The upper bounds of the buckets of struct durations, ascending. */
extern const uint64_t tally_bounds_us[DURATION_BOUNDS];

struct durations {
    uint64_t counts[DURATION_BOUNDS + 1];
    double sum_us; /* many runs of a month each would overflow an integer */
};

/* The histograms of a step type, and those of a definition. */
enum { TIME_QUEUED, TIME_WORKED };
enum { TIME_COMPLETED, TIME_FAULTED, TIME_CANCELLED, TIME_TERMINATED, TIME_COUNT };

/* Omitted starts have no history event, so their counters follow those of the events. */
enum { TALLY_MISSED = EV_COUNT, TALLY_SKIPPED, TALLY_EVENT_COUNT };

/* A step type or a definition. */
struct tally_row {
    uint8_t name[STEP_TYPE_NAME_BYTES_MAX]; /* as dispatch has it */
    size_t name_bytes;                      /* 0: all that have no place of their own */
    uint64_t hash;
    uint64_t events[TALLY_EVENT_COUNT];
    struct durations times[TIME_COUNT];
};

void tally_init(struct partition *partition, uint64_t map_seed);
void tally_done(struct partition *partition);
/* Before the decision's rows enter memory. */
void tally_decided(struct partition *partition, const struct decision *decision);
/* Records the cluster time of a committed entry. */
static inline void tally_applied(struct tally *tally, uint64_t index, uint64_t clock_us)
{
    if (clock_us >= tally->entry_times.next_us)
        entry_times_add(&tally->entry_times, index, clock_us);
}
/* What was decided then is committed, and its answer leaves. */
void tally_answered(struct partition *partition, uint64_t decided_us);
void tally_refused(struct partition *partition, enum pawl_error error);
/* How often somebody was refused for want of a credential or a right. */
uint64_t tally_strangers(const struct tally *tally);
void tally_job(struct partition *partition, const struct job *job);
/* A turn of the loop ends. */
void tally_turn(struct partition *partition);
void tally_led(struct partition *partition);

#endif
