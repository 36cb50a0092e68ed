/* Acts on what an SDK has noticed about the messages of its function.
 *
 * Only the SDK sees which wait takes a signal, and whether data fits its declared type. It reports
 * both in the `memo` of a turn, which no replay compares, and which older nodes accept.
 */
#ifndef PAWL_WORKFLOW_TASKS_CODE_MISDELIVERY_H
#define PAWL_WORKFLOW_TASKS_CODE_MISDELIVERY_H

#include "workflow/run/eval/run.h"

/* Lists the types in `unfitMessages`. After a `repeatedWait`, the run stops before its next turn.
 * Call it when the events of the turn have been applied. */
MUST_USE enum pawl_error code_misdelivery_note(struct decide *decide, struct run *run,
                                               struct bytes memo);

#endif
