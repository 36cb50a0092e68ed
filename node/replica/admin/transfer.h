/* Leadership moves on purpose: a person asks for it, the node that leads ends, is drained or leaves
 * the cluster, or its disk does not work while a quorum's disks do.
 *
 * 1. It goes to a voter that was heard a moment ago, has all that is committed, nearly, and is fit
 * to lead (fitness.h). Where there is none it stays, and whoever asked is told why.
 * 2. From its beginning until it has worked or was given up, which takes the longest election
 * timeout, nothing is decided (role_decides): commands wait.
 * 3. For its disk's sake a leader hands over at most once in 5 s, and not within 5 s of having
 * been handed the leadership: two disks that come and go do not toss it to and fro.
 */
#ifndef PAWL_NODE_REPLICA_TRANSFER_H
#define PAWL_NODE_REPLICA_TRANSFER_H

#include "node/replica/admin/types.h"
#include "node/replica/sessions/connections.h"

struct configuration;
struct partition;

/* A person asks, of the leader. */
void transfer_take(struct partition *partition, const struct msg_request *request,
                   struct origin origin);
/* A person asks, of any node: this one is drained, or is so no more. */
void transfer_drain(struct partition *partition, const struct msg_request *request,
                    struct origin origin);
/* To one that still votes in `next`. PAWL_OK: whoever asked is answered when it is over, and is to
 * ask the next leader for what was wanted of this one. PAWL_E_CONFLICT: there is none. */
MUST_USE enum pawl_error transfer_within(struct partition *partition,
                                         const struct configuration *next, struct origin origin,
                                         struct pawl_diag *diag);
/* What was asked for and is over; and what a leader does by itself. Nothing is decided and not yet
 * proposed then. */
void transfer_due(struct partition *partition);
/* This node leads from now on. */
void transfer_begin_leading(struct partition *partition);
/* It does not any more. */
void transfer_end_leading(struct partition *partition);

#endif
