/* wait: for a time. */
#include <assert.h>

#include "workflow/definition/read/compile.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/eval/evaluate.h"

static enum pawl_error wait_read(struct compile *compile, struct bytes node, struct task *task)
{
    task->keeps_input = true;
    struct duration *wait = ARENA_NEW(compile->arena, struct duration);
    if (wait == NULL)
        return PAWL_E_NO_MEMORY;
    task->spec = wait;
    return compile_duration(compile, node, "'wait'", wait);
}

static enum pawl_error wait_run(struct decide *decide, struct run *run, struct token *token,
                                const struct task *task)
{
    struct place place;
    uint64_t wait_us;
    TRY(wf_place_of_input(decide, run, token, wf_token_top(token), &place));
    TRY(wf_duration(decide, run, &place, task->spec, &wait_us));
    TRY(wf_token_wait_until(decide, run, token, TIMER_WAIT, decide->context->now_us + wait_us));
    struct journal_event event = {
        .kind = EV_WAIT_STARTED, .task = task->pointer, .due_us = token->row.due_us};
    return wf_journal(decide, run, &event);
}

static void wait_check(const struct task *task, const struct token_row *token,
                       const struct task_frame *frame)
{
    (void)task;
    assert(token_row_top(token) == frame);
    assert(token->state == TOKEN_WAIT);
}

const struct task_kind task_wait = {
    .key = "wait",
    .read = wait_read,
    .run = wait_run,
    .check = wait_check,
};
