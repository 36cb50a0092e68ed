#include "workflow/expression/data/numeric_string.h"

#include "workflow/expression/data/datum.h"

/* Longer strings are not looked at, because this work is not charged. */
enum { NUMERIC_BYTES_MAX = 100 };

static bool character_skip(struct bytes text, size_t *at, char one, char other)
{
    const bool is_there =
        *at < text.size && (text.data[*at] == (uint8_t)one || text.data[*at] == (uint8_t)other);

    *at += is_there;
    return is_there;
}

static bool digits_skip(struct bytes text, size_t *at)
{
    const size_t begin = *at;

    while (*at < text.size && text.data[*at] >= '0' && text.data[*at] <= '9')
        ++*at;
    return *at > begin;
}

static bool is_numeric_string(const struct datum *datum)
{
    if (datum->kind != DATUM_STRING || datum->size > NUMERIC_BYTES_MAX)
        return false;

    const struct bytes text = datum_bytes(*datum);
    size_t at = 0;
    (void)character_skip(text, &at, '-', '+');
    bool has_digits = digits_skip(text, &at);
    if (character_skip(text, &at, '.', '.'))
        has_digits |= digits_skip(text, &at);

    if (has_digits && character_skip(text, &at, 'e', 'E')) {
        (void)character_skip(text, &at, '-', '+');
        has_digits = digits_skip(text, &at);
    }
    return has_digits && at == text.size;
}

bool is_numeric_string_with_number(const struct datum *a, const struct datum *b)
{
    return datum_is_number(*a) ? is_numeric_string(b) : datum_is_number(*b) && is_numeric_string(a);
}
