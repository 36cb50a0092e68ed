/* When schedules are due: cron expressions and time zones. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
/* cmocka needs those before it */
#include <cmocka.h>

#include "workflow/time/cron.h"
#include "workflow/time/tzif.h"

static int64_t seconds(const char *text)
{
    struct tm parts = {0};
    assert_non_null(strptime(text, "%Y-%m-%d %H:%M", &parts));
    return timegm(&parts);
}

static const char berlin[] = "CET-1CEST,M3.5.0,M10.5.0/3";

static void test_cron_comes_next(void **state)
{
    (void)state;
    static const struct {
        const char *cron, *zone, *after, *next;
    } rows[] = {
        {"*/15 * * * *", "", "2026-12-22 10:07", "2026-12-22 10:15"},
        {"0 0 * * *", "", "2026-12-31 00:00", "2027-01-01 00:00"},
        {"30 9 * * MON-FRI", "", "2026-12-25 10:00", "2026-12-28 09:30"},
        {"0 12 1,15 * FRI", "", "2026-12-01 12:00", "2026-12-04 12:00"},
        {"0 0 * * FRI-SUN", "", "2026-12-25 00:00", "2026-12-26 00:00"},
        {"0 0 * * FRI-SUN", "", "2026-12-27 00:00", "2027-01-01 00:00"},
        {"0 0 * * SUN", "", "2026-12-22 00:00", "2026-12-27 00:00"},
        {"0 0 30 2 MON", "", "2026-12-22 00:00", "2027-02-01 00:00"},
        {"0 0 31 4,5 *", "", "2026-12-22 00:00", "2027-05-31 00:00"},
        {"0 0 29 2 *", "", "2026-03-01 00:00", "2028-02-29 00:00"},
        {"@weekly", "", "2026-12-22 00:00", "2026-12-27 00:00"},
        {"5/20 3 * * 7", "", "2026-12-22 00:00", "2026-12-27 03:05"},
        {"0 9 * * *", berlin, "2026-12-22 00:00", "2026-12-22 08:00"},
        {"0 9 * * *", berlin, "2026-07-01 00:00", "2026-07-01 07:00"},
        /* 2:30 is left out on 29 March 2026, and comes twice on 25 October. */
        {"30 2 * * *", berlin, "2026-03-28 02:00", "2026-03-29 01:30"},
        {"30 2 * * *", berlin, "2026-03-29 01:30", "2026-03-30 00:30"},
        {"30 2 * * *", berlin, "2026-10-24 01:00", "2026-10-25 00:30"},
        {"30 2 * * *", berlin, "2026-10-25 00:30", "2026-10-26 01:30"},
        {"30 * * * *", berlin, "2026-10-25 00:30", "2026-10-25 01:30"},
        {"30 * * * *", berlin, "2026-03-29 00:30", "2026-03-29 01:30"},
        /* Only the set of hours counts, not how it is written. */
        {"30 0-23 * * *", berlin, "2026-10-25 00:30", "2026-10-25 01:30"},
        {"30 0-11,12-23/1 * * *", berlin, "2026-10-25 00:30", "2026-10-25 01:30"},
        {"30 */2 * * *", berlin, "2026-10-25 00:30", "2026-10-25 03:30"},
        {"30 0-22/2 * * *", berlin, "2026-10-25 00:30", "2026-10-25 03:30"},
        {"30 */2 * * *", berlin, "2026-03-28 23:30", "2026-03-29 01:30"},
        {"30 0-22/2 * * *", berlin, "2026-03-28 23:30", "2026-03-29 01:30"},
        {"0 12 * * *", "+02:00", "2026-07-01 00:00", "2026-07-01 10:00"},
        {"0 12 * * *", "-05:30", "2026-07-01 00:00", "2026-07-01 17:30"},
        /* A definition that is deployed with a POSIX rule keeps its meaning. */
        {"0 12 * * *", "UTC+2", "2026-07-01 00:00", "2026-07-01 14:00"},
        /* The Irish have winter time in the place of summer time. */
        {"0 9 * * *", "IST-1GMT0,M10.5.0,M3.5.0/1", "2026-07-01 00:00", "2026-07-01 08:00"},
        {"0 9 * * *", "IST-1GMT0,M10.5.0,M3.5.0/1", "2026-12-01 00:00", "2026-12-01 09:00"},
        {"0 9 * * *", "<+0545>-5:45", "2026-07-01 00:00", "2026-07-01 03:15"},
        /* South of the equator summer begins in one year and ends in the next. */
        {"0 9 * * *", "AEST-10AEDT,M10.1.0,M4.1.0/3", "2026-01-10 00:00", "2026-01-10 22:00"},
    };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        struct cron cron;
        struct zone zone;
        const char *problem;
        assert_true(cron_read(bytes_string(rows[i].cron), &cron, &problem));
        assert_true(zone_find(NULL, bytes_string(rows[i].zone), &zone));
        const int64_t next_s = cron_next_s(&cron, &zone, seconds(rows[i].after));
        if (next_s != seconds(rows[i].next))
            print_message("row %zu, '%s': %lld s off\n", i, rows[i].cron,
                          (long long)(next_s - seconds(rows[i].next)));
        assert_int_equal(next_s, seconds(rows[i].next));
    }
}

