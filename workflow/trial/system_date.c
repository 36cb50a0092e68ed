#include "workflow/trial/system_date.h"

#include <stdlib.h>

#include "workflow/definition/read/node.h"
#include "workflow/time/calendar.h"

enum {
    DAY_S = 86400,
    /* A function can add a period, such as a term of payment, to a date that it was given. */
    SUPPLIED_DAYS = 100,
    /* An ID must be very unlikely to pass for the current time. */
    TIMESTAMP_S = 60,
    DIGITS_MAX = 13,
    SEPARATOR_BYTES_MAX = 4, /* as in "4th January" or "4 de enero" */
};

/* The dates and timestamps to look for. Days and seconds count from 1970. */
struct period {
    int64_t first_day, last_day;
    int64_t first_s, last_s;
};

/* A number, or the English name of a month. */
struct part {
    int64_t number;
    size_t digits; /* 0 for a name */
};

/* ---- dates in values ---- */

static bool is_digit(uint8_t byte)
{
    return byte >= '0' && byte <= '9';
}

static bool is_letter(uint8_t byte)
{
    return (byte | 0x20) >= 'a' && (byte | 0x20) <= 'z';
}

/* Returns 1 to 12 for the name of a month or its abbreviation, and otherwise 0. */
static int month_of(struct bytes word)
{
    static const char *const names[] = {"january",   "february", "march",    "april",
                                        "may",       "june",     "july",     "august",
                                        "september", "october",  "november", "december"};
    for (int i = 0; i < 12 && word.size >= 3; i++) {
        size_t same = 0;
        while (same < word.size && (word.data[same] | 0x20) == names[i][same])
            same++;
        if (same == word.size)
            return i + 1;
    }
    return 0;
}

static bool has_date(const struct period *period, int64_t year, int64_t month, int64_t day)
{
    if (year < 1970 || year > 9999 || month < 1 || month > 12 || day < 1 || day > 31)
        return false;

    const struct civil civil = {.year = year, .month = (int)month - 1, .day = (int)day};
    const int64_t days = civil_seconds(&civil) / DAY_S;
    return days >= period->first_day && days <= period->last_day;
}

/* Accepts 20270104, and seconds or milliseconds since 1970. */
static bool has_number(const struct period *period, int64_t number)
{
    return has_date(period, number / 10000, number / 100 % 100, number % 100) ||
           (number >= period->first_s && number <= period->last_s) ||
           (number / 1000 >= period->first_s && number / 1000 <= period->last_s);
}

/* Accepts the orders of 2027-01-04, 4.1.2027 and Jan 4, 2027. */
static bool has_parts(const struct period *period, const struct part parts[3])
{
    const int64_t a = parts[0].number, b = parts[1].number, c = parts[2].number;
    return (parts[2].digits > 0 && has_date(period, a, b, c)) ||
           (parts[0].digits > 0 && has_date(period, c, b, a)) ||
           (parts[1].digits > 0 && has_date(period, c, a, b));
}

/* Reads the run of digits or letters, or else the byte, at `*at`. Its number is 0 if it is no part
 * of a date. */
static struct part part_take(struct bytes text, size_t *at)
{
    const size_t begin = *at;
    struct part part = {0};
    for (; *at < text.size && is_digit(text.data[*at]); ++*at)
        part.number = ++part.digits <= DIGITS_MAX ? part.number * 10 + (text.data[*at] - '0') : 0;
    if (part.digits > 0)
        return part;

    while (*at < text.size && is_letter(text.data[*at]))
        ++*at;
    part.number = month_of(bytes_of(text.data + begin, *at - begin));
    *at += *at == begin;
    return part;
}

static bool text_mentions(struct bytes text, const struct period *period)
{
    struct part parts[3] = {0};
    size_t previous_end = 0;
    for (size_t at = 0; at < text.size;) {
        const size_t begin = at;
        const struct part part = part_take(text, &at);
        if (part.number == 0)
            continue;

        const bool is_adjacent = begin - previous_end <= SEPARATOR_BYTES_MAX;
        parts[0] = parts[1];
        parts[1] = is_adjacent ? parts[2] : (struct part){0};
        parts[2] = part;
        previous_end = at;
        if (has_number(period, part.number) || has_parts(period, parts))
            return true;
    }
    return false;
}

