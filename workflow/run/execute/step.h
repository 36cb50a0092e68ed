/* Steps: the calls that workers run. A token waits for one at a time, token->row.step. */
#ifndef PAWL_WORKFLOW_RUN_STEP_H
#define PAWL_WORKFLOW_RUN_STEP_H

#include "workflow/run/eval/run.h"

/* Each decision writes the arguments of all lanes again, unless they are in rows of their own.
 * Public for tests. */
enum { LANE_ARGUMENTS_BYTES_MAX = 48 };

/* The token whose step it is; NULL: none's any more. */
struct token *wf_step_token(const struct run *run, uint32_t number);
/* A step that is awaited, or one that has ended. */
MUST_USE enum pawl_error wf_step_get(struct decide *decide, const struct run *run, uint32_t number,
                                     struct step_row *step_out);
/* What has become of the token's step: it goes on being awaited, or has ended. */
MUST_USE enum pawl_error wf_step_put(struct decide *decide, struct run *run, struct token *token,
                                     const struct step_row *step);
/* Small arguments stand with the step; large ones are a value of the run, which it names until it
 * ends. */
MUST_USE enum pawl_error wf_step_give(struct decide *decide, struct run *run,
                                      struct bytes arguments, struct step_row *step);
/* The innermost task is a step that begins now, or is tried again by a try around it; type and what
 * is special to it are given. The token waits for it. */
MUST_USE enum pawl_error wf_step_schedule(struct decide *decide, struct run *run,
                                          struct token *token, struct bytes arguments,
                                          struct step_row *step);
/* A new attempt of the token's step, or the first: to a session with credit, else it waits; in a
 * run that is paused it waits for that. Puts it. */
MUST_USE enum pawl_error wf_step_offer(struct decide *decide, struct run *run, struct token *token,
                                       struct step_row *step);
/* The same for one that waited, and whose row in TABLE_READY is gone. */
MUST_USE enum pawl_error wf_step_hand_out(struct decide *decide, struct run *run,
                                          struct token *token, struct step_row *step,
                                          struct id128 session);
struct queues;
struct queued;
/* Prepares the assignment of a step that has passed the limits of its type: resumes its timeouts
 * and records what the limiter must know when the step ends. */
MUST_USE enum pawl_error wf_step_admit(struct decide *decide, struct run *run, struct token *token,
                                       const struct queues *queues, struct queued *queued,
                                       struct step_row *step);
/* The token's step is ready, and goes to the queue of the key that it has by the limits of now. */
MUST_USE enum pawl_error wf_step_requeue(struct decide *decide, struct run *run,
                                         struct token *token, struct queues *queues);
/* Move a ready step out of its queue, and into it again (dispatch.h, 8). */
MUST_USE enum pawl_error wf_step_set_aside(struct decide *decide, struct run *run,
                                           struct token *token);
MUST_USE enum pawl_error wf_step_bring_back(struct decide *decide, struct run *run,
                                            struct token *token);
/* What says that the step waits goes. key: of its row in TABLE_READY, in the arena. */
MUST_USE enum pawl_error wf_ready_delete(struct decide *decide, const struct step_row *step,
                                         struct bytes key);
/* The token's step no longer waits and is no longer out. It is not put. */
MUST_USE enum pawl_error wf_step_withdraw(struct decide *decide, struct run *run,
                                          struct token *token, struct step_row *step);
/* A step that has ended is tried anew: if it had failed, that this report was accepted has a row of
 * its own from now on. */
MUST_USE enum pawl_error wf_attempt_keep(struct decide *decide, const struct run *run,
                                         uint32_t number, const struct step_row *step);
/* Prepares the next attempt of a step that is shelved, or at which the run had failed. One that may
 * run at most once is another step from now on, as when its definition has it done again. */
MUST_USE enum pawl_error wf_step_reopen(struct decide *decide, struct run *run,
                                        struct token *token);
/* Offers the token's step, which is held or shelved. */
MUST_USE enum pawl_error wf_step_repeat(struct decide *decide, struct run *run,
                                        struct token *token);
/* Everything about the hand-out of a step whose arguments are with it, in the arena. */
MUST_USE enum pawl_error wf_handout_fill(struct arena *arena, const struct run_row *row,
                                         struct id128 run, uint32_t number,
                                         const struct step_row *step,
                                         struct msg_handout *handout_out);
/* Adds the step's arguments to its step-scheduled event. Large ones are stored once. */
MUST_USE enum pawl_error wf_step_record(struct decide *decide, struct run *run,
                                        const struct step_row *step, struct journal_event *event);
/* Takes the step of the token out of its queue, if it waits for a worker. */
MUST_USE enum pawl_error wf_step_hold(struct decide *decide, struct run *run, struct token *token);

#endif
