#include "programs/common/formats/charset.h"

#include <errno.h>
#include <iconv.h>
#include <strings.h>

#include "proto/base/utf8.h"

static struct bytes skip(struct bytes text, size_t size)
{
    return bytes_of(text.data + size, text.size - size);
}

static bool is_any(uint8_t c, const char *set)
{
    return c != '\0' && strchr(set, c) != NULL;
}

/* Returns the value of `name=value` in `text`, where the name follows a semicolon or a space. */
static struct bytes parameter_find(struct bytes text, const char *name)
{
    const size_t name_size = strlen(name);
    for (size_t at = 1; at + name_size < text.size; at++) {
        if (!is_any(text.data[at - 1], "; \t") || text.data[at + name_size] != '=' ||
            strncasecmp((const char *)text.data + at, name, name_size) != 0)
            continue;
        struct bytes value = skip(text, at + name_size + 1);
        if (value.size > 0 && (value.data[0] == '"' || value.data[0] == '\''))
            value = skip(value, 1);
        size_t size = 0;
        while (size < value.size && !is_any(value.data[size], "\"';, \t"))
            size++;
        return bytes_of(value.data, size);
    }
    return bytes_of(NULL, 0);
}

struct bytes charset_of_type(struct bytes media_type)
{
    return parameter_find(media_type, "charset");
}

static bool is_utf16(struct bytes charset)
{
    return charset.size == 6 && strncasecmp((const char *)charset.data, "utf-16", 6) == 0;
}

/* A declaration that can be read as ASCII is not in UTF-16, although .NET writes that it is. */
static struct bytes declaration_read(struct bytes body)
{
    if (!bytes_have_prefix(body, BYTES_LITERAL("<?xml ")))
        return bytes_of(NULL, 0);

    const uint8_t *end = memchr(body.data, '>', body.size);
    const struct bytes name = parameter_find(
        bytes_of(body.data, end != NULL ? (size_t)(end - body.data) : 0), "encoding");
    return is_utf16(name) ? bytes_of(NULL, 0) : name;
}

/* Also application/problem+json, application/x-ndjson and so on. */
static bool is_json(struct bytes media_type)
{
    const size_t size = strlen("json");
    for (size_t at = 0; at + size <= media_type.size && media_type.data[at] != ';'; at++)
        if (strncasecmp((const char *)media_type.data + at, "json", size) == 0)
            return true;
    return false;
}

struct bytes charset_of_body(struct bytes *body, struct bytes media_type)
{
    static const struct {
        char bytes[5];
        size_t size;
        const char *charset;
    } marks[] = {{"\xef\xbb\xbf", 3, "UTF-8"},
                 {"\xff\xfe\0\0", 4, "UTF-32LE"},
                 {"\0\0\xfe\xff", 4, "UTF-32BE"},
                 {"\xff\xfe", 2, "UTF-16LE"},
                 {"\xfe\xff", 2, "UTF-16BE"}};

    for (size_t i = 0; i < sizeof marks / sizeof marks[0]; i++)
        if (bytes_have_prefix(*body, bytes_of(marks[i].bytes, marks[i].size))) {
            *body = skip(*body, marks[i].size);
            return bytes_string(marks[i].charset);
        }

    /* JSON has no charset (RFC 8259, 8.1 and 11), but servers add their default to its type. */
    if (is_json(media_type))
        return BYTES_LITERAL("UTF-8");

    struct bytes stated = charset_of_type(media_type);
    if (is_utf16(stated)) /* RFC 2781, 4.3; iconv would assume this machine's byte order */
        return BYTES_LITERAL("UTF-16BE");
    if (stated.size == 0)
        stated = declaration_read(*body);
    return charset_is_known(stated) && !charset_is_utf8(stated) ? stated : BYTES_LITERAL("UTF-8");
}

bool charset_is_utf8(struct bytes charset)
{
    return charset.size >= 4 &&
           (strncasecmp((const char *)charset.data, "utf8", 4) == 0 ||
            (charset.size == 5 && strncasecmp((const char *)charset.data, "utf-8", 5) == 0));
}

static bool convert_with(iconv_t converter, struct bytes text, struct buffer *out)
{
    char *input;
    memcpy(&input, &text.data, sizeof input); /* iconv only reads it, but is not declared const */
    size_t input_left = text.size;
    for (;;) {
        char chunk[4096], *output = chunk;
        size_t output_left = sizeof chunk;
        const bool is_last = input_left == 0; /* a stateful encoding returns to its initial state */
        const size_t result =
            iconv(converter, is_last ? NULL : &input, &input_left, &output, &output_left);
        const bool is_invalid = result == (size_t)-1 && errno != E2BIG;
        buffer_append(out, chunk, sizeof chunk - output_left);
        if (is_invalid || is_last)
            return !is_invalid;
    }
}

/* After a failure, `out` has the text before the invalid part. */
static bool convert(struct bytes text, struct bytes charset, bool is_decoding, struct buffer *out)
{
    char name[64] = "";
    /* A slash would select an option of iconv, such as //IGNORE. */
    if (charset.size == 0 || charset.size >= sizeof name ||
        memchr(charset.data, '/', charset.size) != NULL)
        return false;
    memcpy(name, charset.data, charset.size);
    iconv_t converter = is_decoding ? iconv_open("UTF-8", name) : iconv_open(name, "UTF-8");
    if ((intptr_t)converter == -1)
        return false;
    const bool is_converted = convert_with(converter, text, out);
    iconv_close(converter);
    return is_converted;
}

bool charset_is_known(struct bytes charset)
{
    struct buffer unused = {};
    const bool is_known =
        charset_is_utf8(charset) || convert(BYTES_LITERAL(""), charset, true, &unused);
    buffer_done(&unused);
    return is_known;
}

/* Returns the number of the first line that is not UTF-8, or else of the last line. */
static size_t invalid_line_find(struct bytes text)
{
    size_t line = 1;
    for (const uint8_t *end; text.size > 0 && (end = memchr(text.data, '\n', text.size)); line++) {
        const size_t size = (size_t)(end - text.data) + 1;
        if (!utf8_is_valid(bytes_of(text.data, size)))
            break;
        text = skip(text, size);
    }
    return line;
}

bool charset_decode(struct bytes text, struct bytes charset, struct buffer *out, size_t *line_out)
{
    const size_t start = out->size;
    bool is_converted = true;
    if (charset_is_utf8(charset))
        buffer_append(out, text.data, text.size);
    else
        is_converted = convert(text, charset, true, out);

    /* iconv allows more code points than Unicode does. */
    const struct bytes decoded =
        out->size > start ? skip(buffer_bytes(out), start) : (struct bytes){};
    if (is_converted && utf8_is_valid(decoded))
        return true;
    if (line_out != NULL)
        *line_out = invalid_line_find(decoded);
    out->size = start;
    return false;
}

bool charset_encode(struct bytes text, struct bytes charset, struct buffer *out)
{
    const size_t start = out->size;
    if (convert(text, charset, false, out))
        return true;
    out->size = start;
    return false;
}

bool charset_decode_field(struct bytes text, struct bytes charset, struct buffer *out)
{
    /* UTF-16 and ISO-2022 pass for UTF-8, but have these control characters. */
    const bool has_controls = text.size > 0 && (memchr(text.data, '\0', text.size) != NULL ||
                                                memchr(text.data, '\x1b', text.size) != NULL);
    const bool is_utf8 = utf8_is_valid(text);

    if ((!is_utf8 || has_controls) && charset_decode(text, charset, out, NULL))
        return true;
    if (is_utf8)
        buffer_append(out, text.data, text.size);
    return is_utf8;
}
