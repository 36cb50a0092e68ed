#include "workflow/shape/behaviour/absences.h"

#include "proto/reasons/reasons.h"
#include "workflow/definition/clauses/schedule.h"
#include "workflow/expression/syntax/walk.h"
#include "workflow/tasks/kinds.h"
#include "workflow/tasks/specs.h"

/* ---- fields ---- */

/* Returns whether another condition, anywhere, looks at the field. */
static bool is_tested(const struct review *review, const struct logged_read *read,
                      struct bytes field, bool only_for_presence)
{
    for (const struct logged_read *other = review->reads; other != NULL; other = other->next)
        if (other->is_condition && other->read.site != read->read.site &&
            (bytes_equal(other->name, field) || bytes_equal(other->read.field, field)) &&
            (!only_for_presence || other->read.use != READ_FOR_VALUE || other->task == read->task))
            return true;
    return false;
}

/* Inference does not know that two conditions agree, nor the order of a shared fork's exports. */
static bool is_always_reached(const struct review *review, const struct task *task)
{
    for (; task->index != 0; task = review->compile->tasks[task->owner])
        if (task->condition != NULL || task->catch_spec != NULL || task->shares_context)
            return false;
    return true;
}

static bool is_exported_in_shared_fork(const struct review *review, const struct task *task)
{
    while (task->index != 0 && !task->shares_context)
        task = review->compile->tasks[task->owner];
    return task->index != 0;
}

static bool lacks_form(const struct review *review, const struct logged_read *read)
{
    const struct task *origin = review_origin(review, read->read.value);
    return read->read.presence == PRESENCE_PARTIAL && origin->is_human && !read->is_export &&
           !read->is_condition && review_has_effect(review, read->task->index, read->task->index) &&
           !task_is_mail(read->task) && is_always_reached(review, read->task) &&
           !is_exported_in_shared_fork(review, origin) &&
           !is_tested(review, read, read->read.field, false);
}

static bool is_smaller_operand(const struct node *node, void *read)
{
    if (node->kind != NODE_OPERATE)
        return false;
    if (node->operation == OPERATE_LESS || node->operation == OPERATE_LESS_EQUAL)
        return read_is_node(read, node->child[1]);
    return (node->operation == OPERATE_GREATER || node->operation == OPERATE_GREATER_EQUAL) &&
           read_is_node(read, node->child[0]);
}

static bool passes_as_null(const struct review *review, const struct logged_read *read)
{
    struct logged_read operand = *read;
    /* Only a schema makes a number optional. Another null may be from a path that no run takes. */
    const bool is_optional =
        read->read.value->kinds == (KIND_NUMBER | KIND_NULL) && read->read.value->schema.size > 0;
    if (!read->is_condition || !is_optional || is_tested(review, read, read->name, true))
        return false;

    /* unfilled.c follows the fields of a choice. */
    if (read->task->kind == &task_switch && review->has_blocks &&
        review->blocks[read->task->owner].size > 0)
        return false;

    for (size_t i = 0; i < review->compile->site_count; i++)
        if (review->compile->sites[i].task == read->task &&
            expression_has_node(review->compile->sites[i].expression, is_smaller_operand, &operand))
            return true;
    return false;
}

static enum pawl_error reads_check(const struct review *review, const struct task *task)
{
    for (const struct logged_read *read = review->reads; read != NULL; read = read->next) {
        if (read->task != task || read->read.use != READ_FOR_VALUE)
            continue;
        const bool is_unanswered = lacks_form(review, read);
        if (!is_unanswered && !passes_as_null(review, read))
            continue;

        const struct reason reason =
            FINDING(review->compile, POSSIBLY_MISSING, named_text("task", task->name),
                    named_string("field", read->read.path));
        if (!is_unanswered)
            return REVIEW_WARN(review, task->name, reason,
                               "'%s' can be null, which is less than any number; make it required, "
                               "or also test that it is not null",
                               read->read.path);
        return REVIEW_WARN(review, task->name, reason,
                           "'%s' is null in a run that has not passed '%.*s'; keep the current "
                           "value in one place, or add a default with '//'",
                           read->read.path, TEXT_OF(review_origin(review, read->read.value)->name));
    }
    return PAWL_OK;
}

/* ---- the starter ---- */

static bool is_starter(const struct node *node)
{
    return node->kind == NODE_INDEX && node->child[1]->kind == NODE_SLOT &&
           node->child[1]->slot == SLOT_WORKFLOW && node->child[0]->kind == NODE_CONSTANT &&
           node->child[0]->constant.kind == DATUM_STRING &&
           bytes_equal(datum_bytes(node->child[0]->constant), BYTES_LITERAL("startedBy"));
}

/* Returns whether the starter is an element of the list. The parser limits the depth. */
static bool lists_starter(const struct node *node)
{
    const bool is_list = node->kind == NODE_ARRAY || node->kind == NODE_COMMA;
    for (uint32_t i = 0; is_list && i < node->count; i++)
        if (lists_starter(node->child[i]))
            return true;
    return is_starter(node);
}

static bool names_starter(const struct template *names)
{
    if (names == NULL)
        return false;

    for (size_t i = 0; names->kind == TEMPLATE_ARRAY && i < names->count; i++)
        if (names_starter(&names->parts[i]))
            return true;
    return names->kind == TEMPLATE_EXPRESSION && lists_starter(names->expression->root);
}

static enum pawl_error starter_check(const struct review *review, const struct task *task,
                                     const char *key)
{
    if (!names_starter(task_argument(task, key)))
        return PAWL_OK;

    return REVIEW_WARN(
        review, node_key(value_member(task->source, "with"), key),
        FINDING(review->compile, NO_STARTER, named_text("task", task->name),
                named_string("key", key)),
        "'%.*s' fails in every scheduled run, because such a run has no starter "
        "unless a user has triggered it; write %s: '${ [$workflow.startedBy | values] }'",
        TEXT_OF(task->name), key);
}

