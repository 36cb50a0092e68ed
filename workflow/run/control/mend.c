/* Helping a run on that waits: for a person, for its next attempt, or for a step that nobody will
 * do. */
#include <inttypes.h>

#include "proto/reasons/reasons.h"
#include "workflow/run/commits/narrow_commit.h"
#include "workflow/run/control/control.h"
#include "workflow/run/control/new_key.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/decision/timer_rows.h"
#include "workflow/run/eval/undo.h"
#include "workflow/run/execute/advance.h"
#include "workflow/run/execute/child.h"
#include "workflow/run/execute/compensate.h"
#include "workflow/run/execute/drain.h"
#include "workflow/run/execute/ending.h"
#include "workflow/run/execute/family.h"
#include "workflow/run/execute/fire.h"
#include "workflow/run/execute/limit.h"
#include "workflow/run/execute/raise.h"
#include "workflow/run/execute/step.h"
#include "workflow/run/forks/forks.h"
#include "workflow/run/recovery/capture.h"
#include "workflow/run/recovery/commit.h"
#include "workflow/run/recovery/effects.h"
#include "workflow/run/repair/arguments.h"
#include "workflow/run/state/fault.h"
#include "workflow/run/state/human.h"
#include "workflow/run/state/item.h"
#include "workflow/run/state/outcome.h"
#include "workflow/run/state/value.h"
#include "workflow/run/warnings/answers.h"
#include "workflow/run/warnings/fallback.h"

static const struct task *task_at(const struct run *run, const struct token_row *row,
                                  const struct task_frame *top)
{
    const struct task *undone = wf_undo_task(run, row->undoing.undo);
    if (undone != NULL)
        return undone;
    return wf_task_in(run->definition, &run->row, top,
                      row->task != 0 || top == NULL ? row->task : top->task);
}

/* The innermost frame; NULL: the workflow itself could not begin. */
static const struct task_frame *top_of(const struct token *token)
{
    return token->frame_count > 0 ? wf_token_top(token) : NULL;
}

/* The task that the token waits at. */
static const struct task *task_of(const struct run *run, const struct token *token)
{
    return task_at(run, &token->row, top_of(token));
}

/* A compensation and its incident keep the path that the task had before a migration. If this
 * version has no such path, returns the task's name with any item indices. */
static struct bytes former_path_shorten(const struct definition *definition, struct bytes wanted)
{
    for (uint32_t i = 1; i < definition->task_count; i++) {
        const struct bytes path = definition->tasks[i]->pointer;
        if (bytes_have_prefix(wanted, path) &&
            (wanted.size == path.size || wanted.data[path.size] == '['))
            return wanted;
    }

    size_t begin = wanted.size;
    while (begin > 0 && wanted.data[begin - 1] != '/')
        begin--;
    return begin < wanted.size ? bytes_of(wanted.data + begin, wanted.size - begin) : wanted;
}

bool wf_is_meant(const struct decide *decide, const struct run *run, const struct token_row *row,
                 const struct task_frame *top)
{
    struct bytes wanted = decide->command->control.task;
    if (row->undoing.undo != 0 && run->row.past_versions.count > 0 && !run->definition->is_code)
        wanted = former_path_shorten(run->definition, wanted);

    const bool is_idle = run->definition->is_code && branch_place(row) == BRANCH_LISTENING &&
                         top->task == CODE_FUNCTION;
    return branch_place(row) != BRANCH_JOINED && !is_idle &&
           wf_item_is_selected(run, task_at(run, row, top), top, wanted);
}

static bool is_meant(const struct decide *decide, const struct run *run, const struct token *token)
{
    const uint32_t incident = decide->command->control.incident;
    if (wf_token_state(token).tag == BRANCH_FROZEN)
        return false;
    return (incident == 0 || token->row.incident == incident || WF_MUTANT(INCIDENT_UNNAMED)) &&
           wf_is_meant(decide, run, &token->row, top_of(token));
}

/* The innermost task, a try, has failed and lets a person say what becomes of it. */
static bool is_asking(const struct token *token)
{
    const struct branch_state state = wf_token_state(token);
    return state.tag == BRANCH_STOPPED && state.cause == STOP_IN_TRY;
}

