/* Steps: the calls that workers run, or other runs (child.c).
 *
 * 1. A step is ready (it has a row in TABLE_READY or TABLE_SET_ASIDE), out (a row in
 * TABLE_HANDOUT, under its fence and session), or over. It gets a row of its own when it is over:
 * until then it is in the header of its run, which is read and written with it anyway.
 * 2. A hand-out is recorded in the decision that makes it and leaves when that is committed.
 * 3. The attempt rises with every hand-out that follows a lost lease or a retry; the idempotency
 * key stays.
 */
#include "workflow/run/execute/step.h"

#include <assert.h>

#include "proto/base/array.h"
#include "proto/value/handle.h"
#include "workflow/definition/calls/reads.h"
#include "workflow/rows/derived/attention.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/decision/loop.h"
#include "workflow/run/decision/timer_rows.h"
#include "workflow/run/eval/checkpoint.h"
#include "workflow/run/eval/observer.h"
#include "workflow/run/eval/priority.h"
#include "workflow/run/execute/child.h"
#include "workflow/run/execute/family.h"
#include "workflow/run/execute/limit.h"
#include "workflow/run/recovery/effects.h"
#include "workflow/run/recovery/halt.h"
#include "workflow/run/recovery/lost_attempt.h"
#include "workflow/run/repetition/try_guard.h"
#include "workflow/run/repetition/writes.h"
#include "workflow/run/slots/kept.h"
#include "workflow/run/state/correction.h"
#include "workflow/run/state/fault.h"
#include "workflow/run/state/human.h"
#include "workflow/run/state/name.h"
#include "workflow/run/state/outcome.h"
#include "workflow/run/state/value.h"
#include "workflow/run/state/visit.h"
#include "workflow/run/throttle/queue.h"
#include "workflow/run/throttle/revoked.h"
#include "workflow/run/throttle/verdict.h"

struct token *wf_step_token(const struct run *run, uint32_t number)
{
    struct token *token = run->tokens;
    while (token != NULL && token->row.step != number)
        token = token->next;
    return token;
}

enum pawl_error wf_step_get(struct decide *decide, const struct run *run, uint32_t number,
                            struct step_row *step_out)
{
    const struct token *token = wf_step_token(run, number);
    if (token != NULL && step_state_of(&token->row.awaited) != STEP_NONE &&
        step_state_of(&token->row.awaited) != STEP_SHELVED) {
        *step_out = token->row.awaited;
        return PAWL_OK;
    }
    TRY(changes_get_row(&decide->changes, TABLE_STEP,
                        key_run_number(decide->arena, run->id, number), &schema_step_row,
                        step_out));
    step_out->has_row = true;
    return PAWL_OK;
}

/* It may be what the run fails of. */
static enum pawl_error over_keep(struct decide *decide, const struct run *run, struct token *token,
                                 struct step_row *step)
{
    struct step_row *over = ARENA_NEW(decide->arena, struct step_row);
    if (step_state_of(step) == STEP_ABANDONED)
        wf_lost_attempt_note(run, token, step);
    wf_outcome_record(step);
    if (wf_outcome_is_unrepeatable(step))
        wf_unrepeatable_count(run, token, 1);
    *over = *step;
    token->over = over;
    return PAWL_OK;
}

