/* Encodes bytes of any length as standard base64 with padding. */
#ifndef PAWL_PROTO_BASE64_H
#define PAWL_PROTO_BASE64_H

#include "proto/base/arena.h"

/* The text is followed by a NUL. Its data is NULL without memory. */
struct bytes base64_text(struct bytes plain, struct arena *arena);
/* Packs the text as a string value. */
void base64_pack(struct bytes plain, struct buffer *out);

#endif
