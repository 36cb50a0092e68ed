/* JSON text to a value: a state per thing that may come next, no recursion.
 *
 * A string with escapes is walked twice: once to check it and to know its size, once to write it
 * behind its head.
 */
#include <float.h>

#include "proto/base/text_place.h"
#include "proto/text/json.h"
#include "proto/text/json_large.h"
#include "proto/text/json_plain.h"
#include "proto/text/json_quoting.h"
#include "proto/value/number.h"
#include "proto/value/pack_at.h"
#include "proto/value/value_scalar.h"

enum {
    SHORT_STRING_BYTES_MAX = 31, /* its head is one byte */
    SAFE_DIGITS_MAX = 19,        /* always fit into 64 bits */
    REPLACEMENT_CHARACTER = 0xfffd,
};

enum expect {
    EXPECT_VALUE,
    EXPECT_FIRST_ELEMENT, /* or the end of the array */
    EXPECT_FIRST_KEY,     /* or the end of the object */
    EXPECT_KEY,
    EXPECT_AFTER, /* a comma, or the end of what is open */
    EXPECT_END,
};

struct reader {
    struct bytes text;
    size_t at;
    struct value_builder *builder;
    struct pawl_diag *diag;
    enum expect expect;
    struct json_quoting *quoting; /* may be NULL */
    bool rejects_rounding;
    bool is_large;
};

static enum pawl_error fail_at(const struct reader *reader, size_t offset, enum pawl_error error,
                               const char *what)
{
    text_place_tell(reader->text, offset, reader->diag);
    return diag_fail(reader->diag, error, "%s", what);
}

static enum pawl_error fail(const struct reader *reader, const char *what)
{
    return fail_at(reader, reader->at, PAWL_E_INVALID, what);
}

static enum pawl_error builder_fail(const struct reader *reader, enum pawl_error error)
{
    return fail_at(reader, reader->builder->problem_mark, error, reader->builder->problem);
}

/* The byte at the place of reading; 0, which no JSON text has outside of errors, at its end. */
static uint8_t peek(const struct reader *reader)
{
    return reader->at < reader->text.size ? reader->text.data[reader->at] : 0;
}

static inline void skip_space(struct reader *reader)
{
    for (;; reader->at++) {
        const uint8_t c = peek(reader);
        if (c != ' ' && c != '\n' && c != '\r' && c != '\t')
            return;
    }
}

static bool is_digit(uint8_t c)
{
    return c >= '0' && c <= '9';
}

static int hex_digit(uint8_t c)
{
    if (is_digit(c))
        return c - '0';
    const uint8_t lower = c | 0x20;
    return lower >= 'a' && lower <= 'f' ? lower - 'a' + 10 : -1;
}

/* Four hexadecimal digits at an offset, or -1. */
static int32_t hex_unit(struct bytes text, size_t at)
{
    int32_t unit = 0;
    if (text.size < 4 || at > text.size - 4)
        return -1;
    for (size_t i = 0; i < 4; i++) {
        const int digit = hex_digit(text.data[at + i]);
        if (digit < 0)
            return -1;
        unit = unit * 16 + digit;
    }
    return unit;
}

/* What an escape stands for. */
struct escape {
    uint32_t code_point;
    size_t size;  /* of the escape, from the backslash on; 0: it is none */
    bool is_half; /* of a surrogate pair */
};

static struct escape escape_unicode(struct bytes text, size_t at)
{
    static const struct escape none, half = {REPLACEMENT_CHARACTER, 6, true};
    const int32_t unit = hex_unit(text, at + 2);
    if (unit < 0)
        return none;
    if (unit < 0xd800 || unit > 0xdfff)
        return (struct escape){(uint32_t)unit, 6, false};
    if (unit > 0xdbff || text.size - at < 12 || text.data[at + 6] != '\\' ||
        text.data[at + 7] != 'u')
        return half;
    const int32_t low = hex_unit(text, at + 8);
    if (low < 0xdc00 || low > 0xdfff)
        return half;
    return (struct escape){0x10000 + ((uint32_t)(unit - 0xd800) << 10 | (uint32_t)(low - 0xdc00)),
                           12, false};
}

