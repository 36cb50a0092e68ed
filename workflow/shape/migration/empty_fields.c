/* missing.c rejects a migration if a task can only read null. It accepts a field that a "Send back"
 * could still fill, and does not see a column of a list that is sent as a whole. This file
 * therefore compares the run's record with the fields in the designer's settings.
 *
 * For example, the start form gains a cost centre, which the requester can also correct. A request
 * that is approved without a return would send null.
 */
#include "workflow/shape/migration/empty_fields.h"

#include "workflow/definition/read/blocks.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/repair/consequences.h"
#include "workflow/run/state/fault.h"
#include "workflow/run/state/value.h"

enum { LIST_DEPTH_MAX = 8 };

struct record_check {
    struct decide *decide;
    struct run *run;
    uint32_t ahead;
    struct bytes record;
    struct bytes path[LIST_DEPTH_MAX]; /* the keys of the lists around a field, and its own */
};

static bool is_required(struct bytes field)
{
    return field.size > 0 && !value_map_is_true(field, BYTES_LITERAL("optional")) &&
           value_member(field, "askIf").size == 0 && value_member(field, "formula").size == 0 &&
           value_member(field, "table").size == 0;
}

/* Returns whether the record, or any row on the path, has no value at the path's end. */
static bool is_empty_at(struct bytes record, const struct bytes *path, size_t list_count)
{
    const struct bytes value = value_map_part(record, path[0]);
    const enum value_kind kind = value.size > 0 ? value_kind_of(value) : VALUE_NULL;
    struct node_elements rows = design_list(value);
    if (list_count == 0)
        return kind == VALUE_NULL || (kind == VALUE_ARRAY && rows.left == 0);

    for (struct bytes row; node_element_next(&rows, &row);)
        if (is_empty_at(row, path + 1, list_count - 1))
            return true;
    return false;
}

static bool block_fills(const struct task *block, struct bytes key)
{
    const struct bytes settings = block_settings(block);
    struct node_elements asked = design_list(value_member(settings, "fields"));
    for (struct bytes each, text; node_element_next(&asked, &each);)
        if (value_string(each, &text) && bytes_equal(text, key))
            return true;

    struct node_elements branches = block_branches(block);
    for (struct bytes branch; node_element_next(&branches, &branch);)
        if (value_map_part(value_member(branch, "results"), key).size > 0)
            return true;

    return value_map_part(value_member(settings, "results"), key).size > 0 ||
           value_map_part(value_member(settings, "values"), key).size > 0;
}

static bool is_filled_ahead(const struct record_check *check, struct bytes key)
{
    const struct definition *to = check->run->definition;
    for (uint32_t i = 1; i < to->task_count; i++)
        if (to->tasks[i]->last >= check->ahead && block_fills(to->tasks[i], key))
            return true;
    return false;
}

static void field_report(const struct record_check *check, struct bytes field, size_t depth)
{
    const bool is_later = value_map_is_true(field, BYTES_LITERAL("later"));
    if (!is_empty_at(check->record, check->path, depth) ||
        (is_later && is_filled_ahead(check, check->path[depth])))
        return;

    const struct bytes title = utf8_cut(value_map_string(field, BYTES_LITERAL("label")), 120);
    const struct consequence missing = {
        .kind = CONSEQUENCE_VALUE_MISSING,
        .title = title,
        .message =
            wf_text(check->decide, "'%.*s' is required, but people and services get it empty",
                    TEXT_OF(title))};
    wf_consequence_add(check->decide, check->run, missing);
}

static enum pawl_error fields_report(struct record_check *check, struct bytes old_fields,
                                     struct bytes fields, size_t depth)
{
    struct node_elements all = design_list(fields);
    for (struct bytes field; depth < LIST_DEPTH_MAX && node_element_next(&all, &field);) {
        const struct bytes old = design_field_find(old_fields, value_member(field, "key"));
        check->path[depth] = value_map_string(field, BYTES_LITERAL("key"));
        if (is_required(field) && !is_required(old))
            field_report(check, field, depth);
        TRY(fields_report(check, value_member(old, "columns"), value_member(field, "columns"),
                          depth + 1));
    }
    return PAWL_OK;
}

enum pawl_error empty_fields_report(struct decide *decide, struct run *run,
                                    const struct definition *from, uint32_t ahead)
{
    const struct bytes old_fields = design_fields(from), fields = design_fields(run->definition);
    if (fields.size == 0 || bytes_equal(old_fields, fields) || run->row.context == 0)
        return PAWL_OK;

    struct bytes variables;
    TRY(wf_value_get(decide, run, run->row.context, &variables));
    struct record_check check = {
        .decide = decide, .run = run, .ahead = ahead, .record = value_member(variables, "request")};
    return check.record.size > 0 ? fields_report(&check, old_fields, fields, 0) : PAWL_OK;
}
