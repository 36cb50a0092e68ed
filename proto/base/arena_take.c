#include "proto/base/arena_take.h"

struct bytes arena_take(struct arena *arena, struct buffer *buffer)
{
    const size_t size = buffer->size;
    uint8_t *copy = arena_room_for(arena, buffer->is_failed ? SIZE_MAX : size + 1, buffer);
    if (copy == NULL)
        return bytes_of(NULL, 0);

    if (size > 0)
        memcpy(copy, buffer->data, size);
    copy[size] = '\0';
    buffer_done(buffer);
    return bytes_of(copy, size);
}
