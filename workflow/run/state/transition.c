#include "workflow/run/state/transition.h"

#include <assert.h>

#include "workflow/rows/mutant.h"
#include "workflow/run/state/token.h"

/* Sets of states. */
enum {
    QUEUED = 1 << BRANCH_QUEUED,
    PARKED = 1 << BRANCH_PARKED,
    CALLING = 1 << BRANCH_CALLING,
    SLEEPING = 1 << BRANCH_SLEEPING,
    LISTENING = 1 << BRANCH_LISTENING,
    JOINED = 1 << BRANCH_JOINED,
    RETRYING = 1 << BRANCH_RETRYING,
    BACKOFF = 1 << BRANCH_BACKOFF,
    STOPPED = 1 << BRANCH_STOPPED,
    FAILED = 1 << BRANCH_FAILED,
    DRAINING = 1 << BRANCH_DRAINING,
    FROZEN = 1 << BRANCH_FROZEN,
    MOVING = 1 << BRANCH_MOVING,
    THAWED = 1 << BRANCH_THAWED,

    /* A compensation passes through these, even inside a drain. */
    COMPENSATING = CALLING | RETRYING | STOPPED,
    WAITING = COMPENSATING | PARKED | SLEEPING | LISTENING | JOINED,
    HALTED = BACKOFF | FAILED,
    IN_DRAIN = DRAINING | FROZEN,
    STARTED = MOVING | WAITING | HALTED | IN_DRAIN | THAWED,
};

enum transition {
    MOVE,
    WAIT,
    RELEASE,
    RESET,
    SHELVE,
    BACK_OFF,
    FAIL,
    DEFER,
    UNHALT,
    FREEZE,
    COMPENSATE_LAST,
    THAW,
};

static const struct {
    uint16_t from, to;
} allowed[] = {
    /* A frozen branch moves only around a compensation. */
    [MOVE] = {MOVING | (WAITING & ~JOINED) | FROZEN, MOVING},
    [WAIT] = {MOVING | COMPENSATING, QUEUED | WAITING | IN_DRAIN},
    [RELEASE] = {QUEUED | PARKED | CALLING | STOPPED | DRAINING, MOVING},
    /* A quarantined run can be terminated, whatever a defect has left in it. */
    [RESET] = {QUEUED | STARTED, MOVING},

    [SHELVE] = {CALLING | FAILED | DRAINING, CALLING | FAILED | FROZEN},
    [BACK_OFF] = {CALLING, BACKOFF},
    [FAIL] = {PARKED | CALLING | RETRYING | BACKOFF, FAILED},
    /* A timeout reaches any branch inside its task. FREEZE follows, unless it has preceded. */
    [DEFER] = {WAITING | HALTED | FROZEN, WAITING | FROZEN},
    [UNHALT] = {HALTED | THAWED, WAITING},

    [FREEZE] = {STARTED, MOVING | COMPENSATING | IN_DRAIN},
    [COMPENSATE_LAST] = {FROZEN, FROZEN},
    /* A branch whose timeout is postponed after the drain waits for another turn. */
    [THAW] = {FROZEN | WAITING, THAWED},
};

struct branch_state wf_token_state(const struct token *token)
{
    if (token->is_thawed)
        return (struct branch_state){.tag = BRANCH_THAWED};

    /* The row of a moving token can still describe its last wait. */
    if (token->move.kind != MOVE_NONE)
        return (struct branch_state){.tag = BRANCH_MOVING};

    return branch_state_of(&token->row);
}

static inline bool is_in(const struct token *token, unsigned states)
{
    return (states >> wf_token_state(token).tag & 1) != 0;
}

/* ---- steps ---- */

/* Sets of states. */
enum {
    STEPS_NEW = 1 << STEP_NONE,
    STEPS_WAITING = 1 << STEP_READY | 1 << STEP_HELD,
    STEPS_RUNNING = 1 << STEP_OUT | 1 << STEP_DETACHED,
    STEPS_SHELVED = 1 << STEP_SHELVED,
    STEPS_UNSUCCESSFUL = 1 << STEP_FAILED | 1 << STEP_ABANDONED,

    /* A step that is out is offered again when it loses its worker. */
    STEPS_OFFERABLE = STEPS_NEW | STEPS_WAITING | 1 << STEP_OUT | STEPS_UNSUCCESSFUL,
    /* A replay assigns nothing, so a recorded report can find its step held. */
    STEPS_REPORTABLE = STEPS_RUNNING | 1 << STEP_HELD,
};

/* The states from which a step can reach each state. None includes STEP_COMPLETED, which is
 * final. */
