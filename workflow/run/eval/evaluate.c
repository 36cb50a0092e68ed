#include "workflow/run/eval/evaluate.h"

#include "proto/reasons/reasons.h"
#include "proto/text/json.h"
#include "proto/value/counted.h"
#include "proto/value/handle.h"
#include "workflow/definition/calls/flaws.h"
#include "workflow/definition/calls/reads.h"
#include "workflow/definition/read/node.h"
#include "workflow/definition/read/problem.h"
#include "workflow/expression/joins.h"
#include "workflow/expression/reads.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/eval/heavy.h"
#include "workflow/run/state/fault.h"
#include "workflow/run/state/value.h"
#include "workflow/run/storage/density.h"
#include "workflow/run/storage/value_cache.h"
#include "workflow/run/warnings/large_member.h"
#include "workflow/run/warnings/watch.h"
#include "workflow/schema/schema.h"
#include "workflow/time/duration.h"
#include "workflow/time/time.h"
#include "workflow/expression/large_path.h"

/* What $task tells of: in what an extension says, the extended task. */
static const struct task_frame *frame_described(const struct run *run, const struct place *place)
{
    for (size_t i = (size_t)(place->frame - place->token->frames) + 1; i-- > 0;) {
        const struct task_frame *frame = &place->token->frames[i];
        const bool is_in_lists = frame->phase == PHASE_BEFORE || frame->phase == PHASE_AFTER;
        if (wf_run_task(run, frame)->extension != NULL && (frame == place->frame || is_in_lists))
            return frame;
    }
    return place->frame;
}

/* What a task says, in an extension of it, but for what is told of it anyway. */
static uint32_t task_parts_pack(struct bytes source, struct buffer *out)
{
    static const char *const told[] = {"name",  "reference", "definition",
                                       "input", "startedAt", "output"};
    struct node_pairs pairs = node_pairs_of(source);
    struct node_pair pair;
    uint32_t count = 0;
    while (node_pair_next(&pairs, &pair)) {
        size_t i = 0;
        while (i < sizeof told / sizeof told[0] && !bytes_equal(pair.key, bytes_string(told[i])))
            i++;
        if (i < sizeof told / sizeof told[0])
            continue;
        pack_string(out, pair.key);
        pack_value(out, pair.value);
        count++;
    }
    return count;
}

/* $task, and all that it is made of. It holds a copy of the input, so the expressions of a task
 * share it. */
struct task_variable {
    const struct task *task; /* that of the frame: it may be an extension's */
    uint64_t started_us;
    struct bytes input, output;
    struct bytes value;
};

static bool is_made_alike(const struct task_variable *a, const struct task_variable *b)
{
    return a->task == b->task && a->started_us == b->started_us &&
           operand_is_shared(a->input, b->input) && operand_is_shared(a->output, b->output);
}

static enum pawl_error task_variable_make(struct decide *decide, struct task_variable *variable)
{
    const struct task *task = task_extended(variable->task);
    struct buffer *buffer = decide->scratch;
    size_t begin = buffer->size;
    struct bytes parts = {NULL, 0};
    uint32_t part_count = 0;
    if (variable->task->index != task->index) { /* an extension's */
        part_count = task_parts_pack(task->source, buffer);
        TRY(wf_scratch_take(decide, begin, &parts));
    }
    pack_map(buffer, part_count + (variable->output.size > 0 ? 6 : 5));
    pack_value(buffer, parts);
    pack_pair_string(buffer, "name", task->name);
    pack_pair_string(buffer, "reference", task->pointer);
    pack_text(buffer, "definition");
    pack_value(buffer, task->source);
    pack_text(buffer, "input");
    pack_value(buffer, variable->input);
    pack_text(buffer, "startedAt");
    time_descriptor_pack(variable->started_us, buffer);
    if (variable->output.size > 0) {
        pack_text(buffer, "output");
        pack_value(buffer, variable->output);
    }
    return wf_scratch_take(decide, begin, &variable->value);
}

