#include "workflow/expression/expression.h"

#include "proto/memory/arena_try.h"
#include "workflow/expression/data/extent.h"
#include "workflow/expression/data/large.h"
#include "workflow/expression/data/memo.h"
#include "workflow/expression/data/text.h"
#include "workflow/expression/explain.h"
#include "workflow/expression/large_path.h"
#include "workflow/expression/machine.h"

enum { REPORT_BYTES_MAX = 400 };

/* As much of a text as a diag takes, in whole characters. */
static struct bytes brief(const struct text *text)
{
    size_t size = text->size;
    if (size > REPORT_BYTES_MAX) {
        size = REPORT_BYTES_MAX;
        while (size > 0 && (text->data[size] & 0xc0) == 0x80)
            size--;
    }
    return bytes_of(text->data, size);
}

static enum pawl_error report_limit(struct work *work, const struct expression_context *context,
                                    struct pawl_diag *diag)
{
    const size_t bytes_max = context->arena_bytes_max;
    return work_limit_report(work, "expression", *context->fuel,
                             bytes_max != 0 ? bytes_max : EXPRESSION_ARENA_MAX, diag);
}

/* What a person reads: the error as text, or the limit that was passed. */
static enum pawl_error report(struct work *work, const struct expression_context *context,
                              struct bytes *error_out, struct pawl_diag *diag)
{
    struct text text = {.work = work};
    const struct datum error = work->error;
    struct bytes value;
    if (work->failure != PAWL_E_EXPRESSION)
        return report_limit(work, context, diag);
    text_append_plain(&text, error);
    if (text.is_failed || !datum_encode(work, error, &value))
        return report_limit(work, context, diag);
    if (error_out != NULL)
        *error_out = value;
    const struct bytes message = brief(&text);
    return diag_fail(diag, PAWL_E_EXPRESSION, "%.*s", (int)message.size,
                     (const char *)message.data);
}

/* Handles are never computed, so the member is in the input or in a variable. */
static enum pawl_error report_large(struct work *work, const struct expression *expression,
                                    const struct expression_context *context, struct datum input,
                                    struct pawl_diag *diag)
{
    struct bytes path = {};
    if (expression_reads_input(expression)) /* a variable can be the same memory */
        path = large_path(work->arena, (struct bytes){}, input, work->looked_at);
    for (uint32_t slot = 0; slot < EXPRESSION_SLOTS_MAX && path.data == nullptr; slot++)
        if ((expression->slots_used >> slot & 1) != 0)
            path = large_path(work->arena, expression_slot_name(expression, slot),
                              datum_of_value(context->variables[slot]), work->looked_at);

    if (context->large_path != nullptr)
        *context->large_path = path;
    return diag_fail(diag, PAWL_E_LARGE, "the expression would look inside the large member '%.*s'",
                     (int)path.size, (const char *)path.data);
}

struct bytes value_large_path(struct bytes value, struct arena *arena)
{
    return large_path(arena, (struct bytes){}, datum_of_value(value), nullptr);
}

struct heavy_budget heavy_budget_of(size_t node_count)
{
    const size_t scale = node_count > 0 ? (node_count - 1) / DENSE_VALUE_NODES + 1 : 1;
    const uint64_t fuel = scale * (uint64_t)HEAVY_FUEL;
    const size_t arena_bytes = scale * HEAVY_ARENA_MAX;

    return (struct heavy_budget){fuel < DENSE_FUEL_MAX ? fuel : DENSE_FUEL_MAX,
                                 arena_bytes < DENSE_ARENA_MAX ? arena_bytes : DENSE_ARENA_MAX};
}

/* The arena may grow by so much, whatever it may hold altogether. */
static size_t arena_limit(const struct arena *arena, size_t bytes_max)
{
    const size_t whole = arena->limit != 0 ? arena->limit : ARENA_BYTES_MAX;
    const size_t own = arena->used + (bytes_max != 0 ? bytes_max : EXPRESSION_ARENA_MAX);
    return own < whole ? own : whole;
}

/* Whatever the search meets, such as an error or a limit, has no bearing on the first output. */
static void second_output_seek(struct machine *machine, const struct expression *expression)
{
    struct work *work = machine->work;
    const uint32_t checked = work->checked;

    work->checked = 0;
    const bool has_second = machine_has_more(machine);
    work->checked = checked;
    work->failure = PAWL_OK;
    work->looked_at = NULL;
    if (has_second)
        suspicion_note(work, DOUBT_SECOND_OUTPUT, (struct suspicion){.node = expression->root});
}

static bool take_first(void *user, struct bytes value)
{
    struct bytes *first = user;
    *first = value;
    return false;
}

