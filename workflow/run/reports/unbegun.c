#include "workflow/run/reports/unbegun.h"

#include <assert.h>

#include "proto/reasons/details.h"
#include "workflow/rows/mutant.h"
#include "workflow/run/control/control.h"
#include "workflow/run/control/settle.h"
#include "workflow/run/decision/commands.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/execute/step.h"
#include "workflow/run/recovery/evidence.h"
#include "workflow/run/recovery/lost_attempt.h"
#include "workflow/run/storage/unknown.h"

/* Finds the entry that lists this step, and no other, as unknown; or NULL. */
static enum pawl_error entry_find(struct decide *decide, struct run *run, uint32_t number,
                                  const struct unknown_step **entry_out)
{
    struct list listed;
    TRY(wf_unknown_list(decide, run, &listed));

    *entry_out = NULL;
    for (size_t i = 0; i < listed.count; i++) {
        const struct unknown_step *entry = &((const struct unknown_step *)listed.elements)[i];
        const bool is_unknown = !entry->is_interrupted && entry->cause == LISTED_OTHERWISE &&
                                entry->late.effect != EFFECT_DONE;
        if (is_unknown && entry->numbers.count == 1 && wf_unknown_has_number(entry, number))
            *entry_out = entry;
    }
    return PAWL_OK;
}

/* Finds whether the run is compensating the step, or has given its key to a further attempt. */
static enum pawl_error key_is_busy(struct decide *decide, struct run *run,
                                   const struct unknown_step *entry, bool *is_busy_out)
{
    struct token *awaiting;
    TRY(wf_settle_token_find(decide, run, entry->key, &awaiting));
    *is_busy_out = awaiting != NULL && (!wf_unknown_has_number(entry, awaiting->row.step) ||
                                        step_state_of(&awaiting->row.awaited) != STEP_SHELVED);

    struct pending_undo *pending;
    TRY(wf_settle_undo_find(decide, run, entry->covered_by, &pending));
    for (const struct token *token = run->tokens; token != NULL && pending != NULL;
         token = token->next)
        *is_busy_out |= token->row.undoing.undo == pending->number && !pending->is_unknown;
    return PAWL_OK;
}

/* Settles the reported step, whose attempts are all ruled out. Returns PAWL_E_STALE, and changes
 * nothing, if that does not answer every question about its key. */
static enum pawl_error step_settle(struct decide *decide, struct run *run)
{
    const struct command *asked = decide->command;
    const struct unknown_step *entry;
    TRY(entry_find(decide, run, asked->report.step, &entry));
    if (entry == NULL || run->row.past_versions.count > 0)
        return PAWL_E_STALE;

    bool is_busy = false;
    if (run->tokens != NULL) {
        TRY(wf_run_define(decide, run));
        TRY(key_is_busy(decide, run, entry, &is_busy));
    }
    if (is_busy)
        return PAWL_E_STALE;
    if (run->row.status == RUN_PAUSED)
        TRY(wf_answer_schedule(decide, run, asked->report.step));

    const struct command settle = {.kind = CMD_CONTROL,
                                   .session = asked->session,
                                   .control = {.run = run->id,
                                               .act = CONTROL_SETTLE,
                                               .key = entry->key,
                                               .effect = EFFECT_NONE,
                                               .by = BYTES_LITERAL("worker"),
                                               .reason = BYTES_LITERAL(UNBEGUN_REASON)}};
    decide->command = &settle;
    const enum pawl_error error = wf_control_carry_out(decide, run);
    decide->command = asked;
    return error;
}

/* The step is already being retried, so the end of that attempt decides. */
static enum pawl_error statement_keep(struct decide *decide, struct run *run,
                                      const struct step_row *step)
{
    const struct msg_report *report = &decide->command->report;
    struct token *token = wf_step_token(run, report->step);
    assert(token != NULL);
    TRY(wf_step_put(decide, run, token, step));

    const struct journal_event event = {.kind = EV_REPORT_REJECTED,
                                        .step = report->step,
                                        .fence = report->fence,
                                        .session = decide->command->session,
                                        .detail = BYTES_LITERAL(DETAIL_REPORT_UNSTARTED)};
    TRY(wf_journal(decide, run, &event));
    return wf_run_finish(decide, run);
}

static enum pawl_error stale_return_take(struct decide *decide)
{
    const struct msg_report *report = &decide->command->report;
    struct run run;
    struct step_row step;
    TRY(wf_run_load(decide, report->run, &run));
    const enum pawl_error error = wf_step_get(decide, &run, report->step, &step);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_E_STALE : error;

    const bool is_lost_attempt = !id128_is_none(step.lost_session) &&
                                 id128_equal(step.lost_session, decide->command->session) &&
                                 step.lost_index == report->fence.index;
    if (!is_lost_attempt || run.row.is_quarantined)
        return PAWL_E_STALE;

    wf_attempt_rule_out(&step);
    step.lost_session = (struct id128){{0}}; /* so that a repeated report counts once */
    if (step_is_awaited(&step))
        TRY(statement_keep(decide, &run, &step));
    else if (wf_attempts_are_ruled_out(&step) || WF_MUTANT(DOUBT_RULED_OUT))
        TRY(step_settle(decide, &run));
    else
        return PAWL_E_STALE;

    /* Unlike a returned error, this rejection keeps the changes. */
    decide->decision->rejection =
        diag_fail(&decide->decision->diag, PAWL_E_STALE, "%s", pawl_error_text(PAWL_E_STALE));
    return PAWL_OK;
}

static enum pawl_error last_failure_settle(struct decide *decide)
{
    struct run run;
    TRY(wf_run_load(decide, decide->command->report.run, &run));

    const enum pawl_error error = step_settle(decide, &run);
    return error == PAWL_E_STALE ? PAWL_OK : error;
}

enum pawl_error wf_report_and_settle(struct decide *decide)
{
    const enum pawl_error error = wf_report(decide);
    if (error == PAWL_E_STALE && decide->command->report.outcome == REPORT_RETURNED)
        return stale_return_take(decide);
    if (error == PAWL_OK && decide->is_step_ruled_out)
        return last_failure_settle(decide);
    return error;
}
