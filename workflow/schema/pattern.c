#include "workflow/schema/pattern.h"

#include <stdio.h>

#include "workflow/expression/data/text.h"

#define WORD        "0-9A-Z_a-z"
#define WORD_BEFORE "(?<=[" WORD "])"
#define WORD_AFTER  "(?=[" WORD "])"
#define NONE_BEFORE "(?<![" WORD "])"
#define NONE_AFTER  "(?![" WORD "])"
#define SPACE                                                                                      \
    "\\t-\\r \\x{a0}\\x{1680}\\x{2000}-\\x{200a}\\x{2028}\\x{2029}\\x{202f}\\x{205f}\\x{3000}"     \
    "\\x{feff}"

/* What differs between the dialects, outside and inside of brackets. NULL: nothing does. */
static const struct replacement {
    const char *from, *outside, *inside;
} replacements[] = {
    {"\\d", "[0-9]", "0-9"},
    {"\\D", "[^0-9]", "\\x{0}-/:-\\x{10ffff}"},
    {"\\w", "[" WORD "]", WORD},
    {"\\W", "[^" WORD "]", "\\x{0}-/:-@\\[-\\^`{-\\x{10ffff}"},
    {"\\s", "[" SPACE "]", SPACE},
    {"\\S", "[^" SPACE "]",
     "\\x{0}-\\x{8}\\x{e}-\\x{1f}!-\\x{9f}\\x{a1}-\\x{167f}\\x{1681}-\\x{1fff}\\x{200b}-\\x{2027}"
     "\\x{202a}-\\x{202e}\\x{2030}-\\x{205e}\\x{2060}-\\x{2fff}\\x{3001}-\\x{fefe}"
     "\\x{ff00}-\\x{10ffff}"},
    {"\\b", "(?:" WORD_BEFORE NONE_AFTER "|" NONE_BEFORE WORD_AFTER ")", NULL},
    {"\\B", "(?:" WORD_BEFORE WORD_AFTER "|" NONE_BEFORE NONE_AFTER ")", NULL},
    {"\\v", "\\x{b}", "\\x{b}"},
    {"\\p{Script=", "\\p{", "\\p{"},
    {"\\P{Script=", "\\P{", "\\P{"},
    {"\\p{sc=", "\\p{", "\\p{"},
    {"\\P{sc=", "\\P{", "\\P{"},
    {"\\p{General_Category=", "\\p{", "\\p{"},
    {"\\P{General_Category=", "\\P{", "\\P{"},
    {"\\p{gc=", "\\p{", "\\p{"},
    {"\\P{gc=", "\\P{", "\\P{"},
    {"$", "\\z", NULL},
    {".", "[^\\n\\r\\x{2028}\\x{2029}]", NULL},
};

struct translation {
    struct bytes rest;
    struct text out;
    bool is_in_brackets;
};

static bool take(struct bytes *text, const char *prefix)
{
    const size_t size = strlen(prefix);
    if (!bytes_have_prefix(*text, bytes_of(prefix, size)))
        return false;
    *text = bytes_of(text->data + size, text->size - size);
    return true;
}

static void copy(struct translation *translation, size_t size)
{
    struct bytes *rest = &translation->rest;
    size = size < rest->size ? size : rest->size;
    text_append(&translation->out, bytes_of(rest->data, size));
    *rest = bytes_of(rest->data + size, rest->size - size);
}

/* Takes `prefix` and `least` to `most` hexadecimal digits, or nothing. */
static bool hex_take(struct bytes *text, const char *prefix, size_t least, size_t most,
                     uint32_t *code_out)
{
    struct bytes rest = *text;
    uint32_t code = 0;
    size_t count = 0;
    if (!take(&rest, prefix))
        return false;
    for (; count < most && count < rest.size; count++) {
        const uint32_t c = rest.data[count], lower = c | 0x20;
        if ((c < '0' || c > '9') && (lower < 'a' || lower > 'f'))
            break;
        code = code * 16 + (c <= '9' ? c - '0' : lower - 'a' + 10);
    }
    if (count < least)
        return false;
    *text = bytes_of(rest.data + count, rest.size - count);
    *code_out = code;
    return true;
}

/* Translates \xe9, \u00e9, \u{1f600} and surrogate pairs. */
static bool code_translate(struct translation *translation)
{
    struct bytes rest = translation->rest;
    uint32_t code, low;
    char escape[16];
    if (!hex_take(&rest, "\\x", 2, 2, &code) && !hex_take(&rest, "\\u", 4, 4, &code) &&
        !(hex_take(&rest, "\\u{", 1, 6, &code) && take(&rest, "}")))
        return false;
    translation->rest = rest;
    if (code >> 10 == 0xd800 >> 10 && hex_take(&rest, "\\u", 4, 4, &low) &&
        low >> 10 == 0xdc00 >> 10) {
        code = 0x10000 + ((code & 0x3ff) << 10) + (low & 0x3ff);
        translation->rest = rest;
    }
    snprintf(escape, sizeof escape, "\\x{%x}", code);
    text_append(&translation->out, bytes_string(escape));
    return true;
}

