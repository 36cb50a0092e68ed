#include "workflow/time/cron.h"

#include "workflow/time/calendar.h"

enum {
    DAY_S = 86400,
    DAYS_MAX = 366 * 8 + 1, /* from one 29 February to the next */
    SUNDAY_AGAIN = 7
};

/* ---- reading ---- */

static const struct cron_field {
    int least, most;
    const char *names; /* three letters each, from `least` on */
    const char *problem;
} fields[] = {
    {0, 59, "", "the minute must be 0 to 59"},
    {0, 23, "", "the hour must be 0 to 23"},
    {1, 31, "", "the day must be 1 to 31"},
    {1, 12, "JANFEBMARAPRMAYJUNJULAUGSEPOCTNOVDEC", "the month must be 1 to 12, or JAN to DEC"},
    {0, 7, "SUNMONTUEWEDTHUFRISAT", "the weekday must be 0 (Sunday) to 6, or SUN to SAT"},
};
enum { FIELDS = sizeof fields / sizeof fields[0] };

/* In capitals or not. */
static bool is_name(const uint8_t *text, const char *name)
{
    for (int i = 0; i < 3; i++)
        if ((text[i] & ~0x20) != name[i])
            return false;
    return true;
}

static bool number_take(const struct cron_field *field, struct bytes *text, int *number_out)
{
    int number = 0;
    size_t used = 0;
    for (size_t i = 0; field->names[i] != '\0' && text->size >= 3; i += 3)
        if (is_name(text->data, field->names + i)) {
            *number_out = field->least + (int)(i / 3);
            *text = bytes_of(text->data + 3, text->size - 3);
            return true;
        }
    while (used < text->size && used < 3 && text->data[used] >= '0' && text->data[used] <= '9')
        number = number * 10 + text->data[used++] - '0';
    *text = bytes_of(text->data + used, text->size - used);
    *number_out = number;
    return used > 0 && number >= field->least && number <= field->most;
}

static bool character_take(struct bytes *text, uint8_t character)
{
    if (text->size == 0 || text->data[0] != character)
        return false;
    *text = bytes_of(text->data + 1, text->size - 1);
    return true;
}

/* "*", "5", "9-17", each with "/2" behind it: "5/2" goes on to the end. A week may end with Sunday,
 * as in "FRI-SUN". */
static bool range_take(const struct cron_field *field, struct bytes *text, uint64_t *bits)
{
    static const struct cron_field steps = {1, 999, "", ""};
    int first = field->least, last = field->most, step = 1;
    const bool is_all = character_take(text, '*');
    if (!is_all) {
        if (!number_take(field, text, &first))
            return false;
        last = first;
        if (character_take(text, '-') && !number_take(field, text, &last))
            return false;
        if (last == 0 && field->most == SUNDAY_AGAIN)
            last = first == 0 ? 0 : SUNDAY_AGAIN;
        if (last < first)
            return false;
    }
    if (character_take(text, '/')) {
        if (!number_take(&steps, text, &step))
            return false;
        last = last == first ? field->most : last;
    }
    for (int at = first; at <= last; at += step)
        *bits |= (uint64_t)1 << at;
    return true;
}

static bool field_read(const struct cron_field *field, struct bytes text, uint64_t *bits_out)
{
    *bits_out = 0;
    do {
        if (!range_take(field, &text, bits_out))
            return false;
    } while (character_take(&text, ','));
    return text.size == 0;
}

static struct bytes short_for(struct bytes text)
{
    static const struct {
        const char *name, *fields;
    } names[] = {{"@hourly", "0 * * * *"},  {"@daily", "0 0 * * *"},   {"@midnight", "0 0 * * *"},
                 {"@weekly", "0 0 * * 0"},  {"@monthly", "0 0 1 * *"}, {"@yearly", "0 0 1 1 *"},
                 {"@annually", "0 0 1 1 *"}};
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++)
        if (bytes_equal(text, bytes_string(names[i].name)))
            return bytes_string(names[i].fields);
    return text;
}

/* The next word of the text; no bytes: there is none. */
static struct bytes word_take(struct bytes *text)
{
    size_t begin = 0;
    while (begin < text->size && text->data[begin] == ' ')
        begin++;
    size_t end = begin;
    while (end < text->size && text->data[end] != ' ')
        end++;
    const struct bytes word = bytes_of(text->data + begin, end - begin);
    *text = bytes_of(text->data + end, text->size - end);
    return word;
}

/* Some month that it names has a day that it names. */
static bool has_date(const struct cron *cron)
{
    static const uint8_t lengths[] = {31, 29, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31};
    for (int month = 0; month < 12; month++)
        if ((cron->months >> (month + 1) & 1) != 0 &&
            (cron->days & (((uint64_t)2 << lengths[month]) - 1)) != 0)
            return true;
    return false;
}

bool cron_read(struct bytes text, struct cron *cron_out, const char **problem_out)
{
    uint64_t bits[FIELDS];
    struct bytes words[FIELDS];
    text = short_for(text);
    for (size_t i = 0; i < FIELDS; i++) {
        words[i] = word_take(&text);
        *problem_out = words[i].size == 0
                           ? "it needs five fields: minute, hour, day, month, weekday"
                           : fields[i].problem;
        if (words[i].size == 0 || !field_read(&fields[i], words[i], &bits[i]))
            return false;
    }
    *problem_out = "it needs exactly five fields: minute, hour, day, month, weekday; seconds are "
                   "not supported";
    if (word_take(&text).size > 0)
        return false;
    *cron_out = (struct cron){.minutes = bits[0],
                              .hours = (uint32_t)bits[1],
                              .days = (uint32_t)bits[2],
                              .months = (uint16_t)bits[3],
                              .weekdays = (uint8_t)((bits[4] | bits[4] >> 7) & 0x7f),
                              .is_hourly = bits[1] == ((uint64_t)1 << 24) - 1,
                              .has_days = words[2].data[0] != '*',
                              .has_weekdays = words[4].data[0] != '*'};
    *problem_out = "none of its months has that day, so it would never fire";
    return has_date(cron_out) || cron_out->has_weekdays;
}

