#include "node/replica/maintenance/flush.h"

#include <assert.h>

#include "node/replica/base/entry_cache.h"
#include "node/replica/base/mutant.h"
#include "node/replica/base/partition.h"
#include "node/replica/consensus/consensus.h"
#include "node/replica/consensus/window.h"
#include "node/replica/membership/members.h"
#include "node/replica/membership/timekeeper.h"

enum { RETRY_US = 100 * 1000, SOON_US = 10 * 1000, WATCH_US = 500 * 1000 };
enum { SLOT_US = 10 * 1000, SLOTS_MIN = 3 };
enum { REST_FACTOR = 3 }; /* flushes in slots take at most a third of the time */
/* Scattered rows rewrite the same pages in each flush, so larger flushes cost much less per row. */
enum { SCATTERED_REST_FACTOR = 8, SCATTERED_INTERVAL_FACTOR = 3 };
enum { PAGE_BYTES = 4096 };
enum { FLUSH_BYTES_MAX = 16 << 20 }; /* of payloads in one flush, and one more */
enum { CUT_BYTES_MAX = 128 << 20 };  /* of held log that one job removes */

static void cut_log(struct partition *partition);

void flush_init(struct partition *partition, uint64_t flushed_index, uint64_t cut_index)
{
    partition->flush = (struct flush){.planned_index = flushed_index,
                                      .cut_index = cut_index,
                                      .lag_index = cut_index,
                                      .measured_index = cut_index,
                                      .free_bytes = UINT64_MAX,
                                      .available_bytes = UINT64_MAX};
}

void flush_note_free_bytes(struct replica *replica, uint64_t free_bytes)
{
    replica->partition.flush.free_bytes = free_bytes;
}

void flush_done(struct partition *partition)
{
    net_change_done(&partition->flush.change);
}

void flush_want(struct partition *partition, uint64_t index)
{
    struct flush *flush = &partition->flush;
    const uint64_t soon_us = partition->replica->now_us + SOON_US;
    if (index > flush->wanted_index)
        flush->wanted_index = index;
    if (flush->due_us == 0 || flush->due_us > soon_us)
        flush->due_us = soon_us;
}

static uint64_t seal_index(const struct partition *partition)
{
    const uint64_t stable = raft_stable_index(partition->raft);
    if (NODE_MUTANT(FLUSH_UNSYNCED))
        return partition->window.applied_index;
    return partition->window.applied_index < stable ? partition->window.applied_index : stable;
}

/* The store's unused pages do not count here, because the log cannot use them. */
static bool is_short_of_space(const struct partition *partition)
{
    return partition->flush.is_store_full ||
           partition->flush.free_bytes < partition->replica->options.free_bytes_low;
}

/* Only a flush measures the space, and a rejected upload causes none. */
static bool is_watching_space(const struct partition *partition)
{
    return is_short_of_space(partition) ||
           partition->flush.available_bytes < partition->replica->options.free_bytes_for_uploads;
}

/* As far as one flush goes: all of the window, or up to a common entry, or its beginning when it is
 * large. */
static uint64_t flush_end(const struct partition *partition, uint64_t index)
{
    const uint64_t common = partition->window.common_index;
    if (common > partition->window.flushed_index && common < index)
        index = common;
    if (partition->window.bytes <= FLUSH_BYTES_MAX)
        return index;
    uint64_t end = partition->window.flushed_index;
    for (size_t bytes = 0; end < index && bytes < FLUSH_BYTES_MAX; end++)
        bytes += entry_cache_get(&partition->cache, end + 1)->payload.size;
    return end;
}

