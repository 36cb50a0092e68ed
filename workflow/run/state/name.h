/* Names: what idempotency keys call the tasks of a run. */
#ifndef PAWL_WORKFLOW_RUN_NAME_H
#define PAWL_WORKFLOW_RUN_NAME_H

#include "workflow/definition/analysis/counterpart.h"
#include "workflow/run/eval/run.h"

/* That of a task; pointer empty: the one that its place gives it. */
MUST_USE enum pawl_error wf_name_get(struct decide *decide, struct run *run,
                                     const struct task *task, struct task_name *name_out);
/* Those of the run under the other version. PAWL_E_LIMIT. */
MUST_USE enum pawl_error wf_names_carry(struct decide *decide, struct run *run,
                                        const struct counterparts *counterparts);

#endif
