/* Finds the steps that a `settle` means. */
#include <assert.h>
#include <stdio.h>

#include "proto/base/array.h"
#include "proto/reasons/reasons.h"
#include "workflow/definition/read/node.h"
#include "workflow/rows/derived/attention.h"
#include "workflow/rows/find.h"
#include "workflow/run/control/control.h"
#include "workflow/run/control/settle.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/eval/undo.h"
#include "workflow/run/execute/cancel_question.h"
#include "workflow/run/execute/step.h"
#include "workflow/run/recovery/evidence.h"
#include "workflow/run/repetition/caught.h"
#include "workflow/run/state/outcome.h"
#include "workflow/run/state/visit.h"
#include "workflow/run/storage/unknown.h"

enum { RUN_TEXT_BYTES = 36 };

struct selection {
    struct decide *decide;
    struct run *run;
    const struct msg_control *control;
    struct list listed;           /* struct unknown_step */
    const struct token *question; /* stands in for the question of a deferred cancel, or is NULL */
    struct settlement *found;
    size_t count, capacity;
};

/* Why a statement cannot apply to a step. `text` is NULL if it can. */
struct obstacle {
    struct reason reason;
    const char *text;
    bool yields_to_result; /* from a late report */
};

/* ---- by key ---- */

static bool ends_with(struct bytes text, struct bytes end)
{
    return end.size <= text.size &&
           bytes_equal(bytes_of(text.data + text.size - end.size, end.size), end);
}

static bool is_same_work(struct bytes key, struct bytes other)
{
    assert(other.size > RUN_TEXT_BYTES);
    return key.size == other.size &&
           ends_with(key, bytes_of(other.data + RUN_TEXT_BYTES, other.size - RUN_TEXT_BYTES));
}

enum pawl_error wf_settle_token_find(struct decide *decide, const struct run *run, struct bytes key,
                                     struct token **token_out)
{
    for (*token_out = run->tokens; *token_out != NULL; *token_out = (*token_out)->next) {
        const struct step_row *step = &(*token_out)->row.awaited;
        struct bytes own;
        if (!wf_step_has_outcome(step) || !ends_with(key, step->visit))
            continue;
        TRY(wf_idempotency_key(decide->arena, run->id, step, &own));
        if (is_same_work(key, own))
            break;
    }
    return PAWL_OK;
}

struct token *wf_settle_replaced_find(const struct run *run, struct bytes key)
{
    for (struct token *token = run->tokens; token != NULL; token = token->next)
        if (token->row.replaced_key.size > 0 && is_same_work(key, token->row.replaced_key))
            return token;
    return NULL;
}

static enum pawl_error undo_key(struct decide *decide, struct run *run,
                                const struct pending_undo *pending, struct bytes *key_out)
{
    struct undo_row undo;
    TRY(wf_undo_get(decide, run, pending->number, &undo));
    return wf_undo_work_key(decide, run, &undo, key_out);
}

enum pawl_error wf_settle_undo_find(struct decide *decide, struct run *run, struct bytes key,
                                    struct pending_undo **pending_out)
{
    *pending_out = NULL;
    for (size_t i = 0; i < run->undo_count && key.size > 0 && *pending_out == NULL; i++) {
        struct pending_undo *pending = &run->undos[i];
        struct bytes own;
        if (pending->is_inherited ||
            !ends_with(key, pending->visit.size > 0 ? pending->visit : BYTES_LITERAL("/0")))
            continue;
        TRY(undo_key(decide, run, pending, &own));
        if (is_same_work(key, own))
            *pending_out = pending;
    }
    return PAWL_OK;
}

enum pawl_error wf_settle_doubt_find(struct decide *decide, struct run *run, struct bytes key,
                                     struct token **token_out, struct step_row *step_out)
{
    const struct bytes suffix = BYTES_LITERAL("/undo");
    struct pending_undo *pending = NULL;
    *token_out = NULL;
    if (ends_with(key, suffix))
        TRY(wf_settle_undo_find(decide, run, bytes_of(key.data, key.size - suffix.size), &pending));

    for (struct token *token = run->tokens; token != NULL && pending != NULL; token = token->next) {
        const bool has_failed = branch_place(&token->row) == BRANCH_STOPPED && token->row.step != 0;
        if (token->row.undoing.undo != pending->number || !has_failed)
            continue;
        TRY(wf_step_get(decide, run, token->row.step, step_out));
        if (step_out->outcome >= OUTCOME_UNKNOWN)
            *token_out = token;
    }
    return PAWL_OK;
}