static const uint16_t step_origins[] = {
    [STEP_NONE] = STEPS_NEW | STEPS_WAITING | STEPS_RUNNING | STEPS_SHELVED,
    [STEP_READY] = STEPS_OFFERABLE,
    [STEP_OUT] = STEPS_OFFERABLE,
    [STEP_HELD] = STEPS_OFFERABLE | STEPS_RUNNING | STEPS_SHELVED,
    [STEP_SHELVED] = 1 << STEP_HELD | STEPS_SHELVED,
    [STEP_DETACHED] = STEPS_NEW | STEPS_REPORTABLE, /* a human task starts so */
    [STEP_COMPLETED] = STEPS_REPORTABLE,
    [STEP_FAILED] = STEPS_REPORTABLE,
    [STEP_ABANDONED] = STEPS_WAITING | STEPS_RUNNING,
};

void wf_step_become(struct step_row *step, enum step_state state)
{
    /* These mutants must get as far as the simulator's checks. */
    assert((step_origins[state] >> step_state_of(step) & 1) != 0 || WF_MUTANT(FENCE_UNCHECKED) ||
           WF_MUTANT(DETACHED_OFFERED));

    if (state == STEP_NONE)
        *step = (struct step_row){.state = STEP_NONE};
    step->is_shelved = state == STEP_SHELVED;
    step->state = (uint8_t)(step->is_shelved ? STEP_HELD : state);

    /* Only a detached step continues its attempt. wf_step_put deletes the timer's row. */
    if (state != STEP_DETACHED)
        step->attempt_due_us = step->attempt_timer = 0;
}

/* ---- places ---- */

struct token_row wf_place_of(const struct token *token)
{
    struct token_row place = token->row;
    place.halt = (struct halt){.kind = HALT_NONE};
    place.awaited.is_shelved = false;
    return place;
}

void wf_token_return(struct token *token, const struct token_row *place)
{
    assert(place->halt.kind == HALT_NONE && !branch_is_in_drain(place));

    token->row = *place;
    if (branch_place(place) == BRANCH_CALLING)
        wf_step_become(&token->row.awaited, STEP_SHELVED);
}

void wf_place_wait(struct token_row *row, enum branch_tag place)
{
    static const uint8_t stored[] = {
        [BRANCH_QUEUED] = TOKEN_QUEUED,   [BRANCH_CALLING] = TOKEN_STEP,
        [BRANCH_SLEEPING] = TOKEN_WAIT,   [BRANCH_LISTENING] = TOKEN_LISTEN,
        [BRANCH_JOINED] = TOKEN_JOINED,   [BRANCH_RETRYING] = TOKEN_RETRY,
        [BRANCH_STOPPED] = TOKEN_STOPPED,
    };
    assert(place < sizeof stored && stored[place] != 0);
    row->state = stored[place];
}

void wf_place_park(struct token_row *row, enum move_kind move)
{
    static const uint8_t stored[] = {
        [MOVE_ENTER] = TOKEN_ENTER, [MOVE_LEAVE] = TOKEN_LEAVE, [MOVE_RESUME] = TOKEN_RESUME};
    assert(move != MOVE_NONE);
    row->state = stored[move];
}

void wf_place_drop_step(struct token_row *row)
{
    assert(row->halt.kind == HALT_NONE || row->halt.kind == HALT_INCIDENT);
    wf_step_become(&row->awaited, STEP_NONE);
    row->step = row->halt.step = 0;
}

/* ---- the normal course ---- */

static void replaced_forget(struct token_row *row)
{
    row->replaced_key.size = 0;
    row->replaced_may_have_effect = false;
}

void wf_token_move(struct token *token, const struct move *move)
{
    assert(is_in(token, allowed[MOVE].from));
    token->move = *move;
    replaced_forget(&token->row);
    assert(is_in(token, allowed[MOVE].to));
}

void wf_token_wait(struct token *token, enum branch_tag place)
{
    assert(is_in(token, allowed[WAIT].from));
    wf_place_wait(&token->row, place);
    token->move = (struct move){.kind = MOVE_NONE};
    assert(is_in(token, allowed[WAIT].to));
}

void wf_token_park(struct token *token, enum move_kind move)
{
    assert(is_in(token, allowed[WAIT].from));
    wf_place_park(&token->row, move);
    token->move = (struct move){.kind = MOVE_NONE};
    assert(is_in(token, allowed[WAIT].to));
}

void wf_token_release(struct token *token)
{
    assert(is_in(token, allowed[RELEASE].from));
    assert(!step_is_awaited(&token->row.awaited));

    token->row.state = 0;
    assert(is_in(token, allowed[RELEASE].to));
}

void wf_token_reset(struct token *token)
{
    token->row.state = 0;
    token->row.halt = (struct halt){.kind = HALT_NONE};
    token->row.doubts = token->row.accepted = bytes_of(NULL, 0);
    token->is_thawed = false;
    replaced_forget(&token->row);
    assert(is_in(token, allowed[RESET].to));
}

