/* A pass visits the tasks in document order. The entry state of each task only grows, and passes
 * repeat until no state grows after it was used. That is how jumps, loops and retries converge. */
#include "workflow/shape/walk.h"

#include "workflow/definition/read/background.h"
#include "workflow/definition/read/node.h"
#include "workflow/shape/json_schema.h"
#include "workflow/shape/leaf.h"
#include "workflow/tasks/for_items.h"
#include "workflow/tasks/kinds.h"
#include "workflow/tasks/specs.h"

struct walk {
    struct data_flow *flow;
    struct shapes *shapes;
    uint32_t pass;
    bool needs_pass;
    struct state ended;              /* by `then: end` */
    const struct shape *contexts;    /* every $context since the innermost catching task began */
    const struct shape *run_context; /* outside of all forks; NULL if the task is in none */
    const struct shape *shared;      /* what other branches can make of $context; NULL: nothing */
    uint32_t inlined_depth;
};

/* The states in which a task completes: after its `catch`, if that has a `then`, and otherwise. */
struct outcome {
    struct state normal, caught;
};

static const struct state unreached = {&shape_never, &shape_never};

static struct outcome task_visit(struct walk *walk, const struct task *task, struct state entry,
                                 const struct variable *variables);

static bool is_reached(struct state state)
{
    return state.data != NULL && state.data != &shape_never && state.context != &shape_never;
}

static struct state state_union(struct walk *walk, struct state a, struct state b)
{
    if (!is_reached(a) || !is_reached(b))
        return is_reached(a) ? a : is_reached(b) ? b : unreached;
    return (struct state){shape_union(walk->shapes, a.data, b.data),
                          shape_union(walk->shapes, a.context, b.context)};
}

static struct task_shapes *shapes_of(const struct walk *walk, const struct task *task)
{
    return &walk->flow->tasks[task->index];
}

/* In a shared fork, another branch can replace $context between any two expressions. */
static const struct shape *context_widen(struct walk *walk, const struct shape *context)
{
    return walk->shared != NULL && context != &shape_never
               ? shape_union(walk->shapes, context, walk->shared)
               : context;
}

/* ---- lists ---- */

static void task_enter(struct walk *walk, uint32_t index, struct state state)
{
    struct task_shapes *task = &walk->flow->tasks[index];
    const struct state entry = state_union(walk, task->entry, state);
    const bool has_grown = entry.data != task->entry.data || entry.context != task->entry.context;
    walk->needs_pass |= has_grown && task->entry_read_in == walk->pass;
    task->has_grown |= has_grown;
    task->entry = entry;
}

static void flow_follow(struct walk *walk, const struct task *task, const struct flow *flow,
                        struct state state, struct state *list_end)
{
    const uint32_t target = flow->kind == FLOW_TASK       ? flow->task
                            : flow->kind == FLOW_CONTINUE ? task->next
                                                          : 0;
    if (flow->kind == FLOW_END && walk->run_context != NULL)
        state.context = walk->run_context;
    if (flow->kind == FLOW_END)
        walk->ended = state_union(walk, walk->ended, state);
    else if (target != 0)
        task_enter(walk, target, state);
    else
        *list_end = state_union(walk, *list_end, state);
}

static void task_follow(struct walk *walk, const struct task *task,
                        const struct variable *variables, struct state *list_end)
{
    const struct task *extended = task_extended(task);
    struct task_shapes *shapes = shapes_of(walk, task);
    const struct state entry = shapes->entry;
    shapes->entry_read_in = walk->pass;
    shapes->has_grown = false;
    if (!is_reached(entry) && !is_reached(shapes->resumed.open))
        return;
    const struct outcome outcome = task_visit(walk, task, entry, variables);
    struct way_on way;
    for (uint32_t number = 0; task_way(task, number, &way); number++) {
        const bool is_caught = way.flow != &extended->flow && extended->catch_spec != NULL;
        const struct state state = is_caught ? outcome.caught : outcome.normal;
        flow_follow(walk, task, way.flow, way.is_skipped ? entry : state, list_end);
    }
    if (shapes_of(walk, extended)->is_answered)
        flow_follow(walk, task, &extended->flow, outcome.normal, list_end);
}

