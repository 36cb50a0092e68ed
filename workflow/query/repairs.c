#include "workflow/query/repairs.h"

#include <assert.h>

#include "proto/messages/peer_messages.h"
#include "proto/reasons/doubts.h"
#include "proto/value/code_step.h"
#include "workflow/definition/definition.h"
#include "workflow/query/choices.h"
#include "workflow/query/scan/unknown.h"
#include "workflow/rows/derived/branch_state.h"
#include "workflow/rows/find.h"
#include "workflow/run/control/control.h"
#include "workflow/run/recovery/commit.h"
#include "workflow/run/repetition/try_guard.h"
#include "workflow/run/state/outcome.h"
#include "workflow/run/state/visit.h"
#include "workflow/run/warnings/fallback.h"
#include "workflow/run/warnings/overdue.h"

static void repair_add(struct repair_plan *plan, struct repair repair)
{
    assert(plan->repair_count < REPAIRS_MAX);
    plan->repairs[plan->repair_count++] = repair;
}

static void retry_add(struct repair_plan *plan, const char *when)
{
    repair_add(plan, (struct repair){
                         .operation = "retry", .when = when, .incident = plan->token->incident});
}

/* Adds both answers to the question whether the work that `selector` names has happened. */
static void question_add(struct repair_plan *plan, struct repair selector, bool needs_output)
{
    struct repair done = selector, none = selector;
    done.operation = none.operation = "settle";
    done.when = "happened";
    done.effect = EFFECT_DONE;
    done.needs = needs_output ? "output" : selector.needs;
    none.when = "not-happened";
    none.effect = EFFECT_NONE;

    plan->wait->effect = EFFECT_UNKNOWN;
    repair_add(plan, done);
    repair_add(plan, none);
}

static enum pawl_error listed_get(const struct repair_plan *plan, struct unknown_row *row_out)
{
    struct query *query = plan->adviser->query;
    const struct query_run *run = plan->adviser->run;
    *row_out = (struct unknown_row){{NULL, 0}};
    if (run->row.unknown_count == 0)
        return PAWL_OK;
    return changes_get_row(&query->rows, TABLE_ATTEMPT, key_run_number(query->arena, run->id, 0),
                           &schema_unknown_row, row_out);
}

static enum pawl_error step_get(const struct repair_plan *plan, uint32_t number,
                                struct step_row *step_out)
{
    struct query *query = plan->adviser->query;
    *step_out = (struct step_row){.outcome = OUTCOME_UNRECORDED};
    if (number == 0)
        return PAWL_OK;
    return changes_get_row(&query->rows, TABLE_STEP,
                           key_run_number(query->arena, plan->adviser->run->id, number),
                           &schema_step_row, step_out);
}

/* ---- a failed step ---- */

static enum pawl_error new_key_offer(struct repair_plan *plan)
{
    struct query *query = plan->adviser->query;
    const struct msg_control control = {.run = plan->adviser->run->id,
                                        .act = CONTROL_RETRY,
                                        .task = plan->wait->place,
                                        .renews_key = true};
    struct control_probe probe;
    TRY(wf_control_probe(query->engine, &query->rows, query->level, query->scratch, &control,
                         &probe));
    if (probe.is_rejected)
        return PAWL_OK;

    plan->wait->offers_new_key = true;
    repair_add(plan, (struct repair){.operation = "retry",
                                     .when = "corrected",
                                     .task = control.task,
                                     .incident = plan->token->incident,
                                     .renews_key = true});
    return PAWL_OK;
}

/* A parent or a child can keep a failed run from continuing, whatever the result is. */
static enum pawl_error result_probe(const struct repair_plan *plan, bool *takes_result_out)
{
    struct query *query = plan->adviser->query;
    const struct msg_control control = {.run = plan->adviser->run->id,
                                        .act = CONTROL_SETTLE,
                                        .effect = EFFECT_DONE,
                                        .key = plan->keys[0],
                                        .output = value_null};
    struct control_probe probe = {.is_rejected = false};
    if (plan->adviser->run->row.status == RUN_FAULTED)
        TRY(wf_control_probe(query->engine, &query->rows, query->level, query->scratch, &control,
                             &probe));
    *takes_result_out = !probe.is_rejected || probe.fails_again;
    return PAWL_OK;
}

