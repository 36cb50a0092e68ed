/* Translates the values of a rule, which contain `${ }` as in definitions, to one jq program. */
#ifndef PAWL_RULES_TEMPLATE_H
#define PAWL_RULES_TEMPLATE_H

#include "programs/common/resources/document.h"
#include "workflow/expression/expression.h"

/* The slots of a rule's variables: the one that describes the message, such as $record, and $event.
 */
enum { VARIABLE_MESSAGE, VARIABLE_EVENT, VARIABLE_COUNT };

struct template_context {
    const struct document *document;
    const char *variable;         /* the name of VARIABLE_MESSAGE */
    bool rejects_several_outputs; /* otherwise an expression gives its first output */
    bool can_split;               /* the error for several outputs can recommend `split` */
};

/* Appends jq source text. */
void code_append(struct buffer *code, const char *text);
/* Appends a jq term for a node, and checks each expression at its own position. */
MUST_USE enum pawl_error template_append(const struct template_context *context, struct bytes node,
                                         struct buffer *code);
/* Compiles a program; errors point to `node`. */
MUST_USE enum pawl_error template_compile(const struct template_context *context, struct bytes node,
                                          struct bytes code,
                                          const struct expression **expression_out);
/* The same for the text of an `if`. */
MUST_USE enum pawl_error template_compile_condition(const struct template_context *context,
                                                    struct bytes node, struct bytes code,
                                                    const struct expression **expression_out);

#endif
