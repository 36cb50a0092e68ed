#include "workflow/run/execute/family.h"

#include <stdio.h>

#include "workflow/rows/find.h"
#include "workflow/rows/mutant.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/execute/child.h"
#include "workflow/run/recovery/effects.h"
#include "workflow/run/recovery/halt.h"
#include "workflow/run/repetition/try_guard.h"
#include "workflow/run/state/fault.h"
#include "workflow/run/state/outcome.h"

enum pawl_error wf_children_load(struct decide *decide, const struct run *run)
{
    enum pawl_error result = PAWL_OK;
    if (run->reliving != NULL) /* a replay reads no child */
        return PAWL_OK;

    for (const struct token *token = run->tokens; token != NULL; token = token->next) {
        const struct step_row *step = &token->row.awaited;
        struct run_row child;
        struct id128 id;
        if (step->is_child && !id128_is_none(step->session) &&
            find_child(&decide->changes, run->id, step->session, &id, &child) == PAWL_E_NOT_LOADED)
            result = PAWL_E_NOT_LOADED;
    }
    return result;
}

enum pawl_error wf_children_have_work(struct decide *decide, struct id128 run,
                                      const struct list *places, bool *have_work_out)
{
    const struct token_row *tokens = places->elements;
    *have_work_out = false;
    for (size_t i = 0; i < places->count && !*have_work_out; i++) {
        struct run_row child;
        struct id128 id;
        const enum pawl_error error =
            wf_child_is_former(&tokens[i].awaited)
                ? find_child(&decide->changes, run, tokens[i].awaited.session, &id, &child)
                : PAWL_E_NOT_FOUND;
        if (error == PAWL_E_NOT_FOUND)
            continue;
        TRY(error);
        *have_work_out = run_status_is_open(child.status) || wf_child_is_counted_on(&child);
        if (!*have_work_out)
            TRY(wf_children_have_work(decide, id, &child.tokens, have_work_out));
    }
    return PAWL_OK;
}

/* ---- work that a new child would repeat ---- */

bool wf_accepts_repetition(const struct command *command)
{
    return command->kind == CMD_CONTROL && command->control.repeats;
}

static bool forbids_repetition(const struct decide *decide)
{
    return !wf_accepts_repetition(decide->command) && !WF_MUTANT(CHILD_REPEATED);
}

static bool leaves_work(const struct run_row *child)
{
    return wf_work_may_last(child) || child->unknown_count > 0;
}

static void repeated_add(struct repeated *found, struct id128 child)
{
    char id[37];
    const size_t size = strlen(found->names);
    id128_format(child, id);
    if (found->count++ < REPEATED_NAMED_MAX)
        snprintf(found->names + size, sizeof found->names - size, "%s%s", size > 0 ? ", " : "", id);
}

/* A child that the run does not find was deleted, has never started, or belongs to the original of
 * a fork. */
static enum pawl_error missing_add(struct decide *decide, struct id128 run,
                                   const struct step_row *step, struct repeated *found)
{
    struct request_row request;
    enum pawl_error error =
        changes_get_row(&decide->changes, TABLE_REQUEST, key_run(decide->arena, step->session),
                        &schema_request_row, &request);
    if (error == PAWL_OK && id128_is_none(request.run))
        return PAWL_OK;

    /* The history that a fork has replayed does not say whether the child has left work. */
    bool is_workless = step->is_workless;
    if (error == PAWL_OK && is_workless) {
        struct run_row child;
        error = find_header(&decide->changes, request.run, &child);
        is_workless = error != PAWL_OK || !leaves_work(&child);
    }

    /* Nor does a report include steps in doubt. After a deletion, only the parent counts them. */
    if (error == PAWL_E_NOT_FOUND && is_workless) {
        struct run_row parent;
        error = find_header(&decide->changes, run, &parent);
        is_workless = error != PAWL_OK || parent.unknown_count == 0;
    }
    if (error != PAWL_E_NOT_FOUND)
        TRY(error);

    if (!is_workless)
        repeated_add(found, step->session);
    return PAWL_OK;
}

