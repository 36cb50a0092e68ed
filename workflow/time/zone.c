#include "workflow/time/zone.h"

#include "workflow/time/calendar.h"
#include "workflow/time/timestamp.h"
#include "workflow/time/tzif.h"

enum { HOUR_S = 3600, DAY_S = 86400 };

/* ---- reading a rule ---- */

struct rule { /* what is left of it */
    const uint8_t *at, *end;
};

static bool take(struct rule *rule, uint8_t character)
{
    if (rule->at == rule->end || *rule->at != character)
        return false;
    rule->at++;
    return true;
}

static bool is_digit(uint8_t c)
{
    return c >= '0' && c <= '9';
}

static bool number_take(struct rule *rule, int least, int most, int *number_out)
{
    int number = 0;
    const uint8_t *begin = rule->at;
    while (rule->at < rule->end && is_digit(*rule->at) && number <= most)
        number = number * 10 + *rule->at++ - '0';
    *number_out = number;
    return rule->at > begin && number >= least && number <= most;
}

/* hh[:mm[:ss]], signed. */
static bool time_take(struct rule *rule, int hours_max, int32_t *seconds_out)
{
    int hours, minutes = 0, seconds = 0;
    const bool is_negative = take(rule, '-');
    if (!is_negative)
        (void)take(rule, '+');
    if (!number_take(rule, 0, hours_max, &hours) ||
        (take(rule, ':') && (!number_take(rule, 0, 59, &minutes) ||
                             (take(rule, ':') && !number_take(rule, 0, 59, &seconds)))))
        return false;
    const int32_t whole = hours * HOUR_S + minutes * 60 + seconds;
    *seconds_out = is_negative ? -whole : whole;
    return true;
}

/* "CET" or "<+03>". */
static bool name_take(struct rule *rule)
{
    const uint8_t *begin = rule->at;
    const bool is_quoted = take(rule, '<');
    while (rule->at < rule->end) {
        const uint8_t c = *rule->at, lower = c | 0x20;
        const bool is_letter = lower >= 'a' && lower <= 'z';
        if (!is_letter && !(is_quoted && (is_digit(c) || c == '+' || c == '-')))
            break;
        rule->at++;
    }
    return rule->at - begin >= 3 && (!is_quoted || take(rule, '>'));
}

static bool change_take(struct rule *rule, struct zone_change *change)
{
    bool is_right;
    if (!take(rule, ','))
        return false;
    if (take(rule, 'M')) {
        change->kind = CHANGE_WEEKDAY;
        is_right = number_take(rule, 1, 12, &change->month) && take(rule, '.') &&
                   number_take(rule, 1, 5, &change->week) && take(rule, '.') &&
                   number_take(rule, 0, 6, &change->day);
    } else {
        change->kind = take(rule, 'J') ? CHANGE_DAY_OF_365 : CHANGE_DAY;
        is_right = number_take(rule, change->kind == CHANGE_DAY_OF_365 ? 1 : 0, 365, &change->day);
    }
    change->time_s = 2 * HOUR_S;
    return is_right && (!take(rule, '/') || time_take(rule, 167, &change->time_s));
}

/* False: that is no such rule. */
static bool zone_read(struct bytes text, struct zone *zone_out)
{
    struct rule rule = {.at = text.data, .end = text.data + text.size};
    struct zone zone = {.has_summer = false};
    int32_t west_s;
    if (!name_take(&rule) || !time_take(&rule, 24, &west_s))
        return false;
    zone.standard_s = -west_s;
    zone.summer_s = zone.standard_s + HOUR_S;
    if (rule.at < rule.end) {
        zone.has_summer = true;
        if (!name_take(&rule))
            return false;
        if (rule.at < rule.end && *rule.at != ',') {
            if (!time_take(&rule, 24, &west_s))
                return false;
            zone.summer_s = -west_s;
        }
        if (!change_take(&rule, &zone.begins) || !change_take(&rule, &zone.ends))
            return false;
    }
    *zone_out = zone;
    return rule.at == rule.end;
}

/* ---- asking it ---- */

