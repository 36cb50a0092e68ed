#include "workflow/definition/read/blocks.h"

static struct bytes settings_of(struct bytes node)
{
    return value_member(value_member(node, "metadata"), "designer");
}

struct node_elements design_list(struct bytes list)
{
    const bool is_list = list.size > 0 && value_kind_of(list) == VALUE_ARRAY;
    return is_list ? node_elements_of(list) : (struct node_elements){.left = 0};
}

struct bytes design_fields(const struct definition *definition)
{
    return value_member(settings_of(value_member(definition->value, "document")), "fields");
}

struct bytes design_field_find(struct bytes fields, struct bytes key)
{
    struct node_elements at = design_list(fields);
    for (struct bytes field; node_element_next(&at, &field);)
        if (bytes_equal(value_member(field, "key"), key))
            return field;
    return bytes_of(NULL, 0);
}

bool definition_is_designed(const struct definition *definition)
{
    return settings_of(value_member(definition->value, "document")).size > 0;
}

bool design_has_marks(const struct definition *definition)
{
    const struct bytes settings = settings_of(value_member(definition->value, "document"));

    return settings.size > 0 && value_map_is_true(settings, BYTES_LITERAL("marked"));
}

static bool has_computed(struct node_elements fields)
{
    for (struct bytes field; node_element_next(&fields, &field);)
        if (value_member(field, "formula").size > 0 || value_member(field, "table").size > 0 ||
            has_computed(design_list(value_member(field, "columns"))))
            return true;
    return false;
}

bool design_has_computed_fields(const struct definition *definition)
{
    return has_computed(design_list(design_fields(definition)));
}

bool task_has_design(const struct task *task)
{
    return settings_of(task->source).size > 0;
}

bool task_is_block_race(const struct definition *definition, const struct task *task)
{
    return task->shares_context && task_has_design(definition->tasks[task->owner]) &&
           value_map_is_true(value_member(task->source, "fork"), BYTES_LITERAL("compete")) &&
           task->condition == NULL && value_member(task->source, "timeout").size == 0;
}

struct bytes block_settings(const struct task *block)
{
    return settings_of(block->source);
}

struct node_elements block_branches(const struct task *block)
{
    return design_list(value_member(block_settings(block), "branches"));
}
