/* The transitions between the states of a branch and of a step (rows/derived/branch_state.h and
 * step_state.h). Tables in transition.c say which are allowed. Timers, queues, incidents and
 * history are the caller's. */
#ifndef PAWL_WORKFLOW_RUN_STATE_TRANSITION_H
#define PAWL_WORKFLOW_RUN_STATE_TRANSITION_H

#include "workflow/rows/derived/branch_state.h"

struct move;
struct token;

/* Returns the state of a token during a decision. */
struct branch_state wf_token_state(const struct token *token);

/* Gives the token its next move. */
void wf_token_move(struct token *token, const struct move *move);
/* Makes the token wait at `place`, which is not BRANCH_PARKED. */
void wf_token_wait(struct token *token, enum branch_tag place);
/* Makes the token wait before a move, whose task and value are in its row. */
void wf_token_park(struct token *token, enum move_kind move);
/* Ends the token's wait. The caller then gives it a move, an error or another wait. */
void wf_token_release(struct token *token);
/* The same in any state, for a token that is interrupted. It also leaves its halt and its drain. */
void wf_token_reset(struct token *token);

/* Marks the token's step as the next attempt of one that has ended. */
void wf_token_shelve(struct token *token);
/* Delays that attempt. */
void wf_token_back_off(struct token *token);
/* Keeps an error for an operator. */
void wf_token_fail(struct token *token, const struct kept_error *error);
/* Marks that error as deliberate, so that it opens no further incident. */
void wf_token_give_up(struct token *token);
/* These keep an error, or the parked move, until a drain has finished. The token stays in its
 * drain, if it has one, but no longer leads it. */
void wf_token_defer_error(struct token *token, const struct kept_error *error);
void wf_token_defer_move(struct token *token, enum drain_sequel sequel);
/* Returns a token outside any drain to the place that it has kept, and discards its error. */
void wf_token_unhalt(struct token *token);

/* Adds the token to the drain of `scope`. Its uncaught error, if any, is raised again
 * afterwards. */
void wf_token_freeze(struct token *token, uint32_t scope, bool is_leader);
/* Adds a new token to the drain of the one from which it was split, if that has one. */
void wf_token_inherit_drain(struct token *token, const struct token *origin);
/* Ends the drain's wait for the token's compensation. */
void wf_token_expire(struct token *token);
/* Turns the leader's SEQUEL_COMPENSATE into SEQUEL_MOVE, as its compensation starts. */
void wf_token_compensate_last(struct token *token);
/* Takes the token out of its drain. wf_drain_step continues the thawed tokens one at a time. */
void wf_token_thaw(struct token *token);

/* ---- places: where the branches of a failed run, and halted tokens, will continue ---- */

/* Returns a copy of the token's row without its halt and its drain. A shelved step is then held. */
struct token_row wf_place_of(const struct token *token);
/* The reverse: puts a new token at the place. */
void wf_token_return(struct token *token, const struct token_row *place);
/* These correspond to wf_token_wait and wf_token_park. */
void wf_place_wait(struct token_row *row, enum branch_tag place);
void wf_place_park(struct token_row *row, enum move_kind move);
/* Discards the held step of a place, because its task will start again. */
void wf_place_drop_step(struct token_row *row);

/* ---- steps ---- */

/* Changes the state of a step. STEP_NONE also clears its other fields. */
void wf_step_become(struct step_row *step, enum step_state state);

#endif
