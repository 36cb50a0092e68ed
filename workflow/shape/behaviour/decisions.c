#include "workflow/shape/behaviour/decisions.h"

#include "proto/reasons/reasons.h"
#include "workflow/expression/syntax/walk.h"
#include "workflow/run/forms/task_form.h"
#include "workflow/tasks/kinds.h"
#include "workflow/tasks/specs.h"

/* A field that a task has made. An empty name stands for any of its values. */
struct datum_source {
    const struct task *task;
    struct bytes name;
};

/* Shapes share their parts, so a search is charged like the inference itself. */
static bool shape_holds(const struct review *review, const struct shape *shape,
                        struct datum_source source)
{
    if (shape == NULL || shape->depth == 0 || !shapes_charge(review->flow->shapes, 1))
        return false;

    for (uint32_t i = 0; i < shape->field_count; i++) {
        const struct shape_field *field = &shape->fields[i];
        if ((source.name.size == 0 || bytes_equal(field->name, source.name)) &&
            task_contains(source.task, review_origin(review, field->shape)->index))
            return true;
        if (shape_holds(review, field->shape, source))
            return true;
    }
    return shape->element != shape && shape_holds(review, shape->element, source);
}

static bool is_name(const struct node *node, void *name)
{
    return node->kind == NODE_CONSTANT && node->constant.kind == DATUM_STRING &&
           bytes_equal(datum_bytes(node->constant), *(const struct bytes *)name);
}

static bool hides_reads(const struct node *node, void *unused)
{
    (void)unused;
    return node->kind == NODE_CALL || node->kind == NODE_REDUCE || node->kind == NODE_FOREACH ||
           node->kind == NODE_GETPATH || node->kind == NODE_LIMIT || node->kind == NODE_LAST;
}

static bool may_be_read_unseen(const struct review *review, struct bytes name)
{
    for (size_t i = 0; i < review->compile->site_count; i++) {
        const struct expression *expression = review->compile->sites[i].expression;
        if (expression_has_node(expression, is_name, &name) &&
            expression_has_node(expression, hides_reads, NULL))
            return true;
    }
    return false;
}

/* Returns whether a step, a child or an event can receive the field without naming it. */
static bool is_passed_on(const struct review *review, struct datum_source source)
{
    for (uint32_t i = 1; i < review->compile->task_count; i++) {
        const struct task *task = review->compile->tasks[i];
        const struct task_shapes *shapes = &review->flow->tasks[i];
        const bool has_no_arguments =
            task->kind == &task_subflow ||
            (task->kind->effect == KIND_ACTS && task->call_type.size == 0);
        if (task->is_human)
            continue;
        if (shape_holds(review, has_no_arguments ? shapes->input : shapes->arguments, source))
            return true;
    }
    return false;
}

static bool always_follows(const struct review *review, const struct task *task,
                           const struct task *later)
{
    while (task->next != 0 && task->flow.kind == FLOW_CONTINUE && task != later)
        task = review->compile->tasks[task->next];
    return task == later && later->condition == NULL;
}

static bool is_read_of(const struct review *review, const struct logged_read *read,
                       struct datum_source source)
{
    const struct task *origin = review_origin(review, read->read.value), *task = source.task;
    if (!bytes_equal(read->name, source.name))
        return false;
    if (origin == task || read->read.value->origin == 0 || read->read.value->is_step_result)
        return true;

    /* The value can be a union of the task's and a later one's, as after an escalation. */
    const bool replaces = origin->is_human && always_follows(review, task, origin);
    return origin->index > task->index && !replaces && !shape_holds(review, read->context, source);
}

struct bytes decision_field(const struct task *human)
{
    return wf_task_answer_field(task_form_of(human)).key;
}

bool read_tests_answer(const struct review *review, const struct logged_read *read,
                       const struct task *human, struct bytes field)
{
    const struct datum_source answer = {human, field};
    return read->is_condition && answer.name.size > 0 && is_read_of(review, read, answer);
}

static bool only_computes(const struct review *review, uint32_t first, uint32_t last)
{
    for (uint32_t i = first; i <= last; i++) {
        const struct task *task = review->compile->tasks[i];
        if ((task->kind != &task_do && task->kind != &task_set) || task->export_as != NULL ||
            task->flow.kind == FLOW_END || task->flow.kind == FLOW_TASK)
            return false;
    }
    return true;
}

