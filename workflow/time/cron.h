/* Cron: five fields that say at which minutes something happens: minute, hour, day of the month,
 * month, weekday.
 *
 * 1. A field is `*`, or a list of numbers and ranges, each with a step: "0,30", "9-17/2". Months
 * and weekdays have names too (JAN, MON), and 7 is Sunday. "@daily" and its like stand for all.
 * 2. If both days are restricted, either is enough.
 * 3. What falls into an hour that summer time leaves out comes an hour later, and what falls into
 * one that comes twice comes once, the first time. If the hour field covers all 24 hours,
 * however it is written, it follows the time that passes.
 */
#ifndef PAWL_WORKFLOW_DEFINITION_CRON_H
#define PAWL_WORKFLOW_DEFINITION_CRON_H

#include "workflow/time/zone.h"

struct cron {
    uint64_t minutes; /* a bit for each; so are the others */
    uint32_t hours, days;
    uint16_t months;
    uint8_t weekdays;
    bool is_hourly;              /* all 24 hours are set */
    bool has_days, has_weekdays; /* they are restricted */
};

/* False: problem_out says what is wrong, or that it would never come (30 February). */
bool cron_read(struct bytes text, struct cron *cron_out, const char **problem_out);
/* The first time behind a moment, both in seconds since 1970; INT64_MAX: none in eight years. */
int64_t cron_next_s(const struct cron *cron, const struct zone *zone, int64_t after_s);
/* Returns the number of times after `after_s` and before `until_s`, in one step per day. */
uint64_t cron_count(const struct cron *cron, const struct zone *zone, int64_t after_s,
                    int64_t until_s);

#endif
