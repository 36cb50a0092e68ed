#include "node/replica/base/tally.h"

#include <stdlib.h>

#include "node/replica/base/partition.h"
#include "node/store/place_hash.h"
#include "proto/base/array.h"

void tally_init(struct partition *partition, uint64_t map_seed)
{
    partition->tally.seed = map_seed;
}

void tally_done(struct partition *partition)
{
    free(partition->tally.types.at);
    free(partition->tally.definitions.at);
    entry_times_done(&partition->tally.entry_times);
}

/* ---- steps by type, and workflows by definition ---- */

/* These tell of a step, and name its type. */
static const bool is_of_step[EV_COUNT] = {
    [EV_STEP_SCHEDULED] = true, [EV_STEP_HANDED_OUT] = true, [EV_STEP_COMPLETED] = true,
    [EV_STEP_FAILED] = true,    [EV_STEP_ABANDONED] = true,  [EV_LEASE_LOST] = true,
    [EV_STEP_RETURNED] = true,  [EV_STEP_HANDED_OVER] = true};

static const bool is_of_workflow[EV_COUNT] = {[EV_WORKFLOW_STARTED] = true,
                                              [EV_WORKFLOW_COMPLETED] = true,
                                              [EV_WORKFLOW_FAULTED] = true,
                                              [EV_WORKFLOW_CANCELLED] = true,
                                              [EV_WORKFLOW_TERMINATED] = true};

static uint64_t hash_long(uint64_t hash, struct bytes text)
{
    const uint8_t *end = text.data + text.size;
    for (const uint8_t *at = text.data; at + 8 < end; at += 8)
        hash = place_hash_mix(hash, le64_get(at));
    return place_hash_mix(hash, le64_get(end - 8));
}

/* As place_hash, but without a call for what is short: this is done for every step. */
static inline uint64_t hash_mix(uint64_t hash, struct bytes text)
{
    uint64_t word = 0;
    hash += text.size * 0x9E3779B97F4A7C15u;
    if (text.size > 8)
        return hash_long(hash, text);
    if (text.size >= 4)
        word = (uint64_t)le32_get(text.data) << 32 | le32_get(text.data + text.size - 4);
    else if (text.size > 0)
        word = (uint64_t)text.data[0] << 16 | (uint64_t)text.data[text.size / 2] << 8 |
               text.data[text.size - 1];
    return place_hash_mix(hash, word);
}

static size_t row_add(struct tally_table *table, uint64_t hash, struct bytes namespace_name,
                      struct bytes name)
{
    if (table->count > TALLY_TYPES_MAX ||
        !ARRAY_RESERVE(&table->at, &table->capacity, table->count + 1))
        return 0;
    struct tally_row *row = &table->at[table->count];
    *row = (struct tally_row){.hash = hash};
    if (name.size > 0)
        row->name_bytes = step_type_name(namespace_name, name, row->name).size;
    return table->count++;
}

/* Returns NULL if there was never memory for a row. */
static struct tally_row *row_claim(struct tally_table *table, size_t slot, uint64_t hash,
                                   struct bytes namespace_name, struct bytes name)
{
    if (table->count == 0)
        (void)row_add(table, 0, namespace_name, (struct bytes){NULL, 0});
    if (table->count == 0)
        return NULL;
    const size_t place = row_add(table, hash, namespace_name, name);
    table->slots[slot] = (uint8_t)place;
    return &table->at[place];
}

/* Who has the same hash is the same: its seed is secret. namespace_hash: with that seed. */
static inline struct tally_row *row_of(struct tally_table *table, uint64_t namespace_hash,
                                       struct bytes namespace_name, struct bytes name)
{
    const uint64_t hash = hash_mix(namespace_hash, name);
    size_t slot = hash % TALLY_SLOTS;
    for (; table->slots[slot] != 0; slot = (slot + 1) % TALLY_SLOTS) {
        struct tally_row *row = &table->at[table->slots[slot]];
        if (row->hash == hash)
            return row;
    }
    return row_claim(table, slot, hash, namespace_name, name);
}

#define SECOND UINT64_C(1000000)

/* clang-format off */
const uint64_t tally_bounds_us[DURATION_BOUNDS] = {
    1000, 2500, 5000, 10000, 25000, 50000, 100000, 250000, 500000, SECOND, 2500000, 5 * SECOND,
    10 * SECOND, 30 * SECOND, 60 * SECOND, 300 * SECOND, 900 * SECOND, 3600 * SECOND,
    21600 * SECOND, 86400 * SECOND, 604800 * SECOND};
/* clang-format on */

static inline void duration_add(struct durations *durations, uint64_t from_us, uint64_t to_us)
{
    const uint64_t us = to_us > from_us ? to_us - from_us : 0;
    size_t bucket = 0;
    while (bucket < DURATION_BOUNDS && us > tally_bounds_us[bucket])
        bucket++;
    durations->counts[bucket]++;
    durations->sum_us += (double)(int64_t)us;
}

/* A workflow that begins with the past of another one. */
static bool is_fork(const struct journal_event *event)
{
    return event->kind == EV_CONTROLLED && bytes_equal(event->type, BYTES_LITERAL("fork"));
}

static void count_workflow(struct tally *tally, const struct decision_record *record,
                           uint64_t namespace_hash, uint8_t kind)
{
    static const uint8_t histograms[EV_COUNT] = {[EV_WORKFLOW_COMPLETED] = TIME_COMPLETED,
                                                 [EV_WORKFLOW_FAULTED] = TIME_FAULTED,
                                                 [EV_WORKFLOW_CANCELLED] = TIME_CANCELLED,
                                                 [EV_WORKFLOW_TERMINATED] = TIME_TERMINATED};
    struct tally_row *row =
        row_of(&tally->definitions, namespace_hash, record->namespace_name, record->definition);
    if (row == NULL)
        return;
    row->events[kind]++;
    if (kind != EV_WORKFLOW_STARTED)
        duration_add(&row->times[histograms[kind]], record->started_us, record->time_us);
}

