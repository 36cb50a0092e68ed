#include "workflow/trial/trail.h"

#include "proto/base/array.h"
#include "proto/reasons/argument_notes.h"
#include "proto/reasons/details.h"
#include "workflow/definition/clauses/task.h"
#include "workflow/definition/read/node.h"
#include "workflow/rows/derived/branch_state.h"

enum pawl_error names_add(struct arena *arena, struct bytes name, struct names *names)
{
    if (!ARENA_RESERVE(arena, &names->name, &names->capacity, names->count + 1))
        return PAWL_E_NO_MEMORY;
    names->name[names->count++] = arena_copy(arena, name);
    return PAWL_OK;
}

static enum pawl_error path_add(const struct trail *trail, struct bytes task)
{
    return names_add(trail->arena, task, &trail->played->path);
}

/* A task that fails has told of itself before, unless it does nothing else: a raise, or one whose
 * expression fails. What holds others is no part of a path. */
static bool is_told_by_fault(const struct trail *trail, struct bytes pointer)
{
    const struct names *path = &trail->played->path;
    const bool is_told = path->count > 0 && bytes_equal(path->name[path->count - 1], pointer);
    for (uint32_t i = 1; i < trail->definition->task_count; i++) {
        const struct task *task = trail->definition->tasks[i];
        if (bytes_equal(task->pointer, pointer))
            return task->last == i && task->call_type.size == 0 && !is_told;
    }
    return false;
}

/* A loop compensates its failed items itself. */
static bool is_compensate_task(const struct trail *trail, struct bytes pointer)
{
    for (uint32_t i = 1; i < trail->definition->task_count; i++)
        if (bytes_equal(trail->definition->tasks[i]->pointer, pointer))
            return !trail->definition->tasks[i]->is_batch;
    return false;
}

/* A default retry repeats its step without scheduling it again. */
static bool is_default_retry(const struct trail *trail, const struct journal_event *timer)
{
    if (trail->definition->is_standard ||
        !bytes_equal(timer->detail, BYTES_LITERAL(DETAIL_TIMER_RETRY)))
        return false;
    for (uint32_t i = 1; i < trail->definition->task_count; i++)
        if (bytes_equal(trail->definition->tasks[i]->pointer, timer->task) &&
            trail->definition->tasks[i]->call_type.size > 0)
            return true;
    return false;
}

static enum pawl_error incident_add(const struct trail *trail, const struct journal_event *event)
{
    struct buffer detail = {.limit = 0};
    trail->played->has_doubt |= event->value.size > 0;
    pack_string(&detail, event->detail);
    const enum pawl_error error =
        names_add(trail->arena, buffer_bytes(&detail), &trail->played->causes);
    buffer_done(&detail);
    TRY(error);
    return names_add(trail->arena, event->task, &trail->played->incidents);
}

static void incident_remove(struct played *played, struct bytes task)
{
    for (size_t i = 0; i < played->incidents.count; i++)
        if (bytes_equal(played->incidents.name[i], task)) {
            played->incidents.name[i] = played->incidents.name[--played->incidents.count];
            played->causes.name[i] = played->causes.name[--played->causes.count];
            return;
        }
}

static enum pawl_error unfinished_note(const struct trail *trail, const struct journal_event *event)
{
    struct names *tasks = &trail->played->unfinished;
    const bool opens = event->kind == EV_WAIT_STARTED || event->kind == EV_LISTEN_STARTED ||
                       event->kind == EV_TASK_FAULTED ||
                       (event->kind == EV_STEP_SCHEDULED &&
                        !bytes_equal(event->detail, BYTES_LITERAL(DETAIL_COMPENSATION)));
    const bool completes = event->kind == EV_STEP_COMPLETED || event->kind == EV_EVENT_TAKEN ||
                           event->kind == EV_TASK_COMPLETED ||
                           (event->kind == EV_TIMER_FIRED &&
                            (bytes_equal(event->detail, BYTES_LITERAL(DETAIL_TIMER_WAIT)) ||
                             bytes_equal(event->detail, BYTES_LITERAL(DETAIL_TIMER_GATHER))));
    for (size_t i = 0; (opens || completes) && i < tasks->count; i++) {
        if (!bytes_equal(tasks->name[i], event->task))
            continue;
        if (completes)
            tasks->name[i] = tasks->name[--tasks->count];
        return PAWL_OK;
    }
    return opens ? names_add(trail->arena, event->task, tasks) : PAWL_OK;
}

