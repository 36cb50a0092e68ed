/* Warns about rejections and deadlines that lead somewhere that the author is unlikely to intend.
 *
 * Here, an *exit* is a way out of a wait other than success: a person rejects, or a deadline
 * passes. It need not raise one of the errors that the manual calls exits. A rejection is an
 * ordinary answer, so this file looks for later conditions that read the answer, among the reads
 * that the analysis of the data flow has logged. It reports five mistakes:
 *
 * - A caught deadline continues as if the answer had arrived.
 * - An exit ends the run or the item without compensating an earlier step.
 * - A `catch` compensates only its own `try`, and then ends the run.
 * - The exit of one item ends all items of a loop.
 * - A task that seems meant for the rejection also runs after an approval.
 *
 * Tasks are numbered in the order of the document, and a task contains those from its `index` to
 * its `last`. The checks use that order in place of the order of execution, so they are heuristics,
 * and only produce warnings.
 *
 * For example, a run reserves stock, with a compensation, and asks for an approval. If the
 * rejection only has `then: end`, the run completes and the stock stays reserved. A call of
 * pawl.compensate in the rejection, or of pawl.commit before the approval, removes the warning.
 */
#include "workflow/shape/behaviour/exits.h"

#include "proto/reasons/reasons.h"
#include "workflow/expression/syntax/compile.h"
#include "workflow/shape/behaviour/decisions.h"
#include "workflow/tasks/kinds.h"
#include "workflow/tasks/specs.h"

static bool is_loop(const struct task *task)
{
    return task->kind == &task_for || task->is_batch;
}

static bool has_flow(const struct task *task, enum flow_kind kind)
{
    struct way_on way;
    for (uint32_t i = 0; task_way(task, i, &way); i++)
        if (way.flow->kind == kind)
            return true;
    return false;
}

/* ---- a deadline that continues ---- */

static bool catch_only_continues(const struct review *review, const struct task *handler)
{
    const struct catch_spec *spec = handler->catch_spec;
    if (spec == NULL || spec->has_flow || spec->retry != NULL || handler->asks_person)
        return false;
    for (uint32_t i = spec->first; i != 0 && i <= handler->last; i++) {
        const struct task *task = review->compile->tasks[i];
        if (task->kind != &task_set || task->export_as != NULL || task->flow.kind == FLOW_END)
            return false;
    }
    return true;
}

/* Returns whether the definition may react to the missed deadline. Either a later condition reads a
 * value that may come from the `try`, or an expression reads a value that the `catch` has set,
 * which is then a deliberate default. */
static bool is_deadline_noticed(const struct review *review, const struct task *handler)
{
    const uint32_t caught = handler->catch_spec->first;
    for (const struct logged_read *read = review->reads; read != NULL; read = read->next) {
        const uint32_t origin = review_origin(review, read->read.value)->index;
        const bool is_unknown = read->read.value->origin == 0 || read->read.value->is_step_result;
        if (read->is_condition && read->task->index > handler->last &&
            (is_unknown || task_contains(handler, origin)))
            return true;
        if (caught != 0 && origin >= caught && origin <= handler->last)
            return true;
    }
    return false;
}

static enum pawl_error deadline_check(const struct review *review, const struct task *waiting,
                                      const struct task *handler)
{
    struct task *const *tasks = review->compile->tasks;
    bool has_later_step = false;
    for (const struct task *at = handler; at->index != 0; at = tasks[at->owner])
        for (uint32_t i = at->next; i != 0; i = tasks[i]->next)
            has_later_step |= review_has_effect(review, i, tasks[i]->last);
    /* If a step follows the wait inside the `try`, the deadline skips that step, so the run does
     * not continue as if it had an answer. */
    if (!has_later_step || review_has_effect(review, waiting->index, handler->last) ||
        !catch_only_continues(review, handler) || is_deadline_noticed(review, handler))
        return PAWL_OK;

    return REVIEW_WARN(
        review, node_key(waiting->source, "timeout"),
        FINDING(review->compile, DEADLINE_WITHOUT_EXIT, named_text("task", waiting->name)),
        "after the deadline of '%.*s', the run continues as if %s; end it in "
        "the 'catch' of '%.*s', or test for the missing answer",
        TEXT_OF(waiting->name),
        waiting->is_human ? "a person had answered" : "the event had arrived",
        TEXT_OF(handler->name));
}

/* ---- exits that do too much, or too little ---- */

