/* The event budget, and what an event costs beside many kept events and listeners. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "proto/text/json.h"
#include "tests/workflow/support/old_rows.h"
#include "tests/workflow/support/world.h"
#include "workflow/rows/quota.h"

#define HEAD(name)                                                                                 \
    "document: { dsl: '1.0.3', namespace: test, name: " name ", version: '1.0.0', "                \
    "metadata: { pawl: { defaults: standard } } }\n"
#define SECOND_US ((uint64_t)1000000)

enum { LOAD_ROWS = 512 }; /* what a node loads of a range that is not in its cache */

static const struct bytes space = BYTES_INITIAL("test");
static const char hear[] =
    HEAD("hear") "do: [ { hear: { listen: { to: { one: { with: { type: paid }, correlate: "
                 "{ id: { from: .data, expect: '${ $workflow.input }' } } } } } } } ]";

static struct world world;
static struct cost {
    size_t decisions, rows_read, rows_written, loads;
} cost;

/* ---- a view that counts ---- */

/* With is_cold, a row of TABLE_EVENT_ID or an empty range of TABLE_TOPIC must be loaded first. */
static struct cache {
    bool is_cold;
    bool has_cold_events; /* so must a row of TABLE_EVENT or TABLE_TAKEN */
    struct shelf loaded, missed;
} cache;

static enum pawl_error cache_read(enum row_table table, struct bytes key)
{
    struct bytes value;
    const bool is_cold = (cache.is_cold && (table == TABLE_EVENT_ID || table == TABLE_TOPIC)) ||
                         (cache.has_cold_events && (table == TABLE_EVENT || table == TABLE_TAKEN));
    if (!is_cold || shelf_get(&cache.loaded, table, key, &value))
        return PAWL_OK;
    shelf_write(&cache.missed, &(struct row_write){.table = (uint8_t)table, .key = key});
    return PAWL_E_NOT_LOADED;
}

static void cache_load(void)
{
    assert_true(cache.missed.count > 0);
    for (size_t i = 0; i < cache.missed.count; i++)
        shelf_write(&cache.loaded, &(struct row_write){.table = cache.missed.row[i].table,
                                                       .key = cache.missed.row[i].key});
    shelf_done(&cache.missed);
    cache.missed = (struct shelf){.count = 0};
    cost.loads++;
}

static enum pawl_error counted_get(void *self, enum row_table table, struct bytes key,
                                   struct bytes *value_out)
{
    const struct view *view = self;
    cost.rows_read++;
    if (table != TABLE_TOPIC)
        TRY(cache_read(table, key));
    return view->get(view->self, table, key, value_out);
}

/* Counts every row that a cold cache would load for the scan, not only those that it returns. */
static enum pawl_error counted_scan(void *self, enum row_table table, struct bytes begin,
                                    struct bytes end, size_t row_max, struct row *rows_out,
                                    size_t *count_out)
{
    const struct view *view = self;
    struct row rows[LOAD_ROWS];
    size_t count;
    TRY(view->scan(view->self, table, begin, end, LOAD_ROWS, rows, &count));
    cost.rows_read += 1 + count;
    if (count == 0)
        TRY(cache_read(table, begin));
    return view->scan(view->self, table, begin, end, row_max, rows_out, count_out);
}

static const struct decision *decide(struct command command)
{
    struct view rows = world_view(&world);
    const struct view view = {.self = &rows, .get = counted_get, .scan = counted_scan};
    const struct command_context context = {.now_us = world.now_us,
                                            .term = 1,
                                            .index = ++world.index,
                                            .level = world.level,
                                            .seed = {world.index * 77, world.index * 1001},
                                            .dispatch = world.dispatch,
                                            .arena = &world.arena};
    enum pawl_error error;
    if (id128_is_none(command.request))
        command.request = world_id(world.index);
    for (arena_reset(&world.arena);
         (error = wf_decide_whole(world.engine, &view, &command, &context, &world.decision)) ==
         PAWL_E_NOT_LOADED;
         arena_reset(&world.arena)) {
        cache_load();
    }
    assert_int_equal(error, PAWL_OK);
    cost.decisions++;
    cost.rows_written += world.decision.write_count;
    world_adopt(&world, &world.decision);
    return &world.decision;
}

/* ---- commands ---- */

static int begin(void **state)
{
    (void)state;
    world_init(&world);
    world.is_checked_inside = false;
    return 0;
}

