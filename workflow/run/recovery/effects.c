#include "workflow/run/recovery/effects.h"

#include <assert.h>

#include "proto/messages/peer_messages.h"
#include "proto/value/code_step.h"
#include "workflow/rows/mutant.h"
#include "workflow/run/eval/undo.h"
#include "workflow/run/recovery/commit.h"
#include "workflow/run/recovery/handled.h"
#include "workflow/run/repetition/caught.h"
#include "workflow/run/repetition/try_guard.h"
#include "workflow/run/state/name.h"
#include "workflow/run/state/outcome.h"
#include "workflow/run/state/visit.h"

/* Stored in `work` beside enum work_flag, from cluster version 13 on. The two highest bits are in
 * repetition/child_commit.h. */
enum {
    WORK_ACCEPTED = 8,  /* a step has failed after it took effect */
    WORK_IN_DOUBT = 16, /* an at-most-once step has had an unknown outcome */
    WORK_REVERSED =
        32, /* an operator has reversed a step by hand; also in a run without a parent */
};

void wf_work_forbid_repeat(struct run *run, enum step_effect effect)
{
    if (run->row.work != 0 && effect == EFFECT_DONE)
        run->row.work |= WORK_ACCEPTED;
    if (run->row.work != 0 && effect == EFFECT_UNKNOWN)
        run->row.work |= WORK_IN_DOUBT;
}

enum step_effect wf_work_effect(const struct run_row *child)
{
    if ((child->work & WORK_ACCEPTED) != 0)
        return EFFECT_DONE;
    return (child->work & WORK_IN_DOUBT) != 0 && child->unknown_count > 0 ? EFFECT_UNKNOWN
                                                                          : EFFECT_UNSTATED;
}

bool wf_work_is_repeatable(const struct run_row *child)
{
    return child->work != 0 && (child->work & (WORK_ACCEPTED | WORK_IN_DOUBT)) == 0;
}

void wf_work_reverse(struct run *run)
{
    assert(run->row.status == RUN_FAULTED);
    run->row.work |= WORK_REVERSED;
}

bool wf_work_is_reversed(const struct run_row *row)
{
    return (row->work & WORK_REVERSED) != 0;
}

uint32_t wf_compensated_frames(const struct run *run, const struct token *token)
{
    uint32_t count = run->definition != NULL ? token->frame_count : 0;
    while (count > 0 && wf_run_task(run, &token->frames[count - 1])->compensation == NULL)
        count--;
    return count;
}

bool wf_effect_is_possible(const struct run *run, const struct step_row *step)
{
    return !step->is_undo && !step->is_child && !step->is_human &&
           (step_was_out(step) || step->losses > 0 || step->was_handed_over) &&
           (run->definition == NULL || !run->definition->tasks[step->task]->is_part);
}

/* The keys of a replayed history belong to the original run, which lists them. */
bool wf_effects_are_kept(const struct run *run)
{
    return run->reliving == NULL && !WF_MUTANT(OUTCOME_UNNAMED);
}

static void items_find(struct decide *decide, const struct run *run, const struct token *token,
                       struct list *items_out)
{
    uint32_t *items = arena_array(decide->arena, token->frame_count, sizeof *items);
    *items_out = (struct list){items, 0};
    for (uint32_t i = 0; i < token->frame_count && run->definition != NULL; i++)
        if (wf_run_task(run, &token->frames[i])->kind->has_rounds)
            items[items_out->count++] = token->frames[i].round;
}

/* Adds what the rule in rows/derived/note.h needs to know about the step. */
static enum pawl_error facts_add(struct decide *decide, struct run *run,
                                 const struct step_row *step, struct unknown_step *entry)
{
    /* A quarantined run has no definition that could show a compensation. */
    const bool is_declarable = run->definition != NULL && entry->covered_by.size == 0 &&
                               !step->has_compensation && !step->is_at_most_once;
    const bool is_disproved = step->nature != NATURE_HARMLESS && step->outcome == OUTCOME_DONE;
    entry->nature = is_declarable && !is_disproved ? step->nature : NATURE_WRITE;
    if (!run->row.keeps_notes)
        return PAWL_OK;
    entry->is_undeclared = is_declarable && entry->nature == NATURE_WRITE;

    /* An attempt that its late report has listed is listed again when the run leaves the step. */
    struct unknown_step *listed;
    TRY(wf_unknown_find(decide, run, entry->key, &listed));
    if (listed != NULL && !entry->is_interrupted &&
        fence_equal(&listed->sole_attempt, &step->fence))
        entry->sole_attempt = step->fence;
    return PAWL_OK;
}

