/* Where a run has failed is kept as where one is that a person has paused: what was to happen next
 * waits for him, and no timer runs. */
#include "workflow/run/state/failure.h"

#include "workflow/run/state/item.h"
#include "workflow/run/state/outcome.h"

/* The move that the token was about to make, or could not make. */
static void move_keep(struct token_row *place, const struct move *move)
{
    wf_place_park(place, move->kind);
    place->value = move->value;
    place->task = move->task;
    place->flow = (uint8_t)move->flow.kind;
    place->flow_task = move->flow.task;
    place->is_settled = move->is_settled;
}

/* Its step is done again: the same one, in another attempt if anybody has had it. */
static void step_keep(struct token_row *place, uint32_t number, const struct step_row *step)
{
    wf_place_wait(place, BRANCH_CALLING);
    place->step = number;
    place->awaited = *step;
    if (!step_is_held(step))
        wf_step_become(&place->awaited, STEP_HELD);
    place->awaited.has_row = true;
    place->awaited.attempt += step_was_out(step);
    place->awaited.losses = 0;
    place->awaited.is_finished_by_key = false;
    place->awaited.human = bytes_of(NULL, 0);
    place->awaited.ready_us = 0;
    place->awaited.queued = bytes_of(NULL, 0);
}

/* The failure of another branch is about to revoke the step. */
static void running_keep(const struct decide *decide, struct token_row *place)
{
    struct step_row step = place->awaited;
    if (!wf_attempt_is_unseen(decide, &step))
        wf_outcome_record(&step);
    step_keep(place, place->step, &step);
}

/* Turns what the token was doing into a place from which it can continue. */
static void activity_keep(const struct decide *decide, const struct token *token, bool has_failed,
                          struct token_row *place)
{
    if (token->move.kind != MOVE_NONE)
        move_keep(place, &token->move);
    else if (has_failed && token->over != NULL)
        step_keep(place, decide->fault.step, token->over);
    else if (branch_place(place) == BRANCH_CALLING)
        running_keep(decide, place);
    else if (token_row_lacks_arguments(place))
        wf_place_park(place, MOVE_RESUME);
    else if (branch_place(place) == BRANCH_STOPPED && place->task != 0)
        wf_place_park(place, MOVE_ENTER);
    else if (branch_place(place) == BRANCH_STOPPED)
        wf_place_wait(place, BRANCH_RETRYING);
}

static void place_keep(const struct decide *decide, const struct token *token, bool has_failed,
                       struct token_row *place)
{
    *place = wf_place_of(token);
    place->timer = place->incident = 0;
    if (step_state_of(&token->row.awaited) != STEP_SHELVED)
        activity_keep(decide, token, has_failed, place);
    /* The failure takes back an assignment of this decision, so no worker has seen the step. */
    if (place->awaited.write == WRITE_SENT && wf_attempt_is_unseen(decide, &place->awaited))
        place->awaited.write = WRITE_UNSENT;
    if (place->awaited.is_at_most_once && wf_attempt_is_unseen(decide, &place->awaited))
        place->awaited.fence = (struct msg_fence){.index = 0};
}

/* A task that could not begin has a frame all the same. */
static bool has_begun(const struct token *token)
{
    return token->move.kind != MOVE_ENTER || wf_token_top(token)->task != token->move.task;
}

static void frames_keep(struct decide *decide, const struct token *token, struct list *frames_out)
{
    const size_t count = token->frame_count - !has_begun(token);
    struct task_frame *frames = arena_room(decide->arena, count * sizeof *frames);
    for (size_t i = 0; i < count; i++) {
        frames[i] = token->frames[i];
        frames[i].timeout_timer = frames[i].attempt_timer = 0;
    }
    *frames_out = (struct list){frames, count};
}

enum pawl_error wf_failure_note(struct decide *decide, struct run *run, const struct token *token)
{
    size_t count = 0;
    for (const struct token *each = run->tokens; each != NULL; each = each->next)
        count++;
    struct token_row *places = arena_room(decide->arena, count * sizeof *places);
    run->failed = (struct list){places, count};
    for (const struct token *each = run->tokens; each != NULL; each = each->next, places++) {
        place_keep(decide, each, each == token, places);
        places->has_failed_item = each == token && wf_item_depth(run, token) != 0;
        frames_keep(decide, each, &places->frames);
    }
    return PAWL_OK;
}

void wf_step_shelve(struct token *token, uint32_t number)
{
    step_keep(&token->row, number, token->over);
    wf_token_shelve(token);
}

void wf_move_park(struct token *token)
{
    move_keep(&token->row, &token->move);
    wf_token_park(token, token->move.kind);
}

void wf_move_restore(struct token *token)
{
    struct token_row *row = &token->row;
    const struct move move = {.kind = branch_parked_move(row),
                              .task = row->task,
                              .value = row->value,
                              .flow = {.kind = (enum flow_kind)row->flow, .task = row->flow_task},
                              .is_settled = row->is_settled};
    wf_token_move(token, &move);
    row->task = row->value = row->flow_task = 0;
    row->flow = 0;
    row->is_settled = false;
}

enum pawl_error wf_failure_park(struct decide *decide, struct run *run, struct token *token)
{
    if (token->move.kind == MOVE_NONE) {
        if (wf_token_state(token).tag == BRANCH_MOVING) /* its step has just failed */
            wf_step_shelve(token, decide->fault.step);
        return PAWL_OK;
    }
    if (!has_begun(token))
        TRY(wf_frame_pop(decide, run, token));
    wf_move_park(token);
    return PAWL_OK;
}
