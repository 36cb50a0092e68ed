#include "programs/common/exec/ending.h"

#include <limits.h>
#include <signal.h>
#include <stdatomic.h>
#include <sys/eventfd.h>
#include <time.h>
#include <unistd.h>

bool ending_open(struct ending *ending)
{
    atomic_init(&ending->at_ms, UINT64_MAX);
    ending->signal = 0;
    ending->fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
    return ending->fd >= 0;
}

void ending_close(struct ending *ending)
{
    close(ending->fd);
}

uint64_t ending_now_ms(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (uint64_t)now.tv_sec * 1000 + (uint64_t)now.tv_nsec / 1000000;
}

void ending_ask(struct ending *ending, uint64_t at_ms)
{
    uint64_t before_ms = atomic_load(&ending->at_ms);
    while (at_ms < before_ms && !atomic_compare_exchange_weak(&ending->at_ms, &before_ms, at_ms))
        continue;
    const ssize_t written = write(ending->fd, &(uint64_t){1}, sizeof(uint64_t));
    (void)written; /* a full counter is readable already */
}

static void changes_take(const struct ending *ending)
{
    uint64_t changes;
    const ssize_t taken = read(ending->fd, &changes, sizeof changes);
    (void)taken;
}

uint64_t ending_left_ms(struct ending *ending)
{
    changes_take(ending);
    const uint64_t now_ms = ending_now_ms(), at_ms = atomic_load(&ending->at_ms);
    return at_ms == UINT64_MAX ? UINT64_MAX : at_ms > now_ms ? at_ms - now_ms : 0;
}

int ending_look(struct ending *ending, pid_t pid)
{
    changes_take(ending);
    const uint64_t now_ms = ending_now_ms(), at_ms = atomic_load(&ending->at_ms);
    if (at_ms == UINT64_MAX || ending->signal == SIGKILL)
        return -1;
    const uint64_t kill_ms = at_ms + ENDING_KILL_MS;
    if (now_ms >= at_ms) {
        const int wanted = now_ms >= kill_ms ? SIGKILL : SIGTERM;
        if (wanted != ending->signal)
            kill(-pid, wanted);
        ending->signal = wanted;
    }
    if (ending->signal == SIGKILL)
        return -1;
    const uint64_t left_ms = (ending->signal == 0 ? at_ms : kill_ms) - now_ms;
    return left_ms < INT_MAX ? (int)left_ms : INT_MAX;
}
