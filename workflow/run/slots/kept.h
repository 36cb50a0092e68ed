/* The *places* of a run are its slot and its workflow ID. Work that the run has given up keeps them
 * until it has stopped, even if the run finishes or is deleted meanwhile.
 *
 * 1. A run has a row while anything keeps its places: a revoked step (throttle/revoked.h), a child
 *    that has such a row, or the errand that is about to terminate a child. The row counts those.
 * 2. When the run closes, its slot passes from its header to that row. The lanes notice nothing.
 * 3. A workflow ID has a row while one of its runs has. A start with that ID waits for it.
 * 4. These rows are in TABLE_TURN, under keys that begin with a NUL, as no namespace does.
 */
#ifndef PAWL_WORKFLOW_RUN_SLOTS_KEPT_H
#define PAWL_WORKFLOW_RUN_SLOTS_KEPT_H

#include "workflow/rows/changes.h"

struct decide;
struct run;

/* The second byte of a key. */
enum kept_kind {
    KEPT_OF_RUN = 'r',
    KEPT_BY_STEP = 's', /* the rest is a key of TABLE_HANDOUT */
    KEPT_OF_ID = 'w',
};

struct kept_run {
    uint32_t count;      /* 0: it has no row */
    struct id128 parent; /* whose row counts this one; or none */
    struct bytes namespace_name, workflow_id;
    bool is_limited;        /* it has held a slot */
    struct bytes slot_type; /* of the slot that this row holds; empty: none */
    struct bytes slot_key;
    uint64_t slot_number;
};

struct kept_id {
    uint32_t count;      /* of runs; 0: it has no row */
    struct id128 run;    /* the newest of them */
    struct id128 waiter; /* the queued run that has the ID; or none */
};

/* Returns no data if there is no memory. */
struct bytes kept_key(struct arena *arena, enum kept_kind kind, struct bytes rest);

/* Returns whether given-up work keeps places in this decision. */
bool wf_places_are_kept(const struct decide *decide);

/* These give a zeroed row if there is none. */
MUST_USE enum pawl_error wf_kept_run_get(const struct changes *rows, struct id128 run,
                                         struct kept_run *kept_out);
MUST_USE enum pawl_error wf_kept_id_get(const struct changes *rows, struct bytes namespace_name,
                                        struct bytes workflow_id, struct kept_id *kept_out);

/* Keeps the places of the run and of the runs that have awaited it. */
MUST_USE enum pawl_error wf_places_keep(struct decide *decide, const struct run *run);

/* Reverses that for one run. If nothing keeps its places any more, `parent_out` is the run that the
 * caller must release next, and `waiter_out` a run that it must dequeue. Either may be none. */
MUST_USE enum pawl_error wf_kept_run_release(struct decide *decide, struct id128 run,
                                             struct id128 *parent_out, struct id128 *waiter_out);

/* Takes the slot from the header of a closing run, if its places are kept. */
MUST_USE enum pawl_error wf_kept_slot_take(struct decide *decide, struct run *run);
/* Gives such a slot back to the run, which is reopened. */
MUST_USE enum pawl_error wf_kept_slot_return(struct decide *decide, struct run *run);

/* Finds whether the run's workflow ID is kept, and makes the run its waiter if so. */
MUST_USE enum pawl_error wf_kept_id_await(struct decide *decide, const struct run *run,
                                          bool *is_kept_out);

#endif