/* Returns the fence of the step's last attempt if a late report of it could remove all doubt, or
 * else none. `own_losses` is 1 if that attempt is among the step's losses. */
static struct msg_fence sole_attempt_of(const struct run *run, const struct step_row *step,
                                        uint32_t own_losses)
{
    const bool is_sole = step->losses == own_losses && !step->was_handed_over;
    const bool can_report = step_state_of(step) != STEP_FAILED && !step->has_callback;
    return run->row.keeps_notes && is_sole && can_report ? step->fence
                                                         : (struct msg_fence){.index = 0};
}

/* Lists the token's step. `entry` has only what is known about its effect. */
static enum pawl_error step_list(struct decide *decide, struct run *run, const struct token *token,
                                 const struct step_row *step, struct unknown_step entry)
{
    if (!wf_effects_are_kept(run))
        return PAWL_OK;

    entry.task = step->pointer;
    entry.type = step->type;
    TRY(wf_idempotency_key(decide->arena, run->id, step, &entry.key));
    items_find(decide, run, token, &entry.items);

    struct token call = *token;
    call.frame_count = wf_compensated_frames(run, token);
    if (wf_step_commits(run, step)) {
        entry.covered_by = entry.key; /* which leads a settlement to its pending commit */
    } else if (call.frame_count == 0) {
        entry.step = wf_handled_candidate(decide, run, token, step);
    } else if (entry.covered_by.size == 0) {
        const struct pending_undo *pending;
        struct undo_row undo;
        call.ended_task = step->task; /* a step that is still awaited keeps its visit too */
        call.ended_visit = step->visit;
        TRY(wf_undo_of_work(decide, run, &call, &undo, &pending));
        TRY(wf_undo_work_key(decide, run, &undo, &entry.covered_by));
    }
    TRY(facts_add(decide, run, step, &entry));
    TRY(wf_unknown_add(decide, run, &entry));

    struct unknown_step *listed = NULL;
    if (wf_effects_are_kept(run))
        TRY(wf_unknown_find(decide, run, entry.key, &listed));
    if (listed == NULL)
        return PAWL_OK;

    /* A step that has failed has already passed its number from the token to the fault. */
    const uint32_t number = token->row.step != 0 ? token->row.step : decide->fault.step;
    wf_unknown_attempt_note(decide, run, listed, number);
    return PAWL_OK;
}

/* Notes on the undecided compensation of the innermost call that a step of it has completed. */
static void partial_note(struct run *run, const struct token *call)
{
    if (!wf_token_top(call)->has_completed_step)
        return;
    const uint32_t number = wf_undo_of_call(run, call);
    for (size_t i = 0; i < run->undo_count; i++)
        run->undos[i].is_partial |= run->undos[i].number == number && run->undos[i].is_unknown;
}

enum pawl_error wf_effect_unknown(struct decide *decide, struct run *run, struct token *token,
                                  const struct step_row *step)
{
    /* The step may not have been dispatched again since it lost its only attempt. */
    const bool is_lost_last =
        run->row.takes_answers && step->losses > 0 && step->lost_index == step->fence.index;
    struct unknown_step unknown = {.sole_attempt = sole_attempt_of(run, step, is_lost_last)};
    struct token call = *token;
    if (!wf_effect_is_possible(run, step))
        return PAWL_OK;
    if (step->is_at_most_once)
        wf_work_forbid_repeat(run, EFFECT_UNKNOWN);
    if (wf_step_commits(run, step))
        TRY(wf_commit_defer(decide, run, token, step));
    call.frame_count = wf_compensated_frames(run, token);
    if (call.frame_count > 0) {
        const struct pending_undo *pending;
        struct undo_row undo;
        TRY(wf_undo_of_work(decide, run, &call, &undo, &pending));
        const struct compensation_spec *spec = wf_run_task(run, wf_token_top(&call))->compensation;
        if (pending != NULL && !pending->is_unknown && !spec->on_unknown &&
            call.frame_count == token->frame_count)
            return PAWL_OK;  /* an earlier attempt has completed */
        if (pending != NULL) /* of other work under the same key */
            unknown.sole_attempt = (struct msg_fence){.index = 0};
        if (pending == NULL && !run->is_terminated && !spec->is_explicit &&
            wf_undo_rule_applies(run, NULL, EV_COMPENSATION_CAPTURED))
            TRY(wf_undo_capture_undecided(decide, run, &call, &undo));
        partial_note(run, &call);
        TRY(wf_undo_work_key(decide, run, &undo, &unknown.covered_by));
    }
    return step_list(decide, run, token, step, unknown);
}

