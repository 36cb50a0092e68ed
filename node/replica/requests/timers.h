/* Timers that are due: which one fires next.
 *
 * 1. They are gathered from their table into one line for each namespace (timer_lines.h), a page at
 * a time. Within a namespace they fire in the order of their keys; of the others the engine is
 * told how far they are behind.
 * 2. A line fires for a slice of time, and then the next one has its turn; and for each such time
 * another page is gathered. So the more a timer costs, the further gathering runs ahead of firing,
 * and it finds those of other namespaces behind up to a million that are dear.
 * 3. When many timers wait aside (waiting.h), a namespace that has its share of them misses its
 * turns. The expiries of events have a line of their own, which waits while one of them is aside.
 * 4. One that could not be decided stays in the table, and is tried again after a while.
 * 5. All this is only a view of the table: whenever nothing is left to do, and in a new term,
 * gathering begins at the first row again.
 */
#ifndef PAWL_NODE_REPLICA_TIMERS_H
#define PAWL_NODE_REPLICA_TIMERS_H

#include "node/replica/requests/timer_lines.h"
#include "node/replica/requests/types.h"

struct partition;

void timers_init(struct partition *partition, uint64_t map_seed);
/* A new leader tries all of them. No memory is held then. */
void timers_end(struct partition *partition);
/* Before a round of taking: a page of those that are due, unless some may fire as it is; and those
 * whose time to be tried again has come. */
void timers_gather(struct partition *partition);
/* The next to fire, and the number of its line. False: none may now; what it needs may be loading.
 */
bool timers_take(struct partition *partition, struct timer_key *key_out, uint64_t *line_out);
/* When the oldest was due that waits for rows or in a line; 0: none does. Looks at every line. */
uint64_t timers_overtaken_us(const struct partition *partition);
/* For a resuming cluster: returns whether the timers that were due at this leader's first call have
 * fired, and with them every timer that ends a child. Those that cannot be decided do not count. */
bool timers_have_caught_up(struct partition *partition);
/* Call when the cluster is no longer resuming. */
void timers_resumed(struct partition *partition);
/* It could not be decided. */
void timers_pass_over(struct partition *partition, struct bytes key);
/* A decision may have set timers where gathering has passed. */
void timers_decided(struct partition *partition, const struct row_write *writes, size_t count);
/* When there is something to gather or to take, by the node's own clock. */
uint64_t timers_deadline_us(const struct partition *partition);
/* Records that a command has written the entry at this index. */
void timers_note_entry(struct partition *partition, enum command_kind kind, uint64_t index,
                       size_t entry_bytes);

#endif
