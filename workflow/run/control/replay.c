/* Reliving a past: what came from outside comes once more, in the same order and at the same times,
 * and everything else follows from it as it did then.
 *
 * 1. No worker is asked for anything: a step waits for its recorded outcome, and is out in its
 * state alone.
 * 2. Between two records the run is as if it had been stored and loaded again.
 * 3. Whatever a person had it do is done again too, another version and another past included.
 * 4. The run comes to the history of all that, with the times of then.
 * 5. A token yields where it did, and continues when it did, so that an input which arrived in
 * between finds the run in the same state.
 */
#include "workflow/run/control/replay.h"

#include "proto/messages/peer_messages.h"
#include "proto/reasons/details.h"
#include "proto/reasons/reasons.h"
#include "workflow/run/attempts/lease.h"
#include "workflow/run/attempts/report.h"
#include "workflow/run/cancels/stopping.h"
#include "workflow/run/control/branch.h"
#include "workflow/run/control/control.h"
#include "workflow/run/control/quarantine.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/decision/timer_rows.h"
#include "workflow/run/decision/used_zones.h"
#include "workflow/run/execute/advance.h"
#include "workflow/run/execute/fire.h"
#include "workflow/run/execute/look.h"
#include "workflow/run/execute/start.h"
#include "workflow/run/execute/step.h"
#include "workflow/run/recovery/freeze.h"
#include "workflow/run/repair/items.h"
#include "workflow/run/repetition/writes.h"
#include "workflow/run/throttle/id_queue.h"
#include "workflow/run/warnings/held_start.h"

/* Something that came from outside. */
struct lived {
    const struct journal_event *event, *record_end; /* behind it stands what followed */
    const struct journal_record *record;
    bool is_first;        /* of its record */
    bool is_continuation; /* the timer of a token that had yielded; `event` only followed from it */
};

struct replay {
    struct decide *decide;
    struct run *run;
    struct lived *lived;
    size_t count;
    struct command command;         /* as it may have been then */
    struct command_context context; /* likewise */
    struct reliving reliving;
    bool has_yielded; /* in the records collected so far */
    size_t branch;    /* the next place where the run left a past; count: it comes to none */
};

static bool is_branch(const struct journal_event *event)
{
    return event->kind == EV_CONTROLLED && bytes_equal(event->type, BYTES_LITERAL("fork"));
}

/* A record tells of one thing from outside, and of the hand-outs behind it. Whatever else is there
 * followed from the first. */
static void record_collect(struct replay *replay, const struct journal_record *record)
{
    const struct journal_event *events = record->events.elements;
    const struct journal_event *end = events + record->events.count;
    bool is_first = true, is_led = false;
    if (replay->has_yielded && events < end && !event_is_from_outside(events) &&
        events->kind != EV_REPORT_REJECTED) {
        replay->lived[replay->count++] = (struct lived){events, end, record, true, true};
        is_first = false;
    }
    for (const struct journal_event *event = events; event < end; event++) {
        const bool is_handout = event->kind == EV_STEP_HANDED_OUT;
        replay->has_yielded |= event->kind == EV_DECISION_CONTINUED;
        if (!event_is_from_outside(event) || (is_led && !is_handout))
            continue;
        replay->lived[replay->count++] = (struct lived){event, end, record, is_first, false};
        is_first = false;
        is_led = is_led || !is_handout;
    }
}

static enum pawl_error lived_collect(struct replay *replay, const struct past *past)
{
    const struct journal_record *records = past->records.elements;
    size_t count = 0;
    for (size_t i = 0; i < past->records.count; i++)
        count += records[i].events.count;
    replay->lived = arena_array(replay->decide->arena, count, sizeof *replay->lived);
    for (size_t i = 0; i < past->records.count; i++)
        record_collect(replay, &records[i]);
    return PAWL_OK;
}

/* ---- steps ---- */

