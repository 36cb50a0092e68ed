#include "workflow/shape/flow.h"

#include <stdio.h>

#include "proto/value/counted.h"
#include "workflow/shape/json_schema.h"
#include "workflow/shape/walk.h"

enum pawl_error data_flow_infer(const struct definition *definition, struct arena *arena,
                                const struct data_flow **flow_out)
{
    *flow_out = data_flow_solve(definition, arena);
    return *flow_out != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

static const struct shape *or_unknown(const struct data_flow *flow, const struct shape *shape)
{
    return flow->shapes->is_exhausted || shape == NULL || shape == &shape_never ? &shape_any
                                                                                : shape;
}

void data_flow_output_schema(const struct data_flow *flow, struct buffer *out)
{
    shape_schema_pack(or_unknown(flow, flow->tasks[0].output), out);
}

void data_flow_arguments_schema(const struct data_flow *flow, struct bytes step_type,
                                struct buffer *out)
{
    const struct shape *all = &shape_never;
    for (uint32_t i = 1; i < flow->definition->task_count; i++) {
        const struct task *task = flow->definition->tasks[i];
        const struct task_shapes *shapes = &flow->tasks[i];
        if (shapes->arguments != NULL && bytes_equal(task->call_type, step_type))
            all = shape_union(flow->shapes, all, shapes->arguments);
        if (shapes->undo_arguments != NULL && bytes_equal(task->compensation->type, step_type))
            all = shape_union(flow->shapes, all, shapes->undo_arguments);
    }
    shape_schema_pack(or_unknown(flow, all), out);
}

/* ---- all shapes, with shared definitions ---- */

struct export {
    const struct data_flow *flow;
    const struct shape **referenced; /* in the order of their first use */
    uint32_t count;
    uint32_t *numbers; /* by the id of a shape: 1 + its place in `referenced`, or 0 */
};

static void reference_pack(void *user, const struct shape *shape, struct buffer *out)
{
    struct export *export = user;
    char reference[32];
    shape = or_unknown(export->flow, shape);
    if (export->numbers[shape->id] == 0) {
        export->referenced[export->count++] = shape;
        export->numbers[shape->id] = export->count;
    }
    snprintf(reference, sizeof reference, "#/$defs/s%u", export->numbers[shape->id] - 1);
    pack_map(out, 1);
    pack_pair_string(out, "$ref", bytes_string(reference));
}

static void scope_pack(struct export *export, const char *key, struct scope scope,
                       struct buffer *out)
{
    struct root roots[ROOTS_MAX];
    const uint32_t count = scope_roots(export->flow, &scope, roots);
    pack_text(out, key);
    pack_map(out, count);
    for (uint32_t i = 0; i < count; i++) {
        pack_text(out, roots[i].path[0] != '\0' ? roots[i].path : ".");
        reference_pack(export, roots[i].shape, out);
    }
}

static bool is_exported(const struct data_flow *flow, uint32_t index)
{
    return flow->tasks[index].output != NULL && !flow->tasks[index].is_inlined;
}

static void task_pack(struct export *export, uint32_t index, struct buffer *out)
{
    const struct task *task = export->flow->definition->tasks[index];
    const struct task_shapes *shapes = &export->flow->tasks[index];
    struct scope scope = {.dot = shapes->entry.data,
                          .context = shapes->entry.context,
                          .variables = shapes->variables};
    pack_map(out, 6);
    pack_pair_string(out, "task", task->pointer);
    pack_pair_string(out, "name", task->name);
    scope_pack(export, "before", scope, out);
    scope.dot = scope.input = shapes->input;
    scope_pack(export, "body", scope, out);
    scope.dot = shapes->result.data;
    scope.context = shapes->result.context;
    scope_pack(export, "output", scope, out);
    scope.dot = scope.output = shapes->output;
    scope_pack(export, "export", scope, out);
}

static void definitions_pack(struct export *export, struct buffer *out)
{
    struct buffer pairs = {.limit = out->limit};
    for (uint32_t i = 0; i < export->count; i++) { /* each can add further ones */
        const struct shape *shape = export->referenced[i];
        char name[16];
        snprintf(name, sizeof name, "s%u", i);
        pack_text(&pairs, name);
        const struct counted map = counted_map(&pairs);
        shape_keywords_pack(shape, reference_pack, export, &pairs);
        if (shape->origin > 0)
            pack_pair_string(&pairs, "x-origin",
                             export->flow->definition->tasks[shape->origin - 1]->pointer);
        counted_close(map);
    }
    pack_text(out, "$defs");
    pack_map(out, export->count);
    pack_value(out, buffer_bytes(&pairs));
    out->is_failed |= pairs.is_failed;
    buffer_done(&pairs);
}

enum pawl_error data_flow_pack(const struct data_flow *flow, struct arena *arena,
                               struct buffer *out)
{
    const uint32_t shape_count = flow != NULL ? flow->shapes->count : 1;
    const uint32_t task_count = flow != NULL ? flow->definition->task_count : 0;
    struct export export = {.flow = flow,
                            .referenced = arena_array(arena, shape_count, sizeof(struct shape *)),
                            .numbers = arena_array(arena, shape_count, sizeof(uint32_t))};
    uint32_t exported = 0;
    if (export.referenced == NULL || export.numbers == NULL)
        return PAWL_E_NO_MEMORY;
    const struct counted map = counted_map(out);
    pack_text(out, "valid");
    pack_bool(out, flow != NULL);
    if (flow != NULL) {
        pack_text(out, "workflowInput");
        reference_pack(&export, flow->workflow_input, out);
        pack_text(out, "workflowOutput");
        reference_pack(&export, flow->tasks[0].output, out);
    }
    for (uint32_t i = 1; i < task_count; i++)
        exported += is_exported(flow, i);
    pack_text(out, "tasks");
    pack_array(out, exported);
    for (uint32_t i = 1; i < task_count; i++)
        if (is_exported(flow, i))
            task_pack(&export, i, out);
    definitions_pack(&export, out);
    counted_close(map);
    return PAWL_OK;
}
