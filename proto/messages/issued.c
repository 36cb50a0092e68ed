#include "proto/messages/issued.h"

struct bytes issued_key(struct arena *arena, enum issued_kind kind, struct bytes suffix)
{
    const size_t size = KEY_BYTES + 1 + suffix.size;
    uint8_t *key = arena_room(arena, size);
    if (key == NULL)
        return bytes_of(NULL, 0);
    memset(key, 0xff, KEY_BYTES);
    key[KEY_BYTES] = (uint8_t)kind;
    if (suffix.size > 0)
        memcpy(key + KEY_BYTES + 1, suffix.data, suffix.size);
    return bytes_of(key, size);
}

struct bytes issued_key_of(struct arena *arena, struct bytes public_key)
{
    const size_t size = public_key.size < KEY_HALF_BYTES ? public_key.size : KEY_HALF_BYTES;
    return issued_key(arena, ISSUED_BY_KEY, bytes_of(public_key.data, size));
}
