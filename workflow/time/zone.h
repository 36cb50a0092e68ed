/* Time zones: rules for local time, as TZ has them (POSIX.1-2017, 8.3):
 * "CET-1CEST,M3.5.0,M10.5.0/3".
 *
 * That is how a zone is ruled from now on, which is all that a schedule asks.
 */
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
    int32_t standard_s, summer_s; /* ahead of UTC */
    bool has_summer;
    struct zone_change begins, ends; /* summer time */
};

/* How far local time is ahead of UTC at a moment; seconds since 1970. */
int32_t zone_ahead_s(const struct zone *zone, int64_t utc_s);

/* The rule of a zone by its name; else the name, which may be a rule itself. */
struct bytes zone_rule(const struct zones *zones, struct bytes name);
/* By its name, or by the rule itself; zones NULL: none is known but UTC. False: there is none. */
bool zone_find(const struct zones *zones, struct bytes name, struct zone *zone_out);

#endif
