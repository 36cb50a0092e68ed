#include "node/replica/consensus/bounds.h"

#include <assert.h>

#include "node/replica/base/mutant.h"
#include "node/replica/base/partition.h"

enum { STORE_INTERVAL_US = 200'000 };

/* The two messages of steady replication carry none. A follower that accepts such an append has all
 * that it ever acknowledged, and the heartbeats bring the news. */
static bool is_steady(const struct partition *partition, const struct msg_raft *message)
{
    struct raft_progress progress;
    if (message->kind == RAFT_MSG_APPEND_REPLY)
        return !message->is_rejected;
    return message->entries.count > 0 &&
           raft_progress_of(partition->raft, message->to, &progress) && progress.is_replicating;
}

struct bytes bounds_for_message(const struct partition *partition, const struct msg_raft *message,
                                uint8_t room[BOUNDS_BYTES_MAX])
{
    struct raft_bounds bounds;
    if (is_steady(partition, message) ||
        (message->kind != RAFT_MSG_APPEND && NODE_MUTANT(BOUNDS_ONLY_FROM_LEADER)))
        return bytes_of(nullptr, 0);
    raft_bounds(partition->raft, &bounds);
    return bounds_encode(&bounds, room);
}

uint64_t bounds_deadline_us(const struct partition *partition)
{
    const struct bounds *state = &partition->bounds;
    const bool is_wanted = partition->members.count > 1 && !state->is_storing &&
                           state->stored_version != raft_bounds_version(partition->raft);
    return is_wanted ? state->next_us : UINT64_MAX;
}

void bounds_due(struct partition *partition)
{
    const struct replica *replica = partition->replica;
    if (replica->now_us < bounds_deadline_us(partition))
        return;
    partition->bounds.next_us = replica->now_us + STORE_INTERVAL_US;

    struct job *job = job_new(JOB_BOUNDS, partition->number);
    struct raft_bounds *bounds =
        job != nullptr ? ARENA_NEW(&job->arena, struct raft_bounds) : nullptr;
    if (bounds == nullptr) {
        job_free(job); /* the next interval tries again */
        return;
    }
    raft_bounds(partition->raft, bounds);
    job->bounds.all = bounds;
    job->bounds.cluster = replica->options.cluster;
    job->bounds.version = raft_bounds_version(partition->raft);
    partition->bounds.is_storing = true;
    partition_submit(partition, job);
}

void bounds_stored(struct partition *partition, struct job *job)
{
    assert(partition->bounds.is_storing);
    partition->bounds.is_storing = false;
    if (job->bounds.error == 0)
        partition->bounds.stored_version = job->bounds.version;
    job_free(job);
}
