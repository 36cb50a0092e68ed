#include "workflow/run/execute/limit.h"

#include "workflow/rows/code/pages.h"
#include "workflow/run/decision/timer_rows.h"
#include "workflow/run/eval/evaluate.h"
#include "workflow/run/slots/slots.h"
#include "workflow/run/throttle/queue.h"

enum pawl_error wf_limit_task(struct decide *decide, struct run *run, const struct token *token,
                              struct task_frame *frame)
{
    const struct task *task = wf_run_task(run, frame);
    struct place place;
    uint64_t limit_us;
    if (!task->timeout.is_given)
        return PAWL_OK;
    TRY(wf_place_of_input(decide, run, token, frame, &place));
    TRY(wf_duration(decide, run, &place, &task->timeout, &limit_us));
    frame->timeout_us = decide->context->now_us + limit_us;
    return wf_timer_set(decide, run, TIMER_TIMEOUT, frame->timeout_us, &frame->timeout_timer);
}

enum pawl_error wf_limit_attempt(struct decide *decide, struct run *run, const struct token *token,
                                 struct task_frame *frame)
{
    const struct catch_spec *spec = wf_run_task(run, frame)->catch_spec;
    struct place place;
    uint64_t limit_us;
    if (spec == NULL || spec->retry == NULL || !spec->retry->attempt_limit.is_given)
        return PAWL_OK;
    TRY(wf_place_of_input(decide, run, token, frame, &place));
    TRY(wf_duration(decide, run, &place, &spec->retry->attempt_limit, &limit_us));
    frame->attempt_us = decide->context->now_us + limit_us;
    return wf_timer_set(decide, run, TIMER_ATTEMPT, frame->attempt_us, &frame->attempt_timer);
}

enum pawl_error wf_limits_renew(struct decide *decide, struct run *run, const struct token *token,
                                struct task_frame *frame)
{
    const struct task *task = wf_run_task(run, frame);
    const bool is_migrated = run->row.past_versions.count > 0;
    const bool is_attempt = frame->attempt_us != 0 || (is_migrated && frame->phase == PHASE_BODY);
    const uint64_t before_us = frame->timeout_us != 0 ? frame->timeout_us - frame->started_us : 0;
    const bool is_told = task->timeout.text == NULL || (before_us == 0 && frame->input != 0);
    TRY(wf_frame_timers_clear(decide, run, frame));
    frame->timeout_us = frame->attempt_us = 0;
    frame->started_us = decide->begun_us;
    frame->held_ms = 0;
    if (frame->task == 0)
        run->row.stopped_deadline_us = 0;
    if (is_migrated && is_told && !task->is_part) {
        TRY(wf_limit_task(decide, run, token, frame));
    } else if (before_us != 0) {
        frame->timeout_us = decide->context->now_us + before_us;
        TRY(wf_timer_set(decide, run, TIMER_TIMEOUT, frame->timeout_us, &frame->timeout_timer));
    }
    return is_attempt ? wf_limit_attempt(decide, run, token, frame) : PAWL_OK;
}

/* ---- time that stands still ---- */

static bool is_queued(const struct step_row *step)
{
    return step_state_of(step) == STEP_READY && step->queued.size > 0;
}

static bool is_inside(const struct token *other, const struct token *token, uint32_t depth)
{
    return wf_frames_shared(token, other) > depth;
}

enum pawl_error wf_limit_stands(struct decide *decide, const struct run *run,
                                const struct token *token, uint32_t depth, bool *stands_out)
{
    *stands_out = depth > 0;
    for (const struct token *other = run->tokens; other != NULL && *stands_out;
         other = other->next) {
        enum queue_hold hold = QUEUE_FREE;
        if (!is_inside(other, token, depth))
            continue;
        if (branch_place(&other->row) == BRANCH_JOINED)
            continue;
        if (is_queued(&other->row.awaited))
            TRY(wf_queue_hold(decide, run, &other->row.awaited, &hold));
        *stands_out = hold != QUEUE_FREE;
    }
    return PAWL_OK;
}

/* For how long all in the task have waited in queues or been done. No time is counted twice: who
 * leaves a queue waits no more, or since later. */
static uint64_t stood_us(const struct decide *decide, const struct run *run,
                         const struct token *token, uint32_t depth, uint64_t since_us)
{
    const uint64_t now_us = decide->context->now_us;
    if (run->has_lost_tokens) /* what those did meanwhile is not known any more */
        return 0;
    if (depth == 1 && paged_count(&run->row, PAGED_ALL) > paged_count(&run->row, PAGED_OUTCOMES))
        return 0; /* the lanes that are paged out are in no queue */
    for (const struct token *other = run->tokens; other != NULL; other = other->next) {
        const struct token_row *row = &other->row;
        if (other == token || !is_inside(other, token, depth))
            continue;
        const uint64_t own_us = branch_place(row) == BRANCH_JOINED ? row->joined_us
                                : is_queued(&row->awaited)         ? row->awaited.ready_us
                                                                   : now_us;
        since_us = own_us > since_us ? own_us : since_us;
    }
    return now_us > since_us ? now_us - since_us : 0;
}