enum pawl_error wf_step_put(struct decide *decide, struct run *run, struct token *token,
                            const struct step_row *step)
{
    struct step_row *before = &token->row.awaited;
    if (before->attempt_timer != step->attempt_timer)
        TRY(wf_timer_clear(decide, run, &before->attempt_due_us, &before->attempt_timer));

    if (step_is_awaited(step)) {
        token->row.awaited = *step;
        return PAWL_OK;
    }
    if (token->row.timer != 0) /* the deadline of a drain */
        TRY(wf_timer_clear(decide, run, &token->row.due_us, &token->row.timer));
    TRY(wf_write_remember(decide, run, token, step));
    struct step_row over = *step;
    if (step_state_of(step) != STEP_COMPLETED)
        TRY(over_keep(decide, run, token, &over));
    token->ended_task = step->is_undo ? 0 : step->task;
    token->ended_visit = step->visit;
    wf_step_become(&token->row.awaited, STEP_NONE);
    /* Else the definition does not say it, or nobody knows which of them it is of. */
    if ((run->row.past_versions.count | run->row.code.count) == 0 && !step->is_child)
        over.pointer = over.type = bytes_of(NULL, 0);
    over.arguments = over.items = over.output_filter = over.argument_notes = bytes_of(NULL, 0);
    over.arguments_value = 0;
    over.has_row = false;
    over.has_large_value = false;
    over.name = (struct task_name){.task = 0};
    return changes_put_row(&decide->changes, TABLE_STEP,
                           key_run_number(decide->arena, run->id, token->row.step),
                           &schema_step_row, &over, !step->has_row);
}

/* The worker of a function also reads its turns, which may have any member of the run. A worker
 * that takes no large values cannot decode an assignment with a long workflow ID either. */
static bool brings_large_value(const struct run *run, const struct step_row *step,
                               struct bytes arguments)
{
    if (step->is_child || step->is_human)
        return false;

    const bool reads_turns = run->row.member_bytes > 0 && run->row.code.count > 0 &&
                             run->definition != NULL &&
                             bytes_equal(step->type, run->definition->tasks[CODE_TURN]->call_type);
    return reads_turns || run->row.workflow_id.size > NAME_BYTES_MAX ||
           value_has_handle(arguments) || value_is_dense(arguments);
}

enum pawl_error wf_step_give(struct decide *decide, struct run *run, struct bytes arguments,
                             struct step_row *step)
{
    if (step->nature == NATURE_READ && !step_is_read(step->type, arguments))
        step->nature = NATURE_WRITE; /* an operator has changed the arguments */

    step->has_large_value = brings_large_value(run, step, arguments);
    step->arguments = bytes_of(NULL, 0);
    step->arguments_value = wf_value_lasting(run, arguments);
    if (step->arguments_value != 0)
        return PAWL_OK;

    /* A row for each of a function's children would be too many to delete in one decision. */
    const bool prefers_row = run->row.has_lanes && !(step->is_child && run_has_rules_2(&run->row));
    if (arguments.size > VALUE_REPEATED_BYTES_MAX ||
        (prefers_row && arguments.size > LANE_ARGUMENTS_BYTES_MAX))
        return wf_value_add(decide, run, arguments, &step->arguments_value);
    step->arguments = arguments;
    return PAWL_OK;
}

enum pawl_error wf_step_record(struct decide *decide, struct run *run, const struct step_row *step,
                               struct journal_event *event)
{
    event->value = step->arguments;
    event->value_number = step->arguments_value;
    if (step->arguments_value == 0)
        return PAWL_OK;
    TRY(wf_value_get(decide, run, step->arguments_value, &event->value));
    if (event->value.size > VALUE_REPEATED_BYTES_MAX) /* the event has a copy of smaller ones */
        wf_value_retain(run, step->arguments_value);
    return PAWL_OK;
}

static bool text_copy(struct arena *arena, struct bytes text, struct bytes *out)
{
    *out = arena_copy(arena, text);
    return text.size == 0 || out->data != NULL;
}

