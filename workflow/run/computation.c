#include "workflow/run/computation.h"

#include "proto/limits.h"
#include "workflow/expression/expression.h"
#include "workflow/schema/schema.h"

static enum pawl_error copy(struct arena *arena, struct bytes bytes, struct bytes *copy_out)
{
    *copy_out = arena_copy(arena, bytes);
    return copy_out->size == bytes.size ? PAWL_OK : PAWL_E_NO_MEMORY;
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
        TRY(copy(arena, wanted->operands[i], &operands[i]));
    *(computations->last != NULL ? &computations->last->next : &computations->first) = own;
    computations->last = own;
    return PAWL_OK;
}

/* Compiled once more: its definition may leave the engine's cache at any time. */
static enum pawl_error expression_run(const struct computation *computation,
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
    const struct expression_context context = {.input = operands[OPERAND_INPUT],
                                               .variables = variables,
                                               .now_us = computation->now_us,
                                               .fuel = means->fuel,
                                               .arena = means->arena,
                                               .arena_bytes_max = HEAVY_ARENA_MAX};
    return expression_evaluate(expression, &context, value_out, NULL, diag);
}

void computations_run(struct computations *computations)
{
    struct computation *last = computations->last;
    struct arena work = {.limit = HEAVY_ARENA_MAX + DEFINITION_COMPILED_MAX};
    uint64_t fuel = HEAVY_FUEL;
    const struct schema_means means = {.arena = &work, .fuel = &fuel};
    struct pawl_diag diag = {.line = 0};
    struct bytes result = {NULL, 0};
    last->error = last->is_schema ? schema_hold(last->operands[OPERAND_PROGRAM],
                                                last->operands[OPERAND_INPUT], &means, &diag)
                                  : expression_run(last, &means, &result, &diag);
    last->fuel_spent = HEAVY_FUEL - fuel;
    if (last->error != PAWL_OK)
        result = bytes_string(diag.text);
    if (copy(&computations->arena, result, &last->result) != PAWL_OK)
        last->error = PAWL_E_NO_MEMORY;
    arena_done(&work);
}

void computations_done(struct computations *computations)
{
    arena_done(&computations->arena);
    computations->first = computations->last = NULL;
}
