#include "workflow/run/repair/items.h"

#include "proto/reasons/details.h"
#include "proto/reasons/reasons.h"
#include "workflow/definition/clauses/kind.h"
#include "workflow/definition/read/node.h"
#include "workflow/run/attempts/lease.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/state/item.h"

enum pawl_error wf_items_move_check(struct decide *decide, const struct run *run,
                                    const struct token *token, uint32_t depth)
{
    const struct token around = {.frames = token->frames, .frame_count = depth + 1};
    const uint32_t loop = wf_item_depth(run, &around);
    if (loop == 0)
        return PAWL_OK;

    const struct bytes name = wf_run_task(run, &token->frames[loop])->name;
    return wf_reject(decide, PAWL_E_CONFLICT,
                     REASON_WITH(decide->arena, MOVE_IN_LOOP, named_text("loop", name)),
                     "cannot move within '%.*s', which collects one outcome for each item; nothing "
                     "was changed; use retry, skip or set, or move to a task outside the loop",
                     TEXT_OF(name));
}

/* ---- migration ---- */

static bool has_compensating_batch(const struct definition *definition, const struct task *around)
{
    uint32_t batch_last = 0;
    for (uint32_t i = around->index + 1; i <= around->last; i++) {
        const struct task *task = definition->tasks[i];
        if (task->is_batch && task->last > batch_last)
            batch_last = task->last;
        if (task->compensation != NULL && i <= batch_last)
            return true;
    }
    return false;
}

static enum pawl_error task_check(struct decide *decide, const struct run *run,
                                  const struct counterparts *tasks, uint32_t index)
{
    const struct task *from = tasks->from->tasks[index];
    const struct task *to = tasks->to->tasks[tasks->there[index]];
    const char *reason = NULL;
    if (to->index == 0) /* the migration reports a missing task itself */
        return PAWL_OK;
    if ((from->until != NULL) != (to->until != NULL))
        reason = "a running loop cannot gain or lose 'until': let it finish, or move the run out "
                 "of it";
    else if (!batch_can_become(from, to))
        reason = "a running loop cannot gain or lose 'concurrency' or its list of results, and a "
                 "sequential one cannot gain 'tolerate': let it finish, or move the run out of it";
    else if ((from->concurrency > 1 || (from->concurrency == 1 && run->row.has_lanes)) &&
             decide->command->control.input.size > 0)
        reason = "all of its running items would receive the same input: migrate without one";
    else if (task_may_repeat(to) && !task_may_repeat(from) &&
             has_compensating_batch(tasks->from, from)) /* wf_visit_discard has relied on that */
        reason = "that version retries it, and compensated items of its loop would reuse their "
                 "idempotency keys: retry inside the loop instead";
    if (reason == NULL)
        return PAWL_OK;

    const struct reason blocked =
        REASON_WITH(decide->arena, MIGRATION_BLOCKED, named_text("version", tasks->to->version));
    return wf_reject(decide, PAWL_E_CONFLICT, blocked, "cannot migrate to version %.*s: %.*s (%s)",
                     TEXT_OF(tasks->to->version), TEXT_OF(from->pointer), reason);
}

/* Counts the lanes of the running loops. The tokens of a lane are adjacent. */
struct lane_census {
    uint32_t *most;               /* by task of the target version */
    uint32_t current[FRAMES_MAX]; /* by depth, in the previous token */
    struct token previous;
};

static enum pawl_error place_check(struct decide *decide, const struct run *run,
                                   const struct counterparts *tasks, const struct token *token,
                                   struct lane_census *census)
{
    const uint32_t shared = wf_frames_shared(&census->previous, token);
    for (uint32_t i = 1; i < token->frame_count; i++) {
        uint32_t *most = &census->most[tasks->there[token->frames[i].task]];
        TRY(task_check(decide, run, tasks, token->frames[i].task));
        if (census->previous.frames == NULL || i >= shared)
            census->current[i] = 1;
        else if (token->frames[i].round != census->previous.frames[i].round)
            census->current[i]++;
        *most = census->current[i] > *most ? census->current[i] : *most;
    }
    census->previous = *token;
    return PAWL_OK;
}

/* Returns how many tokens the task can have, if its loops have at least the given lanes. */
static uint32_t width_of(const struct definition *definition, const struct task *task,
                         const uint32_t *lanes)
{
    uint32_t width = 0;
    for (uint32_t i = task->index + 1; i <= task->last; i = definition->tasks[i]->last + 1) {
        const uint32_t inside = width_of(definition, definition->tasks[i], lanes);
        width = task->kind->has_branches ? width + inside : inside > width ? inside : width;
    }
    if (task->concurrency > 0)
        width *= lanes[task->index] > task->concurrency ? lanes[task->index] : task->concurrency;
    return width > BRANCHES_MAX ? BRANCHES_MAX + 1 : width > 0 ? width : 1;
}

