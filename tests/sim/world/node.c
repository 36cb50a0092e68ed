#include "tests/sim/world/node.h"

#include <assert.h>
#include <stdlib.h>

#include "node/replica/io/bounds_file.h"
#include "tests/sim/check/cluster/handover.h"
#include "tests/sim/must.h"
#include "tests/sim/sim.h"
#include "tests/sim/world/chaos.h"
#include "tests/sim/world/lanes.h"
#include "tests/sim/world/places.h"
#include "tests/sim/world/rot.h"
#include "tests/sim/world/staging.h"

enum {
    TURN_US = 30,
    SYNC_US_MIN = 100,
    SYNC_US_MAX = 1500,
    SPARE_SEGMENTS = 1,
};

#define JOIN_CONNECTION UINT64_MAX /* over which newcomers ask */

/* ---- ports ---- */

static void entropy_fill(void *self, void *out, size_t size)
{
    struct sim_node *node = self;
    random_fill(&node->random, out, size);
}

static void peer_send(void *self, uint64_t to, uint8_t type, const struct bytes *parts,
                      size_t part_count)
{
    struct sim_node *node = self;
    struct sim *sim = node->sim;
    struct buffer frame = {0};
    for (size_t i = 0; i < part_count; i++)
        buffer_append(&frame, parts[i].data, parts[i].size);
    assert(!frame.is_failed);
    const struct bytes body = buffer_bytes(&frame);
    assert(to >= 1 && to <= SIM_NODES_MAX && to != node->index + 1);
    events_stir(&sim->events, type ^ body.size << 8);
    if (type == FRAME_PEER_RAFT)
        chain_peer_sends(&sim->chain, sim, node, body);
    if (to <= sim->plan.node_count) /* else it has not heard yet that it is a member */
        network_peer_send(sim, node->index, (uint32_t)to - 1, type, body);
    buffer_done(&frame);
}

static void join_answered(struct sim_node *node, struct bytes body)
{
    struct arena arena = {0};
    struct msg_joined joined;
    if (codec_decode(&schema_joined, body, &arena, &joined, NULL) != PAWL_OK)
        sim_fail(node->sim, "frames", "node %u sends what nobody can read",
                 (unsigned)node->index + 1);
    else if (joined.error == PAWL_OK)
        node->sim->joined_node = joined.node;
    arena_done(&arena);
}

static bool client_send(void *self, uint64_t connection, uint8_t type, struct bytes body)
{
    struct sim_node *node = self;
    if (connection == JOIN_CONNECTION) {
        join_answered(node, body);
        return true;
    }
    return network_send(node->sim, connection,
                        network_direction(node->sim, connection, node->index), type, body);
}

static void client_close(void *self, uint64_t connection)
{
    struct sim_node *node = self;
    network_close(node->sim, connection, network_direction(node->sim, connection, node->index));
}

/* "n3:1" is node 2 of the table. */
static uint64_t client_dial(void *self, struct bytes address)
{
    struct sim_node *node = self;
    return network_pass(node->sim, node->index, (uint32_t)(address.data[1] - '1'));
}

/* ---- life ---- */

static void disk_free_up(struct sim_node *node)
{
    node->is_disk_full = false;
    sim_disk_set_full(node->disk, false);
}

void sim_node_heal(struct sim_node *node)
{
    node->turn_us = TURN_US;
    node->sync_us_min = SYNC_US_MIN;
    node->sync_us_max = SYNC_US_MAX;
    node->wants_cut_in_append = node->wants_cut_in_flush = false;
    sim_disk_heal(node->disk);
    disk_free_up(node);
}

void sim_node_disk_fill(struct sim_node *node)
{
    node->is_disk_full = true;
    sim_disk_set_full(node->disk, true);
}

