/* A run that has failed goes on from there. First it is as one that is paused where it failed; then
 * what a person has asked for happens to it as to any other.
 *
 * 1. What is done is not done again. The step that failed is the same piece of work, under the same
 * idempotency key, in another attempt.
 * 2. The tasks around it count as begun now: so do their time limits, and their retries.
 * 3. The run has its workflow id again, its result is not known any more, and its time to be kept
 * begins when it ends.
 * 4. One whose place another has taken can only be cancelled, and undoes what is its own. No two
 * that run have one workflow id: if its own is taken, its run id serves as one from then on.
 */
#include "proto/reasons/reasons.h"
#include "workflow/rows/find.h"
#include "workflow/run/cancels/stopping.h"
#include "workflow/run/commits/unfinished.h"
#include "workflow/run/control/control.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/decision/request.h"
#include "workflow/run/decision/timer_rows.h"
#include "workflow/run/eval/attributes.h"
#include "workflow/run/eval/undo.h"
#include "workflow/run/events/listen.h"
#include "workflow/run/execute/compensate.h"
#include "workflow/run/execute/family.h"
#include "workflow/run/execute/limit.h"
#include "workflow/run/execute/step.h"
#include "workflow/run/recovery/effects.h"
#include "workflow/run/repair/link.h"
#include "workflow/run/state/fault.h"
#include "workflow/run/state/value.h"
#include "workflow/run/undo_pages/undo_pages.h"

static enum pawl_error refuse(struct decide *decide, const struct run *run)
{
    return wf_reject(decide, PAWL_E_CONFLICT, REASON(RUN_NOT_RESUMABLE),
                     run->definition->compensates_on_fault || run->definition->may_fail
                         ? "the run has failed, and what it had done was undone: start it again"
                         : "the run has failed under an earlier release, which did not keep where: "
                           "start it again");
}

/* Something is for this run to undo, and for no other. An heir that has marked nothing as its own
 * may count on all. */
static enum pawl_error own_undos_find(struct decide *decide, const struct run *run,
                                      bool *has_own_out)
{
    size_t inherited_count = 0;
    for (size_t i = 0; i < run->undo_count; i++)
        inherited_count += run->undos[i].is_inherited;
    *has_own_out = inherited_count < run->undo_count;
    if (inherited_count == 0 && !id128_is_none(run->row.heir))
        *has_own_out = false;
    else if (!*has_own_out)
        TRY(wf_children_have_work(decide, run->id, &run->failed, has_own_out));
    return PAWL_OK;
}

static const char *rest_hint(bool has_own_undos)
{
    return has_own_undos ? "; cancel undoes what only this one has done" : "";
}

static enum link_verdict verdict_of(const struct decide *decide, const struct run *run,
                                    enum link_state state)
{
    const uint8_t act = decide->command->control.act;
    if (act == CONTROL_CANCEL)
        return wf_link_verdict(state, LINK_CANCEL);
    return wf_link_verdict(state, run->is_in_batch ? LINK_CONTINUE_IN_BATCH : LINK_CONTINUE);
}

static const char *rejection_of(enum link_state state)
{
    if (state == LINK_REPORTING)
        return "the workflow that runs it has not received its failure yet; nothing was changed; "
               "look at that workflow, and then try again";
    if (state == LINK_RELEASED)
        return "the workflow that ran it has continued or finished without it, and would not "
               "compensate its further work; nothing was changed; fork it to do that work in an "
               "independent workflow";
    if (state == LINK_SEVERED)
        return "a workflow above it was deleted, so a retry further up could repeat its work; "
               "nothing was changed; retry the top workflow, or fork this one to do that work in "
               "an independent workflow";
    return "its parent workflow has continued or finished without it; repair it individually if "
           "you still want its work";
}

static enum pawl_error link_check(struct decide *decide, struct run *run)
{
    const bool is_from_parent = decide->command->parent.step != 0; /* which renews the link */
    if (is_from_parent || WF_MUTANT(ORPHAN_RETRIED))
        return PAWL_OK;

