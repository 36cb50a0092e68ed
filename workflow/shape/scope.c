#include "workflow/shape/scope.h"

#include <stdio.h>

#include "workflow/definition/read/node.h"

struct evaluation {
    const struct data_flow *flow;
    const struct scope *scope;
    const struct expression *expression;
};

static void misuse_relay(void *user, const struct misuse *misuse)
{
    const struct evaluation *at = user;
    at->flow->observe(at->flow->user, at->scope, at->expression, misuse);
}

static void read_relay(void *user, const struct field_read *read)
{
    const struct evaluation *at = user;
    if (!at->scope->has_started)
        at->flow->observe_read(at->flow->user, at->scope, read);
}

static void node_relay(void *user, const struct node *node, const struct shape *shape)
{
    const struct evaluation *at = user;
    at->flow->observe_node(at->flow->user, node, shape);
}

static const struct shape *evaluate(const struct data_flow *flow, const struct scope *scope,
                                    const struct expression *expression)
{
    const struct shape *slots[EXPRESSION_SLOTS_MAX];
    struct evaluation evaluation = {flow, scope, expression};
    for (size_t i = 0; i < EXPRESSION_SLOTS_MAX; i++)
        slots[i] = &shape_any;
    slots[SLOT_CONTEXT] = scope->context;
    slots[SLOT_INPUT] = scope->input != NULL ? scope->input : &shape_any;
    slots[SLOT_OUTPUT] = scope->output != NULL ? scope->output : &shape_any;
    slots[SLOT_TASK] = flow->known.task;
    slots[SLOT_WORKFLOW] = flow->workflow;
    slots[SLOT_RUNTIME] = flow->known.runtime;
    for (const struct variable *variable = scope->variables; variable != NULL;
         variable = variable->outer)
        slots[variable->slot] = variable->shape;
    const struct inference inference = {.shapes = flow->shapes,
                                        .slots = slots,
                                        .origin = task_origin(scope->task),
                                        .guards = scope->guards,
                                        .report = flow->observe != NULL ? misuse_relay : NULL,
                                        .read = flow->observe_read != NULL ? read_relay : NULL,
                                        .visit = flow->observe_node != NULL ? node_relay : NULL,
                                        .is_condition = scope->is_condition,
                                        .user = &evaluation};
    return expression_infer(&inference, expression, scope->dot);
}

void scope_test(const struct data_flow *flow, struct scope scope,
                const struct expression *condition)
{
    scope.is_condition = true;
    if (condition == NULL)
        return;
    (void)evaluate(flow, &scope, condition);
    if (flow->observe != NULL)
        flow->observe(flow->user, &scope, condition, &(struct misuse){.kind = MISUSE_CONDITION});
}

static const struct shape *container_render(const struct data_flow *flow, struct scope scope,
                                            const struct template *template)
{
    const uint32_t count = (uint32_t)template->count, origin = task_origin(scope.task);
    const struct shape **parts = shapes_alloc(flow->shapes, count, sizeof *parts);
    struct shape_field *fields = shapes_alloc(flow->shapes, count, sizeof *fields);
    bool fails = false;
    if (parts == NULL || fields == NULL)
        return &shape_any;
    for (uint32_t i = 0; i < count; i++) {
        parts[i] = scope_render(flow, scope, &template->parts[i]);
        fails |= parts[i] == &shape_never;
        if (template->kind == TEMPLATE_MAP)
            fields[i] = (struct shape_field){template->keys[i], parts[i], false};
    }
    if (fails)
        return &shape_never;
    if (template->has_secret) /* the connector joins the parts */
        return &shape_any;
    if (template->kind == TEMPLATE_ARRAY)
        return shape_tuple(flow->shapes, parts, count, origin);
    return shape_make(flow->shapes, (struct shape){.kinds = KIND_OBJECT,
                                                   .fields = fields,
                                                   .field_count = count,
                                                   .origin = origin});
}

const struct shape *scope_render(const struct data_flow *flow, struct scope scope,
                                 const struct template *template)
{
    if (template == NULL)
        return scope.dot;
    switch (template->kind) {
    case TEMPLATE_VALUE:
        return shape_of_value(flow->shapes, template->value, task_origin(scope.task));
    case TEMPLATE_EXPRESSION:
        return evaluate(flow, &scope, template->expression);
    case TEMPLATE_TEXT:
        for (size_t i = 0; i < template->count; i++)
            if (template->parts[i].kind == TEMPLATE_EXPRESSION)
                (void)evaluate(flow, &scope, template->parts[i].expression);
        return shape_of_kinds(flow->shapes, KIND_STRING, task_origin(scope.task));
    case TEMPLATE_ARRAY:
    case TEMPLATE_MAP:
        return container_render(flow, scope, template);
    case TEMPLATE_WITHIN:
        scope.dot = scope_render(flow, scope, &template->parts[0]);
        return scope_render(flow, scope, &template->parts[1]);
    }
    return &shape_any;
}

void scope_retry_check(const struct data_flow *flow, struct scope scope,
                       const struct retry_policy *retry)
{
    if (retry == NULL)
        return;
    const struct duration *durations[] = {&retry->delay,         &retry->delay_max,
                                          &retry->attempt_limit, &retry->total_limit,
                                          &retry->jitter_from,   &retry->jitter_to};
    for (size_t i = 0; i < sizeof durations / sizeof durations[0]; i++)
        (void)scope_render(flow, scope, durations[i]->text);
    scope.dot = flow->known.error;
    scope_test(flow, scope, retry->when);
    scope_test(flow, scope, retry->except_when);
}

void scope_bind(const struct data_flow *flow, struct scope *scope, size_t number, struct bytes map,
                const char *key, const char *usual, uint32_t slot, const struct shape *shape)
{
    const struct bytes name = value_map_string(map, bytes_string(key));
    struct variable *variable = &flow->tasks[scope->task->index].own[number];
    *variable = (struct variable){name.size > 0 ? name : bytes_string(usual), slot, shape,
                                  scope->variables};
    scope->variables = variable;
}

static bool is_shadowed(const struct variable *variable, const struct variable *innermost)
{
    while (!bytes_equal(innermost->name, variable->name))
        innermost = innermost->outer;
    return innermost != variable;
}

uint32_t scope_roots(const struct data_flow *flow, const struct scope *scope,
                     struct root roots_out[ROOTS_MAX])
{
    const struct root fixed[] = {{"$workflow.input", flow->workflow_input},
                                 {"$context", scope->context},
                                 {"$input", scope->input},
                                 {"$output", scope->output}};
    uint32_t count = 0;
    roots_out[count++] = (struct root){"", scope->dot};
    for (const struct variable *variable = scope->variables; variable != NULL;
         variable = variable->outer) {
        if (variable->name.size >= ACCESS_PATH_BYTES / 2 || is_shadowed(variable, scope->variables))
            continue;
        roots_out[count].shape = variable->shape;
        snprintf(roots_out[count++].path, ACCESS_PATH_BYTES, "$%.*s", TEXT_OF(variable->name));
    }
    for (size_t i = 0; i < sizeof fixed / sizeof fixed[0]; i++)
        if (fixed[i].shape != NULL)
            roots_out[count++] = fixed[i];
    return count;
}
