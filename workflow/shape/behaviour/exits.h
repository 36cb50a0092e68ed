/* Checks where a rejection and the deadline of a human task lead. */
#ifndef PAWL_WORKFLOW_SHAPE_BEHAVIOUR_EXITS_H
#define PAWL_WORKFLOW_SHAPE_BEHAVIOUR_EXITS_H

#include "workflow/shape/behaviour/support/review.h"

MUST_USE enum pawl_error exits_check(const struct review *review, const struct task *human);
/* Checks what follows the timeout of a `listen`. */
MUST_USE enum pawl_error event_deadline_check(const struct review *review,
                                              const struct task *listen);
/* Checks a pawl.compensate, which in a `catch` covers only the steps of that `try`. */
MUST_USE enum pawl_error caught_failure_check(const struct review *review, const struct task *undo);

#endif
