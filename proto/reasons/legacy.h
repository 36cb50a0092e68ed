/* Recovers reasons from the messages of releases up to 0.4.0, which sent none. This is the only
 * place that may match pawl's own wording. Those messages no longer change, so its table never
 * needs another row. */
#ifndef PAWL_PROTO_REASONS_LEGACY_H
#define PAWL_PROTO_REASONS_LEGACY_H

#include "proto/reasons/reasons.h"

/* Returns the reason of an error, or with PAWL_OK that of a deployment's warning. It knows only the
 * reasons and values by which pawl's own programs decide. The values are in the arena. */
struct reason legacy_reason(enum pawl_error error, struct bytes message, struct arena *arena);
/* Returns the values of one wait in an answer of `why`. */
struct bytes legacy_wait_values(struct bytes message, struct arena *arena);

/* Every release stores these two facts only as text, so that text never changes. */
#define LEGACY_TERMINATED "the workflow was terminated"
/* Returns whether the detail of a runtime error says that a descendant was terminated. */
bool legacy_is_termination(struct bytes detail);
/* Returns whether a node has stopped for another cluster. */
bool legacy_is_superseded(struct bytes stopped_because);

#endif