/* A deferred cancel also stops at a committing step that is in doubt from before a move. */
static enum pawl_error earlier_visit_plan(struct repair_plan *plan)
{
    const struct step_row *step = &plan->token->awaited;
    const struct run run = {.definition = plan->adviser->definition};
    if (!plan->adviser->run->row.is_cancel_deferred || !wf_step_commits_workflow(&run, step))
        return PAWL_OK;

    struct unknown_row listed;
    TRY(listed_get(plan, &listed));
    const struct unknown_step *steps = listed.steps.elements;
    for (size_t i = 0; i < listed.steps.count && plan->repair_count == 0; i++)
        if (bytes_equal(steps[i].task, step->pointer)) {
            plan->keys[0] = steps[i].key;
            question_add(plan, (struct repair){.key = steps[i].key}, false);
        }
    return PAWL_OK;
}

static enum pawl_error step_plan(struct repair_plan *plan, bool can_retry)
{
    const struct step_row *step = &plan->token->awaited;
    const struct outcome_rule *rule = wf_outcome_rule(step->outcome);
    struct query *query = plan->adviser->query;
    bool needs_consent;
    TRY(wf_step_needs_consent(&query->rows, plan->adviser->run->id, plan->token, &needs_consent));
    TRY(wf_idempotency_key(query->arena, plan->adviser->run->id, step,
                           &plan->keys[plan->key_count++]));
    plan->wait->effect = (uint8_t)rule->effect;

    bool takes_result;
    if (rule->effect == EFFECT_DONE) {
        if (can_retry && !needs_consent && wf_step_is_harmless(step))
            retry_add(plan, "always");
        TRY(result_probe(plan, &takes_result));
        if (!takes_result)
            return PAWL_OK;
        repair_add(plan, (struct repair){.operation = "settle",
                                         .when = "always",
                                         .needs = "output",
                                         .effect = EFFECT_DONE,
                                         .key = plan->keys[0]});
        if (!run_is_cleaning_up(&plan->adviser->run->row) && !plan->adviser->omits_cancel)
            repair_add(plan, (struct repair){.operation = "cancel", .when = "always"});
        return PAWL_OK;
    }

    plan->wait->is_harmless = rule->effect == EFFECT_UNKNOWN && step->nature == NATURE_HARMLESS &&
                              !step->has_compensation && !needs_consent;
    if ((rule->effect == EFFECT_UNKNOWN && !plan->wait->is_harmless) || needs_consent) {
        TRY(result_probe(plan, &takes_result));
        question_add(plan, (struct repair){.key = plan->keys[0]}, takes_result);
        return PAWL_OK;
    }

    TRY(earlier_visit_plan(plan));
    if (plan->repair_count > 0)
        return PAWL_OK;

    /* Only the first few incidents of a run get dry runs. */
    if (rule->renewal == RENEWAL_OFFERED && plan->wait->help != HELP_NONE)
        TRY(new_key_offer(plan));
    if (can_retry)
        retry_add(plan, "always");
    return PAWL_OK;
}

/* A statement without a result is the only repair that does not continue the run. */
static enum pawl_error given_up_plan(struct repair_plan *plan)
{
    const struct step_row *step = &plan->token->awaited;
    struct query *query = plan->adviser->query;
    if (!wf_step_has_outcome(step) || step_is_turn(&plan->adviser->run->row, step))
        return PAWL_OK;

    bool needs_consent;
    TRY(wf_step_needs_consent(&query->rows, plan->adviser->run->id, plan->token, &needs_consent));
    TRY(wf_idempotency_key(query->arena, plan->adviser->run->id, step,
                           &plan->keys[plan->key_count++]));
    plan->wait->effect = (uint8_t)wf_outcome_rule(step->outcome)->effect;