static struct escape escape_at(struct bytes text, size_t at)
{
    static const char names[] = "\"\\/bfnrt";
    static const char codes[] = "\"\\/\b\f\n\r\t";
    const uint8_t letter = at + 1 < text.size ? text.data[at + 1] : 0;
    if (letter == 'u')
        return escape_unicode(text, at);
    const char *name = letter != 0 ? strchr(names, letter) : NULL;
    if (name == NULL)
        return (struct escape){0, 0, false};
    return (struct escape){(uint32_t)codes[name - names], 2, false};
}

static size_t utf8_size(uint32_t code_point)
{
    return code_point < 0x80 ? 1 : code_point < 0x800 ? 2 : code_point < 0x10000 ? 3 : 4;
}

static uint8_t *utf8_put(uint8_t *out, uint32_t code_point)
{
    static const uint8_t firsts[] = {0, 0, 0xc0, 0xe0, 0xf0};
    const size_t size = utf8_size(code_point);
    for (size_t i = size; i-- > 1; code_point >>= 6)
        out[i] = (uint8_t)(0x80 | (code_point & 0x3f));
    out[0] = (uint8_t)(firsts[size] | code_point);
    return out + size;
}

/* Check the string that begins at the place of reading, and move behind it. raw_out: what stands
 * between its quotes. */
static enum pawl_error string_scan(struct reader *reader, struct bytes *raw_out, size_t *size_out)
{
    const size_t begin = reader->at + 1;
    size_t size = 0;
    for (reader->at = begin;;) {
        const size_t plain_end = json_plain_end(reader->text, reader->at);
        size += plain_end - reader->at;
        reader->at = plain_end;
        const uint8_t c = peek(reader);
        if (c == '"')
            break;
        if (reader->at == reader->text.size)
            return fail(reader, "the string does not end");
        if (c < 0x20)
            return fail(reader, "a control character in a string must be escaped");
        if (c != '\\') {
            reader->at++;
            size++;
            continue;
        }
        const struct escape escape = escape_at(reader->text, reader->at);
        if (escape.size == 0 || (escape.is_half && reader->quoting == NULL))
            return fail(reader, "not an escape of JSON, or half of a surrogate pair");
        reader->at += escape.size;
        size += utf8_size(escape.code_point);
    }
    *raw_out = bytes_of(reader->text.data + begin, reader->at - begin);
    *size_out = size;
    reader->at++;
    return PAWL_OK;
}

static void string_unescape(struct bytes raw, uint8_t *out)
{
    for (size_t i = 0; i < raw.size;) {
        if (raw.data[i] != '\\') {
            *out++ = raw.data[i++];
            continue;
        }
        const struct escape escape = escape_at(raw, i);
        out = utf8_put(out, escape.code_point);
        i += escape.size;
    }
}

static enum pawl_error escaped_read(struct reader *reader, size_t *size_out)
{
    struct buffer *out = reader->builder->out;
    struct bytes raw = {NULL, 0};
    TRY(string_scan(reader, &raw, size_out));
    pack_string_head(out, (uint32_t)*size_out);
    uint8_t *content = buffer_extend(out, *size_out);
    if (content != NULL)
        string_unescape(raw, content);
    return PAWL_OK;
}

static inline enum pawl_error string_read(struct reader *reader, size_t *size_out)
{
    const size_t begin = reader->at + 1, end = json_plain_end(reader->text, begin);
    if (end == reader->text.size || reader->text.data[end] != '"')
        return escaped_read(reader, size_out);
    const struct bytes text = bytes_of(reader->text.data + begin, end - begin);
    uint8_t *at = text.size <= SHORT_STRING_BYTES_MAX
                      ? buffer_extend(reader->builder->out, 1 + text.size)
                      : NULL;
    if (at != NULL)
        memcpy(pack_at_string_head(at, text.size), text.data, text.size);
    else
        pack_string(reader->builder->out, text);
    reader->at = end + 1;
    *size_out = text.size;
    return PAWL_OK;
}

