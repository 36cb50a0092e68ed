/* A checkpoint reaches the next attempt of its step, and lives no longer than that can happen. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "proto/messages/remote_messages.h"
#include "tests/workflow/support/world.h"

#define RETRY "catch: { retry: { limit: { attempt: { count: 3 } } } }"

static const struct bytes test = BYTES_INITIAL("test"), workflow_id = BYTES_INITIAL("w");
static struct world world;

static void decide(struct command command)
{
    command.request = world_id(world.index + 100);
    command.session = world_id(1);
    if (world_decide(&world, &command)->rejection != PAWL_OK)
        fail_msg("%s", world.decision.diag.text);
}

static void timers_fire(uint64_t after_us)
{
    world.now_us += after_us;
    for (const struct shelf_row *timer; (timer = world_first(&world, TABLE_TIMER)) != NULL &&
                                        timer_key_due_us(timer->key) <= world.now_us;)
        decide((struct command){.kind = CMD_TIMER_FIRE,
                                .timer_key = arena_copy(&world.lasting, timer->key)});
}

static void deploy(const char *version, const char *before, const char *task)
{
    char source[1024];
    snprintf(source, sizeof source,
             "document: { dsl: '1.0.3', namespace: test, name: d, version: '%s',\n"
             "  metadata: { pawl: { defaults: standard } } }\n"
             "do: [ %s{ first: { %s } }, { rest: { wait: P1D } } ]\n",
             version, before, task);
    decide((struct command){.kind = CMD_DEPLOY, .deploy = {.source = bytes_string(source)}});
}

static void start(const char *task)
{
    world_init(&world);
    const struct bytes type = world_type(&world.lasting, "test", "work");
    assert_int_equal(dispatch_session_put(world.dispatch, world_id(1), &type, 1, 9), PAWL_OK);
    deploy("1.0.0", "", task);
    const struct msg_start message = {
        .namespace_name = test, .definition = BYTES_LITERAL("d"), .workflow_id = workflow_id};
    decide((struct command){.kind = CMD_START, .start = message});
}

static struct msg_handout assigned(size_t number)
{
    assert_true(number < world.handout_count);
    return world.handouts[number].handout;
}

/* The checkpoint of assignment n is the integer n + 1. */
static void save(size_t number)
{
    const struct msg_handout step = assigned(number);
    const uint8_t value = (uint8_t)(number + 1);
    decide((struct command){.kind = CMD_STEP_SAVE,
                            .save = {.run = step.run,
                                     .step = step.step,
                                     .fence = step.fence,
                                     .sequence = 1,
                                     .value = {&value, 1}}});
}

static int received(size_t number)
{
    const struct bytes value = assigned(number).checkpoint;
    return value.size > 0 ? value.data[0] : 0;
}

static void report(size_t number, enum report_outcome outcome)
{
    const struct msg_handout step = assigned(number);
    const struct msg_report message = {
        .run = step.run, .step = step.step, .fence = step.fence, .outcome = (uint8_t)outcome};
    decide((struct command){.kind = CMD_STEP_REPORT, .report = message});
    timers_fire(60000000);
}

static void control(enum control_act act, struct bytes input)
{
    const struct msg_control message = {
        .namespace_name = test, .workflow_id = workflow_id, .act = (uint8_t)act, .input = input};
    decide((struct command){.kind = CMD_CONTROL, .control = message});
}

static void finish_with(size_t row_count)
{
    for (size_t i = 0; i < world.shelf.count; i++)
        row_count -= world.shelf.row[i].table == TABLE_VALUE &&
                     world.shelf.row[i].key.data[sizeof(struct id128)] == 0x80;
    assert_int_equal(row_count, 0);
    world_done(&world);
}

static void test_a_retry_of_several_steps_keeps_each_unfinished_ones(void **state)
{
    (void)state;
    start("try: [ { a: { call: work } }, { b: { call: work } } ], " RETRY);
    save(0);
    report(0, REPORT_COMPLETED);
    save(1);
    report(1, REPORT_FAILED);
    assert_int_equal(received(2), 0);
    report(2, REPORT_COMPLETED);
    assert_int_equal(received(3), 2);
    save(3);
    report(3, REPORT_HANDED_OVER);
    assert_int_equal(received(4), 4);
    report(4, REPORT_COMPLETED);
    finish_with(0);
}

static void test_items_have_their_own(void **state)
{
    (void)state;
    start("for: { in: '[1, 1]' }, metadata: { pawl: { concurrency: 2 } }, "
          "do: [ { t: { try: [ { a: { call: work } } ], " RETRY " } } ]");
    save(0);
    save(1);
    report(1, REPORT_FAILED);
    report(0, REPORT_FAILED);
    assert_int_equal(received(2), 2);
    assert_int_equal(received(3), 1);
    report(2, REPORT_COMPLETED);
    finish_with(1);
}

static void test_a_failed_run_keeps_it_unless_the_arguments_change(void **state)
{
    (void)state;
    start("call: work");
    save(0);
    report(0, REPORT_FAILED);
    control(CONTROL_RETRY, bytes_of(NULL, 0));
    assert_int_equal(received(1), 1);
    report(1, REPORT_FAILED);
    control(CONTROL_SET, BYTES_LITERAL("\x07"));
    control(CONTROL_RETRY, bytes_of(NULL, 0));
    assert_int_equal(received(2), 0);
    finish_with(0);
}

