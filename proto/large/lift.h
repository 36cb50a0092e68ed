/* Chooses the members of a large value that are stored as chunks, and puts them back.
 *
 * 1. The largest members go first, until the rest fits a budget. Objects and short arrays are
 *    opened, so `.data.status` stays readable beside `.data.rows`.
 * 2. The choice depends only on the value, so a repeated request has the same handles.
 * 3. No container states its size in bytes. Replacing a member therefore changes nothing else.
 *
 * Choosing reads the value at most LIFT_DEPTH_MAX times, and usually once.
 */
#ifndef PAWL_PROTO_LARGE_LIFT_H
#define PAWL_PROTO_LARGE_LIFT_H

#include "proto/base/limits.h"
#include "proto/value/handle.h"

/* The JSON of one large value, which is longer than its MessagePack. */
#define LARGE_TEXT_BYTES_MAX (3 * LARGE_VALUE_BYTES_MAX)
/* A stored value with all its members. An expression can combine several large ones. */
#define RESTORED_BYTES_MAX (4 * LARGE_VALUE_BYTES_MAX)
/* The limit of a buffer for such a value, or its JSON. A control character takes six bytes. */
#define LARGE_BUFFER_BYTES_MAX (6 * RESTORED_BYTES_MAX)

enum {
    LIFT_KEPT_BYTES = 64 << 10,
    LIFT_MEMBERS_MAX = 64, /* of one value */
    LIFT_DEPTH_MAX = 8,
};

/* Of a value that a user gives. */
extern const struct value_limits value_limits_large;

struct lift_choice {
    struct bytes members[LIFT_MEMBERS_MAX]; /* views into the value, in its order */
    size_t count;
};

/* Chooses members of a checked value, so that at most `kept_bytes` remain with their handles. That
 * is at least 1 KiB. Chooses none if the value is no larger. */
void lift_choose(struct bytes value, size_t kept_bytes, struct lift_choice *choice_out);

/* Appends the `handle->size` bytes of a member. */
typedef enum pawl_error (*member_source)(void *user, const struct value_handle *handle,
                                         struct buffer *out, struct pawl_diag *diag);

/* Appends a stored value with its members, and asks `source` once for each distinct one. Returns
 * PAWL_E_LIMIT above RESTORED_BYTES_MAX, and PAWL_E_CORRUPT for a member that is no value. */
MUST_USE enum pawl_error value_restore(struct bytes stored, member_source source, void *user,
                                       struct buffer *out, struct pawl_diag *diag);

#endif
