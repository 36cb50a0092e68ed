/* Reads the JSON of a large value. */
#ifndef PAWL_PROTO_JSON_LARGE_H
#define PAWL_PROTO_JSON_LARGE_H

#include "proto/value/value.h"

/* Like json_read, or with `is_input` like json_read_input, but only `limits` bounds the text.
 * Raises the limit of `value_out`, so that an excess is PAWL_E_LIMIT. */
MUST_USE enum pawl_error json_read_large(struct bytes text, const struct value_limits *limits,
                                         bool is_input, struct buffer *value_out,
                                         struct pawl_diag *diag);

#endif
