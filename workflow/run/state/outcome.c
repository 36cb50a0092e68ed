/* Decides whether a step that has failed or was interrupted may run again.
 *
 * Retry policies, compensations and repairs must agree on what a step may have done. A step
 * therefore stores one outcome, and the table below gives the consequences of each. The outcomes
 * are ordered from "nothing happened" to "it happened", and a further failure never lowers one. An
 * attempt that ends without a report counts as unknown.
 *
 * For example, the first attempt of a charge loses its worker, and the second is rejected without
 * an effect. The step's outcome stays unknown, because the first may have happened.
 */
#include "workflow/run/state/outcome.h"

#include <assert.h>

/* clang-format off */
static const struct outcome_rule rules[] = {
    [OUTCOME_UNRECORDED] =
        {EFFECT_UNSTATED, REPEATS_FREELY,              ACCOUNTS_NOTHING,      RENEWAL_ALLOWED},
    [OUTCOME_NONE] =
        {EFFECT_NONE,     REPEATS_FREELY,              ACCOUNTS_NOTHING,      RENEWAL_OFFERED},
    [OUTCOME_PRESUMED_NONE] =
        {EFFECT_NONE,     REPEATS_FREELY,              ACCOUNTS_NOTHING,      RENEWAL_ALLOWED},
    [OUTCOME_UNKNOWN] =
        {EFFECT_UNKNOWN,  REPEATS_UNLESS_AT_MOST_ONCE, ACCOUNTS_AS_UNKNOWN,   RENEWAL_REJECTED},
    [OUTCOME_RESULT_LOST] =
        {EFFECT_DONE,     REPEATS_UNLESS_AT_MOST_ONCE, ACCOUNTS_AS_COMPLETED, RENEWAL_REJECTED},
    [OUTCOME_DONE] =
        {EFFECT_DONE,     REPEATS_ON_REQUEST,          ACCOUNTS_AS_COMPLETED, RENEWAL_REJECTED},
};
/* clang-format on */

const struct outcome_rule *wf_outcome_rule(enum work_outcome outcome)
{
    assert(outcome <= OUTCOME_DONE);
    return &rules[outcome];
}

bool wf_step_records_outcome(const struct step_row *step)
{
    return step_state_of(step) != STEP_NONE && !step->is_child && !step->is_human;
}

bool wf_step_has_outcome(const struct step_row *step)
{
    return wf_step_records_outcome(step) && !step->is_undo;
}

bool wf_step_is_harmless(const struct step_row *step)
{
    return step->nature != NATURE_WRITE && !step->has_compensation && !step->is_at_most_once;
}

enum work_outcome wf_step_outcome(const struct step_row *step)
{
    const bool is_unreported =
        step_was_out(step) && (step_is_running(step) || step_state_of(step) == STEP_ABANDONED);
    const bool is_doubtful = is_unreported || step->losses > 0 || step->was_handed_over;

    if (is_doubtful && wf_step_records_outcome(step) && step->outcome < OUTCOME_UNKNOWN)
        return OUTCOME_UNKNOWN;
    return (enum work_outcome)step->outcome;
}

bool wf_step_is_sent_once(const struct step_row *step)
{
    return step->is_at_most_once || step->write == WRITE_SENT;
}

bool wf_step_awaits_loss(const struct step_row *step)
{
    return step_state_of(step) == STEP_HELD && wf_step_is_sent_once(step) && step_was_out(step);
}

bool wf_outcome_is_unrepeatable(const struct step_row *step)
{
    const enum repetition repetition = wf_outcome_rule(step->outcome)->repetition;
    return (repetition == REPEATS_ON_REQUEST && !WF_MUTANT(ACCEPTED_RESENT)) ||
           (repetition == REPEATS_UNLESS_AT_MOST_ONCE && step->is_at_most_once);
}

bool wf_step_is_unrepeatable(const struct step_row *step)
{
    const bool is_accounted_for = step_is_held(step) && step->outcome != OUTCOME_UNRECORDED;
    return wf_outcome_is_unrepeatable(step) ||
           (step->is_at_most_once && step_was_out(step) && !is_accounted_for);
}

bool wf_attempt_is_unseen(const struct decide *decide, const struct step_row *step)
{
    return step->fence.index == decide->context->index;
}

bool wf_revoked_is_unrepeatable(const struct decide *decide, const struct step_row *step)
{
    const bool is_unseen =
        step_state_of(step) == STEP_OUT && !step->is_child && wf_attempt_is_unseen(decide, step);
    return is_unseen ? wf_outcome_is_unrepeatable(step) : wf_step_is_unrepeatable(step);
}

enum pawl_error wf_step_needs_consent(const struct changes *rows, struct id128 run,
                                      const struct token_row *token, bool *needs_out)
{
    const bool may_have_written = token->awaited.write == WRITE_SENT;
    *needs_out = may_have_written || wf_step_is_unrepeatable(&token->awaited);
    if (!*needs_out || may_have_written || token->awaited.outcome != OUTCOME_UNRECORDED)
        return PAWL_OK;

    /* Below cluster version 13, the only evidence is that the attempt ended without a report. */
    struct step_row attempt;
    TRY(changes_get_row(rows, TABLE_STEP, key_run_number(rows->arena, run, token->step),
                        &schema_step_row, &attempt));
    *needs_out = step_state_of(&attempt) == STEP_ABANDONED;
    return PAWL_OK;
}

void wf_outcome_record(struct step_row *step)
{
    step->outcome = (uint8_t)wf_step_outcome(step);
}
