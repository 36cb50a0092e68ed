/* metadata.pawl.gather of a listen: it collects events until a quiet period, a maximum time or a
 * count. From the first event on, the timer of the listening token completes the task. */
#ifndef PAWL_WORKFLOW_TASKS_GATHER_H
#define PAWL_WORKFLOW_TASKS_GATHER_H

#include "workflow/run/eval/run.h"

struct gather_spec {
    struct duration quiet, max;
    uint32_t count; /* 0: the task does not gather */
};

MUST_USE enum pawl_error gather_read(struct compile *compile, struct bytes node,
                                     struct gather_spec *spec);
/* Fails a task with an invalid duration at its start, while its input can still be corrected. */
MUST_USE enum pawl_error gather_check(struct decide *decide, struct run *run,
                                      const struct token *token, const struct gather_spec *spec);
/* Call it when the innermost task has added an event to its items, and its token has no timer.
 * Unless the batch is complete, it sets that timer. */
MUST_USE enum pawl_error gather_continue(struct decide *decide, struct run *run,
                                         struct token *token, const struct gather_spec *spec,
                                         bool *is_complete_out);

#endif
