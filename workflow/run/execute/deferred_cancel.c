#include "workflow/run/execute/deferred_cancel.h"

#include <assert.h>

#include "proto/reasons/reasons.h"
#include "workflow/definition/read/node.h"
#include "workflow/rows/find.h"
#include "workflow/run/cancels/kept_cancel.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/eval/undo.h"
#include "workflow/run/events/coming.h"
#include "workflow/run/execute/cancel_question.h"
#include "workflow/run/execute/child.h"
#include "workflow/run/execute/drain.h"
#include "workflow/run/execute/ending.h"
#include "workflow/run/execute/step.h"
#include "workflow/run/recovery/commit.h"
#include "workflow/run/recovery/halt.h"
#include "workflow/run/state/fault.h"
#include "workflow/run/storage/unknown.h"
#include "workflow/run/throttle/id_queue.h"

static struct token *undecided_find(const struct run *run)
{
    struct token *token = run->tokens;
    while (token != NULL && !wf_token_is_undecided(run, token))
        token = token->next;
    return token;
}

/* A child reports only when it finishes, so its header has the news first. */
static enum pawl_error child_is_irrevocable(struct decide *decide, const struct run *run,
                                            const struct token *token, bool *is_so_out)
{
    const struct step_row *step = &token->row.awaited;
    struct run_row child;
    struct id128 id;
    *is_so_out = false;
    if (!wf_token_is_at_commit(run, token) || !step->is_child || id128_is_none(step->session) ||
        run->reliving != NULL)
        return PAWL_OK;

    const enum pawl_error error = find_child(&decide->changes, run->id, step->session, &id, &child);
    *is_so_out = error == PAWL_OK && run_commits_parent(&child);
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}

/* A run that fails does not go forward, and its compensation asks by itself. */
static const struct pending_undo *left_doubt_find(const struct run *run)
{
    const bool is_left = undecided_find(run) == NULL && wf_ending_token(run) == NULL;
    return is_left ? wf_workflow_doubt_find(run) : NULL;
}

/* A client can settle the step first, and its run need not stop meanwhile. */
static enum pawl_error left_doubt_check(struct decide *decide, struct run *run)
{
    const struct pending_undo *left = left_doubt_find(run);
    if (left == NULL || run->reliving != NULL || !id128_is_none(decide->command->parent.run) ||
        run->row.is_cancel_deferred)
        return PAWL_OK;

    /* Only an incident can settle a step that the run does not list. */
    struct undo_row undo;
    struct bytes key;
    struct unknown_step *listed;
    TRY(wf_undo_get(decide, run, left->number, &undo));
    TRY(wf_undo_work_key(decide, run, &undo, &key));
    TRY(wf_unknown_find(decide, run, key, &listed));
    if (listed == NULL)
        return PAWL_OK;

    return wf_reject(decide, PAWL_E_CONFLICT, REASON(OUTCOME_UNDECIDED),
                     "the run may have passed its point of no return; nothing was changed; "
                     "find out whether the step with the key %.*s happened, settle it, and "
                     "cancel again",
                     TEXT_OF(key));
}

enum pawl_error wf_cancel_check(struct decide *decide, struct run *run)
{
    bool is_too_late = run_is_irrevocable(&run->row);

    /* A cancel that is kept must reach such a child too, which may itself repeat. */
    for (const struct token *token = run->tokens; token != NULL && !is_too_late;
         token = token->next)
        if (wf_token_is_undecided(run, token) && !wf_cancel_can_be_kept(decide, run))
            TRY(child_is_irrevocable(decide, run, token, &is_too_late));
    if (!is_too_late)
        return left_doubt_check(decide, run);

    return wf_reject(decide, PAWL_E_CONFLICT, REASON(CANCEL_TOO_LATE),
                     "the cancel is too late: the run has passed its point of no return, and goes "
                     "forward; nothing was changed; terminate ends it without compensation");
}

enum pawl_error wf_cancel_defer(struct decide *decide, struct run *run)
{
    const struct token *undecided = undecided_find(run);
    const struct pending_undo *left = left_doubt_find(run);
    if (undecided == NULL && left == NULL)
        return PAWL_OK;

