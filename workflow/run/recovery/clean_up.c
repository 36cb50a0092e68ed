#include "workflow/run/recovery/clean_up.h"

#include "workflow/run/decision/timer_rows.h"
#include "workflow/run/recovery/attempt.h"
#include "workflow/run/storage/unknown.h"

/* The function cleans up after the step. That replaces neither a compensation nor the decision
 * about an at-most-once step, and says nothing about a lost worker, which may still be running. */
static enum pawl_error step_unlist(struct decide *decide, struct run *run,
                                   const struct step_row *step)
{
    struct list listed;
    if (step->has_compensation || step->is_at_most_once || step->losses > 0)
        return PAWL_OK;
    TRY(wf_unknown_list(decide, run, &listed));

    const struct unknown_step *entries = listed.elements;
    for (size_t i = 0; i < listed.count; i++)
        if (wf_unknown_has_number(&entries[i], decide->command->report.step))
            return wf_unknown_change(decide, run, entries[i].key, UNKNOWN_COMPLETED);
    return PAWL_OK;
}

enum pawl_error wf_stop_confirm(struct decide *decide, struct run *run, const struct step_row *step,
                                bool *was_awaited_out)
{
    const struct msg_report *report = &decide->command->report;
    *was_awaited_out = false;
    if (!run_has_rules_2(&run->row) || run->row.is_quarantined ||
        report->outcome == REPORT_DETACHED || !fence_equal(&step->fence, &report->fence) ||
        !id128_equal(step->session, decide->command->session))
        return PAWL_OK;

    for (struct token *token = run->tokens; token != NULL; token = token->next) {
        struct code_operation *stop =
            token->frame_count > 1 ? operation_find(run_code(&run->row), token->frames[1].round)
                                   : NULL;
        if (stop == NULL || stop->stopping_step != report->step || stop->has_stopped)
            continue;

        *was_awaited_out = stop->has_stopped = true;
        stop->until_us = 0;
        if (branch_place(&token->row) != BRANCH_SLEEPING)
            continue;

        /* A fork replays timers, but no rejected reports. */
        TRY(wf_timer_clear(decide, run, &token->row.due_us, &token->row.timer));
        token->row.due_us = decide->context->now_us;
        TRY(wf_timer_set(decide, run, TIMER_WAIT, token->row.due_us, &token->row.timer));
    }

    /* The function never sees the result of a revoked step that has completed all the same. */
    const bool has_completed =
        report->outcome == REPORT_COMPLETED || wf_fault_has_effect(&report->fault);
    return *was_awaited_out && !has_completed ? step_unlist(decide, run, step) : PAWL_OK;
}
