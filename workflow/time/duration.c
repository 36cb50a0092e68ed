#include "workflow/time/duration.h"

#include <stdckdint.h>

#include "proto/base/suggestion.h"
#include "workflow/time/scan.h"

#define SECOND_US ((uint64_t)1000000)

struct unit {
    const char *name; /* in an object */
    char letter;      /* in ISO 8601; 0: none */
    bool is_time;     /* in ISO 8601: after the T */
    uint64_t us;
    const char *words[5]; /* after a number, besides the name */
};

static const struct unit units[] = {
    {"weeks", 'W', false, 7 * 86400 * SECOND_US, {"w", "week"}},
    {"days", 'D', false, 86400 * SECOND_US, {"d", "day"}},
    {"hours", 'H', true, 3600 * SECOND_US, {"h", "hour", "hr", "hrs"}},
    {"minutes", 'M', true, 60 * SECOND_US, {"m", "minute", "min", "mins"}},
    {"seconds", 'S', true, SECOND_US, {"s", "second", "sec", "secs"}},
    {"milliseconds", 0, true, 1000, {"ms", "millisecond"}},
};
enum { UNIT_COUNT = sizeof units / sizeof units[0] };

static bool fail(const char **problem_out, const char *problem)
{
    *problem_out = problem;
    return false;
}

/* A `catch` can match these texts in the detail of an error. */
static const char too_long[] = "a duration of more than 100 years";
static const char duration_not_iso[] = "not an ISO 8601 duration such as PT1.5S or P2DT3H";
static const char not_fixed[] =
    "a duration in years or months, which have no fixed length; use days";

struct number {
    uint64_t whole, millionths;
    bool has_fraction, is_negative;
};

/* Adds number * unit to the total, which stays at INT64_MAX once it has overflowed. */
static void add(int64_t *total, const struct number *number, uint64_t unit_us)
{
    if (*total == INT64_MAX || number->whole >= INT64_MAX / unit_us) {
        *total = INT64_MAX;
        return;
    }
    const int64_t us =
        (int64_t)(number->whole * unit_us + number->millionths * unit_us / SECOND_US);
    if (ckd_add(total, *total, number->is_negative ? -us : us) || *total == INT64_MIN)
        *total = INT64_MAX;
}

/* Accepts digits with an optional fraction after one of `decimal_signs`. */
static bool scan_number(struct bytes *text, const char *decimal_signs, struct number *number)
{
    const size_t size = text->size;
    int digit, millionths = 0;
    while (scan_digits(text, 1, &digit) == 1)
        if (number->whole < INT64_MAX / 10)
            number->whole = number->whole * 10 + (uint64_t)digit;
    if (text->size == size)
        return false;
    number->has_fraction = scan_any(text, decimal_signs);
    if (number->has_fraction && !scan_fraction(text, &millionths))
        return false;
    number->millionths = (uint64_t)millionths;
    return true;
}

/* The unit of a letter that may still follow after the units before `next`; UNIT_COUNT: none. */
static size_t unit_find(char letter, bool is_time, size_t next)
{
    for (size_t i = next; i < UNIT_COUNT; i++)
        if (units[i].letter == letter && units[i].is_time == is_time)
            return i;
    return UNIT_COUNT;
}

static const char *iso_parse(struct bytes text, int64_t *us_out)
{
    const bool is_negative = scan_any(&text, "-");
    int64_t total = 0;
    size_t next = 0;
    bool is_time = false;
    if (!scan_any(&text, "P") || text.size == 0)
        return duration_not_iso;
    while (text.size > 0) {
        is_time = is_time || scan_any(&text, "T");
        struct number number = {.is_negative = scan_any(&text, "-")};
        if (!scan_number(&text, ".,", &number) || text.size == 0)
            return duration_not_iso;
        if (!is_time && scan_any(&text, "YM"))
            return not_fixed;
        const size_t unit = unit_find((char)text.data[0], is_time, next);
        scan_skip(&text, 1);
        if (unit == UNIT_COUNT || (number.has_fraction && text.size > 0))
            return duration_not_iso;
        add(&total, &number, units[unit].us);
        next = unit + 1;
    }
    *us_out = is_negative ? -total : total;
    return NULL;
}

static bool is_among(struct bytes word, const char *const *words)
{
    while (*words != NULL && !word_is(word, *words))
        words++;
    return *words != NULL;
}

/* Returns the unit that `word` names, from index `first` on, or UNIT_COUNT. */
static size_t unit_of_word(struct bytes word, size_t first)
{
    if (bytes_equal(word, BYTES_LITERAL("M")))
        return UNIT_COUNT;
    while (first < UNIT_COUNT && !word_is(word, units[first].name) &&
           !is_among(word, units[first].words))
        first++;
    return first;
}

