#include "workflow/filter/literal.h"

#include "proto/base/suggestion.h"
#include "proto/base/typography.h"
#include "proto/text/yaml_scalar.h"
#include "proto/value/number.h"

#define DIGITS  "0123456789"
#define LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"

static struct bytes after(struct bytes text, size_t size)
{
    return bytes_of(text.data + size, text.size - size);
}

/* Returns how many bytes at the start of `text` are among `characters`. */
static size_t span_of(struct bytes text, const char *characters)
{
    size_t size = 0;
    while (size < text.size && text.data[size] != 0 && strchr(characters, text.data[size]) != NULL)
        size++;
    return size;
}

static bool consists_of(struct bytes text, const char *characters)
{
    return span_of(text, characters) == text.size;
}

static struct bytes unsigned_part(struct bytes word)
{
    return after(word, span_of(word, "+-") > 0);
}

static bool is_decimal(struct bytes word)
{
    const struct bytes digits = unsigned_part(word);
    const size_t whole = span_of(digits, DIGITS);
    if (whole == digits.size)
        return whole > 0;
    return digits.data[whole] == '.' && digits.size > 1 &&
           consists_of(after(digits, whole + 1), DIGITS);
}

/* Returns true if printing the number would not give the word back. */
static bool is_code(struct bytes word)
{
    const struct bytes digits = unsigned_part(word);
    const size_t whole = span_of(digits, DIGITS);
    return word.data[0] == '+' || (whole > 1 && digits.data[0] == '0') || whole > 18 ||
           (whole < digits.size && digits.data[digits.size - 1] == '0');
}

static bool number_take(struct buffer *packed, struct value_head *number_out)
{
    struct value_cursor cursor = value_cursor_of(buffer_bytes(packed));
    const bool is_read =
        !packed->is_failed && packed->size > 0 && value_next(&cursor, number_out) == PAWL_OK;
    buffer_done(packed);
    return is_read && (number_out->kind == VALUE_INTEGER || number_out->kind == VALUE_UNSIGNED ||
                       number_out->kind == VALUE_FLOAT);
}

/* Reads exponents, hexadecimal digits, underscores between digits and a typographic minus. */
static bool unusual_number_read(struct bytes word, struct value_head *number_out)
{
    uint8_t ascii[64];
    size_t size = 0;
    struct buffer packed = {.limit = 0};
    if (starts_with_typographic_dash(word)) {
        ascii[size++] = '-';
        word = after(word, 3);
    }
    if (word.size >= sizeof ascii)
        return false;
    for (size_t i = 0; i < word.size; i++)
        if (word.data[i] != '_' || i == 0 || span_of(after(word, i + 1), DIGITS) != 3)
            ascii[size++] = word.data[i];
    const char *problem = yaml_scalar_pack(bytes_of(ascii, size), &packed);
    return number_take(&packed, number_out) && problem == NULL;
}

/* Digits with a currency sign, a unit or several dots as thousands separators. */
static bool is_quantity(struct bytes word)
{
    struct bytes rest = unsigned_part(word);
    const bool has_currency = rest.size > 0 && (rest.data[0] == 0xc2 || rest.data[0] == 0xe2);
    while (has_currency && rest.size > 0 && rest.data[0] >= 0x80)
        rest = after(rest, 1);
    if (span_of(rest, DIGITS) == 0)
        return false;
    const struct bytes unit = after(rest, span_of(rest, DIGITS "."));
    if (unit.size > 0)
        return unit.size <= 3 && (consists_of(unit, LETTERS) || unit.data[0] >= 0x80);
    for (rest = after(rest, span_of(rest, DIGITS));
         rest.size >= 4 && span_of(after(rest, 1), DIGITS) == 3;)
        rest = after(rest, 4);
    return has_currency || rest.size == 0;
}

enum literal_kind literal_classify(struct bytes word, struct value_head *number_out)
{
    struct buffer packed = {.limit = 0};
    if (!is_decimal(word))
        return unusual_number_read(word, number_out) ? LITERAL_AMBIGUOUS
               : is_quantity(word)                   ? LITERAL_QUANTITY
                                                     : LITERAL_TEXT;
    const bool is_read = number_read(word, &packed);
    if (!number_take(&packed, number_out) || !is_read)
        return LITERAL_TOO_LARGE;
    return is_code(word) ? LITERAL_CODE : LITERAL_NUMBER;
}

bool literal_remove_ago(struct bytes *text)
{
    static const char spaces[] = " \t\r\n";
    if (text->size < 4 || span_of(after(*text, text->size - 4), spaces) != 1 ||
        !word_is(after(*text, text->size - 3), "ago"))
        return false;
    for (text->size -= 4; text->size > 0 && consists_of(after(*text, text->size - 1), spaces);)
        text->size--;
    return true;
}

/* Timestamps are printed in milliseconds. A bound without finer digits covers its whole
 * millisecond, so that a run is neither before nor after the time that is printed for it. */
uint64_t literal_bound_us(int64_t us, enum filter_order order)
{
    if (us < 0)
        return 0;
    return (uint64_t)us + (us % 1000 == 0 && (order == IS_AT_MOST || order == IS_ABOVE) ? 999 : 0);
}
