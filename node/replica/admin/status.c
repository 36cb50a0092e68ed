#include "node/replica/admin/status.h"

#include <stdio.h>

#include "node/replica/base/partition.h"
#include "node/replica/base/tally.h"
#include "node/replica/consensus/catch_up.h"
#include "node/replica/consensus/consensus.h"
#include "node/replica/consensus/filling.h"
#include "node/replica/consensus/role.h"
#include "node/replica/consensus/window.h"
#include "node/replica/maintenance/compacting.h"
#include "node/replica/membership/cluster_version.h"
#include "node/replica/membership/fitness.h"
#include "node/replica/membership/members.h"
#include "node/replica/membership/timekeeper.h"
#include "node/replica/requests/defects.h"
#include "proto/messages/key_text.h"
#include "proto/value/counted.h"

const char *replica_role_name(enum raft_role role)
{
    switch (role) {
    case RAFT_FOLLOWER:
        return "follower";
    case RAFT_PRE_CANDIDATE:
        return "pre-candidate";
    case RAFT_CANDIDATE:
        return "candidate";
    case RAFT_LEADER:
        return "leader";
    }
    return "unknown";
}

struct replica_status replica_status(const struct replica *replica)
{
    const struct partition *partition = &replica->partition;
    return (struct replica_status){
        .role = partition->role.kind,
        .term = raft_current_term(partition->raft),
        .leader = partition->role.leader,
        .last_index = raft_last_index(partition->raft),
        .commit_index = raft_commit_index(partition->raft),
        .applied_index = partition->window.applied_index,
        .remembered_index = partition->window.remembered_index,
        .stable_index = raft_stable_index(partition->raft),
        .flushed_index = partition->window.flushed_index,
        .clock_us = timekeeper_now_us(partition),
        .clock_off_us = partition->timekeeper.watch.off_us,
        .is_clock_off = partition->timekeeper.watch.is_off,
        .is_active = partition->role.is_active,
        .is_vote_withheld = consensus_lacks_vote(&partition->consensus),
        .rollback = raft_rollback(partition->raft),
        .is_stalled = catch_up_is_stalled(partition),
        .is_out_of_space = members_lack_space(partition),
        .is_failed = partition->window.is_failed,
        .is_drained = partition->fitness.is_drained,
        .runs_with_unknown_outcomes = partition->tally.runs_with_unknown_outcomes,
        .child_starts_rejected = partition->tally.events[EV_START_REFUSED],
        .starts_missed = partition->tally.starts_missed,
        .starts_skipped = partition->tally.starts_skipped,
        .trouble = fitness_trouble(partition),
        .is_filled = partition->filling.is_done,
        .stopped = bytes_string(partition->stopped.why),
        .quarantined = bytes_string(partition->quarantine.why),
        .disputed = bytes_string(partition->comparing.dispute),
        .session_count = partition->sessions.count,
        .waiting_count = partition->commands.waiting.count,
        .result_count = partition->result_waits.count,
        .stuck_count = partition->timers.stuck_count,
        .decision_count = partition->commands.decision_count,
        .rejection_count = partition->commands.rejection_count,
        .load_count = partition->loads.count,
        .flush_count = partition->flush.count,
        .sync_count = partition->consensus.sync_count,
        .memory = memory_figures(partition->memory)};
}

/* The store changes during a transfer, so the part can exceed the total. */
static uint32_t percent_of(uint64_t part, uint64_t total)
{
    if (total == 0)
        return 0;
    return part < total ? (uint32_t)(100 * part / total) : 99;
}

struct replica_transfers replica_transfers(const struct replica *replica)
{
    const struct partition *partition = &replica->partition;
    const struct filling *filling = &partition->filling;
    struct replica_transfers transfers = {
        .is_receiving = filling_is_running(partition),
        .is_backing_up = partition->backups.until_us > replica->now_us,
        .snapshot_bytes = filling->received.bytes,
        .snapshot_restarts = filling->restart_count,
        .snapshot_percent = percent_of(filling->received.row_count, filling->store_row_count),
        .log_misses = partition->held_log.miss_count};
    if (transfers.is_backing_up)
        transfers.backup_percent =
            percent_of(partition->backups.row_count, flush_row_count(&partition->flush));
    return transfers;
}

const char *replica_lag(const struct replica *replica)
{
    return catch_up_problem(&replica->partition);
}

