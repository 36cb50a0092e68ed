#include "workflow/shape/behaviour/rounds.h"

#include "proto/reasons/reasons.h"
#include "workflow/definition/read/designer_name.h"
#include "workflow/shape/behaviour/decisions.h"
#include "workflow/shape/behaviour/support/route.h"
#include "workflow/tasks/kinds.h"
#include "workflow/tasks/specs.h"

/* Returns the last task of the round, or 0 if the jump is a poll or another deliberate loop. */
static uint32_t round_end(const struct review *review, const struct task *target,
                          const struct task *jump)
{
    if (task_is_round(review, target))
        return target->last;

    for (uint32_t i = jump->index; i-- > target->index;) {
        const struct task *human = review->compile->tasks[i];
        if (!human->is_human)
            continue;

        const struct bytes field = decision_field(human);
        for (const struct logged_read *read = review->reads;
             read != NULL && shapes_charge(review->flow->shapes, 1); read = read->next)
            if (read->task == jump && read_tests_answer(review, read, human, field))
                return i;
    }
    return 0;
}

static bool must_not_repeat(const struct review *review, const struct task *task)
{
    const struct bytes block = review_block(review, task);
    if (value_map_is_true(block, BYTES_LITERAL("mayRepeat")) ||
        value_map_is_true(block, BYTES_LITERAL("harmless")))
        return false;

    return review_is_write(review, task);
}

struct return_search {
    const struct task *step, *round;
    bool is_found;
};

static bool return_find(struct route *route, const struct task *task)
{
    struct return_search *search = route->user;
    if (!task_contains(search->round, task->index))
        return false;
    if (task->kind != &task_raise)
        return true;

    /* These are the designer's Finish, Stop and Expire. Any other error may send the work back. */
    const struct bytes error = value_map_part(value_map_part(task->source, BYTES_LITERAL("raise")),
                                              BYTES_LITERAL("error"));
    int64_t status;
    const bool is_final = value_integer(value_map_part(error, BYTES_LITERAL("status")), &status) &&
                          (status == 200 || status == 409 || status == 410);
    search->is_found |= !is_final;
    return true;
}

/* A step that takes one of its own error exits has been refused, and has had no effect. */
static bool follows_effect(struct route *route, const struct task *task, const struct flow *flow)
{
    (void)task;
    const struct review *review = route->review;
    const struct task *step = ((const struct return_search *)route->user)->step;
    struct designer_name name;
    if (flow->kind != FLOW_TASK ||
        !designer_name_parse(review->compile->tasks[flow->task]->name, step->name, &name) ||
        name.part != DESIGNER_BRANCH || name.form != DESIGNER_NO_BRANCH)
        return true;

    struct node_elements at =
        node_elements_of(value_member(review_block(review, step), "branches"));
    struct bytes branch;
    for (uint32_t i = 0; node_element_next(&at, &branch); i++)
        if (i == name.number)
            return !bytes_equal(value_member_string(branch, "on"), BYTES_LITERAL("error"));
    return true;
}

/* Returns false if no "Send back" can follow the effect of a step of blocks, as in the branch of a
 * rejection. */
static bool may_be_sent_back(const struct review *review, const struct task *step)
{
    struct return_search search = {.round = NULL};
    bool has_siblings = false; /* other branches or items, which take their own paths */
    for (const struct task *task = step; task->index != 0;
         task = review->compile->tasks[task->owner]) {
        has_siblings |= task->kind->has_branches || task->items != NULL;
        if (task_is_round(review, task))
            search = (struct return_search){step, task, has_siblings};
    }
    if (search.round == NULL || search.is_found)
        return true;

    struct route route = {
        .review = review, .enters = return_find, .takes = follows_effect, .user = &search};
    route_leave(&route, step, &step->flow);
    return search.is_found;
}

static enum pawl_error round_check(const struct review *review, const struct task *target,
                                   const struct task *jump)
{
    struct compile *compile = review->compile;
    const uint32_t last = round_end(review, target, jump);
    const bool compensates = task_is_round(review, target) ||
                             review_has_kind(review, target->index, jump->last, &task_compensate);

    for (uint32_t i = target->index; i <= last && shapes_charge(review->flow->shapes, 16); i++) {
        const struct task *task = compile->tasks[i];
        if (task->is_commit && compensates)
            TRY(REVIEW_WARN(review, task->name,
                            FINDING(compile, COMMIT_IN_ROUND, named_text("task", task->name),
                                    named_text("target", target->name)),
                            "'%.*s' makes steps final that run again when the work is sent back "
                            "to '%.*s'; commit after the decision",
                            TEXT_OF(task->name), TEXT_OF(target->name)));

        /* An `if` can limit a step to the first round. An inner round has its own check. */
        const bool is_compensated = compensates && task->compensation != NULL;
        if (task->condition != NULL || (task != target && task_is_round(review, task)))
            i = task->last;
        else if (task->call_type.size > 0 && !is_compensated && must_not_repeat(review, task) &&
                 (!task_is_round(review, target) || may_be_sent_back(review, task)))
            TRY(REVIEW_WARN(review, task->name,
                            FINDING(compile, WRITE_IN_ROUND, named_text("task", task->name),
                                    named_text("target", target->name)),
                            "'%.*s' takes effect again when the work is sent back to '%.*s'; "
                            "compensate it first, or move it after the decision",
                            TEXT_OF(task->name), TEXT_OF(target->name)));
    }
    return PAWL_OK;
}

enum pawl_error rounds_check(const struct review *review, const struct task *jump)
{
    /* The longest round contains the others. */
    uint32_t target = jump->index;
    struct way_on way;
    for (uint32_t i = 0; task_way(jump, i, &way); i++)
        if (way.flow->kind == FLOW_TASK && way.flow->task < target)
            target = way.flow->task;

    return target < jump->index ? round_check(review, review->compile->tasks[target], jump)
                                : PAWL_OK;
}
