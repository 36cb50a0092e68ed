/* Holds a `pawl.compensate` that cannot reverse its scope, because a commit has made work final.
 *
 * The tasks after it would act as if the work had been reversed, and announce a refund that nobody
 * has made. A commit therefore sets `has_commit` in the frames whose work it covers:
 *
 * - in a block, so that a compensation of that scope stops;
 * - in a call that is still running beside the commit, so that its compensation, which does not
 *   exist yet, gets the mark of narrow_commit.h.
 *
 * A `commit: true` sets it only inside its own scope, because the compensation of a whole loop or
 * race is meant to reverse only the items and branches that have not committed. */
#ifndef PAWL_WORKFLOW_RUN_COMMITS_PASSED_COMMIT_H
#define PAWL_WORKFLOW_RUN_COMMITS_PASSED_COMMIT_H

#include "workflow/run/eval/run.h"

/* Call it before the commit discards its compensations. */
void wf_passed_commit_note(const struct decide *decide, struct run *run,
                           const struct pending_undo *commit, bool commits_workflow);
/* Returns PAWL_E_DOUBT if a commit has covered work in the scope of the token's innermost task, a
 * `pawl.compensate`. */
MUST_USE enum pawl_error wf_passed_commit_check(struct decide *decide, struct run *run,
                                                const struct token *token);
/* Lists the run instead, for a token in a drain, which cannot stop. */
MUST_USE enum pawl_error wf_passed_commit_list(struct decide *decide, struct run *run,
                                               const struct token *token);

#endif
