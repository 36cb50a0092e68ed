/* Revoked steps that a worker may still be running. A limit protects what is outside pawl, so such
 * a step stays counted by its gates, and keeps the places of its run (slots/kept.h).
 *
 * 1. The assignment has a row under its session and fence, by which a new leader finds it.
 * 2. The node decides CMD_LEASE_LOST for it when the worker reports, stops listing it, or loses its
 *    lease.
 * 3. A hung handler does none of that, so a timer releases the step after REVOKED_US_MAX. A write
 *    that has kept a place is then listed, because it may land after the work that takes its place.
 * 4. None of this is history: a replay has no workers.
 */
#ifndef PAWL_WORKFLOW_RUN_THROTTLE_REVOKED_H
#define PAWL_WORKFLOW_RUN_THROTTLE_REVOKED_H

#include "workflow/rows/state.h"

struct decide;
struct run;

#define REVOKED_US_MAX ((uint64_t)600000000)

struct revoked_row {
    struct id128 run;
    uint64_t due_us; /* of its timer */
    uint32_t timer;
    struct bytes gate_type; /* by dispatch's name; empty: no gate counts it */
    struct bytes gate_key;
    struct bytes task, type, key; /* of a write, as in struct unknown_step; otherwise empty */
};

extern const struct schema schema_revoked_row;

/* Replaces wf_verdict_end for a step that was out. */
MUST_USE enum pawl_error wf_revoked_keep(struct decide *decide, struct run *run,
                                         struct step_row *step, bool is_write);

/* `assignment` was its key in TABLE_HANDOUT. Nothing happens unless it keeps places. */
MUST_USE enum pawl_error wf_revoked_release(struct decide *decide, struct bytes assignment);

/* Handles a TIMER_REVOKED that has fired. */
MUST_USE enum pawl_error wf_revoked_expire(struct decide *decide, struct bytes assignment);

/* Reverses one wf_places_keep. `run` may be none. */
MUST_USE enum pawl_error wf_places_release(struct decide *decide, struct id128 run);

#endif