static void put_members(struct buffer *out, const struct replica *replica)
{
    const struct partition *partition = &replica->partition;
    pack_pair_unsigned(out, "votersWanted", partition->members.latest.is.voters_wanted);
    pack_pair_unsigned(out, "intendedVoters", members_intended_voters(partition));
    pack_text(out, "formed");
    pack_bool(out, partition->members.latest.is.is_formed);
    pack_text(out, "members");
    pack_array(out, (uint32_t)partition->members.count);
    for (size_t i = 0; i < partition->members.count; i++) {
        const struct msg_member *member = &partition->members.at[i].who;
        struct raft_progress progress;
        const bool is_known = raft_progress_of(partition->raft, member->node, &progress);
        uint64_t lag_ms = 0;
        const bool has_lag = members_standby_lag(partition, member, &lag_ms);
        const bool is_stalled = is_known && catch_up_is_peer_stalled(partition, &progress);
        pack_map(out, (is_known ? 7u : 5u) + has_lag + is_stalled);
        pack_pair_unsigned(out, "node", member->node);
        pack_pair_string(out, "name", member->name);
        pack_pair_string(out, "peerAddress", member->peer_address);
        pack_pair_string(out, "clientAddress", member->client_address);
        pack_text(out, "role");
        pack_text(out, configuration_role(&partition->members.latest.is, i));
        if (is_known) {
            pack_pair_unsigned(out, "matchIndex", progress.match_index);
            pack_pair_unsigned(out, "lastHeardMs",
                               replica_now_ms(replica) - progress.last_heard_ms);
        }
        if (has_lag)
            pack_pair_unsigned(out, "lagMs", lag_ms);
        pack_optional_flag(out, "stalled", is_stalled);
    }
}

/* This one included. Without a leader they ask each other for votes all the time. */
static size_t count_answering(const struct partition *partition)
{
    enum { ANSWERED_US = 2 * 1000 * 1000 };
    const struct cluster_clock *clock = &partition->timekeeper.clock;
    size_t count = 0;
    for (size_t i = 0; i < clock->wall_count; i++)
        count += partition->replica->now_us - clock->walls[i].heard_us < ANSWERED_US;
    return count;
}

/* Says why this node's vote cannot simply be had, or nothing. */
static void describe_vote(const struct partition *partition, char *text, size_t size)
{
    const raft_node awaited = raft_awaited_voter(partition->raft);
    const struct configuration *configuration = &partition->members.latest.is;
    const size_t place = configuration_place(configuration, awaited);
    const enum raft_rollback rollback = raft_rollback(partition->raft);

    if (partition->consensus.is_elsewhere) {
        snprintf(text, size,
                 "; this node is non-voting until all other voters reach it at its new address");
    } else if (rollback == RAFT_ROLLBACK_WAITING) {
        snprintf(text, size,
                 "; this node was started from an older copy of its data, and is non-voting until "
                 "a leader has refilled it or all other voters are running");
    } else if (partition->consensus.is_vote_withheld && rollback != RAFT_ROLLBACK_PROBATION) {
        snprintf(text, size, "; this node is non-voting until it has caught up with a leader");
    } else if (place < configuration->member_count) {
        const struct bytes name = configuration->members[place].name;
        snprintf(text, size,
                 "; this node elects only a node whose log is as recent as that of %.*s",
                 (int)name.size, (const char *)name.data);
    } else {
        text[0] = '\0';
    }
}

/* Why a node has no leader, or cannot take part in its upgrade. */
static void put_waiting(struct buffer *out, const struct partition *partition)
{
    const size_t all = partition->members.count, needed = raft_quorum_least(partition->raft);
    const size_t answering = count_answering(partition);
    char vote[256], text[64 + VERSION_OBSTACLE_BYTES], obstacle[VERSION_OBSTACLE_BYTES];
    describe_vote(partition, vote, sizeof vote);
    if (cluster_version_is_blocked(partition)) {
        replica_version_obstacle(partition->replica, obstacle);
        snprintf(text, sizeof text, "the upgrade: %s", obstacle);
    } else if (answering < needed) {
        snprintf(text, sizeof text, "a quorum: %zu of %zu nodes %s, %zu are needed%s", answering,
                 all, answering == 1 ? "answers" : "answer", needed, vote);
    } else {
        /* A node that answers may be unable to vote, so a count that suffices would mislead. */
        snprintf(text, sizeof text, "an election: no candidate has received enough votes%s", vote);
    }
    pack_text(out, "waitingFor");
    pack_text(out, text);
}

