/* Folds hand-written pages of the feed into rows in memory, and checks the reports. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "tests/programs/stats_rows.h"

static void test_steps_have_queue_and_work_times(void **state)
{
    (void)state;
    event(0, 0, "workflow-started", V1);
    event(0, 0, "step-scheduled", CHARGE);
    event(0, 4, "step-handed-out", CHARGE);
    event(0, 100, "lease-lost", CHARGE);
    event(0, 106, "step-handed-out", CHARGE);
    event(0, 116, "step-failed", CHARGE);
    event(0, 116, "task-faulted", "\"task\":\"/do/0/charge\"");
    event(0, 200, "step-scheduled", CHARGE);
    event(0, 202, "step-handed-out", CHARGE);
    assert_int_equal(page_fold("null"), PAWL_OK);
    event(0, 232, "step-completed", CHARGE);
    event(0, 232, "step-scheduled", "\"task\":\"/do/0/charge\",\"step\":2,\"detail\":\"undo\"");
    event(0, 300, "step-handed-out", "\"task\":\"/do/0/charge\",\"step\":2");
    event(0, 400, "step-completed", "\"task\":\"/do/0/charge\",\"step\":2");
    event(0, 400, "undo-completed", "\"task\":\"/do/0/charge\"");
    event(0, 400, "task-completed", "\"task\":\"/do/1/route\",\"detail\":\"fast\"");
    event(0, 400, "task-completed", "\"task\":\"/do/1/route\"");
    event(0, 2 * MINUTE_MS, "workflow-completed", V1);
    fold_and_ask();
    EXPECT("tasks.0.task", "\"/do/1/route\"");
    EXPECT("tasks.0.count", "2");
    EXPECT("tasks.0.branches", "[{\"name\":\"fast\",\"count\":1}]");
    EXPECT("tasks.1.count", "2");
    EXPECT("tasks.1.failures", "1");
    EXPECT("tasks.1.compensations", "1");
    EXPECT("tasks.1.queueTime",
           "{\"count\":3,\"meanMs\":4,\"p50Ms\":4,\"p90Ms\":6,\"p95Ms\":6,\"p99Ms\":6}");
    EXPECT("tasks.1.workTime.meanMs", "20");
    EXPECT("tasks.2", "null");
    EXPECT("series.0.runs.duration.meanMs", "120000");
    EXPECT("series.2.runs.completed", "0");
    EXPECT("durationHistogram", "[{\"fromMs\":114688,\"untilMs\":131072,\"count\":1}]");
    assert_int_equal(rows_in(TABLE_RUNS), 0);
}

static void test_a_retried_run_has_one_outcome(void **state)
{
    (void)state;
    event(0, 0, "workflow-started", V1 SWISS);
    event(0, 5, "workflow-faulted", V1 SWISS);
    event(0, 6, "asked-for", "\"type\":\"migrate\",\"value\":{\"to\":\"2.0.0\"}");
    fold_and_ask();
    EXPECT("versions.0.version", "\"2.0.0\"");
    EXPECT("versions.0.runs.faulted", "1");
    EXPECT("versions.1", "null");
    event(0, 7, "asked-for", "\"type\":\"retry\"");
    event(0, 7, "step-scheduled", CHARGE);
    fold_and_ask();
    EXPECT("runs.open", "1");
    event(0, 9, "workflow-completed", V2 SWISS);
    fold_and_ask();
    EXPECT("groups",
           "[{\"value\":\"CH\",\"maxUncounted\":0,\"started\":1,\"completed\":1,\"faulted\":0,"
           "\"cancelled\":0,"
           "\"terminated\":0,\"open\":0,\"sums\":[{\"attribute\":\"total\",\"started\":12.5,"
           "\"completed\":12.5}]}]");
}

#define HOLD "\"task\":\"/do/0/hold\""

static void test_a_retry_delay_is_wait_time_even_if_it_ends_early(void **state)
{
    (void)state;
    event(0, 0, "workflow-started", V1);
    event(0, 10, "retry-scheduled", HOLD ",\"due\":\"2024-10-04T00:00:00.110Z\"");
    event(0, 110, "timer-fired", HOLD ",\"detail\":\"retry\"");
    event(0, 200, "retry-scheduled", HOLD ",\"due\":\"2024-10-04T00:30:00Z\"");
    fold_and_ask();
    EXPECT("tasks.0.waitTime.meanMs", "100");
    event(0, 500, "workflow-terminated", V1);
    fold_and_ask();
    EXPECT("tasks.0.count", "0");
    EXPECT("tasks.0.waitTime.count", "2");
    EXPECT("tasks.0.waitTime.meanMs", "200");
}

static void test_a_listen_counts_once_and_not_while_its_run_is_failed(void **state)
{
    (void)state;
    event(0, 0, "workflow-started", V1);
    event(0, 0, "listen-started", HOLD);
    event(0, 100, "workflow-faulted", V1);
    event(0, 9000, "workflow-resumed", "");
    event(0, 9300, "event-taken", HOLD);
    event(0, 9300, "workflow-completed", V1);
    fold_and_ask();
    int64_t count = 0, mean_ms = 0;
    EXPECT("tasks.0.count", "1");
    assert_true(value_integer(part_at("tasks.0.waitTime.count"), &count));
    assert_true(value_integer(part_at("tasks.0.waitTime.meanMs"), &mean_ms));
    assert_int_equal(count * mean_ms, 400);
}

#define REFUND "\"task\":\"/do/0/charge\",\"step\":2"
#define AGAIN  ",\"type\":\"bank\",\"due\":\"2024-10-04T00:00:00."

static void test_a_retry_in_place_counts_unless_it_compensates(void **state)
{
    (void)state;
    event(0, 0, "workflow-started", V1);
    event(0, 0, "step-scheduled", CHARGE);
    event(0, 4, "step-handed-out", CHARGE);
    event(0, 10, "step-failed", CHARGE);
    event(0, 10, "retry-scheduled", CHARGE AGAIN "110Z\"");
    event(0, 110, "timer-fired", "\"task\":\"/do/0/charge\",\"detail\":\"retry\"");
    event(0, 118, "step-handed-out", CHARGE);
    event(0, 120, "step-completed", CHARGE);
    event(0, 120, "step-scheduled", REFUND ",\"detail\":\"undo\"");
    event(0, 130, "step-failed", REFUND);
    event(0, 130, "retry-scheduled", REFUND AGAIN "900Z\"");
    event(0, 900, "step-handed-out", REFUND);
    event(0, 950, "workflow-terminated", V1);
    fold_and_ask();
    EXPECT("tasks.0.count", "2");
    EXPECT("tasks.0.failures", "1");
    EXPECT("tasks.0.queueTime.meanMs", "6");
    EXPECT("tasks.0.waitTime.meanMs", "100");
}

static void test_incidents_and_compensations_have_their_own_times(void **state)
{
    (void)state;
    event(0, 0, "workflow-started", V1);
    event(0, 100, "incident-raised", CHARGE);
    event(0, 200, "incident-raised", CHARGE);
    event(0, 500, "incident-resolved", CHARGE);
    event(0, 800, "incident-resolved", CHARGE);
    event(0, 800, "step-scheduled", REFUND ",\"detail\":\"undo\"");
    event(0, 840, "undo-completed", REFUND);
    event(0, 840, "step-scheduled", REFUND ",\"detail\":\"undo\"");
    event(0, 900, "incident-raised", REFUND);
    event(0, 1400, "incident-resolved", REFUND);
    fold_and_ask();
    EXPECT("tasks.0.incidentTime.count", "3");
    EXPECT("tasks.0.incidentTime.meanMs", "500");
    EXPECT("tasks.0.compensationTime.meanMs", "50");
}

static void test_queue_time_includes_a_pause(void **state)
{
    (void)state;
    event(0, 0, "workflow-started", V1);
    event(0, 0, "step-scheduled", CHARGE);
    event(0, 10, "workflow-paused", "");
    event(0, 700, "workflow-resumed", "");
    event(0, 750, "step-handed-out", CHARGE);
    fold_and_ask();
    EXPECT("tasks.0.queueTime.meanMs", "750");
}

static void test_forks_and_compensated_children(void **state)
{
    (void)state;
    parse("{" V2 SWISS "}", &fork_run);
    event(1, 1, "asked-for", "\"type\":\"fork\"");
    event(1, 2, "workflow-completed", V2 SWISS);
    fold_and_ask();
    EXPECT("runs", "{\"started\":1,\"completed\":1,\"faulted\":0,\"cancelled\":0,\"terminated\":0,"
                   "\"open\":0,\"duration\":null}");
    event(1, 3, "workflow-resumed", "");
    event(1, 4, "workflow-cancelled", V2 SWISS);
    fold_and_ask();
    EXPECT("runs.completed", "0");
    EXPECT("groups.0.cancelled", "1");
    EXPECT("sums", "[{\"attribute\":\"total\",\"started\":12.5,\"completed\":0}]");
}

#define MARK "\"task\":\"/do/0/mark\",\"detail\":\"pawl.attributes\""

static void test_a_run_counts_for_its_latest_attributes(void **state)
{
    (void)state;
    event(0, 0, "workflow-started", V1 SWISS);
    event(0, 1, "task-completed", MARK ",\"value\":{\"country\":\"DE\"}");
    fold_and_ask();
    EXPECT("groups.0.value", "\"DE\"");
    EXPECT("groups.0.open", "1");
    EXPECT("groups.1", "null");
    EXPECT("sums.0.started", "12.5");
    EXPECT("tasks.0.branches", "[]");
    event(0, 2, "task-completed", MARK ",\"value\":{\"country\":null,\"total\":2}");
    fold_and_ask();
    EXPECT("groups", "[]");
    EXPECT("sums.0.started", "2");
    parse("{" V1 SWISS "}", &fork_run);
    event(0, 3, "task-completed", MARK); /* the page omits the value */
    event(0, 4, "workflow-completed", V1 SWISS);
    fold_and_ask();
    EXPECT("runs.started", "1");
    EXPECT("groups.0.value", "\"CH\"");
    EXPECT("groups.0.completed", "1");
    EXPECT("tasks.0.count", "3");
}

