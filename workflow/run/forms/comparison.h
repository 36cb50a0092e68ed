/* `x-compare` in a form: compares a field with another or with today, which JSON Schema cannot. */
#ifndef PAWL_WORKFLOW_RUN_COMPARISON_H
#define PAWL_WORKFLOW_RUN_COMPARISON_H

#include "workflow/run/decision/decide.h"

/* Returns PAWL_E_INVALID if `data` breaks a rule of `form`. The message ends with `consequence`. */
MUST_USE enum pawl_error wf_comparisons_check(struct decide *decide, struct bytes form,
                                              struct bytes data, const char *consequence);

#endif