static enum pawl_error exclusion_check(const struct review *review, const struct task *task)
{
    if (!names_starter(task_argument(task, "users")) ||
        !names_starter(task_argument(task, "except")))
        return PAWL_OK;

    return REVIEW_WARN(review, node_key(value_member(task->source, "with"), "except"),
                       FINDING(review->compile, EXCLUDED_STARTER, named_text("task", task->name)),
                       "'%.*s' is for the starter, who may not answer it; remove the starter from "
                       "'users' or from 'except'",
                       TEXT_OF(task->name));
}

/* ---- the input of a scheduled run ---- */

enum pawl_error scheduled_input_check(const struct review *review)
{
    struct compile *compile = review->compile;
    const struct schedule *schedule = compile->definition->schedule;
    if (schedule == NULL || schedule->kind == SCHEDULE_ON)
        return PAWL_OK;

    const struct bytes required = value_member(compile->tasks[0]->input_schema, "required");
    struct bytes element, name;
    for (struct node_elements at = node_elements_of(required); node_element_next(&at, &element);)
        if (value_string(element, &name) && value_map_part(schedule->input, name).size == 0)
            return REVIEW_WARN(review, node_key(compile->document, "schedule"),
                               FINDING(compile, MISSING_SCHEDULED_INPUT, named_text("field", name)),
                               "every scheduled run fails, because its input has no '%.*s'; add it "
                               "to metadata.pawl.schedule.input, or make it optional",
                               TEXT_OF(name));
    return PAWL_OK;
}

/* ---- SQL columns ---- */

static bool mentions(struct bytes text, const char *word)
{
    const size_t size = strlen(word);
    for (size_t at = 0, matched = 0; at < text.size; at++) {
        const uint8_t c = text.data[at];
        const int lower = c >= 'A' && c <= 'Z' ? c | 0x20 : c;
        matched = lower == word[matched] ? matched + 1 : lower == word[0];
        if (matched == size)
            return true;
    }
    return false;
}

static enum pawl_error row_check(const struct review *review, const struct task *task,
                                 struct bytes row)
{
    const struct bytes statements = value_member(value_member(task->source, "with"), "statements");
    const bool converts =
        mentions(statements, "::") || mentions(statements, "cast(") ||
        mentions(value_member(value_member(task->source, "output"), "as"), "tonumber");
    struct node_pair column;
    for (struct node_pairs at = node_pairs_of(value_member(row, "properties"));
         node_pair_next(&at, &column);) {
        const struct bytes types = value_member(column.value, "type");
        const struct bytes type = value_map_string(column.value, BYTES_LITERAL("type"));
        const struct reason_value name = named_text("column", column.key);
        if (type.size > 0 && !names_contain(value_member(row, "required"), column.key) &&
            !value_map_is_true(column.value, BYTES_LITERAL("nullable")))
            TRY(REVIEW_WARN(
                review, column.key_node,
                FINDING(review->compile, NULLABLE_COLUMN, named_text("task", task->name), name),
                "the optional column '%.*s' fails on NULL; write \"type: [%.*s, 'null']\", or make "
                "it required",
                TEXT_OF(column.key), TEXT_OF(type)));

        const bool is_number = bytes_equal(type, BYTES_LITERAL("number")) ||
                               (names_contain(types, BYTES_LITERAL("number")) &&
                                !names_contain(types, BYTES_LITERAL("string")));
        if (is_number && !converts)
            TRY(REVIEW_WARN(
                review, column.key_node,
                FINDING(review->compile, NUMERIC_COLUMN, named_text("task", task->name), name),
                "'%.*s' fails if it is a decimal column, which arrives as a string; declare a "
                "string and use 'tonumber', or cast the column in the statement",
                TEXT_OF(column.key)));
    }
    return PAWL_OK;
}

/* A row is an element of the member `rows`. The document limits the depth. */
static enum pawl_error rows_check(const struct review *review, const struct task *task,
                                  struct bytes schema)
{
    struct node_pair pair;
    struct bytes element;
    for (struct node_pairs at = node_pairs_of(schema); node_pair_next(&at, &pair);)
        TRY(bytes_equal(pair.key, BYTES_LITERAL("rows"))
                ? row_check(review, task, value_member(pair.value, "items"))
                : rows_check(review, task, pair.value));
    for (struct node_elements at = node_elements_of(schema); node_element_next(&at, &element);)
        TRY(rows_check(review, task, element));
    return PAWL_OK;
}

static enum pawl_error columns_check(const struct review *review, const struct task *task)
{
    const struct bytes as =
        value_map_string(value_member(task->source, "output"), BYTES_LITERAL("as"));
    if (value_member(value_member(task->source, "with"), "statements").size == 0)
        return PAWL_OK;

    const bool gives_rows = as.size >= 5 && memcmp(as.data + as.size - 5, ".rows", 5) == 0;
    return gives_rows ? row_check(review, task, value_member(task->output_schema, "items"))
                      : rows_check(review, task, task->output_schema);
}

enum pawl_error absences_check(const struct review *review, const struct task *task)
{
    const struct schedule *schedule = review->compile->definition->schedule;
    if (task->is_human && schedule != NULL && schedule->kind != SCHEDULE_ON) {
        TRY(starter_check(review, task, "users"));
        TRY(starter_check(review, task, "except"));
    }
    if (task->is_human)
        TRY(exclusion_check(review, task));
    if (bytes_have_prefix(task->call_type, BYTES_LITERAL("sql.")))
        TRY(columns_check(review, task));
    return reads_check(review, task);
}
