/* `onMigrate` computes the values in every $context again. It cannot reach the items that a running
 * For each has finished, which the loop holds until it ends, and a version may not have it at all.
 * In both cases, this file compares the formulas in the designer's settings of the two versions.
 *
 * For example, each item asks for its nights, and `nights * 300` becomes `nights * 30` after the
 * first item. That item keeps the higher cost, which the total will include.
 */
#include "workflow/run/repair/outdated_values.h"

#include "workflow/definition/read/blocks.h"
#include "workflow/definition/read/node.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/repair/consequences.h"
#include "workflow/run/repair/migrate_data.h"
#include "workflow/run/state/fault.h"

/* The fields of one record in both versions. */
struct record_fields {
    struct bytes old, fresh;
};

static bool has_other(struct bytes field, struct bytes old, const char *setting)
{
    const struct bytes before = value_member(old, setting), after = value_member(field, setting);
    return after.size > 0 && (before.size == 0 || !value_equal(before, after));
}

static enum pawl_error fields_report(struct decide *decide, struct run *run,
                                     struct record_fields fields, const char *words)
{
    struct node_elements at = design_list(fields.fresh);
    for (struct bytes field; node_element_next(&at, &field);) {
        const struct bytes old = design_field_find(fields.old, value_member(field, "key"));
        const struct record_fields columns = {value_member(old, "columns"),
                                              value_member(field, "columns")};
        TRY(fields_report(decide, run, columns, words));
        if (!has_other(field, old, "formula") && !has_other(field, old, "table"))
            continue;

        const struct bytes title = utf8_cut(value_map_string(field, BYTES_LITERAL("label")), 120);
        const struct consequence outdated = {
            .kind = CONSEQUENCE_VALUE_OUTDATED,
            .title = title,
            .message = wf_text(decide, "'%.*s' is not computed again%s", TEXT_OF(title), words)};
        wf_consequence_add(decide, run, outdated);
    }
    return PAWL_OK;
}

/* A lane takes a further item, or becomes idle, only after it has finished one. */
bool wf_loop_has_finished_item(const struct token *token, uint32_t depth, const struct task *loop)
{
    const uint32_t lanes = loop->concurrency > 0 ? loop->concurrency : 1;
    return token->frames[depth].round >= lanes ||
           (depth + 1 == token->frame_count && branch_place(&token->row) == BRANCH_JOINED);
}

static enum pawl_error loops_report(struct decide *decide, struct run *run,
                                    const struct token *token, struct record_fields fields)
{
    for (uint32_t depth = 0; depth < token->frame_count; depth++) {
        const struct task *task = wf_run_task(run, &token->frames[depth]);
        if (task->items == NULL || !task_has_design(task))
            continue;

        const struct bytes list = value_member(block_settings(task), "list");
        fields.old = value_member(design_field_find(fields.old, list), "columns");
        fields.fresh = value_member(design_field_find(fields.fresh, list), "columns");
        if (wf_loop_has_finished_item(token, depth, task))
            return fields_report(decide, run, fields,
                                 " in the items that a running For each has finished, and totals "
                                 "will include their old values");
    }
    return PAWL_OK;
}

enum pawl_error wf_outdated_values_report(struct decide *decide, struct run *run,
                                          const struct definition *to)
{
    const struct record_fields fields = {design_fields(run->definition), design_fields(to)};
    if (fields.old.size == 0 || bytes_equal(fields.old, fields.fresh) || run_is_unbegun(&run->row))
        return PAWL_OK;
    if (to->on_migrate == NULL)
        return fields_report(decide, run, fields,
                             ", because that version was deployed without updates for migrations");

    const struct token *token;
    wf_migration_tokens(decide, run, &token);
    for (; token != NULL; token = token->next)
        TRY(loops_report(decide, run, token, fields));
    return PAWL_OK;
}
