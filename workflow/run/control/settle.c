#include "workflow/run/control/settle.h"

#include <assert.h>

#include "proto/reasons/reasons.h"
#include "proto/value/counted.h"
#include "workflow/definition/read/node.h"
#include "workflow/rows/derived/attention.h"
#include "workflow/run/control/branch.h"
#include "workflow/run/control/control.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/eval/undo.h"
#include "workflow/run/execute/compensate.h"
#include "workflow/run/execute/step.h"
#include "workflow/run/recovery/commit.h"
#include "workflow/run/recovery/effects.h"
#include "workflow/run/recovery/halt.h"
#include "workflow/run/repair/link.h"
#include "workflow/run/repetition/caught.h"
#include "workflow/run/repetition/jumps.h"
#include "workflow/run/repetition/try_guard.h"
#include "workflow/run/repetition/writes.h"
#include "workflow/run/state/fault.h"
#include "workflow/run/state/outcome.h"

static bool has_happened(const struct decide *decide)
{
    return decide->command->control.effect == EFFECT_DONE;
}

/* `token` awaits the step, or is NULL. */
static bool completes(const struct settlement *settlement, const struct token *token)
{
    return settlement->result.size > 0 && token != NULL && !token_row_is_frozen(&token->row);
}

/* ---- the history ---- */

static enum pawl_error selection_record(struct decide *decide, struct run *run,
                                        struct list selected)
{
    const struct settlement *settlements = selected.elements;
    struct buffer *out = decide->scratch;
    struct token *token = NULL;
    if (selected.count == 1)
        TRY(wf_settle_token_find(decide, run, settlements[0].key, &token));

    /* A single completion has its result in the next history event. */
    const bool has_results = token == NULL || !completes(&settlements[0], token);
    const size_t begin = out->size;
    const struct counted record = counted_map(out);
    pack_optional_flag(out, "renewDeadline", decide->command->control.continues_overdue);
    pack_pair_string(out, "effect",
                     bytes_string(step_effect_name(decide->command->control.effect)));
    pack_text(out, "steps");
    pack_array(out, (uint32_t)selected.count);
    for (size_t i = 0; i < selected.count; i++) {
        const struct counted step = counted_map(out);
        pack_pair_string(out, "key", settlements[i].key);
        pack_optional_string(out, "task", settlements[i].task);
        pack_optional_string(out, "compensationOf", settlements[i].compensation);
        if (has_results && settlements[i].result.size > 0) {
            pack_optional_value(out, "result", settlements[i].result);
            pack_optional_string(out, "resultFor", settlements[i].receiver);
        }
        counted_close(step);
    }
    counted_close(record);

    assert(run->event_count > 0 && run->events[0].kind == EV_CONTROLLED);
    run->event_bytes += out->size - begin;
    return wf_scratch_take(decide, begin, &run->events[0].value);
}

static enum pawl_error selection_recall(struct decide *decide, const struct run *run,
                                        struct list *selected_out)
{
    struct node_elements steps =
        node_elements_of(value_map_part(run->reliving->event->value, BYTES_LITERAL("steps")));
    struct settlement *settlements =
        arena_array(decide->arena, steps.left + 1, sizeof *settlements);

    *selected_out = (struct list){settlements, 0};
    for (struct bytes step; node_element_next(&steps, &step);)
        settlements[selected_out->count++] = (struct settlement){
            .key = value_map_string(step, BYTES_LITERAL("key")),
            .task = value_map_string(step, BYTES_LITERAL("task")),
            .compensation = value_map_string(step, BYTES_LITERAL("compensationOf")),
            .result = value_map_part(step, BYTES_LITERAL("result")),
            .receiver = value_map_string(step, BYTES_LITERAL("resultFor"))};
    if (selected_out->count == 1 && settlements[0].result.size == 0)
        settlements[0].result = decide->command->control.output;
    return PAWL_OK;
}

/* ---- a step that the run has left ---- */

static void attempt_warn(struct run *run)
{
    if (run->warning.reason != NULL)
        return;
    run->warning.reason = "attempt-started";
    run->warning.message =
        BYTES_LITERAL("a try around the step has already started again; if that attempt has yet to "
                      "reach the step, it sends it again under the same key");
}

