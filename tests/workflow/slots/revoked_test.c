/* A revoked step keeps its place in a limit or a queue until its worker lets go of it. */
#include "proto/messages/peer_messages.h"
#include "tests/workflow/slots/jobs.h"

#define REVOKED_TEST(name) cmocka_unit_test_setup_teardown(name, revoked_setup, revoked_teardown)
#define PLAIN_JOB          STANDARD_HEAD("job", "1.0.0") ONE_STEP
#define TIMED_STEP         "do: [ { a: { call: work, timeout: { after: PT1S } } } ]\n"
#define STEP_LIMITED(limit)                                                                        \
    DRIVER_HEAD("job", "1.0.0",                                                                    \
                ", metadata: { pawl: { defaults: standard, limits: { work: " limit " } } }")

enum { BOUND_MS = 600000 };

static int revoked_setup(void **state)
{
    const int result = setup(state);
    driven.tracks_revoked_steps = true;
    return result;
}

/* Nothing stays kept, not even a step that times out meanwhile. */
static int revoked_teardown(void **state)
{
    driver_advance_ms(2 * BOUND_MS);
    const struct shelf_row *first = world_first(&driven, TABLE_TURN);
    assert_true(first == nullptr || first->key.data[0] != 0);
    return driver_teardown(state);
}

static void let_go(struct world_handout step)
{
    const struct command command = {
        .kind = CMD_LEASE_LOST, .lease = {.session = step.session, .fence = step.handout.fence}};
    assert_int_equal(driver_decide(command), PAWL_OK);
}

/* Steps of a type with limits leave only by this command. */
static const char *dispatched(void)
{
    const struct command command = {.kind = CMD_DISPATCH,
                                    .type = world_type(&driven.lasting, "test", "work")};
    for (int i = 0; i < 3; i++)
        assert_int_equal(driver_decide(command), PAWL_OK);
    return begun();
}

static void deploy_step_limit(const char *source)
{
    driver_deploy(source);
    dispatch_know_plain(driven.dispatch, world_type(&driven.lasting, "test", "work"), false);
}

static void assert_why(const char *id, const char *part)
{
    assert_json(driver_why(id, text(".waits[0].says | test(\"%s\")", part)), "true");
}

static void assert_unsettled(const char *id, int count)
{
    assert_string_equal(driver_show(id, "[.unknownSteps[]? | select(.note == null)] | length"),
                        text("%d", count));
}

static void test_a_finished_run_keeps_its_slot(void **)
{
    driver_deploy(LIMITED("job", "1.0.0", ONE_BY_TEAM) TIMED_STEP);
    for (int i = 1; i <= 4; i++)
        start(text("a%d", i));
    assert_string_equal(begun(), "a1");

    control("a1", CONTROL_CANCEL);
    assert_json(driver_show("a1", ".status"), "'cancelled'");
    assert_string_equal(begun(), "");
    assert_why("a2", "a1. .finished, but a worker has not stopped");
    let_go(newest_step("a1"));
    let_go(newest_step("a1"));
    assert_string_equal(begun(), "a2");

    control("a2", CONTROL_TERMINATE);
    control("a2", CONTROL_DELETE);
    assert_why("a3", "a2. .finished");
    let_go(newest_step("a2"));
    assert_string_equal(begun(), "a3");

    /* A retry takes the slot of its own run back, and keeps it when the first attempt ends. */
    driver_advance_ms(1000);
    const struct world_handout first = newest_step("a3");
    control("a3", CONTROL_RETRY);
    let_go(first);
    assert_string_equal(begun(), "a3");
    finish("a3");
    assert_string_equal(begun(), "a4");
}

static void test_every_start_waits_for_the_revoked_steps_of_its_id(void **)
{
    driver_deploy(STANDARD_HEAD("job", "1.0.0") "do: [ { a: { call: work } }, { b: { listen: "
                                                "{ to: { any: [] } } } } ]\n");
    const struct command signal = {.kind = CMD_PUBLISH,
                                   .publish = {.namespace_name = space,
                                               .workflow_id = BYTES_LITERAL("a1"),
                                               .definition = BYTES_LITERAL("job"),
                                               .is_for_run = true,
                                               .event = json("{'type': 'add'}")}};
    start("a1");
    for (int way = 0; way < 3; way++) {
        assert_string_equal(begun(), "a1");
        if (way < 2)
            control("a1", CONTROL_CANCEL);
        assert_int_equal(way == 0 ? driver_decide(signal)
                                  : try_start("a1", "{}", way == 1 ? 0 : ON_CONFLICT_TERMINATE),
                         PAWL_OK);
        assert_string_equal(begun(), "");
        assert_why("a1", "when a worker has stopped a revoked step");
        let_go(newest_step("a1"));
    }
    assert_string_equal(begun(), "a1");
}

