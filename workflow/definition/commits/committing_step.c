#include "workflow/definition/commits/committing_step.h"

#include <assert.h>

#include "proto/reasons/reasons.h"
#include "workflow/definition/analysis/acceptance.h"
#include "workflow/definition/calls/reads.h"
#include "workflow/definition/read/background.h"

/* Returns a task before `step` whose compensation is still pending after it, unless that task
 * accepts `commit-too-narrow`. Otherwise returns NULL. */
static const struct task *uncommitted_work_find(const struct definition *definition,
                                                const struct task *step);

static bool contains(const struct task *outer, uint32_t index)
{
    return outer->index <= index && index <= outer->last;
}

/* Returns the first task of the step's scope, from `first` to `last`, that can store a
 * compensation, or NULL. */
static const struct task *compensable_find(const struct compile *compile, const struct task *step,
                                           uint32_t first, uint32_t last)
{
    for (uint32_t i = first; i <= last; i++) {
        const struct task *task = compile->tasks[i];
        if ((task->compensation != NULL || task->awaits_child) &&
            contains(compile->tasks[step->scope], i))
            return task;
    }
    return NULL;
}

static bool repeats(const struct task *around)
{
    const struct retry_policy *retry =
        around->catch_spec != NULL ? around->catch_spec->retry : NULL;
    return around->asks_person || (retry != NULL && (!retry->has_count || retry->count > 0));
}

/* Returns a task whose compensation the next attempt of `around` would store again, or NULL. */
static const struct task *repeated_find(const struct compile *compile, const struct task *step,
                                        const struct task *around)
{
    if (!repeats(around))
        return NULL;

    /* Only a pause also covers the tasks of the catch. */
    const uint32_t handler = around->asks_person ? 0 : around->catch_spec->first;
    const uint32_t last = handler != 0 ? handler - 1 : around->last;
    return step->index <= last ? compensable_find(compile, step, around->index, last) : NULL;
}

/* Returns whether the task is a pawl.compensate whose scope includes branches that keep running. */
static bool compensates_concurrently(const struct compile *compile, const struct task *task)
{
    if (task->extension != NULL || task->flow.kind == FLOW_END ||
        !bytes_equal(value_map_string(task->source, BYTES_LITERAL("call")),
                     BYTES_LITERAL("pawl.compensate")))
        return false;

    for (uint32_t i = task->owner; i != 0 && i >= task->scope; i = compile->tasks[i]->owner)
        if (compile->tasks[i]->kind->has_branches)
            return true;
    return false;
}

static struct reason bypassed(const struct compile *compile, const struct task *step,
                              const struct task *other)
{
    return FINDING(compile, COMMIT_BYPASSED, named_text("task", step->name),
                   named_text("otherTask", other->name));
}

static bool is_race(const struct task *task)
{
    return task->kind->has_branches &&
           value_map_is_true(value_map_part(task->source, BYTES_LITERAL("fork")),
                             BYTES_LITERAL("compete"));
}

/* Returns a task whose `then` leads from the step, or from behind it, back before it, or NULL. */
static const struct task *jump_find(const struct compile *compile, const struct task *step)
{
    for (uint32_t i = 1; i < compile->task_count; i++) {
        const struct task *task = compile->tasks[i];
        const struct flow *caught = task_flow_caught(task);
        if (task->last < step->index)
            continue;
        if (caught->kind == FLOW_TASK && caught->task <= step->index)
            return task;

        struct way_on way;
        for (uint32_t number = 0; task_way(task, number, &way); number++)
            if (way.flow->kind == FLOW_TASK && way.flow->task <= step->index)
                return task;
    }
    return NULL;
}

/* Returns another step that commits the workflow, in a later branch of the fork, or NULL. */
static const struct task *rival_find(const struct compile *compile, const struct task *fork,
                                     const struct task *branch)
{
    for (uint32_t i = branch->last + 1; fork->kind->has_branches && i <= fork->last; i++)
        if (compile->tasks[i]->commits_workflow)
            return compile->tasks[i];
    return NULL;
}

static enum pawl_error misplaced_reject(const struct compile *compile, const struct task *step,
                                        const struct task *other, const char *why)
{
    return compile_fail(compile, node_key(task_options(step), "commit"), PAWL_E_INVALID,
                        FINDING(compile, COMMIT_MISPLACED, named_text("task", step->name),
                                named_text("otherTask", other->name)),
                        "'%.*s' is the point of no return of the workflow, but '%.*s' %s",
                        TEXT_OF(step->name), TEXT_OF(other->name), why);
}

