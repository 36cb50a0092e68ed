/* Decides whether branches must drain before they are ended, and freezes them meanwhile.
 *
 * The winner of a race, an error or a cancel ends other branches. Revoking their running steps
 * would leave it unknown whether there is anything to compensate. A *drain* postpones the ending
 * until the work that freeze.h names has finished.
 *
 * A *scope* is a number of frames, counted from the workflow's own. It contains every token that
 * shares that many frames with the given token, so scope 1 is the whole run. A drain freezes all
 * tokens of its scope. A frozen token moves only inside a call whose compensation it may yet store,
 * and enters only tasks that compute. Every other move is parked.
 *
 * For example, a timer wins a race while a worker runs a charge that has a refund. The winner's
 * move is parked, and both branches are frozen. When the worker reports, the losing branch stores
 * the refund, but does not start its next step. execute/drain.c then lets the winner continue.
 */
#include "workflow/run/recovery/freeze.h"

#include <assert.h>

#include "proto/messages/peer_messages.h"
#include "proto/reasons/details.h"
#include "workflow/rows/mutant.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/eval/undo.h"
#include "workflow/run/recovery/commit.h"
#include "workflow/run/recovery/effects.h"
#include "workflow/run/state/failure.h"
#include "workflow/run/state/outcome.h"

/* An assignment of this very decision has not reached its worker, and can be taken back. */
bool wf_drain_awaits_step(const struct decide *decide, const struct run *run,
                          const struct token *token)
{
    const struct step_row *step = &token->row.awaited;
    return step_state_of(step) == STEP_OUT && !step->is_child && !step->is_undo &&
           !wf_attempt_is_unseen(decide, step) &&
           (wf_compensated_frames(run, token) > 0 || wf_step_commits(run, step)) &&
           !WF_MUTANT(SCOPE_NOT_DRAINED);
}

/* A replay follows the history, which may be older than the rule. Later records do not count,
 * because only the drain gives the step a timer. */
static bool was_revoked(const struct run *run, const struct token *token)
{
    const struct list *list = &run->reliving->record->events;
    const struct journal_event *events = list->elements;
    for (size_t i = 0; i < list->count && token->row.timer == 0; i++)
        if (events[i].kind == EV_STEP_ABANDONED && events[i].step == token->row.step)
            return true;
    return false;
}

/* A function waits before its drain starts (tasks/code/code.c). A child is only asked again. */
bool wf_cancel_awaits_compensation(const struct decide *decide, const struct run *run,
                                   const struct token *token)
{
    const struct step_row *step = &token->row.awaited;
    if (!step->is_undo || step->is_child || step_state_of(step) != STEP_OUT ||
        !branch_compensation_is_awaited(&token->row) || wf_attempt_is_unseen(decide, step) ||
        run->definition->is_code || WF_MUTANT(COMPENSATION_CUT))
        return false;

    return run->reliving != NULL ? !was_revoked(run, token)
                                 : decide->context->level >= LEVEL_AWAITED_STOPS;
}

/* Returns whether the token's compensation continues although the task at scope `expired` has timed
 * out. Only the timeout of the `pawl.compensate` task itself interrupts it. */
static bool outlasts_timeout(const struct token *token, uint32_t expired)
{
    return token->frame_count > expired || wf_token_top(token)->phase != PHASE_BODY;
}

bool wf_drain_is_needed(const struct decide *decide, const struct run *run,
                        const struct token *token, uint32_t scope, uint32_t expired)
{
    for (const struct token *other = run->tokens; other != NULL; other = other->next) {
        const bool compensates =
            branch_compensation_is_awaited(&other->row) && !WF_MUTANT(COMPENSATION_CUT);
        if ((!compensates && !wf_drain_awaits_step(decide, run, other)) ||
            !wf_is_in_scope(other, token, scope))
            continue;
        if (expired != 0 && wf_is_in_scope(other, token, expired) &&
            !(compensates && outlasts_timeout(other, expired)))
            continue;
        return branch_is_in_drain(&token->row) || wf_undo_rule_applies(run, NULL, EV_DRAIN_STARTED);
    }
    return false;
}

void wf_drain_expire(const struct run *run, const struct token *token, uint32_t expired)
{
    for (struct token *other = run->tokens; other != NULL; other = other->next)
        if (other->row.undoing.is_on && branch_sequel(&other->row) != SEQUEL_MOVE &&
            wf_is_in_scope(other, token, expired) && !outlasts_timeout(other, expired))
            wf_token_expire(other);
}

enum pawl_error wf_drain_start(struct decide *decide, struct run *run, struct token *token,
                               uint32_t scope, const char *sequel)
{
    assert(scope >= 1 && scope <= token->frame_count);

    for (struct token *other = run->tokens; other != NULL; other = other->next) {
        if (!wf_is_in_scope(other, token, scope))
            continue;
        if (wf_token_state(other).tag == BRANCH_FAILED) {
            TRY(wf_incident_resolve(decide, run, other));
            /* If it outlasts the drain, it makes its move, and meets the doubt again. */
            if (branch_kept_error(&other->row).doubted == DOUBTED_MOVE)
                wf_token_unhalt(other);
        }
        /* No branch continues after a cancel, so its drain has no leader. */
        wf_token_freeze(other, scope, other == token && !run->row.is_cancelling);
    }

    const struct token around = {.frames = token->frames, .frame_count = scope - 1};
    return wf_journal_task(decide, run, &around, EV_DRAIN_STARTED,
                           wf_run_task(run, &token->frames[scope - 1]), bytes_string(sequel));
}

/* Returns whether all other tokens of the scope have joined, and none of them leads a drain. */
static bool is_alone(const struct run *run, const struct token *token, uint32_t scope)
{
    for (const struct token *other = run->tokens; other != NULL; other = other->next)
        if (other != token &&
            (branch_place(&other->row) != BRANCH_JOINED || branch_led_scope(&other->row) != 0) &&
            wf_is_in_scope(other, token, scope))
            return false;
    return true;
}

enum pawl_error wf_drain_before_move(struct decide *decide, struct run *run, struct token *token,
                                     uint32_t scope)
{
    /* A frozen token starts no second drain. It may end only a scope that lies strictly inside the
     * draining one, and whose other branches have finished. */
    if (branch_is_in_drain(&token->row)) {
        if (scope <= branch_drain_scope(&token->row) || !is_alone(run, token, scope))
            wf_move_park(token);
        return PAWL_OK;
    }
    if (!wf_drain_is_needed(decide, run, token, scope, 0))
        return PAWL_OK;
    wf_move_park(token);
    wf_token_defer_move(token, SEQUEL_MOVE);
    return wf_drain_start(decide, run, token, scope,
                          scope == 1 ? DETAIL_DRAIN_END : DETAIL_DRAIN_WINNER);
}

bool wf_frozen_may_move(const struct run *run, const struct token *token)
{
    return branch_sequel(&token->row) == SEQUEL_PLACE &&
           wf_compensated_frames(run, token) > branch_drain_scope(&token->row) &&
           (token->move.kind != MOVE_ENTER ||
            run->definition->tasks[token->move.task]->kind->effect == KIND_COMPUTES);
}

uint32_t wf_draining_count(const struct run *run)
{
    uint32_t count = 0;
    for (const struct token *token = run->tokens; token != NULL; token = token->next)
        count += run_row_drains(&run->row, &token->row);
    return count;
}
