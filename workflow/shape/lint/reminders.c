#include "workflow/shape/lint/reminders.h"

#include "proto/reasons/reasons.h"
#include "workflow/tasks/kinds.h"
#include "workflow/tasks/specs.h"

static bool has_key(const struct task *task, const char *key)
{
    return value_map_part(task->source, bytes_string(key)).size > 0;
}

static bool awaits_answer(const struct task *task)
{
    return task->is_human || task->kind == &task_listen;
}

static bool is_constant(const struct duration *duration)
{
    return duration->is_given && duration->text == NULL;
}

static bool is_plain_list(const struct task *task)
{
    return task->kind == &task_do || (task->kind == &task_try && !task_may_repeat(task));
}

static const struct task *first_leaf(const struct compile *compile, const struct task *task)
{
    while (is_plain_list(task) && task->first != 0)
        task = compile->tasks[task->first];
    return task;
}

/* Returns true if the timeouts in a branch finish it within `us`. */
static bool finishes_within(const struct compile *compile, const struct task *branch, uint64_t us)
{
    for (uint32_t i = branch->index; i <= branch->last; i++) {
        const struct task *task = compile->tasks[i];
        if (task->flow.kind == FLOW_TASK || task_flow_caught(task)->kind == FLOW_TASK)
            return false;
        if (is_plain_list(task) || task->kind == &task_set)
            continue;
        if (!is_constant(&task->timeout) || task->timeout.us > us)
            return false;
        us -= task->timeout.us;
    }
    return true;
}

/* Returns true if a branch only waits and calls, and leaves no sign that it was the winner. */
static bool wins_unnoticed(const struct compile *compile, const struct task *branch)
{
    bool has_call = false;
    for (uint32_t i = branch->index; i <= branch->last; i++) {
        const struct task *task = compile->tasks[i];
        const bool is_call = (task->kind == &task_call || task->kind == &task_emit);
        if ((!is_call && !is_plain_list(task) && task->kind != &task_wait) || task->is_human ||
            has_key(task, "then") || has_key(task, "output") || has_key(task, "export"))
            return false;
        has_call |= is_call;
    }
    return has_call;
}

static enum pawl_error rival_check(struct compile *compile, const struct task *asking,
                                   const struct task *rival)
{
    const struct task *answer = first_leaf(compile, asking), *delay = first_leaf(compile, rival);
    if (delay->kind != &task_wait || has_key(delay, "if"))
        return PAWL_OK;
    const struct duration *duration = delay->spec;
    if (is_constant(duration) && finishes_within(compile, asking, duration->us)) {
        TRY(compile_warn(compile, delay->name,
                         FINDING(compile, LATE_REMINDER, named_text("branch", rival->name),
                                 named_text("task", answer->name)),
                         "'%.*s' comes too late: the deadline of '%.*s' has passed by then; wait "
                         "less, or extend the deadline",
                         TEXT_OF(rival->name), TEXT_OF(answer->name)));
        compile_mark_code(compile);
    } else if (wins_unnoticed(compile, rival)) {
        TRY(compile_warn(compile, rival->name,
                         FINDING(compile, WINNING_REMINDER, named_text("branch", rival->name),
                                 named_text("task", answer->name), named_text("wait", delay->name)),
                         "when '%.*s' finishes, it cancels '%.*s', and the run continues without "
                         "an answer; make its last task go back to '%.*s', or write 'then: exit' "
                         "there if that is intended",
                         TEXT_OF(rival->name), TEXT_OF(answer->name), TEXT_OF(delay->name)));
        compile_mark_code(compile);
    }
    return PAWL_OK;
}

static enum pawl_error race_check(struct compile *compile, const struct task *race)
{
    struct task *const *tasks = compile->tasks;
    uint32_t asking = race->index + 1;
    while (asking <= race->last && !awaits_answer(first_leaf(compile, tasks[asking])))
        asking = tasks[asking]->last + 1;
    for (uint32_t i = race->index + 1; asking <= race->last && i <= race->last;
         i = tasks[i]->last + 1)
        TRY(rival_check(compile, tasks[asking], tasks[i]));
    return PAWL_OK;
}

enum pawl_error reminders_check(struct compile *compile)
{
    for (uint32_t i = 1; i < compile->task_count; i++) {
        const struct task *task = compile->tasks[i];
        if (task->kind == &task_fork &&
            value_map_is_true(value_map_part(task->source, BYTES_LITERAL("fork")),
                              BYTES_LITERAL("compete")))
            TRY(race_check(compile, task));
    }
    return PAWL_OK;
}
