/* The largest values of an attribute and calendar periods, against ledgers and older rows. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "programs/stats/tally.h"
#include "tests/programs/stats_rows.h"

enum { CUSTOMERS = 3000, RUNS = 2400, STEADY = 1, WHALE = 2 };

static void customer_event(uint64_t run, const char *name, unsigned customer, unsigned total)
{
    char members[128];
    snprintf(members, sizeof members, V1 ",\"attributes\":{\"country\":\"%u\",\"total\":%u}",
             customer, total);
    event(run, run, name, members);
}

static int64_t group_integer(size_t index, const char *key)
{
    char path[64];
    int64_t number = -1;
    snprintf(path, sizeof path, "groups.%zu.%s", index, key);
    (void)value_integer(part_at(path), &number);
    return number;
}

static void test_a_late_value_is_listed_and_exact(void **state)
{
    (void)state;
    for (unsigned i = 0; i < VALUE_ROWS_MAX + 2; i++)
        customer_event(i, "workflow-started", i < VALUE_ROWS_MAX - 1 ? 1000 + i : 7, 1);
    fold_and_ask();
    EXPECT("maxUncounted", "0");
    EXPECT("groups.0.value", "\"7\"");
    EXPECT("groups.0.started", "3");
    EXPECT("groups.0.maxUncounted", "0");
    EXPECT("groups.100.value", "null");
    EXPECT("groups.100.started", "300");
    EXPECT("groups.101", "null");
}

static void test_the_first_attribute_can_rank_the_values(void **state)
{
    (void)state;
    event(0, 0, "workflow-started", V1 ",\"attributes\":{\"amount\":5,\"country\":\"DE\"}");
    event(1, 1, "workflow-started", V1 SWISS);
    event(2, 2, "workflow-started", V1 SWISS);
    fold_and_ask();
    EXPECT("attributes.0", "\"amount\"");
    EXPECT("groups.0.value", "\"CH\"");
    assert_int_equal(ask("\"attribute\":\"country\",\"sortBy\":\"amount\""), PAWL_OK);
    EXPECT("groups.0.value", "\"DE\"");
}

/* Every listed count is within its stated bound, and all groups add up to the total. */
static void assert_groups_agree(const unsigned ledger[CUSTOMERS])
{
    int64_t started = 0, completed = 0;
    bool is_any_short = false;
    for (size_t i = 0; i <= ATTRIBUTE_VALUES_MAX; i++) {
        char path[32], name[16];
        struct bytes value;
        const int64_t count = group_integer(i, "started");
        started += count;
        completed += group_integer(i, "completed");
        assert_int_equal(group_integer(i, "open"), 0);
        snprintf(path, sizeof path, "groups.%zu.value", i);
        if (!value_string(part_at(path), &value))
            continue;
        snprintf(name, sizeof name, "%.*s", (int)value.size, (const char *)value.data);
        const unsigned actual = ledger[strtoul(name, NULL, 10)];
        assert_in_range(actual, count, count + group_integer(i, "maxUncounted"));
        is_any_short |= actual > count;
    }
    assert_int_equal(started, RUNS);
    assert_int_equal(completed, RUNS);
    assert_true(is_any_short);
}

static void test_the_largest_of_too_many_values_are_kept(void **state)
{
    static unsigned ledger[CUSTOMERS], customers[RUNS];
    uint32_t random = 1;
    (void)state;
    for (unsigned i = 0; i < 2 * RUNS; i++) {
        const unsigned at = i % RUNS;
        random = random * 1664525 + 1013904223;
        if (i < RUNS) {
            customers[at] = at == 1000                  ? WHALE
                            : at > 1200 && at % 40 == 0 ? STEADY
                                                        : 10 + (random >> 8) % (CUSTOMERS - 10);
            ledger[customers[at]]++;
        }
        customer_event(at % 2 * HOUR_MS + at, i < RUNS ? "workflow-started" : "workflow-completed",
                       customers[at], customers[at] == WHALE ? 50000 : 10);
    }
    freshness.now_ms = EPOCH_MS + 2 * HOUR_MS;
    fold_and_ask();
    EXPECT("groups.0.value", "\"1\"");
    int64_t uncounted = 0;
    assert_true(value_integer(part_at("maxUncounted"), &uncounted));
    assert_in_range(uncounted, 1, RUNS / (VALUE_ROWS_MAX / 4));
    assert_groups_agree(ledger);
    assert_int_equal(ask("\"attribute\":\"country\",\"sortBy\":\"total\""), PAWL_OK);
    EXPECT("groups.0.value", "\"2\"");
    EXPECT("groups.0.sums.0.completed", "50000");
    assert_groups_agree(ledger);
    assert_in_range(rows_in(TABLE_HOURS), 1, 2 * (VALUE_ROWS_MAX + 6));
    assert_in_range(rows_in(TABLE_MINUTES), 1, 2 * (VALUE_ROWS_MAX + 6));
}