static enum pawl_error task_variable(struct decide *decide, struct run *run,
                                     const struct place *place, struct bytes *out)
{
    const struct task_frame *frame = frame_described(run, place);
    struct task_variable wanted = {
        .task = wf_run_task(run, frame), .started_us = frame->started_us, .output = place->output};
    TRY(wf_value_get(decide, run, frame->raw_input, &wanted.input));
    if (run->task_variable == NULL || !is_made_alike(run->task_variable, &wanted)) {
        struct task_variable *kept = ARENA_NEW(decide->arena, struct task_variable);
        TRY(task_variable_make(decide, &wanted));
        *kept = wanted;
        run->task_variable = kept;
    }
    *out = run->task_variable->value;
    return PAWL_OK;
}

static enum pawl_error workflow_variable(struct decide *decide, struct run *run, struct bytes *out)
{
    const struct reliving now = {
        .run = run->id, .workflow_id = run->row.workflow_id, .started_us = run->row.started_us};
    const struct reliving *self = run->reliving != NULL ? run->reliving : &now;
    char id[37];
    struct bytes input;
    *out = run->workflow_variable;
    if (out->size > 0)
        return PAWL_OK;
    id128_format(self->run, id);
    TRY(wf_value_get(decide, run, run->row.input, &input));
    struct buffer *buffer = decide->scratch;
    size_t begin = buffer->size;
    pack_map(buffer, 5u + (run->row.started_by.size > 0) + (run->row.baggage.size > 0));
    pack_optional_string(buffer, "baggage", run->row.baggage);
    if (run->row.started_by.size > 0)
        pack_pair_string(buffer, "startedBy", run->row.started_by);
    pack_text(buffer, "id");
    pack_text(buffer, id);
    pack_pair_string(buffer, "workflowId", self->workflow_id);
    pack_text(buffer, "definition");
    pack_value(buffer, run->definition->value);
    pack_text(buffer, "input");
    const size_t input_at = buffer->size;
    pack_text(buffer, "startedAt");
    time_descriptor_pack(run_due_us(&run->row, self->started_us), buffer);
    if (buffer->is_failed)
        return PAWL_E_NO_MEMORY;

    const struct bytes head = bytes_of(buffer->data + begin, input_at - begin);
    const struct bytes tail = bytes_of(buffer->data + input_at, buffer->size - input_at);
    buffer->size = begin;
    value_cache_workflow(decide, head, input, tail, &run->workflow_variable);
    *out = run->workflow_variable;
    return PAWL_OK;
}

static enum pawl_error runtime_variable(struct decide *decide, struct bytes *out)
{
    struct buffer *buffer = decide->scratch;
    size_t begin = buffer->size;
    pack_map(buffer, 3);
    pack_text(buffer, "name");
    pack_text(buffer, "pawl");
    pack_text(buffer, "version");
    pack_text(buffer, PAWL_VERSION);
    pack_text(buffer, "metadata");
    pack_map(buffer, 0);
    return wf_scratch_take(decide, begin, out);
}

/* What the tasks around the place give it, and the error that is being looked at there. */
static enum pawl_error tasks_variable(struct decide *decide, struct run *run,
                                      const struct place *place, uint32_t slot, struct bytes *out)
{
    if (slot == place->error_slot) {
        *out = place->error;
        return PAWL_OK;
    }
    bool is_given = false;
    *out = value_null;
    for (uint32_t i = 0; i < place->token->frame_count && !is_given; i++) {
        const struct task_frame *frame = &place->token->frames[i];
        const struct task_kind *kind = wf_run_task(run, frame)->kind;
        if (kind->variable != NULL)
            TRY(kind->variable(decide, run, frame, slot, out, &is_given));
    }
    return PAWL_OK;
}

enum pawl_error wf_variable_get(struct decide *decide, struct run *run, const struct place *place,
                                uint32_t slot, struct bytes *out)
{
    uint32_t number;
    if (place->kept != NULL && place->kept[slot].size > 0) {
        *out = place->kept[slot];
        return PAWL_OK;
    }
    switch ((enum variable_slot)slot) {
    case SLOT_CONTEXT:
        number = *wf_token_context(run, place->token, place->is_inside ? NULL : place->frame);
        *out = value_empty_map;
        return number != 0 ? wf_value_get(decide, run, number, out) : PAWL_OK;
    case SLOT_INPUT:
        return wf_value_get(decide, run, place->frame->input, out);
    case SLOT_OUTPUT:
        *out = place->output.size > 0 ? place->output : value_null;
        return PAWL_OK;
    case SLOT_TASK:
        return task_variable(decide, run, place, out);
    case SLOT_WORKFLOW:
        return workflow_variable(decide, run, out);
    case SLOT_RUNTIME:
        return runtime_variable(decide, out);
    case SLOT_TASKS_FIRST:
        break;
    }
    return tasks_variable(decide, run, place, slot, out);
}

