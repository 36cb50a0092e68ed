/* The large members that travel with one request, and how users' values lose them. Pure.
 *
 * 1. *Shrinking* moves the large members of a value into a parcel, and leaves their summaries. The
 *    result is an ordinary value, so the gateway shrinks a body on a thread, and then handles it
 *    like any other.
 * 2. *Sealing* turns the summaries of a parcel's members into handles, just before the request is
 *    encoded. Any other summary stays the user's data.
 */
#ifndef PAWL_PROTO_LARGE_PARCEL_H
#define PAWL_PROTO_LARGE_PARCEL_H

#include "proto/base/arena.h"
#include "proto/large/lift.h"
#include "proto/large/member.h"

/* Never changes, so threads share it. */
struct parcel_member {
    _Atomic uint32_t reference_count;
    struct value_handle handle;
    struct bytes namespace_name, digests, value; /* in the rest */
    uint8_t digest_room[MEMBER_DIGESTS_BYTES_MAX];
    uint8_t content[];
};

/* A zeroed one is empty. */
struct parcel {
    struct parcel_member **members;
    size_t count, capacity;
};

void parcel_done(struct parcel *parcel);
/* Adds the members of `from`. Returns false without memory. */
MUST_USE bool parcel_share(struct parcel *parcel, const struct parcel *from);
size_t parcel_bytes(const struct parcel *parcel);

/* Prepares the values of one request. Set the first two members, and zero the others. */
struct lifting {
    struct bytes namespace_name;  /* empty: "default" */
    const struct parcel *relayed; /* of values that were shrunk earlier; may be NULL */
    struct parcel parcel;
    struct arena arena; /* the values that were changed */
};

void lifting_done(struct lifting *lifting);

/* Checks bytes from a user as value_check does, but with the limits of a large value. Shrinks the
 * value if it exceeds VALUE_BYTES_MAX. After an error it is unchanged. */
MUST_USE enum pawl_error lifting_shrink(struct lifting *lifting, struct bytes *value,
                                        struct pawl_diag *diag);
/* Shrinks the values of a function's turn. What is left is subject to turn_admit. */
MUST_USE enum pawl_error lifting_shrink_turn(struct lifting *lifting, struct bytes *turn,
                                             struct pawl_diag *diag);
MUST_USE enum pawl_error lifting_seal(struct lifting *lifting, struct bytes *value,
                                      struct pawl_diag *diag);

/* Shrinks and seals the output of a step. */
MUST_USE enum pawl_error lifting_take(struct lifting *lifting, struct bytes *value,
                                      struct pawl_diag *diag);
/* The same for the value of a start or a repair, which may be empty. Someone may have copied it
 * from a run that was shown, so a summary in it is PAWL_E_INVALID. */
MUST_USE enum pawl_error lifting_take_given(struct lifting *lifting, struct bytes *value,
                                            struct pawl_diag *diag);
/* The same for what json_read_large has returned, which needs no second check. */
MUST_USE enum pawl_error lifting_take_parsed(struct lifting *lifting, struct bytes *value,
                                             struct pawl_diag *diag);

#endif
