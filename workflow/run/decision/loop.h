/* The position of a token in its `for` loops, plain or batch, as histories and answers show it. */
#ifndef PAWL_WORKFLOW_RUN_DECISION_LOOP_H
#define PAWL_WORKFLOW_RUN_DECISION_LOOP_H

#include "workflow/run/eval/run.h"

/* Returns true if the frame is a `for` that has computed its items, or the lane of an
 * operation of a function, whose ID then counts as the index. */
bool wf_frame_is_loop(const struct definition *definition, const struct task_frame *frame);
/* Appends the array of the indices of the loops among the frames, outermost first. */
void wf_loop_indices_pack(const struct definition *definition, const struct task_frame *frames,
                          size_t count, struct buffer *out);
/* Sets `items_out` to that array for a row. Leaves it unchanged outside loops. */
MUST_USE enum pawl_error wf_loop_indices(struct decide *decide, const struct run *run,
                                         const struct token *token, struct bytes *items_out);

#endif
