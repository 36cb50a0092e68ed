/* Who this node is: role, term and leader, as Raft said last.
 *
 * They change at once, in the middle of a step of Raft, and with them what only a leader's memory
 * knows. Everybody else hears of it when that step is carried out (follow_role in replica.c).
 */
#ifndef PAWL_NODE_REPLICA_ROLE_H
#define PAWL_NODE_REPLICA_ROLE_H

#include <stdbool.h>

#include "node/replica/consensus/types.h"
#include "raft/raft.h"

struct partition;

void role_init(struct partition *partition);
void role_change(struct partition *partition, enum raft_role kind, uint64_t term, uint64_t leader);
/* From now on this leader decides. */
void role_activate(struct partition *partition);
/* This node decides now: it leads, and does not hand that over. */
bool role_decides(const struct partition *partition);
/* The leader that was known is none. */
void role_disown_leader(struct partition *partition);

/* What has changed since this was asked last. */
struct role_news {
    bool has_ended; /* a leadership of this node; what it promised is void */
    bool has_begun; /* one, of a new term */
    bool is_led;    /* by another node or in another term than before */
};
struct role_news role_news(struct partition *partition);

#endif
