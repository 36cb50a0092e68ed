/* The lint rules about a connector's write that a retry or a lost lease can repeat. */
#ifndef PAWL_DEFINITION_REPEATED_WRITE_H
#define PAWL_DEFINITION_REPEATED_WRITE_H

#include "workflow/definition/read/compile.h"

/* Reports each such task that does not state whether that is safe. Mail is exempt. */
MUST_USE enum pawl_error repeated_writes_find(struct compile *compile);
/* Returns true if the task may send a POST or a PATCH to a named service, and its author has not
 * stated that it may be repeated. */
bool repeated_write_is_of_service(const struct compile *compile, const struct task *task);
/* Returns false if only the run knows the method of the write, or whether it has a key. */
bool repeated_write_is_certain(const struct compile *compile, const struct task *task);

#endif
