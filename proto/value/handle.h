/* A handle takes the place of a large member in a stored value. The member itself is in chunks.
 *
 * A handle is a MessagePack extension. `value_check` rejects it, and JSON and YAML cannot spell it,
 * so no user's value can imitate one. Handles do not nest: a member contains none.
 *
 * Stored format: c7, 41, type 1, then the member's kind (1 byte), length (4), size (4) and ID (32).
 */
#ifndef PAWL_PROTO_VALUE_HANDLE_H
#define PAWL_PROTO_VALUE_HANDLE_H

#include "proto/value/value.h"

enum {
    HANDLE_FORM = 0xc7,
    HANDLE_TYPE = 1,
    MEMBER_ID_BYTES = 32,
    HANDLE_CONTENT_BYTES = 1 + 4 + 4 + MEMBER_ID_BYTES,
    HANDLE_BYTES = 3 + HANDLE_CONTENT_BYTES,
};

struct value_handle {
    enum value_kind kind; /* VALUE_STRING, VALUE_BINARY, VALUE_ARRAY or VALUE_MAP */
    uint32_t length;      /* as jq counts: code points, bytes, elements or pairs */
    uint32_t size;        /* bytes of the member's MessagePack */
    uint8_t id[MEMBER_ID_BYTES];
};

void pack_handle(struct buffer *buffer, const struct value_handle *handle);
/* Reads `value_head.bytes` of a VALUE_HANDLE. Returns false if no member can have such a handle. */
bool handle_read(struct bytes content, struct value_handle *handle_out);
/* Returns false if the value is no handle. */
bool value_handle(struct bytes value, struct value_handle *handle_out);
/* Moves the cursor past the next handle, at any depth. Returns false if there is none. */
bool handle_next(struct value_cursor *cursor, struct value_handle *handle_out);
bool value_has_handle(struct bytes value);
/* Returns the bytes that the value has once its members are restored. */
uint64_t value_whole_size(struct bytes value);

/* Counts scalars, keys, arrays and maps. */
size_t value_node_count(struct bytes value);
/* A value is dense if it has more than DENSE_VALUE_NODES nodes. The nodes and the clients of
 * release 0.8.0 cannot decode one, as they cannot decode a handle. */
bool value_is_dense(struct bytes value);

/* Like `value_check` and `value_check_next`, but accept handles. */
MUST_USE enum pawl_error value_check_stored(struct bytes bytes, const struct value_limits *limits,
                                            struct pawl_diag *diag);
MUST_USE enum pawl_error value_check_stored_next(struct value_cursor *cursor,
                                                 const struct value_limits *limits,
                                                 struct bytes *value_out, struct pawl_diag *diag);

#endif
