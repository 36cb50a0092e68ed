/* Traps: what a definition can say, and its writer has probably not meant. A linter warns of it. */
#ifndef PAWL_WORKFLOW_DEFINITION_TRAP_H
#define PAWL_WORKFLOW_DEFINITION_TRAP_H

#include "proto/base/error.h"

struct compile;

/* Look at the whole document once it was read without an error. PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error traps_find(struct compile *compile);

#endif
