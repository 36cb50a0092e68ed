/* metadata.pawl.callback: a step that hands a URL to a service, and waits for its POST. */
#ifndef PAWL_WORKFLOW_DEFINITION_CALLBACK_H
#define PAWL_WORKFLOW_DEFINITION_CALLBACK_H

#include "workflow/definition/clauses/task.h"

/* Reads the option of a task whose arguments and compensation have been read. The arguments gain
 * the member `callback`: the name of the secret that the connector replaces with the URL. */
MUST_USE enum pawl_error compile_callback(struct compile *compile, struct bytes node,
                                          struct task *task);

#endif
