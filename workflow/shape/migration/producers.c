/* The task before a task need not be the one that made its input: a `wait` or a `switch` passes its
 * own input on, a condition can skip a task, and a list returns the output of its last task.
 *
 * A pass carries sets of producers along every way, in document order. The sets only grow, and
 * passes repeat until none does, which covers jumps back and loops. */
#include "workflow/shape/migration/producers.h"

#include "workflow/definition/read/background.h"
#include "workflow/tasks/kinds.h"
#include "workflow/tasks/specs.h"

/* Each further pass follows one more jump back in a chain of them. */
enum { PASSES_MAX = 16 };

struct search {
    const struct definition *definition;
    struct producers *tasks;
    bool has_grown;
};

static struct producer_set task_visit(struct search *search, const struct task *task);

static struct producer_set set_of(const struct task *task)
{
    struct producer_set set = {{0}};
    set.words[task->index / 64] = (uint64_t)1 << task->index % 64;
    return set;
}

/* Returns whether the set has grown. */
static bool set_add(struct producer_set *set, struct producer_set added)
{
    bool has_grown = false;
    for (size_t i = 0; i < sizeof set->words / sizeof set->words[0]; i++) {
        has_grown |= (added.words[i] & ~set->words[i]) != 0;
        set->words[i] |= added.words[i];
    }
    return has_grown;
}

static void task_enter(struct search *search, uint32_t task, struct producer_set data)
{
    search->has_grown |= set_add(&search->tasks[task].input, data);
}

static struct producer_set list_visit(struct search *search, uint32_t first,
                                      struct producer_set input)
{
    struct producer_set end = {{0}};
    if (first == 0)
        return input;

    task_enter(search, first, input);
    for (uint32_t i = first; i != 0; i = search->definition->tasks[i]->next) {
        const struct task *task = search->definition->tasks[i];
        const struct producer_set output = task_visit(search, task);
        struct way_on way;
        for (uint32_t number = 0; task_way(task, number, &way); number++) {
            const struct producer_set data = way.is_skipped ? search->tasks[i].input : output;
            if (way.flow->kind == FLOW_TASK)
                task_enter(search, way.flow->task, data);
            else if (way.flow->kind == FLOW_CONTINUE && task->next != 0)
                task_enter(search, task->next, data);
            else
                set_add(way.flow->kind == FLOW_END ? &search->tasks[0].result : &end, data);
        }
    }
    return end;
}

static struct producer_set fork_visit(struct search *search, const struct task *task,
                                      struct producer_set input)
{
    const struct fork_spec *spec = task->spec;
    struct producer_set winners = {{0}};
    for (uint32_t i = 0, branch = task->first; i < spec->count; i++) {
        const struct producer_set end = list_visit(search, branch, input);
        if (!branch_is_background(task, search->definition->tasks[branch]))
            set_add(&winners, end);
        branch = search->definition->tasks[branch]->last + 1;
    }
    return spec->is_competing ? winners : set_of(task);
}

static struct producer_set loop_visit(struct search *search, const struct task *task,
                                      struct producer_set input)
{
    set_add(&input, list_visit(search, task->first, input));
    if (task->concurrency == 0 && task->first != 0)
        task_enter(search, task->first, input);
    return task->is_batch ? set_of(task) : input;
}

static struct producer_set try_visit(struct search *search, const struct task *task,
                                     struct producer_set input)
{
    const struct catch_spec *spec = task->catch_spec;
    struct producer_set end = list_visit(search, task->first, input);
    if (!spec->has_do && spec->retry != NULL)
        return end;

    /* A catch with its own `then` leaves by another way, which is not followed. */
    const struct producer_set caught = list_visit(search, spec->first, input);
    if (!spec->has_flow)
        set_add(&end, caught);
    return end;
}

static bool returns_input(const struct task *task)
{
    const struct task_kind *kind = task->kind;
    if (kind == &task_subflow)
        return !task->awaits_child;
    return kind == &task_wait || kind == &task_switch || kind == &task_unawaited ||
           kind == &task_reply || kind == &task_attributes || kind == &task_compensate ||
           kind == &task_commit;
}

static struct producer_set body_visit(struct search *search, const struct task *task,
                                      struct producer_set input)
{
    if (task->kind == &task_workflow || task->kind == &task_do)
        return list_visit(search, task->first, input);
    if (task->kind == &task_fork)
        return fork_visit(search, task, input);
    if (task->kind == &task_try)
        return try_visit(search, task, input);
    if (task->items != NULL)
        return loop_visit(search, task, input);

    if (task->kind == &task_subscription)
        list_visit(search, ((const struct subscription *)task->spec)->each.first, set_of(task));
    else if (task->kind == &task_listen || task->kind == &task_function)
        list_visit(search, task->first, set_of(task));
    return returns_input(task) ? input : set_of(task);
}

static struct producer_set task_visit(struct search *search, const struct task *task)
{
    struct producers *own = &search->tasks[task->index];
    if (task->extension != NULL) {
        task_enter(search, task->extension->inner->index, own->input);
        return task_visit(search, task->extension->inner);
    }

    const struct producer_set input = task->input_from != NULL ? set_of(task) : own->input;
    set_add(&own->result, body_visit(search, task, input));
    if (own->forwards)
        return input;
    return task->output_as != NULL ? set_of(task) : own->result;
}

bool task_forwards_input(const struct task *task)
{
    if (task->output_as != NULL)
        return (task->output_as->slots & (uint64_t)1 << SLOT_INPUT) != 0;

    const struct template *set = task->kind == &task_set ? task->spec : NULL;
    return set != NULL && set->kind == TEMPLATE_EXPRESSION && template_uses_dot(set);
}

void producers_find(const struct definition *definition, struct producers *tasks)
{
    struct search search = {definition, tasks, .has_grown = true};
    tasks[0].input = set_of(definition->tasks[0]);
    for (int pass = 0; search.has_grown && pass < PASSES_MAX; pass++) {
        search.has_grown = false;
        task_visit(&search, definition->tasks[0]);
    }
}
