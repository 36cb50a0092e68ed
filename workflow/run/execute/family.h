/* Looks down the chain of a failed run's children. An operator can continue any of them separately
 * (repair/link.h), and a later cancel has to reach that work. */
#ifndef PAWL_WORKFLOW_RUN_EXECUTE_FAMILY_H
#define PAWL_WORKFLOW_RUN_EXECUTE_FAMILY_H

#include "workflow/run/eval/run.h"

/* Asks for the rows of all tokens' children together. A decision starts again after each load, so
 * one that reads a thousand children in turn would otherwise run two thousand times. Returns
 * PAWL_OK or PAWL_E_NOT_LOADED, and leaves other errors to the reader that needs the child. */
MUST_USE enum pawl_error wf_children_load(struct decide *decide, const struct run *run);

/* Whether a child at one of the places (struct token_row) where a run has failed is open or has
 * work to compensate, at any depth. An operator may have retried it since. */
MUST_USE enum pawl_error wf_children_have_work(struct decide *decide, struct id128 run,
                                               const struct list *places, bool *have_work_out);

enum { REPEATED_NAMED_MAX = 7 }; /* so many workflow IDs fit into an error */

/* Children that cannot continue, and whose successors would repeat some of their work. */
struct repeated {
    uint32_t count;
    char names[REPEATED_NAMED_MAX * 38];
};

bool wf_accepts_repetition(const struct command *command);
/* Adds those that another attempt of the run's step would replace, at any depth, unless the
 * operator's command accepts the repetition. */
MUST_USE enum pawl_error wf_repeated_find(struct decide *decide, struct id128 run,
                                          const struct step_row *step, struct repeated *found);
struct bytes wf_repeated_describe(struct decide *decide, const struct repeated *found);
/* Opens an incident at each such step of a reopened run. */
MUST_USE enum pawl_error wf_repeated_stop(struct decide *decide, struct run *run);
/* A pause delays the retry of a step. The step remembers if the command accepts a repetition. */
void wf_repeated_postpone(const struct decide *decide, struct step_row *step);
/* The token's step is about to be dispatched again. Opens an incident instead if its child has
 * become such a one meanwhile, and nobody has accepted that. */
MUST_USE enum pawl_error wf_repeated_check_again(struct decide *decide, struct run *run,
                                                 struct token *token, bool *is_stopped_out);

/* The run is being deleted. If it has done work since it told its parent that it left none, this
 * corrects the parent's step, which could not find that out afterwards. */
MUST_USE enum pawl_error wf_deleted_work_note(struct decide *decide, struct id128 id,
                                              const struct run_row *child);

/* Finds the effect that keeps a policy from replacing a child of the run, or EFFECT_UNSTATED. A
 * running at-most-once step of the child or of a descendant counts as unknown. */
MUST_USE enum pawl_error wf_child_effect_find(struct decide *decide, struct id128 run,
                                              struct id128 child, enum step_effect *effect_out);
/* Accounts for that effect when the token's child has reported in decide->command. It then holds
 * whatever a `catch` makes of the error. `event` records it for a replay. */
void wf_child_effect_take(const struct decide *decide, struct run *run, const struct token *token,
                          struct journal_event *event);
/* The same for a child that the run stops waiting for. */
MUST_USE enum pawl_error wf_child_effect_abandon(struct decide *decide, struct run *run,
                                                 const struct token *token, struct id128 child,
                                                 struct journal_event *event);

#endif
