/* The repairs that a person can choose from at an incident or a failure, best first. A program that
 * follows `why` gets only the safe ones (repairs.h). These add the ones that need judgement, such
 * as a skip, and leave out those that can only fail. */
#ifndef PAWL_WORKFLOW_QUERY_CHOICES_H
#define PAWL_WORKFLOW_QUERY_CHOICES_H

#include "workflow/query/repair.h"

/* Sets `wait->choices`, unless only the wait's sentence can explain what to do. */
MUST_USE enum pawl_error choices_find(const struct repair_plan *plan);

#endif