enum pawl_error wf_effect_doubted(struct decide *decide, struct run *run, const struct token *token)
{
    const struct step_row *step = &token->row.awaited;
    assert(step_is_awaited(step));

    if (!wf_effect_is_possible(run, step))
        return PAWL_OK;

    const uint32_t own_losses = step_is_running(step) ? 0 : 1;
    const struct unknown_step entry = {.sole_attempt = sole_attempt_of(run, step, own_losses)};
    return step_list(decide, run, token, step, entry);
}

/* A function with further tasks may never complete, and then stores no compensation. */
static bool is_reversible(const struct run *run, const struct token *token)
{
    const uint32_t count = wf_compensated_frames(run, token);
    return count > 0 && count + 1 >= token->frame_count &&
           wf_run_task(run, &token->frames[count - 1])->compensation->on_completed;
}

/* After the other drains, a cancel compensates the branch, or a retry takes it up again. */
bool wf_branch_has_lost(const struct run *run, const struct token *token)
{
    if (!branch_is_in_drain(&token->row))
        return false;

    for (const struct token *leader = run->tokens; leader != NULL; leader = leader->next) {
        const uint32_t scope = branch_led_scope(&leader->row);
        const enum drain_sequel sequel = branch_sequel(&leader->row);
        if (scope != 0 && wf_frames_shared(token, leader) >= scope)
            return sequel == SEQUEL_MOVE || sequel == SEQUEL_COMPENSATE ||
                   branch_kept_error(&leader->row).is_caught;
    }
    return false;
}

/* Lists a step that has taken effect, but whose result no task sees, until it is compensated. */
static enum pawl_error unseen_list(struct decide *decide, struct run *run,
                                   const struct token *token, const struct step_row *step,
                                   enum listing_cause cause)
{
    if (run->definition->tasks[step->task]->is_part)
        return PAWL_OK;

    struct unknown_step entry = {.is_interrupted = true};
    if (wf_effects_are_kept(run))
        entry.cause = (uint8_t)cause;
    return step_list(decide, run, token, step, entry);
}

/* Any other cancelled step is revoked, or is listed by its compensation (tasks/code/). */
static bool is_cancelled_commit(const struct decide *decide, const struct run *run,
                                const struct token *token, const struct step_row *step)
{
    if (!run->definition->is_code || !wf_step_commits(run, step) ||
        decide->context->level < LEVEL_DOUBTS)
        return false;

    const struct code_operation *operation =
        operation_find(run_code(&run->row), token->frames[1].round);
    return operation != NULL && operation->state == OPERATION_CANCELLED;
}

/* A drain awaits only steps that have a compensation, or commit. */
static enum pawl_error loser_list(struct decide *decide, struct run *run, const struct token *token,
                                  const struct step_row *step)
{
    const bool is_reported = !step_is_awaited(step); /* rather than stated by an operator */
    const bool has_lost = wf_branch_has_lost(run, token);
    if (!is_reported || !(has_lost || is_cancelled_commit(decide, run, token, step)))
        return PAWL_OK;
    return unseen_list(decide, run, token, step,
                       step_state_of(step) == STEP_FAILED ? LISTED_ACCEPTED : LISTED_ABANDONED);
}

enum pawl_error wf_effect_accepted(struct decide *decide, struct run *run,
                                   const struct token *token, const struct step_row *step)
{
    assert(step_state_of(step) == STEP_FAILED);

    if (!wf_effects_are_kept(run) || !wf_step_has_outcome(step))
        return PAWL_OK;
    return unseen_list(decide, run, token, step, LISTED_ACCEPTED);
}

