/* What the engine tells a connector about the values in a step's arguments. It is a map:
 *
 *     missingKeys  a name and an expression for each header whose joined values are all missing
 *     sharedKeys   likewise, if one is missing, and another step of the run has had the same text;
 *                  only until the upgrade to cluster version 17 is final
 *
 * Only the connector knows which header a service takes as its idempotency key, so the engine lists
 * every header that would have lost its identity. A parameter of an OpenAPI operation and the
 * `businessKey` of a SQL step count as headers. */
#ifndef PAWL_PROTO_REASONS_ARGUMENT_NOTES_H
#define PAWL_PROTO_REASONS_ARGUMENT_NOTES_H

#include "proto/base/bytes.h"
#include "proto/base/error.h"

#define NOTE_MISSING_KEYS "missingKeys"
#define NOTE_SHARED_KEYS  "sharedKeys"
#define BUSINESS_KEY      "businessKey"

/* Returns true for Idempotency-Key and X-Idempotency-Key, which are keys for every service. */
bool header_is_idempotency_key(struct bytes name);

/* Returns true if the path has a segment "." or "..", percent-encoded or not. No connector sends
 * such a request. */
bool url_has_dot_segment(const char *text);

/* Removes the first line of an event's warnings. Returns false if none is left. */
bool warning_line_take(struct bytes *lines, struct bytes *line_out);

/* Returns PAWL_E_INVALID, with the step's error in `diag`, if one of those headers or `key_name`
 * has lost its identity. `notes` may be empty, and `key_name` NULL. */
MUST_USE enum pawl_error argument_notes_check_key(struct bytes notes, const char *key_name,
                                                  struct pawl_diag *diag);

#endif
