/* Reads the facts that are stored or sent only as text. This is the only place that may match
 * pawl's own wording. */
#ifndef PAWL_PROTO_REASONS_LEGACY_H
#define PAWL_PROTO_REASONS_LEGACY_H

#include "proto/reasons/reasons.h"

/* Released interfaces return the cause and the remedy of an error as one string. The remedy is
 * NULL if there is none. */
struct bytes legacy_cause(const char *message);
const char *legacy_remedy(const char *message);

/* Every release stores these facts only as text, so that text never changes. */
#define LEGACY_TERMINATED "the workflow was terminated"
/* Returns whether the detail of a runtime error says that a descendant was terminated. */
bool legacy_is_termination(struct bytes detail);
/* Returns whether a node has stopped for another cluster. */
bool legacy_is_superseded(struct bytes stopped_because);
/* Returns whether a node that reports no `recoveryCause` is non-voting because it has moved. */
bool legacy_has_moved(struct bytes waiting_for);
/* Returns the digits in the detail of a completed compensation, or no bytes. */
struct bytes legacy_compensation_count(struct bytes detail);

#endif