static void test_the_retention_deletes_sums_and_runs(void **state)
{
    (void)state;
    event(0, 0, "workflow-started", V1 SWISS);
    event(0, 3 * DAY_MS, "step-scheduled", CHARGE);
    fold_and_ask();
    EXPECT("intervalMs", "3600000");
    EXPECT("runs.open", "1");
    assert_int_equal(rows_in(TABLE_MINUTES), 0);
    assert_int_equal(ask("\"from\":\"2024-10-04\",\"interval\":\"minute\""), PAWL_E_INVALID);
    event(0, 6 * DAY_MS, "step-handed-out", CHARGE);
    assert_int_equal(page_fold("null"), PAWL_OK);
    event(0, 6 * DAY_MS, "workflow-resumed", "");
    fold_and_ask();
    EXPECT("series", "[]");
    assert_int_equal(row_count, rows_in(TABLE_PROGRESS) + rows_in(TABLE_NAMES));
}

static void test_gaps_lag_and_wrong_input(void **state)
{
    (void)state;
    fold_and_ask();
    EXPECT("freshness.lagMs", "null");
    event(0, 1000, "workflow-started", V1);
    assert_int_equal(page_fold("5"), PAWL_OK);
    fold_and_ask();
    EXPECT("freshness.lagMs", "3599000");
    EXPECT("freshness.incompleteBefore", "\"2024-10-04T00:01:00.000Z\"");
    assert_int_equal(ask("\"from\":\"2024-10-04T00:02Z\""), PAWL_OK);
    EXPECT("freshness.incompleteBefore", "null");
    assert_int_equal(ask("\"from\":\"yesterday\""), PAWL_E_INVALID);
    assert_int_equal(ask("\"from\":\"2030-01-01\""), PAWL_E_INVALID);
    assert_int_equal(ask("\"until\":\"9999-01-01\",\"from\":\"2024-10-04\""), PAWL_E_INVALID);
}

