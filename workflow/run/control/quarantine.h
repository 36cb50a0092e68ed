/* Quarantine of a run that a defect in the engine keeps from advancing.
 *
 * 1. A quarantined run is paused, and its newest incident gives the cause. Nothing loads its
 *    definition or evaluates its data: wf_run_define stops every decision that would.
 * 2. Its steps are revoked and held. A step that was assigned to a worker counts as a lost lease.
 *    Its children continue.
 * 3. Timers that become due for it, including messages from other runs, are parked (parked.h).
 * 4. An operator lifts the quarantine with retry or resume, or terminates the run.
 */
#ifndef PAWL_WORKFLOW_RUN_CONTROL_QUARANTINE_H
#define PAWL_WORKFLOW_RUN_CONTROL_QUARANTINE_H

#include "workflow/run/eval/run.h"

/* The type of the history event that records a lift. */
#define QUARANTINE_LIFT_NAME "lift quarantine"

/* Quarantines the run of context->defect instead of deciding the command. Sets
 * decision->is_defect_obsolete and writes nothing if the run was quarantined, lifted or finished
 * after the defect. Returns PAWL_E_INTERNAL if the run cannot be quarantined. */
MUST_USE enum pawl_error wf_quarantine(struct decide *decide);
/* Quarantines an open run if its definition version is quarantined. The caller writes the run. */
MUST_USE enum pawl_error wf_quarantine_with_version(struct decide *decide, struct run *run);
/* Concludes a decision that stopped at the run decide->quarantined: parks a timer, and rejects any
 * other command with PAWL_E_INCIDENT_OPEN. */
MUST_USE enum pawl_error wf_quarantine_defer(struct decide *decide);
/* Applies decide->command, a control, to a quarantined run and writes the run. `event` is the
 * history event of the control. */
MUST_USE enum pawl_error wf_quarantine_control(struct decide *decide, struct run *run,
                                               struct journal_event *event);

#endif
