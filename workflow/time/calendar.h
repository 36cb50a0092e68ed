/* Arithmetic on the proleptic Gregorian calendar, in UTC. */
#ifndef PAWL_WORKFLOW_TIME_CALENDAR_H
#define PAWL_WORKFLOW_TIME_CALENDAR_H

#include <stdbool.h>
#include <stdint.h>

struct civil {
    int64_t year;
    int month; /* 0 to 11 */
    int day;   /* 1 to 31 */
    int hour, minute;
    int second;  /* 0 to 60 */
    int weekday; /* 0 to 6, from Sunday */
    int yearday; /* 0 to 365 */
};

/* Seconds since 1970 must be within plus or minus this bound, about 3 million years. */
#define CIVIL_SECONDS_MAX ((int64_t)100000000000000)

struct civil civil_of_seconds(int64_t seconds);
/* Returns seconds since 1970. Fields outside their range carry over, as with timegm. */
int64_t civil_seconds(const struct civil *civil);

static inline bool civil_is_leap(int64_t year)
{
    return year % 4 == 0 && (year % 100 != 0 || year % 400 == 0);
}

/* Divides by a positive number, rounding towards minus infinity. */
static inline int64_t floor_divide(int64_t a, int64_t b)
{
    return a / b - (a % b < 0);
}

#endif
