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
/* Returns a task with an effect, from index `first` on, that follows `step` in the same iteration
 * of any loop around it, or NULL. */
const struct task *dropped_step_find(struct task *const *tasks, const struct task *step,
                                     uint32_t first);

/* Searches the value of a document, because compiling it would be expensive. */
bool document_has_committing_step(struct bytes node);
/* Returns the task that makes the call of such a child wrong: earlier work that a cancel still
 * compensates, or a race that the child can lose. Returns NULL if the call accepts that. */
const struct task *child_commit_conflict_find(const struct definition *definition,
                                              const struct task *call);
/* Describes that conflict. The reason is also the name of its acceptance. */
struct definition_warning child_commit_conflict_describe(struct arena *arena,
                                                         const struct definition *definition,
                                                         const struct task *call,
                                                         const struct task *other);

#endif