/* Nothing there, or not any more. */
static enum pawl_error refuse_nothing(struct decide *decide, struct reason reason, const char *what)
{
    const uint32_t incident = decide->command->control.incident;
    if (incident == 0)
        return wf_reject(decide, PAWL_E_CONFLICT, reason, "%s", what);
    return wf_reject(
        decide, PAWL_E_CONFLICT,
        REASON_WITH(decide->arena, INCIDENT_NOT_OPEN, named_number("incident", incident)),
        "incident %u of the run is already resolved or does not exist", incident);
}

/* ---- retry ---- */

static struct reason repeats_step(struct decide *decide)
{
    return REASON_WITH(decide->arena, REPEATS_STEP, named_flag("needsRepeat", true));
}

/* Nobody knows whether it took effect, and it may run at most once. */
static enum pawl_error refuse_unknown(struct decide *decide, const struct run *run,
                                      const struct task_frame *frame)
{
    struct step_row step = {0};
    if (run->reliving != NULL || decide->command->control.repeats)
        return PAWL_OK;
    if (frame->retried_step != 0)
        TRY(wf_step_get(decide, run, frame->retried_step, &step));

    /* Below cluster version 13, the `try` did not count the step. */
    const bool is_uncounted = step.outcome == OUTCOME_UNRECORDED && step.is_at_most_once &&
                              step_state_of(&step) == STEP_ABANDONED && step_was_out(&step);
    if (frame->unrepeatable_count == 0 && !is_uncounted)
        return PAWL_OK;
    return wf_reject(decide, PAWL_E_CONFLICT, repeats_step(decide),
                     "its step was accepted, or may run at most once, and may have taken effect: "
                     "find out, then settle it, skip it with its result, or accept the repetition");
}

/* Lets a `try` that waits for its next attempt repeat its steps, if the operator accepts that. */
static enum pawl_error repetition_accept(struct decide *decide, const struct run *run,
                                         const struct token *token)
{
    if (branch_place(&token->row) != BRANCH_RETRYING ||
        wf_token_top(token)->unrepeatable_count == 0)
        return PAWL_OK;
    TRY(refuse_unknown(decide, run, wf_token_top(token)));
    wf_token_top(token)->unrepeatable_count = 0;
    return PAWL_OK;
}

/* It begins as if for the first time, but for what it may have done before. */
static enum pawl_error try_retry(struct decide *decide, const struct run *run, struct token *token)
{
    struct task_frame *frame = wf_token_top(token);
    TRY(refuse_unknown(decide, run, frame));
    frame->forgiven = ++frame->retries;
    frame->started_us = decide->begun_us;
    frame->held_ms = 0;
    frame->error = 0;
    frame->unrepeatable_count = 0;
    wf_token_wait(token, BRANCH_RETRYING);
    return PAWL_OK;
}

static enum pawl_error undo_retry(struct decide *decide, struct run *run, struct token *token)
{
    /* An operator who retries a shipment does not mean to state that it has happened. */
    const struct pending_undo *asked = wf_undo_undecided(run, token);
    if (asked != NULL && asked->is_commit && decide->command->control.act != CONTROL_SETTLE)
        return wf_reject(decide, PAWL_E_CONFLICT, REASON(OUTCOME_UNDECIDED),
                         "the committing step may have taken effect, and is not sent again; "
                         "nothing was changed; find out whether it happened, and settle it");

    bool was_unknown;
    TRY(wf_undo_decide(decide, run, token, &was_unknown));
    token->row.undoing.retries = 0;
    token->row.undoing.began_us = decide->context->now_us;
    return wf_undo_again(decide, run, token);
}

/* An operator accepts that an unrepeatable step is sent again with `repeat`, or by naming it. */
static enum pawl_error consent_check(struct decide *decide, struct run *run,
                                     const struct token *token, bool is_selected)
{
    const struct msg_control *control = &decide->command->control;
    const struct bytes name = task_of(run, token)->name;
    if (!token->may_have_run && !wf_outcome_is_unrepeatable(&token->row.awaited))
        return PAWL_OK;
    if (run->reliving != NULL || decide->command->control.repeats)
        return PAWL_OK;

    if (is_selected && control->task.size > 0) {
        run->warning.reason = "repeats-step";
        run->warning.message =
            wf_text(decide,
                    "'%.*s' may already have taken effect, and a retry that names its task "
                    "runs it again; check for a second effect",
                    (int)name.size, (const char *)name.data);
        return PAWL_OK;
    }

    if (wf_outcome_rule(token->row.awaited.outcome)->effect == EFFECT_DONE)
        return wf_reject(decide, PAWL_E_CONFLICT, repeats_step(decide),
                         "'%.*s' has taken effect; nothing was changed; settle it with its result, "
                         "cancel the run to compensate it, or accept the repetition",
                         (int)name.size, (const char *)name.data);
    return wf_reject(decide, PAWL_E_CONFLICT, repeats_step(decide),
                     "'%.*s' %s: find out and settle it, or accept the repetition", (int)name.size,
                     (const char *)name.data,
                     token->row.awaited.write == WRITE_UNGUARDED
                         ? "may run at most once, and may have"
                         : "may have written, and does not state that it may be repeated");
}

