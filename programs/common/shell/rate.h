/* Rates on the command line. */
#ifndef PAWL_SHELL_RATE_H
#define PAWL_SHELL_RATE_H

#include <stdbool.h>
#include <stdint.h>

struct rate {
    uint32_t count, period_s;
};

/* Parses "100/s", "5/m" or "20/h". A number alone is per second. */
bool rate_parse(const char *text, struct rate *rate_out);

#endif