static void test_no_ending_leaves_it_behind(void **state)
{
    static const enum control_act acts[] = {CONTROL_SKIP, CONTROL_CANCEL, CONTROL_TERMINATE};
    (void)state;
    for (size_t i = 0; i < 2 * sizeof acts / sizeof acts[0]; i++) {
        start("call: work");
        save(0);
        if (i % 2 == 1)
            report(0, REPORT_FAILED);
        control(i == 5 ? CONTROL_CANCEL : acts[i / 2], bytes_of(NULL, 0));
        finish_with(0);
    }
    start("try: [ { a: { call: work } } ], catch: { as: error }");
    save(0);
    report(0, REPORT_FAILED);
    finish_with(0);
    start("try: [ { a: { call: work, timeout: { after: PT1S } } } ], catch: { as: error }");
    save(0);
    timers_fire(2000000);
    finish_with(0);
}

/* The new version has another task in front, so all paths and task numbers change. */
static void migrate(const char *task)
{
    deploy("2.0.0", "{ added: { do: [ { nap: { wait: PT1S } } ] } }, ", task);
    const struct msg_control message = {.namespace_name = test,
                                        .workflow_id = workflow_id,
                                        .act = CONTROL_MIGRATE,
                                        .version = BYTES_LITERAL("2.0.0")};
    decide((struct command){.kind = CMD_CONTROL, .control = message});
}

#define SLOW_RETRY(with) "try: [ { a: { call: work" with " } } ], catch: { retry: { delay: PT1H } }"

static void test_a_migration_keeps_it_unless_the_arguments_change(void **state)
{
    (void)state;
    start(SLOW_RETRY("")); /* a worker holds the step */
    save(0);
    migrate(SLOW_RETRY(""));
    report(0, REPORT_HANDED_OVER);
    assert_int_equal(received(1), 1);
    finish_with(1);
    for (int is_changed = 0; is_changed < 2; is_changed++) { /* it waits for its retry */
        start(SLOW_RETRY(""));
        save(0);
        report(0, REPORT_FAILED);
        migrate(is_changed ? SLOW_RETRY(", with: { n: 1 }") : SLOW_RETRY(""));
        timers_fire(3600000000);
        assert_int_equal(received(1), !is_changed);
        report(1, REPORT_COMPLETED);
        finish_with(0);
    }
    for (int is_changed = 0; is_changed < 2; is_changed++) { /* the run has failed */
        start("call: work");
        save(0);
        report(0, REPORT_FAILED);
        migrate(is_changed ? "call: work, with: { n: 1 }" : "call: work");
        control(CONTROL_RETRY, bytes_of(NULL, 0));
        assert_int_equal(received(1), !is_changed);
        report(1, REPORT_COMPLETED);
        finish_with(0);
    }
}

static void test_a_fork_leaves_it_to_the_original(void **state)
{
    (void)state;
    start("call: work");
    save(0);
    struct command fork = {.kind = CMD_CONTROL,
                           .control = {.namespace_name = test,
                                       .workflow_id = workflow_id,
                                       .act = CONTROL_FORK,
                                       .task = BYTES_LITERAL("first"),
                                       .new_id = BYTES_LITERAL("other")}};
    world_past(&world, &fork);
    decide(fork);
    assert_int_equal(received(1), 0);
    save(1);
    report(0, REPORT_HANDED_OVER);
    report(1, REPORT_HANDED_OVER);
    assert_int_equal(received(2), 1);
    assert_int_equal(received(3), 2);
    report(3, REPORT_COMPLETED);
    finish_with(1);
}

static void finish_by_key(size_t number, enum report_outcome outcome)
{
    const struct msg_finish message = {.key = assigned(number).idempotency_key,
                                       .outcome = (uint8_t)outcome};
    decide((struct command){.kind = CMD_FINISH, .finish = message});
    timers_fire(60000000);
}

static void test_a_detached_step_keeps_it_for_a_retry(void **state)
{
    (void)state;
    start("try: [ { a: { call: work } } ], " RETRY);
    save(0);
    report(0, REPORT_DETACHED);
    const struct msg_handout step = assigned(0);
    const struct command late = {.kind = CMD_STEP_SAVE,
                                 .request = world_id(99),
                                 .session = world_id(1),
                                 .save = {.run = step.run,
                                          .step = step.step,
                                          .fence = step.fence,
                                          .sequence = 2,
                                          .value = BYTES_LITERAL("\x09")}};
    assert_int_equal(world_decide(&world, &late)->rejection, PAWL_E_STALE);
    finish_by_key(0, REPORT_FAILED);
    assert_int_equal(received(1), 1);
    report(1, REPORT_DETACHED);
    finish_by_key(1, REPORT_COMPLETED);
    finish_with(0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_retry_of_several_steps_keeps_each_unfinished_ones),
        cmocka_unit_test(test_items_have_their_own),
        cmocka_unit_test(test_a_failed_run_keeps_it_unless_the_arguments_change),
        cmocka_unit_test(test_no_ending_leaves_it_behind),
        cmocka_unit_test(test_a_migration_keeps_it_unless_the_arguments_change),
        cmocka_unit_test(test_a_fork_leaves_it_to_the_original),
        cmocka_unit_test(test_a_detached_step_keeps_it_for_a_retry),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