static int end(void **state)
{
    const struct view view = world_view(&world);
    (void)state;
    wf_check_events(&view);
    world_done(&world);
    shelf_done(&cache.loaded);
    cache = (struct cache){.is_cold = false};
    return 0;
}

static struct bytes value_of(const char *json)
{
    struct buffer value = {.limit = 0};
    assert_int_equal(json_read(bytes_string(json), NULL, &value, NULL), PAWL_OK);
    const struct bytes copy = arena_copy(&world.lasting, buffer_bytes(&value));
    buffer_done(&value);
    return copy;
}

static enum pawl_error quota_set(const char *json)
{
    return decide((struct command){.kind = CMD_QUOTA, .quota = {space, value_of(json)}})->rejection;
}

static void deploy(const char *source)
{
    assert_int_equal(
        decide((struct command){.kind = CMD_DEPLOY, .deploy = {.source = bytes_string(source)}})
            ->rejection,
        PAWL_OK);
}

static void start(const char *definition, const char *id)
{
    char json[64];
    (void)snprintf(json, sizeof json, "\"%s\"", id);
    const struct msg_start start = {.input = value_of(json),
                                    .namespace_name = space,
                                    .definition = bytes_string(definition),
                                    .workflow_id = bytes_string(id)};
    assert_int_equal(decide((struct command){.kind = CMD_START, .start = start})->rejection,
                     PAWL_OK);
}

static struct command publication(const char *type, const char *id, uint64_t ttl_s)
{
    char json[128];
    (void)snprintf(json, sizeof json, "{\"type\": \"%s\", \"id\": \"%s\", \"data\": \"%s\"}", type,
                   id, id);
    return (struct command){
        .kind = CMD_PUBLISH,
        .publish = {.namespace_name = space, .event = value_of(json), .keep_ms = ttl_s * 1000}};
}

static enum pawl_error publish(const char *id, uint64_t ttl_s)
{
    return decide(publication("paid", id, ttl_s))->rejection;
}

static const char *name_of(const char *prefix, size_t number)
{
    static char name[32];
    (void)snprintf(name, sizeof name, "%s%06zu", prefix, number);
    return name;
}

/* Fires the timers that are due within that time. Each decision takes decision_us. */
static void pass_slowly(uint64_t us, uint64_t decision_us)
{
    const uint64_t until_us = world.now_us + us;
    for (const struct shelf_row *timer; (timer = world_first(&world, TABLE_TIMER)) != NULL &&
                                        timer_key_due_us(timer->key) <= until_us;
         world.now_us += decision_us) {
        const struct bytes key = arena_copy(&world.lasting, timer->key);
        if (timer_key_due_us(key) > world.now_us)
            world.now_us = timer_key_due_us(key);
        assert_int_equal(
            decide((struct command){.kind = CMD_TIMER_FIRE, .timer_key = key})->rejection, PAWL_OK);
    }
    if (until_us > world.now_us)
        world.now_us = until_us;
}

static void pass(uint64_t seconds)
{
    pass_slowly(seconds * SECOND_US, 0);
}

static uint8_t status_of(const char *id)
{
    const struct id128 run = world_run(&world, "test", id);
    struct run_row row;
    struct bytes value;
    assert_true(world_get(&world, TABLE_INSTANCE, id128_bytes(&run), &value));
    assert_int_equal(run_row_read(value, &world.lasting, &row), PAWL_OK);
    return row.status;
}

static struct event_usage usage_get(void)
{
    const struct view view = world_view(&world);
    struct list usages;
    assert_int_equal(wf_event_usages_find(&view, &world.lasting, space, 1, &usages), PAWL_OK);
    return *(const struct event_usage *)usages.elements;
}

static bool was_known(void)
{
    return value_map_is_true(world.decision.answer, BYTES_LITERAL("known"));
}

/* ---- the budget ---- */

/* Sets a budget for exactly that many events with two-letter IDs, and publishes the first. */
static void budget_set(uint64_t count)
{
    char json[64];
    assert_int_equal(publish("e0", 1), PAWL_OK);
    const uint64_t bytes = count * usage_get().used_bytes;
    (void)snprintf(json, sizeof json, "{\"events\": %llu}", (unsigned long long)bytes);
    assert_int_equal(quota_set(json), PAWL_OK);
}

