#include "programs/stats/periods.h"

#include "workflow/time/calendar.h"
#include "workflow/time/timestamp.h"
#include "workflow/time/zone.h"

enum { DAY_S = 86400 };

static const struct {
    const char *name;
    uint64_t ms;
} intervals[] = {[INTERVAL_MINUTE] = {"minute", MINUTE_MS},
                 [INTERVAL_HOUR] = {"hour", HOUR_MS},
                 [INTERVAL_DAY] = {"day", DAY_MS},
                 [INTERVAL_WEEK] = {"week", 7 * DAY_MS},
                 [INTERVAL_MONTH] = {"month", 30 * DAY_MS}};

struct calendar {
    const struct progress *progress;
    struct zone zone;
    enum interval interval;
};

static int64_t day_of(const struct calendar *calendar, uint64_t ms)
{
    const int64_t utc_s = (int64_t)(ms / 1000);
    return floor_divide(utc_s + zone_ahead_s(&calendar->zone, utc_s), DAY_S);
}

/* Returns the start of the stored row that has the local midnight. */
static uint64_t midnight_ms(const struct calendar *calendar, int64_t day)
{
    const int64_t utc_s = zone_utc_s(&calendar->zone, day * DAY_S);
    return utc_s > 0 ? hour_part_begin_ms(calendar->progress, (uint64_t)utc_s * 1000) : 0;
}

/* Returns the last day that starts at or before `ms`. */
static int64_t day_before(const struct calendar *calendar, uint64_t ms)
{
    int64_t day = day_of(calendar, ms) + 1;
    while (midnight_ms(calendar, day) > ms)
        day--;
    return day;
}

static bool is_first_day(enum interval interval, int64_t day)
{
    const struct civil civil = civil_of_seconds(day * DAY_S);
    return interval == INTERVAL_WEEK ? civil.weekday == 1
                                     : interval != INTERVAL_MONTH || civil.day == 1;
}

/* Returns the start of the interval that has `ms`. A local midnight also divides an hour. */
static uint64_t interval_begin_ms(const struct calendar *calendar, enum interval interval,
                                  uint64_t ms)
{
    if (interval == INTERVAL_MINUTE)
        return ms / MINUTE_MS * MINUTE_MS;
    const uint64_t day_ms = midnight_ms(calendar, day_before(calendar, ms));
    return interval == INTERVAL_HOUR && day_ms < ms / HOUR_MS * HOUR_MS ? ms / HOUR_MS * HOUR_MS
                                                                        : day_ms;
}

static uint64_t interval_end_ms(const struct calendar *calendar, enum interval interval,
                                uint64_t ms)
{
    if (interval == INTERVAL_MINUTE)
        return (ms / MINUTE_MS + 1) * MINUTE_MS;
    int64_t day = day_before(calendar, ms) + 1;
    while (!is_first_day(interval, day))
        day++;
    const uint64_t day_ms = midnight_ms(calendar, day), hour_ms = (ms / HOUR_MS + 1) * HOUR_MS;
    return interval == INTERVAL_HOUR && hour_ms < day_ms ? hour_ms : day_ms;
}

static enum pawl_error time_read(struct bytes query, const char *name, uint64_t *ms,
                                 struct pawl_diag *diag)
{
    const struct bytes text = value_map_string(query, bytes_string(name));
    int64_t us = 0;
    const char *problem = text.size > 0 ? timestamp_parse(text, &us) : NULL;
    if (problem != NULL)
        return diag_fail(diag, PAWL_E_INVALID,
                         "'%s' must be a timestamp such as 2026-12-31T23:59:00Z; in a URL, write "
                         "+ as %%2B",
                         name);
    if (text.size > 0)
        *ms = us > 0 ? (uint64_t)us / 1000 : 0;
    return PAWL_OK;
}

