#include "workflow/shape/behaviour/support/route.h"

#include "workflow/definition/read/background.h"
#include "workflow/tasks/specs.h"

/* Marks the target of the flow. Returns true if the flow finishes the list instead. */
static bool flow_follow(struct route *route, const struct task *task, const struct flow *flow)
{
    if (flow->kind == FLOW_TASK)
        route->is_reached[flow->task] = true;
    if (flow->kind == FLOW_CONTINUE && task->next != 0)
        route->is_reached[task->next] = true;

    return flow->kind == FLOW_EXIT || (flow->kind == FLOW_CONTINUE && task->next == 0);
}

static bool fork_follow(struct route *route, const struct task *fork)
{
    const struct fork_spec *spec = fork->spec;
    uint32_t finished = 0;
    for (uint32_t i = 0, branch = fork->first; i < spec->count; i++) {
        finished += route_enter(route, branch) &&
                    !branch_is_background(fork, route->review->compile->tasks[branch]);
        branch = route->review->compile->tasks[branch]->last + 1;
    }

    return finished == spec->count || (spec->is_competing && finished > 0);
}

/* Returns whether the task can complete. The document limits the depth. */
static bool body_follow(struct route *route, const struct task *task)
{
    if (task->kind == &task_fork)
        return fork_follow(route, task);

    /* A loop can have no items, and a `catch` can continue, unless it starts the next round. */
    const bool needs_list = task->kind == &task_do || task_is_round(route->review, task);
    return route_enter(route, task->first) || !needs_list;
}

static bool task_follow(struct route *route, const struct task *task)
{
    if (!shapes_charge(route->review->flow->shapes, 1) ||
        (route->enters != NULL && !route->enters(route, task)))
        return false;

    const bool completes = body_follow(route, task);
    const bool is_decided = task->kind == &task_switch && route->takes != NULL;
    bool finishes_list = false;
    struct way_on way;
    for (uint32_t i = 0; task_way(task, i, &way); i++)
        if (way.is_skipped || (is_decided ? route->takes(route, task, way.flow) : completes))
            finishes_list |= flow_follow(route, task, way.flow);
    return finishes_list;
}

static bool reached_follow(struct route *route, uint32_t first)
{
    struct task *const *tasks = route->review->compile->tasks;
    bool finishes_list = false;
    for (uint32_t i = first; i != 0; i = tasks[i]->next)
        if (route->is_reached[i])
            finishes_list |= task_follow(route, tasks[i]);
    return finishes_list;
}

bool route_enter(struct route *route, uint32_t first)
{
    route->is_reached[first] = true;
    return first == 0 || reached_follow(route, first);
}

void route_leave(struct route *route, const struct task *task, const struct flow *flow)
{
    while (task->index != 0) {
        const bool finishes_list = flow_follow(route, task, flow);
        if (!reached_follow(route, task->next) && !finishes_list)
            return;

        task = route->review->compile->tasks[task->owner];
        flow = &task->flow;
    }
}
