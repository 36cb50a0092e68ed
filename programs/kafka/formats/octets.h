/* Packs bytes that need not be text as a value. */
#ifndef PAWL_KAFKA_OCTETS_H
#define PAWL_KAFKA_OCTETS_H

#include "proto/text/base64.h"
#include "proto/value/value.h"

/* Packs null, a string if the bytes are UTF-8, or else binary. */
void octets_pack(struct bytes octets, struct buffer *out);
void hex_pack(struct bytes octets, struct buffer *out);

#endif
