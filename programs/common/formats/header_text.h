/* Takes the text of headers apart. Pure. */
#ifndef PAWL_FORMATS_HEADER_TEXT_H
#define PAWL_FORMATS_HEADER_TEXT_H

#include <strings.h>

#include "proto/base/bytes.h"

static inline struct bytes rest_of(struct bytes text, size_t skipped)
{
    return bytes_of(text.data + skipped, text.size - skipped);
}

static inline struct bytes trimmed(struct bytes text)
{
    while (text.size > 0 && text.data[0] <= ' ')
        text = rest_of(text, 1);
    while (text.size > 0 && text.data[text.size - 1] <= ' ')
        text.size--;
    return text;
}

static inline bool is_word(struct bytes text, const char *word)
{
    text = trimmed(text);
    return text.size == strlen(word) && strncasecmp((const char *)text.data, word, text.size) == 0;
}

/* Moves `rest` past the first separator, and gives what precedes it. Returns false without one. */
static inline bool until_take(struct bytes *rest, struct bytes separator, struct bytes *taken_out)
{
    const uint8_t *found =
        rest->size > 0 ? memmem(rest->data, rest->size, separator.data, separator.size) : NULL;
    if (found == NULL)
        return false;
    *taken_out = bytes_of(rest->data, (size_t)(found - rest->data));
    *rest = rest_of(*rest, taken_out->size + separator.size);
    return true;
}

#endif
