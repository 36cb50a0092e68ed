/* Opening and closing the log. */
#include <stdlib.h>

#include "node/log/internal.h"
#include "node/log/mutant.h"
#include "proto/base/random.h"

static enum pawl_error options_check(const struct wal_options *options, struct pawl_diag *diag)
{
    if (options->segment_bytes < WAL_SEGMENT_BYTES_MIN ||
        options->segment_bytes > WAL_SEGMENT_BYTES_MAX ||
        options->segment_bytes % WAL_SECTOR_BYTES != 0)
        return diag_fail(diag, PAWL_E_INVALID,
                         "segment_bytes must be a multiple of %d from %llu to %llu",
                         WAL_SECTOR_BYTES, (unsigned long long)WAL_SEGMENT_BYTES_MIN,
                         (unsigned long long)WAL_SEGMENT_BYTES_MAX);
    return PAWL_OK;
}

static enum pawl_error owner_check(const struct wal *wal, struct pawl_diag *diag)
{
    for (size_t i = 0; i < wal->segments.count; i++) {
        const struct wal_segment_header *header = &wal->segments.segment[i].header;
        if (!id128_equal(header->cluster, wal->options.cluster) ||
            header->node != wal->options.node)
            return diag_fail(diag, PAWL_E_WRONG_CLUSTER,
                             "segment %llu of the log belongs to node %llu of another cluster or "
                             "to another node",
                             (unsigned long long)header->sequence,
                             (unsigned long long)header->node);
    }
    return PAWL_OK;
}

/* The first segment of a log that was lost names its incarnation from the beginning: a start that
 * is cut short behind it must not leave a log that looks new. */
static enum pawl_error log_begin(struct wal *wal, struct wal_recovery *recovery,
                                 struct pawl_diag *diag)
{
    if (wal->options.has_begun || wal->segments.headless_count > 0) {
        wal->incarnation = WAL_MUTANT(LOSS_FORGOTTEN) ? 0 : 1;
        recovery->health = WAL_DAMAGED;
        (void)diag_fail(&recovery->diag, PAWL_OK, "no log was found");
    }
    return wal_roll(wal, 0, diag);
}

static enum pawl_error headless_describe(const struct wal *wal, struct pawl_diag *diag)
{
    char name[WAL_NAME_BYTES];
    wal_segment_name(wal->segments.headless[0], name);
    return diag_fail(diag, PAWL_E_CORRUPT, "%s of the log is empty or has no readable header",
                     name);
}

static enum pawl_error headless_set_aside(struct wal *wal, struct wal_recovery *recovery,
                                          struct pawl_diag *diag)
{
    recovery->headless_count = wal->segments.headless_count;
    (void)headless_describe(wal, &recovery->diag);

    for (size_t i = 0; i < wal->segments.headless_count; i++)
        TRY(wal_summary_remove(&wal->options.disk, wal->segments.headless[i], diag));
    return wal_segments_set_aside(&wal->segments, diag);
}

static enum pawl_error open_or_begin(struct wal *wal, struct wal_recovery *recovery,
                                     struct pawl_diag *diag)
{
    TRY(wal_segments_load(&wal->segments, diag));
    TRY(owner_check(wal, diag));

    const bool has_headless = wal->segments.headless_count > 0;
    if (has_headless && wal->options.rejects_damage)
        return headless_describe(wal, diag);

    TRY(wal->segments.count > 0 ? wal_recover(wal, recovery, diag)
                                : log_begin(wal, recovery, diag));
    return has_headless ? headless_set_aside(wal, recovery, diag) : PAWL_OK;
}

static enum pawl_error partitions_list(const struct wal *wal, struct arena *arena,
                                       struct wal_recovery *recovery)
{
    recovery->incarnation = wal->incarnation;
    recovery->partition_count = wal->slots.count;
    recovery->partitions = arena_array(arena, wal->slots.count, sizeof *recovery->partitions);
    if (recovery->partitions == NULL)
        return PAWL_E_NO_MEMORY;
    for (size_t i = 0; i < wal->slots.count; i++) {
        const struct wal_slot *slot = &wal->slots.slot[i];
        recovery->partitions[i] = (struct wal_partition){
            .partition = slot->partition,
            .term = slot->now.term,
            .vote = slot->now.vote,
            .base_index = slot->index.base_index,
            .base_term = slot->index.base_term,
            .last_index = wal_index_last(&slot->index),
            .incarnation = slot->now.incarnation,
            .is_vote_withheld = slot->now.is_vote_withheld,
            .is_rolled_back = slot->now.is_rolled_back,
        };
    }
    return PAWL_OK;
}

static enum pawl_error wal_init(struct wal *wal, const struct wal_options *options,
                                struct arena *arena, struct wal_recovery *recovery_out,
                                struct pawl_diag *diag)
{
    *wal =
        (struct wal){.options = *options,
                     .segments = {.disk = options->disk, .segment_bytes = options->segment_bytes},
                     .next_sequence = 1};
    struct wal_recovery recovery = {.health = WAL_HEALTHY};
    TRY(open_or_begin(wal, &recovery, diag));
    TRY(partitions_list(wal, arena, &recovery));
    *recovery_out = recovery;
    return PAWL_OK;
}

static void wal_done(struct wal *wal)
{
    wal_segments_done(&wal->segments);
    wal_slots_done(&wal->slots);
    wal_summary_done(&wal->summary);
    buffer_done(&wal->group);
    wal_blocks_done(&wal->blocks);
    buffer_done(&wal->scratch);
}

enum pawl_error wal_open(const struct wal_options *options, struct arena *arena,
                         struct wal_recovery *recovery_out, struct wal **wal_out,
                         struct pawl_diag *diag)
{
    TRY(options_check(options, diag));
    struct wal *wal = malloc(sizeof *wal);
    if (wal == NULL)
        return PAWL_E_NO_MEMORY;
    const enum pawl_error outcome = wal_init(wal, options, arena, recovery_out, diag);
    if (outcome == PAWL_OK)
        *wal_out = wal;
    else
        wal_close(wal);
    return outcome;
}

bool wal_has_read_all(const struct wal *wal)
{
    return wal->options.reads_all;
}

enum pawl_error wal_read_all(struct wal *wal, struct arena *arena,
                             struct wal_recovery *recovery_out, struct pawl_diag *diag)
{
    struct wal_options options = wal->options;
    options.reads_all = true;
    options.salt = random_mix(options.salt);
    wal_done(wal);
    return wal_init(wal, &options, arena, recovery_out, diag);
}

void wal_close(struct wal *wal)
{
    wal_done(wal);
    free(wal);
}