void sim_node_begin(struct sim *sim, uint32_t index)
{
    struct sim_node *node = &sim->nodes[index];
    const uint32_t life = node->life; /* there may have been one in its place */
    const int64_t wall_offset_us = node->clock.wall_offset_us;
    if (node->disk != NULL)
        sim_node_done(node);
    *node = (struct sim_node){
        .sim = sim,
        .index = index,
        .life = life,
        .random = random_fork(&sim->root, 10 + index + (uint64_t)life * 1000000),
        .clock = {.events = &sim->events,
                  .monotonic_us = (uint64_t)(index + 1) * 77777777,
                  .wall_offset_us = wall_offset_us},
        .rows = rows_map_new(&sim_rows_options),
        .engine = engine_new(),
        .turn_at_us = UINT64_MAX,
    };
    if (index >= sim->plan.founder_count) /* all clocks may have been set back meanwhile */
        node->clock.wall_offset_us = sim->nodes[0].clock.wall_offset_us;
    if (index >= sim->plan.founder_count && sim->plan.are_newcomers_ahead)
        node->clock.wall_offset_us += SIM_YEAR_US;
    node->disk = sim_disk_new(random_u64(&node->random));
    sim_disk_set_write_back(node->disk);
    assert(node->disk != NULL && node->rows != NULL && node->engine != NULL);
    sim_node_heal(node);
    lanes_begin(node);
    events_put(&sim->events, (struct event){.at_us = sim->events.now_us,
                                            .kind = EVENT_NODE_BOOT,
                                            .life = life,
                                            .target = index});
}

void sim_node_found(struct sim *sim, struct rows_map *rows_take)
{
    sim_node_begin(sim, 0);
    sim->nodes[0].staging.whole = rows_take;
}

static void inbox_clear(struct sim_node *node)
{
    for (size_t i = 0; i < node->inbox_count; i++) {
        free(node->inbox[i].frame);
        if (node->inbox[i].input.job != NULL)
            replica_abandon(node->replica, node->inbox[i].input.job);
    }
    node->inbox_count = 0;
}

/* The process is gone; disk and store stay. */
static void end_process(struct sim_node *node, uint64_t boot_after_us)
{
    struct sim *sim = node->sim;
    chain_node_ends(&sim->chain, node);
    inbox_clear(node);
    lanes_abandon(node);
    replica_free(node->replica);
    wal_close(node->wal);
    arena_reset(&node->boot_arena);
    node->replica = NULL;
    node->wal = NULL;
    node->is_up = node->is_paused = false;
    node->life++;
    node->handover = (struct handover){0};
    node->turn_at_us = UINT64_MAX;
    events_put(&sim->events, (struct event){.at_us = sim->events.now_us + boot_after_us,
                                            .kind = EVENT_NODE_BOOT,
                                            .life = node->life,
                                            .target = node->index});
}

void sim_node_done(struct sim_node *node)
{
    if (node->is_up)
        end_process(node, 0);
    arena_done(&node->boot_arena);
    sim_disk_free(node->disk);
    rows_map_free(node->rows);
    staging_done(node);
    engine_free(node->engine);
    free(node->trips);
    free(node->inbox);
}

void sim_node_kill(struct sim_node *node, uint64_t boot_after_us)
{
    if (!node->is_up)
        return;
    sim_trace(node->sim, "node %u: killed", (unsigned)node->index + 1);
    end_process(node, boot_after_us);
    network_node_gone(node->sim, node->index);
}

void sim_node_power_cut(struct sim_node *node, uint64_t boot_after_us)
{
    if (!node->is_up)
        return;
    sim_trace(node->sim, "node %u: power cut", (unsigned)node->index + 1);
    end_process(node, boot_after_us);
    sim_node_heal(node);
    sim_disk_crash(node->disk);
    network_node_dark(node->sim, node->index);
}

void sim_node_lose(struct sim_node *node)
{
    sim_node_power_cut(node, 0);
    node->is_lost = true;
    sim_trace(node->sim, "node %u: lost for ever", (unsigned)node->index + 1);
}

/* A start does not read old entries; it does when it finds no summary of them. */
static bool has_rot_unseen(const struct sim_node *node)
{
    return strncmp(node->rotten_file, "segment-", 8) == 0 &&
           sim_disk_content(node->disk, node->rotten_file).data != NULL;
}

/* After a vouch, a node elects only a log as recent as the others' were. Until it has such a log,
 * the loss of another node can therefore leave the cluster without a leader. */
static bool votes_freely(const struct sim_node *node)
{
    const struct replica_status status = replica_status(node->replica);
    return !status.is_vote_withheld && status.commit_index >= node->vouched_index;
}

