/* A run goes on at another task: one of a list that it is in. What it waits for is given up, and
 * what it has done stays done. Going back is a jump like that of a `then`: the tasks from there on
 * are another visit, and so is their work. */
#include "proto/reasons/reasons.h"
#include "workflow/definition/read/node.h"
#include "workflow/run/control/control.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/execute/child.h"
#include "workflow/run/execute/ending.h"
#include "workflow/run/execute/limit.h"
#include "workflow/run/recovery/effects.h"
#include "workflow/run/repair/items.h"
#include "workflow/run/state/correction.h"
#include "workflow/run/state/fault.h"
#include "workflow/run/state/value.h"
#include "workflow/run/state/visit.h"

static bool is_named(const struct task *task, struct bytes wanted)
{
    return bytes_equal(wanted, task->pointer) || bytes_equal(wanted, task->name);
}

/* Returns whether a `listen` has taken an event, and has failed to store it. */
static bool has_unstored_event(const struct run *run, const struct task_frame *frame)
{
    return frame->phase == PHASE_USED ||
           (frame->phase == PHASE_EVENT && wf_run_task(run, frame)->kind->take != NULL);
}

/* The list that the task of that frame runs now; of branches the one that the token is in. */
static uint32_t list_of(const struct run *run, const struct token *token, uint32_t depth)
{
    const struct task_frame *frame = &token->frames[depth];
    const struct task *task = wf_run_task(run, frame);
    if (branch_place(&token->row) == BRANCH_LISTENING && depth + 1 == token->frame_count)
        return 0; /* what it does with an event needs one */
    if (has_unstored_event(run, frame) && run->reliving == NULL)
        return 0; /* the round would have no item; earlier releases accepted the move */
    if (token_row_lacks_arguments(&token->row) && depth + 1 == token->frame_count)
        return 0; /* a function that has completed */
    if (branch_parked_move(&token->row) == MOVE_LEAVE && depth + 1 == token->frame_count &&
        task->kind->variable != NULL && task->kind->catch == NULL)
        return 0; /* its rounds are over, and another one would have no item */
    if (task->kind->has_branches)
        return depth + 1 < token->frame_count ? frame[1].task : token->row.task;
    return frame->phase == PHASE_CATCH ? task->catch_spec->first : task->first;
}

/* Where a token can go on, in the innermost list that has such a task. */
struct goal {
    struct token *token;
    uint32_t depth; /* of the frame whose list it is */
    uint32_t task;  /* 0: nowhere */
};

static struct goal goal_find(const struct decide *decide, const struct run *run,
                             struct token *token)
{
    for (uint32_t depth = token->frame_count; depth-- > 0;)
        for (uint32_t task = list_of(run, token, depth); task != 0;
             task = run->definition->tasks[task]->next)
            if (is_named(run->definition->tasks[task], decide->command->control.task))
                return (struct goal){token, depth, task};
    return (struct goal){.token = NULL};
}

/* What the task begins with: what is given, or what the run has at hand. */
static enum pawl_error input_choose(struct decide *decide, struct run *run,
                                    const struct token *token, uint32_t *number_out)
{
    const struct bytes given = decide->command->control.input;
    if (given.size > 0)
        return wf_value_add(decide, run, given, number_out);
    *number_out = token->row.value != 0 ? token->row.value : wf_token_top(token)->input;
    if (*number_out != 0)
        return PAWL_OK;
    return wf_reject(decide, PAWL_E_CONFLICT,
                     REASON_WITH(decide->arena, INPUT_REQUIRED, named_flag("needsInput", true)),
                     "the current step has consumed its input; specify the input to continue with");
}

/* Returns the depth of the outermost `try` around the goal that can run again, or 0. */
static uint32_t retrying_depth(const struct run *run, const struct goal *goal)
{
    for (uint32_t depth = 1; depth <= goal->depth; depth++) {
        const struct task_frame *frame = &goal->token->frames[depth];
        if (frame->phase == PHASE_RETRY || task_may_repeat(wf_run_task(run, frame)))
            return depth;
    }
    return 0;
}

/* New keys inside a `try` hold for all iterations of a loop, so a retry would repeat the finished
 * ones under other keys. */
static enum pawl_error iterations_check(struct decide *decide, const struct run *run,
                                        const struct goal *goal)
{
    const uint32_t first = retrying_depth(run, goal);
    for (uint32_t depth = first; first != 0 && depth <= goal->depth; depth++) {
        const struct task_frame *frame = &goal->token->frames[depth];
        if (frame->loops == 0 && (frame->round == 0 || wf_run_task(run, frame)->catch_spec != NULL))
            continue;

        const struct bytes name = wf_run_task(run, &goal->token->frames[first])->name;
        return wf_reject(
            decide, PAWL_E_CONFLICT,
            REASON_WITH(decide->arena, MOVE_REPEATS_ITERATIONS, named_text("try", name)),
            "cannot move back inside a loop in '%.*s': a retry of that task would "
            "repeat finished iterations under new idempotency keys; nothing was "
            "changed; use set and retry, skip, or move forward",
            TEXT_OF(name));
    }
    return PAWL_OK;
}

