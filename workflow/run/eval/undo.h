/* How to undo what steps have done: captured when a step completes, or when its outcome stays
 * unknown, and kept until it is undone or the run ends. */
#ifndef PAWL_WORKFLOW_RUN_UNDO_H
#define PAWL_WORKFLOW_RUN_UNDO_H

#include "workflow/run/eval/run.h"

/* Note how to undo what the innermost frame's call did. */
MUST_USE enum pawl_error wf_undo_capture(struct decide *decide, struct run *run,
                                         struct token *token, struct bytes output);
/* What a child has done that did this step of the innermost frame can be undone, by itself.
 * PAWL_E_EXPRESSION: there are too many. */
MUST_USE enum pawl_error wf_undo_capture_child(struct decide *decide, struct run *run,
                                               const struct token *token,
                                               const struct step_row *step);
/* The number under which that is noted; 0: it is not. */
uint32_t wf_undo_of_child(const struct run *run, struct id128 child);
/* That is not noted any more, unless it is being undone. */
MUST_USE enum pawl_error wf_undo_drop_child(struct decide *decide, struct run *run,
                                            struct id128 child);
/* Like wf_undo_capture, for a call that has failed with decide->fault, if its definition wants it
 * undone when its outcome is unknown. If that cannot be noted, a fault that says so takes the place
 * of the other. */
MUST_USE enum pawl_error wf_undo_capture_unknown(struct decide *decide, struct run *run,
                                                 struct token *token);
/* Whose work it undoes; NULL: there is no such one. */
const struct task *wf_undo_task(const struct run *run, uint32_t number);
MUST_USE enum pawl_error wf_undo_get(struct decide *decide, const struct run *run, uint32_t number,
                                     struct undo_row *undo_out);
/* One that is kept, changed. */
MUST_USE enum pawl_error wf_undo_put(struct decide *decide, const struct run *run, uint32_t number,
                                     const struct undo_row *undo);
MUST_USE enum pawl_error wf_undo_delete(struct decide *decide, struct run *run, uint32_t number);
/* Gives the tasks in the scope of a compensation new idempotency keys, unless it has completed a
 * step and so did that before: work that is redone after a compensation is new work. It
 * does nothing if the scope includes concurrent branches, whose attempts must keep their keys. */
MUST_USE enum pawl_error wf_undo_keys_renew(struct decide *decide, struct run *run,
                                            const struct token *token);
/* Such a compensation calls this instead, before each step. Only the compensated task gets new
 * keys, and only if a `try` can repeat it. */
MUST_USE enum pawl_error wf_undo_key_renew(struct decide *decide, struct run *run,
                                           const struct token *token,
                                           const struct pending_undo *pending);
/* Gives each compensation that a fork inherits a visit of its own. If the fork runs the step again,
 * it does so under another key, and both effects have to be compensated. */
MUST_USE enum pawl_error wf_undos_detach(struct decide *decide, struct run *run);
/* None is kept any more. */
MUST_USE enum pawl_error wf_undos_drop(struct decide *decide, struct run *run);

#endif