/* A `try` may run again if its at-most-once step did not happen, and not if any step did. */
static void tries_recount(const struct decide *decide, struct run *run,
                          const struct settlement *settlement)
{
    if (run->tokens == NULL || settlement->task.size == 0)
        return;
    const struct unknown_step step = {.task = settlement->task, .key = settlement->key};
    const bool was_counted =
        task_extended(run->definition->tasks[wf_task_at(run, step.task)])->is_at_most_once;
    const int change = (int)has_happened(decide) - (int)was_counted;

    for (const struct token *token = run->tokens; token != NULL; token = token->next)
        for (uint32_t depth = 1; depth < token->frame_count; depth++) {
            struct task_frame *frame = &token->frames[depth];
            const int count = frame->unrepeatable_count + change;
            if (!wf_unknown_is_inside(run->definition, token->frames, depth, &step))
                continue;
            if (frame->unrepeatable_count < UINT8_MAX && count >= 0)
                frame->unrepeatable_count = (uint8_t)count;
            if (has_happened(decide) && frame->phase == PHASE_BODY && frame->retries > 0)
                attempt_warn(run);
        }
}

/* A `try` that waits for its next attempt stops now, so that `why` does not announce it. */
static enum pawl_error tries_stop(struct decide *decide, struct run *run)
{
    for (struct token *token = run->tokens; token != NULL; token = token->next) {
        bool is_stopped;
        if (wf_token_state(token).tag == BRANCH_RETRYING && !token->row.undoing.is_on)
            TRY(wf_halt_repetition(decide, run, token, &is_stopped));
    }
    return PAWL_OK;
}

/* Finds whether the step has happened, but a cancel would not compensate it: its unknown outcome
 * has stored no compensation, and the data for the arguments is gone. */
static enum pawl_error compensation_is_lost(struct decide *decide, const struct run *run,
                                            const struct settlement *settlement, bool *is_lost_out)
{
    *is_lost_out = false;
    if (!has_happened(decide) || run->tokens == NULL || settlement->task.size == 0 ||
        settlement->compensation.size > 0)
        return PAWL_OK;

    const struct compensation_spec *spec =
        run->definition->tasks[wf_task_at(run, settlement->task)]->compensation;
    /* Up to 0.8.0, a standard run stored none at an unknown outcome, and its rows do not say so. */
    if (spec == NULL || spec->on_unknown || (!spec->is_explicit && !run->definition->is_standard))
        return PAWL_OK;

    struct token *token;
    TRY(wf_settle_token_find(decide, run, settlement->key, &token));
    *is_lost_out = token == NULL;
    return PAWL_OK;
}

/* Lowers the outcome in the row of a step's last attempt, which the next attempt inherits. */
static enum pawl_error attempt_rule_out(struct decide *decide, const struct run *run,
                                        uint32_t number, struct step_row *step)
{
    step->outcome = OUTCOME_PRESUMED_NONE;
    step->was_handed_over = step->has_row = false;
    return changes_put_row(&decide->changes, TABLE_STEP,
                           key_run_number(decide->arena, run->id, number), &schema_step_row, step,
                           false);
}

/* A `try` that sends the step again must not tell its worker that it may have happened. */
static enum pawl_error tries_rule_out(struct decide *decide, struct run *run, struct bytes key)
{
    struct unknown_step *entry;
    TRY(wf_unknown_find(decide, run, key, &entry));

    for (struct token *token = run->tokens; token != NULL && entry != NULL; token = token->next)
        for (uint32_t depth = 1; depth < token->frame_count; depth++) {
            const uint32_t number = token->frames[depth].retried_step;
            if (!wf_unknown_has_number(entry, number) || wf_step_token(run, number) != NULL)
                continue;

            struct step_row step;
            TRY(wf_step_get(decide, run, number, &step));
            if (step.outcome == OUTCOME_UNKNOWN)
                TRY(attempt_rule_out(decide, run, number, &step));
        }
    return PAWL_OK;
}

/* A settled step leaves the list, unless only the list can show that its work remains. */
static enum pawl_error listing_update(struct decide *decide, struct run *run,
                                      const struct settlement *settlement)
{
    TRY(has_happened(decide) ? wf_caught_confirm(decide, run, settlement->key)
                             : tries_rule_out(decide, run, settlement->key));

    bool is_lost;
    TRY(compensation_is_lost(decide, run, settlement, &is_lost));
    if (!is_lost)
        return wf_unknown_change(decide, run, settlement->key, UNKNOWN_COMPLETED);

    run->warning.reason = "not-compensated";
    run->warning.message =
        BYTES_LITERAL("the run has left the step without storing its compensation, so a cancel "
                      "does not reverse it; it stays listed until you settle it again");
    return wf_unknown_change(decide, run, settlement->key, UNKNOWN_STRANDED);
}

/* ---- a step that a token awaits ---- */