    if (plan->wait->effect == EFFECT_UNKNOWN ||
        (needs_consent && plan->wait->effect != EFFECT_DONE))
        question_add(plan, (struct repair){.key = plan->keys[0]}, false);
    return PAWL_OK;
}

/* ---- a `try` that has paused ---- */

static bool has_awaited_child(const struct definition *definition, const struct task *task)
{
    for (uint32_t i = task->index; i <= task->last; i++)
        if (definition->tasks[i]->awaits_child)
            return true;
    return false;
}

/* Returns whether a task of the `try` can have failed after an at-most-once step completed. */
static bool has_early_at_most_once(const struct definition *definition, const struct task *task)
{
    bool is_in_repetition = false, has_at_most_once = false;
    for (uint32_t i = task->index + 1; i <= task->last; i++) {
        const struct task *inner = definition->tasks[i];
        const bool is_call = inner->call_type.size > 0;
        if (is_call && (has_at_most_once || (inner->is_at_most_once && is_in_repetition)))
            return true;
        has_at_most_once |= inner->is_at_most_once;
        is_in_repetition |= inner->kind->has_rounds || inner->kind->has_branches;
    }
    return false;
}

/* Returns whether the `catch` can have changed what the tasks of the `try` have done. */
static bool has_calling_catch(const struct definition *definition, const struct task *task)
{
    const uint32_t first = task->catch_spec->first;

    /* The `catch` of a workflow written as code only asks the function. */
    if (first == 0 || code_is_generated(definition_value(definition)))
        return false;
    for (uint32_t i = first; i <= task->last; i++)
        if (definition->tasks[i]->call_type.size > 0 ||
            value_map_part(definition->tasks[i]->source, BYTES_LITERAL("call")).size > 0)
            return true; /* `pawl.compensate` has no step type */
    return false;
}

/* Returns whether the `try` runs its tasks once each and in order, until one of them fails. */
static bool is_sequence(const struct definition *definition, const struct task *task)
{
    for (uint32_t i = task->first; i != 0; i = definition->tasks[i]->next) {
        const struct task *inner = definition->tasks[i];
        if (inner->last != i || inner->kind->way != NULL || inner->flow.kind != FLOW_CONTINUE)
            return false;
    }
    return true;
}

static bool is_first_attempt(const struct token_row *token)
{
    const struct task_frame *frames = token->frames.elements;
    for (size_t i = 0; i < token->frames.count; i++)
        if (frames[i].retries > 0 || frames[i].loops > 0)
            return false;
    return true;
}

/* Finds the task whose step has taken effect, if all tasks before it have completed, or NULL. */
static enum pawl_error accepted_find(const struct repair_plan *plan, const struct task_frame *frame,
                                     const struct task **accepted_out)
{
    const struct definition *definition = plan->adviser->definition;
    const struct task *task = definition->tasks[frame->task];
    const struct task *first = definition->tasks[task->first];
    struct step_row step;
    *accepted_out = NULL;
    if (has_calling_catch(definition, task))
        return PAWL_OK;
    if (first->next == 0 && first->last == first->index) {
        *accepted_out = first;
        return PAWL_OK;
    }

    /* After a migration, the step's row names a task of another version. */
    if (!is_sequence(definition, task) || plan->adviser->run->row.past_versions.count > 0)
        return PAWL_OK;
    TRY(step_get(plan, frame->retried_step, &step));

    /* After several attempts, the step that an operator has settled as done can be another one. */
    const bool is_known = step.outcome > OUTCOME_UNKNOWN ||
                          (step.outcome == OUTCOME_UNKNOWN && is_first_attempt(plan->token));
    if (is_known && frame->unrepeatable_count == 1 &&
        definition->tasks[step.task]->owner == task->index)
        *accepted_out = definition->tasks[step.task];
    return PAWL_OK;
}

