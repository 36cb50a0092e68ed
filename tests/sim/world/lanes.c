#include "tests/sim/world/lanes.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "node/replica/io/bounds_file.h"
#include "tests/sim/must.h"
#include "tests/sim/sim.h"
#include "tests/sim/world/rot.h"
#include "tests/sim/world/staging.h"

enum {
    FLUSH_US_MIN = 500,
    FLUSH_US_MAX = 8000,
    RETRY_FULL_US = 200000,
    READ_US_MIN = 50,
    COMPUTE_US_MAX = 250000,
    DEPLOY_US_MAX = 20000, /* there are many, one after the other, before anything else begins */
    SCRUB_US = 100,
    BOOT_AFTER_ERROR_US = 500000,
    FREE_BYTES = 1 << 30,
    FREE_BYTES_FULL = 1 << 20,
};

void lanes_begin(struct sim_node *node)
{
    memset(node->lanes, 0, sizeof node->lanes);
    node->log_queue = (struct log_queue){0};
    node->trip_count = 0;
}

static uint64_t lane_latency_us(struct sim_node *node, enum sim_lane lane)
{
    if (lane == LANE_LOG)
        return random_between(&node->random, node->sync_us_min, node->sync_us_max);
    return random_between(&node->random, FLUSH_US_MIN, FLUSH_US_MAX) + node->sync_us_min;
}

static void lane_wake(struct sim_node *node, enum sim_lane number, uint64_t after_us)
{
    events_put(&node->sim->events, (struct event){.at_us = node->sim->events.now_us + after_us,
                                                  .kind = EVENT_NODE_LANE,
                                                  .life = node->life,
                                                  .target = node->index,
                                                  .detail = number});
}

/* The log's thread takes everything that waits. */
static void log_start(struct sim_node *node, uint64_t after_us)
{
    struct lane *lane = &node->lanes[LANE_LOG];
    if (lane->is_running)
        return;
    for (struct job *job; (job = job_list_take(&lane->waiting)) != NULL;) {
        if (job->kind == JOB_LOG_APPEND)
            job->append.may_recycle &= node->sim->plan.recycles;
        log_queue_put(&node->log_queue, job);
    }
    lane->is_running = !log_queue_is_empty(&node->log_queue);
    if (lane->is_running)
        lane_wake(node, LANE_LOG, after_us);
}

/* The store's thread takes one flush, or one piece of a scrub. */
static void flush_start(struct sim_node *node)
{
    struct lane *lane = &node->lanes[LANE_FLUSH];
    if (lane->is_running || lane->waiting.first == NULL)
        return;
    const bool is_scrub = lane->waiting.first->kind == JOB_SCRUB;
    lane->is_running = true;
    job_list_put(&lane->running, job_list_take(&lane->waiting));
    lane_wake(node, LANE_FLUSH, is_scrub ? SCRUB_US : lane_latency_us(node, LANE_FLUSH));
}

static void trip_put(struct sim_node *node, const struct trip *trip, uint64_t at_us)
{
    events_put(&node->sim->events, (struct event){.at_us = at_us,
                                                  .kind = EVENT_NODE_ERRAND,
                                                  .life = node->life,
                                                  .target = node->index,
                                                  .detail = trip->ticket});
}

static void trip_add(struct sim_node *node, struct job *job_take, bool is_through, uint64_t at_us)
{
    if (node->trip_count == node->trip_capacity) {
        node->trip_capacity = node->trip_capacity * 2 + 8;
        node->trips = must_resize(node->trips, node->trip_capacity * sizeof *node->trips);
    }
    struct trip *trip = &node->trips[node->trip_count++];
    *trip = (struct trip){job_take, ++node->next_ticket, is_through};
    trip_put(node, trip, at_us);
}

/* Between the disk's word and the loop's hearing of it other things happen. */
static uint64_t back_us(struct sim_node *node)
{
    const uint32_t delay_us = random_chance(&node->random, 150000) ? 150000 : 200;
    return node->sim->events.now_us + random_below(&node->random, delay_us);
}