/* Returns the last task before `waiting`, from `first` on, whose compensation is still stored. */
static const struct task *stored_step(const struct review *review, uint32_t first,
                                      const struct task *waiting)
{
    uint32_t covered_from = waiting->index; /* by a pawl.compensate */
    for (uint32_t i = waiting->index; i-- > first;) {
        const struct task *task = review->compile->tasks[i];
        const bool compensates = task->kind == &task_compensate;
        if (task->is_commit || (compensates && review->has_blocks))
            return NULL;

        if (compensates && task->scope < covered_from)
            covered_from = task->scope;
        if (i < covered_from && task->compensation != NULL && !task_contains(task, waiting->index))
            return task;
    }
    return NULL;
}

static enum pawl_error uncompensated_warn(const struct review *review, const struct task *waiting,
                                          const struct task *step, struct bytes node,
                                          const char *exit, const char *remedy)
{
    return REVIEW_WARN(
        review, node,
        FINDING(review->compile, UNCOMPENSATED_EXIT, named_text("task", waiting->name),
                named_text("step", step->name), named_string("exit", exit)),
        "the %s of '%.*s' does not compensate '%.*s'; %s, or call pawl.commit "
        "before '%.*s' if the step is to stay",
        exit, TEXT_OF(waiting->name), TEXT_OF(step->name), remedy, TEXT_OF(waiting->name));
}

static enum pawl_error uncaught_deadline_check(const struct review *review,
                                               const struct task *waiting)
{
    const struct task *step = stored_step(review, 1, waiting);
    if (step == NULL || review->compile->definition->compensates_on_fault)
        return PAWL_OK;

    return uncompensated_warn(review, waiting, step, node_key(waiting->source, "timeout"),
                              "deadline", "catch the timeout and call pawl.compensate");
}

static enum pawl_error all_items_warn(const struct review *review, const struct task *human,
                                      const struct task *loop, struct bytes node, const char *exit)
{
    return REVIEW_WARN(review, node,
                       FINDING(review->compile, EXIT_ENDS_ALL_ITEMS,
                               named_text("task", human->name), named_text("loop", loop->name),
                               named_string("exit", exit)),
                       "the %s of '%.*s' for one item ends all items of '%.*s'; raise an error "
                       "instead, and catch it inside the loop",
                       exit, TEXT_OF(human->name), TEXT_OF(loop->name));
}

/* Returns the innermost loop around the task if that loop has an effect, or NULL. A loop without
 * effects only asks one approver after another, and one rejection is meant to end it. */
static const struct task *working_loop(const struct review *review, const struct task *task)
{
    while (task->index != 0 && !is_loop(task))
        task = review->compile->tasks[task->owner];
    return task->index != 0 && review_has_effect(review, task->index, task->last) ? task : NULL;
}

static bool ends_run(const struct review *review, const struct task *task)
{
    for (uint32_t i = task->index; i <= task->last; i++)
        if (has_flow(review->compile->tasks[i], FLOW_END))
            return true;
    return false;
}

/* Returns whether the `catch` around `undo` ends the run without another pawl.compensate. */
static bool catch_ends_run(const struct review *review, const struct task *handler,
                           const struct task *undo)
{
    bool ends = handler->catch_spec->has_flow && task_flow_caught(handler)->kind == FLOW_END;
    for (uint32_t i = undo->index; i <= handler->last; i++) {
        const struct task *task = review->compile->tasks[i];
        if (task != undo && task->kind == &task_compensate)
            return false;
        ends |= has_flow(task, FLOW_END);
    }
    return ends;
}

enum pawl_error caught_failure_check(const struct review *review, const struct task *undo)
{
    const struct task *handler = review->compile->tasks[undo->scope];
    const bool is_scope_stated = value_member(value_member(undo->source, "with"), "scope").size > 0;
    if (review->has_blocks || is_scope_stated || handler->catch_spec == NULL ||
        !catch_ends_run(review, handler, undo))
        return PAWL_OK;

    /* A `try` without a compensation gets the warning empty-compensation-scope. */
    const struct task *step = stored_step(review, 1, handler);
    if (step == NULL || stored_step(review, handler->index, undo) == NULL)
        return PAWL_OK;

    return REVIEW_WARN(
        review, undo->name,
        FINDING(review->compile, UNCOMPENSATED_EXIT, named_text("task", handler->name),
                named_text("step", step->name), named_string("exit", "failure")),
        "the run ends without compensating '%.*s', because '%.*s' covers only '%.*s'; move the "
        "step into that 'try', or give '%.*s' a 'scope'",
        TEXT_OF(step->name), TEXT_OF(undo->name), TEXT_OF(handler->name), TEXT_OF(undo->name));
}

