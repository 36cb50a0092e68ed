#include "workflow/shape/behaviour/deadlines.h"

#include "proto/reasons/reasons.h"
#include "workflow/definition/read/background.h"
#include "workflow/definition/read/problem.h"
#include "workflow/expression/syntax/walk.h"
#include "workflow/shape/behaviour/support/paths.h"
#include "workflow/shape/behaviour/support/route.h"
#include "workflow/tasks/kinds.h"
#include "workflow/tasks/specs.h"

/* A run whose deadline has passed. */
struct overdue {
    const struct task *step;    /* it may have taken effect */
    const struct task *handler; /* the `try` or the fork */
    const struct task *note;    /* the `set` that records the deadline, or NULL */
    const struct task *branch;  /* the task that a switch chooses because of the note, or NULL */
    const struct task *next;    /* the first write that follows, or NULL */
};

static bool is_timeout_test(const struct node *node, void *unused)
{
    struct field_path path;
    const struct bytes type = label_test_read(node, &path);

    (void)unused;
    return type.size > 0 && problem_is(type, PROBLEM_TIMEOUT);
}

/* A `catch` for several errors chooses its label with `if .type == TIMEOUT then "label"`. */
static bool timeout_label_read(const struct node *node, void *label_out)
{
    if (node->kind != NODE_IF || !is_timeout_test(node->child[0], NULL))
        return false;

    *(struct bytes *)label_out = literal_text(node->child[1]);
    return true;
}

/* Returns the label that the note stores at the path, or no bytes. */
static struct bytes noted_label(const struct task *note, const struct field_path *path)
{
    struct bytes label = {0};
    struct template member;
    if (note == NULL || !set_member_find(note, path, &member))
        return label;

    if (member.kind == TEMPLATE_VALUE)
        (void)value_string(member.value, &label);
    else if (member.kind == TEMPLATE_EXPRESSION)
        (void)expression_has_node(member.expression, timeout_label_read, &label);
    return label;
}

/* Returns the flow of the case that names the note's label, or NULL if another one may match. */
static const struct flow *noted_flow(const struct route *route, const struct task *task)
{
    const struct overdue *overdue = route->user;
    const struct switch_spec *spec = task->spec;
    for (size_t i = 0; i < spec->count && spec->cases[i].when != NULL; i++) {
        struct field_path path;
        const struct bytes wanted = label_test_read(spec->cases[i].when->root, &path);
        const struct bytes label = noted_label(overdue->note, &path);
        if (wanted.size == 0 || label.size == 0 || !shapes_charge(route->review->flow->shapes, 1))
            return NULL;
        if (bytes_equal(wanted, label))
            return &spec->cases[i].flow;
    }
    return NULL;
}

static bool overdue_takes(struct route *route, const struct task *task, const struct flow *flow)
{
    struct overdue *overdue = route->user;
    const struct flow *noted = noted_flow(route, task);

    /* A block's outcome is always a label. Any other condition may test for the deadline. */
    if (noted == NULL)
        return route->review->has_blocks;

    if (noted->kind == FLOW_TASK)
        overdue->branch = route->review->compile->tasks[noted->task];
    return flow == noted;
}

/* An approval that every run passes does not ask whether the step has taken effect. */
static bool asks_about_deadline(const struct route *route, const struct task *task)
{
    const struct overdue *overdue = route->user;
    const bool is_only_if_overdue =
        task_contains(overdue->handler, task->index) ||
        (overdue->branch != NULL && task_contains(overdue->branch, task->index));

    return is_only_if_overdue && review_first_leaf(route->review, task)->is_human;
}

static bool overdue_enters(struct route *route, const struct task *task)
{
    struct overdue *overdue = route->user;
    const bool may_test_deadline = task->condition != NULL && !route->review->has_blocks;
    const bool compensates =
        task->kind == &task_compensate && task->condition == NULL &&
        (overdue->step->compensation != NULL || overdue->step->is_committing_step);
    if (overdue->next != NULL || may_test_deadline || compensates ||
        asks_about_deadline(route, task))
        return false;

    if (task->kind == &task_set && task_contains(overdue->handler, task->index))
        overdue->note = task;
    if (review_is_write(route->review, task))
        overdue->next = task;
    return true;
}