/* The facts from which the cluster's status concludes whether a leader can be elected. */
static void put_vote(struct buffer *out, const struct partition *partition,
                     const struct replica_status *status)
{
    const struct consensus *consensus = &partition->consensus;
    const bool is_rolled_back = status->rollback != RAFT_ROLLBACK_NONE;
    const raft_node awaited = raft_awaited_voter(partition->raft);

    pack_text(out, "voteWithheld");
    pack_bool(out, status->is_vote_withheld);
    if (status->is_vote_withheld)
        pack_pair_string(out, "recoveryCause",
                         bytes_string(consensus->is_elsewhere ? "moved"
                                      : is_rolled_back        ? "rolled-back"
                                                              : "lost-data"));
    pack_optional_flag(out, "needsLeader",
                       is_rolled_back ? status->rollback == RAFT_ROLLBACK_STRANDED
                                      : consensus->is_vote_withheld && !consensus->is_elsewhere);
    if (awaited != 0 && status->leader == 0)
        pack_pair_unsigned(out, "awaitedNode", awaited);
    pack_pair_unsigned(out, "lastTerm", raft_term_at(partition->raft, status->last_index));
    pack_optional_flag(out, "stalled", status->is_stalled);
}

/* And what its clients know it by. */
static void put_cluster(struct buffer *out, const struct replica *replica)
{
    char text[KEY_TEXT_BYTES];
    pack_pair_id(out, "cluster", replica->options.cluster);
    key_format(replica->options.cluster_key.open, text);
    pack_pair_string(out, "clusterKey", bytes_string(text));

    /* By these, an outbox finds the rows that a restore has lost. */
    size_t count = 0;
    while (count < FORMER_CLUSTERS_MAX && !id128_is_none(replica->former_clusters[count]))
        count++;
    if (count == 0)
        return;
    pack_text(out, "formerClusters");
    pack_array(out, (uint32_t)count);
    for (size_t i = 0; i < count; i++) {
        pack_map(out, 2);
        pack_pair_id(out, "cluster", replica->former_clusters[i]);
        pack_pair_unsigned(out, "lastIndex", replica->former_ends[i]);
    }
}

static void put_versions(struct buffer *out, const struct replica *replica)
{
    const struct replica_options *options = &replica->options;
    pack_pair_string(out, "version", options->version);
    pack_pair_unsigned(out, "clusterVersion", replica->partition.members.latest.is.level);
    pack_pair_unsigned(out, "supportedClusterVersion", options->level);
    pack_pair_unsigned(out, "maxClusterVersion",
                       options->level_max != 0 ? options->level_max : options->level);
}

static struct bytes parts_of(const struct replica *replica)
{
    return replica->options.parts_read != NULL ? replica->options.parts_read() : bytes_of(NULL, 0);
}

static void put_node(struct buffer *out, const struct replica *replica, struct bytes parts)
{
    pack_pair_unsigned(out, "node", replica->options.node);
    pack_pair_string(out, "name", replica->options.name);
    put_versions(out, replica);
    if (parts.size > 0) {
        pack_text(out, "parts");
        pack_value(out, parts);
    }
}

static void put_store(struct buffer *out, const struct partition *partition)
{
    enum { DAYS_MAX = 9999 };
    const struct compacting *compacting = &partition->compacting;
    double seconds;
    pack_pair_unsigned(out, "storeBytes", compacting->size.file_bytes);
    pack_pair_unsigned(out, "storeUsedBytes", compacting->size.used_bytes);
    pack_text(out, "daysUntilFull");
    if (compacting_seconds_until_full(partition, &seconds))
        pack_unsigned(out, seconds < 86400.0 * DAYS_MAX ? (uint64_t)(seconds / 86400) : DAYS_MAX);
    else
        pack_null(out);
    pack_text(out, "compacting");
    pack_bool(out, compacting->is_wanted || compacting->is_under_way);
}

static void put_clock(struct buffer *out, const struct replica_status *status)
{
    pack_pair_unsigned(out, "clockUs", status->clock_us);
    pack_text(out, "clockOffMs");
    pack_integer(out, status->clock_off_us / 1000);
    pack_text(out, "clockOff");
    pack_bool(out, status->is_clock_off);
}

static void put_transfers(struct buffer *out, const struct replica_transfers *transfers)
{
    if (transfers->is_receiving) {
        pack_pair_unsigned(out, "snapshotBytes", transfers->snapshot_bytes);
        pack_pair_unsigned(out, "snapshotPercent", transfers->snapshot_percent);
        pack_pair_unsigned(out, "snapshotRestarts", transfers->snapshot_restarts);
    }
    if (transfers->is_backing_up)
        pack_pair_unsigned(out, "backupPercent", transfers->backup_percent);
}

static void put_quarantined_versions(struct buffer *out, const struct partition *partition)
{
    if (partition->defects.version_count == 0)
        return;
    pack_text(out, "quarantinedVersions");
    pack_array(out, (uint32_t)partition->defects.version_count);
    for (size_t i = 0; i < partition->defects.version_count; i++)
        pack_text(out, defects_version_name(partition, i));
}

