#include "workflow/run/reports/answer.h"

#include <assert.h>

#include "workflow/rows/mutant.h"
#include "workflow/run/control/control.h"
#include "workflow/run/control/settle.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/eval/undo.h"
#include "workflow/run/execute/ending.h"
#include "workflow/run/execute/step.h"
#include "workflow/run/recovery/lost_attempt.h"
#include "workflow/run/repair/link.h"
#include "workflow/run/storage/unknown.h"
#include "workflow/run/warnings/fallback.h"
#include "workflow/run/warnings/overdue.h"

static bool is_unattended(const struct token *token)
{
    return token != NULL && token_row_has_incident(&token->row) && !token->row.is_attended;
}

static bool is_overdue(const struct decide *decide, const struct task_frame *frame)
{
    return frame->timeout_us != 0 && frame->timeout_us <= decide->context->now_us;
}

/* Returns whether the token has stopped at its step, and no block around it has timed out. */
static bool has_stopped_at_step(const struct decide *decide, const struct run *run,
                                const struct token *token)
{
    if (!is_unattended(token) || wf_token_state(token).tag != BRANCH_FAILED ||
        step_state_of(&token->row.awaited) != STEP_SHELVED)
        return false;

    const uint64_t overdue_us = wf_overdue_us(&run->row, run->definition);
    if (overdue_us != 0 && overdue_us <= decide->context->now_us)
        return false;

    for (uint32_t i = 0; i + 1 < token->frame_count; i++)
        if (is_overdue(decide, &token->frames[i]))
            return false;
    return true;
}

static enum pawl_error command_carry_out(struct decide *decide, struct run *run,
                                         struct msg_control control)
{
    struct command command = {.kind = CMD_CONTROL, .control = control};
    command.control.run = run->id;
    if (control.by.size == 0)
        command.control.by = BYTES_LITERAL("worker");

    const struct command *asked = decide->command;
    decide->command = &command;
    const enum pawl_error error = wf_control_carry_out(decide, run);
    decide->command = asked;
    return error;
}

/* ---- a step that never started ---- */

static enum pawl_error unbegun_retry(struct decide *decide, struct run *run,
                                     const struct token *token, const struct step_row *step)
{
    const bool is_only_doubt = step_state_of(step) == STEP_ABANDONED || step->was_declined;
    if (!is_only_doubt || !has_stopped_at_step(decide, run, token) ||
        is_overdue(decide, wf_token_top(token)))
        return PAWL_OK;

    /* A settlement does not reach a failed step whose error a function is looking at. */
    const struct step_row *kept = &token->row.awaited;
    if (kept->outcome != OUTCOME_PRESUMED_NONE && !wf_attempts_are_ruled_out(kept))
        return PAWL_OK;

    const struct msg_control retry = {.act = CONTROL_RETRY,
                                      .incident = token->row.incident,
                                      .reason = BYTES_LITERAL("no worker has started the step")};
    return command_carry_out(decide, run, retry);
}

/* ---- a late report ---- */

/* Returns what the entry's late report proves about all attempts of the step. */
static enum step_effect proven_effect(const struct unknown_step *entry, const struct step_row *step)
{
    if (entry->sole_effect != EFFECT_UNSTATED)
        return (enum step_effect)entry->sole_effect;

    /* The step had further attempts, such as a declined repetition, but none had an effect. */
    const bool is_sole =
        entry->numbers.count == 1 && step->lost_index != 0 && step->doubtful_count == 1;
    return is_sole && entry->late.effect == EFFECT_DONE ? EFFECT_DONE : EFFECT_UNKNOWN;
}

/* Finds whether an unattended incident asks if the step is to be compensated. The compensation of a
 * reusable task also depends on its other steps, so no single report decides that one. */
static enum pawl_error compensation_asks(struct decide *decide, struct run *run,
                                         const struct unknown_step *entry, bool *asks_out)
{
    struct pending_undo *pending = NULL;
    if (bytes_equal(entry->covered_by, entry->key))
        TRY(wf_settle_undo_find(decide, run, entry->key, &pending));

    *asks_out = pending != NULL && pending->number == run->row.question_undo &&
                !run->row.is_question_attended;
    for (const struct token *token = run->tokens; token != NULL && pending != NULL;
         token = token->next)
        *asks_out |= is_unattended(token) && wf_undo_undecided(run, token) == pending;
    return PAWL_OK;
}

