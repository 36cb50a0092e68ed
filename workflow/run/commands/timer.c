/* Timers: rows in the order in which they are due. Whoever sets one keeps its due time and number,
 * and a row that nobody keeps any more means nothing. */
#include "workflow/run/attempts/lease.h"
#include "workflow/run/cancels/stopping.h"
#include "workflow/run/commands/errand.h"
#include "workflow/run/commands/issued.h"
#include "workflow/run/commands/schedule.h"
#include "workflow/run/commands/shed.h"
#include "workflow/run/control/control.h"
#include "workflow/run/decision/commands.h"
#include "workflow/run/decision/members.h"
#include "workflow/run/decision/request.h"
#include "workflow/run/events/backlog.h"
#include "workflow/run/events/topics.h"
#include "workflow/run/execute/advance.h"
#include "workflow/run/execute/fire.h"
#include "workflow/run/execute/limit.h"
#include "workflow/run/execute/look.h"
#include "workflow/run/expiry/expiry_batches.h"
#include "workflow/run/paging/page_in.h"
#include "workflow/run/repair/parked.h"
#include "workflow/run/slots/slots.h"
#include "workflow/run/throttle/delay.h"
#include "workflow/run/throttle/id_queue.h"
#include "workflow/run/throttle/revoked.h"
#include "workflow/run/throttle/verdict.h"
#include "workflow/run/undo_pages/undo_pages.h"

/* What the innermost task has waited for. While the run is paused it is only noted. */
static enum pawl_error token_timer(struct decide *decide, struct run *run, struct token *token)
{
    token->row.timer = 0;
    if (run_row_drains(&run->row, &token->row))
        return wf_drain_fire(decide, run, token);
    if ((run_is_suspended(&run->row) && !WF_MUTANT(PAUSED_RUN_GOES_ON)) ||
        token_row_is_frozen(&token->row))
        return PAWL_OK;
    return wf_token_fire(decide, run, token);
}

/* is_found_out false: it is none of the token's. What a task may take stands still while its steps
 * wait behind limits. */
static enum pawl_error frame_timer(struct decide *decide, struct run *run, struct token *token,
                                   uint32_t number, bool *is_found_out)
{
    for (uint32_t i = 0; i < token->frame_count; i++) {
        struct task_frame *frame = &token->frames[i];
        const bool is_attempt = frame->attempt_timer == number;
        if (!is_attempt && frame->timeout_timer != number)
            continue;
        *is_found_out = true;
        bool stands;
        TRY(wf_limit_stands(decide, run, token, i, &stands));
        if (!stands && !run_waits_to_continue(&run->row))
            return wf_limit_fire(decide, run, token, i, is_attempt);
        *(is_attempt ? &frame->attempt_timer : &frame->timeout_timer) = 0; /* wf_limit_extend */
        wf_limit_share(run, token, i);
        return PAWL_OK;
    }
    return PAWL_OK;
}

static enum pawl_error run_timer(struct decide *decide, struct run *run, uint32_t number)
{
    bool is_found = false;
    if (number == DEQUEUE_TIMER_NUMBER && run_waits_to_continue(&run->row))
        return wf_readmit(decide, run);
    if (number == LISTEN_TIMER_NUMBER)
        return wf_events_look(decide, run);
    if (number == DEQUEUE_TIMER_NUMBER)
        return wf_id_queue_release(decide, run);
    if (number == DELAY_TIMER_NUMBER)
        return wf_delay_fire(decide, run);
    if (number == run->row.stopping.timer) {
        run->row.stopping.timer = 0;
        return wf_stopping_expire(decide, run);
    }
    TRY(wf_page_in_timer(decide, run, number));
    for (struct token *token = run->tokens; token != NULL && !is_found; token = token->next) {
        if (token->row.timer == number)
            return token_timer(decide, run, token);
        if (token->row.awaited.attempt_timer == number) {
            token->row.awaited.attempt_timer = 0;
            return wf_attempt_expire(decide, run, token);
        }
        TRY(wf_verdict_slow(decide, run, &token->row.awaited, number, &is_found));
        if (!is_found)
            TRY(frame_timer(decide, run, token, number, &is_found));
    }
    return PAWL_OK; /* nobody keeps it: obsolete */
}

static enum pawl_error run_fire(struct decide *decide, struct id128 id, uint32_t number)
{
    struct run run;
    enum pawl_error error = wf_run_load_header(decide, id, &run);
    if (error == PAWL_E_NOT_FOUND)
        return PAWL_OK;
    TRY(error);
    if (!run_status_is_open(run.row.status))
        return PAWL_OK;
    if (number == DEQUEUE_TIMER_NUMBER)
        TRY(wf_run_load_pages(decide, &run));
    TRY(wf_run_define(decide, &run));
    TRY(run_timer(decide, &run, number));
    TRY(wf_advance(decide, &run));
    return wf_run_finish(decide, &run);
}