static enum pawl_error otherwise(const struct replay *replay, const struct journal_event *event)
{
    return wf_reject(replay->decide, PAWL_E_CONFLICT, REASON(HISTORY_NOT_REPLAYABLE),
                     "cannot replay the history: at '%.*s' an earlier release of pawl behaved "
                     "differently; choose a step before that one",
                     (int)event->task.size, (const char *)event->task.data);
}

/* The token that waits for the step which the event tells of; NULL: none does. */
static struct token *waiting_for(const struct replay *replay, const struct journal_event *event)
{
    struct token *token = wf_step_token(replay->run, event->step);
    return token != NULL && step_is_awaited(&token->row.awaited) &&
                   step_state_of(&token->row.awaited) != STEP_SHELVED &&
                   bytes_equal(token->row.awaited.pointer, event->task)
               ? token
               : NULL;
}

/* What was tried again because of it; empty: nothing was, and a failure may have been final. */
static struct bytes retried_by(const struct lived *lived)
{
    for (const struct journal_event *event = lived->event + 1; event < lived->record_end; event++) {
        if (event->kind == EV_RETRY_SCHEDULED ||
            (event->kind == EV_DRAIN_STARTED &&
             bytes_equal(event->detail, BYTES_LITERAL(DETAIL_DRAIN_RETRY))))
            return event->task;
        if (event->kind == EV_FAULT_CAUGHT || event->kind == EV_INCIDENT_RAISED)
            break;
    }
    return bytes_of(NULL, 0);
}

/* A doubt about a `catch` or a write has postponed the choice, and its event says what was
 * possible. */
static bool was_final(const struct lived *lived)
{
    for (const struct journal_event *event = lived->event + 1; event < lived->record_end; event++)
        if (event->kind == EV_INCIDENT_RAISED && event->is_retryable)
            return false;
    return retried_by(lived).size == 0;
}

/* What a child had done could be undone, and the run kept how. */
static bool was_captured(const struct lived *lived)
{
    const struct journal_event *event = lived->event + 1;
    while (event < lived->record_end && event->kind != EV_COMPENSATION_CAPTURED &&
           event->kind != EV_STEP_ABANDONED) /* later captures are those of other items */
        event++;
    return event < lived->record_end && event->kind == EV_COMPENSATION_CAPTURED &&
           bytes_equal(event->task, lived->event->task);
}

#define REPLAY_DERIVED    (void)
#define REPLAY_READ       (void)
#define REPLAY_REPORT(at) command->at =

/* Makes the report that the event has recorded the current command, without a result or error. */
static void report_restore(struct replay *replay, const struct journal_event *event,
                           enum report_outcome outcome)
{
    struct command *command = &replay->command;
    *command = (struct command){.kind = CMD_STEP_REPORT,
                                .report = {.run = replay->run->id, .outcome = outcome}};
#define EVENT_FIELD(member, number, type, privacy, position, name, replay)                         \
    REPLAY_##replay event->member;
#include "workflow/rows/event_fields.def"
}

static enum pawl_error report_again(struct replay *replay, const struct lived *lived,
                                    struct token *token, struct step_row *step)
{
    const struct journal_event *event = lived->event;
    const bool is_failure = event->kind == EV_STEP_FAILED;
    struct msg_report *report = &replay->command.report;
    report_restore(replay, event, is_failure ? REPORT_FAILED : REPORT_COMPLETED);
    if (is_failure) {
        struct problem problem;
        problem_unpack(event->value, &problem);
        report->fault = (struct msg_fault){.type = problem.type,
                                           .status = (uint32_t)problem.status,
                                           .title = problem.title,
                                           .detail = problem.detail,
                                           .message = problem.message,
                                           .data = problem.data,
                                           .effect = (uint8_t)step_effect_parse(problem.effect),
                                           .is_final = was_final(lived)};
    } else {
        report->output = event->value;
    }
    replay->command.leaves_undos = step->is_child && was_captured(lived);
    replay->command.is_irrevocable = step->is_child && event->detail.size > 0;
    step->is_finished_by_key = event->fence.index == 0 && !step->is_child;
    replay->decide->finished_by = event->by;
    for (const struct journal_event *next = event + 1; next < lived->record_end; next++)
        if (next->kind == EV_TURN_ACCEPTED)
            replay->run->turn = next->value;