/* A run passes its point of no return once, and then goes forward from there. */
static enum pawl_error workflow_commit_check(const struct compile *compile, const struct task *step)
{
    for (const struct task *inner = step; inner->owner != 0; inner = compile->tasks[inner->owner]) {
        const struct task *around = compile->tasks[inner->owner];
        const struct task *rival = rival_find(compile, around, inner);
        if (around->kind->has_rounds)
            return misplaced_reject(compile, step, around,
                                    "repeats it; use 'commit: true' for the work of one iteration");
        if (is_race(around))
            return misplaced_reject(compile, step, around,
                                    "is a race that it can lose; move it behind the race");
        if (rival != NULL)
            return misplaced_reject(compile, step, rival,
                                    "is another one in a parallel branch; keep only one of them");
        if (step->awaits_child && repeats(around) &&
            (around->asks_person || around->catch_spec->first == 0 ||
             step->index < around->catch_spec->first))
            return misplaced_reject(compile, step, around,
                                    "would start a second child; retry inside the child instead");
    }

    const struct task *jump = jump_find(compile, step);
    return jump != NULL ? misplaced_reject(compile, step, jump,
                                           "jumps back before it; move it behind that loop")
                        : PAWL_OK;
}

/* Functions and extensions are compiled at each use, so the owners include their tasks. */
static enum pawl_error place_check(const struct compile *compile, const struct task *step)
{
    const struct bytes node = node_key(task_options(step), "commit");
    if (step->commits_workflow)
        TRY(workflow_commit_check(compile, step));

    for (uint32_t i = step->owner; i != 0; i = compile->tasks[i]->owner) {
        const struct task *around = compile->tasks[i];
        if (around->compensation != NULL)
            return compile_fail(compile, node, PAWL_E_INVALID, bypassed(compile, step, around),
                                "the compensation of '%.*s' would reverse the committing step "
                                "'%.*s'; move that step out of the reusable task",
                                TEXT_OF(around->name), TEXT_OF(step->name));

        const struct task *repeated = repeated_find(compile, step, around);
        if (repeated != NULL)
            return compile_fail(
                compile, node, PAWL_E_INVALID, bypassed(compile, step, around),
                "a retry of '%.*s' would store the compensation of '%.*s' again after '%.*s' has "
                "committed; give the committing step a 'try' of its own",
                TEXT_OF(around->name), TEXT_OF(repeated->name), TEXT_OF(step->name));
    }
    return PAWL_OK;
}

static enum pawl_error concurrent_check(const struct compile *compile,
                                        const struct task *compensate)
{
    const struct task *scope = compile->tasks[compensate->scope];
    for (uint32_t i = scope->index; i <= scope->last; i++) {
        const struct task *step = compile->tasks[i];
        if (step->is_committing_step)
            return compile_fail(
                compile, compensate->name, PAWL_E_INVALID, bypassed(compile, step, compensate),
                "'%.*s' compensates beyond its branch, and does not wait for the committing step "
                "'%.*s'; give it 'then: end', or a scope inside its branch",
                TEXT_OF(compensate->name), TEXT_OF(step->name));
    }
    return PAWL_OK;
}

enum pawl_error bypassed_commits_reject(struct compile *compile)
{
    for (uint32_t i = 1; i < compile->task_count; i++) {
        const struct task *task = compile->tasks[i];
        if (task->is_committing_step)
            CHECK(compile, place_check(compile, task));
        else if (compensates_concurrently(compile, task))
            CHECK(compile, concurrent_check(compile, task));
    }
    return PAWL_OK;
}

enum pawl_error empty_commits_find(struct compile *compile)
{
    for (uint32_t i = 1; i < compile->task_count; i++) {
        const struct task *step = compile->tasks[i];
        if (!step->is_committing_step || step->commits_workflow ||
            compensable_find(compile, step, 1, compile->task_count - 1) != NULL ||
            uncommitted_work_find(compile->definition, step) != NULL)
            continue;

        const char *scope = !step->has_scope         ? "run"
                            : step->is_scope_a_round ? "iteration"
                                                     : "branch";
        TRY(compile_warn(compile, step->name,
                         FINDING(compile, COMMIT_WITHOUT_WORK, named_text("task", step->name)),
                         "'%.*s' commits only its own %s, which has no compensation, so a cancel "
                         "still reverses the work outside it; move the step next to that work",
                         TEXT_OF(step->name), scope));
        compile_mark_code(compile);
    }
    return PAWL_OK;
}

