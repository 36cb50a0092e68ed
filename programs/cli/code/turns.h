/* Shortens the answers about a run of the task pawl.code by leaving out its turn steps. */
#ifndef PAWL_CLI_CODE_TURNS_H
#define PAWL_CLI_CODE_TURNS_H

#include "proto/value/value.h"

/* Returns whether an answer of `show` lists a turn step, which only a function has. */
bool turns_are_listed(struct bytes answer);
/* Appends the events of a history page, except those of turn steps that went well. A turn becomes a
 * line such as "result 1; step 2 ship (FILE:41)". */
void turns_history_pack(struct bytes events, struct buffer *out);
/* Appends an answer of `show` without its routine steps. Returns false if it has none. */
bool turns_show_pack(struct bytes answer, struct buffer *out);

#endif
