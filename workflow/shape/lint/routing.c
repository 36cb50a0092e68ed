#include "workflow/shape/lint/routing.h"

#include "proto/reasons/reasons.h"
#include "workflow/definition/read/blocks.h"
#include "workflow/tasks/kinds.h"
#include "workflow/tasks/specs.h"

/* Returns the task of the same list to which a flow leads, or 0 if it leaves the list. */
static uint32_t flow_target(const struct task *task, const struct flow *flow)
{
    return flow->kind == FLOW_TASK ? flow->task : flow->kind == FLOW_CONTINUE ? task->next : 0;
}

/* Returns the task as its list has it, with all extensions around it. */
static const struct task *listed(const struct compile *compile, const struct task *task)
{
    while (compile->tasks[task->owner]->extension != NULL &&
           compile->tasks[task->owner]->extension->inner == task)
        task = compile->tasks[task->owner];
    return task;
}

/* Returns true if a path inside one list leads from task `from` to task `to`. */
static bool leads_to(const struct compile *compile, uint32_t from, uint32_t to)
{
    bool is_seen[DEFINITION_TASKS_MAX] = {true}; /* 0 leaves the list */
    uint32_t pending[DEFINITION_TASKS_MAX] = {from}, count = from != 0;
    struct way_on way;
    is_seen[from] = true;
    while (count > 0 && !is_seen[to]) {
        const struct task *task = compile->tasks[pending[--count]];
        for (uint32_t i = 0; task_way(task, i, &way); i++) {
            const uint32_t target = flow_target(task, way.flow);
            if (!is_seen[target])
                pending[count++] = target;
            is_seen[target] = true;
        }
    }
    return is_seen[to];
}

bool catch_jumps_back(const struct compile *compile, const struct task *task)
{
    const struct task *outer = listed(compile, task);
    const uint32_t failure = flow_target(outer, task_flow_caught(task));
    const uint32_t success = flow_target(outer, &task->flow);
    return failure != success && leads_to(compile, failure, outer->index) &&
           (failure == outer->index || !leads_to(compile, success, outer->index));
}

/* Returns the same kind for all flows that leave a task's list with the same effect. */
static enum flow_kind exit_kind(const struct compile *compile, const struct task *task,
                                const struct flow *flow)
{
    const struct extension_spec *extension = compile->tasks[task->owner]->extension;
    for (uint32_t i = extension != NULL ? extension->before : 0; i != 0;
         i = compile->tasks[i]->next)
        if (i == task->index)
            return flow->kind; /* `exit` skips the extended task */
    return task->owner == 0 || flow->kind == FLOW_END ? FLOW_END : FLOW_EXIT;
}

static enum pawl_error decision_check(struct compile *compile, const struct task *task)
{
    const struct switch_spec *spec = task->spec;
    const struct flow *first = &spec->cases[0].flow;
    const struct task *outer = listed(compile, task);
    const uint32_t target = flow_target(outer, first);
    const enum flow_kind leaving = exit_kind(compile, outer, first);
    struct way_on way;
    uint32_t count = 0;
    for (; task->kind->way(task, count, &way); count++)
        if (flow_target(outer, way.flow) != target ||
            (target == 0 && exit_kind(compile, outer, way.flow) != leaving))
            return PAWL_OK;
    if (count == 1) /* a lone default is a jump */
        return PAWL_OK;
    const char *quote = target != 0 ? "'" : "";
    const struct bytes name =
        target != 0 ? compile->tasks[target]->name
                    : bytes_string(leaving == FLOW_END ? "the end" : "the end of its list");
    TRY(compile_warn(compile, task->name,
                     FINDING(compile, INEFFECTIVE_SWITCH, named_text("task", task->name),
                             named_text("next", target != 0 ? name : bytes_of(NULL, 0)),
                             named_flag("endsRun", target == 0 && leaving == FLOW_END),
                             named_flag("hasDefault", count <= spec->count)),
                     "'%.*s' decides nothing: it leads to %s%.*s%s whichever case matches%s",
                     TEXT_OF(task->name), quote, TEXT_OF(name), quote,
                     count > spec->count
                         ? ", and if none does; add a default case that leads elsewhere"
                         : "; give one case another 'then'"));
    compile_mark_code(compile);

    /* Without a default, the task that a case was to guard runs anyway. The designer generates
     * such a switch for a branch without blocks. */
    compile_mark_blocking(compile, count > spec->count && target != 0 &&
                                       !compile->definition->is_standard &&
                                       !definition_is_designed(compile->definition));
    return PAWL_OK;
}