enum pawl_error wf_handout_fill(struct arena *arena, const struct run_row *row, struct id128 run,
                                uint32_t number, const struct step_row *step,
                                struct msg_handout *handout_out)
{
    struct msg_handout handout = {
        .fence = step->fence,
        .run = run,
        .step = number,
        .attempt = step->attempt,
        .deadline_ms = step_deadline_us(step) / 1000,
        .is_at_most_once = step->is_at_most_once,
        .empty_segment = step->empty_segment,
        .has_compensation = step->has_compensation,
        .is_compensation = step->is_undo,
        .is_in_doubt =
            (step->outcome >= OUTCOME_UNKNOWN || step->losses > 0 || step->was_handed_over) &&
            !wf_attempts_are_ruled_out(step),
        .is_harmless = step->nature == NATURE_HARMLESS || step->nature == NATURE_READ,
        .has_callback = step->has_callback,
    };
    if (row->code.count > 0 && !step->is_undo) {
        handout.is_of_function = true;
        handout.operation = event_operation(step->items);
        /* A first turn step can be older than rules 2. */
        handout.rules = run_code(row)->turn_count == 0 ? CODE_RULES_MAX : run_code(row)->rules;
    }
    TRY(wf_idempotency_key(arena, run, step, &handout.idempotency_key));
    if (step->output_filter.size > 0 &&
        !text_copy(arena, step->output_filter, &handout.output_filter))
        return PAWL_E_NO_MEMORY;
    if (step->argument_notes.size > 0 &&
        !text_copy(arena, step->argument_notes, &handout.argument_notes))
        return PAWL_E_NO_MEMORY;
    if (row->baggage.size > 0 && !text_copy(arena, row->baggage, &handout.baggage))
        return PAWL_E_NO_MEMORY;
    if (!text_copy(arena, step->type, &handout.type) ||
        !text_copy(arena, step->arguments, &handout.input) ||
        !text_copy(arena, row->namespace_name, &handout.namespace_name) ||
        !text_copy(arena, row->workflow_id, &handout.workflow_id))
        return PAWL_E_NO_MEMORY;
    *handout_out = handout;
    return PAWL_OK;
}

static enum pawl_error handout_add(struct decide *decide, struct run *run, uint32_t number,
                                   const struct step_row *step)
{
    struct decision *decision = decide->decision;
    ARENA_RESERVE(decide->arena, &decision->handouts, &decide->handout_capacity,
                  decision->handout_count + 1);
    struct decision_handout *handout = &decision->handouts[decision->handout_count];
    handout->session = step->session;
    struct step_row filled = *step;
    if (step->arguments_value != 0)
        TRY(wf_value_get(decide, run, step->arguments_value, &filled.arguments));
    TRY(wf_handout_fill(decide->arena, &run->row, run->id, number, &filled, &handout->handout));
    if (run->row.checkpoints.count > 0)
        TRY(wf_checkpoint_assign(decide, run, &handout->handout));
    decision->handout_count++;
    return PAWL_OK;
}

static enum pawl_error handout_put(struct decide *decide, struct run *run, uint32_t number,
                                   const struct step_row *step)
{
    const struct handout_row row = {.run = run->id, .step = number};
    TRY(changes_put_row(&decide->changes, TABLE_HANDOUT,
                        key_handout(decide->arena, step->session, &step->fence),
                        &schema_handout_row, &row, true));
    return handout_add(decide, run, number, step);
}

/* A child or a subscription may rightly take any time. Dispatch loads no definition, so a
 * subscription is recognised by the path that tasks/subscription.c gives its step. */
static bool is_timed(const struct step_row *step)
{
    const struct bytes path = step->pointer, end = BYTES_LITERAL("/call/0/subscription");
    const bool is_subscription =
        path.size > end.size &&
        bytes_equal(bytes_of(path.data + path.size - end.size, end.size), end);
    return !step->is_child && !is_subscription;
}

enum pawl_error wf_step_hand_out(struct decide *decide, struct run *run, struct token *token,
                                 struct step_row *step, struct id128 session)
{
    const uint32_t number = token->row.step;
    wf_step_become(step, STEP_OUT);
    wf_attempt_count(step);
    wf_write_send(step);
    step->ready_us = 0;
    step->assigned_s = is_timed(step) ? step_assigned_s(&run->row, decide->context->now_us) : 0;
    step->session = session;
    step->fence = (struct msg_fence){
        .partition = decide->context->partition,
        .term = decide->context->term,
        .index = decide->context->index,
        .ordinal = decide->fence_count++,
    };
    if (step->attempt_timeout_us != 0) {
        step->attempt_due_us = decide->context->now_us + step->attempt_timeout_us;
        TRY(wf_timer_set(decide, run, TIMER_ATTEMPT, step->attempt_due_us, &step->attempt_timer));
    }
    TRY(step->is_child ? wf_child_send(decide, run, token, step)
                       : handout_put(decide, run, number, step));
    step->may_repeat_child = false;
    struct journal_event event = {.kind = EV_STEP_HANDED_OUT,
                                  .task = step->pointer,
                                  .original_task = step->name.pointer,
                                  .items = step->items,
                                  .type = step->type,
                                  .step = number,
                                  .attempt = step->attempt,
                                  .fence = step->fence,
                                  .session = session};
    TRY(wf_journal(decide, run, &event));
    return wf_step_put(decide, run, token, step);
}

