#include "node/replica/membership/members.h"

#include <assert.h>

#include "node/replica/base/mutant.h"
#include "node/replica/base/partition.h"
#include "node/replica/membership/held_log.h"
#include "proto/messages/formation.h"

/* Who stays keeps what is known of it. */
static void follow(struct partition *partition)
{
    struct members *members = &partition->members;
    const struct configuration *now = &members->latest.is;
    struct member known[MEMBERS_MAX];
    const size_t known_count = members->count;
    memcpy(known, members->at, sizeof known);
    members->count = now->member_count;
    members->change_count++;
    for (size_t i = 0; i < now->member_count; i++) {
        struct member *member = &members->at[i];
        *member = (struct member){.who = now->members[i]};
        for (size_t k = 0; k < known_count; k++)
            if (known[k].who.node == member->who.node) {
                *member = known[k];
                member->who = now->members[i];
            }
    }
}

/* What is read here was checked when it was taken, or is the store's. */
static void hold(struct held_configuration *held, struct bytes bytes,
                 enum pawl_error (*decode)(struct bytes bytes, struct arena *arena,
                                           struct configuration *configuration_out))
{
    *held = (struct held_configuration){.arena = {0}};
    const struct bytes kept = arena_copy(&held->arena, bytes);
    const enum pawl_error error = decode(kept, &held->arena, &held->is);
    assert(error == PAWL_OK); /* without memory for its log a node cannot go on */
}

void members_configure(struct partition *partition, struct bytes payload)
{
    struct members *members = &partition->members;
    arena_done(&members->before.arena);
    members->before = members->latest;
    hold(&members->latest, payload, configuration_entry_decode);
    follow(partition);
}

void members_unconfigure(struct partition *partition, uint64_t first_index)
{
    struct members *members = &partition->members;
    if (members->latest.is.index < first_index)
        return;
    arena_done(&members->latest.arena);
    members->latest = members->before;
    members->before = (struct held_configuration){.arena = {0}};
    follow(partition);
}

void members_propose(struct partition *partition, const struct configuration *next)
{
    partition->members.next = next;
}

void members_encode(struct partition *partition, uint64_t index, struct buffer *payload_out)
{
    const struct members *members = &partition->members;
    struct configuration made = members->next != NULL ? *members->next : members->latest.is;
    if (members->next == NULL) /* Raft leaves a joint one by itself */
        configuration_settle(&made);
    made.index = index;
    made.cluster = partition->replica->options.cluster;
    configuration_entry_encode(&made, payload_out);
}

static bool has_elsewhere(const struct configuration *configuration,
                          const struct replica_options *options)
{
    for (size_t i = 0; i < configuration->member_count; i++)
        if (configuration->members[i].node == options->node)
            return options->peer_address.size > 0 &&
                   !bytes_equal(configuration->members[i].peer_address, options->peer_address);
    return false;
}

bool members_miss_self(const struct partition *partition)
{
    const struct replica_options *options = &partition->replica->options;
    const struct members *members = &partition->members;
    return !NODE_MUTANT(MOVED_VOTES) && (has_elsewhere(&members->latest.is, options) ||
                                         has_elsewhere(&members->before.is, options));
}

void members_init(struct partition *partition, const struct replica_restored *restored)
{
    const struct replica_options *options = &partition->replica->options;
    struct members *members = &partition->members;
    members->latest.is =
        configuration_first(options->members, options->member_count, options->voters_wanted);
    if (options->level < OLDEST_LEVEL) /* a simulated older release records its version */
        members->latest.is.level = 0;
    members->latest.is.is_paused = restored->is_paused;
    if (restored->configuration.size > 0)
        hold(&members->latest, restored->configuration, configuration_decode);
    for (size_t i = 0; i < restored->tail_count; i++)
        if (restored->tail[i].kind == RAFT_ENTRY_CONFIGURATION &&
            restored->tail[i].index > members->latest.is.index)
            members_configure(partition, restored->tail[i].payload);
    follow(partition);
}

static bool is_committed(const struct partition *partition)
{
    const uint64_t index = partition->members.latest.is.index;
    return index > 0 && index <= raft_commit_index(partition->raft);
}

uint64_t replica_member_changes(const struct replica *replica)
{
    const struct partition *partition = &replica->partition;
    return 2 * partition->members.change_count + is_committed(partition);
}

struct bytes members_founder(const struct partition *partition)
{
    const struct formation *formation = partition->replica->options.formation;
    const struct bytes recorded = partition->members.latest.is.founder;
    return recorded.size == 0 && formation != NULL ? formation->founder : recorded;
}

static struct bytes absent_founder(const struct partition *partition)
{
    const struct bytes founder = members_founder(partition);
    for (size_t i = 0; i < partition->members.count; i++)
        if (bytes_equal(partition->members.at[i].who.client_address, founder))
            return bytes_of(NULL, 0);
    return founder;
}

struct replica_members replica_members(const struct replica *replica,
                                       struct msg_member members_out[MEMBERS_MAX])
{
    const struct partition *partition = &replica->partition;
    return (struct replica_members){
        .count = members_list(partition, members_out),
        .index = partition->members.latest.is.index,
        .removed_max = is_committed(partition) ? partition->members.latest.is.last_node : 0,
        .level = members_committed_level(partition),
        .absent_founder = absent_founder(partition)};
}

