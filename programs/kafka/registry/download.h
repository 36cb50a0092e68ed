/* Fetches one schema and its references through the REST API of Confluent's Schema Registry. */
#ifndef PAWL_KAFKA_DOWNLOAD_H
#define PAWL_KAFKA_DOWNLOAD_H

#include "programs/kafka/config/registry_options.h"
#include "programs/kafka/formats/avro_type.h"

/* Blocks for up to ten seconds a request. Gives a type in the arena, or NULL for a JSON Schema.
 * Returns PAWL_E_NOT_READY if the registry has failed, and PAWL_E_NOT_FOUND if it reports that a
 * schema does not exist. After any other error, the schema is unusable. */
MUST_USE enum pawl_error schema_download(const struct registry_options *options, uint32_t id,
                                         struct arena *arena, const struct avro_type **type_out,
                                         struct pawl_diag *diag);

#endif
