#include "workflow/run/attempts/runtime_change.h"

#include "workflow/dispatch/dispatch.h"

static struct bytes runtime_of(struct bytes map)
{
    const struct bytes name = value_map_string(map, BYTES_LITERAL("runtime"));
    return name.size <= RUNTIME_BYTES_MAX ? name : bytes_of(nullptr, 0);
}

/* The other errors of an inline step come from its body. Those of a turn step come from the engine,
 * or from a worker that could not read the turns. */
static bool is_function_error(const struct run_row *row, const struct step_row *step,
                              const struct problem *error)
{
    const struct bytes type = BYTES_LITERAL("https://pawl.dev/errors/function-code");
    return error->status == 500 && !error->data.is_omitted &&
           (bytes_equal(error->type, type) ||
            (step_is_turn(row, step) && problem_is(error->type, PROBLEM_RUNTIME)));
}

enum pawl_error wf_runtime_change_find(const struct changes *rows, struct id128 run,
                                       const struct run_row *row,
                                       const struct definition *definition,
                                       const struct step_row *step, const struct problem *error,
                                       struct runtime_change *change_out)
{
    const struct code_row *code = run_code(row);
    *change_out = (struct runtime_change){};
    if (code == nullptr || code->turn_count == 0 || step->is_child || step->is_undo ||
        !bytes_equal(step->type, definition->tasks[CODE_TURN]->call_type) ||
        !is_function_error(row, step, error))
        return PAWL_OK;

    struct bytes turn;
    TRY(changes_get(rows, TABLE_TAKEN, key_code_turn(rows->arena, run, code->turn_count), &turn));

    const struct runtime_change stated = {
        .recorded = runtime_of(value_map_part(turn, BYTES_LITERAL("memo"))),
        .failed = runtime_of(error->data.value)};
    if (!bytes_equal(stated.recorded, stated.failed))
        *change_out = stated;
    return PAWL_OK;
}
