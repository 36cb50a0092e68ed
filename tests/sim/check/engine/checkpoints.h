/* Checks checkpoints: only the worker that holds a step writes one, an acknowledged one is stored,
 * the next attempt receives it, and a finished run keeps none. */
#ifndef PAWL_SIM_CHECKPOINTS_H
#define PAWL_SIM_CHECKPOINTS_H

#include "proto/messages/remote_messages.h"
#include "workflow/rows/state.h"

struct sim;

/* Appends the value that the simulated workers save, which names the fence and the sequence. */
void checkpoints_value_pack(const struct msg_fence *fence, uint64_t sequence, struct buffer *out);
/* The entry with this index has written the run's header. */
void checkpoints_written(struct sim *sim, uint64_t index, struct id128 run);
void checkpoints_acknowledged(struct sim *sim, uint64_t index, struct bytes request);
void checkpoints_received(struct sim *sim, const struct msg_handout *handout);

#endif
