/* Queued starts: the runs of one workflow ID execute one at a time, in order. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "proto/base/limits.h"
#include "tests/workflow/support/world.h"
#include "workflow/rows/find.h"

#define DEPOSIT(version)                                                                           \
    "document: { dsl: '1.0.3', namespace: test, name: deposit, version: '" version "', "           \
    "metadata: { pawl: { defaults: standard } } }\n"                                               \
    "timeout: { after: PT10S }\n"                                                                  \
    "do: [ { add: { call: add } } ]\n"

static const struct bytes test = BYTES_INITIAL("test");
static const struct id128 by_id;
static struct world world;
static struct bytes workflow_id;
static uint64_t request_count;

static enum pawl_error decide(struct command command)
{
    if (id128_is_none(command.request))
        command.request = world_id(++request_count + 100);
    if (command.kind == CMD_CONTROL && command.control.act == CONTROL_FORK)
        world_past(&world, &command);
    return world_decide(&world, &command)->rejection;
}

static void deploy(const char *source)
{
    const struct command command = {.kind = CMD_DEPLOY, .deploy = {.source = bytes_string(source)}};
    assert_int_equal(decide(command), PAWL_OK);
}

static struct command start_of(enum conflict_policy policy)
{
    return (struct command){.kind = CMD_START,
                            .start = {.namespace_name = test,
                                      .definition = BYTES_LITERAL("deposit"),
                                      .workflow_id = workflow_id,
                                      .on_conflict = (uint8_t)policy}};
}

static struct id128 answered_run(void)
{
    struct id128 run;
    assert_true(id128_parse(value_map_string(world.decision.answer, BYTES_LITERAL("run")), &run));
    return run;
}

static struct id128 queue(void)
{
    assert_int_equal(decide(start_of(ON_CONFLICT_QUEUE)), PAWL_OK);
    return answered_run();
}

static enum pawl_error control(enum control_act act, struct id128 run)
{
    return decide((struct command){
        .kind = CMD_CONTROL,
        .control = {.act = (uint8_t)act,
                    .namespace_name = test,
                    .workflow_id = workflow_id,
                    .run = run,
                    .task = bytes_string(act == CONTROL_FORK ? "add" : NULL),
                    .version = bytes_string(act == CONTROL_MIGRATE ? "2.0.0" : NULL)}});
}

static enum pawl_error send_signal(struct id128 run)
{
    struct buffer event = {0};
    pack_map(&event, 1);
    pack_pair_string(&event, "type", BYTES_LITERAL("note"));
    const enum pawl_error error =
        decide((struct command){.kind = CMD_PUBLISH,
                                .publish = {.namespace_name = test,
                                            .is_for_run = true,
                                            .workflow_id = workflow_id,
                                            .run = run,
                                            .event = buffer_bytes(&event)}});
    buffer_done(&event);
    return error;
}

static struct command first_timer(void)
{
    const struct shelf_row *timer = world_first(&world, TABLE_TIMER);
    assert_non_null(timer);
    return (struct command){.kind = CMD_TIMER_FIRE,
                            .timer_key = arena_copy(&world.lasting, timer->key)};
}

static void settle(void)
{
    const struct shelf_row *timer;
    while ((timer = world_first(&world, TABLE_TIMER)) != NULL &&
           timer_key_due_us(timer->key) <= world.now_us)
        assert_int_equal(decide(first_timer()), PAWL_OK);
}

static struct run_row header(struct id128 run)
{
    const struct view view = world_view(&world);
    const struct changes rows = {.view = &view, .arena = &world.lasting};
    struct run_row row;
    assert_int_equal(find_run(&rows, run, &row), PAWL_OK);
    wf_check(world.engine, &view, run);
    return row;
}

/* Fires the due timers. The run's step is then the newest of `count` that were dispatched. */
static void assert_running(struct id128 run, size_t count)
{
    settle();
    assert_int_equal(world.handout_count, count);
    assert_true(id128_equal(world.handouts[count - 1].handout.run, run));
}

static void report(enum report_outcome outcome)
{
    const struct world_handout *out = &world.handouts[world.handout_count - 1];
    struct command command = {.kind = CMD_STEP_REPORT,
                              .session = out->session,
                              .report = {.run = out->handout.run,
                                         .step = out->handout.step,
                                         .fence = out->handout.fence,
                                         .outcome = (uint8_t)outcome}};
    if (outcome == REPORT_FAILED)
        command.report.fault = (struct msg_fault){.type = BYTES_LITERAL("no"), .is_final = true};
    assert_int_equal(decide(command), PAWL_OK);
}