static void test_percentiles_are_within_their_bound(void **state)
{
    struct buffer sums = {0};
    (void)state;
    for (uint64_t ms = 0; ms < UINT64_C(1) << 40; ms += 1 + ms / 50) {
        int64_t median = -1;
        buffer_reset(&sums);
        buffer_reset(&report);
        sums_append_sample(&sums, SLOT_WORK_TIME, ms, 1);
        histogram_pack_summary(buffer_bytes(&sums), SLOT_WORK_TIME, &report);
        assert_true(value_integer(part_at("p50Ms"), &median));
        assert_in_range(median, ms - ms * 32 / 1000, ms + ms * 32 / 1000);
    }
    buffer_done(&sums);
}

static void test_each_outcome_counts_where_the_run_started(void **state)
{
    static const char *const outcomes[] = {"workflow-completed", "workflow-faulted",
                                           "workflow-cancelled", "workflow-terminated", NULL};
    uint64_t run = MINUTE_MS - 15;
    (void)state;
    for (unsigned kind = 0; kind < 5; kind++)
        for (unsigned i = 0; i <= kind; i++, run++) {
            event(run, run, "workflow-started", V1 SWISS);
            if (outcomes[kind] != NULL)
                event(run, run + 10 * MINUTE_MS, outcomes[kind], V1 SWISS);
        }
    event(MINUTE_MS, MINUTE_MS, "workflow-started", V1);
    event(7, 20 * MINUTE_MS, "workflow-completed", V1); /* its start was deleted */
    fold_and_ask();
    EXPECT("series.1.runs.started", "1");
    EXPECT("series.0.runs.started", "15");
    EXPECT("series.0.runs.completed", "1");
    EXPECT("series.0.runs.faulted", "2");
    EXPECT("series.0.runs.cancelled", "3");
    EXPECT("series.0.runs.terminated", "4");
    EXPECT("series.0.runs.open", "5");
    EXPECT("runs.duration.count", "1");
    EXPECT("runs.duration.meanMs", "600000");
    EXPECT("sums", "[{\"attribute\":\"total\",\"started\":187.5,\"completed\":12.5}]");
}

