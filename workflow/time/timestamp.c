#include "workflow/time/timestamp.h"

#include "proto/base/suggestion.h"
#include "workflow/time/calendar.h"
#include "workflow/time/scan.h"

/* With separators, the leading zero of a field is optional. */
static bool scan_field(struct bytes *text, const char *separator, int *number_out)
{
    if (separator[0] == '\0')
        return scan_digits(text, 2, number_out) == 2;
    return scan_any(text, separator) && scan_digits(text, 2, number_out) > 0;
}

static bool scan_date(struct bytes *text, struct civil *civil, bool *is_compact_out)
{
    int year;
    if (scan_digits(text, 4, &year) != 4 || text->size == 0)
        return false;
    *is_compact_out = text->data[0] != '-';
    const char *separator = *is_compact_out ? "" : "-";
    if (!scan_field(text, separator, &civil->month) || !scan_field(text, separator, &civil->day))
        return false;
    civil->year = year;
    civil->month--;
    return true;
}

static bool scan_time(struct bytes *text, bool is_compact, struct civil *civil, int *us_out)
{
    const char *separator = is_compact ? "" : ":";
    if (scan_digits(text, 2, &civil->hour) == 0 || !scan_field(text, separator, &civil->minute))
        return false;
    struct bytes rest = *text;
    int second;
    if (!scan_field(&rest, separator, &second))
        return true;
    civil->second = second;
    *text = rest;
    return !scan_any(text, ".,") || scan_fraction(text, us_out);
}

bool timestamp_parse_offset(struct bytes text, int32_t *seconds_out)
{
    const bool is_west = scan_any(&text, "-");
    int hours, minutes = 0;
    if ((!is_west && !scan_any(&text, "+")) || scan_digits(&text, 2, &hours) != 2)
        return false;
    if ((scan_any(&text, ":") || text.size > 0) && scan_digits(&text, 2, &minutes) != 2)
        return false;
    *seconds_out = (is_west ? -60 : 60) * (hours * 60 + minutes);
    return text.size == 0 && hours < 24 && minutes < 60;
}

static bool is_utc(struct bytes text)
{
    return text.size == 0 || word_is(text, "z") || word_is(text, "utc") || word_is(text, "gmt");
}

static const char *parse(struct bytes text, bool needs_offset, int64_t *us_out)
{
    static const char expected[] = "expected a date such as 2026-12-31, 2026-12-31T23:59Z or "
                                   "2026-12-31T23:59:59+01:00";
    struct civil civil = {.year = 0};
    int32_t offset_s = 0;
    int us = 0;
    bool is_compact;
    /* Eight digits alone are as likely to be seconds since 1970 as a date. */
    if (!scan_date(&text, &civil, &is_compact) || (is_compact && text.size == 0))
        return expected;
    if (text.size > 0 && (!scan_any(&text, "Tt ") || !scan_time(&text, is_compact, &civil, &us)))
        return expected;
    scan_spaces(&text);
    if (needs_offset && text.size == 0)
        return "expected a time that ends with Z or an offset, such as 2026-12-31T09:00+01:00";
    if (!is_utc(text) && !timestamp_parse_offset(text, &offset_s))
        return "the time must end with Z or with an offset such as +01:00";
    const struct civil date = {.year = civil.year, .month = civil.month, .day = civil.day};
    const struct civil normalized = civil_of_seconds(civil_seconds(&date));
    if (normalized.month != date.month || normalized.day != date.day)
        return "that date does not exist";
    if (civil.hour > 23 || civil.minute > 59 || civil.second > 60)
        return "that time of day does not exist";
    *us_out = (civil_seconds(&civil) - offset_s) * 1000000 + us;
    return NULL;
}

const char *timestamp_parse(struct bytes text, int64_t *us_out)
{
    return parse(text, false, us_out);
}

const char *timestamp_parse_instant(struct bytes text, uint64_t *us_out)
{
    int64_t us;
    const char *problem = parse(text, true, &us);
    if (problem != NULL)
        return problem;
    if (us <= 0)
        return "that time is not after 1970; it may be a zero value";

    *us_out = (uint64_t)us;
    return NULL;
}
