/* Time zones: the transitions of a TZif file, followed by a rule in the form of the TZ variable
 * (POSIX.1-2017, 8.3), such as "CET-1CEST,M3.5.0,M10.5.0/3". */
#ifndef PAWL_WORKFLOW_DEFINITION_ZONE_H
#define PAWL_WORKFLOW_DEFINITION_ZONE_H

#include "proto/base/zones.h"

/* A moment of each year, by the clock on the wall. */
struct zone_change {
    enum { CHANGE_WEEKDAY, CHANGE_DAY, CHANGE_DAY_OF_365 } kind;
    int month, week, day; /* WEEKDAY: 1 to 12, 1 to 5 (the last), 0 to 6; else day alone */
    int32_t time_s;       /* from that day's midnight; may be negative, or past its end */
};

struct zone {
    struct bytes table;           /* of tzif.h; the other members apply after its last transition */
    int32_t standard_s, summer_s; /* ahead of UTC */
    bool has_summer;
    struct zone_change begins, ends; /* summer time */
};

/* How far local time is ahead of UTC at a moment; seconds since 1970. */
int32_t zone_ahead_s(const struct zone *zone, int64_t utc_s);

/* Converts a wall-clock time to UTC as schedules do: a repeated time means its first occurrence,
 * and a skipped one moves forward by the length of the gap. */
int64_t zone_utc_s(const struct zone *zone, int64_t local_s);

/* Returns NULL if `zones`, which may be NULL, has no zone of that name. */
const struct zone_name *zone_named(const struct zones *zones, struct bytes name);
/* Finds UTC, an offset or one of uses->zones, and notes its use. It rejects POSIX rules, whose sign
 * is reversed. `uses` may be NULL. */
bool zone_use(struct zone_uses *uses, struct bytes name, struct zone *zone_out);
bool zone_is_used(const struct zone_uses *uses, size_t index);
void zone_uses_add(struct zone_uses *uses, const struct zone_uses *more);

/* The rule of a zone by its name; else the name, which may be a rule itself. */
struct bytes zone_rule(const struct zones *zones, struct bytes name);
/* By its name, by the rule itself or by an offset such as +02:00; zones NULL: none is known but
 * UTC. False: there is none. */
bool zone_find(const struct zones *zones, struct bytes name, struct zone *zone_out);

#endif
