#include "node/replica/consensus/role.h"

#include "node/replica/base/mutant.h"
#include "node/replica/base/partition.h"
#include "node/replica/base/rounds.h"
#include "node/replica/consensus/window.h"

void role_change(struct partition *partition, enum raft_role kind, uint64_t term, uint64_t leader)
{
    struct role *role = &partition->role;
    if (role->kind == RAFT_LEADER)
        window_end_leading(partition);
    role->kind = kind;
    role->term = term;
    role->leader = leader;
    role->is_active = false;
    role->noop_index = 0;
    if (kind == RAFT_LEADER) {
        role->noop_index = raft_last_index(partition->raft);
        rounds_begin(partition);
        window_begin_leading(partition);
    }
}

void role_activate(struct partition *partition)
{
    partition->role.is_active = true;
}

bool role_decides(const struct partition *partition)
{
    return partition->role.is_active &&
           (raft_transferee(partition->raft) == 0 || NODE_MUTANT(HAND_OVER_DECIDES));
}

void role_disown_leader(struct partition *partition)
{
    partition->role.leader = 0;
}

struct role_news role_news(struct partition *partition)
{
    struct role *role = &partition->role;
    const bool is_leading = role->kind == RAFT_LEADER;
    const bool is_new_term = role->term != role->told.term;
    const bool is_other = is_new_term || role->leader != role->told.leader;
    const struct role_news news = {
        .has_ended = role->told.is_leading && (!is_leading || is_new_term),
        .has_begun = is_leading && (!role->told.is_leading || is_new_term),
        .is_led = is_other && role->leader != 0};
    role->told.is_leading = is_leading;
    role->told.term = role->term;
    role->told.leader = role->leader;
    return news;
}

void role_init(struct partition *partition)
{
    partition->role.term = raft_current_term(partition->raft);
}
