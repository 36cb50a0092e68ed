/* Evaluates the expressions of a rule with the checks for doubtful values (proto/reasons/doubts.h).
 *
 * A doubt fails with PAWL_E_EXPRESSION and its explanation, and sets `run->is_doubtful`. An
 * evaluation whose result is only compared with that of another one needs no checks. */
#ifndef PAWL_RULES_EVALUATE_H
#define PAWL_RULES_EVALUATE_H

#include "programs/common/rules/request.h"

enum checking { UNCHECKED, CHECKED };

/* A condition may order an absent value, because one source has messages of many kinds. */
MUST_USE enum pawl_error rule_condition_evaluate(struct rule_run *run,
                                                 const struct expression *condition,
                                                 struct bytes data, enum checking checking,
                                                 bool *holds_out, struct pawl_diag *diag);
/* The result lives in the run's arena. */
MUST_USE enum pawl_error rule_program_evaluate(struct rule_run *run,
                                               const struct rule_program *program,
                                               struct bytes data, enum checking checking,
                                               struct bytes *value_out, struct pawl_diag *diag);
/* Appends the items of a `split`, up to the first that exceeds RULE_ITEMS_MAX. */
MUST_USE enum pawl_error rule_items_evaluate(struct rule_run *run, const struct rule_program *split,
                                             struct bytes data, enum checking checking,
                                             struct buffer *items, size_t *count_out,
                                             struct pawl_diag *diag);

#endif