static void outcome_replace(const struct run *run, struct token *token, enum work_outcome outcome)
{
    struct step_row *step = &token->row.awaited;
    const bool is_counted = step_state_of(step) == STEP_SHELVED || run->row.status == RUN_FAULTED;
    const bool was_unrepeatable = wf_outcome_is_unrepeatable(step);

    step->outcome = (uint8_t)outcome;
    if (outcome == OUTCOME_PRESUMED_NONE)
        wf_write_rule_out(step);
    step->losses = 0;
    step->was_handed_over = false;
    if (!is_counted) /* or revoking the next attempt before its dispatch would list it again */
        step->fence = (struct msg_fence){.index = 0};
    else if (was_unrepeatable != wf_outcome_is_unrepeatable(step))
        wf_unrepeatable_count(run, token, was_unrepeatable ? -1 : 1);
}

/* A failed run continues everywhere at once, so other steps with an effect get incidents. */
static enum pawl_error others_stop(struct decide *decide, struct run *run)
{
    for (struct token *token = run->tokens; token != NULL; token = token->next) {
        if (!wf_step_has_outcome(&token->row.awaited) ||
            wf_outcome_rule(token->row.awaited.outcome)->accounting == ACCOUNTS_NOTHING)
            continue;
        token->may_have_run = false;
        (void)wf_fault(decide, PROBLEM_OUTCOME_UNKNOWN,
                       "it may have taken effect before the run failed");
        decide->fault.is_final = true;
        TRY(wf_fault_pack(decide, token->row.awaited.pointer));
        TRY(wf_halt_with_incident(decide, run, token, decide->fault.problem.detail));
    }
    return PAWL_OK;
}

static enum pawl_error step_complete(struct decide *decide, struct run *run, struct token *token,
                                     struct bytes result)
{
    const struct command *settle = decide->command;
    struct command skip = *settle;
    skip.control.output = result;

    decide->command = &skip;
    const enum pawl_error error = wf_token_skip(decide, run, token);
    decide->command = settle;

    token->move.is_settled = false; /* unlike a skipped step, it stores its compensation */
    return error;
}

/* With `compensateOn`, or up to 0.8.0, an unknown outcome may not have stored one. */
static enum pawl_error compensation_store(struct decide *decide, struct run *run,
                                          struct token *token, struct bytes key)
{
    const struct compensation_spec *spec = wf_run_task(run, wf_token_top(token))->compensation;
    struct pending_undo *pending;
    TRY(wf_settle_undo_find(decide, run, key, &pending));
    if (pending != NULL || spec == NULL || !spec->on_completed)
        return PAWL_OK;

    token->ended_task = token->row.awaited.task;
    token->ended_visit = token->row.awaited.visit;
    decide->fuel_end = decide->fuel_spent + MOVE_FUEL;
    return wf_undo_capture(decide, run, token, bytes_of(NULL, 0));
}

static enum pawl_error step_settle(struct decide *decide, struct run *run,
                                   const struct settlement *settlement)
{
    struct token *token;
    TRY(wf_settle_token_find(decide, run, settlement->key, &token));
    if (!has_happened(decide))
        TRY(wf_write_forget(decide, run, settlement->key));
    const bool is_completion = completes(settlement, token);
    if (has_happened(decide) && !is_completion)
        wf_work_forbid_repeat(run, EFFECT_DONE);
    if (token == NULL) {
        struct token *migrated = wf_settle_replaced_find(run, settlement->key);
        if (migrated != NULL)
            migrated->row.replaced_may_have_effect = has_happened(decide);

        tries_recount(decide, run, settlement);
        if (has_happened(decide) && settlement->compensation.size == 0)
            wf_work_lasts(run);
        return wf_settle_result_give(decide, run, settlement);
    }

    outcome_replace(run, token, has_happened(decide) ? OUTCOME_DONE : OUTCOME_PRESUMED_NONE);
    if (!has_happened(decide))
        return PAWL_OK;
    TRY(wf_effect_known(decide, run, token, &token->row.awaited));
    if (wf_step_commits(run, &token->row.awaited))
        TRY(wf_commit_step(decide, run, token, &token->row.awaited, &(uint32_t){0}));
    if (is_completion) {
        TRY(step_complete(decide, run, token, settlement->result));
        return wf_failed_write_delete(decide, run, settlement->key);
    }
    TRY(compensation_store(decide, run, token, settlement->key));
    return wf_settle_result_give(decide, run, settlement);
}

/* ---- its compensation ---- */