/* timer 0: it has fired in the meantime, and did nothing. */
static enum pawl_error limit_move(struct decide *decide, struct run *run, enum timer_kind kind,
                                  uint64_t by_us, uint64_t *due_us, uint32_t *timer)
{
    const uint64_t later_us = *due_us + by_us;
    if (*due_us == 0 || (by_us == 0 && *timer != 0))
        return PAWL_OK;
    TRY(wf_timer_clear(decide, run, due_us, timer));
    *due_us = later_us;
    return wf_timer_set(decide, run, kind, later_us, timer);
}

void wf_limit_share(const struct run *run, const struct token *token, uint32_t depth)
{
    const struct task_frame *frame = &token->frames[depth];
    for (const struct token *other = run->tokens; other != NULL; other = other->next) {
        if (other == token || !is_inside(other, token, depth))
            continue;
        struct task_frame *same = &other->frames[depth];
        same->held_ms = frame->held_ms;
        same->timeout_us = frame->timeout_us;
        same->timeout_timer = frame->timeout_timer;
        same->attempt_us = frame->attempt_us;
        same->attempt_timer = frame->attempt_timer;
    }
}

enum pawl_error wf_limit_extend(struct decide *decide, struct run *run, struct token *token,
                                uint64_t since_us)
{
    const uint64_t now_us = decide->context->now_us;
    if (token->row.undoing.is_on && since_us != 0 && since_us < now_us)
        token->row.undoing.began_us += now_us - since_us;
    for (uint32_t i = 1; i < token->frame_count && since_us != 0; i++) {
        struct task_frame *frame = &token->frames[i];
        const uint64_t by_us = stood_us(decide, run, token, i, since_us);
        TRY(limit_move(decide, run, TIMER_TIMEOUT, by_us, &frame->timeout_us,
                       &frame->timeout_timer));
        TRY(limit_move(decide, run, TIMER_ATTEMPT, by_us, &frame->attempt_us,
                       &frame->attempt_timer));
        const uint64_t held_ms = frame->held_ms + by_us / 1000;
        if (i + 1 < token->frame_count || !token->row.undoing.is_on)
            frame->held_ms = held_ms < UINT32_MAX ? (uint32_t)held_ms : UINT32_MAX;
        wf_limit_share(run, token, i);
    }
    return PAWL_OK;
}

static enum pawl_error frame_postpone(struct decide *decide, struct run *run,
                                      struct task_frame *frame, uint64_t by_us)
{
    const uint64_t now_us = decide->begun_us;
    frame->started_us = frame->started_us + by_us < now_us ? frame->started_us + by_us : now_us;
    TRY(limit_move(decide, run, TIMER_TIMEOUT, by_us, &frame->timeout_us, &frame->timeout_timer));
    return limit_move(decide, run, TIMER_ATTEMPT, by_us, &frame->attempt_us, &frame->attempt_timer);
}

enum pawl_error wf_limits_resume(struct decide *decide, struct run *run)
{
    uint64_t waited_us;
    TRY(wf_slot_wait_end(decide, run, &waited_us));

    for (struct token *token = run->tokens; token != NULL; token = token->next) {
        for (uint32_t i = 0; i < token->frame_count; i++) {
            const struct task_frame *shared = wf_frame_shared(run, token, i);
            if (shared != NULL)
                wf_frame_adopt(run, &token->frames[i], shared);
            else
                TRY(frame_postpone(decide, run, &token->frames[i], waited_us));
        }
        if (step_state_of(&token->row.awaited) == STEP_HELD)
            token->row.awaited.deadline_us = wf_limit_first_us(token);
    }
    return PAWL_OK;
}

enum pawl_error wf_limits_rearm(struct decide *decide, struct run *run, struct token *token)
{
    for (uint32_t i = 1; i < token->frame_count; i++) {
        struct task_frame *frame = &token->frames[i];
        TRY(limit_move(decide, run, TIMER_TIMEOUT, 0, &frame->timeout_us, &frame->timeout_timer));
        TRY(limit_move(decide, run, TIMER_ATTEMPT, 0, &frame->attempt_us, &frame->attempt_timer));
        wf_limit_share(run, token, i);
    }
    return PAWL_OK;
}

/* 0: never. */
static uint64_t earlier_us(uint64_t a_us, uint64_t b_us)
{
    return b_us != 0 && (a_us == 0 || b_us < a_us) ? b_us : a_us;
}

uint64_t wf_limit_first_us(const struct token *token)
{
    uint64_t first_us = 0;
    for (uint32_t i = 0; i < token->frame_count; i++) {
        const struct task_frame *frame = &token->frames[i];
        if ((frame->timeout_us | frame->attempt_us) != 0)
            first_us = earlier_us(earlier_us(first_us, frame->timeout_us), frame->attempt_us);
    }
    return first_us;
}
