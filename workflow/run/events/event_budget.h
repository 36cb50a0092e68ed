/* The event budget: the bytes that the kept events of a namespace may use.
 *
 * 1. An event is charged when it is published and released when it is deleted.
 * 2. A client is rejected when the budget is full, and can retry.
 * 3. An `emit` task cannot wait, because the events that fill the budget may be kept for its own
 *    run. Nor should it fail whenever clients keep the budget full. It may therefore use a reserve
 *    of the same size as the budget.
 */
#ifndef PAWL_WORKFLOW_RUN_EVENT_BUDGET_H
#define PAWL_WORKFLOW_RUN_EVENT_BUDGET_H

#include "workflow/rows/quota.h"
#include "workflow/run/decision/decide.h"

enum publisher { PUBLISHER_CLIENT, PUBLISHER_TASK };

/* Adds an event of that size to `kept`, which the caller writes. If the event does not fit, returns
 * PAWL_E_QUOTA. */
MUST_USE enum pawl_error wf_event_budget_charge(struct decide *decide, struct bytes namespace_name,
                                                enum publisher publisher, size_t event_bytes,
                                                struct events_row *kept, struct pawl_diag *diag);
/* Removes a deleted event from the counters of its namespace. */
MUST_USE enum pawl_error wf_event_budget_release(struct decide *decide, struct bytes namespace_name,
                                                 const struct event_id_row *id);
/* Reads the quota settings of a namespace, which are zero if it has no quota. */
MUST_USE enum pawl_error wf_event_settings(struct decide *decide, struct bytes namespace_name,
                                           struct quota_rule *rule_out);

#endif