    const enum pawl_error error = wf_report_take(replay->decide, replay->run, token, step);
    replay->decide->finished_by = bytes_of(NULL, 0);
    return error;
}

static enum pawl_error stop_again(struct replay *replay, const struct journal_event *event)
{
    const struct stopped_child stop = {.child = event->session,
                                       .needs_compensation = event->detail.size > 0,
                                       .has_committed = event->has_committed};
    replay->command = (struct command){.kind = CMD_TIMER_FIRE};
    TRY(wf_stop_record(replay->decide, replay->run, &stop));
    return wf_advance(replay->decide, replay->run);
}

static enum pawl_error handout_again(struct replay *replay, const struct journal_event *event,
                                     struct token *token)
{
    wf_step_become(&token->row.awaited, STEP_OUT);
    wf_write_send(&token->row.awaited);
    token->row.awaited.fence = event->fence;
    token->row.awaited.session = event->session;
    return wf_journal(replay->decide, replay->run, event);
}

static enum pawl_error step_again(struct replay *replay, const struct lived *lived)
{
    const struct journal_event *event = lived->event;
    struct decide *decide = replay->decide;
    struct token *token = waiting_for(replay, event);
    if (token == NULL) /* a hand-out may have been taken back at once */
        return event->kind == EV_STEP_HANDED_OUT ? PAWL_OK : otherwise(replay, event);
    struct step_row step = token->row.awaited;
    switch (event->kind) {
    case EV_STEP_HANDED_OUT:
        return handout_again(replay, event, token);
    case EV_STEP_DETACHED:
        if (decide->context->level >= LEVEL_WHOLE_EVENTS)
            report_restore(replay, event, REPORT_DETACHED);
        return wf_step_detach(decide, replay->run, token, &step);
    case EV_LEASE_LOST:
        return wf_step_lost(decide, replay->run, token, &step);
    case EV_STEP_RETURNED:
    case EV_STEP_HANDED_OVER:
        if (event->detail.size > 0)
            return wf_step_declined(decide, replay->run, token, &step, event->detail);
        return wf_step_returned(decide, replay->run, token, &step,
                                event->kind == EV_STEP_HANDED_OVER);
    default:
        return report_again(replay, lived, token, &step);
    }
}

/* ---- timers ---- */

/* The operations of a function can have the same path, so their events also have their IDs. */
static bool is_of_lane(const struct run *run, const struct token *token,
                       const struct journal_event *event)
{
    return !run->definition->is_code || token->frame_count < 2 ||
           token->frames[1].round == event_operation(event->items);
}

static enum pawl_error limit_again(struct replay *replay, const struct journal_event *event,
                                   bool is_attempt)
{
    const struct bytes task = event->task;
    for (struct token *token = replay->run->tokens; token != NULL; token = token->next)
        for (uint32_t i = 0; i < token->frame_count; i++) {
            const struct task_frame *frame = &token->frames[i];
            uint64_t due_us = is_attempt ? frame->attempt_us : frame->timeout_us;
            uint32_t number = is_attempt ? frame->attempt_timer : frame->timeout_timer;
            if (number == 0 || !bytes_equal(wf_run_task(replay->run, frame)->pointer, task) ||
                !is_of_lane(replay->run, token, event))
                continue;
            TRY(wf_timer_clear(replay->decide, replay->run, &due_us, &number));
            return wf_limit_fire(replay->decide, replay->run, token, i, is_attempt);
        }
    return otherwise(replay, event);
}

