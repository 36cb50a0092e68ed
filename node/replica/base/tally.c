#include "node/replica/base/tally.h"

#include <stdlib.h>

#include "node/replica/base/partition.h"
#include "node/store/place_hash.h"
#include "proto/base/array.h"

void tally_init(struct partition *partition, uint64_t map_seed)
{
    partition->tally.types.seed = map_seed;
}

void tally_done(struct partition *partition)
{
    free(partition->tally.types.at);
}

/* ---- steps, by type ---- */

/* These tell of a step, and name its type. */
static const bool is_of_step[EV_COUNT] = {
    [EV_STEP_SCHEDULED] = true, [EV_STEP_HANDED_OUT] = true, [EV_STEP_COMPLETED] = true,
    [EV_STEP_FAILED] = true,    [EV_STEP_ABANDONED] = true,  [EV_LEASE_LOST] = true,
    [EV_STEP_RETURNED] = true,  [EV_STEP_HANDED_OVER] = true};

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

static size_t type_add(struct tally *tally, uint64_t hash, struct bytes namespace_name,
                       struct bytes step_type)
{
    if (tally->types.count > TALLY_TYPES_MAX ||
        !ARRAY_RESERVE(&tally->types.at, &tally->types.capacity, tally->types.count + 1))
        return 0;
    struct step_type *type = &tally->types.at[tally->types.count];
    *type = (struct step_type){.hash = hash};
    if (step_type.size > 0)
        type->name_bytes = step_type_name(namespace_name, step_type, type->name).size;
    return tally->types.count++;
}

/* Who has the same hash is the same: its seed is secret. namespace_hash: with that seed. NULL:
 * there was never memory for one. */
static struct step_type *type_of(struct tally *tally, uint64_t namespace_hash,
                                 struct bytes namespace_name, struct bytes step_type)
{
    const uint64_t hash = hash_mix(namespace_hash, step_type);
    size_t slot = hash % TALLY_SLOTS;
    for (; tally->types.slots[slot] != 0; slot = (slot + 1) % TALLY_SLOTS) {
        struct step_type *type = &tally->types.at[tally->types.slots[slot]];
        if (type->hash == hash)
            return type;
    }
    if (tally->types.count == 0)
        (void)type_add(tally, 0, namespace_name, (struct bytes){NULL, 0});
    if (tally->types.count == 0)
        return NULL;
    const size_t place = type_add(tally, hash, namespace_name, step_type);
    tally->types.slots[slot] = (uint8_t)place;
    return &tally->types.at[place];
}

/* A workflow that begins with the past of another one. */
static bool is_fork(const struct journal_event *event)
{
    return event->kind == EV_CONTROLLED && bytes_equal(event->type, BYTES_LITERAL("fork"));
}

static void count_record(struct partition *partition, const struct decision_record *record)
{
    const struct journal_event *events = record->events.elements;
    const uint64_t namespace_hash = hash_mix(partition->tally.types.seed, record->namespace_name);
    struct bytes name = {NULL, 0};
    struct step_type *type = NULL;
    for (size_t i = 0; i < record->events.count; i++) {
        const struct journal_event *event = &events[i];
        /* scheduled, and handed out at once */
        const bool is_out = event->kind == EV_STEP_SCHEDULED && event->fence.index != 0;
        partition->tally.events[is_fork(event) ? EV_WORKFLOW_STARTED : event->kind]++;
        if (!event->is_same) {
            name = event->type;
            type = NULL;
        }
        if (!is_of_step[event->kind])
            continue;
        if (type == NULL)
            type = type_of(&partition->tally, namespace_hash, record->namespace_name, name);
        if (type == NULL)
            continue;
        type->events[event->kind]++;
        type->events[EV_STEP_HANDED_OUT] += is_out;
    }
}

void tally_decided(struct partition *partition, const struct decision *decision)
{
    for (const struct decision_record *record = decision->records; record != NULL;
         record = record->next)
        count_record(partition, record);
    partition->tally.breakers_opened += decision->opened_count;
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
