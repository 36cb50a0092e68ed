#include "workflow/trial/mismatch.h"

#include "proto/base/limits.h"
#include "proto/reasons/reasons.h"
#include "workflow/definition/clauses/task.h"
#include "workflow/schema/schema.h"

void mismatch_of_input_note(const struct definition *definition, struct bytes input,
                            struct arena *arena, struct played *played)
{
    const struct bytes schema = definition->tasks[0]->input_schema;
    struct arena work = {.limit = HEAVY_ARENA_MAX};
    struct bytes mismatch = {nullptr, 0};
    struct pawl_diag diag;
    uint64_t fuel = HEAVY_FUEL;
    const struct schema_means means = {.arena = &work,
                                       .fuel = &fuel,
                                       .has_jq_patterns = definition->has_jq_patterns,
                                       .mismatch = &mismatch};
    if (schema.size > 0 && input.size > 0 &&
        schema_hold(schema, input, &means, &diag) == PAWL_E_EXPRESSION)
        played->mismatch = arena_copy(arena, mismatch);
    arena_done(&work);
}

void mismatch_of_answer_note(struct reason reason, size_t step, struct arena *arena,
                             struct played *played)
{
    if (!reason_is(reason, REASON_SCHEMA_MISMATCH))
        return;

    played->task = played->steps[step].task;
    played->mismatch = arena_copy(arena, reason.values);
}