static void test_full_budget_rejects_a_client_until_events_expire(void **state)
{
    (void)state;
    budget_set(2);
    assert_int_equal(publish("e1", 60), PAWL_OK);
    struct command third = publication("paid", "e2", 60);
    third.request = world_id(1000);
    assert_int_equal(decide(third)->rejection, PAWL_E_QUOTA);
    assert_int_equal(world.decision.write_count, 0);
    assert_true(bytes_equal(value_map_string(world.decision.answer, BYTES_LITERAL("quota")),
                            BYTES_LITERAL("events")));
    assert_int_equal(publish("e1", 60), PAWL_OK);
    assert_true(was_known());
    pass(4);
    assert_int_equal(decide(third)->rejection, PAWL_OK);
    assert_false(was_known());
    assert_int_equal(usage_get().used_bytes, usage_get().budget_bytes);
    assert_int_equal(quota_set("{\"events\": 1, \"payload\": 5}"), PAWL_OK);
    assert_int_equal(publish("e3", 1), PAWL_E_QUOTA_PAYLOAD);
    assert_int_equal(quota_set("{\"events\": 1}"), PAWL_OK);
    pass(63);
    assert_int_equal(usage_get().used_bytes, 0);
    assert_int_equal(publish("e3", 1), PAWL_OK); /* larger than the budget, and alone */
    assert_int_equal(publish("e4", 1), PAWL_E_QUOTA);
}

static void test_emit_uses_the_reserve_and_then_fails(void **state)
{
    (void)state;
    deploy(HEAD("tell") "do: [ { tell: { emit: { event: { with: { type: told } } } } } ]");
    budget_set(2);
    assert_int_equal(publish("e1", 60), PAWL_OK);
    assert_int_equal(publish("e2", 60), PAWL_E_QUOTA);
    start("tell", "first");
    start("tell", "second");
    assert_int_equal(status_of("first"), RUN_COMPLETED);
    assert_int_equal(status_of("second"), RUN_FAULTED);
    assert_int_equal(usage_get().count, 3);
}

static void test_settings_are_checked(void **state)
{
    static const char *const invalid[] = {"{\"events\": 0}", "{\"events\": \"1GB\"}",
                                          "{\"dedup\": \"9s\"}", "{\"dedup\": \"8d\"}",
                                          "{\"dedup\": 30}"};
    (void)state;
    for (size_t i = 0; i < sizeof invalid / sizeof invalid[0]; i++)
        assert_int_equal(quota_set(invalid[i]), PAWL_E_INVALID);
}

static void test_id_is_remembered_for_the_dedup_time(void **state)
{
    (void)state;
    assert_int_equal(publish("usual", 1), PAWL_OK);
    pass(3600);
    assert_true(publish("usual", 1) == PAWL_OK && was_known());
    pass(24 * 3600 + 1);
    assert_int_equal(quota_set("{\"dedup\": \"10s\"}"), PAWL_OK);
    pass(24 * 3600 + 1);
    assert_int_equal(publish("short", 1), PAWL_OK);
    pass(11);
    assert_true(publish("short", 1) == PAWL_OK && was_known());
    pass(14);
    static const enum row_table tables[] = {TABLE_EVENT, TABLE_EVENT_ID, TABLE_TOPIC, TABLE_REQUEST,
                                            TABLE_TIMER};
    for (size_t i = 0; i < sizeof tables / sizeof tables[0]; i++)
        assert_null(world_first(&world, tables[i]));
}

/* ---- IDs and shared timers ---- */

static size_t timer_count(void)
{
    const struct view view = world_view(&world);
    const struct bytes all = {NULL, 0};
    struct row rows[LOAD_ROWS];
    size_t count;
    assert_int_equal(view.scan(view.self, TABLE_TIMER, all, all, LOAD_ROWS, rows, &count), PAWL_OK);
    return count;
}

static void publish_many(const char *prefix, size_t count, uint64_t ttl_s)
{
    for (size_t i = 0; i < count; i++)
        assert_int_equal(publish(name_of(prefix, i), ttl_s), PAWL_OK);
}

static void test_events_of_one_tick_share_their_timers(void **state)
{
    (void)state;
    assert_int_equal(quota_set("{\"dedup\": \"10s\"}"), PAWL_OK);
    const size_t others = timer_count();
    publish_many("e", 600, 1);
    assert_int_equal(timer_count() - others, 16 + 1);
    pass(4);
    assert_int_equal(usage_get().count, 0);
    assert_in_range(timer_count() - others, 1, 12);
    assert_true(publish(name_of("e", 599), 1) == PAWL_OK && was_known());
    pass(11);
    assert_null(world_first(&world, TABLE_EVENT_ID));
    pass(3); /* the request of the duplicate */
    assert_int_equal(timer_count(), others);
}

