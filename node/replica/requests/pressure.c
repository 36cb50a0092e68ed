#include "node/replica/requests/pressure.h"

#include "node/replica/base/partition.h"
#include "node/replica/consensus/window.h"
#include "node/replica/requests/timer_lines.h"

enum {
    UNCOMMITTED_BYTES_MAX = 16 << 20,
    UPLOADS_UNCOMMITTED_BYTES_MAX = 4 << 20,
    TIMERS_UNCOMMITTED_BYTES_MAX = 256 << 10,
    TIMERS_ASIDE_SHARES = 128,
    TIMER_BYTES_PER_PUBLISHED_BYTE = 3,
    EXPIRIES_ASIDE_MAX = 16,
};

bool pressure_holds_decisions(const struct partition *partition)
{
    return partition->window.head_bytes > UNCOMMITTED_BYTES_MAX;
}

bool pressure_is_overloaded(const struct partition *partition)
{
    const struct waiting_list *waiting = &partition->commands.waiting;
    return pressure_holds_decisions(partition) || waiting->count > COMMANDS_WAITING_MAX ||
           waiting->bytes > COMMANDS_WAITING_BYTES_MAX;
}

bool pressure_holds_administration(const struct partition *partition)
{
    return partition->window.head_bytes > (size_t)2 * UNCOMMITTED_BYTES_MAX;
}

bool pressure_is_crowded(const struct partition *partition)
{
    const struct waiting_list *waiting = &partition->commands.waiting;
    return waiting->count > COMMANDS_WAITING_MAX / 4 ||
           waiting->bytes > COMMANDS_WAITING_BYTES_MAX / 2;
}

bool pressure_holds_uploads(const struct partition *partition)
{
    return partition->window.head_bytes > UPLOADS_UNCOMMITTED_BYTES_MAX ||
           window_unflushed_bytes(partition) > partition->replica->options.window_bytes_busy / 2 ||
           pressure_is_crowded(partition);
}

static bool holds_steps_and_timers(const struct partition *partition)
{
    return partition->members.latest.is.is_paused ||
           window_unflushed_bytes(partition) > partition->replica->options.window_bytes_stop ||
           pressure_is_overloaded(partition);
}

bool pressure_holds_steps(const struct partition *partition)
{
    return partition->members.latest.is.is_resuming || holds_steps_and_timers(partition);
}

size_t pressure_round_bytes(const struct partition *partition, const struct round_bytes *round)
{
    return partition->window.applied_index < round->index ? round->bytes : 0;
}

/* A burst of timers must not delay the commits of clients. But timers deliver and expire events, so
 * their share of a round grows with that of the publishers. */
static bool have_timers_used_their_share(const struct partition *partition)
{
    const size_t fired_bytes = pressure_round_bytes(partition, &partition->timers.fired);
    return partition->window.head_bytes > TIMERS_UNCOMMITTED_BYTES_MAX &&
           fired_bytes > TIMERS_UNCOMMITTED_BYTES_MAX +
                             TIMER_BYTES_PER_PUBLISHED_BYTE *
                                 pressure_round_bytes(partition, &partition->timers.published);
}

bool pressure_holds_timers(const struct partition *partition)
{
    const struct waiting_list *waiting = &partition->commands.waiting;
    return holds_steps_and_timers(partition) || waiting->timer_count > waiting->timer_aside_count ||
           waiting->timer_aside_count >= partition->replica->options.timers_aside_max ||
           have_timers_used_their_share(partition);
}

/* Several expiries wait for rows together, or a backlog would take loop iterations for each. The
 * timer of a single event also decides the later ones of its tick, so those wait for it. */
static bool are_expiries_held(const struct partition *partition, const struct timer_line *line)
{
    const size_t count = waiting_aside_of(&partition->commands.waiting, line->number);
    const struct bytes next = timer_key_bytes(&line->keys.at[0]);
    return count >= EXPIRIES_ASIDE_MAX ||
           (count > 0 && !timer_key_is_range(next) &&
            timer_key_due_us(next) == partition->timers.expiry_due_us);
}

bool pressure_holds_line(const struct partition *partition, const struct timer_line *line)
{
    const struct waiting_list *waiting = &partition->commands.waiting;
    const size_t most = partition->replica->options.timers_aside_max;
    if (line->number == TIMER_LINE_EXPIRY)
        return are_expiries_held(partition, line);
    return waiting->timer_aside_count > most / 2 &&
           waiting_aside_of(waiting, line->number) > most / TIMERS_ASIDE_SHARES;
}
