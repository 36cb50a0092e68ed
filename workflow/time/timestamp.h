/* The timestamp parser for queries, options, scenarios, events and `fromdate`.
 *
 * It reads RFC 3339 and its common variants:
 *
 *     2026-12-31                      midnight
 *     2026-12-31 23:59                without an offset: UTC
 *     2026-12-31T23:59:59.123+01:00   also Z, UTC, +0100 and +01
 *     20261231T235959Z                as in the names of archive files
 */
#ifndef PAWL_WORKFLOW_TIME_TIMESTAMP_H
#define PAWL_WORKFLOW_TIME_TIMESTAMP_H

#include "proto/base/bytes.h"

/* Returns NULL and the microseconds since 1970, or the reason why `text` is not a timestamp. */
const char *timestamp_parse(struct bytes text, int64_t *us_out);
/* The same for a time at which something is to happen. It must have an offset, because its author
 * would otherwise mean a local time. The result is never 0. */
const char *timestamp_parse_instant(struct bytes text, uint64_t *us_out);
/* Reads an offset from UTC: +01:00, -0530 or +01. Returns false if `text` is anything else. */
bool timestamp_parse_offset(struct bytes text, int32_t *seconds_out);

#endif
