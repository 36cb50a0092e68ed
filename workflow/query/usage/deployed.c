#include "workflow/query/usage/deployed.h"

#include "workflow/definition/clauses/task.h"
#include "workflow/run/eval/cache.h"

enum { COMPILED_BYTES_MAX = 4 << 20 };

struct scan {
    const struct engine *engine;
    struct changes rows;
    size_t compiled_bytes;
    struct deployed found;
};

static enum pawl_error step_type_add(struct scan *scan, struct bytes namespace_name,
                                     struct bytes type)
{
    struct deployed_names *types = &scan->found.step_types;
    if (type.size == 0 || types->count == DEPLOYED_NAMES_MAX)
        return PAWL_OK;
    const struct bytes name = key_name(scan->rows.arena, namespace_name, type);
    if (name.data == NULL)
        return PAWL_E_NO_MEMORY;
    for (size_t i = types->count; i-- > 0;)
        if (bytes_equal(types->at[i], name))
            return PAWL_OK;
    types->at[types->count++] = name;
    return PAWL_OK;
}

static enum pawl_error step_types_add(struct scan *scan, const struct definition *definition)
{
    for (uint32_t i = 0; i < definition->task_count; i++) {
        const struct task *task = definition->tasks[i];
        if (workflow_run_by(task).size == 0) /* a child's type is chosen when it starts */
            TRY(step_type_add(scan, definition->namespace_name, task->call_type));
        if (task->compensation != NULL)
            TRY(step_type_add(scan, definition->namespace_name, task->compensation->type));
    }
    return PAWL_OK;
}

/* `latest` is a row of TABLE_LATEST. */
static enum pawl_error version_read(struct scan *scan, const struct row *latest)
{
    struct definition_row row;
    struct definition *definition;
    /* The key of a version is that of its name, a NUL and the version, as key_name joins them. */
    TRY(changes_get_row(&scan->rows, TABLE_DEFINITION,
                        key_name(scan->rows.arena, latest->key, latest->value),
                        &schema_definition_row, &row));
    scan->compiled_bytes += row.value.size;
    if (definition_load(row.value, engine_kinds(scan->engine), &definition, NULL) != PAWL_OK)
        return PAWL_OK; /* its runs report that */
    const enum pawl_error error = step_types_add(scan, definition);
    definition_free(definition);
    return error;
}

enum pawl_error wf_deployed_find(const struct engine *engine, const struct view *view,
                                 struct arena *arena, struct deployed *found_out)
{
    const struct bytes none = {NULL, 0};
    struct scan scan = {.engine = engine, .rows = {.view = view, .arena = arena}};
    struct deployed_names *definitions = &scan.found.definitions;
    struct row *latest = arena_array(arena, DEPLOYED_NAMES_MAX, sizeof *latest);
    definitions->at = arena_array(arena, DEPLOYED_NAMES_MAX, sizeof *definitions->at);
    scan.found.step_types.at = arena_array(arena, DEPLOYED_NAMES_MAX, sizeof *definitions->at);
    if (latest == NULL || definitions->at == NULL || scan.found.step_types.at == NULL)
        return PAWL_E_NO_MEMORY;
    TRY(view->scan(view->self, TABLE_LATEST, none, none, DEPLOYED_NAMES_MAX, latest,
                   &definitions->count));
    for (size_t i = 0; i < definitions->count; i++) {
        definitions->at[i] = arena_copy(arena, latest[i].key);
        if (definitions->at[i].data == NULL)
            return PAWL_E_NO_MEMORY;
        if (scan.compiled_bytes < COMPILED_BYTES_MAX)
            TRY(version_read(&scan, &latest[i]));
    }
    *found_out = scan.found;
    return PAWL_OK;
}