/* ---- work around a step with `commit: true` ---- */

const struct task *task_around(struct task *const *tasks, uint32_t one, uint32_t other)
{
    const struct task *owner = tasks[tasks[one]->owner];
    while (owner->index != 0 && !contains(owner, other))
        owner = tasks[owner->owner];
    return owner;
}

static bool is_in_loop(struct task *const *tasks, const struct task *task)
{
    while (task->index != 0 && !task->kind->has_rounds)
        task = tasks[task->owner];
    return task->index != 0;
}

bool task_precedes(struct task *const *tasks, uint32_t earlier, uint32_t later)
{
    return tasks[earlier]->last < later && !task_around(tasks, earlier, later)->kind->has_branches;
}

static bool has_effect(const struct task *task)
{
    const struct bytes arguments = value_map_part(task->source, BYTES_LITERAL("with"));
    if (workflow_run_by(task).size > 0)
        return true;
    return task->call_type.size > 0 && !task->is_harmless && !task->is_human &&
           !step_is_read(task->call_type, arguments);
}

/* A `catch` is no part of the way forward. */
static bool is_in_catch(struct task *const *tasks, const struct task *task, const struct task *step)
{
    for (uint32_t i = task->owner; i != 0; i = tasks[i]->owner) {
        const struct catch_spec *spec = tasks[i]->catch_spec;
        if (spec != NULL && spec->first != 0 && task->index >= spec->first &&
            (step->index < spec->first || step->index > tasks[i]->last))
            return true;
    }
    return false;
}

/* Returns the task that a run starts after `task` in the same iteration, or NULL. A jump back is
 * taken for the end of a loop. */
static const struct task *successor_find(struct task *const *tasks, const struct task *task,
                                         bool has_run)
{
    for (; task->index != 0; task = tasks[task->owner], has_run = true) {
        const enum flow_kind flow =
            has_run || task->condition == NULL ? task->flow.kind : FLOW_CONTINUE;
        const struct task_kind *around = tasks[task->owner]->kind;
        if (flow == FLOW_END)
            return NULL;
        if (flow == FLOW_TASK && task->flow.task > task->index)
            return tasks[task->flow.task];
        if (flow != FLOW_EXIT && task->next != 0 && !around->has_branches)
            return tasks[task->next];
        if (around->has_rounds)
            return NULL;
    }
    return NULL;
}

const struct task *dropped_step_find(struct task *const *tasks, const struct task *step,
                                     uint32_t first)
{
    for (const struct task *next = successor_find(tasks, step, true); next != NULL;
         next = successor_find(tasks, next, false))
        for (uint32_t i = next->index > first ? next->index : first; i <= next->last; i++)
            if (has_effect(tasks[i]) && !is_in_catch(tasks, tasks[i], step))
                return tasks[i];
    return NULL;
}

static bool is_committed_by(struct task *const *tasks, uint32_t work, const struct task *step)
{
    for (uint32_t i = work + 1; i <= step->index; i++)
        if (tasks[i]->is_commit && (!tasks[i]->has_scope || contains(tasks[tasks[i]->scope], work)))
            return true;
    return false;
}

static const struct task *uncommitted_work_find(const struct definition *definition,
                                                const struct task *step)
{
    struct task *const *tasks = definition->tasks;
    for (uint32_t i = 1; i < step->index; i++)
        if (tasks[i]->compensation != NULL && task_precedes(tasks, i, step->index) &&
            !is_committed_by(tasks, i, step) &&
            !task_accepts(definition, tasks[i], ACCEPT_COMMIT_TOO_NARROW))
            return tasks[i];
    return NULL;
}

enum pawl_error narrow_commits_find(struct compile *compile)
{
    for (uint32_t i = 1; i < compile->task_count; i++) {
        const struct task *step = compile->tasks[i];
        assert(step != NULL);
        if (!step->is_committing_step || step->commits_workflow)
            continue;

        /* A loop cannot have a wider commit, so only its run reports a dropped step. */
        const bool is_item = is_in_loop(compile->tasks, step);
        const struct task *reversed = uncommitted_work_find(compile->definition, step);
        const struct task *other =
            reversed != NULL || is_item ? reversed : dropped_step_find(compile->tasks, step, i + 1);
        if (other == NULL)
            continue;

        TRY(compile_warn(compile, step->name,
                         FINDING(compile, COMMIT_TOO_NARROW, named_text("task", step->name),
                                 named_text("otherTask", other->name)),
                         "after '%.*s' has committed, a cancel still %s '%.*s'; %s",
                         TEXT_OF(step->name), reversed != NULL ? "compensates" : "drops",
                         TEXT_OF(other->name),
                         is_item ? "call pawl.commit before it, because a loop cannot contain "
                                   "'commit: workflow'"
                                 : "use 'commit: workflow'"));
        compile_mark_blocking(compile, true);
    }
    return PAWL_OK;
}

