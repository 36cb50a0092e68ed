/* Shows `pawl dev --chaos` the steps that workers hold, so that it can interrupt them.
 *
 * A real lease takes ten seconds to expire, and by then a handler has long returned. So the leader
 * regularly notes every assignment, and the answer can end that assignment immediately. The leader
 * remembers nothing between two looks, and its successor simply asks again.
 *
 * An at-most-once step is never taken from its worker here. Those steps are noted first, so that
 * the test knows which workers to spare. */
#ifndef PAWL_NODE_REPLICA_CHAOS_HELD_STEPS_H
#define PAWL_NODE_REPLICA_CHAOS_HELD_STEPS_H

#include "workflow/engine.h"

struct partition;

struct held_steps {
    size_t count;
    struct command *losses; /* for the caller to decide; in the arena of the loop iteration */
    size_t loss_count, loss_capacity;
};

/* Returns false in a cluster without a chaos port, and while no worker holds a step. */
bool held_steps_are_watched(const struct partition *partition);
struct held_steps held_steps_look(struct partition *partition);

#endif
