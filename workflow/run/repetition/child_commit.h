/* What the header of a child records for cancels/lost_commit.h, from cluster version 17 on. */
#ifndef PAWL_WORKFLOW_RUN_REPETITION_CHILD_COMMIT_H
#define PAWL_WORKFLOW_RUN_REPETITION_CHILD_COMMIT_H

#include "proto/messages/peer_messages.h"
#include "workflow/run/decision/decide.h"

/* Stored in `work`, above the flags of recovery/effects.c. */
enum {
    WORK_COMMITTED = 64, /* a committing step of the run or of a descendant has taken effect */
    WORK_GIVEN_UP = 128, /* its parent has cancelled it, and has not asked for its result again */
};

static inline void wf_work_commit(const struct decide *decide, struct run_row *row)
{
    if (row->work != 0 && decide->context->level >= LEVEL_AWAITED_STOPS)
        row->work |= WORK_COMMITTED;
}

/* Unlike `has_committed`, this ignores `pawl.commit`, with which a branch keeps work on purpose. */
static inline bool wf_work_is_committed(const struct run_row *child)
{
    return (child->work & WORK_COMMITTED) != 0 || child->commit_count > 0;
}

static inline bool wf_work_is_given_up(const struct run_row *child)
{
    return (child->work & WORK_GIVEN_UP) != 0;
}

static inline void wf_work_give_up(struct run_row *child, bool is_given_up)
{
    child->work &= (uint8_t)~WORK_GIVEN_UP;
    if (child->work != 0 && is_given_up)
        child->work |= WORK_GIVEN_UP;
}

#endif
