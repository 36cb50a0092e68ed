/* What remains of a human task after its decision.
 *
 * A person wants to look up their own decisions, but may not read the runs. So the task's row in
 * TABLE_TAKEN keeps what it showed and its answer, and an inbox row of the kind INBOX_DECIDED
 * points to it. These rows sort newest first:
 *
 *     TABLE_SEARCH  shop, 'd', DECIDER, ~time, run, 2  ->  nothing
 *     TABLE_TAKEN   run, "human", 2                    ->  {decider, title, answer, ...}
 *
 * One entry writes both rows, and one entry deletes both, some time after their run was deleted.
 * The decider is identified like a requester, so a reused name inherits no decisions. */
#ifndef PAWL_WORKFLOW_RUN_PAST_DECISION_H
#define PAWL_WORKFLOW_RUN_PAST_DECISION_H

#include "workflow/run/state/human.h"

/* Returns the key in TABLE_TAKEN of a decided task. */
struct bytes wf_decision_key(struct arena *arena, struct id128 run, uint32_t number);
/* Returns the name of the viewer's rows of the kind INBOX_DECIDED. */
struct bytes wf_decider_name(struct arena *arena, const struct task_viewer *viewer);
/* Returns the title of the schema's alternative that has this constant, or no bytes. */
struct bytes wf_choice_label(struct bytes schema, struct bytes answer);
/* Packs the pairs `answer`, `label` and `reason`, as far as the form's data has them. */
void wf_answer_pack(struct buffer *out, struct bytes arguments, struct bytes data);

/* Stores the task, which the caller of the command has just completed with `data`. */
MUST_USE enum pawl_error wf_decision_put(struct decide *decide, struct run *run,
                                         const struct step_row *step, struct human_task task,
                                         struct bytes data);
/* Finds the key of the inbox row that points to a row of TABLE_TAKEN. It is empty if none does. */
MUST_USE enum pawl_error wf_decision_inbox_key(struct arena *arena, struct bytes namespace_name,
                                               struct id128 run, struct row taken,
                                               struct bytes *key_out);

#endif