enum pawl_error wf_items_migration_check(struct decide *decide, const struct run *run,
                                         const struct counterparts *tasks)
{
    const struct token_row *failed = run->failed.elements;
    struct lane_census census = {
        .most = arena_array(decide->arena, tasks->to->task_count, sizeof *census.most)};
    for (const struct token *token = run->tokens; token != NULL; token = token->next)
        TRY(place_check(decide, run, tasks, token, &census));
    for (size_t i = 0; i < run->failed.count; i++) {
        const struct token place = {.frames = failed[i].frames.elements,
                                    .frame_count = (uint32_t)failed[i].frames.count};
        TRY(place_check(decide, run, tasks, &place, &census));
    }
    if (width_of(tasks->to, tasks->to->tasks[0], census.most) <= BRANCHES_MAX)
        return PAWL_OK;
    return wf_reject(
        decide, PAWL_E_CONFLICT,
        REASON_WITH(decide->arena, MIGRATION_BLOCKED, named_text("version", tasks->to->version)),
        "cannot migrate to version %.*s: with the items that are running, the run "
        "could exceed %d concurrent branches; migrate to a version that only lowers "
        "'concurrency' first",
        TEXT_OF(tasks->to->version), BRANCHES_MAX);
}

/* ---- forks ---- */

static enum pawl_error replay_reject(struct decide *decide, const char *what)
{
    return wf_reject(decide, PAWL_E_CONFLICT, REASON(HISTORY_NOT_REPLAYABLE),
                     "cannot replay a concurrent loop before that step, because the history does "
                     "not record %s; no workflow was started; choose a step before the loop, or "
                     "use retry or move",
                     what);
}

static bool is_in_lanes(const struct run *run, const struct task_frame *frames, size_t count)
{
    for (size_t i = 1; i < count; i++)
        if (wf_run_task(run, &frames[i])->concurrency > 1)
            return true;
    return false;
}

static bool has_lanes(const struct run *run)
{
    const struct token_row *failed = run->failed.elements;
    bool is_found = false;
    for (const struct token *token = run->tokens; token != NULL; token = token->next)
        is_found |= is_in_lanes(run, token->frames, token->frame_count);
    for (size_t i = 0; i < run->failed.count; i++)
        is_found |= is_in_lanes(run, failed[i].frames.elements, failed[i].frames.count);
    return is_found;
}

/* Counts the frames whose timer the event can be about. */
static size_t timer_candidates(const struct run *run, const struct journal_event *event)
{
    const bool is_own = bytes_equal(event->detail, BYTES_LITERAL(DETAIL_TIMER_WAIT)) ||
                        bytes_equal(event->detail, BYTES_LITERAL(DETAIL_TIMER_RETRY));
    size_t count = 0;
    for (const struct token *token = run->tokens; token != NULL; token = token->next)
        for (uint32_t i = 0; i < token->frame_count; i++)
            if (bytes_equal(wf_run_task(run, &token->frames[i])->pointer, event->task))
                count += is_own ? i + 1 == token->frame_count && token_row_is_waiting(&token->row)
                                : wf_frame_shared(run, token, i) == NULL;
    return count;
}

enum pawl_error wf_items_event_check(struct decide *decide, const struct run *run,
                                     const struct journal_event *event)
{
    if (!run->has_opened_lanes)
        return PAWL_OK;
    if (event->kind == EV_CONTROLLED && has_lanes(run))
        return replay_reject(decide, "which items an operator's command affected");
    const bool names_step = bytes_equal(event->detail, BYTES_LITERAL(DETAIL_TIMER_STEP_ATTEMPT));
    if (event->kind == EV_TIMER_FIRED && !names_step && timer_candidates(run, event) > 1)
        return replay_reject(decide, "which item a timer belonged to");
    return PAWL_OK;
}

/* A replay never interrupts a decision, so its lanes may take the items in another order. */
static bool was_continued(const struct past *past)
{
    const struct journal_record *records = past->records.elements;
    for (size_t i = 0; i < past->records.count; i++) {
        const struct journal_event *events = records[i].events.elements;
        for (size_t k = 0; k < records[i].events.count; k++)
            if (events[k].kind == EV_DECISION_CONTINUED)
                return true;
    }
    return false;
}

enum pawl_error wf_items_fork_check(struct decide *decide, const struct run *run,
                                    const struct past *past, bool is_replayed)
{
    if (run->definition->is_code) /* its history says what each lane did */
        return PAWL_OK;

    for (const struct token *token = run->tokens; is_replayed && token != NULL;
         token = token->next) {
        const uint32_t loop = wf_item_depth(run, token);
        if (loop == 0)
            continue;

        const struct bytes name = wf_run_task(run, &token->frames[loop])->name;
        return wf_reject(decide, PAWL_E_CONFLICT,
                         REASON_WITH(decide->arena, FORK_IN_LOOP, named_text("loop", name)),
                         "cannot fork while '%.*s' is collecting its items; no workflow was "
                         "started; choose a step before or after the loop, or use retry",
                         TEXT_OF(name));
    }
    if (run->has_opened_lanes && was_continued(past))
        return replay_reject(decide, "the order in which its items started");
    return PAWL_OK;
}
