/* A replica's beginning and end. */
#include "node/replica/follow/streams.h"
#include "node/replica/replica.h"

#include <assert.h>
#include <stdlib.h>

#include "node/replica/admin/backlog.h"
#include "node/replica/admin/batches.h"
#include "node/replica/admin/forgetting.h"
#include "node/replica/admin/new_rules.h"
#include "node/replica/admin/surveys.h"
#include "node/replica/base/entry_cache.h"
#include "node/replica/base/mutant.h"
#include "node/replica/base/partition.h"
#include "node/replica/base/tally.h"
#include "node/replica/clients.h"
#include "node/replica/consensus/consensus.h"
#include "node/replica/consensus/filling.h"
#include "node/replica/consensus/flows.h"
#include "node/replica/consensus/role.h"
#include "node/replica/consensus/stopped.h"
#include "node/replica/consensus/window.h"
#include "node/replica/maintenance/flush.h"
#include "node/replica/maintenance/quarantine.h"
#include "node/replica/maintenance/scrubbing.h"
#include "node/replica/membership/configuration.h"
#include "node/replica/membership/fitness.h"
#include "node/replica/membership/members.h"
#include "node/replica/membership/timekeeper.h"
#include "node/replica/remote/leaves.h"
#include "node/replica/remote/remote_requests.h"
#include "node/replica/requests/commands.h"
#include "node/replica/requests/leases.h"
#include "node/replica/requests/outcomes.h"
#include "node/replica/requests/reads.h"
#include "node/replica/requests/timers.h"
#include "node/replica/sessions/admission.h"
#include "node/replica/sessions/connections.h"
#include "node/replica/sessions/credentials.h"
#include "node/replica/sessions/sessions.h"

enum {
    WINDOW_MESSAGES_MAX = 64,
    WINDOW_APPENDS = 8, /* full ones; together half of what a connection holds */
    RAFT_UNCOMMITTED_BYTES_MAX = 256 << 20,
};

static const struct replica_options shipped = {.heartbeat_ms = 50,
                                               .election_timeout_ms_min = 300,
                                               .election_timeout_ms_max = 600,
                                               .session_lease_ms = SESSION_LEASE_MS,
                                               .flush_interval_ms = 200,
                                               .flush_bytes = (size_t)8 << 20,
                                               .flush_slot_bytes = (size_t)512 << 10,
                                               .clean_bytes_max = (size_t)3 << 20,
                                               .window_bytes_busy = (size_t)32 << 20,
                                               .window_bytes_stop = (size_t)64 << 20,
                                               .remember_bytes = 512 << 10,
                                               .cache_bytes_max = (size_t)2 << 20,
                                               .append_bytes_max = 1 << 20,
                                               .query_window_bytes = (size_t)4 << 20,
                                               .light_bytes_max = DEFINITION_LIGHT_BYTES,
                                               .timers_aside_max = 8192,
                                               .filter_loads_min = 256,
                                               .filter_chunk_rows = 2048,
                                               .backup_bytes = (size_t)1 << 20,
                                               .direct_bytes_max = 64 << 10,
                                               .compare_interval_ms = 60 * 1000,
                                               .scrub_interval_ms = 3600 * 1000,
                                               .scrub_bytes = 256 << 10,
                                               .scrub_quick_ms = 10 * 1000,
                                               .cut_step = 4096,
                                               .cut_keep = 1024,
                                               .cut_bytes = (uint64_t)16 << 20,
                                               .lag_bytes_max = (uint64_t)256 << 20,
                                               .client_count_max = CLIENT_CONNECTIONS_MAX,
                                               .free_bytes_low = (uint64_t)128 << 20,
                                               .free_bytes_for_uploads = (uint64_t)512 << 20};

static void defaults(struct replica_options *options)
{
#define DEFAULT(field)                                                                             \
    if (options->field == 0)                                                                       \
    options->field = shipped.field
    DEFAULT(heartbeat_ms);
    DEFAULT(election_timeout_ms_min);
    DEFAULT(election_timeout_ms_max);
    DEFAULT(session_lease_ms);
    DEFAULT(flush_interval_ms);
    DEFAULT(flush_bytes);
    DEFAULT(flush_slot_bytes);
    DEFAULT(clean_bytes_max);
    DEFAULT(window_bytes_busy);
    DEFAULT(window_bytes_stop);
    DEFAULT(cache_bytes_max);
    DEFAULT(remember_bytes);
    DEFAULT(append_bytes_max);
    DEFAULT(query_window_bytes);
    DEFAULT(light_bytes_max);
    DEFAULT(timers_aside_max);
    DEFAULT(filter_loads_min);
    DEFAULT(filter_chunk_rows);
    DEFAULT(backup_bytes);
    DEFAULT(direct_bytes_max);
    DEFAULT(compare_interval_ms);
    DEFAULT(scrub_interval_ms);
    DEFAULT(scrub_bytes);
    DEFAULT(scrub_quick_ms);
    DEFAULT(cut_step);
    DEFAULT(cut_keep);
    DEFAULT(cut_bytes);
    DEFAULT(lag_bytes_max);
    DEFAULT(client_count_max);
    DEFAULT(free_bytes_low);
    DEFAULT(free_bytes_for_uploads);
#undef DEFAULT
    if (options->flush_bytes > options->window_bytes_busy / 2)
        options->flush_bytes = options->window_bytes_busy / 2;
}

