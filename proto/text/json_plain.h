/* Finds the end of the part of a JSON string that needs no escape. */
#ifndef PAWL_PROTO_JSON_PLAIN_H
#define PAWL_PROTO_JSON_PLAIN_H

#include "proto/base/bytes.h"

static inline bool json_is_escaped(uint8_t byte)
{
    return byte < 0x20 || byte == '"' || byte == '\\' || byte == 0x7f;
}

/* Returns the offset of the first byte from `at` on that is escaped, or the size of the text. */
static inline size_t json_plain_end(struct bytes text, size_t at)
{
    const uint64_t ones = 0x0101010101010101u;
    for (; at + sizeof ones <= text.size; at += sizeof ones) {
        /* A subtraction sets the high bit of a byte below its subtrahend. The borrow can also mark
         * later bytes, so only the first mark counts. */
        const uint64_t word = le64_get(text.data + at);
        const uint64_t below = (word - 0x20 * ones) | ((word ^ '"' * ones) - ones) |
                               ((word ^ '\\' * ones) - ones) | ((word ^ 0x7f * ones) - ones);
        const uint64_t marks = below & ~word & 0x80 * ones;
        if (marks != 0)
            return at + (size_t)__builtin_ctzll(marks) / 8;
    }
    while (at < text.size && !json_is_escaped(text.data[at]))
        at++;
    return at;
}

#endif
