/* `pawl cluster unblock`: lets work run again that a defect has blocked (requests/defects.h). */
#ifndef PAWL_NODE_REPLICA_ADMIN_UNBLOCK_H
#define PAWL_NODE_REPLICA_ADMIN_UNBLOCK_H

#include "node/replica/sessions/connections.h"

struct partition;

/* Handles and answers REQUEST_UNBLOCK on the leader. */
void unblock_take(struct partition *partition, struct origin origin);

#endif
