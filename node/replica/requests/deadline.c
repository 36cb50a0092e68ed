/* When the leader next has something to decide without a request (commands_due). */
#include "node/replica/base/partition.h"
#include "node/replica/consensus/role.h"
#include "node/replica/consensus/window.h"
#include "node/replica/membership/timekeeper.h"
#include "node/replica/requests/commands.h"
#include "node/replica/requests/pressure.h"
#include "node/replica/requests/timers.h"

/* The deadline of commands that wait for rows, and of timers. */
static uint64_t work_deadline_us(const struct partition *partition)
{
    if (partition->commands.waiting.awake.first != NULL && !pressure_holds_decisions(partition))
        return partition->replica->now_us;
    return timers_deadline_us(partition);
}

uint64_t commands_deadline_us(const struct partition *partition)
{
    if (!role_decides(partition))
        return UINT64_MAX;
    const uint64_t minute_us = window_minute_ends_us(partition);
    const uint64_t wake_us = dispatch_wake_us(partition->dispatch);
    const uint64_t own_us = timekeeper_own_us(partition, minute_us < wake_us ? minute_us : wake_us);
    const uint64_t work_us = work_deadline_us(partition);
    return own_us < work_us ? own_us : work_us;
}
