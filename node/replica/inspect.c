/* A replica seen from outside, and its invariants: for checkers. */
#include "node/replica/replica.h"

#include <assert.h>

#include "node/replica/base/entry_cache.h"
#include "node/replica/base/partition.h"
#include "node/replica/consensus/window.h"

struct view replica_committed_view(struct replica *replica, struct memory_reader *reader)
{
    reader->memory = replica->partition.memory;
    reader->level = MEMORY_COMMITTED;
    return memory_view(reader);
}

const struct raft *replica_raft(const struct replica *replica)
{
    return replica->partition.raft;
}

struct bytes replica_entry_payload(const struct replica *replica, uint64_t index)
{
    const struct cached_entry *cached = entry_cache_get(&replica->partition.cache, index);
    return cached == NULL ? (struct bytes){NULL, 0} : cached->payload;
}

struct bytes *replica_window(const struct replica *replica, struct arena *arena, size_t *count_out)
{
    const struct partition *partition = &replica->partition;
    const size_t count =
        (size_t)(partition->window.applied_index - partition->window.flushed_index);
    struct bytes *payloads = arena_array(arena, count, sizeof *payloads);
    for (size_t i = 0; payloads != NULL && i < count; i++)
        payloads[i] = replica_entry_payload(replica, partition->window.flushed_index + 1 + i);
    *count_out = count;
    return payloads;
}

void replica_check_turn(const struct replica *replica)
{
    const struct partition *partition = &replica->partition;
    raft_check(partition->raft);
    assert(partition->window.applied_index <= raft_commit_index(partition->raft));
    assert(partition->window.flushed_index <= partition->window.applied_index);
    assert(partition->commands.batch_count == 0);
    assert(!partition->role.is_active || partition->role.kind == RAFT_LEADER);
    assert(partition->role.kind == RAFT_LEADER || partition->outcomes.decided.first == NULL);
    assert(partition->role.kind == RAFT_LEADER || partition->commands.waiting.count == 0);
    assert(partition->role.kind == RAFT_LEADER || partition->reads.count == 0);
    assert(partition->result_waits.count <= partition->reads.count);
    assert(partition->cache.last_index == raft_last_index(partition->raft) ||
           partition->cache.last_index + 1 == partition->cache.first_index);
    assert(partition->cache.first_index <= partition->window.flushed_index + 1);
}

static void window_check(const struct partition *partition)
{
    size_t bytes = 0;
    for (uint64_t i = partition->window.flushed_index + 1; i <= partition->window.applied_index;
         i++)
        bytes += entry_cache_get(&partition->cache, i)->payload.size;
    assert(bytes == partition->window.bytes);
}

void replica_check(const struct replica *replica)
{
    const struct partition *partition = &replica->partition;
    replica_check_turn(replica);
    memory_check(partition->memory);
    assert(partition->role.kind == RAFT_LEADER || memory_figures(partition->memory).row_count == 0);
    window_check(partition);
    waiting_check(&replica->partition.commands.waiting);
}