/* When it comes in a year, by the wall clock, in seconds since 1970. */
static int64_t change_s(const struct zone_change *change, int64_t year)
{
    if (change->kind != CHANGE_WEEKDAY) {
        const bool is_past_leap_day =
            change->kind == CHANGE_DAY_OF_365 && civil_is_leap(year) && change->day > 59;
        const int day = change->day + is_past_leap_day + (change->kind == CHANGE_DAY ? 1 : 0);
        return civil_seconds(&(struct civil){.year = year, .day = day}) + change->time_s;
    }
    const struct civil first = {.year = year, .month = change->month - 1, .day = 1};
    const struct civil next = {.year = year, .month = change->month, .day = 1};
    const int64_t first_s = civil_seconds(&first), next_s = civil_seconds(&next);
    const int weekday = civil_of_seconds(first_s).weekday;
    int64_t day_s = first_s + (int64_t)((change->day - weekday + 7) % 7) * DAY_S;
    for (int week = 1; week < change->week && day_s + 7 * DAY_S < next_s; week++)
        day_s += 7 * DAY_S;
    return day_s + change->time_s;
}

int32_t zone_ahead_s(const struct zone *zone, int64_t utc_s)
{
    int32_t offset_s;
    if (tzif_offset(zone->table, utc_s, &offset_s))
        return offset_s;
    if (!zone->has_summer)
        return zone->standard_s;
    const int64_t year = civil_of_seconds(utc_s + zone->standard_s).year;
    const int64_t begin_s = change_s(&zone->begins, year) - zone->standard_s;
    const int64_t end_s = change_s(&zone->ends, year) - zone->summer_s;
    const bool is_summer =
        begin_s < end_s ? utc_s >= begin_s && utc_s < end_s : utc_s >= begin_s || utc_s < end_s;
    return is_summer ? zone->summer_s : zone->standard_s;
}

const struct zone_name *zone_named(const struct zones *zones, struct bytes name)
{
    size_t begin = 0, end = zones != NULL ? zones->count : 0;
    while (begin < end) {
        const size_t middle = begin + (end - begin) / 2;
        const int order = bytes_compare(zones->names[middle].name, name);
        if (order == 0)
            return &zones->names[middle];
        if (order < 0)
            begin = middle + 1;
        else
            end = middle;
    }
    return NULL;
}

struct bytes zone_rule(const struct zones *zones, struct bytes name)
{
    const struct zone_name *known = zone_named(zones, name);
    return known != NULL ? known->rule : name;
}

bool zone_find(const struct zones *zones, struct bytes name, struct zone *zone_out)
{
    int32_t offset_s = 0;
    if (name.size == 0 || bytes_equal(name, BYTES_LITERAL("UTC")) ||
        timestamp_parse_offset(name, &offset_s)) {
        *zone_out = (struct zone){.standard_s = offset_s};
        return true;
    }
    const struct zone_name *known = zone_named(zones, name);
    if (!zone_read(known != NULL ? known->rule : name, zone_out))
        return false;
    if (known != NULL)
        zone_out->table = known->table;
    return true;
}

int64_t zone_utc_s(const struct zone *zone, int64_t local_s)
{
    const int32_t before_s = zone_ahead_s(zone, local_s - DAY_S);
    const int32_t after_s = zone_ahead_s(zone, local_s + DAY_S);
    const int64_t early_s = local_s - (before_s > after_s ? before_s : after_s);
    const int64_t late_s = local_s - (before_s > after_s ? after_s : before_s);
    return early_s + zone_ahead_s(zone, early_s) == local_s ? early_s : late_s;
}

/* ---- zones that expressions use ---- */

bool zone_use(struct zone_uses *uses, struct bytes name, struct zone *zone_out)
{
    int32_t offset_s;
    if (bytes_equal(name, BYTES_LITERAL("UTC")) || timestamp_parse_offset(name, &offset_s))
        return zone_find(NULL, name, zone_out);
    const struct zone_name *known = uses != NULL ? zone_named(uses->zones, name) : NULL;
    if (known == NULL)
        return false;
    const size_t bit = (size_t)(known - uses->zones->names) % ZONE_USE_BITS;
    uses->used[bit / 64] |= (uint64_t)1 << bit % 64;
    uses->has_any = true;
    return zone_find(uses->zones, name, zone_out);
}

bool zone_is_used(const struct zone_uses *uses, size_t index)
{
    return (uses->used[index % ZONE_USE_BITS / 64] >> index % 64 & 1) != 0;
}

void zone_uses_add(struct zone_uses *uses, const struct zone_uses *more)
{
    uses->has_any |= more->has_any;
    for (size_t i = 0; i < ZONE_USE_BITS / 64; i++)
        uses->used[i] |= more->used[i];
}