/* What one expression may spend here: many of them in one task share what the task may. */
static uint64_t fuel_left(const struct decide *decide)
{
    const uint64_t left =
        decide->fuel_end > decide->fuel_spent ? decide->fuel_end - decide->fuel_spent : 0;
    return left < EXPRESSION_FUEL ? left : EXPRESSION_FUEL;
}

/* The rest of the arena is for what ends the decision: values, rows and the record. */
static enum pawl_error memory_check(struct decide *decide)
{
    if (decide->arena->used - decide->arena_begin <= ARENA_BYTES_MAX / 2)
        return PAWL_OK;
    return wf_fault(decide, PROBLEM_EXPRESSION,
                    "the expressions of a task take too much memory; the limit is %zu MiB",
                    ARENA_BYTES_MAX / 2 >> 20);
}

static enum pawl_error heavy_get(struct decide *decide, const struct run *run,
                                 struct evaluation asked, struct bytes *value_out,
                                 struct pawl_diag *diag)
{
    asked.namespace_name = run->row.namespace_name;
    asked.is_relived = run->reliving != NULL;
    return wf_heavy_get(decide, &asked, value_out, diag);
}

static bool is_error_slot(const struct run *run, const struct place *place, uint32_t slot)
{
    if (slot == place->error_slot)
        return true;
    if (place->token == NULL) /* a migration or a late result, which has only kept variables */
        return false;

    for (uint32_t i = 0; i < place->token->frame_count; i++) {
        const struct task_frame *frame = &place->token->frames[i];
        const struct catch_spec *spec = wf_run_task(run, frame)->catch_spec;
        if (spec != NULL && frame->phase == PHASE_CATCH && spec->error_slot == slot)
            return true;
    }
    return false;
}

/* Removes `data` from an error that the expression uses whole, unless it names that member. The
 * data can have 16 KiB, so 64 collected errors would otherwise reach the limit of a value. */
static enum pawl_error error_reduce(struct decide *decide, const struct expression *expression,
                                    uint32_t slot, struct bytes *error)
{
    if (error_data_unpack(*error).value.size == 0)
        return PAWL_OK;

    bool uses_whole = false, names_data = false;
    expression_note_member(expression, slot, BYTES_LITERAL("data"), &uses_whole, &names_data);
    if (!uses_whole || names_data)
        return PAWL_OK;

    struct problem problem;
    const size_t begin = decide->scratch->size;
    problem_unpack(*error, &problem);
    problem.data = (struct error_data){0};
    problem_pack(&problem, decide->scratch);
    return wf_scratch_take(decide, begin, error);
}

static inline enum pawl_error variables_get(struct decide *decide, struct run *run,
                                            const struct place *place,
                                            const struct expression *expression,
                                            struct bytes variables[EXPRESSION_SLOTS_MAX],
                                            bool *is_large_out)
{
    uint64_t used = expression_slots_used(expression);
    TRY(memory_check(decide));
    for (uint32_t slot = 0; used != 0; slot++, used >>= 1)
        if ((used & 1) != 0) {
            TRY(wf_variable_get(decide, run, place, slot, &variables[slot]));
            if (slot >= SLOT_TASKS_FIRST && is_error_slot(run, place, slot))
                TRY(error_reduce(decide, expression, slot, &variables[slot]));
            *is_large_out |= variables[slot].size >= SERIES_BYTES_MIN;
        }
    return PAWL_OK;
}

static bool has_large_dot(const struct place *place)
{
    return place->dot.size >= SERIES_BYTES_MIN || place->dot.data == NULL;
}

static void series_open(struct decide *decide, struct run *run)
{
    if (run->series != NULL)
        return;

    run->series = expression_series_new(decide->arena);
    if (decide->values != NULL)
        expression_series_use_memos(run->series, &decide->values->memos);
}