static enum pawl_error breaker_again(struct replay *replay, const struct journal_event *event)
{
    for (struct token *token = replay->run->tokens; token != NULL; token = token->next)
        if (step_is_awaited(&token->row.awaited) && is_of_lane(replay->run, token, event) &&
            bytes_equal(token->row.awaited.pointer, event->task))
            return wf_breaker_fire(replay->decide, replay->run, token);
    return otherwise(replay, event);
}

/* A replay knows no limits, so the doubt is that of the incident which has followed. */
static enum pawl_error limit_key_again(struct replay *replay, const struct lived *lived,
                                       struct token *token)
{
    for (const struct journal_event *next = lived->event + 1; next < lived->record_end; next++)
        if (next->kind == EV_INCIDENT_RAISED)
            return wf_limit_key_fire(replay->decide, replay->run, token, doubt_unpack(next->value));
    return otherwise(replay, lived->event);
}

/* The token that waits for a moment in that task; NULL: none does. */
static struct token *waiting_in(const struct run *run, const struct journal_event *event)
{
    struct token *token = run->tokens;
    while (token != NULL &&
           (!(token_row_is_waiting(&token->row) || wf_token_is_gathering(token)) ||
            !bytes_equal(wf_run_task(run, wf_token_top(token))->pointer, event->task) ||
            !is_of_lane(run, token, event)))
        token = token->next;
    return token;
}

static enum pawl_error timer_again(struct replay *replay, const struct lived *lived)
{
    const struct journal_event *event = lived->event;
    struct decide *decide = replay->decide;
    struct run *run = replay->run;
    if (bytes_equal(event->detail, BYTES_LITERAL(DETAIL_TIMER_TIMEOUT)))
        return limit_again(replay, event, false);
    if (bytes_equal(event->detail, BYTES_LITERAL(DETAIL_TIMER_TRY_ATTEMPT)))
        return limit_again(replay, event, true);
    if (bytes_equal(event->detail, BYTES_LITERAL(DETAIL_TIMER_BREAKER)))
        return breaker_again(replay, event);
    if (bytes_equal(event->detail, BYTES_LITERAL(DETAIL_TIMER_WAKE)))
        return wf_journal(decide, run, event);
    if (bytes_equal(event->detail, BYTES_LITERAL(DETAIL_TIMER_CHILD_STOP)))
        return run->row.stopping.timer != 0 ? wf_stopping_expire(decide, run)
                                            : otherwise(replay, event);
    struct token *token = event->step != 0 ? waiting_for(replay, event) : waiting_in(run, event);
    if (token == NULL)
        return otherwise(replay, event);
    if (bytes_equal(event->detail, BYTES_LITERAL(DETAIL_TIMER_STEP_ATTEMPT)))
        return wf_attempt_expire(decide, run, token);
    if (bytes_equal(event->detail, BYTES_LITERAL(DETAIL_TIMER_LIMIT_KEY)))
        return limit_key_again(replay, lived, token);
    if (event->step != 0)
        return wf_drain_fire(decide, run, token);
    TRY(wf_timer_clear(decide, run, &token->row.due_us, &token->row.timer));
    return wf_token_fire(decide, run, token);
}

/* ---- yields ---- */

/* Returns the token that yielded first and has not continued, or NULL. */
static struct token *yielded_find(const struct run *run)
{
    struct token *first = NULL;
    for (struct token *token = run->tokens; token != NULL; token = token->next)
        if (branch_parked_move(&token->row) == MOVE_ENTER && token->row.timer != 0 &&
            (first == NULL || token->row.timer < first->row.timer))
            first = token;
    return first;
}

static enum pawl_error yielded_continue(struct replay *replay, struct token *token)
{
    TRY(wf_timer_clear(replay->decide, replay->run, &token->row.due_us, &token->row.timer));
    TRY(wf_token_fire(replay->decide, replay->run, token));
    return wf_advance(replay->decide, replay->run);
}

