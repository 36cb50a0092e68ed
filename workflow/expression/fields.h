/* Finds out, without evaluating an expression, where the parts of its outputs come from. */
#ifndef PAWL_WORKFLOW_EXPRESSION_FIELDS_H
#define PAWL_WORKFLOW_EXPRESSION_FIELDS_H

#include "proto/base/bytes.h"

enum field_origin {
    FIELD_UNWRITTEN, /* an output can have the field only from the input or from a variable */
    FIELD_LITERAL,   /* every value consists of literals */
    FIELD_COMPUTED,
    FIELD_UNKNOWN, /* the expression cannot be parsed */
};

/* Looks at object constructions and assignments, except inside the value of the field `ignored`. */
enum field_origin expression_field_origin(struct bytes text, const char *field,
                                          const char *ignored);

/* Returns whether every output consists only of numbers, booleans and text that the author or the
 * operator has written, so that no data can become syntax. */
bool expression_is_inert(struct bytes text);

#endif
