/* Merges two maps with string keys. */
#ifndef PAWL_PROTO_VALUE_VALUE_MERGE_H
#define PAWL_PROTO_VALUE_VALUE_MERGE_H

#include "proto/value/value.h"

/* Packs the map `base` with `changes` applied, and returns its number of pairs. Both may be empty.
 * Without keeps_nulls, a null removes its pair. */
uint32_t value_map_merge(struct bytes base, struct bytes changes, bool keeps_nulls,
                         struct buffer *out);

#endif