    const struct task *task =
        left != NULL ? wf_undo_task(run, left->number) : wf_run_task(run, wf_token_top(undecided));
    run->warning.reason = "cancel-deferred";
    run->warning.message =
        wf_text(decide,
                "the cancel depends on '%.*s': if that task passes the point of no return, the "
                "cancel is too late, and the run goes forward",
                TEXT_OF(task->name));

    if (wf_cancel_can_be_kept(decide, run))
        TRY(wf_cancel_keep(decide, run));
    run->row.is_held = run->row.is_cancel_deferred = true;
    for (struct token *token = run->tokens; token != NULL; token = token->next) {
        TRY(wf_step_hold(decide, run, token));

        /* A repeated cancel is passed on too, because the child may have rejected the first. */
        if (token->row.awaited.is_child && wf_token_is_undecided(run, token))
            TRY(wf_child_ask_to_cancel(decide, run, token));
    }
    return PAWL_OK;
}

bool wf_deferred_cancel_keeps(const struct run *run, const struct token *token,
                              const struct step_row *step)
{
    /* A function ends its operations itself, and can have the error unless the step is in doubt. */
    return run->row.is_cancel_deferred && !run_is_irrevocable(&run->row) &&
           wf_step_commits_workflow(run, step) && !branch_is_in_drain(&token->row) &&
           (!run->definition->is_code || wf_workflow_commit_is_pending(run, token));
}

static enum pawl_error doubt_ask(struct decide *decide, struct run *run, struct token *token)
{
    const struct task *task = wf_run_task(run, wf_token_top(token));
    TRY(wf_step_revoke(decide, run, token));

    (void)wf_fault(decide, PROBLEM_OUTCOME_UNKNOWN,
                   "the run was cancelled, but may have passed its point of no return; settle the "
                   "step: the effect done goes forward, and none compensates the earlier work");
    decide->fault.is_final = true;
    TRY(wf_fault_pack(decide, task->pointer));
    if (wf_token_is_at_commit(run, token))
        return wf_halt_with_incident(decide, run, token, decide->fault.problem.detail);
    return wf_halt_between_attempts(decide, run, token);
}

static bool is_asked_by_branch(const struct run *run, const struct pending_undo *left)
{
    const struct token *token = run->tokens;
    while (token != NULL && wf_undo_undecided(run, token) != left)
        token = token->next;
    return token != NULL;
}

static enum pawl_error hold_release(struct decide *decide, struct run *run)
{
    if (run_waits_to_continue(&run->row))
        TRY(wf_id_queue_resume(decide, run));
    for (struct token *token = run->tokens; token != NULL && run->tokens != NULL;
         token = token->next)
        TRY(wf_token_continue(decide, run, token));
    return wf_coming_expect(decide, run);
}

enum pawl_error wf_deferred_cancel_step(struct decide *decide, struct run *run, bool *has_moved_out)
{
    assert(run->row.is_cancel_deferred && run->row.is_held);

    for (struct token *token = run->tokens; token != NULL; token = token->next)
        if (wf_token_is_undecided(run, token) && !step_is_running(&token->row.awaited) &&
            !token_row_has_incident(&token->row))
            TRY(doubt_ask(decide, run, token));

    const struct pending_undo *left = left_doubt_find(run);
    *has_moved_out = left == NULL && undecided_find(run) == NULL;
    if (!*has_moved_out)
        return wf_cancel_question_set(
            decide, run, left != NULL && !is_asked_by_branch(run, left) ? left->number : 0);

    TRY(wf_deferred_cancel_drop(decide, run));
    run->row.is_held = false;
    if (!run_is_irrevocable(&run->row) && wf_ending_token(run) == NULL &&
        !WF_MUTANT(CANCEL_DROPPED))
        return wf_cancel_start(decide, run);

    if (wf_kept_cancel_has_ended_child(decide, run) && wf_ending_token(run) == NULL) {
        TRY(wf_cancel_start(decide, run));
        run_code(&run->row)->is_cancel_first = true; /* so the child's error raises no incident */
        return PAWL_OK;
    }

    /* A parent that compensates must not wait for the remaining tasks. */
    if (run_is_irrevocable(&run->row) && run->row.parent.step != 0 && run->reliving == NULL)
        TRY(wf_child_report(decide, run, RUN_RUNNING, bytes_of(NULL, 0)));
    return WF_MUTANT(HOLD_KEPT) ? PAWL_OK : hold_release(decide, run);
}
