/* The range, the selection and the derived figures of a statistics report. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "tests/programs/stats_rows.h"

#define FROM(time)  "\"from\":\"2024-" time "Z\""
#define UNTIL(time) ",\"until\":\"2024-" time "Z\""
#define BY(name)    ",\"interval\":\"" name "\""

static void test_a_range_has_defaults_and_whole_intervals(void **state)
{
    (void)state;
    assert_int_equal(ask("\"version\":\"\""), PAWL_OK);
    EXPECT("from", "\"2024-10-03T01:00:00.000Z\"");
    EXPECT("until", "\"2024-10-04T01:00:00.000Z\"");
    assert_int_equal(ask(FROM("10-04T05:30") UNTIL("10-05T00:01") BY("day")), PAWL_OK);
    EXPECT("from", "\"2024-10-04T00:00:00.000Z\"");
    EXPECT("until", "\"2024-10-06T00:00:00.000Z\"");
    EXPECT("series.1.from", "\"2024-10-05T00:00:00.000Z\"");
    EXPECT("series.2", "null");
    assert_int_equal(ask(FROM("10-04T00:00") UNTIL("10-04T00:01") BY("hour")), PAWL_OK);
    EXPECT("intervalMs", "3600000");
    assert_int_equal(ask(FROM("10-04T00:00") UNTIL("10-04T03:00")), PAWL_OK);
    EXPECT("intervalMs", "60000");
    assert_int_equal(ask(FROM("10-04T00:00") UNTIL("10-04T03:01")), PAWL_OK);
    EXPECT("intervalMs", "3600000");
    assert_int_equal(ask(FROM("10-04T00:00") UNTIL("10-12T00:00")), PAWL_OK);
    EXPECT("intervalMs", "3600000");
    assert_int_equal(ask(FROM("10-04T00:00") UNTIL("10-12T00:01")), PAWL_OK);
    EXPECT("intervalMs", "86400000");
    assert_int_equal(ask(FROM("10-04T00:00") UNTIL("10-05T01:00") BY("minute")), PAWL_OK);
    assert_int_equal(ask(FROM("10-04T00:00") UNTIL("10-05T01:01") BY("minute")), PAWL_E_INVALID);
    assert_int_equal(ask(FROM("10-04T00:00") UNTIL("10-04T00:00")), PAWL_E_INVALID);
}

static void test_a_range_includes_its_start_and_excludes_its_end(void **state)
{
    static const uint64_t runs[] = {DAY_MS - 1, DAY_MS, 2 * DAY_MS - 1, 2 * DAY_MS};
    (void)state;
    for (size_t i = 0; i < 4; i++)
        event(runs[i], runs[i], "workflow-started", V1);
    fold_and_ask();
    assert_int_equal(ask(FROM("10-05T00:00") UNTIL("10-06T00:00") BY("minute")), PAWL_OK);
    EXPECT("runs.started", "2");
    EXPECT("series.1439.runs.started", "1");
    assert_int_equal(ask(FROM("10-05T00:00") UNTIL("10-06T00:00") BY("hour")), PAWL_OK);
    EXPECT("runs.started", "2");
    EXPECT("series.23.runs.started", "1");
    assert_int_equal(ask(FROM("10-04T00:00") UNTIL("10-06T00:00") BY("day")), PAWL_OK);
    EXPECT("series.0.runs.started", "1");
    EXPECT("series.1.runs.started", "2");
}

static void test_names_with_a_common_prefix_stay_apart(void **state)
{
    (void)state;
    event(0, 0, "workflow-started", V1 SWISS);
    event(1, 1, "workflow-started", "\"version\":\"1.0.0-rc\"" SWISS);
    event(1, 1, "step-scheduled", CHARGE);
    definition = "orders";
    event(2, 2, "workflow-started", V1 ",\"attributes\":{\"other\":1}");
    namespace_name = "shops";
    event(3, 3, "workflow-started", V1 SWISS);
    namespace_name = "shop";
    definition = "order";
    fold_and_ask();
    EXPECT("runs.started", "2");
    EXPECT("attributes", "[\"country\",\"total\"]");
    assert_int_equal(ask(V1 ",\"attribute\":\"country\""), PAWL_OK);
    EXPECT("runs.started", "1");
    EXPECT("groups.0.started", "1");
    EXPECT("tasks", "[]");
    assert_int_equal(ask("\"attribute\":\"count\""), PAWL_OK);
    EXPECT("groups", "[]");
    definition = "";
    fold_and_ask();
    EXPECT("runs.started", "3");
    EXPECT("definitions.1.definition", "\"orders\"");
    EXPECT("definitions.1.runs.started", "1");
    namespace_name = "sho";
    fold_and_ask();
    EXPECT("definitions", "[]");
}

static void test_percentiles_use_the_nearest_rank(void **state)
{
    (void)state;
    for (uint64_t rank = 1; rank <= 100; rank++) {
        /* Each reported rank has a duration of its own. */
        const uint64_t ms = 1U + (rank > 49) + (rank > 50) + (rank > 89) + (rank > 90) +
                            (rank > 94) + (rank > 95) + (rank > 98) + (rank > 99);
        event(rank, rank, "workflow-started", V1);
        event(rank, rank + ms, "workflow-completed", V1);
    }
    fold_and_ask();
    EXPECT("runs.duration",
           "{\"count\":100,\"meanMs\":2,\"p50Ms\":2,\"p90Ms\":4,\"p95Ms\":6,\"p99Ms\":8}");
    EXPECT("durationHistogram", "[{\"fromMs\":0,\"untilMs\":4,\"count\":89},"
                                "{\"fromMs\":4,\"untilMs\":8,\"count\":9},"
                                "{\"fromMs\":8,\"untilMs\":12,\"count\":2}]");
}

