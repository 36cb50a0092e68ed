#include "workflow/definition/analysis/dead_code.h"

#include "proto/reasons/reasons.h"
#include "workflow/definition/read/background.h"
#include "workflow/definition/read/designer_name.h"
#include "workflow/expression/truth.h"
#include "workflow/time/duration.h"

static bool is_kind(const struct task *task, const char *key)
{
    return task->extension == NULL && task->kind->key != NULL && strcmp(task->kind->key, key) == 0;
}

static bool is_empty_list(struct bytes node)
{
    struct bytes text;
    if (node.size > 0 && value_string(node, &text))
        return expression_is_empty_list(text_expression(text));
    return node.size > 0 && value_kind_of(node) == VALUE_ARRAY && node_elements_of(node).left == 0;
}

static enum truth condition_truth(struct bytes map, const char *key)
{
    const struct bytes text = value_map_string(map, bytes_string(key));
    return text.size > 0 ? expression_truth(text_expression(text)) : TRUTH_UNKNOWN;
}

/* A word for programs, and the same for people. */
struct term {
    const char *name, *text;
};

static const struct term part_task = {"task", ""}, part_case = {"case", "the case "},
                         part_catch = {"catch", "the catch of "},
                         part_body = {"body", "the body of "},
                         part_function = {"function", "the reusable task "};

static enum pawl_error dead_warn(struct compile *compile, struct bytes node, struct term part,
                                 struct bytes name, struct term cause)
{
    TRY(compile_warn(compile, node,
                     FINDING(compile, DEAD_CODE, named_string("part", part.name),
                             named_text("name", name), named_string("cause", cause.name)),
                     "%s'%.*s' can never run: %s", part.text, TEXT_OF(name), cause.text));
    return PAWL_OK;
}

/* Conditions */

static enum pawl_error assignment_check(struct compile *compile, struct bytes map, const char *key)
{
    if (condition_truth(map, key) != TRUTH_ASSIGNMENT)
        return PAWL_OK;
    TRY(compile_warn(compile, value_member(map, key),
                     FINDING(compile, ASSIGNMENT_IN_CONDITION, named_string("key", key)),
                     "'%s' is always true, because '=' assigns; compare with '=='", key));
    compile_mark_blocking(compile, true);
    return PAWL_OK;
}

static struct node_pair case_of(struct bytes element)
{
    struct node_pairs pairs = node_pairs_of(element);
    struct node_pair pair = {0};
    (void)node_pair_next(&pairs, &pair);
    return pair;
}

/* Returns the first case whose condition is always true, or an empty node. */
static struct bytes certain_case(const struct task *task)
{
    struct node_elements cases = node_elements_of(value_member(task->source, "switch"));
    struct bytes element;
    while (node_element_next(&cases, &element))
        if (condition_truth(case_of(element).value, "when") == TRUTH_ALWAYS)
            return element;
    return bytes_of(NULL, 0);
}

static bool is_repeated(const struct task *task, struct bytes element, struct bytes when)
{
    struct node_elements cases = node_elements_of(value_member(task->source, "switch"));
    struct bytes earlier;
    while (node_element_next(&cases, &earlier) && earlier.data != element.data)
        if (bytes_equal(value_member(case_of(earlier).value, "when"), when))
            return true;
    return false;
}

static enum pawl_error cases_check(struct compile *compile, const struct task *task)
{
    const struct bytes certain = certain_case(task);
    struct node_elements cases = node_elements_of(value_member(task->source, "switch"));
    struct bytes element;
    while (node_element_next(&cases, &element)) {
        const struct node_pair pair = case_of(element);
        const struct bytes when = value_member(pair.value, "when");
        struct term cause = {0};
        if (certain.size > 0 && (element.data > certain.data || when.size == 0))
            cause = (struct term){"other-case-always-matches",
                                  "the 'when' of another case is always true"};
        else if (condition_truth(pair.value, "when") == TRUTH_NEVER)
            cause = (struct term){"false-condition", "its 'when' is always false"};
        else if (when.size > 0 && is_repeated(task, element, when))
            cause = (struct term){"repeated-condition", "an earlier case has the same 'when'"};
        TRY(cause.name != NULL ? dead_warn(compile, pair.key, part_case, pair.key, cause)
                               : assignment_check(compile, pair.value, "when"));
    }
    return PAWL_OK;
}

