/* How much disk space a node can still use, and how long it will last. Pure. */
#ifndef PAWL_NODE_REPLICA_MAINTENANCE_SPACE_H
#define PAWL_NODE_REPLICA_MAINTENANCE_SPACE_H

#include <stdbool.h>
#include <stdint.h>

#include "node/store/rows_port.h"

enum { SPACE_SAMPLES_MAX = 25 };

/* The size of the store's rows, once an hour for a day. Zeroed: nothing was measured. */
struct space_trend {
    struct space_sample {
        uint64_t at_us, used_bytes;
    } samples[SPACE_SAMPLES_MAX]; /* oldest first */
    size_t count;
    uint64_t used_bytes; /* the latest measurement */
};

/* Returns the free space plus the unused pages of the store. The log cannot use those pages, so
 * they count only while a quarter of `reserve_bytes` is free. UINT64_MAX means unknown. */
uint64_t space_available_bytes(uint64_t free_bytes, const struct rows_size *size,
                               uint64_t reserve_bytes);

void space_trend_add(struct space_trend *trend, uint64_t now_us, uint64_t used_bytes);
/* Estimates the time in which the store grows by `bytes`, at its average rate of the last day.
 * Returns false if the store has not grown, or was observed for less than ten minutes. */
bool space_trend_seconds(const struct space_trend *trend, uint64_t now_us, uint64_t bytes,
                         double *seconds_out);

#endif
