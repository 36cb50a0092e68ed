/* Starts a drain. A token that would end other branches first waits for their started
 * compensations, and for their running steps that have a compensation or commit. Meanwhile every
 * token of the scope is frozen. execute/drain.h finishes the drain. */
#ifndef PAWL_WORKFLOW_RUN_RECOVERY_FREEZE_H
#define PAWL_WORKFLOW_RUN_RECOVERY_FREEZE_H

#include "workflow/run/eval/run.h"

/* How long a run waits for a step without any timeout, or for a cancelled child. */
#define DRAIN_US ((uint64_t)600000000)

static inline bool wf_is_in_scope(const struct token *other, const struct token *token,
                                  uint32_t scope)
{
    return wf_frames_shared(token, other) >= scope;
}

/* Returns whether a drain waits for the token's step. */
bool wf_drain_awaits_step(const struct decide *decide, const struct run *run,
                          const struct token *token);
/* Returns whether the drain of a cancel waits for the attempt of the token's compensation. */
bool wf_cancel_awaits_compensation(const struct decide *decide, const struct run *run,
                                   const struct token *token);
/* Returns whether the token's scope has anything to wait for. `expired` is the scope of a timeout
 * that has just fired, or 0. */
bool wf_drain_is_needed(const struct decide *decide, const struct run *run,
                        const struct token *token, uint32_t scope, uint32_t expired);
/* A drain stops waiting for the compensations that such a timeout interrupts. */
void wf_drain_expire(const struct run *run, const struct token *token, uint32_t expired);
/* Freezes the scope for the token, which is halted. `sequel` tells the history what follows. */
MUST_USE enum pawl_error wf_drain_start(struct decide *decide, struct run *run, struct token *token,
                                        uint32_t scope, const char *sequel);
/* The token's move would end the other tokens of the scope. Parks the move if it has to wait. */
MUST_USE enum pawl_error wf_drain_before_move(struct decide *decide, struct run *run,
                                              struct token *token, uint32_t scope);
/* Returns whether a frozen token may make its move, because that can store a compensation. */
bool wf_frozen_may_move(const struct run *run, const struct token *token);
/* Returns the number of steps that the drains of the run wait for. */
uint32_t wf_draining_count(const struct run *run);

#endif