bool sim_node_is_whole(const struct sim_node *node)
{
    return node->is_up && !node->is_damaged && !node->is_without_store && node->rot == ROT_NONE &&
           !has_rot_unseen(node) && node->owed_index == 0 && votes_freely(node);
}

struct file_choice {
    struct random *random;
    char name[64];
    size_t count;
};

static void consider_file(void *user, const char *name)
{
    struct file_choice *choice = user;
    choice->count++;
    if (random_below(choice->random, choice->count) == 0)
        snprintf(choice->name, sizeof choice->name, "%s", name);
}

static void flip_bit(struct sim_node *node)
{
    struct file_choice choice = {.random = &node->random};
    const struct disk_port disk = sim_disk_port(node->disk);
    if (disk.list(disk.self, consider_file, &choice) != 0 || choice.count == 0)
        return;
    const struct bytes content = sim_disk_content(node->disk, choice.name);
    const uint64_t used = random_chance(&node->random, 500000) ? content.size : content.size / 8;
    const uint64_t offset = random_below(&node->random, used);
    node->is_damaged =
        sim_disk_flip(node->disk, choice.name, offset, (unsigned)random_below(&node->random, 8));
    node->was_damaged |= node->is_damaged;
    snprintf(node->rotten_file, sizeof node->rotten_file, "%s", choice.name);
    sim_trace(node->sim, "node %u: bit at %llu of %s changed", (unsigned)node->index + 1,
              (unsigned long long)offset, choice.name);
}

static void consider_segment(void *user, const char *name)
{
    if (strncmp(name, "segment-", 8) == 0)
        consider_file(user, name);
}

static void lose_header(struct sim_node *node)
{
    struct file_choice choice = {.random = &node->random};
    const struct disk_port disk = sim_disk_port(node->disk);
    if (disk.list(disk.self, consider_segment, &choice) != 0 || choice.count == 0)
        return;

    const bool is_emptied = random_chance(&node->random, 500000);
    if (is_emptied)
        (void)sim_disk_shorten(node->disk, choice.name, 0);
    for (uint64_t sector = 0; !is_emptied && sector < 8; sector++)
        (void)sim_disk_zero_sector(node->disk, choice.name, sector);

    node->is_damaged = node->was_damaged = node->wants_cuts_in_start = true;
    node->has_lost_store |= choice.count > 1; /* the rest of the log may start after the store */
    sim_trace(node->sim, "node %u: %s has lost its %s", (unsigned)node->index + 1, choice.name,
              is_emptied ? "content" : "header");
}

static void remove_log(struct sim_node *node)
{
    struct file_choice choice;
    const struct disk_port disk = sim_disk_port(node->disk);
    do {
        choice = (struct file_choice){.random = &node->random};
        if (disk.list(disk.self, consider_file, &choice) != 0 || choice.count == 0)
            return;
    } while (sim_disk_lose(node->disk, choice.name));
}

static void remove_store(struct sim_node *node)
{
    rows_map_free(node->rows);
    node->rows = rows_map_new(&sim_rows_options);
    assert(node->rows != NULL);
    node->has_lost_store = true;
    chain_store_replaced(&node->sim->chain, node);
}

bool sim_node_are_logs_kept(const struct sim *sim)
{
    enum { ENTRIES_MANY = 4096, BYTES_MANY = 16 << 20 }; /* then no log of a run is ever cut */
    const struct plan *plan = &sim->plan;
    for (uint32_t i = 0; i < plan->node_count; i++)
        if (sim->nodes[i].is_up && raft_first_index(replica_raft(sim->nodes[i].replica)) > 1)
            return false;
    return plan->cut_step >= ENTRIES_MANY && plan->cut_bytes >= BYTES_MANY &&
           plan->lag_bytes_max >= BYTES_MANY && !plan->is_enabled[FAULT_DISK_FULL];
}