static void test_range_ends_before_an_event_with_another_time_to_live(void **state)
{
    (void)state;
    publish_many("a", 20, 1);
    publish_many("b", 30, 60);
    publish_many("c", 20, 1);
    publish_many("d", 4, 30);
    pass(4);
    assert_int_equal(usage_get().count, 34);
    pass(30);
    assert_int_equal(usage_get().count, 30);
    pass(30);
    assert_int_equal(usage_get().count, 0);
}

/* The timer of the first range is late, and in the second round it has been postponed. */
static void test_late_range_does_not_take_later_events(void **state)
{
    (void)state;
    for (int round = 0; round < 2; round++) {
        publish_many(round == 0 ? "a" : "b", 20, 1);
        world.now_us += 10 * SECOND_US;
        if (round == 1)
            pass(0);
        assert_int_equal(usage_get().count, 20);
        publish_many(round == 0 ? "c" : "d", 3, 60);
        pass(5);
        assert_int_equal(usage_get().count, 3);
        pass(60);
        assert_int_equal(usage_get().count, 0);
    }
}

static void test_id_from_before_an_upgrade_is_recognised_until_it_expires(void **state)
{
    (void)state;
    /* Version 8 has deployed `hear`. The event `gone` has expired, and `kept` has a minute left. */
    old_rows_load(&world, "event-ids");
    assert_true(publish("gone", 1) == PAWL_OK && was_known());
    assert_true(publish("kept", 1) == PAWL_OK && was_known());
    start("hear", "kept");
    pass(0);
    assert_int_equal(status_of("kept"), RUN_COMPLETED);
    pass(3700);
    assert_null(world_first(&world, TABLE_EVENT_ID));
}

static void test_mixed_times_to_live_expire_in_few_decisions(void **state)
{
    enum { COUNT = 600 };
    (void)state;
    for (size_t i = 0; i < COUNT; i++)
        assert_int_equal(publish(name_of("e", i), 1 + i / 3 % 2), PAWL_OK);
    cost.decisions = 0;
    pass(5);
    assert_int_equal(usage_get().count, 0);
    assert_in_range(cost.decisions, 1, 6);
}

/* The listener gives each event a decision of its own, and so each ID a timer. */
static void test_ids_of_single_expiries_are_deleted_together(void **state)
{
    (void)state;
    deploy(HEAD("deaf") "do: [ { hear: { listen: { to: { one: { with: { type: paid, data: "
                        "'${ . == $workflow.id }' } } } } } } ]");
    start("deaf", "deaf");
    publish_many("e", 100, 1);
    pass(10);
    assert_int_equal(usage_get().count, 0);
    cost.decisions = 0;
    pass(3600);
    assert_null(world_first(&world, TABLE_EVENT_ID));
    assert_int_equal(cost.decisions, 1);
}

static void test_long_ids_that_start_alike_are_distinct(void **state)
{
    char json[1100];
    (void)state;
    for (int i = 0; i < 4; i++) {
        (void)snprintf(json, sizeof json, "{\"type\": \"t\", \"id\": \"%01000d\"}", i % 2);
        const struct msg_publish event = {.namespace_name = space, .event = value_of(json)};
        assert_int_equal(decide((struct command){.kind = CMD_PUBLISH, .publish = event})->rejection,
                         PAWL_OK);
        assert_int_equal(was_known(), i >= 2);
    }
}

/* ---- the cost ---- */

/* Events for an early listener, a late listener, a schedule and no listener, until their IDs are
 * deleted, beside `others` kept events and as many runs that wait for other events of the type. */
static struct cost cost_beside(size_t others)
{
    (void)begin(NULL);
    deploy(hear);
    deploy(HEAD("begun") "schedule: { on: { one: { with: { type: placed } } } }\ndo: [ { a: { set: "
                         "{ a: 1 } } } ]");
    assert_int_equal(quota_set("{\"dedup\": \"10s\"}"), PAWL_OK);
    for (size_t i = 0; i < others; i++) {
        start("hear", name_of("waits", i));
        assert_int_equal(publish(name_of("kept", i), 3600), PAWL_OK);
    }
    pass(1);
    cost = (struct cost){.decisions = 0};
    start("hear", "early");
    assert_int_equal(publish("early", 1), PAWL_OK);
    assert_int_equal(publish("late", 1), PAWL_OK);
    assert_int_equal(publish("unheard", 1), PAWL_OK);
    assert_int_equal(decide(publication("placed", "order", 1))->rejection, PAWL_OK);
    pass(0);
    start("hear", "late");
    pass(15);
    const struct cost spent = cost;
    assert_true(status_of("early") == RUN_COMPLETED && status_of("late") == RUN_COMPLETED);
    assert_int_equal(usage_get().count, others);
    (void)end(NULL);
    return spent;
}

