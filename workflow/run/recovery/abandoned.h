/* Lists the compensable work of branches and concurrent items that a run continues without.
 *
 * This takes two steps in one decision. The token that ends the branches notes them while their
 * frames still exist, and lists their work once it is certain to continue. An uncaught error lists
 * nothing, because a retry of the failed run takes the branches up again. */
#ifndef PAWL_WORKFLOW_RUN_RECOVERY_ABANDONED_H
#define PAWL_WORKFLOW_RUN_RECOVERY_ABANDONED_H

#include "workflow/run/eval/run.h"

/* Notes the other branches inside the token's frame at `depth`. */
MUST_USE enum pawl_error wf_abandoned_note_others(struct decide *decide, const struct run *run,
                                                  struct token *token, uint32_t depth);
/* Notes the token's own branch inside that frame, because a timeout favours no branch. */
MUST_USE enum pawl_error wf_abandoned_note_own(struct decide *decide, const struct run *run,
                                               struct token *token, uint32_t depth);
/* Notes the branches that have not finished when the token leaves its innermost task. */
MUST_USE enum pawl_error wf_abandoned_note_losers(struct decide *decide, const struct run *run,
                                                  struct token *token);
/* Lists the work of the noted branches, which have ended. */
MUST_USE enum pawl_error wf_abandoned_list(struct decide *decide, struct run *run,
                                           struct token *token);
/* Lists the work that a cancelled child has left, by the number of its compensation or 0. */
MUST_USE enum pawl_error wf_abandoned_child(struct decide *decide, struct run *run,
                                            uint32_t number);
/* Removes the token's innermost function from the list, because a retry has completed it again. */
MUST_USE enum pawl_error wf_abandoned_redone(struct decide *decide, struct run *run,
                                             struct token *token);

#endif
