/* Moments and spans of time, as people write them in queries. */
#ifndef PAWL_WORKFLOW_FILTER_MOMENT_H
#define PAWL_WORKFLOW_FILTER_MOMENT_H

#include "proto/base/bytes.h"

/* 2026-12-31, 2026-12-31T23:59, 2026-12-31T23:59:59.123Z, in UTC; microseconds since 1970. False:
 * it is none. */
bool moment_of_date(struct bytes text, uint64_t *us_out);
/* 90s, 15m, 2h, 30d, 2w. */
bool moment_span(struct bytes text, uint64_t *us_out);

#endif
