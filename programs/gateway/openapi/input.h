/* Decodes the parameters and the body of a request, and validates them against its operation. */
#ifndef PAWL_GATEWAY_INPUT_H
#define PAWL_GATEWAY_INPUT_H

#include "programs/gateway/openapi/router.h"

/* A request as it was received. */
struct message {
    struct bytes query;
    const char *(*header)(void *user, const char *name); /* returns NULL if it is absent */
    void *user;
    struct bytes body;
};

/* A zeroed input is empty. Its strings live in the arena or in the message. */
struct input {
    const char **parameters; /* in the operation's order; NULL if absent */
    const char *media_type;
    struct bytes parsed;   /* if the caller sets it, input_read copies it instead of parsing */
    bool is_body_deferred; /* set by the caller: only the headers of the body are checked */
    struct buffer body;    /* the JSON body as a value; empty if there is none */
    unsigned status;       /* after a failure: its HTTP status, or 0 for that of the error */
};

/* Call input_done also after a failure. */
MUST_USE enum pawl_error input_read(const struct route *route, const struct message *message,
                                    struct arena *arena, struct input *input,
                                    struct pawl_diag *diag);
/* Parses a JSON body into input->body, within the limits of bodies, without validating it. */
MUST_USE enum pawl_error input_json_read(struct bytes text, struct input *input,
                                         struct pawl_diag *diag);
MUST_USE enum pawl_error input_json_read_within(struct bytes text,
                                                const struct value_limits *limits,
                                                struct input *input, struct pawl_diag *diag);
void input_done(struct input *input);

#endif
