/* A compact form for a list of similar messages: each is stored as its difference from the previous
 * one, and the first as its difference from zero.
 *
 * A difference is a map of the fields that differ. An integer is the signed amount to add, a nested
 * message is a difference again, and a list of messages has the difference of each element from the
 * one at its index. Other values are written whole. Unknown keys are skipped, as in a message.
 *
 * The schema and those inside it need SCHEMA_LOOPS, and may only have lists of messages. */
#ifndef PAWL_PROTO_CODEC_DELTA_H
#define PAWL_PROTO_CODEC_DELTA_H

#include "proto/codec/codec.h"

/* Appends the list to `out`. An error shows in out->is_failed. */
void codec_deltas_encode(const struct schema *schema, struct list messages, struct buffer *out);
/* Strings point into `in`. No two messages share the elements of a list. Returns PAWL_E_INVALID,
 * PAWL_E_LIMIT or PAWL_E_NO_MEMORY on failure. */
MUST_USE enum pawl_error codec_deltas_decode(const struct schema *schema, struct bytes in,
                                             struct arena *arena, struct list *messages_out);

#endif
