/* Lists a child whose committing step has taken effect, if its parent continues without it.
 *
 * A cancel cannot reverse that work, and leaves no compensation that recovery/abandoned.h could
 * list. The parent therefore lists the child itself as abandoned, under the key `RUN/child/ID`,
 * even if the parent has finished meanwhile. After a timeout or a caught error, the parent also
 * stops before its next write (repetition/caught.h).
 *
 * For example, two children race, and each ships a parcel. The parent completes with the result of
 * the first, and becomes unsettled when the second has stopped. */
#ifndef PAWL_WORKFLOW_RUN_CANCELS_LOST_COMMIT_H
#define PAWL_WORKFLOW_RUN_CANCELS_LOST_COMMIT_H

#include "workflow/run/eval/run.h"

/* `task` is the path of the call, or empty if the run no longer knows it. */
MUST_USE enum pawl_error wf_lost_commit_list(struct decide *decide, struct run *run,
                                             struct id128 child, const struct run_row *header,
                                             struct bytes task);
/* The child of the token's step has reported a commit, which may still turn out to be lost. */
MUST_USE enum pawl_error wf_lost_commit_report(struct decide *decide, struct run *run,
                                               const struct token *token,
                                               const struct step_row *step);

#endif
