/* Reduces a result that is sensitive or large with the task's `output.as`.
 * workflow/run/eval/output_filter.h describes the engine's side. */
#ifndef PAWL_RESULTS_REDUCTION_H
#define PAWL_RESULTS_REDUCTION_H

#include "proto/base/arena.h"
#include "proto/base/limits.h"
#include "proto/value/value.h"

/* Of a response, the output of a program or the rows of a step, before they are reduced. */
enum { UNREDUCED_BYTES_MAX = LARGE_VALUE_BYTES_MAX };

/* Evaluates a jq program on a value of any size, for one thread at a time, and appends its first
 * output. An empty `input` only checks the program. Returns PAWL_E_EXPRESSION if that fails. */
MUST_USE enum pawl_error reduction_evaluate(struct bytes program, struct bytes input,
                                            struct buffer *out, struct pawl_diag *diag);
/* Applies `filter`, if there is one, to a result that the engine could not read in full. Returns
 * PAWL_E_EXPRESSION if that fails or leaves too much, and PAWL_E_LIMIT for an unfiltered excess. */
MUST_USE enum pawl_error reduction_apply(struct bytes filter, struct buffer *result,
                                         struct pawl_diag *diag);

/* Reads a step's argument `sensitive`. Returns NULL, or why the step must not run. */
const char *reduction_read_sensitive(struct bytes arguments, struct bytes filter,
                                     bool is_compensation, bool *is_sensitive_out);
/* Like reduction_apply, for a result of any size. That of a compensation becomes null. */
MUST_USE enum pawl_error reduction_apply_sensitive(struct bytes filter, bool is_compensation,
                                                   struct buffer *result, struct pawl_diag *diag);

#endif
