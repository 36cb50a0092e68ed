#include "node/replica/maintenance/quarantine.h"

#include <stdio.h>

#include "node/replica/base/mutant.h"
#include "node/replica/base/partition.h"
#include "node/replica/consensus/consensus.h"

void quarantine_go_on(struct partition *partition, struct bytes why)
{
    struct quarantine *quarantine = &partition->quarantine;
    if (quarantine->is_in_force || why.size == 0 || NODE_MUTANT(DAMAGE_IGNORED))
        return;
    quarantine->is_in_force = true;
    snprintf(quarantine->why, sizeof quarantine->why, "%.*s", (int)why.size,
             (const char *)why.data);
    consensus_resign(partition);
}

void quarantine_begin(struct partition *partition, struct bytes found)
{
    char why[sizeof partition->quarantine.why];
    const bool is_alone = partition->members.count == 1;
    snprintf(why, sizeof why, "%.*s%s", (int)found.size, (const char *)found.data,
             is_alone ? ". No other node has a copy of the data; restore a backup" : "");
    quarantine_go_on(partition, bytes_string(why));
}
