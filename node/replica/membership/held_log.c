#include "node/replica/membership/held_log.h"

#include "node/replica/base/partition.h"

enum { HELD_US = 30 * 1000 * 1000 };

static const uint64_t held_bytes_max = (uint64_t)1 << 30;

/* The place of the same index, or else of what ends first. */
static size_t place_of(struct held_log *held, uint64_t index)
{
    size_t first = 0;
    for (size_t i = 0; i < HELD_LOGS_MAX; i++) {
        if (held->at[i].index == index)
            return i;
        if (held->at[i].until_us < held->at[first].until_us)
            first = i;
    }
    held->at[first].index = held->at[first].measured_index = index;
    held->at[first].bytes = 0;
    return first;
}

void held_log_keep(struct partition *partition, uint64_t index)
{
    struct held_log *held = &partition->held_log;
    const size_t place = place_of(held, index);
    const uint64_t last_index = raft_commit_index(partition->raft);
    if (last_index > held->at[place].measured_index) {
        held->at[place].bytes +=
            raft_entry_bytes(partition->raft, held->at[place].measured_index + 1, last_index);
        held->at[place].measured_index = last_index;
    }
    const bool is_dear = held->at[place].bytes > held_bytes_max ||
                         partition->flush.free_bytes < partition->replica->options.free_bytes_low;
    held->at[place].until_us = is_dear ? 0 : partition->replica->now_us + HELD_US;
}

uint64_t held_log_index(const struct partition *partition)
{
    const struct held_log *held = &partition->held_log;
    uint64_t index = UINT64_MAX;
    for (size_t i = 0; i < HELD_LOGS_MAX; i++)
        if (held->at[i].until_us > partition->replica->now_us && held->at[i].index < index)
            index = held->at[i].index;
    return index;
}
