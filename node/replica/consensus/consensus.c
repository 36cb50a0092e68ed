#include "node/replica/consensus/consensus.h"

#include <assert.h>

#include "node/replica/base/entry_cache.h"
#include "node/replica/base/mutant.h"
#include "node/replica/base/partition.h"
#include "node/replica/base/rounds.h"
#include "node/replica/consensus/bounds.h"
#include "node/replica/consensus/catch_up.h"
#include "node/replica/consensus/filling.h"
#include "node/replica/consensus/flows.h"
#include "node/replica/consensus/role.h"
#include "node/replica/consensus/stopped.h"
#include "node/replica/consensus/window.h"
#include "node/replica/membership/cluster_version.h"
#include "node/replica/membership/configuration.h"
#include "node/replica/membership/fitness.h"
#include "node/replica/membership/members.h"
#include "node/replica/membership/timekeeper.h"

void consensus_init(struct partition *partition, const struct replica_restored *restored,
                    bool is_elsewhere)
{
    partition->consensus = (struct consensus){.is_vote_withheld = restored->is_vote_withheld,
                                              .is_elsewhere = is_elsewhere,
                                              .incarnation = restored->log.incarnation};
}

static void carry_out(struct partition *partition, const struct raft_outputs *outputs,
                      const struct msg_raft *message);

static enum raft_error step(struct partition *partition, struct raft_input *input,
                            const struct msg_raft *message)
{
    struct raft_outputs outputs;
    input->now_ms = replica_now_ms(partition->replica);
    enum raft_error error = raft_step(partition->raft, input, &outputs);
    carry_out(partition, &outputs, message);
    return error;
}

/* ---- persisting ---- */

static void submit_append(struct partition *partition, struct job *job_take)
{
    job_take->append.may_recycle = members_committed_level(partition) >= OLDEST_LEVEL;
    partition->consensus.appends_out++;
    partition_submit(partition, job_take);
}

/* Where the entry came from decides about its payload: a message has it, of a configuration the
 * members know it, and a no-op has none. */
static struct msg_raft_entry entry_of(struct partition *partition, uint64_t index,
                                      const struct msg_raft *message, struct buffer *made)
{
    if (message != NULL && index > message->previous_index &&
        index - message->previous_index <= message->entries.count) {
        const struct msg_raft_entry *entries = message->entries.elements;
        return entries[index - message->previous_index - 1];
    }
    if (raft_configuration(partition->raft)->index != index)
        return (struct msg_raft_entry){.kind = RAFT_ENTRY_NOOP};
    members_encode(partition, index, made);
    return (struct msg_raft_entry){.kind = RAFT_ENTRY_CONFIGURATION, .payload = buffer_bytes(made)};
}

static bool cache_entry(struct partition *partition, uint64_t index, const struct msg_raft *message)
{
    struct buffer made = {0};
    const struct msg_raft_entry entry = entry_of(partition, index, message, &made);
    uint8_t *room =
        entry.payload.size > 0 ? entry_cache_room(&partition->cache, entry.payload.size) : NULL;
    const bool is_kept = !made.is_failed && (room != NULL || entry.payload.size == 0);
    if (is_kept && room != NULL)
        memcpy(room, entry.payload.data, entry.payload.size);
    if (is_kept && entry.kind == RAFT_ENTRY_CONFIGURATION)
        members_configure(partition, entry.payload);
    buffer_done(&made);
    return is_kept && entry_cache_push(&partition->cache, raft_term_at(partition->raft, index),
                                       entry.kind, entry.payload.size);
}

static void record_entry(struct partition *partition, struct job *job, uint64_t index)
{
    const struct cached_entry *cached = entry_cache_get(&partition->cache, index);
    assert(cached != NULL);
    job->append.records[job->append.record_count++] =
        (struct wal_record){.kind = WAL_ENTRY,
                            .partition = partition->number,
                            .entry = {.index = index,
                                      .term = cached->term,
                                      .kind = cached->kind,
                                      .payload = cached->payload}};
}

