#include "node/replica/membership/fitness.h"

#include "node/replica/base/partition.h"

enum { STILL_US = 2 * 1000 * 1000, UNSEEN_US = 1000 * 1000 };

/* What it was not seen doing does not count against it: this node may have stood still itself. */
static void watch(struct disk_watch *disk, bool has_work, uint64_t done_count, bool was_unseen,
                  uint64_t now_us)
{
    if (!has_work || done_count != disk->done_count || was_unseen)
        disk->since_us = now_us;
    disk->done_count = done_count;
    disk->is_still = now_us - disk->since_us >= STILL_US;
}

void fitness_look(struct partition *partition)
{
    const uint64_t now_us = partition->replica->now_us;
    struct fitness *fitness = &partition->fitness;
    const bool was_unseen = now_us - fitness->looked_us > UNSEEN_US;
    watch(&fitness->log, partition->consensus.appends_out > 0, partition->consensus.sync_count,
          was_unseen, now_us);
    watch(&fitness->store, partition->flush.is_under_way, partition->flush.count, was_unseen,
          now_us);
    fitness->looked_us = now_us;
}

void fitness_drain(struct partition *partition, bool is_drained)
{
    partition->fitness.is_drained = is_drained;
}

const char *fitness_trouble(const struct partition *partition)
{
    const struct fitness *fitness = &partition->fitness;
    if (fitness->is_drained)
        return "it is drained";
    if (partition->quarantine.is_in_force)
        return "its store is damaged";
    if (flush_lacks_space(&partition->flush, partition->replica->options.free_bytes_low))
        return "its disk is full";
    if (fitness->log.is_still || fitness->store.is_still)
        return "its disk stands still";
    return NULL;
}
