#include "workflow/run/state/transition.h"

#include <assert.h>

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
        return (struct branch_state){BRANCH_THAWED, .sequel = (enum halt_kind)token->row.halt.kind};

    /* The row of a moving token can still describe its last wait. */
    if (token->move.kind != MOVE_NONE)
        return (struct branch_state){.tag = BRANCH_MOVING};

    return branch_state_of(&token->row);
}

static inline bool is_in(const struct token *token, unsigned states)
{
    return (states >> wf_token_state(token).tag & 1) != 0;
}

/* ---- the normal course ---- */

void wf_token_move(struct token *token, const struct move *move)
{
    assert(is_in(token, allowed[MOVE].from));
    token->move = *move;
    assert(is_in(token, allowed[MOVE].to));
}

void wf_token_wait(struct token *token, enum token_state state)
{
    assert(is_in(token, allowed[WAIT].from));
    token->row.state = (uint8_t)state;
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
    token->is_thawed = false;
    assert(is_in(token, allowed[RESET].to));
}

/* ---- errors ---- */

void wf_token_shelve(struct token *token)
{
    assert(is_in(token, allowed[SHELVE].from));
    assert(token->row.awaited.state == STEP_HELD);

    token->row.awaited.is_shelved = true;
    assert(is_in(token, allowed[SHELVE].to));
}

void wf_token_back_off(struct token *token)
{
    assert(is_in(token, allowed[BACK_OFF].from));
    assert(token->row.awaited.is_shelved);

    token->row.halt.kind = HALT_BACKOFF;
    assert(is_in(token, allowed[BACK_OFF].to));
}

void wf_token_halt(struct token *token, struct halt halt)
{
    const enum transition transition = halt.kind == HALT_INCIDENT ? FAIL : DEFER;
    const bool is_move = halt.kind == HALT_MOVE || halt.kind == HALT_COMPENSATE;
    assert(is_in(token, allowed[transition].from));
    assert(is_move == (halt.error == 0));

    halt.frozen = token->row.halt.frozen;
    token->row.halt = halt;
    assert(is_in(token, allowed[transition].to));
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
