/* A timer stores a time, so a run keeps its deadline when a new version changes the duration.
 *
 * A renewal computes the deadline that the task would have if it had started under the new version:
 * the duration counts from the start of the task, and an expression sees that time as `now`. A
 * second renewal therefore changes nothing, and no record of outdated timers is needed.
 *
 * A renewal only replaces timers. One that is overdue fires in a later decision, like any other.
 *
 * For example, a `listen` has waited for 5 minutes when its timeout changes from 2 hours to 20
 * minutes. It has 115 minutes left, or 15 after a renewal.
 */
#include "workflow/run/repair/migrate_deadlines.h"

#include <assert.h>

#include "workflow/definition/read/node.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/decision/timer_rows.h"
#include "workflow/run/eval/evaluate.h"
#include "workflow/run/execute/ending.h"
#include "workflow/run/execute/limit.h"
#include "workflow/run/repair/consequences.h"
#include "workflow/run/state/fault.h"
#include "workflow/run/state/human.h"

/* A timer is set slightly after the start of its task if that decision had much to compute. */
enum { START_DELAY_US_MAX = 1000000 };

struct deadline {
    struct token *token;
    uint32_t depth;
    const struct task *task;
    enum timer_kind kind; /* TIMER_TIMEOUT or TIMER_WAIT */
    uint64_t *due_us;     /* holds 0 if the task has no deadline */
    uint32_t *timer;
    bool is_changed; /* by this migration */
};

static const struct duration *duration_of(const struct deadline *deadline)
{
    return deadline->kind == TIMER_WAIT ? deadline->task->spec : &deadline->task->timeout;
}

static bool is_innermost(const struct deadline *deadline)
{
    return deadline->depth + 1 == deadline->token->frame_count;
}

/* Returns false if the timer has fired, or if the task must not get one now. */
static bool is_counting(const struct run *run, const struct deadline *deadline)
{
    if (*deadline->timer != 0)
        return true;
    if (*deadline->due_us != 0 || deadline->kind == TIMER_WAIT)
        return false;

    for (const struct token *other = run->tokens; other != NULL; other = other->next)
        if (wf_frames_shared(deadline->token, other) > deadline->depth &&
            (token_row_has_incident(&other->row) || other->row.undoing.is_on))
            return false;
    if (is_innermost(deadline) && branch_parked_move(&deadline->token->row) == MOVE_LEAVE)
        return false;

    /* An earlier incident may have cleared the timeout, which then stays cleared. */
    return deadline->is_changed || run->row.incident_last == 0;
}

static bool is_renewable(const struct deadline *deadline)
{
    /* The timeout of a worker's step belongs to its attempt, until that is detached. */
    const struct step_row *step = &deadline->token->row.awaited;
    if (is_innermost(deadline) && step_state_of(step) != STEP_NONE && !step->is_child &&
        !step->is_human && step_state_of(step) != STEP_DETACHED)
        return false;

    const uint64_t input_slots = (uint64_t)1 << SLOT_INPUT | (uint64_t)1 << SLOT_TASK;
    const struct template *text = duration_of(deadline)->text;
    return text == NULL || deadline->token->frames[deadline->depth].input != 0 ||
           (!template_uses_dot(text) && (text->slots & input_slots) == 0);
}

static enum pawl_error length_find(struct decide *decide, struct run *run,
                                   const struct deadline *deadline, uint64_t *us_out)
{
    const struct task_frame *frame = &deadline->token->frames[deadline->depth];
    struct place place = {.token = deadline->token, .frame = frame, .dot = value_null};
    decide->fuel_end = decide->fuel_spent + MOVE_FUEL;
    if (deadline->kind == TIMER_WAIT)
        return deadline->task->kind->wait_length(decide, run, deadline->token, us_out);

    if (frame->input != 0)
        TRY(wf_place_of_input(decide, run, deadline->token, frame, &place));
    return wf_duration(decide, run, &place, &deadline->task->timeout, us_out);
}

/* Sets `due_us_out` to the deadline under the run's version, which can be in the past, or to 0. */
static enum pawl_error due_find(struct decide *decide, struct run *run,
                                const struct deadline *deadline, uint64_t *due_us_out)
{
    const struct task_frame *frame = &deadline->token->frames[deadline->depth];
    *due_us_out = 0;
    if (deadline->kind == TIMER_TIMEOUT && !deadline->task->timeout.is_given)
        return PAWL_OK;

    const struct command_context *present = decide->context;
    const uint64_t begun_us = decide->begun_us;
    struct command_context start = *present;
    uint64_t length_us = 0;
    decide->begun_us = start.now_us = frame->started_us;
    decide->context = &start;
    const enum pawl_error error = length_find(decide, run, deadline, &length_us);
    decide->context = present;
    decide->begun_us = begun_us;

    *due_us_out = frame->started_us + (uint64_t)frame->held_ms * 1000 + length_us;
    return error == PAWL_E_EXPRESSION
               ? wf_refuse_fault(decide, "cannot renew a deadline, so nothing was changed")
               : error;
}

static enum pawl_error report(struct decide *decide, struct run *run,
                              const struct deadline *deadline, enum consequence_kind kind,
                              const char *words)
{
    const struct consequence consequence = {
        .kind = kind,
        .task = deadline->task,
        .message = wf_consequence_message(decide->arena, deadline->task, words),
        .due_us = *deadline->due_us,
        .is_renewable = kind == CONSEQUENCE_DEADLINE_KEPT && is_renewable(deadline)};
    wf_consequence_add(decide, run, consequence);
    return PAWL_OK;
}

