/* Events expire in ticks. One decision deletes many of a tick, if no run listens for them. */
#ifndef PAWL_WORKFLOW_RUN_EXPIRY_BATCHES_H
#define PAWL_WORKFLOW_RUN_EXPIRY_BATCHES_H

#include "workflow/run/decision/decide.h"

/* Decides a TIMER_EVENT_EXPIRY, which is for one event, a range of events or a list of IDs. */
MUST_USE enum pawl_error wf_event_expire(struct decide *decide, const struct timer_row *timer);

#endif
