/* The engine's warnings about a run. They change no outcome.
 *
 * A loop would repeat a warning for every item, so the run's header keeps a short sum of each task
 * and text that it has warned of (`warned`). A warning has no history event of its own, because a
 * replay counts events. It becomes a line in the `warning` of an event of its task. */
#ifndef PAWL_WORKFLOW_RUN_WARNINGS_WARNING_H
#define PAWL_WORKFLOW_RUN_WARNINGS_WARNING_H

#include "workflow/definition/analysis/acceptance.h"
#include "workflow/run/eval/run.h"

/* Warns, unless the task accepts that or the run has warned of it before. `text` must not quote
 * the run's data. */
MUST_USE enum pawl_error wf_warn(struct decide *decide, struct run *run, const struct task *task,
                                 enum run_acceptance acceptance, struct bytes text);
/* The same for a doubt, whose acceptance the caller has checked. */
MUST_USE enum pawl_error wf_warn_of(struct decide *decide, struct run *run, const struct task *task,
                                    struct bytes text);
/* Makes the same decision for a warning that a connector gives. */
MUST_USE enum pawl_error wf_warning_claim(struct decide *decide, struct run *run,
                                          const struct task *task, enum run_acceptance acceptance,
                                          struct bytes text, bool *is_due_out);
/* Adds the warnings to the run's events, before those are written. */
MUST_USE enum pawl_error wf_warnings_record(struct decide *decide, struct run *run);

#endif
