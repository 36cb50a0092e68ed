/* Reads JSON whose numbers may have more digits than a value can hold, or into a builder. */
#ifndef PAWL_PROTO_JSON_QUOTING_H
#define PAWL_PROTO_JSON_QUOTING_H

#include "proto/value/value_builder.h"

struct json_quoting {
    bool (*is_quoted)(struct bytes literal); /* may be skipped for integers that fit in 64 bits */
    size_t count;                            /* of the numbers that became strings */
};

/* Like json_read, but for text from another system. Reads each number that `quoting` selects as a
 * string, and half of a surrogate pair, which JavaScript writes when it cuts an emoji, as U+FFFD.
 * The text can exceed TEXT_BYTES_MAX if `limits` allows a value of its size. */
MUST_USE enum pawl_error json_read_quoting(struct bytes text, const struct value_limits *limits,
                                           struct json_quoting *quoting, struct buffer *value_out,
                                           struct pawl_diag *diag);
/* Like json_read, but for the input of a workflow. Rejects a number with more than 17 significant
 * digits, unless it is an integer that the value keeps exactly. */
MUST_USE enum pawl_error json_read_input(struct bytes text, const struct value_limits *limits,
                                         struct buffer *value_out, struct pawl_diag *diag);
/* Builds the value of a JSON text; a node's mark is the offset of its first byte. The caller
 * finishes the builder. Errors as json_read. */
MUST_USE enum pawl_error json_build(struct bytes text, struct value_builder *builder,
                                    struct pawl_diag *diag);

#endif
