/* Gathering: while many clients say a little each, turns begin at least a millisecond apart. What
 * all of them said meanwhile is then one write to the log and one message to each peer, and not one
 * for each of them.
 *
 * What one connection says comes in one piece anyway, so who is one of few waits for nothing; nor
 * does anyone when turns take as long by themselves.
 *
 * Under the same load, the acknowledgement of a report is deferred until the worker's next
 * assignment, for 20 ms at most. Both then cost one record, one write and one wake-up.
 */
#ifndef PAWL_NODE_GATHER_H
#define PAWL_NODE_GATHER_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Zeroed: nothing was heard yet. */
struct gather {
    uint64_t since_us;    /* of heard_count */
    uint64_t heard_count; /* clients with frames in a turn, summed */
    bool is_worthwhile;
    uint64_t busy_until_us;  /* bridges the pauses between the bursts of one load */
    uint64_t defer_until_us; /* for the frames of this turn; never decreases */
};

/* A turn begins, with frames of so many clients. Returns when the next one may begin. */
uint64_t gather_turn(struct gather *gather, uint64_t now_us, uint64_t client_count);

/* Returns how many of the inputs the next turn takes. `is_log_idle`: every entry is committed, so
 * the followers and the disks have nothing to do. */
struct replica_input;
size_t gather_count(const struct replica_input *inputs, size_t count, bool is_log_idle);

#endif
