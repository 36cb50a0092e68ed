#include "client/core/backoff.h"

#include "proto/base/random.h"

uint64_t backoff_ms(uint64_t *random, uint64_t base_ms, uint32_t count, uint64_t max_ms)
{
    uint64_t whole_ms = base_ms;
    for (uint32_t i = 0; i < count && whole_ms < max_ms; i++)
        whole_ms *= 2;
    whole_ms = whole_ms < max_ms ? whole_ms : max_ms;
    return whole_ms - random_next(random) % (whole_ms / 2 + 1);
}
