/* Retries: whether an error is retried, and after how long. */
#ifndef PAWL_WORKFLOW_RUN_RECOVERY_RETRY_H
#define PAWL_WORKFLOW_RUN_RECOVERY_RETRY_H

#include "workflow/run/eval/evaluate.h"

struct retry_choice {
    bool is_retried;
    uint64_t delay_us;
};
/* Whether the conditions of a catch or a policy (NULL: none) take place->error, which is `.` there.
 */
MUST_USE enum pawl_error wf_error_matches(struct decide *decide, struct run *run,
                                          const struct place *place, const struct expression *when,
                                          const struct expression *except_when, bool *is_match_out);
/* Whether a policy allows one more retry of place->error after `retries` of them, and after what
 * delay. */
MUST_USE enum pawl_error wf_retry_choose(struct decide *decide, struct run *run,
                                         const struct place *place,
                                         const struct retry_policy *policy, uint32_t retries,
                                         uint64_t began_us, struct retry_choice *choice_out);
/* The policy of compensations, and the default retry of steps. */
struct retry_choice wf_retry_default(struct decide *decide, uint32_t retries);
/* Returns the delay of the token's retry: the policy's, or a longer one that the worker asks for.
 * Marks the token as postponed if the worker's delay is very long. */
uint64_t wf_retry_delay_us(const struct decide *decide, struct token *token, uint64_t policy_us);
/* The backoff alone: retry number `count` from 1, the jitter left out. Exposed for tests. */
uint64_t wf_backoff_us(enum backoff_kind kind, uint64_t delay_us, double factor, uint64_t max_us,
                       uint32_t count);

#endif
