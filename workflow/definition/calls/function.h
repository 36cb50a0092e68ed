/* Functions: what a call names, and its arguments. */
#ifndef PAWL_WORKFLOW_DEFINITION_FUNCTION_H
#define PAWL_WORKFLOW_DEFINITION_FUNCTION_H

#include "workflow/definition/read/template.h"

struct compile;
struct task;

/* What a call comes to. */
struct function_call {
    struct bytes type;           /* of a step; empty: it is a task: */
    struct bytes name, body;     /* of use.functions */
    const struct template *with; /* the arguments, or the task's input; NULL: there are none */
    struct bytes subscription;   /* not read yet; empty: it has none */
};

/* `call` and `with` of a map. */
MUST_USE enum pawl_error compile_function_call(struct compile *compile, struct bytes node,
                                               enum expression_place place,
                                               struct function_call *call_out);
/* The task of a function, as one inside of its owner, which calls it. */
MUST_USE enum pawl_error compile_function_body(struct compile *compile,
                                               const struct function_call *call,
                                               const struct task *owner, uint32_t *first_out);
/* One of use.functions, whether it is called or not: if it is a step, now; if it is a task, by the
 * second. */
MUST_USE enum pawl_error compile_function_check(struct compile *compile, struct bytes name_node);
MUST_USE enum pawl_error compile_functions_check(struct compile *compile);
/* Nothing in a valid type confuses a key, a log line or a shell. */
bool step_type_is_valid(struct bytes text);

#endif
