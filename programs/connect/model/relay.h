/* Reads a streamed chat completion, and passes its text on to the followers of the step.
 *
 * The result is the response that the provider would have sent without streaming, so that one
 * reader judges both. */
#ifndef PAWL_CONNECT_MODEL_RELAY_H
#define PAWL_CONNECT_MODEL_RELAY_H

#include "programs/connect/http/request.h"
#include "programs/connect/stream/event_stream.h"

enum relay_state {
    RELAY_UNUSED, /* the response is no event stream */
    RELAY_OPEN,
    RELAY_FINISHED, /* the model has stopped; the usage may follow */
    RELAY_DONE,
    RELAY_ABORTED,   /* the stream has ended without a finish reason */
    RELAY_ERROR,     /* `error` has the provider's own report */
    RELAY_MALFORMED, /* an event is no JSON object */
    RELAY_TOO_LARGE,
};

struct relay {
    struct call *call;
    bool is_muted; /* an earlier answer of this attempt has been streamed */
    enum relay_state state;
    struct buffer pending; /* the end of the body */
    struct event_stream events;
    struct buffer event, deltas;
    struct bytes finish_reason, usage, error; /* values in the call's arena, or empty */
};

/* Makes `relay` read the response to `request`. */
void relay_init(struct relay *relay, struct call *call, struct request *request);
void relay_done(struct relay *relay);
/* Returns the response of a used relay, or the provider's error. Fails the call if the stream has
 * neither. */
MUST_USE enum pawl_error relay_response(struct relay *relay, struct bytes *response_out);
/* Streams text of any size. A step continues if that fails. */
void relay_text(struct call *call, struct bytes text);

#endif
