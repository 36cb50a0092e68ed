/* Retries: whether, and after how long. Retry number n from 1: constant d, linear d*n, exponential
 * d*factor^(n-1), never more than maxDelay; then a jitter drawn evenly from its range is added.
 *
 * In the conditions of a policy, as in those of a catch, `.` is the error; in its durations it is
 * the input. */
#include "workflow/run/recovery/retry.h"

#include "workflow/rows/derived/attention.h"
#include "workflow/run/decision/decision.h"
#include "workflow/time/duration.h"

uint64_t wf_backoff_us(enum backoff_kind kind, uint64_t delay_us, double factor, uint64_t max_us,
                       uint32_t count)
{
    double delay = (double)delay_us;
    switch (kind) {
    case BACKOFF_CONSTANT:
        break;
    case BACKOFF_LINEAR:
        delay *= count;
        break;
    case BACKOFF_EXPONENTIAL:
        if (delay > 0 && factor > 1)
            for (uint32_t i = 1; i < count && delay < (double)max_us; i++)
                delay *= factor;
        break;
    }
    return delay < (double)max_us ? (uint64_t)delay : max_us;
}

enum pawl_error wf_error_matches(struct decide *decide, struct run *run, const struct place *place,
                                 const struct expression *when,
                                 const struct expression *except_when, bool *is_match_out)
{
    struct place of_error = *place;
    bool is_met = true, is_excepted = false;
    if (!run->definition->has_format_4_rules)
        of_error.dot = place->error;
    if (when != NULL)
        TRY(wf_evaluate_truth(decide, run, &of_error, when, &is_met));
    if (is_met && except_when != NULL)
        TRY(wf_evaluate_truth(decide, run, &of_error, except_when, &is_excepted));
    *is_match_out = is_met && !is_excepted;
    return PAWL_OK;
}

static enum pawl_error jitter_draw(struct decide *decide, struct run *run,
                                   const struct place *place, const struct retry_policy *policy,
                                   uint64_t *jitter_out)
{
    uint64_t from_us, to_us;
    *jitter_out = 0;
    if (!policy->jitter_to.is_given)
        return PAWL_OK;
    TRY(wf_duration(decide, run, place, &policy->jitter_from, &from_us));
    TRY(wf_duration(decide, run, place, &policy->jitter_to, &to_us));
    *jitter_out = from_us;
    if (to_us > from_us)
        *jitter_out += wf_random(decide) % (to_us - from_us + 1);
    return PAWL_OK;
}

/* The random part of a delay decides whether the next attempt comes in time: in a past it is known.
 */
static bool was_retried(const struct run *run, const struct place *place)
{
    const struct bytes retried = run->reliving->retried;
    return retried.size > 0 && (place->token->row.undoing.is_on ||
                                bytes_equal(retried, wf_run_task(run, place->frame)->pointer));
}

enum pawl_error wf_retry_choose(struct decide *decide, struct run *run, const struct place *place,
                                const struct retry_policy *policy, uint32_t retries,
                                uint64_t began_us, struct retry_choice *choice_out)
{
    uint64_t delay_us, max_us = DURATION_US_MAX, jitter_us, total_us;
    bool is_match = true;
    *choice_out = (struct retry_choice){.is_retried = false};
    if (policy->has_count && retries >= policy->count)
        return PAWL_OK;
    if (!run->definition->has_format_4_rules || !place->token->row.undoing.is_on)
        TRY(wf_error_matches(decide, run, place, policy->when, policy->except_when, &is_match));
    if (!is_match)
        return PAWL_OK;
    TRY(wf_duration(decide, run, place, &policy->delay, &delay_us));
    if (policy->delay_max.is_given)
        TRY(wf_duration(decide, run, place, &policy->delay_max, &max_us));
    TRY(jitter_draw(decide, run, place, policy, &jitter_us));
    delay_us =
        jitter_us + wf_backoff_us(policy->backoff, delay_us, policy->factor, max_us, retries + 1);
    if (policy->total_limit.is_given) {
        TRY(wf_duration(decide, run, place, &policy->total_limit, &total_us));
        if (run->reliving != NULL ? !was_retried(run, place)
                                  : decide->context->now_us + delay_us > began_us + total_us)
            return PAWL_OK;
    }
    *choice_out = (struct retry_choice){.is_retried = true, .delay_us = delay_us};
    return PAWL_OK;
}

struct retry_choice wf_retry_default(struct decide *decide, uint32_t retries)
{
    enum { DELAY_US = 500000, DELAY_US_MAX = 60000000 };
    if (retries + 1 >= COMPENSATION_ATTEMPTS)
        return (struct retry_choice){.is_retried = false};
    const uint64_t delay_us =
        wf_backoff_us(BACKOFF_EXPONENTIAL, DELAY_US, 2, DELAY_US_MAX, retries + 1);
    return (struct retry_choice){true, delay_us + wf_random(decide) % (delay_us / 4)};
}

uint64_t wf_retry_delay_us(const struct decide *decide, struct token *token, uint64_t policy_us)
{
    const uint64_t asked_us = decide->fault.retry_after_us;
    token->row.is_postponed = asked_us > policy_us && asked_us > POSTPONED_US;
    return asked_us > policy_us ? asked_us : policy_us;
}
