/* Sets the timer that deletes a new event (event_expiry.c).
 *
 * 1. Consecutive small events that expire in the same tick share a range timer, once there
 *    have been several. Other events have a timer each.
 * 2. A range is open, up to the end of its namespace, until an event is published that does not
 *    belong to it. The events_row names the open range.
 */
#ifndef PAWL_WORKFLOW_RUN_EXPIRY_TIMERS_H
#define PAWL_WORKFLOW_RUN_EXPIRY_TIMERS_H

#include "workflow/rows/topic.h"
#include "workflow/run/decision/decide.h"

/* Updates `kept`, which the caller writes. */
MUST_USE enum pawl_error wf_expiry_timer_set(struct decide *decide, struct bytes id_key,
                                             const struct event_id_row *id, struct bytes event,
                                             struct events_row *kept);
/* Closes the rest of a range whose timer has fired, and sets a later timer for it. */
MUST_USE enum pawl_error
wf_expiry_range_postpone(struct decide *decide, const struct timer_row *range, uint8_t late_count);

#endif
