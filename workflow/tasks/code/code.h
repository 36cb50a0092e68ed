/* call: pawl.code: the run follows a function that a worker executes in turns.
 *
 * 1. The first token of the run dispatches the turn steps, and listens while there is none.
 * 2. Each operation is a lane that runs one fixed task, so retries, limits, drains, compensation
 * and repairs are those of any other definition.
 * 3. A lane ends with its task. Its outcome is a pending input until a turn consumes it.
 */
#ifndef PAWL_WORKFLOW_TASKS_CODE_H
#define PAWL_WORKFLOW_TASKS_CODE_H

#include "workflow/definition/clauses/kind.h"
#include "workflow/run/decision/decide.h"

extern const struct task_kind task_code;

/* CMD_STEP_REPORT with a turn. Answers with {turn: "accepted" or "stale"}. */
MUST_USE enum pawl_error code_report(struct decide *decide);
/* CMD_TURNS: a page of the recorded turns, for a worker that holds a step of the run. For
 * step 0, it is a wake (wake.h), and the page is empty. */
MUST_USE enum pawl_error code_turns_read(struct decide *decide);

#endif