static void test_each_kind_of_task_is_counted(void **state)
{
    static const char *const names[] = {"wait-started", "listen-started", "event-emitted",
                                        "task-completed"};
    char types[FOLD_TYPES_BYTES];
    (void)state;
    fold_types(types);
    event(0, 0, "workflow-started", V1);
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        event(0, 1, names[i], "\"task\":\"/do/0/a\"");
        assert_non_null(strstr(types, names[i]));
    }
    event(0, 2, "task-faulted", "\"task\":\"/do/1/b\"");
    event(0, 3, "task-faulted", "\"task\":\"/do/0/a\",\"detail\":\"exit\"");
    fold_and_ask();
    EXPECT("tasks.0.count", "5");
    EXPECT("tasks.0.failures", "0");
    EXPECT("tasks.1.count", "0");
    EXPECT("tasks.1.failures", "1");
}

static void test_a_step_without_a_report_has_no_work_time(void **state)
{
    (void)state;
    event(0, 0, "workflow-started", V1);
    event(0, 0, "step-scheduled", CHARGE);
    event(0, 3, "step-handed-out", CHARGE);
    event(0, 100, "step-returned", CHARGE);
    event(0, 103, "step-handed-out", CHARGE);
    event(0, 200, "step-handed-over", CHARGE);
    event(0, 203, "step-handed-out", CHARGE);
    event(0, 300, "step-abandoned", CHARGE);
    fold_and_ask();
    EXPECT("tasks.0.count", "1");
    EXPECT("tasks.0.queueTime.count", "3");
    EXPECT("tasks.0.queueTime.meanMs", "3");
    EXPECT("tasks.0.workTime", "null");
    assert_int_equal(rows_in(TABLE_RUNS), 1);
}

