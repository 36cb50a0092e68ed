/* The Kafka binding of CloudEvents 1.0. Reads binary and structured mode; writes binary mode. */
#ifndef PAWL_KAFKA_CLOUDEVENT_H
#define PAWL_KAFKA_CLOUDEVENT_H

#include "programs/kafka/records/message.h"
#include "proto/base/error.h"

/* Appends two values: the record's attributes, or null if it is not a CloudEvent, and its data.
 * Returns PAWL_E_INVALID or PAWL_E_LIMIT for a record that cannot be read. */
MUST_USE enum pawl_error cloudevent_decode(const struct message *message, struct buffer *event_out,
                                           struct buffer *data_out, struct pawl_diag *diag);
/* Sets the headers and the value for an event, which is a map as in the JSON format. */
void cloudevent_encode(struct bytes event, bool is_data_omitted, struct arena *arena,
                       struct message *message);

/* Packs null, a string if the bytes are UTF-8, or else binary. */
void octets_pack(struct bytes octets, struct buffer *out);
/* Packs the headers whose names start with `prefix` as pairs, without the prefix, and returns their
 * number. The last of several with one name counts. With `out` NULL, only counts. */
uint32_t headers_pack(const struct message *message, const char *prefix, struct buffer *out);

#endif
