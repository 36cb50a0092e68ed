/* The `asyncapi` section of a mapping: the documents whose channels steps may publish to. */
#ifndef PAWL_KAFKA_ASYNCAPI_H
#define PAWL_KAFKA_ASYNCAPI_H

#include "programs/common/resources/document.h"

/* An operation or a channel of a document. */
struct asyncapi_target {
    struct bytes endpoint; /* of the document, as definitions write it */
    bool is_operation;
    struct bytes name;
    const char *topic; /* NULL: the channel's address is unknown or has parameters */
};

struct asyncapi {
    struct asyncapi_target *at;
    size_t count, capacity;
};

/* Reads the section and its documents, which are AsyncAPI 2 or 3. */
MUST_USE enum pawl_error asyncapi_read(const struct document *mapping, struct bytes node,
                                       struct asyncapi *asyncapi_out);
/* Finds the topic for the arguments of a `call: asyncapi`. Returns PAWL_E_NOT_FOUND. */
MUST_USE enum pawl_error asyncapi_topic(const struct asyncapi *asyncapi, struct bytes arguments,
                                        const char **topic_out, struct pawl_diag *diag);

/* Returns true if Kafka accepts the name for a topic. */
bool topic_is_valid(const char *name);

#endif
