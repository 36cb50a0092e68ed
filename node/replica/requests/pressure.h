/* How much a leader has on its hands, and what has to wait or is refused because of that. */
#ifndef PAWL_NODE_REPLICA_PRESSURE_H
#define PAWL_NODE_REPLICA_PRESSURE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct partition;
struct round_bytes;
struct timer_line;

/* So much is not committed yet that nothing more is decided. */
bool pressure_holds_decisions(const struct partition *partition);
/* More waits than this node takes on: a command is refused before it is looked at. */
bool pressure_is_overloaded(const struct partition *partition);
/* Administrators' audit records and receipts may exceed the overload, up to this bound. */
bool pressure_holds_administration(const struct partition *partition);
/* Long before that, what would wait aside (waiting.h) is refused: the rest is for the others. */
bool pressure_is_crowded(const struct partition *partition);
/* Chunks are rejected well before any other work, so that they never take its room. */
bool pressure_holds_uploads(const struct partition *partition);
/* From here on, and in a paused cluster, nothing is handed out and due timers wait. In a resuming
 * cluster, only the steps wait. */
bool pressure_holds_steps(const struct partition *partition);
/* A run that goes on and on by itself must not fill the log's queue before everybody else: its
 * timer waits until what was decided is nearly all committed, and a commit is a turn. */
bool pressure_holds_timers(const struct partition *partition);
/* Half of the timers that may wait aside do: the rest is for lines (timers.h) that have few there.
 */
bool pressure_holds_line(const struct partition *partition, const struct timer_line *line);
/* Returns the bytes of the round, or 0 if it has ended. */
size_t pressure_round_bytes(const struct partition *partition, const struct round_bytes *round);

#endif