/* A fork that has taken over a compensation asks about it under the key of its original. */
static enum pawl_error inherited_question_find(struct decide *decide, const struct run *run,
                                               bool *is_asked_out)
{
    *is_asked_out = false;
    for (const struct token *token = run->tokens; token != NULL; token = token->next) {
        const struct pending_undo *pending = wf_undo_undecided(run, token);
        struct undo_row undo;
        struct bytes key;
        if (pending == NULL)
            continue;

        TRY(wf_undo_get(decide, run, pending->number, &undo));
        TRY(wf_inherited_key(decide->arena, &undo, &key));
        *is_asked_out |= bytes_equal(key, decide->command->control.key);
    }
    return PAWL_OK;
}

enum pawl_error wf_settle_owner_find(struct decide *decide, struct run *run)
{
    const struct id128 owner = wf_key_run(decide->command->control.key);
    bool is_asked, is_reachable;
    if (id128_equal(owner, run->id))
        return PAWL_OK;

    TRY(inherited_question_find(decide, run, &is_asked));
    if (is_asked)
        return PAWL_OK;

    /* Otherwise the selection finds nothing, and says so. */
    TRY(wf_settlement_reach(&decide->changes, run->id, &run->row, owner, &is_reachable));
    return is_reachable ? wf_run_load(decide, owner, run) : PAWL_OK;
}

/* ---- what the command names ---- */

static bool is_task_selected(const struct unknown_step *step, struct bytes wanted)
{
    const uint32_t *items = step->items.elements;
    for (size_t i = step->items.count; i-- > 0 && wanted.size > 0;) {
        char index[16];
        const size_t size = (size_t)snprintf(index, sizeof index, "[%u]", items[i]);
        if (!ends_with(wanted, bytes_of(index, size)))
            break;
        wanted.size -= size;
    }
    if (wanted.size == 0 || bytes_equal(wanted, step->task))
        return true;
    return ends_with(step->task, wanted) &&
           step->task.data[step->task.size - wanted.size - 1] == '/';
}

/* `token` waits at the step or at its compensation. Either it or `listed` can be NULL. */
static bool is_selected(const struct selection *selection, struct bytes key,
                        const struct token *token, const struct unknown_step *listed)
{
    const struct msg_control *control = selection->control;
    if (control->key.size > 0 && !bytes_equal(control->key, key))
        return false;
    if (control->incident != 0 && (token == NULL || token->row.incident != control->incident))
        return false;
    return (listed != NULL && is_task_selected(listed, control->task)) ||
           (token != NULL &&
            wf_is_meant(selection->decide, selection->run, &token->row, wf_token_top(token)));
}

static struct obstacle obstacle_of(const struct selection *selection, const struct token *token)
{
    const struct msg_control *control = selection->control;
    const bool is_stopped = token_row_has_incident(&token->row) ||
                            token_row_is_frozen(&token->row) ||
                            selection->run->row.status == RUN_FAULTED;

    const bool is_running = step_is_running(&token->row.awaited);
    const bool lacks_result = control->effect == EFFECT_DONE && control->output.size == 0;

    /* "None of the others happened" must not cover a step for which `done` was just rejected. */
    if (!is_running && (is_stopped || !(lacks_result || control->settles_all)))
        return (struct obstacle){.text = NULL};
    return (struct obstacle){
        REASON_WITH(selection->decide->arena, STEP_IN_PROGRESS,
                    named_flag("isRunning", is_running)),
        is_running ? "an attempt of it is running; nothing was changed; wait for its report"
                   : "it is about to be retried; nothing was changed; specify its result",
        !is_running};
}

static bool has_key(const struct selection *selection, struct bytes key)
{
    for (size_t i = 0; i < selection->count; i++)
        if (bytes_equal(selection->found[i].key, key))
            return true;
    return false;
}

static bool denies_all(const struct selection *selection)
{
    return selection->control->settles_all && selection->control->effect == EFFECT_NONE;
}

static bool is_reported_done(const struct selection *selection, struct bytes key)
{
    const struct unknown_step *steps = selection->listed.elements;
    for (size_t i = 0; i < selection->listed.count; i++)
        if (steps[i].late.effect == EFFECT_DONE && bytes_equal(steps[i].key, key))
            return true;
    return false;
}

/* `all` passes over a step with an obstacle, which stays listed. */
static enum pawl_error settlement_add(struct selection *selection, struct settlement settlement,
                                      struct obstacle obstacle)
{
    struct decide *decide = selection->decide;
    if (denies_all(selection) && is_reported_done(selection, settlement.key))
        return PAWL_OK; /* only a statement about this very step overrules its worker */

