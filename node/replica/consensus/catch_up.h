/* Whether this node has caught up, so that a rolling update may stop the next one. The lag is
 * measured in time, because no number of entries suits both an idle and a busy cluster. */
#ifndef PAWL_NODE_REPLICA_CONSENSUS_CATCH_UP_H
#define PAWL_NODE_REPLICA_CONSENSUS_CATCH_UP_H

#include <stdint.h>

struct partition;
struct raft_progress;

/* Records the commit index in an append from the leader. */
void catch_up_observe(struct partition *partition, uint64_t commit_index);
/* This follower has for seconds stored none of the committed entries that it is missing. */
bool catch_up_is_stalled(const struct partition *partition);
/* The same of a member, as this leader sees it. */
bool catch_up_is_peer_stalled(const struct partition *partition,
                              const struct raft_progress *progress);
/* Returns NULL if the node has caught up, and otherwise a static text with the reason. */
const char *catch_up_problem(const struct partition *partition);

#endif