/* Returns the state in which the list ends. An empty list passes its state on. Further sweeps
 * start at the last task that has grown, so a chain of jumps back takes linear time. */
static struct state list_visit(struct walk *walk, uint32_t first, struct state start,
                               const struct variable *variables)
{
    struct task *const *tasks = walk->flow->definition->tasks;
    if (first == 0)
        return start;
    struct state end = state_union(walk, unreached, walk->flow->tasks[first].resumed.list_end);
    task_enter(walk, first, start);
    for (uint32_t i = first; i != 0; i = tasks[i]->next)
        task_follow(walk, tasks[i], variables, &end);
    for (uint32_t last = first; last != 0 && !walk->shapes->is_exhausted;) {
        last = 0;
        for (uint32_t i = first; i != 0 && shapes_charge(walk->shapes, 1); i = tasks[i]->next)
            last = walk->flow->tasks[i].has_grown ? i : last;
        for (uint32_t i = last; i != 0; i = tasks[i]->next)
            if (walk->flow->tasks[i].has_grown)
                task_follow(walk, tasks[i], variables, &end);
    }
    return end;
}

/* The same, and returns every $context that the list can have when it fails. */
static struct state list_watch(struct walk *walk, uint32_t first, struct state start,
                               const struct variable *variables, const struct shape **contexts_out)
{
    const struct shape *outer = walk->contexts;
    walk->contexts = start.context;
    const struct state end = list_visit(walk, first, start, variables);
    *contexts_out = walk->contexts;
    walk->contexts = shape_union(walk->shapes, outer, walk->contexts);
    return end;
}

static void list_repeat(struct walk *walk, uint32_t first, struct state start)
{
    if (first != 0)
        task_enter(walk, first, start);
}

/* The tasks of a function or an extension see no variables of their caller. */
static struct state inlined_visit(struct walk *walk, uint32_t first, struct state start)
{
    walk->inlined_depth++;
    const struct state end = list_visit(walk, first, start, NULL);
    walk->inlined_depth--;
    return end;
}

/* ---- clauses ---- */

/* Returns the state in which the task enters its list. One that has started is inside already. */
static struct state start_of(struct scope scope)
{
    return (struct state){scope.has_started ? &shape_never : scope.dot, scope.context};
}

/* Returns the scope of an expression that the task evaluates after its start. */
static struct scope scope_at(struct scope scope, struct state state)
{
    scope.has_started = false;
    scope.dot = state.data;
    scope.context = state.context;
    return scope;
}

static const struct shape *validated(struct walk *walk, const struct task *task,
                                     const struct shape *shape, struct bytes schema)
{
    if (schema.size == 0)
        return shape;
    return shape_refine(walk->shapes, shape,
                        shape_of_schema(walk->shapes, schema, task_origin(task)));
}

static void template_check(struct walk *walk, struct scope scope, const struct template *template)
{
    (void)scope_render(walk->flow, scope, template);
}

static const struct shape *output_apply(struct walk *walk, struct scope scope,
                                        const struct task *clauses)
{
    return validated(walk, scope.task, scope_render(walk->flow, scope, clauses->output_as),
                     clauses->output_schema);
}

/* Returns the new $context. */
static const struct shape *export_apply(struct walk *walk, struct scope scope,
                                        const struct task *clauses, const struct shape *output)
{
    if (clauses->export_as == NULL)
        return scope.context;
    scope.dot = scope.output = output;
    const struct shape *context =
        validated(walk, scope.task, scope_render(walk->flow, scope, clauses->export_as),
                  clauses->export_schema);
    walk->contexts = shape_union(walk->shapes, walk->contexts, context);
    shapes_of(walk, scope.task)->exported = context != &shape_never ? context : NULL;
    return context_widen(walk, context);
}

