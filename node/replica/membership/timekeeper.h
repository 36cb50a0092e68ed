/* The cluster's time in the loop: who leads keeps the clock (cluster_clock.h), who follows copies
 * it, and every node watches its own wall clock.
 */
#ifndef PAWL_NODE_REPLICA_TIMEKEEPER_H
#define PAWL_NODE_REPLICA_TIMEKEEPER_H

#include "node/replica/membership/cluster_clock.h"
#include "node/replica/membership/types.h"
#include "proto/messages/peer_messages.h"

struct partition;

/* stamp_us: the newest that the store knows. */
void timekeeper_init(struct partition *partition, uint64_t stamp_us);
/* The cluster's time; the leader's is slewed once a turn. */
uint64_t timekeeper_now_us(const struct partition *partition);
/* When it will be that time, by this node's monotonic clock; UINT64_MAX: never. */
uint64_t timekeeper_own_us(const struct partition *partition, uint64_t clock_us);
/* After the messages of a turn: the answer that lets a new leader decide also tells a wall clock.
 */
void timekeeper_keep(struct partition *partition);
/* What a node's wall clock says now; this node's own included. */
void timekeeper_hear(struct partition *partition, uint64_t node, uint64_t wall_us);
/* This node stood still, and has heard no time meanwhile: for how long its wall clock had been away
 * counts no more. */
void timekeeper_stood_still(struct partition *partition);
/* The present leader tells its time. */
void timekeeper_follow(struct partition *partition, const struct msg_raft *leaders);
/* A committed entry, not of this leadership, was decided at that time. */
void timekeeper_stamped(struct partition *partition, uint64_t clock_us);
/* How far the clock has jumped, once; 0: it has not. */
uint64_t timekeeper_take_jump(struct partition *partition);

#endif