static enum pawl_error digits_skip(struct reader *reader)
{
    if (!is_digit(peek(reader)))
        return fail(reader, "expected a digit");
    while (is_digit(peek(reader)))
        reader->at++;
    return PAWL_OK;
}

static enum pawl_error number_scan(struct reader *reader)
{
    if (peek(reader) == '-')
        reader->at++;
    if (peek(reader) == '0')
        reader->at++;
    else
        TRY(digits_skip(reader));
    if (is_digit(peek(reader)))
        return fail(reader, "a number has no leading zeros");
    if (peek(reader) == '.') {
        reader->at++;
        TRY(digits_skip(reader));
    }
    if (peek(reader) == 'e' || peek(reader) == 'E') {
        reader->at++;
        if (peek(reader) == '+' || peek(reader) == '-')
            reader->at++;
        TRY(digits_skip(reader));
    }
    return PAWL_OK;
}

static size_t significant_digit_count(struct bytes literal)
{
    size_t count = 0, zero_count = 0;
    for (size_t i = 0; i < literal.size && (literal.data[i] | 0x20) != 'e'; i++) {
        if (literal.data[i] == '0') {
            zero_count += count > 0;
        } else if (is_digit(literal.data[i])) {
            count += zero_count + 1;
            zero_count = 0;
        }
    }
    return count;
}

/* Seventeen digits identify any double, so no program that has printed one sends more. */
static bool is_rounded(struct bytes literal)
{
    struct buffer value = {0}, text = {0};
    if (significant_digit_count(literal) <= DBL_DECIMAL_DIG)
        return false;

    if (number_read(literal, &value) && !value.is_failed)
        json_write(buffer_bytes(&value), JSON_COMPACT, &text);
    const bool is_kept = bytes_equal(buffer_bytes(&text), literal);
    buffer_done(&value);
    buffer_done(&text);
    return !is_kept;
}

static enum pawl_error number_take(struct reader *reader)
{
    const size_t begin = reader->at;
    TRY(number_scan(reader));
    const struct bytes literal = bytes_of(reader->text.data + begin, reader->at - begin);
    uint64_t integer = 0;
    size_t count = 0;
    while (count < literal.size && count < SAFE_DIGITS_MAX && is_digit(literal.data[count]))
        integer = integer * 10 + (uint64_t)(literal.data[count++] - '0');
    if (count == literal.size) {
        pack_unsigned(reader->builder->out, integer);
    } else if (reader->quoting != NULL && reader->quoting->is_quoted(literal)) {
        pack_string(reader->builder->out, literal);
        reader->quoting->count++;
    } else if (reader->rejects_rounding && is_rounded(literal)) {
        return fail_at(reader, begin, PAWL_E_INVALID,
                       "this number has more than 17 significant digits, and would be rounded; "
                       "send it as a string");
    } else if (!number_read(literal, reader->builder->out)) {
        return fail_at(reader, begin, PAWL_E_INVALID, "the number is too large");
    }
    return PAWL_OK;
}

static bool word_take(struct reader *reader, struct bytes word)
{
    if (word.size > reader->text.size - reader->at ||
        memcmp(reader->text.data + reader->at, word.data, word.size) != 0)
        return false;
    reader->at += word.size;
    return true;
}

static enum pawl_error word_read(struct reader *reader)
{
    struct buffer *out = reader->builder->out;
    if (word_take(reader, BYTES_LITERAL("null")))
        pack_null(out);
    else if (word_take(reader, BYTES_LITERAL("true")))
        pack_bool(out, true);
    else if (word_take(reader, BYTES_LITERAL("false")))
        pack_bool(out, false);
    else
        return fail(reader, "expected a value");
    return PAWL_OK;
}

