/* When more timers are due than can fire at once: whose come first, and that none is left. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "node/replica/base/partition.h"
#include "node/replica/requests/pressure.h"
#include "node/replica/requests/timers.h"
#include "tests/node/replica/single.h"

#define HEAD(space, name)                                                                          \
    "document: { dsl: '1.0.3', namespace: " space ", name: " name ", version: '1.0.0' }\n"
#define HEAVY "{ heavy: { set: '${ last(range(100000)) }' } }"
#define NAP   "{ nap: { wait: PT60S } }"
#define WORK  "{ work: { call: a.work } }"
#define HEAR  "{ hear: { listen: { to: { one: { with: { type: news }, correlate: {} } } } } }"
#define CHILD(name)                                                                                \
    "{ child: { run: { workflow: { namespace: default, name: " name ", version: '1.0.0' } } } }"

enum { NAP_US = 60 * 1000 * 1000, MANY = 1000 };

static int begin(void **state)
{
    struct single *single = malloc(sizeof *single);
    if (single == NULL)
        return -1;
    single_begin(single);
    single_deploy(single, 1, HEAD("noisy", "light") "do: [ " NAP " ]");
    single_deploy(single, 2, HEAD("noisy", "heavy") "do: [ " NAP ", " HEAVY " ]");
    single_deploy(single, 3, HEAD("default", "light") "do: [ " NAP ", " WORK " ]");
    single_deploy(single, 4, HEAD("default", "nothing") "do: [ { nothing: { set: { a: 1 } } } ]");
    single_deploy(single, 5,
                  HEAD("default", "parent") "do: [ " NAP ", " CHILD("nothing") ", " WORK " ]");
    single_deploy(single, 6,
                  "document: { dsl: '1.0.3', namespace: default, name: hears, version: '1.0.0',"
                  " metadata: { pawl: { runBy: [ noisy ] } } }\ndo: [ " HEAR ", " WORK " ]");
    single_deploy(single, 7, HEAD("noisy", "parent") "do: [ " NAP ", " CHILD("hears") " ]");
    single_attach(single, 1, 1, 1);
    *state = single;
    return 0;
}

static int end(void **state)
{
    single_end(*state);
    free(*state);
    return 0;
}

/* There are not so many requests as runs: a parent starts them. */
static void start(struct single *single, uint8_t number, const char *space, const char *name,
                  int count)
{
    char text[400], starter[16];
    snprintf(starter, sizeof starter, "starter-%u", number);
    snprintf(text, sizeof text,
             HEAD("%s", "%s") "do: [ { each: { for: { in: '[range(%d)]' }, do: [ { one: { run: {"
                              " await: false, workflow: { namespace: %s, name: %s,"
                              " version: '1.0.0' } } } } ] } } ]",
             space, starter, count, space, name);
    single_deploy(single, 10 + number, text);
    const struct msg_start message = {.namespace_name = bytes_string(space),
                                      .definition = bytes_string(starter)};
    single_request(single, 1, 1, number, 20 + number, REQUEST_START, &schema_start, &message);
    single_sleep(single, 1000);
    assert_true(single->answers[number].is_here && single->answers[number].error == PAWL_OK);
}

/* The worker comes last, so that its session is alive. */
static void wake(struct single *single)
{
    single->now_us += NAP_US;
    single->wall_us += NAP_US;
    single_attach_holder(single, 2, 2, 1, "a.work", SINGLE_HANDOUTS_MAX, NULL, 0);
}

static uint64_t count_ended(const struct single *single)
{
    return single->replica->partition.tally.events[EV_WORKFLOW_COMPLETED];
}

static void test_dear_timers_of_one_namespace_do_not_stand_before_those_of_another(void **state)
{
    struct single *single = *state;
    start(single, 1, "noisy", "light", MANY);
    start(single, 2, "default", "light", 1);
    const uint64_t woken_ms = (single->now_us + NAP_US) / 1000;
    single->look_us = 500;
    wake(single);
    assert_int_equal(count_ended(single), 2 + MANY);
    assert_int_equal(single->handouts.count, 1);
    assert_in_range(single->handouts.monotonic_ms - woken_ms, 0,
                    (single->now_us / 1000 - woken_ms) / 10);
}

