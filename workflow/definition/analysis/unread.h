/* Finds the tasks that collect a list of events or messages that nothing reads. */
#ifndef PAWL_WORKFLOW_DEFINITION_UNREAD_H
#define PAWL_WORKFLOW_DEFINITION_UNREAD_H

#include "workflow/definition/read/compile.h"

/* Clears `may_discard` of each task whose output can reach an expression, a schema, a worker or the
 * workflow's result. A kind of task that the analysis does not know, and that has no `call_type`,
 * is assumed to read its input only through its expressions, and otherwise to pass it on. Add a
 * kind that uses its input in another way to `is_used_implicitly`. */
void unread_outputs_find(struct compile *compile);

#endif
