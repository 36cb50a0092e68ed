/* Delivers signals. A signal with start also starts its workflow if no run of the ID is open. */
#ifndef PAWL_WORKFLOW_RUN_SIGNALS_H
#define PAWL_WORKFLOW_RUN_SIGNALS_H

#include "workflow/run/eval/run.h"

/* Finds whether the run, or one that it continues, has received the plain signal. In the second
 * case, `run` keeps only the IDs of that recipient, where the sender finds its reply. */
MUST_USE enum pawl_error wf_signal_is_known(struct decide *decide, struct run *run,
                                            struct bytes event, bool *is_known_out);
/* Checks the permission to start in the namespace. */
MUST_USE enum pawl_error wf_signal_start_permit(struct decide *decide, struct bytes namespace_name);
/* Gives the event to the open run of the command's workflow ID, or to a new one, which has
 * `is_new`. The caller finishes the run, unless the event is a duplicate (`is_known_out`); then
 * only its IDs are set. A new run sets `replaced_out` to the failed run of the ID, or none. */
MUST_USE enum pawl_error wf_signal_start(struct decide *decide, struct bytes namespace_name,
                                         struct bytes event, const struct journal_event *sent,
                                         struct run *run_out, struct id128 *replaced_out,
                                         bool *is_known_out);
/* Starts decide->successions. Call it when the finished runs have been written. */
MUST_USE enum pawl_error wf_successors_start(struct decide *decide);

#endif
