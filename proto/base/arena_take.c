#include "proto/base/arena_take.h"

struct bytes arena_take(struct arena *arena, struct buffer *buffer)
{
    const char *copy = buffer->is_failed ? NULL : arena_string(arena, buffer_bytes(buffer));
    const struct bytes taken = bytes_of(copy, copy != NULL ? buffer->size : 0);
    buffer_done(buffer);
    return taken;
}
