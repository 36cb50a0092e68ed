/* A token bucket that holds one period's worth of tokens. A zeroed bucket is full. */
#ifndef PAWL_GATEWAY_BUCKET_H
#define PAWL_GATEWAY_BUCKET_H

#include "programs/common/shell/rate.h"

struct bucket {
    uint64_t full_at_ns;
};

/* Returns the milliseconds until the bucket has a token; 0 if it has one now. */
static inline uint64_t bucket_wait_ms(const struct bucket *bucket, struct rate rate,
                                      uint64_t now_ms)
{
    const uint64_t period_ns = rate.period_s * UINT64_C(1000000000);
    const uint64_t latest_ns = now_ms * 1000000 + period_ns - period_ns / rate.count;
    return bucket->full_at_ns > latest_ns ? (bucket->full_at_ns - latest_ns + 999999) / 1000000 : 0;
}

/* Takes a token and returns 0, or returns the milliseconds until there is one. */
static inline uint64_t bucket_take(struct bucket *bucket, struct rate rate, uint64_t now_ms)
{
    const uint64_t wait_ms = bucket_wait_ms(bucket, rate, now_ms), now_ns = now_ms * 1000000;
    if (wait_ms == 0)
        bucket->full_at_ns = (bucket->full_at_ns > now_ns ? bucket->full_at_ns : now_ns) +
                             rate.period_s * UINT64_C(1000000000) / rate.count;
    return wait_ms;
}

#endif