    struct evidence evidence = {selection->control->effect, selection->control->output};
    if (selection->control->uses_late_report)
        TRY(wf_evidence_get(decide, selection->run, settlement.key, &evidence));
    if (evidence.effect != selection->control->effect)
        return PAWL_OK;
    settlement.result = evidence.result;

    if (obstacle.yields_to_result && settlement.result.size > 0)
        obstacle.text = NULL;
    if (obstacle.text != NULL && selection->control->settles_all)
        return PAWL_OK;
    if (obstacle.text != NULL)
        return wf_reject(decide, PAWL_E_CONFLICT, obstacle.reason,
                         "cannot settle the step, because %s", obstacle.text);

    ARENA_RESERVE(decide->arena, &selection->found, &selection->capacity, selection->count + 1);
    selection->found[selection->count++] = settlement;
    return PAWL_OK;
}

static struct settlement settlement_of(const struct unknown_step *step)
{
    const bool is_in_function = !bytes_equal(step->covered_by, step->key);
    return (struct settlement){.key = step->key,
                               .receiver = is_in_function ? step->covered_by : bytes_of(NULL, 0)};
}

/* ---- the three kinds of candidate ---- */

static enum pawl_error listed_select(struct selection *selection, const struct unknown_step *step)
{
    struct run *run = selection->run;
    struct pending_undo *pending;
    struct token *awaiting;
    if (!id128_is_none(step->child) || step->cause != LISTED_OTHERWISE)
        return PAWL_OK;
    if (step->is_interrupted && denies_all(selection))
        return PAWL_OK; /* it is known to have happened */
    TRY(wf_settle_token_find(selection->decide, run, step->key, &awaiting));
    TRY(wf_settle_undo_find(selection->decide, run, step->covered_by, &pending));

    const struct token *token = awaiting;
    if (pending != NULL && pending->number == run->row.question_undo)
        token = selection->question;
    for (const struct token *each = run->tokens; each != NULL && pending != NULL; each = each->next)
        if (each->row.undoing.undo == pending->number)
            token = each;
    if (!is_selected(selection, step->key, token, step))
        return PAWL_OK;

    /* A step whose compensation was interrupted has completed, so it only leaves the list. */
    struct settlement settlement = settlement_of(step);
    if (!step->is_interrupted && !step->is_compensated)
        settlement.task = step->task;
    if (!step->is_interrupted && pending != NULL)
        settlement.compensation = step->covered_by;
    return settlement_add(selection, settlement,
                          awaiting != NULL ? obstacle_of(selection, awaiting)
                                           : (struct obstacle){.text = NULL});
}

/* `all` does not overrule the worker of a step that has taken effect. */
static enum pawl_error stopped_select(struct selection *selection, const struct token *token)
{
    const struct step_row *step = &token->row.awaited;
    const enum step_effect effect = wf_outcome_rule(step->outcome)->effect;
    const bool is_candidate =
        effect == EFFECT_UNKNOWN || (effect == EFFECT_DONE && !selection->control->settles_all);
    struct bytes key;
    if (!step_is_held(step) || !wf_step_has_outcome(step) || !is_candidate)
        return PAWL_OK;

    TRY(wf_idempotency_key(selection->decide->arena, selection->run->id, step, &key));
    if (has_key(selection, key) || !is_selected(selection, key, token, NULL))
        return PAWL_OK;
    return settlement_add(selection, (struct settlement){.key = key, .compensation = key},
                          obstacle_of(selection, token));
}

/* An `outcome-unknown` incident may have no listed step, as for an interrupted function. */
static enum pawl_error incident_select(struct selection *selection, const struct token *token)
{
    const struct pending_undo *pending = wf_undo_undecided(selection->run, token);
    const struct unknown_step *steps = selection->listed.elements;
    struct bytes key;
    if (pending == NULL)
        return PAWL_OK;

    TRY(undo_key(selection->decide, selection->run, pending, &key));
    for (size_t i = 0; i < selection->listed.count; i++)
        if (bytes_equal(steps[i].covered_by, key) && !steps[i].is_interrupted)
            return PAWL_OK;

    /* The incident of a fork names the key that its original has sent. */
    struct undo_row undo;
    struct bytes inherited;
    TRY(wf_undo_get(selection->decide, selection->run, pending->number, &undo));
    TRY(wf_inherited_key(selection->decide->arena, &undo, &inherited));
    if (!is_selected(selection, inherited.size > 0 ? inherited : key, token, NULL))
        return PAWL_OK;

