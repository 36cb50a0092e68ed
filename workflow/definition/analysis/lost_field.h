/* Warnings for conditions that read a field which the preceding task does not produce. */
#ifndef PAWL_WORKFLOW_DEFINITION_LOST_FIELD_H
#define PAWL_WORKFLOW_DEFINITION_LOST_FIELD_H

#include "workflow/definition/read/compile.h"

/* Adds pedantic warnings to a definition that has no errors. */
MUST_USE enum pawl_error lost_fields_find(struct compile *compile);

#endif
