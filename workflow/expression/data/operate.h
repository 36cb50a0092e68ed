/* Operators between datums. */
#ifndef PAWL_WORKFLOW_EXPRESSION_OPERATE_H
#define PAWL_WORKFLOW_EXPRESSION_OPERATE_H

#include "workflow/expression/syntax/node.h"

bool operate(struct work *work, enum operation operation, struct datum left, struct datum right,
             struct datum *result_out);
/* Returns the result of `<`, `<=`, `>` or `>=` for operands in that order. */
bool order_fits(enum operation operation, int order);
/* a + b, for `add`. An object that the edit has made is changed in place. */
bool operate_add_within(struct work *work, struct datum a, struct datum b, uint32_t edit,
                        struct datum *sum_out);
/* `+` or `*` for the state of a `reduce` (syntax/in_place.h). */
bool operate_in_place(struct work *work, enum operation operation, struct datum state,
                      struct datum b, struct datum *result_out);
/* The parts of text between separators, as an array. */
bool operate_split(struct work *work, struct bytes text, struct bytes separator,
                   struct datum *parts_out);

#endif