/* A move gives the remaining tasks new keys, so no earlier attempt may have reached them. */
static enum pawl_error move_offer(struct repair_plan *plan, const struct task *accepted)
{
    struct query *query = plan->adviser->query;
    const struct msg_control control = {
        .run = plan->adviser->run->id,
        .act = CONTROL_MOVE,
        .task = plan->adviser->definition->tasks[accepted->next]->pointer,
        .input = value_empty_map};
    struct control_probe probe;
    if (!is_first_attempt(plan->token) || accepted->export_as != NULL ||
        plan->adviser->run->row.tokens.count > PROBED_BRANCHES_MAX)
        return PAWL_OK;

    TRY(wf_control_probe(query->engine, &query->rows, query->level, query->scratch, &control,
                         &probe));
    if (probe.is_rejected && !probe.fails_again)
        return PAWL_OK;

    plan->wait->accepted |= ACCEPTS_MOVE;
    plan->wait->place = control.task;
    repair_add(plan,
               (struct repair){
                   .operation = "move", .when = "always", .needs = "input", .task = control.task});
    return PAWL_OK;
}

/* Continues behind the step. Skipping a `try` with further tasks would omit their work. */
static enum pawl_error accepted_plan(struct repair_plan *plan, const struct task_frame *frame)
{
    const struct task *accepted;
    TRY(accepted_find(plan, frame, &accepted));
    plan->wait->help = HELP_TRY;
    plan->wait->effect = EFFECT_DONE;

    if (accepted != NULL && accepted->next != 0) {
        TRY(move_offer(plan, accepted));
    } else if (accepted != NULL) {
        struct wait at = {.place = {NULL, 0}};
        if (plan->adviser->run->row.tokens.count > 1)
            TRY(advice_place_set(plan->adviser, plan->token, plan->wait->task, &at));

        plan->wait->accepted |= ACCEPTS_SKIP;
        repair_add(plan, (struct repair){.operation = "skip",
                                         .task = at.place,
                                         .when = "always",
                                         .needs = "output",
                                         .incident = plan->token->incident});
    }
    if (!plan->adviser->omits_cancel)
        repair_add(plan, (struct repair){.operation = "cancel", .when = "always"});
    return PAWL_OK;
}

static enum pawl_error try_plan(struct repair_plan *plan)
{
    struct task *const *tasks = plan->adviser->definition->tasks;
    const struct task_frame *frames = plan->token->frames.elements;
    uint32_t depth = (uint32_t)plan->token->frames.count - 1;

    /* A workflow written as code pauses in the `catch` of work that no retry may repeat. */
    const bool is_in_code_catch = frames[depth - 1].phase == PHASE_CATCH &&
                                  code_is_generated(definition_value(plan->adviser->definition));
    depth -= is_in_code_catch;

    struct unknown_row listed;
    TRY(listed_get(plan, &listed));

    const struct unknown_step *steps = listed.steps.elements;
    for (size_t i = listed.steps.count; i-- > 0;) {
        if (steps[i].is_interrupted ||
            !wf_unknown_is_inside(plan->adviser->definition, frames, depth, &steps[i]))
            continue;
        plan->wait->help = HELP_TRY;
        plan->keys[plan->key_count++] = steps[i].key;
        question_add(plan, (struct repair){.key = steps[i].key}, false);
        return PAWL_OK;
    }

    /* A new child would repeat the work of the old one under other keys. A person must judge. */
    if (has_awaited_child(plan->adviser->definition, tasks[frames[depth].task]))
        return PAWL_OK;

    if (frames[depth].unrepeatable_count == 0) {
        /* A retry also repeats the steps that have completed. */
        const bool may_repeat =
            !code_is_generated(definition_value(plan->adviser->definition)) &&
            has_early_at_most_once(plan->adviser->definition, tasks[frames[depth].task]);
        if (!is_in_code_catch && !may_repeat)
            retry_add(plan, "always");
        return PAWL_OK;
    }
    return accepted_plan(plan, &frames[depth]);
}

