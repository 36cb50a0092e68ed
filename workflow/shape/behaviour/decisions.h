/* Finds human tasks whose answer, or whose corrected data, changes nothing. */
#ifndef PAWL_WORKFLOW_SHAPE_BEHAVIOUR_DECISIONS_H
#define PAWL_WORKFLOW_SHAPE_BEHAVIOUR_DECISIONS_H

#include "workflow/shape/behaviour/review.h"

/* Returns whether a condition can depend on the answer to a human task. */
bool read_tests_answer(const struct review *review, const struct logged_read *read,
                       const struct task *human);
MUST_USE enum pawl_error decision_check(const struct review *review, const struct task *human);

#endif