static void compensation_visit(struct walk *walk, struct scope scope, const struct shape *output)
{
    const struct compensation_spec *spec = scope.task->compensation;
    scope.dot = scope.input;
    scope.output = spec->on_unknown ? shape_union(walk->shapes, output, &shape_null) : output;
    shapes_of(walk, scope.task)->undo_arguments =
        spec->with != NULL ? scope_render(walk->flow, scope, spec->with)
                           : shape_of_value(walk->shapes, value_empty_map, task_origin(scope.task));
    scope_retry_check(walk->flow, scope, spec->retry);
}

/* ---- kinds. Each returns the state before output.as. ---- */

static struct outcome try_visit(struct walk *walk, struct scope scope)
{
    const struct task *task = scope.task;
    const struct catch_spec *spec = task->catch_spec;
    const struct shape *error = walk->flow->known.error;
    struct state failed = {.data = scope.dot};
    struct outcome outcome = {
        list_watch(walk, task->first, start_of(scope), scope.variables, &failed.context),
        unreached};
    scope_bind(walk->flow, &scope, 0, value_member(task->source, "catch"), "as", "error",
               spec->error_slot, error);
    scope_test(walk->flow, scope_at(scope, (struct state){error, failed.context}), spec->when);
    scope_test(walk->flow, scope_at(scope, (struct state){error, failed.context}),
               spec->except_when);
    scope_retry_check(walk->flow, scope_at(scope, failed), spec->retry);
    if (spec->has_do || spec->retry == NULL || walk->flow->definition->has_format_4_rules)
        outcome.caught = list_watch(walk, spec->first, failed, scope.variables, &failed.context);
    if (task_may_repeat(task))
        list_repeat(walk, task->first, failed);
    return outcome;
}

/* Returns what `collect` gives for the items that end in `end`, or fail with one of `contexts`. */
static const struct shape *collect_visit(struct walk *walk, struct scope scope, struct state end,
                                         const struct shape *contexts)
{
    const struct for_spec *spec = scope.task->spec;
    const struct shape *error = &shape_null;
    if (spec->tolerated_max > 0) {
        end = state_union(walk, end, (struct state){&shape_null, contexts});
        error = shape_union(walk->shapes, walk->flow->known.error, error);
    }
    scope_bind(walk->flow, &scope, 2, value_empty_map, "", "error", spec->error_slot, error);
    const struct shape *results = scope_render(walk->flow, scope_at(scope, end), &spec->collect);
    return shape_array(walk->shapes, results->element, task_origin(scope.task));
}

static struct state for_visit(struct walk *walk, struct scope scope)
{
    const struct task *task = scope.task;
    const struct for_spec *spec = task->spec;
    const struct bytes names = value_member(task->source, "for");
    const struct resumed_task *resumed = &shapes_of(walk, task)->resumed;
    const bool is_last = scope.has_started && resumed->is_last_item;
    const struct shape *contexts, *shared = walk->shared;
    const struct shape *items =
        scope.has_started ? resumed->items : scope_render(walk->flow, scope, task->items);
    const struct shape *item = (items->kinds & KIND_ARRAY) != 0 ? items->element : &shape_any;
    shapes_of(walk, task)->items = items;
    scope_bind(walk->flow, &scope, 0, names, "each", "item", spec->item_slot, item);
    scope_bind(walk->flow, &scope, 1, names, "at", "index", spec->round_slot,
               shape_of_kinds(walk->shapes, KIND_NUMBER, task_origin(task)));
    struct state next = task->concurrency > 0 && !is_last ? scope_state(scope) : start_of(scope);
    walk->shared = task->concurrency > 0 ? NULL : shared;
    const struct state end = list_watch(walk, task->first, item == &shape_never ? unreached : next,
                                        scope.variables, &contexts);
    walk->shared = shared;
    if (task->concurrency == 0 && item != &shape_never) {
        next = state_union(walk, next, end);
        if (spec->tolerated_max > 0)
            next.context = shape_union(walk->shapes, next.context, contexts);
        list_repeat(walk, task->first, is_last ? unreached : next);
        scope_test(walk->flow, scope_at(scope, next), is_last ? NULL : spec->condition);
    }
    if (task->is_batch)
        next.data = collect_visit(walk, scope, end, contexts);
    scope_test(walk->flow, scope_at(scope, next), task->until);
    return next;
}