/* Restarts the attempts and the durations of the retry policy of a frame, for all of its tokens. */
static enum pawl_error policy_renew(struct decide *decide, struct run *run, struct token *token,
                                    uint32_t depth)
{
    struct task_frame *frame = &token->frames[depth];
    const uint64_t elapsed_ms =
        decide->begun_us > frame->started_us ? (decide->begun_us - frame->started_us) / 1000 : 0;
    for (const struct token *other = run->tokens; other != NULL; other = other->next)
        if (wf_frames_shared(token, other) > depth)
            other->frames[depth].forgiven = other->frames[depth].retries;
    if (wf_run_task(run, frame)->catch_spec == NULL || frame->phase != PHASE_BODY)
        return PAWL_OK;
    frame->held_ms = elapsed_ms < UINT32_MAX ? (uint32_t)elapsed_ms : UINT32_MAX;
    TRY(wf_timer_clear(decide, run, &frame->attempt_us, &frame->attempt_timer));
    const enum pawl_error error = wf_limit_attempt(decide, run, token, frame);
    wf_limit_share(run, token, depth);
    return error == PAWL_E_EXPRESSION ? wf_refuse_fault(decide, "cannot restart the timeout")
                                      : error;
}

/* The failed task gets its timeout again, and every policy around it all of its attempts. */
static enum pawl_error halted_retry(struct decide *decide, struct run *run, struct token *token)
{
    struct task_frame *top = token->frame_count > 0 ? wf_token_top(token) : NULL;
    wf_token_unhalt(token);
    for (uint32_t i = 1; i < token->frame_count; i++)
        TRY(policy_renew(decide, run, token, i));
    if (branch_place(&token->row) == BRANCH_CALLING ||
        (top != NULL && top->timeout_us != 0 && top->timeout_timer == 0)) {
        const enum pawl_error error = wf_limits_renew(decide, run, token, top);
        TRY(error == PAWL_E_EXPRESSION ? wf_refuse_fault(decide, "cannot restart the timeout")
                                       : error);
        wf_limit_share(run, token, token->frame_count - 1);
    }
    token->is_repeating = branch_place(&token->row) != BRANCH_CALLING;
    TRY(repetition_accept(decide, run, token));
    TRY(wf_token_continue(decide, run, token));
    return consent_check(decide, run, token, true);
}

enum pawl_error wf_token_retry(struct decide *decide, struct run *run, struct token *token)
{
    if (run->row.is_cancel_deferred && wf_token_is_undecided(run, token))
        return wf_reject(decide, PAWL_E_CONFLICT, REASON(OUTCOME_UNDECIDED),
                         "the run was cancelled, so its committing step is not sent again; nothing "
                         "was changed; find out whether it happened, and settle it");

    const struct branch_state state = wf_token_state(token);
    TRY(wf_incident_resolve(decide, run, token));
    TRY(wf_timer_clear(decide, run, &token->row.due_us, &token->row.timer));

    if (state.tag == BRANCH_FAILED)
        return halted_retry(decide, run, token);
    if (state.tag != BRANCH_STOPPED)
        return token->row.undoing.is_on ? undo_retry(decide, run, token)
                                        : wf_token_fire(decide, run, token);

    switch (state.cause) {
    case STOP_COMPENSATING:
        return undo_retry(decide, run, token);
    case STOP_AFTER_TASK:
        return wf_leave_retry(decide, run, token);
    case STOP_IN_TRY:
        TRY(try_retry(decide, run, token));
        break;
    case STOP_BEFORE_TASK:
        wf_token_park(token, MOVE_ENTER);
        break;
    }
    return wf_token_fire(decide, run, token);
}

