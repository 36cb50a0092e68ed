#include "programs/cli/lifecycle/rest.h"

#include <poll.h>
#include <sys/eventfd.h>
#include <sys/inotify.h>
#include <sys/signalfd.h>
#include <unistd.h>

#include "programs/cli/process/systemd.h"
#include "runtime/clock.h"

void rest_open(struct rest *rest, const sigset_t *awaited, const char *data)
{
    const uint32_t changes = IN_CREATE | IN_DELETE | IN_MOVE;
    *rest = (struct rest){.signals = signalfd(-1, awaited, SFD_CLOEXEC),
                          .directories = inotify_init1(IN_CLOEXEC | IN_NONBLOCK)};

    if (rest->signals < 0 || rest->directories < 0 ||
        inotify_add_watch(rest->directories, data, changes) < 0 ||
        inotify_add_watch(rest->directories, "/etc", changes) < 0)
        rest_close(rest);
}

/* Returns whether something has happened before the time was up. */
static bool events_await(const struct rest *rest, const struct machine *machine,
                         const struct reloads *reloads, uint64_t timeout_ms)
{
    struct pollfd fds[] = {{.fd = rest->signals, .events = POLLIN},
                           {.fd = rest->directories, .events = POLLIN},
                           {.fd = machine->status.change_fd, .events = POLLIN},
                           {.fd = reloads->listener, .events = POLLIN}};
    if (poll(fds, sizeof fds / sizeof fds[0], (int)timeout_ms) == 0)
        return false;

    /* The tick looks for itself what has changed. */
    char events[4096];
    while (read(rest->directories, events, sizeof events) > 0)
        continue;
    (void)eventfd_read(machine->status.change_fd, &(eventfd_t){0});
    return true;
}

int rest_wait(struct rest *rest, const sigset_t *awaited, const struct machine *machine,
              const struct reloads *reloads)
{
    const uint64_t now_ms = clock_monotonic_ms(), beat_ms = systemd_beat_due_ms();
    uint64_t due_ms = machine_due_ms(machine);
    if (beat_ms < due_ms)
        due_ms = beat_ms;

    /* A plain tick follows each event, so that a stream of them cannot keep the supervisor busy. */
    const bool may_rest = rest->signals >= 0 && !rest->was_interrupted &&
                          reloads->client_count == 0 && due_ms > now_ms + MACHINE_TICK_MS;
    rest->was_interrupted = may_rest && events_await(rest, machine, reloads, due_ms - now_ms);

    const struct timespec timeout = clock_timespec(may_rest ? 0 : MACHINE_TICK_MS);
    return sigtimedwait(awaited, NULL, &timeout);
}

void rest_close(struct rest *rest)
{
    if (rest->signals >= 0)
        close(rest->signals);
    if (rest->directories >= 0)
        close(rest->directories);
    rest->signals = rest->directories = -1;
}
