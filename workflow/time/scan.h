/* Cursor functions for the parsers of this folder. Each advances `text` past what it accepts. */
#ifndef PAWL_WORKFLOW_TIME_SCAN_H
#define PAWL_WORKFLOW_TIME_SCAN_H

#include "proto/base/bytes.h"

static inline void scan_skip(struct bytes *text, size_t count)
{
    text->data += count;
    text->size -= count;
}

/* Accepts one of `characters`. */
static inline bool scan_any(struct bytes *text, const char *characters)
{
    if (text->size == 0 || text->data[0] == 0 || strchr(characters, text->data[0]) == NULL)
        return false;
    scan_skip(text, 1);
    return true;
}

static inline void scan_spaces(struct bytes *text)
{
    while (scan_any(text, " "))
        ;
}

/* Accepts up to `most` decimal digits, at most 9, and returns how many it accepted. */
static inline size_t scan_digits(struct bytes *text, size_t most, int *number_out)
{
    size_t count = 0;
    *number_out = 0;
    for (; count < most && text->size > 0 && text->data[0] >= '0' && text->data[0] <= '9';
         count++, scan_skip(text, 1))
        *number_out = *number_out * 10 + (text->data[0] - '0');
    return count;
}

/* Accepts the digits after a decimal sign, truncated to millionths. Returns false if there are
 * none. */
static inline bool scan_fraction(struct bytes *text, int *millionths_out)
{
    const size_t size = text->size;
    int digit;
    *millionths_out = 0;
    for (int weight = 100000; scan_digits(text, 1, &digit) == 1; weight /= 10)
        *millionths_out += digit * weight;
    return text->size < size;
}

#endif