static void lose_files(struct sim_node *node)
{
    enum { LOG = 1, STORE = 2 };
    static const unsigned losses[] = {LOG, STORE, LOG | STORE, LOG | STORE};
    const unsigned lost = losses[random_below(&node->random, 4)];
    if ((lost & LOG) != 0) {
        remove_log(node);
        node->is_damaged = node->was_damaged = true;
    }
    if ((lost & STORE) != 0)
        remove_store(node);
    node->wants_cuts_in_start = true;
    totals_count(&node->sim->totals, TOTAL_FILES_LOST);
    sim_trace(node->sim, "node %u: lost%s%s", (unsigned)node->index + 1,
              (lost & LOG) != 0 ? " its log" : "", (lost & STORE) != 0 ? " its store" : "");
}

void sim_node_damage(struct sim_node *node, uint64_t boot_after_us)
{
    if (!membership_survives(node->sim, node))
        return;
    sim_node_kill(node, boot_after_us);
    node->stored_bounds.count = 0;
    struct random random = random_fork_named(&node->random, BYTES_LITERAL("header"));
    if (random_chance(&random, 250000))
        lose_header(node);
    else if (random_chance(&node->random, 500000))
        flip_bit(node);
    else
        lose_files(node);
}

static void schedule_turn(struct sim_node *node, uint64_t at_us)
{
    if (at_us < node->busy_until_us)
        at_us = node->busy_until_us;
    if (at_us < node->sim->events.now_us)
        at_us = node->sim->events.now_us;
    if (node->is_paused || node->turn_at_us <= at_us)
        return;
    node->turn_at_us = at_us;
    events_put(&node->sim->events, (struct event){.at_us = at_us,
                                                  .kind = EVENT_NODE_TURN,
                                                  .life = node->life,
                                                  .target = node->index});
}

static enum pawl_error open_log(struct sim_node *node, struct replica_restored *restored,
                                struct pawl_diag *diag)
{
    const struct wal_options options = {
        .disk = sim_disk_port(node->disk),
        .cluster = node->sim->chain.cluster,
        .node = node->index + 1,
        .salt = random_u64(&node->random),
        .segment_bytes = node->sim->plan.segment_bytes,
        .spare_segments = SPARE_SEGMENTS,
        .has_begun = node->has_begun,
    };
    struct wal_recovery recovery;
    enum pawl_error error = wal_open(&options, &node->boot_arena, &recovery, &node->wal, diag);
    if (error == PAWL_E_CORRUPT)
        sim_fail(node->sim, "P13", "node %u does not repair its log: %s", (unsigned)node->index + 1,
                 diag->text);
    TRY(error);
    if (recovery.health != WAL_HEALTHY && !node->is_damaged && !has_rot_unseen(node))
        sim_fail(node->sim, "P13", "node %u: the log took a crash for damage: %s",
                 (unsigned)node->index + 1, recovery.diag.text);
    error = staging_install(node, &recovery, diag);
    if (error == PAWL_OK)
        error = rot_restore(node, &recovery, restored, diag);
    if (error == PAWL_OK)
        bounds_file_read(&options.disk, options.cluster, &restored->bounds);
    if (error != PAWL_OK) {
        wal_close(node->wal);
        node->wal = NULL;
    }
    return error;
}

/* Founders begin with the previous release, unless a workload needs this one. A node that starts
 * again has been upgraded. */
