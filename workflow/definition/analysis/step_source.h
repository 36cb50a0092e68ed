/* What the text of a definition shows about a connector's step, for the linter. */
#ifndef PAWL_DEFINITION_STEP_SOURCE_H
#define PAWL_DEFINITION_STEP_SOURCE_H

#include "workflow/definition/read/compile.h"

bool step_has_type(const struct task *task, const char *type);
bool step_is_program(const struct task *task);
/* Returns true if the task sets `atMostOnce`, to either value. */
bool step_states_repetition(const struct task *task);
/* Returns an argument of the step. A function that is only a call has no task of its own, so the
 * argument can also be there. */
struct bytes step_argument(const struct compile *compile, const struct task *task,
                           const char *name);
/* The same for any call of a step of this type, such as a compensation. */
struct bytes call_argument(const struct compile *compile, struct bytes call, struct bytes type,
                           const char *name);
/* Returns true for a string that contains an expression. */
bool argument_is_computed(struct bytes argument);
/* Returns true if the method is `word` in any case, or is computed and so can be. */
bool method_can_be(struct bytes method, const char *word);

#endif