enum pawl_error wf_repeated_find(struct decide *decide, struct id128 run,
                                 const struct step_row *step, struct repeated *found)
{
    struct run_row child;
    struct id128 id;
    if (!wf_child_is_former(step) || !forbids_repetition(decide))
        return PAWL_OK;
    const enum pawl_error error = find_child(&decide->changes, run, step->session, &id, &child);
    if (error == PAWL_E_NOT_FOUND)
        return missing_add(decide, run, step, found);
    TRY(error);
    if (wf_child_is_undone(&child) && leaves_work(&child))
        repeated_add(found, step->session);
    const struct token_row *places = child.tokens.elements;
    for (size_t i = 0; i < child.tokens.count && child.status == RUN_FAULTED; i++)
        TRY(wf_repeated_find(decide, id, &places[i].awaited, found));
    return PAWL_OK;
}

struct bytes wf_repeated_describe(struct decide *decide, const struct repeated *found)
{
    char rest[32] = "";
    if (found->count > REPEATED_NAMED_MAX)
        snprintf(rest, sizeof rest, " and %u more", found->count - REPEATED_NAMED_MAX);
    return wf_text(decide,
                   "a new child would repeat work that was not compensated, of the workflow%s %s%s",
                   found->count > 1 ? "s" : "", found->names, rest);
}

/* The children of a replayed history are not those of the fork, so the history decides. */
static void recorded_find(const struct run *run, const struct token *token, struct repeated *found)
{
    const struct list *list = &run->reliving->record->events;
    const struct journal_event *events = list->elements;
    for (size_t i = 0; i < list->count && wf_child_is_former(&token->row.awaited); i++)
        if (events[i].kind == EV_INCIDENT_RAISED && events[i].step == token->row.step)
            repeated_add(found, token->row.awaited.session);
}

static enum pawl_error token_stop(struct decide *decide, struct run *run, struct token *token,
                                  bool *is_stopped_out)
{
    struct repeated found = {.count = 0};
    if (run->reliving != NULL)
        recorded_find(run, token, &found);
    else
        TRY(wf_repeated_find(decide, run->id, &token->row.awaited, &found));
    *is_stopped_out = found.count > 0;
    if (!*is_stopped_out)
        return PAWL_OK;

    const struct bytes reason = wf_repeated_describe(decide, &found);
    (void)wf_fault(decide, PROBLEM_OUTCOME_UNKNOWN, "%.*s", (int)reason.size,
                   (const char *)reason.data);
    decide->fault.is_final = true;
    TRY(wf_fault_pack(decide, token->row.awaited.pointer));
    return wf_halt_with_incident(decide, run, token, reason);
}

enum pawl_error wf_repeated_stop(struct decide *decide, struct run *run)
{
    bool is_stopped;
    for (struct token *token = run->tokens; token != NULL; token = token->next)
        TRY(token_stop(decide, run, token, &is_stopped));
    return PAWL_OK;
}

void wf_repeated_postpone(const struct decide *decide, struct step_row *step)
{
    step->may_repeat_child |= step->is_child && wf_accepts_repetition(decide->command);
}

enum pawl_error wf_repeated_check_again(struct decide *decide, struct run *run, struct token *token,
                                        bool *is_stopped_out)
{
    struct step_row *step = &token->row.awaited;
    *is_stopped_out = false;
    if (!step->may_repeat_child)
        TRY(token_stop(decide, run, token, is_stopped_out));

    /* The flag describes the last attempt, which the dispatch is about to replace. */
    if (!*is_stopped_out)
        step->is_workless = false;
    return PAWL_OK;
}

/* Finds whether the run, or a child at which it has failed, has work or can still do some. */
static enum pawl_error work_find(struct decide *decide, struct id128 run, const struct run_row *row,
                                 bool *has_work_out)
{
    const struct token_row *places = row->tokens.elements;
    *has_work_out = leaves_work(row) || row->undos.count > 0 || run_status_is_open(row->status);
    for (size_t i = 0; i < row->tokens.count && !*has_work_out; i++) {
        const struct step_row *step = &places[i].awaited;
        if (!wf_child_is_former(step))
            continue;

        struct run_row child;
        struct id128 id;
        const enum pawl_error error = find_child(&decide->changes, run, step->session, &id, &child);
        if (error == PAWL_E_NOT_FOUND)
            *has_work_out = !step->is_workless;
        else
            TRY(error == PAWL_OK ? work_find(decide, id, &child, has_work_out) : error);
    }
    return PAWL_OK;
}