static enum pawl_error new_replica(struct sim_node *node, const struct replica_restored *restored)
{
    const struct plan *plan = &node->sim->plan;
    const bool is_earlier = node->index < plan->founder_count && !node->has_begun;
    const bool is_mixed = !node->sim->restoration.is_done && !plan->has_mender &&
                          (plan->workloads & mix_needing(NEEDS_NEW_NODES)) == 0;
    const bool is_outdated =
        plan->has_outdated_nodes && plan->change == CHANGE_NONE && !plan->is_calm;
    node->level = is_earlier && is_mixed ? OLDEST_LEVEL - is_outdated : RELEASE_LEVEL;
    node->outdated_heard_us = 0;
    struct replica_options options = {
        .cluster = node->sim->chain.cluster,
        .node = node->index + 1,
        .level = node->level,
        .clock = host_clock_port(&node->clock),
        .entropy = {node, entropy_fill},
        .links = {node, peer_send, client_send, client_close, client_dial},
        .chaos = {node->sim, node->sim->has_chaos ? chaos_choose : NULL, CHAOS_LOOK_MS},
        .jobs = lanes_port(node),
        .flush_interval_ms = plan->flush_interval_ms,
        .clean_bytes_max = plan->clean_bytes_max,
        .cache_bytes_max = plan->cache_bytes_max,
        .window_bytes_busy = plan->window_bytes_busy,
        .window_bytes_stop = 2 * plan->window_bytes_busy,
        .append_bytes_max = plan->append_bytes_max,
        .direct_bytes_max = plan->direct_bytes_max,
        .remember_bytes = plan->remember_bytes,
        .cut_step = plan->cut_step,
        .cut_keep = plan->cut_keep,
        .cut_bytes = plan->cut_bytes,
        .lag_bytes_max = plan->lag_bytes_max,
        .query_window_bytes = plan->query_window_bytes,
        .light_bytes_max = plan->light_bytes_max,
        .timers_aside_max = plan->timers_aside_max,
        .filter_loads_min = plan->filter_loads_min,
        .filter_chunk_rows = plan->filter_chunk_rows,
        .backup_bytes = plan->backup_bytes,
        .quarantined = bytes_string(node->quarantined),
        .compare_interval_ms = ROT_COMPARE_MS,
        .scrub_interval_ms = 7000,
        .scrub_bytes = 8 << 10,
        .scrub_quick_ms = 60000, /* it may stand still meanwhile */
    };
    places_tell_replica(node, &options);
    return replica_new(&options, restored, &node->replica);
}

/* An error of the disk while it boots ends the attempt; there will be another. */
static void boot_failed(struct sim_node *node, enum pawl_error error, const struct pawl_diag *diag)
{
    enum { AGAIN_AFTER_US = 300000 };
    struct sim *sim = node->sim;
    if (error == PAWL_E_CORRUPT && node->was_damaged) {
        sim_trace(sim, "node %u: %s", (unsigned)node->index + 1, diag->text);
        remove_log(node); /* an operator does */
        node->is_damaged = node->was_damaged = true;
    } else if (error != PAWL_E_IO && error != PAWL_E_DISK_FULL) {
        sim_fail(sim, "P13", "node %u does not boot: %s: %s", (unsigned)node->index + 1,
                 pawl_error_name(error), diag->text);
        return;
    } else {
        totals_count(&sim->totals, TOTAL_ENDS_BY_ERROR);
    }
    arena_reset(&node->boot_arena);
    events_put(&sim->events, (struct event){.at_us = sim->events.now_us + AGAIN_AFTER_US,
                                            .kind = EVENT_NODE_BOOT,
                                            .life = node->life,
                                            .target = node->index});
}

/* A start without what was lost ends at any of its writes, by a kill or with the power. */
static enum pawl_error open_log_in_peril(struct sim_node *node, struct replica_restored *restored,
                                         struct pawl_diag *diag)
{
    enum { CALLS_MAX = 14 };
    if (!node->wants_cuts_in_start)
        return open_log(node, restored, diag);
    sim_disk_crash_after(node->disk, random_below(&node->random, CALLS_MAX));
    const enum pawl_error error = open_log(node, restored, diag);
    node->wants_cuts_in_start = error != PAWL_OK;
    if (error != PAWL_OK)
        totals_count(&node->sim->totals, TOTAL_CUTS_IN_START);
    if (sim_disk_is_dark(node->disk) && random_chance(&node->random, 500000))
        sim_disk_crash(node->disk);
    sim_disk_heal(node->disk);
    return error;
}

