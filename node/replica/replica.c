/* One turn of the loop, top to bottom. */
#include "node/replica/replica.h"

#include <assert.h>

#include "node/replica/admin/backlog.h"
#include "node/replica/admin/batches.h"
#include "node/replica/admin/changes.h"
#include "node/replica/admin/forgetting.h"
#include "node/replica/admin/new_rules.h"
#include "node/replica/admin/scanned_commands.h"
#include "node/replica/admin/surveys.h"
#include "node/replica/admin/transfer.h"
#include "node/replica/base/partition.h"
#include "node/replica/base/tally.h"
#include "node/replica/clients.h"
#include "node/replica/consensus/bounds.h"
#include "node/replica/consensus/consensus.h"
#include "node/replica/consensus/filling.h"
#include "node/replica/consensus/flows.h"
#include "node/replica/consensus/pages.h"
#include "node/replica/consensus/role.h"
#include "node/replica/consensus/stopped.h"
#include "node/replica/consensus/window.h"
#include "node/replica/io/filter_scans.h"
#include "node/replica/io/loads.h"
#include "node/replica/maintenance/backups.h"
#include "node/replica/maintenance/compacting.h"
#include "node/replica/maintenance/comparing.h"
#include "node/replica/maintenance/flush.h"
#include "node/replica/maintenance/quarantine.h"
#include "node/replica/maintenance/scrubbing.h"
#include "node/replica/membership/fitness.h"
#include "node/replica/membership/held_log.h"
#include "node/replica/membership/timekeeper.h"
#include "node/replica/remote/polls.h"
#include "node/replica/remote/remote_requests.h"
#include "node/replica/requests/commands.h"
#include "node/replica/requests/computing.h"
#include "node/replica/requests/defects.h"
#include "node/replica/requests/leases.h"
#include "node/replica/requests/outcomes.h"
#include "node/replica/requests/reads.h"
#include "node/replica/sessions/attaching.h"
#include "node/replica/sessions/callers.h"
#include "node/replica/sessions/credentials.h"
#include "node/replica/sessions/handouts.h"
#include "node/replica/sessions/heartbeats.h"
#include "node/replica/sessions/sessions.h"

enum { TURN_US_MIN = 50 };

static void advance_time(struct replica *replica)
{
    struct partition *partition = &replica->partition;
    const struct clock_port *clock = &replica->options.clock;
    replica->now_us = clock->monotonic_us(clock->self);
    const uint64_t gap_us = replica->now_us - replica->last_turn_us;
    if (gap_us > (uint64_t)SESSION_HEARTBEAT_MS * 1000) { /* this node stood still ... */
        sessions_extend(partition, gap_us);               /* ... not its workers */
        timekeeper_stood_still(partition);
    }
    replica->last_turn_us = replica->now_us;
    replica->wall_us = clock->wall_us(clock->self);
    timekeeper_hear(partition, replica->options.node, replica->wall_us);
}

/* What was asked of this node as the leader is answered, and leads to nothing any more. */
static void leave_leadership(struct partition *partition)
{
    flows_end(partition);
    outcomes_fail_all(partition);
    changes_fail_all(partition);
    transfer_end_leading(partition);
    reads_fail_all(partition, PAWL_E_UNKNOWN_OUTCOME);
    commands_fail_all(partition, PAWL_E_NOT_LEADER);
    remote_requests_end(partition);
    credentials_end_leading(partition);
    leases_end(partition);
}

/* What a change of role, term or leader asks of everybody else. It follows each step of Raft that
 * may bring one: before the next input is taken, and before any answer leaves. */
static void follow_role(struct partition *partition)
{
    const struct role_news news = role_news(partition);
    if (news.has_ended)
        leave_leadership(partition);
    if (news.has_begun) {
        leases_begin(partition);
        held_log_inherit(partition);
        transfer_begin_leading(partition);
    }
    if (news.is_led) {
        tally_led(partition);
        clients_announce(partition->replica);
    }
}

/* A reader may also fail because of what a row says, which all nodes have alike: then a scrub finds
 * nothing. Else who asked is answered by the next leader. */
static void weigh_damage(struct partition *partition, struct job *job)
{
    if (job->error != PAWL_E_CORRUPT)
        return;
    if (job->kind == JOB_LOG_READ) {
        flush_log_damaged(partition, job->read.last);
        job->error = PAWL_E_NOT_FOUND; /* as if it had been cut before */
        return;
    }
    if ((job->kind == JOB_ENDED || job->kind == JOB_BATCHES || job->kind == JOB_BACKLOG) &&
        !job->is_store_damaged)
        return; /* it is read again all the time */
    if (job->kind == JOB_QUERY && !job->is_store_damaged) {
        scrubbing_hurry(partition);
        return;
    }
    const struct bytes text = bytes_string(job->diag.text);
    quarantine_begin(partition, text.size > 0 ? text : BYTES_LITERAL("the store: a corrupt row"));
    follow_role(partition);
}

