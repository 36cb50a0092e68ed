/* `retry --new-key`: many services reject a corrected request under the key of the original. */
#ifndef PAWL_WORKFLOW_RUN_CONTROL_NEW_KEY_H
#define PAWL_WORKFLOW_RUN_CONTROL_NEW_KEY_H

#include "workflow/run/eval/run.h"

/* Gives the failed step of the token a new idempotency key. Returns PAWL_E_CONFLICT if work could
 * then be done under two keys. */
MUST_USE enum pawl_error wf_key_renew(struct decide *decide, struct run *run, struct token *token);
/* Keeps what wf_key_renew must know about the stopped step that a migration is about to discard. */
MUST_USE enum pawl_error wf_key_remember(struct decide *decide, const struct run *run,
                                         struct token_row *row);

#endif
