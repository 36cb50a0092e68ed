#include "node/replica/requests/pressure.h"

#include "node/replica/base/partition.h"
#include "node/replica/consensus/window.h"
#include "node/replica/requests/timer_lines.h"

enum {
    UNCOMMITTED_BYTES_MAX = 16 << 20,
    WAITING_MAX = 16384,
    WAITING_BYTES_MAX = 64 << 20,
    TIMERS_UNCOMMITTED_BYTES_MAX = 256 << 10,
    TIMERS_ASIDE_SHARES = 128,
};

bool pressure_holds_decisions(const struct partition *partition)
{
    return partition->window.head_bytes > UNCOMMITTED_BYTES_MAX;
}

bool pressure_is_overloaded(const struct partition *partition)
{
    const struct waiting_list *waiting = &partition->commands.waiting;
    return pressure_holds_decisions(partition) || waiting->count > WAITING_MAX ||
           waiting->bytes > WAITING_BYTES_MAX;
}

bool pressure_is_crowded(const struct partition *partition)
{
    const struct waiting_list *waiting = &partition->commands.waiting;
    return waiting->count > WAITING_MAX / 4 || waiting->bytes > WAITING_BYTES_MAX / 2;
}

bool pressure_holds_steps(const struct partition *partition)
{
    return window_unflushed_bytes(partition) > partition->replica->options.window_bytes_stop ||
           pressure_is_overloaded(partition);
}

/* The entries of clients do not count, or publishers would starve the timers that deliver their
 * events. */
size_t pressure_fired_bytes(const struct partition *partition)
{
    const struct timers *timers = &partition->timers;
    return partition->window.applied_index < timers->fired_index ? timers->fired_bytes : 0;
}

bool pressure_holds_timers(const struct partition *partition)
{
    const struct waiting_list *waiting = &partition->commands.waiting;
    return pressure_holds_steps(partition) || waiting->timer_count > waiting->timer_aside_count ||
           waiting->timer_aside_count >= partition->replica->options.timers_aside_max ||
           (partition->window.head_bytes > TIMERS_UNCOMMITTED_BYTES_MAX &&
            pressure_fired_bytes(partition) > TIMERS_UNCOMMITTED_BYTES_MAX);
}

bool pressure_holds_line(const struct partition *partition, uint64_t line)
{
    const struct waiting_list *waiting = &partition->commands.waiting;
    const size_t most = partition->replica->options.timers_aside_max;
    if (line == TIMER_LINE_EXPIRY) /* the one that waits also decides those behind it */
        return waiting_aside_of(waiting, line) > 0;
    return waiting->timer_aside_count > most / 2 &&
           waiting_aside_of(waiting, line) > most / TIMERS_ASIDE_SHARES;
}