static void test_every_revoked_step_of_a_run_counts(void **)
{
    driver_deploy(
        LIMITED("job", "1.0.0", ONE_BY_TEAM) //
        "do: [ { race: { fork: { compete: true, branches:\n"
        "  [ { a: { call: work } }, { b: { call: work } }, { c: { call: work } } ] } } } ]\n");
    start("a1");
    start("a2");
    finish("a1");
    assert_json(driver_show("a1", ".status"), "'completed'");

    let_go(driven.handouts[0]);
    assert_string_equal(begun(), "a1 a1 a1");
    let_go(driven.handouts[1]);
    assert_string_equal(begun(), "a2 a2 a2");
}

static void test_a_descendant_keeps_the_slot_of_its_ancestor(void **)
{
    driver_deploy(STANDARD_HEAD("leaf", "1.0.0") ONE_STEP);
    driver_deploy(STANDARD_HEAD("middle", "1.0.0") "do: [ { call: " CHILD("leaf") " } ]\n");
    driver_deploy(LIMITED("job", "1.0.0", ONE_BY_TEAM) "do: [ { call: " CHILD("middle") " } ]\n");
    for (int i = 1; i <= 3; i++)
        start(text("a%d", i));

    for (size_t i = 1; i <= 2; i++) {
        control(text("a%zu", i), i == 1 ? CONTROL_TERMINATE : CONTROL_CANCEL);
        assert_int_equal(driven.handout_count, i);
        let_go(driven.handouts[i - 1]);
        assert_int_equal(driven.handout_count, i + 1);
    }
}

static void test_a_gate_counts_a_revoked_step(void **)
{
    deploy_step_limit(STEP_LIMITED("{ running: 2, key: .team, each: { running: 1 } }") ONE_STEP);
    start("a1");
    start("a2");
    assert_string_equal(dispatched(), "a1");
    start("b1");
    assert_string_equal(dispatched(), "b1");
    start("c1");

    control("a1", CONTROL_TERMINATE);
    assert_string_equal(dispatched(), "");
    assert_why("c1", "with 2 running .1 revoked");
    finish("b1");
    assert_string_equal(dispatched(), "c1");
    finish("c1");
    assert_string_equal(dispatched(), "");

    let_go(newest_step("a1"));
    assert_int_equal(driven.decision.readied_count, 1);
    assert_string_equal(dispatched(), "a2");
}

static void test_a_queued_start_waits_for_a_revoked_step(void **)
{
    driver_deploy(PLAIN_JOB);
    start("w");
    assert_int_equal(try_start("w", "{}", ON_CONFLICT_QUEUE), PAWL_OK);
    control("w", CONTROL_CANCEL);
    assert_string_equal(begun(), "w");
    assert_why("w", "when a worker has stopped a revoked step");
    let_go(driven.handouts[0]);
    assert_string_equal(begun(), "w");

    /* These starts come after the run has finished, and the first of them is cancelled. */
    control("w", CONTROL_TERMINATE);
    for (int i = 0; i < 2; i++) {
        assert_int_equal(try_start("w", "{}", ON_CONFLICT_QUEUE), PAWL_OK);
        assert_true(value_map_is_true(driven.decision.answer, BYTES_LITERAL("queued")));
    }
    control("w", CONTROL_CANCEL);
    assert_string_equal(begun(), "");
    let_go(driven.handouts[1]);
    assert_string_equal(begun(), "w");
}