/* Of a run that has failed. What may run at most once, and may have, has to be named. */
static enum pawl_error failed_retry(struct decide *decide, struct run *run)
{
    bool is_found = false;
    for (const struct token *token = run->tokens; token != NULL; token = token->next) {
        TRY(consent_check(decide, run, token, is_meant(decide, run, token)));
        TRY(repetition_accept(decide, run, token));
        is_found |= is_meant(decide, run, token);
    }
    if (is_found)
        return wf_unpause(decide, run);
    return wf_reject(decide, PAWL_E_CONFLICT, REASON(NOT_AT_TASK), "the run did not fail there");
}

static enum pawl_error repetition_check(struct decide *decide, const struct run *run)
{
    struct repeated found = {.count = 0};
    for (const struct token *token = run->tokens; token != NULL && run->reliving == NULL;
         token = token->next)
        if (run->is_reopened ||
            (wf_token_state(token).tag == BRANCH_FAILED && is_meant(decide, run, token)))
            TRY(wf_repeated_find(decide, run->id, &token->row.awaited, &found));
    if (found.count == 0)
        return PAWL_OK;
    const struct bytes reason = wf_repeated_describe(decide, &found);
    return wf_reject(decide, PAWL_E_CONFLICT,
                     REASON_WITH(decide->arena, REPEATS_CHILD, named_flag("needsRepeat", true)),
                     "%.*s; nothing was changed; skip such a child, or accept the repetition",
                     (int)reason.size, (const char *)reason.data);
}

static bool can_retry(const struct token_row *row)
{
    return token_row_has_incident(row) || branch_awaits_retry(row);
}

bool wf_retry_spares_unknown(const struct decide *decide, const struct run *run)
{
    const struct msg_control *control = &decide->command->control;
    if (run->reliving != NULL)
        return value_map_is_true(run->reliving->event->value, BYTES_LITERAL("sparesUnknown"));
    if (control->act != CONTROL_RETRY || control->task.size > 0 || control->incident != 0)
        return false;

    /* For a single run without other branches, a retry can mean nothing but that compensation. */
    for (const struct token *token = run->tokens; token != NULL; token = token->next)
        if (wf_undo_undecided(run, token) != NULL)
            return run->tokens->next != NULL || run->is_in_batch;
    return false;
}

static enum pawl_error key_renew(struct decide *decide, struct run *run)
{
    /* A batch cannot name the items of each run, so it renews all of them or none. */
    const bool takes_several = run->is_in_batch || run->reliving != NULL;
    struct token *found = NULL;
    for (struct token *token = run->tokens; token != NULL; token = token->next) {
        if (!(run->is_reopened || can_retry(&token->row)) || !is_meant(decide, run, token))
            continue;
        if (found != NULL && !takes_several)
            return refuse_nothing(decide, REASON(TASK_AMBIGUOUS),
                                  "a new key applies to one step; specify its task");
        if (found != NULL)
            TRY(wf_key_renew(decide, run, found));
        found = token;
    }
    return found != NULL ? wf_key_renew(decide, run, found) : PAWL_OK;
}

/* Retries only the incidents about arguments, because the operator has judged no other. */
static enum pawl_error accepted_retry(struct decide *decide, struct run *run)
{
    bool is_found = false;
    for (struct token *token = run->tokens; token != NULL; token = token->next) {
        uint32_t count = 0;
        if (is_meant(decide, run, token))
            TRY(wf_arguments_accept(decide, run, token, &count));
        if (count > 0)
            TRY(wf_token_retry(decide, run, token));
        is_found |= count > 0;
    }
    if (is_found)
        return PAWL_OK;
    return wf_reject(decide, PAWL_E_CONFLICT, REASON(NO_CHANGED_ARGUMENTS),
                     "no open incident there lists changed arguments of a function; nothing was "
                     "changed; look at the run's current incident");
}

/* Finds the doubt at which the token has stopped, if the command means it. */
static enum pawl_error doubt_find(struct decide *decide, const struct run *run,
                                  const struct token *token, struct doubt *doubt_out,
                                  struct bytes *cause_out)
{
    const struct bytes wanted = decide->command->control.cause;
    struct incident_row incident;
    doubt_out->check = DOUBT_NONE;
    if (token->row.incident == 0 || !is_meant(decide, run, token))
        return PAWL_OK;

