/* Timers that are due: which is the first, and how many can fire without waiting for rows.
 */
#ifndef PAWL_NODE_REPLICA_TIMERS_H
#define PAWL_NODE_REPLICA_TIMERS_H

#include "node/store/memory.h"

struct partition;

struct timers {
    struct buffer passed_key; /* timers before this key are passed over ... */
    uint64_t passed_until_us; /* ... until then: the last of them could not be decided */
    uint64_t stuck_count;     /* ever */
    struct buffer aside_key;  /* timers before this key wait aside (waiting.h); empty: none does */
};

void timers_done(struct partition *partition);
/* The first timer that is not passed over. False: none, or it is being loaded. */
bool timers_first(const struct partition *partition, struct memory_reader *reader,
                  struct bytes *key_out);
/* How many of the timers due from `first` on can fire now: up to the first whose run's header is
 * not here. What is missing is loaded together. */
int timers_count_loaded(struct partition *partition, struct bytes first, uint64_t clock_us);
/* It could not be decided. It stays, and is passed over for a while, so that those behind it fire.
 */
void timers_pass_over(struct partition *partition, struct bytes key);
/* True: the first timer waits aside already. From now on the next one is the first. */
bool timers_overtake(struct partition *partition, struct bytes first);
/* A decision may have set timers before those that were overtaken. */
void timers_decided(struct partition *partition, const struct row_write *writes, size_t count);
/* A new leader tries all of them. */
void timers_end(struct partition *partition);

#endif