static void test_a_write_that_does_not_stop_is_listed(void **)
{
    deploy_step_limit(STEP_LIMITED("{ running: 1 }") //
                      "do: [ { guard: { try: [ { a: { call: work, timeout: { after: PT1S } } } ],\n"
                      "  catch: {} } } ]\n");
    start("a1");
    assert_string_equal(dispatched(), "a1");
    driver_advance_ms(1000);
    assert_json(driver_show("a1", ".status"), "'completed'");
    start("a2");

    driver_advance_ms(BOUND_MS - 1);
    assert_string_equal(dispatched(), "");
    assert_unsettled("a1", 0);
    driver_advance_ms(1);
    assert_string_equal(dispatched(), "a2");
    assert_unsettled("a1", 1);
    control("a1", CONTROL_DELETE);
}

static void test_the_step_of_a_job_that_may_fail_is_listed_too(void **)
{
    driver_deploy(
        DRIVER_HEAD("fn", "1.0.0", ", metadata: { pawl: { runLimit: " ONE_BY_TEAM " } }") //
        "do: [ { function: { call: pawl.code, with: { defaults: safe, mayFail: true } } } ]\n");
    for (int i = 1; i <= 3; i++)
        driver_start("fn", text("a%d", i), "{\"team\": \"a\"}");

    /* A turn step does nothing outside. */
    control("a1", CONTROL_TERMINATE);
    turn("a2", START WORK(1, ""), "");
    control("a2", CONTROL_TERMINATE);
    assert_string_equal(begun(), "a1 a2 a2");
    assert_unsettled("a2", 0);

    driver_advance_ms(BOUND_MS);
    assert_string_equal(begun(), "a3");
    assert_unsettled("a2", 1);
}

static void test_a_step_without_a_place_or_an_effect_calls_nobody(void **)
{
    driver_deploy(STANDARD_HEAD("free", "1.0.0") //
                  "do: [ { guard: { try: [ { a: { call: work, timeout: { after: PT1S } } } ],\n"
                  "  catch: {} } } ]\n");
    driver_deploy(LIMITED("job", "1.0.0", ONE_BY_TEAM) //
                  "do: [ { a: { call: work, metadata: { pawl: { harmless: true } } } } ]\n");
    driver_start("free", "w", "{}");
    start("a1");
    start("a2");
    control("a1", CONTROL_TERMINATE);
    assert_string_equal(begun(), "w a1");

    driver_advance_ms(BOUND_MS + 1000);
    assert_string_equal(begun(), "a2");
    assert_unsettled("w", 0);
    assert_unsettled("a1", 0);
}

static void test_nothing_is_kept_before_the_upgrade_is_final(void **)
{
    driven.level = OLDEST_LEVEL;
    driver_deploy(JOB(ONE_BY_TEAM));
    start("a1");
    start("a2");
    control("a1", CONTROL_TERMINATE);
    assert_string_equal(begun(), "a1 a2");
}

static void test_steps_behind_a_rate_wait_for_commits(void **)
{
    deploy_step_limit(STEP_LIMITED("{ rate: 20/s }") ONE_STEP);
    driven.uncommitted_us = driven.late_from_us = driven.now_us;
    for (int i = 0; i < 30; i++)
        start(text("a%d", i));
    for (int i = 0; i < 40; i++) {
        driver_advance_ms(100);
        (void)dispatched();
    }
    assert_int_equal(driven.handout_count, 4);

    /* Those four arrive now, so they have used the rate for the next 150 ms. */
    driven.uncommitted_us = driven.late_until_us = driven.now_us;
    driver_advance_ms(149);
    assert_string_equal(dispatched(), "");
    driver_advance_ms(1);
    (void)dispatched();
    assert_int_equal(driven.handout_count, 5);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        REVOKED_TEST(test_a_finished_run_keeps_its_slot),
        REVOKED_TEST(test_every_start_waits_for_the_revoked_steps_of_its_id),
        REVOKED_TEST(test_every_revoked_step_of_a_run_counts),
        REVOKED_TEST(test_a_descendant_keeps_the_slot_of_its_ancestor),
        REVOKED_TEST(test_a_gate_counts_a_revoked_step),
        REVOKED_TEST(test_a_queued_start_waits_for_a_revoked_step),
        REVOKED_TEST(test_a_write_that_does_not_stop_is_listed),
        REVOKED_TEST(test_the_step_of_a_job_that_may_fail_is_listed_too),
        REVOKED_TEST(test_a_step_without_a_place_or_an_effect_calls_nobody),
        REVOKED_TEST(test_nothing_is_kept_before_the_upgrade_is_final),
        REVOKED_TEST(test_steps_behind_a_rate_wait_for_commits),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