/* A child that is cancelled must not compensate what its successor does at the same time. */
static enum pawl_error children_check(struct decide *decide, const struct run *run,
                                      const struct goal *goal)
{
    for (const struct token *token = run->tokens; token != NULL; token = token->next)
        if (token == goal->token || wf_frames_shared(goal->token, token) > goal->depth + 1)
            TRY(wf_child_restart_check(decide, run, &token->row.awaited));
    return PAWL_OK;
}

/* Gives the goal and the tasks after it new idempotency keys. The count of jumps in the frame is no
 * place for that where a retry resets it, or where other branches share it. */
static enum pawl_error keys_renew(struct decide *decide, struct run *run, const struct goal *goal)
{
    struct task_frame *frame = &goal->token->frames[goal->depth];
    if (WF_MUTANT(MOVE_KEEPS_KEYS))
        return PAWL_OK;
    if (wf_run_task(run, frame)->kind->has_branches)
        return wf_visit_renew(decide, run, goal->task, bytes_of(NULL, 0));
    if (retrying_depth(run, goal) == 0) {
        frame->loops++;
        return PAWL_OK;
    }
    for (uint32_t task = goal->task; task != 0; task = run->definition->tasks[task]->next)
        TRY(wf_visit_renew(decide, run, task, bytes_of(NULL, 0)));
    return PAWL_OK;
}

static enum pawl_error token_move(struct decide *decide, struct run *run, const struct goal *goal)
{
    struct token *token = goal->token;
    const uint32_t inside = goal->depth + 1;
    const uint32_t at = token->frame_count > inside ? token->frames[inside].task : token->row.task;
    /* 0: it has come to the end of the list, or failed in it */
    const bool is_backward = at == 0 || goal->task <= at;
    const struct bytes given = decide->command->control.input;
    uint32_t input;
    if (is_backward && run->reliving == NULL) {
        TRY(iterations_check(decide, run, goal));
        TRY(children_check(decide, run, goal));
    }
    TRY(input_choose(decide, run, token, &input));
    if (given.size > 0 && token->frame_count == inside) /* it is in a `try` that has paused */
        TRY(wf_effect_supplied(decide, run, token));
    const bool was_halted =
        wf_token_state(token).tag == BRANCH_FAILED && token->frame_count == inside;
    TRY(wf_others_end(decide, run, token, inside));
    TRY(wf_token_interrupt(decide, run, token));
    while (token->frame_count > inside)
        TRY(wf_frame_pop(decide, run, token));
    struct task_frame *frame = wf_token_top(token);
    if (was_halted && frame->timeout_us != 0 && frame->timeout_timer == 0) {
        TRY(wf_limits_renew(decide, run, token, frame));
        wf_limit_share(run, token, goal->depth);
    }
    if (is_backward)
        TRY(keys_renew(decide, run, goal));
    if (frame->phase == PHASE_EVENT && !has_unstored_event(run, frame))
        frame->phase = PHASE_BODY; /* else a subscription takes the round's output for a message */
    if (frame->phase == PHASE_RETRY) { /* this is its next attempt */
        TRY(wf_limit_attempt(decide, run, token, frame));
        frame->forgiven = ++frame->retries;
        frame->loops = frame->round = 0;
        frame->phase = PHASE_BODY;
    }
    if (given.size > 0) { /* it holds in later attempts too, and overrides an earlier `set` */
        const struct task_at target = {token->frames, token->frame_count, goal->task};
        TRY(wf_correction_replace(decide, run, target, given));
    }
    wf_token_enter(token, goal->task, input);
    return PAWL_OK;
}

static enum pawl_error ambiguity_reject(struct decide *decide, struct bytes task,
                                        struct bytes other)
{
    return wf_reject(decide, PAWL_E_CONFLICT,
                     REASON_WITH(decide->arena, MOVE_TARGET_AMBIGUOUS, named_text("task", task),
                                 named_text("other", other)),
                     "several tasks have that name; give a path such as '%.*s' or '%.*s'",
                     TEXT_OF(task), TEXT_OF(other));
}

enum pawl_error wf_move(struct decide *decide, struct run *run)
{
    struct goal goal = {.token = NULL};
    for (struct token *token = run->tokens; token != NULL; token = token->next) {
        if (token->row.undoing.is_on)
            return wf_reject(
                decide, PAWL_E_CONFLICT, REASON(RUN_COMPENSATING),
                "the run is compensating; wait until it has finished, or skip the compensation");
        const struct goal found = goal_find(decide, run, token);
        if (goal.token == NULL)
            goal = found;
        else if (found.token != NULL && found.task != goal.task &&
                 run->reliving == NULL) /* earlier releases took the first */
            return ambiguity_reject(decide, run->definition->tasks[goal.task]->pointer,
                                    run->definition->tasks[found.task]->pointer);
    }
    if (goal.token == NULL)
        return wf_reject(decide, PAWL_E_CONFLICT, REASON(MOVE_TARGET_NOT_FOUND),
                         "no task of that name is in the current task list or an enclosing one");
    TRY(wf_items_move_check(decide, run, goal.token, goal.depth));
    const enum pawl_error error = token_move(decide, run, &goal);
    if (error != PAWL_E_EXPRESSION)
        return error;
    return wf_refuse_fault(decide, "cannot record the compensation of the current step");
}