/* A continuation without history events has no record, so this one may be of a later token. */
static enum pawl_error continuation_again(struct replay *replay)
{
    for (struct token *token;
         replay->run->event_count == 0 && (token = yielded_find(replay->run)) != NULL;)
        TRY(yielded_continue(replay, token));
    return PAWL_OK;
}

/* ---- events ---- */

static enum pawl_error event_again(struct replay *replay, const struct journal_event *event)
{
    bool is_known;
    if (event->kind == EV_EVENT_RECEIVED) {
        TRY(wf_event_receive_unbounded(replay->decide, replay->run, event->value, event,
                                       &is_known));
        return replay->run->row.code.count > 0 ? wf_advance(replay->decide, replay->run) : PAWL_OK;
    }
    const enum pawl_error error = wf_event_take_again(replay->decide, replay->run, event->value);
    TRY(error == PAWL_E_CONFLICT ? otherwise(replay, event) : error);
    return wf_advance(replay->decide, replay->run);
}

/* ---- people ---- */

static enum pawl_error branch_again(struct replay *replay, const struct journal_event *event)
{
    struct journal_event copy = *event;
    struct branch branch;
    wf_branch_read(event->value, &branch);
    return wf_branch(replay->decide, replay->run, &branch, &copy);
}

/* What a run that is resumed has waited for may have come while it was paused. */
static enum pawl_error resume_prepare(struct replay *replay, const struct lived *lived)
{
    for (const struct journal_event *next = lived->event + 1; next < lived->record_end; next++) {
        struct token *token = next->kind == EV_TIMER_FIRED ? waiting_in(replay->run, next) : NULL;
        if (token != NULL)
            TRY(wf_timer_clear(replay->decide, replay->run, &token->row.due_us, &token->row.timer));
        while (next->kind != EV_WORKFLOW_RESUMED && (token = yielded_find(replay->run)) != NULL)
            TRY(wf_timer_clear(replay->decide, replay->run, &token->row.due_us, &token->row.timer));
    }
    return PAWL_OK;
}

/* Earlier releases did not record which incident was meant, but what came of it tells: the task
 * that was skipped, the first that was given up, the only one of several that was retried. */
static struct bytes task_helped(const struct replay *replay, const struct lived *lived, uint8_t act)
{
    struct bytes first = {NULL, 0};
    size_t stopped_count = 0, resolved_count = 0;
    for (const struct token *token = replay->run->tokens; token != NULL; token = token->next)
        stopped_count += branch_place(&token->row) == BRANCH_STOPPED;
    for (const struct journal_event *next = lived->event + 1; next < lived->record_end; next++) {
        if (next->kind == EV_STEP_SKIPPED)
            return next->task;
        if (next->kind == EV_INCIDENT_RESOLVED && resolved_count++ == 0)
            first = next->task;
    }
    const bool is_one = act == CONTROL_GIVE_UP || (act == CONTROL_RETRY && resolved_count == 1);
    return is_one && stopped_count > 1 ? first : bytes_of(NULL, 0);
}

