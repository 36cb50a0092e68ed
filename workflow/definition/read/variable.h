/* Variables: what expressions may name, the language's own and those that a task gives to what
 * stands inside it, such as the error of a catch. */
#ifndef PAWL_WORKFLOW_DEFINITION_VARIABLE_H
#define PAWL_WORKFLOW_DEFINITION_VARIABLE_H

#include "proto/value/value.h"

struct compile;

/* The variables by slot; those that enclosing tasks give follow, outermost first. */
enum variable_slot {
    SLOT_CONTEXT,
    SLOT_INPUT,
    SLOT_OUTPUT,
    SLOT_TASK,
    SLOT_WORKFLOW,
    SLOT_RUNTIME,
    SLOT_TASKS_FIRST,
};
enum { VARIABLES_MAX = 64 - SLOT_TASKS_FIRST }; /* a set of slots is a word of 64 bits */

/* A variable of its own for what stands inside a task, until compile->variable_count is set back.
 * node: its name, or empty for `usual`. It hides outer ones of that name. */
MUST_USE enum pawl_error compile_variable(struct compile *compile, struct bytes node,
                                          const char *what, const char *usual, uint32_t *slot_out);
/* The same for a variable that holds an error, by default $error. */
MUST_USE enum pawl_error compile_error_variable(struct compile *compile, struct bytes node,
                                                const char *what, uint32_t *slot_out);
/* What stands elsewhere in the document knows none of the variables of the tasks around this one.
 * They are kept in around, and given back by the second. */
void compile_variables_hide(struct compile *compile, const char *around[VARIABLES_MAX]);
void compile_variables_show(struct compile *compile, const char *const around[VARIABLES_MAX]);

#endif
