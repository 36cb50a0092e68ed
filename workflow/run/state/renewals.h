/* Moves the key renewals (visit.h) of finished items out of the header, which every step writes.
 *
 * 1. A `try` that repeats a loop needs the renewals of all its items. They are archived in chunks,
 * which are values. The value `archive` lists each chunk with its lowest and highest item.
 * 2. A renewal is in the header or in one listed chunk, never in both.
 * 3. It is in the header while its item runs or has a pending compensation. */
#ifndef PAWL_WORKFLOW_RUN_RENEWALS_H
#define PAWL_WORKFLOW_RUN_RENEWALS_H

#include "workflow/run/eval/run.h"

/* Restores the renewals of the item that the token's innermost frame is about to start. */
MUST_USE enum pawl_error wf_renewals_restore(struct decide *decide, struct run *run,
                                             const struct token *token);
/* Archives the renewals of `loop` up to the finished `item`, if they fill a
 * chunk. `parent` is the path of the item around the loop, or empty. */
MUST_USE enum pawl_error wf_renewals_archive(struct decide *decide, struct run *run,
                                             const struct task *loop, struct bytes parent,
                                             struct bytes item);
/* Moves the archived renewals to the tasks of another version; `there` maps their indices. */
MUST_USE enum pawl_error wf_renewals_carry(struct decide *decide, struct run *run,
                                           const uint32_t *there);

#endif
