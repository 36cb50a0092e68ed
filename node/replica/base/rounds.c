#include "node/replica/base/rounds.h"

#include "node/replica/base/partition.h"

void rounds_begin(struct partition *partition)
{
    struct rounds *rounds = &partition->rounds;
    rounds->confirmed = rounds->index = 0;
    rounds->is_wanted = false;
}

uint64_t rounds_next(const struct partition *partition)
{
    return partition->rounds.started + 1;
}

void rounds_want(struct partition *partition)
{
    partition->rounds.is_wanted = true;
}

bool rounds_take_wanted(struct partition *partition)
{
    const bool is_wanted = partition->rounds.is_wanted;
    partition->rounds.is_wanted = false;
    return is_wanted;
}

void rounds_start(struct partition *partition, uint64_t round)
{
    partition->rounds.started = round;
}

void rounds_confirm(struct partition *partition, uint64_t round, uint64_t index)
{
    partition->rounds.confirmed = round;
    partition->rounds.index = index;
}