/* The run begins in the same decision, so runs begin in the order of their admission. */
static enum pawl_error admission_fire(struct decide *decide, const struct timer_row *row)
{
    struct run run;
    bool is_admitted;
    TRY(wf_slot_admit(decide, row->row, &run, &is_admitted));
    if (!is_admitted)
        return PAWL_OK;

    TRY(run_waits_to_continue(&run.row) ? wf_readmit(decide, &run)
                                        : wf_id_queue_begin(decide, &run));
    TRY(wf_advance(decide, &run));
    return wf_run_finish(decide, &run);
}

/* Its key names no run: an event is on its way or goes, or a breaker is open. */
static enum pawl_error runless_fire(struct decide *decide, const struct timer_row *row)
{
    switch ((enum timer_kind)row->kind) {
    case TIMER_EVENT:
        return wf_event_arrive(decide, row);
    case TIMER_EVENT_EXPIRY:
        return wf_event_expire(decide, row);
    case TIMER_TELLING:
        return wf_event_tell(decide, row);
    case TIMER_MEMBER:
        return wf_member_expire(decide, row);
    case TIMER_SHED:
        return wf_shed(decide, row);
    case TIMER_WAIT:
    case TIMER_RETRY:
    case TIMER_TIMEOUT:
    case TIMER_ATTEMPT:
    case TIMER_CONTINUE:
    case TIMER_REQUEST_EXPIRY:
    case TIMER_ERRAND:
    case TIMER_SCHEDULE:
    case TIMER_LISTEN:
    case TIMER_HEARD:
    case TIMER_PARKED:
    case TIMER_CREDENTIAL:
    case TIMER_ADMISSION:
    case TIMER_DISCARD:
    case TIMER_BACKLOG:
    case TIMER_REVOKED:
        break;
    }
    return PAWL_E_CORRUPT;
}

enum pawl_error wf_timer(struct decide *decide)
{
    struct bytes key = decide->command->timer_key;
    struct timer_row row;
    struct id128 run;
    uint64_t due_us;
    uint32_t number;
    if (!key_timer_parse(key, &due_us, &run, &number))
        return diag_fail(&decide->decision->diag, PAWL_E_INVALID, "not the key of a timer");
    enum pawl_error error =
        changes_get_row(&decide->changes, TABLE_TIMER, key, &schema_timer_row, &row);
    if (error == PAWL_E_NOT_FOUND)
        return PAWL_OK; /* it has fired or been cleared */
    TRY(error);
    if (due_us > decide->context->now_us && !WF_MUTANT(TIMER_EARLY))
        return diag_fail(&decide->decision->diag, PAWL_E_NOT_READY, "the timer is not due yet");
    if (row.kind == TIMER_REQUEST_EXPIRY)
        return wf_requests_forget(decide, key, due_us);
    if (row.kind == TIMER_CREDENTIAL)
        return wf_issued_expire(decide, row.row);
    if (row.kind == TIMER_ERRAND) {
        wf_blame(decide, row.errand.parent.run); /* until an open child is loaded */
        TRY(wf_errand(decide, &row.errand));
        TRY(wf_members_unpin(decide, errand_payload(&row.errand)));
        TRY(wf_places_release(decide, row.errand.kept_run));
    }
    if (row.kind == TIMER_SCHEDULE)
        TRY(wf_schedule_due(decide, &row.errand, due_us, number));
    if (row.kind == TIMER_HEARD)
        TRY(wf_schedule_hear(decide, &row));
    TRY(changes_delete(&decide->changes, TABLE_TIMER, arena_copy(decide->arena, key)));
    if (row.kind == TIMER_ERRAND || row.kind == TIMER_SCHEDULE || row.kind == TIMER_HEARD)
        return PAWL_OK;
    if (row.kind == TIMER_DISCARD)
        return wf_discards_delete(decide, run, &row);
    if (row.kind == TIMER_BACKLOG)
        return wf_backlog_drop_continue(decide, run, number, &row);
    if (row.kind == TIMER_REVOKED)
        return wf_revoked_expire(decide, row.row);
    if (row.kind == TIMER_ADMISSION)
        return admission_fire(decide, &row);
    if (row.kind == TIMER_PARKED)
        return wf_parked_continue(decide, run);
    return number == REQUEST_TIMER_NUMBER ? runless_fire(decide, &row)
                                          : run_fire(decide, run, number);
}