/* `test` is a task whose condition depends on the answer. */
static enum pawl_error rejection_check(const struct review *review, const struct task *human,
                                       const struct task *test)
{
    const struct task *loop = working_loop(review, human);
    const bool ends = ends_run(review, test);
    if (ends && loop != NULL && task_contains(loop, test->index))
        return all_items_warn(review, human, loop, test->name, "rejection");

    const bool leaves_item =
        loop != NULL && test->owner == loop->index && test->flow.kind == FLOW_EXIT;
    const struct task *step = stored_step(review, ends || loop == NULL ? 1 : loop->index, human);
    /* A switch jumps to tasks outside itself, so a pawl.compensate anywhere after it counts. A test
     * that contains steps gets no warning, because it may be the path of the approval. */
    const uint32_t last = test->kind == &task_switch ? review->compile->task_count - 1 : test->last;
    if ((!ends && !leaves_item) || step == NULL ||
        review_has_effect(review, test->index, test->last) ||
        review_has_kind(review, test->index, last, &task_compensate) ||
        review_has_kind(review, human->index, test->index, &task_compensate))
        return PAWL_OK;
    return uncompensated_warn(review, human, step, test->name, "rejection",
                              "call pawl.compensate there");
}

/* Returns whether the task's `if` is `ANSWER != true` or `ANSWER == false`. */
static bool tests_rejection(const struct logged_read *read)
{
    const struct node *test = read->task->condition != NULL ? read->task->condition->root : NULL;
    if (test == NULL || test->kind != NODE_OPERATE || test->child[0]->kind != NODE_CONSTANT ||
        !read_is_node(read, test->child[1]))
        return false;

    const struct datum value = test->child[0]->constant;
    return (test->operation == OPERATE_UNEQUAL && value.kind == DATUM_TRUE) ||
           (test->operation == OPERATE_EQUAL && value.kind == DATUM_FALSE);
}

/* An approval skips the tasks of the rejection, and continues with the task below them. */
static enum pawl_error sequel_check(const struct review *review, const struct task *human,
                                    const struct task *rejection)
{
    const struct task *next = review->compile->tasks[rejection->next];
    const bool is_named = rejection->flow.kind == FLOW_TASK && rejection->flow.task == next->index;
    const bool compensates = next->kind == &task_compensate && next->condition == NULL;
    if (rejection->kind != &task_do || (!is_named && !compensates))
        return PAWL_OK;

    return REVIEW_WARN(review, human->name,
                       FINDING(review->compile, RUNS_AFTER_APPROVAL,
                               named_text("task", human->name), named_text("next", next->name),
                               named_text("rejection", rejection->name)),
                       "'%.*s' runs after an approval too; if it is only for a rejection, move it "
                       "into '%.*s'",
                       TEXT_OF(next->name), TEXT_OF(rejection->name));
}

enum pawl_error exits_check(const struct review *review, const struct task *human)
{
    const struct bytes field = decision_field(human);
    for (const struct logged_read *read = review->reads; read != NULL; read = read->next) {
        if (read->task->index <= human->index || !read_tests_answer(review, read, human, field))
            continue;

        TRY(rejection_check(review, human, read->task));

        /* After an escalation, the answer has two origins, and one warning is enough. */
        if (tests_rejection(read) && review_origin(review, read->read.value) == human)
            TRY(sequel_check(review, human, read->task));
    }
    if (!human->timeout.is_given)
        return PAWL_OK;

    const struct task *handler = review_deadline_handler(review, human);
    const struct task *loop = working_loop(review, human);
    const struct bytes node = node_key(human->source, "timeout");
    if (handler != NULL)
        return deadline_check(review, human, handler);
    if (loop != NULL)
        return all_items_warn(review, human, loop, node, "deadline");
    return uncaught_deadline_check(review, human);
}

enum pawl_error event_deadline_check(const struct review *review, const struct task *listen)
{
    /* The deadline of a block always has a branch, and is no timeout. */
    if (review_block(review, listen).size > 0)
        return PAWL_OK;

    const struct task *handler = review_deadline_handler(review, listen);
    if (handler == NULL)
        return uncaught_deadline_check(review, listen);

    /* A listen that acts on its event, as on a cancellation, may well expect the deadline. */
    const struct listen_spec *spec = listen->spec;
    const bool only_waits = listen->owner == handler->index && listen->next == 0 &&
                            listen->flow.kind == FLOW_CONTINUE && listen->export_as == NULL &&
                            spec->each.round == NULL && !listen->gathers;

    /* The log has no read for a test of the whole result, such as `length == 0`. */
    const struct task *next = review->compile->tasks[handler->next];
    const bool is_tested = next->condition != NULL || next->kind == &task_switch;
    return only_waits && !is_tested ? deadline_check(review, listen, handler) : PAWL_OK;
}