/* ---- a compensation ---- */

static enum pawl_error undecided_plan(struct repair_plan *plan, const struct pending_undo *pending,
                                      const struct undo_row *undo)
{
    const struct step_row call = {
        .task = undo->task, .pointer = undo->pointer, .visit = undo->visit, .name = undo->name};
    struct repair selector = {.incident = plan->token->incident};
    struct unknown_row listed;
    struct bytes key;
    if (pending->is_partial) {
        plan->wait->effect = EFFECT_DONE;
        repair_add(plan, (struct repair){.operation = "settle",
                                         .when = "always",
                                         .effect = EFFECT_DONE,
                                         .incident = selector.incident});
        return PAWL_OK;
    }

    TRY(wf_idempotency_key(plan->adviser->query->arena, plan->adviser->run->id, &call, &key));
    TRY(listed_get(plan, &listed));
    const struct unknown_step *steps = listed.steps.elements;
    for (size_t i = 0; i < listed.steps.count && selector.key.size == 0; i++) {
        if (!bytes_equal(steps[i].covered_by, key))
            continue;
        if (plan->key_count < REPAIR_KEYS_MAX) {
            plan->keys[plan->key_count++] = steps[i].key;
        } else { /* too many for one answer, so they are settled one by one */
            selector.key = plan->keys[0];
            plan->key_count = 1;
        }
    }

    /* No service has seen the key of a function, or the fork's key of inherited work. */
    if (wf_visit_is_inherited(undo->visit))
        TRY(wf_inherited_key(plan->adviser->query->arena, undo, &key));
    if (plan->key_count == 0 && plan->adviser->definition->tasks[pending->task]->first == 0 &&
        key.size > 0)
        plan->keys[plan->key_count++] = key;
    question_add(plan, selector, false);
    return PAWL_OK;
}

/* A compensation is a write too, so one that may have happened is not simply sent again. */
static enum pawl_error exhausted_plan(struct repair_plan *plan)
{
    struct bytes key;
    TRY(query_doubtful_undo_key(&plan->adviser->query->rows, plan->adviser->run->id, plan->token,
                                &key));
    if (key.size > 0) {
        plan->keys[plan->key_count++] = key;
        question_add(plan, (struct repair){.key = key}, false);
        return PAWL_OK;
    }

    struct step_row step;
    TRY(step_get(plan, plan->token->step, &step));
    plan->wait->effect = (uint8_t)wf_outcome_rule(step.outcome)->effect;
    retry_add(plan, "always");
    return PAWL_OK;
}

static enum pawl_error compensation_plan(struct repair_plan *plan)
{
    const struct query_run *run = plan->adviser->run;
    struct query *query = plan->adviser->query;
    const struct pending_undo *undos = run->row.undos.elements;
    for (size_t i = 0; i < run->row.undos.count; i++) {
        struct undo_row undo;
        struct wait at;
        if (undos[i].number != plan->token->undoing.undo)
            continue;
        TRY(changes_get_row(&query->rows, TABLE_COMPENSATION,
                            key_run_number(query->arena, run->id, undos[i].number),
                            &schema_undo_row, &undo));
        if (!id128_is_none(undo.child)) /* the obstacle is in the child */
            return PAWL_OK;

        /* One step's result cannot stand for that of a function with further tasks. */
        const struct task *task = plan->adviser->definition->tasks[undos[i].task];
        const bool is_one_step = task->first == 0 || task->first == task->last;
        plan->lacks_result =
            undo.lacks_result && undo.error.size > 0 && (is_one_step || !undos[i].is_unknown);
        if (undos[i].is_unknown)
            return undecided_plan(plan, &undos[i], &undo);
        if (undo.error.size == 0)
            return exhausted_plan(plan);

        TRY(advice_place_set(plan->adviser, plan->token,
                             plan->adviser->definition->tasks[undos[i].task]->pointer, &at));
        repair_add(plan,
                   (struct repair){
                       .operation = "set", .when = "always", .needs = "input", .task = at.place});
    }
    return PAWL_OK;
}