static void persist(struct partition *partition, const struct raft_persist *persist,
                    const struct msg_raft *message)
{
    const bool has_entries =
        persist->first_index <= persist->last_index && persist->first_index > 0;
    const size_t entry_count =
        has_entries ? (size_t)(persist->last_index - persist->first_index + 1) : 0;
    struct job *job = job_new(JOB_LOG_APPEND, partition->number);
    assert(job != NULL); /* without memory for its log a node cannot go on */
    job->append.records = arena_array(&job->arena, entry_count + 2, sizeof *job->append.records);
    assert(job->append.records != NULL);
    job->append.token = partition->consensus.last_token = persist->token;
    if (persist->has_hard_state)
        job->append.records[job->append.record_count++] =
            (struct wal_record){.kind = WAL_HARD_STATE,
                                .partition = partition->number,
                                .term = persist->term,
                                .vote = persist->vote};
    if (persist->truncate_index > 0) {
        members_unconfigure(partition, persist->truncate_index);
        if (persist->truncate_index <= partition->cache.last_index)
            entry_cache_truncate(&partition->cache, persist->truncate_index);
        job->append.records[job->append.record_count++] =
            (struct wal_record){.kind = WAL_TRUNCATE,
                                .partition = partition->number,
                                .entry = {.index = persist->truncate_index}};
    }
    for (size_t i = 0; i < entry_count; i++) {
        const uint64_t index = persist->first_index + i;
        if (index > partition->cache.last_index) {
            bool is_cached = cache_entry(partition, index, message);
            assert(is_cached);
        }
        record_entry(partition, job, index);
    }
    submit_append(partition, job);
}

static void record_standing(struct partition *partition, uint64_t standing)
{
    struct job *job = job_new(JOB_LOG_APPEND, partition->number);
    assert(job != NULL); /* without memory for its log a node cannot go on */
    job->append.records = ARENA_NEW(&job->arena, struct wal_record);
    assert(job->append.records != NULL);
    job->append.records[job->append.record_count++] =
        (struct wal_record){.kind = WAL_INCARNATION,
                            .partition = partition->number,
                            .term = partition->consensus.incarnation,
                            .vote = standing};
    job->append.token = partition->consensus.last_token;
    submit_append(partition, job);
}

/* The vote is back; a restart must not withhold it again. */
static void readmitted(struct partition *partition)
{
    partition->consensus.is_vote_withheld = partition->consensus.is_elsewhere = false;
    record_standing(partition, WAL_VOTING);
    partition->consensus.appends_unadmitted = partition->consensus.appends_out;
}

/* The record precedes every entry of the refill, so no restart finds those without it. */
static void rolled_back(struct partition *partition)
{
    partition->consensus.is_vote_withheld = partition->consensus.is_readmission_asked = true;
    record_standing(partition, NODE_MUTANT(ROLLBACK_FORGOTTEN) ? WAL_VOTING : WAL_ROLLED_BACK);
    partition->consensus.appends_unwithheld = partition->consensus.appends_out;
}

void consensus_appended(struct partition *partition, struct job *job)
{
    partition->consensus.appends_out--;
    partition->consensus.appends_unadmitted -= partition->consensus.appends_unadmitted > 0;
    partition->consensus.appends_unwithheld -= partition->consensus.appends_unwithheld > 0;
    partition->consensus.sync_count += job->append.sync_count;
    struct raft_input input = {.kind = RAFT_IN_SYNCED, .synced = job->append.token};
    job_free(job);
    (void)step(partition, &input, NULL);
}

/* ---- sending ---- */

/* Whoever hands over may not have heard of it yet. */
static bool had_better_not_lead(const struct partition *partition)
{
    return fitness_trouble(partition) != NULL || cluster_version_is_blocked(partition) ||
           (fitness_is_verifying(partition) && !NODE_MUTANT(TRANSFER_UNLOOKED));
}

/* What it needs has been cut here. */
static bool has_to_be_filled(const struct partition *partition, uint64_t node)
{
    struct raft_progress progress;
    return raft_progress_of(partition->raft, node, &progress) && progress.wants_snapshot;
}

