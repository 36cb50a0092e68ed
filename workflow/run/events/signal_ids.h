/* Recognises a redelivered signal with start in any run of its workflow ID.
 *
 * 1. The signal has a row in TABLE_EVENT_ID and a timer, for the namespace's `dedup` time.
 * 2. Both outlive the run, so they hold only a digest of the workflow ID, the source and the ID.
 * 3. An unconsumed signal carries its digest, so that dropping it needs none of the run's values.
 * 4. A plain signal to a function has such a row too, but only for the run's continuations. Its
 *    digest has the first run of that chain in place of the workflow ID.
 */
#ifndef PAWL_WORKFLOW_RUN_SIGNAL_IDS_H
#define PAWL_WORKFLOW_RUN_SIGNAL_IDS_H

#include "workflow/run/eval/run.h"

/* Finds the run that first received the signal. Returns PAWL_E_NOT_FOUND if the signal is new. */
MUST_USE enum pawl_error wf_signal_id_find(struct decide *decide, struct bytes namespace_name,
                                           struct bytes workflow_id, struct bytes event,
                                           struct id128 *run_out);
/* Remembers a signal that wf_signal_id_find has not found. */
MUST_USE enum pawl_error wf_signal_id_keep(struct decide *decide, const struct run *run,
                                           struct bytes event);
/* Marks the run's newest arrival, which is `event`, as a signal with start. */
void wf_signal_mark(struct run *run, struct bytes event, enum signal_mode mode,
                    struct starter_id sender);
/* Deletes the ID of the arrival at `index`, if it has one, so that it can be sent again. */
MUST_USE enum pawl_error wf_signal_id_delete(struct decide *decide, struct run_row *row,
                                             size_t index);
/* The same, and records `event-dropped`. The caller removes the arrival. */
MUST_USE enum pawl_error wf_signal_drop(struct decide *decide, struct run *run, size_t index);

/* Finds the run of a continuation's chain that first received a plain signal. Returns
 * PAWL_E_NOT_FOUND if the signal is new, or if the run is no continuation. */
MUST_USE enum pawl_error wf_chain_signal_find(struct decide *decide, const struct run *run,
                                              struct bytes event, struct id128 *run_out);
/* Remembers a new plain signal, if the run follows a function. */
MUST_USE enum pawl_error wf_chain_signal_keep(struct decide *decide, const struct run *run,
                                              struct bytes event);
/* Deletes the ID of such a signal, so that it can be sent again. */
MUST_USE enum pawl_error wf_chain_signal_delete(struct decide *decide, const struct run *run,
                                                struct bytes event);

/* Returns what names the row of a signal's ID, or none. The second function deletes that row. */
struct id128 wf_signal_digest(const struct run *run, struct bytes event, bool is_starting);
MUST_USE enum pawl_error wf_signal_digest_delete(struct decide *decide, struct bytes namespace_name,
                                                 struct id128 digest);

#endif