    struct obstacle obstacle = {.reason = REASON(FUNCTION_PARTLY_DONE)};
    if (pending->is_partial && selection->control->effect == EFFECT_NONE)
        obstacle.text =
            "part of its reusable task has completed; nothing was changed; settle it as done to "
            "compensate that work, or skip the compensation";
    return settlement_add(selection, (struct settlement){.key = key, .compensation = key},
                          obstacle);
}

/* ---- completed steps that an operator has reversed by hand ---- */

/* "It did not happen" can be out of date: a retry may have completed the step since the operator
 * looked. So neither a key, which `why` offers, nor a batch ever discards such a compensation. */
static bool may_reverse(const struct selection *selection)
{
    const struct msg_control *control = selection->control;
    return control->effect == EFFECT_NONE && control->task.size > 0 && control->reason.size > 0 &&
           control->key.size == 0 && control->incident == 0 && !selection->run->is_in_batch &&
           run_owed_compensations(&selection->run->row) > 0;
}

static enum pawl_error reversed_select(struct selection *selection,
                                       const struct pending_undo *pending)
{
    struct undo_row undo;
    struct bytes key;
    TRY(wf_undo_get(selection->decide, selection->run, pending->number, &undo));

    uint32_t items[FRAMES_MAX];
    struct unknown_step step = {.task = selection->run->definition->tasks[pending->task]->pointer,
                                .items = {items, 0}};
    struct node_elements indices = node_elements_of(undo.items);
    int64_t index;
    for (struct bytes each; step.items.count < FRAMES_MAX && node_element_next(&indices, &each) &&
                            value_integer(each, &index);)
        items[step.items.count++] = (uint32_t)index;
    if (pending->is_inherited || !is_task_selected(&step, selection->control->task))
        return PAWL_OK;

    /* An unknown outcome that `all` has passed over keeps its compensation. */
    const struct unknown_step *listed = selection->listed.elements;
    TRY(wf_undo_work_key(selection->decide, selection->run, &undo, &key));
    for (size_t i = 0; i < selection->listed.count; i++)
        if (bytes_equal(listed[i].covered_by, key) && listed[i].cause == LISTED_OTHERWISE)
            return PAWL_OK;

    const struct settlement settlement = {.key = key, .compensation = key, .is_reversed = true};
    return settlement_add(selection, settlement, (struct obstacle){.text = NULL});
}

/* ---- a step that is known to have happened, but whose compensation lacks its result ---- */

static enum pawl_error resultless_select(struct selection *selection,
                                         const struct pending_undo *pending)
{
    struct run *run = selection->run;
    const struct task *task = run->definition->tasks[pending->task];
    if (pending->is_inherited || pending->is_unknown || task->compensation == NULL ||
        !wf_undo_reads_output(task->compensation))
        return PAWL_OK;

    struct undo_row undo;
    struct bytes key;
    struct token *awaiting;
    TRY(wf_undo_get(selection->decide, run, pending->number, &undo));
    TRY(wf_undo_work_key(selection->decide, run, &undo, &key));
    TRY(wf_settle_token_find(selection->decide, run, key, &awaiting));

    const struct token *asking = run->tokens;
    while (asking != NULL && asking->row.undoing.undo != pending->number)
        asking = asking->next;
    if (undo.error.size == 0 || awaiting != NULL ||
        !is_selected(selection, key, asking, &(struct unknown_step){.task = undo.pointer}))
        return PAWL_OK;
    return settlement_add(selection, (struct settlement){.key = key, .compensation = key},
                          (struct obstacle){.text = NULL});
}

/* ---- a compensation that has failed ---- */

static enum pawl_error doubt_select(struct selection *selection)
{
    const struct bytes key = selection->control->key;
    struct token *token;
    struct step_row step;
    if (!id128_equal(wf_key_run(key), selection->run->id))
        return PAWL_OK;

    TRY(wf_settle_doubt_find(selection->decide, selection->run, key, &token, &step));
    if (token == NULL || !is_selected(selection, key, token, NULL))
        return PAWL_OK;
    return settlement_add(selection, (struct settlement){.key = key},
                          (struct obstacle){.text = NULL});
}

/* ---- accepted steps and abandoned work ---- */

/* Such work is known to have happened, so a statement only removes it from the list. */
static enum pawl_error known_select(struct selection *selection, const struct unknown_step *step)
{
    const struct msg_control *control = selection->control;
    const bool is_named = control->key.size + control->task.size > 0 && !control->settles_all;
    if (step->cause == LISTED_OTHERWISE || (control->effect == EFFECT_NONE && !is_named) ||
        !is_selected(selection, step->key, NULL, step) || has_key(selection, step->key))
        return PAWL_OK;

