/* P7, by the rows of each entry: who waits for events has them, each once and in their order.
 *
 *   once     no run takes an event that it has had
 *   order    nor one while an earlier one is there for the task that takes it
 *   seen     an event does not go while somebody waits for it who has not had it
 *   told     what a run has and no task has taken when it ends is in its history
 */
#ifndef PAWL_SIM_HEARING_H
#define PAWL_SIM_HEARING_H

#include "proto/messages/peer_messages.h"

struct sim;

/* An entry was committed; the chain has applied it. */
void hearing_entry(struct sim *sim, uint64_t index, const struct entry *entry);

#endif
