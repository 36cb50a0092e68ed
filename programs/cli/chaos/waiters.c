#include "programs/cli/chaos/waiters.h"

#include <errno.h>
#include <limits.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include "programs/cli/chaos/unfinished.h"
#include "programs/cli/process/thread.h"
#include "programs/common/shell/print.h"
#include "runtime/clock.h"
#include "runtime/tcp.h"

enum { LOOK_MS = 200, RECONNECT_MS = 5000, DEFAULT_TIMEOUT_MS = 2 * 60 * 1000 };

/* ---- in pawl dev ---- */

static bool is_finished(const struct waiters *waiters)
{
    struct unfinished found;
    struct pawl_diag diag;
    const uint64_t started_ms = clock_monotonic_ms();
    const enum pawl_error error = unfinished_find(waiters->injector, waiters->pawl, &found, &diag);
    unfinished_done(&found);
    if (error != PAWL_OK || found.unawaited_count > 0 || found.retrying_count > 0)
        return false;

    /* Work during the search can have moved to a run that was already visited. A queued step may
     * have no worker at all, or one that is reconnecting after the fault at the last report. */
    const uint64_t work_ms = injector_last_work_ms(waiters->injector);
    return work_ms + (found.queued_count > 0 ? RECONNECT_MS : 0) < started_ms;
}

/* All waiters wait for the same state, so they can take turns. */
static void *waiters_run(void *self)
{
    const struct waiters *waiters = self;
    for (;;) {
        (void)poll(&(struct pollfd){.fd = waiters->listener, .events = POLLIN}, 1, -1);
        struct pollfd waiter = {.fd = accept4(waiters->listener, NULL, NULL, SOCK_CLOEXEC)};
        if (waiter.fd < 0)
            continue;

        while (waiter.revents == 0 && !is_finished(waiters)) /* the only event is a hang-up */
            (void)poll(&waiter, 1, LOOK_MS);
        (void)send(waiter.fd, "\n", 1, MSG_NOSIGNAL);
        close(waiter.fd);
    }
    return NULL;
}

enum pawl_error waiters_open(struct waiters *waiters, const char *path, struct pawl_diag *diag)
{
    waiters->listener = unix_listen(path);
    if (waiters->listener < 0)
        return diag_fail(diag, PAWL_E_IO, "cannot listen on %s: %s", path, strerror(errno));
    if (thread_start_detached(waiters_run, waiters) != 0)
        return diag_fail(diag, PAWL_E_NO_MEMORY, "cannot create a thread");
    return PAWL_OK;
}

/* ---- the command ---- */

static enum pawl_error answer_await(const char *path, uint32_t timeout_ms, struct pawl_diag *diag)
{
    struct pollfd test = {.fd = unix_connect(path), .events = POLLIN};
    if (test.fd < 0)
        return diag_fail(diag, PAWL_E_IO, "cannot reach the chaos test at %s: %s", path,
                         strerror(errno));

    char answer;
    enum pawl_error error = PAWL_OK;
    if (poll(&test, 1, timeout_ms < INT_MAX ? (int)timeout_ms : INT_MAX) == 0)
        error = diag_fail(diag, PAWL_E_TIMEOUT,
                          "steps are still running, failing or waiting to be repeated; keep their "
                          "workers running during the wait, or raise --timeout");
    else if (read(test.fd, &answer, 1) != 1)
        error = diag_fail(diag, PAWL_E_IO, "the chaos test has exited during the wait");
    close(test.fd);
    return error;
}

enum exit_code chaos_wait(const struct arguments *arguments)
{
    const char *path = getenv(CHAOS_WAIT_VARIABLE);
    const uint32_t timeout_ms = option_number(arguments, OPTION_TIMEOUT);
    struct pawl_diag diag;

    const enum pawl_error error =
        path != NULL ? answer_await(path, timeout_ms > 0 ? timeout_ms : DEFAULT_TIMEOUT_MS, &diag)
                     : PAWL_OK;
    if (error != PAWL_OK)
        return error_print(arguments, error, diag.text, "");
    if (wants_json(arguments))
        puts("{}");
    return EXIT_OK;
}
