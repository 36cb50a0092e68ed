/* The lint warning about a connector's write that `defaults: safe` can repeat. */
#ifndef PAWL_DEFINITION_REPEATED_WRITE_H
#define PAWL_DEFINITION_REPEATED_WRITE_H

#include "workflow/definition/read/compile.h"

/* Warns of each such task that does not set `atMostOnce`, to either value. */
MUST_USE enum pawl_error repeated_writes_find(struct compile *compile);
/* Returns true if the task may send a POST or a PATCH to a named service, and its author has not
 * stated that it may be repeated. */
bool repeated_write_is_of_service(const struct compile *compile, const struct task *task);

#endif
