#include "node/replica/membership/timekeeper.h"

#include "node/replica/base/mutant.h"
#include "node/replica/base/partition.h"
#include "node/replica/membership/configuration.h"

enum { WALL_HEARD_US_MAX = 10 * 1000 * 1000 };

uint64_t timekeeper_now_us(const struct partition *partition)
{
    const struct clock_port *clock = &partition->replica->options.clock;
    if (NODE_MUTANT(CLOCK_FOLLOWS_WALL))
        return clock->wall_us(clock->self);
    return cluster_clock_read(&partition->timekeeper.clock, partition->replica->now_us);
}

uint64_t timekeeper_own_us(const struct partition *partition, uint64_t clock_us)
{
    const uint64_t now_us = timekeeper_now_us(partition);
    if (clock_us == UINT64_MAX)
        return UINT64_MAX;
    return partition->replica->now_us + (clock_us > now_us ? clock_us - now_us : 0);
}

/* Only voters have one: two of five clocks that are wrong would be a majority of the three that are
 * left without them. */
static bool has_say(const struct partition *partition, uint64_t node)
{
    return configuration_votes(&partition->members.latest.is, node) ||
           NODE_MUTANT(CLOCK_HEARS_ANYBODY);
}

static void follow_members(struct partition *partition)
{
    struct timekeeper *keeper = &partition->timekeeper;
    if (keeper->members_seen == partition->members.change_count)
        return;
    keeper->members_seen = partition->members.change_count;
    for (size_t i = keeper->clock.wall_count; i > 0; i--)
        if (!has_say(partition, keeper->clock.walls[i - 1].node))
            cluster_clock_forget(&keeper->clock, keeper->clock.walls[i - 1].node);
}

static void lead(struct partition *partition)
{
    struct timekeeper *keeper = &partition->timekeeper;
    follow_members(partition);
    const uint64_t now_us = partition->replica->now_us;
    const uint64_t before_us = cluster_clock_read(&keeper->clock, now_us);
    const struct clock_quorum walls = cluster_clock_quorum(
        &keeper->clock, now_us, raft_quorum_least(partition->raft), WALL_HEARD_US_MAX);
    const bool is_deciding = partition->role.is_active || NODE_MUTANT(CLOCK_BEGINS_LATE);
    if (cluster_clock_lead(&keeper->clock, now_us, walls.reached_us, is_deciding))
        keeper->jump_us += cluster_clock_read(&keeper->clock, now_us) - before_us;
    keeper->agreed_us = walls.agreed_us;
    keeper->agreed_at_us = now_us;
}

void timekeeper_keep(struct partition *partition)
{
    const struct replica *replica = partition->replica;
    struct timekeeper *keeper = &partition->timekeeper;
    if (partition->role.kind == RAFT_LEADER)
        lead(partition);
    const bool is_told = partition->role.leader != 0 && keeper->agreed_us != 0;
    const uint64_t since_us = replica->now_us - keeper->agreed_at_us;
    clock_watch_look(&keeper->watch, is_told ? keeper->agreed_us + since_us : 0, replica->wall_us,
                     replica->now_us);
}

void timekeeper_stood_still(struct partition *partition)
{
    partition->timekeeper.watch.differs_since = 0;
}

void timekeeper_follow(struct partition *partition, const struct msg_raft *leaders)
{
    struct timekeeper *keeper = &partition->timekeeper;
    const uint64_t now_us = partition->replica->now_us;
    if (NODE_MUTANT(CLOCK_COPY_RUNS_ON))
        cluster_clock_observe(&keeper->clock, leaders->clock_us, now_us);
    else
        cluster_clock_follow(&keeper->clock, leaders->term, leaders->clock_us, now_us);
    keeper->agreed_us = leaders->agreed_us;
    keeper->agreed_at_us = now_us;
}

void timekeeper_hear(struct partition *partition, uint64_t node, uint64_t wall_us)
{
    if (has_say(partition, node))
        cluster_clock_wall(&partition->timekeeper.clock, node, wall_us, partition->replica->now_us);
}

void timekeeper_stamped(struct partition *partition, uint64_t clock_us)
{
    cluster_clock_observe(&partition->timekeeper.clock, clock_us, partition->replica->now_us);
}

uint64_t timekeeper_take_jump(struct partition *partition)
{
    const uint64_t jump_us = partition->timekeeper.jump_us;
    partition->timekeeper.jump_us = 0;
    return jump_us;
}

void timekeeper_init(struct partition *partition, uint64_t stamp_us)
{
    cluster_clock_init(&partition->timekeeper.clock, stamp_us, partition->replica->now_us);
}
