/* A run is *overdue* if the timeout of its workflow has expired while it had an incident or had
 * failed. A repair would restart that timeout, and so do work that its author wanted by a certain
 * time or not at all. A retry, a skip and a move therefore need the operator's renewal.
 *
 * 1. An incident clears the timeout in the frame (execute/deadlines.h), so the header keeps its due
 *    time until it restarts. A failed run keeps it in the frames of its places.
 * 2. A run that compensates in order to finish is never overdue.
 * 3. A retry of a parent continues its failed child, so the parent's command needs the renewal.
 * 4. A settlement states a fact, and needs the renewal only if it also continues the run.
 */
#ifndef PAWL_WORKFLOW_RUN_WARNINGS_OVERDUE_H
#define PAWL_WORKFLOW_RUN_WARNINGS_OVERDUE_H

#include "workflow/run/eval/run.h"

/* Returns the time from which the run is overdue, or 0. */
uint64_t wf_overdue_us(const struct run_row *row, const struct definition *definition);

/* The same for the child of a step, if a retry would reopen that child. */
MUST_USE enum pawl_error wf_child_overdue_us(const struct changes *rows, struct id128 parent,
                                             const struct step_row *step, uint64_t *us_out);

/* Returns PAWL_E_CONFLICT if decide->command lacks a renewal that it needs. The command has been
 * carried out on the run, and `overdue_us` is from before it. */
MUST_USE enum pawl_error wf_overdue_check(struct decide *decide, const struct run *run,
                                          uint64_t overdue_us);

/* The same for a command that is about to continue the child of this step. */
MUST_USE enum pawl_error wf_child_overdue_check(struct decide *decide, const struct run *run,
                                                const struct step_row *step);

#endif
