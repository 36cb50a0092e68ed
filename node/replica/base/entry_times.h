/* The approximate cluster time of past log entries, from which the work time of steps is measured
 * without storing a timestamp in each step. Followers record it too, so it survives a failover.
 *
 * A mark stands for the entries from its index up to the next mark. Old marks are merged, so a time
 * is early by at most 100 microseconds and 1/32 of its age.
 */
#ifndef PAWL_NODE_REPLICA_ENTRY_TIMES_H
#define PAWL_NODE_REPLICA_ENTRY_TIMES_H

#include <stddef.h>
#include <stdint.h>

struct entry_mark {
    uint64_t index, time_us;
};

/* All zero is empty. */
struct entry_times {
    uint64_t next_us;         /* an earlier entry needs no mark of its own */
    struct entry_mark *marks; /* ascending */
    size_t count;
    struct {
        uint64_t index, count, time_us;
    } found; /* the entries of the last search's mark: reports arrive in batches */
};

void entry_times_done(struct entry_times *times);
/* Call it for each entry in log order whose time is at least next_us. */
void entry_times_add(struct entry_times *times, uint64_t index, uint64_t time_us);
/* The slow path of entry_times_find. */
uint64_t entry_times_search(struct entry_times *times, uint64_t index);

/* Returns the time of an applied entry, or 0 if the entry precedes the first mark. */
static inline uint64_t entry_times_find(struct entry_times *times, uint64_t index)
{
    return index - times->found.index < times->found.count ? times->found.time_us
                                                           : entry_times_search(times, index);
}

#endif