/* Acts only if `is_asked` says whether an incident asks about the compensation. */
static enum pawl_error compensation_decide(struct decide *decide, struct run *run, struct bytes key,
                                           bool is_asked)
{
    struct pending_undo *pending;
    TRY(wf_settle_undo_find(decide, run, key, &pending));
    if (pending == NULL)
        return PAWL_OK;

    struct token *asking = run->tokens;
    while (asking != NULL && !(pending->is_unknown && asking->row.undoing.undo == pending->number))
        asking = asking->next;
    if (is_asked != (asking != NULL))
        return PAWL_OK;

    if (is_asked)
        return has_happened(decide) ? wf_token_retry(decide, run, asking)
                                    : wf_token_skip(decide, run, asking);
    if (!has_happened(decide))
        return wf_undo_drop(decide, run, pending->number);
    pending->is_unknown = false;
    return PAWL_OK;
}

/* ---- a compensation that has failed ---- */

/* Nothing reads the result of a compensation, so one that has happened is complete. */
static enum pawl_error doubt_settle(struct decide *decide, struct run *run, struct token *token,
                                    struct step_row *step)
{
    assert(step->is_undo && !step_is_awaited(step));
    if (has_happened(decide)) {
        TRY(wf_incident_resolve(decide, run, token));
        token->row.step = 0;
        return wf_undo_completed(decide, run, token);
    }

    return attempt_rule_out(decide, run, token->row.step, step);
}

/* ---- the command ---- */

static const char *nothing_hint(const struct run *run)
{
    for (const struct token *token = run->tokens; token != NULL; token = token->next)
        if (token->row.undoing.is_on && branch_place(&token->row) == BRANCH_STOPPED &&
            token->row.step != 0)
            return "; to settle a failed compensation, specify the key that why gives for it";
    if (run->row.unknown_count > 0)
        return "; specify one of the keys that why lists";
    if (run_owed_compensations(&run->row) > 0)
        return "; if you have reversed a completed step by hand, settle that run with the step's "
               "task, the effect none and a reason";
    return "";
}

static enum pawl_error selection_make(struct decide *decide, struct run *run,
                                      struct list *selected_out)
{
    const struct msg_control *control = &decide->command->control;
    const uint32_t count_before = run->row.unknown_count;
    TRY(wf_settle_select(decide, run, selected_out));
    if (selected_out->count == 0 && control->selects_notes)
        return wf_reject(decide, PAWL_E_CONFLICT, REASON(NOTHING_TO_SETTLE),
                         "the run is open, or lists no read, harmless step or dropped work of its "
                         "own; nothing was changed");

    const struct settlement *settlements = selected_out->elements;
    for (size_t i = 0; i < selected_out->count; i++)
        TRY(listing_update(decide, run, &settlements[i]));
    if (selected_out->count > 0 && settlements[0].is_reversed) {
        wf_work_reverse(run);
        run->discarded_compensation_count = (uint32_t)selected_out->count;
    }
    if (control->settles_all && control->task.size + control->key.size + control->incident == 0 &&
        !control->uses_late_report && !control->selects_notes &&
        !run_status_is_open(run->row.status))
        TRY(wf_unknown_clear_unlisted(decide, run));

    if (selected_out->count == 0 && control->uses_late_report)
        return wf_reject(decide, PAWL_E_CONFLICT, REASON(NOTHING_TO_SETTLE),
                         "no such step has a late report that proves the effect %s; nothing was "
                         "changed; look up its key in the service",
                         step_effect_name(control->effect));
    if (selected_out->count == 0 && run->row.unknown_count == count_before)
        return wf_reject(decide, PAWL_E_CONFLICT, REASON(NOTHING_TO_SETTLE),
                         "the run has no such step to settle; nothing was changed%s",
                         nothing_hint(run));
    return selection_record(decide, run, *selected_out);
}

static enum pawl_error steps_settle(struct decide *decide, struct run *run)
{
    struct list selected;
    TRY(run->reliving != NULL ? selection_recall(decide, run, &selected)
                              : selection_make(decide, run, &selected));

    const struct settlement *settlements = selected.elements;
    struct token *stopped = NULL;
    struct step_row step;
    if (selected.count == 1)
        TRY(wf_settle_doubt_find(decide, run, settlements[0].key, &stopped, &step));
    if (stopped != NULL)
        return doubt_settle(decide, run, stopped, &step);

    for (size_t i = 0; i < selected.count; i++) {
        TRY(compensation_decide(decide, run, settlements[i].compensation, false));
        TRY(step_settle(decide, run, &settlements[i]));
    }
    if (run->definition != NULL)
        TRY(wf_commits_confirm(decide, run));

