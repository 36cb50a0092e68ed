#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "node/replica/admin/metrics.h"
#include "node/replica/base/partition.h"
#include "node/replica/base/tally.h"

static int make(void **state)
{
    struct replica *replica = calloc(1, sizeof *replica);
    *state = replica;
    if (replica == NULL)
        return 1;
    replica->partition.replica = replica;
    tally_init(&replica->partition, 4711);
    return 0;
}

static int give_back(void **state)
{
    struct replica *replica = *state;
    tally_done(&replica->partition);
    free(replica);
    return 0;
}

static void decide(struct partition *partition, const char *namespace_name,
                   struct journal_event *events, size_t count)
{
    struct decision_record record = {.namespace_name = bytes_string(namespace_name),
                                     .events = {events, count}};
    tally_decided(partition, &(struct decision){.records = &record});
}

static const struct tally_row *type_at(const struct partition *partition, size_t place)
{
    assert_true(place < partition->tally.types.count);
    return &partition->tally.types.at[place];
}

static void test_tally_events_count_for_the_type_that_was_named_last(void **state)
{
    struct partition *partition = &((struct replica *)*state)->partition;
    struct journal_event events[] = {
        {.kind = EV_STEP_COMPLETED, .type = BYTES_LITERAL("pay"), .step = 1},
        {.kind = EV_TASK_COMPLETED},
        {.kind = EV_STEP_SCHEDULED, .type = BYTES_LITERAL("ship"), .step = 2, .fence.index = 7},
        {.kind = EV_RETRY_SCHEDULED, .type = BYTES_LITERAL("pay"), .step = 1},
        {.kind = EV_STEP_HANDED_OUT, .is_same = true},
    };
    decide(partition, "shop", events, sizeof events / sizeof events[0]);
    const struct tally_row *pay = type_at(partition, 1), *ship = type_at(partition, 2);
    assert_memory_equal(pay->name, "shop\0pay", pay->name_bytes);
    assert_int_equal(pay->events[EV_STEP_COMPLETED], 1);
    assert_int_equal(pay->events[EV_STEP_HANDED_OUT], 1);
    assert_int_equal(ship->events[EV_STEP_SCHEDULED], 1);
    assert_int_equal(ship->events[EV_STEP_HANDED_OUT], 1);
    assert_int_equal(partition->tally.events[EV_TASK_COMPLETED], 1);
    assert_int_equal(partition->tally.types.count, 3);
}

static void test_tally_same_type_of_another_namespace_is_another(void **state)
{
    struct partition *partition = &((struct replica *)*state)->partition;
    struct journal_event event = {.kind = EV_STEP_FAILED, .type = BYTES_LITERAL("pay")};
    decide(partition, "a", &event, 1);
    decide(partition, "b", &event, 1);
    decide(partition, "a", &event, 1);
    assert_int_equal(type_at(partition, 1)->events[EV_STEP_FAILED], 2);
    assert_int_equal(type_at(partition, 2)->events[EV_STEP_FAILED], 1);
}

static void test_tally_types_past_the_limit_count_together(void **state)
{
    enum { TYPES = 1000 };
    struct partition *partition = &((struct replica *)*state)->partition;
    for (int round = 0; round < 2; round++)
        for (int i = 0; i < TYPES; i++) {
            char name[24];
            snprintf(name, sizeof name, "type-%d", i);
            struct journal_event event = {.kind = EV_STEP_COMPLETED, .type = bytes_string(name)};
            decide(partition, "a", &event, 1);
        }
    assert_int_equal(partition->tally.types.count, 1 + TALLY_TYPES_MAX);
    assert_int_equal(type_at(partition, 0)->events[EV_STEP_COMPLETED],
                     2 * (TYPES - TALLY_TYPES_MAX));
    for (size_t i = 1; i <= TALLY_TYPES_MAX; i++)
        assert_int_equal(type_at(partition, i)->events[EV_STEP_COMPLETED], 2);
}

static void test_tally_times_fall_into_the_bucket_that_bounds_them(void **state)
{
    static const struct {
        uint64_t us;
        size_t bucket;
    } cases[] = {{0, 0},   {1, 0},    {256, 0},      {257, 1},
                 {512, 1}, {1000, 2}, {1 << 23, 15}, {(1 << 23) + 1, HISTOGRAM_BUCKETS}};
    struct replica *replica = *state;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        const uint64_t before = replica->partition.tally.answers.counts[cases[i].bucket];
        replica->now_us = UINT64_C(1) << 40;
        tally_answered(&replica->partition, replica->now_us - cases[i].us);
        assert_int_equal(replica->partition.tally.answers.counts[cases[i].bucket], before + 1);
    }
}