/* NULL: no memory. */
static struct job *flush_job(struct partition *partition, uint64_t index)
{
    const size_t count = (size_t)(index - partition->window.flushed_index);
    struct job *job = job_new(JOB_FLUSH, partition->number);
    if (job == NULL)
        return NULL;
    job->flush.payloads = arena_array(&job->arena, count, sizeof *job->flush.payloads);
    if (job->flush.payloads == NULL) {
        job_free(job);
        return NULL;
    }
    for (size_t i = 0; i < count; i++)
        job->flush.payloads[i] =
            entry_cache_get(&partition->cache, partition->window.flushed_index + 1 + i)->payload;
    job->flush.payload_count = count;
    job->flush.is_common = count > 0 && index == partition->window.common_index;
    job->flush.sums = arena_array(&job->arena, TABLE_COUNT, sizeof *job->flush.sums);
    job->flush.change = &partition->flush.change;
    job->flush.hash_seed = partition->replica->seed[1];
    job->flush.free_bytes = UINT64_MAX;
    if (NODE_MUTANT(MARK_BEFORE_ROWS))
        index = partition->window.applied_index;
    job->flush.mark = (struct rows_mark){.index = index,
                                         .term = raft_term_at(partition->raft, index),
                                         .clock_us = partition->timekeeper.clock.stamp_us};
    return job;
}

static void begin_flush(struct partition *partition, uint64_t index)
{
    index = flush_end(partition, index);
    struct job *job = flush_job(partition, index);
    if (job == NULL) { /* later there may be memory */
        partition->flush.due_us = partition->replica->now_us + RETRY_US;
        return;
    }
    partition->flush.is_under_way = true;
    partition->flush.index = index;
    partition->flush.begun_us = partition->replica->now_us;
    partition->flush.due_us = 0;
    partition_submit(partition, job);
}

/* Returns the time until this node's next slot. The members take turns by the cluster clock, so
 * that a quorum's log syncs do not wait behind flushes. A node skips slots after a slow flush. */
static uint64_t slot_wait_us(const struct partition *partition)
{
    const struct members *members = &partition->members;
    uint64_t others = 0, rank = 0;
    for (size_t i = 0; i < members->count; i++) {
        others += members->at[i].who.node != partition->replica->options.node;
        rank += members->at[i].who.node < partition->replica->options.node;
    }
    const uint64_t period_us = (others + 1 > SLOTS_MIN ? others + 1 : SLOTS_MIN) * SLOT_US;
    const uint64_t now_us = partition->replica->now_us, rested_us = partition->flush.rested_us;
    const uint64_t rest_us = rested_us > now_us ? rested_us - now_us : 0;
    return rest_us + period_us -
           (timekeeper_now_us(partition) + rest_us + period_us - rank * SLOT_US) % period_us;
}

/* What is flushed together is written once: a row that changes with every step, and what is born
 * and dead meanwhile not at all. So a flush waits for more, but not for long. A large flush would
 * occupy the disk for the time of many commits, so a busy node flushes in each of its slots. */
static void plan(struct partition *partition)
{
    const struct replica_options *options = &partition->replica->options;
    struct flush *flush = &partition->flush;
    /* The window includes the entries of a running flush, which plans the next when it ends. */
    const size_t bytes = flush->is_under_way ? 0 : partition->window.bytes;
    const bool is_enough = bytes >= options->flush_bytes || bytes >= options->flush_slot_bytes;
    uint64_t wait_us = (uint64_t)options->flush_interval_ms * 1000;
    size_t bytes_max = options->flush_bytes;
    if (flush->is_scattered) {
        wait_us *= SCATTERED_INTERVAL_FACTOR;
        bytes_max = options->window_bytes_busy / 2;
    }
    if (is_enough) {
        const uint64_t slot_us = bytes >= bytes_max ? 1 : slot_wait_us(partition);
        wait_us = slot_us < wait_us ? slot_us : wait_us;
    }
    uint64_t due_us = partition->replica->now_us + wait_us;
    if (due_us < flush->retry_us)
        due_us = flush->retry_us;
    if (flush->due_us == 0 || (is_enough && flush->due_us > due_us))
        flush->due_us = due_us;
}

