#include "workflow/shape/behaviour/restarts.h"

#include "proto/reasons/reasons.h"
#include "workflow/shape/behaviour/support/route.h"
#include "workflow/tasks/for_items.h"
#include "workflow/tasks/specs.h"

static const struct task *owner_of(const struct review *review, const struct task *task)
{
    return review->compile->tasks[task->owner];
}

static bool needs_all(const struct task *listen)
{
    const struct listen_spec *spec = listen->spec;
    return (spec->to == TO_ALL && spec->count > 1) ||
           (spec->until == TO_ALL && listen->filter_count > spec->count + 1);
}

/* A `foreach` whose output nothing reads is done with each message when it takes the next. */
static bool collects(const struct task *listen)
{
    const struct listen_spec *spec = listen->spec;
    const bool has_until = spec->has_condition || spec->count < listen->filter_count;
    return needs_all(listen) || listen->gathers || (has_until && !listen->may_discard);
}

static bool expects_variable(const struct task *listen, uint32_t slot)
{
    for (uint32_t i = 0; i < listen->filter_count; i++)
        for (size_t k = 0; k < listen->filters[i].key_count; k++) {
            const struct template *expected = listen->filters[i].keys[k].expected;
            if (expected != nullptr && (expected->slots & (uint64_t)1 << slot) != 0)
                return true;
        }
    return false;
}

/* A loop waits for other messages in each item if it names the item, or cannot end early. */
static bool is_poll(const struct review *review, const struct task *loop, const struct task *listen)
{
    const struct for_spec *spec = loop->spec;
    if (loop->items == nullptr || expects_variable(listen, spec->item_slot))
        return false;

    bool can_leave = spec->condition != nullptr;
    for (uint32_t i = loop->index + 1; i <= loop->last; i++) {
        const struct task *task = review->compile->tasks[i];
        struct way_on way;
        for (uint32_t k = 0; task_way(task, k, &way); k++)
            can_leave |= way.flow->kind == FLOW_END ||
                         (way.flow->kind == FLOW_EXIT && task->owner == loop->index);
    }
    return can_leave;
}

/* Returns whether a run that leaves `around` by this flow can come to the listen inside it. */
static bool leads_back(const struct review *review, const struct task *around,
                       const struct flow *flow, const struct task *listen)
{
    for (const struct task *task = around; task->index != 0 && flow->kind != FLOW_END;) {
        const bool exits = task == around && flow->kind == FLOW_EXIT;
        task = owner_of(review, task);
        if (!exits && is_poll(review, task, listen))
            return true;
    }

    /* A route marks the target of a jump back, but does not follow it. */
    struct route route = {.review = review};
    route_leave(&route, around, flow);
    for (uint32_t i = 1; i < listen->index && !route.is_reached[listen->index]; i++)
        if (route.is_reached[i])
            (void)route_enter(&route, i);
    return route.is_reached[listen->index];
}

/* A route lets every task complete, unless it is told otherwise. */
static bool is_no_raise(struct route *, const struct task *task)
{
    return task->kind != &task_raise || task->condition != nullptr;
}

static bool takes_timeout(const struct task *task, const struct task *inner)
{
    const struct catch_spec *spec = task->catch_spec;
    return spec != nullptr && (spec->first == 0 || inner->index < spec->first) &&
           (spec->filter.type.size == 0 || problem_is(spec->filter.type, PROBLEM_TIMEOUT)) &&
           (!spec->filter.has_status || spec->filter.status == 408);
}

/* The listen keeps its messages if no `try` takes the timeout, because a repair continues it. */
static bool timeout_restarts(const struct review *review, const struct task *timed,
                             const struct task *listen)
{
    const struct task *handler = owner_of(review, timed);
    while (handler->index != 0 && !takes_timeout(handler, timed))
        handler = owner_of(review, handler);
    if (handler->index == 0)
        return false;
    if (handler->catch_spec->retry != nullptr)
        return true;

    struct route route = {.review = review, .enters = is_no_raise};
    return route_enter(&route, handler->catch_spec->first) &&
           leads_back(review, handler, task_flow_caught(handler), listen);
}

static bool races_timer(const struct review *review, const struct task *fork,
                        const struct task *listen)
{
    if (fork->kind != &task_fork || !((const struct fork_spec *)fork->spec)->is_competing)
        return false;

    for (uint32_t i = fork->first; i <= fork->last; i = review->compile->tasks[i]->last + 1) {
        const struct task *branch = review->compile->tasks[i];
        struct route route = {.review = review, .enters = is_no_raise};
        if (!task_contains(branch, listen->index) &&
            review_first_leaf(review, branch)->kind == &task_wait && route_enter(&route, i))
            return true;
    }
    return false;
}

static bool may_restart(const struct review *review, const struct task *listen)
{
    for (const struct task *task = listen; task->index != 0; task = owner_of(review, task)) {
        const struct retry_policy *retry =
            task->catch_spec != nullptr ? task->catch_spec->retry : nullptr;
        if (retry != nullptr && retry->attempt_limit.is_given && takes_timeout(task, listen))
            return true;
        if (task->timeout.is_given && timeout_restarts(review, task, listen))
            return true;

        /* Lint cannot tell which winner takes a jump, and a loop over batches is the likelier. */
        if (needs_all(listen) && races_timer(review, task, listen) &&
            leads_back(review, task, &task->flow, listen))
            return true;
    }
    return false;
}

enum pawl_error restarts_check(const struct review *review, const struct task *listen)
{
    struct compile *compile = review->compile;
    if (listen->since == SINCE_TASK || !collects(listen) || !may_restart(review, listen))
        return PAWL_OK;

    TRY(REVIEW_WARN(review, listen->name,
                    FINDING(compile, RESTARTED_LISTEN, named_text("task", listen->name)),
                    "'%.*s' can time out and start again, and then loses the messages that it has "
                    "taken; %s, or set 'since: task' if each round needs new ones",
                    TEXT_OF(listen->name),
                    needs_all(listen) ? "wait for each in its own branch of a 'fork'"
                                      : "put the timeout around the loop"));
    compile_mark_blocking(compile, true);
    return PAWL_OK;
}
