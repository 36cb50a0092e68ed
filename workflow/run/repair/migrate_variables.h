/* Applies the target version's `onMigrate` to the variables of a run. */
#ifndef PAWL_WORKFLOW_RUN_REPAIR_MIGRATE_VARIABLES_H
#define PAWL_WORKFLOW_RUN_REPAIR_MIGRATE_VARIABLES_H

#include "workflow/run/eval/run.h"

struct variables_plan {
    struct decide *decide;
    struct run *run;
    const struct definition *to;
    struct planned_context *contexts; /* NULL: the variables stay as they are */
    struct bytes task_names;          /* the value of $tasks */
};

/* Computes the new variables, and changes nothing. The run still has its old version. Returns
 * PAWL_E_CONFLICT if an update fails, or needs a choice that the command does not make. */
MUST_USE enum pawl_error wf_variables_plan(struct decide *decide, struct run *run,
                                           const struct definition *to,
                                           struct variables_plan *plan_out);
/* Finds whether the new variables would give the token's step other arguments. */
MUST_USE enum pawl_error wf_plan_affects_step(const struct variables_plan *plan,
                                              const struct token *token,
                                              const struct step_row *step, bool *affects_out);
/* Finds whether they would give a designed loop, which has started, other items. */
MUST_USE enum pawl_error wf_plan_affects_loop(const struct variables_plan *plan,
                                              const struct token *token, uint32_t depth,
                                              bool *affects_out);
/* Stores the new variables. The run's frames must match its version. */
MUST_USE enum pawl_error wf_plan_apply(struct variables_plan *plan);

#endif
