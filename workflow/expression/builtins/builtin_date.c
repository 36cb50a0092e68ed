/* Dates: seconds since 1970, and jq's broken down time, an array of year, month (from 0),
 * day, hours, minutes, seconds, weekday (from Sunday) and day of the year (from 0). */
#include <math.h>

#include "workflow/expression/builtins/builtin.h"
#include "workflow/expression/data/civil.h"
#include "workflow/expression/data/failure.h"
#include "workflow/expression/data/number.h"
#include "workflow/time/timestamp.h"
#include "workflow/time/zone.h"

enum { BROKEN_DOWN_COUNT = 8, BROKEN_DOWN_NEEDED = 6 };

static bool push_all(struct work *work, const struct civil *civil, struct datum seconds,
                     struct datum *output_out)
{
    const struct datum parts[BROKEN_DOWN_COUNT] = {
        datum_integer(civil->year),    datum_integer(civil->month),   datum_integer(civil->day),
        datum_integer(civil->hour),    datum_integer(civil->minute),  seconds,
        datum_integer(civil->weekday), datum_integer(civil->yearday),
    };
    if (!datum_array_new(work, BROKEN_DOWN_COUNT, output_out))
        return false;
    for (int i = 0; i < BROKEN_DOWN_COUNT; i++) {
        if (!datum_array_push(work, output_out, parts[i]))
            return false;
    }
    return true;
}

static bool seconds_of(struct work *work, struct datum number, const char *who, double *seconds_out)
{
    if (!datum_is_number(number))
        return work_fail(work, "%s requires a number", who);
    *seconds_out = number_real(number);
    return fabs(*seconds_out) <= (double)CIVIL_SECONDS_MAX ||
           work_fail(work, "%v is out of the range of dates", &number);
}

static const struct zone utc = {.has_summer = false};

bool date_zone_of(struct work *work, struct datum name, struct zone *zone_out)
{
    enum { ZONE_UNITS = 24 }; /* for the search, and for three conversions */
    if (name.kind != DATUM_STRING)
        return work_fail(work, "a time zone must be a string, not %v", &name);
    if (!work_charge(work, ZONE_UNITS))
        return false;
    return zone_use(work->zones, datum_bytes(name), zone_out) ||
           work_fail(
               work,
               "unknown time zone \"%a\"; use an IANA name such as Europe/Berlin, which needs "
               "the package tzdata, or an offset such as +02:00",
               &name);
}

static bool break_down(struct work *work, struct datum input, const struct zone *zone,
                       const char *who, struct datum *output_out)
{
    double seconds;
    if (!seconds_of(work, input, who, &seconds))
        return false;
    const double whole = floor(seconds);
    const struct civil civil =
        civil_of_seconds((int64_t)whole + zone_ahead_s(zone, (int64_t)whole));
    return push_all(work, &civil, number_of_real(civil.second + (seconds - whole)), output_out);
}

bool date_gmtime(struct work *work, struct datum input, const struct datum *arguments,
                 struct datum *output_out)
{
    (void)arguments;
    return break_down(work, input, &utc, "gmtime()", output_out);
}

bool date_localtime_in(struct work *work, struct datum input, const struct datum *arguments,
                       struct datum *output_out)
{
    struct zone zone;
    return date_zone_of(work, arguments[0], &zone) &&
           break_down(work, input, &zone, "localtime/1", output_out);
}

/* A part of a broken down time, bounded so that sums of them cannot overflow. */
static bool part_of(struct work *work, struct datum array, uint32_t place, const char *who,
                    int64_t *part_out)
{
    enum { PART_MAX = 1000000 };
    const struct datum part = place < array.size ? array.items->at[place] : datum_integer(0);
    if (!datum_is_number(part))
        return work_fail(work, "%s requires parsed datetime inputs", who);
    *part_out = number_clamp(part);
    return (*part_out >= -PART_MAX && *part_out <= PART_MAX) ||
           work_fail(work, "%v is out of the range of dates", &part);
}