static bool mentions(struct bytes value, const struct period *period)
{
    struct value_cursor cursor = value_cursor_of(value);
    struct part parts[3] = {0}; /* Jackson can write a date as an array of integers. */
    for (struct value_head head; value_next(&cursor, &head) == PAWL_OK;) {
        parts[0] = parts[1];
        parts[1] = parts[2];
        parts[2] = (struct part){0};
        if (head.kind == VALUE_INTEGER)
            parts[2] = (struct part){.number = head.integer, .digits = 1};
        else if (head.kind == VALUE_FLOAT && head.real > 0 && head.real < 1e15)
            parts[2] = (struct part){.number = (int64_t)head.real, .digits = 1};

        if (has_number(period, parts[2].number) ||
            has_date(period, parts[0].number, parts[1].number, parts[2].number) ||
            (head.kind == VALUE_STRING && text_mentions(head.bytes, period)))
            return true;
    }
    return false;
}

/* ---- requests ---- */

/* Today, in UTC or in the local zone. */
static struct period today_of(const struct system_date *date)
{
    const int64_t utc = date->seconds / DAY_S, local = (date->seconds + date->zone_s) / DAY_S;
    return (struct period){.first_day = utc < local ? utc : local,
                           .last_day = utc < local ? local : utc,
                           .first_s = date->seconds - TIMESTAMP_S,
                           .last_s = date->seconds + TIMESTAMP_S};
}

/* Returns whether a request gives a function a date from which it could derive today's. */
static bool supplies_date(const struct system_date *date, struct bytes request)
{
    const int64_t first_s = date->seconds - (int64_t)SUPPLIED_DAYS * DAY_S;
    const int64_t last_s = date->seconds + (int64_t)SUPPLIED_DAYS * DAY_S;
    const struct period near = {first_s / DAY_S, last_s / DAY_S, first_s, last_s};
    const struct bytes report = value_member(request, "report");
    if (report.size == 0)
        return mentions(request, &near);
    return mentions(value_member(report, "output"), &near) ||
           mentions(value_member(report, "error"), &near);
}

/* Returns whether a member that a replay compares has today's date. */
static bool has_today(struct bytes command, const struct period *today)
{
    static const char *const compared[] = {"arguments", "correlate", "workflowId", "name"};
    if (bytes_equal(value_member_string(command, "command"), BYTES_LITERAL("human")))
        return false;

    for (size_t i = 0; i < sizeof compared / sizeof compared[0]; i++)
        if (mentions(value_member(command, compared[i]), today))
            return true;
    return false;
}

static void warning_pack(struct bytes command, struct buffer *out)
{
    const struct bytes source = value_member_string(command, "source");
    pack_map(out, 2);
    pack_pair_string(out, "source",
                     source.size > 0 ? source : value_member_string(command, "name"));
    pack_pair_string(out, "message",
                     BYTES_LITERAL("an operation has the system's date, which is not the "
                                   "sandbox's; if the function reads the system's clock, a replay "
                                   "on a later day pauses the run; take the time from the context, "
                                   "or from a step"));
}

void system_date_check(struct system_date *date, struct bytes request, int64_t virtual_s,
                       struct buffer *warnings_out)
{
    date->is_supplied = date->is_supplied || supplies_date(date, request) ||
                        llabs(virtual_s - date->seconds) <= (int64_t)SUPPLIED_DAYS * DAY_S;
    if (date->seconds == 0 || date->is_supplied) {
        pack_array(warnings_out, 0);
        return;
    }

    const struct period today = today_of(date);
    const struct bytes events =
        value_member(value_member(value_member(request, "report"), "turn"), "events");
    struct node_elements commands = node_elements_of(events);
    struct buffer found = {0};
    uint32_t count = 0;
    for (struct bytes command; node_element_next(&commands, &command);)
        if (has_today(command, &today)) {
            warning_pack(command, &found);
            count++;
        }

    pack_array(warnings_out, count);
    buffer_append(warnings_out, found.data, found.size);
    warnings_out->is_failed |= found.is_failed;
    buffer_done(&found);
}
