#include "workflow/time/calendar.h"

enum { DAY_SECONDS = 86400, ERA_DAYS = 146097, ERA_YEARS = 400 };

/* Days since 1970-01-01 of the first of a month (from 0). Years are counted from March, so that the
 * leap day is the last of its year. */
static int64_t month_days(int64_t year, int month)
{
    const int64_t shifted = month < 2 ? year - 1 : year;
    const int64_t era = floor_divide(shifted, ERA_YEARS);
    const int64_t year_of_era = shifted - era * ERA_YEARS;
    const int64_t month_from_march = (month + 10) % 12;
    const int64_t day_of_year = (153 * month_from_march + 2) / 5;
    const int64_t day_of_era =
        year_of_era * 365 + year_of_era / 4 - year_of_era / 100 + day_of_year;
    return era * ERA_DAYS + day_of_era - 719468;
}

struct civil civil_of_seconds(int64_t seconds)
{
    const int64_t days = floor_divide(seconds, DAY_SECONDS);
    const int rest = (int)(seconds - days * DAY_SECONDS);
    struct civil civil = {.hour = rest / 3600, .minute = rest / 60 % 60, .second = rest % 60};
    civil.year = 1970 + floor_divide(days * ERA_YEARS, ERA_DAYS);
    while (month_days(civil.year, 0) > days)
        civil.year--;
    while (month_days(civil.year + 1, 0) <= days)
        civil.year++;
    civil.yearday = (int)(days - month_days(civil.year, 0));
    while (civil.month < 11 && month_days(civil.year, civil.month + 1) <= days)
        civil.month++;
    civil.day = 1 + (int)(days - month_days(civil.year, civil.month));
    civil.weekday = (int)(days + 4 - floor_divide(days + 4, 7) * 7);
    return civil;
}

int64_t civil_seconds(const struct civil *civil)
{
    const int64_t years = floor_divide(civil->month, 12);
    const int64_t days =
        month_days(civil->year + years, (int)(civil->month - years * 12)) + civil->day - 1;
    return ((days * 24 + civil->hour) * 60 + civil->minute) * 60 + civil->second;
}