static void test_namespace_with_its_share_aside_leaves_room_for_the_others(void **state)
{
    struct single *single = *state;
    const struct partition *partition = &single->replica->partition;
    single->replica->options.timers_aside_max = 8;
    start(single, 1, "noisy", "heavy", 12);
    start(single, 2, "default", "light", 1);
    single->holds_computations = true;
    wake(single);
    single_sleep(single, 1000);
    assert_int_equal(single->handouts.count, 1);
    assert_int_equal(partition->commands.waiting.timer_aside_count, 5);
    assert_true(timers_deadline_us(partition) > single->now_us);
    single->holds_computations = false;
    single_sleep(single, 1000);
    assert_int_equal(count_ended(single), 2 + 12);
}

static void test_event_stays_for_the_child_of_a_namespace_that_is_behind(void **state)
{
    struct single *single = *state;
    struct buffer event = {.limit = 0};
    pack_map(&event, 1);
    pack_pair_string(&event, "type", BYTES_LITERAL("news"));
    const struct msg_publish publish = {.event = buffer_bytes(&event), .keep_ms = NAP_US / 1000};
    start(single, 1, "noisy", "light", MANY);
    start(single, 2, "noisy", "parent", 1);
    single_request(single, 1, 1, 3, 30, REQUEST_PUBLISH, &schema_publish, &publish);
    buffer_done(&event);
    single->look_us = 2000;
    wake(single);
    /* the child, and what it does when it has heard */
    assert_int_equal(single->replica->partition.tally.events[EV_STEP_SCHEDULED], 2);
}

/* What runs do to each other is due at once, under keys before and behind the last that fired. */
static void test_timers_that_are_set_where_gathering_has_passed_fire(void **state)
{
    struct single *single = *state;
    start(single, 1, "noisy", "heavy", 1);
    start(single, 2, "default", "parent", 20);
    single->holds_computations = true;
    wake(single);
    single_sleep(single, 1000);
    assert_int_equal(single->replica->partition.commands.waiting.timer_aside_count, 1);
    assert_int_equal(single->handouts.count, 20);
}

static void test_timers_that_are_not_in_memory_are_loaded_together(void **state)
{
    struct single *single = *state;
    start(single, 1, "noisy", "light", MANY);
    single->clean_bytes_max = 1;
    single_restart(single);
    const uint64_t loads_before = replica_status(single->replica).load_count;
    single_sleep(single, NAP_US);
    assert_int_equal(count_ended(single), MANY);
    assert_in_range(replica_status(single->replica).load_count - loads_before, 1, MANY / 20);
}

/* Each attempt to decide the start would otherwise generate another run ID, and miss other rows. */
static void test_start_finds_the_event_rows_that_depend_on_its_run_id(void **state)
{
    struct single *single = *state;
    const struct msg_start message = {.definition = BYTES_LITERAL("own")};
    single_deploy(
        single, 8,
        HEAD("default", "own") "do: [ { tell: { emit: { event: { with: { type: told } } } } },"
                               " { hear: { listen: { to: { one: { with: { type: paid,"
                               " subject: '${ $workflow.id }' }, correlate: {} } } } } } ]");
    single_restart(single);
    single_attach(single, 1, 1, 2);
    const uint64_t loads_before = replica_status(single->replica).load_count;
    single_request(single, 1, 2, 1, 30, REQUEST_START, &schema_start, &message);
    single_sleep(single, 1000);
    assert_true(single->answers[1].is_here && single->answers[1].error == PAWL_OK);
    assert_in_range(replica_status(single->replica).load_count - loads_before, 2, 30);
}