/* ---- the next time ---- */

static bool is_day(const struct cron *cron, const struct civil *day)
{
    const bool is_date = (cron->days >> day->day & 1) != 0;
    const bool is_weekday = (cron->weekdays >> day->weekday & 1) != 0;
    if ((cron->months >> (day->month + 1) & 1) == 0)
        return false;
    return cron->has_days && cron->has_weekdays ? is_date || is_weekday : is_date && is_weekday;
}

/* The offsets from UTC before and after a day. They differ if clocks change near it. */
struct offsets {
    int32_t least_s, most_s;
};

static struct offsets offsets_around(const struct zone *zone, int64_t day_s)
{
    const int32_t before_s = zone_ahead_s(zone, day_s - DAY_S);
    const int32_t after_s = zone_ahead_s(zone, day_s + 2 * DAY_S);
    return before_s < after_s ? (struct offsets){before_s, after_s}
                              : (struct offsets){after_s, before_s};
}

/* The first moment behind after_s at which clocks on the wall show that. INT64_MAX: they do not. */
static int64_t moment_s(const struct cron *cron, const struct zone *zone, struct offsets offsets,
                        int64_t local_s, int64_t after_s)
{
    const int64_t early_s = local_s - offsets.most_s, late_s = local_s - offsets.least_s;
    if (early_s == late_s || late_s <= after_s)
        return late_s > after_s ? late_s : INT64_MAX;
    const bool is_early = early_s + zone_ahead_s(zone, early_s) == local_s;
    const bool is_late = late_s + zone_ahead_s(zone, late_s) == local_s;
    if (is_early && early_s > after_s)
        return early_s;
    const bool is_wanted = cron->is_hourly ? is_late : !is_early; /* the hour left out included */
    return is_wanted ? late_s : INT64_MAX;
}

static int64_t first_of_day_s(const struct cron *cron, const struct zone *zone, int64_t day_s,
                              int64_t after_s)
{
    const struct offsets offsets = offsets_around(zone, day_s);
    int64_t first_s = INT64_MAX;
    for (int hour = 0; hour < 24; hour++)
        for (int minute = 0; minute < 60 && (cron->hours >> hour & 1) != 0; minute++) {
            if ((cron->minutes >> minute & 1) == 0)
                continue;
            const int64_t at_s =
                moment_s(cron, zone, offsets, day_s + hour * 3600 + minute * 60, after_s);
            first_s = at_s < first_s ? at_s : first_s;
        }
    return first_s;
}

int64_t cron_next_s(const struct cron *cron, const struct zone *zone, int64_t after_s)
{
    const int64_t local_s = after_s + zone_ahead_s(zone, after_s);
    int64_t day_s =
        local_s - local_s % DAY_S - DAY_S; /* what was put off may be of the day before */
    for (int i = 0; i < DAYS_MAX; i++, day_s += DAY_S) {
        const struct civil day = civil_of_seconds(day_s);
        const int64_t at_s =
            is_day(cron, &day) ? first_of_day_s(cron, zone, day_s, after_s) : INT64_MAX;
        if (at_s != INT64_MAX)
            return at_s;
    }
    return INT64_MAX;
}

/* ---- counting ---- */

/* A time in an hour that is left out can coincide with one of the next hour, and counts once. */
static uint64_t count_of_day(const struct cron *cron, const struct zone *zone, int64_t day_s,
                             int64_t after_s, int64_t until_s)
{
    const struct offsets offsets = offsets_around(zone, day_s);
    const int64_t begin_s = day_s - offsets.most_s, end_s = day_s + DAY_S - offsets.least_s;
    bool is_counted[3 * DAY_S / 60] = {false};
    uint64_t count = 0;
    if (end_s <= after_s || begin_s >= until_s)
        return 0;
    if (offsets.least_s == offsets.most_s && begin_s > after_s && end_s <= until_s)
        return (uint64_t)__builtin_popcountll(cron->minutes) *
               (uint64_t)__builtin_popcount(cron->hours);
    for (int minute = 0; minute < DAY_S / 60; minute++) {
        int64_t at_s = after_s;
        if ((cron->hours >> minute / 60 & 1) == 0 || (cron->minutes >> minute % 60 & 1) == 0)
            continue;
        while ((at_s = moment_s(cron, zone, offsets, day_s + minute * 60, at_s)) < until_s) {
            bool *is_known = &is_counted[(size_t)(at_s - begin_s) / 60 % sizeof is_counted];
            count += !*is_known;
            *is_known = true;
        }
    }
    return count;
}

uint64_t cron_count(const struct cron *cron, const struct zone *zone, int64_t after_s,
                    int64_t until_s)
{
    uint64_t count = 0;
    for (int64_t day_s = after_s - after_s % DAY_S - 2 * DAY_S; day_s < until_s + 2 * DAY_S;
         day_s += DAY_S) {
        const struct civil day = civil_of_seconds(day_s);
        count += is_day(cron, &day) ? count_of_day(cron, zone, day_s, after_s, until_s) : 0;
    }
    return count;
}
