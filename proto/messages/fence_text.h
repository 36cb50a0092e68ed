/* A fence as text: "partition-term-index-ordinal". */
#ifndef PAWL_PROTO_FENCE_TEXT_H
#define PAWL_PROTO_FENCE_TEXT_H

#include "proto/messages/client_messages.h"

enum { FENCE_TEXT_BYTES = 10 + 20 + 20 + 10 + 3 + 1 }; /* four numbers, three hyphens and a NUL */

void fence_format(const struct msg_fence *fence, char text_out[FENCE_TEXT_BYTES]);
/* Returns false, and leaves fence_out unchanged, if the text is not a fence. */
bool fence_parse(struct bytes text, struct msg_fence *fence_out);

#endif