static struct msg_raft message_of(const struct partition *partition,
                                  const struct raft_message *from)
{
    const struct replica *replica = partition->replica;
    const bool is_leader = partition->role.kind == RAFT_LEADER;
    return (struct msg_raft){
        .partition = partition->number,
        .from = from->from,
        .to = from->to,
        .kind = from->kind,
        .term = from->term,
        .previous_index = from->previous_index,
        .previous_term = from->previous_term,
        .commit_index = from->commit_index,
        .round = from->round,
        .is_rejected = from->is_rejected,
        .match_index = from->match_index,
        .hint_index = from->hint_index,
        .hint_term = from->hint_term,
        .configuration_index = from->configuration_index,
        .is_removed = from->is_removed,
        .is_transfer = from->is_transfer,
        .voters_digest = from->voters_digest,
        .takes_configurations = true,
        .level = replica->options.level,
        .level_max = replica->options.level_max,
        .is_unfit = fitness_trouble(partition) != NULL || fitness_is_verifying(partition) ||
                    cluster_version_is_blocked(partition),
        .is_drained = partition->fitness.is_drained,
        .is_filling = has_to_be_filled(partition, from->to),
        .is_withheld = from->is_withheld,
        .clock_us = is_leader ? timekeeper_now_us(partition) : 0,
        .agreed_us = is_leader ? partition->timekeeper.agreed_us : 0,
        .wall_us = replica->wall_us,
        .free_bytes = partition->flush.available_bytes,
        .cut_index = is_leader ? members_stored_index(partition) : 0,
        .flushed_index = partition->window.flushed_index,
        .previous_check = is_leader ? stopped_check(partition, from->previous_index) : 0};
}

/* Its entries' payloads are where they are: they go from there to the connection. */
static void send_message(struct partition *partition, struct msg_raft *message)
{
    struct replica *replica = partition->replica;
    const struct links_port *links = &replica->options.links;
    struct bytes *parts;
    size_t part_count;
    uint8_t bounds[BOUNDS_BYTES_MAX];
    message->bounds = bounds_for_message(partition, message, bounds);
    if (raft_message_encode(message, &replica->scratch, &replica->frame, &parts, &part_count) ==
            PAWL_OK && /* else as if the network had lost it */
        !flows_take(partition, message, parts, part_count))
        links->peer_send(links->self, message->to, FRAME_PEER_RAFT, parts, part_count);
    message->bounds = bytes_of(NULL, 0);
}

/* Some of the entries have left the cache: they are read from the log, and the message leaves when
 * they are here. To the receiver that is a slow network. */
static void send_after_read(struct partition *partition, const struct msg_raft *message,
                            size_t entry_count)
{
    struct job *job = job_new(JOB_LOG_READ, partition->number);
    if (job == NULL)
        return; /* as if the network had lost it */
    job->read.message = *message;
    job->read.first = message->previous_index + 1;
    job->read.last = message->previous_index + entry_count;
    partition_submit(partition, job);
}

static void send(struct partition *partition, const struct raft_message *from)
{
    struct replica *replica = partition->replica;
    struct msg_raft message = message_of(partition, from);
    if (from->kind == RAFT_MSG_APPEND && from->entry_count == 0 &&
        flows_are_ahead(partition, from->to))
        message.previous_index = message.previous_term = message.previous_check = 0;
    arena_reset(&replica->scratch);
    struct msg_raft_entry *entries =
        arena_array(&replica->scratch, from->entry_count, sizeof *entries);
    if (entries == NULL && from->entry_count > 0)
        return; /* as if the network had lost it */
    for (size_t i = 0; i < from->entry_count; i++) {
        const uint64_t index = from->previous_index + 1 + i;
        const struct cached_entry *cached = entry_cache_get(&partition->cache, index);
        if (cached == NULL) {
            send_after_read(partition, &message, from->entry_count);
            return;
        }
        entries[i] = (struct msg_raft_entry){.term = from->entries[i].term,
                                             .kind = from->entries[i].kind,
                                             .payload = cached->payload};
    }
    message.entries = (struct list){.elements = entries, .count = from->entry_count};
    send_message(partition, &message);
}

