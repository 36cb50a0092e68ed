/* The operation with which a function sends a signal to a workflow of its namespace. */
#ifndef PAWL_WORKFLOW_TASKS_CODE_SIGNAL_H
#define PAWL_WORKFLOW_TASKS_CODE_SIGNAL_H

#include "workflow/definition/clauses/kind.h"

/* The signal is delivered in the decision that starts the task, so it arrives exactly once. */
extern const struct task_kind task_code_signal;

#endif