static void take_flush(struct partition *partition, struct job *job_take)
{
    if (job_take->flush.sums != NULL && job_take->flush.is_common)
        comparing_stored(partition, job_take->flush.mark.index, job_take->flush.sums);
    follow_role(partition);
    const struct rows_size size = job_take->flush.size;
    flush_finished(partition, job_take);
    compacting_measured(partition, &size);
    reads_go_on(partition);
}

static void job_done(struct replica *replica, struct job *job)
{
    struct partition *partition = &replica->partition;
    uint64_t token;
    assert(replica->jobs_out > 0);
    replica->jobs_out--;
    partition_count_finished(partition, job);
    if (job->has_failed_assertion)
        defects_job_failed(partition, job);
    weigh_damage(partition, job);
    tally_job(partition, job);
    switch (job->kind) {
    case JOB_LOG_APPEND:
        consensus_appended(partition, job);
        return;
    case JOB_LOG_READ:
        if (job->read.query != NULL)
            backups_log_read(partition, job);
        else
            consensus_log_read(partition, job);
        return;
    case JOB_LOG_CUT:
        job_free(job);
        return;
    case JOB_FLUSH:
        take_flush(partition, job);
        return;
    case JOB_SCRUB:
        scrubbing_finished(partition, job);
        return;
    case JOB_LOAD:
        token = loads_finished(partition, job);
        commands_loaded(partition, token);
        handouts_loaded(partition, token);
        filter_scans_consider(partition);
        return;
    case JOB_KEYS:
        filter_scans_finished(partition, job);
        return;
    case JOB_QUERY:
        backups_served(partition, job);
        reads_queried(partition, job);
        return;
    case JOB_PAGE:
        pages_read(partition, job);
        return;
    case JOB_STAGE:
        filling_staged(partition, job);
        return;
    case JOB_BOUNDS:
        bounds_stored(partition, job);
        return;
    case JOB_ENDED:
        forgetting_found(partition, job);
        return;
    case JOB_BACKLOG:
        backlog_seen(partition, job);
        return;
    case JOB_BATCHES:
        batches_found(partition, job);
        return;
    case JOB_COMPUTE:
        computing_finished(partition, job);
        return;
    }
}

static void peer_lost(struct partition *partition, uint64_t node)
{
    surveys_peer_gone(partition, node);
    consensus_peer_lost(partition, node);
}

static void take_from_peer(struct partition *partition, const struct replica_input *input)
{
    struct bytes message;
    surveys_peer_here(partition, input->source);
    switch (input->type) {
    case FRAME_PEER_RAFT:
        consensus_message(partition, input->body, input->source);
        return;
    case FRAME_PEER_PIECE:
        flows_piece(partition, input->body, input->source);
        while (flows_next(partition, input->source, &message)) {
            consensus_message(partition, message, input->source);
            follow_role(partition);
        }
        while (flows_next_page(partition, input->source, &message))
            filling_page(partition, message, input->source);
        return;
    case FRAME_PEER_PAGE:
        pages_asked(partition, input->body, input->source);
        return;
    case FRAME_PEER_SUMS:
        comparing_heard(partition, input->body, input->source);
        return;
    case FRAME_PEER_SURVEY:
        surveys_heard(partition, input->body, input->source);
        return;
    case FRAME_PEER_CRASHES:
        defects_learn(partition, input->body);
        return;
    case FRAME_PEER_HELLO:
        changes_hello(partition, input->body, input->source);
        return;
    case FRAME_PEER_PIECE_TAKEN:
        flows_piece_taken(partition, input->body, input->source);
        return;
    default: /* no correct peer sends it */
        return;
    }
}

/* The role may change in here. */
static void take_from_peers_and_disks(struct replica *replica, const struct replica_input *inputs,
                                      size_t input_count)
{
    struct partition *partition = &replica->partition;
    for (size_t i = 0; i < input_count; i++) {
        const struct replica_input *input = &inputs[i];
        if (input->kind == REPLICA_PEER_FRAME)
            take_from_peer(partition, input);
        else if (input->kind == REPLICA_PEER_LOST)
            peer_lost(partition, input->source);
        else if (input->kind == REPLICA_REMOVED)
            stopped_removed(partition);
        else if (input->kind == REPLICA_VOUCHED)
            consensus_vouch(partition);
        else if (input->kind == REPLICA_JOB_DONE)
            job_done(replica, input->job);
        else if (input->kind == REPLICA_FLUSH_NOW)
            flush_want(partition, partition->window.applied_index);
        else if (input->kind == REPLICA_COMPACT_LOG_NOW)
            flush_log_damaged(partition, UINT64_MAX); /* gives up the same entries */
        follow_role(partition);
    }
    consensus_tick(partition);
    follow_role(partition);
    if (raft_is_removed(partition->raft))
        stopped_removed(partition);
    changes_due(partition);
    fitness_look(partition);
    transfer_due(partition);
    follow_role(partition);
    flows_due(partition);
    filling_due(partition);
}

