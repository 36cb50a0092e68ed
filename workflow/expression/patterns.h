/* Checks the constant regular expressions of a jq program without its data. */
#ifndef PAWL_WORKFLOW_EXPRESSION_PATTERNS_H
#define PAWL_WORKFLOW_EXPRESSION_PATTERNS_H

#include "workflow/expression/expression.h"

/* Returns true if a call always fails because of its pattern or flags; `diag` has the error. */
bool expression_has_invalid_pattern(const struct expression *expression, struct pawl_diag *diag);

#endif
