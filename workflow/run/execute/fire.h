/* What a timer was for happens. The caller then advances the run. */
#ifndef PAWL_WORKFLOW_RUN_FIRE_H
#define PAWL_WORKFLOW_RUN_FIRE_H

#include "workflow/run/eval/run.h"

/* What the token waits for by a timer of its own happens now, and the timer is gone already. It has
 * its next move. */
MUST_USE enum pawl_error wf_token_fire(struct decide *decide, struct run *run, struct token *token);
/* The limit of frame number `depth` has passed, or that of its attempt; the timer is gone already.
 */
MUST_USE enum pawl_error wf_limit_fire(struct decide *decide, struct run *run, struct token *token,
                                       uint32_t depth, bool is_attempt);
/* The token's step waits behind a breaker that is open, and is not to. */
MUST_USE enum pawl_error wf_breaker_fire(struct decide *decide, struct run *run,
                                         struct token *token);
/* The key of a limit needs a large member of the token's step, which is ready. */
MUST_USE enum pawl_error wf_limit_key_fire(struct decide *decide, struct run *run,
                                           struct token *token, struct doubt doubt);
/* A drain has waited long enough for the token's step. */
MUST_USE enum pawl_error wf_drain_fire(struct decide *decide, struct run *run, struct token *token);

#endif
