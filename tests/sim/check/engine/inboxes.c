#include "tests/sim/check/engine/inboxes.h"

#include "tests/sim/actors/definitions.h"
#include "tests/sim/sim.h"
#include "tests/workflow/support/inbox.h"

void inboxes_entry(struct sim *sim, uint64_t index)
{
    struct rows_view over = {.rows = &sim->chain.port,
                             .snapshot = chain_snapshot(&sim->chain, index)};
    const struct view view = rows_view_of(&over);
    if (inbox_orphan_count(&view, SIM_NAMESPACE) > 0)
        sim_fail(sim, "P13", "entry %llu leaves a closed human task in an inbox",
                 (unsigned long long)index);
}
