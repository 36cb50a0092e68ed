/* What reports and timers mean for the clean-up of a function. */
#ifndef PAWL_WORKFLOW_RUN_RECOVERY_CLEAN_UP_H
#define PAWL_WORKFLOW_RUN_RECOVERY_CLEAN_UP_H

#include "workflow/run/eval/run.h"

/* Ends the `stop` operations that wait for the report in decide->command, which is of `step`. */
MUST_USE enum pawl_error wf_stop_confirm(struct decide *decide, struct run *run,
                                         const struct step_row *step, bool *was_awaited_out);

#endif
