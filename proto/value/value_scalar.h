/* Steps over the common scalars of MessagePack without decoding them. */
#ifndef PAWL_PROTO_VALUE_SCALAR_H
#define PAWL_PROTO_VALUE_SCALAR_H

#include "proto/value/value.h"

enum { SHORT_SCALAR_BYTES_MAX = 32, FLOAT64_FORM = 0xcb };

static inline bool is_short_string(uint8_t first)
{
    return (first & 0xe0) == 0xa0;
}

/* Returns the size of the null, boolean, integer, float64 or string of up to 31 bytes that starts
 * with this byte, or 0 for anything else. */
static inline size_t short_scalar_bytes(uint8_t first)
{
    static const uint8_t wide[32] = {1, 0, 1, 1, [FLOAT64_FORM & 0x1f] = 9, 2, 3, 5, 9, 2, 3, 5, 9};
    if (is_short_string(first))
        return first - 0x9fU;
    if (first < 0x80 || first >= 0xe0)
        return 1;
    return first < 0xc0 ? 0 : wide[first & 0x1f];
}

/* Skips up to `count_max` such scalars, and returns how many. It stops early near the end. */
static inline uint64_t short_scalars_skip(struct value_cursor *cursor, uint64_t count_max)
{
    const uint8_t *at = cursor->at;
    uint64_t count = 0;
    for (; count < count_max && cursor->end - at >= SHORT_SCALAR_BYTES_MAX; count++) {
        const size_t size = short_scalar_bytes(*at);
        if (size == 0)
            break;
        at += size;
    }
    cursor->at = at;
    return count;
}

#endif
