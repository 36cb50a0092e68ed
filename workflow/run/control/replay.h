/* A run relives the past of another one. */
#ifndef PAWL_WORKFLOW_RUN_REPLAY_H
#define PAWL_WORKFLOW_RUN_REPLAY_H

#include "workflow/rows/past.h"
#include "workflow/run/eval/run.h"

/* Of a new run (start.h), which has stopped afterwards before the task with which the past ends.
 * old: the other run; start: the command that made this one. PAWL_E_CONFLICT: it cannot be gone
 * through again; PAWL_E_LIMIT: it is too much. */
MUST_USE enum pawl_error wf_replay(struct decide *decide, struct run *run, const struct past *past,
                                   const struct run_row *old, const struct command *start);

#endif