static enum pawl_error ready_key(struct decide *decide, const struct run *run, uint32_t number,
                                 const struct step_row *step, struct bytes *key_out)
{
    uint8_t room[STEP_TYPE_NAME_BYTES_MAX];
    struct queued queued;
    TRY(wf_queued_read(decide, step, &queued));
    const struct ready_place place = {step_priority(&run->row, step), step->ready_us, run->id,
                                      number};
    *key_out = key_ready(decide->arena, step_type_name(run->row.namespace_name, step->type, room),
                         queued.key, &place);
    return PAWL_OK;
}

static enum pawl_error queue_join(struct decide *decide, struct run *run, struct queues *queues,
                                  struct step_row *step)
{
    struct bytes arguments = step->arguments;
    if (step->arguments_value != 0)
        TRY(wf_value_get(decide, run, step->arguments_value, &arguments));
    return wf_queue_join(decide, queues, arguments, step);
}

static enum pawl_error ready_add(struct decide *decide, const struct run *run,
                                 const struct step_row *step, struct bytes key)
{
    if (step->is_set_aside)
        return changes_put_new(&decide->changes, TABLE_SET_ASIDE, key, bytes_of(NULL, 0));
    TRY(changes_put_new(&decide->changes, TABLE_READY, key, bytes_of(NULL, 0)));
    return step->fails_fast ? wf_queue_fail_fast(decide, run, step, key) : PAWL_OK;
}

/* It waits for a worker, and behind the limits of its type if it has any. */
static enum pawl_error ready_put(struct decide *decide, struct run *run, struct token *token,
                                 struct bytes type, struct queues *queues, struct step_row *step)
{
    struct bytes key;
    if (queues != NULL)
        TRY(queue_join(decide, run, queues, step));
    else if (step_priority(&run->row, step) != PRIORITY_USUAL && !WF_MUTANT(PRIORITY_PASSED))
        TRY(wf_decision_ordered(decide, type));
    else
        TRY(wf_decision_readied(decide, type, 0));
    TRY(ready_key(decide, run, token->row.step, step, &key));
    TRY(ready_add(decide, run, step, key));
    wf_step_become(step, STEP_READY);
    return wf_step_put(decide, run, token, step);
}

enum pawl_error wf_step_requeue(struct decide *decide, struct run *run, struct token *token,
                                struct queues *queues)
{
    struct step_row step = token->row.awaited;
    struct bytes before, key;
    TRY(ready_key(decide, run, token->row.step, &step, &before));
    TRY(queue_join(decide, run, queues, &step));
    TRY(ready_key(decide, run, token->row.step, &step, &key));
    if (!bytes_equal(key, before)) {
        TRY(wf_ready_delete(decide, &step, before));
        TRY(ready_add(decide, run, &step, key));
    }
    return wf_step_put(decide, run, token, &step);
}

enum pawl_error wf_ready_delete(struct decide *decide, const struct step_row *step,
                                struct bytes key)
{
    if (step->is_set_aside)
        return changes_delete(&decide->changes, TABLE_SET_ASIDE, key);
    if (step->fails_fast)
        TRY(changes_delete(&decide->changes, TABLE_FAIL_FAST, key));
    return changes_delete(&decide->changes, TABLE_READY, key);
}