    TRY(changes_get_row(&decide->changes, TABLE_INCIDENT,
                        key_run_number(decide->arena, run->id, token->row.incident),
                        &schema_incident_row, &incident));
    *cause_out = wf_text(decide, "%016" PRIx64, incident_cause(run->row.definition, &incident));
    if (wanted.size == 0 || bytes_equal(wanted, *cause_out))
        *doubt_out = doubt_unpack(incident.doubt);
    return PAWL_OK;
}

static enum pawl_error doubt_accept(struct decide *decide, struct run *run, struct token *token,
                                    const struct doubt *doubt)
{
    TRY(wf_answer_store(decide, run, token, doubt));
    TRY(wf_incident_resolve(decide, run, token));
    token->resolved_doubt = 0;
    if (doubt->check == DOUBT_PRECEDES_COMMIT)
        wf_reversal_accept(run);
    if (doubt->check == DOUBT_FORKED_WORK)
        wf_forked_work_accept(run);
    if (branch_kept_error(&token->row).doubted == DOUBTED_HANDLER)
        return wf_fault_resume(decide, run, token);

    /* The acceptance of any other doubt gives no consent to the repetition of a write. */
    const struct command *asked = decide->command;
    struct command retry = *asked;
    retry.control.repeats |= doubt->check == DOUBT_REPEATED_WRITE;
    decide->command = &retry;
    const enum pawl_error error = wf_token_retry(decide, run, token);
    decide->command = asked;

    token->is_repeating = false; /* whatever follows from the value is progress */
    return error;
}

/* Continues only the incidents about doubts, because the operator has judged no other. */
static enum pawl_error doubts_accept(struct decide *decide, struct run *run)
{
    const struct msg_control *control = &decide->command->control;
    const uint32_t incident_last = run->row.incident_last;
    struct bytes first = {NULL, 0};

    for (struct token *token = run->tokens; token != NULL && run->tokens != NULL;
         token = token->next) {
        struct doubt doubt;
        struct bytes cause;
        TRY(doubt_find(decide, run, token, &doubt, &cause));
        if (doubt.check == DOUBT_NONE || token->row.incident > incident_last)
            continue;
        if (control->accepts_always && first.size > 0 && !bytes_equal(first, cause))
            return wf_reject(decide, PAWL_E_CONFLICT, REASON(TASK_AMBIGUOUS),
                             "the run has stopped at several doubtful values; nothing was "
                             "changed; specify the incident that is always right");
        first = cause;
        TRY(doubt_accept(decide, run, token, &doubt));
    }

    if (first.size == 0)
        return refuse_nothing(decide, REASON(NO_DOUBTFUL_VALUE),
                              "no open incident there is about a doubtful value; nothing was "
                              "changed");
    const bool releases = control->accepts_always && decide->release_runs != NULL;
    return releases ? decide->release_runs(decide, run, first) : PAWL_OK;
}

enum pawl_error wf_retry(struct decide *decide, struct run *run)
{
    size_t count = 0;
    const bool spares_unknown = wf_retry_spares_unknown(decide, run);
    TRY(repetition_check(decide, run));
    if (decide->command->control.renews_key)
        TRY(key_renew(decide, run));
    if (decide->command->control.accepts_doubt)
        return doubts_accept(decide, run);
    if (decide->command->control.accepts_arguments)
        return accepted_retry(decide, run);
    if (run->is_reopened)
        return failed_retry(decide, run);
    for (struct token *token = run->tokens; token != NULL && run->tokens != NULL;
         token = token->next) {
        if (!can_retry(&token->row) || !is_meant(decide, run, token))
            continue;
        if (spares_unknown && wf_undo_undecided(run, token) != NULL)
            continue;
        TRY(wf_token_retry(decide, run, token));
        count++;
    }
    if (count > 0)
        return PAWL_OK;
    if (spares_unknown)
        return refuse_nothing(decide, REASON(ONLY_UNKNOWN_OUTCOMES),
                              "only steps with an unknown outcome are waiting; nothing was "
                              "changed; find out whether each happened, and settle it");
    for (const struct token *token = run->tokens; token != NULL; token = token->next)
        if (is_meant(decide, run, token))
            TRY(wf_child_incident_check(decide, run, &token->row.awaited));
    return refuse_nothing(
        decide, REASON(NOT_AT_TASK),
        run->row.is_held
            ? "no task there is waiting for a retry; the run is paused, and resume continues it"
            : "no task there is waiting for a retry");
}

