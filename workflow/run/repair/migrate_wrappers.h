/* A migration by block moves a waiting run into and out of wrappers (counterpart.h).
 *
 * Idempotency keys and the paths of loop items have one counter for each frame, so other frames
 * give them other meanings. Nothing may therefore still depend on them, and all later steps get
 * new keys. */
#ifndef PAWL_WORKFLOW_RUN_MIGRATE_WRAPPERS_H
#define PAWL_WORKFLOW_RUN_MIGRATE_WRAPPERS_H

#include "workflow/definition/analysis/counterpart.h"
#include "workflow/run/eval/run.h"

/* Returns whether a frame enters or leaves a wrapper, a call leaves one of these frames, or one
 * of them is a race that gains a branch. */
bool wf_wrappers_differ(const struct counterparts *tasks, const struct task_frame *frames,
                        uint32_t count);
/* Returns whether the token, which is still in the old version, allows a change of wrappers. */
bool wf_wrappers_can_change(const struct run *run, const struct counterparts *tasks,
                            const struct token *token);
/* Gives each token, which is in the new version, exactly the frames around its innermost task,
 * and starts the new branches of races. */
MUST_USE enum pawl_error wf_wrappers_change(struct decide *decide, struct run *run);

#endif