static void test_tally_definitions_past_the_limit_count_together(void **state)
{
    enum { DEFINITIONS = 150 };
    struct partition *partition = &((struct replica *)*state)->partition;
    struct journal_event events[] = {{.kind = EV_WORKFLOW_STARTED}, {.kind = EV_WORKFLOW_FAULTED}};
    for (int i = 0; i < DEFINITIONS; i++) {
        char name[24];
        snprintf(name, sizeof name, "definition-%d", i);
        struct decision_record record = {.namespace_name = BYTES_LITERAL("shop"),
                                         .definition = bytes_string(name),
                                         .events = {events, 2},
                                         .started_us = 1000,
                                         .time_us = 3500};
        tally_decided(partition, &(struct decision){.records = &record});
    }
    const struct tally_row *other = &partition->tally.definitions.at[0];
    assert_int_equal(partition->tally.definitions.count, 1 + TALLY_TYPES_MAX);
    assert_int_equal(partition->tally.events[EV_WORKFLOW_STARTED], DEFINITIONS);
    assert_int_equal(other->events[EV_WORKFLOW_STARTED], DEFINITIONS - TALLY_TYPES_MAX);
    assert_int_equal(other->times[TIME_FAULTED].counts[1], DEFINITIONS - TALLY_TYPES_MAX);
    assert_int_equal((uint64_t)other[1].times[TIME_FAULTED].sum_us, 2500);
}

static void test_tally_work_counts_from_the_entry_that_assigned_the_step(void **state)
{
    struct partition *partition = &((struct replica *)*state)->partition;
    tally_applied(&partition->tally, 5, 1000000);
    tally_applied(&partition->tally, 6, 7000000);
    partition->window.applied_index = 6;
    /* Before this node's first entry; 8 s and 2 s ago; and not yet committed. */
    for (uint64_t index = 4; index <= 7; index++) {
        struct journal_event event = {
            .kind = EV_STEP_COMPLETED, .type = BYTES_LITERAL("pay"), .fence.index = index};
        struct decision_record record = {.events = {&event, 1}, .time_us = 9000000};
        tally_decided(partition, &(struct decision){.records = &record});
    }
    const struct durations *work = &type_at(partition, 1)->times[TIME_WORKED];
    const uint64_t expected[DURATION_BOUNDS + 1] = {[0] = 1, [10] = 1, [12] = 1};
    assert_memory_equal(work->counts, expected, sizeof expected);
    assert_int_equal((uint64_t)work->sum_us, 10000000);
}

/* Bursts of entries, and pauses of up to 18 minutes. */
static void test_tally_entry_times_are_early_by_a_fraction_of_their_age(void **state)
{
    enum { ENTRIES = 200000 };
    static uint64_t times_us[ENTRIES];
    struct tally *tally = &((struct replica *)*state)->partition.tally;
    uint64_t now_us = 1, random = 1;
    for (size_t i = 0; i < ENTRIES; i++) {
        random = random * 6364136223846793005u + 1442695040888963407u;
        times_us[i] = now_us += random >> (i % 5000 == 0 ? 34 : 55);
        tally_applied(tally, i + 1, now_us);
        assert_true(now_us - entry_times_find(&tally->entry_times, i + 1) < 100);
    }
    for (size_t i = 0; i < ENTRIES; i++)
        assert_in_range(times_us[i] - entry_times_find(&tally->entry_times, i + 1), 0,
                        100 + (now_us - times_us[i]) / 32);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_tally_events_count_for_the_type_that_was_named_last,
                                        make, give_back),
        cmocka_unit_test_setup_teardown(test_tally_same_type_of_another_namespace_is_another, make,
                                        give_back),
        cmocka_unit_test_setup_teardown(test_tally_types_past_the_limit_count_together, make,
                                        give_back),
        cmocka_unit_test_setup_teardown(test_tally_times_fall_into_the_bucket_that_bounds_them,
                                        make, give_back),
        cmocka_unit_test_setup_teardown(test_tally_definitions_past_the_limit_count_together, make,
                                        give_back),
        cmocka_unit_test_setup_teardown(
            test_tally_work_counts_from_the_entry_that_assigned_the_step, make, give_back),
        cmocka_unit_test_setup_teardown(test_tally_entry_times_are_early_by_a_fraction_of_their_age,
                                        make, give_back),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