    struct token *awaiting;
    TRY(wf_settle_token_find(selection->decide, selection->run, step->key, &awaiting));
    if (awaiting != NULL) /* then stopped_select has decided */
        return PAWL_OK;
    return settlement_add(selection, settlement_of(step), (struct obstacle){.text = NULL});
}

/* ---- notes ---- */

/* Removes entries from the list, and decides about no compensation. */
static enum pawl_error notes_select(struct selection *selection, struct list *selected_out)
{
    const struct unknown_step *steps = selection->listed.elements;
    struct settlement *found =
        arena_array(selection->decide->arena, selection->listed.count + 1, sizeof *found);

    *selected_out = (struct list){found, 0};
    if (run_status_is_open(selection->run->row.status))
        return PAWL_OK;

    for (size_t i = 0; i < selection->listed.count; i++) {
        bool is_note;
        TRY(wf_settle_is_note(selection->decide, selection->run, steps[i], &is_note));
        if (is_note && is_selected(selection, steps[i].key, NULL, &steps[i]))
            found[selected_out->count++] = (struct settlement){.key = steps[i].key};
    }
    return PAWL_OK;
}

/* ---- the selection ---- */

/* The compensation of a function stays unless none of its steps can have happened. */
static enum pawl_error function_spare(struct selection *selection, struct settlement *settlement)
{
    const struct unknown_step *steps = selection->listed.elements;
    struct pending_undo *pending;
    if (settlement->compensation.size == 0 ||
        bytes_equal(settlement->compensation, settlement->key))
        return PAWL_OK;
    TRY(wf_settle_undo_find(selection->decide, selection->run, settlement->compensation, &pending));
    assert(pending != NULL);

    bool is_needed = pending->is_partial || !pending->is_unknown;
    for (size_t i = 0; i < selection->listed.count && !is_needed; i++)
        is_needed = bytes_equal(steps[i].covered_by, settlement->compensation) &&
                    !has_key(selection, steps[i].key);
    if (is_needed)
        settlement->compensation = bytes_of(NULL, 0);
    return PAWL_OK;
}

enum pawl_error wf_settle_select(struct decide *decide, struct run *run, struct list *selected_out)
{
    const struct msg_control *control = &decide->command->control;
    struct selection selection = {.decide = decide, .run = run, .control = control};
    TRY(wf_unknown_list(decide, run, &selection.listed));
    if (control->selects_notes)
        return notes_select(&selection, selected_out);

    struct token question = {.frame_count = 1};
    if (run->row.question_incident != 0) {
        question.row = wf_cancel_question_place(&run->row);
        question.frames = question.row.frames.elements;
        selection.question = &question;
        TRY(incident_select(&selection, &question));
    }

    const struct unknown_step *steps = selection.listed.elements;
    for (size_t i = 0; i < selection.listed.count; i++)
        TRY(listed_select(&selection, &steps[i]));
    for (const struct token *token = run->tokens; token != NULL; token = token->next) {
        TRY(stopped_select(&selection, token));
        TRY(incident_select(&selection, token));
    }

    if (control->key.size > 0)
        TRY(doubt_select(&selection));

    const bool is_only_result =
        selection.count == 0 && control->output.size > 0 && run->definition != NULL;
    for (size_t i = 0; i < run->undo_count && is_only_result; i++)
        TRY(resultless_select(&selection, &run->undos[i]));

    const bool is_reversal = selection.count == 0 && may_reverse(&selection);
    for (size_t i = 0; i < run->undo_count && is_reversal; i++)
        TRY(reversed_select(&selection, &run->undos[i]));

    /* Known work never makes a statement about an open question ambiguous. */
    const bool takes_known = selection.count == 0 || control->settles_all;
    for (size_t i = 0; i < selection.listed.count && takes_known; i++)
        TRY(known_select(&selection, &steps[i]));

    if (selection.count > 1 && !control->settles_all && control->incident == 0)
        return wf_reject(
            decide, PAWL_E_CONFLICT,
            REASON_WITH(decide->arena, STEP_AMBIGUOUS, named_number("steps", selection.count)),
            "%zu steps match; nothing was changed; specify one by its %s, or settle all",
            selection.count, is_reversal ? "task and item" : "key");

    for (size_t i = 0; i < selection.count && control->effect == EFFECT_NONE; i++)
        TRY(function_spare(&selection, &selection.found[i]));
    *selected_out = (struct list){selection.found, selection.count};
    return PAWL_OK;
}