/* ---- skip ---- */

/* A child that has ended is not terminated: what it has done is undone with the run. */
static enum pawl_error former_keep(struct decide *decide, struct run *run,
                                   const struct token *token, const struct step_row *step)
{
    const enum pawl_error error = wf_child_leave(decide, run, token, step);
    return error == PAWL_E_EXPRESSION
               ? wf_refuse_fault(decide, "cannot record the compensation of the current step")
               : error;
}

/* The step that the token waits for, if any, is not awaited any more. child: who is doing it. */
static enum pawl_error step_drop(struct decide *decide, struct run *run, struct token *token,
                                 struct id128 child)
{
    struct step_row step = token->row.awaited;
    if (!step_is_awaited(&step))
        return PAWL_OK;
    if (!id128_is_none(child))
        TRY(wf_child_skip(decide, run, &step));
    else if (wf_child_is_former(&step))
        TRY(former_keep(decide, run, token, &step));
    else
        TRY(wf_step_withdraw(decide, run, token, &step));

    /* The child may have committed, and only its compensation asks about that before a refund. */
    if (!id128_is_none(child) && wf_step_commits_workflow(run, &step) &&
        !run_is_irrevocable(&run->row))
        TRY(wf_undo_capture_child(decide, run, token, &step));

    step.ready_us = 0;
    wf_step_become(&step, STEP_ABANDONED);
    TRY(wf_step_put(decide, run, token, &step));
    TRY(wf_effect_unknown(decide, run, token, &step));
    token->row.step = 0;
    wf_token_release(token);
    return PAWL_OK;
}

static enum pawl_error output_take(struct decide *decide, struct run *run,
                                   const struct token *token, uint32_t *number_out)
{
    struct bytes output = decide->command->control.output;
    if (wf_run_task(run, wf_token_top(token))->is_human) /* a skip cannot name a decider */
        TRY(wf_human_output(decide, output, bytes_of(NULL, 0), &output));
    *number_out = wf_token_top(token)->input;
    return output.size > 0 ? wf_value_add(decide, run, output, number_out) : PAWL_OK;
}

/* An incident keeps a task from starting that could store a compensation (capture.h). */
static bool is_kept_back(const struct run *run, const struct token *token)
{
    const struct task *task =
        wf_task_in(run->definition, &run->row, top_of(token), token->row.task);
    return branch_place(&token->row) == BRANCH_STOPPED &&
           (task->compensation != NULL || task->awaits_child || task->is_committing_step);
}

/* The workflow itself, which has no frame around it, cannot be skipped. */
static bool has_failed_to_start(const struct token *token)
{
    return wf_token_state(token).tag == BRANCH_FAILED && token->frame_count > 0 &&
           branch_parked_move(&token->row) == MOVE_ENTER;
}

/* Only the row of a function's compensation has the name of its step. */
static enum pawl_error pointer_find(struct decide *decide, const struct run *run,
                                    const struct token *token, struct bytes *pointer_out)
{
    struct undo_row undo;
    *pointer_out = task_of(run, token)->pointer;
    if (!run->definition->is_code || wf_undo_task(run, token->row.undoing.undo) == NULL)
        return PAWL_OK;
    TRY(wf_undo_get(decide, run, token->row.undoing.undo, &undo));
    *pointer_out = undo.pointer;
    return PAWL_OK;
}

