/* Folds hand-written pages of the feed into rows in memory, and checks the reports. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "programs/stats/fold.h"
#include "programs/stats/report.h"
#include "programs/stats/sums.h"
#include "proto/text/json.h"
#include "workflow/time/time.h"

#define EPOCH_MS (20000 * DAY_MS)

enum { ROWS_MAX = 4096 };

static struct row {
    struct buffer key, value;
} table[ROWS_MAX];
static size_t row_count;
static struct buffer events, report, fork_run;

static size_t row_find(struct bytes key)
{
    size_t i = 0;
    while (i < row_count && bytes_compare(buffer_bytes(&table[i].key), key) < 0)
        i++;
    return i;
}

static enum pawl_error row_seek(void *self, struct bytes key, struct bytes *key_out,
                                struct bytes *value_out)
{
    const size_t i = row_find(key);
    (void)self;
    *key_out = i < row_count ? buffer_bytes(&table[i].key) : bytes_of(NULL, 0);
    *value_out = i < row_count ? buffer_bytes(&table[i].value) : bytes_of(NULL, 0);
    return PAWL_OK;
}

static enum pawl_error row_remove(void *self, struct bytes key)
{
    const size_t i = row_find(key);
    (void)self;
    if (i < row_count && bytes_equal(buffer_bytes(&table[i].key), key)) {
        buffer_done(&table[i].key);
        buffer_done(&table[i].value);
        memmove(&table[i], &table[i + 1], (--row_count - i) * sizeof *table);
    }
    return PAWL_OK;
}

static enum pawl_error row_put(void *self, struct bytes key, struct bytes value)
{
    TRY(row_remove(self, key));
    const size_t i = row_find(key);
    assert_true(row_count < ROWS_MAX);
    memmove(&table[i + 1], &table[i], (row_count++ - i) * sizeof *table);
    table[i] = (struct row){.key = {0}};
    buffer_append(&table[i].key, key.data, key.size);
    buffer_append(&table[i].value, value.data, value.size);
    return PAWL_OK;
}

static const struct rows rows = {NULL, row_seek, row_put, row_remove};

static int teardown(void **state)
{
    (void)state;
    while (row_count > 0)
        (void)row_remove(NULL, buffer_bytes(&table[0].key));
    buffer_done(&events);
    buffer_done(&report);
    buffer_done(&fork_run);
    return 0;
}

static size_t rows_in(enum table wanted)
{
    size_t count = 0;
    for (size_t i = 0; i < row_count; i++)
        count += table[i].key.data[0] == wanted;
    return count;
}

static void parse(const char *json, struct buffer *value)
{
    buffer_reset(value);
    assert_int_equal(json_read(bytes_string(json), NULL, value, NULL), PAWL_OK);
}

/* `run` is the run's start, and `at` the event's time, both in milliseconds after EPOCH_MS. */
static void event(uint64_t run, uint64_t at, const char *name, const char *members)
{
    struct id128 id = {{0}};
    char run_text[37], time[25], text[1024];
    be64_put(id.byte, (EPOCH_MS + run) << 16);
    id128_format(id, run_text);
    time_format((EPOCH_MS + at) * 1000, time);
    snprintf(text, sizeof text,
             "%s{\"event\":\"%s\",\"time\":\"%s\",\"run\":\"%s\",\"namespace\":\"shop\","
             "\"definition\":\"order\"%s%s}",
             events.size > 0 ? "," : "", name, time, run_text, members[0] ? "," : "", members);
    buffer_append(&events, text, strlen(text));
}

static enum pawl_error describe(void *user, struct id128 run, struct bytes *run_out)
{
    (void)user, (void)run;
    *run_out = buffer_bytes(&fork_run);
    return fork_run.size > 0 ? PAWL_OK : PAWL_E_NOT_FOUND;
}

static enum pawl_error page_fold(const char *missing)
{
    const struct fold_options options = {&rows, 5 * DAY_MS, describe, NULL};
    struct buffer page = {0};
    char *json = NULL;
    buffer_append(&events, "", 1);
    assert_true(asprintf(&json, "{\"events\":[%s],\"next\":\"7-x\",\"missingUpTo\":%s}",
                         (const char *)events.data, missing) > 0);
    parse(json, &page);
    free(json);
    buffer_reset(&events);
    const enum pawl_error error = fold_page(&options, buffer_bytes(&page), EPOCH_MS + MINUTE_MS);
    buffer_done(&page);
    return error;
}