/* ---- a write after a caught failure ---- */

/* If the earlier step has happened, no repair is safe without knowing what the write does. */
static enum pawl_error fallback_plan(struct repair_plan *plan)
{
    const struct adviser *adviser = plan->adviser;
    const struct changes *rows = &adviser->query->rows;
    struct caught_view view;
    struct doubt doubt;
    struct caught_obstacle obstacle;
    TRY(wf_caught_view_read(rows, adviser->run->id, &adviser->run->row, adviser->definition,
                            &view));
    TRY(wf_fallback_find(&view, plan->token, &doubt, &obstacle));
    plan->wait->help = HELP_OTHER;
    if (!caught_obstacle_is(&obstacle, &doubt) || doubt.check == DOUBT_NONE) {
        retry_add(plan, "always");
        return PAWL_OK;
    }

    bool is_reachable = obstacle.is_own;
    if (!is_reachable)
        TRY(wf_settlement_reach(rows, adviser->run->id, &adviser->run->row,
                                wf_key_run(obstacle.key), &is_reachable));
    if (obstacle.check != DOUBT_CAUGHT_UNKNOWN || !is_reachable)
        return PAWL_OK;

    /* The step may be running again, in a child that an operator has continued. */
    struct query *query = adviser->query;
    const struct msg_control settle = {.run = obstacle.is_own ? adviser->run->id
                                                              : wf_key_run(obstacle.key),
                                       .act = CONTROL_SETTLE,
                                       .effect = EFFECT_NONE,
                                       .key = obstacle.key};
    struct control_probe probe;
    TRY(wf_control_probe(query->engine, rows, query->level, query->scratch, &settle, &probe));
    if (probe.is_rejected)
        return PAWL_OK;

    plan->keys[plan->key_count++] = obstacle.key;
    question_add(plan, (struct repair){.key = obstacle.key}, false);
    return PAWL_OK;
}

/* ---- all of them ---- */

static enum pawl_error plan_make(struct repair_plan *plan)
{
    const struct token_row *token = plan->token;
    const struct wait *wait = plan->wait;
    if (token == NULL) {
        question_add(plan, (struct repair){.needs = "key"}, false);
        return PAWL_OK;
    }

    if (wait->help == HELP_GIVEN_UP)
        return given_up_plan(plan);

    const struct doubt doubt = doubt_unpack(wait->doubt);
    if (doubt_is_of_catch(&doubt))
        return fallback_plan(plan);
    if (doubt_is_about_kept_work(doubt.check) || doubt_is_about_result(doubt.check))
        return PAWL_OK; /* it has only choices */

    /* Only a person can accept a doubt. One without a step has no outcome to ask about. */
    if (wait->doubt.size > 0 && !wf_step_has_outcome(&token->awaited)) {
        retry_add(plan, "corrected");
        return PAWL_OK;
    }

    const struct branch_state state = branch_state_of(token);
    if (state.tag == BRANCH_STOPPED && state.cause == STOP_COMPENSATING)
        return compensation_plan(plan);
    if (state.tag == BRANCH_STOPPED && state.cause == STOP_IN_TRY)
        return try_plan(plan);

    const bool is_confirmed =
        (wait->accepted & ACCEPTS_RETRY) != 0 || wait->help == HELP_SKIP || wait->help == HELP_MOVE;

    /* A turn has no effect to settle, and no service knows its key. */
    const bool is_turn = step_is_turn(&plan->adviser->run->row, &token->awaited);
    if (wf_step_has_outcome(&token->awaited) && !is_turn)
        return step_plan(plan, is_confirmed || wait->help == HELP_NONE);
    if (is_confirmed || (is_turn && state.tag == BRANCH_FAILED && wait->help == HELP_NONE))
        retry_add(plan, "always");
    else if (wait->help == HELP_SET || wait->help == HELP_DATA || state.tag == BRANCH_STOPPED)
        retry_add(plan, "corrected");
    return PAWL_OK;
}

