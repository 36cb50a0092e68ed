#include "workflow/run/eval/computation.h"

#include "proto/base/limits.h"
#include "proto/memory/arena_try.h"
#include "proto/reasons/doubts.h"
#include "proto/value/handle.h"
#include "workflow/definition/clauses/task.h"
#include "workflow/definition/defaults.h"
#include "workflow/expression/expression.h"
#include "workflow/rows/planted.h"
#include "workflow/rows/state.h"
#include "workflow/schema/schema.h"

static struct heavy_budget budget_of(const struct computation *computation)
{
    size_t node_count = 0;
    for (size_t i = OPERAND_INPUT; i < computation->operand_count; i++) {
        const bool is_name = i >= OPERAND_VARIABLES && (i - OPERAND_VARIABLES) % 2 == 0;
        node_count += is_name ? 0 : value_node_count(computation->operands[i]);
    }
    return heavy_budget_of(node_count);
}

static enum pawl_error copy(struct arena *arena, struct bytes bytes, struct bytes *copy_out)
{
    *copy_out = arena_copy(arena, bytes);
    return copy_out->size == bytes.size ? PAWL_OK : PAWL_E_NO_MEMORY;
}

static bool is_kept(const struct computations *computations, struct bytes operand)
{
    if (operand.size < HEAVY_SHARED_BYTES)
        return false;
    for (const struct computation *c = computations->first; c != NULL; c = c->next)
        for (size_t i = 0; i < c->operand_count; i++)
            if (operand_is_shared(c->operands[i], operand))
                return true;
    return false;
}

enum pawl_error computations_add(struct computations *computations,
                                 const struct computation *wanted)
{
    struct arena *arena = &computations->arena;
    struct computation *own = ARENA_NEW(arena, struct computation);
    struct bytes *operands = arena_array(arena, wanted->operand_count, sizeof *operands);
    if (own == NULL || operands == NULL)
        return PAWL_E_NO_MEMORY;
    *own = *wanted;
    own->operands = operands;
    TRY(copy(arena, wanted->namespace_name, &own->namespace_name));
    for (size_t i = 0; i < wanted->operand_count; i++)
        if (is_kept(computations, wanted->operands[i]))
            operands[i] = wanted->operands[i];
        else
            TRY(copy(arena, wanted->operands[i], &operands[i]));
    *(computations->last != NULL ? &computations->last->next : &computations->first) = own;
    computations->last = own;
    return PAWL_OK;
}

/* Compiled once more: its definition may leave the engine's cache at any time. */
static enum pawl_error expression_run(struct computation *computation,
                                      const struct schema_means *means, struct bytes *value_out,
                                      struct pawl_diag *diag)
{
    const struct bytes *operands = computation->operands;
    const char *name[EXPRESSION_SLOTS_MAX];
    struct bytes variables[EXPRESSION_SLOTS_MAX];
    struct expression_names names = {name, 0};
    const struct expression *expression;
    for (size_t i = OPERAND_VARIABLES; i < computation->operand_count; i += 2) {
        name[names.count] = arena_string(means->arena, operands[i]);
        if (name[names.count] == NULL)
            return PAWL_E_NO_MEMORY;
        variables[names.count++] = operands[i + 1];
    }
    TRY(expression_compile(operands[OPERAND_PROGRAM], &names, means->arena, &expression, diag));
    if (computation->strictness != STRICT_NONE)
        TRY(expression_make_strict(expression, computation->strictness, means->arena, &expression));
    struct doubts doubts = {NULL, 0};
    const struct expression_context context = {.input = operands[OPERAND_INPUT],
                                               .variables = variables,
                                               .now_us = computation->now_us,
                                               .zones = &computation->zones,
                                               .doubts = &doubts,
                                               .fuel = means->fuel,
                                               .arena = means->arena,
                                               .large_path = value_out,
                                               .compares_handles = computation->compares_handles,
                                               .arena_bytes_max =
                                                   means->arena->limit - DEFINITION_COMPILED_MAX};
    const enum pawl_error error = expression_evaluate(expression, &context, value_out, NULL, diag);
    TRY(doubts_pack(doubts, means->arena, &computation->doubts));
    return error;
}