static void test_a_range_is_exact_up_to_20000_values(void **state)
{
    enum { EXACT_MAX = 20000 };
    int64_t uncounted = 0;
    (void)state;
    freshness.now_ms = EPOCH_MS + 4 * DAY_MS;
    event(4 * DAY_MS, 4 * DAY_MS, "workflow-started", V1); /* the others get no sums by minute */
    assert_int_equal(page_fold("null"), PAWL_OK);
    for (unsigned i = 0; i < EXACT_MAX; i++) {
        const uint64_t run = i / VALUE_ROWS_MAX * HOUR_MS + i;
        customer_event(run, "workflow-started", i, 1);
        customer_event(run, "workflow-completed", i, 1);
        if (i % VALUE_ROWS_MAX == 0)
            assert_int_equal(page_fold("null"), PAWL_OK);
    }
    fold_and_ask();
    EXPECT("maxUncounted", "0");
    EXPECT("groups.100.started", "19900");
    customer_event(3 * DAY_MS, "workflow-started", EXACT_MAX, 1);
    fold_and_ask();
    assert_true(value_integer(part_at("maxUncounted"), &uncounted) && uncounted > 0);
    EXPECT("groups.100.started", "19901");
}

/* Release 0.2 has no row for the split of hours, and labels the rest of the values with null. */
static void test_rows_of_release_0_2_are_continued(void **state)
{
    const uint64_t run = 18 * HOUR_MS + 40 * MINUTE_MS;
    struct tally tally = {.rows = &rows,
                          .subject = {BYTES_LITERAL("shop"), BYTES_LITERAL("order")},
                          .version = BYTES_LITERAL("1.0.0"),
                          .hour_ms = EPOCH_MS + 18 * HOUR_MS};
    struct buffer attributes = {0};
    (void)state;
    assert_int_equal(progress_write(&rows, &(struct progress){.split_from_ms = UINT64_MAX}),
                     PAWL_OK);
    event(run, run, "workflow-started", V1 SWISS);
    assert_int_equal(page_fold("null"), PAWL_OK);
    parse("{\"country\":null}", &attributes);
    tally.attributes = buffer_bytes(&attributes);
    assert_int_equal(tally_run(&tally, SLOT_STARTED, 1), PAWL_OK);
    assert_int_equal(row_remove(NULL, BYTES_LITERAL("ps")), PAWL_OK);
    buffer_done(&attributes);
    tally_done(&tally);

    event(run, run + DAY_MS, "workflow-completed", V1 SWISS);
    event(run + DAY_MS, run + DAY_MS, "workflow-started", V1);
    freshness.now_ms = EPOCH_MS + run + DAY_MS + 1;
    assert_int_equal(page_fold("null"), PAWL_OK);
    assert_int_equal(ask("\"from\":\"2024-10-04T18:30Z\",\"interval\":\"day\",\"timeZone\":"
                         "\"+05:30\",\"attribute\":\"country\""),
                     PAWL_OK);
    EXPECT("from", "\"2024-10-04T18:00:00.000Z\"");
    EXPECT("series.0.runs.completed", "1");
    EXPECT("series.1.from", "\"2024-10-05T18:30:00.000Z\"");
    EXPECT("series.1.runs.started", "1");
    EXPECT("groups.0.completed", "1");
    EXPECT("groups.0.maxUncounted", "1");
    EXPECT("groups.1.open", "1");
}