void flush_due(struct partition *partition)
{
    const struct window *window = &partition->window;
    const uint64_t now_us = partition->replica->now_us;
    struct flush *flush = &partition->flush;
    if (window->applied_index > flush->planned_index)
        plan(partition);
    flush->planned_index = window->applied_index;
    if (flush_deadline_us(partition) > now_us)
        return;
    const uint64_t index = seal_index(partition);
    if (index > window->flushed_index)
        begin_flush(partition, index);
    else if (window->applied_index > index)
        flush->due_us = now_us + SOON_US; /* its own log is behind */
    else if (is_watching_space(partition))
        begin_flush(partition, index);
    else
        flush->due_us = 0;

    if (flush->due_us == 0 && !flush->is_under_way && flush->held_bytes > CUT_BYTES_MAX)
        cut_log(partition); /* an idle node continues what cut_bound has postponed */
}

/* What every member's store has is kept for a while all the same: as long as it is the whole log, a
 * node that has lost everything is filled from it. It must not cost much, nor space that is short.
 */
static bool is_history_dear(const struct partition *partition, uint64_t index)
{
    return is_short_of_space(partition) ||
           raft_entry_bytes(partition->raft, partition->flush.cut_index + 1, index) >=
               partition->replica->options.cut_bytes;
}

static void count_lag(struct partition *partition, uint64_t index)
{
    struct flush *flush = &partition->flush;
    if (index <= flush->measured_index)
        return;
    flush->lag_bytes += raft_entry_bytes(partition->raft, flush->measured_index + 1, index);
    flush->measured_index = index;
}

static void shorten_lag(struct partition *partition)
{
    struct flush *flush = &partition->flush;
    flush->lag_index++;
    const uint64_t bytes = raft_entry_bytes(partition->raft, flush->lag_index, flush->lag_index);
    flush->lag_bytes -= bytes;
    flush->held_bytes += bytes;
}

/* Nobody keeps the log for ever: a member may lag so much, and less while space is short. */
static void bound_lag(struct partition *partition)
{
    const struct replica_options *options = &partition->replica->options;
    const uint64_t bytes_max =
        is_short_of_space(partition) ? options->cut_bytes : options->lag_bytes_max;
    count_lag(partition, partition->window.flushed_index);
    while (partition->flush.lag_bytes > bytes_max)
        shorten_lag(partition);
}

static void cut_up_to(struct partition *partition, uint64_t index)
{
    count_lag(partition, index);
    while (partition->flush.lag_index < index)
        shorten_lag(partition);
    partition->flush.held_bytes -=
        raft_entry_bytes(partition->raft, partition->flush.cut_index + 1, index);
    partition->flush.cut_index = index;
    consensus_cut(partition, index);
}

/* What every member's store has, of those that are waited for. */
static uint64_t stored_index(const struct partition *partition)
{
    const uint64_t index = members_stored_index(partition);
    return is_short_of_space(partition) && index < partition->flush.lag_index
               ? partition->flush.lag_index
               : index;
}

/* Returns how far to compact now, at most up to `index`. Removing all segments of a long hold in
 * one job would stall the thread that also appends, on every node at the same time. */
static uint64_t cut_bound(struct partition *partition, uint64_t index)
{
    struct flush *flush = &partition->flush;
    if (flush->held_bytes <= CUT_BYTES_MAX)
        return index;

    uint64_t end = flush->cut_index;
    if (partition->jobs_submitted[JOB_LOG_CUT] == partition->jobs_finished[JOB_LOG_CUT])
        for (uint64_t bytes = 0; end < index && bytes < CUT_BYTES_MAX; end++)
            bytes += raft_entry_bytes(partition->raft, end + 1, end + 1);

    if (end < index && flush->due_us == 0)
        flush->due_us = partition->replica->now_us + RETRY_US;
    return end;
}