static enum pawl_error control_again(struct replay *replay, const struct lived *lived)
{
    const struct journal_event *event = lived->event;
    struct msg_control control = {
        .act = wf_control_named(event->type),
        .task = event->task,
        .reason = event->detail,
        .variables = value_map_part(event->value, BYTES_LITERAL("variables")),
        .input = value_map_part(event->value, BYTES_LITERAL("input")),
        .map = value_map_part(event->value, BYTES_LITERAL("map")),
        .ignores_blocks = !value_map_is_true(event->value, BYTES_LITERAL("byBlock"))};
    struct bytes named;
    int64_t incident;
    if (is_branch(event))
        return branch_again(replay, event);
    if (bytes_equal(event->type, BYTES_LITERAL(QUARANTINE_LIFT_NAME)))
        return wf_reject(replay->decide, PAWL_E_CONFLICT, REASON(FORK_AFTER_QUARANTINE),
                         "cannot fork from a step after a quarantine of the run; nothing was "
                         "changed; choose an earlier step, or move the run");
    if (control.act == 0)
        return otherwise(replay, event);
    control.version = value_map_string(event->value, BYTES_LITERAL("to"));
    control.renews_compensations =
        value_map_is_true(event->value, BYTES_LITERAL("renewCompensations"));
    control.renews_deadlines = value_map_is_true(event->value, BYTES_LITERAL("renewDeadlines"));
    control.leaves_empty = value_map_is_true(event->value, BYTES_LITERAL("leaveEmpty"));
    control.skips_approvals = value_map_is_true(event->value, BYTES_LITERAL("skipApprovals"));
    control.keeps_approved = value_map_is_true(event->value, BYTES_LITERAL("keepApproved"));
    control.changes_approved = value_map_is_true(event->value, BYTES_LITERAL("changeApproved"));
    control.signals = value_map_string(event->value, BYTES_LITERAL("signals"));
    control.effect =
        (uint8_t)step_effect_parse(value_map_string(event->value, BYTES_LITERAL("effect")));
    control.renews_key = value_map_is_true(event->value, BYTES_LITERAL("newKey"));
    control.accepts_arguments = value_map_is_true(event->value, BYTES_LITERAL("acceptArguments"));
    /* The records show which later doubts have stopped the run, so `always` is not repeated. */
    control.accepts_doubt = value_map_is_true(event->value, BYTES_LITERAL("accept"));
    control.cause = value_map_string(event->value, BYTES_LITERAL("cause"));
    if (value_map_get(event->value, BYTES_LITERAL("incident"), &named) &&
        value_integer(named, &incident))
        control.incident = (uint32_t)incident;
    else if (control.task.size == 0 && !replay->run->definition->is_code && !control.accepts_doubt)
        control.task = task_helped(replay, lived, control.act);
    for (const struct journal_event *next = event + 1; next < lived->record_end; next++)
        if (next->kind == EV_STEP_SKIPPED)
            control.output = next->value;
    replay->command = (struct command){.kind = CMD_CONTROL, .control = control};
    replay->command.past.found = value_map_part(event->value, BYTES_LITERAL("recovered"));
    TRY(wf_journal(replay->decide, replay->run, event));
    const struct run_row *row = &replay->run->row;
    if (control.act == CONTROL_RESUME ||
        (control.act == CONTROL_CANCEL && run_is_suspended(row) && run_has_rules_2(row)))
        TRY(resume_prepare(replay, lived));
    return wf_control_again(replay->decide, replay->run);
}

/* ---- all of it ---- */

static enum pawl_error start_again(struct replay *replay, const struct lived *lived,
                                   const struct command *start)
{
    const struct journal_event *event = lived->event;
    replay->command = *start;
    replay->command.start.input = lived->event->value;
    const bool was_queued = event + 1 < lived->record_end && event[1].kind == EV_WORKFLOW_QUEUED;
    if (was_queued)
        replay->run->row.start_at_us = event[1].due_us;
    TRY(wf_run_enter(replay->decide, replay->run));
    TRY(wf_start_holds_recall(replay->decide, replay->run));
    if (was_queued) {
        TRY(wf_id_queue_hold(replay->decide, replay->run));
        event++;
    }
    while (++event < lived->record_end && event->kind == EV_EVENT_RECEIVED) /* signals with start */
        TRY(event_again(replay, event));
    return wf_advance(replay->decide, replay->run);
}

static enum pawl_error dequeue_again(struct replay *replay, const struct lived *lived)
{
    if (run_waits_to_continue(&replay->run->row)) {
        TRY(resume_prepare(replay, lived));
        TRY(wf_readmit(replay->decide, replay->run));
    } else {
        TRY(wf_id_queue_release(replay->decide, replay->run));
    }
    return wf_advance(replay->decide, replay->run);
}

