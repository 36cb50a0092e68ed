/* Rejects a `listen` for several messages that can time out and start again.
 *
 * A run takes each message once. A task that waits for two approvals, times out after the first,
 * reminds and starts again would therefore wait forever for that first approval. */
#ifndef PAWL_WORKFLOW_SHAPE_BEHAVIOUR_RESTARTS_H
#define PAWL_WORKFLOW_SHAPE_BEHAVIOUR_RESTARTS_H

#include "workflow/shape/behaviour/support/review.h"

MUST_USE enum pawl_error restarts_check(const struct review *review, const struct task *listen);

#endif
