/* Notes the runs whose waiting readers have to look again, and from which committed entry on.
 *
 * Such a reader waits among those that wait for results, but under a key of its own, so that a
 * chunk wakes nobody who only wants the result. */
#ifndef PAWL_NODE_REPLICA_FOLLOW_WAKES_H
#define PAWL_NODE_REPLICA_FOLLOW_WAKES_H

#include "node/replica/follow/stream.h"

struct partition;

static inline struct id128 wake_key(struct id128 run, enum audience audience)
{
    be64_put(run.byte, ~be64_get(run.byte));
    return audience_key(run, audience);
}

void wakes_reader_add(struct partition *partition);
void wakes_reader_remove(struct partition *partition);

/* Does nothing unless a reader waits for the run. */
void wakes_add(struct partition *partition, struct id128 run, enum audience audience,
               uint64_t index);
void wakes_decided(struct partition *partition, const struct decision *decision, uint64_t index);
/* Call when a reader that has seen the rows as of `index` has begun to wait. `set` has its
 * streams, or is NULL. */
void wakes_catch_up(struct partition *partition, struct id128 run, enum audience audience,
                    const struct stream_set *set, uint64_t index);
/* Calls `wake` with the key of each run that is due. */
void wakes_take(struct partition *partition,
                void (*wake)(struct partition *partition, struct id128 key));

#endif
