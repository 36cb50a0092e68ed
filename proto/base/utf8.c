/* ASCII goes by eight bytes at a time; anything else is checked one sequence at a time against the
 * well-formed byte ranges (Unicode, table 3-7), which leave no overlong form and no surrogate.
 */
#include "proto/base/utf8.h"

#include "proto/base/limits.h"

static bool is_continuation(uint8_t byte)
{
    return (byte & 0xc0) == 0x80;
}

/* How the first byte of a character limits the second; size 0: it begins none. */
struct lead {
    size_t size;
    uint8_t low, high;
};

static struct lead lead_of(uint8_t first)
{
    if (first < 0xc2 || first > 0xf4)
        return (struct lead){0};
    return (struct lead){.size = first < 0xe0   ? 2
                                 : first < 0xf0 ? 3
                                                : 4,
                         .low = first == 0xe0   ? 0xa0
                                : first == 0xf0 ? 0x90
                                                : 0x80,
                         .high = first == 0xed   ? 0x9f
                                 : first == 0xf4 ? 0x8f
                                                 : 0xbf};
}

/* The length of the well-formed sequence of two or more bytes at `at`, or 0. */
static size_t sequence_size(const uint8_t *at, size_t left)
{
    const struct lead lead = lead_of(at[0]);
    if (lead.size == 0 || left < lead.size || at[1] < lead.low || at[1] > lead.high)
        return 0;
    for (size_t i = 2; i < lead.size; i++)
        if (!is_continuation(at[i]))
            return 0;
    return lead.size;
}

/* What one replacement character stands for: as much as could have begun a character. */
static size_t broken_size(const uint8_t *at, size_t left)
{
    const struct lead lead = lead_of(at[0]);
    if (lead.size == 0 || left < 2 || at[1] < lead.low || at[1] > lead.high)
        return 1;
    return lead.size == 4 && left > 2 && is_continuation(at[2]) ? 3 : 2;
}

static inline uint64_t high_bits_of_four(const uint8_t *at)
{
    uint32_t bytes;
    memcpy(&bytes, at, sizeof bytes);
    return bytes & 0x80808080u;
}

static inline uint64_t high_bits_of_eight(const uint8_t *at)
{
    uint64_t bytes;
    memcpy(&bytes, at, sizeof bytes);
    return bytes & 0x8080808080808080u;
}

static inline bool is_ascii(const uint8_t *eight)
{
    return high_bits_of_eight(eight) == 0;
}

/* The last step overlaps the one before it, so that no size needs a tail of single bytes. */
static inline bool all_is_ascii(struct bytes text)
{
    uint64_t high = 0;
    if (text.size >= 8) {
        for (size_t i = 0; i < text.size - 8; i += 8)
            high |= high_bits_of_eight(text.data + i);
        high |= high_bits_of_eight(text.data + text.size - 8);
    } else if (text.size >= 4) {
        high = high_bits_of_four(text.data) | high_bits_of_four(text.data + text.size - 4);
    } else {
        for (size_t i = 0; i < text.size; i++)
            high |= text.data[i] & 0x80u;
    }
    return high == 0;
}

static size_t ascii_prefix(const uint8_t *at, size_t size)
{
    size_t i = 0;
    while (size - i >= 8 && is_ascii(at + i))
        i += 8;
    if (size >= 8 && size - i < 8 && is_ascii(at + size - 8))
        return size;
    while (i < size && at[i] < 0x80)
        i++;
    return i;
}

size_t utf8_valid_size(struct bytes text)
{
    size_t i = 0;
    while (i < text.size) {
        i += ascii_prefix(text.data + i, text.size - i);
        if (i == text.size)
            break;
        const size_t size = sequence_size(text.data + i, text.size - i);
        if (size == 0)
            break;
        i += size;
    }
    return i;
}

bool utf8_is_valid(struct bytes text)
{
    return all_is_ascii(text) || utf8_valid_size(text) == text.size;
}

bool utf8_is_name(struct bytes text)
{
    return text.size > 0 && text.size <= NAME_BYTES_MAX && utf8_is_valid(text) &&
           memchr(text.data, '\0', text.size) == NULL;
}

struct bytes utf8_cut(struct bytes text, size_t size_max)
{
    if (text.size <= size_max)
        return text;
    size_t size = size_max;
    while (size > 0 && is_continuation(text.data[size]))
        size--;
    return bytes_of(text.data, size);
}

static struct bytes last_part(struct bytes text, size_t size_max)
{
    if (text.size <= size_max)
        return text;
    size_t begin = text.size - size_max;
    while (begin < text.size && is_continuation(text.data[begin]))
        begin++;
    return bytes_of(text.data + begin, text.size - begin);
}

void utf8_repair(struct bytes text, struct buffer *out)
{
    static const struct bytes replacement = BYTES_INITIAL("\xef\xbf\xbd");
    while (true) {
        const size_t size = utf8_valid_size(text);
        buffer_append(out, text.data, size);
        if (size == text.size)
            return;
        buffer_append(out, replacement.data, replacement.size);
        const size_t bad = size + broken_size(text.data + size, text.size - size);
        text = bytes_of(text.data + bad, text.size - bad);
    }
}

static const struct bytes ellipsis = BYTES_INITIAL("\xe2\x80\xa6");

void utf8_keep_first(struct bytes text, size_t size_max, struct buffer *out)
{
    const size_t begin = out->size;
    utf8_repair(text, out);
    if (out->is_failed || out->size - begin <= size_max)
        return;
    const struct bytes whole = bytes_of(out->data + begin, out->size - begin);
    out->size = begin + utf8_cut(whole, size_max - ellipsis.size).size;
    buffer_append(out, ellipsis.data, ellipsis.size);
}

void utf8_keep_last(struct bytes text, size_t size_max, struct buffer *out)
{
    const size_t begin = out->size;
    utf8_repair(text, out);
    if (out->is_failed || out->size - begin <= size_max)
        return;
    const struct bytes whole = bytes_of(out->data + begin, out->size - begin);
    const struct bytes last = last_part(whole, size_max - ellipsis.size);
    memcpy(out->data + begin, ellipsis.data, ellipsis.size);
    memmove(out->data + begin + ellipsis.size, last.data, last.size);
    out->size = begin + ellipsis.size + last.size;
}
