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
    /* In a drain or a halt, `state` only records where the branch will continue. */
    if (token_row_is_frozen(row) && row->state != 0) {
        if (row->state == TOKEN_STEP && !row->awaited.is_shelved)
            return tagged(BRANCH_DRAINING);
        return (struct branch_state){BRANCH_FROZEN, .sequel = (enum halt_kind)row->halt.kind};
    }
    if (row->halt.kind == HALT_BACKOFF)
        return tagged(BRANCH_BACKOFF);
    if (row->halt.kind == HALT_INCIDENT)
        return tagged(BRANCH_FAILED);

    switch ((enum token_state)row->state) {
    case TOKEN_QUEUED:
        return tagged(BRANCH_QUEUED);
    case TOKEN_ENTER:
    case TOKEN_LEAVE:
    case TOKEN_RESUME:
        return tagged(BRANCH_PARKED);
    case TOKEN_STEP:
        return (struct branch_state){BRANCH_CALLING, .is_held = row->awaited.state == STEP_HELD};
    case TOKEN_WAIT:
        return tagged(BRANCH_SLEEPING);
    case TOKEN_LISTEN:
        return tagged(BRANCH_LISTENING);
    case TOKEN_JOINED:
        return tagged(BRANCH_JOINED);
    case TOKEN_RETRY:
        return tagged(BRANCH_RETRYING);
    case TOKEN_STOPPED:
        return (struct branch_state){BRANCH_STOPPED, .cause = stop_cause_of(row)};
    }
    return tagged(BRANCH_MOVING);
}
