/* The key `defaults` in document.metadata.pawl.
 *
 * A definition is safe unless it has `defaults: standard`. Releases up to 0.8.0 read a document the
 * other way round: it was standard unless it had `defaults: safe`, and they know no other word. */
#ifndef PAWL_WORKFLOW_DEFINITION_DEFAULTS_H
#define PAWL_WORKFLOW_DEFINITION_DEFAULTS_H

#include "proto/value/value.h"

enum defaults { DEFAULTS_UNSTATED, DEFAULTS_SAFE, DEFAULTS_STANDARD };

/* Returns what a valid definition states. */
enum defaults defaults_stated(struct bytes definition);
/* Appends the definition with another value of the key. DEFAULTS_UNSTATED removes the key, and the
 * maps that then have no member. */
void defaults_restate(struct bytes definition, enum defaults defaults, struct buffer *out);

#endif