#define DAYS(from, until, interval, zone)                                                          \
    "\"from\":\"2024-" from "\",\"until\":\"2024-" until "\",\"interval\":\"" interval             \
    "\",\"timeZone\":\"" zone "\""

static void test_weeks_and_months_follow_the_zone_and_its_summer_time(void **state)
{
    const uint64_t november = 27 * DAY_MS + 23 * HOUR_MS; /* in Zurich */
    (void)state;
    event(november - 1, november, "workflow-started", V1);
    event(november, november, "workflow-started", V1);
    assert_int_equal(ask(DAYS("10-20T12:00Z", "11-02T12:00Z", "week", "Europe/Zurich")), PAWL_OK);
    EXPECT("from", "\"2024-10-19T22:00:00.000Z\"");
    EXPECT("series.1.from", "\"2024-10-20T22:00:00.000Z\"");
    EXPECT("series.2.from", "\"2024-10-27T23:00:00.000Z\"");
    EXPECT("until", "\"2024-11-02T23:00:00.000Z\"");
    EXPECT("timeZone", "\"Europe/Zurich\"");
    assert_int_equal(page_fold("null"), PAWL_OK);
    assert_int_equal(ask(DAYS("10-01T00:00Z", "11-30T23:00Z", "month", "Europe/Zurich")), PAWL_OK);
    EXPECT("from", "\"2024-10-26T00:00:00.000Z\""); /* the retention */
    EXPECT("series.0.runs.started", "1");
    EXPECT("series.1.runs.started", "1");
    EXPECT("series.2", "null");
    assert_int_equal(ask(DAYS("10-30", "10-31", "day", "Europe/Zürich")), PAWL_E_INVALID);
    assert_int_equal(ask(DAYS("10-30", "10-31", "day", "UTC+2")), PAWL_E_INVALID);
}

static void test_a_day_starts_at_midnight_in_every_zone(void **state)
{
    const struct zones *zones = zones_installed();
    const struct progress progress = {.split_from_ms = 0};
    (void)state;
    assert_true(zones->count > 300);
    for (size_t i = 0; i < zones->count; i++)
        for (int64_t day = 20454; day < 20454 + 365; day += 182) { /* January and July of 2026 */
            struct zone zone;
            assert_true(zone_find(zones, zones->names[i].name, &zone));
            const uint64_t midnight_ms = (uint64_t)zone_utc_s(&zone, day * 86400) * 1000;
            assert_int_equal(hour_part_begin_ms(&progress, midnight_ms), midnight_ms);
        }
    const uint64_t nepal = 18 * HOUR_MS + 15 * MINUTE_MS;
    event(nepal - 1, nepal, "workflow-started", V1);
    event(nepal, nepal, "workflow-started", V1);
    assert_int_equal(page_fold("null"), PAWL_OK);
    for (int i = 0; i < 2; i++) {
        assert_int_equal(ask(i ? DAYS("10-04T18:15Z", "10-05T18:15Z", "day", "Asia/Kathmandu")
                               : DAYS("10-04T18:15Z", "10-05T18:15Z", "hour", "Asia/Kathmandu")),
                         PAWL_OK);
        EXPECT("from", "\"2024-10-04T18:15:00.000Z\"");
        EXPECT("until", "\"2024-10-05T18:15:00.000Z\"");
        EXPECT("runs.started", "1");
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_teardown(test_a_late_value_is_listed_and_exact, teardown),
        cmocka_unit_test_teardown(test_the_first_attribute_can_rank_the_values, teardown),
        cmocka_unit_test_teardown(test_the_largest_of_too_many_values_are_kept, teardown),
        cmocka_unit_test_teardown(test_a_range_is_exact_up_to_20000_values, teardown),
        cmocka_unit_test_teardown(test_rows_of_release_0_2_are_continued, teardown),
        cmocka_unit_test_teardown(test_weeks_and_months_follow_the_zone_and_its_summer_time,
                                  teardown),
        cmocka_unit_test_teardown(test_a_day_starts_at_midnight_in_every_zone, teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