static void test_cost_is_independent_of_other_events_and_listeners(void **state)
{
    (void)state;
    const struct cost few = cost_beside(20), many = cost_beside(2000);
    assert_int_equal(many.decisions, few.decisions);
    assert_int_equal(many.rows_read, few.rows_read);
    assert_int_equal(many.rows_written, few.rows_written);
}

/* After an outage the expiries are late, and processing them keeps them late. */
static void test_backlog_of_expiries_does_not_postpone_itself_forever(void **state)
{
    enum { COUNT = 200 };
    (void)state;
    for (size_t i = 0; i < COUNT; i++) {
        assert_int_equal(publish(name_of("e", i), 100), PAWL_OK);
        world.now_us += SECOND_US / 10;
    }
    world.now_us += 600 * SECOND_US;
    cost.decisions = 0;
    pass_slowly(600 * SECOND_US, SECOND_US / 10);
    assert_int_equal(usage_get().count, 0);
    assert_in_range(cost.decisions, COUNT, 4 * COUNT);
}

/* A decision is repeated after each load, so one load per event would cost the square. */
static void test_rows_of_many_events_are_loaded_together(void **state)
{
    enum { COUNT = 512 };
    (void)state;
    deploy(hear);
    deploy(HEAD("tell") "do: [ { tell: { emit: { event: { with: { type: paid, data: '${ "
                        "$workflow.input }' } } } } } ]");
    for (size_t i = 0; i < COUNT; i++)
        assert_int_equal(publish(name_of("e", i), 10), PAWL_OK);
    cache.is_cold = true;
    cost.loads = 0;
    start("hear", name_of("e", COUNT - 1)); /* a new filter, which all kept events must answer */
    pass(20);
    assert_int_equal(status_of(name_of("e", COUNT - 1)), RUN_COMPLETED);
    assert_int_equal(usage_get().count, 0);
    assert_in_range(cost.loads, 1, COUNT / 16);
    for (size_t i = 0; i < COUNT; i++)
        start("tell", name_of("t", i));
    cost.loads = 0;
    pass(0);
    assert_in_range(cost.loads, 1, COUNT / 16);
}

static void test_a_long_listen_loads_its_backlog_in_groups(void **state)
{
    enum { COUNT = 1000 };
    (void)state;
    deploy(HEAD("all") "do: [ { pause: { wait: PT1S } }, { all: { listen: { to: { any: [ { with: "
                       "{ type: paid } } ], until: 'length == 1000' } }, "
                       "metadata: { pawl: { since: run } } } } ]");
    start("all", "w");
    for (size_t i = 0; i < COUNT; i++)
        assert_int_equal(publish(name_of("e", i), 100), PAWL_OK);
    cache.has_cold_events = true;
    cost.loads = 0;
    pass(2);
    assert_int_equal(status_of("w"), RUN_COMPLETED);
    assert_in_range(cost.loads, 1, COUNT / 2);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_full_budget_rejects_a_client_until_events_expire),
        TEST(test_emit_uses_the_reserve_and_then_fails),
        TEST(test_settings_are_checked),
        TEST(test_id_is_remembered_for_the_dedup_time),
        TEST(test_events_of_one_tick_share_their_timers),
        TEST(test_range_ends_before_an_event_with_another_time_to_live),
        TEST(test_late_range_does_not_take_later_events),
        TEST(test_id_from_before_an_upgrade_is_recognised_until_it_expires),
        TEST(test_mixed_times_to_live_expire_in_few_decisions),
        TEST(test_ids_of_single_expiries_are_deleted_together),
        TEST(test_long_ids_that_start_alike_are_distinct),
        cmocka_unit_test(test_cost_is_independent_of_other_events_and_listeners),
        TEST(test_backlog_of_expiries_does_not_postpone_itself_forever),
        TEST(test_rows_of_many_events_are_loaded_together),
        TEST(test_a_long_listen_loads_its_backlog_in_groups),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
