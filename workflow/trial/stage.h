/* A cluster in memory: its rows, its clock, and one worker that takes every step at once. */
#ifndef PAWL_WORKFLOW_TRIAL_STAGE_H
#define PAWL_WORKFLOW_TRIAL_STAGE_H

#include "workflow/engine.h"
#include "workflow/rows/shelf.h"

/* The elements of an array that is still growing. */
struct news {
    struct buffer elements;
    uint32_t count;
};

struct stage {
    struct engine *engine;
    struct dispatch *dispatch;
    struct shelf rows;
    struct arena work;  /* of one decision */
    struct arena names; /* of `types` */
    struct stage_type {
        struct bytes name;
        bool has_waiting;
    } *types;
    size_t type_count, type_capacity;
    struct id128 session;
    uint64_t now_us, index;
    struct decision decision;          /* the last one; it lives in `work` */
    struct news steps, revoked, tasks; /* for the worker, until it clears them */
};

/* Call stage_done even if this fails. */
MUST_USE enum pawl_error stage_init(struct stage *stage, const struct zones *zones);
void stage_done(struct stage *stage);

/* Decides a command and adopts the decision. A rejection is in stage->decision. */
MUST_USE enum pawl_error stage_decide(struct stage *stage, struct command *command);
/* Frees the slot and the queue that a revoked step keeps, as a node does when its worker reports.
 * Does nothing for any other fence. */
MUST_USE enum pawl_error stage_let_go(struct stage *stage, struct msg_fence fence);
/* Dispatches the ready steps, and fires the timers that are due, until there are none. */
MUST_USE enum pawl_error stage_settle(struct stage *stage);
/* Moves the clock to the next timer that can move a run, but not past `until_us`, which may be
 * UINT64_MAX. Sets `is_idle_out` if there is no such timer. */
MUST_USE enum pawl_error stage_advance(struct stage *stage, uint64_t until_us, bool *is_idle_out);

#endif
