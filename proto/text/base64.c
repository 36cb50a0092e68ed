#include "proto/text/base64.h"

#include <sodium.h>

#include "proto/value/value.h"

struct bytes base64_text(struct bytes plain, struct arena *arena)
{
    const size_t size = sodium_base64_encoded_len(plain.size, sodium_base64_VARIANT_ORIGINAL);
    char *text = arena_alloc(arena, size);
    if (text == NULL)
        return bytes_of(NULL, 0);
    sodium_bin2base64(text, size, plain.data, plain.size, sodium_base64_VARIANT_ORIGINAL);
    return bytes_of(text, size - 1);
}

void base64_pack(struct bytes plain, struct buffer *out)
{
    const size_t size = sodium_base64_encoded_len(plain.size, sodium_base64_VARIANT_ORIGINAL);
    pack_string_head(out, (uint32_t)size - 1);
    char *text = (char *)buffer_extend(out, size);
    if (text == NULL)
        return;
    sodium_bin2base64(text, size, plain.data, plain.size, sodium_base64_VARIANT_ORIGINAL);
    out->size--; /* the NUL */
}
