/* Quotas, by the rows before and behind each entry.
 *
 *   counted   what a quota says is used is what the rows of the runs take, added up anew; never
 *             more than that while it counts
 *   held      no run begins where open runs or stored bytes are used up, nor faster than the rate
 *   budget    the counters of kept events equal their rows; a client's event fits the event
 *             budget, and a task's event twice the budget
 */
#ifndef PAWL_SIM_QUOTAS_H
#define PAWL_SIM_QUOTAS_H

#include "proto/messages/peer_messages.h"

struct sim;

struct quotas {
    double spent;      /* starts, of the burst ... */
    uint64_t spent_us; /* ... as of then */
    uint64_t first;    /* of the chain: another one is another cluster */
};

/* The request for one of the quotas that are set; the first has room for everything. */
enum { SIM_QUOTAS = 9, SIM_EVENT_BUDGETS = 3 /* they follow the others */ };
void quotas_encode(size_t which, struct buffer *out);

/* An entry was committed; the chain has applied it. */
void quotas_entry(struct sim *sim, uint64_t index, const struct entry *entry);
/* No census goes on. */
bool quotas_are_counted(const struct sim *sim);

#endif
