/* Stops a run before a write that follows a caught failure which may have had an effect
 * (repetition/caught.h). The write could be a fallback that does the same work again, or could rely
 * on work that is incomplete.
 *
 * 1. A write is a child, or a step that is neither a read nor declared harmless. A compensation and
 *    the clean-up of a cancelled function are never stopped.
 * 2. If an operator or a late report rules the effect out, the run continues (reports/answer.h).
 * 3. If the effect has happened, only an operator can tell whether the write would repeat it. An
 *    acceptance or a skip answers for all later writes too. */
#ifndef PAWL_WORKFLOW_RUN_WARNINGS_FALLBACK_H
#define PAWL_WORKFLOW_RUN_WARNINGS_FALLBACK_H

#include "workflow/run/repetition/caught.h"

/* Returns PAWL_E_DOUBT if the write, which is the token's innermost task, must not start. */
MUST_USE enum pawl_error wf_fallback_check(struct decide *decide, struct run *run,
                                           const struct token *token);
/* Finds the doubt of the token's incident, if it has stopped before a write, and what stops it now.
 * Otherwise neither has a check. */
MUST_USE enum pawl_error wf_fallback_find(const struct caught_view *view,
                                          const struct token_row *token, struct doubt *doubt_out,
                                          struct caught_obstacle *obstacle_out);
/* Applies rule 3 to a token whose task an operator is about to skip. */
MUST_USE enum pawl_error wf_fallback_skip(struct decide *decide, struct run *run,
                                          const struct token *token);

#endif