void consensus_log_read(struct partition *partition, struct job *job)
{
    struct replica *replica = partition->replica;
    struct msg_raft message = job->read.message;
    const bool is_current =
        partition->role.kind == RAFT_LEADER && partition->role.term == message.term;
    if (job->error == PAWL_OK && is_current) {
        arena_reset(&replica->scratch);
        struct msg_raft_entry *entries =
            arena_array(&replica->scratch, job->read.entry_count, sizeof *entries);
        for (size_t i = 0; entries != NULL && i < job->read.entry_count; i++)
            entries[i] = (struct msg_raft_entry){.term = job->read.entries[i].term,
                                                 .kind = job->read.entries[i].kind,
                                                 .payload = job->read.entries[i].payload};
        message.entries = (struct list){.elements = entries, .count = job->read.entry_count};
        if (entries != NULL)
            send_message(partition, &message);
    }
    job_free(job);
}

/* ---- one step's outputs ---- */

static void carry_out(struct partition *partition, const struct raft_outputs *outputs,
                      const struct msg_raft *message)
{
    for (size_t i = 0; i < outputs->count; i++) {
        const struct raft_output *output = &outputs->output[i];
        switch (output->kind) {
        case RAFT_OUT_PERSIST:
            persist(partition, &output->persist, message);
            break;
        case RAFT_OUT_SEND:
            if (!stopped_is(partition)) /* its disk may still report what a vote waited for */
                send(partition, &output->message);
            break;
        case RAFT_OUT_COMMITTED:
            window_apply(partition, output->index);
            break;
        case RAFT_OUT_ROLE:
            role_change(partition, output->role.role, output->role.term, output->role.leader);
            break;
        case RAFT_OUT_READ_STARTED:
            rounds_start(partition, output->read.round);
            break;
        case RAFT_OUT_READ_CONFIRMED:
            rounds_confirm(partition, output->read.round, output->read.index);
            break;
        case RAFT_OUT_READMITTED:
            readmitted(partition);
            break;
        case RAFT_OUT_ROLLED_BACK:
            rolled_back(partition);
            break;
        }
    }
    window_apply(partition, raft_commit_index(partition->raft));
}

/* ---- inputs ---- */

static void observe(struct partition *partition, const struct msg_raft *message)
{
    members_heard(partition, message);
    timekeeper_hear(partition, message->from, message->wall_us);
    if (message->kind == RAFT_MSG_APPEND && message->term >= raft_current_term(partition->raft))
        timekeeper_follow(partition, message);
    if (message->kind == RAFT_MSG_APPEND && message->from == partition->role.leader) {
        /* Like an entry, a snapshot must not become durable before the record of a rollback. */
        filling_want(partition,
                     message->is_filling && partition->consensus.appends_unwithheld == 0);
        catch_up_observe(partition, message->commit_index);
    }
}

/* What could not be applied is not taken either: acknowledged, it could be committed, and every
 * node would stop at it. The kinds are those that nodes propose. */
static bool is_entry_sound(struct replica *replica, const struct msg_raft_entry *sent,
                           struct raft_entry *entry_out)
{
    struct configuration configuration;
    struct raft_configuration *known;
    struct entry entry;
    *entry_out = (struct raft_entry){
        .term = sent->term, .bytes = (uint32_t)sent->payload.size, .kind = sent->kind};
    arena_reset(&replica->scratch);
    switch (sent->kind) {
    case RAFT_ENTRY_NOOP:
        return sent->payload.size == 0;
    case RAFT_ENTRY_COMMAND:
        return entry_decode(sent->payload, &replica->scratch, &entry) == PAWL_OK;
    case RAFT_ENTRY_CONFIGURATION:
        known = ARENA_NEW(&replica->turn_arena, struct raft_configuration);
        if (known == NULL ||
            configuration_entry_decode(sent->payload, &replica->scratch, &configuration) != PAWL_OK)
            return false;
        *known = configuration_for_raft(&configuration);
        entry_out->configuration = known;
        return true;
    default:
        return false;
    }
}