static struct raft *raft_of(const struct replica *replica, const struct replica_restored *restored,
                            bool is_elsewhere)
{
    const struct replica_options *options = &replica->options;
    struct raft_options raft = {.self = options->node,
                                .seed = replica->seed[0] ^ replica->seed[1],
                                .heartbeat_ms = options->heartbeat_ms,
                                .election_timeout_ms_min = options->election_timeout_ms_min,
                                .election_timeout_ms_max = options->election_timeout_ms_max,
                                .start_retry_ms = options->start_retry_ms,
                                .append_bytes_max = options->append_bytes_max,
                                .append_entries_max = APPEND_ENTRIES_MAX,
                                .window_messages_max = WINDOW_MESSAGES_MAX,
                                .window_bytes_max = WINDOW_APPENDS * options->append_bytes_max,
                                .uncommitted_bytes_max = RAFT_UNCOMMITTED_BYTES_MAX};
    const struct configuration first =
        configuration_first(options->members, options->member_count, options->voters_wanted);
    raft.configuration = configuration_for_raft(&first);
    const struct raft_restored kept = {
        .term = restored->log.term,
        .vote = restored->log.vote,
        .base_index = restored->log.base_index,
        .base_term = restored->log.base_term,
        .entries = restored->entries,
        .entry_count = (size_t)(restored->log.last_index - restored->log.base_index),
        .commit_index = restored->mark.index < restored->log.last_index ? restored->mark.index
                                                                        : restored->log.last_index,
        .configured = restored->configured,
        .is_vote_withheld = restored->is_vote_withheld,
        .is_rolled_back = restored->log.is_rolled_back,
        .needs_vouch = is_elsewhere,
        .bounds = NODE_MUTANT(BOUNDS_FORGOTTEN) ? NULL : &restored->bounds};
    return raft_new(&raft, &kept, replica_now_ms(replica));
}

static enum pawl_error fill_cache(struct partition *partition,
                                  const struct replica_restored *restored)
{
    entry_cache_init(&partition->cache,
                     restored->tail_count > 0 ? restored->tail[0].index : restored->mark.index + 1);
    for (size_t i = 0; i < restored->tail_count; i++) {
        const struct wal_entry *entry = &restored->tail[i];
        uint8_t *room = entry_cache_room(&partition->cache, entry->payload.size);
        if (room == NULL)
            return PAWL_E_NO_MEMORY;
        if (entry->payload.size > 0)
            memcpy(room, entry->payload.data, entry->payload.size);
        if (!entry_cache_push(&partition->cache, entry->term, entry->kind, entry->payload.size))
            return PAWL_E_NO_MEMORY;
    }
    return PAWL_OK;
}

/* What a store says of another cluster's members, whose backup it comes from, means nothing. */
static struct replica_restored own_part(const struct replica_options *options,
                                        const struct replica_restored *restored)
{
    struct replica_restored own = *restored;
    if (id128_equal(own.configuration_cluster, options->cluster))
        return own;
    own.configuration = (struct bytes){NULL, 0};
    own.configured = NULL;
    return own;
}

