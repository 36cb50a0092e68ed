/* Names the large member at which an evaluation has stopped. */
#ifndef PAWL_WORKFLOW_EXPRESSION_LARGE_PATH_H
#define PAWL_WORKFLOW_EXPRESSION_LARGE_PATH_H

#include "proto/base/arena.h"
#include "workflow/expression/data/datum.h"

/* Returns the path of a member as jq writes it, such as `.rows` or `$context.pages[2]`. `variable`
 * is empty for the input. `member` is the `text` of the datum, or NULL for the first member. The
 * result has no data if `root` does not contain the member, or if there is no memory. */
struct bytes large_path(struct arena *arena, struct bytes variable, struct datum root,
                        const uint8_t *member);

#endif
