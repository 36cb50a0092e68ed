/* Answers for callers that may operate workflows, but may not see their payloads.
 *
 * Payloads reach answers in many places, and every release adds some. The engine therefore builds
 * the same answer for every caller, and the node copies from it only what allowed.c lists:
 *
 *     {run: R, input: {card: 4000}, variables: {total: 5}, fault: {status: 402, detail: "Ada"}}
 *     {run: R, input: "(hidden)", fault: {status: 402, detail: "(hidden)"}}
 *
 * A field that the API requires is masked, so the copy still fits its schema. A field that was
 * forgotten is missing from the copy, and so cannot leak. */
#ifndef PAWL_WORKFLOW_PRIVACY_REDACT_H
#define PAWL_WORKFLOW_PRIVACY_REDACT_H

#include "proto/messages/client_messages.h"
#include "workflow/privacy/allowed.h"

/* Appends the allowed part of a value. An error shows in out->is_failed. */
void redact_value(const struct allowed *fields, struct bytes value, struct buffer *out);
/* Reduces the response to a request. It then borrows from `space`, which starts empty. Returns
 * false without memory. `uses_stored_input` is true if the request starts a run with an input that
 * the caller has not supplied, which PAWL_E_INVALID can then quote. */
MUST_USE bool redact_response(enum request_kind kind, bool uses_stored_input,
                              struct msg_response *response, struct buffer *space);
/* Returns PAWL_E_FORBIDDEN for a read whose reduced answer would still reveal payloads, as the
 * number of runs that match a search does. */
MUST_USE enum pawl_error redact_check_read(enum request_kind kind, struct bytes body,
                                           struct arena *arena, struct pawl_diag *diag);
/* Replaces the input of wf_why_tell with one that has no payloads, in the arena. */
MUST_USE enum pawl_error redact_why(struct bytes *found, struct arena *arena);

#endif