    enum link_state state;
    TRY(wf_link_find(&decide->changes, &run->row, &state));
    switch (verdict_of(decide, run, state)) {
    case LINK_ACCEPTS:
        break;
    case LINK_WARNS:
        run->warning.reason = "child-given-up";
        run->warning.message =
            BYTES_LITERAL("its parent workflow has continued or finished without it, but this "
                          "command runs its remaining tasks; no workflow will use their result");
        break;
    case LINK_REJECTS:
        return wf_reject(decide, PAWL_E_CONFLICT, REASON(CHILD_NOT_AWAITED), "%s",
                         rejection_of(state));
    }
    return PAWL_OK;
}

/* No other run counts on what this one has, when it goes on. */
static enum pawl_error heir_settle(struct decide *decide, struct run *run, enum control_act act)
{
    char text[37];
    bool has_own;
    if (id128_is_none(run->row.heir))
        return PAWL_OK;
    TRY(own_undos_find(decide, run, &has_own));
    id128_format(run->row.heir, text);
    if (act != CONTROL_CANCEL || !has_own)
        return wf_reject(decide, PAWL_E_CONFLICT,
                         REASON_WITH(decide->arena, RUN_REPLACED, named_string("run", text)),
                         "run %s goes on with what this one has done, and undoes it if need be%s",
                         text, rest_hint(has_own));

    struct discards discards = {};
    for (size_t i = run->undo_count; i-- > 0;)
        if (run->undos[i].is_inherited)
            TRY(wf_discard(decide, run, run->undos[i].number, &discards));
    return wf_discards_finish(decide, run, &discards);
}

enum pawl_error wf_run_rename(struct decide *decide, struct run *run, struct bytes *value_out)
{
    struct id128 newest;
    char text[37];
    const enum pawl_error error =
        find_workflow(&decide->changes, run->row.namespace_name, run->row.workflow_id, &newest);
    if (error != PAWL_E_NOT_FOUND)
        TRY(error);
    if (error == PAWL_E_NOT_FOUND || id128_equal(newest, run->id))
        return PAWL_OK;
    bool has_own;
    TRY(own_undos_find(decide, run, &has_own));
    if (!has_own)
        return PAWL_OK;
    const size_t begin = decide->scratch->size;
    pack_map(decide->scratch, 1);
    pack_pair_string(decide->scratch, "workflowId", run->row.workflow_id);
    TRY(wf_scratch_take(decide, begin, value_out));
    TRY(wf_search_id_remove(decide, run->id, &run->row));
    id128_format(run->id, text);
    run->row.workflow_id = arena_copy(decide->arena, bytes_of(text, 36));
    run->row.is_unnamed = false;
    return PAWL_OK;
}

/* Nobody else has taken its workflow id since. */
static enum pawl_error name_take(struct decide *decide, const struct run *run)
{
    struct workflow_row row = {.run = run->id};
    struct id128 newest;
    char text[37];
    const struct bytes name = run->row.workflow_id;
    const enum pawl_error error =
        find_workflow(&decide->changes, run->row.namespace_name, name, &newest);
    if (error == PAWL_E_NOT_FOUND) { /* who had was deleted */
        TRY(wf_search_id_remove(decide, run->id, &run->row));
        return changes_put_row(&decide->changes, TABLE_WORKFLOW,
                               key_name(decide->arena, run->row.namespace_name, name),
                               &schema_workflow_row, &row, true);
    }
    TRY(error);
    if (id128_equal(newest, run->id))
        return PAWL_OK;
    bool has_own;
    TRY(own_undos_find(decide, run, &has_own));
    id128_format(newest, text);
    return wf_reject(decide, PAWL_E_CONFLICT,
                     REASON_WITH(decide->arena, RUN_REPLACED, named_string("run", text)),
                     "the run has failed, and run %s has its workflow id since%s", text,
                     rest_hint(has_own));
}

