/* The parsers for durations and timestamps. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "workflow/time/duration.h"
#include "workflow/time/time.h"
#include "workflow/time/timestamp.h"

#define COUNT(rows) (sizeof(rows) / sizeof(rows)[0])
#define SECOND      INT64_C(1000000)
#define DAY         (86400 * SECOND)
#define NEW_YEAR    (1798761600 * SECOND) /* 2027-01-01T00:00:00Z */

struct accepted {
    const char *text;
    int64_t us;
};

struct rejected {
    const char *text, *reason;
};

typedef const char *parser(struct bytes text, int64_t *us_out);

static void check_accepted(parser *parse, const struct accepted *rows, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        int64_t us = 0;
        const char *problem = parse(bytes_string(rows[i].text), &us);
        if (problem != NULL || us != rows[i].us)
            fail_msg("%s: %lld, %s", rows[i].text, (long long)us, problem != NULL ? problem : "");
    }
}

static void check_rejected(parser *parse, const struct rejected *rows, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        int64_t us = 0;
        const char *problem = parse(bytes_string(rows[i].text), &us);
        if (problem == NULL || strstr(problem, rows[i].reason) == NULL)
            fail_msg("%s: %s", rows[i].text, problem != NULL ? problem : "accepted");
    }
}

static void test_durations_are_read(void **state)
{
    static const struct accepted rows[] = {
        {"90d", 90 * DAY},
        {"2w", 14 * DAY},
        {"1h30m", 5400 * SECOND},
        {"1h 30m 5s", 5405 * SECOND},
        {"1.5h", 5400 * SECOND},
        {"500ms", SECOND / 2},
        {"1m500ms", 60 * SECOND + SECOND / 2},
        {"0s", 0},
        {"3 days", 3 * DAY},
        {"1 hour", 3600 * SECOND},
        {"45 s", 45 * SECOND},
        {"10min", 600 * SECOND},
        {"30D", 30 * DAY},
        {"PT10S", 10 * SECOND},
        {"P2DT3H", 2 * DAY + 10800 * SECOND},
        {"PT1,5S", SECOND + SECOND / 2},
        {"-PT1S", -SECOND},
        {"PT1M-1S", 59 * SECOND},
        {"99999d", 99999 * DAY},
        {"999999999w", INT64_MAX},
        {"99999999999999999999999999s", INT64_MAX},
        {"P999999999DT-999999999H", INT64_MAX},
    };
    (void)state;
    check_accepted(duration_parse, rows, COUNT(rows));
}

static void test_invalid_durations_name_their_cause(void **state)
{
    static const struct rejected rows[] = {
        {"", "1h30m"},
        {"soon", "1h30m"},
        {"10", "without a unit"},
        {"1h30", "without a unit"},
        {"5x", "1h30m"},
        {"30m1h", "1h30m"},
        {"1h1h", "1h30m"},
        {"1.5h30m", "1h30m"},
        {"1,000s", "1h30m"},
        {"1.s", "1h30m"},
        {"-5s", "1h30m"},
        {"1y", "no fixed length"},
        {"6 months", "no fixed length"},
        {"1M", "minutes or months"},
        {"P1M", "no fixed length"},
        {"P", "ISO 8601"},
        {"PT", "ISO 8601"},
        {"PT1", "ISO 8601"},
        {"P1H", "ISO 8601"},
        {"1:30", "1h30m"},
    };
    (void)state;
    check_rejected(duration_parse, rows, COUNT(rows));
}

static void test_timestamps_are_read(void **state)
{
    static const struct accepted rows[] = {
        {"2027-01-01", NEW_YEAR},
        {"2027-1-1", NEW_YEAR},
        {"2027-01-01T00:00", NEW_YEAR},
        {"2027-01-01 00:00:00 UTC", NEW_YEAR},
        {"2027-01-01t00:00:00z", NEW_YEAR},
        {"2027-01-01T01:00:00+01:00", NEW_YEAR},
        {"2027-01-01 01:00:00 +0100", NEW_YEAR},
        {"2027-01-01 01:00:00+01", NEW_YEAR},
        {"2026-12-31T18:30-05:30", NEW_YEAR},
        {"2026-12-31T23:59:60Z", NEW_YEAR},
        {"20270101T000000Z", NEW_YEAR},
        {"2027-01-01T00:00:00.25Z", NEW_YEAR + SECOND / 4},
        {"2027-01-01T00:00:00,123456789Z", NEW_YEAR + 123456},
        {"2028-02-29", NEW_YEAR + (365 + 59) * DAY},
        {"1969-12-31T23:59:59.5Z", -SECOND / 2},
    };
    (void)state;
    check_accepted(timestamp_parse, rows, COUNT(rows));
}

static void test_invalid_timestamps_name_their_cause(void **state)
{
    static const struct rejected rows[] = {
        {"", "expected"},
        {"yesterday", "expected"},
        {"01/02/2027", "expected"},
        {"20270101", "expected"},
        {"1798761600", "expected"},
        {"2027-01-01T", "expected"},
        {"2027-01-01T10", "expected"},
        {"2027-02-29", "date does not exist"},
        {"2027-04-31T00:00:00Z", "date does not exist"},
        {"2027-13-01", "date does not exist"},
        {"2027-00-10", "date does not exist"},
        {"2027-01-00", "date does not exist"},
        {"2027-01-01T24:00", "time of day"},
        {"2027-01-01T10:60", "time of day"},
        {"2027-01-01T10:30.5", "offset"},
        {"2027-01-01T10:00 CET", "offset"},
        {"2027-01-01 10:00 PM", "offset"},
        {"2027-01-01T10:00+25:00", "offset"},
        {"2027-01-01T10:00Z+01:00", "offset"},
    };
    (void)state;
    check_rejected(timestamp_parse, rows, COUNT(rows));
}

static void test_printed_timestamps_are_read_back(void **state)
{
    (void)state;
    for (int64_t us = 0; us < 200 * 365 * DAY; us += 37 * DAY + 3723456789) {
        char text[25];
        int64_t read_us;
        time_format((uint64_t)us, text);
        assert_null(timestamp_parse(bytes_string(text), &read_us));
        assert_int_equal(read_us, us - us % 1000);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_durations_are_read),
        cmocka_unit_test(test_invalid_durations_name_their_cause),
        cmocka_unit_test(test_timestamps_are_read),
        cmocka_unit_test(test_invalid_timestamps_name_their_cause),
        cmocka_unit_test(test_printed_timestamps_are_read_back),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
