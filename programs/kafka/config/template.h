/* Translates the values of a rule, which contain `${ }` as in definitions, to one jq program. */
#ifndef PAWL_KAFKA_TEMPLATE_H
#define PAWL_KAFKA_TEMPLATE_H

#include "programs/common/resources/document.h"
#include "workflow/expression/expression.h"

/* The slots of $record and $event. */
enum { VARIABLE_RECORD, VARIABLE_EVENT, VARIABLE_COUNT };

/* Appends jq source text. */
void code_append(struct buffer *code, const char *text);
/* Appends a jq term for a node, and checks each expression at its own position. */
MUST_USE enum pawl_error template_append(const struct document *document, struct bytes node,
                                         struct buffer *code);
/* Compiles a program; errors point to `node`. */
MUST_USE enum pawl_error template_compile(const struct document *document, struct bytes node,
                                          struct bytes code,
                                          const struct expression **expression_out);

#endif