/* The step keeps its time and its limit key, and so its place in the queue. */
enum pawl_error wf_step_set_aside(struct decide *decide, struct run *run, struct token *token)
{
    struct step_row step = token->row.awaited;
    struct bytes key;
    assert(step_state_of(&step) == STEP_READY && step.has_large_value && !step.is_set_aside);
    TRY(ready_key(decide, run, token->row.step, &step, &key));
    TRY(wf_ready_delete(decide, &step, key));

    step.is_set_aside = true;
    TRY(ready_add(decide, run, &step, key));
    decide->decision->has_set_aside = true;
    return wf_step_put(decide, run, token, &step);
}

enum pawl_error wf_step_bring_back(struct decide *decide, struct run *run, struct token *token)
{
    struct step_row step = token->row.awaited;
    struct bytes key;
    assert(step_state_of(&step) == STEP_READY && step.is_set_aside);
    TRY(ready_key(decide, run, token->row.step, &step, &key));
    TRY(wf_ready_delete(decide, &step, key));
    step.is_set_aside = false;

    uint8_t room[STEP_TYPE_NAME_BYTES_MAX];
    const struct bytes type = step_type_name(run->row.namespace_name, step.type, room);
    struct queues queues;
    bool is_limited;
    TRY(wf_queues_get(decide, type, &queues, &is_limited));
    if (!is_limited && step.queued.size > 0) { /* the limits were removed meanwhile */
        TRY(wf_limit_extend(decide, run, token, step.ready_us));
        step.deadline_us = wf_limit_first_us(token);
        step.queued = bytes_of(NULL, 0);
    }
    return ready_put(decide, run, token, type, is_limited ? &queues : NULL, &step);
}

/* Where priorities have a say, a new step goes past none that waits. */
static enum pawl_error way_look(struct decide *decide, struct bytes type, bool is_usual,
                                bool *is_free_out)
{
    const struct dispatch *dispatch = decide->context->dispatch;
    struct front front;
    *is_free_out = dispatch_serves(dispatch, type);
    if (!*is_free_out || (is_usual && dispatch_is_plain(dispatch, type)))
        return PAWL_OK;
    TRY(wf_front_find(decide, key_ready_prefix(decide->arena, type), 1, &front));
    *is_free_out = front.count == 0 || (is_usual && front.is_usual);
    return PAWL_OK;
}

enum pawl_error wf_step_admit(struct decide *decide, struct run *run, struct token *token,
                              const struct queues *queues, struct queued *queued,
                              struct step_row *step)
{
    TRY(wf_limit_extend(decide, run, token, step->ready_us));
    step->deadline_us = wf_limit_first_us(token);
    TRY(wf_verdict_expect(decide, run, queues, queued));
    return wf_queued_put(decide, queued, step);
}

/* Counts the step against the limits of its type without queueing it. */
static enum pawl_error queue_bypass(struct decide *decide, struct run *run, struct token *token,
                                    struct queues *queues, struct step_row *step)
{
    struct queued queued = {.out_us = decide->context->now_us};
    queued.is_probe = gate_take(&queues->limit.whole, &queues->whole.gate, queued.out_us);
    TRY(wf_queues_put(decide, queues));
    return wf_step_admit(decide, run, token, queues, &queued, step);
}

/* Nobody takes it at once, or limits or priorities may have a say. */
static enum pawl_error offer_slowly(struct decide *decide, struct run *run, struct token *token,
                                    struct bytes type, bool can_go, struct step_row *step)
{
    const struct dispatch *dispatch = decide->context->dispatch;
    struct id128 session;
    struct queues queues;
    bool is_limited = false, is_free = false;
    if (!dispatch_is_plain(dispatch, type))
        TRY(wf_queues_get(decide, type, &queues, &is_limited));
    if (can_go && !is_limited)
        TRY(way_look(decide, type, step_priority(&run->row, step) == PRIORITY_USUAL, &is_free));
    else if (can_go)
        is_free = wf_queues_are_clear(decide, &queues);
    if (!is_free || !dispatch_pick_new(dispatch, type, &decide->decision->draft, &session))
        return ready_put(decide, run, token, type, is_limited ? &queues : NULL, step);
    if (is_limited)
        TRY(queue_bypass(decide, run, token, &queues, step));
    return wf_step_hand_out(decide, run, token, step, session);
}

