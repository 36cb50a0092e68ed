/* Timers that became due for a quarantined run.
 *
 * A parked timer keeps its key and row inside a TIMER_PARKED row that is never due. Restoring it
 * puts the original row back, so timers fire in their original order.
 */
#ifndef PAWL_WORKFLOW_RUN_CONTROL_PARKED_H
#define PAWL_WORKFLOW_RUN_CONTROL_PARKED_H

#include "workflow/run/eval/run.h"

/* Parks the timer of decide->command, if it still exists. The caller writes the run's header. */
MUST_USE enum pawl_error wf_timer_park(struct decide *decide, struct run *run);
/* Restores the parked timers of the run. If they exceed one decision, a TIMER_PARKED timer that is
 * due now restores the rest. The caller writes the run's header. */
MUST_USE enum pawl_error wf_parked_restore(struct decide *decide, struct run *run);
/* Handles that timer. */
MUST_USE enum pawl_error wf_parked_continue(struct decide *decide, struct id128 id);

#endif
