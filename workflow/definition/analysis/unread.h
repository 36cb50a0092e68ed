/* Finds the tasks that collect a list of events or messages that nothing reads. */
#ifndef PAWL_WORKFLOW_DEFINITION_UNREAD_H
#define PAWL_WORKFLOW_DEFINITION_UNREAD_H

#include "workflow/definition/read/compile.h"

/* Clears `may_discard` of each task whose output can reach an expression, a schema, a worker or the
 * workflow's result. A task that the analysis does not know counts as a reader. */
void unread_outputs_find(struct compile *compile);

#endif
