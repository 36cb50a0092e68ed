/* A hash of what a value means, whatever its spelling. Sums are stored, so they must not change. */
#ifndef PAWL_PROTO_VALUE_SUM_H
#define PAWL_PROTO_VALUE_SUM_H

#include "proto/base/bytes.h"

enum { MEMBER_SUM_BYTES = 8 }; /* a large member's ID ends with its sum (large/member.h) */

/* Returns the same sum for values that value_equal finds equal. The sum is not cryptographic.
 * A handle counts as its member, so a stored value has the sum of the whole one.
 * Accepts bytes that are not a checked value, and sums them up to the first error. */
uint64_t value_sum(struct bytes value);

#endif