static bool replacement_translate(struct translation *translation)
{
    for (size_t i = 0; i < sizeof replacements / sizeof replacements[0]; i++) {
        const struct replacement *row = &replacements[i];
        const char *to = translation->is_in_brackets ? row->inside : row->outside;
        if (to == NULL || translation->rest.data[0] != (uint8_t)row->from[0] ||
            !take(&translation->rest, row->from))
            continue;
        text_append(&translation->out, bytes_string(to));
        /* In [\w-.], the hyphen is a character. */
        if (translation->is_in_brackets && strchr("dDwWsS", row->from[1]) != NULL &&
            take(&translation->rest, "-"))
            text_append(&translation->out, BYTES_LITERAL("\\-"));
        return true;
    }
    return false;
}

static const uint8_t *find(struct bytes text, const char *part)
{
    return text.size > 0 ? memmem(text.data, text.size, part, strlen(part)) : NULL;
}

/* In ECMA-262, [^] is any character. In the other dialect, a `]` that comes first is a member, as
 * in []a] and [^]a]: that reading is kept where a later `]` closes the brackets. */
static void brackets_open(struct translation *translation)
{
    struct bytes rest = translation->rest;
    const bool is_negated = take(&rest, "[^");
    const size_t size = is_negated ? 2 : 1;
    if (!is_negated)
        (void)take(&rest, "[");
    const bool has_bracket = take(&rest, "]");
    const uint8_t *close = has_bracket ? find(rest, "]") : NULL;
    if (has_bracket &&
        (close == NULL || find(bytes_of(rest.data, (size_t)(close - rest.data)), "[") != NULL) &&
        !bytes_have_prefix(rest, BYTES_LITERAL("["))) {
        text_append(&translation->out, bytes_string(is_negated ? "\\O" : "[^\\x{0}-\\x{10ffff}]"));
        translation->rest = rest;
        return;
    }
    translation->is_in_brackets = true;
    copy(translation, size + has_bracket);
}

/* Returns the size of a class such as [:alpha:] at the start of `text`, or 0. */
static size_t posix_class_size(struct bytes text)
{
    size_t size = 2;
    if (!bytes_have_prefix(text, BYTES_LITERAL("[:")))
        return 0;
    while (size < text.size &&
           (text.data[size] == '^' || (text.data[size] >= 'a' && text.data[size] <= 'z')))
        size++;
    return bytes_have_prefix(bytes_of(text.data + size, text.size - size), BYTES_LITERAL(":]"))
               ? size + 2
               : 0;
}

/* Inline options and \Q change what `.`, `$` and `[` mean. Such a pattern is not ECMA-262. */
static bool has_inline_options(struct bytes pattern)
{
    for (size_t i = 0; i + 2 < pattern.size; i++) {
        if (pattern.data[i] != '(' || pattern.data[i + 1] != '?')
            continue;
        size_t at = i + 2;
        while (at + 1 < pattern.size && (pattern.data[at] == 'i' || pattern.data[at] == '-'))
            at++;
        if (pattern.data[at] != 0 && strchr("msx#", pattern.data[at]) != NULL)
            return true;
    }
    return find(pattern, "\\Q") != NULL;
}

bool pattern_translate(struct work *work, struct bytes pattern, struct datum *translated_out)
{
    struct translation translation = {.rest = pattern, .out = {.work = work}};
    *translated_out = datum_text(pattern);
    if (!work_charge_elements(work, pattern.size))
        return false;
    if (pattern.size > REGEX_BYTES_MAX || has_inline_options(pattern))
        return true;
    while (translation.rest.size > 0) {
        const uint8_t c = translation.rest.data[0];
        if ((c == '\\' || c == '$' || c == '.') &&
            (replacement_translate(&translation) || code_translate(&translation)))
            continue;
        if (c == '[' && !translation.is_in_brackets) {
            brackets_open(&translation);
            continue;
        }
        const size_t class_size = posix_class_size(translation.rest);
        translation.is_in_brackets &= c != ']';
        copy(&translation, class_size > 0 ? class_size : c == '\\' ? 2 : 1);
    }
    return translation.out.size > REGEX_BYTES_MAX || text_take(&translation.out, translated_out);
}
