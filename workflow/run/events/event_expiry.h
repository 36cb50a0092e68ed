/* How events go when their time is over. */
#ifndef PAWL_WORKFLOW_RUN_EVENT_EXPIRY_H
#define PAWL_WORKFLOW_RUN_EVENT_EXPIRY_H

#include "workflow/run/decision/decide.h"

/* TIMER_EVENT_EXPIRY: the event goes, or later its id; or the timer is set again. */
MUST_USE enum pawl_error wf_event_expire(struct decide *decide, const struct timer_row *timer);

#endif