enum pawl_error wf_deleted_work_note(struct decide *decide, struct id128 id,
                                     const struct run_row *child)
{
    if (child->parent.depth == 0)
        return PAWL_OK;

    struct run_row parent;
    const enum pawl_error error = find_header(&decide->changes, child->parent.run, &parent);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;

    struct token_row *tokens = parent.tokens.elements;
    for (size_t i = 0; i < parent.tokens.count; i++) {
        struct step_row *step = &tokens[i].awaited;
        bool has_work = false;
        if (step->is_workless && id128_equal(step->session, child->request))
            TRY(work_find(decide, id, child, &has_work));
        if (has_work) {
            step->is_workless = false;
            return wf_header_put(decide, child->parent.run, &parent, false);
        }
    }
    return PAWL_OK;
}

/* ---- steps of a child that no policy may repeat ---- */

enum pawl_error wf_child_effect_find(struct decide *decide, struct id128 run, struct id128 child,
                                     enum step_effect *effect_out)
{
    struct run_row row;
    struct id128 id;
    *effect_out = EFFECT_UNSTATED;
    const enum pawl_error error = find_child(&decide->changes, run, child, &id, &row);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;

    *effect_out = wf_work_effect(&row);
    if (!run_status_is_open(row.status))
        return PAWL_OK;

    const struct token_row *tokens = row.tokens.elements;
    for (size_t i = 0; i < row.tokens.count; i++) {
        if (*effect_out != EFFECT_UNSTATED && !WF_MUTANT(EFFECT_HIDDEN))
            break;

        const struct step_row *step = &tokens[i].awaited;
        if (step->is_child && !step->is_undo && step_state_of(step) == STEP_OUT)
            TRY(wf_child_effect_find(decide, id, step->session, effect_out));
        else if (wf_step_has_outcome(step) && wf_step_is_unrepeatable(step))
            *effect_out = EFFECT_UNKNOWN;
    }
    return PAWL_OK;
}

/* Returns whether a `try` around the token can start another child. */
static bool is_replaceable(const struct run *run, const struct token *token)
{
    for (uint32_t i = 1; i < token->frame_count; i++) {
        const struct task *task = wf_run_task(run, &token->frames[i]);
        if (task_may_repeat(task) && wf_try_covers(task, &token->frames[i]))
            return true;
    }
    return false;
}

static void effect_count(const struct run *run, const struct token *token, enum step_effect effect,
                         struct journal_event *event)
{
    if (effect == EFFECT_UNSTATED || !is_replaceable(run, token))
        return;
    wf_unrepeatable_count(run, token, 1);
    event->effect = (uint8_t)effect;
}

void wf_child_effect_take(const struct decide *decide, struct run *run, const struct token *token,
                          struct journal_event *event)
{
    const struct msg_fault *fault = &decide->command->report.fault;
    enum step_effect effect = fault->effect;
    wf_work_forbid_repeat(run, effect);

    /* A successor would also repeat what remains of a child that an operator has ended. */
    if (effect == EFFECT_UNSTATED && fault->is_final && decide->command->leaves_work)
        effect = EFFECT_DONE;
    effect_count(run, token, run->reliving != NULL ? run->reliving->event->effect : effect, event);
}

static enum step_effect abandoned_recall(const struct run *run, uint32_t step)
{
    const struct list *list = &run->reliving->record->events;
    const struct journal_event *events = list->elements;
    for (size_t i = 0; i < list->count; i++)
        if (events[i].kind == EV_STEP_ABANDONED && events[i].step == step)
            return events[i].effect;
    return EFFECT_UNSTATED;
}

/* A decision that abandons one child often abandons its siblings too. */
static enum pawl_error abandoned_find(struct decide *decide, const struct run *run,
                                      struct id128 child, enum step_effect *effect_out)
{
    const enum pawl_error error = wf_child_effect_find(decide, run->id, child, effect_out);
    if (error == PAWL_E_NOT_LOADED)
        TRY(wf_children_load(decide, run));
    return error;
}

enum pawl_error wf_child_effect_abandon(struct decide *decide, struct run *run,
                                        const struct token *token, struct id128 child,
                                        struct journal_event *event)
{
    enum step_effect effect = EFFECT_UNSTATED;
    if (run->definition == NULL || run->is_terminated || run->row.is_cancelling)
        return PAWL_OK;

    /* The child is loaded only if this run or its parent could replace it. */
    if (run->reliving != NULL)
        effect = abandoned_recall(run, event->step);
    else if (run->row.work != 0 || is_replaceable(run, token))
        TRY(abandoned_find(decide, run, child, &effect));

    wf_work_forbid_repeat(run, effect);
    effect_count(run, token, effect, event);
    return PAWL_OK;
}
