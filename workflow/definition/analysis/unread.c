/* Proves that nothing reads the list that a `listen` or a subscription collects.
 *
 * Such a task returns all the events or messages that it has handled, so a long-lived one would
 * reach the size limit of a value. The engine may discard the list if no reader can notice that.
 *
 * An output becomes the input of the next task, and many tasks pass their input on unchanged. The
 * search follows the list along every such path, until a task reads or replaces it. One possible
 * reader on any path is enough to keep the list. Each task is visited at most once for its input
 * and once for its output. A second visit answers "not read", which is safe because the first visit
 * reports any reader. The search therefore also terminates in loops.
 *
 * For example, a `listen` is followed by a `wait` and by `set: {done: true}`. The `wait` passes the
 * list on and the `set` replaces it, so the list may be discarded. Without the `set`, the list
 * would be the workflow's result, and is kept.
 */
#include "workflow/definition/analysis/unread.h"

#include <assert.h>

/* Follows one value along every path that it can take unchanged. */
struct search {
    const struct compile *compile;
    bool was_input[DEFINITION_TASKS_MAX], was_output[DEFINITION_TASKS_MAX];
};

static bool is_input_read(struct search *search, const struct task *task);
static bool is_output_read(struct search *search, const struct task *task);

static bool is_kind(const struct task *task, const char *key)
{
    return task->kind->key != NULL && strcmp(task->kind->key, key) == 0;
}

static bool template_reads_dot(const struct template *template)
{
    if (template->kind == TEMPLATE_EXPRESSION)
        return expression_reads_input(template->expression);
    for (size_t i = 0; i < template->count; i++)
        if (template_reads_dot(&template->parts[i]))
            return true;
    return false;
}

static bool template_reads_output(const struct template *template)
{
    const uint64_t slots = (uint64_t)1 << SLOT_OUTPUT | (uint64_t)1 << SLOT_TASK;
    return template != NULL && ((template->slots & slots) != 0 || template_reads_dot(template));
}

/* Returns whether the value is read after it has become the result of a task list of `owner`. In a
 * sequential `for`, that result is the input of the next iteration, or the output of the loop. */
static bool is_result_read(struct search *search, const struct task *owner)
{
    if (!owner->kind->has_rounds)
        return is_output_read(search, owner);
    return !is_kind(owner, "for") || owner->is_batch || owner->reads_input ||
           is_input_read(search, search->compile->tasks[owner->first]) ||
           is_output_read(search, owner);
}

static bool is_way_read(struct search *search, const struct task *task, const struct flow *flow)
{
    struct task *const *tasks = search->compile->tasks;
    if (tasks[task->owner]->extension != NULL)
        return true;
    if (flow->kind == FLOW_TASK)
        return is_input_read(search, tasks[flow->task]);
    if (flow->kind == FLOW_CONTINUE && task->next != 0)
        return is_input_read(search, tasks[task->next]);
    if (flow->kind != FLOW_END)
        return is_result_read(search, tasks[task->owner]);
    for (uint32_t around = task->owner; around != 0; around = tasks[around]->owner)
        if (tasks[around]->compensation != NULL)
            return true;
    return is_output_read(search, tasks[0]);
}

static bool is_output_read(struct search *search, const struct task *task)
{
    struct way_on way;
    assert(task->index < DEFINITION_TASKS_MAX);
    if (search->was_output[task->index])
        return false;
    search->was_output[task->index] = true;
    if (task->compensation != NULL || task->extension != NULL)
        return true;
    if (task->output_as != NULL)
        return template_reads_output(task->output_as);
    if (task->index == 0 || task->output_schema.size > 0 || template_reads_output(task->export_as))
        return true;
    for (uint32_t i = 0; task_way(task, i, &way); i++)
        if (!way.is_skipped && is_way_read(search, task, way.flow))
            return true;
    return false;
}

/* The first task of each list, branch and catch receives the input of `owner`. */
static bool is_read_inside(struct search *search, const struct task *owner)
{
    struct task *const *tasks = search->compile->tasks;
    uint32_t next = 0;
    for (uint32_t i = owner->index + 1; i <= owner->last; i = tasks[i]->last + 1) {
        if (i != next && is_input_read(search, tasks[i]))
            return true;
        next = tasks[i]->next;
    }
    return false;
}

/* Whether the input can be the output. A catch that only retries does not continue. */
static bool passes_input(const struct task *task)
{
    const struct catch_spec *spec = task->catch_spec;
    return task->first == 0 || task->kind->has_rounds ||
           (spec != NULL && spec->first == 0 && (spec->has_do || spec->retry == NULL));
}

/* Returns whether the input reaches a reader although none of the task's expressions reads it: a
 * worker, a child, an inner task or a later task can receive it. The task has no `input.from`. */
static bool is_used_implicitly(struct search *search, const struct task *task)
{
    if (is_kind(task, "set") || is_kind(task, "emit") || is_kind(task, "raise") ||
        is_kind(task, "listen") || (is_kind(task, "call") && task->spec != NULL))
        return false;
    if (workflow_run_by(task).size > 0) {
        const struct bytes run = value_map_part(task->source, BYTES_LITERAL("run"));
        const struct bytes child = value_map_part(run, BYTES_LITERAL("workflow"));
        return value_map_part(child, BYTES_LITERAL("input")).size == 0 ||
               (!task->awaits_child && is_output_read(search, task));
    }
    if (task->call_type.size > 0 && task->spec == NULL)
        return true;
    return is_read_inside(search, task) || (passes_input(task) && is_output_read(search, task));
}

static bool is_input_read(struct search *search, const struct task *task)
{
    static const struct flow skipped = {.kind = FLOW_CONTINUE};
    if (search->was_input[task->index])
        return false;
    search->was_input[task->index] = true;
    if (task->reads_raw_input || task->input_schema.size > 0 || task->extension != NULL)
        return true;
    if (task->condition != NULL && is_way_read(search, task, &skipped))
        return true;
    return task->input_from == NULL && (task->reads_input || is_used_implicitly(search, task));
}

void unread_outputs_find(struct compile *compile)
{
    for (uint32_t i = 1; i < compile->task_count; i++) {
        struct task *task = compile->tasks[i];
        if (task->may_discard)
            task->may_discard = !is_output_read(&(struct search){.compile = compile}, task);
    }
}