/* Entries stay in memory until the store has them. Who follows with a store that stands still takes
 * no more than twice the window: acknowledging them for its log's sake would fill its memory. */
static bool is_overfull(const struct partition *partition)
{
    const struct replica_options *options = &partition->replica->options;
    return partition->role.kind != RAFT_LEADER &&
           partition->window.flushed_index < raft_commit_index(partition->raft) &&
           partition->cache.bytes > 2 * options->window_bytes_stop + options->cache_bytes_max;
}

void consensus_message(struct partition *partition, struct bytes body, uint64_t from)
{
    struct replica *replica = partition->replica;
    struct msg_raft message;
    if (stopped_is(partition))
        return;
    if (raft_message_decode(body, &replica->turn_arena, &message) != PAWL_OK ||
        message.from != from || message.to != replica->options.node ||
        message.partition != partition->number)
        return; /* no correct peer sends it */
    if (!cluster_version_hear(partition, &message) || members_are_past(partition, &message))
        return; /* what it says rests on less than there is */
    if (message.kind == RAFT_MSG_TRANSFER && had_better_not_lead(partition))
        return; /* whoever asked for it leads on, or another one does */
    if (message.entries.count > 0 && is_overfull(partition))
        return; /* as if the network had lost it; heartbeats, without entries, go on */
    const struct msg_raft_entry *sent = message.entries.elements;
    struct raft_entry *entries =
        arena_array(&replica->turn_arena, message.entries.count, sizeof *entries);
    if (entries == NULL && message.entries.count > 0)
        return; /* as if the network had lost it */
    for (size_t i = 0; i < message.entries.count; i++)
        if (!is_entry_sound(replica, &sent[i], &entries[i]))
            return;
    if (message.kind == RAFT_MSG_APPEND_REPLY && message.is_rejected)
        flows_refused(partition, from);
    struct raft_bounds bounds;
    bounds_decode(message.bounds, &bounds);
    struct raft_input input = {.kind = RAFT_IN_MESSAGE,
                               .message = {.kind = message.kind,
                                           .from = message.from,
                                           .to = message.to,
                                           .term = message.term,
                                           .previous_index = message.previous_index,
                                           .previous_term = message.previous_term,
                                           .commit_index = message.commit_index,
                                           .entries = entries,
                                           .entry_count = message.entries.count,
                                           .round = message.round,
                                           .is_rejected = message.is_rejected,
                                           .match_index = message.match_index,
                                           .hint_index = message.hint_index,
                                           .hint_term = message.hint_term,
                                           .is_withheld = message.is_withheld,
                                           .configuration_index = message.configuration_index,
                                           .is_removed = message.is_removed,
                                           .is_transfer = message.is_transfer,
                                           .voters_digest = message.voters_digest,
                                           .bounds = &bounds}};
    const enum raft_error error = stopped_is_other(partition, &message)
                                      ? RAFT_LEADER_BEHIND
                                      : step(partition, &input, &message);
    stopped_weigh(partition, &message, error);
    if (error != RAFT_DROPPED && error != RAFT_LEADER_BEHIND)
        observe(partition, &message);
}

void consensus_peer_lost(struct partition *partition, uint64_t node)
{
    if (stopped_is(partition))
        return;
    struct raft_input input = {.kind = RAFT_IN_PEER_LOST, .node = node};
    (void)step(partition, &input, NULL);
}

void consensus_vouch(struct partition *partition)
{
    struct raft_input input = {.kind = RAFT_IN_VOUCH};
    if (partition->consensus.is_elsewhere)
        (void)step(partition, &input, NULL);
}

void consensus_resign(struct partition *partition)
{
    struct raft_input input = {.kind = RAFT_IN_RESIGN};
    (void)step(partition, &input, NULL);
}

void consensus_step_down(struct partition *partition)
{
    struct raft_input input = {.kind = RAFT_IN_STEP_DOWN};
    (void)step(partition, &input, NULL);
}

