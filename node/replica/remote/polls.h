/* Polls of remote workers.
 *
 * 1. A response is computed from the rows: it contains the session's committed assignments that
 *    the poll does not list as held, and the held fences that are no longer assigned. The leader
 *    queues nothing, so a lost response loses nothing.
 * 2. No response is sent until this node has proved that it was the leader after the poll arrived.
 *    A deposed leader would resend a step that the worker has since run and reported.
 * 3. No response is sent until everything decided before the poll arrived is committed. A response
 *    extends the worker's lease, so it must list every revocation up to then.
 */
#ifndef PAWL_NODE_REPLICA_POLLS_H
#define PAWL_NODE_REPLICA_POLLS_H

#include "node/replica/sessions/remote.h"

/* The caller has checked the permissions. On an error, the poll is not open. */
MUST_USE enum pawl_error polls_take(struct partition *partition,
                                    const struct client_connection *connection,
                                    const struct msg_poll *poll, struct origin origin,
                                    struct pawl_diag *diag);
/* Before steps are dispatched: puts the slots and types of new polls in force. */
void polls_admit(struct partition *partition);
/* After the proposal, before the read round: determines what new polls have to wait for. */
void polls_confirm(struct partition *partition);
void polls_answer(struct partition *partition);
uint64_t polls_deadline_us(const struct partition *partition);

#endif
