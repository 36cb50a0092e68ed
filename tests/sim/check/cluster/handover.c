#include "tests/sim/check/cluster/handover.h"

#include <string.h>

#include "node/replica/base/partition.h"
#include "tests/sim/sim.h"

#define SECONDS(n) ((uint64_t)(n)*1000000)

static void check_successor(const struct sim_node *node)
{
    enum { LONG_S = 10 }; /* for that long no message is under way */
    struct sim *sim = node->sim;
    const struct sim_node *successor = &sim->nodes[node->handover.to - 1];
    const uint64_t since_us = successor->handover.unfit_since_us;
    if (successor->is_up && since_us != 0 && sim->events.now_us - since_us > SECONDS(LONG_S))
        sim_fail(sim, "successor", "node %u hands over to node %u, which had better not lead: %s",
                 (unsigned)node->index + 1, (unsigned)successor->index + 1,
                 replica_status(successor->replica).trouble);
}

static bool is_asked(const struct sim_node *node)
{
    const struct transfer *transfer = &node->replica->partition.transfer;
    return transfer->asked_count > 0 || transfer->is_ending;
}

/* Its clock may run fast by a tenth. */
static void check_patience(const struct sim_node *node, const char *trouble)
{
    enum { PATIENCE_S = 4 };
    struct sim *sim = node->sim;
    const uint64_t since_us = sim->events.now_us - node->handover.moved_us;
    const bool is_for_disk = trouble != NULL && strstr(trouble, "disk") != NULL;
    if (is_for_disk && !is_asked(node) && node->handover.moved_us != 0 &&
        since_us < SECONDS(PATIENCE_S))
        sim_fail(sim, "patience", "node %u steps aside since %s, %.1f s after leadership moved",
                 (unsigned)node->index + 1, trouble, (double)since_us / 1e6);
}

void handover_look(struct sim_node *node)
{
    struct handover *handover = &node->handover;
    const struct raft *raft = replica_raft(node->replica);
    const char *trouble = replica_status(node->replica).trouble;
    const uint64_t now_us = node->sim->events.now_us, to = raft_transferee(raft);
    if (trouble == NULL)
        handover->unfit_since_us = 0;
    else if (handover->unfit_since_us == 0)
        handover->unfit_since_us = now_us;
    if (raft_was_transferred(raft) && !handover->was_handed)
        handover->moved_us = now_us;
    handover->was_handed = raft_was_transferred(raft);
    if (to != 0 && to != handover->to) {
        handover->to = to;
        check_successor(node);
        check_patience(node, trouble);
        handover->moved_us = now_us;
    }
    handover->to = to;
}