static void submit(void *self, struct job *job_take)
{
    struct sim_node *node = self;
    switch (job_take->kind) {
    case JOB_LOG_APPEND:
        chain_node_writes(&node->sim->chain, node->sim, node, job_take);
        job_list_put(&node->lanes[LANE_LOG].waiting, job_take);
        log_start(node, lane_latency_us(node, LANE_LOG));
        break;
    case JOB_LOG_READ:
    case JOB_LOG_CUT:
        job_list_put(&node->lanes[LANE_LOG].waiting, job_take);
        log_start(node, lane_latency_us(node, LANE_LOG));
        break;
    case JOB_FLUSH:
    case JOB_SCRUB:
    case JOB_STAGE:
    case JOB_BOUNDS:
        job_list_put(&node->lanes[LANE_FLUSH].waiting, job_take);
        flush_start(node);
        break;
    case JOB_LOAD:
    case JOB_QUERY:
    case JOB_PAGE:
    case JOB_ENDED:
    case JOB_BACKLOG:
    case JOB_KEYS:
    case JOB_BATCHES:
        trip_add(node, job_take, false,
                 node->sim->events.now_us +
                     random_between(&node->random, READ_US_MIN, node->sim->plan.read_delay_us_max));
        break;
    case JOB_COMPUTE:
        computations_run(&job_take->computations);
        totals_count(&node->sim->totals, TOTAL_COMPUTATIONS);
        trip_add(node, job_take, true,
                 back_us(node) +
                     random_below(&node->random, job_take->computations.last->kind == COMPUTE_SOURCE
                                                     ? DEPLOY_US_MAX
                                                     : COMPUTE_US_MAX));
        break;
    }
}

struct jobs_port lanes_port(struct sim_node *node)
{
    return (struct jobs_port){node, submit};
}

static void abandon_list(struct sim_node *node, struct job_list list)
{
    for (struct job *job; (job = job_list_take(&list)) != NULL;)
        replica_abandon(node->replica, job);
}

void lanes_abandon(struct sim_node *node)
{
    for (int i = 0; i < LANE_COUNT; i++) {
        abandon_list(node, node->lanes[i].running);
        abandon_list(node, node->lanes[i].waiting);
    }
    abandon_list(node, log_queue_leave(&node->log_queue));
    for (size_t i = 0; i < node->trip_count; i++)
        replica_abandon(node->replica, node->trips[i].job);
    lanes_begin(node);
}

static bool is_alive(const struct sim_node *node, const struct event *event)
{
    return node->is_up && node->life == event->life;
}

/* ---- the log ---- */

static void end_by_error(struct sim_node *node)
{
    totals_count(&node->sim->totals, TOTAL_ENDS_BY_ERROR);
    sim_node_kill(node, BOOT_AFTER_ERROR_US);
}

/* What runs is through: the replica hears of it. False: the process has ended. */
static bool report(struct sim_node *node, struct lane *lane)
{
    for (struct job *job; (job = lane->running.first) != NULL;) {
        if (job->error == PAWL_E_IO) {
            end_by_error(node);
            return false;
        }
        (void)job_list_take(&lane->running);
        const uint64_t at_us = back_us(node);
        lane->back_us = at_us > lane->back_us ? at_us : lane->back_us;
        trip_add(node, job, true, lane->back_us);
    }
    return true;
}

static void log_run(struct sim_node *node)
{
    struct lane *lane = &node->lanes[LANE_LOG];
    if (node->wants_cut_in_append)
        sim_disk_crash_after(node->disk, random_below(&node->random, 6));
    enum pawl_error error = log_queue_run(&node->log_queue, node->wal, &lane->running);
    if (node->wants_cut_in_append) {
        node->wants_cut_in_append = false;
        totals_count(&node->sim->totals, TOTAL_CUTS_IN_APPEND);
        sim_node_power_cut(node, random_between(&node->random, 100000, 3000000));
        return;
    }
    if (error == PAWL_E_IO) {
        end_by_error(node);
        return;
    }
    if (error != PAWL_OK && error != PAWL_E_DISK_FULL)
        sim_fail(node->sim, "log", "node %u: an append ended in %s", (unsigned)node->index + 1,
                 pawl_error_name(error));
    if (!report(node, lane))
        return;
    lane->is_running = false;
    log_start(node, error == PAWL_E_DISK_FULL ? RETRY_FULL_US : lane_latency_us(node, LANE_LOG));
}