/* ---- a child with a committing step ---- */

bool document_has_committing_step(struct bytes node)
{
    if (value_kind_of(node) == VALUE_ARRAY) {
        struct node_elements elements = node_elements_of(node);
        for (struct bytes element; node_element_next(&elements, &element);)
            if (document_has_committing_step(element))
                return true;
    }
    if (value_kind_of(node) != VALUE_MAP)
        return false;

    const struct bytes options =
        value_map_part(value_map_part(node, BYTES_LITERAL("metadata")), BYTES_LITERAL("pawl"));
    if (value_map_is_true(options, BYTES_LITERAL("commit")) ||
        value_map_string(options, BYTES_LITERAL("commit")).size > 0)
        return true;

    struct node_pairs pairs = node_pairs_of(node);
    for (struct node_pair pair; node_pair_next(&pairs, &pair);)
        if (document_has_committing_step(pair.value))
            return true;
    return false;
}

/* Returns the innermost race around the task in which another branch can win, or NULL. */
static const struct task *lost_race_find(struct task *const *tasks, const struct task *inner)
{
    for (; inner->owner != 0; inner = tasks[inner->owner]) {
        const struct task *race = tasks[inner->owner];
        for (uint32_t i = race->index + 1; is_race(race) && i <= race->last; i = tasks[i]->last + 1)
            if (i != inner->index && !branch_is_background(race, tasks[i]))
                return race;
    }
    return NULL;
}

const struct task *child_commit_conflict_find(const struct definition *definition,
                                              const struct task *call)
{
    if (!call->awaits_child)
        return NULL;

    const struct task *work = uncommitted_work_find(definition, call);
    if (work != NULL && !task_accepts(definition, call, ACCEPT_COMMIT_TOO_NARROW))
        return work;

    /* A run lists a committing step that has lost. It may have finished before a child commits. */
    const struct task *race = lost_race_find(definition->tasks, call);
    return race != NULL && !task_accepts(definition, call, ACCEPT_ABANDONED_COMPENSATION) ? race
                                                                                          : NULL;
}

static struct definition_warning lost_child_describe(struct arena *arena, const struct task *call,
                                                     const struct task *race)
{
    struct definition_warning finding = {.reason = REASON_WITH(arena, ABANDONED_COMPENSATION,
                                                               named_text("task", race->name),
                                                               named_text("step", call->name))};
    (void)diag_fail(&finding.diag, PAWL_E_INVALID,
                    "a step of the child '%.*s' can commit although '%.*s' loses the race '%.*s'; "
                    "move that step behind the race; otherwise accept 'abandoned-compensation' in "
                    "metadata.lint",
                    TEXT_OF(workflow_run_by(call)), TEXT_OF(call->name), TEXT_OF(race->name));
    return finding;
}

static struct definition_warning narrow_child_describe(struct arena *arena,
                                                       const struct definition *definition,
                                                       const struct task *call,
                                                       const struct task *work)
{
    struct definition_warning finding = {
        .reason = REASON_WITH(arena, COMMIT_TOO_NARROW, named_text("task", call->name),
                              named_text("otherTask", work->name))};
    (void)diag_fail(&finding.diag, PAWL_E_INVALID,
                    "after a step of the child '%.*s' has committed, a cancel still compensates "
                    "'%.*s'; %s '%.*s'; otherwise accept 'commit-too-narrow' in metadata.lint",
                    TEXT_OF(workflow_run_by(call)), TEXT_OF(work->name),
                    is_in_loop(definition->tasks, call)
                        ? "move that work into the child, or call pawl.commit before"
                        : "set 'commit: workflow' on that step and on",
                    TEXT_OF(call->name));
    return finding;
}

struct definition_warning child_commit_conflict_describe(struct arena *arena,
                                                         const struct definition *definition,
                                                         const struct task *call,
                                                         const struct task *other)
{
    return contains(other, call->index) && is_race(other)
               ? lost_child_describe(arena, call, other)
               : narrow_child_describe(arena, definition, call, other);
}
