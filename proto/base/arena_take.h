/* Moves what a buffer has collected into an arena. */
#ifndef PAWL_PROTO_ARENA_TAKE_H
#define PAWL_PROTO_ARENA_TAKE_H

#include "proto/base/arena.h"

/* Returns a NUL-terminated copy, and frees the buffer. The copy's data is NULL without memory. */
struct bytes arena_take(struct arena *arena, struct buffer *buffer);

#endif