static enum pawl_error catch_check(struct compile *compile, const struct task *task)
{
    const struct bytes clause = value_member(task->source, "catch");
    struct term cause = {0};
    if (task->first == 0)
        cause = (struct term){"empty-try", "its 'try' is empty"};
    else if (condition_truth(clause, "when") == TRUTH_NEVER)
        cause = (struct term){"false-condition", "its 'when' is always false"};
    else if (condition_truth(clause, "exceptWhen") == TRUTH_ALWAYS)
        cause = (struct term){"always-excepted", "its 'exceptWhen' is always true"};
    if (cause.name != NULL)
        return dead_warn(compile, node_key(task->source, "catch"), part_catch, task->name, cause);
    TRY(assignment_check(compile, clause, "when"));
    return assignment_check(compile, clause, "exceptWhen");
}

static enum pawl_error loop_check(struct compile *compile, const struct task *task)
{
    if (is_empty_list(value_member(value_member(task->source, "for"), "in")))
        return dead_warn(compile, task->name, part_body, task->name,
                         (struct term){"empty-list", "its list is empty"});
    if (condition_truth(task->source, "while") == TRUTH_NEVER)
        return dead_warn(compile, task->name, part_body, task->name,
                         (struct term){"false-condition", "its 'while' is always false"});
    return assignment_check(compile, task->source, "while");
}

static enum pawl_error conditions_check(struct compile *compile, const struct task *task)
{
    if (task->extension != NULL)
        return PAWL_OK;
    if (condition_truth(task->source, "if") == TRUTH_NEVER)
        return dead_warn(compile, task->name, part_task, task->name,
                         (struct term){"false-condition", "its 'if' is always false"});
    TRY(assignment_check(compile, task->source, "if"));
    if (is_kind(task, "switch"))
        return cases_check(compile, task);
    if (is_kind(task, "try"))
        return catch_check(compile, task);
    return is_kind(task, "for") ? loop_check(compile, task) : PAWL_OK;
}

/* Durations */

static bool is_constant(const struct duration *duration)
{
    return duration->is_given && duration->text == NULL;
}

static bool is_shorter(const struct duration *limit, uint64_t us)
{
    return is_constant(limit) && limit->us < us;
}

/* Returns the name of a limit of `around` that ends the wait inside it, or NULL. */
static const char *limit_find(const struct task *around, const struct task *wait, uint64_t us)
{
    const struct catch_spec *spec = around->catch_spec;
    if (is_shorter(&around->timeout, us))
        return "timeout";
    if (spec != NULL && spec->retry != NULL && (spec->first == 0 || wait->index < spec->first) &&
        is_shorter(&spec->retry->attempt_limit, us))
        return "limit.attempt.duration";
    return NULL;
}

/* Returns the least time in which the periods of a gather complete it, or 0 if that is unknown. */
static uint64_t gather_us(struct bytes gather)
{
    const struct bytes periods[] = {value_member(gather, "quiet"), value_member(gather, "max")};
    const char *problem;
    int64_t least = INT64_MAX, us, count;
    if (value_integer(value_member(gather, "count"), &count) && count == 1)
        return 0;
    for (size_t i = 0; i < sizeof periods / sizeof periods[0]; i++) {
        if (periods[i].size == 0)
            continue;
        if (!duration_read(periods[i], &us, &problem))
            return 0;
        least = us < least ? us : least;
    }
    return least == INT64_MAX ? 0 : (uint64_t)least + 1; /* they start with the first event */
}

static enum pawl_error wait_check(struct compile *compile, const struct task *task)
{
    if (!task->gathers && (!is_kind(task, "wait") || !is_constant(task->spec)))
        return PAWL_OK;
    const uint64_t us = task->gathers ? gather_us(value_member(task_options(task), "gather"))
                                      : ((const struct duration *)task->spec)->us;
    const char *claim =
        task->gathers ? "times out unless its batch fills up" : "can never complete";
    const char *remedy = task->gathers ? "; shorten 'quiet' or 'max', or raise that limit" : "";
    const struct task *limited = task;
    const char *limit;
    while ((limit = limit_find(limited, task, us)) == NULL) {
        if (limited->index == 0)
            return PAWL_OK;
        limited = compile->tasks[limited->owner];
    }
    const struct reason reason = REASON_ADD(
        compile_finding_arena(compile),
        task->gathers ? REASON(GATHER_TIMEOUT) : REASON(WAIT_EXCEEDS_TIMEOUT),
        named_text("task", task->name),
        named_text("limitedBy", limited->index != 0 ? limited->name : bytes_of(NULL, 0)));
    TRY(limited->index == 0
            ? compile_warn(compile, task->name, reason,
                           "'%.*s' %s: it waits longer than the workflow's timeout%s",
                           TEXT_OF(task->name), claim, remedy)
            : compile_warn(compile, task->name, reason,
                           "'%.*s' %s: it waits longer than the %s of '%.*s'%s",
                           TEXT_OF(task->name), claim, limit, TEXT_OF(limited->name), remedy));
    compile_mark_blocking(compile, task->gathers);
    return PAWL_OK;
}

