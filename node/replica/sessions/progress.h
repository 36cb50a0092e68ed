/* The progress values and logs of running steps. They exist only in the leader's memory, as long as
 * their assignments. Workers repeat them, so a new leader learns them too. */
#ifndef PAWL_NODE_REPLICA_PROGRESS_H
#define PAWL_NODE_REPLICA_PROGRESS_H

#include "node/replica/sessions/connections.h"
#include "proto/messages/remote_messages.h"
#include "workflow/engine.h"

struct partition;

/* Stores every step that is within the limits, and returns the error of the first other one.
 * Ignores the steps that the sender does not hold. */
MUST_USE enum pawl_error progress_take(struct partition *partition,
                                       const struct client_connection *connection,
                                       const struct msg_progress *message, struct pawl_diag *diag);
/* Implements workers_seen.progress_find. */
const struct step_progress *progress_find(const void *partition, uint64_t index, uint32_t ordinal);
/* Deletes the entries of the assignments that the decision ends. */
void progress_decided(struct partition *partition, const struct decision *decision);
void progress_end(struct partition *partition);

#endif
