/* A summary shows a large member to a reader that does not get the member itself:
 *
 *     {"$large": {"type": "array", "length": 200000, "bytes": 48000000, "id": "<64 hex digits>"}}
 *
 * Unlike a handle, it is an ordinary value, and has a JSON text.
 */
#ifndef PAWL_PROTO_LARGE_SUMMARY_H
#define PAWL_PROTO_LARGE_SUMMARY_H

#include "proto/large/member.h"

bool member_id_parse(struct bytes text, uint8_t id_out[MEMBER_ID_BYTES]);

void summary_pack(struct buffer *out, const struct value_handle *handle);
/* Appends a stored value in which each handle is replaced by its summary. */
void summaries_pack(struct buffer *out, struct bytes stored);

/* Returns false if the value is no summary. */
bool summary_read(struct bytes value, struct value_handle *handle_out);
/* Moves the cursor past the next summary, at any depth. Returns false if there is none. */
bool summary_next(struct value_cursor *cursor, struct bytes *summary_out,
                  struct value_handle *handle_out);

#endif
