/* Keeps what a late report reveals about a step in doubt.
 *
 * A worker can report after its attempt has lost its lease or was revoked. The run may have
 * continued, so the report must be rejected. But the report often has the very fact that an
 * operator would have to look up, so the step's entry among the unknown outcomes keeps two things:
 *
 * - `late` is the most informative report so far, which `settle` can use. Only a report of a
 *   strictly higher weight replaces it, so a repeated report stores no further value.
 * - `sole_effect` is what the only doubtful attempt has done, if there was only one. From that,
 *   rows/derived/note.h decides whether the entry still needs an operator.
 *
 * A step that is being retried may have no entry yet, and gets one if the report shows an effect.
 * No report moves a token, but reports/answer.h may use it in a later decision.
 *
 * For example, an at-most-once charge loses its lease, and the run stops with an incident. The
 * worker then reports a receipt. The entry now has the effect `done` and the receipt, with which
 * the step can be settled.
 */
#include "workflow/run/recovery/evidence.h"

#include <assert.h>

#include "proto/messages/peer_messages.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/quota.h"
#include "workflow/run/decision/timer_rows.h"
#include "workflow/run/eval/undo.h"
#include "workflow/run/recovery/attempt.h"
#include "workflow/run/recovery/effects.h"
#include "workflow/run/state/outcome.h"
#include "workflow/run/state/value.h"
#include "workflow/run/undo_pages/undo_pages.h"

/* How much a report tells an operator. */
enum weight { WEIGHT_ABSENT, WEIGHT_HINT, WEIGHT_EFFECT, WEIGHT_RESULT };

static enum weight weight_of(const struct late_report *late)
{
    if (late->effect == EFFECT_UNSTATED)
        return WEIGHT_ABSENT;
    if (late->effect != EFFECT_DONE)
        return WEIGHT_HINT;
    return late->is_failure ? WEIGHT_EFFECT : WEIGHT_RESULT;
}

/* A step remembers only its newest fence, so any lower one can be that of an earlier attempt. */
static bool is_past_attempt(const struct step_row *step, const struct msg_fence *fence)
{
    if (fence->index == 0)
        return false;
    if (fence_equal(&step->fence, fence))
        return !step_is_running(step);

    const bool had_others = !step->is_at_most_once && (step->attempt > 1 || step->was_handed_over);
    return had_others && (!step_was_out(step) || fence->index < step->fence.index);
}

/* Returns whether the sender may serve this step type. The worker may have reconnected with a new
 * session, so the check uses its credential. */
static bool may_serve(const struct decide *decide, const struct run *run, struct bytes type)
{
    const struct credential_row *by = decide->context->by;
    return by == NULL || rights_allow(&by->rights, VERB_SERVE, run->row.namespace_name, type);
}

static bool has_happened(const struct msg_report *report)
{
    return report->outcome == REPORT_COMPLETED || wf_fault_has_effect(&report->fault);
}

static enum step_effect proven_effect(const struct msg_report *report, const struct step_row *step,
                                      const struct unknown_step *entry)
{
    if (has_happened(report))
        return EFFECT_DONE;

    const bool was_sole = step->is_at_most_once && entry->numbers.count == 1 && step->attempt == 1;
    return was_sole && report->fault.effect == EFFECT_NONE ? EFFECT_NONE : EFFECT_UNKNOWN;
}

/* Lists a step that is being retried after a lost lease or a handover, if the late report shows an
 * effect. Such a step may have no entry yet to keep the report, and its retry may never
 * complete. */
static enum pawl_error retried_list(struct decide *decide, struct run *run,
                                    const struct token *token, const struct step_row *step)
{
    const bool is_retried = step_is_awaited(step) && (step->losses > 0 || step->was_handed_over);
    if (!is_retried || !has_happened(&decide->command->report) || run->row.is_quarantined ||
        step_is_turn(&run->row, step) || !may_serve(decide, run, step->type))
        return PAWL_OK;

    assert(token != NULL);
    TRY(wf_run_define(decide, run));
    return wf_effect_doubted(decide, run, token);
}

static bool may_be_dispatched(const struct run *run, const struct pending_undo *pending)
{
    for (const struct token *token = run->tokens; token != NULL; token = token->next) {
        const struct step_row *step = &token->row.awaited;
        const bool is_queued = step_is_awaited(step) && step->attempt == 1 && !step_was_out(step) &&
                               !step->was_handed_over;
        if (token->row.undoing.undo == pending->number && token->row.step != 0 && !is_queued)
            return true;
    }
    return pending->is_in_doubt || pending->is_overdue;
}

/* Finds whether a worker may already have received the entry's compensation. That compensation
 * could have run before the late attempt took effect, and would then have reversed nothing. */
static enum pawl_error is_overtaken(struct decide *decide, struct run *run,
                                    const struct unknown_step *entry, bool *is_overtaken_out)
{
    *is_overtaken_out = entry->is_compensated;
    if (entry->covered_by.size > 0)
        TRY(wf_undos_merge(decide, run, (struct undo_filter){}));
    for (size_t i = 0; i < run->undo_count && entry->covered_by.size > 0; i++) {
        if (!may_be_dispatched(run, &run->undos[i]))
            continue;

        struct undo_row undo;
        struct bytes key;
        TRY(wf_undo_get(decide, run, run->undos[i].number, &undo));
        TRY(wf_undo_work_key(decide, run, &undo, &key));
        *is_overtaken_out |= bytes_equal(key, entry->covered_by);
    }
    return PAWL_OK;
}

/* Records what the report proves if it is from the only doubtful attempt. A report of an effect
 * overrules one of none, whichever attempt it is from. */
