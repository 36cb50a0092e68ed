/* Decides whether the caller of a request may see payloads.
 *
 * This concerns the requests of `read`, `observe` and `control`. The other permissions return only
 * what is addressed to their holder, such as a step, a human task or a reply. */
#ifndef PAWL_NODE_REPLICA_DISCLOSURE_PAYLOADS_H
#define PAWL_NODE_REPLICA_DISCLOSURE_PAYLOADS_H

#include "proto/messages/client_messages.h"
#include "proto/messages/credential.h"

/* Returns whether `read` governs payloads in the answer to this kind of request. */
bool payloads_need_read(enum request_kind kind);
/* Returns whether the answer must be redacted. */
bool payloads_are_hidden(const struct credential_row *by, enum request_kind kind, struct bytes body,
                         struct arena *arena);
/* For a caller whose answers are redacted. Returns true if the command deletes a run because the
 * caller has copied it, as an archive does. That copy has no payloads. */
bool payloads_would_be_lost(const struct credential_row *by, const struct msg_control *control);

#endif
