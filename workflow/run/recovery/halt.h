/* A halted token keeps its place in an open run, in the form that a failed run uses, so the repair
 * commands treat both alike. It waits for its step's next attempt, an operator, or a drain. */
#ifndef PAWL_WORKFLOW_RUN_RECOVERY_HALT_H
#define PAWL_WORKFLOW_RUN_RECOVERY_HALT_H

#include "workflow/run/eval/run.h"

/* Unless the definition is standard, schedules another attempt of the step that has just failed
 * with decide->fault, which is retryable, or stops before it would repeat a write. */
MUST_USE enum pawl_error wf_halt_for_retry(struct decide *decide, struct run *run,
                                           struct token *token, bool *is_retried_out);
/* Keeps decide->fault, which is packed, until a drain has finished. `error` has its source, its
 * depth and whether it is caught. */
MUST_USE enum pawl_error wf_halt_with_fault(struct decide *decide, struct run *run,
                                            struct token *token, struct kept_error error);
/* Keeps it with an incident instead. The timeout of the failed task stops, and the others
 * continue. */
MUST_USE enum pawl_error wf_halt_with_incident(struct decide *decide, struct run *run,
                                               struct token *token, struct bytes reason);
/* Opens an incident about decide->doubt, and stops all timeouts around the token, because a `catch`
 * would see those. Unless a move is doubted, the token keeps decide->fault, which is packed. After
 * DOUBTED_NOTHING, an acceptance repeats the failed step. */
MUST_USE enum pawl_error wf_halt_with_doubt(struct decide *decide, struct run *run,
                                            struct token *token, enum doubted doubted);
/* Like wf_run_pause, for a doubt that cannot be accepted. `name` is that of the task or step. */
MUST_USE enum pawl_error wf_pause_with_doubt(struct decide *decide, struct run *run,
                                             struct token *token, const struct doubt *doubt,
                                             struct bytes name, struct bytes pointer);
MUST_USE enum pawl_error wf_halt_timeout_stop(struct decide *decide, struct run *run,
                                              struct token *token);
/* The token is at a `try` between two attempts. If the next one would repeat an unrepeatable step,
 * opens an incident instead, as `onFault: pause` does. */
MUST_USE enum pawl_error wf_halt_repetition(struct decide *decide, struct run *run,
                                            struct token *token, bool *is_stopped_out);
/* Returns whether another attempt of the step would repeat a write (repetition/writes.h). */
bool wf_write_must_stop(const struct run *run, const struct token *token,
                        const struct step_row *step);
/* Opens an incident instead, which no `catch` sees. The attempt has ended with decide->fault. */
MUST_USE enum pawl_error wf_halt_write(struct decide *decide, struct run *run, struct token *token);
/* Sets decide->fault to the error that the token has kept. */
MUST_USE enum pawl_error wf_halt_fault_get(struct decide *decide, struct run *run,
                                           const struct token *token);
/* Stops a `try` that waits for its next attempt, with an incident about decide->fault. */
MUST_USE enum pawl_error wf_halt_between_attempts(struct decide *decide, struct run *run,
                                                  struct token *token);

#endif
