/* The text by which an incident or `why` names an error. */
#ifndef PAWL_WORKFLOW_RUN_RECOVERY_FAULT_SUMMARY_H
#define PAWL_WORKFLOW_RUN_RECOVERY_FAULT_SUMMARY_H

#include "proto/base/arena.h"
#include "workflow/run/decision/decide.h"

/* Like problem_reason, but a runtime error with a title of its own starts with that title. An SDK
 * reports the class of an exception there, without which a detail such as 'customer' says little.
 */
MUST_USE enum pawl_error wf_problem_summary(struct arena *arena, const struct problem *problem,
                                            struct bytes *summary_out);
/* Returns that text for decide->fault, in the form that every node of the cluster stores. */
MUST_USE enum pawl_error wf_fault_summary(struct decide *decide, struct bytes *summary_out);

#endif
