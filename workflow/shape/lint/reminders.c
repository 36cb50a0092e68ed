#include "workflow/shape/lint/reminders.h"

#include "proto/reasons/reasons.h"
#include "workflow/definition/read/background.h"
#include "workflow/expression/syntax/walk.h"
#include "workflow/tasks/kinds.h"
#include "workflow/tasks/specs.h"

static bool has_key(const struct task *task, const char *key)
{
    return value_map_part(task->source, bytes_string(key)).size > 0;
}

static bool awaits_answer(const struct task *task)
{
    return task->is_human || task->kind == &task_listen;
}

/* What an expression adds to `now`. */
struct period {
    uint64_t days;
    uint32_t step_count; /* calls of add_days, add_workdays and add_months */
    bool starts_now;
};

static bool is_native(const struct node *node, const char *name)
{
    return node->kind == NODE_NATIVE && bytes_equal(node->name, bytes_string(name));
}

static bool is_calendar_step(const struct node *node)
{
    return is_native(node, "add_days") || is_native(node, "add_workdays") ||
           is_native(node, "add_months");
}

/* Notes a node of a period. Returns true if the node makes its length unknown. */
static bool period_note(const struct node *node, void *user)
{
    struct period *period = user;
    for (uint32_t i = 1; node->kind == NODE_PIPE && i < node->count; i++)
        period->starts_now |=
            is_native(node->child[i - 1], "now") && is_calendar_step(node->child[i]);

    if (!is_calendar_step(node))
        return node->kind == NODE_IF || node->kind == NODE_ALTERNATIVE ||
               (node->kind == NODE_OPERATE && node->operation != OPERATE_SUBTRACT);

    /* The first argument is the last child. */
    const struct node *amount = node->child[node->count - 1];
    const struct node *digits = amount->kind == NODE_NEGATE ? amount->child[0] : amount;
    if (digits->kind != NODE_CONSTANT || digits->constant.kind != DATUM_INTEGER ||
        digits->constant.integer > UINT16_MAX)
        return true;

    const bool is_positive = digits == amount && digits->constant.integer > 0;
    const uint64_t count = is_positive ? (uint64_t)digits->constant.integer : 0;
    period->step_count++;
    period->days = is_native(node, "add_months")     ? 28 * count
                   : is_native(node, "add_workdays") ? count + 2 * (count / 5)
                                                     : count;
    return false;
}

/* Finds the length of a duration. A period of the calendar, such as `now | add_workdays(3)`, counts
 * with the fewest days that it has when it starts on a working day. */
static bool length_find(const struct duration *duration, uint64_t *us_out)
{
    *us_out = duration->us;
    if (duration->text == NULL)
        return duration->is_given;

    struct period period = {0};
    if (duration->text->kind != TEMPLATE_EXPRESSION ||
        expression_has_node(duration->text->expression, period_note, &period))
        return false;

    *us_out = period.days * 24 * 3600 * 1000 * 1000;
    return period.starts_now && period.step_count == 1;
}

static bool is_plain_list(const struct task *task)
{
    return task->kind == &task_do || (task->kind == &task_try && !task_may_repeat(task));
}

static const struct task *first_leaf(const struct compile *compile, const struct task *task)
{
    while (is_plain_list(task) && task->first != 0)
        task = compile->tasks[task->first];
    return task;
}

/* Returns true if the timeouts in a branch finish it within `us`. */
static bool finishes_within(const struct compile *compile, const struct task *branch, uint64_t us)
{
    for (uint32_t i = branch->index; i <= branch->last; i++) {
        const struct task *task = compile->tasks[i];
        if (task->flow.kind == FLOW_TASK || task_flow_caught(task)->kind == FLOW_TASK)
            return false;
        if (is_plain_list(task) || task->kind == &task_set)
            continue;

        /* A deadline later today, which at_time sets, has no whole day. */
        uint64_t timeout_us;
        if (!length_find(&task->timeout, &timeout_us) || timeout_us > us ||
            (timeout_us == 0 && task->timeout.text != NULL))
            return false;
        us -= timeout_us;
    }
    return true;
}