static enum pawl_error interval_choose(struct calendar *calendar, struct bytes name,
                                       uint64_t from_ms, uint64_t until_ms, struct pawl_diag *diag)
{
    const uint64_t span_ms = until_ms - from_ms;
    const bool has_minutes = from_ms >= calendar->progress->minutes_from_ms;
    calendar->interval = span_ms <= 3 * HOUR_MS && has_minutes ? INTERVAL_MINUTE
                         : span_ms <= 8 * DAY_MS               ? INTERVAL_HOUR
                                                               : INTERVAL_DAY;
    for (enum interval each = INTERVAL_MINUTE; each <= INTERVAL_MONTH; each++)
        if (bytes_equal(name, bytes_string(intervals[each].name)))
            calendar->interval = each;
    if (calendar->interval == INTERVAL_MINUTE && !has_minutes)
        return diag_fail(diag, PAWL_E_INVALID,
                         "sums by minute are kept for two days; use a later 'from' or the "
                         "interval 'hour'");
    return PAWL_OK;
}

/* Weeks and months widen a range only to whole days, so that the totals do not depend on them. */
static enum pawl_error range_divide(struct periods *periods, const struct calendar *calendar,
                                    uint64_t from_ms, uint64_t until_ms, struct pawl_diag *diag)
{
    const enum interval unit =
        calendar->interval < INTERVAL_DAY ? calendar->interval : INTERVAL_DAY;
    const uint64_t kept_from_ms = calendar->progress->hours_from_ms;
    uint64_t at_ms = interval_begin_ms(calendar, unit, from_ms);
    until_ms = until_ms > from_ms ? interval_end_ms(calendar, unit, until_ms - 1) : at_ms;
    at_ms = at_ms > kept_from_ms ? at_ms : kept_from_ms;
    periods->from_ms[0] = at_ms;
    for (periods->count = 0; at_ms < until_ms;) {
        if (periods->count == INTERVALS_MAX || until_ms - at_ms > 10 * INTERVALS_MAX * DAY_MS)
            return diag_fail(diag, PAWL_E_INVALID,
                             "the range has more than %d intervals or 40 years; shorten it, or "
                             "choose a longer interval",
                             INTERVALS_MAX);
        at_ms = interval_end_ms(calendar, calendar->interval, at_ms);
        periods->from_ms[++periods->count] = at_ms < until_ms ? at_ms : until_ms;
    }
    return PAWL_OK;
}

enum pawl_error periods_read(struct periods *periods, struct bytes query,
                             const struct progress *progress, const struct zones *zones,
                             uint64_t now_ms, struct pawl_diag *diag)
{
    const struct bytes zone = value_map_string(query, BYTES_LITERAL("timeZone"));
    struct calendar calendar = {.progress = progress};
    uint64_t until_ms = now_ms;
    periods->zone_name = zone.size > 0 ? zone : BYTES_LITERAL("UTC");
    if (!zone_use(&(struct zone_uses){.zones = zones}, periods->zone_name, &calendar.zone))
        return diag_fail(diag, PAWL_E_INVALID,
                         "the statistics reader does not know the time zone '%.*s'; use a name "
                         "such as Europe/Zurich, or an offset such as -05:00",
                         (int)zone.size, (const char *)zone.data);
    TRY(time_read(query, "until", &until_ms, diag));
    uint64_t from_ms = until_ms > DAY_MS ? until_ms - DAY_MS : 0;
    TRY(time_read(query, "from", &from_ms, diag));
    if (from_ms >= until_ms)
        return diag_fail(diag, PAWL_E_INVALID, "'from' must be before 'until' (default: now)");
    from_ms = from_ms > progress->hours_from_ms ? from_ms : progress->hours_from_ms;
    until_ms = until_ms > progress->hours_from_ms ? until_ms : progress->hours_from_ms;
    TRY(interval_choose(&calendar, value_map_string(query, BYTES_LITERAL("interval")), from_ms,
                        until_ms, diag));
    periods->interval = calendar.interval;
    periods->interval_name = intervals[calendar.interval].name;
    periods->interval_ms = intervals[calendar.interval].ms;
    return range_divide(periods, &calendar, from_ms, until_ms, diag);
}
