/* The reaper: the one thread that waits for nng and frees what nng has used, so that no callback
 * has to.
 *
 * 1. Items are reaped in the order of reaper_take, each once.
 * 2. live_count counts what will be given to the reaper sooner or later: born with reaper_expect,
 *    gone when reaped.
 * 3. It also ends the owner's timed waits. A timeout on the aio would let nng's timer thread enter
 *    a stream that has been freed meanwhile.
 * 4. It times dials and pauses too. The timers of nng 1.5 follow the wall clock, so setting that
 *    clock back would prolong them.
 */
#ifndef PAWL_WIRE_REAPER_H
#define PAWL_WIRE_REAPER_H

#include <nng/nng.h>
#include <pthread.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <time.h>

#include "proto/base/list.h"
#include "wire/notices.h"

/* Embedded in what is reaped. reap runs on the reaper's thread and may free the item. */
struct reap_item {
    struct reap_item *next;
    void (*reap)(struct reap_item *item);
};

/* The deadline of one operation. It starts zeroed, and the reaper's mutex protects it. */
struct reaper_timer {
    nng_aio *aio; /* NULL: the timer is stopped */
    struct timespec at;
    LIST_LINK(struct reaper_timer) link;
};

struct reaper {
    pthread_t thread;
    pthread_mutex_t mutex;
    pthread_cond_t changed;
    struct reap_item *first, *last;
    size_t live_count;
    bool is_stopping;
    struct notices *notices; /* woken by the alarm */
    bool has_alarm;
    struct timespec alarm;
    LIST_OF(struct reaper_timer) timers;
};

/* False: no thread could be started. */
bool reaper_init(struct reaper *reaper, struct notices *notices);
/* Wait until live_count is 0, at most timeout_ms, then end the thread. False: something is still
 * alive; the reaper and everything it serves must stay where they are. */
bool reaper_done(struct reaper *reaper, uint32_t timeout_ms);

/* Calls notices_wake after timeout_ms at the latest. An earlier alarm stays instead, so a series of
 * short waits does not wake the reaper. */
void reaper_alarm(struct reaper *reaper, uint32_t timeout_ms);
/* Ends the operation of `aio`, which must have started, with NNG_ETIMEDOUT after timeout_ms. */
void reaper_timer_start(struct reaper *reaper, struct reaper_timer *timer, nng_aio *aio,
                        uint32_t timeout_ms);
/* Afterwards the reaper uses neither the timer nor its aio. Accepts a stopped timer. */
void reaper_timer_stop(struct reaper *reaper, struct reaper_timer *timer);
/* Starts an operation that only waits for its timer or its cancellation. */
static inline void reaper_sleep(nng_aio *aio)
{
    nng_sleep_aio(INT32_MAX, aio);
}

void reaper_expect(struct reaper *reaper);
void reaper_take(struct reaper *reaper, struct reap_item *item);

#endif
