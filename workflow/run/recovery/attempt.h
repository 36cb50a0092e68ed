/* Reads a failure report: what the attempt has done, and whether another one can help. */
#ifndef PAWL_WORKFLOW_RUN_RECOVERY_ATTEMPT_H
#define PAWL_WORKFLOW_RUN_RECOVERY_ATTEMPT_H

#include "workflow/run/eval/run.h"

struct failed_attempt {
    enum work_outcome outcome; /* of this attempt alone */
    bool is_retryable;
    bool is_inferred; /* the worker has not stated the effect */
    bool is_recorded; /* false below cluster version 13, and in the replay of such a history */
};

/* Returns whether the error implies that the handler succeeded, and only its result was lost. */
bool wf_problem_is_of_result(const struct problem *problem);
/* Returns whether the error states or implies that the attempt has taken effect. */
bool wf_fault_has_effect(const struct msg_fault *reported);
/* Judges the report of decide->command, whose error is decide->fault. Adds the outcome to the step,
 * and makes the error final if the step has become unrepeatable. */
struct failed_attempt wf_attempt_judge(struct decide *decide, const struct run *run,
                                       const struct token *token, struct step_row *step);
/* Lists the step, which has ended, or stores its compensation, as the outcome demands. */
MUST_USE enum pawl_error wf_attempt_account(struct decide *decide, struct run *run,
                                            struct token *token, const struct step_row *step,
                                            const struct failed_attempt *attempt);

#endif
