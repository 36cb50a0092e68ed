#include "workflow/run/cancels/stopping.h"

#include <assert.h>

#include "proto/base/array.h"
#include "proto/messages/peer_messages.h"
#include "proto/reasons/details.h"
#include "workflow/definition/clauses/kind.h"
#include "workflow/rows/mutant.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/decision/timer_rows.h"
#include "workflow/run/eval/undo.h"
#include "workflow/run/recovery/commit.h"
#include "workflow/run/recovery/effects.h"
#include "workflow/run/recovery/freeze.h"
#include "workflow/run/state/item.h"
#include "workflow/run/undo_pages/undo_pages.h"

static struct stopping_child *children_of(const struct run *run)
{
    return run->row.stopping.children.elements;
}

static size_t count_of(const struct run *run)
{
    return run->row.stopping.children.count;
}

static struct pending_undo *compensation_find(const struct run *run, struct id128 child)
{
    const uint32_t number = wf_undo_of_child(run, child);
    for (size_t i = 0; i < run->undo_count; i++)
        if (run->undos[i].number == number)
            return &run->undos[i];
    return nullptr;
}

/* ---- the start of the wait ---- */

bool wf_stop_is_awaited(const struct decide *decide, const struct run *run)
{
    /* A compensation waits for its child by itself. */
    const struct code_row *code = run_code(&run->row);
    const bool only_compensates =
        run->row.is_cancelling && (code == nullptr || code->phase != CODE_RUNNING);
    return decide->context->level >= LEVEL_AWAITED_STOPS && run->definition != nullptr &&
           !run->is_terminated && !only_compensates;
}

/* Returns when the wait for the child was to end in the replayed record, or 0. */
static uint64_t recorded_due_us(const struct run *run, struct id128 child)
{
    const struct list *list = &run->reliving->record->events;
    const struct journal_event *events = list->elements;
    for (size_t i = 0; i < list->count; i++)
        if (events[i].kind == EV_COMPENSATION_CAPTURED && events[i].due_us != 0 &&
            id128_equal(events[i].session, child))
            return events[i].due_us;
    return 0;
}

static void child_append(struct decide *decide, struct run *run, const struct stopping_child *child)
{
    struct list *list = &run->row.stopping.children;
    struct stopping_child *children = list->elements;
    if (run->stopping_capacity < list->count)
        run->stopping_capacity = list->count;
    ARENA_RESERVE(decide->arena, &children, &run->stopping_capacity, list->count + 1);

    children[list->count] = *child;
    *list = (struct list){children, list->count + 1};
}

enum pawl_error wf_child_capture(struct decide *decide, struct run *run, const struct token *token,
                                 const struct step_row *step, bool is_stopping)
{
    TRY(wf_undo_capture_child(decide, run, token, step));

    uint64_t due_us = 0;
    if (run->reliving != nullptr)
        due_us = recorded_due_us(run, step->session);
    else if (is_stopping && wf_stop_is_awaited(decide, run))
        due_us = decide->context->now_us + DRAIN_US;
    if (due_us == 0)
        return PAWL_OK;

    struct journal_event *event = &run->events[run->event_count - 1];
    assert(event->kind == EV_COMPENSATION_CAPTURED);
    event->session = step->session;
    event->due_us = due_us;

    struct pending_undo *pending = &run->undos[run->undo_count - 1];
    pending->cancelled_child = CHILD_STOPPING;

    struct stopping_child child = {.id = step->session, .due_us = due_us};
    const struct code_row *code = run_code(&run->row);
    if (code != nullptr) {
        const struct code_operation *call = operation_find(code, token->frames[1].round);
        child.operation = code->operation_last;
        child.is_named = call != nullptr && call->child_id.size > 0;
    } else {
        child.task = pending->task;
        child.item = pending->item;
    }
    wf_stopping_remove(run, child.id);
    child_append(decide, run, &child);
    return PAWL_OK;
}

void wf_stopping_backdate(struct run *run, size_t first, uint32_t operation)
{
    for (size_t i = first; i < count_of(run); i++)
        children_of(run)[i].operation = operation;
}

/* ---- what waits ---- */

static bool contains(const struct task *outer, uint32_t task)
{
    return outer->index <= task && task <= outer->last;
}

/* A task waits as a whole, so that the timeouts inside it start only afterwards. */
static bool may_start_work(const struct run *run, const struct task *task)
{
    for (uint32_t i = task->index; i <= task->last; i++)
        if (run->definition->tasks[i]->kind->effect == KIND_ACTS)
            return true;
    return false;
}