static enum pawl_error partition_open(struct replica *replica,
                                      const struct replica_restored *restored, uint64_t map_seed)
{
    struct partition *partition = &replica->partition;
    *partition = (struct partition){.replica = replica, .number = restored->log.partition};
    members_init(partition, restored);
    /* A probation must not skip the check for a second process. */
    const bool is_elsewhere = (!restored->is_vote_withheld || restored->log.is_rolled_back) &&
                              members_miss_self(partition);
    struct replica_restored withheld = *restored;
    withheld.is_vote_withheld |= is_elsewhere;
    const struct memory_options memory = {.clean_bytes_max = replica->options.clean_bytes_max,
                                          .hash_seed = replica->seed[0]};
    partition->raft = raft_of(replica, &withheld, is_elsewhere);
    partition->memory = memory_new(&memory);
    partition->engine = engine_new();
    if (partition->engine != NULL) {
        engine_know_zones(partition->engine, replica->options.zones);
        engine_keep_light(partition->engine, replica->options.light_bytes_max);
    }
    partition->dispatch = dispatch_new();
    partition->nobody_free = dispatch_new();
    if (partition->raft == NULL || partition->memory == NULL || partition->engine == NULL ||
        partition->dispatch == NULL || partition->nobody_free == NULL)
        return PAWL_E_NO_MEMORY;
    role_init(partition);
    consensus_init(partition, &withheld, is_elsewhere);
    timekeeper_init(partition, restored->mark.clock_us);
    stopped_begin(partition, replica->options.stopped);
    window_init(partition, restored->mark.index);
    flush_init(partition, restored->mark.index, restored->log.base_index);
    filling_init(partition);
    TRY(credentials_init(partition, map_seed, restored));
    sessions_init(partition, map_seed);
    leaves_init(partition, map_seed);
    commands_init(partition, map_seed);
    timers_init(partition, map_seed);
    tally_init(partition, map_seed);
    streams_init(partition, map_seed);
    TRY(reads_init(partition, map_seed));
    TRY(fill_cache(partition, restored));
    scrubbing_init(partition);
    fitness_drain(partition, replica->options.starts_drained);
    assert(!restored->is_store_lost || replica->options.quarantined.size > 0);
    quarantine_go_on(partition, replica->options.quarantined);
    return PAWL_OK;
}

enum pawl_error replica_new(const struct replica_options *options,
                            const struct replica_restored *restored, struct replica **replica_out)
{
    if (options->node == 0 || options->member_count > MEMBERS_MAX)
        return PAWL_E_INVALID;
    struct replica *replica = calloc(1, sizeof *replica);
    if (replica == NULL)
        return PAWL_E_NO_MEMORY;
    uint64_t map_seed;
    replica->options = *options;
    defaults(&replica->options);
    if (restored->are_members_lost)
        replica->options.member_count = 0; /* others may belong now: it hears of them */
    memcpy(replica->former_clusters, restored->former_clusters, sizeof replica->former_clusters);
    memcpy(replica->former_ends, restored->former_ends, sizeof replica->former_ends);
    replica->now_us = options->clock.monotonic_us(options->clock.self);
    replica->begun_us = replica->last_turn_us = replica->now_us;
    options->entropy.fill(options->entropy.self, replica->seed, sizeof replica->seed);
    options->entropy.fill(options->entropy.self, &map_seed, sizeof map_seed);
    connections_init(replica, map_seed);
    admission_init(replica);
    const struct replica_restored own = own_part(options, restored);
    enum pawl_error error = partition_open(replica, &own, map_seed);
    if (error != PAWL_OK) {
        replica_free(replica);
        return error;
    }
    *replica_out = replica;
    return PAWL_OK;
}

void replica_free(struct replica *replica)
{
    if (replica == NULL)
        return;
    struct partition *partition = &replica->partition;
    assert(replica->jobs_out == 0);
    clients_done(replica); /* nobody hears the answers that follow */
    outcomes_fail_all(partition);
    outcomes_done(partition);
    reads_fail_all(partition, PAWL_E_UNKNOWN_OUTCOME);
    commands_fail_all(partition, PAWL_E_NOT_LEADER);
    remote_requests_end(partition);
    if (partition->dispatch != NULL)
        leases_end(partition);
    leases_done(partition);
    surveys_end(partition);
    sessions_done(partition);
    credentials_done(partition);
    reads_done(partition);
    timers_end(partition);
    commands_done(partition);
    forgetting_done(partition);
    new_rules_done(partition);
    backlog_done(partition);
    batches_done(partition);
    flush_done(partition);
    flows_done(partition);
    tally_done(partition);
    members_done(partition);
    entry_cache_done(&partition->cache);
    raft_free(partition->raft);
    memory_free(partition->memory);
    engine_free(partition->engine);
    dispatch_free(partition->dispatch);
    dispatch_free(partition->nobody_free);
    arena_done(&replica->turn_arena);
    arena_done(&replica->decision_arena);
    arena_done(&replica->scratch);
    buffer_done(&replica->frame);
    free(replica);
}

void replica_abandon(struct replica *replica, struct job *job_take)
{
    assert(replica->jobs_out > 0);
    replica->jobs_out--;
    job_free(job_take);
}
