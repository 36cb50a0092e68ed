#include "node/replica/maintenance/compacting.h"

#include "node/replica/base/partition.h"

static const uint64_t unused_bytes_min = (uint64_t)64 << 20; /* less is not worth the work */
static const struct bytes nothing;

static uint64_t bytes_needed(const struct partition *partition)
{
    return partition->compacting.size.used_bytes +
           rows_copy_spare_bytes(&partition->compacting.size);
}

static bool is_worth_it(const struct partition *partition)
{
    const struct rows_size *size = &partition->compacting.size;
    return size->file_bytes > 2 * size->used_bytes &&
           size->file_bytes - size->used_bytes >= unused_bytes_min &&
           partition->flush.free_bytes >= bytes_needed(partition);
}

void compacting_measured(struct partition *partition, const struct rows_size *size)
{
    struct compacting *compacting = &partition->compacting;
    compacting->size = *size;
    if (size->file_bytes > 0)
        space_trend_add(&compacting->trend, partition->replica->now_us, size->used_bytes);
    if (partition->replica->now_us >= compacting->again_us && !compacting->is_under_way)
        compacting->is_wanted |= is_worth_it(partition);
}

bool compacting_seconds_until_full(const struct partition *partition, double *seconds_out)
{
    const struct flush *flush = &partition->flush;
    const uint64_t reserve_bytes = partition->replica->options.free_bytes_low;
    *seconds_out = 0;
    return flush_lacks_space(flush, reserve_bytes) ||
           (flush->available_bytes != UINT64_MAX &&
            space_trend_seconds(&partition->compacting.trend, partition->replica->now_us,
                                flush->available_bytes - reserve_bytes, seconds_out));
}

bool compacting_begins(struct partition *partition)
{
    struct compacting *compacting = &partition->compacting;
    compacting->is_under_way = compacting->is_wanted;
    compacting->is_wanted = false;
    return compacting->is_under_way;
}

void compacting_ended(struct partition *partition)
{
    const struct replica *replica = partition->replica;
    partition->compacting.is_under_way = false;
    partition->compacting.trend.count = 0; /* the same rows now take fewer pages */
    partition->compacting.again_us =
        replica->now_us + (uint64_t)replica->options.scrub_interval_ms * 1000;
}

/* ---- a person asks for it ---- */

static enum pawl_error check(const struct partition *partition, const struct msg_request *request,
                             struct pawl_diag *diag)
{
    struct msg_compact wanted;
    const uint64_t free_bytes = partition->flush.free_bytes, needed = bytes_needed(partition);
    TRY(codec_decode(&schema_compact, request->body, &partition->replica->turn_arena, &wanted,
                     diag));
    if (wanted.node != partition->replica->options.node)
        return diag_fail(diag, PAWL_E_NOT_FOUND,
                         "a different node responded at that address; nothing was changed");
    if (partition->quarantine.is_in_force)
        return diag_fail(
            diag, PAWL_E_CONFLICT,
            "the node's store is corrupt; the store that replaces it will not need defragmenting");
    if (free_bytes < needed)
        return diag_fail(diag, PAWL_E_CONFLICT,
                         "the node's disk has %llu MiB free, and a second copy of the store needs "
                         "%llu MiB; nothing was changed",
                         (unsigned long long)(free_bytes >> 20),
                         (unsigned long long)(needed >> 20));
    return PAWL_OK;
}

static void answer(const struct partition *partition, struct origin origin)
{
    const struct replica_options *options = &partition->replica->options;
    struct buffer out = {0};
    pack_map(&out, 4);
    pack_pair_string(&out, "name", options->name);
    pack_pair_unsigned(&out, "node", options->node);
    pack_pair_unsigned(&out, "storeBytes", partition->compacting.size.file_bytes);
    pack_pair_unsigned(&out, "storeUsedBytes", partition->compacting.size.used_bytes);
    connection_respond(partition->replica, origin, PAWL_OK, nothing, buffer_bytes(&out), 0);
    buffer_done(&out);
}

void compacting_take(struct partition *partition, const struct msg_request *request,
                     struct origin origin)
{
    struct pawl_diag diag = {.text = ""};
    const enum pawl_error error = check(partition, request, &diag);
    if (error != PAWL_OK) {
        connection_respond(partition->replica, origin, error, bytes_string(diag.text), nothing, 0);
        return;
    }
    partition->compacting.is_wanted |= !partition->compacting.is_under_way;
    answer(partition, origin);
}