/* The default range is the first hour. */
static enum pawl_error ask(const char *members)
{
    const struct freshness freshness = {.now_ms = EPOCH_MS + HOUR_MS};
    struct buffer query = {0};
    char json[256];
    snprintf(json, sizeof json, "{\"namespace\":\"shop\",\"definition\":\"order\",%s}", members);
    parse(json, &query);
    buffer_reset(&report);
    const enum pawl_error error =
        report_pack(&rows, buffer_bytes(&query), &freshness, &report, NULL);
    buffer_done(&query);
    if (error == PAWL_OK)
        assert_int_equal(value_check(buffer_bytes(&report), NULL, NULL), PAWL_OK);
    return error;
}

static void fold_and_ask(void)
{
    assert_int_equal(page_fold("null"), PAWL_OK);
    assert_int_equal(ask("\"from\":\"2024-10-04\",\"attribute\":\"country\""), PAWL_OK);
}

/* The path has keys and indexes, separated by dots. */
static struct bytes part_at(const char *path)
{
    struct bytes value = buffer_bytes(&report);
    for (size_t size; (size = strcspn(path, ".")) > 0; path += size + (path[size] == '.')) {
        struct value_cursor cursor = value_cursor_of(value);
        struct value_head head;
        assert_int_equal(value_next(&cursor, &head), PAWL_OK);
        if (head.kind == VALUE_MAP)
            value = value_map_part(value, bytes_of(path, size));
        for (long i = 0; head.kind == VALUE_ARRAY && i <= strtol(path, NULL, 10); i++)
            if (value_take(&cursor, &value) != PAWL_OK)
                return value_null;
    }
    return value.size > 0 ? value : value_null;
}

#define EXPECT(path, json)                                                                         \
    do {                                                                                           \
        struct buffer text = {0};                                                                  \
        json_write(part_at(path), JSON_COMPACT, &text);                                            \
        buffer_append(&text, "", 1);                                                               \
        assert_string_equal((const char *)text.data, json);                                        \
        buffer_done(&text);                                                                        \
    } while (0)

#define V1     "\"version\":\"1.0.0\""
#define V2     "\"version\":\"2.0.0\""
#define SWISS  ",\"attributes\":{\"country\":\"CH\",\"total\":12.5}"
#define CHARGE "\"task\":\"/do/0/charge\",\"step\":1"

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
           "[{\"value\":\"CH\",\"started\":1,\"completed\":1,\"faulted\":0,\"cancelled\":0,"
           "\"terminated\":0,\"open\":0,\"sums\":[{\"attribute\":\"total\",\"started\":12.5,"
           "\"completed\":12.5}]}]");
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

static void test_attribute_values_are_capped(void **state)
{
    char members[128];
    (void)state;
    for (unsigned i = 0; i < 2 * (ATTRIBUTE_VALUES_MAX + 5); i++) {
        const unsigned run = i % (ATTRIBUTE_VALUES_MAX + 5);
        snprintf(members, sizeof members, V1 ",\"attributes\":{\"country\":\"c%03u\"}", run);
        event(run, i, run == i ? "workflow-started" : "workflow-completed", members);
    }
    fold_and_ask();
    EXPECT("groups.99.value", "\"c099\"");
    EXPECT("groups.100", "{\"started\":5,\"completed\":5,\"faulted\":0,\"cancelled\":0,"
                         "\"terminated\":0,\"open\":0,\"sums\":[]}");
    assert_int_equal(rows_in(TABLE_HOURS), 1 + ATTRIBUTE_VALUES_MAX + 1);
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
    event(1, 1, "workflow-started", "");
    assert_int_equal(page_fold("null"), PAWL_E_UNSUPPORTED);
}

static void test_percentiles_are_within_their_bound(void **state)
{
    struct buffer sums = {0};
    (void)state;
    for (uint64_t ms = 0; ms < UINT64_C(1) << 40; ms += 1 + ms / 50) {
        int64_t median = -1;
        buffer_reset(&sums);
        buffer_reset(&report);
        sums_append_sample(&sums, SLOT_WORK_TIME, ms);
        histogram_pack_summary(buffer_bytes(&sums), SLOT_WORK_TIME, &report);
        assert_true(value_integer(part_at("p50Ms"), &median));
        assert_in_range(median, ms - ms * 32 / 1000, ms + ms * 32 / 1000);
    }
    buffer_done(&sums);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_teardown(test_steps_have_queue_and_work_times, teardown),
        cmocka_unit_test_teardown(test_a_retried_run_has_one_outcome, teardown),
        cmocka_unit_test_teardown(test_forks_and_compensated_children, teardown),
        cmocka_unit_test_teardown(test_attribute_values_are_capped, teardown),
        cmocka_unit_test_teardown(test_the_retention_deletes_sums_and_runs, teardown),
        cmocka_unit_test_teardown(test_gaps_lag_and_wrong_input, teardown),
        cmocka_unit_test_teardown(test_percentiles_are_within_their_bound, teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