static bool civil_of(struct work *work, struct datum array, const char *who,
                     struct civil *civil_out)
{
    int64_t part[BROKEN_DOWN_COUNT];
    if (array.kind != DATUM_ARRAY)
        return work_fail(work, "%s requires array inputs", who);
    if (datum_count(array) < BROKEN_DOWN_NEEDED)
        return work_fail(work, "%s requires parsed datetime inputs", who);
    if (!datum_open(work, array, &array))
        return false;
    for (uint32_t i = 0; i < BROKEN_DOWN_COUNT; i++) {
        if (!part_of(work, array, i, who, &part[i]))
            return false;
    }
    *civil_out = (struct civil){.year = part[0],
                                .month = (int)part[1],
                                .day = (int)part[2],
                                .hour = (int)part[3],
                                .minute = (int)part[4],
                                .second = (int)part[5]};
    return true;
}

bool date_mktime(struct work *work, struct datum input, const struct datum *arguments,
                 struct datum *output_out)
{
    struct civil civil;
    (void)arguments;
    if (!civil_of(work, input, "mktime", &civil))
        return false;
    *output_out = datum_integer(civil_seconds(&civil));
    return true;
}

bool date_mktime_in(struct work *work, struct datum input, const struct datum *arguments,
                    struct datum *output_out)
{
    struct civil civil;
    struct zone zone;
    if (!date_zone_of(work, arguments[0], &zone) || !civil_of(work, input, "mktime", &civil))
        return false;
    *output_out = datum_integer(zone_utc_s(&zone, civil_seconds(&civil)));
    return true;
}

/* A broken down input is a local time of the zone. */
static bool format_in(struct work *work, struct datum input, struct datum format,
                      const struct zone *zone, const char *who, struct datum *output_out)
{
    struct civil civil;
    struct text text = {.work = work};
    double seconds = 0;
    if (format.kind != DATUM_STRING)
        return work_fail(work, "%s requires a string format", who);
    if (!datum_is_number(input) && input.kind != DATUM_ARRAY)
        return work_fail(work, "%s requires parsed datetime inputs", who);
    if (datum_is_number(input) ? !seconds_of(work, input, who, &seconds)
                               : !civil_of(work, input, who, &civil))
        return false;
    const int64_t utc_s =
        datum_is_number(input) ? (int64_t)floor(seconds) : zone_utc_s(zone, civil_seconds(&civil));
    const int32_t offset_s = zone_ahead_s(zone, utc_s);
    civil = civil_of_seconds(utc_s + offset_s);
    civil_format(&text, datum_bytes(format), &civil, offset_s);
    return text_take(&text, output_out) && work_charge_elements(work, format.size);
}

bool date_strftime(struct work *work, struct datum input, const struct datum *arguments,
                   struct datum *output_out)
{
    return format_in(work, input, arguments[0], &utc, "strftime/1", output_out);
}

bool date_strftime_in(struct work *work, struct datum input, const struct datum *arguments,
                      struct datum *output_out)
{
    struct zone zone;
    return date_zone_of(work, arguments[1], &zone) &&
           format_in(work, input, arguments[0], &zone, "strftime/2", output_out);
}

bool date_strptime(struct work *work, struct datum input, const struct datum *arguments,
                   struct datum *output_out)
{
    struct civil civil;
    if (input.kind != DATUM_STRING)
        return work_fail(work, "strptime/1 requires string inputs and arguments");
    if (arguments[0].kind != DATUM_STRING)
        return work_fail(work, "strptime/1 requires string inputs and arguments");
    if (!civil_parse(datum_bytes(input), datum_bytes(arguments[0]), &civil))
        return work_fail(work, "date \"%a\" does not match format \"%a\"", &input, &arguments[0]);
    return push_all(work, &civil, datum_integer(civil.second), output_out) &&
           work_charge_elements(work, (uint64_t)input.size + arguments[0].size);
}

/* Its errors are those of jq, where it is defined with strptime. */
bool date_from_text(struct work *work, struct datum input, const struct datum *arguments,
                    struct datum *output_out)
{
    const struct datum format = datum_text(BYTES_LITERAL("%Y-%m-%dT%H:%M:%SZ"));
    int64_t us;
    (void)arguments;
    if (input.kind != DATUM_STRING)
        return work_fail(work, "strptime/1 requires string inputs and arguments");
    if (!work_charge_elements(work, input.size))
        return false;
    if (timestamp_parse(datum_bytes(input), &us) != NULL)
        return work_fail(work, "date \"%a\" does not match format \"%a\"", &input, &format);
    const int64_t seconds = floor_divide(us, 1000000);
    *output_out = number_of_real((double)seconds + (double)(us - seconds * 1000000) / 1e6);
    return true;
}