static enum pawl_error source_run(struct computation *computation)
{
    const struct bytes source = computation->operands[OPERAND_PROGRAM];
    const enum pawl_error error =
        definition_read(source, computation->kinds, &computation->definition, &computation->diag);
    if (error == PAWL_E_INVALID &&
        definition_read_known(source, computation->kinds, &computation->definition) ==
            PAWL_E_NO_MEMORY)
        return PAWL_E_NO_MEMORY;
    return error;
}

bool definition_row_is_standard(const struct definition_row *row)
{
    const enum defaults stated = defaults_stated(row->value);
    return stated == DEFAULTS_STANDARD || (stated == DEFAULTS_UNSTATED && !row->is_safe_by_default);
}

enum pawl_error definition_of_row(struct bytes row, const struct task_kind *const kinds[],
                                  struct arena *work, struct definition **definition_out,
                                  struct pawl_diag *diag)
{
    struct definition_row decoded;
    TRY(codec_decode(&schema_definition_row, row, work, &decoded, diag));
    TRY(definition_load(decoded.value, kinds, definition_out, diag));
    (*definition_out)->has_format_4_rules = decoded.has_format_4_rules;
    (*definition_out)->has_jq_patterns = !decoded.has_ecma_patterns;
    (*definition_out)->is_standard = definition_row_is_standard(&decoded);
    return PAWL_OK;
}

static enum pawl_error run(struct computation *computation, const struct schema_means *means,
                           struct bytes *result_out)
{
    const struct bytes *operands = computation->operands;
    switch (computation->kind) {
    case COMPUTE_EXPRESSION:
        return expression_run(computation, means, result_out, &computation->diag);
    case COMPUTE_SCHEMA: {
        struct schema_means described = *means;
        described.mismatch = described.large_path = result_out;
        return schema_hold(operands[OPERAND_PROGRAM], operands[OPERAND_INPUT], &described,
                           &computation->diag);
    }
    case COMPUTE_SOURCE:
        return source_run(computation);
    case COMPUTE_LINT: /* its result names the finding */
        return computation->lint(operands[OPERAND_PROGRAM], &computation->result,
                                 &computation->diag);
    case COMPUTE_ROW:
        return definition_of_row(operands[OPERAND_PROGRAM], computation->kinds, means->arena,
                                 &computation->definition, &computation->diag);
    }
    return PAWL_E_INTERNAL;
}

static enum pawl_error last_run(void *user)
{
    struct computations *computations = user;
    struct computation *last = computations->last;
    const struct heavy_budget budget = budget_of(last);
    struct arena work = {.limit = budget.arena_bytes + DEFINITION_COMPILED_MAX};
    ARENA_SCOPED_CHECKED(&work);
    uint64_t fuel = budget.fuel;
    const struct schema_means means = {
        .arena = &work, .fuel = &fuel, .has_jq_patterns = last->has_jq_patterns};
    struct bytes result = {NULL, 0};
    WF_PLANTED("compute", last->operands[OPERAND_PROGRAM]);
    last->error = run(last, &means, &result);
    last->fuel_spent = budget.fuel - fuel;
    if (last->error == PAWL_OK)
        last->error = copy(&computations->arena, result, &last->result);
    else if (last->kind == COMPUTE_SCHEMA || last->error == PAWL_E_LARGE) /* describes the error */
        last->result = arena_copy(&computations->arena, result);
    TRY(copy(&computations->arena, last->doubts, &last->doubts));
    return last->error;
}

/* A failed malloc must not pass for the limit of the expression, which would fail the workflow. */
void computations_run(struct computations *computations)
{
    computations->last->error = arena_try(NULL, last_run, computations);
}

void computations_done(struct computations *computations)
{
    for (const struct computation *c = computations->first; c != NULL; c = c->next)
        definition_free(c->definition);
    arena_done(&computations->arena);
    computations->first = computations->last = NULL;
}
