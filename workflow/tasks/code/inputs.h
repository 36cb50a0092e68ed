/* The pending inputs of a function: its start, the outcomes of its operations, the signals that it
 * waits for, and its cancellation. */
#ifndef PAWL_WORKFLOW_TASKS_CODE_INPUTS_H
#define PAWL_WORKFLOW_TASKS_CODE_INPUTS_H

#include "workflow/run/eval/run.h"

/* Makes the input of a turn step, or leaves it empty if the function has nothing to do. */
MUST_USE enum pawl_error code_inputs_offer(struct decide *decide, struct run *run,
                                           struct bytes *offer_out);
/* Removes the input that an event of a turn names, and appends it in full to decide->scratch. If it
 * is not pending, the turn is stale. */
MUST_USE enum pawl_error code_input_consume(struct decide *decide, struct run *run,
                                            struct bytes event);
/* Rejects the turn as stale: the report is decided again without it. Returns PAWL_E_STALE. */
enum pawl_error code_turn_outdate(struct decide *decide);

#endif