/* At the deadline of `timed`, the list `first` runs, and the handler then continues. */
static enum pawl_error overdue_check(const struct review *review, struct overdue overdue,
                                     const struct task *timed, uint32_t first)
{
    struct route route = {
        .review = review, .enters = overdue_enters, .takes = overdue_takes, .user = &overdue};
    if (route_enter(&route, first))
        route_leave(&route, overdue.handler, task_flow_caught(overdue.handler));
    if (overdue.next == NULL)
        return PAWL_OK;

    return REVIEW_WARN(
        review, timed->name,
        FINDING(review->compile, WRITE_AFTER_DEADLINE, named_text("task", timed->name),
                named_text("step", overdue.step->name), named_text("next", overdue.next->name)),
        "after the deadline, '%.*s' runs although '%.*s' may have taken effect; end "
        "the run there, or first check or compensate that step",
        TEXT_OF(overdue.next->name), TEXT_OF(overdue.step->name));
}

static enum pawl_error timeout_check(const struct review *review, const struct task *step)
{
    const struct task *handler = review_deadline_handler(review, step);
    const struct catch_spec *spec = handler != NULL ? handler->catch_spec : NULL;
    if (spec == NULL || spec->except_when != NULL || (!spec->has_do && spec->retry != NULL))
        return PAWL_OK;

    const bool status_fits =
        !spec->filter.has_status || spec->filter.status == problem_of(PROBLEM_TIMEOUT).status;
    const bool condition_fits =
        spec->when == NULL || expression_has_node(spec->when, is_timeout_test, NULL);
    if (!status_fits || !condition_fits)
        return PAWL_OK;

    return overdue_check(review, (struct overdue){.step = step, .handler = handler}, step,
                         spec->first);
}

static bool is_timer(const struct review *review, const struct task *branch)
{
    return branch->kind == &task_wait ||
           (branch->kind == &task_do && review->compile->tasks[branch->first]->kind == &task_wait);
}

/* A reminder jumps back to its `wait`, and so never wins. */
static bool is_reminder(const struct review *review, const struct task *timer)
{
    for (uint32_t i = timer->first; i != 0; i = review->compile->tasks[i]->next)
        if (review->compile->tasks[i]->flow.kind == FLOW_TASK)
            return true;
    return false;
}

/* Returns a write of the fork that a timer can interrupt and that has no compensation, or NULL. */
static const struct task *abandoned_find(const struct review *review, const struct task *fork)
{
    for (uint32_t i = fork->index + 1; i <= fork->last; i++) {
        const struct task *task = review->compile->tasks[i];
        if (task->owner == fork->index && is_timer(review, task))
            i = task->last;
        else if (task->compensation == NULL && review_is_write(review, task))
            return task;
    }
    return NULL;
}

static enum pawl_error race_check(const struct review *review, const struct task *fork)
{
    struct task *const *tasks = review->compile->tasks;
    const struct overdue overdue = {.step = abandoned_find(review, fork), .handler = fork};
    if (overdue.step == NULL)
        return PAWL_OK;

    for (uint32_t i = fork->index + 1; i <= fork->last; i = tasks[i]->last + 1)
        if (is_timer(review, tasks[i]) && !is_reminder(review, tasks[i]) &&
            !branch_is_background(fork, tasks[i]))
            TRY(overdue_check(review, overdue, fork, i));
    return PAWL_OK;
}

enum pawl_error late_writes_check(const struct review *review, const struct task *task)
{
    if (task->kind == &task_fork && ((const struct fork_spec *)task->spec)->is_competing)
        return race_check(review, task);
    if ((task->timeout.is_given || task->attempt_timeout_us != 0) && review_is_write(review, task))
        return timeout_check(review, task);
    return PAWL_OK;
}
