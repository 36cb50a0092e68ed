/* Shedding: steps with `failFast` leave their queue while its breaker is open, and fail.
 *
 * 1. They are listed while they wait (TABLE_FAIL_FAST), so those that wait on are never looked at.
 * 2. The decision that opens a breaker, lets a probe out, or puts such a step behind either, sets a
 * timer that is due at once. It fails one step, and is set again for the next.
 * 3. To its run that comes from outside, like a time that is up: its history has it, and a fork
 * goes the same way whatever the breaker says by then.
 */
#ifndef PAWL_WORKFLOW_RUN_SHED_H
#define PAWL_WORKFLOW_RUN_SHED_H

#include "workflow/run/eval/run.h"

/* TIMER_SHED has fired. */
MUST_USE enum pawl_error wf_shed(struct decide *decide, const struct timer_row *timer);

#endif
