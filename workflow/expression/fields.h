/* Finds out, without evaluating an expression, what it writes to a field of any object. */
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

#endif
