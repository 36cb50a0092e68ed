/* Decides to which operations the argument `mayFail` of a function applies.
 *
 * Most background jobs need no operator: if a conversion fails or is cancelled, its user tries
 * again. For such an operation, an unknown outcome is only a note (rows/derived/note.h), and its
 * error tells the SDK to fail the run instead of pausing it. The engine decides both, so that they
 * agree with each other and among the SDKs. Work whose effect is known to matter is excepted.
 *
 * A result can be undeliverable because of one customer's data, so that fails a job too. This also
 * holds for the function's own output.
 */
#ifndef PAWL_WORKFLOW_TASKS_CODE_MAY_FAIL_H
#define PAWL_WORKFLOW_TASKS_CODE_MAY_FAIL_H

#include "workflow/run/eval/run.h"

/* Returns whether the argument applies to a new operation. */
bool code_may_fail(const struct definition *definition, const struct code_operation *operation,
                   struct bytes arguments);

/* Returns the errors of an operation to which the argument applies. */
enum tolerance { TOLERATES_NOTHING, TOLERATES_STEP, TOLERATES_CHILD, TOLERATES_LOST_RESULT };
enum tolerance code_tolerance(const struct decide *decide, const struct run *run,
                              const struct code_operation *operation);
bool code_error_may_fail(struct bytes error, enum tolerance tolerance);

/* Returns whether an undeliverable result or output fails the run instead of pausing it. */
bool code_fails_for_results(const struct decide *decide, const struct run *run);

#endif
