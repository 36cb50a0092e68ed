#include "programs/connect/http/binary.h"

#include <sodium.h>

#include "programs/connect/call/values.h"
#include "programs/connect/http/content.h"

bool binary_is_marked(struct bytes value)
{
    return value_map_part(value, KEY(BINARY_KEY)).size > 0;
}

/* Leaves `bytes_out` unchanged if the text is not padded base64. Line breaks are skipped. */
static enum pawl_error base64_decode(struct call *call, struct bytes text, struct bytes *bytes_out)
{
    size_t size = 0;
    uint8_t *decoded = arena_alloc(&call->arena, text.size + 1);
    if (decoded == NULL)
        return PAWL_E_NO_MEMORY;
    const bool has_nul = text.size > 0 && memchr(text.data, '\0', text.size) != NULL;
    if (!has_nul && /* libsodium would skip a NUL like a line break */
        sodium_base642bin(decoded, text.size, (const char *)text.data, text.size, "\r\n", &size,
                          NULL, sodium_base64_VARIANT_ORIGINAL) == 0)
        *bytes_out = bytes_of(decoded, size);
    return PAWL_OK;
}

/* `@base64d` replaces each byte that is not UTF-8 with U+FFFD. */
static bool is_mangled(struct bytes text, struct bytes type)
{
    if (text.size == 0 || memmem(text.data, text.size, "\xef\xbf\xbd", 3) == NULL)
        return false;
    return content_is_binary(type) ||
           (!bytes_have_prefix(type, KEY("text/")) && memchr(text.data, '\0', text.size) != NULL);
}

enum pawl_error binary_unpack(struct call *call, struct bytes value, struct bytes type,
                              struct bytes *bytes_out)
{
    struct bytes text;
    *bytes_out = bytes_of(NULL, 0);
    if (binary_is_marked(value)) {
        if (value_string(value_map_part(value, KEY(BINARY_KEY)), &text))
            TRY(base64_decode(call, text, bytes_out));
        return bytes_out->data != NULL
                   ? PAWL_OK
                   : call_refuse(call, "configuration",
                                 "'" BINARY_KEY "' is not a base64 string; no request was sent; "
                                 "download the content with 'output: raw'");
    }
    if (!value_string(value, &text))
        return PAWL_OK;
    if (is_mangled(text, type))
        return call_refuse(call, "configuration",
                           "the body is binary data that was corrupted by decoding it as text, as "
                           "@base64d does; no request was sent; pass { " BINARY_KEY ": STRING }");
    return content_is_binary(type) ? base64_decode(call, text, bytes_out) : PAWL_OK;
}