static enum pawl_error series_input_get(struct decide *decide, struct run *run,
                                        const struct place *place,
                                        const struct expression *expression,
                                        struct series_value *input_out)
{
    *input_out = (struct series_value){.bytes = place->dot};
    if (place->dot.data != NULL)
        return PAWL_OK;
    if (!wf_value_is_lazy(run, place->dot_number) || expression_reads_input(expression))
        return wf_value_peek(decide, run, place->dot_number, input_out);

    input_out->bytes = value_null;
    return PAWL_OK;
}

/* Like wf_light_get, as part of the run's series. */
static enum pawl_error series_get(struct decide *decide, struct run *run, const struct place *place,
                                  const struct evaluation *asked, struct series_value *value_out,
                                  struct pawl_diag *diag)
{
    struct series_value input;
    series_open(decide, run);
    TRY(series_input_get(decide, run, place, asked->expression, &input));
    const uint64_t given = fuel_left(decide);
    uint64_t fuel = given;
    const struct expression_context context = {.variables = asked->variables,
                                               .now_us = decide->begun_us,
                                               .fuel = &fuel,
                                               .arena = decide->arena,
                                               .zones = &decide->zones,
                                               .doubts = asked->doubts,
                                               .has_traced_null = asked->has_traced_null,
                                               .large_path = asked->large_path,
                                               .compares_handles = asked->compares_handles};
    if (wf_heavy_is_next(decide))
        return PAWL_E_LIMIT;
    const enum pawl_error error = expression_series_evaluate(run->series, asked->expression,
                                                             &context, input, value_out, diag);
    decide->fuel_spent += given - fuel;
    return error;
}

static bool is_watched(const struct decide *decide, const struct place *place)
{
    return place->token == decide->watch.token && place->frame != NULL;
}

static enum pawl_error doubts_raise(struct decide *decide, struct run *run,
                                    const struct place *place, struct doubts doubts)
{
    const struct task *task = wf_run_task(run, place->frame);

    for (size_t i = 0; i < doubts.count; i++) {
        struct doubt doubt = doubts.at[i];
        /* That fix chooses the first output, but a loop needs a list. */
        if (doubt.check == DOUBT_SECOND_OUTPUT && task->source.size > 0 &&
            value_map_part(task->source, BYTES_LITERAL("for")).size > 0)
            doubt.fix = bytes_of(NULL, 0);
        TRY(wf_doubt_raise(decide, run, task, doubt));
    }
    return PAWL_OK;
}

/* `spent` is the fuel of the evaluation. This work is bounded by it, and is not counted, so that
 * observing changes no outcome. */
static enum pawl_error joins_observe(struct decide *decide, struct run *run,
                                     const struct place *place, const struct bytes *variables,
                                     struct evaluated evaluated, uint64_t spent)
{
    enum { FUEL_MIN = 4096 };
    uint64_t fuel = FUEL_MIN + (spent < EXPRESSION_FUEL / 4 ? 4 * spent : EXPRESSION_FUEL);
    const struct expression_context context = {.variables = variables,
                                               .now_us = decide->begun_us,
                                               .fuel = &fuel,
                                               .arena = decide->arena,
                                               .zones = &decide->zones};

    TRY(series_input_get(decide, run, place, evaluated.expression, &evaluated.input));
    expression_observe_joins(&evaluated, &context, place->joins);
    return PAWL_OK;
}

static enum pawl_error look_stop(struct decide *decide, struct run *run, const struct place *place,
                                 const struct expression *expression, struct bytes path)
{
    struct doubt doubt = {.check = DOUBT_LARGE_MEMBER,
                          .expression = expression_quote(expression, decide->arena),
                          .subject = path};
    if (place->is_merge) { /* its program is ours, and its input is a list of contexts */
        const uint8_t *key = path.size > 0 ? memchr(path.data + 1, '.', path.size - 1) : NULL;
        doubt.expression = BYTES_LITERAL("$context");
        doubt.subject = bytes_of(key, key != NULL ? (size_t)(path.data + path.size - key) : 0);
    }
    return wf_large_stop(decide, run, place->token, doubt);
}

/* The parts of a value fit, their sum may not. */
static enum pawl_error sum_check(struct decide *decide, struct bytes value)
{
    struct pawl_diag diag;
    enum pawl_error error = wf_value_check(decide, value, &diag);
    if (error == PAWL_E_LIMIT || error == PAWL_E_INVALID)
        return wf_fault(decide, PROBLEM_EXPRESSION, "%s", diag.text);
    return error;
}

