/* Whether this node has caught up, so that a rolling update may stop the next one. The lag is
 * measured in time, because no number of entries suits both an idle and a busy cluster. */
#ifndef PAWL_NODE_REPLICA_CONSENSUS_CATCH_UP_H
#define PAWL_NODE_REPLICA_CONSENSUS_CATCH_UP_H

#include <stdint.h>

struct partition;

/* Records the commit index in an append from the leader. */
void catch_up_observe(struct partition *partition, uint64_t commit_index);
/* Returns NULL if the node has caught up, and otherwise a static text with the reason. */
const char *catch_up_problem(const struct partition *partition);

#endif