static bool is_cancelled(const struct run *run, const struct step_row *step)
{
    return run->row.code.count > 0 && code_holds_step(&run->row, step);
}

/* A pause, a drain or the cancel of a function keeps the step from being dispatched. */
static bool is_held_back(const struct run *run, const struct token *token,
                         const struct step_row *step)
{
    return (run_is_suspended(&run->row) && !WF_MUTANT(PAUSED_RUN_GOES_ON)) ||
           token_row_is_frozen(&token->row) || is_cancelled(run, step);
}

enum pawl_error wf_step_offer(struct decide *decide, struct run *run, struct token *token,
                              struct step_row *step)
{
    struct id128 session;
    uint8_t room[STEP_TYPE_NAME_BYTES_MAX];
    const struct bytes type = step_type_name(run->row.namespace_name, step->type, room);
    if (step->is_human && !run_is_suspended(&run->row) && !is_cancelled(run, step)) {
        TRY(wf_human_open(decide, run, token, step));
        return wf_step_put(decide, run, token, step);
    }
    if (is_held_back(run, token, step) || run->reliving != NULL) {
        wf_step_become(step, STEP_HELD);
        return wf_step_put(decide, run, token, step);
    }
    if (step->is_child) {
        TRY(wf_child_pick(decide, run, step, &session));
        return wf_step_hand_out(decide, run, token, step, session);
    }
    step->ready_us = decide->context->now_us;
    const bool is_late = step->deadline_us != 0 && step->deadline_us <= step->ready_us;
    const bool can_go =
        !is_late && decide->decision->handout_count < HANDOUTS_MAX &&
        (!step->has_large_value || dispatch_all_take_large(decide->context->dispatch, type));
    struct dispatch_draft *draft = &decide->decision->draft;
    if (step_is_turn(&run->row, step) && can_go &&
        dispatch_pick_brief(decide->context->dispatch, type, draft, &session))
        return wf_step_hand_out(decide, run, token, step, session);
    if (!can_go || step_priority(&run->row, step) != PRIORITY_USUAL ||
        !dispatch_pick_plain(decide->context->dispatch, type, draft, &session))
        return offer_slowly(decide, run, token, type, can_go, step);
    if (WF_MUTANT(STEP_HANDED_OUT_TWICE))
        TRY(ready_put(decide, run, token, type, NULL, step));
    return wf_step_hand_out(decide, run, token, step, session);
}

/* Unless this decision has its report, the worker may still be running the step. */
static enum pawl_error assignment_end(struct decide *decide, struct run *run, struct step_row *step)
{
    TRY(wf_decision_release(decide, step->session, &step->fence));
    struct decision_release *release =
        &decide->decision->releases[decide->decision->release_count - 1];
    release->keeps_places =
        release->is_withdrawn && wf_places_are_kept(decide) && !step_is_turn(&run->row, step);
    if (!release->keeps_places)
        return wf_verdict_end(decide, run, step);

    const bool is_write = (step->nature == NATURE_WRITE || step->nature == NATURE_MAY_FAIL) &&
                          wf_effect_is_possible(run, step) && !step->is_finished_by_key;
    return wf_revoked_keep(decide, run, step, is_write);
}

