/* Decides which traces are exported. Pure. */
#ifndef PAWL_TRACES_SAMPLER_H
#define PAWL_TRACES_SAMPLER_H

#include "proto/base/bytes.h"

struct sampler {
    uint64_t threshold;   /* 0: every trace; 2^56: none */
    bool is_parent_based; /* in a caller's trace, the caller's sampled flag decides instead */
};

/* OpenTelemetry's consistent probability sampling, which uses the last 56 bits of the trace id. */
static inline bool sampler_keeps(const struct sampler *sampler, struct id128 trace)
{
    return (be64_get(trace.byte + 8) & UINT64_MAX >> 8) >= sampler->threshold;
}

#endif
