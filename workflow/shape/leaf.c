#include "workflow/shape/leaf.h"

#include "workflow/tasks/kinds.h"
#include "workflow/tasks/people/people.h"
#include "workflow/tasks/specs.h"

static const struct state unreached = {&shape_never, &shape_never};

static struct state step_visit(const struct data_flow *flow, struct scope scope)
{
    const struct task *task = scope.task;
    const struct shape *arguments = scope_render(flow, scope, task->spec);
    flow->tasks[task->index].arguments = arguments;
    (void)scope_render(flow, scope, task->priority);
    if (task->kind == &task_unawaited)
        return scope_state(scope);
    return (struct state){known_result(&flow->known, flow->shapes, task, arguments), scope.context};
}

static struct state child_visit(const struct data_flow *flow, struct scope scope)
{
    const struct subflow *spec = scope.task->spec;
    const struct shape *input = scope_render(flow, scope, spec->input);
    if (!spec->is_awaited)
        return scope_state(scope);
    return (struct state){spec->is_output_dropped
                              ? &shape_null
                              : known_result(&flow->known, flow->shapes, scope.task, input),
                          scope.context};
}

static struct state switch_visit(const struct data_flow *flow, struct scope scope)
{
    const struct switch_spec *spec = scope.task->spec;
    for (size_t i = 0; i < spec->count; i++)
        scope_test(flow, scope, spec->cases[i].when);
    return scope_state(scope);
}

static struct state raise_visit(const struct data_flow *flow, struct scope scope)
{
    const struct error_spec *spec = scope.task->spec;
    const struct template *parts[] = {spec->type,   spec->status,   spec->title,
                                      spec->detail, spec->instance, spec->data};
    for (size_t i = 0; i < sizeof parts / sizeof parts[0]; i++)
        (void)scope_render(flow, scope, parts[i]);
    return unreached;
}

static struct state emit_visit(const struct data_flow *flow, struct scope scope)
{
    const struct emit_spec *spec = scope.task->spec;
    const uint32_t origin = task_origin(scope.task);
    const struct shape *given = scope_render(flow, scope, spec->with);
    (void)scope_render(flow, scope, spec->keep.text);
    if (given == &shape_never)
        return unreached;
    struct shape_field fields[SHAPE_FIELDS_MAX]; /* an event omits the attributes that are null */
    struct shape event = *given;
    for (uint32_t i = 0; i < given->field_count; i++) {
        fields[i] = given->fields[i];
        fields[i].is_optional = (fields[i].shape->kinds & KIND_NULL) != 0;
    }
    event.fields = fields;
    const struct shape *defaults = known_shape(&flow->known, flow->shapes, "emitted", origin);
    return (struct state){shape_merge(flow->shapes, &event, defaults, origin), scope.context};
}

struct state leaf_visit(const struct data_flow *flow, struct scope scope)
{
    static const struct {
        const struct task_kind *kind;
        struct state (*visit)(const struct data_flow *flow, struct scope scope);
    } visitors[] = {{&task_call, step_visit},     {&task_unawaited, step_visit},
                    {&task_switch, switch_visit}, {&task_raise, raise_visit},
                    {&task_emit, emit_visit},     {&task_subflow, child_visit}};
    const struct task *task = scope.task;
    const struct task_kind *kind = task->kind;
    for (size_t i = 0; i < sizeof visitors / sizeof visitors[0]; i++)
        if (kind == visitors[i].kind)
            return visitors[i].visit(flow, scope);
    if (kind == &task_set)
        return (struct state){scope_render(flow, scope, task->spec), scope.context};
    if (kind == &task_people) {
        (void)scope_render(flow, scope, task->spec);
        return (struct state){&shape_any, scope.context};
    }
    if (kind == &task_wait)
        (void)scope_render(flow, scope, ((const struct duration *)task->spec)->text);
    else if (kind == &task_reply || kind == &task_attributes)
        (void)scope_render(flow, scope, task->spec);
    else if (kind != &task_compensate && kind != &task_commit)
        return (struct state){&shape_any, &shape_any};
    return scope_state(scope);
}