/* Returns `all`, a union that contains `part`, after a merge that removes no member of `part`. */
static const struct shape *members_keep(struct shapes *shapes, const struct shape *all,
                                        const struct shape *part)
{
    if (all == part || all->kinds != KIND_OBJECT || !shapes_charge(shapes, all->field_count))
        return all; /* a value of another kind replaces the object */
    struct shape_field *fields = shapes_alloc(shapes, all->field_count, sizeof *fields);
    if (fields == NULL)
        return all;

    for (uint32_t i = 0; i < all->field_count; i++) {
        const struct shape_field *kept = shape_field_find(part, all->fields[i].name);
        fields[i] = all->fields[i];
        if (kept == NULL || kept->is_optional)
            continue;
        fields[i].is_optional = false;
        fields[i].shape = members_keep(shapes, fields[i].shape, kept->shape);
    }

    struct shape merged = *all;
    merged.fields = fields;
    return shape_make(shapes, merged);
}

/* The union of the branches' contexts contains their merge; see `*` in operations.c. Unless the
 * branches compete, the merge also has every member that one of them is certain to have. */
static struct state branches_visit(struct walk *walk, struct scope scope)
{
    const struct task *task = scope.task;
    const struct fork_spec *spec = task->spec;
    const struct shape *outer = walk->run_context;
    const struct shape **outputs = shapes_alloc(walk->shapes, spec->count, sizeof *outputs);
    struct state all = {spec->count == 0 ? &shape_null : &shape_never, scope.context};
    if (outputs == NULL)
        return unreached;
    if (!task->shares_context)
        walk->run_context = outer != NULL ? outer : scope.context;
    for (uint32_t i = 0, branch = task->first; i < spec->count; i++) {
        const struct state end = list_visit(walk, branch, start_of(scope), scope.variables);
        walk->flow->tasks[branch].branch_end = end;
        outputs[i] = end.data;
        if (!branch_is_background(task, walk->flow->definition->tasks[branch]))
            all.data = shape_union(walk->shapes, all.data, end.data);
        all.context = shape_union(walk->shapes, all.context, end.context);
        branch = walk->flow->definition->tasks[branch]->last + 1;
    }
    walk->run_context = outer;
    if (spec->is_competing)
        return all;

    for (uint32_t i = 0, branch = task->first; i < spec->count && !task->shares_context; i++) {
        all.context =
            members_keep(walk->shapes, all.context, walk->flow->tasks[branch].branch_end.context);
        branch = walk->flow->definition->tasks[branch]->last + 1;
    }
    all.data = shape_tuple(walk->shapes, outputs, spec->count, task_origin(task));
    return all;
}

/* The branches of a shared fork see every $context that an earlier pass has found in them. */
static struct state fork_visit(struct walk *walk, struct scope scope)
{
    struct task_shapes *fork = shapes_of(walk, scope.task);
    const struct shape *shared = walk->shared, *contexts = walk->contexts;
    const bool is_shared = scope.task->shares_context;
    if (is_shared) {
        fork->shared = shape_union(walk->shapes, fork->shared != NULL ? fork->shared : &shape_never,
                                   scope.context);
        walk->contexts = scope.context = fork->shared;
    }

    walk->shared = is_shared ? fork->shared : NULL;
    struct state end = branches_visit(walk, scope);
    walk->shared = shared;

    if (is_shared) {
        walk->needs_pass |= walk->contexts != fork->shared;
        fork->shared = walk->contexts;
        walk->contexts = shape_union(walk->shapes, contexts, fork->shared);
    }
    end.context = context_widen(walk, end.context);
    return end;
}

