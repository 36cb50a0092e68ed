/* A Kafka record, independent of librdkafka. It borrows everything that it points to. */
#ifndef PAWL_KAFKA_MESSAGE_H
#define PAWL_KAFKA_MESSAGE_H

#include "proto/base/arena.h"

struct header {
    const char *name;
    struct bytes value;
};

struct message {
    const char *topic;
    int32_t partition;            /* of a received record */
    int64_t offset, timestamp_ms; /* of a received record */
    struct bytes key, value;      /* data NULL: null */
    struct header *headers;
    size_t header_count, header_capacity;
    bool is_failed; /* there was no memory for some part */
};

/* Appends a header whose name is `prefix` and `name`. Copies both name and value. */
void message_header_add(struct message *message, struct arena *arena, const char *prefix,
                        struct bytes name, struct bytes value);
/* The same for a value of any kind: a string's content, otherwise its JSON text. */
void message_header_add_value(struct message *message, struct arena *arena, const char *prefix,
                              struct bytes name, struct bytes value);
/* Returns the last header of that name, ignoring case, or an empty view. */
struct bytes message_header(const struct message *message, const char *name);
/* Returns the JSON text of a value, in the arena. Sets is_failed if there is no memory. */
struct bytes message_json(struct message *message, struct arena *arena, struct bytes value);

/* Returns a copy in one allocation, which the caller frees, or NULL. It borrows only the topic. */
struct message *message_copy(const struct message *message);

/* Returns true for a media type such as application/json or application/problem+json. */
bool media_type_is_json(struct bytes type);

#endif