static void cut_log(struct partition *partition)
{
    const struct replica_options *options = &partition->replica->options;
    bound_lag(partition);
    const uint64_t stored = stored_index(partition);
    uint64_t index = partition->window.flushed_index;
    if (index > stored)
        index = stored;
    if (NODE_MUTANT(CUT_BEFORE_FLUSH))
        index = partition->window.applied_index;
    if (index <= partition->flush.cut_index)
        return;
    if (!is_history_dear(partition, index)) {
        if (index < partition->flush.cut_index + options->cut_step + options->cut_keep)
            return;
        index -= options->cut_keep;
    }
    index = cut_bound(partition, index);
    if (index > partition->flush.cut_index)
        cut_up_to(partition, index);
}

void flush_log_damaged(struct partition *partition, uint64_t index)
{
    if (index > partition->window.flushed_index) /* those behind it are in the cache */
        index = partition->window.flushed_index;
    if (index > partition->flush.cut_index)
        cut_up_to(partition, index);
}

static void note_space(struct partition *partition, const struct job *job)
{
    struct flush *flush = &partition->flush;
    if (job->flush.free_bytes != UINT64_MAX)
        flush->free_bytes = job->flush.free_bytes;
    flush->available_bytes = space_available_bytes(flush->free_bytes, &job->flush.size,
                                                   partition->replica->options.free_bytes_low);
    flush->is_store_full = job->error == PAWL_E_DISK_FULL;
}

static void note_rows(struct flush *flush, const struct rows_sum *sums)
{
    for (size_t i = 0; sums != NULL && i < TABLE_COUNT; i++)
        flush->row_counts[i] = sums[i].count;
    if (sums != NULL)
        flush->latest_sum = sums[TABLE_LATEST].sum[0];
}

/* A large flush is scattered if a page for each scattered row is more than all its entries. */
static void note_cost(struct partition *partition, const struct job *job)
{
    struct flush *flush = &partition->flush;
    const uint64_t took_us = partition->replica->now_us - flush->begun_us;
    flush->is_scattered = job->flush.bytes >= partition->replica->options.flush_slot_bytes &&
                          job->flush.scattered_count > job->flush.bytes / PAGE_BYTES;
    flush->rested_us =
        flush->begun_us + took_us * (flush->is_scattered ? SCATTERED_REST_FACTOR : REST_FACTOR);
}

static void plan_next(struct partition *partition)
{
    const struct window *window = &partition->window;
    const uint64_t now_us = partition->replica->now_us;
    struct flush *flush = &partition->flush;
    if (window->applied_index > window->flushed_index) {
        const bool is_rest = window->flushed_index == window->common_index; /* it was cut short */
        plan(partition);
        if ((is_rest || flush->wanted_index > window->flushed_index) && flush->retry_us <= now_us)
            flush->due_us = now_us + 1;
    } else if (is_watching_space(partition) && flush->due_us == 0) {
        flush->due_us = now_us + WATCH_US;
    }
}

void flush_finished(struct partition *partition, struct job *job)
{
    /* jobs.h, 3; a damaged store is in quarantine by now */
    assert(job->error == PAWL_OK || job->error == PAWL_E_DISK_FULL ||
           partition->quarantine.is_in_force);
    note_space(partition, job);
    note_cost(partition, job);
    partition->flush.is_under_way = false;
    if (job->error == PAWL_OK) {
        partition->flush.count++;
        note_rows(&partition->flush, job->flush.sums);
        window_flushed(partition, partition->flush.index, job->flush.bytes);
        window_apply(partition, raft_commit_index(partition->raft)); /* what a full one held up */
    } else {
        partition->flush.retry_us = partition->replica->now_us + RETRY_US;
    }
    job_free(job);
    plan_next(partition);
    cut_log(partition);
}

uint64_t flush_deadline_us(const struct partition *partition)
{
    const struct flush *flush = &partition->flush;
    const bool is_idle =
        flush->is_under_way || flush->due_us == 0 || partition->quarantine.is_in_force;
    return is_idle ? UINT64_MAX : flush->due_us;
}
