#include "workflow/rows/derived/branch_state.h"

static enum stop_cause stop_cause_of(const struct token_row *row)
{
    if (row->undoing.is_on)
        return STOP_COMPENSATING;
    if (token_row_lacks_arguments(row))
        return STOP_AFTER_TASK;
    return row->task != 0 ? STOP_BEFORE_TASK : STOP_IN_TRY;
}

static struct branch_state tagged(enum branch_tag tag)
{
    return (struct branch_state){.tag = tag};
}

struct branch_state branch_state_of(const struct token_row *row)
{
    const enum branch_tag place = branch_place(row);

    if (token_row_is_frozen(row) && place != BRANCH_MOVING) {
        const bool has_attempt =
            place == BRANCH_CALLING && step_state_of(&row->awaited) != STEP_SHELVED;
        return tagged(has_attempt ? BRANCH_DRAINING : BRANCH_FROZEN);
    }
    if (row->halt.kind == HALT_BACKOFF)
        return tagged(BRANCH_BACKOFF);
    if (row->halt.kind == HALT_INCIDENT)
        return tagged(BRANCH_FAILED);

    if (place == BRANCH_CALLING)
        return (struct branch_state){place, .is_held = step_is_held(&row->awaited)};
    if (place == BRANCH_STOPPED)
        return (struct branch_state){place, .cause = stop_cause_of(row)};
    return tagged(place);
}

enum drain_sequel branch_sequel(const struct token_row *row)
{
    switch ((enum halt_kind)row->halt.kind) {
    case HALT_COMPENSATE:
        return SEQUEL_COMPENSATE;
    case HALT_MOVE:
        return SEQUEL_MOVE;
    case HALT_INCIDENT:
    case HALT_ERROR:
    case HALT_TIMEOUT:
    case HALT_ATTEMPT:
        return SEQUEL_ERROR;
    case HALT_BACKOFF:
        return SEQUEL_BACKOFF;
    case HALT_NONE:
        break;
    }
    return SEQUEL_PLACE;
}

struct kept_error branch_kept_error(const struct token_row *row)
{
    const struct halt *halt = &row->halt;
    struct kept_error error = {.value = halt->error,
                               .source = ERROR_OF_TASK,
                               .depth = halt->depth,
                               .is_caught = halt->is_caught,
                               .doubted = (enum doubted)halt->doubted,
                               .is_final = halt->is_final,
                               .is_deliberate = halt->is_deliberate,
                               .step = halt->step,
                               .retry_after_ms = halt->retry_after_ms};

    if (halt->kind == HALT_TIMEOUT)
        error.source = ERROR_OF_TIMEOUT;
    if (halt->kind == HALT_ATTEMPT)
        error.source = ERROR_OF_ATTEMPT;
    return error;
}

uint8_t branch_place_code(const struct token_row *row)
{
    return row->state;
}