static enum pawl_error frame_begin(struct decide *decide, struct run *run,
                                   const struct token *token, struct task_frame *frame)
{
    if (frame != token->frames)
        frame->forgiven = frame->retries;
    else
        frame->retries++;
    const enum pawl_error error = wf_limits_renew(decide, run, token, frame);
    if (error != PAWL_E_EXPRESSION)
        return error;
    return decide->command->control.act == CONTROL_CANCEL /* which needs no limits */
               ? PAWL_OK
               : wf_refuse_fault(decide, "a time limit of the run cannot begin anew");
}

static enum pawl_error token_reopen(struct decide *decide, struct run *run, struct token *token)
{
    token->row.has_failed_item = false;
    for (uint32_t i = 0; i < token->frame_count; i++) {
        const struct task_frame *begun = wf_frame_shared(run, token, i);
        if (begun == NULL) {
            TRY(frame_begin(decide, run, token, &token->frames[i]));
            TRY(wf_listen_again(decide, run, &token->frames[i]));
            continue;
        }
        wf_frame_adopt(run, &token->frames[i], begun);
    }
    if (branch_place(&token->row) == BRANCH_CALLING)
        return wf_step_reopen(decide, run, token);
    if ((branch_place(&token->row) == BRANCH_SLEEPING || wf_token_is_gathering(token)) &&
        token->row.due_us > decide->context->now_us)
        return wf_timer_set(decide, run, TIMER_WAIT, token->row.due_us, &token->row.timer);
    return PAWL_OK;
}

enum pawl_error wf_run_reopen(struct decide *decide, struct run *run)
{
    if (run->failed.count == 0)
        return refuse(decide, run);
    if (wf_work_is_reversed(&run->row) && decide->command->control.act != CONTROL_CANCEL)
        return wf_reject(decide, PAWL_E_CONFLICT, REASON(WORK_REVERSED),
                         "the run cannot continue, because an operator has reversed its work by "
                         "hand; nothing was changed; start a new workflow");
    TRY(heir_settle(decide, run, (enum control_act)decide->command->control.act));
    TRY(name_take(decide, run));
    TRY(link_check(decide, run));
    if (decide->command->control.act != CONTROL_CANCEL)
        TRY(wf_unfinished_forget(decide, run));
    if (!run_keeps_request(&run->row))
        TRY(wf_request_unexpire(decide, run->row.request, run->row.ended_us));
    run->failed = (struct list){NULL, 0};
    run->row.status = RUN_PAUSED;
    run->row.is_held = run->is_reopened = true;
    run->row.ended_us = 0;
    run->row.result = 0;
    TRY(wf_tokens_open(decide, run));
    TRY(wf_children_load(decide, run));
    for (struct token *token = run->tokens; token != NULL; token = token->next)
        TRY(token_reopen(decide, run, token));
    return PAWL_OK;
}

enum pawl_error wf_run_recall(struct decide *decide, struct run *run, bool *is_refused_out)
{
    struct journal_event event = {.kind = EV_WORKFLOW_RESUMED};
    TRY(wf_run_rename(decide, run, &event.value)); /* while the heir's share is still marked */
    const enum pawl_error error = heir_settle(decide, run, CONTROL_CANCEL);
    *is_refused_out = error == PAWL_E_CONFLICT;
    if (error != PAWL_OK)
        return *is_refused_out ? PAWL_OK : error;
    TRY(wf_run_define(decide, run));
    run->row.status = RUN_RUNNING;
    run->row.ended_us = 0;
    wf_value_retain(run, run->row.result);
    run->tokens = ARENA_NEW(decide->arena, struct token);
    TRY(name_take(decide, run));
    TRY(wf_journal(decide, run, &event));
    TRY(wf_frame_push(decide, run, run->tokens, 0, run->row.input));
    TRY(wf_compensate_recalled(decide, run));
    TRY(wf_stopping_timer_update(decide, run)); /* its end has cleared that timer */
    return wf_run_finish(decide, run);
}
