#include "workflow/shape/lint/failures.h"

#include "workflow/expression/truth.h"
#include "workflow/tasks/kinds.h"
#include "workflow/tasks/specs.h"

bool task_is_tried_by(const struct task *task, const struct task *around)
{
    const struct catch_spec *spec = around->catch_spec;
    return spec != NULL && task->index <= around->last &&
           (spec->first == 0 || task->index < spec->first);
}

static bool is_absent_or(const struct expression *condition, enum truth truth)
{
    return condition == NULL || expression_truth(expression_text(condition)) == truth;
}

bool catch_takes_every_error(const struct catch_spec *spec)
{
    const struct error_filter *filter = &spec->filter;
    return (spec->has_do || spec->retry == NULL) && !filter->has_status &&
           filter->type.size + filter->instance.size + filter->title.size + filter->detail.size ==
               0 &&
           is_absent_or(spec->when, TRUTH_ALWAYS) && is_absent_or(spec->except_when, TRUTH_NEVER);
}

bool task_can_fail(const struct task *task)
{
    return task->call_type.size > 0 || task->awaits_child || task->kind == &task_raise ||
           task->timeout.is_given ||
           task->input_schema.size + task->output_schema.size + task->export_schema.size > 0;
}

/* ---- after a step ---- */

/* The tasks of a `try` that can start once a step has completed. */
struct search {
    struct task *const *tasks;
    const struct task *repeating, *step;
    bool is_reached[DEFINITION_TASKS_MAX];
    uint32_t pending[DEFINITION_TASKS_MAX], pending_count;
};

static bool contains(const struct task *outer, const struct task *task)
{
    return outer->index <= task->index && task->index <= outer->last;
}

static void task_reach(struct search *search, uint32_t index)
{
    if (index == 0 || search->is_reached[index])
        return;
    search->is_reached[index] = true;
    search->pending[search->pending_count++] = index;
}

/* Reaches the first task of the list, or of each branch but the one that contains `except`. */
static void lists_reach(struct search *search, const struct task *task, const struct task *except)
{
    if (!task->kind->has_branches && task->extension == NULL) {
        task_reach(search, task->first);
        return;
    }
    for (uint32_t i = task->index + 1; i <= task->last; i = search->tasks[i]->last + 1)
        if (except == NULL || !contains(search->tasks[i], except))
            task_reach(search, i);
}

static void task_leave(struct search *search, const struct task *task, const struct flow *flow)
{
    while (task != search->repeating && flow->kind != FLOW_END) {
        const struct task *owner = search->tasks[task->owner];
        if (flow->kind == FLOW_TASK || (flow->kind == FLOW_CONTINUE && task->next != 0)) {
            task_reach(search, flow->kind == FLOW_TASK ? flow->task : task->next);
            return;
        }

        if (owner->kind->has_rounds)
            task_reach(search, owner->first);
        /* The flow of an extended task applies to the extension around it. */
        if (owner->extension == NULL || owner->extension->inner != task) {
            const bool is_in_catch = owner->catch_spec != NULL && !task_is_tried_by(task, owner);
            flow = is_in_catch ? task_flow_caught(owner) : &task_extended(owner)->flow;
        }
        task = owner;
    }
}

/* Follows an error of the task outwards. Returns whether it can repeat the step. */
static bool error_follow(struct search *search, const struct task *task)
{
    for (const struct task *around = search->tasks[task->owner]; around != search->repeating;
         around = search->tasks[around->owner]) {
        const struct catch_spec *spec = around->catch_spec;
        if (!task_is_tried_by(task, around))
            continue;
        if (task_may_repeat(around) && contains(around, search->step))
            return true;

        if (spec->first != 0)
            task_reach(search, spec->first);
        else if (spec->has_do || spec->retry == NULL)
            task_leave(search, around, task_flow_caught(around));
        if (catch_takes_every_error(spec))
            return false;
    }
    return true;
}

static bool compensates(const struct search *search, const struct task *task)
{
    return task->kind == &task_compensate && search->step->compensation != NULL &&
           (!task->has_scope || contains(search->tasks[task->scope], search->step));
}

/* Returns whether an error of the task can repeat the step. */
static bool task_visit(struct search *search, const struct task *task)
{
    /* A `do` or a `try` continues only from the end of one of its lists. */
    const bool needs_list = task->first != 0 && (task->kind == &task_do || task->kind == &task_try);
    const bool continues = !needs_list && !compensates(search, task);

    struct way_on way;
    for (uint32_t i = 0; task_way(task, i, &way); i++)
        if (way.is_skipped || continues)
            task_leave(search, task, way.flow);
    lists_reach(search, task, NULL);
    return task_can_fail(task) && error_follow(search, task);
}

bool try_can_fail_after(const struct compile *compile, const struct task *repeating,
                        const struct task *step)
{
    struct search search = {.tasks = compile->tasks, .repeating = repeating, .step = step};
    task_leave(&search, step, &step->flow);

    /* Other branches and items run concurrently, and an extension runs after its task. */
    for (const struct task *at = compile->tasks[step->owner]; at != repeating;
         at = compile->tasks[at->owner]) {
        if (at->kind->has_branches || at->concurrency > 0)
            lists_reach(&search, at, step);
        if (at->extension != NULL)
            task_reach(&search, at->extension->after);
    }

    while (search.pending_count > 0)
        if (task_visit(&search, compile->tasks[search.pending[--search.pending_count]]))
            return true;
    return false;
}