/* An expression knows no limit on nodes, but a cluster that is being upgraded has one. */
static enum pawl_error density_check(struct decide *decide, struct run *run,
                                     struct series_value value)
{
    if (value.bytes.size <= DENSE_VALUE_NODES || wf_takes_dense_values(decide))
        return PAWL_OK;

    if (value.deferred != NULL)
        TRY(expression_series_encode(run->series, value.deferred, &decide->fuel_spent,
                                     &value.bytes));
    return sum_check(decide, value.bytes);
}

static enum pawl_error evaluate_deferring(struct decide *decide, struct run *run,
                                          const struct place *place,
                                          const struct expression *expression,
                                          struct series_value *value_out)
{
    struct bytes variables[EXPRESSION_SLOTS_MAX]; /* only those that it names */
    bool is_large = has_large_dot(place);
    TRY(variables_get(decide, run, place, expression, variables, &is_large));
    struct doubts doubts = {NULL, 0};
    bool has_traced_null = false;
    struct bytes large_path = {NULL, 0};
    struct evaluation asked = {.expression = expression,
                               .input = place->dot,
                               .variables = variables,
                               .doubts = is_watched(decide, place) ? &doubts : NULL,
                               .has_traced_null = &has_traced_null,
                               .large_path = &large_path,
                               .compares_handles = place->is_merge};
    struct pawl_diag diag;
    const uint64_t fuel_before = decide->fuel_spent;
    value_out->deferred = NULL;
    enum pawl_error error =
        is_large ? series_get(decide, run, place, &asked, value_out, &diag)
                 : wf_light_get(decide, &asked, fuel_left(decide), &value_out->bytes, &diag);
    if (error == PAWL_E_LIMIT) {
        if (asked.input.data == NULL)
            TRY(wf_value_get(decide, run, place->dot_number, &asked.input));
        error = heavy_get(decide, run, asked, &value_out->bytes, &diag);
    }
    if (doubts.count > 0) /* first, because an error can follow from a doubtful decision */
        TRY(doubts_raise(decide, run, place, doubts));
    if (error == PAWL_E_EXPRESSION)
        return wf_fault(decide, PROBLEM_EXPRESSION, "%s", diag.text);
    if (error == PAWL_E_LARGE)
        return look_stop(decide, run, place, expression, large_path);
    TRY(error);
    TRY(density_check(decide, run, *value_out));
    if (place->joins == NULL)
        return PAWL_OK;

    const struct evaluated evaluated = {.expression = expression,
                                        .series = is_large ? run->series : NULL,
                                        .result = *value_out,
                                        .has_traced_null = has_traced_null};
    return joins_observe(decide, run, place, variables, evaluated,
                         decide->fuel_spent - fuel_before);
}

static inline enum pawl_error evaluate(struct decide *decide, struct run *run,
                                       const struct place *place,
                                       const struct expression *expression, struct bytes *value_out)
{
    struct series_value value;
    TRY(evaluate_deferring(decide, run, place, expression, &value));
    if (value.deferred != NULL)
        return expression_series_encode(run->series, value.deferred, &decide->fuel_spent,
                                        value_out);
    *value_out = value.bytes;
    return PAWL_OK;
}

enum pawl_error wf_evaluate_truth(struct decide *decide, struct run *run, const struct place *place,
                                  const struct expression *expression, bool *truth_out)
{
    struct bytes value;
    struct value_head head;
    TRY(evaluate(decide, run, place, expression, &value));
    struct value_cursor cursor = value_cursor_of(value);
    TRY(value_next(&cursor, &head));
    if (head.kind == VALUE_STRING && text_spells_false(head.bytes) && is_watched(decide, place))
        TRY(wf_doubt_raise(
            decide, run, wf_run_task(run, place->frame),
            (struct doubt){.check = DOUBT_TEXT_CONDITION,
                           .expression = expression_quote(expression, decide->arena)}));
    *truth_out = head.kind != VALUE_NULL && (head.kind != VALUE_BOOL || head.boolean);
    return PAWL_OK;
}

static enum pawl_error render(struct decide *decide, struct run *run, const struct place *place,
                              const struct template *template, struct buffer *out);

/* Strings go into a text as they are, other values as JSON. For a large one that is work like any
 * other, and may be heavy. */
