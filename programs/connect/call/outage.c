#include "programs/connect/call/outage.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>

#include "programs/common/exec/serving.h"
#include "runtime/clock.h"
#include "runtime/log.h"

enum { PROBE_INTERVAL_MS = 1000 };

void outage_note(struct call *call, const char *host, const char *port, bool is_direct)
{
    struct outage *outage = call->outage;
    if (outage == NULL)
        return;

    pthread_mutex_lock(&call->connector->mutex);
    snprintf(outage->place.host, sizeof outage->place.host, "%s", host);
    outage->place.port = (uint16_t)strtoul(port, NULL, 10);
    outage->place.is_direct = is_direct;
    outage->is_on = true;
    pthread_cond_broadcast(&call->connector->troubled);
    pthread_mutex_unlock(&call->connector->mutex);
    serving_wake();
}

static void probe_run(struct outages *outages, struct outage *outage)
{
    struct connector *connector = outages->connector;
    struct call call = {.connector = connector, .is_resource = true};
    if (!running_begin(&connector->running, &call.running, NULL))
        return;

    pthread_mutex_lock(&connector->mutex);
    const struct outage_place place = outage->place;
    pthread_mutex_unlock(&connector->mutex);

    if (outages->can_connect(&call, &place)) {
        outage->is_on = false;
        log_plain("info", "%s can connect again", outage->type);
    }
    running_end(&connector->running, &call.running);
    arena_done(&call.arena);
}

static bool is_any_on(const struct outages *outages)
{
    for (size_t i = 0; i < RESOURCES_MAX; i++)
        if (outages->at[i].is_on)
            return true;
    return false;
}

/* Waits for an outage, and then for one interval. Returns false if the thread must stop. */
static bool probe_await(struct outages *outages)
{
    struct connector *connector = outages->connector;
    pthread_mutex_lock(&connector->mutex);
    while (!outages->is_stopping && !is_any_on(outages))
        pthread_cond_wait(&connector->troubled, &connector->mutex);

    const struct timespec due = clock_timespec(clock_monotonic_ms() + PROBE_INTERVAL_MS);
    while (!outages->is_stopping && pthread_cond_clockwait(&connector->troubled, &connector->mutex,
                                                           CLOCK_MONOTONIC, &due) == 0)
        continue;
    pthread_mutex_unlock(&connector->mutex);
    return !outages->is_stopping;
}

static void *outages_watch(void *self)
{
    struct outages *outages = self;
    while (probe_await(outages))
        for (size_t i = 0; i < RESOURCES_MAX; i++)
            if (outages->at[i].is_on && !outages->is_stopping)
                probe_run(outages, &outages->at[i]);
    return NULL;
}

enum pawl_error outages_start(struct outages *outages, struct pawl_diag *diag)
{
    sigset_t all, previous;
    sigfillset(&all); /* leaves SIGTERM to serving_run */
    pthread_sigmask(SIG_BLOCK, &all, &previous);
    outages->has_thread = pthread_create(&outages->thread, NULL, outages_watch, outages) == 0;
    pthread_sigmask(SIG_SETMASK, &previous, NULL);
    return outages->has_thread ? PAWL_OK
                               : diag_fail(diag, PAWL_E_NO_MEMORY, "cannot create a thread");
}

void outages_stop(struct outages *outages)
{
    if (!outages->has_thread)
        return;

    pthread_mutex_lock(&outages->connector->mutex);
    outages->is_stopping = true;
    pthread_cond_broadcast(&outages->connector->troubled);
    pthread_mutex_unlock(&outages->connector->mutex);
    pthread_join(outages->thread, NULL);
    outages->has_thread = false;
}
