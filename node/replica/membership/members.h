/* Who belongs to the cluster, and what the others have said of their disks.
 *
 * 1. Members are known by their node ids: their number and order change. What makes a quorum of
 * them only Raft knows.
 * 2. The newest configuration in the log is in force. All before it is committed, so it falls back
 * to the one before when the log loses it, and never further.
 */
#ifndef PAWL_NODE_REPLICA_MEMBERS_H
#define PAWL_NODE_REPLICA_MEMBERS_H

#include "node/replica/membership/configuration.h"
#include "node/replica/membership/types.h"
#include "proto/base/limits.h"
#include "proto/messages/client_messages.h"
#include "proto/messages/peer_messages.h"

struct partition;

struct replica_restored;

void members_init(struct partition *partition, const struct replica_restored *restored);
void members_done(struct partition *partition);
/* An entry of the log holds another configuration: from now on that is in force. */
void members_configure(struct partition *partition, struct bytes payload);
/* The log has lost its entries from here on. */
void members_unconfigure(struct partition *partition, uint64_t first_index);
/* A configuration that may be in force has this node at another address than where it is reached
 * now: the newest one, or the one before if the newest may not be committed. */
bool members_miss_self(const struct partition *partition);
/* What Raft is asked to take on during the next step; NULL: nothing any more. */
void members_propose(struct partition *partition, const struct configuration *next);
/* Raft itself has appended a configuration: the payload of that entry. */
void members_encode(struct partition *partition, uint64_t index, struct buffer *payload_out);
/* NULL: a stranger, or nobody. */
const struct msg_member *members_find(const struct partition *partition, uint64_t node);
/* All of them as clients are told; their number. Texts are borrowed. */
size_t members_list(const struct partition *partition, struct msg_member list_out[MEMBERS_MAX]);
/* What a message that Raft has taken says of its sender. */
void members_heard(struct partition *partition, const struct msg_raft *message);
/* Returns the cluster version, or 0 while a configuration is uncommitted. */
uint32_t members_committed_level(const struct partition *partition);
/* The cluster has come to a level that the sender's release does not understand. */
bool members_are_past(const struct partition *partition, const struct msg_raft *message);
/* The stores of all members that are waited for (flush.h) have everything up to here, as far as
 * this node has heard; so may the log be cut. A node that loses the end of its log keeps its store,
 * and goes on from there. */
uint64_t members_stored_index(const struct partition *partition);
/* New work is refused: this node's store is full, or the worst node of the best quorum is below the
 * low mark. */
bool members_lack_space(const struct partition *partition);
/* Large values are refused as soon as any voter is short of space, since they would fill it. */
bool members_lack_upload_space(const struct partition *partition);
/* Returns the founder's address from the configuration or this node's formation file, or empty. */
struct bytes members_founder(const struct partition *partition);
/* See configuration_intended_voters. */
uint32_t members_intended_voters(const struct partition *partition);
/* Returns false unless the member is a standby and this node is the leader. The lag includes up to
 * two round trips, and grows while the standby is silent. */
bool members_standby_lag(const struct partition *partition, const struct msg_member *member,
                         uint64_t *lag_ms_out);

#endif
