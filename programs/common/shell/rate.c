#include "programs/common/shell/rate.h"

#include <stdlib.h>

#include "workflow/time/duration.h"

bool rate_parse(const char *text, struct rate *rate_out)
{
    char *unit;
    const unsigned long count = strtoul(text, &unit, 10);
    int64_t period_us = 1000000;
    if (*unit != '\0' &&
        (*unit != '/' || duration_parse_period(bytes_string(unit + 1), &period_us) != NULL))
        return false;
    *rate_out = (struct rate){(uint32_t)count, (uint32_t)(period_us / 1000000)};
    return text[0] >= '0' && text[0] <= '9' && count > 0 && count <= UINT32_MAX && period_us > 0 &&
           period_us == rate_out->period_s * INT64_C(1000000);
}