static bool is_result_used(const struct review *review, const struct task *task)
{
    for (const struct logged_read *read = review->reads; read != NULL; read = read->next)
        if (task_contains(task, review_origin(review, read->read.value)->index))
            return true;
    return is_passed_on(review, (struct datum_source){.task = task});
}

/* Returns whether the same steps follow, with the same data, whether the task runs or not. */
static bool changes_nothing(const struct review *review, const struct task *task)
{
    if (!only_computes(review, task->index, task->last) || is_result_used(review, task))
        return false;
    for (uint32_t i = task->next; task->flow.kind == FLOW_EXIT && i != 0;
         i = review->compile->tasks[i]->next)
        if (!only_computes(review, i, review->compile->tasks[i]->last))
            return false;
    return true;
}

static bool has_consequence(const struct review *review, struct datum_source answer)
{
    for (const struct logged_read *read = review->reads; read != NULL; read = read->next) {
        if (!is_read_of(review, read, answer))
            continue;
        const bool is_copy =
            read->is_export && read->read.use == READ_FOR_VALUE &&
            shape_holds(review, review->flow->tasks[read->task->index].exported, answer);
        if (read->is_condition ? !changes_nothing(review, read->task) : !is_copy)
            return true;
    }
    return is_passed_on(review, answer) || may_be_read_unseen(review, answer.name);
}

/* Returns the first step after the task that is not in another branch of a fork, or NULL. */
static const struct task *later_step(const struct review *review, const struct task *task)
{
    struct task *const *tasks = review->compile->tasks;
    for (; task->index != 0; task = tasks[task->owner])
        for (uint32_t i = task->next; i != 0; i = tasks[i]->next)
            for (uint32_t k = i; k <= tasks[i]->last; k++)
                if (review_has_effect(review, k, k))
                    return tasks[k];
    return NULL;
}

static bool is_field_used(const struct review *review, struct datum_source field)
{
    for (const struct logged_read *read = review->reads; read != NULL; read = read->next)
        if (is_read_of(review, read, field) || shape_holds(review, read->read.value, field) ||
            (review_origin(review, read->read.value) == field.task &&
             bytes_equal(read->name, BYTES_LITERAL("value"))))
            return true;
    return is_passed_on(review, field) || may_be_read_unseen(review, field.name);
}

/* A field with a default is one that a person corrects. Others may only be for the history. */
static enum pawl_error corrections_check(const struct review *review, const struct task *human)
{
    const struct bytes with = value_member(human->source, "with");
    const struct bytes fields = value_member(value_member(with, "form"), "properties");
    struct node_pair given;
    for (struct node_pairs at = node_pairs_of(value_member(with, "defaults"));
         node_pair_next(&at, &given);) {
        const struct datum_source field = {human, given.key};
        if (value_map_is_true(value_map_part(fields, given.key), BYTES_LITERAL("readOnly")) ||
            is_field_used(review, field) ||
            shape_holds(review, review->flow->tasks[0].output, field))
            continue;
        return REVIEW_WARN(review, given.key_node,
                           FINDING(review->compile, UNREAD_FORM, named_text("task", human->name),
                                   named_text("field", given.key)),
                           "a change to '%.*s' in '%.*s' is lost, because no task reads it; export "
                           "it and read it from $context, or mark the field 'readOnly'",
                           TEXT_OF(given.key), TEXT_OF(human->name));
    }
    return PAWL_OK;
}

enum pawl_error decision_check(const struct review *review, const struct task *human)
{
    const struct datum_source answer = {human, decision_field(human)};
    const struct task *step = later_step(review, human);
    TRY(corrections_check(review, human));
    if (answer.name.size == 0 || step == NULL || has_consequence(review, answer))
        return PAWL_OK;

    return REVIEW_WARN(review, human->name,
                       FINDING(review->compile, IGNORED_DECISION, named_text("task", human->name),
                               named_text("step", step->name)),
                       "'%.*s' runs after every answer to '%.*s', even a rejection; make it depend "
                       "on the field '%.*s'",
                       TEXT_OF(step->name), TEXT_OF(human->name), TEXT_OF(answer.name));
}