static void take_from_clients(struct replica *replica, const struct replica_input *inputs,
                              size_t input_count)
{
    for (size_t i = 0; i < input_count; i++) {
        const struct replica_input *input = &inputs[i];
        if (input->kind == REPLICA_CLIENT_MET)
            clients_met(replica, input->source, input->body);
        else if (input->kind == REPLICA_CLIENT_FRAME)
            clients_frame(replica, input->source, input->type, input->body);
        else if (input->kind == REPLICA_CLIENT_CLOSED)
            clients_closed(replica, input->source);
    }
}

static void release_answers(struct partition *partition)
{
    follow_role(partition);
    outcomes_release(partition);
    reads_answer(partition);
    heartbeats_answer(partition);
    attaching_go_on(partition);
    handouts_resend(partition);
    remote_requests_answer(partition);
}

/* While rows are loaded, memory keeps more of them: all that one decision may read must fit
 * at once. */
static void bound_memory(struct partition *partition)
{
    const size_t usual = partition->replica->options.clean_bytes_max;
    const size_t largest = 2 * INSTANCE_BYTES_MAX;
    const bool is_loading = partition->commands.waiting.count > 0 || loads_are_own(partition) ||
                            partition->handouts.resends.first != NULL;
    memory_clean_bound(partition->memory, is_loading && usual < largest ? largest : usual);
}

void replica_turn(struct replica *replica, const struct replica_input *inputs, size_t input_count)
{
    struct partition *partition = &replica->partition;
    advance_time(replica);
    bound_memory(partition);
    take_from_peers_and_disks(replica, inputs, input_count);
    timekeeper_keep(partition);
    leases_activate(partition);
    release_answers(partition);
    if (credentials_expire(partition))
        callers_suspend(partition);
    clients_follow_members(replica);
    take_from_clients(replica, inputs, input_count);
    surveys_due(partition);
    leases_due(partition);
    remote_requests_due(partition);
    scanned_commands_due(partition);
    commands_due(partition);
    forgetting_due(partition);
    new_rules_due(partition);
    batches_due(partition);
    commands_propose(partition);
    polls_confirm(partition);
    reads_follow(partition);
    consensus_read_round(partition);
    release_answers(partition);
    clients_expel(replica);
    clients_shed(replica);
    bounds_due(partition);
    flush_due(partition);
    scrubbing_due(partition);
    comparing_due(partition);
    backlog_due(partition);
    defects_due(partition);
    arena_reset(&replica->turn_arena);
    tally_turn(partition);
}

void replica_learn_crashes(struct replica *replica, struct bytes records)
{
    defects_learn(&replica->partition, records);
}

void replica_defer_campaign(struct replica *replica, bool is_deferred)
{
    consensus_defer_campaign(&replica->partition, is_deferred);
}

void replica_supersede(struct replica *replica, const char *why)
{
    struct partition *partition = &replica->partition;
    stopped_supersede(partition, why);
    consensus_resign(partition);
    role_disown_leader(partition);
    follow_role(partition);
    replica_close_clients(replica);
}

struct bytes replica_ancestors(const struct replica *replica)
{
    size_t count = 0;
    while (count < FORMER_CLUSTERS_MAX && !id128_is_none(replica->former_clusters[count]))
        count++;
    return bytes_of(replica->former_clusters, count * sizeof replica->former_clusters[0]);
}

uint64_t replica_deadline_us(const struct replica *replica)
{
    const struct partition *partition = &replica->partition;
    const uint64_t due_us[] = {
        consensus_deadline_us(partition),  commands_deadline_us(partition),
        leases_deadline_us(partition),     flush_deadline_us(partition),
        flows_deadline_us(partition),      scrubbing_deadline_us(partition),
        comparing_deadline_us(partition),  filling_deadline_us(partition),
        forgetting_deadline_us(partition), surveys_deadline_us(partition),
        feeds_deadline_us(partition),      batches_deadline_us(partition),
        backlog_deadline_us(partition),    remote_requests_deadline_us(partition),
        new_rules_deadline_us(partition),  bounds_deadline_us(partition)};
    const bool is_due = reads_are_due(partition) || window_is_remembering(partition);
    const uint64_t resume_us = partition->reads.resume_us;
    uint64_t deadline_us = is_due ? 0 : resume_us != 0 ? resume_us : UINT64_MAX;
    for (size_t i = 0; i < sizeof due_us / sizeof due_us[0]; i++)
        if (due_us[i] < deadline_us)
            deadline_us = due_us[i];
    const uint64_t earliest_us = replica->now_us + TURN_US_MIN;
    return deadline_us > earliest_us ? deadline_us : earliest_us;
}
