/* How a run ends, and how a token lets go of what it waits for. */
#ifndef PAWL_WORKFLOW_RUN_ENDING_H
#define PAWL_WORKFLOW_RUN_ENDING_H

#include "workflow/run/eval/run.h"

/* Takes back the step of the token's compensation, which can then start again as a new step. */
MUST_USE enum pawl_error wf_undo_revoke(struct decide *decide, struct run *run,
                                        struct token *token);
/* Take back whatever the token waits for. PAWL_E_EXPRESSION: it is done, but how to undo its step
 * cannot be noted, and decide->fault says so. */
MUST_USE enum pawl_error wf_token_interrupt(struct decide *decide, struct run *run,
                                            struct token *token);
/* Gives up the current attempt of the token's step, if it has one, and shelves the step. A
 * compensation is left running. */
MUST_USE enum pawl_error wf_step_revoke(struct decide *decide, struct run *run,
                                        struct token *token);
/* The same for all tokens that share `scope` frames with this one. */
MUST_USE enum pawl_error wf_steps_revoke(struct decide *decide, struct run *run,
                                         const struct token *token, uint32_t scope);
/* End every other token that is inside frame number `depth` of this one. PAWL_E_EXPRESSION: the
 * same. */
MUST_USE enum pawl_error wf_others_end(struct decide *decide, struct run *run,
                                       const struct token *token, uint32_t depth);
/* One token is left, inside the workflow alone and with nothing to wait for; the steps that were
 * out are given up. If it cannot be noted how to undo one of them, that is on the record. */
MUST_USE enum pawl_error wf_run_unwind(struct decide *decide, struct run *run);
MUST_USE enum pawl_error wf_run_close(struct decide *decide, struct run *run,
                                      enum run_status status, uint32_t result);
/* The token that undoes everything because the run is to end; NULL: none does. */
const struct token *wf_ending_token(const struct run *run);

#endif
