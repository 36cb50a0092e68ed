/* Up to DSL 1.0.2, the `arguments` of a shell or a script are a map. Such a task is translated to
 * the form of DSL 1.0.3, so that workers see one form.
 *
 * - A shell gets each key as an argument, followed by its value unless that is null.
 * - A script gets each entry as a global variable. The map travels as JSON in the environment
 *   variable PAWL_ARGUMENTS, and a statement before the code unpacks it.
 */
#ifndef PAWL_WORKFLOW_DEFINITION_ARGUMENT_MAP_H
#define PAWL_WORKFLOW_DEFINITION_ARGUMENT_MAP_H

#include "workflow/definition/read/template.h"

/* `run` is the value of a task's `run`, `type` the key of its program and `compiled` the template
 * of `run`. Translates `compiled` in place if the arguments are a map. */
MUST_USE enum pawl_error argument_map_translate(struct compile *compile, struct bytes type,
                                                struct bytes run, struct template *compiled);

#endif
