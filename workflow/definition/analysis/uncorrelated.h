/* The lint warning for a `listen` that one published event completes in every run. */
#ifndef PAWL_WORKFLOW_DEFINITION_UNCORRELATED_H
#define PAWL_WORKFLOW_DEFINITION_UNCORRELATED_H

#include "workflow/definition/read/compile.h"

/* Checks a document that was read without an error. */
MUST_USE enum pawl_error uncorrelated_listens_find(struct compile *compile);
/* Rejects a type that one listen takes with `signalsOnly` and another without. An event that the
 * second has brought into the run would be offered to the first. */
MUST_USE enum pawl_error mixed_signal_types_reject(struct compile *compile);

#endif