void members_done(struct partition *partition)
{
    arena_done(&partition->members.latest.arena);
    arena_done(&partition->members.before.arena);
}

static struct member *find(struct members *members, uint64_t node)
{
    for (size_t i = 0; i < members->count; i++)
        if (members->at[i].who.node == node)
            return &members->at[i];
    return NULL;
}

const struct msg_member *members_find(const struct partition *partition, uint64_t node)
{
    const struct members *members = &partition->members;
    for (size_t i = 0; i < members->count; i++)
        if (members->at[i].who.node == node)
            return &members->at[i].who;
    return NULL;
}

size_t members_list(const struct partition *partition, struct msg_member list_out[MEMBERS_MAX])
{
    const struct members *members = &partition->members;
    for (size_t i = 0; i < members->count; i++)
        list_out[i] = members->at[i].who;
    return members->count;
}

void members_heard(struct partition *partition, const struct msg_raft *message)
{
    struct member *member = find(&partition->members, message->from);
    if (member == NULL)
        return;
    held_log_follow(partition, message->from, member->flushed_index, message->flushed_index);
    member->is_heard = true;
    member->free_bytes = message->free_bytes;
    member->flushed_index = message->flushed_index;
    member->level = message->level;
    member->level_max = message->level_max;
    member->level_term = message->term;
    member->is_unfit = message->is_unfit;
    member->is_drained = message->is_drained;
    if (message->kind == RAFT_MSG_APPEND && message->term >= raft_current_term(partition->raft))
        partition->members.stored_index_heard = message->cut_index;
}

/* ---- what all of them have, and what a quorum has room for ---- */

static bool is_self(const struct partition *partition, const struct member *member)
{
    return member->who.node == partition->replica->options.node;
}

uint32_t members_committed_level(const struct partition *partition)
{
    return is_committed(partition) ? partition->members.latest.is.level : 0;
}

bool members_are_past(const struct partition *partition, const struct msg_raft *message)
{
    return message->level < partition->members.latest.is.level && is_committed(partition);
}

uint64_t members_stored_index(const struct partition *partition)
{
    const struct members *members = &partition->members;
    uint64_t index = partition->window.flushed_index;
    if (partition->role.kind != RAFT_LEADER)
        return members->stored_index_heard;
    const uint64_t held_index = held_log_index(partition);
    if (held_index < index)
        index = held_index;
    for (size_t i = 0; i < members->count; i++) {
        const struct member *member = &members->at[i];
        const uint64_t flushed_index = member->is_heard ? member->flushed_index : 0;
        if (!is_self(partition, member) && flushed_index < index &&
            flushed_index >= partition->flush.lag_index)
            index = flushed_index;
    }
    return index;
}

/* Space of the worst node in the best quorum: what a quorum's disks can still take. UINT64_MAX: not
 * known. */
static uint64_t quorum_free_bytes(const struct partition *partition)
{
    const struct members *members = &partition->members;
    struct raft_reached known[MEMBERS_MAX];
    size_t count = 0;
    for (size_t i = 0; i < members->count; i++) {
        const struct member *member = &members->at[i];
        const uint64_t free_bytes =
            is_self(partition, member) ? partition->flush.available_bytes : member->free_bytes;
        if (is_self(partition, member) || member->is_heard)
            known[count++] = (struct raft_reached){.node = member->who.node,
                                                   .value = free_bytes > 0 ? free_bytes : 1};
    }
    const uint64_t free_bytes = raft_quorum_reach(partition->raft, known, count);
    return free_bytes > 0 ? free_bytes : UINT64_MAX;
}

bool members_lack_space(const struct partition *partition)
{
    return partition->flush.is_store_full ||
           quorum_free_bytes(partition) < partition->replica->options.free_bytes_low;
}

bool members_lack_upload_space(const struct partition *partition)
{
    const uint64_t wanted_bytes = partition->replica->options.free_bytes_for_uploads;
    if (flush_lacks_space(&partition->flush, wanted_bytes))
        return true;

    const struct members *members = &partition->members;
    for (size_t i = 0; i < members->count; i++) {
        const struct member *member = &members->at[i];
        if (!is_self(partition, member) && member->is_heard && member->who.votes != 0 &&
            member->free_bytes < wanted_bytes)
            return true;
    }
    return false;
}

uint32_t members_intended_voters(const struct partition *partition)
{
    const struct replica *replica = partition->replica;
    const struct formation *formation = replica->options.formation;
    return configuration_intended_voters(
        &partition->members.latest.is, !id128_is_none(replica->former_clusters[0]),
        formation != NULL ? (uint32_t)formation_voter_count(formation) : 0);
}

bool members_standby_lag(const struct partition *partition, const struct msg_member *member,
                         uint64_t *lag_ms_out)
{
    struct raft_progress progress;
    if (!member->is_standby || !raft_progress_of(partition->raft, member->node, &progress))
        return false;
    *lag_ms_out = replica_now_ms(partition->replica) - (progress.current_ms < progress.last_heard_ms
                                                            ? progress.current_ms
                                                            : progress.last_heard_ms);
    return true;
}
