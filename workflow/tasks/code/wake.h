/* A worker can open an incident only while it holds a turn step. If it notices a defect of an idle
 * function, it therefore *wakes* the run, which then has a turn step even without an input. */
#ifndef PAWL_WORKFLOW_TASKS_CODE_WAKE_H
#define PAWL_WORKFLOW_TASKS_CODE_WAKE_H

#include "workflow/run/eval/run.h"

/* CMD_TURNS for step 0, with the fence of the last turn. Returns PAWL_E_STALE if the function has
 * moved on, and PAWL_E_BETWEEN_ATTEMPTS while a worker holds a turn step. */
MUST_USE enum pawl_error code_wake(struct decide *decide, struct run *run);
/* Returns whether the latest history event of this decision is a wake. */
bool code_is_woken(const struct run *run);

enum { CODE_SPARE_STEPS_MAX = 64 };

/* Returns how many more steps the run has had than its operations and turns can have needed. */
uint64_t code_wasted_steps(const struct run *run);

#endif