/* ---- the store ---- */

static void store_goes_on(struct sim_node *node)
{
    struct lane *lane = &node->lanes[LANE_FLUSH];
    if (!report(node, lane)) /* a full disk: the loop asks again */
        return;
    lane->is_running = false;
    flush_start(node);
}

static void scrub_run(struct sim_node *node, struct job *job)
{
    const struct rows_port rows = rot_rows(node);
    (void)job_run_scrub(&rows, job);
    totals_count(&node->sim->totals, TOTAL_SCRUBS);
    store_goes_on(node);
}

static void bounds_run(struct sim_node *node, struct job *job)
{
    const struct disk_port disk = sim_disk_port(node->disk);
    job->bounds.error = bounds_file_write(&disk, job->bounds.cluster, job->bounds.all);
    node->stored_bounds = job->bounds.error == 0 ? *job->bounds.all : (struct raft_bounds){0};
    store_goes_on(node);
}

static void run_one_flush(struct sim_node *node, struct job *job, bool is_cut)
{
    const struct rows_port rows = rot_rows(node);
    if (is_cut)
        rows_map_fail_next(node->rows,
                           random_chance(&node->random, 500000) ? ROWS_MAP_LOST : ROWS_MAP_UNHEARD);
    else if (node->is_disk_full)
        rows_map_fail_next(node->rows, ROWS_MAP_DISK_FULL);
    job->flush.free_bytes = node->is_disk_full ? FREE_BYTES_FULL : FREE_BYTES;
    (void)job_run_flush(&rows, job);
}

static void flush_run(struct sim_node *node, struct job *job)
{
    const bool is_cut = node->wants_cut_in_flush;
    if (job->kind == JOB_STAGE)
        staging_run(node, job, is_cut);
    else
        run_one_flush(node, job, is_cut);
    const enum pawl_error error = job->error;
    if (is_cut) {
        node->wants_cut_in_flush = false;
        totals_count(&node->sim->totals, TOTAL_CUTS_IN_FLUSH);
        sim_node_power_cut(node, random_between(&node->random, 100000, 3000000));
        return;
    }
    if (error != PAWL_OK && error != PAWL_E_DISK_FULL && error != PAWL_E_IO)
        sim_fail(node->sim, "store", "node %u: a flush ended in %s", (unsigned)node->index + 1,
                 pawl_error_name(error));
    if (error == PAWL_OK)
        totals_count(&node->sim->totals, TOTAL_FLUSHES);
    store_goes_on(node);
}

void sim_node_lane_done(struct sim *sim, const struct event *event)
{
    struct sim_node *node = &sim->nodes[event->target];
    if (!is_alive(node, event))
        return;
    if (node->is_paused) {
        lane_wake(node, (enum sim_lane)event->detail, 10000);
        return;
    }
    struct job *job = node->lanes[LANE_FLUSH].running.first;
    if (event->detail == LANE_LOG)
        log_run(node);
    else if (job->kind == JOB_SCRUB)
        scrub_run(node, job);
    else if (job->kind == JOB_BOUNDS)
        bounds_run(node, job);
    else
        flush_run(node, job);
}

/* ---- the readers, and the way back ---- */

void sim_node_trip(struct sim *sim, const struct event *event)
{
    struct sim_node *node = &sim->nodes[event->target];
    if (!is_alive(node, event))
        return;
    size_t at = 0;
    while (node->trips[at].ticket != event->detail)
        at++;
    struct trip *trip = &node->trips[at];
    if (!trip->is_through) {
        const struct rows_port rows = rot_rows(node);
        job_run_read(&rows, node->engine, trip->job);
        totals_count(&sim->totals, trip->job->kind == JOB_LOAD ? TOTAL_LOADS : TOTAL_QUERIES);
        trip->is_through = true;
        trip_put(node, trip, back_us(node));
        return;
    }
    struct job *job = trip->job;
    node->trips[at] = node->trips[--node->trip_count];
    sim_node_job_done(node, job);
}