void consensus_defer_campaign(struct partition *partition, bool is_deferred)
{
    partition->consensus.is_campaign_deferred = is_deferred;
}

uint64_t consensus_deadline_us(const struct partition *partition)
{
    enum { SHY_MS = 300 };
    const bool is_shy = partition->role.kind != RAFT_LEADER &&
                        (partition->timekeeper.watch.is_off || fitness_trouble(partition) != NULL);
    if (stopped_is(partition) ||
        (partition->consensus.is_campaign_deferred && partition->role.kind == RAFT_FOLLOWER))
        return UINT64_MAX;
    if (partition->role.kind != RAFT_LEADER && cluster_version_is_blocked(partition))
        return partition->outdated.until_us;
    if (fitness_is_verifying(partition))
        return partition->scrubbing.quick_until_us;
    return (raft_deadline(partition->raft) + (is_shy ? SHY_MS : 0)) * 1000;
}

/* A node whose log lost its end asks to take part again as soon as the core can answer for it: when
 * every other voter has told its term and a leader has filled the log. */
static void ask_for_readmission(struct partition *partition)
{
    partition->consensus.is_readmission_asked = true;
    struct raft_input input = {.kind = RAFT_IN_READMIT};
    (void)step(partition, &input, NULL);
}

/* The only voter would be back at once, and a copy of it that runs be another cluster. */
static bool is_vouched_for_first(const struct partition *partition)
{
    return partition->consensus.is_elsewhere &&
           configuration_voter_count(&partition->members.latest.is) == 1;
}

void consensus_tick(struct partition *partition)
{
    if (stopped_is(partition))
        return;
    if (partition->consensus.is_vote_withheld && !partition->consensus.is_readmission_asked &&
        !is_vouched_for_first(partition))
        ask_for_readmission(partition);
    if (replica_now_ms(partition->replica) * 1000 < consensus_deadline_us(partition))
        return;
    struct raft_input input = {.kind = RAFT_IN_TICK};
    (void)step(partition, &input, NULL);
}

void consensus_propose(struct partition *partition, const struct raft_entry *entries,
                       size_t entry_count)
{
    struct raft_input input = {.kind = RAFT_IN_PROPOSE,
                               .propose = {.entries = entries, .entry_count = entry_count}};
    /* Nothing between the decisions and here can take the role away, and their size was bounded. */
    enum raft_error error = step(partition, &input, NULL);
    assert(error == RAFT_OK);
}

enum raft_error consensus_change(struct partition *partition, const struct configuration *next)
{
    struct configuration settled = *next;
    configuration_settle(&settled);
    const struct raft_configuration wanted = configuration_for_raft(&settled);
    struct raft_input input = {.kind = RAFT_IN_CHANGE, .configuration = &wanted};
    members_propose(partition, next);
    const enum raft_error error = step(partition, &input, NULL);
    members_propose(partition, NULL);
    return error;
}

enum raft_error consensus_transfer(struct partition *partition, uint64_t node)
{
    struct raft_input input = {.kind = RAFT_IN_TRANSFER, .node = node};
    assert(partition->commands.batch_count == 0);
    return step(partition, &input, NULL);
}

void consensus_read_round(struct partition *partition)
{
    if (partition->role.kind != RAFT_LEADER || !rounds_take_wanted(partition))
        return;
    struct raft_input input = {.kind = RAFT_IN_READ};
    enum raft_error error = step(partition, &input, NULL);
    if (error != RAFT_OK && partition->role.kind == RAFT_LEADER)
        rounds_want(partition); /* not ready: the next turn asks again */
}

void consensus_cut(struct partition *partition, uint64_t index)
{
    struct raft_input input = {.kind = RAFT_IN_CUT, .index = index};
    (void)step(partition, &input, NULL);
    struct job *job = job_new(JOB_LOG_CUT, partition->number);
    if (job == NULL)
        return; /* the next cut covers it */
    job->cut.index = index;
    partition_submit(partition, job);
}