static void test_a_mean_is_rounded_to_the_nearest_millisecond(void **state)
{
    (void)state;
    for (uint64_t run = 0; run < 3; run++) {
        event(run, run, "workflow-started", V1);
        event(run, run + 100000 + (run > 0), "workflow-completed", V1);
    }
    fold_and_ask();
    EXPECT("runs.duration.meanMs", "100001");
}

static void test_freshness_has_the_lag_the_gap_and_the_problem(void **state)
{
    (void)state;
    event(0, 5 * MINUTE_MS, "workflow-started", V1); /* the cluster's clock is ahead */
    assert_int_equal(page_fold("5"), PAWL_OK);
    freshness.caught_up_ms = freshness.now_ms - 250;
    freshness.problem = (struct pawl_diag){.text = "no disk"};
    assert_int_equal(ask(FROM("10-04T00:05")), PAWL_OK);
    EXPECT("freshness", "{\"asOf\":\"2024-10-04T00:59:59.750Z\",\"lagMs\":250,"
                        "\"incompleteBefore\":\"2024-10-04T00:05:00.000Z\",\"rebuiltAt\":null,"
                        "\"problem\":\"no disk\"}");
    freshness.caught_up_ms = freshness.now_ms + 1;
    assert_int_equal(ask(FROM("10-04T00:06")), PAWL_OK);
    EXPECT("freshness.lagMs", "0");
    EXPECT("freshness.incompleteBefore", "null");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_teardown(test_a_range_has_defaults_and_whole_intervals, teardown),
        cmocka_unit_test_teardown(test_a_range_includes_its_start_and_excludes_its_end, teardown),
        cmocka_unit_test_teardown(test_names_with_a_common_prefix_stay_apart, teardown),
        cmocka_unit_test_teardown(test_percentiles_use_the_nearest_rank, teardown),
        cmocka_unit_test_teardown(test_a_mean_is_rounded_to_the_nearest_millisecond, teardown),
        cmocka_unit_test_teardown(test_freshness_has_the_lag_the_gap_and_the_problem, teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