static enum pawl_error report_settle(struct decide *decide, struct run *run,
                                     const struct token *token, const struct step_row *step,
                                     const struct unknown_step *entry)
{
    enum step_effect effect = proven_effect(entry, step);
    if (effect == EFFECT_UNKNOWN || entry->is_compensated)
        return PAWL_OK;

    bool is_asked;
    TRY(compensation_asks(decide, run, entry, &is_asked));
    const bool has_result = !entry->late.is_failure && entry->late.size > 0;
    if (!is_asked &&
        !(has_stopped_at_step(decide, run, token) && (effect == EFFECT_NONE || has_result)))
        return PAWL_OK;

    if (WF_MUTANT(ANSWER_INVERTED))
        effect = EFFECT_NONE;
    const bool uses_report = effect == EFFECT_DONE;
    if (WF_MUTANT(DENIAL_INVERTED))
        effect = EFFECT_DONE;

    const struct msg_control settle = {.act = CONTROL_SETTLE,
                                       .key = entry->key,
                                       .effect = (uint8_t)effect,
                                       .uses_late_report = uses_report,
                                       .reason = BYTES_LITERAL(LATE_REPORT_REASON)};
    return command_carry_out(decide, run, settle);
}

/* ---- a write after a caught failure ---- */

/* Retries one such incident whose reason has gone or changed, and leaves the others to a further
 * errand. decide->command names the run as a report does. */
static enum pawl_error fallback_answer(struct decide *decide)
{
    struct run run;
    struct caught_view view;
    TRY(wf_run_load(decide, decide->command->report.run, &run));
    if (run.row.status != RUN_PAUSED || run.row.is_quarantined)
        return PAWL_OK;
    TRY(wf_run_define(decide, &run));
    TRY(wf_caught_view(decide, &run, &view));

    uint32_t incident = 0, count = 0;
    for (const struct token *token = run.tokens; token != NULL && count < 2; token = token->next) {
        struct token_row row = token->row;
        struct doubt doubt;
        struct caught_obstacle obstacle;
        row.frames = (struct list){token->frames, token->frame_count};
        TRY(wf_fallback_find(&view, &row, &doubt, &obstacle));
        if (doubt.check != DOUBT_NONE && !caught_obstacle_is(&obstacle, &doubt) &&
            is_unattended(token) && count++ == 0)
            incident = row.incident;
    }
    if (count > 1)
        TRY(wf_unknowns_review(decide, &run));

    const struct msg_control retry = {.act = CONTROL_RETRY,
                                      .incident = incident,
                                      .by = BYTES_LITERAL("pawl"),
                                      .reason = BYTES_LITERAL(CAUGHT_SETTLED_REASON)};
    return count > 0 ? command_carry_out(decide, &run, retry) : PAWL_OK;
}

/* ---- the errand ---- */

/* Such a run ends whatever the answer is, and its parent may be waiting for it. */
static bool ends_at_commit(const struct run *run)
{
    const struct token *ending = wf_ending_token(run);
    const struct pending_undo *asked = ending != NULL ? wf_undo_undecided(run, ending) : NULL;

    return asked != NULL && asked->is_commit;
}

/* decide->command names the run and the step as a report does. */
static enum pawl_error step_answer(struct decide *decide)
{
    const uint32_t number = decide->command->report.step;
    struct run run;
    TRY(wf_run_load(decide, decide->command->report.run, &run));
    assert(run.row.takes_answers);
    if (run.row.status != RUN_PAUSED || run_is_paused_by_operator(&run.row) ||
        run.row.is_quarantined)
        return PAWL_OK;

    enum link_state link;
    TRY(wf_link_find(&decide->changes, &run.row, &link));
    if ((wf_link_is_given_up(link) && !ends_at_commit(&run)) || WF_MUTANT(ANSWER_IGNORED))
        return PAWL_OK;

    struct step_row step;
    struct unknown_step *entry;
    TRY(wf_run_define(decide, &run));
    TRY(wf_step_get(decide, &run, number, &step));
    TRY(wf_unknown_doubt_find(decide, &run, number, &entry));

    const struct token *token = wf_step_token(&run, number);
    if (entry != NULL)
        return report_settle(decide, &run, token, &step, entry);

    /* A deferred cancel waits for an answer, but lets no step start. */
    return run.row.is_cancel_deferred ? PAWL_OK : unbegun_retry(decide, &run, token, &step);
}

enum pawl_error wf_answer(struct decide *decide, const struct errand *errand)
{
    assert(errand->kind == ERRAND_ANSWER);

    const struct command command = {
        .kind = CMD_STEP_REPORT,
        .report = {.run = errand->parent.run, .step = errand->parent.step}};
    enum pawl_error rejection;
    return wf_decide_if_allowed(
        decide, &command, errand->parent.step != 0 ? step_answer : fallback_answer, &rejection);
}
