/* Until when a thread waits at most. */
#ifndef PAWL_WIRE_DEADLINE_H
#define PAWL_WIRE_DEADLINE_H

#include <stdint.h>
#include <time.h>

/* So long from now, on the monotonic clock: the one that the condition must go by. */
static inline struct timespec deadline_after(uint32_t timeout_ms)
{
    struct timespec at;
    clock_gettime(CLOCK_MONOTONIC, &at);
    at.tv_sec += timeout_ms / 1000;
    at.tv_nsec += (long)(timeout_ms % 1000) * 1000000;
    if (at.tv_nsec >= 1000000000) {
        at.tv_sec++;
        at.tv_nsec -= 1000000000;
    }
    return at;
}

/* Returns the time of that clock. nng_clock is the wall clock in nng 1.5. */
static inline uint64_t deadline_now_ms(void)
{
    const struct timespec now = deadline_after(0);
    return (uint64_t)now.tv_sec * 1000 + (uint64_t)now.tv_nsec / 1000000;
}

#endif
