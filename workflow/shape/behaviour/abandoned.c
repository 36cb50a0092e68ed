/* A race or a deadline ends tasks half way, and pawl does not compensate them by itself. This check
 * follows the path that the run takes next, and warns if nothing on it can deal with that work.
 *
 * It does not evaluate conditions. A pawl.compensate that may run counts as one that does, so the
 * check misses some mistakes rather than object to a correct definition. */
#include "workflow/shape/behaviour/abandoned.h"

#include "proto/reasons/reasons.h"
#include "workflow/definition/read/background.h"
#include "workflow/shape/behaviour/support/route.h"
#include "workflow/tasks/kinds.h"
#include "workflow/tasks/specs.h"

/* The path after `step` was abandoned. */
struct sequel {
    const struct task *step;
    const struct task *race; /* NULL: a timeout has abandoned it */
    bool is_handled, ends_run;
};

/* Returns the first task inside `scope` whose compensation can stay pending, or NULL. A pawl.commit
 * directly after a step states that its work is to stay. */
static const struct task *compensable_find(const struct review *review, const struct task *scope)
{
    struct task *const *tasks = review->compile->tasks;
    for (uint32_t i = scope->index; i <= scope->last; i++)
        if (tasks[i]->compensation != NULL && tasks[tasks[i]->next]->kind != &task_commit)
            return tasks[i];
    return NULL;
}

static bool sequel_enters(struct route *route, const struct task *task)
{
    struct sequel *sequel = route->user;
    const bool ends_run = task->flow.kind == FLOW_END;

    /* Inside the race, a compensation covers a running step only if it drains the branches. */
    const bool is_early =
        sequel->race != NULL && task_contains(sequel->race, task->index) && !ends_run;
    const bool compensates =
        task->kind == &task_compensate && !is_early &&
        task_contains(route->review->compile->tasks[task->scope], sequel->step->index);

    /* An error passes the work on to an outer `catch`, or to an operator. */
    sequel->is_handled |= compensates || task->kind == &task_raise;
    sequel->ends_run |= ends_run;
    return !sequel->is_handled;
}

/* Returns whether a run can continue or finish from the list `first` of `owner`, and nothing on its
 * way deals with the step. A reminder does neither, because it jumps back. */
static bool is_left(const struct review *review, struct sequel sequel, const struct task *owner,
                    uint32_t first)
{
    struct route route = {.review = review, .enters = sequel_enters, .user = &sequel};
    const bool continues = route_enter(&route, first);
    if (continues)
        route_leave(&route, owner, task_flow_caught(owner));

    return (continues || sequel.ends_run) && !sequel.is_handled &&
           !review->flow->shapes->is_exhausted;
}

static struct reason abandoned(const struct review *review, const struct task *task,
                               const struct task *step)
{
    return FINDING(review->compile, ABANDONED_COMPENSATION, named_text("task", task->name),
                   named_text("step", step->name));
}

static enum pawl_error race_check(const struct review *review, const struct task *race)
{
    struct task *const *tasks = review->compile->tasks;
    for (uint32_t loser = race->index + 1; loser <= race->last; loser = tasks[loser]->last + 1) {
        const struct sequel sequel = {.step = compensable_find(review, tasks[loser]), .race = race};
        if (sequel.step == NULL)
            continue;

        for (uint32_t i = race->index + 1; i <= race->last; i = tasks[i]->last + 1)
            if (i != loser && !branch_is_background(race, tasks[i]) &&
                is_left(review, sequel, race, i))
                return REVIEW_WARN(
                    review, race->name, abandoned(review, race, sequel.step),
                    "if '%.*s' wins, '%.*s' may have taken effect and is not compensated; call "
                    "pawl.compensate on that path, or move the step out of the race",
                    TEXT_OF(tasks[i]->name), TEXT_OF(sequel.step->name));
    }
    return PAWL_OK;
}

static bool is_left_by_handler(const struct review *review, const struct task *timed,
                               const struct task *step, const struct task *handler)
{
    /* A loop compensates the item that it tolerates, and a pause asks an operator. */
    const struct catch_spec *spec = handler->catch_spec;
    if (spec == NULL || (handler->asks_person && !spec->has_do) || spec->when != NULL ||
        spec->except_when != NULL || spec->filter.has_status)
        return false;

    /* After the timeout of the step itself, a call in the `catch` may look up its outcome. */
    if (timed == step && spec->first != 0 &&
        review_has_kind(review, spec->first, handler->last, &task_call))
        return false;
    return is_left(review, (struct sequel){.step = step}, handler, spec->first);
}

static enum pawl_error deadline_check(const struct review *review, const struct task *timed)
{
    const struct task *step = compensable_find(review, timed);
    if (step == NULL)
        return PAWL_OK;

    /* An uncaught timeout of one step is an ordinary failure of that step. */
    const struct task *handler = review_deadline_handler(review, timed);
    if (handler != NULL ? !is_left_by_handler(review, timed, step, handler)
                        : timed == step || review->compile->definition->compensates_on_fault)
        return PAWL_OK;

    const char *remedy = handler != NULL     ? "call pawl.compensate in the 'catch'"
                         : timed->index == 0 ? "set 'onFault: compensate' on the document"
                                             : "catch the timeout and call pawl.compensate";
    return REVIEW_WARN(
        review, node_key(timed->source, "timeout"), abandoned(review, timed, step),
        "at the deadline of '%.*s', '%.*s' may have taken effect and is not compensated; %s",
        TEXT_OF(timed->name), TEXT_OF(step->name), remedy);
}

enum pawl_error abandoned_work_check(const struct review *review, const struct task *task)
{
    /* The remedies are tasks, which the author of a process in the designer cannot write. */
    if (review->has_blocks)
        return PAWL_OK;

    if (task->kind == &task_fork && ((const struct fork_spec *)task->spec)->is_competing)
        TRY(race_check(review, task));
    return task->timeout.is_given ? deadline_check(review, task) : PAWL_OK;
}