void sim_node_boot(struct sim *sim, const struct event *event)
{
    struct sim_node *node = &sim->nodes[event->target];
    struct replica_restored restored;
    struct pawl_diag diag = {.text = ""};
    if (node->is_up || node->is_lost || node->life != event->life)
        return;
    network_node_back(sim, node->index);
    enum pawl_error error = open_log_in_peril(node, &restored, &diag);
    if (error != PAWL_OK) {
        boot_failed(node, error, &diag);
        return;
    }
    chain_node_boots(&sim->chain, sim, node, &restored);
    rollbacks_node_boots(node, &restored);
    error = new_replica(node, &restored);
    assert(error == PAWL_OK);
    if (places_is_astray(node) && !replica_status(node->replica).is_vote_withheld)
        sim_fail(sim, "P16", "node %u votes, and may be a copy: it was started elsewhere",
                 (unsigned)node->index + 1);
    node->is_up = node->has_begun = true;
    node->awake_us = sim->events.now_us;
    node->has_lost_store = false;
    node->is_damaged = restored.is_vote_withheld;
    if (node->is_damaged)
        node->rotten_file[0] = '\0';
    node->busy_until_us = 0;
    if (restored.is_vote_withheld)
        totals_count(&sim->totals, TOTAL_VOTES_WITHHELD);
    totals_count(&sim->totals, TOTAL_BOOTS);
    sim_trace(sim, "node %u: up, term %llu, log %llu..%llu, store %llu", (unsigned)node->index + 1,
              (unsigned long long)restored.log.term,
              (unsigned long long)restored.log.base_index + 1,
              (unsigned long long)restored.log.last_index, (unsigned long long)restored.mark.index);
    schedule_turn(node, sim->events.now_us);
}

void sim_node_pause(struct sim_node *node)
{
    if (!node->is_up || node->is_paused)
        return;
    node->is_paused = true;
    node->turn_at_us = UINT64_MAX;
    sim_trace(node->sim, "node %u: paused", (unsigned)node->index + 1);
}

void sim_node_resume(struct sim_node *node)
{
    if (!node->is_up || !node->is_paused)
        return;
    node->is_paused = false;
    node->awake_us = node->sim->events.now_us;
    schedule_turn(node, node->sim->events.now_us);
    sim_trace(node->sim, "node %u: resumed", (unsigned)node->index + 1);
}

/* ---- turns ---- */

static void inbox_put(struct sim_node *node, const struct replica_input *input,
                      struct packet *frame_take)
{
    if (node->inbox_count == node->inbox_capacity) {
        node->inbox_capacity = node->inbox_capacity * 2 + 16;
        node->inbox = must_resize(node->inbox, node->inbox_capacity * sizeof *node->inbox);
    }
    node->inbox[node->inbox_count++] = (struct node_input){*input, frame_take};
    schedule_turn(node, node->sim->events.now_us);
}

void sim_node_job_done(struct sim_node *node, struct job *job_take)
{
    inbox_put(node, &(struct replica_input){.kind = REPLICA_JOB_DONE, .job = job_take}, NULL);
}

void sim_node_peer_frame(struct sim *sim, const struct event *event)
{
    struct sim_node *node = &sim->nodes[event->target];
    if (!node->is_up || node->life != event->life ||
        !places_hears(node, &sim->nodes[event->detail])) {
        free(event->frame);
        return;
    }
    inbox_put(node,
              &(struct replica_input){.kind = REPLICA_PEER_FRAME,
                                      .source = event->detail + 1,
                                      .type = event->frame->type,
                                      .body = packet_body(event->frame)},
              event->frame);
}

void sim_node_join_frame(struct sim_node *node, struct packet *frame_take)
{
    if (!node->is_up) {
        free(frame_take);
        return;
    }
    inbox_put(node, &(struct replica_input){.kind = REPLICA_CLIENT_MET, .source = JOIN_CONNECTION},
              NULL);
    inbox_put(node,
              &(struct replica_input){.kind = REPLICA_CLIENT_FRAME,
                                      .source = JOIN_CONNECTION,
                                      .type = frame_take->type,
                                      .body = packet_body(frame_take)},
              frame_take);
}

void sim_node_peer_lost(struct sim *sim, const struct event *event)
{
    struct sim_node *node = &sim->nodes[event->target];
    if (node->is_up && node->life == event->life)
        inbox_put(node,
                  &(struct replica_input){.kind = REPLICA_PEER_LOST, .source = event->detail + 1},
                  NULL);
}

void sim_node_client_met(struct sim *sim, uint32_t index, uint64_t connection, const uint8_t *key)
{
    inbox_put(&sim->nodes[index],
              &(struct replica_input){.kind = REPLICA_CLIENT_MET,
                                      .source = connection,
                                      .body = bytes_of(key, key != NULL ? KEY_BYTES : 0)},
              NULL);
}