/* The fence of a report has the index of the entry that assigned the step. */
static inline void count_work(struct partition *partition, struct tally_row *type, uint64_t index,
                              uint64_t now_us)
{
    /* Only a child workflow can finish before that entry is committed. */
    const uint64_t assigned_us = index > partition->window.applied_index
                                     ? now_us
                                     : entry_times_find(&partition->tally.entry_times, index);
    if (assigned_us != 0)
        duration_add(&type->times[TIME_WORKED], assigned_us, now_us);
}

static inline void count_step(struct partition *partition, const struct decision_record *record,
                              const struct journal_event *event, struct tally_row *type)
{
    type->events[event->kind]++;
    if (event->kind == EV_STEP_SCHEDULED) {
        const bool is_out = event->fence.index != 0; /* scheduled, and handed out at once */
        type->events[EV_STEP_HANDED_OUT] += is_out;
        type->times[TIME_QUEUED].counts[0] += is_out;
    } else if (event->kind == EV_STEP_COMPLETED || event->kind == EV_STEP_FAILED) {
        if (event->fence.index != 0) /* otherwise it was finished by its key */
            count_work(partition, type, event->fence.index, record->time_us);
    } else if (event->kind == EV_STEP_HANDED_OUT) {
        duration_add(&type->times[TIME_QUEUED],
                     record->queued_us != 0 ? record->queued_us : record->time_us, record->time_us);
    }
}

static void count_record(struct partition *partition, const struct decision_record *record)
{
    struct tally *tally = &partition->tally;
    const struct journal_event *events = record->events.elements;
    const uint64_t namespace_hash = hash_mix(tally->seed, record->namespace_name);
    struct bytes name = {NULL, 0};
    struct tally_row *type = NULL;
    for (size_t i = 0; i < record->events.count; i++) {
        const struct journal_event *event = &events[i];
        const uint8_t kind = is_fork(event) ? EV_WORKFLOW_STARTED : event->kind;
        tally->events[kind]++;
        if (!event->is_same) {
            name = event->type;
            type = NULL;
        }
        if (is_of_step[kind]) {
            if (type == NULL)
                type = row_of(&tally->types, namespace_hash, record->namespace_name, name);
            if (type != NULL)
                count_step(partition, record, event, type);
        } else if (is_of_workflow[kind]) {
            count_workflow(tally, record, namespace_hash, kind);
            if (kind != EV_WORKFLOW_STARTED && event->detail.size > 0) /* see wf_run_close */
                tally->runs_with_unknown_outcomes++;
        }
    }
}

__attribute__((cold)) static void count_omission(struct tally *tally,
                                                 const struct decision_omission *omission)
{
    struct tally_row *row =
        row_of(&tally->definitions, hash_mix(tally->seed, omission->namespace_name),
               omission->namespace_name, omission->definition);
    *(omission->is_overlap ? &tally->starts_skipped : &tally->starts_missed) += omission->count;
    if (row != NULL)
        row->events[omission->is_overlap ? TALLY_SKIPPED : TALLY_MISSED] += omission->count;
}

void tally_decided(struct partition *partition, const struct decision *decision)
{
    if (decision->records == NULL) /* a deletion writes no history */
        partition->tally.runs_expired_with_work += decision->owing_count;
    for (const struct decision_record *record = decision->records; record != NULL;
         record = record->next)
        count_record(partition, record);
    partition->tally.breakers_opened += decision->opened_count;
    if (decision->omission != NULL)
        count_omission(&partition->tally, decision->omission);
}

/* ---- the rest ---- */

static void add(struct histogram *histogram, uint64_t us)
{
    const size_t bits = us > 1 ? 64 - (size_t)__builtin_clzll(us - 1) : 0;
    const size_t bucket = bits > HISTOGRAM_LEAST_BITS ? bits - HISTOGRAM_LEAST_BITS : 0;
    histogram->counts[bucket < HISTOGRAM_BUCKETS ? bucket : HISTOGRAM_BUCKETS]++;
    histogram->sum_us += us;
}

void tally_answered(struct partition *partition, uint64_t decided_us)
{
    add(&partition->tally.answers, partition->replica->now_us - decided_us);
}

void tally_refused(struct partition *partition, enum pawl_error error)
{
    if (error != PAWL_OK && (size_t)error < TALLY_ERRORS)
        partition->tally.refusals[error]++;
}

uint64_t tally_strangers(const struct tally *tally)
{
    return tally->refusals[PAWL_E_UNAUTHENTICATED] + tally->refusals[PAWL_E_FORBIDDEN];
}

void tally_job(struct partition *partition, const struct job *job)
{
    const uint64_t us = partition->replica->now_us - job->submitted_us;
    if (job->kind == JOB_LOG_APPEND)
        add(&partition->tally.appends, us);
    else if (job->kind == JOB_FLUSH && job->error == PAWL_OK)
        add(&partition->tally.flushes, us);
}

void tally_turn(struct partition *partition)
{
    const struct clock_port *clock = &partition->replica->options.clock;
    const uint64_t us = clock->monotonic_us(clock->self) - partition->replica->now_us;
    if (us > partition->tally.turn_longest_us)
        partition->tally.turn_longest_us = us;
}

void tally_led(struct partition *partition)
{
    partition->tally.leader_changes++;
}