static enum pawl_error text_add(struct decide *decide, struct run *run, struct buffer *text,
                                struct bytes value)
{
    enum { BYTES_FEW = 1024 };
    struct bytes string;
    if (value.size > BYTES_FEW && value_kind_of(value) != VALUE_STRING) {
        const struct place place = {.dot = value};
        const struct expression *to_json;
        TRY(expression_compile(BYTES_LITERAL("tojson"), NULL, decide->arena, &to_json, NULL));
        TRY(evaluate(decide, run, &place, to_json, &value));
    }
    if (value_string(value, &string))
        buffer_append(text, string.data, string.size);
    else
        json_write(value, JSON_COMPACT, text);
    return text->is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

/* Before the rest is added to it: what is far too large need not be put together. */
static enum pawl_error part_check(struct decide *decide, const struct buffer *out, size_t begin)
{
    if (out->size - begin <= VALUE_BYTES_MAX)
        return PAWL_OK;
    return wf_fault(decide, PROBLEM_EXPRESSION, "a value can have at most %zu bytes",
                    VALUE_BYTES_MAX);
}

static void part_observe(const struct place *place, enum part_origin origin, struct bytes text)
{
    if (place->joins != NULL)
        place->joins->note(place->joins, &(struct joined_part){.origin = origin, .text = text});
}

static enum pawl_error render_text(struct decide *decide, struct run *run,
                                   const struct place *place, const struct template *template,
                                   struct buffer *out)
{
    size_t begin = out->size;
    struct bytes value, text;
    for (size_t i = 0; i < template->count; i++) {
        const struct template *part = &template->parts[i];
        if (part->kind == TEMPLATE_VALUE) {
            buffer_append(out, part->value.data, part->value.size);
            part_observe(place, PART_LITERAL, part->value);
            continue;
        }
        if (place->joins != NULL)
            place->joins->is_in_text = true;
        TRY(evaluate(decide, run, place, part->expression, &value));
        if (value_has_handle(value))
            return look_stop(decide, run, place, part->expression,
                             value_kind_of(value) != VALUE_HANDLE
                                 ? value_large_path(value, decide->arena)
                                 : bytes_of(NULL, 0));
        TRY(text_add(decide, run, out, value));
        TRY(part_check(decide, out, begin));
    }
    text = BYTES_LITERAL("");
    if (out->size > begin) /* taking no bytes would count as a lack of memory */
        TRY(wf_scratch_take(decide, begin, &text));
    pack_string(out, text);
    return PAWL_OK;
}

/* Renders one part of a map or an array, and tells the observer which. The elements of an array
 * with secrets are the parts of one string. */
static enum pawl_error render_observed(struct decide *decide, struct run *run,
                                       const struct place *place, const struct template *template,
                                       size_t index, struct buffer *out)
{
    const struct template *part = &template->parts[index];
    if (template->has_secret && part->kind == TEMPLATE_VALUE)
        part_observe(place, PART_VALUE, PART_OPAQUE);
    if (template->has_secret || part->kind == TEMPLATE_VALUE)
        return render(decide, run, place, part, out);

    place->joins->enter(place->joins,
                        template->kind == TEMPLATE_MAP ? template->keys[index] : bytes_of(NULL, 0));
    TRY(render(decide, run, place, part, out));
    place->joins->leave(place->joins);
    return PAWL_OK;
}

static enum pawl_error render_parts(struct decide *decide, struct run *run,
                                    const struct place *place, const struct template *template,
                                    struct buffer *out)
{
    const size_t begin = out->size;
    for (size_t i = 0; i < template->count; i++) {
        if (template->kind == TEMPLATE_MAP)
            pack_string(out, template->keys[i]);
        TRY(place->joins != NULL ? render_observed(decide, run, place, template, i, out)
                                 : render(decide, run, place, &template->parts[i], out));
        TRY(part_check(decide, out, begin));
    }
    return PAWL_OK;
}

static enum pawl_error render_within(struct decide *decide, struct run *run,
                                     const struct place *place, const struct template *template,
                                     struct buffer *out)
{
    struct place inner = *place;
    struct place outer = *place;
    outer.joins = NULL; /* its value is the input of the arguments, not a part of them */
    TRY(wf_render_data(decide, run, &outer, &template->parts[0], &inner.dot));
    return render(decide, run, &inner, &template->parts[1], out);
}

static enum pawl_error render(struct decide *decide, struct run *run, const struct place *place,
                              const struct template *template, struct buffer *out)
{
    struct bytes value;
    switch (template->kind) {
    case TEMPLATE_VALUE:
        pack_value(out, template->value);
        return PAWL_OK;
    case TEMPLATE_EXPRESSION:
        TRY(evaluate(decide, run, place, template->expression, &value));
        pack_value(out, value);
        return PAWL_OK;
    case TEMPLATE_TEXT:
        return render_text(decide, run, place, template, out);
    case TEMPLATE_ARRAY:
        pack_array(out, (uint32_t) template->count);
        return render_parts(decide, run, place, template, out);
    case TEMPLATE_MAP:
        pack_map(out, (uint32_t) template->count);
        return render_parts(decide, run, place, template, out);
    case TEMPLATE_WITHIN:
        return render_within(decide, run, place, template, out);
    }
    return PAWL_E_INTERNAL;
}

/* Far from every limit of a value: a map or array of a few scalars, put together from values. */
static bool is_small(struct bytes value)
{
    enum { HEADS_FEW = 32 };
    struct value_cursor cursor = value_cursor_of(value);
    struct value_head head;
    for (int count = 0; count < HEADS_FEW && cursor.at != cursor.end; count++)
        if (value_next(&cursor, &head) != PAWL_OK ||
            (count > 0 && (head.kind == VALUE_MAP || head.kind == VALUE_ARRAY)))
            return false;
    return cursor.at == cursor.end && value.size <= VALUE_BYTES_MAX;
}

enum pawl_error wf_render_data(struct decide *decide, struct run *run, const struct place *place,
                               const struct template *template, struct bytes *value_out)
{
    if (template->kind == TEMPLATE_VALUE) {
        *value_out = template->value;
        return PAWL_OK;
    }
    if (template->kind == TEMPLATE_EXPRESSION)
        return evaluate(decide, run, place, template->expression, value_out);
    size_t begin = decide->scratch->size;
    struct bytes value;
    enum pawl_error error = render(decide, run, place, template, decide->scratch);
    if (error != PAWL_OK)
        decide->scratch->size = begin;
    TRY(error);
    TRY(wf_scratch_take(decide, begin, &value));
    decide->fuel_spent += value.size / 64;
    if (!is_small(value))
        TRY(sum_check(decide, value));
    *value_out = value;
    return PAWL_OK;
}

enum pawl_error wf_render(struct decide *decide, struct run *run, const struct place *place,
                          const struct template *template, struct bytes *value_out)
{
    TRY(wf_render_data(decide, run, place, template, value_out));
    return wf_small_check(decide, run, place->token, template, *value_out);
}

enum pawl_error wf_arguments_render(struct decide *decide, struct run *run,
                                    const struct place *place, struct bytes type,
                                    const struct template *with, struct bytes *arguments_out,
                                    struct flaws *flaws_out)
{
    const bool is_observed = with->kind != TEMPLATE_VALUE && step_is_connector(type);
    *flaws_out = (struct flaws){.is_observed = is_observed};
    if (!is_observed)
        return wf_render_data(decide, run, place, with, arguments_out);

