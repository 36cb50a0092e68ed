/* Calendar arithmetic in a time zone: days, working days, months, and a time of day.
 *
 * The input is a date, a timestamp, or seconds since 1970. A date belongs to no zone and stays a
 * date. The others keep their local time of day, and become a timestamp in UTC.
 */
#include <math.h>

#include "workflow/expression/builtins/builtin.h"
#include "workflow/expression/data/civil.h"
#include "workflow/expression/data/failure.h"
#include "workflow/expression/data/number.h"
#include "workflow/time/timestamp.h"
#include "workflow/time/zone.h"

enum { DAY_S = 86400, DATE_BYTES = 10, COUNT_MAX = 100000, YEAR_MIN = 1000, YEAR_MAX = 9999 };

struct local_time {
    struct zone zone;
    int64_t day;    /* since 1970 */
    int64_t second; /* of the day */
    bool is_date;
};

static bool seconds_read(struct work *work, struct datum input, int64_t *seconds_out)
{
    int64_t us;
    if (datum_is_number(input) && fabs(number_real(input)) <= (double)CIVIL_SECONDS_MAX) {
        *seconds_out = (int64_t)floor(number_real(input));
        return true;
    }
    if (input.kind != DATUM_STRING || timestamp_parse(datum_bytes(input), &us) != NULL)
        return work_fail(work, "%v is not a date or a timestamp", &input);
    *seconds_out = floor_divide(us, 1000000);
    return work_charge_elements(work, input.size);
}

static bool local_read(struct work *work, struct datum input, struct local_time *local)
{
    int64_t seconds = 0;
    if (!seconds_read(work, input, &seconds))
        return false;
    local->is_date = input.kind == DATUM_STRING && input.size <= DATE_BYTES;
    if (!local->is_date)
        seconds += zone_ahead_s(&local->zone, seconds);
    local->day = floor_divide(seconds, DAY_S);
    local->second = seconds - local->day * DAY_S;
    return true;
}

static bool local_write(struct work *work, const struct local_time *local, struct datum *output_out)
{
    struct text text = {.work = work};
    const int64_t seconds = local->day * DAY_S + local->second;
    const struct civil civil =
        civil_of_seconds(local->is_date ? seconds : zone_utc_s(&local->zone, seconds));
    if (civil.year < YEAR_MIN || civil.year > YEAR_MAX)
        return work_fail(work, "the date is outside the years 1000 to 9999");
    civil_format(&text, bytes_string(local->is_date ? "%F" : "%FT%TZ"), &civil, 0);
    return text_take(&text, output_out);
}

static bool count_read(struct work *work, struct datum count, int *count_out)
{
    const double real = datum_is_number(count) ? number_real(count) : 0.5;
    if (floor(real) != real || fabs(real) > COUNT_MAX)
        return work_fail(work, "%v is not a whole number between -100000 and 100000", &count);
    *count_out = (int)real;
    return true;
}

bool calendar_add_days(struct work *work, struct datum input, const struct datum *arguments,
                       struct datum *output_out)
{
    struct local_time local;
    int count = 0;
    if (!date_zone_of(work, arguments[1], &local.zone) || !local_read(work, input, &local) ||
        !count_read(work, arguments[0], &count))
        return false;
    local.day += count;
    return local_write(work, &local, output_out);
}

bool calendar_add_months(struct work *work, struct datum input, const struct datum *arguments,
                         struct datum *output_out)
{
    struct local_time local;
    int count = 0;
    if (!date_zone_of(work, arguments[1], &local.zone) || !local_read(work, input, &local) ||
        !count_read(work, arguments[0], &count))
        return false;
    struct civil same = civil_of_seconds(local.day * DAY_S);
    same.month += count;
    const struct civil next_month = {.year = same.year, .month = same.month + 1, .day = 1};
    const int64_t day = civil_seconds(&same) / DAY_S, last = civil_seconds(&next_month) / DAY_S - 1;
    local.day = day < last ? day : last;
    return local_write(work, &local, output_out);
}

static bool workday_check(struct work *work, const struct local_time *local, struct datum holidays,
                          bool *is_workday_out)
{
    const int weekday = civil_of_seconds(local->day * DAY_S).weekday;
    struct local_time holiday = *local;
    *is_workday_out = weekday != 0 && weekday != 6;
    for (uint32_t i = 0; i < holidays.size && *is_workday_out; i++) {
        if (!local_read(work, holidays.items->at[i], &holiday))
            return false;
        *is_workday_out = holiday.day != local->day;
    }
    return work_charge(work, 2);
}

bool calendar_add_workdays(struct work *work, struct datum input, const struct datum *arguments,
                           struct datum *output_out)
{
    struct local_time local;
    struct datum holidays = arguments[1];
    int count = 0;
    if (holidays.kind != DATUM_ARRAY)
        return work_fail(work, "the holidays must be an array of dates, not %v", &holidays);
    if (!date_zone_of(work, arguments[2], &local.zone) || !local_read(work, input, &local) ||
        !count_read(work, arguments[0], &count) || !datum_open(work, holidays, &holidays))
        return false;
    if (count == 0) { /* the first working day after yesterday */
        local.day--;
        count = 1;
    }
    const int step = count < 0 ? -1 : 1;
    while (count != 0) {
        bool is_workday;
        local.day += step;
        if (!workday_check(work, &local, holidays, &is_workday))
            return false;
        count -= is_workday ? step : 0;
    }
    return local_write(work, &local, output_out);
}

bool calendar_at_time(struct work *work, struct datum input, const struct datum *arguments,
                      struct datum *output_out)
{
    const struct datum given = arguments[0];
    struct local_time local;
    struct civil civil;
    if (given.kind != DATUM_STRING || given.size >= sizeof "00:00:00" ||
        (!civil_parse(datum_bytes(given), BYTES_LITERAL("%H:%M"), &civil) &&
         !civil_parse(datum_bytes(given), BYTES_LITERAL("%H:%M:%S"), &civil)))
        return work_fail(work, "%v is not a time of day such as \"09:00\"", &given);
    if (!date_zone_of(work, arguments[1], &local.zone) || !local_read(work, input, &local))
        return false;
    local.second = (civil.hour * 60 + civil.minute) * 60 + civil.second;
    local.is_date = false;
    return local_write(work, &local, output_out);
}
