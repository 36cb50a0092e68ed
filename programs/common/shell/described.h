/* Shows the large members of an answer to a person, in words instead of as summaries. */
#ifndef PAWL_SHELL_DESCRIBED_H
#define PAWL_SHELL_DESCRIBED_H

#include "proto/base/bytes.h"

/* Appends a value as compact JSON, except that a summary becomes a description such as
 * <array of 200,000 items, 46 MiB, ID 3fa9...>. That is no JSON, so it cannot be sent back. */
void described_json_write(struct bytes value, struct buffer *out);
/* Prints how to download the large members of an answer, if it has any. */
void download_hint_print(struct bytes answer);

#endif
