#include "programs/cli/process/systemd.h"

#include "runtime/clock.h"
#include "runtime/notify.h"

static struct notify notify = {.fd = -1};

void systemd_open(void)
{
    notify_begin(&notify);
    notify.beat_us /= 5; /* leaves most of the period for the calls to a slow cluster */
}

void systemd_report(const char *state)
{
    notify_say(&notify, state);
}

void systemd_beat(void)
{
    notify_turn(&notify, clock_monotonic_ms() * 1000);
}

uint64_t systemd_beat_due_ms(void)
{
    return notify_deadline_us(&notify) / 1000 + 1;
}