static int prepare(void **state)
{
    (void)state;
    world_init(&world);
    workflow_id = BYTES_LITERAL("account");
    const struct bytes type = world_type(&world.lasting, "test", "add");
    assert_int_equal(dispatch_session_put(world.dispatch, world_id(1), &type, 1, 99), PAWL_OK);
    deploy(DEPOSIT("1.0.0"));
    return 0;
}

static int finish(void **state)
{
    (void)state;
    world_done(&world);
    return 0;
}

static void test_every_ending_passes_the_id_on(void **state)
{
    (void)state;
    struct id128 runs[6];
    for (size_t i = 0; i < 6; i++)
        runs[i] = queue();
    assert_running(runs[0], 1);
    report(REPORT_COMPLETED);
    assert_running(runs[1], 2);
    report(REPORT_FAILED);
    assert_int_equal(control(CONTROL_RETRY, runs[1]), PAWL_E_CONFLICT);
    assert_running(runs[2], 3);
    assert_int_equal(control(CONTROL_CANCEL, by_id), PAWL_OK);
    assert_running(runs[3], 4);
    assert_int_equal(control(CONTROL_TERMINATE, by_id), PAWL_OK);
    assert_running(runs[4], 5);
    world.now_us += 15000000; /* beyond the timeout, which does not run in the queue */
    assert_running(runs[5], 6);
    assert_int_equal(header(runs[4]).status, RUN_FAULTED);
    assert_int_equal(header(runs[5]).status, RUN_RUNNING);
}

static void test_queued_runs_leave_from_any_position(void **state)
{
    (void)state;
    struct id128 runs[7];
    for (size_t i = 0; i < 6; i++)
        runs[i] = queue();
    assert_int_equal(control(CONTROL_CANCEL, runs[3]), PAWL_OK);
    assert_int_equal(control(CONTROL_TERMINATE, runs[5]), PAWL_OK);
    assert_int_equal(control(CONTROL_CANCEL, runs[1]), PAWL_OK);
    runs[6] = queue();
    assert_running(runs[0], 1);
    report(REPORT_COMPLETED);
    assert_int_equal(control(CONTROL_CANCEL, by_id), PAWL_OK); /* before its timer */
    assert_int_equal(header(runs[2]).status, RUN_CANCELLED);
    assert_running(runs[4], 2);
    report(REPORT_COMPLETED);
    assert_running(runs[6], 3);
}

static void test_no_start_overtakes_the_queue(void **state)
{
    (void)state;
    const struct id128 first = queue(), second = queue();
    assert_int_equal(decide(start_of(ON_CONFLICT_TERMINATE)), PAWL_E_CONFLICT);
    report(REPORT_COMPLETED); /* the second run has not been dequeued yet */
    assert_int_equal(decide(start_of(ON_CONFLICT_FAIL)), PAWL_E_EXISTS);
    assert_int_equal(control(CONTROL_FORK, first), PAWL_E_EXISTS);
    assert_int_equal(decide(start_of(ON_CONFLICT_USE_EXISTING)), PAWL_OK);
    assert_true(id128_equal(answered_run(), second));
    const struct id128 third = queue();
    assert_int_equal(decide(start_of(ON_CONFLICT_TERMINATE)), PAWL_E_CONFLICT);
    assert_running(second, 2);
    report(REPORT_COMPLETED);
    assert_running(third, 3);
    assert_int_equal(decide(start_of(ON_CONFLICT_TERMINATE)), PAWL_OK);
}

static void test_queued_run_rejects_other_commands(void **state)
{
    (void)state;
    static const enum control_act acts[] = {CONTROL_PAUSE,  CONTROL_RESUME, CONTROL_RETRY,
                                            CONTROL_SKIP,   CONTROL_SET,    CONTROL_MOVE,
                                            CONTROL_GIVE_UP};
    (void)queue();
    const struct id128 second = queue();
    deploy(DEPOSIT("2.0.0"));
    for (size_t i = 0; i < sizeof acts / sizeof acts[0]; i++) {
        assert_int_equal(control(acts[i], second), PAWL_E_CONFLICT);
        assert_non_null(strstr(world.decision.diag.text, "the run is queued"));
    }
    assert_int_equal(control(CONTROL_FORK, second), PAWL_E_CONFLICT);
    assert_int_equal(send_signal(second), PAWL_E_CONFLICT);
    report(REPORT_COMPLETED);
    assert_running(second, 2);
    assert_true(bytes_equal(header(second).version, BYTES_LITERAL("1.0.0")));
}

