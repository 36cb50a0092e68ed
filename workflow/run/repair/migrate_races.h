/* A migration by block can add events, times and reminders to the block at which a run waits. */
#ifndef PAWL_WORKFLOW_RUN_MIGRATE_RACES_H
#define PAWL_WORKFLOW_RUN_MIGRATE_RACES_H

#include "workflow/definition/analysis/counterpart.h"
#include "workflow/run/eval/run.h"

/* Returns whether the frame, of the old version, is in the last branch of a fork that grows. */
bool wf_race_gains_branch(const struct counterparts *tasks, const struct task_frame *frame);
/* Starts the new branches of all races. The run's frames must be those of the new version. */
MUST_USE enum pawl_error wf_races_start_branches(struct decide *decide, struct run *run);

#endif