/* Control flow */

/* How a list can finish without an error. */
enum { CAN_RETURN = 1, CAN_END = 2 };

struct flow_check {
    struct compile *compile;
    bool has_predecessor[DEFINITION_TASKS_MAX], is_live[DEFINITION_TASKS_MAX];
    uint8_t outcomes[DEFINITION_TASKS_MAX]; /* of the list that starts with this task */
    uint32_t blocker[DEFINITION_TASKS_MAX]; /* a task that would lead here if it continued */
    uint32_t pending[DEFINITION_TASKS_MAX]; /* a stack that the nested lists share */
    uint32_t pending_count;
};

static bool is_list_of(const struct flow_check *check, uint32_t first, const struct task *owner)
{
    return check->compile->tasks[first]->owner == owner->index && !check->has_predecessor[first];
}

static bool list_returns(const struct flow_check *check, uint32_t first)
{
    return first == 0 || (check->outcomes[first] & CAN_RETURN) != 0;
}

static bool fork_returns(const struct flow_check *check, const struct task *task)
{
    bool is_any = task->last == task->index, is_all = true;
    for (uint32_t i = task->index + 1; i <= task->last; i++)
        if (is_list_of(check, i, task)) {
            is_any |=
                check->outcomes[i] != 0 && !branch_is_background(task, check->compile->tasks[i]);
            is_all &= check->outcomes[i] != 0;
        }
    return value_map_is_true(value_member(task->source, "fork"), BYTES_LITERAL("compete")) ? is_any
                                                                                           : is_all;
}

/* A case that cannot match counts as possible, because it has its own warning. */
static bool way_is_possible(const struct flow_check *check, const struct task *task,
                            const struct way_on *way)
{
    if (way->is_skipped)
        return task->extension != NULL || condition_truth(task->source, "if") != TRUTH_ALWAYS;
    if (is_kind(task, "switch"))
        return way->flow != &task->flow || certain_case(task).size == 0;
    if (is_kind(task, "do"))
        return list_returns(check, task->first);
    if (is_kind(task, "fork"))
        return fork_returns(check, task);
    if (is_kind(task, "listen"))
        return condition_truth(value_member(value_member(task->source, "listen"), "to"), "until") !=
               TRUTH_NEVER;
    if (is_kind(task, "try")) {
        const struct catch_spec *spec = task->catch_spec;
        const bool can_catch = spec->has_do || spec->retry == NULL;
        return (way->flow == &task->flow && list_returns(check, task->first)) ||
               (way->flow == task_flow_caught(task) && can_catch &&
                list_returns(check, spec->first));
    }
    return true;
}

static void task_reach(struct flow_check *check, uint32_t index)
{
    if (!check->is_live[index])
        check->pending[check->pending_count++] = index;
    check->is_live[index] = true;
}

static uint8_t ways_follow(struct flow_check *check, const struct task *task)
{
    uint8_t outcomes = 0;
    struct way_on way;
    for (uint32_t i = 0; task_way(task, i, &way); i++) {
        const uint32_t target = way.flow->kind == FLOW_TASK       ? way.flow->task
                                : way.flow->kind == FLOW_CONTINUE ? task->next
                                                                  : 0;
        if (!way_is_possible(check, task, &way))
            check->blocker[target] = task->index;
        else if (target != 0)
            task_reach(check, target);
        else
            outcomes |= way.flow->kind == FLOW_END ? CAN_END : CAN_RETURN;
    }
    return outcomes;
}