static enum pawl_error scalar_read(struct reader *reader)
{
    const uint8_t c = peek(reader);
    size_t size = 0;
    const enum pawl_error error = value_builder_node(reader->builder, (uint32_t)reader->at);
    if (error != PAWL_OK)
        return builder_fail(reader, error);
    reader->expect = reader->builder->depth == 0 ? EXPECT_END : EXPECT_AFTER;
    if (c == '"')
        return string_read(reader, &size);
    return c == '-' || is_digit(c) ? number_take(reader) : word_read(reader);
}

static enum pawl_error open_read(struct reader *reader)
{
    const bool is_map = peek(reader) == '{';
    const enum pawl_error error = value_builder_open(reader->builder, is_map, (uint32_t)reader->at);
    if (error != PAWL_OK)
        return builder_fail(reader, error);
    reader->at++;
    reader->expect = is_map ? EXPECT_FIRST_KEY : EXPECT_FIRST_ELEMENT;
    return PAWL_OK;
}

static enum pawl_error close_read(struct reader *reader)
{
    const enum pawl_error error = value_builder_close(reader->builder);
    if (error != PAWL_OK)
        return builder_fail(reader, error);
    reader->at++;
    reader->expect = reader->builder->depth == 0 ? EXPECT_END : EXPECT_AFTER;
    return PAWL_OK;
}

static enum pawl_error value_read(struct reader *reader)
{
    const uint8_t c = peek(reader);
    return c == '{' || c == '[' ? open_read(reader) : scalar_read(reader);
}

static enum pawl_error key_read(struct reader *reader)
{
    const uint32_t mark = (uint32_t)reader->at;
    size_t size = 0;
    if (peek(reader) != '"')
        return fail(reader, "expected a key, which is a string");
    enum pawl_error error = value_builder_node(reader->builder, mark);
    if (error != PAWL_OK)
        return builder_fail(reader, error);
    TRY(string_read(reader, &size));
    error = value_builder_key(reader->builder, size, mark);
    if (error != PAWL_OK)
        return builder_fail(reader, error);
    skip_space(reader);
    if (peek(reader) != ':')
        return fail(reader, "expected ':'");
    reader->at++;
    reader->expect = EXPECT_VALUE;
    return PAWL_OK;
}

static enum pawl_error after_read(struct reader *reader)
{
    const bool is_map = value_builder_is_in_map(reader->builder);
    if (peek(reader) == (is_map ? '}' : ']'))
        return close_read(reader);
    if (peek(reader) != ',')
        return fail(reader, is_map ? "expected ',' or '}'" : "expected ',' or ']'");
    reader->at++;
    reader->expect = is_map ? EXPECT_KEY : EXPECT_VALUE;
    return PAWL_OK;
}

static enum pawl_error step(struct reader *reader)
{
    skip_space(reader);
    switch (reader->expect) {
    case EXPECT_VALUE:
        return value_read(reader);
    case EXPECT_FIRST_ELEMENT:
        return peek(reader) == ']' ? close_read(reader) : value_read(reader);
    case EXPECT_FIRST_KEY:
        return peek(reader) == '}' ? close_read(reader) : key_read(reader);
    case EXPECT_KEY:
        return key_read(reader);
    case EXPECT_AFTER:
        return after_read(reader);
    case EXPECT_END:
        break;
    }
    return PAWL_OK;
}

/* ---- the fast path ----
 *
 * A string is simple if it has at most 31 bytes and no escape. A number is simple if it has at most
 * 15 digits, and no sign or exponent. Such strings and numbers are most of a document. */

/* A pair reads and writes fewer bytes, including those that are copied in excess. */
enum { MARGIN_BYTES = 3 * SHORT_SCALAR_BYTES_MAX };

struct copy {
    const uint8_t *from;
    uint8_t *to;
};

[[gnu::always_inline]] static inline bool string_copy(struct copy *copy)
{
    const uint8_t *text = copy->from + 1;
    const size_t size = json_plain_end(bytes_of(text, SHORT_SCALAR_BYTES_MAX), 0);
    if (size >= SHORT_SCALAR_BYTES_MAX || text[size] != '"')
        return false;

    uint8_t *content = pack_at_string_head(copy->to, size);
    memcpy(content, text, SHORT_SCALAR_BYTES_MAX); /* a constant size needs no call */
    *copy = (struct copy){text + size + 1, content + size};
    return true;
}

