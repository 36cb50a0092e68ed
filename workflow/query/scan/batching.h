/* What batches come to next: the loop asks itself, and each step is a decision
 * (run/commands/batch_step.c).
 */
#ifndef PAWL_WORKFLOW_QUERY_BATCHING_H
#define PAWL_WORKFLOW_QUERY_BATCHING_H

#include "proto/base/arena.h"
#include "workflow/rows/batch.h"

struct engine;

/* The steps of about a second, of all batches that go on: struct batch_step, in the order of their
 * times; those of one batch go on where the one before leaves off. Without any there is nothing to
 * do for a second. The view is that of a snapshot; one that is behind finds steps that come to
 * nothing. Batches in `excluded` (struct id128) are skipped. `batch_at_work` receives the batch to
 * blame for a defect. PAWL_E_CORRUPT, PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error wf_batch_plan(struct engine *engine, const struct view *view,
                                       uint64_t now_us, struct list excluded,
                                       struct id128 *batch_at_work, struct arena *arena,
                                       struct list *steps_out);

/* Finds the next steps of one batch, which need not be stored, whatever its rate. */
MUST_USE enum pawl_error wf_batch_page(struct engine *engine, const struct view *view,
                                       const struct batch_row *row,
                                       const struct batch_progress *progress, struct arena *arena,
                                       struct list *steps_out);

/* How many runs a batch has not come to, that are as its query wants them. are_more_out: and there
 * may be others. */
MUST_USE enum pawl_error wf_batch_left(struct engine *engine, const struct view *view,
                                       const struct batch_row *row,
                                       const struct batch_progress *progress, struct arena *arena,
                                       uint64_t *left_out, bool *are_more_out);

#endif
