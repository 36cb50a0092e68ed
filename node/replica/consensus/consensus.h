/* Raft's host: carries out what the core returns, and feeds it what happened.
 *
 * The payload of an entry enters the cache before the core hears of the entry, and leaves the cache
 * only when the core has let go of it.
 */
#ifndef PAWL_NODE_REPLICA_CONSENSUS_H
#define PAWL_NODE_REPLICA_CONSENSUS_H

#include "node/replica/consensus/types.h"
#include "node/replica/io/jobs.h"
#include "raft/raft.h"

struct configuration;
struct partition;
struct replica_restored;

/* As people are told it: whoever waits for this node before he stops the next one must be able to
 * count on it after a power cut too. */
static inline bool consensus_lacks_vote(const struct consensus *consensus)
{
    return consensus->is_vote_withheld || consensus->appends_unadmitted > 0;
}

/* restored: with the vote withheld also where this node was started elsewhere. */
void consensus_init(struct partition *partition, const struct replica_restored *restored,
                    bool is_elsewhere);
void consensus_message(struct partition *partition, struct bytes body, uint64_t from);
void consensus_peer_lost(struct partition *partition, uint64_t node);
/* When the core wants a tick. A node whose clock is off, or that had better not lead, lets others
 * campaign first. */
uint64_t consensus_deadline_us(const struct partition *partition);
void consensus_tick(struct partition *partition);
/* This leader has decided them; their payloads are in the cache. */
void consensus_propose(struct partition *partition, const struct raft_entry *entries,
                       size_t entry_count);
/* This leader wants another configuration: joint when other nodes vote in it. Raft leaves a joint
 * one by itself. On an error nothing has happened. */
enum raft_error consensus_change(struct partition *partition, const struct configuration *next);
/* Nobody else has the vote of this node, which was started elsewhere. */
void consensus_vouch(struct partition *partition);
/* This node shall lead no more: if it does, it steps down at once. */
void consensus_resign(struct partition *partition);
/* Unlike after a resignation, the node may campaign again. */
void consensus_step_down(struct partition *partition);
void consensus_defer_campaign(struct partition *partition, bool is_deferred);
/* This leader hands over to this member. Nothing may be decided and not proposed. */
enum raft_error consensus_transfer(struct partition *partition, uint64_t node);
/* Begin a read round if anything waits for one. */
void consensus_read_round(struct partition *partition);
void consensus_appended(struct partition *partition, struct job *job_take);
void consensus_log_read(struct partition *partition, struct job *job_take);
/* Every member's store has all up to index: the log need not. */
void consensus_cut(struct partition *partition, uint64_t index);

#endif
