#include "workflow/run/recovery/lost_attempt.h"

#include "workflow/run/state/outcome.h"

/* A `try` that runs again, or a migration, can give a new step a key that was used before. */
static bool has_clean_past(const struct run *run, const struct token *token,
                           const struct step_row *step)
{
    if (step->losses > 0 || step->was_handed_over || run->row.past_versions.count > 0)
        return false;
    if (step->outcome != OUTCOME_UNRECORDED)
        return step->outcome == OUTCOME_NONE;

    for (uint32_t i = 1; i < token->frame_count; i++)
        if (token->frames[i].retries > 0)
            return false;
    return step->attempt == 1;
}

void wf_lost_attempt_note(const struct run *run, const struct token *token, struct step_row *step)
{
    if (run->reliving != NULL || !wf_step_has_outcome(step) || step_is_turn(&run->row, step))
        return;
    if (step->lost_index != 0 || !step_was_out(step) || !has_clean_past(run, token, step))
        return;

    step->lost_index = step->fence.index;
    step->lost_session = step->session;
    step->doubtful_count = 1;
}
