#include "workflow/expression/data/numeric_string.h"

#include "workflow/expression/data/datum.h"
#include "workflow/time/timestamp.h"

/* Longer strings are not looked at, because this work is not charged. Longer exponents occur only
 * in identifiers, such as the hexadecimal "12e4567". */
enum { NUMERIC_BYTES_MAX = 100, EXPONENT_DIGITS_MAX = 3 };

/* The value is sign * 0.DIGITS * 10^exponent. The digits have no zeros at their ends. */
struct decimal {
    int sign, exponent;
    size_t digit_count;
    uint8_t digits[NUMERIC_BYTES_MAX];
};

static bool character_skip(struct bytes text, size_t *at, char one, char other)
{
    const bool is_there =
        *at < text.size && (text.data[*at] == (uint8_t)one || text.data[*at] == (uint8_t)other);

    *at += is_there;
    return is_there;
}

static int sign_take(struct bytes text, size_t *at)
{
    return character_skip(text, at, '-', '+') && text.data[*at - 1] == '-' ? -1 : 1;
}

static struct bytes digits_take(struct bytes text, size_t *at)
{
    const size_t begin = *at;

    while (*at < text.size && text.data[*at] >= '0' && text.data[*at] <= '9')
        ++*at;
    return bytes_of(text.data + begin, *at - begin);
}

static void digits_append(struct decimal *decimal, struct bytes digits)
{
    for (size_t i = 0; i < digits.size; i++)
        if (decimal->digit_count == 0 && digits.data[i] == '0')
            decimal->exponent--;
        else
            decimal->digits[decimal->digit_count++] = digits.data[i];
}

static bool exponent_add(struct bytes text, size_t *at, struct decimal *decimal)
{
    const int sign = sign_take(text, at);
    const struct bytes digits = digits_take(text, at);
    if (digits.size == 0 || digits.size > EXPONENT_DIGITS_MAX)
        return false;

    int exponent = 0;
    for (size_t i = 0; i < digits.size; i++)
        exponent = exponent * 10 + (digits.data[i] - '0');
    decimal->exponent += sign * exponent;
    return true;
}

static bool decimal_parse(const struct datum *datum, struct decimal *decimal)
{
    if (datum->kind != DATUM_STRING || datum->size > NUMERIC_BYTES_MAX)
        return false;

    const struct bytes text = datum_bytes(*datum);
    struct bytes fraction = {NULL, 0};
    size_t at = 0;
    decimal->sign = sign_take(text, &at);
    const struct bytes whole = digits_take(text, &at);
    if (character_skip(text, &at, '.', '.'))
        fraction = digits_take(text, &at);
    if (whole.size + fraction.size == 0)
        return false;

    decimal->exponent = (int)whole.size;
    decimal->digit_count = 0;
    digits_append(decimal, whole);
    digits_append(decimal, fraction);
    while (decimal->digit_count > 0 && decimal->digits[decimal->digit_count - 1] == '0')
        decimal->digit_count--;
    if (decimal->digit_count == 0)
        decimal->sign = 0;

    if (character_skip(text, &at, 'e', 'E') && !exponent_add(text, &at, decimal))
        return false;
    return at == text.size;
}

bool is_numeric_string(const struct datum *datum)
{
    struct decimal ignored;

    return decimal_parse(datum, &ignored);
}

bool is_numeric_string_with_number(const struct datum *a, const struct datum *b)
{
    return datum_is_number(*a) ? is_numeric_string(b) : datum_is_number(*b) && is_numeric_string(a);
}

bool numeric_strings_compare(const struct datum *a, const struct datum *b, int *order_out)
{
    struct decimal left, right;
    if (!decimal_parse(a, &left) || !decimal_parse(b, &right))
        return false;

    if (left.sign != right.sign)
        *order_out = left.sign - right.sign;
    else if (left.exponent != right.exponent)
        *order_out = left.sign * (left.exponent - right.exponent);
    else
        *order_out = left.sign * bytes_compare(bytes_of(left.digits, left.digit_count),
                                               bytes_of(right.digits, right.digit_count));
    return true;
}

static bool instant_parse(const struct datum *datum, uint64_t *us_out)
{
    return datum->kind == DATUM_STRING && datum->size <= NUMERIC_BYTES_MAX &&
           timestamp_parse_instant(datum_bytes(*datum), us_out) == NULL;
}

bool timestamps_compare(const struct datum *a, const struct datum *b, int *order_out)
{
    enum { SECOND_US = 1000 * 1000 };
    uint64_t left_us, right_us;
    if (!instant_parse(a, &left_us) || !instant_parse(b, &right_us))
        return false;

    *order_out = (left_us >= right_us + SECOND_US) - (right_us >= left_us + SECOND_US);
    return *order_out != 0;
}
