/* The lint warning about a connector's write that `defaults: safe` can repeat. */
#ifndef PAWL_DEFINITION_REPEATED_WRITE_H
#define PAWL_DEFINITION_REPEATED_WRITE_H

#include "workflow/definition/read/compile.h"

/* Warns of each such task that does not set `atMostOnce`, to either value. */
MUST_USE enum pawl_error repeated_writes_find(struct compile *compile);

#endif