static void test_a_migrated_run_moves_and_its_tasks_stay(void **state)
{
    (void)state;
    event(0, 0, "workflow-started", V1 SWISS);
    event(0, 1, "step-scheduled", CHARGE);
    event(0, 2, "asked-for", "\"type\":\"migrate\",\"value\":{\"to\":\"2.0.0\"}");
    event(0, 3, "wait-started", "\"task\":\"/do/1/rest\"");
    event(1, 4, "workflow-started", V1);
    event(1, 5, "workflow-completed", V2); /* only the closing event shows the migration */
    fold_and_ask();
    EXPECT("versions.0.version", "\"2.0.0\"");
    EXPECT("versions.0.runs.started", "2");
    EXPECT("versions.0.runs.open", "1");
    EXPECT("versions.1", "null");
    EXPECT("groups.0.started", "1");
    EXPECT("tasks.0.version", "\"1.0.0\"");
    EXPECT("tasks.0.task", "\"/do/0/charge\"");
    EXPECT("tasks.1.version", "\"2.0.0\"");
    EXPECT("tasks.1.task", "\"/do/1/rest\"");
}

static void test_a_fault_that_is_read_after_a_migration_moves_no_task(void **state)
{
    (void)state;
    event(0, 0, "workflow-started", V1);
    event(0, 1, "workflow-faulted", V2);
    event(0, 2, "workflow-resumed", "");
    event(0, 3, "step-scheduled", CHARGE);
    event(0, 4, "asked-for", "\"type\":\"migrate\",\"value\":{\"to\":\"2.0.0\"}");
    fold_and_ask();
    EXPECT("versions.0.version", "\"2.0.0\"");
    EXPECT("tasks.0.version", "\"1.0.0\"");
}

static void test_a_step_that_an_operator_retries_counts_again(void **state)
{
    (void)state;
    event(0, 0, "workflow-started", V1);
    event(0, 0, "step-scheduled", CHARGE);
    for (uint64_t at = 0; at <= 200; at += 100) {
        if (at > 0)
            event(0, at, "workflow-resumed", "");
        event(0, at + 4, "step-handed-out", CHARGE);
        event(0, at + 14, at < 200 ? "step-failed" : "step-completed", CHARGE);
        if (at < 200) {
            event(0, at + 14, "task-faulted", "\"task\":\"/do/0/charge\"");
            event(0, at + 14, "workflow-faulted", V1);
        }
    }
    event(0, 300, "step-scheduled", "\"task\":\"/do/0/charge\",\"step\":2,\"detail\":\"undo\"");
    for (uint64_t at = 400; at <= 500; at += 100) {
        event(0, at, "step-handed-out", "\"task\":\"/do/0/charge\",\"step\":2");
        event(0, at + 50, "step-failed", "\"task\":\"/do/0/charge\",\"step\":2");
    }
    event(0, 600, "workflow-terminated", V1);
    fold_and_ask();
    EXPECT("tasks.0.count", "3");
    EXPECT("tasks.0.failures", "2");
    EXPECT("tasks.0.queueTime.count", "3");
    EXPECT("tasks.0.queueTime.meanMs", "4");
    EXPECT("tasks.0.workTime.meanMs", "10");
    assert_int_equal(rows_in(TABLE_RUNS), 0);
}

