/* Each task's output replaces the data, and a missing field is null, so `.amount > 500` silently
 * stays false. Only a condition whose data has exactly one origin in its own list is checked. */
#include "workflow/definition/analysis/lost_field.h"

#include "workflow/expression/truth.h"

enum { SEVERAL = DEFINITION_TASKS_MAX };

struct origin {
    const struct task *task;
    struct bytes input_fields; /* `properties` of the workflow's input schema */
};

static struct bytes part_of(struct bytes map, const char *key)
{
    return value_map_part(map, bytes_string(key));
}

static bool has_part(const struct task *task, const char *key)
{
    return part_of(task->source, key).size > 0;
}

static bool is_lost(const void *user, struct bytes field)
{
    const struct origin *origin = user;
    const struct bytes source = origin->task->source, set = part_of(source, "set");
    if (set.size > 0)
        return value_kind_of(set) == VALUE_MAP && value_map_part(set, field).size == 0;
    if (bytes_equal(value_map_string(source, BYTES_LITERAL("call")), BYTES_LITERAL("http")))
        return value_map_part(origin->input_fields, field).size > 0 &&
               origin->task->output_schema.size == 0;
    return has_part(origin->task, "listen");
}

static enum pawl_error condition_check(struct compile *compile, const struct origin *origin,
                                       struct bytes map, const char *key)
{
    const struct bytes text = text_expression(value_map_string(map, bytes_string(key)));
    const struct bytes node = part_of(map, key), name = origin->task->name;
    char field[FIELD_NAME_BYTES];
    if (text.size == 0 || !expression_field_find(text, is_lost, origin, field))
        return PAWL_OK;
    if (has_part(origin->task, "listen"))
        TRY(compile_warn(compile, node,
                         "'.%s' always fails here, because '%.*s' outputs a list of events; write "
                         "'.[0].%s'",
                         field, TEXT_OF(name), field));
    else if (has_part(origin->task, "set"))
        TRY(compile_warn(compile, node,
                         "'.%s' is always null here, because '%.*s' replaces the data and does not "
                         "set it",
                         field, TEXT_OF(name)));
    else
        TRY(compile_warn(compile, node,
                         "'.%s' reads the response of '%.*s', which has replaced the input; write "
                         "'$workflow.input.%s', or give '%.*s' an 'output'",
                         field, TEXT_OF(name), field, TEXT_OF(name)));
    compile_mark_pedantic(compile);
    return PAWL_OK;
}

static enum pawl_error task_check(struct compile *compile, const struct origin *origin,
                                  const struct task *task)
{
    struct node_elements cases = node_elements_of(part_of(task->source, "switch"));
    struct bytes element;
    TRY(condition_check(compile, origin, task->source, "if"));
    while (task->input_from == NULL && node_element_next(&cases, &element)) {
        struct node_pairs pairs = node_pairs_of(element);
        struct node_pair pair;
        if (node_pair_next(&pairs, &pair))
            TRY(condition_check(compile, origin, pair.value, "when"));
    }
    return PAWL_OK;
}

/* Finds the task that leads to each: 0 if none does, or SEVERAL. A list's first task also gets the
 * data of the list. */
static void predecessors_find(const struct compile *compile, uint32_t *before_out)
{
    bool is_later[DEFINITION_TASKS_MAX] = {false};
    for (uint32_t i = 1; i < compile->task_count; i++)
        is_later[compile->tasks[i]->next] = true;
    for (uint32_t i = 1; i < compile->task_count; i++) {
        const struct task *task = compile->tasks[i];
        struct way_on way;
        for (uint32_t number = 0; task_way(task, number, &way); number++) {
            const uint32_t target = way.flow->kind == FLOW_TASK       ? way.flow->task
                                    : way.flow->kind == FLOW_CONTINUE ? task->next
                                                                      : 0;
            const bool is_only = before_out[target] == 0 || before_out[target] == i;
            before_out[target] = is_only && is_later[target] ? i : SEVERAL;
        }
    }
}

/* Returns the task whose own output is the data of a task, or NULL if that is not certain. */
static const struct task *origin_find(const struct compile *compile, const uint32_t *before,
                                      uint32_t index)
{
    for (uint32_t hops = 0; hops < compile->task_count; hops++) {
        index = before[index];
        if (index == 0 || index == SEVERAL || compile->tasks[index]->output_as != NULL)
            return NULL;
        const struct task *task = compile->tasks[index];
        if (!has_part(task, "switch") && !has_part(task, "wait"))
            return task->condition == NULL ? task : NULL;
        if (task->input_from != NULL)
            return NULL;
    }
    return NULL;
}

enum pawl_error lost_fields_find(struct compile *compile)
{
    uint32_t before[DEFINITION_TASKS_MAX] = {0};
    struct origin origin = {.input_fields = part_of(compile->tasks[0]->input_schema, "properties")};
    for (uint32_t i = 1; i < compile->task_count; i++)
        if (compile->tasks[i]->extension != NULL)
            return PAWL_OK; /* an extension can replace any output */
    predecessors_find(compile, before);
    for (uint32_t i = 1; i < compile->task_count; i++) {
        origin.task = origin_find(compile, before, i);
        if (origin.task != NULL)
            TRY(task_check(compile, &origin, compile->tasks[i]));
    }
    return PAWL_OK;
}
