/* The transitions between the states of a branch (rows/derived/branch_state.h). Each function
 * asserts that the table in transition.c allows it. Timers, steps, incidents and history are the
 * caller's. */
#ifndef PAWL_WORKFLOW_RUN_STATE_TRANSITION_H
#define PAWL_WORKFLOW_RUN_STATE_TRANSITION_H

#include "workflow/rows/derived/branch_state.h"

struct move;
struct token;

/* Returns the state of a token during a decision. */
struct branch_state wf_token_state(const struct token *token);

/* Gives the token its next move. */
void wf_token_move(struct token *token, const struct move *move);
/* Makes the token wait, or keep its place, as `state` specifies. */
void wf_token_wait(struct token *token, enum token_state state);
/* Ends the token's wait. The caller then gives it a move, an error or another wait. */
void wf_token_release(struct token *token);
/* The same in any state, for a token that is interrupted. It also leaves its halt and its drain. */
void wf_token_reset(struct token *token);

/* Marks the token's step as the next attempt of one that has ended. */
void wf_token_shelve(struct token *token);
/* Delays that attempt. */
void wf_token_back_off(struct token *token);
/* Keeps an error or a move, either for an operator or until a drain has finished. The token stays
 * in its drain, if it has one, but no longer leads it. */
void wf_token_halt(struct token *token, struct halt halt);
/* Returns a token outside any drain to the place that it has kept, and discards its error. */
void wf_token_unhalt(struct token *token);

/* Adds the token to the drain of `scope`. Its uncaught error, if any, is raised again
 * afterwards. */
void wf_token_freeze(struct token *token, uint32_t scope, bool is_leader);
/* Turns the leader's HALT_COMPENSATE into HALT_MOVE, as its compensation starts. */
void wf_token_compensate_last(struct token *token);
/* Takes the token out of its drain. wf_drain_step continues the thawed tokens one at a time. */
void wf_token_thaw(struct token *token);

#endif