static void test_a_retried_step_that_times_out_counts_and_a_move_does_not(void **state)
{
    (void)state;
    event(0, 0, "workflow-started", V1);
    event(0, 0, "step-scheduled", CHARGE);
    for (uint64_t at = 50; at <= 250; at += 200) {
        event(0, at, "step-abandoned", CHARGE);
        event(0, at, "task-faulted", "\"task\":\"/do/0/charge\"");
        event(0, at, "workflow-faulted", V1);
        event(0, at + 100, "workflow-resumed", "");
    }
    event(0, 350, "step-abandoned", CHARGE);
    fold_and_ask();
    EXPECT("tasks.0.count", "2");
    EXPECT("tasks.0.failures", "2");
}

static void test_only_a_fork_has_no_duration(void **state)
{
    (void)state;
    event(0, 0, "workflow-started", V1);
    event(0, 1, "workflow-faulted", V1);
    event(0, 2, "asked-for", "\"type\":\"fork\""); /* of this run, not into it */
    event(0, 30, "workflow-completed", V1);
    event(1, 1, "asked-for", "\"type\":\"fork\""); /* it has been deleted */
    event(1, 2, "workflow-completed", V1);
    fold_and_ask();
    EXPECT("runs.started", "1");
    parse("{" V1 "}", &fork_run);
    event(2, 2, "asked-for", "\"type\":\"fork\"");
    event(2, 3, "workflow-faulted", V1);
    event(2, 4, "workflow-completed", V1);
    event(0, 40, "workflow-resumed", "");
    event(0, 50, "workflow-cancelled", V1);
    fold_and_ask();
    EXPECT("runs.started", "2");
    EXPECT("runs.completed", "1");
    EXPECT("runs.cancelled", "1");
    EXPECT("runs.faulted", "0");
    EXPECT("runs.duration.count", "1");
    EXPECT("runs.duration.meanMs", "30");
}

static void test_a_delay_is_no_part_of_the_duration(void **state)
{
    char time[25], members[128];
    (void)state;
    time_format((EPOCH_MS + MINUTE_MS) * 1000, time);
    snprintf(members, sizeof members, V1 ",\"startAt\":\"%s\"", time);

    event(0, 0, "workflow-started", V1);
    event(0, MINUTE_MS + 30, "workflow-completed", members);
    fold_and_ask();
    EXPECT("runs.duration.meanMs", "30");
}

static void country_start(uint64_t run, const char *json)
{
    char members[512];
    snprintf(members, sizeof members, V1 ",\"attributes\":{\"country\":%s}", json);
    event(run, run, "workflow-started", members);
}

static void test_a_value_has_up_to_256_bytes_and_numbers_add_up(void **state)
{
    char text[300];
    (void)state;
    for (int size = 256; size <= 257; size++) {
        snprintf(text, sizeof text, "\"%0*d\"", size, 0);
        country_start((uint64_t)size, text);
    }
    country_start(1, "-3");
    country_start(2, "-3.0");
    fold_and_ask();
    EXPECT("groups.0.value", "-3");
    EXPECT("groups.0.started", "2");
    EXPECT("groups.0.sums.0.started", "-6");
    assert_int_equal(value_map_string(part_at("groups.1"), BYTES_LITERAL("value")).size, 256);
    EXPECT("groups.2.value", "null");
    EXPECT("groups.2.started", "1");
    EXPECT("maxGroups", "100");
}

static void test_a_definition_has_64_attribute_names(void **state)
{
    char members[128];
    (void)state;
    for (unsigned i = 0; i < 65; i++) {
        snprintf(members, sizeof members, V1 ",\"attributes\":{\"a%u\":2}", i);
        event(i, i, "workflow-started", members);
    }
    fold_and_ask();
    EXPECT("runs.started", "65");
    EXPECT("attributes.63", "\"a63\"");
    EXPECT("attributes.64", "null");
    EXPECT("sums.63", "{\"attribute\":\"a63\",\"started\":2,\"completed\":0}");
    assert_int_equal(ask("\"attribute\":\"a63\""), PAWL_OK);
    EXPECT("groups.0.started", "1");
    assert_int_equal(ask("\"attribute\":\"a64\""), PAWL_OK);
    EXPECT("groups", "[]");
}