enum pawl_error wf_step_withdraw(struct decide *decide, struct run *run, struct token *token,
                                 struct step_row *step)
{
    if (run->reliving != NULL) /* nobody was asked for it */
        return PAWL_OK;
    if (step_state_of(step) == STEP_READY) {
        struct bytes key;
        TRY(ready_key(decide, run, token->row.step, step, &key));
        if (step->queued.size > 0)
            TRY(wf_limit_extend(decide, run, token, step->ready_us));
        step->ready_us = 0;
        step->queued = bytes_of(NULL, 0);
        TRY(wf_ready_delete(decide, step, key));
        step->is_set_aside = false;
        return PAWL_OK;
    }
    if (step_state_of(step) != STEP_OUT)
        return wf_human_close(decide, run, step);
    if (step->is_child)
        return wf_child_withdraw(decide, run, step);
    step->assigned_s = 0;
    TRY(changes_delete(&decide->changes, TABLE_HANDOUT,
                       key_handout(decide->arena, step->session, &step->fence)));
    if (!wf_decision_take_back(decide, step->session, &step->fence))
        return assignment_end(decide, run, step);
    TRY(wf_verdict_end(decide, run, step));
    step->fence = (struct msg_fence){.index = 0};
    wf_write_rule_out(step);
    return PAWL_OK;
}

enum pawl_error wf_step_hold(struct decide *decide, struct run *run, struct token *token)
{
    struct step_row step = token->row.awaited;
    if (step_state_of(&step) != STEP_READY)
        return PAWL_OK;

    TRY(wf_step_withdraw(decide, run, token, &step));
    wf_step_become(&step, STEP_HELD);
    return wf_step_put(decide, run, token, &step);
}

enum pawl_error wf_attempt_keep(struct decide *decide, const struct run *run, uint32_t number,
                                const struct step_row *step)
{
    if (step_state_of(step) != STEP_FAILED || step->is_finished_by_key ||
        WF_MUTANT(ATTEMPT_FORGOTTEN))
        return PAWL_OK;
    return changes_put_new(&decide->changes, TABLE_ATTEMPT,
                           key_attempt(decide->arena, run->id, number, &step->fence),
                           bytes_of(NULL, 0));
}

enum pawl_error wf_step_reopen(struct decide *decide, struct run *run, struct token *token)
{
    struct step_row *step = &token->row.awaited, over;
    TRY(changes_get_row(&decide->changes, TABLE_STEP,
                        key_run_number(decide->arena, run->id, token->row.step), &schema_step_row,
                        &over));
    TRY(wf_attempt_keep(decide, run, token->row.step, &over));
    const bool is_another = step->is_at_most_once && step_was_out(step);
    TRY(wf_step_needs_consent(&decide->changes, run->id, &token->row, &token->may_have_run));
    if (wf_outcome_is_unrepeatable(step)) /* it counts again unless this attempt completes */
        wf_unrepeatable_count(run, token, -1);
    step->may_repeat_child = false; /* an acceptance covers one attempt, dispatched or not */
    wf_step_become(step, STEP_HELD);
    step->fence = (struct msg_fence){.index = 0};
    step->deadline_us = wf_limit_first_us(token);
    if (!is_another)
        return PAWL_OK;
    token->row.step = ++run->row.step_last;
    step->has_row = false;
    return PAWL_OK;
}

enum pawl_error wf_step_repeat(struct decide *decide, struct run *run, struct token *token)
{
    if (step_state_of(&token->row.awaited) == STEP_SHELVED)
        TRY(wf_step_reopen(decide, run, token));
    if (token->row.awaited.write == WRITE_SENT) {
        token->may_have_run = true; /* only an operator's retry gets here, and it needs consent */
        TRY(wf_write_release(decide, run, &token->row.awaited));
    }

    bool is_stopped = false;
    if (is_held_back(run, token, &token->row.awaited))
        wf_repeated_postpone(decide, &token->row.awaited);
    else
        TRY(wf_repeated_check_again(decide, run, token, &is_stopped));
    if (is_stopped)
        return PAWL_OK;

    struct step_row step = token->row.awaited;
    return wf_step_offer(decide, run, token, &step);
}

/* The step whose failure made a try around it run again, if it is this very one. One that
 * may run at most once is a new step when its definition has it done again. */
