/* A token: one place where a run is. It has a frame for each task that has begun there and not
 * ended, outermost first; the first is the workflow itself.
 *
 * Tokens of a run that are inside the same tasks each have the frames of these. They share them as
 * far as their tasks are the same from the outermost on; a task ends with everybody inside it. The
 * lanes of a concurrent loop share the loop's frame, but none inside it. */
#ifndef PAWL_WORKFLOW_RUN_TOKEN_H
#define PAWL_WORKFLOW_RUN_TOKEN_H

#include "workflow/definition/clauses/task.h"
#include "workflow/run/decision/decide.h"
#include "workflow/run/state/transition.h"

enum { FRAMES_MAX = TASK_DEPTH_MAX + 2 };

struct abandoned;
struct run;

struct move {
    enum move_kind kind;
    uint32_t task;
    uint32_t value;
    struct flow flow;
    bool is_settled; /* how to undo it is noted already, or need not be */
};

struct token {
    struct token_row row;      /* its frames stand here only at the end */
    struct task_frame *frames; /* frame_count of frame_capacity */
    size_t frame_capacity;
    uint32_t frame_count;
    struct move move;
    const struct step_row *over; /* the step it waited for, ended without a result; NULL: none */
    uint32_t ended_task;         /* of the last step that ended in this decision; 0: none did */
    struct bytes ended_visit;    /* under which that step was dispatched */
    bool may_have_run;           /* its step, which may run at most once: its run had failed */
    bool is_thawed;              /* its drain has just finished, and it has not continued yet */
    bool is_repeating;           /* its next move is the one that had failed with an incident */
    uint64_t resolved_doubt;     /* the ID of one that was retried, until its next move; 0: none */
    const struct abandoned *abandoned; /* branches that it is ending (recovery/abandoned.h) */
    struct token *next;                /* of the run */
};

static inline struct task_frame *wf_token_top(const struct token *token)
{
    return &token->frames[token->frame_count - 1];
}

/* The token listens, and completes its task at `due_us`. `top` is its innermost frame. */
static inline bool token_row_is_gathering(const struct token_row *token,
                                          const struct task_frame *top)
{
    return branch_place(token) == BRANCH_LISTENING && top->gather_end_us != 0;
}

static inline bool wf_token_is_gathering(const struct token *token)
{
    return token->frame_count > 0 && token_row_is_gathering(&token->row, wf_token_top(token));
}

/* Makes a token of a stored row. The caller sets `next`. */
static inline enum pawl_error wf_token_open(const struct token_row *row, struct token *token)
{
    if (row->frames.count > FRAMES_MAX)
        return PAWL_E_CORRUPT;
    token->row = *row; /* member by member: a literal would zero all of the row first */
    token->frames = row->frames.elements;
    token->frame_capacity = row->frames.count;
    token->frame_count = (uint32_t)row->frames.count;
    token->move = (struct move){.kind = MOVE_NONE};
    token->over = NULL;
    token->abandoned = NULL;
    token->ended_task = 0;
    token->resolved_doubt = 0;
    token->may_have_run = token->is_thawed = token->is_repeating = false;
    return PAWL_OK;
}

/* The token's next move. */
void wf_token_enter(struct token *token, uint32_t task, uint32_t value);
void wf_token_leave(struct token *token, uint32_t value, struct flow flow);
/* The output of its step has come, or its input after a time. */
void wf_token_resume(struct token *token, uint32_t value);
/* It waits for a timer of its own: TIMER_WAIT, TIMER_RETRY or TIMER_CONTINUE. */
MUST_USE enum pawl_error wf_token_wait_until(struct decide *decide, struct run *run,
                                             struct token *token, enum timer_kind kind,
                                             uint64_t due_us);
/* Another token where this one is, behind it in the run. */
void wf_token_split(struct decide *decide, struct token *token, struct token **other_out);
/* A task begins with a value. */
MUST_USE enum pawl_error wf_frame_push(struct decide *decide, const struct run *run,
                                       struct token *token, uint32_t task, uint32_t value);
/* The limits of the task, and of its attempt, no longer count. */
MUST_USE enum pawl_error wf_frame_timers_clear(struct decide *decide, const struct run *run,
                                               struct task_frame *frame);
/* The innermost task ends, and its timers with it. */
MUST_USE enum pawl_error wf_frame_pop(struct decide *decide, const struct run *run,
                                      struct token *token);
/* The number of what is $context at a frame of the token (NULL: inside of all): the run's, or that
 * of the branch. */
uint32_t *wf_token_context(struct run *run, const struct token *token,
                           const struct task_frame *frame);
/* Call it after changing that number. Each token has its own copy of the frame of an item or a
 * branch, and the branches of a shared fork inside it must all see the new $context. */
void wf_token_context_share(struct run *run, const struct token *token,
                            const struct task_frame *frame);
/* Tokens share the limits of the tasks that they are both in: the frame of a token before this one
 * that shares it; NULL: none does. */
const struct task_frame *wf_frame_shared(const struct run *run, const struct token *token,
                                         uint32_t depth);
/* Copies a shared frame, except for what each branch or lane has of its own. */
void wf_frame_adopt(const struct run *run, struct task_frame *frame,
                    const struct task_frame *shared);
/* How many frames two tokens of a run share. */
uint32_t wf_frames_shared(const struct token *a, const struct token *b);

#endif
