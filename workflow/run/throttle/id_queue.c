#include "workflow/run/throttle/id_queue.h"

#include <assert.h>

#include "proto/reasons/reasons.h"
#include "workflow/definition/read/node.h"
#include "workflow/rows/find.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/decision/quota.h"
#include "workflow/run/decision/timer_rows.h"
#include "workflow/run/eval/attributes.h"
#include "workflow/run/slots/kept.h"
#include "workflow/run/slots/slots.h"

static const struct id128 none;

static struct bytes queue_key(struct decide *decide, const struct run *run)
{
    return key_name(decide->arena, run->row.namespace_name, run->row.workflow_id);
}

static enum pawl_error queue_get(struct decide *decide, const struct run *run,
                                 struct workflow_row *queue_out)
{
    return find_queue(&decide->changes, run->row.namespace_name, run->row.workflow_id, queue_out);
}

static enum pawl_error queue_put(struct decide *decide, const struct run *run,
                                 const struct workflow_row *queue)
{
    return changes_put_row(&decide->changes, TABLE_WORKFLOW, queue_key(decide, run),
                           &schema_workflow_row, queue, false);
}

enum pawl_error wf_id_queue_check_room(struct decide *decide, struct bytes namespace_name,
                                       struct bytes workflow_id)
{
    struct workflow_row queue;
    TRY(find_queue(&decide->changes, namespace_name, workflow_id, &queue));
    if (queue.queued_count < QUEUED_RUNS_MAX)
        return PAWL_OK;
    TRY(wf_quota_answer(decide, "queued", QUEUED_RUNS_MAX, 0));
    return wf_reject(decide, PAWL_E_QUOTA,
                     REASON_WITH(decide->arena, QUEUE_FULL, named_text("workflowId", workflow_id),
                                 named_number("limit", QUEUED_RUNS_MAX)),
                     "the workflow '%.*s' has %d queued runs, which is the limit; nothing was "
                     "started; try again when some have finished",
                     TEXT_OF(workflow_id), QUEUED_RUNS_MAX);
}

enum pawl_error wf_id_queue_hold(struct decide *decide, struct run *run)
{
    const struct journal_event event = {.kind = EV_WORKFLOW_QUEUED, .due_us = run->row.start_at_us};
    if (!WF_MUTANT(QUEUE_OVERTAKEN))
        wf_token_wait(run->tokens, BRANCH_QUEUED);
    return wf_journal(decide, run, &event);
}

enum pawl_error wf_id_queue_append(struct decide *decide, struct run *run)
{
    struct workflow_row queue;
    struct run_row last;
    TRY(queue_get(decide, run, &queue));
    run->row.ahead = queue.queued_count > 0 ? queue.last_queued : queue.run;
    TRY(find_run(&decide->changes, run->row.ahead, &last));
    assert(run_status_is_open(last.status) && id128_is_none(last.behind));
    if (last.is_unnamed && run_awaits_continuation(&last))
        return diag_fail(&decide->decision->diag, PAWL_E_BUSY,
                         "the open run has a generated ID, and is about to continue as a new one; "
                         "nothing was started; repeat the request");
    last.behind = run->id;
    TRY(wf_header_put(decide, run->row.ahead, &last, false));
    queue.last_queued = run->id;
    queue.queued_count++;
    TRY(queue_put(decide, run, &queue));
    TRY(wf_search_id_add(decide, run->id, run->row.namespace_name, run->row.workflow_id));
    return wf_id_queue_hold(decide, run);
}

enum pawl_error wf_id_queue_follow(struct decide *decide, struct run *run, struct id128 ahead)
{
    bool is_kept;
    TRY(wf_kept_id_await(decide, run, &is_kept));
    assert(is_kept);
    run->row.ahead = ahead;
    return wf_id_queue_hold(decide, run);
}

static enum pawl_error dequeue_later(struct decide *decide, struct id128 run)
{
    static const struct timer_row timer = {.kind = TIMER_CONTINUE};
    return wf_timer_row_put(decide, decide->context->now_us, run, DEQUEUE_TIMER_NUMBER, &timer);
}

enum pawl_error wf_id_queue_wake(struct decide *decide, struct id128 run)
{
    return dequeue_later(decide, run);
}

static enum pawl_error id_pass_on(struct decide *decide, const struct run *run,
                                  struct workflow_row *queue)
{
    if (id128_is_none(run->row.behind))
        return PAWL_OK;
    assert(queue->queued_count > 0);
    queue->run = run->row.behind;
    if (--queue->queued_count == 0)
        queue->last_queued = none;
    TRY(queue_put(decide, run, queue));
    if (!run->row.is_unnamed)
        TRY(wf_search_id_add(decide, run->id, run->row.namespace_name, run->row.workflow_id));
    TRY(wf_search_id_remove(decide, queue->run, &run->row));
    return dequeue_later(decide, queue->run);
}