static enum pawl_error timer_replace(struct decide *decide, struct run *run,
                                     const struct deadline *deadline, uint64_t due_us)
{
    assert(due_us != 0 || deadline->kind == TIMER_TIMEOUT);
    TRY(wf_timer_clear(decide, run, deadline->due_us, deadline->timer));
    *deadline->due_us = due_us;
    if (due_us != 0)
        TRY(wf_timer_set(decide, run, deadline->kind, due_us, deadline->timer));

    if (deadline->kind == TIMER_TIMEOUT) {
        wf_limit_share(run, deadline->token, deadline->depth);
        return PAWL_OK;
    }
    struct journal_event event = {
        .kind = EV_WAIT_STARTED, .task = deadline->task->pointer, .due_us = due_us};
    return wf_journal_at(decide, run, deadline->token, &event);
}

static enum pawl_error renew(struct decide *decide, struct run *run,
                             const struct deadline *deadline)
{
    const uint64_t now_us = decide->context->now_us, old_us = *deadline->due_us;
    uint64_t due_us;
    TRY(due_find(decide, run, deadline, &due_us));
    if (due_us <= old_us && old_us - due_us <= (deadline->is_changed ? 0 : START_DELAY_US_MAX))
        return PAWL_OK;

    const bool is_overdue = due_us != 0 && due_us <= now_us;
    TRY(timer_replace(decide, run, deadline, is_overdue ? now_us : due_us));
    if (is_overdue)
        return report(decide, run, deadline, CONSEQUENCE_DEADLINE_EXPIRED,
                      "is past its new deadline, and expires immediately");
    return report(decide, run, deadline, CONSEQUENCE_DEADLINE_RENEWED,
                  due_us != 0 ? "gets its new deadline" : "loses its deadline");
}

static enum pawl_error deadline_migrate(struct decide *decide, struct run *run,
                                        const struct deadline *deadline, bool was_migrated)
{
    if ((!deadline->is_changed && !was_migrated) || !is_counting(run, deadline))
        return PAWL_OK;
    if (decide->command->control.renews_deadlines && is_renewable(deadline))
        return renew(decide, run, deadline);
    if (!deadline->is_changed)
        return PAWL_OK;
    return report(decide, run, deadline, CONSEQUENCE_DEADLINE_KEPT,
                  *deadline->due_us != 0 ? "keeps its old deadline" : "stays without a deadline");
}

static enum pawl_error frame_migrate(struct decide *decide, struct run *run,
                                     const struct counterparts *tasks, struct token *token,
                                     uint32_t depth)
{
    struct task_frame *frame = &token->frames[depth];
    const struct task *task = wf_run_task(run, frame), *old = NULL;
    if (task->is_part) /* its timer is the lifetime of a subscription */
        return PAWL_OK;
    if (tasks != NULL && (depth == 0 || tasks->back[frame->task] != 0))
        old = tasks->from->tasks[tasks->back[frame->task]];

    /* After an earlier migration, any deadline may stem from a version before the last one. */
    const bool was_migrated = run->row.past_versions.count > (tasks != NULL ? 1U : 0U);
    const struct deadline timeout = {token,
                                     depth,
                                     task,
                                     TIMER_TIMEOUT,
                                     &frame->timeout_us,
                                     &frame->timeout_timer,
                                     old != NULL && timeout_differs(tasks, old)};
    TRY(deadline_migrate(decide, run, &timeout, was_migrated));
    if (task->kind->wait_length == NULL || branch_place(&token->row) != BRANCH_SLEEPING)
        return PAWL_OK;

    const struct deadline wait = {token,
                                  depth,
                                  task,
                                  TIMER_WAIT,
                                  &token->row.due_us,
                                  &token->row.timer,
                                  old != NULL && wait_differs(tasks, old)};
    return deadline_migrate(decide, run, &wait, was_migrated);
}

/* A step has a copy of the first deadline around it. An assignment must remain as it was sent. */
static enum pawl_error step_follow(struct decide *decide, const struct run *run,
                                   struct token *token)
{
    struct step_row *step = &token->row.awaited;
    const uint64_t first_us = wf_limit_first_us(token);
    if (!step_is_awaited(step) || step_state_of(step) == STEP_OUT || step->is_undo ||
        step->deadline_us == first_us)
        return PAWL_OK;

    step->deadline_us = first_us;
    return wf_human_reschedule(decide, run, step);
}

enum pawl_error wf_migration_deadlines(struct decide *decide, struct run *run,
                                       const struct counterparts *tasks)
{
    const bool renews = decide->command->control.renews_deadlines;

    /* No timeout may interrupt the compensations with which a run finishes. */
    if (run->tokens == NULL || run->definition->is_code || run->row.is_cancelling ||
        wf_ending_token(run) != NULL)
        return PAWL_OK;

    for (struct token *token = run->tokens; token != NULL; token = token->next) {
        for (uint32_t depth = 0; depth < token->frame_count; depth++)
            if (wf_frame_shared(run, token, depth) == NULL)
                TRY(frame_migrate(decide, run, tasks, token, depth));
        if (renews)
            TRY(step_follow(decide, run, token));
    }
    return PAWL_OK;
}
