/* The prepared credentials of a cluster that forms by itself (proto/messages/formation.h).
 *
 * The founder logs them before its first configuration entry. That entry therefore proves that all
 * of them were installed: a founder that crashes earlier installs the rest after its restart, and
 * a credential that is revoked later never returns.
 */
#ifndef PAWL_NODE_REPLICA_FIRST_CREDENTIALS_H
#define PAWL_NODE_REPLICA_FIRST_CREDENTIALS_H

#include "proto/messages/client_messages.h"

struct partition;

/* Returns true until this node has applied them, from its own log or from a snapshot. */
bool first_credentials_are_pending(const struct partition *partition);
/* Called by the leader. Returns true if all are in the log, and false if one is waiting for rows to
 * be loaded. */
bool first_credentials_install(struct partition *partition);
/* Returns the node names that the token with this key admits: `stored`, or for the formation's
 * token the members in this node's file, which may have changed since the founding. */
const struct list *first_credentials_token_names(const struct partition *partition,
                                                 struct bytes key, const struct list *stored);

#endif
