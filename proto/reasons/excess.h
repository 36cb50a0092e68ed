/* Says which value of a worker's report exceeds the limits of a value, and by how much. */
#ifndef PAWL_PROTO_REASONS_EXCESS_H
#define PAWL_PROTO_REASONS_EXCESS_H

#include "proto/base/arena.h"
#include "proto/base/error.h"

/* Returns the member of a function's command that can be a large value, or NULL. */
const char *command_payload_key(struct bytes command);
/* Appends the command `return` of a function whose output cannot be stored. */
void undeliverable_return_pack(struct bytes cause, struct buffer *out);
/* Returns the turn of a function if it is a valid value. If only the function's output is too
 * large, returns the turn with an undeliverable one. Otherwise returns a replacement that the
 * engine rejects, so that the other reports of a request still count: a string that names the
 * command that is too large, with its source line, or else null. */
struct bytes turn_admit(struct bytes turn, struct arena *arena);

#endif
