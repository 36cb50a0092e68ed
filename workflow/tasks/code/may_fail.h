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

#include "workflow/tasks/code/command.h"

/* Returns whether the argument applies to a new operation. */
bool code_may_fail(const struct definition *definition, const struct code_operation *operation,
                   struct bytes arguments);

/* Returns the errors of an operation to which the argument applies. */
enum tolerance { TOLERATES_NOTHING, TOLERATES_STEP, TOLERATES_CHILD, TOLERATES_LOST_RESULT };
enum tolerance code_tolerance(const struct decide *decide, const struct run *run,
                              const struct code_operation *operation);
bool code_error_may_fail(struct bytes error, enum tolerance tolerance);

/* Makes the output of a job undeliverable if it exceeds the namespace's quota, also in the
 * command's event. Ignores any other command. */
MUST_USE enum pawl_error code_output_admit(struct decide *decide, const struct run *run,
                                           struct code_command *command, struct bytes *event);
/* Returns the error of a job whose output is undeliverable. Any other function stops, so that
 * corrected code can return again; then it rejects the turn. */
MUST_USE enum pawl_error code_output_error_make(struct decide *decide, const struct run *run,
                                                struct bytes cause, struct bytes *error_out);

#endif