enum pawl_error wf_token_skip(struct decide *decide, struct run *run, struct token *token)
{
    const enum branch_tag tag = wf_token_state(token).tag;
    const bool is_unstarted = has_failed_to_start(token);
    struct id128 child;
    if (tag == BRANCH_DRAINING)
        return wf_step_revoke(decide, run, token);
    if (decide->command->control.output.size > 0)
        TRY(wf_effect_supplied(decide, run, token));
    TRY(is_unstarted ? wf_fallback_skip(decide, run, token)
                     : wf_caught_complete(decide, run, &token->row.awaited));
    if (token->row.awaited.is_undo)
        TRY(wf_child_incident_check(decide, run, &token->row.awaited));
    if (step_state_of(&token->row.awaited) == STEP_SHELVED)
        TRY(wf_step_reopen(decide, run, token));
    if (tag == BRANCH_FAILED || tag == BRANCH_BACKOFF)
        wf_token_unhalt(token);
    TRY(wf_child_at_work(decide, run, &token->row.awaited, &child));
    struct bytes pointer;
    TRY(pointer_find(decide, run, token, &pointer));
    const struct journal_event event = {.kind = EV_STEP_SKIPPED,
                                        .task = pointer,
                                        .step = token->row.step,
                                        .session = child,
                                        .value = decide->command->control.output};
    const bool was_asking = is_asking(token);
    uint32_t output;
    TRY(wf_journal_at(decide, run, token, &event));
    TRY(wf_incident_resolve(decide, run, token));
    TRY(wf_timer_clear(decide, run, &token->row.due_us, &token->row.timer));
    TRY(step_drop(decide, run, token, child));
    if (token->row.undoing.is_on)
        return wf_undo_skip(decide, run, token);
    if (token_row_lacks_arguments(&token->row)) {
        if (event.value.size > 0)
            TRY(output_take(decide, run, token, &token->row.value));
        return wf_capture_skip(decide, run, token);
    }
    if (is_unstarted || is_kept_back(run, token)) {
        TRY(wf_frame_push(decide, run, token, token->row.task, token->row.value));
        token->row.task = token->row.value = 0;
        wf_token_release(token);
    }
    TRY(output_take(decide, run, token, &output));
    if (was_asking)
        wf_token_top(token)->phase = PHASE_BODY;
    if (is_unstarted)
        wf_token_leave(token, output, wf_run_task(run, wf_token_top(token))->flow);
    else
        wf_token_resume(token, output);
    token->move.is_settled = true;
    return PAWL_OK;
}

/* A try that waits to run again, and a task that has not begun, are not awaited: they can be. */
static bool can_skip(const struct token *token)
{
    return token->row.undoing.is_on || branch_place(&token->row) == BRANCH_CALLING ||
           branch_place(&token->row) == BRANCH_SLEEPING ||
           branch_place(&token->row) == BRANCH_LISTENING || is_asking(token) ||
           has_failed_to_start(token) || token_row_lacks_arguments(&token->row);
}

enum pawl_error wf_skip(struct decide *decide, struct run *run)
{
    struct token *found = NULL;
    size_t count = 0;
    for (struct token *token = run->tokens; token != NULL; token = token->next)
        if ((can_skip(token) || is_kept_back(run, token)) && is_meant(decide, run, token)) {
            found = token;
            count++;
        }
    for (const struct token *token = run->tokens; count == 1 && token != NULL; token = token->next)
        if (token != found && wf_token_state(token).tag == BRANCH_FAILED &&
            is_meant(decide, run, token))
            count++; /* the operator is more likely to mean this one */
    if (count == 1)
        return wf_token_skip(decide, run, found);
    if (count > 1 && wf_item_depth(run, found) != 0)
        return refuse_nothing(decide, REASON(ITEM_AMBIGUOUS),
                              "the run is waiting at several tasks or loop items; specify "
                              "one, as in 'charge[3]'");
    return refuse_nothing(decide, count == 0 ? REASON(NOT_AT_TASK) : REASON(TASK_AMBIGUOUS),
                          count == 0
                              ? "the run is not waiting for anything there that can be skipped"
                              : "the run is waiting at several tasks; specify one");
}

/* ---- giving up ---- */

enum pawl_error wf_give_up(struct decide *decide, struct run *run)
{
    struct token *token = run->tokens;
    while (token != NULL && (!token_row_has_incident(&token->row) || !is_meant(decide, run, token)))
        token = token->next;
    if (token == NULL)
        return refuse_nothing(decide, REASON(NOT_AT_TASK), "the run has no open incident there");
    if (run->row.is_cancel_deferred && wf_token_is_undecided(run, token))
        return wf_reject(decide, PAWL_E_CONFLICT, REASON(OUTCOME_UNDECIDED),
                         "the run was cancelled, but may have passed its point of no return; "
                         "nothing was changed; find out whether the step happened, and settle it");
    if (run->row.code.count > 0)
        run_code(&run->row)->is_given_up = true;
    return is_asking(token) || wf_token_state(token).tag == BRANCH_FAILED
               ? wf_fault_let_go(decide, run, token)
               : wf_terminate(decide, run);
}