/* Returns whether the token is in another item or branch than the call of the child was. */
static bool is_beside(const struct run *run, const struct token *token, const struct task *entered,
                      const struct stopping_child *child)
{
    struct item_buffer buffer;
    const struct bytes item = wf_item_path(token, wf_item_depth(run, token), &buffer);
    if (!bytes_have_prefix(item, child->item) && !bytes_have_prefix(child->item, item))
        return true;

    for (uint32_t i = 0; i < token->frame_count; i++) {
        const struct task *task = wf_run_task(run, &token->frames[i]);
        const struct task *branch =
            i + 1 < token->frame_count ? wf_run_task(run, &token->frames[i + 1]) : entered;
        if (task->kind->has_branches && contains(task, child->task) &&
            !contains(branch, child->task))
            return true;
    }
    return false;
}

/* Only the first attempt of an operation waits. */
static bool opens_work(const struct run *run, const struct token *token, const struct task *task)
{
    enum { LANE_FRAMES = 2 }; /* of the workflow and the function */
    if (!task->is_operation || token->frame_count != LANE_FRAMES)
        return false;

    const uint32_t kind = operation_find(run_code(&run->row), token->frames[1].round)->task;
    return kind != CODE_SLEEP && kind != CODE_LISTEN && kind != CODE_COMPENSATE;
}

const struct stopping_child *wf_stopping_obstacle(const struct run *run, const struct token *token,
                                                  const struct task *task)
{
    const bool is_function = run->definition->is_code;
    if (count_of(run) == 0 || WF_MUTANT(STOP_UNAWAITED) ||
        !(is_function ? opens_work(run, token, task) : may_start_work(run, task)))
        return nullptr;

    for (size_t i = 0; i < count_of(run); i++) {
        const struct stopping_child *child = &children_of(run)[i];
        if (is_function ? child->operation < token->frames[1].round
                        : !is_beside(run, token, task, child))
            return child;
    }
    return nullptr;
}

bool wf_stopping_has_named(const struct run *run)
{
    for (size_t i = 0; i < count_of(run); i++)
        if (children_of(run)[i].is_named)
            return true;
    return false;
}

/* ---- the end of the wait ---- */

bool wf_stop_is_expected(const struct run *run, struct id128 child)
{
    for (size_t i = 0; i < count_of(run); i++)
        if (id128_equal(children_of(run)[i].id, child))
            return true;

    const struct pending_undo *pending = compensation_find(run, child);
    return pending != nullptr && pending->cancelled_child == CHILD_STOPPING;
}

void wf_stopping_remove(struct run *run, struct id128 child)
{
    struct stopping_child *children = children_of(run);
    size_t kept = 0;
    for (size_t i = 0; i < count_of(run); i++)
        if (!id128_equal(children[i].id, child))
            children[kept++] = children[i];
    run->row.stopping.children.count = kept;
}

/* A retry of a failed run continues the compensation that the failure has interrupted. */
static bool is_running(const struct run *run, const struct pending_undo *pending)
{
    const struct token_row *failed = run->failed.elements;
    for (size_t i = 0; i < run->failed.count && run->tokens == nullptr; i++)
        if (failed[i].undoing.undo == pending->number)
            return true;

    for (const struct token *token = run->tokens; token != nullptr; token = token->next)
        if (token->row.undoing.undo == pending->number)
            return true;
    return false;
}

/* Discards the compensation, or confirms it, and completes the history event. */
static enum pawl_error compensation_decide(struct decide *decide, struct run *run,
                                           const struct stopped_child *stop,
                                           struct pending_undo *pending,
                                           struct journal_event *event)
{
    const uint32_t number = pending->number;
    struct undo_row undo;
    TRY(wf_undo_get(decide, run, number, &undo));
    event->task = undo.pointer;
    event->original_task = undo.name.pointer;
    event->items = undo.items;
    event->type = undo.type;
    if (stop->has_committed)
        TRY(wf_compensated_child_commit_note(decide, run, number));

    const bool is_needed = stop->needs_compensation && !WF_MUTANT(STOP_FORGETS_WORK);
    if (is_needed || is_running(run, pending) || WF_MUTANT(STOP_OWED)) {
        pending->cancelled_child = CHILD_LEFT_WORK;
        event->detail = BYTES_LITERAL(DETAIL_COMPENSATION_KEPT);
        return PAWL_OK;
    }

