/* The outline of a computed string: its literal parts, and a mark for each computed one. */
#ifndef PAWL_WORKFLOW_EXPRESSION_OUTLINE_H
#define PAWL_WORKFLOW_EXPRESSION_OUTLINE_H

#include "workflow/expression/expression.h"

#define OUTLINE_COMPUTED '\0'

/* Appends the outline. It sees through `+` and interpolation. An `if` that yields a URL's query or
 * nothing is a question mark, and anything else is one mark. */
void expression_outline(const struct expression *expression, struct buffer *out);

#endif
