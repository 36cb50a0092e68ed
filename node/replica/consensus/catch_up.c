#include "node/replica/consensus/catch_up.h"

#include "node/replica/base/partition.h"
#include "node/replica/membership/cluster_version.h"
#include "node/replica/membership/fitness.h"
#include "node/replica/membership/members.h"

enum { LAG_US_MAX = 5 * 1000 * 1000, STALL_US_MIN = 3 * 1000 * 1000 };

static bool has_target(const struct partition *partition)
{
    const uint64_t index = partition->catch_up.target_index;
    return partition->window.applied_index >= index && raft_stable_index(partition->raft) >= index;
}

/* Progress counts, not distance, so neither load nor a slow link makes a node look stalled. */
static uint64_t stall_us(const struct partition *partition)
{
    const uint64_t elections_us =
        2000 * (uint64_t)partition->replica->options.election_timeout_ms_max;
    return elections_us > STALL_US_MIN ? elections_us : STALL_US_MIN;
}

static void watch_progress(struct partition *partition, uint64_t commit_index)
{
    struct catch_up *state = &partition->catch_up;
    const uint64_t now_us = partition->replica->now_us;
    const uint64_t committed = raft_commit_index(partition->raft);
    const uint64_t stable = raft_stable_index(partition->raft);
    const uint64_t held = committed < stable ? committed : stable;

    if (held >= commit_index)
        state->stuck_since_us = 0;
    else if (held > state->held_index || state->stuck_since_us == 0)
        state->stuck_since_us = now_us;
    state->held_index = held;
    state->is_stalled =
        state->stuck_since_us != 0 && now_us - state->stuck_since_us > stall_us(partition);
}

void catch_up_observe(struct partition *partition, uint64_t commit_index)
{
    struct catch_up *state = &partition->catch_up;
    watch_progress(partition, commit_index);
    if (!has_target(partition))
        return;
    state->previous_us = state->target_us;
    state->target_index = commit_index;
    state->target_us = partition->replica->now_us;
}

bool catch_up_is_stalled(const struct partition *partition)
{
    return partition->role.kind == RAFT_FOLLOWER && partition->role.leader != 0 &&
           partition->catch_up.is_stalled;
}

bool catch_up_is_peer_stalled(const struct partition *partition,
                              const struct raft_progress *progress)
{
    return (replica_now_ms(partition->replica) - progress->accepted_ms) * 1000 >
           stall_us(partition);
}

static bool is_lagging(const struct partition *partition)
{
    const struct catch_up *state = &partition->catch_up;
    const uint64_t as_of_us = has_target(partition) ? state->target_us : state->previous_us;
    return as_of_us == 0 || partition->replica->now_us - as_of_us > LAG_US_MAX;
}

/* A learner in addition to a complete set of voters stays a learner. */
static bool awaits_promotion(const struct partition *partition, const struct msg_member *self)
{
    const struct configuration *configuration = &partition->members.latest.is;
    if (self->is_standby)
        return false;
    if (self->votes != 0)
        return self->votes == MEMBER_VOTES && configuration_is_joint(configuration);
    return members_find(partition, self->replaces) != NULL ||
           configuration_voter_count(configuration) < configuration->voters_wanted;
}

const char *catch_up_problem(const struct partition *partition)
{
    const struct msg_member *self = members_find(partition, partition->replica->options.node);
    if (cluster_version_is_blocked(partition))
        return "another member prevents the upgrade; the cluster's status has the remedy";
    if (partition->role.leader == 0)
        return "no leader is known";
    if (partition->role.kind == RAFT_LEADER ? !partition->role.is_active : is_lagging(partition))
        return "this node does not have the entries that the leader has committed yet";
    if (!cluster_version_is_supported(partition))
        return "the cluster version is still too old for this release";
    if (partition->consensus.is_vote_withheld)
        return "this node is non-voting while it recovers";
    if (self == NULL || awaits_promotion(partition, self))
        return "this node is not a voter yet";
    if (fitness_is_verifying(partition))
        return "this node cannot be the leader until it has verified its store";
    return partition->members.latest.is.is_formed ? NULL : "not all voters have joined yet";
}