/* Returns whether the token waits because of the listed step. */
static bool has_stopped_for(const struct run *run, const struct token *token,
                            const struct unknown_step *entry, struct bytes awaited_key)
{
    const struct branch_state state = wf_token_state(token);
    if (state.tag != BRANCH_STOPPED || state.cause != STOP_IN_TRY)
        return bytes_equal(entry->key, awaited_key);
    if (!code_is_generated(definition_value(run->definition)))
        return wf_unknown_has_number(entry, wf_token_top(token)->retried_step);

    /* A generated definition has a `try` for each step, and can pause inside its `catch`. */
    uint32_t depth = token->frame_count - 1;
    if (token->frames[depth - 1].phase == PHASE_CATCH)
        depth--;
    return wf_unknown_is_inside(run->definition, token->frames, depth, entry);
}

enum pawl_error wf_effect_supplied(struct decide *decide, struct run *run,
                                   const struct token *token)
{
    struct list listed;
    struct bytes key = {NULL, 0};
    if (run->row.unknown_count == 0)
        return PAWL_OK;
    TRY(wf_unknown_list(decide, run, &listed));
    if (wf_step_has_outcome(&token->row.awaited))
        TRY(wf_idempotency_key(decide->arena, run->id, &token->row.awaited, &key));

    const struct unknown_step *entries = listed.elements;
    for (size_t i = listed.count; i-- > 0;)
        if (entries[i].cause == LISTED_ACCEPTED && has_stopped_for(run, token, &entries[i], key))
            return wf_unknown_change(decide, run, entries[i].key, UNKNOWN_COMPLETED);
    return PAWL_OK;
}

enum pawl_error wf_effect_caught(struct decide *decide, struct run *run, const struct token *token)
{
    const struct step_row *step = token->over;
    const bool was_accepted = step != NULL && step->task == wf_token_top(token)->task &&
                              step_state_of(step) == STEP_FAILED && step->outcome == OUTCOME_DONE;
    if (wf_effects_are_kept(run) || !was_accepted || !is_reversible(run, token))
        return PAWL_OK;

    /* The `catch` of a workflow written as code opens an incident for such a step. */
    if (code_is_generated(definition_value(run->definition)))
        return PAWL_OK;
    return unseen_list(decide, run, token, step, LISTED_ACCEPTED);
}

enum pawl_error wf_effect_known(struct decide *decide, struct run *run, const struct token *token,
                                const struct step_row *step)
{
    struct bytes key;
    if (step->is_child || step->is_human || step->is_undo || step_is_turn(&run->row, step))
        return PAWL_OK;
    const uint32_t call = wf_compensated_frames(run, token);
    const uint32_t completed =
        step->nature == NATURE_WRITE && decide->context->level >= LEVEL_DOUBTS ? COMPLETED_WRITE
                                                                               : COMPLETED_STEP;
    for (const struct token *other = run->tokens;
         call > 0 && call < token->frame_count && other != NULL; other = other->next)
        if (wf_frames_shared(token, other) >= call &&
            other->frames[call - 1].has_completed_step < completed)
            other->frames[call - 1].has_completed_step = completed;
    if (call > 0 && call < token->frame_count)
        partial_note(run, &(struct token){.frames = token->frames, .frame_count = call});
    if (!is_reversible(run, token))
        wf_work_lasts(run);

    if (run->row.unknown_count > 0) {
        TRY(wf_idempotency_key(decide->arena, run->id, step, &key));
        TRY(wf_unknown_change(decide, run, key, UNKNOWN_COMPLETED));
    }
    return loser_list(decide, run, token, step);
}

enum pawl_error wf_functions_interrupt(struct decide *decide, struct run *run,
                                       const struct token *token, uint32_t kept)
{
    struct token call = *token;
    while ((call.frame_count = wf_compensated_frames(run, &call)) > kept) {
        const struct pending_undo *pending;
        struct undo_row undo;
        TRY(wf_undos_merge_call(decide, run, &call));
        if (wf_token_top(&call)->has_completed_step &&
            !wf_run_task(run, wf_token_top(&call))->compensation->is_explicit &&
            wf_undo_of_call(run, &call) == 0) {
            TRY(wf_undo_of_work(decide, run, &call, &undo, &pending));
            if (pending == NULL && wf_undo_rule_applies(run, NULL, EV_COMPENSATION_CAPTURED))
                TRY(wf_undo_capture_undecided(decide, run, &call, &undo));
            partial_note(run, &call);
        }
        call.frame_count--;
    }
    return PAWL_OK;
}