static void test_requests_by_id_reach_the_next_run_and_replay(void **state)
{
    (void)state;
    (void)queue();
    const struct id128 second = queue();
    report(REPORT_COMPLETED);
    assert_int_equal(send_signal(by_id), PAWL_OK);
    assert_int_equal(control(CONTROL_PAUSE, by_id), PAWL_OK);
    settle();
    assert_int_equal(world.handout_count, 1);
    assert_int_equal(control(CONTROL_RESUME, by_id), PAWL_OK);
    assert_running(second, 2);
    assert_int_equal(header(second).arrivals.count, 1);
    report(REPORT_COMPLETED);
    assert_int_equal(control(CONTROL_FORK, second), PAWL_OK);
    const struct id128 fork = answered_run();
    assert_running(fork, 3);
    assert_int_equal(header(fork).arrivals.count, 1);
}

static void test_repeated_request_queues_once(void **state)
{
    (void)state;
    struct command start = start_of(ON_CONFLICT_QUEUE);
    start.request = world_id(7);
    (void)queue();
    assert_false(value_map_is_true(world.decision.answer, BYTES_LITERAL("queued")));
    assert_int_equal(decide(start), PAWL_OK);
    assert_true(value_map_is_true(world.decision.answer, BYTES_LITERAL("queued")));
    const struct bytes answer = arena_copy(&world.lasting, world.decision.answer);
    for (int i = 0; i < 2; i++) {
        report(REPORT_COMPLETED);
        settle();
        assert_int_equal(decide(start), PAWL_OK);
        assert_true(bytes_equal(world.decision.answer, answer));
        assert_int_equal(world.decision.write_count, 0);
    }
}

static void test_full_queue_rejects_until_a_run_leaves(void **state)
{
    (void)state;
    world.misses_rows = false;
    for (size_t i = 0; i <= QUEUED_RUNS_MAX; i++)
        (void)queue();
    assert_int_equal(decide(start_of(ON_CONFLICT_QUEUE)), PAWL_E_QUOTA);
    report(REPORT_COMPLETED);
    (void)queue();
    assert_int_equal(decide(start_of(ON_CONFLICT_QUEUE)), PAWL_E_QUOTA);
}

static void test_reuse_policy_is_rejected(void **state)
{
    (void)state;
    struct command start = start_of(ON_CONFLICT_QUEUE);
    start.start.on_reuse = ON_REUSE_ALLOW_IF_FAILED;
    assert_int_equal(decide(start), PAWL_E_INVALID);
}

static void test_emptied_queue_of_a_generated_id_leaves_no_row(void **state)
{
    (void)state;
    workflow_id = bytes_of(NULL, 0);
    (void)queue();
    workflow_id = arena_copy(&world.lasting,
                             value_map_string(world.decision.answer, BYTES_LITERAL("workflowId")));
    assert_int_equal(control(CONTROL_CANCEL, queue()), PAWL_OK);
    assert_null(world_first(&world, TABLE_WORKFLOW));
    const struct id128 next = queue();
    report(REPORT_COMPLETED);
    assert_running(next, 2);
}

static void quarantine(struct id128 run, struct command command)
{
    const struct defect defect = {.run = run, .at_us = world.now_us, .cause = "a test"};
    world.defect = &defect;
    assert_int_equal(decide(command), PAWL_OK);
    world.defect = NULL;
    assert_true(header(run).is_quarantined);
}

static void test_quarantine_keeps_the_order(void **state)
{
    (void)state;
    const struct id128 first = queue(), second = queue(), third = queue();
    quarantine(third, start_of(ON_CONFLICT_FAIL));
    assert_int_equal(control(CONTROL_RETRY, third), PAWL_OK);
    quarantine(first, start_of(ON_CONFLICT_FAIL));
    assert_running(first, 1);
    assert_int_equal(control(CONTROL_TERMINATE, first), PAWL_OK);
    quarantine(second, first_timer()); /* the defect is in its first task */
    assert_running(first, 1);
    assert_int_equal(control(CONTROL_RETRY, second), PAWL_OK);
    assert_running(second, 2);
    quarantine(third, start_of(ON_CONFLICT_FAIL));
    report(REPORT_COMPLETED);
    assert_running(second, 2);
    assert_int_equal(control(CONTROL_RETRY, third), PAWL_OK);
    assert_running(third, 3);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, prepare, finish)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_every_ending_passes_the_id_on),
        TEST(test_queued_runs_leave_from_any_position),
        TEST(test_no_start_overtakes_the_queue),
        TEST(test_queued_run_rejects_other_commands),
        TEST(test_requests_by_id_reach_the_next_run_and_replay),
        TEST(test_repeated_request_queues_once),
        TEST(test_full_queue_rejects_until_a_run_leaves),
        TEST(test_reuse_policy_is_rejected),
        TEST(test_emptied_queue_of_a_generated_id_leaves_no_row),
        TEST(test_quarantine_keeps_the_order),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
