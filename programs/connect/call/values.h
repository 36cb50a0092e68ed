/* Iteration over the arrays and maps of a step's arguments, and their text form. */
#ifndef PAWL_CONNECT_VALUES_H
#define PAWL_CONNECT_VALUES_H

#include "proto/base/arena.h"
#include "proto/value/value.h"

#define KEY(text) BYTES_LITERAL(text)

/* Return a cursor for element_next or member_next. It is empty for a value of another kind. */
struct value_cursor elements_of(struct bytes array);
struct value_cursor members_of(struct bytes map);
bool element_next(struct value_cursor *elements, struct bytes *value_out);
bool member_next(struct value_cursor *members, struct bytes *name_out, struct bytes *value_out);

/* Returns true for an array or a map. */
bool is_structured(struct bytes value);
/* Appends a string as it is, and any other value as JSON. */
void value_text_append(struct bytes value, struct buffer *out);
/* Moves the content of `buffer` into the arena, with a terminating NUL, and frees the buffer.
 * `data` is NULL if the buffer had failed or the arena is full. */
struct bytes arena_take(struct arena *arena, struct buffer *buffer);

#endif