enum pawl_error wf_function_fail(struct decide *decide, struct run *run, const struct token *token)
{
    const struct task_frame *frame = wf_token_top(token);
    const struct task *task = wf_run_task(run, frame);
    if (task->compensation == NULL || frame->has_completed_step != COMPLETED_WRITE ||
        !wf_undo_rule_applies(run, task, EV_COMPENSATION_CAPTURED))
        return PAWL_OK;
    return wf_functions_interrupt(decide, run, token, token->frame_count - 1);
}

static enum pawl_error interrupted_add(struct decide *decide, struct run *run,
                                       const struct undo_row *undo, struct bytes type)
{
    struct unknown_step left = {.task = undo->pointer, .type = type, .is_interrupted = true};
    TRY(wf_undo_work_key(decide, run, undo, &left.key));
    left.covered_by = left.key;
    return wf_unknown_add(decide, run, &left);
}

/* A quarantined run has no definition, so the rows name the work. Only the definition knows the
 * tasks of a narrower scope than the run, which therefore lists just its running compensation. */
static enum pawl_error quarantined_abandon(struct decide *decide, struct run *run,
                                           const struct token *token)
{
    const struct undoing *undoing = &token->row.undoing;
    enum pawl_error result = PAWL_OK;

    for (size_t i = 0; i < run->undo_count; i++) {
        const struct pending_undo *pending = &run->undos[i];
        const bool is_due = !undoing->has_scope && !pending->is_unknown &&
                            wf_undo_is_inside(run, token, undoing, pending);
        if (!is_due && pending->number != undoing->undo)
            continue;

        struct undo_row undo;
        const enum pawl_error error = wf_undo_get(decide, run, pending->number, &undo);
        if (error == PAWL_E_NOT_LOADED) { /* ask for the others too, so that they load together */
            result = error;
            continue;
        }
        TRY(error);
        TRY(interrupted_add(decide, run, &undo, undo.type));
    }
    return result;
}

enum pawl_error wf_effects_abandon(struct decide *decide, struct run *run,
                                   const struct token *token)
{
    if (!wf_effects_are_kept(run) || WF_MUTANT(COMPENSATION_CUT))
        return PAWL_OK;
    TRY(wf_undos_merge_scope(decide, run, token, &token->row.undoing, false));
    if (run->definition == NULL)
        return quarantined_abandon(decide, run, token);

    enum pawl_error result = PAWL_OK;
    for (const struct pending_undo *each = run->undos; each < run->undos + run->undo_count;
         each++) {
        if (each->is_unknown || !wf_undo_is_inside(run, token, &token->row.undoing, each))
            continue;
        const struct task *task = run->definition->tasks[each->task];
        struct undo_row undo = {
            .task = task->index, .pointer = task->pointer, .visit = each->visit};
        const enum pawl_error error = task->is_operation
                                          ? wf_undo_get(decide, run, each->number, &undo)
                                          : wf_name_get(decide, run, task, &undo.name);
        if (error == PAWL_E_NOT_LOADED) { /* ask for the others too, so that they load together */
            result = error;
            continue;
        }
        TRY(error);
        TRY(interrupted_add(decide, run, &undo, task->is_operation ? undo.type : task->call_type));
    }
    return result;
}

enum pawl_error wf_effect_settle(struct decide *decide, struct run *run, const struct token *token,
                                 enum unknown_change change)
{
    struct undo_row undo;
    struct bytes key;
    if (run->row.unknown_count == 0 && run->row.caught_count == 0)
        return PAWL_OK;
    TRY(wf_undo_get(decide, run, token->row.undoing.undo, &undo));
    TRY(wf_undo_work_key(decide, run, &undo, &key));
    if (change == UNKNOWN_COMPENSATED)
        TRY(wf_caught_compensate(decide, run, key));

    for (size_t i = 0; i < run->undo_count && change == UNKNOWN_COMPENSATED; i++)
        if (run->undos[i].number == token->row.undoing.undo && run->undos[i].is_counted)
            TRY(wf_unknown_uncount(decide, run));
    return wf_unknown_change(decide, run, key, change);
}