static void list_follow(struct flow_check *check, uint32_t first)
{
    const uint32_t base = check->pending_count;
    task_reach(check, first);
    while (check->pending_count > base) {
        const struct task *task = check->compile->tasks[check->pending[--check->pending_count]];
        for (uint32_t i = task->index + 1; i <= task->last; i++)
            if (is_list_of(check, i, task)) {
                list_follow(check, i);
                check->outcomes[first] |= check->outcomes[i] & CAN_END;
            }
        check->outcomes[first] |= ways_follow(check, task);
    }
}

bool task_can_continue(struct compile *compile, const struct task *task)
{
    struct flow_check check = {.compile = compile};
    for (uint32_t i = task->index + 1; i <= task->last; i++) {
        if (compile->tasks[i]->extension != NULL)
            return true; /* an extension can skip the task that it surrounds */
        check.has_predecessor[compile->tasks[i]->next] = true;
    }
    for (uint32_t i = task->index + 1; i <= task->last; i++)
        if (is_list_of(&check, i, task))
            list_follow(&check, i);

    return way_is_possible(&check, task, &(struct way_on){.flow = &task->flow});
}

static bool is_designed(struct bytes map)
{
    return value_member(value_member(map, "metadata"), "designer").size > 0;
}

/* The designer closes a request, an item, a round and a group with a `set`, even if every path
 * takes an exit. A block or an exit that follows a block gets the warning `unreachable-block`. */
static bool is_matter_of_blocks(const struct compile *compile, const struct task *task,
                                const struct task *blocker)
{
    if (!is_designed(value_member(compile->document, "document")))
        return false;

    const enum designer_part part = designer_name_part(task->name);
    const bool closes = part == DESIGNER_EXIT || part == DESIGNER_WON || part == DESIGNER_RESULT;
    if (closes && is_kind(task, "set"))
        return true;

    return is_designed(blocker->source) &&
           (is_designed(task->source) || part == DESIGNER_STAGE || is_kind(task, "raise"));
}

static enum pawl_error blocked_find(struct compile *compile)
{
    struct flow_check check = {.compile = compile};
    for (uint32_t i = 1; i < compile->task_count; i++) {
        if (compile->tasks[i]->extension != NULL)
            return PAWL_OK; /* an extension can skip the task that it surrounds */
        check.has_predecessor[compile->tasks[i]->next] = true;
    }
    if (compile->tasks[0]->first != 0)
        list_follow(&check, compile->tasks[0]->first);
    for (uint32_t i = 1; i < compile->task_count; i++) {
        if (check.is_live[i] || check.blocker[i] == 0 ||
            is_matter_of_blocks(compile, compile->tasks[i], compile->tasks[check.blocker[i]]))
            continue;
        const struct bytes name = compile->tasks[i]->name;
        TRY(compile_warn(compile, name,
                         FINDING(compile, BLOCKED_TASK, named_text("task", name),
                                 named_text("blocker", compile->tasks[check.blocker[i]]->name)),
                         "'%.*s' can never run: '%.*s' never continues to it", TEXT_OF(name),
                         TEXT_OF(compile->tasks[check.blocker[i]]->name)));
    }
    return PAWL_OK;
}

/* Functions */

/* Searches the document, because a compensation can call a function too. */
static bool has_call(struct bytes node, struct bytes name)
{
    struct node_elements elements = node_elements_of(node);
    struct node_pairs pairs = node_pairs_of(node);
    struct node_pair pair;
    struct bytes element;
    while (node_element_next(&elements, &element))
        if (has_call(element, name))
            return true;
    while (node_pair_next(&pairs, &pair))
        if (has_call(pair.value, name))
            return true;
    return bytes_equal(value_map_string(node, BYTES_LITERAL("call")), name);
}

static enum pawl_error functions_check(struct compile *compile)
{
    struct node_pairs pairs = node_pairs_of(compile->functions);
    struct node_pair pair;
    while (node_pair_next(&pairs, &pair))
        if (!has_call(compile->document, pair.key))
            TRY(dead_warn(compile, pair.key, part_function, pair.key,
                          (struct term){"never-called", "nothing calls it"}));
    return PAWL_OK;
}

enum pawl_error dead_code_find(struct compile *compile)
{
    for (uint32_t i = 1; i < compile->task_count; i++) {
        TRY(conditions_check(compile, compile->tasks[i]));
        TRY(wait_check(compile, compile->tasks[i]));
    }
    TRY(blocked_find(compile));
    return functions_check(compile);
}
