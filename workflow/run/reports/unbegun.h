/* Clears the doubt about an attempt that its worker never started.
 *
 * A process that was frozen finds assignments that it has lost meanwhile, and returns each under
 * its fence. Such a report is stale, but it proves that this attempt had no effect. Once that is
 * known of every attempt (run/recovery/lost_attempt.h), the step is settled with the effect
 * `none`.
 *
 * 1. Only the session that received the assignment can rule it out.
 * 2. The settlement is an operator's `settle`, with its own record in the history, so a fork
 *    replays it. It does not take back an error that the run has seen. If the run has stopped at
 *    the step, answer.h may retry it.
 * 3. A step that is no longer listed as unknown, such as a settled one, stays as it is.
 */
#ifndef PAWL_WORKFLOW_RUN_REPORTS_UNBEGUN_H
#define PAWL_WORKFLOW_RUN_REPORTS_UNBEGUN_H

#include "proto/base/error.h"

struct decide;

/* The reason of such a settlement; for checkers. */
#define UNBEGUN_REASON "the worker discarded the assignment before it started"

/* Decides a report with wf_report, and then settles its step if no attempt remains in doubt. */
MUST_USE enum pawl_error wf_report_and_settle(struct decide *decide);

#endif
