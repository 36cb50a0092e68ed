/* CMD_CLOCK_JUMP: it is on record that the cluster's clock has jumped forward. */
#include "workflow/run/decision/commands.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/journal.h"

enum pawl_error wf_clock(struct decide *decide)
{
    struct journal_event event = {
        .kind = EV_CLOCK_JUMPED,
        .detail = wf_text(decide, "the cluster's clock has jumped forward by %llu ms",
                          (unsigned long long)(decide->command->jump_us / 1000))};
    return wf_journal_cluster(decide, &event);
}