/* Of the whole cluster, as of its last flush; and what this node has decided since it began. */
static void put_work(struct buffer *out, const struct partition *partition)
{
    const uint64_t *rows = partition->flush.row_counts, *events = partition->tally.events;
    pack_pair_unsigned(out, "stepsWaiting", rows[TABLE_READY] + rows[TABLE_SET_ASIDE]);
    pack_pair_unsigned(out, "stepsOut", rows[TABLE_HANDOUT]);
    pack_pair_unsigned(out, "incidentsWaiting", rows[TABLE_STOPPED]);
    pack_pair_unsigned(out, "stepsCompleted", events[EV_STEP_COMPLETED]);
    pack_pair_unsigned(out, "workflowsStarted", events[EV_WORKFLOW_STARTED]);
    pack_pair_unsigned(out, "workflowsEnded",
                       events[EV_WORKFLOW_COMPLETED] + events[EV_WORKFLOW_FAULTED] +
                           events[EV_WORKFLOW_TERMINATED] + events[EV_WORKFLOW_CANCELLED]);
    put_quarantined_versions(out, partition);
    if (partition->members.latest.is.is_paused) {
        pack_text(out, "paused");
        pack_bool(out, true);
    }
}

struct bytes status_answer(const struct replica *replica, struct arena *arena)
{
    const struct partition *partition = &replica->partition;
    const struct replica_status status = replica_status(replica);
    struct buffer out = {0};
    const bool is_stopped = status.stopped.size > 0;
    const bool is_waiting =
        (status.leader == 0 || cluster_version_is_blocked(partition)) && !is_stopped;
    const bool is_quarantined = status.quarantined.size > 0;
    const bool is_disputed = status.disputed.size > 0;
    const struct bytes parts = parts_of(replica);
    const struct replica_transfers transfers = replica_transfers(replica);

    const struct counted members = counted_map(&out);
    put_cluster(&out, replica);
    put_node(&out, replica, parts);
    pack_text(&out, "role");
    pack_text(&out, is_stopped ? "stopped" : replica_role_name(status.role));
    if (is_stopped)
        pack_pair_string(&out, "stoppedBecause", status.stopped);
    if (is_quarantined)
        pack_pair_string(&out, "quarantinedBecause", status.quarantined);
    if (is_disputed)
        pack_pair_string(&out, "rowsDisputed", status.disputed);
    if (is_waiting)
        put_waiting(&out, partition);
    if (status.trouble != NULL)
        pack_pair_string(&out, "unfitToLead", bytes_string(status.trouble));
    pack_optional_flag(&out, "verifyingStore", fitness_is_verifying(partition));
    pack_pair_unsigned(&out, "term", status.term);
    pack_pair_unsigned(&out, "leader", status.leader);
    pack_text(&out, "active");
    pack_bool(&out, status.is_active);
    pack_pair_unsigned(&out, "lastIndex", status.last_index);
    pack_pair_unsigned(&out, "commitIndex", status.commit_index);
    pack_pair_unsigned(&out, "syncedIndex", status.stable_index);
    pack_pair_unsigned(&out, "flushedIndex", status.flushed_index);
    pack_pair_unsigned(&out, "cutIndex", partition->flush.cut_index);
    pack_pair_unsigned(&out, "comparedIndex", partition->comparing.agreed_index);
    pack_pair_unsigned(&out, "scrubs", partition->scrubbing.round_count);
    put_clock(&out, &status);
    pack_pair_unsigned(&out, "sessions", status.session_count);
    pack_pair_unsigned(&out, "resultsWaiting", status.result_count);
    pack_pair_unsigned(&out, "timersStuck", status.stuck_count);
    pack_pair_unsigned(&out, "decisions", status.decision_count);
    pack_pair_unsigned(&out, "refusals", tally_strangers(&partition->tally));
    pack_pair_unsigned(&out, "logSyncs", status.sync_count);
    pack_pair_unsigned(&out, "flushes", status.flush_count);
    pack_pair_unsigned(&out, "loads", status.load_count);
    pack_text(&out, "outOfSpace");
    pack_bool(&out, status.is_out_of_space);
    pack_text(&out, "drained");
    pack_bool(&out, status.is_drained);
    put_vote(&out, partition, &status);
    pack_pair_unsigned(&out, "memoryBytes",
                       partition->cache.bytes + status.memory.clean_bytes +
                           status.memory.dirty_bytes);
    pack_pair_unsigned(&out, "freeBytes", /* 0: it has not looked yet */
                       partition->flush.free_bytes != UINT64_MAX ? partition->flush.free_bytes : 0);
    put_store(&out, partition);
    put_transfers(&out, &transfers);
    put_work(&out, partition);
    pack_pair_unsigned(&out, "uptimeMs", (replica->now_us - replica->begun_us) / 1000);
    put_members(&out, replica);
    counted_close(members);

    const struct bytes answer = arena_copy(arena, buffer_bytes(&out));
    buffer_done(&out);
    return answer;
}