static enum pawl_error retried_find(struct decide *decide, struct run *run, struct token *token,
                                    struct step_row *fresh, uint32_t *number_out)
{
    for (uint32_t i = 1; i + 1 < token->frame_count; i++) {
        struct task_frame *frame = &token->frames[i];
        struct step_row step;
        if (frame->retried_step == 0)
            continue;
        TRY(wf_step_get(decide, run, frame->retried_step, &step));
        if (step.task != fresh->task || !bytes_equal(step.visit, fresh->visit))
            continue;
        fresh->attempt = step.attempt + 1;
        if (fresh->is_at_most_once)
            return PAWL_OK;
        *number_out = frame->retried_step;
        frame->retried_step = 0;
        if (step.outcome > fresh->outcome)
            fresh->outcome = step.outcome;
        fresh->has_row = true;
        return wf_attempt_keep(decide, run, *number_out, &step);
    }
    return PAWL_OK;
}

static enum pawl_error corrected_give(struct decide *decide, struct run *run,
                                      const struct token *token, struct bytes arguments,
                                      struct step_row *step)
{
    const struct bytes computed = arguments;
    TRY(wf_correct_arguments(decide, run, token, &arguments));
    if (!bytes_equal(arguments, computed))
        step_forget_argument_check(step);
    return wf_step_give(decide, run, arguments, step);
}

/* An earlier attempt of a `try` may have done the write that is scheduled. */
static enum pawl_error step_withhold(struct decide *decide, struct run *run, struct token *token,
                                     struct bytes arguments, struct step_row *step)
{
    TRY(wf_write_identify(decide, run, arguments, step));
    wf_step_become(step, STEP_HELD);
    TRY(wf_step_put(decide, run, token, step));
    wf_step_become(step, STEP_ABANDONED);
    TRY(wf_step_put(decide, run, token, step));

    (void)wf_fault(decide, PROBLEM_OUTCOME_UNKNOWN, "an earlier attempt of a try has sent it");
    decide->fault.step = token->row.step;
    token->row.step = 0;
    wf_token_release(token);
    return wf_halt_write(decide, run, token);
}

enum pawl_error wf_step_schedule(struct decide *decide, struct run *run, struct token *token,
                                 struct bytes arguments, struct step_row *step)
{
    struct task_frame *frame = wf_token_top(token);
    const struct task *task = wf_run_task(run, frame);
    uint32_t number = 0;
    step->task = task->index;
    step->pointer = task->pointer;
    step->attempt = 1;
    step->deadline_us = wf_limit_first_us(token);
    TRY(wf_has_corrections(token) ? corrected_give(decide, run, token, arguments, step)
                                  : wf_step_give(decide, run, arguments, step));
    TRY(wf_visit(decide, run, token, &step->visit));
    TRY(wf_name_get(decide, run, task, &step->name));
    if (token->frame_count > 2)
        TRY(wf_loop_indices(decide, run, token, &step->items));
    TRY(retried_find(decide, run, token, step, &number));
    if (number == 0)
        number = ++run->row.step_last;
    if (run->observer != NULL)
        TRY(wf_observe_step(decide, run, token, step));
    /* A migration may open a human task again. */
    if (!task->keeps_input && !task->is_human)
        frame->raw_input = frame->input = 0;
    token->row.step = number;
    wf_token_wait(token, BRANCH_CALLING);
    struct journal_event event = {.kind = EV_STEP_SCHEDULED,
                                  .task = step->pointer,
                                  .original_task = step->name.pointer,
                                  .items = step->items,
                                  .type = step->type,
                                  .step = number,
                                  .attempt = step->attempt};
    if (task->records_arguments && !WF_MUTANT(ARGUMENTS_UNRECORDED))
        TRY(wf_step_record(decide, run, step, &event));
    TRY(wf_journal(decide, run, &event));
    if (wf_write_must_stop(run, token, step))
        return step_withhold(decide, run, token, arguments, step);

    if (step->write == WRITE_SENT) /* in the replay of a history that has repeated it */
        TRY(wf_write_release(decide, run, step));
    return wf_step_offer(decide, run, token, step);
}
