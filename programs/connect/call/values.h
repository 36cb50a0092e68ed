/* Iteration over the arrays and maps of a step's arguments, and their text form. */
#ifndef PAWL_CONNECT_VALUES_H
#define PAWL_CONNECT_VALUES_H

#include "proto/base/arena_take.h"
#include "proto/value/value.h"

#define KEY(text) BYTES_LITERAL(text)

/* Return a cursor for element_next or member_next. It is empty for a value of another kind. */
struct value_cursor elements_of(struct bytes array);
struct value_cursor members_of(struct bytes map);
bool element_next(struct value_cursor *elements, struct bytes *value_out);
bool member_next(struct value_cursor *members, struct bytes *name_out, struct bytes *value_out);
/* Returns 0 for a value that is not an array. */
uint32_t element_count(struct bytes array);
/* Returns the members of `base` and `over` in the arena. A member of `over` replaces that of
 * `base`, or removes it if it is null. `data` is NULL if that of `base` is, or without memory. */
struct bytes map_overlay(struct arena *arena, struct bytes base, struct bytes over);

/* Returns true for an array or a map. */
bool is_structured(struct bytes value);
/* Appends a string as it is, and any other value as JSON. */
void value_text_append(struct bytes value, struct buffer *out);
/* Returns the JSON text of a value in the arena, like arena_take. */
struct bytes json_text_of(struct arena *arena, struct bytes value);
/* Parses JSON into the arena, with the errors of json_read. On an error, the value is empty. */
MUST_USE enum pawl_error json_value_of(struct arena *arena, struct bytes text,
                                       const struct value_limits *limits, struct bytes *value_out,
                                       struct pawl_diag *diag);

#endif
