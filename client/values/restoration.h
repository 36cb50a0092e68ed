/* What a caller wants done with the large members of stored values. */
#ifndef PAWL_CLIENT_RESTORATION_H
#define PAWL_CLIENT_RESTORATION_H

#include "proto/large/parcel.h"
#include "proto/messages/client_messages.h"

/* What becomes of the handles in an answer. */
enum relay_handles {
    HANDLES_RESTORED, /* in results, turns and pawl_large_value; other answers get summaries */
    HANDLES_SUMMARISED,
    HANDLES_KEPT,
};

struct relay {
    enum relay_handles handles;
    bool takes_large_values;     /* pawl_remote_poll declares it; needs HANDLES_KEPT */
    const struct parcel *parcel; /* of values that are shrunk already; read during each call */
};

/* A stored value, and who may read its members: a reader of the run, or the worker of a step. */
struct restoration {
    struct bytes value;
    struct bytes namespace_name; /* empty: the scope's */
    struct id128 run;
    bool is_of_step;
    struct id128 worker; /* a remote one; none: the handle's own */
    struct msg_fence fence;
    uint64_t index; /* for the answer */
    /* The answer then has no value, and its `json` has the prefix and the text, without a NUL. */
    bool wants_json;
    struct bytes json_prefix;
};

/* Returns one allocation with everything that it refers to, or NULL. */
struct restoration *restoration_copy(const struct restoration *restoration);

#endif