static inline enum pawl_error run(struct machine *machine, const struct expression *expression,
                                  struct datum input, struct bytes *error_out,
                                  struct pawl_diag *diag)
{
    ARENA_CHECKED; /* the limit of an expression is a fault of the workflow, or makes it heavy */
    const struct expression_context *context = machine->context;
    const size_t limit = context->arena->limit;
    context->arena->limit = arena_limit(context->arena, context->arena_bytes_max);
    struct work *work = machine->work;
    work->zones = context->zones;
    work->compares_handles = context->compares_handles;
    enum pawl_error error = PAWL_OK;
    if (!machine_run(machine, expression->root, input))
        error = report(work, context, error_out, diag);
    else if (machine->fork_count > 0 && machine->each == take_first && work->checked != 0)
        second_output_seek(machine, expression);
    context->arena->limit = limit;
    if (error != PAWL_OK && work->looked_at != NULL)
        error = report_large(work, expression, context, input, diag);
    *context->fuel = work->fuel;

    if (work->has_traced_null && context->has_traced_null != NULL)
        *context->has_traced_null = true;
    if (work->suspicions != NULL && error != PAWL_E_LIMIT)
        TRY(suspicions_explain(work, expression, context->doubts));
    return error;
}

enum pawl_error expression_evaluate_each(const struct expression *expression,
                                         const struct expression_context *context,
                                         expression_each each, void *user, struct bytes *error_out,
                                         struct pawl_diag *diag)
{
    struct work work = {.arena = context->arena,
                        .fuel = *context->fuel,
                        .now_us = context->now_us,
                        .output_bytes_max = context->output_bytes_max,
                        .checked = context->doubts != NULL};
    struct machine machine = {.work = &work, .context = context, .each = each, .user = user};
    return run(&machine, expression, datum_of_value(context->input), error_out, diag);
}

enum pawl_error expression_evaluate(const struct expression *expression,
                                    const struct expression_context *context,
                                    struct bytes *value_out, struct bytes *error_out,
                                    struct pawl_diag *diag)
{
    struct bytes first = value_null;
    TRY(expression_evaluate_each(expression, context, take_first, &first, error_out, diag));
    *value_out = first;
    return PAWL_OK;
}

/* ---- series ---- */

struct expression_series {
    struct work work; /* keeps the opened views, and numbers all edits apart */
    struct extents extents;
    struct datum deferred;
    uint32_t evaluation_count;
};

struct expression_series *expression_series_new(struct arena *arena)
{
    struct expression_series *series = ARENA_NEW(arena, struct expression_series);
    if (series != NULL)
        series->work = (struct work){.arena = arena, .extents = &series->extents};
    return series;
}

void expression_series_use_memos(struct expression_series *series, struct memos *memos)
{
    series->extents.memos = memos;
}

struct work *series_work(struct expression_series *series)
{
    return &series->work;
}

static struct work *series_begin(struct expression_series *series, uint64_t fuel)
{
    struct work *work = &series->work;
    work->fuel = fuel;
    work->failure = PAWL_OK;
    work->limit = NULL;
    work->looked_at = NULL;
    work->checked = 0;
    work->has_traced_null = false;
    work->suspicions = NULL;
    work->deferred = &series->deferred;
    return work;
}

static enum pawl_error series_result(struct expression_series *series, struct bytes value,
                                     struct series_value *value_out)
{
    *value_out = (struct series_value){.bytes = value};
    if (value.data != NULL)
        return PAWL_OK;
    struct datum *deferred = ARENA_NEW(series->work.arena, struct datum);
    if (deferred == NULL)
        return PAWL_E_NO_MEMORY;
    *deferred = series->deferred;
    value_out->deferred = deferred;
    return PAWL_OK;
}

enum pawl_error expression_series_evaluate(struct expression_series *series,
                                           const struct expression *expression,
                                           const struct expression_context *context,
                                           struct series_value input,
                                           struct series_value *value_out, struct pawl_diag *diag)
{
    struct bytes first = value_null;
    struct work *work = series_begin(series, *context->fuel);
    struct machine machine = {.work = work, .context = context, .each = take_first, .user = &first};
    work->now_us = context->now_us;
    work->checked = context->doubts != NULL ? ++series->evaluation_count : 0;
    TRY(run(&machine, expression,
            input.deferred != NULL ? *input.deferred : datum_of_value(input.bytes), NULL, diag));
    return series_result(series, first, value_out);
}

enum pawl_error expression_series_object(struct expression_series *series, size_t count,
                                         const struct bytes *keys, const struct bytes *values,
                                         uint64_t *fuel, struct series_value *value_out)
{
    struct work *work = series_begin(series, *fuel);
    struct datum object;
    struct bytes value;
    bool is_done = datum_object_new(work, (uint32_t)count, &object);
    for (size_t i = 0; i < count && is_done; i++)
        is_done = datum_object_put(work, &object, datum_text(keys[i]), datum_of_value(values[i]));
    is_done = is_done && datum_encode(work, object, &value);
    *fuel = work->fuel;
    return is_done ? series_result(series, value, value_out) : PAWL_E_LIMIT;
}

enum pawl_error expression_series_encode(struct expression_series *series,
                                         const struct datum *deferred, uint64_t *fuel_spent,
                                         struct bytes *value_out)
{
    struct work *work = series_begin(series, HEAVY_FUEL);
    work->deferred = NULL;
    const bool is_done = datum_encode(work, *deferred, value_out);
    *fuel_spent += HEAVY_FUEL - work->fuel;
    return is_done ? PAWL_OK : PAWL_E_NO_MEMORY; /* it was measured before */
}
