/* The usual causes of invalid JSON. They are not part of the errors of json_read, because a
 * definition can match those texts. */
#ifndef PAWL_PROTO_JSON_HINT_H
#define PAWL_PROTO_JSON_HINT_H

#include "proto/base/bytes.h"
#include "proto/base/error.h"

/* `diag` holds a syntax error of json_read for `text`. */

/* Appends the likely cause to the error. */
void json_explain(struct bytes text, struct pawl_diag *diag);
/* Returns true if the error is at NaN, Infinity or a comment, which YAML would read as a string. */
bool json_error_is_yaml_string(struct bytes text, const struct pawl_diag *diag);

#endif