static inline const uint8_t *digits_add(const uint8_t *at, const uint8_t *end, int64_t *digits)
{
    for (; at < end && *at >= '0' && *at <= '9'; at++)
        *digits = *digits * 10 + (*at - '0');
    return at;
}

static inline bool ends_member(uint8_t byte)
{
    return byte == ',' || byte == '}' || byte == ']';
}

static inline bool number_copy(struct copy *copy)
{
    const uint8_t *begin = copy->from;
    int64_t digits = 0;
    const uint8_t *point = digits_add(begin, begin + (*begin == '0' ? 1 : DBL_DIG), &digits);
    if (point == begin)
        return false;
    if (ends_member(*point)) {
        *copy = (struct copy){point, pack_at_unsigned(copy->to, (uint64_t)digits)};
        return true;
    }

    const uint8_t *end = digits_add(point + 1, begin + DBL_DIG + 1, &digits);
    double real;
    if (*point != '.' || end == point + 1 || !ends_member(*end) ||
        !number_scale(digits, point + 1 - end, &real))
        return false;

    uint64_t bits;
    memcpy(&bits, &real, sizeof bits);
    *copy->to = FLOAT64_FORM;
    be64_put(copy->to + 1, bits);
    *copy = (struct copy){end, copy->to + 1 + sizeof bits};
    return true;
}

/* Passes a comma or a colon, and one space after it. */
static inline bool separator_pass(struct copy *copy, uint8_t separator)
{
    if (*copy->from != separator)
        return false;
    copy->from += copy->from[1] == ' ' ? 2 : 1;
    return true;
}

/* Returns the bytes that can be added without a new allocation and within all limits. */
static size_t room_of(const struct value_builder *builder)
{
    const struct buffer *out = builder->out;
    const size_t size = out->size - builder->begin;
    if (builder->nodes != nullptr || out->is_failed || out->capacity > UINT32_MAX ||
        size > builder->limits.bytes_max)
        return 0;

    const size_t allocated = out->capacity - out->size, allowed = builder->limits.bytes_max - size;
    const size_t bytes = allocated < allowed ? allocated : allowed;
    const size_t nodes = builder->limits.nodes_max - builder->node_count; /* each takes a byte */
    return bytes < nodes ? bytes : nodes;
}

/* Reads elements or pairs of the open container while they are simple and far from every limit, and
 * moves behind the last. Returns false if it has read none. Every error is left to `step`. */
static bool simple_members_read(struct bytes text, size_t *at, struct value_builder *builder)
{
    const uint8_t first = *at < text.size ? text.data[*at] : 0;
    if (first == '{' || first == '[')
        return false;
    const size_t room = room_of(builder);
    if (room < MARGIN_BYTES || text.size - *at < MARGIN_BYTES)
        return false;

    uint8_t *const base = builder->out->data;
    struct copy next = {text.data + *at, base + builder->out->size}, done = next;
    const struct copy last = {text.data + text.size - MARGIN_BYTES, next.to + room - MARGIN_BYTES};
    const bool is_map = value_builder_is_in_map(builder);
    uint32_t count = 0;
    do {
        struct value_key key = {.offset = (uint32_t)(next.to + 1 - base),
                                .mark = (uint32_t)(next.from - text.data)};
        if (is_map && (*next.from != '"' || !string_copy(&next) || !separator_pass(&next, ':')))
            break;
        key.size = (uint32_t)(next.to - base) - key.offset;
        if (!(*next.from == '"' ? string_copy(&next) : number_copy(&next)) ||
            (is_map && value_keys_push(&builder->keys, key) != PAWL_OK))
            break;

        done = next;
        count++;
    } while (separator_pass(&next, ',') && next.from <= last.from && next.to <= last.to);

    *at = (size_t)(done.from - text.data);
    builder->out->size = (size_t)(done.to - base);
    builder->node_count += count << is_map;
    builder->frames[builder->depth].node_count += count << is_map;
    return count > 0;
}