/* Otherwise an expiry whose rows arrive first deletes an event that the timer's run is to get. */
static void test_timer_that_waits_for_rows_counts_as_overtaken(void **state)
{
    struct single *single = *state;
    struct partition *partition = &single->replica->partition;
    struct timer_key key = {{0}};
    be64_put(key.byte, 77);
    const struct command command = {.kind = CMD_TIMER_FIRE, .timer_key = timer_key_bytes(&key)};
    struct waiting *timer = waiting_add(&partition->commands.waiting, &command, (struct origin){0});
    assert_int_equal(timers_overtaken_us(partition), 77);
    waiting_remove(&partition->commands.waiting, timer);
    assert_int_equal(timers_overtaken_us(partition), 0);
}

static void test_expiry_that_waits_for_rows_holds_only_its_own_tick(void **state)
{
    struct single *single = *state;
    struct partition *partition = &single->replica->partition;
    struct timer_key key = {{0}}, next = {{0}};
    const struct timer_line line = {.number = TIMER_LINE_EXPIRY, .keys = {.at = &next, .count = 1}};
    be64_put(key.byte, partition->timers.expiry_due_us = 77);
    const struct command command = {.kind = CMD_TIMER_FIRE, .timer_key = timer_key_bytes(&key)};
    struct waiting *timer = waiting_add(&partition->commands.waiting, &command,
                                        (struct origin){.correlation = TIMER_LINE_EXPIRY});
    waiting_set_aside(&partition->commands.waiting, timer);
    waiting_check(&partition->commands.waiting);
    assert_int_equal(timers_overtaken_us(partition), 0);
    be64_put(next.byte, 77);
    assert_true(pressure_holds_line(partition, &line));
    be32_put(next.byte + 20, EVENT_RANGE_PART);
    assert_false(pressure_holds_line(partition, &line));
    be32_put(next.byte + 20, 0);
    be64_put(next.byte, 78);
    assert_false(pressure_holds_line(partition, &line));
    waiting_remove(&partition->commands.waiting, timer);
}

static void test_timers_get_a_share_that_grows_with_that_of_publishers(void **state)
{
    struct single *single = *state;
    struct partition *partition = &single->replica->partition;
    const uint64_t index = partition->window.applied_index + 1;
    partition->window.head_bytes = 4 << 20; /* such as the rest of an earlier round */
    timers_note_entry(partition, CMD_TIMER_FIRE, index, 600 << 10);
    assert_true(pressure_holds_timers(partition));
    timers_note_entry(partition, CMD_PUBLISH, index + 1, 200 << 10);
    assert_false(pressure_holds_timers(partition));
}

/* Publishes the events with IDs from `first` on, and returns how many loads that took. */
static uint64_t publish_many(struct single *single, uint64_t attachment, uint8_t first_request,
                             int first, int count)
{
    const uint64_t loads_before = replica_status(single->replica).load_count;
    for (int i = 0; i < count; i++) {
        struct buffer event = {.limit = 0};
        char id[16];
        snprintf(id, sizeof id, "%d", first + i);
        pack_map(&event, 2);
        pack_pair_string(&event, "type", BYTES_LITERAL("news"));
        pack_pair_string(&event, "id", bytes_string(id));
        const struct msg_publish publish = {.event = buffer_bytes(&event)};
        single_request(single, 1, attachment, 1, (uint8_t)(first_request + i), REQUEST_PUBLISH,
                       &schema_publish, &publish);
        buffer_done(&event);
        single_sleep(single, 1000);
        assert_int_equal(single->answers[1].error, PAWL_OK);
    }
    return replica_status(single->replica).load_count - loads_before;
}

static void test_filter_avoids_the_loads_for_new_events_and_finds_old_ones(void **state)
{
    struct single *single = *state;
    (void)publish_many(single, 1, 30, 0, 20);
    single_restart(single);
    const struct partition *partition = &single->replica->partition;
    single->replica->options.filter_loads_min = 8;
    single->replica->options.filter_chunk_rows = 3;
    single_attach(single, 1, 1, 2);
    assert_true(publish_many(single, 2, 50, 20, 4) >= 4);
    (void)publish_many(single, 2, 60, 24, 10);
    assert_int_equal(publish_many(single, 2, 70, 34, 40), 0);
    (void)publish_many(single, 2, 110, 0, 20);
    single_sleep(single, 1000000);
    assert_int_equal(partition->flush.row_counts[TABLE_EVENT_ID], 74);
    assert_int_equal(partition->flush.row_counts[TABLE_EVENT], 74 + 1);
}

