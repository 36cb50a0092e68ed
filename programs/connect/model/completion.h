/* Reads a chat completion, and turns it into the result of a step. No I/O. */
#ifndef PAWL_CONNECT_MODEL_COMPLETION_H
#define PAWL_CONNECT_MODEL_COMPLETION_H

#include "programs/connect/model/prompt.h"

struct usage {
    uint64_t input_tokens, output_tokens, total_tokens;
};

struct completion {
    struct bytes message;       /* as the provider sent it */
    struct bytes text;          /* its content */
    struct bytes tool_calls;    /* a list that is not empty, or an empty view */
    struct bytes finish_reason; /* empty: the provider reported none */
    struct bytes value;         /* empty: there is none */
};

/* A count that the response does not have is 0. */
struct usage completion_usage(struct bytes response);
/* Fails the call unless `response` has a complete answer. Leaves `value` empty. */
MUST_USE enum pawl_error completion_read(struct call *call, struct bytes response,
                                         struct completion *completion_out);
/* Parses `text` and validates it against `schema`, unless that is empty. Returns PAWL_E_INVALID
 * with a reason that a model can act on. */
MUST_USE enum pawl_error completion_parse(struct call *call, struct bytes text, struct bytes schema,
                                          struct bytes *value_out, struct pawl_diag *reason);
MUST_USE enum pawl_error completion_pack(struct call *call, const struct prompt *prompt,
                                         const struct completion *completion,
                                         const struct usage *usage, struct buffer *out);

#endif