static bool is_before_member(const struct reader *reader)
{
    if (value_builder_is_in_map(reader->builder))
        return reader->expect == EXPECT_FIRST_KEY || reader->expect == EXPECT_KEY;
    return reader->builder->depth > 0 && reader->expect != EXPECT_AFTER;
}

/* ---- whole texts ---- */

/* One value, and the space behind it. */
static enum pawl_error whole_read(struct reader *reader)
{
    while (reader->expect != EXPECT_END) {
        if (is_before_member(reader) && reader->quoting == NULL &&
            simple_members_read(reader->text, &reader->at, reader->builder))
            reader->expect = EXPECT_AFTER;
        TRY(step(reader));
    }
    skip_space(reader);
    const enum pawl_error error = value_builder_check(reader->builder, (uint32_t)reader->at);
    return error == PAWL_OK ? PAWL_OK : builder_fail(reader, error);
}

static enum pawl_error text_build(struct reader reader)
{
    const struct bytes text = reader.text;
    struct pawl_diag *diag = reader.diag;
    const bool is_size_allowed =
        reader.is_large ? text.size <= UINT32_MAX
                        : reader.quoting != NULL && text.size <= reader.builder->limits.bytes_max;
    TRY(is_size_allowed ? text_check_encoding(text, diag) : text_check(text, diag));
    TRY(whole_read(&reader));
    return reader.at == text.size ? PAWL_OK : fail(&reader, "expected nothing more");
}

enum pawl_error json_build(struct bytes text, struct value_builder *builder, struct pawl_diag *diag)
{
    return text_build((struct reader){.text = text, .builder = builder, .diag = diag});
}

enum pawl_error json_read_next(struct bytes text, size_t *at, struct buffer *value_out,
                               struct pawl_diag *diag)
{
    struct value_builder builder;
    struct reader reader = {.text = text, .at = *at, .builder = &builder, .diag = diag};
    if (*at == 0)
        TRY(text_check(text, diag));
    value_builder_init(&builder, value_out, NULL, NULL);
    const enum pawl_error error = whole_read(&reader);
    *at = reader.at;
    return value_builder_finish(&builder, error);
}

enum pawl_error json_read_quoting(struct bytes text, const struct value_limits *limits,
                                  struct json_quoting *quoting, struct buffer *value_out,
                                  struct pawl_diag *diag)
{
    struct value_builder builder;
    value_builder_init(&builder, value_out, NULL, limits);
    const struct reader reader = {
        .text = text_unmarked(text), .builder = &builder, .diag = diag, .quoting = quoting};
    return value_builder_finish(&builder, text_build(reader));
}

enum pawl_error json_read_input(struct bytes text, const struct value_limits *limits,
                                struct buffer *value_out, struct pawl_diag *diag)
{
    struct value_builder builder;
    value_builder_init(&builder, value_out, NULL, limits);
    const struct reader reader = {
        .text = text_unmarked(text), .builder = &builder, .diag = diag, .rejects_rounding = true};
    return value_builder_finish(&builder, text_build(reader));
}

enum pawl_error json_read_large(struct bytes text, const struct value_limits *limits, bool is_input,
                                struct buffer *value_out, struct pawl_diag *diag)
{
    struct value_builder builder;
    value_out->limit = UINT32_MAX;
    value_builder_init(&builder, value_out, NULL, limits);
    const struct reader reader = {.text = text_unmarked(text),
                                  .builder = &builder,
                                  .diag = diag,
                                  .rejects_rounding = is_input,
                                  .is_large = true};
    return value_builder_finish(&builder, text_build(reader));
}

enum pawl_error json_read(struct bytes text, const struct value_limits *limits,
                          struct buffer *value_out, struct pawl_diag *diag)
{
    return json_read_quoting(text, limits, NULL, value_out, diag);
}