void sim_node_vouch(struct sim_node *node)
{
    for (uint32_t i = 0; i < node->sim->plan.node_count; i++) {
        const struct sim_node *other = &node->sim->nodes[i];
        const uint64_t last_index = other->is_up ? replica_status(other->replica).last_index : 0;
        if (last_index > node->vouched_index)
            node->vouched_index = last_index;
    }

    inbox_put(node, &(struct replica_input){.kind = REPLICA_VOUCHED}, NULL);
}

void sim_node_client_frame(struct sim *sim, uint32_t index, uint64_t connection,
                           struct packet *frame_take)
{
    inbox_put(&sim->nodes[index],
              &(struct replica_input){.kind = REPLICA_CLIENT_FRAME,
                                      .source = connection,
                                      .type = frame_take->type,
                                      .body = packet_body(frame_take)},
              frame_take);
}

void sim_node_connection_closed(struct sim *sim, uint32_t index, uint64_t connection)
{
    inbox_put(&sim->nodes[index],
              &(struct replica_input){.kind = REPLICA_CLIENT_CLOSED, .source = connection}, NULL);
}

static uint32_t cluster_level(const struct sim_node *node)
{
    return replica_version(node->replica).current;
}

/* A new node neither serves in an outdated cluster, nor raises it past a member that answers. */
static void upgrade_check(struct sim_node *node, uint32_t level_before,
                          const struct replica_input *inputs, size_t count)
{
    enum { ANSWERS_US = 1000000 };
    struct sim *sim = node->sim;
    if (node->level < OLDEST_LEVEL || level_before >= OLDEST_LEVEL)
        return;
    for (size_t i = 0; i < count; i++)
        if (inputs[i].kind == REPLICA_PEER_FRAME && inputs[i].type == FRAME_PEER_RAFT &&
            sim->nodes[inputs[i].source - 1].level < OLDEST_LEVEL)
            node->outdated_heard_us = sim->events.now_us;

    const struct replica_status status = replica_status(node->replica);
    if (cluster_level(node) < OLDEST_LEVEL && status.is_active)
        sim_fail(sim, "level", "node %u serves in an outdated cluster", (unsigned)node->index + 1);
    if (cluster_level(node) >= OLDEST_LEVEL && status.role == RAFT_LEADER &&
        node->outdated_heard_us != 0 && sim->events.now_us - node->outdated_heard_us < ANSWERS_US)
        sim_fail(sim, "level", "node %u has raised the level although an outdated node answers",
                 (unsigned)node->index + 1);
}

void sim_node_turn(struct sim *sim, const struct event *event)
{
    enum { INPUT_US = 2 };
    struct sim_node *node = &sim->nodes[event->target];
    if (!node->is_up || node->life != event->life || node->turn_at_us != event->at_us ||
        node->is_paused)
        return;
    node->turn_at_us = UINT64_MAX;
    node->turn_count++;
    const size_t count = node->inbox_count;
    struct node_input *taken = node->inbox;
    struct replica_input *inputs = must_alloc(count * sizeof *inputs);
    for (size_t i = 0; i < count; i++)
        inputs[i] = taken[i].input;
    node->inbox = NULL;
    node->inbox_count = node->inbox_capacity = 0;
    const uint32_t level_before = cluster_level(node);
    replica_turn(node->replica, inputs, count);
    upgrade_check(node, level_before, inputs, count);
    for (size_t i = 0; i < count; i++)
        free(taken[i].frame);
    free(taken);
    free(inputs);
    node->is_damaged = node->is_damaged && replica_status(node->replica).is_vote_withheld;
    rot_turned(node);
    rollbacks_node_turned(node);
    chain_node_turned(&sim->chain, sim, node);
    handover_look(node);
    node->busy_until_us = sim->events.now_us + node->turn_us + INPUT_US * count;
    schedule_turn(node, host_clock_true_us(&node->clock, replica_deadline_us(node->replica)));
    if (node->inbox_count > 0)
        schedule_turn(node, sim->events.now_us);
    if (replica_status(node->replica).is_filled) {
        node->wants_cuts_in_start = true;
        sim_node_kill(node, random_between(&node->random, 1000, 100000));
    }
}