static enum pawl_error reported_find(struct repair_plan *plan)
{
    struct unknown_row listed = {{NULL, 0}};
    if (plan->wait->effect == EFFECT_UNKNOWN)
        TRY(listed_get(plan, &listed));

    const struct unknown_step *steps = listed.steps.elements;
    for (size_t i = 0; i < listed.steps.count; i++) {
        const enum step_effect effect = steps[i].late.effect;
        const bool is_proof = effect == EFFECT_DONE || effect == EFFECT_NONE;
        for (uint32_t k = 0; k < plan->key_count && is_proof; k++)
            if (bytes_equal(plan->keys[k], steps[i].key))
                plan->reported = (struct repair){.operation = "settle",
                                                 .when = "reported",
                                                 .effect = effect,
                                                 .key = steps[i].key,
                                                 .uses_late_report = true};
    }
    return PAWL_OK;
}

/* Finds the earlier of the run's deadline and that of the child which a retry would continue. */
static enum pawl_error overdue_find(const struct repair_plan *plan)
{
    const struct adviser *adviser = plan->adviser;
    if (plan->token == NULL || adviser->definition == NULL ||
        adviser->query->level < LEVEL_OVERDUE_RUNS)
        return PAWL_OK;

    uint64_t child_us;
    TRY(wf_child_overdue_us(&adviser->query->rows, adviser->run->id, &plan->token->awaited,
                            &child_us));
    const uint64_t own_us = wf_overdue_us(&adviser->run->row, adviser->definition);
    const bool is_child_first = child_us != 0 && (own_us == 0 || child_us < own_us);
    plan->wait->overdue_us = is_child_first ? child_us : own_us;
    return PAWL_OK;
}

static enum pawl_error plan_pack(const struct repair_plan *plan, enum continuing continuing,
                                 struct bytes *pairs_out)
{
    struct buffer *out = plan->adviser->query->scratch;
    const size_t begin = out->size;

    pack_text(out, "keys");
    pack_array(out, plan->key_count);
    for (uint32_t i = 0; i < plan->key_count; i++)
        pack_string(out, plan->keys[i]);
    repairs_pack(plan, "repairs", plan->repairs, plan->repair_count, continuing);
    return query_answer_take(plan->adviser->query, begin, pairs_out);
}

enum pawl_error repairs_find(const struct adviser *adviser, const struct token_row *token,
                             struct wait *wait)
{
    struct repair_plan plan = {.adviser = adviser, .token = token, .wait = wait};
    TRY(overdue_find(&plan));
    TRY(plan_make(&plan));
    TRY(reported_find(&plan));
    TRY(choices_find(&plan));
    if (plan.repair_count == 0)
        return PAWL_OK;

    /* A renewal needs judgement, so a program that follows these repairs is not offered one. */
    if (wait->overdue_us != 0)
        TRY(plan_pack(&plan, CONTINUING_OMITTED, &wait->overdue_repairs));
    return plan_pack(&plan, CONTINUING_PLAIN, &wait->repairs);
}

/* A retry continues all places, so each that may have had an effect is settled first. */
static const struct token_row *unsettled_place(const struct adviser *adviser,
                                               const struct token_row *failed)
{
    const struct list *list = &adviser->run->row.tokens;
    const struct token_row *places = list->elements, *found = failed;
    for (size_t i = 0; i < list->count && found->awaited.outcome < OUTCOME_UNKNOWN; i++)
        if (wf_step_has_outcome(&places[i].awaited) && places[i].awaited.outcome >= OUTCOME_UNKNOWN)
            found = &places[i];
    return found;
}

enum pawl_error repairs_for_failure(const struct adviser *adviser, const struct token_row *failed,
                                    struct wait *wait)
{
    if (wait->help == HELP_NONE || wait->help == HELP_START || wait->help == HELP_TAKEN)
        return PAWL_OK;
    return repairs_find(adviser, unsettled_place(adviser, failed), wait);
}
