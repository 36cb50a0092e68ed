#include "programs/common/formats/disposition.h"

#include <assert.h>
#include <sodium.h>

#include "programs/common/formats/charset.h"
#include "programs/common/formats/header_text.h"

/* ---- parameters ---- */

/* Browsers write a quote as %22 and leave a backslash as it is, so \" can also end a value. */
static bool starts_with_escaped_quote(struct bytes text)
{
    return text.size > 2 && bytes_have_prefix(text, BYTES_LITERAL("\\\"")) && text.data[2] != ';';
}

/* Takes the text up to the next semicolon outside quotes. */
static struct bytes parameter_take(struct bytes *rest)
{
    size_t size = 0;
    for (bool is_quoted = false; size < rest->size && (is_quoted || rest->data[size] != ';');
         size++) {
        is_quoted ^= rest->data[size] == '"';
        size += starts_with_escaped_quote(rest_of(*rest, size));
    }

    const struct bytes parameter = bytes_of(rest->data, size);
    *rest = rest_of(*rest, size + (size < rest->size));
    return parameter;
}

/* Some servers write "attachment, filename=" or omit the separator. */
static struct bytes last_word(struct bytes text)
{
    size_t start = text.size;
    while (start > 0 && text.data[start - 1] > ' ' && strchr(",:", text.data[start - 1]) == NULL)
        start--;
    return rest_of(text, start);
}

/* A header that was sent twice continues after the closing quote, with a comma. */
static struct bytes unquoted(struct bytes value)
{
    if (!bytes_have_prefix(value, BYTES_LITERAL("\"")))
        return value;

    value = rest_of(value, 1);
    const uint8_t *end = memrchr(value.data, '"', value.size);
    return bytes_of(value.data, end != NULL ? (size_t)(end - value.data) : value.size);
}

struct bytes disposition_parameter(struct bytes header, const char *name)
{
    while (header.size > 0) {
        struct bytes key, value = parameter_take(&header);
        if (until_take(&value, BYTES_LITERAL("="), &key) && is_word(last_word(trimmed(key)), name))
            return unquoted(trimmed(value));
    }
    return bytes_of(NULL, 0);
}

/* ---- encodings ---- */

/* `mark` precedes two hexadecimal digits, and `space` stands for a space. */
static void escapes_decode(struct bytes text, uint8_t mark, uint8_t space, struct buffer *out)
{
    for (size_t i = 0; i < text.size; i++) {
        uint8_t byte;
        if (text.data[i] == mark && i + 2 < text.size &&
            sodium_hex2bin(&byte, 1, (const char *)text.data + i + 1, 2, NULL, NULL, NULL) == 0)
            i += 2;
        else
            byte = text.data[i] == space ? ' ' : text.data[i];
        buffer_append(out, &byte, 1);
    }
}

/* Takes =?CHARSET?B?TEXT?= or its form with Q, and appends its bytes. */
static bool word_take(struct bytes *rest, struct bytes *charset_out, struct buffer *out)
{
    struct bytes before, coding, text;
    if (!until_take(rest, BYTES_LITERAL("=?"), &before) || trimmed(before).size > 0 ||
        !until_take(rest, BYTES_LITERAL("?"), charset_out) ||
        !until_take(rest, BYTES_LITERAL("?"), &coding) ||
        !until_take(rest, BYTES_LITERAL("?="), &text))
        return false;
    if (is_word(coding, "q")) {
        escapes_decode(text, '=', '_', out);
        return true;
    }

    uint8_t *room = is_word(coding, "b") ? buffer_extend(out, text.size) : NULL;
    size_t size = 0;
    if (room == NULL || sodium_base642bin(room, text.size, (const char *)text.data, text.size, NULL,
                                          &size, NULL, sodium_base64_VARIANT_ORIGINAL) != 0)
        return false;
    out->size -= text.size - size;
    return true;
}

bool disposition_decode(struct bytes value, struct bytes charset, struct buffer *out)
{
    assert(value.data != NULL || value.size == 0);

    struct buffer joined = {0}; /* a character can span two words */
    struct bytes declared = {0};
    bool is_encoded = true;
    for (struct bytes rest = value; is_encoded && rest.size > 0;)
        is_encoded = word_take(&rest, &declared, &joined);

    is_encoded = is_encoded && charset_decode_field(buffer_bytes(&joined), declared, out);
    out->is_failed |= joined.is_failed;
    buffer_done(&joined);
    return is_encoded || charset_decode_field(value, charset, out);
}

/* Decodes CHARSET'LANGUAGE'TEXT. */
static bool extended_decode(struct bytes value, struct buffer *out)
{
    struct bytes charset, language;
    if (!until_take(&value, BYTES_LITERAL("'"), &charset) ||
        !until_take(&value, BYTES_LITERAL("'"), &language) || value.size == 0)
        return false;

    struct buffer plain = {0};
    escapes_decode(value, '%', ' ', &plain);
    const bool is_decoded = charset_decode_field(buffer_bytes(&plain), charset, out);
    out->is_failed |= plain.is_failed;
    buffer_done(&plain);
    return is_decoded;
}

void disposition_file_name(struct bytes header, struct bytes charset, struct buffer *out)
{
    if (extended_decode(disposition_parameter(header, "filename*"), out))
        return;

    const struct bytes value = disposition_parameter(header, "filename");
    struct buffer plain = {0};
    for (size_t i = 0; i < value.size; i++)
        if (!bytes_have_prefix(rest_of(value, i), BYTES_LITERAL("\\\"")))
            buffer_append(&plain, value.data + i, 1);

    if (!disposition_decode(buffer_bytes(&plain), charset, out))
        buffer_append(out, plain.data, plain.size);
    out->is_failed |= plain.is_failed;
    buffer_done(&plain);
}
