/* A wake is recorded like a timer that is due immediately, so a fork repeats it. Its turn step
 * records no turn, so the replays of workers never see it. */
#include "workflow/tasks/code/wake.h"

#include "proto/reasons/details.h"
#include "workflow/rows/derived/branch_state.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/execute/advance.h"
#include "workflow/run/execute/step.h"
#include "workflow/tasks/code/tasks.h"

bool code_is_woken(const struct run *run)
{
    if (run->event_count == 0)
        return false;

    const struct journal_event *last = &run->events[run->event_count - 1];
    return last->kind == EV_TIMER_FIRED &&
           bytes_equal(last->detail, BYTES_LITERAL(DETAIL_TIMER_WAKE));
}

/* An operation needs a step and a compensation at most. A turn needs one turn step, and a second
 * one if the worker's cache was outdated. Further steps are turns that have achieved nothing. */
uint64_t code_wasted_steps(const struct run *run)
{
    const struct code_row *code = run_code(&run->row);
    const uint64_t needed = 2 * ((uint64_t)code->operation_last + code->turn_count);
    return run->row.step_last > needed ? run->row.step_last - needed : 0;
}

static bool is_after_turn(const struct run *run, const struct msg_fence *fence)
{
    const struct code_row *code = run_code(&run->row);
    return run->tokens != NULL && !branch_is_in_drain(&run->tokens->row) && code->turn_count > 0 &&
           code->phase != CODE_ENDED && code->ending == ENDING_NONE &&
           fence_equal(fence, &code->fence);
}

enum pawl_error code_wake(struct decide *decide, struct run *run)
{
    struct pawl_diag *diag = &decide->decision->diag;
    if (!is_after_turn(run, &decide->command->save.fence))
        return diag_fail(diag, PAWL_E_STALE, "the function has taken another turn, or has ended");

    /* Its worker may already have completed it without a turn, which would lose this wake. */
    if (step_state_of(&run->tokens->row.awaited) == STEP_OUT)
        return diag_fail(diag, PAWL_E_BETWEEN_ATTEMPTS,
                         "a worker holds the run's turn step; send the request again");
    if (wf_token_state(run->tokens).tag != BRANCH_LISTENING)
        return PAWL_OK; /* a turn step is due, or has an incident */

    /* The other half remains for stale turns, so wakes alone cannot cause that incident. */
    if (code_wasted_steps(run) >= CODE_SPARE_STEPS_MAX / 2)
        return diag_fail(diag, PAWL_E_LIMIT, "too many turn steps of the run have had no effect");

    const struct journal_event event = {.kind = EV_TIMER_FIRED,
                                        .task = run->definition->tasks[CODE_TURN]->pointer,
                                        .detail = BYTES_LITERAL(DETAIL_TIMER_WAKE)};
    run_code(&run->row)->worker = decide->command->session;
    TRY(wf_journal(decide, run, &event));
    TRY(wf_advance(decide, run));
    return wf_run_finish(decide, run);
}
