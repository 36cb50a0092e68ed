#include "node/storage/system.h"

#include <sodium.h>
#include <time.h>

static uint64_t clock_us(clockid_t id)
{
    struct timespec now;
    clock_gettime(id, &now);
    return (uint64_t)now.tv_sec * 1000000 + (uint64_t)now.tv_nsec / 1000;
}

static uint64_t monotonic_us(void *self)
{
    (void)self;
    return clock_us(CLOCK_MONOTONIC);
}

static uint64_t wall_us(void *self)
{
    (void)self;
    return clock_us(CLOCK_REALTIME);
}

static void entropy_fill(void *self, void *out, size_t size)
{
    (void)self;
    randombytes_buf(out, size);
}

const struct clock_port system_clock = {.monotonic_us = monotonic_us, .wall_us = wall_us};
const struct entropy_port system_entropy = {.fill = entropy_fill};

enum pawl_error system_begin(struct pawl_diag *diag)
{
    return sodium_init() >= 0
               ? PAWL_OK
               : diag_fail(diag, PAWL_E_INTERNAL, "cannot initialize the random number generator");
}

uint64_t system_now_us(void)
{
    return monotonic_us(NULL);
}

void system_random(void *out, size_t size)
{
    entropy_fill(NULL, out, size);
}

struct noise_keys system_keys(void)
{
    struct noise_key secret;
    system_random(&secret, sizeof secret);
    return noise_keys_of(&secret);
}

void system_poll(struct pollfd *fds, nfds_t count, uint64_t until_us)
{
    const uint64_t longest_us = (uint64_t)10 * 1000 * 1000, now_us = system_now_us();
    const uint64_t left_us = until_us > now_us ? until_us - now_us : 0;
    const uint64_t wait_us = left_us < longest_us ? left_us : longest_us;
    const struct timespec timeout = {.tv_sec = (time_t)(wait_us / 1000000),
                                     .tv_nsec = (long)(wait_us % 1000000) * 1000};
    (void)ppoll(fds, count, &timeout, NULL);
}
