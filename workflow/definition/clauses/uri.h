/* URIs of a document, with `{name}` in them, as the language has it of RFC 6570: a member of `.`,
 * encoded. It is a text, a number or a boolean; what is not there is nothing. */
#ifndef PAWL_WORKFLOW_DEFINITION_URI_H
#define PAWL_WORKFLOW_DEFINITION_URI_H

#include "workflow/definition/read/template.h"

struct compile;

/* "https://" and so on. */
bool uri_has_scheme(struct bytes uri);
/* node: a string that begins with a scheme or an expression, and may contain expressions. */
MUST_USE enum pawl_error compile_uri(struct compile *compile, struct bytes node,
                                     enum expression_place place, struct template *out);
/* True for the trimmed text of an expression that was generated for a `{name}`. */
bool uri_is_member(struct bytes expression);
/* Returns the name between those braces, or an empty view. */
struct bytes uri_member_name(struct bytes expression);

#endif
