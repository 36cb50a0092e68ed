/* Recognises a failed write that a backward jump would send again.
 *
 * A jump gives a step a new idempotency key, so writes.h finds no earlier attempt under that key.
 * One row therefore remembers the last failed write of a task in one iteration of the loops around
 * it, whatever the count of jumps. A later step repeats that write if it has the same arguments.
 * A write that has completed has no row, so a polling loop continues. */
#ifndef PAWL_WORKFLOW_RUN_REPETITION_JUMPS_H
#define PAWL_WORKFLOW_RUN_REPETITION_JUMPS_H

#include "workflow/run/eval/run.h"

struct failed_write {
    enum work_outcome outcome; /* OUTCOME_UNRECORDED: there is none */
    struct bytes visit;
};

/* Remembers a step that has ended without completing, and may have taken effect. */
MUST_USE enum pawl_error wf_failed_write_put(struct decide *decide, const struct run *run,
                                             const struct step_row *step, struct bytes arguments);
/* Finds the write that a new step would repeat under another key. */
MUST_USE enum pawl_error wf_failed_write_find(struct decide *decide, const struct run *run,
                                              const struct step_row *step, struct bytes arguments,
                                              struct failed_write *write_out);
/* Deletes the row of the write with this idempotency key, if it has one. */
MUST_USE enum pawl_error wf_failed_write_delete(struct decide *decide, const struct run *run,
                                                struct bytes key);

#endif
