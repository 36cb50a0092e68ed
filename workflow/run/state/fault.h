/* What has gone wrong in a task, as data: decide->fault. */
#ifndef PAWL_WORKFLOW_RUN_FAULT_H
#define PAWL_WORKFLOW_RUN_FAULT_H

#include "workflow/run/decision/decide.h"

/* Note a fault of the running task: returns PAWL_E_EXPRESSION. */
enum pawl_error wf_fault(struct decide *decide, enum problem_kind kind, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* decide->fault as a value, for who looks at it; pointer: of the task where it happened. */
MUST_USE enum pawl_error wf_fault_pack(struct decide *decide, struct bytes pointer);
/* What has come before decide->fault stays readable in its detail. */
MUST_USE enum pawl_error wf_fault_recall(struct decide *decide, const struct problem *earlier);
/* decide->fault takes the place of one that was being dealt with: its detail names that one from
 * now on, and no more is retried than would have been. */
MUST_USE enum pawl_error wf_fault_replace(struct decide *decide, const struct fault *earlier);

/* What a person asks for comes to decide->fault: PAWL_E_CONFLICT, which says what and why. */
enum pawl_error wf_refuse_fault(struct decide *decide, const char *what);
/* Writes the text of the incident that decide->fault raises at the task with this name. */
MUST_USE enum pawl_error wf_fault_describe(struct decide *decide, struct bytes task,
                                           struct bytes reason, struct bytes *detail_out);

#endif