    struct place observed = *place;
    observed.joins = flaw_search_new(decide->arena, type, &flaws_out->list);

    TRY(wf_render_data(decide, run, &observed, with, arguments_out));
    return flaw_search_error(observed.joins);
}

/* Builds a map around its large parts without copying them. */
static enum pawl_error map_render(struct decide *decide, struct run *run, const struct place *place,
                                  const struct template *template, struct series_value *value_out)
{
    struct bytes *values = arena_array(decide->arena, template->count, sizeof *values);
    struct template *parts = arena_array(decide->arena, template->count, sizeof *parts);
    struct template rendered = *template;
    size_t size = 0;
    for (rendered.count = 0; rendered.count < template->count && size <= VALUE_BYTES_MAX;
         rendered.count++) {
        const size_t i = rendered.count;
        TRY(wf_render_data(decide, run, place, &template->parts[i], &values[i]));
        parts[i] = (struct template){.kind = TEMPLATE_VALUE, .value = values[i]};
        size += values[i].size;
    }
    series_open(decide, run);
    uint64_t fuel = EXPRESSION_FUEL;
    const enum pawl_error error = expression_series_object(
        run->series, rendered.count, template->keys, values, &fuel, value_out);
    decide->fuel_spent += EXPRESSION_FUEL - fuel;
    if (error != PAWL_E_LIMIT)
        return error == PAWL_OK ? density_check(decide, run, *value_out) : error;
    rendered.parts = parts; /* the ordinary way reports the limit, if there is one */
    return wf_render_data(decide, run, place, &rendered, &value_out->bytes);
}

enum pawl_error wf_render_value(struct decide *decide, struct run *run, const struct place *place,
                                const struct template *template, uint32_t *number_out)
{
    struct series_value value = {.deferred = NULL};
    if (template->kind == TEMPLATE_EXPRESSION)
        TRY(evaluate_deferring(decide, run, place, template->expression, &value));
    else if (template->kind == TEMPLATE_MAP && has_large_dot(place))
        TRY(map_render(decide, run, place, template, &value));
    else
        TRY(wf_render_data(decide, run, place, template, &value.bytes));
    return wf_value_add_deferred(decide, run, value, number_out);
}

static enum pawl_error schema_ask(struct decide *decide, struct run *run, struct bytes schema,
                                  struct bytes value, const char *what)
{
    struct pawl_diag diag;
    const uint64_t given = fuel_left(decide);
    uint64_t fuel = given;
    struct bytes mismatch = {NULL, 0}, large_path = {NULL, 0};
    const struct schema_means means = {.arena = decide->arena,
                                       .mismatch = &mismatch,
                                       .large_path = &large_path,
                                       .fuel = &fuel,
                                       .has_jq_patterns = run->definition->has_jq_patterns};
    TRY(memory_check(decide));
    enum pawl_error error =
        wf_heavy_is_next(decide) ? PAWL_E_LIMIT : schema_hold(schema, value, &means, &diag);
    decide->fuel_spent += given - fuel;
    if (error == PAWL_E_LIMIT) {
        const struct evaluation heavy = {.has_jq_patterns = means.has_jq_patterns,
                                         .schema = schema,
                                         .input = value,
                                         .large_path = &large_path};
        error = heavy_get(decide, run, heavy, &mismatch, &diag);
    }
    if (error == PAWL_E_LARGE)
        return wf_large_stop(decide, run, decide->watch.token,
                             (struct doubt){.check = DOUBT_LARGE_MEMBER,
                                            .subject = large_path,
                                            .argument = wf_text(decide, "schema of the %s", what)});
    if (error != PAWL_E_EXPRESSION)
        return error;

