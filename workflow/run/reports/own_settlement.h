/* A function settles a step whose error it has caught, so that no operator has to.
 *
 * | Effect  | The listed step | Its compensation or pending commit |
 * |---------|-----------------|------------------------------------|
 * | done    | Leaves the list | Is confirmed                       |
 * | none    | Becomes a note  | Is discarded                       |
 * | unknown | Becomes a note  | Stays undecided                    |
 *
 * 1. Each effect ends the caught failure (repetition/caught.h). An operator's `done` does not,
 *    because there the code still takes the step for failed.
 * 2. A worker's word that the step has happened overrules `none`. If it comes later, the note is
 *    unsettled again (rows/derived/note.h).
 * 3. An operation without a listed step of its own is no mistake, because code cannot tell which
 *    of its errors are in doubt.
 * 4. The history records the settled steps, because a replay has no list to select from.
 */
#ifndef PAWL_WORKFLOW_RUN_REPORTS_OWN_SETTLEMENT_H
#define PAWL_WORKFLOW_RUN_REPORTS_OWN_SETTLEMENT_H

#include "workflow/run/eval/run.h"

/* The operation has ended. */
MUST_USE enum pawl_error wf_operation_settle(struct decide *decide, struct run *run,
                                             uint32_t operation, enum step_effect effect);

#endif