/* Returns one element of the output of a listen or a subscription, and $context between events. */
static struct state rounds_visit(struct walk *walk, struct scope scope,
                                 const struct foreach_spec *each, struct bytes names,
                                 const struct shape *item)
{
    struct state state = {item, scope.context};
    if (each->round == NULL)
        return state;
    scope_bind(walk->flow, &scope, 0, names, "item", "item", each->item_slot, item);
    scope_bind(walk->flow, &scope, 1, names, "at", "index", each->round_slot,
               shape_of_kinds(walk->shapes, KIND_NUMBER, task_origin(scope.task)));
    if (each->first != 0) {
        scope = scope_at(scope, list_visit(walk, each->first, state, scope.variables));
    } else { /* without tasks, the loop over $context has no entry state of its own */
        scope =
            scope_at(scope, (struct state){item, each->round->export_as != NULL ? &shape_any
                                                                                : state.context});
    }
    state.data = output_apply(walk, scope, each->round);
    const struct shape *context = export_apply(walk, scope, each->round, state.data);
    state.context = shape_union(walk->shapes, state.context, context);
    list_repeat(walk, each->first, (struct state){item, state.context});
    return state;
}

static struct state listen_visit(struct walk *walk, struct scope scope)
{
    const struct task *task = scope.task;
    const struct listen_spec *spec = task->spec;
    const uint32_t origin = task_origin(task);
    const struct shape *item =
        spec->read == READ_ENVELOPE
            ? known_shape(&walk->flow->known, walk->shapes, "envelope", origin)
            : shape_of_kinds(walk->shapes,
                             spec->read == READ_RAW ? KIND_STRING | KIND_NULL : KIND_ANY, origin);
    const struct state round =
        rounds_visit(walk, scope, &spec->each, value_member(task->source, "foreach"), item);
    for (uint32_t i = 0; i < task->filter_count; i++) {
        for (size_t k = 0; k < task->filters[i].key_count; k++)
            template_check(walk, scope, task->filters[i].keys[k].expected);
        scope_test(walk->flow, scope_at(scope, (struct state){&shape_any, round.context}),
                   task->filters[i].of_run);
    }
    template_check(walk, scope, spec->gather.quiet.text);
    template_check(walk, scope, spec->gather.max.text);
    const struct shape *positions[SHAPE_POSITIONS_MAX];
    struct shape events = {
        .kinds = KIND_ARRAY, .origin = origin, .element = round.data, .positions = positions};
    const uint32_t least = spec->count < task->filter_count ? 0 /* `until` can come first */
                           : spec->to == TO_ALL             ? spec->count
                                                            : 1;
    while (events.position_count < least && events.position_count < SHAPE_POSITIONS_MAX)
        positions[events.position_count++] = round.data;
    if (least > 0 && round.data == &shape_never)
        return unreached;
    const struct state end = {shape_make(walk->shapes, events), round.context};
    scope_test(walk->flow, scope_at(scope, end), spec->condition);
    return end;
}

static struct state subscription_visit(struct walk *walk, struct scope scope)
{
    const struct task *task = scope.task, *receive = walk->flow->definition->tasks[task->first];
    const struct subscription *spec = task->spec;
    const struct shape *message = shape_of_kinds(walk->shapes, KIND_ANY, task_origin(task));
    const struct state round =
        rounds_visit(walk, scope, &spec->each, value_member(receive->source, "foreach"), message);
    const struct state end = {shape_array(walk->shapes, round.data, task_origin(task)),
                              round.context};
    scope.context = round.context;
    template_check(walk, scope, receive->spec);
    template_check(walk, scope, spec->lifetime.text);
    scope_test(walk->flow, scope_at(scope, (struct state){message, round.context}), spec->filter);
    scope_test(walk->flow, scope_at(scope, end), spec->condition);
    return end;
}