enum pawl_error trail_listens_note(const struct trail *trail, const struct changes *rows,
                                   struct id128 run)
{
    struct run_row row;
    const enum pawl_error error = find_run(rows, run, &row);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
    const struct token_row *tokens = row.tokens.elements;
    for (size_t i = 0; i < row.tokens.count; i++) {
        if (branch_place(&tokens[i]) != BRANCH_LISTENING)
            continue;
        const uint32_t task = token_row_top(&tokens[i])->task;
        if (task >= trail->definition->task_count) /* a successor can have another version */
            continue;
        const struct journal_event event = {.kind = EV_LISTEN_STARTED,
                                            .task = trail->definition->tasks[task]->pointer};
        TRY(unfinished_note(trail, &event));
    }
    return PAWL_OK;
}

enum pawl_error trail_warnings_note(const struct trail *trail, const struct journal_event *event)
{
    struct bytes lines = event->warning;

    for (struct bytes line; warning_line_take(&lines, &line);) {
        TRY(names_add(trail->arena, line, &trail->played->warnings));
        TRY(names_add(trail->arena, event->task, &trail->played->warned_tasks));
    }
    return PAWL_OK;
}

enum pawl_error trail_note(const struct trail *trail, const struct journal_event *event)
{
    TRY(unfinished_note(trail, event));
    switch (event->kind) {
    case EV_TASK_COMPLETED:
    case EV_WAIT_STARTED:
    case EV_LISTEN_STARTED:
        return path_add(trail, event->task);
    case EV_EVENT_EMITTED:
        TRY(path_add(trail, event->task));
        return names_add(trail->arena, event->type, &trail->played->emitted);
    case EV_COMPENSATION_STARTED:
        return is_compensate_task(trail, event->task) ? path_add(trail, event->task) : PAWL_OK;
    case EV_TASK_FAULTED:
        return is_told_by_fault(trail, event->task) ? path_add(trail, event->task) : PAWL_OK;
    case EV_STEP_SCHEDULED:
        return bytes_equal(event->detail, BYTES_LITERAL(DETAIL_COMPENSATION))
                   ? PAWL_OK
                   : path_add(trail, event->task);
    case EV_TIMER_FIRED:
        return is_default_retry(trail, event) ? path_add(trail, event->task) : PAWL_OK;
    case EV_UNDO_COMPLETED:
        return names_add(trail->arena, event->type, &trail->played->undone);
    case EV_REPLY_SENT:
        return names_add(trail->arena, event->value, &trail->played->replies);
    case EV_INCIDENT_RAISED:
        return incident_add(trail, event);
    case EV_INCIDENT_RESOLVED:
        incident_remove(trail->played, event->task);
        return PAWL_OK;
    case EV_WORKFLOW_STARTED:
    case EV_WORKFLOW_CANCELLED:
        trail->played->is_cancelled = event->kind == EV_WORKFLOW_CANCELLED;
        return PAWL_OK;
    default:
        return PAWL_OK;
    }
}

enum pawl_error trail_waits_note(struct arena *arena, struct bytes why, struct played *played,
                                 struct bytes *says_out)
{
    struct node_elements waits = node_elements_of(value_map_part(why, BYTES_LITERAL("waits")));
    for (struct bytes wait; node_element_next(&waits, &wait);) {
        const struct bytes task = value_map_string(wait, BYTES_LITERAL("task"));
        if (says_out->size == 0)
            *says_out = value_map_part(wait, BYTES_LITERAL("says"));
        if (task.size > 0)
            TRY(names_add(arena, task, &played->waiting));
    }
    return PAWL_OK;
}