    /* A write that has stopped for a caught failure waits for this very command. */
    for (struct token *token = run->tokens; token != NULL; token = token->next)
        token->row.is_attended &= branch_parked_move(&token->row) != MOVE_ENTER;
    if (run->is_reopened)
        TRY(others_stop(decide, run));

    /* Incidents come last, because a compensation that continues would ask about the others. */
    for (size_t i = 0; i < selected.count; i++) {
        TRY(compensation_decide(decide, run, settlements[i].compensation, true));
        TRY(wf_settle_result_resume(decide, run, &settlements[i]));
    }
    return has_happened(decide) && run_status_is_open(run->row.status) ? tries_stop(decide, run)
                                                                       : PAWL_OK;
}

/* Lets the places of a failed run act as its tokens, until places_close. */
static void places_open(struct decide *decide, struct run *run)
{
    struct token_row *places = run->failed.elements;
    struct token *tokens = arena_array(decide->arena, run->failed.count, sizeof *tokens);
    assert(run->tokens == NULL);

    for (size_t i = run->failed.count; i-- > 0;) {
        tokens[i] = (struct token){.row = places[i],
                                   .frames = places[i].frames.elements,
                                   .frame_count = (uint32_t)places[i].frames.count,
                                   .next = run->tokens};
        run->tokens = &tokens[i];
    }
}

static void places_close(struct run *run)
{
    struct token_row *place = run->failed.elements;
    for (; run->tokens != NULL; run->tokens = run->tokens->next)
        *place++ = run->tokens->row;
}

/* No ancestor compensates what is confirmed in a child that was released, so its retry would repeat
 * that work. */
static enum pawl_error released_work_note(struct decide *decide, struct run *run)
{
    enum link_state link = LINK_NONE;
    if (has_happened(decide) && run->reliving == NULL)
        TRY(wf_link_find(&decide->changes, &run->row, &link));
    if (link == LINK_RELEASED)
        wf_work_lasts(run);
    return PAWL_OK;
}

static enum pawl_error failed_settle(struct decide *decide, struct run *run)
{
    TRY(released_work_note(decide, run));
    places_open(decide, run);
    TRY(steps_settle(decide, run));
    places_close(run);
    return PAWL_OK;
}

enum pawl_error wf_settle_reopens(struct decide *decide, struct run *run, bool *reopens_out)
{
    assert(run->row.status == RUN_FAULTED);

    /* A replayed command has an output only if it has completed a step. */
    *reopens_out = decide->command->control.output.size > 0;
    if (run->reliving != NULL)
        return PAWL_OK;

    struct list selected;
    places_open(decide, run);
    TRY(wf_settle_select(decide, run, &selected));

    const struct settlement *settlements = selected.elements;
    *reopens_out = false;
    for (size_t i = 0; i < selected.count && !*reopens_out; i++) {
        struct token *token;
        TRY(wf_settle_token_find(decide, run, settlements[i].key, &token));
        *reopens_out = completes(&settlements[i], token);
    }
    places_close(run);
    return PAWL_OK;
}

enum pawl_error wf_settle(struct decide *decide, struct run *run)
{
    const struct msg_control *control = &decide->command->control;
    struct pawl_diag *diag = &decide->decision->diag;
    if (control->effect != EFFECT_DONE && control->effect != EFFECT_NONE)
        return diag_fail(diag, PAWL_E_INVALID, "the effect must be done or none");
    if (control->output.size > 0 && (control->effect != EFFECT_DONE || control->settles_all))
        return diag_fail(diag, PAWL_E_INVALID,
                         "a result applies only to one step with the effect done");
    if (control->output.size > 0 && control->uses_late_report)
        return diag_fail(diag, PAWL_E_INVALID, "use either a result or the late report, not both");
    if (control->selects_notes && (control->effect != EFFECT_NONE || control->uses_late_report))
        return diag_fail(diag, PAWL_E_INVALID,
                         "notes are settled with the effect none, and without the late report");

    const bool has_failed = run->row.status == RUN_FAULTED && run->failed.count > 0;
    return has_failed ? failed_settle(decide, run) : steps_settle(decide, run);
}

enum pawl_error wf_settle_finished(struct decide *decide, struct run *run,
                                   const struct journal_event *event)
{
    /* It needs no definition, which may have been deleted. */
    TRY(wf_journal(decide, run, event));
    TRY(wf_settle(decide, run));
    return wf_run_finish(decide, run);
}