    /* The run may have listed the child as abandoned. */
    const struct token compensating = {.row.undoing.undo = number};
    TRY(wf_effect_settle(decide, run, &compensating, UNKNOWN_COMPENSATED));
    return wf_undo_delete(decide, run, number);
}

enum pawl_error wf_stop_record(struct decide *decide, struct run *run,
                               const struct stopped_child *stop)
{
    struct journal_event event = {
        .kind = EV_CHILD_STOPPED, .session = stop->child, .has_committed = stop->has_committed};
    struct pending_undo *pending = compensation_find(run, stop->child);
    if (pending != nullptr)
        TRY(compensation_decide(decide, run, stop, pending, &event));

    run->row.has_committed |= stop->has_committed;
    wf_stopping_remove(run, stop->child);
    return wf_journal(decide, run, &event);
}

static enum pawl_error timer_clear(struct decide *decide, struct run *run)
{
    struct child_stop *stopping = &run->row.stopping;
    TRY(wf_timer_clear(decide, run, &stopping->due_us, &stopping->timer));
    stopping->due_us = 0; /* also if the timer has just fired */
    return PAWL_OK;
}

enum pawl_error wf_stopping_expire(struct decide *decide, struct run *run)
{
    assert(count_of(run) > 0);

    const struct journal_event event = {.kind = EV_TIMER_FIRED,
                                        .session = children_of(run)[0].id,
                                        .detail = BYTES_LITERAL(DETAIL_TIMER_CHILD_STOP)};
    struct stopping_child *children = children_of(run);
    size_t kept = 0;
    for (size_t i = 0; i < count_of(run); i++)
        if (children[i].due_us > run->row.stopping.due_us)
            children[kept++] = children[i];
    run->row.stopping.children.count = kept;
    return wf_journal(decide, run, &event);
}

enum pawl_error wf_stopping_clear(struct decide *decide, struct run *run)
{
    run->row.stopping.children.count = 0;
    return timer_clear(decide, run);
}

/* A pause and the cancel of a function park tokens in the same way, and continue them later. */
void wf_stopping_release(const struct run *run)
{
    if (run_is_suspended(&run->row) || run_holds_operations(&run->row))
        return;

    for (struct token *token = run->tokens; token != nullptr; token = token->next) {
        const struct token_row *row = &token->row;
        if (wf_token_state(token).tag != BRANCH_PARKED || branch_parked_move(row) != MOVE_ENTER ||
            row->timer != 0)
            continue;

        const struct task *task =
            wf_task_in(run->definition, &run->row, wf_token_top(token), row->task);
        if (wf_stopping_obstacle(run, token, task) == nullptr)
            wf_token_enter(token, row->task, row->value);
    }
}

enum pawl_error wf_stopping_timer_update(struct decide *decide, struct run *run)
{
    struct child_stop *stopping = &run->row.stopping;
    const uint64_t due_us = count_of(run) > 0 ? children_of(run)[0].due_us : 0;
    if (run->tokens == nullptr || due_us == stopping->due_us)
        return PAWL_OK;

    TRY(timer_clear(decide, run));
    stopping->due_us = due_us;
    return due_us != 0 ? wf_timer_set(decide, run, TIMER_TIMEOUT, due_us, &stopping->timer)
                       : PAWL_OK;
}

enum pawl_error wf_stopping_close(struct decide *decide, struct run *run)
{
    return run->undo_count > 0 ? timer_clear(decide, run) : wf_stopping_clear(decide, run);
}

/* ---- the child ---- */

bool wf_is_only_stopping(const struct run *run)
{
    if (run_status_is_open(run->row.status) || run->undo_count == 0 ||
        wf_undo_total(run) > run->undo_count || run->undo_count > count_of(run))
        return false;

    for (size_t i = 0; i < run->undo_count; i++)
        if (run->undos[i].cancelled_child != CHILD_STOPPING)
            return false;
    return true;
}

enum pawl_error wf_stop_announce(struct decide *decide, struct run *run)
{
    if (!run->row.is_stop_awaited || !wf_has_stopped(&run->row))
        return PAWL_OK;

    const struct timer_row timer = {.kind = TIMER_ERRAND,
                                    .errand = {.kind = ERRAND_STOPPED,
                                               .parent.run = run->row.parent.run,
                                               .namespace_name = run->row.namespace_name,
                                               .child = run->row.request}};
    run->row.is_stop_awaited = false;
    return wf_timer_row_put(decide, decide->context->now_us, run->id, ++run->row.timer_last,
                            &timer);
}
