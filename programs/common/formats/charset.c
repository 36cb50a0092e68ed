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

struct bytes charset_of_body(struct bytes body, struct bytes media_type)
{
    if (bytes_have_prefix(body, BYTES_LITERAL("\xef\xbb\xbf")))
        return BYTES_LITERAL("UTF-8");
    if (bytes_have_prefix(body, BYTES_LITERAL("\xff\xfe\0\0")) ||
        bytes_have_prefix(body, BYTES_LITERAL("\0\0\xfe\xff")))
        return BYTES_LITERAL("UTF-32");
    if (bytes_have_prefix(body, BYTES_LITERAL("\xff\xfe")) ||
        bytes_have_prefix(body, BYTES_LITERAL("\xfe\xff")))
        return BYTES_LITERAL("UTF-16");
    const struct bytes declared = charset_of_type(media_type);
    if (declared.size == 6 && strncasecmp((const char *)declared.data, "utf-16", 6) == 0)
        return BYTES_LITERAL(
            "UTF-16BE"); /* RFC 2781, 4.3; iconv would assume this machine's byte order */
    if (declared.size > 0 || !bytes_have_prefix(body, BYTES_LITERAL("<?xml ")))
        return declared;
    const uint8_t *end = memchr(body.data, '>', body.size);
    return parameter_find(bytes_of(body.data, end != NULL ? (size_t)(end - body.data) : 0),
                          "encoding");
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
        if (result == (size_t)-1 && errno != E2BIG)
            return false;
        buffer_append(out, chunk, sizeof chunk - output_left);
        if (is_last)
            return true;
    }
}

static bool convert(struct bytes text, struct bytes charset, bool is_decoding, struct buffer *out)
{
    char name[64] = "";
    const size_t size_before = out->size;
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
    if (!is_converted)
        out->size = size_before;
    return is_converted;
}

bool charset_decode(struct bytes text, struct bytes charset, struct buffer *out)
{
    return convert(text, charset, true, out);
}

bool charset_encode(struct bytes text, struct bytes charset, struct buffer *out)
{
    return convert(text, charset, false, out);
}

bool charset_decode_field(struct bytes text, struct bytes charset, struct buffer *out)
{
    /* UTF-16 and ISO-2022 pass for UTF-8, but have these control characters. */
    const bool has_controls = text.size > 0 && (memchr(text.data, '\0', text.size) != NULL ||
                                                memchr(text.data, '\x1b', text.size) != NULL);
    const bool is_utf8 = utf8_is_valid(text);
    const size_t start = out->size;

    if ((!is_utf8 || has_controls) &&
        charset_decode(text, charset, out)) /* iconv allows more code points */
        return out->size == start || utf8_is_valid(bytes_of(out->data + start, out->size - start));
    if (is_utf8)
        buffer_append(out, text.data, text.size);
    return is_utf8;
}