static enum pawl_error live(struct replay *replay, const struct lived *lived,
                            const struct command *start)
{
    if (lived->is_continuation)
        return continuation_again(replay);
    if (replay->run->row.is_cancel_deferred) /* any input can end that hold */
        TRY(resume_prepare(replay, lived));

    switch (lived->event->kind) {
    case EV_WORKFLOW_STARTED:
        return start_again(replay, lived, start);
    case EV_WORKFLOW_DEQUEUED:
        return dequeue_again(replay, lived);
    case EV_TIMER_FIRED:
        TRY(timer_again(replay, lived));
        return wf_advance(replay->decide, replay->run);
    case EV_CHILD_STOPPED:
        return stop_again(replay, lived->event);
    case EV_CONTROLLED:
        return control_again(replay, lived);
    case EV_EVENT_RECEIVED:
    case EV_EVENT_TAKEN:
        return event_again(replay, lived->event);
    default:
        return step_again(replay, lived);
    }
}

/* An input that no token awaits may have followed a continuation that has no record. */
static enum pawl_error input_again(struct replay *replay, const struct lived *lived,
                                   const struct command *start)
{
    enum pawl_error error = live(replay, lived, start);
    for (struct token *token; error == PAWL_E_CONFLICT && lived->event->kind != EV_CONTROLLED &&
                              (token = yielded_find(replay->run)) != NULL;) {
        replay->decide->decision->diag = (struct pawl_diag){.text = ""};
        replay->decide->decision->reason = NO_REASON;
        TRY(yielded_continue(replay, token));
        error = live(replay, lived, start);
    }
    return error;
}

/* As if it had been stored and loaded. */
static enum pawl_error record_begin(struct replay *replay, const struct journal_record *record)
{
    struct run *run = replay->run;
    if (run->row.input != 0) /* it has begun */
        TRY(wf_run_tell(replay->decide, run));

    /* An observer has a larger arena. Both leave one record as much room as it needs. */
    const struct arena *arena = replay->decide->arena;
    const size_t bytes_max = run->observer != NULL ? arena->limit : ARENA_BYTES_MAX;
    if (arena->used > bytes_max - ARENA_BYTES_MAX / 2)
        return wf_reject(
            replay->decide, PAWL_E_LIMIT, REASON(FORK_TOO_LARGE),
            "replaying the history before that step needs too much memory; the limit is "
            "%zu MiB; choose an earlier step, or move the run",
            ARENA_BYTES_MAX / 2 >> 20);
    replay->context.now_us = record->time_us;
    replay->decide->begun_us = record->time_us - record->computed_us;
    replay->decide->arena_begin = replay->decide->arena->used;
    replay->decide->fault = (struct fault){.step = 0};
    run->is_reopened = false;
    run->stopped_by = bytes_of(NULL, 0);
    run->row.tokens = run->failed;
    if (run_status_is_open(run->row.status))
        run->failed = (struct list){NULL, 0};
    for (struct token *token = run->tokens; token != NULL; token = token->next) {
        token->over = NULL;
        token->ended_task = 0;
        token->may_have_run = false;
    }
    return PAWL_OK;
}

/* Only hand-outs and continuations come between, and the branch. */
static bool is_led_last(const struct replay *replay, size_t at)
{
    size_t next = at + 1;
    while (next < replay->branch && (replay->lived[next].is_continuation ||
                                     replay->lived[next].event->kind == EV_STEP_HANDED_OUT))
        next++;
    return next == replay->branch;
}