/* Returns true if a branch only waits and calls, and leaves no sign that it was the winner. */
static bool wins_unnoticed(const struct compile *compile, const struct task *branch)
{
    bool has_call = false;
    for (uint32_t i = branch->index; i <= branch->last; i++) {
        const struct task *task = compile->tasks[i];
        const bool is_call = (task->kind == &task_call || task->kind == &task_emit);
        if ((!is_call && !is_plain_list(task) && task->kind != &task_wait) || task->is_human ||
            has_key(task, "then") || has_key(task, "output") || has_key(task, "export"))
            return false;
        has_call |= is_call;
    }
    return has_call;
}

/* Returns true if a branch goes back to `delay`, and waits nowhere else. */
static bool is_paced_by(const struct compile *compile, const struct task *branch,
                        const struct task *delay)
{
    bool repeats = false;
    for (uint32_t i = delay->index + 1; i <= branch->last; i++) {
        const struct task *task = compile->tasks[i];
        if (task->kind == &task_wait || awaits_answer(task))
            return false;
        repeats |= task->flow.kind == FLOW_TASK && task->flow.task == delay->index;
    }
    return repeats;
}

static enum pawl_error rival_check(struct compile *compile, const struct task *asking,
                                   const struct task *rival)
{
    const struct task *answer = first_leaf(compile, asking), *delay = first_leaf(compile, rival);
    if (delay->kind != &task_wait || has_key(delay, "if"))
        return PAWL_OK;

    uint64_t us;
    const bool is_known = length_find(delay->spec, &us);
    if (is_known && us == 0 && is_paced_by(compile, rival, delay)) {
        TRY(compile_warn(compile, delay->name,
                         FINDING(compile, UNPAUSED_REMINDER, named_text("branch", rival->name),
                                 named_text("task", answer->name)),
                         "'%.*s' repeats without a pause; wait longer in '%.*s'",
                         TEXT_OF(rival->name), TEXT_OF(delay->name)));
        compile_mark_code(compile);
    } else if (is_known && finishes_within(compile, asking, us)) {
        TRY(compile_warn(compile, delay->name,
                         FINDING(compile, LATE_REMINDER, named_text("branch", rival->name),
                                 named_text("task", answer->name)),
                         "'%.*s' comes too late: the deadline of '%.*s' has passed by then; wait "
                         "less, or extend the deadline",
                         TEXT_OF(rival->name), TEXT_OF(answer->name)));
        compile_mark_code(compile);
    } else if (!branch_is_background(compile->tasks[rival->owner], rival) &&
               wins_unnoticed(compile, rival)) {
        TRY(compile_warn(compile, rival->name,
                         FINDING(compile, WINNING_REMINDER, named_text("branch", rival->name),
                                 named_text("task", answer->name), named_text("wait", delay->name)),
                         "when '%.*s' finishes, it cancels '%.*s', and the run continues without "
                         "an answer; make its last task go back to '%.*s', or write 'then: exit' "
                         "there if that is intended",
                         TEXT_OF(rival->name), TEXT_OF(answer->name), TEXT_OF(delay->name)));
        compile_mark_code(compile);
    }
    return PAWL_OK;
}

static enum pawl_error race_check(struct compile *compile, const struct task *race)
{
    struct task *const *tasks = compile->tasks;
    uint32_t asking = race->index + 1;
    while (asking <= race->last && !awaits_answer(first_leaf(compile, tasks[asking])))
        asking = tasks[asking]->last + 1;
    for (uint32_t i = race->index + 1; asking <= race->last && i <= race->last;
         i = tasks[i]->last + 1)
        TRY(rival_check(compile, tasks[asking], tasks[i]));
    return PAWL_OK;
}

enum pawl_error reminders_check(struct compile *compile)
{
    for (uint32_t i = 1; i < compile->task_count; i++) {
        const struct task *task = compile->tasks[i];
        if (task->kind == &task_fork &&
            value_map_is_true(value_map_part(task->source, BYTES_LITERAL("fork")),
                              BYTES_LITERAL("compete")))
            TRY(race_check(compile, task));
    }
    return PAWL_OK;
}
