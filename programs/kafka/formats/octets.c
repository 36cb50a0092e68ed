#include "programs/kafka/formats/octets.h"

#include <sodium.h>

#include "proto/base/utf8.h"

void octets_pack(struct bytes octets, struct buffer *out)
{
    if (octets.data == NULL)
        pack_null(out);
    else if (utf8_is_valid(octets))
        pack_string(out, octets);
    else
        pack_binary(out, octets);
}

void hex_pack(struct bytes octets, struct buffer *out)
{
    pack_string_head(out, (uint32_t)(2 * octets.size));
    char *text = (char *)buffer_extend(out, 2 * octets.size + 1);
    if (text == NULL)
        return;
    sodium_bin2hex(text, 2 * octets.size + 1, octets.data, octets.size);
    out->size--; /* the NUL */
}
