/* Batches, by the rows before and behind each entry: what is asked of many runs comes to each of
 * them once.
 *
 *   once      an entry has one run at most asked, of those that no entry before it has passed; and
 *             nobody is asked in the name of a batch that does not move on
 *   all       none is passed that is as the query wants it, and has been since the batch began
 *   its own   nobody else is asked, and none that has begun later
 */
#ifndef PAWL_SIM_BATCHING_H
#define PAWL_SIM_BATCHING_H

#include "proto/messages/peer_messages.h"

struct sim;

/* Definitions that no other one runs: whoever asks a run that another one has started for something
 * may leave what it has done, which the checkers of that do not expect. */
#define SIM_BATCH_QUERY "not definition in (chain, nap, saga)"
/* What histories say of acts that a batch has asked for. */
#define SIM_BATCH_REASON "as all of them"

/* An entry was committed; the chain has applied it. */
void batching_entry(struct sim *sim, uint64_t index, const struct entry *entry);
/* Every batch has ended. */
bool batching_is_over(const struct sim *sim);

#endif