static enum pawl_error child_name_check(struct compile *compile, const struct task *task)
{
    const struct bytes name = workflow_run_by(task);
    if (name.size == 0 || (name.data[0] != '.' && memchr(name.data, '$', name.size) == NULL))
        return PAWL_OK;
    TRY(compile_warn(compile, name,
                     FINDING(compile, COMPUTED_CHILD_NAME, named_text("task", task->name)),
                     "'%.*s' always fails, because the name of a child workflow is not evaluated; "
                     "choose between literal names with a 'switch'",
                     TEXT_OF(task->name)));
    compile_mark_code(compile);
    compile_mark_blocking(compile, true);
    return PAWL_OK;
}

/* Warns if a compensation covers nothing, although an earlier task declares one. */
static enum pawl_error compensation_scope_check(struct compile *compile, const struct task *task)
{
    const struct task *scope = compile->tasks[task->scope], *missed = NULL;
    for (uint32_t i = 1; i <= scope->last; i++) {
        const struct task *other = compile->tasks[i];
        if (i >= scope->index && (other->compensation != NULL || other->awaits_child))
            return PAWL_OK;
        if (other->compensation != NULL)
            missed = other;
    }
    if (missed == NULL)
        return PAWL_OK;
    TRY(compile_warn(compile, task->name,
                     FINDING(compile, EMPTY_COMPENSATION_SCOPE, named_text("task", task->name),
                             named_text("scope", scope->name), named_text("outside", missed->name)),
                     "'%.*s' compensates nothing: it covers only '%.*s', and '%.*s' is outside; "
                     "move it below '%.*s', or give it a wider scope",
                     TEXT_OF(task->name), TEXT_OF(scope->name), TEXT_OF(missed->name),
                     TEXT_OF(scope->name)));
    compile_mark_code(compile);
    compile_mark_blocking(compile, !definition_is_designed(compile->definition));
    return PAWL_OK;
}

/* ---- replies ---- */

/* Finds the tasks that can run after a gather and before the next `listen`. */
struct search {
    const struct compile *compile;
    uint32_t gather;
    uint32_t reached_from[DEFINITION_TASKS_MAX]; /* the gather; 0: not reached */
    bool is_left[DEFINITION_TASKS_MAX];
    uint32_t pending[DEFINITION_TASKS_MAX], pending_count;
};

static void task_reach(struct search *search, uint32_t index)
{
    index = task_extended(search->compile->tasks[index])->index;
    if (search->reached_from[index] != 0)
        return;
    search->reached_from[index] = search->gather;
    search->pending[search->pending_count++] = index;
}

static void task_leave(struct search *search, const struct task *task)
{
    const struct task *outer = listed(search->compile, task);
    struct way_on way;
    if (task->index == 0 || search->is_left[task->index])
        return;
    search->is_left[task->index] = true;
    for (uint32_t i = 0; task_way(task, i, &way); i++) {
        if (flow_target(outer, way.flow) != 0)
            task_reach(search, flow_target(outer, way.flow));
        else if (way.flow->kind != FLOW_END)
            task_leave(search, search->compile->tasks[outer->owner]);
    }
}

static void gather_follow(struct search *search, const struct task *gather)
{
    struct task *const *tasks = search->compile->tasks;
    search->gather = gather->index;
    task_leave(search, gather);
    while (search->pending_count > 0) {
        const struct task *task = tasks[search->pending[--search->pending_count]];
        if (task->kind == &task_listen)
            continue;
        if (task->first == 0)
            task_leave(search, task);
        for (uint32_t i = task->first; i != 0 && i <= task->last;
             i = task->kind->has_branches ? tasks[i]->last + 1 : 0)
            task_reach(search, i);
        if (task->catch_spec != NULL && task->catch_spec->first != 0 &&
            task_extended(tasks[task->first])->kind != &task_listen)
            task_reach(search, task->catch_spec->first);
    }
}

enum pawl_error routing_check(struct compile *compile)
{
    struct search search = {.compile = compile};
    for (uint32_t i = 1; i < compile->task_count; i++) {
        const struct task *task = compile->tasks[i];
        if (task->gathers && ((const struct listen_spec *)task->spec)->gather.count > 1)
            gather_follow(&search, task);
        if (task->kind == &task_switch)
            TRY(decision_check(compile, task));
        if (task->kind == &task_subflow)
            TRY(child_name_check(compile, task));
        if (task->kind == &task_compensate && task->has_scope)
            TRY(compensation_scope_check(compile, task));
    }
    for (uint32_t i = 1; i < compile->task_count; i++) {
        const struct task *task = compile->tasks[i];
        if (task->kind != &task_reply || search.reached_from[i] == 0)
            continue;
        TRY(compile_warn(
            compile, task->name,
            FINDING(compile, REPLY_AFTER_GATHER, named_text("task", task->name)),
            "'%.*s' answers only the last signal that '%.*s' gathers, and the other "
            "senders get no reply; listen without 'gather', and reply inside 'foreach'",
            TEXT_OF(task->name), TEXT_OF(compile->tasks[search.reached_from[i]]->name)));
        compile_mark_code(compile);
    }
    return PAWL_OK;
}
