#include "workflow/rows/derived/attention.h"

#include "workflow/rows/attribute.h"
#include "workflow/rows/derived/step_state.h"
#include "workflow/rows/overflow/undo_pages.h"

struct bytes key_concern(struct arena *arena, struct bytes namespace_name, enum concern concern,
                         const struct id128 *run)
{
    const struct value_head value = concern_value(concern);
    return key_search(arena, namespace_name, SEARCH_CONCERN, &value, run);
}

uint32_t run_owed_compensations(const struct run_row *row)
{
    if (row->status != RUN_FAULTED) /* a completed child keeps compensations for its parent */
        return 0;

    const struct pending_undo *undos = row->undos.elements;
    uint32_t inherited_count = 0;
    const uint32_t count = (uint32_t)row->undos.count + undo_pages_count(row, &inherited_count);
    for (size_t i = 0; i < row->undos.count; i++)
        inherited_count += undos[i].is_inherited;

    /* A fork that has marked no compensation as inherited has taken over all of them. */
    return inherited_count == 0 && !id128_is_none(row->heir) ? 0 : count - inherited_count;
}

uint32_t run_unhandled_outcomes(const struct run_row *row)
{
    return row->unknown_count - row->note_count - (row->may_have_rethrown ? 0 : row->handled_count);
}

uint8_t run_concerns(const struct run_row *row)
{
    uint8_t concerns = 0;
    if (run_status_is_open(row->status)) {
        const struct token_row *tokens = row->tokens.elements;
        for (size_t i = 0; i < row->tokens.count; i++)
            if (tokens[i].is_postponed)
                concerns |= 1u << CONCERN_POSTPONED;
        return concerns;
    }

    if (run_owed_compensations(row) > 0)
        concerns |= 1u << CONCERN_COMPENSATIONS;
    if (run_unhandled_outcomes(row) > 0 && row->status != RUN_FORGOTTEN)
        concerns |= 1u << CONCERN_OUTCOMES;
    return concerns;
}

uint64_t step_assigned_us(const struct run_row *row, const struct step_row *step)
{
    if (!run_status_is_open(row->status) || step_state_of(step) != STEP_OUT ||
        step->assigned_s == 0)
        return 0;
    return row->started_us + (uint64_t)(step->assigned_s - 1) * 1000000;
}

uint64_t run_assigned_us(const struct run_row *row)
{
    const struct token_row *tokens = row->tokens.elements;
    uint64_t first_us = 0;
    for (size_t i = 0; i < row->tokens.count; i++) {
        const uint64_t us = step_assigned_us(row, &tokens[i].awaited);
        if (us != 0 && (first_us == 0 || us < first_us))
            first_us = us;
    }
    return first_us;
}