    error =
        wf_fault(decide, PROBLEM_VALIDATION, "the %s does not fit its schema: %s", what, diag.text);
    decide->fault.reason = (struct reason){REASON(SCHEMA_MISMATCH).name, mismatch};
    return error;
}

enum pawl_error wf_schema_hold(struct decide *decide, struct run *run, struct bytes schema,
                               struct bytes value, const char *what)
{
    return schema.size == 0 ? PAWL_OK : schema_ask(decide, run, schema, value, what);
}

enum pawl_error wf_duration(struct decide *decide, struct run *run, const struct place *place,
                            const struct duration *duration, uint64_t *us_out)
{
    *us_out = duration->us;
    if (duration->text == NULL)
        return PAWL_OK;
    struct bytes value;
    TRY(wf_render(decide, run, place, duration->text, &value));
    return wf_duration_read(decide, value, us_out);
}

enum pawl_error wf_duration_read(struct decide *decide, struct bytes value, uint64_t *us_out)
{
    const char *problem = "";
    int64_t us;
    if (!duration_read(value, &us, &problem))
        return wf_fault(decide, PROBLEM_EXPRESSION, "the expression gave %s", problem);
    *us_out = us < 0 ? 0 : (uint64_t)us; /* until a moment that has passed */
    return PAWL_OK;
}

enum pawl_error wf_place_of_input(struct decide *decide, struct run *run, const struct token *token,
                                  const struct task_frame *frame, struct place *place_out)
{
    *place_out = (struct place){.token = token, .frame = frame, .dot_number = frame->input};
    return wf_value_get_lazily(decide, run, frame->input, &place_out->dot);
}
