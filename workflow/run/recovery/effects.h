/* Tracks what a run's steps have done to the outside world, where the compensations alone do not
 * show it: outcomes that are unknown, and the work of a child that cannot be reversed. */
#ifndef PAWL_WORKFLOW_RUN_RECOVERY_EFFECTS_H
#define PAWL_WORKFLOW_RUN_RECOVERY_EFFECTS_H

#include "workflow/run/eval/run.h"
#include "workflow/run/storage/unknown.h"

/* Returns the number of frames up to the innermost call that has a compensation, or 0. */
uint32_t wf_compensated_frames(const struct run *run, const struct token *token);
/* Returns whether the run lists accepted steps and abandoned work, and keeps late reports. */
bool wf_effects_are_kept(const struct run *run);
/* Returns whether giving up this step leaves its outcome unknown. */
bool wf_effect_is_possible(const struct run *run, const struct step_row *step);
/* Returns whether the token is in a drain, after which the run continues without its branch. */
bool wf_branch_has_lost(const struct run *run, const struct token *token);
/* Names the token's step, which has just ended with an unknown outcome, and stores its
 * compensation. */
MUST_USE enum pawl_error wf_effect_unknown(struct decide *decide, struct run *run,
                                           struct token *token, const struct step_row *step);
/* Records that the token's step has taken effect, and lists it if a drain discards its branch. */
MUST_USE enum pawl_error wf_effect_known(struct decide *decide, struct run *run,
                                         const struct token *token, const struct step_row *step);
/* Lists the token's step while it is still awaited, although an earlier attempt is in doubt. */
MUST_USE enum pawl_error wf_effect_doubted(struct decide *decide, struct run *run,
                                           const struct token *token);
/* Lists the token's step, which has just failed after taking effect. */
MUST_USE enum pawl_error wf_effect_accepted(struct decide *decide, struct run *run,
                                            const struct token *token, const struct step_row *step);
/* Removes such a step from the list, because an operator gives the token its result. */
MUST_USE enum pawl_error wf_effect_supplied(struct decide *decide, struct run *run,
                                            const struct token *token);
/* Below cluster version 14, such a step is listed only when the definition handles its error. */
MUST_USE enum pawl_error wf_effect_caught(struct decide *decide, struct run *run,
                                          const struct token *token);
/* An operator decides about the compensation of a function that is interrupted after one of its
 * steps has completed. The first `kept` frames continue. */
MUST_USE enum pawl_error wf_functions_interrupt(struct decide *decide, struct run *run,
                                                const struct token *token, uint32_t kept);
/* The same if an error leaves the innermost task, after one of its steps has written. */
MUST_USE enum pawl_error wf_function_fail(struct decide *decide, struct run *run,
                                          const struct token *token);
/* Names the work that the token's compensation leaves, because it is interrupted. */
MUST_USE enum pawl_error wf_effects_abandon(struct decide *decide, struct run *run,
                                            const struct token *token);
/* Updates the unknown outcomes that the token's current compensation covers. */
MUST_USE enum pawl_error wf_effect_settle(struct decide *decide, struct run *run,
                                          const struct token *token, enum unknown_change change);

/* Records that a step of a child is unrepeatable with this effect, even if a `catch` handles it. */
void wf_work_forbid_repeat(struct run *run, enum step_effect effect);
/* Returns the effect that keeps a policy from replacing the child, or EFFECT_UNSTATED. */
enum step_effect wf_work_effect(const struct run_row *child);
/* Returns whether it is certain that no step of the child has ever been unrepeatable. */
bool wf_work_is_repeatable(const struct run_row *child);

/* Records that an operator has reversed a completed step, so that the run must not build on it. */
void wf_work_reverse(struct run *run);
bool wf_work_is_reversed(const struct run_row *row);

/* Records work that no compensation will reverse. Only a parent ever asks. */
static inline void wf_work_lasts(struct run *run)
{
    if (run->row.work != 0)
        run->row.work |= WORK_LASTING;
}

static inline bool wf_work_may_last(const struct run_row *child)
{
    return (child->work & (WORK_TRACKED | WORK_LASTING)) != WORK_TRACKED;
}

#endif
