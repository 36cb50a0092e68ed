/* What a plain `for` (for.c) and a batch (batch.c) have in common. */
#ifndef PAWL_WORKFLOW_TASKS_FOR_ITEMS_H
#define PAWL_WORKFLOW_TASKS_FOR_ITEMS_H

#include "workflow/run/eval/run.h"

struct for_spec {
    const struct expression *condition; /* while; NULL: none */
    uint32_t item_slot, round_slot;     /* variables */
    /* Of a batch: */
    struct template collect; /* gives the array of one item's results */
    uint32_t error_slot;
    uint32_t tolerated_max;
};

/* Evaluates `for.in`, and points the token's frame at the first item. */
MUST_USE enum pawl_error for_items_open(struct decide *decide, struct run *run,
                                        struct token *token);
/* Whether the frame's item exists and `while` holds for it, with `value` as its input. */
MUST_USE enum pawl_error for_continues(struct decide *decide, struct run *run,
                                       const struct token *token, uint32_t value,
                                       bool *continues_out);
/* Points `frame` at the item that follows the one of `last`, which may be the same frame. */
MUST_USE enum pawl_error for_item_next(struct decide *decide, struct run *run,
                                       const struct task_frame *last, struct task_frame *frame);
MUST_USE enum pawl_error for_item_is_last(struct decide *decide, struct run *run,
                                          const struct task_frame *frame, bool *is_last_out);
MUST_USE enum pawl_error for_variable(struct decide *decide, struct run *run,
                                      const struct task_frame *frame, uint32_t slot,
                                      struct bytes *value_out, bool *is_given_out);

#endif
