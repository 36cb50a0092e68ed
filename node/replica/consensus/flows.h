/* Which messages of Raft travel in pieces, and what that asks of the others.
 *
 * 1. Small ones leave as they are while little is on its way to a peer. Behind a flow that is under
 * way entries keep their order and join it; what Raft sends a second time meanwhile is in it.
 * 2. Heartbeats go between the pieces. One that overtakes entries says nothing of the log before
 * it, which would look like a gap.
 * 3. Flows are a leader's: they end with its role, and when a peer refuses what came out of one.
 * 4. Pages of rows (filling.h) have a flow of their own beside that: neither waits for the other.
 */
#ifndef PAWL_NODE_REPLICA_FLOWS_H
#define PAWL_NODE_REPLICA_FLOWS_H

#include "node/replica/consensus/flow.h"
#include "node/replica/consensus/types.h"
#include "proto/base/limits.h"

struct partition;

void flows_done(struct partition *partition);
/* This node does not lead any more. */
void flows_end(struct partition *partition);
/* A message to a member: true: it travels in pieces, or does already. */
bool flows_take(struct partition *partition, const struct msg_raft *message,
                const struct bytes *parts, size_t part_count);
/* Entries for this member are still under way, and a small message would overtake them. */
bool flows_are_ahead(struct partition *partition, uint64_t node);
/* The member has refused entries: what follows them is of no use to it. */
void flows_refused(struct partition *partition, uint64_t node);
void flows_piece(struct partition *partition, struct bytes body, uint64_t from);
/* The next whole message that pieces from this member have brought, borrowed until its next piece.
 * False: none. */
bool flows_next(struct partition *partition, uint64_t from, struct bytes *message_out);
/* The same for struct msg_page. */
bool flows_next_page(struct partition *partition, uint64_t from, struct bytes *page_out);
/* Send it, unless one is still on its way. */
void flows_page(struct partition *partition, uint64_t node, const struct msg_page *page);
bool flows_have_page(struct partition *partition, uint64_t node);
void flows_piece_taken(struct partition *partition, struct bytes body, uint64_t from);
void flows_due(struct partition *partition);
uint64_t flows_deadline_us(const struct partition *partition);

#endif