static enum pawl_error run_unlink(struct decide *decide, const struct run *run,
                                  struct workflow_row *queue)
{
    struct run_row ahead, behind;
    assert(queue->queued_count > 0);
    TRY(find_run(&decide->changes, run->row.ahead, &ahead));
    ahead.behind = run->row.behind;
    TRY(wf_header_put(decide, run->row.ahead, &ahead, false));
    queue->queued_count--;
    if (id128_is_none(run->row.behind)) {
        queue->last_queued = queue->queued_count > 0 ? run->row.ahead : none;
    } else {
        TRY(find_run(&decide->changes, run->row.behind, &behind));
        behind.ahead = run->row.ahead;
        TRY(wf_header_put(decide, run->row.behind, &behind, false));
    }
    if (queue->queued_count == 0 && ahead.is_unnamed) /* the row of its request names it */
        return changes_delete(&decide->changes, TABLE_WORKFLOW, queue_key(decide, run));
    return queue_put(decide, run, queue);
}

enum pawl_error wf_id_queue_leave(struct decide *decide, struct run *run)
{
    struct workflow_row queue;
    if (id128_is_none(run->row.ahead) && id128_is_none(run->row.behind))
        return PAWL_OK;
    TRY(queue_get(decide, run, &queue));
    TRY(id128_equal(queue.run, run->id) ? id_pass_on(decide, run, &queue)
                                        : run_unlink(decide, run, &queue));
    run->row.ahead = run->row.behind = none;
    return PAWL_OK;
}

enum pawl_error wf_id_queue_resume(struct decide *decide, const struct run *run)
{
    struct workflow_row queue;
    if (run->reliving != NULL) /* its history says when */
        return PAWL_OK;
    TRY(queue_get(decide, run, &queue));
    return id128_equal(queue.run, run->id) ? dequeue_later(decide, run->id) : PAWL_OK;
}

enum pawl_error wf_id_queue_begin(struct decide *decide, struct run *run)
{
    const struct journal_event event = {.kind = EV_WORKFLOW_DEQUEUED};
    wf_token_release(run->tokens);
    wf_token_enter(run->tokens, 0, run->row.input);
    return wf_journal(decide, run, &event);
}

enum pawl_error wf_id_queue_release(struct decide *decide, struct run *run)
{
    if (branch_place(&run->tokens->row) != BRANCH_QUEUED || run->row.is_held)
        return PAWL_OK;

    bool is_kept = false;
    if (run_is_queued(&run->row) && !WF_MUTANT(REVOKED_FREES_ID))
        TRY(wf_kept_id_await(decide, run, &is_kept));
    if (is_kept)
        return PAWL_OK;

    /* The runs ahead of it were earlier, although they were open at its start. */
    if (run_is_queued(&run->row) && run->row.begun_index != 0 && run->reliving == NULL)
        run->row.begun_index = decide->context->index;
    run->row.ahead = none;
    if (WF_MUTANT(DELAY_CUT_SHORT))
        run->row.is_delayed = false;
    if (run->row.is_delayed)
        return PAWL_OK;

    TRY(wf_slot_request(decide, run));
    return run_awaits_slot(&run->row) ? PAWL_OK : wf_id_queue_begin(decide, run);
}

enum pawl_error wf_id_queue_reject(struct decide *decide, const struct run *run,
                                   bool is_allowed_next)
{
    struct workflow_row queue;
    if (!run_is_unbegun(&run->row))
        return PAWL_OK;
    TRY(queue_get(decide, run, &queue));
    if (is_allowed_next && id128_equal(queue.run, run->id))
        return PAWL_OK;
    if (run->row.is_delayed && !run_is_queued(&run->row))
        return wf_reject(decide, PAWL_E_CONFLICT, REASON(RUN_QUEUED),
                         "the run waits for its start time, and has no task to change yet; nothing "
                         "was changed; for another time, start it again with the conflict policy "
                         "'terminate'");
    if (run_awaits_slot(&run->row))
        return wf_reject(decide, PAWL_E_CONFLICT, REASON(RUN_QUEUED),
                         "the run waits for a slot of its limit, and has no task to change yet; "
                         "nothing was changed");
    return wf_reject(decide, PAWL_E_CONFLICT, REASON(RUN_QUEUED),
                     "the run is queued, and accepts only cancel, terminate and migrate until its "
                     "turn; nothing was changed");
}
