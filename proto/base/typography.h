/* Characters that word processors, chats and wikis substitute for ASCII punctuation. */
#ifndef PAWL_PROTO_TYPOGRAPHY_H
#define PAWL_PROTO_TYPOGRAPHY_H

#include "proto/base/bytes.h"

/* Returns true for U+2000 + first to U+2000 + last, both below 0x40. */
static inline bool starts_with_punctuation(struct bytes text, uint8_t first, uint8_t last)
{
    return text.size >= 3 && bytes_have_prefix(text, BYTES_LITERAL("\xe2\x80")) &&
           text.data[2] >= 0x80 + first && text.data[2] <= 0x80 + last;
}

/* Curly quotes and guillemets. */
static inline bool starts_with_typographic_quote(struct bytes text)
{
    return starts_with_punctuation(text, 0x18, 0x1f) || starts_with_punctuation(text, 0x39, 0x3a) ||
           bytes_have_prefix(text, BYTES_LITERAL("\xc2\xab")) ||
           bytes_have_prefix(text, BYTES_LITERAL("\xc2\xbb"));
}

/* No-break, fixed-width, zero-width and ideographic spaces. */
static inline bool starts_with_unusual_space(struct bytes text)
{
    return starts_with_punctuation(text, 0x00, 0x0b) || starts_with_punctuation(text, 0x2f, 0x2f) ||
           bytes_have_prefix(text, BYTES_LITERAL("\xc2\xa0")) ||
           bytes_have_prefix(text, BYTES_LITERAL("\xe3\x80\x80")) ||
           bytes_have_prefix(text, BYTES_LITERAL("\xef\xbb\xbf"));
}

/* Dashes and the minus sign. */
static inline bool starts_with_typographic_dash(struct bytes text)
{
    return starts_with_punctuation(text, 0x10, 0x15) ||
           bytes_have_prefix(text, BYTES_LITERAL("\xe2\x88\x92"));
}

#endif
