/* Decodes Avro's binary encoding within the limits of a value. Pure.
 *
 * The reader of libavro 1.11 and 1.12 trusts its input: it allocates whatever a length or a count
 * asks for, recurses without a limit, and accepts any index for an enum. In 1.11, a fixed type of
 * negative size also makes it write out of bounds. */
#ifndef PAWL_KAFKA_AVRO_DECODE_H
#define PAWL_KAFKA_AVRO_DECODE_H

#include "programs/kafka/formats/avro_type.h"

/* Appends one value, which must use all of `encoded`. After an error, `out` is unchanged. */
MUST_USE enum pawl_error avro_decode(const struct avro_type *type, struct bytes encoded,
                                     struct buffer *out, struct pawl_diag *diag);

#endif