/* ---- errors ---- */

void wf_token_shelve(struct token *token)
{
    assert(is_in(token, allowed[SHELVE].from));
    wf_step_become(&token->row.awaited, STEP_SHELVED);
    assert(is_in(token, allowed[SHELVE].to));
}

void wf_token_back_off(struct token *token)
{
    assert(is_in(token, allowed[BACK_OFF].from));
    assert(token->row.awaited.is_shelved);

    token->row.halt.kind = HALT_BACKOFF;
    assert(is_in(token, allowed[BACK_OFF].to));
}

static void halt_enter(struct token *token, struct halt halt)
{
    const enum transition transition = halt.kind == HALT_INCIDENT ? FAIL : DEFER;
    const bool is_move = halt.kind == HALT_MOVE || halt.kind == HALT_COMPENSATE;
    assert(is_in(token, allowed[transition].from));
    assert(is_move == (halt.error == 0));

    halt.frozen = token->row.halt.frozen;
    token->row.halt = halt;
    assert(is_in(token, allowed[transition].to));
}

static struct halt halt_of(enum halt_kind kind, const struct kept_error *error)
{
    return (struct halt){.kind = (uint8_t)kind,
                         .depth = (uint8_t)error->depth,
                         .is_caught = error->is_caught,
                         .doubted = (uint8_t)error->doubted,
                         .is_final = error->is_final,
                         .is_deliberate = error->is_deliberate,
                         .error = error->value,
                         .step = error->step,
                         .retry_after_ms = error->retry_after_ms};
}

void wf_token_fail(struct token *token, const struct kept_error *error)
{
    halt_enter(token, halt_of(HALT_INCIDENT, error));
}

void wf_token_give_up(struct token *token)
{
    assert(is_in(token, FAILED));
    token->row.halt.is_deliberate = true;
    if (token->row.halt.doubted == DOUBTED_HANDLER) /* nobody has accepted its choice */
        token->row.halt.doubted = DOUBTED_MOVE;
}

void wf_token_defer_error(struct token *token, const struct kept_error *error)
{
    static const enum halt_kind kinds[] = {[ERROR_OF_ATTEMPT] = HALT_ATTEMPT,
                                           [ERROR_OF_TIMEOUT] = HALT_TIMEOUT,
                                           [ERROR_OF_TASK] = HALT_ERROR};
    halt_enter(token, halt_of(kinds[error->source], error));
}

void wf_token_defer_move(struct token *token, enum drain_sequel sequel)
{
    assert(sequel == SEQUEL_MOVE || sequel == SEQUEL_COMPENSATE);
    halt_enter(token, (struct halt){.kind = sequel == SEQUEL_MOVE ? HALT_MOVE : HALT_COMPENSATE});
}

void wf_token_unhalt(struct token *token)
{
    assert(is_in(token, allowed[UNHALT].from));
    assert(token->row.halt.frozen == 0);

    token->row.halt = (struct halt){.kind = HALT_NONE};
    token->is_thawed = false;
    assert(is_in(token, allowed[UNHALT].to));
}

/* ---- drains ---- */

void wf_token_freeze(struct token *token, uint32_t scope, bool is_leader)
{
    struct halt *halt = &token->row.halt;
    assert(is_in(token, allowed[FREEZE].from));
    assert(scope >= 1 && scope <= token->frame_count);
    assert(halt->frozen == 0 || halt->frozen >= scope); /* a drain only widens */

    halt->frozen = (uint8_t)scope;
    halt->scope = is_leader ? (uint8_t)scope : 0;
    if (halt->kind == HALT_INCIDENT)
        halt->kind = HALT_ERROR;
    token->is_thawed = false;
    assert(is_in(token, allowed[FREEZE].to));
}

void wf_token_inherit_drain(struct token *token, const struct token *origin)
{
    assert(is_in(token, MOVING) && !branch_is_in_drain(&token->row));
    token->row.halt.frozen = origin->row.halt.frozen;
}

void wf_token_expire(struct token *token)
{
    assert(token->row.undoing.is_on);
    token->row.halt.is_expired = true;
}

void wf_token_compensate_last(struct token *token)
{
    assert(is_in(token, allowed[COMPENSATE_LAST].from));
    assert(token->row.halt.kind == HALT_COMPENSATE && token->row.halt.scope != 0);

    token->row.halt.kind = HALT_MOVE;
    assert(is_in(token, allowed[COMPENSATE_LAST].to));
}

void wf_token_thaw(struct token *token)
{
    assert(is_in(token, allowed[THAW].from));
    token->row.halt.frozen = 0;
    token->is_thawed = true;
    assert(is_in(token, allowed[THAW].to));
}
