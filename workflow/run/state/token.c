#include "workflow/run/state/token.h"

#include <assert.h>

#include "proto/base/array.h"
#include "workflow/rows/planted.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/timer_rows.h"
#include "workflow/run/eval/run.h"
#include "workflow/run/state/listening.h"

void wf_token_enter(struct token *token, uint32_t task, uint32_t value)
{
    wf_token_move(token, &(struct move){.kind = MOVE_ENTER, .task = task, .value = value});
}

void wf_token_leave(struct token *token, uint32_t value, struct flow flow)
{
    wf_token_move(token, &(struct move){.kind = MOVE_LEAVE, .value = value, .flow = flow});
}

void wf_token_resume(struct token *token, uint32_t value)
{
    wf_token_move(token, &(struct move){.kind = MOVE_RESUME, .value = value});
}

enum pawl_error wf_token_wait_until(struct decide *decide, struct run *run, struct token *token,
                                    enum timer_kind kind, uint64_t due_us)
{
    if (kind == TIMER_CONTINUE)
        wf_token_park(token, MOVE_ENTER);
    else
        wf_token_wait(token, kind == TIMER_WAIT ? BRANCH_SLEEPING : BRANCH_RETRYING);
    token->row.due_us = due_us;
    return wf_timer_set(decide, run, kind, due_us, &token->row.timer);
}

void wf_token_split(struct decide *decide, struct token *token, struct token **other_out)
{
    const size_t bytes = token->frame_count * sizeof *token->frames;
    struct token *other = ARENA_NEW(decide->arena, struct token);
    struct task_frame *frames = arena_room(decide->arena, bytes);
    memcpy(frames, token->frames, bytes);
    *other = (struct token){.row.request = token->row.request,

                            .frames = frames,
                            .frame_count = token->frame_count,
                            .frame_capacity = token->frame_count,
                            .next = token->next};
    wf_token_inherit_drain(other, token);
    token->next = other;
    *other_out = other;
}

enum pawl_error wf_frame_push(struct decide *decide, const struct run *run, struct token *token,
                              uint32_t task, uint32_t value)
{
    assert(token->frame_count < FRAMES_MAX);
    WF_PLANTED("task", run->definition->tasks[task]->name);
    ARENA_RESERVE(decide->arena, &token->frames, &token->frame_capacity, token->frame_count + 1);
    token->frames[token->frame_count++] = (struct task_frame){.task = task,
                                                              .raw_input = value,
                                                              .input = value,
                                                              .started_us = decide->begun_us,
                                                              .undo_mark = run->row.undo_last};
    return PAWL_OK;
}

enum pawl_error wf_frame_timers_clear(struct decide *decide, const struct run *run,
                                      struct task_frame *frame)
{
    TRY(wf_timer_clear(decide, run, &frame->timeout_us, &frame->timeout_timer));
    return wf_timer_clear(decide, run, &frame->attempt_us, &frame->attempt_timer);
}

enum pawl_error wf_frame_pop(struct decide *decide, const struct run *run, struct token *token)
{
    TRY(wf_frame_timers_clear(decide, run, wf_token_top(token)));
    TRY(wf_listening_end(decide, run, wf_token_top(token)));
    token->frame_count--;
    return PAWL_OK;
}

uint32_t *wf_token_context(struct run *run, const struct token *token,
                           const struct task_frame *frame)
{
    uint32_t *context = &run->row.context;
    for (uint32_t i = 0; i < token->frame_count && &token->frames[i] != frame; i++) {
        if (task_copies_context(wf_run_task(run, &token->frames[i])))
            context = &token->frames[i].context;
    }
    return context;
}

void wf_token_context_share(struct run *run, const struct token *token,
                            const struct task_frame *frame)
{
    uint32_t holder = 0; /* the workflow's frame copies nothing */
    bool is_shared = false;
    if (run->tokens->next == NULL)
        return;

    for (uint32_t i = 1; i < token->frame_count && &token->frames[i] != frame; i++) {
        const struct task *task = wf_run_task(run, &token->frames[i]);
        holder = task_copies_context(task) ? i : holder;
        is_shared = holder != i && (is_shared || task->shares_context);
    }
    if (holder == 0 || !is_shared)
        return;

    for (struct token *other = run->tokens; other != NULL; other = other->next)
        if (wf_frames_shared(token, other) > holder + 1)
            other->frames[holder].context = token->frames[holder].context;
}

uint32_t wf_frames_shared(const struct token *a, const struct token *b)
{
    uint32_t count = 0;
    while (count < a->frame_count && count < b->frame_count &&
           a->frames[count].task == b->frames[count].task) {
        if (a->frames[count].round != b->frames[count].round) /* two lanes of a loop */
            return count + 1;
        count++;
    }
    return count;
}

void wf_frame_adopt(const struct run *run, struct task_frame *frame,
                    const struct task_frame *shared)
{
    const struct task_frame own = *frame;
    *frame = *shared;
    frame->branch = own.branch; /* which is also `round_mark` */
    frame->context = own.context;
    if (wf_run_task(run, frame)->concurrency == 0)
        return;
    frame->round = own.round;
    frame->item_offset = own.item_offset;
    frame->loops = own.loops;
    frame->phase = own.phase;
    frame->error = own.error;
}

const struct task_frame *wf_frame_shared(const struct run *run, const struct token *token,
                                         uint32_t depth)
{
    /* Callers ask for each token, and a function has up to a thousand lanes of one token each. */
    if (depth > 1 && run_code(&run->row) != NULL)
        return NULL;

    for (const struct token *other = run->tokens; other != token; other = other->next)
        if (wf_frames_shared(other, token) > depth)
            return &other->frames[depth];
    return NULL;
}
