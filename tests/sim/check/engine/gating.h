/* Limits and priorities, by the rows of each entry.
 *
 * 1. What the gates count is what is out. No step goes around them, and never more leave than the
 * limits say: at once, in any time, or as probes; none while a breaker is open.
 * 2. A queue pays for what its steps take, and none is served before one that has paid less.
 * 3. No step goes past one of its queue with an earlier priority, unless it has aged.
 */
#ifndef PAWL_SIM_GATING_H
#define PAWL_SIM_GATING_H

#include "proto/messages/peer_messages.h"

struct sim;

enum { DEPARTURES_MAX = 128 };

/* The last steps that left by a gate with a rate; a ring. */
struct gating {
    struct departure {
        uint64_t gate; /* a sum of its name */
        uint64_t at_us;
        uint64_t committed_us; /* true time */
    } departures[DEPARTURES_MAX];
    size_t count;   /* ever */
    uint64_t index; /* of the entry that was read last */
};

/* An entry was committed; the chain has applied it. */
void gating_entry(struct sim *sim, uint64_t index, const struct entry *entry);

#endif