static struct state body_visit(struct walk *walk, struct scope scope)
{
    const struct task *task = scope.task;
    const struct task_kind *kind = task->kind;
    if (kind == &task_workflow || kind == &task_do)
        return list_visit(walk, task->first, start_of(scope), scope.variables);
    if (kind == &task_function) {
        scope.dot = scope_render(walk->flow, scope, task->spec);
        return inlined_visit(walk, task->first, start_of(scope));
    }
    if (kind == &task_for || (task->is_batch && kind->proceed == NULL))
        return for_visit(walk, scope);
    if (kind == &task_fork)
        return fork_visit(walk, scope);
    if (kind == &task_listen)
        return listen_visit(walk, scope);
    if (kind == &task_subscription)
        return subscription_visit(walk, scope);
    return leaf_visit(walk->flow, scope);
}

/* ---- tasks ---- */

static bool list_exits(const struct definition *definition, uint32_t first)
{
    struct way_on way;
    for (uint32_t i = first; i != 0; i = definition->tasks[i]->next)
        for (uint32_t number = 0; task_way(definition->tasks[i], number, &way); number++)
            if (way.flow->kind == FLOW_EXIT)
                return true;
    return false;
}

/* Its lists change only $context, unless `before` exits. Its `when` may be false. */
static struct outcome extension_visit(struct walk *walk, struct scope scope)
{
    const struct extension_spec *spec = scope.task->extension;
    struct state entry = start_of(scope);
    shapes_of(walk, task_extended(scope.task))->is_answered |=
        list_exits(walk->flow->definition, spec->before);
    const struct state before = inlined_visit(walk, spec->before, entry);
    entry.context = shape_union(walk->shapes, entry.context, before.context);
    if (scope.has_started)
        entry = is_reached(before) ? (struct state){scope.dot, before.context}
                                   : shapes_of(walk, spec->inner)->entry;
    shapes_of(walk, spec->inner)->entry = entry;
    const struct outcome inner = task_visit(walk, spec->inner, entry, scope.variables);
    struct state end = state_union(walk, inner.normal, inner.caught);
    end.context =
        shape_union(walk->shapes, end.context, inlined_visit(walk, spec->after, end).context);
    if (scope.has_started && !is_reached(end)) /* the run is in `after` */
        end.data = &shape_any;
    return (struct outcome){end, end};
}

static struct outcome result_apply(struct walk *walk, struct scope scope, struct outcome outcome)
{
    const struct task *task = scope.task;
    struct task_shapes *shapes = shapes_of(walk, task);
    struct state result = state_union(walk, outcome.normal, outcome.caught);
    if (task->index == 0)
        result = state_union(walk, result, walk->ended);
    if (shapes->is_answered)
        result = state_union(walk, result, (struct state){&shape_any, scope.context});
    shapes->result = result;
    scope = scope_at(scope, result);
    shapes->output = output_apply(walk, scope, task);
    if (task->compensation != NULL)
        compensation_visit(walk, scope, shapes->output);
    if (task_flow_caught(task) != &task->flow && !shapes->is_answered && task->output_as == NULL &&
        task->output_schema.size == 0 && task->export_as == NULL)
        return outcome;
    const struct state end = {shapes->output, export_apply(walk, scope, task, shapes->output)};
    return (struct outcome){end, end};
}

static struct outcome task_finish(struct walk *walk, struct scope scope)
{
    const struct task *task = scope.task;
    if (task->extension != NULL)
        return extension_visit(walk, scope);
    return result_apply(walk, scope,
                        task->kind == &task_try
                            ? try_visit(walk, scope)
                            : (struct outcome){body_visit(walk, scope), unreached});
}

static struct outcome task_resume(struct walk *walk, struct scope scope)
{
    const struct resumed_task *resumed = &shapes_of(walk, scope.task)->resumed;
    scope = scope_at(scope, resumed->open);
    scope.context = context_widen(walk, scope.context);
    scope.input = scope.dot;
    scope.has_started = true;
    if (is_reached(resumed->result))
        return result_apply(walk, scope, (struct outcome){resumed->result, unreached});
    return task_finish(walk, scope);
}

