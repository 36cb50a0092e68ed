/* TZif files (RFC 8536): a table of transitions, and a rule for the time after the last one. */
#ifndef PAWL_WORKFLOW_TIME_TZIF_H
#define PAWL_WORKFLOW_TIME_TZIF_H

#include "proto/base/zones.h"

/* Returns true if `name`, relative to ZONES_DIRECTORY, may name a zone. */
bool tzif_name_is_valid(struct bytes name);
/* Checks a file and sets the table and the rule of `zone` to views into it. Returns false if the
 * file is malformed, has no rule or counts leap seconds. */
bool tzif_parse(struct bytes file, struct zone_name *zone);
/* Looks up the offset from UTC in a table from tzif_parse. Returns false if the rule applies. */
bool tzif_offset(struct bytes table, int64_t utc_s, int32_t *offset_s_out);

#endif