static void test_wrong_cron_and_zone_are_refused(void **state)
{
    (void)state;
    static const char *const crons[] = {"",           "* * * *",     "60 * * * *",   "* 24 * * *",
                                        "* * 0 * *",  "* * * 13 *",  "* * * * 8",    "*/0 * * * *",
                                        "a * * * *",  "* * * * * *", "5-1 * * * *",  "@never",
                                        "1, * * * *", "0 0 30 2 *",  "0 0 31 4,6 *", "0 0 * * 5-1"};
    static const char *const zones[] = {
        "Europe/Berlin", "CET", "C-1", "CET-1CEST,M3.5.0", "CET-1CEST,M13.5.0,M10.5.0", "CET-1 "};
    struct cron cron;
    struct zone zone;
    const char *problem;
    for (size_t i = 0; i < sizeof crons / sizeof crons[0]; i++)
        assert_false(cron_read(bytes_string(crons[i]), &cron, &problem));
    for (size_t i = 0; i < sizeof zones / sizeof zones[0]; i++)
        assert_false(zone_find(NULL, bytes_string(zones[i]), &zone));
}

static void test_zone_is_found_by_its_name(void **state)
{
    (void)state;
    struct zone_name names[] = {
        {.name = BYTES_INITIAL("Asia/Tokyo"), .rule = BYTES_INITIAL("JST-9")},
        {.name = BYTES_INITIAL("Europe/Berlin"),
         .rule = BYTES_INITIAL("CET-1CEST,M3.5.0,M10.5.0/3")}};
    const struct zones zones = {names, 2};
    struct zone zone;
    assert_true(zone_find(&zones, BYTES_LITERAL("Europe/Berlin"), &zone));
    assert_int_equal(zone_ahead_s(&zone, seconds("2026-07-01 00:00")), 7200);
    assert_true(zone_find(&zones, BYTES_LITERAL("Asia/Tokyo"), &zone));
    assert_int_equal(zone_ahead_s(&zone, seconds("2026-07-01 00:00")), 32400);
}

static struct bytes zone_file(const char *name)
{
    static uint8_t content[ZONE_FILE_BYTES_MAX];
    char path[128];
    snprintf(path, sizeof path, ZONES_DIRECTORY "/%s", name);
    FILE *file = fopen(path, "re");
    assert_non_null(file);
    const size_t size = fread(content, 1, sizeof content, file);
    assert_int_equal(fclose(file), 0);
    return bytes_of(content, size);
}

/* Morocco and Palestine have transitions that no rule describes; Samoa skipped a day. */
static void test_zone_files_agree_with_libc(void **state)
{
    (void)state;
    static const char *const names[] = {"Africa/Casablanca", "Asia/Gaza",     "Europe/Dublin",
                                        "America/Nuuk",      "Pacific/Apia",  "Australia/Lord_Howe",
                                        "America/Sao_Paulo", "Europe/Berlin", "Etc/UTC"};
    struct cron noon;
    const char *problem;
    assert_true(cron_read(BYTES_LITERAL("0 12 * * *"), &noon, &problem));
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        struct zone_name name = {.name = bytes_string(names[i])};
        struct zone zone;
        struct tm local;
        assert_true(tzif_parse(zone_file(names[i]), &name));
        assert_true(zone_find(&(struct zones){&name, 1}, name.name, &zone));
        assert_int_equal(setenv("TZ", names[i], 1), 0);
        tzset();
        for (time_t at = seconds("2010-01-01 00:00"); at < seconds("2045-01-01 00:00");) {
            const time_t next = cron_next_s(&noon, &zone, at);
            assert_non_null(localtime_r(&next, &local));
            assert_int_equal(zone_ahead_s(&zone, next), local.tm_gmtoff);
            assert_int_equal(local.tm_hour * 60 + local.tm_min, 12 * 60);
            assert_in_range(next - at, 1, 27 * 3600);
            at = next;
        }
    }
}

static void test_malformed_zone_files_are_rejected(void **state)
{
    (void)state;
    static const char *const names[] = {"",         "/etc/localtime", "../zoneinfo/UTC",
                                        "Etc//UTC", "Etc/./UTC",      "right/UTC"};
    const struct bytes file = zone_file("Europe/Berlin");
    struct zone_name name;
    for (size_t size = 0; size < file.size; size++)
        assert_false(tzif_parse(bytes_of(file.data, size), &name));
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++)
        assert_false(tzif_name_is_valid(bytes_string(names[i])));
}

static void test_the_count_agrees_with_the_times(void **state)
{
    static const char *const crons[] = {"*/20 * * * *", "30 2,3 * * *", "0,30 1-3 * * SUN",
                                        "@monthly"};
    static const char *const zones[] = {"", berlin, "<+1030>-10:30<+11>-11,M10.1.0,M4.1.0"};
    const int64_t after_s = seconds("2025-03-20 02:30"), until_s = seconds("2025-11-02 02:00");
    const char *problem;
    struct cron cron;
    struct zone zone;
    (void)state;
    for (size_t i = 0; i < 12; i++) {
        uint64_t count = 0;
        assert_true(cron_read(bytes_string(crons[i % 4]), &cron, &problem));
        assert_true(zone_find(NULL, bytes_string(zones[i / 4]), &zone));
        for (int64_t at_s = after_s; (at_s = cron_next_s(&cron, &zone, at_s)) < until_s;)
            count++;
        assert_int_equal(cron_count(&cron, &zone, after_s, until_s), count);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_cron_comes_next),
        cmocka_unit_test(test_the_count_agrees_with_the_times),
        cmocka_unit_test(test_wrong_cron_and_zone_are_refused),
        cmocka_unit_test(test_zone_is_found_by_its_name),
        cmocka_unit_test(test_zone_files_agree_with_libc),
        cmocka_unit_test(test_malformed_zone_files_are_rejected),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
