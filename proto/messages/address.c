#include "proto/messages/address.h"

#include "proto/base/limits.h"

/* From 1 to 65535. */
static bool is_port(struct bytes text)
{
    uint32_t port = 0;
    for (size_t i = 0; i < text.size; i++) {
        if (text.data[i] < '0' || text.data[i] > '9' || i == 5)
            return false;
        port = port * 10 + (uint32_t)(text.data[i] - '0');
    }
    return port > 0 && port <= UINT16_MAX;
}

/* What parts an address from others, or from what stands around it in a longer text. */
static bool has_none_of(struct bytes text, const char *foreign)
{
    for (size_t i = 0; i < text.size; i++)
        if (text.data[i] <= ' ' || text.data[i] == 0x7f || strchr(foreign, text.data[i]) != NULL)
            return false;
    return text.size > 0;
}

static bool is_host(struct bytes text)
{
    if (text.size > 2 && text.data[0] == '[' && text.data[text.size - 1] == ']')
        return has_none_of(bytes_of(text.data + 1, text.size - 2), "[]/?#&=@,\"");
    return has_none_of(text, "[]/?#&=@,\":");
}

bool address_is_sound(struct bytes text)
{
    const uint8_t *colon = text.size > 0 ? memrchr(text.data, ':', text.size) : NULL;
    if (colon == NULL || text.size > NAME_BYTES_MAX)
        return false;
    const size_t before = (size_t)(colon - text.data);
    return is_host(bytes_of(text.data, before)) &&
           is_port(bytes_of(colon + 1, text.size - before - 1));
}
