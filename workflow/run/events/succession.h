/* Successors: a run that completes or fails with unconsumed signals with start passes them to a new
 * run of its definition version and input, in the same decision.
 *
 * A run that has consumed none of the signals with start, and received none after its start, has no
 * successor, or the runs would never end. If it fails, it keeps them for a retry, or for the next
 * run of its ID. A queued start prevents both, so then it has a successor after all.
 *
 * A function can also ask for a successor, with a new input. That continuation has the latest
 * version, and takes over all signals, the parent and the exposed state.
 */
#ifndef PAWL_WORKFLOW_RUN_SUCCESSION_H
#define PAWL_WORKFLOW_RUN_SUCCESSION_H

#include "workflow/rows/listings/listings.h"
#include "workflow/run/eval/run.h"

enum { FORWARDED_BYTES_MAX = 2 << 20 }; /* of the signals that a continuation passes on */

struct succession {
    struct succession *next;
    struct msg_start start;
    struct bytes *signals;          /* in their order */
    struct pending_event *arrivals; /* the same, as the earlier run had them */
    size_t count;
    struct backlog *backlog;         /* with those that follow them; may be NULL */
    struct id128 run;                /* its ID; none: it is drawn later */
    const struct run_row *continued; /* NULL: it is no continuation */
    struct id128 continued_id;
    struct id128 first; /* these two are as in struct code_row */
    struct bytes state;
    struct run_slot slot; /* of the earlier run, before it ended */
};

/* Returns the size of the signals that a continuation would pass on. */
size_t wf_forwarded_bytes(const struct run *run);
/* Moves the signals that the closing run passes on from its arrivals to decide->successions. */
MUST_USE enum pawl_error wf_successor_plan(struct decide *decide, struct run *run,
                                           enum run_status status);
/* The same for a continuation, before the run is closed. */
MUST_USE enum pawl_error wf_continuation_plan(struct decide *decide, struct run *run);

#endif
