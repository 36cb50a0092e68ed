#include "wire/reaper.h"

#include <assert.h>
#include <errno.h>
#include <signal.h>
#include <time.h>

#include "wire/deadline.h"

static bool is_before(struct timespec a, struct timespec b)
{
    return a.tv_sec < b.tv_sec || (a.tv_sec == b.tv_sec && a.tv_nsec < b.tv_nsec);
}

static void timer_remove(struct reaper *reaper, struct reaper_timer *timer)
{
    if (timer->aio != NULL)
        LIST_REMOVE(&reaper->timers, timer, link);
    timer->aio = NULL;
}

static void deadlines_fire(struct reaper *reaper)
{
    const struct timespec now = deadline_after(0);

    /* The mutex keeps each aio alive. An abort only queues the callback for another thread. */
    for (struct reaper_timer *at = reaper->timers.first; at != NULL; at = at->link.next) {
        if (is_before(now, at->at))
            continue;
        nng_aio_abort(at->aio, NNG_ETIMEDOUT);
        timer_remove(reaper, at);
    }

    if (reaper->has_alarm && !is_before(now, reaper->alarm)) {
        reaper->has_alarm = false;
        pthread_mutex_unlock(&reaper->mutex);
        notices_wake(reaper->notices);
        pthread_mutex_lock(&reaper->mutex);
    }
}

static void wait_for_change(struct reaper *reaper)
{
    struct timespec next = reaper->alarm;
    bool has_next = reaper->has_alarm;
    for (const struct reaper_timer *at = reaper->timers.first; at != NULL; at = at->link.next) {
        if (!has_next || is_before(at->at, next))
            next = at->at;
        has_next = true;
    }

    if (has_next)
        pthread_cond_timedwait(&reaper->changed, &reaper->mutex, &next);
    else
        pthread_cond_wait(&reaper->changed, &reaper->mutex);
}

static struct reap_item *next_item(struct reaper *reaper)
{
    deadlines_fire(reaper);
    while (reaper->first == NULL && !reaper->is_stopping) {
        wait_for_change(reaper);
        deadlines_fire(reaper);
    }

    struct reap_item *item = reaper->first;
    if (item == NULL)
        return NULL;
    reaper->first = item->next;
    if (reaper->first == NULL)
        reaper->last = NULL;
    return item;
}

static void *reaper_run(void *self)
{
    struct reaper *reaper = self;
    (void)pthread_setname_np(pthread_self(), "reaper");
    pthread_mutex_lock(&reaper->mutex);
    for (struct reap_item *item; (item = next_item(reaper)) != NULL;) {
        pthread_mutex_unlock(&reaper->mutex);
        item->reap(item);
        pthread_mutex_lock(&reaper->mutex);
        assert(reaper->live_count > 0);
        reaper->live_count--;
        if (reaper->live_count == 0)
            pthread_cond_broadcast(&reaper->changed);
    }
    pthread_mutex_unlock(&reaper->mutex);
    return NULL;
}

bool reaper_init(struct reaper *reaper, struct notices *notices)
{
    *reaper = (struct reaper){.notices = notices};
    pthread_condattr_t attributes;
    pthread_condattr_init(&attributes);
    pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC);
    pthread_cond_init(&reaper->changed, &attributes);
    pthread_condattr_destroy(&attributes);
    pthread_mutex_init(&reaper->mutex, NULL);
    sigset_t all, before; /* signals belong to the program */
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &before);
    bool is_started = pthread_create(&reaper->thread, NULL, reaper_run, reaper) == 0;
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    if (is_started)
        return true;
    pthread_cond_destroy(&reaper->changed);
    pthread_mutex_destroy(&reaper->mutex);
    return false;
}

bool reaper_done(struct reaper *reaper, uint32_t timeout_ms)
{
    struct timespec deadline = deadline_after(timeout_ms);
    pthread_mutex_lock(&reaper->mutex);
    while (reaper->live_count > 0)
        if (pthread_cond_timedwait(&reaper->changed, &reaper->mutex, &deadline) == ETIMEDOUT)
            break;
    bool is_empty = reaper->live_count == 0;
    if (is_empty) {
        reaper->is_stopping = true;
        pthread_cond_broadcast(&reaper->changed);
    }
    pthread_mutex_unlock(&reaper->mutex);
    if (!is_empty)
        return false;
    pthread_join(reaper->thread, NULL);
    pthread_cond_destroy(&reaper->changed);
    pthread_mutex_destroy(&reaper->mutex);
    return true;
}

void reaper_alarm(struct reaper *reaper, uint32_t timeout_ms)
{
    const struct timespec at = deadline_after(timeout_ms);
    pthread_mutex_lock(&reaper->mutex);
    const bool is_earlier = !reaper->has_alarm || is_before(at, reaper->alarm);
    if (is_earlier)
        reaper->alarm = at;
    reaper->has_alarm = true;
    pthread_mutex_unlock(&reaper->mutex);
    if (is_earlier)
        pthread_cond_broadcast(&reaper->changed);
}

void reaper_timer_start(struct reaper *reaper, struct reaper_timer *timer, nng_aio *aio,
                        uint32_t timeout_ms)
{
    pthread_mutex_lock(&reaper->mutex);
    timer_remove(reaper, timer);
    *timer = (struct reaper_timer){.aio = aio, .at = deadline_after(timeout_ms)};
    LIST_APPEND(&reaper->timers, timer, link);
    pthread_cond_broadcast(&reaper->changed);
    pthread_mutex_unlock(&reaper->mutex);
}

void reaper_timer_stop(struct reaper *reaper, struct reaper_timer *timer)
{
    pthread_mutex_lock(&reaper->mutex);
    timer_remove(reaper, timer);
    pthread_mutex_unlock(&reaper->mutex);
}

void reaper_expect(struct reaper *reaper)
{
    pthread_mutex_lock(&reaper->mutex);
    reaper->live_count++;
    pthread_mutex_unlock(&reaper->mutex);
}

void reaper_take(struct reaper *reaper, struct reap_item *item)
{
    pthread_mutex_lock(&reaper->mutex);
    item->next = NULL;
    if (reaper->last != NULL)
        reaper->last->next = item;
    else
        reaper->first = item;
    reaper->last = item;
    pthread_cond_broadcast(&reaper->changed);
    pthread_mutex_unlock(&reaper->mutex);
}
