/* Batches of reports from remote workers.
 *
 * 1. Each report is a command of its own. The response collects their results.
 * 2. A result that is not retryable means that the assignment has ended: the worker drops the
 *    fence, and the next poll would otherwise receive the step again. So the assignment of a
 *    permanently rejected report is taken back as lost before the response is sent.
 */
#ifndef PAWL_NODE_REPLICA_REPORTS_H
#define PAWL_NODE_REPLICA_REPORTS_H

#include "node/replica/sessions/remote.h"

/* On an error, the caller responds. */
MUST_USE enum pawl_error reports_take(struct partition *partition,
                                      const struct client_connection *connection,
                                      const struct msg_reports *message, struct origin origin);
/* Before the proposal: takes back the assignments of rejected reports. */
void reports_due(struct partition *partition);
void reports_answer(struct partition *partition);
/* This node is no longer the leader, and all commands have been answered. */
void reports_end(struct partition *partition);

#endif