static void ask(struct single *single, uint8_t request, enum request_kind kind, const void *body)
{
    single->answers[1].is_here = false;
    single_request(single, 1, 1, 1, request, kind, request_rule((uint8_t)kind)->schema, body);
    single_sleep(single, 1000);
    assert_true(single->answers[1].is_here);
    assert_int_equal(single->answers[1].error, PAWL_OK);
}

/* In a paused cluster, terminates a run whose grandchild has a step ready. The noisy runs are
 * overdue, and so is one run that has a step after its timer. */
static void terminate_in_pause(struct single *single, const char *noisy_name, int noisy_count)
{
    const struct bytes space = BYTES_LITERAL("default"), id = BYTES_LITERAL("root");
    single_deploy(single, 8, HEAD("default", "leaf") "do: [ " WORK " ]");
    single_deploy(single, 9, HEAD("default", "middle") "do: [ " CHILD("leaf") " ]");
    single_deploy(single, 10, HEAD("default", "root") "do: [ " CHILD("middle") " ]");
    start(single, 2, "noisy", noisy_name, noisy_count);
    start(single, 3, "default", "light", 1);
    ask(single, 40, REQUEST_START,
        &(struct msg_start){.namespace_name = space, .definition = id, .workflow_id = id});

    single->replica->partition.members.latest.is.is_paused = true;
    wake(single);
    single_attach(single, 1, 1, 1);
    ask(single, 41, REQUEST_CONTROL,
        &(struct msg_control){
            .namespace_name = space, .workflow_id = id, .act = CONTROL_TERMINATE});
}

static void test_resumed_cluster_ends_the_descendants_of_a_terminated_run_first(void **state)
{
    struct single *single = *state;
    terminate_in_pause(single, "light", MANY);
    assert_int_equal(single->handouts.count, 0);

    single->look_us = 500; /* each timer then takes a loop iteration's time for chains */
    ask(single, 42, REQUEST_MEMBERS, &(struct msg_members){.resumes = true});
    assert_int_equal(single->replica->partition.tally.events[EV_WORKFLOW_TERMINATED], 3);
    assert_int_equal(single->handouts.count, 1);
}

static void test_new_leader_of_a_resuming_cluster_holds_steps_too(void **state)
{
    struct single *single = *state;
    terminate_in_pause(single, "heavy", 1);
    single->holds_computations = true;
    ask(single, 42, REQUEST_MEMBERS, &(struct msg_members){.resumes = true});
    single_sleep(single, 1000000);

    single->keeps_configuration = true;
    single_restart(single);
    single_attach_holder(single, 2, 2, 2, "a.work", SINGLE_HANDOUTS_MAX, NULL, 0);
    single_sleep(single, 1000);
    assert_int_equal(single->handouts.count, 0);

    single->holds_computations = false;
    single_sleep(single, 1000);
    assert_int_equal(single->handouts.count, 1);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_dear_timers_of_one_namespace_do_not_stand_before_those_of_another),
        TEST(test_namespace_with_its_share_aside_leaves_room_for_the_others),
        TEST(test_event_stays_for_the_child_of_a_namespace_that_is_behind),
        TEST(test_timers_that_are_set_where_gathering_has_passed_fire),
        TEST(test_timers_that_are_not_in_memory_are_loaded_together),
        TEST(test_timer_that_waits_for_rows_counts_as_overtaken),
        TEST(test_expiry_that_waits_for_rows_holds_only_its_own_tick),
        TEST(test_timers_get_a_share_that_grows_with_that_of_publishers),
        TEST(test_filter_avoids_the_loads_for_new_events_and_finds_old_ones),
        TEST(test_start_finds_the_event_rows_that_depend_on_its_run_id),
        TEST(test_resumed_cluster_ends_the_descendants_of_a_terminated_run_first),
        TEST(test_new_leader_of_a_resuming_cluster_holds_steps_too),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
