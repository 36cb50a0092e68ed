#include "workflow/shape/behaviour/records.h"

#include <assert.h>

#include "proto/reasons/reasons.h"
#include "workflow/shape/behaviour/support/route.h"

static bool is_loop_block(const struct review *review, const struct task *task)
{
    assert(review->has_blocks);

    return task->is_batch && value_member_string(review->blocks[task->index], "list").size > 0;
}

const struct task *record_owner(const struct review *review, const struct task *task)
{
    do
        task = review->compile->tasks[task->owner];
    while (task->index != 0 && !is_loop_block(review, task));
    return task;
}

/* The document limits the depth. */
struct record record_of(const struct review *review, const struct task *owner)
{
    if (owner->index == 0)
        return (struct record){BYTES_LITERAL("request"), owner, review->fields};

    const struct bytes block = review->blocks[owner->index];
    const struct record outer = record_of(review, record_owner(review, owner));
    const struct bytes list = record_field(&outer, value_member_string(block, "list"));
    return (struct record){value_member_string(block, "id"), owner, value_member(list, "columns")};
}

struct bytes record_field(const struct record *record, struct bytes key)
{
    struct bytes field;
    for (struct node_elements at = node_elements_of(record->fields);
         node_element_next(&at, &field);)
        if (bytes_equal(value_member_string(field, "key"), key))
            return field;
    return bytes_of(NULL, 0);
}

bool record_field_is_computed(struct bytes field)
{
    return value_member(field, "formula").size > 0 || value_member(field, "table").size > 0;
}

bool record_field_is_optional(struct bytes field)
{
    return value_map_is_true(field, BYTES_LITERAL("optional")) ||
           value_member(field, "askIf").size > 0;
}

static bool is_key_character(uint8_t c)
{
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_';
}

static bool formula_names(struct bytes formula, struct bytes key)
{
    bool is_quoted = false;
    for (size_t start = 0, end = 0; start < formula.size; start = ++end) {
        while (end < formula.size && is_key_character(formula.data[end]))
            end++;

        const int next = end < formula.size ? formula.data[end] : ' ';
        const bool is_column = start > 0 && formula.data[start - 1] == '.';
        const bool is_field = !is_quoted && !is_column && next != '(';
        if (is_field && bytes_equal(bytes_of(formula.data + start, end - start), key))
            return true;
        is_quoted ^= next == '"';
    }
    return false;
}

bool record_field_has_input(struct bytes field, struct bytes key)
{
    return names_contain(value_member(value_member(field, "table"), "inputs"), key) ||
           formula_names(value_member_string(field, "formula"), key);
}

/* ---- the results of items ---- */

static bool edits_field(const struct review *review, const struct task *task, struct bytes key)
{
    /* The correction after "Send back" is no block. It starts a round, which can loop again. */
    if (!task->is_human ||
        !bytes_equal(value_member_string(review_block(review, task), "id"), task->name))
        return false;

    const struct bytes schema = value_map_part(value_member(task_form_of(task), "properties"), key);
    return schema.size > 0 && !value_map_is_true(schema, BYTES_LITERAL("readOnly"));
}

enum pawl_error item_results_check(const struct review *review, const struct task *loop)
{
    if (!is_loop_block(review, loop))
        return PAWL_OK;

    struct route route = {.review = review};
    route_leave(&route, loop, &loop->flow);

    const struct bytes list = value_member_string(review->blocks[loop->index], "list");
    const struct task *owner = record_owner(review, loop);
    for (uint32_t i = loop->last + 1; i <= owner->last; i++) {
        const struct task *task = review->compile->tasks[i];
        if (!route.is_reached[i] || !edits_field(review, task, list) ||
            record_owner(review, task) != owner)
            continue;

        char path[ACCESS_PATH_BYTES] = "$context";
        access_path_add_field(path, record_of(review, owner).name);
        access_path_add_field(path, list);
        TRY(REVIEW_WARN(review, task->name,
                        FINDING(review->compile, DISCARDED_ITEM_RESULTS,
                                named_text("task", task->name), named_string("field", path),
                                named_text("loop", loop->name)),
                        "'%.*s' replaces '%s', which discards the results of the items of '%.*s'; "
                        "edit the list before the loop, or only show it",
                        TEXT_OF(task->name), path, TEXT_OF(loop->name)));
    }
    return PAWL_OK;
}
