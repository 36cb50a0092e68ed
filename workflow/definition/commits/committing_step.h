/* Checks the place of each step that has the option `commit`. */
#ifndef PAWL_WORKFLOW_DEFINITION_COMMITS_COMMITTING_STEP_H
#define PAWL_WORKFLOW_DEFINITION_COMMITS_COMMITTING_STEP_H

#include "workflow/definition/read/compile.h"

/* Rejects a definition that could compensate the work in such a step's scope although the step has
 * taken effect: by storing a compensation after it, or by running one concurrently with it. */
MUST_USE enum pawl_error bypassed_commits_reject(struct compile *compile);
/* Warns of each such step that has no compensation in its scope, and none before it. */
MUST_USE enum pawl_error empty_commits_find(struct compile *compile);
/* Adds a blocking finding if a cancel can reverse work before a step with `commit: true`, or drop a
 * step after it. */
MUST_USE enum pawl_error narrow_commits_find(struct compile *compile);

/* Returns whether a run that performs both tasks finishes `earlier` before it starts `later`. */
bool task_precedes(struct task *const *tasks, uint32_t earlier, uint32_t later);
/* Returns the innermost task that contains both. */
const struct task *task_around(struct task *const *tasks, uint32_t one, uint32_t other);
/* Returns a task before `step` whose compensation is still pending after it, unless that task
 * accepts `commit-too-narrow`. Otherwise returns NULL. */
const struct task *uncommitted_work_find(const struct definition *definition,
                                         const struct task *step);
/* Returns a task with an effect, from index `first` on, that follows `step` in the same iteration
 * of any loop around it, or NULL. */
const struct task *dropped_step_find(struct task *const *tasks, const struct task *step,
                                     uint32_t first);

/* Searches the value of a document, because compiling it would be expensive. */
bool document_has_committing_step(struct bytes node);
/* Describes the call of such a child, after which a cancel still compensates `work`. */
struct definition_warning narrow_child_describe(struct arena *arena,
                                                const struct definition *definition,
                                                const struct task *call, const struct task *work);

#endif