/* Who the run was then, and where that ended: at the next branch, or with the past. */
static void self_find(struct replay *replay, size_t at, const struct past *past,
                      const struct run_row *old)
{
    struct branch branch = {.origin = wf_branch_origin(past, old)};
    struct bytes task = past->task;
    while (replay->branch <= at ||
           (replay->branch < replay->count && !is_branch(replay->lived[replay->branch].event)))
        replay->branch++;
    if (replay->branch < replay->count) {
        wf_branch_read(replay->lived[replay->branch].event->value, &branch);
        task = replay->lived[replay->branch].event->task;
    }
    const bool is_last = is_led_last(replay, at);
    const struct journal_record *records = past->records.elements;
    replay->reliving = (struct reliving){.run = branch.origin.run,
                                         .workflow_id = branch.origin.workflow_id,
                                         .started_us = run_id_started_us(branch.origin.run),
                                         .last_task = is_last ? task : bytes_of(NULL, 0),
                                         .retried = retried_by(&replay->lived[at]),
                                         .record = replay->lived[at].record,
                                         .event = replay->lived[at].event,
                                         .records_end = records + past->records.count};
    replay->run->workflow_variable = bytes_of(NULL, 0);
}

/* A token has stopped where the past ends, and no other branch has ended it there. */
static bool has_arrived(const struct replay *replay)
{
    for (const struct token *token = replay->run->tokens; token != NULL; token = token->next)
        if (wf_is_before(replay->run, token, replay->reliving.last_task) && token->row.timer == 0)
            return true;
    return false;
}

/* The past may end before the first history event of a continuation. */
static enum pawl_error past_finish(struct replay *replay)
{
    for (struct token *token; (token = yielded_find(replay->run)) != NULL && !has_arrived(replay);)
        TRY(yielded_continue(replay, token));
    return PAWL_OK;
}

static enum pawl_error relive(struct replay *replay, const struct past *past,
                              const struct run_row *old, const struct command *start)
{
    for (size_t i = 0; i < replay->count; i++) {
        const struct lived *lived = &replay->lived[i];
        if (lived->is_first)
            TRY(record_begin(replay, lived->record));
        self_find(replay, i, past, old);
        const enum pawl_error error =
            wf_items_event_check(replay->decide, replay->run, lived->event);
        if (error != PAWL_OK) /* what an observer has seen up to an ambiguous event is valid */
            return replay->run->observer != NULL ? PAWL_OK : error;
        TRY(input_again(replay, lived, start));
        const bool is_present = replay->run->observer != NULL && i + 1 == replay->count;
        if (i + 1 == replay->branch && !is_present)
            TRY(past_finish(replay));
        if (replay->reliving.has_come && !has_arrived(replay))
            return wf_reject(
                replay->decide, PAWL_E_CONFLICT,
                REASON_WITH(replay->decide->arena, FORK_AMONG_BRANCHES,
                            named_text("task", replay->reliving.last_task)),
                "another branch fails or wins immediately and ends '%.*s' before it can start; "
                "choose a step before the branches, or start a new workflow",
                (int)replay->reliving.last_task.size,
                (const char *)replay->reliving.last_task.data);
    }
    return wf_run_tell(replay->decide, replay->run);
}

enum pawl_error wf_replay(struct decide *decide, struct run *run, const struct past *past,
                          const struct run_row *old, const struct command *start)
{
    const struct command *asked = decide->command;
    const struct command_context *now = decide->context;
    const uint64_t begun_us = decide->begun_us;
    struct replay replay = {.decide = decide, .run = run, .context = *now};
    TRY(lived_collect(&replay, past));
    run->reliving = &replay.reliving;
    decide->command = &replay.command;
    decide->context = &replay.context;
    const enum pawl_error error = relive(&replay, past, old, start);
    decide->command = asked;
    decide->context = now;
    decide->begun_us = begun_us;
    run->reliving = NULL;
    run->workflow_variable = run->stopped_by = bytes_of(NULL, 0);
    decide->decision->closed_count = 0; /* whatever it waited for or came to is over */
    if (error != PAWL_OK && error != PAWL_E_CONFLICT)
        return error;
    TRY(wf_used_zones_check(decide, past->records));
    TRY(wf_items_fork_check(decide, run, past, error == PAWL_OK && run->observer == NULL));
    return error;
}