static struct outcome task_visit(struct walk *walk, const struct task *task, struct state entry,
                                 const struct variable *variables)
{
    struct task_shapes *shapes = shapes_of(walk, task);
    struct outcome resumed = {unreached, unreached};
    struct guards guards = {.count = 0};
    struct scope scope = {.task = task,
                          .dot = entry.data,
                          .context = entry.context,
                          .variables = variables,
                          .guards = &guards};
    if (!shapes_charge(walk->shapes, 16))
        return (struct outcome){unreached, unreached};
    shapes->variables = variables;
    shapes->is_inlined = walk->inlined_depth > 0;
    if (is_reached(shapes->resumed.open))
        resumed = task_resume(walk, scope);
    if (!is_reached(entry))
        return resumed;
    scope.context = context_widen(walk, scope.context);
    scope_test(walk->flow, scope, task->condition);
    scope.dot = validated(walk, task, scope.dot, task->input_schema);
    if (task->index == 0 && walk->flow->observe != NULL) { /* only lint looks at these */
        template_check(walk, scope, walk->flow->definition->attributes);
        template_check(walk, scope, walk->flow->definition->priority);
    }
    shapes->input = scope.input = scope.dot = scope_render(walk->flow, scope, task->input_from);
    template_check(walk, scope, task->timeout.text);
    const struct outcome outcome = task_finish(walk, scope);
    return (struct outcome){state_union(walk, resumed.normal, outcome.normal),
                            state_union(walk, resumed.caught, outcome.caught)};
}

/* Returns true if another pass is needed. */
static bool pass_run(struct data_flow *flow)
{
    struct task_shapes *root = &flow->tasks[0];
    struct walk walk = {.flow = flow,
                        .shapes = flow->shapes,
                        .pass = ++root->entry_read_in,
                        .ended = unreached,
                        .contexts = &shape_never};
    (void)task_visit(&walk, flow->definition->tasks[0], root->entry, NULL);
    return walk.needs_pass && !flow->shapes->is_exhausted;
}

void data_flow_clear(struct data_flow *flow, const struct shape *workflow_input)
{
    flow->workflow_input = workflow_input;
    flow->workflow = shape_field_set(flow->shapes, flow->known.workflow, BYTES_LITERAL("input"),
                                     workflow_input, 0);
    for (uint32_t i = 0; i < flow->definition->task_count; i++)
        flow->tasks[i] = (struct task_shapes){.entry = unreached};
}

struct data_flow *data_flow_new(const struct definition *definition, struct shapes *shapes)
{
    struct data_flow *flow = ARENA_NEW(shapes->arena, struct data_flow);
    struct task_shapes *tasks = arena_array(shapes->arena, definition->task_count, sizeof *tasks);
    if (flow == NULL || tasks == NULL)
        return NULL;
    const struct task *root = definition->tasks[0];
    *flow = (struct data_flow){.definition = definition, .shapes = shapes, .tasks = tasks};
    known_init(&flow->known, shapes, definition);
    data_flow_clear(flow, shape_of_schema(shapes, root->input_schema, task_origin(root)));
    tasks[0].entry = (struct state){flow->workflow_input,
                                    shape_of_value(shapes, value_empty_map, task_origin(root))};
    return flow;
}

void data_flow_propagate(struct data_flow *flow)
{
    while (pass_run(flow))
        continue;
}

struct data_flow *data_flow_solve(const struct definition *definition, struct arena *arena)
{
    struct shapes *shapes = ARENA_NEW(arena, struct shapes);
    if (shapes == NULL)
        return NULL;
    shapes_init(shapes, arena);
    struct data_flow *flow = data_flow_new(definition, shapes);
    if (flow != NULL)
        data_flow_propagate(flow);
    return flow;
}

void data_flow_observe(struct data_flow *flow, misuse_observer observe, void *user)
{
    flow->observe = observe;
    flow->user = user;
    (void)pass_run(flow);
    flow->observe = NULL;
}
