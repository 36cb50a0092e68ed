#include "node/replica/maintenance/space.h"

static const uint64_t minute_us = (uint64_t)60 * 1000 * 1000;

uint64_t space_available_bytes(uint64_t free_bytes, const struct rows_size *size,
                               uint64_t reserve_bytes)
{
    if (free_bytes == UINT64_MAX || free_bytes < reserve_bytes / 4 ||
        size->file_bytes < size->used_bytes)
        return free_bytes;
    return free_bytes + (size->file_bytes - size->used_bytes);
}

void space_trend_add(struct space_trend *trend, uint64_t now_us, uint64_t used_bytes)
{
    trend->used_bytes = used_bytes;
    if (trend->count > 0 && now_us - trend->samples[trend->count - 1].at_us < 60 * minute_us)
        return;
    if (trend->count == SPACE_SAMPLES_MAX)
        memmove(trend->samples, trend->samples + 1, --trend->count * sizeof trend->samples[0]);
    trend->samples[trend->count++] = (struct space_sample){now_us, used_bytes};
}

bool space_trend_seconds(const struct space_trend *trend, uint64_t now_us, uint64_t bytes,
                         double *seconds_out)
{
    const struct space_sample *base = trend->samples;
    for (size_t i = 1; i < trend->count; i++) /* an idle node takes fewer samples */
        if (now_us - trend->samples[i].at_us >= minute_us * 60 * 24)
            base = &trend->samples[i];
    if (trend->count == 0 || now_us - base->at_us < 10 * minute_us ||
        trend->used_bytes <= base->used_bytes)
        return false;
    *seconds_out = (double)bytes / (double)(trend->used_bytes - base->used_bytes) *
                   (double)(now_us - base->at_us) / 1e6;
    return true;
}