/* Moves the cluster's clock, and returns the number of rows in a table. */
static size_t rows_at(uint64_t ms, enum table wanted)
{
    event(0, ms, "timer-fired", "");
    assert_int_equal(page_fold("null"), PAWL_OK);
    return rows_in(wanted);
}

static void test_nothing_is_deleted_early(void **state)
{
    (void)state;
    event(0, 0, "workflow-started", V1);
    assert_int_equal(rows_at(2 * DAY_MS + HOUR_MS - 1, TABLE_MINUTES), 1);
    assert_int_equal(ask("\"from\":\"2024-10-04\",\"interval\":\"minute\""), PAWL_OK);
    event(1, 1, "workflow-started", V1);
    fold_and_ask();
    EXPECT("series.0.runs.started", "2");
    assert_int_equal(rows_at(2 * DAY_MS + HOUR_MS, TABLE_MINUTES), 0);
    event(DAY_MS, DAY_MS, "workflow-started", V1);
    assert_int_equal(rows_at(6 * DAY_MS - 1, TABLE_HOURS), 2);
    assert_int_equal(rows_at(6 * DAY_MS, TABLE_HOURS), 1);
    event(DAY_MS, 6 * DAY_MS, "workflow-completed", V1);
    freshness.now_ms = EPOCH_MS + 6 * DAY_MS;
    fold_and_ask();
    EXPECT("from", "\"2024-10-05T00:00:00.000Z\"");
    EXPECT("runs.completed", "1");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_teardown(test_steps_have_queue_and_work_times, teardown),
        cmocka_unit_test_teardown(test_a_retried_run_has_one_outcome, teardown),
        cmocka_unit_test_teardown(test_a_retry_delay_is_wait_time_even_if_it_ends_early, teardown),
        cmocka_unit_test_teardown(test_a_listen_counts_once_and_not_while_its_run_is_failed,
                                  teardown),
        cmocka_unit_test_teardown(test_a_retry_in_place_counts_unless_it_compensates, teardown),
        cmocka_unit_test_teardown(test_queue_time_includes_a_pause, teardown),
        cmocka_unit_test_teardown(test_incidents_and_compensations_have_their_own_times, teardown),
        cmocka_unit_test_teardown(test_forks_and_compensated_children, teardown),
        cmocka_unit_test_teardown(test_a_run_counts_for_its_latest_attributes, teardown),
        cmocka_unit_test_teardown(test_the_retention_deletes_sums_and_runs, teardown),
        cmocka_unit_test_teardown(test_gaps_lag_and_wrong_input, teardown),
        cmocka_unit_test_teardown(test_percentiles_are_within_their_bound, teardown),
        cmocka_unit_test_teardown(test_each_outcome_counts_where_the_run_started, teardown),
        cmocka_unit_test_teardown(test_each_kind_of_task_is_counted, teardown),
        cmocka_unit_test_teardown(test_a_step_without_a_report_has_no_work_time, teardown),
        cmocka_unit_test_teardown(test_a_migrated_run_moves_and_its_tasks_stay, teardown),
        cmocka_unit_test_teardown(test_a_fault_that_is_read_after_a_migration_moves_no_task,
                                  teardown),
        cmocka_unit_test_teardown(test_a_step_that_an_operator_retries_counts_again, teardown),
        cmocka_unit_test_teardown(test_a_retried_step_that_times_out_counts_and_a_move_does_not,
                                  teardown),
        cmocka_unit_test_teardown(test_only_a_fork_has_no_duration, teardown),
        cmocka_unit_test_teardown(test_a_delay_is_no_part_of_the_duration, teardown),
        cmocka_unit_test_teardown(test_a_value_has_up_to_256_bytes_and_numbers_add_up, teardown),
        cmocka_unit_test_teardown(test_a_definition_has_64_attribute_names, teardown),
        cmocka_unit_test_teardown(test_nothing_is_deleted_early, teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
