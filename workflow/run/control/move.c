/* A run goes on at another task: one of a list that it is in. What it waits for is given up, and
 * what it has done stays done. Going back is a jump like that of a `then`: the tasks from there on
 * are another visit, and so is their work. */
#include "workflow/definition/read/node.h"
#include "workflow/run/control/control.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/execute/ending.h"
#include "workflow/run/execute/limit.h"
#include "workflow/run/state/fault.h"
#include "workflow/run/state/value.h"

static bool is_named(const struct task *task, struct bytes wanted)
{
    return bytes_equal(wanted, task->pointer) || bytes_equal(wanted, task->name);
}

/* The list that the task of that frame runs now; of branches the one that the token is in. */
static uint32_t list_of(const struct run *run, const struct token *token, uint32_t depth)
{
    const struct task_frame *frame = &token->frames[depth];
    const struct task *task = wf_run_task(run, frame);
    if (token->row.state == TOKEN_LISTEN && depth + 1 == token->frame_count)
        return 0; /* what it does with an event needs one */
    if (token->row.state == TOKEN_LEAVE && depth + 1 == token->frame_count &&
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
    return diag_fail(&decide->decision->diag, PAWL_E_CONFLICT,
                     "the step that the run is at has taken its input: say with what input the run "
                     "is to go on");
}

static enum pawl_error token_move(struct decide *decide, struct run *run, const struct goal *goal)
{
    struct token *token = goal->token;
    const uint32_t inside = goal->depth + 1;
    const uint32_t at = token->frame_count > inside ? token->frames[inside].task : token->row.task;
    uint32_t input;
    TRY(input_choose(decide, run, token, &input));
    TRY(wf_others_end(decide, run, token, inside));
    TRY(wf_token_interrupt(decide, run, token));
    while (token->frame_count > inside)
        TRY(wf_frame_pop(decide, run, token));
    struct task_frame *frame = wf_token_top(token);
    if (at == 0 || goal->task <= at) /* 0: it has come to the end of the list, or failed in it */
        frame->loops++;
    if (frame->phase == PHASE_RETRY) { /* this is its next attempt */
        TRY(wf_limit_attempt(decide, run, token, frame));
        frame->round = frame->forgiven = ++frame->retries;
        frame->phase = PHASE_BODY;
    }
    wf_token_enter(token, goal->task, input);
    return PAWL_OK;
}

enum pawl_error wf_move(struct decide *decide, struct run *run)
{
    struct goal goal = {.token = NULL};
    struct pawl_diag *diag = &decide->decision->diag;
    for (struct token *token = run->tokens; token != NULL; token = token->next) {
        if (token->row.undoing.is_on)
            return diag_fail(diag, PAWL_E_CONFLICT,
                             "what the run has done is being undone: let that end, or skip it");
        const struct goal found = goal_find(decide, run, token);
        if (goal.token == NULL)
            goal = found;
        else if (found.token != NULL && found.task != goal.task &&
                 run->reliving == NULL) /* earlier releases took the first */
            return diag_fail(
                diag, PAWL_E_CONFLICT,
                "several tasks have that name; say which is meant, as '%.*s' or '%.*s'",
                TEXT_OF(run->definition->tasks[goal.task]->pointer),
                TEXT_OF(run->definition->tasks[found.task]->pointer));
    }
    if (goal.token == NULL)
        return diag_fail(diag, PAWL_E_CONFLICT,
                         "no list that the run is in has a task of that name: it can go on beside "
                         "the task that it is at, or beside one around it");
    const enum pawl_error error = token_move(decide, run, &goal);
    if (error != PAWL_E_EXPRESSION)
        return error;
    return wf_refuse_fault(decide, "how to undo the step at hand cannot be noted");
}
