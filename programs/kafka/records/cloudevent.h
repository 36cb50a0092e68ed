/* The Kafka binding of CloudEvents 1.0. Reads binary and structured mode; writes binary mode. */
#ifndef PAWL_KAFKA_CLOUDEVENT_H
#define PAWL_KAFKA_CLOUDEVENT_H

#include "programs/kafka/formats/format.h"
#include "programs/kafka/records/message.h"

/* Appends two values: the record's attributes, or null if it is not a CloudEvent, and its data.
 * With `data_out` NULL, only a structured CloudEvent is decoded. `rounded_out` and the errors are
 * those of format_decode. */
MUST_USE enum pawl_error cloudevent_decode(const struct message *message, enum record_format format,
                                           const struct schema_source *schemas,
                                           struct buffer *event_out, struct buffer *data_out,
                                           struct buffer *rounded_out, struct pawl_diag *diag);
/* Returns true if cloudevent_decode takes the start of the value for a schema ID. */
bool value_has_schema(const struct message *message, enum record_format format,
                      const struct schema_source *schemas);
/* Sets the headers and the value for an event, which is a map as in the JSON format. */
void cloudevent_encode(struct bytes event, bool is_data_omitted, struct arena *arena,
                       struct message *message);

/* Packs the headers whose names start with `prefix` as pairs, without the prefix. The last of
 * several with one name counts. */
void headers_pack(const struct message *message, const char *prefix, struct buffer *out);

#endif
