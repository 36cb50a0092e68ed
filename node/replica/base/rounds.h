/* Read rounds: proof that this node still led when something began to wait.
 *
 * Whatever needs one waits for the next that begins, and many share it: it is asked for at the end
 * of a turn. Source: Raft thesis, 6.4.
 */
#ifndef PAWL_NODE_REPLICA_ROUNDS_H
#define PAWL_NODE_REPLICA_ROUNDS_H

#include <stdbool.h>
#include <stdint.h>

#include "node/replica/base/types.h"

struct partition;

/* A leadership begins, which has confirmed nothing. */
void rounds_begin(struct partition *partition);
/* The first round that begins from now on. Who waits for it says so with rounds_want. */
uint64_t rounds_next(const struct partition *partition);
void rounds_want(struct partition *partition);
/* True: somebody does, who is content now. */
bool rounds_take_wanted(struct partition *partition);
/* As Raft says. */
void rounds_start(struct partition *partition, uint64_t round);
void rounds_confirm(struct partition *partition, uint64_t round, uint64_t index);

#endif
