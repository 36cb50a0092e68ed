#include "workflow/shape/behaviour/compensations.h"

#include <assert.h>

#include "proto/reasons/reasons.h"
#include "workflow/definition/analysis/step_source.h"
#include "workflow/shape/behaviour/support/route.h"
#include "workflow/tasks/kinds.h"
#include "workflow/tasks/specs.h"

struct pending {
    const struct task *step;
    const struct task *duplicate; /* the first task that does the work of its compensation */
};

/* One step type of a connector covers many operations, which these arguments select. */
static const char *const selectors[] = {"channel",     "endpoint", "method",     "operation",
                                        "operationId", "path",     "statements", NULL};

static struct bytes compensation_of(const struct task *step)
{
    return value_member(task_options(step), "compensate");
}

static bool is_compensation_of(const struct compile *compile, const struct task *task,
                               const struct task *step)
{
    if (!bytes_equal(task->call_type, step->compensation->type) || task_is_mail(task))
        return false;

    for (const char *const *key = selectors; *key != NULL; key++)
        if (!bytes_equal(step_argument(compile, task, *key),
                         call_argument(compile, compensation_of(step), task->call_type, *key)))
            return false;
    return true;
}

/* Returns whether two calls can have the same arguments, wherever both have one. Two expressions
 * can give the same value. The document limits the depth. */
static bool arguments_agree(struct bytes one, struct bytes other)
{
    if (one.size == 0 || other.size == 0)
        return true;
    if (value_kind_of(one) != VALUE_MAP || value_kind_of(other) != VALUE_MAP)
        return bytes_equal(one, other) ||
               (argument_is_computed(one) && argument_is_computed(other));

    struct node_pairs pairs = node_pairs_of(one);
    for (struct node_pair pair; node_pair_next(&pairs, &pair);)
        if (!arguments_agree(pair.value, value_map_part(other, pair.key)))
            return false;
    return true;
}

/* A generic type, such as one that sets a status, does other work with other literal arguments. */
static bool is_same_call(const struct task *task, const struct task *step)
{
    const struct bytes undo = compensation_of(step);
    return bytes_equal(value_member(task->source, "call"), value_member(undo, "call")) &&
           arguments_agree(value_member(task->source, "with"), value_member(undo, "with"));
}

/* The designer saves what an analyst has accepted with the process, and not in metadata.lint. */
static bool is_accepted_in_designer(const struct review *review, const struct task *task)
{
    const struct bytes metadata =
        value_member(value_member(review->compile->document, "document"), "metadata");
    const struct bytes block = value_member_string(review_block(review, task), "id");
    struct node_elements doubts =
        node_elements_of(value_member(value_member(metadata, "designer"), "accepted"));

    for (struct bytes doubt; node_element_next(&doubts, &doubt);)
        if (bytes_equal(value_member_string(doubt, "id"), block) &&
            bytes_equal(value_member_string(doubt, "topic"), REASON(REPEATED_COMPENSATION).name))
            return true;
    return false;
}

static bool duplicate_note(struct route *route, const struct task *task)
{
    struct pending *pending = route->user;

    /* A task with its own compensation is new work, such as the credit that follows a debit. */
    if (pending->duplicate == NULL && task->compensation == NULL &&
        is_compensation_of(route->review->compile, task, pending->step))
        pending->duplicate = task;
    return true;
}

static bool pending_enters(struct route *route, const struct task *task)
{
    if (task->is_commit || task->kind == &task_compensate)
        return task->condition != NULL;
    return duplicate_note(route, task);
}

static bool has_later_call(const struct compile *compile, const struct task *step)
{
    for (uint32_t i = step->last + 1; i < compile->task_count; i++)
        if (bytes_equal(compile->tasks[i]->call_type, step->compensation->type))
            return true;
    return false;
}

/* Follows the `catch` of each `try` that is around the step, or is reached after it. */
static void catches_follow(struct route *route, const struct task *step)
{
    const struct compile *compile = route->review->compile;
    for (uint32_t i = 1; i < compile->task_count; i++) {
        const struct task *task = compile->tasks[i];
        if (task->catch_spec == NULL)
            continue;

        const uint32_t first = task->catch_spec->first;
        const bool is_around =
            task_contains(task, step->index) && (first == 0 || step->index < first);
        if ((is_around || route->is_reached[i]) && route_enter(route, first))
            route_leave(route, task, task_flow_caught(task));
    }
}

enum pawl_error pending_compensation_check(const struct review *review, const struct task *step)
{
    assert(step->compensation != NULL);

    /* If a step is its own compensation, only its values tell whether a call reverses it. */
    if (is_compensation_of(review->compile, step, step) || !has_later_call(review->compile, step))
        return PAWL_OK;

    struct pending pending = {.step = step};
    struct route route = {.review = review, .enters = pending_enters, .user = &pending};
    route_leave(&route, step, &step->flow);
    catches_follow(&route, step);
    if (pending.duplicate == NULL)
        return PAWL_OK;

    const struct bytes name = pending.duplicate->name;
    TRY(REVIEW_WARN(review, name,
                    FINDING(review->compile, REPEATED_COMPENSATION, named_text("task", name),
                            named_text("step", step->name)),
                    "'%.*s' leaves the compensation of '%.*s' pending, so a cancel does the "
                    "same again; call pawl.compensate instead",
                    TEXT_OF(name), TEXT_OF(step->name)));
    compile_mark_blocking(review->compile, is_same_call(pending.duplicate, step) &&
                                               !is_accepted_in_designer(review, pending.duplicate));
    return PAWL_OK;
}

/* Returns the first task after `commit` that does the work of the step's compensation, or NULL. */
static const struct task *reversal_find(const struct review *review, const struct task *step,
                                        const struct task *commit)
{
    struct pending pending = {.step = step};
    struct route route = {.review = review, .enters = duplicate_note, .user = &pending};
    route_leave(&route, commit, &commit->flow);
    catches_follow(&route, commit);
    return pending.duplicate;
}

static bool precedes_compensation(struct route *route, const struct task *task)
{
    (void)route;
    return task->kind != &task_compensate || task->condition != NULL;
}

enum pawl_error committed_compensation_check(const struct review *review, const struct task *step)
{
    struct compile *compile = review->compile;
    assert(step->compensation != NULL);
    if (is_compensation_of(compile, step, step) || !has_later_call(compile, step))
        return PAWL_OK;

    struct route route = {.review = review, .enters = precedes_compensation};
    route_leave(&route, step, &step->flow);
    catches_follow(&route, step);

    for (uint32_t i = step->last + 1; i < compile->task_count; i++) {
        const struct task *commit = compile->tasks[i];
        if (!commit->is_commit || !route.is_reached[i] ||
            !task_contains(compile->tasks[commit->scope], step->index))
            continue;
        if (!shapes_charge(review->flow->shapes, 1 + compile->task_count / 16))
            break;

        const struct task *reversal = reversal_find(review, step, commit);
        if (reversal != NULL)
            return REVIEW_WARN(
                review, commit->name,
                FINDING(compile, COMMIT_BEFORE_REVERSAL, named_text("task", commit->name),
                        named_text("step", step->name), named_text("reversal", reversal->name)),
                "a cancel after '%.*s' skips '%.*s' and does not compensate '%.*s'; keep the final "
                "part in a step of its own, and reverse the rest with pawl.compensate",
                TEXT_OF(commit->name), TEXT_OF(reversal->name), TEXT_OF(step->name));
    }
    return PAWL_OK;
}