static struct bytes scan_word(struct bytes *text)
{
    struct bytes word = bytes_of(text->data, 0);
    for (; text->size > 0 && (text->data[0] | 0x20) >= 'a' && (text->data[0] | 0x20) <= 'z';
         scan_skip(text, 1))
        word.size++;
    return word;
}

static const char *units_parse(struct bytes text, int64_t *us_out)
{
    static const char expected[] = "not a duration such as 500ms, 1h30m, 90d or PT10S";
    static const char *const calendar_words[] = {"y",     "year",   "years", "mo",
                                                 "month", "months", NULL};
    int64_t total = 0;
    size_t unit = 0;
    do {
        struct number number = {.whole = 0};
        if (!scan_number(&text, ".", &number))
            return expected;
        if (text.size == 0)
            return "a number without a unit; add ms, s, m, h, d or w";
        scan_spaces(&text);
        const struct bytes word = scan_word(&text);
        scan_spaces(&text);
        if (is_among(word, calendar_words))
            return not_fixed;
        if (bytes_equal(word, BYTES_LITERAL("M")))
            return "ambiguous: M can be minutes or months; use m or days";
        unit = unit_of_word(word, unit);
        if (unit == UNIT_COUNT || (number.has_fraction && text.size > 0))
            return expected;
        add(&total, &number, units[unit++].us);
    } while (text.size > 0);
    *us_out = total;
    return NULL;
}

bool duration_is_iso(struct bytes text)
{
    (void)scan_any(&text, "-");
    return scan_any(&text, "P");
}

const char *duration_parse(struct bytes text, int64_t *us_out)
{
    return duration_is_iso(text) ? iso_parse(text, us_out) : units_parse(text, us_out);
}

const char *duration_parse_period(struct bytes text, int64_t *us_out)
{
    const size_t unit = unit_of_word(text, 0);
    if (unit == UNIT_COUNT)
        return duration_parse(text, us_out);
    *us_out = (int64_t)units[unit].us;
    return NULL;
}

static const struct unit *unit_named(struct bytes name)
{
    for (size_t i = 1; i < UNIT_COUNT; i++) /* weeks are only in text */
        if (bytes_equal(name, bytes_string(units[i].name)))
            return &units[i];
    return NULL;
}

bool duration_has_unit(struct bytes name)
{
    return unit_named(name) != NULL;
}

/* An integer, or what an expression has computed. */
static bool amount_read(struct bytes value, struct number *out)
{
    struct value_cursor cursor = value_cursor_of(value);
    struct value_head head;
    int64_t integer;
    if (value_integer(value, &integer)) {
        *out = (struct number){.whole = integer < 0 ? 0 - (uint64_t)integer : (uint64_t)integer,
                               .is_negative = integer < 0};
        return true;
    }
    if (value_next(&cursor, &head) != PAWL_OK || head.kind != VALUE_FLOAT)
        return false;
    const double size = head.real < 0 ? -head.real : head.real;
    if (!(size <= (double)DURATION_US_MAX)) /* nor infinite, nor no number */
        return false;
    *out = (struct number){.whole = (uint64_t)size, .is_negative = head.real < 0};
    out->millionths = (uint64_t)((size - (double)out->whole) * (double)SECOND_US);
    return true;
}

static bool object_read(struct bytes value, int64_t *us_out, const char **problem_out)
{
    struct value_cursor cursor = value_cursor_of(value);
    struct value_head head, key;
    int64_t total = 0;
    if (value_next(&cursor, &head) != PAWL_OK || head.count == 0)
        return fail(problem_out, "a duration without any unit");
    for (uint32_t i = 0; i < head.count; i++) {
        struct bytes amount_value;
        struct number amount;
        if (value_next(&cursor, &key) != PAWL_OK || value_take(&cursor, &amount_value) != PAWL_OK)
            return fail(problem_out, "not a duration");
        const struct unit *unit = key.kind == VALUE_STRING ? unit_named(key.bytes) : NULL;
        if (unit == NULL)
            return fail(problem_out, "a duration whose units are not among days, hours, minutes, "
                                     "seconds and milliseconds");
        if (!amount_read(amount_value, &amount))
            return fail(problem_out, "a duration whose amounts are not numbers");
        add(&total, &amount, unit->us);
    }
    *us_out = total;
    return true;
}

bool duration_read(struct bytes value, int64_t *us_out, const char **problem_out)
{
    struct bytes text;
    int64_t us;
    if (value_string(value, &text)) {
        const char *problem = duration_parse(text, &us);
        if (problem != NULL)
            return fail(problem_out, duration_is_iso(text) ? problem : duration_not_iso);
    } else if (value_kind_of(value) != VALUE_MAP) {
        return fail(problem_out, "neither ISO 8601 text nor a map of units");
    } else if (!object_read(value, &us, problem_out)) {
        return false;
    }
    if (us > (int64_t)DURATION_US_MAX || us < -(int64_t)DURATION_US_MAX)
        return fail(problem_out, too_long);
    *us_out = us;
    return true;
}
