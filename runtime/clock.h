/* The clocks. Use the monotonic one for deadlines and durations: the wall clock can jump. */
#ifndef PAWL_RUNTIME_CLOCK_H
#define PAWL_RUNTIME_CLOCK_H

#include <stdint.h>
#include <time.h>

static inline uint64_t clock_read_us(clockid_t clock)
{
    struct timespec now;
    clock_gettime(clock, &now);
    return (uint64_t)now.tv_sec * 1000000 + (uint64_t)now.tv_nsec / 1000;
}

#define clock_monotonic_us() clock_read_us(CLOCK_MONOTONIC)
#define clock_monotonic_ms() (clock_monotonic_us() / 1000)
/* Since 1970. */
#define clock_wall_us() clock_read_us(CLOCK_REALTIME)
#define clock_wall_ms() (clock_wall_us() / 1000)

/* Converts a time of either clock for the waiting functions of <pthread.h>. */
static inline struct timespec clock_timespec(uint64_t ms)
{
    return (struct timespec){.tv_sec = (time_t)(ms / 1000), .tv_nsec = (long)(ms % 1000) * 1000000};
}

#endif
