/* The checkers of the formation seeds. They see every disk, also of members that are down. */
#include <assert.h>

#include "tests/sim/formation/world.h"

void check_founding(const struct member *founder, struct id128 cluster)
{
    struct world *world = founder->world;
    for (size_t i = 0; i < world->member_count; i++)
        if (!id128_is_none(world->members[i].volume.cluster))
            world_fail(world, "P16: n%zu founds a second cluster, while n%zu belongs to the first",
                       founder->index + 1, i + 1);
    world->cluster = (struct cluster_history){.id = cluster};
    world->result->founding_count++;
}

void check_admission(const struct member *member, struct id128 cluster)
{
    if (!id128_equal(cluster, member->world->cluster.id))
        world_fail(member->world, "P16: n%zu joins a cluster that another one has succeeded",
                   member->index + 1);
}

static void check_leader(const struct member *member, const struct raft *raft)
{
    struct cluster_history *cluster = &member->world->cluster;
    const uint64_t term = raft_current_term(raft), index = cluster->commit_index;
    if (term == cluster->term && member->volume.node != cluster->leader)
        world_fail(member->world, "P16: term %llu has two leaders", (unsigned long long)term);
    if (term <= cluster->term)
        return;
    cluster->term = term;
    cluster->leader = member->volume.node;
    if (index > 0 &&
        (raft_last_index(raft) < index || raft_term_at(raft, index) != cluster->terms[index]))
        world_fail(member->world, "P1: n%zu is the leader without the committed entry %llu",
                   member->index + 1, (unsigned long long)index);
}

void check_log(struct member *member)
{
    struct cluster_history *cluster = &member->world->cluster;
    const struct raft *raft = replica_raft(member->replica);
    if (raft_role(raft) == RAFT_LEADER)
        check_leader(member, raft);
    while (member->checked_index < raft_commit_index(raft)) {
        const uint64_t index = ++member->checked_index, term = raft_term_at(raft, index);
        assert(index < WORLD_ENTRIES_MAX);
        if (index > cluster->commit_index)
            cluster->terms[cluster->commit_index = index] = term;
        else if (cluster->terms[index] != term)
            world_fail(member->world, "P1: n%zu commits another entry %llu", member->index + 1,
                       (unsigned long long)index);
    }
}

/* It is a voter among as many as there are members, and has flushed that. */
static bool is_settled(const struct member *member)
{
    struct msg_member known[MEMBERS_MAX];
    bool is_listed = false;
    if (member->replica == NULL)
        return false;
    const struct replica_members members = replica_members(member->replica, known);
    for (size_t i = 0; i < members.count; i++) {
        if (known[i].votes != MEMBER_VOTES)
            return false;
        is_listed |= known[i].node == member->volume.node;
    }
    return is_listed && members.count == member->world->member_count && members.index > 0 &&
           members.index <= replica_status(member->replica).flushed_index;
}

static void check_credentials(const struct member *member)
{
    const struct list *list = &member->world->initial.credentials;
    const struct msg_credential *credentials = list->elements;
    const struct rows_port rows = rows_map_port(member->volume.rows);
    struct rows_snapshot *snapshot;
    struct bytes row;
    const enum pawl_error error = rows.snapshot_open(rows.self, 0, &snapshot);
    assert(error == PAWL_OK);
    for (size_t i = 0; i < list->count; i++)
        if (rows.get(rows.self, snapshot, TABLE_CREDENTIAL, credentials[i].key, &row) != PAWL_OK)
            world_fail(member->world, "formation: n%zu is missing the credential %.*s",
                       member->index + 1, (int)credentials[i].name.size,
                       (const char *)credentials[i].name.data);
    rows.snapshot_close(rows.self, snapshot);
}

bool check_is_complete(struct world *world)
{
    for (size_t i = 0; i < world->member_count; i++)
        if (!is_settled(&world->members[i]))
            return false;
    for (size_t i = 0; i < world->member_count; i++)
        check_credentials(&world->members[i]);
    world->cluster.was_complete = true;
    world->cluster.wiped = 0;
    return true;
}

/* While a cluster forms, its voters are first the founder alone and then three members. */
bool check_must_complete(const struct world *world)
{
    const struct cluster_history *cluster = &world->cluster;
    bool has_cluster = false;
    for (size_t i = 0; i < world->member_count; i++)
        has_cluster |= !id128_is_none(world->members[i].volume.cluster);
    const size_t lost = (size_t)__builtin_popcount(cluster->wiped);
    if (!has_cluster)
        return true;
    return cluster->was_complete ? 2 * lost < world->member_count
                                 : lost <= 1 && (cluster->wiped & 1) == 0;
}