static enum pawl_error sole_effect_keep(struct decide *decide, struct run *run,
                                        struct unknown_step *entry)
{
    const struct msg_report *report = &decide->command->report;
    if (entry->sole_attempt.index == 0 || entry->sole_effect == EFFECT_DONE)
        return PAWL_OK;

    const bool is_sole = fence_equal(&entry->sole_attempt, &report->fence);
    if (has_happened(report)) {
        bool is_too_late;
        TRY(is_overtaken(decide, run, entry, &is_too_late));
        wf_unknown_effect_set(run, entry, is_sole && !is_too_late ? EFFECT_DONE : EFFECT_UNKNOWN);
    } else if (is_sole && entry->sole_effect == EFFECT_UNSTATED) {
        const bool states_none = report->fault.effect == EFFECT_NONE || WF_MUTANT(STOP_DENIES);
        wf_unknown_effect_set(run, entry, states_none ? EFFECT_NONE : EFFECT_UNKNOWN);
    }
    return PAWL_OK;
}

/* Returns the error or the result of the report, or no bytes if the result exceeds the quota. */
static enum pawl_error reported_value(struct decide *decide, const struct run *run,
                                      const struct problem *error, struct bytes *value_out)
{
    const struct msg_report *report = &decide->command->report;
    if (report->outcome == REPORT_FAILED) {
        const size_t begin = decide->scratch->size;
        problem_pack(error, decide->scratch);
        return wf_scratch_take(decide, begin, value_out);
    }

    *value_out = report->output.size > 0 ? report->output : value_null;
    const enum pawl_error verdict =
        wf_quota_payload(decide, run->row.namespace_name, "the result", *value_out);
    if (verdict != PAWL_E_QUOTA_PAYLOAD)
        return verdict;

    decide->decision->answer = bytes_of(NULL, 0); /* the rejection is not about the quota */
    *value_out = bytes_of(NULL, 0);
    return PAWL_OK;
}

enum pawl_error wf_evidence_keep(struct decide *decide, struct run *run, const struct token *token,
                                 const struct step_row *step, const struct problem *error,
                                 struct journal_event *event)
{
    const struct msg_report *report = &decide->command->report;
    assert(report->outcome == REPORT_COMPLETED || report->outcome == REPORT_FAILED);
    if (!wf_effects_are_kept(run) || !wf_step_has_outcome(step) ||
        !is_past_attempt(step, &report->fence))
        return PAWL_OK;

    struct unknown_step *entry;
    TRY(retried_list(decide, run, token, step));
    TRY(wf_unknown_doubt_find(decide, run, report->step, &entry));
    if (entry == NULL || !may_serve(decide, run, entry->type))
        return PAWL_OK;
    TRY(sole_effect_keep(decide, run, entry));
    if (entry->nature == NATURE_MAY_FAIL && report->outcome == REPORT_FAILED &&
        report->fault.effect == EFFECT_DONE &&
        !(wf_problem_is_of_result(error) && decide->context->level >= LEVEL_LOST_RESULTS))
        wf_unknown_write_set(run, entry);

    struct late_report late = {.effect = (uint8_t)proven_effect(report, step, entry),
                               .is_failure = report->outcome == REPORT_FAILED,
                               .at_us = decide->context->now_us};
    if (weight_of(&late) <= weight_of(&entry->late))
        return PAWL_OK;

    TRY(reported_value(decide, run, error, &event->value));
    if (event->value.size > VALUE_REPEATED_BYTES_MAX)
        TRY(wf_value_receive(decide, run, event->value, &event->value_number));
    else
        late.inlined = event->value;
    late.value = event->value_number;
    late.size = (uint32_t)event->value.size;
    wf_unknown_report_set(run, entry, late);
    return run->row.status == RUN_PAUSED ? wf_answer_schedule(decide, run, report->step) : PAWL_OK;
}

enum pawl_error wf_answer_schedule(struct decide *decide, struct run *run, uint32_t step)
{
    assert(step != 0 && run->reliving == NULL);
    if (!run->row.takes_answers)
        return PAWL_OK;

    const struct timer_row timer = {.kind = TIMER_ERRAND,
                                    .errand = {.kind = ERRAND_ANSWER,
                                               .parent = {.run = run->id, .step = step},
                                               .namespace_name = run->row.namespace_name}};
    return wf_timer_row_put(decide, decide->context->now_us, run->id, ++run->row.timer_last,
                            &timer);
}

enum pawl_error wf_evidence_recall(struct decide *decide, struct run *run, struct bytes key)
{
    struct unknown_step *entry = NULL;
    if (run->row.takes_answers && run->row.unknown_count > 0 && run->reliving == NULL)
        TRY(wf_unknown_find(decide, run, key, &entry));
    if (entry == NULL || entry->late.effect == EFFECT_UNSTATED)
        return PAWL_OK;

    assert(entry->numbers.count > 0); /* the report has found the entry by a number */
    return wf_answer_schedule(decide, run, *(const uint32_t *)entry->numbers.elements);
}

enum pawl_error wf_evidence_get(struct decide *decide, struct run *run, struct bytes key,
                                struct evidence *evidence_out)
{
    struct list listed;
    TRY(wf_unknown_list(decide, run, &listed));

    struct late_report late = {.effect = EFFECT_UNSTATED};
    const struct unknown_step *entries = listed.elements;
    for (size_t i = 0; i < listed.count; i++)
        if (bytes_equal(entries[i].key, key))
            late = entries[i].late;

    *evidence_out = (struct evidence){.effect = (enum step_effect)late.effect};
    if (late.is_failure)
        return PAWL_OK;
    evidence_out->result = late.inlined;
    return late.value != 0 ? wf_value_recall(decide, run, late.value, &evidence_out->result)
                           : PAWL_OK;
}
