/* The limit of pending compensations pauses a run before a step is dispatched. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "proto/base/limits.h"
#include "proto/messages/peer_messages.h"
#include "tests/workflow/support/old_rows.h"
#include "tests/workflow/support/world.h"
#include "workflow/rows/find.h"

#define HEAD(name, version)                                                                        \
    "document: { dsl: '1.0.3', namespace: test, name: " name ", version: '" version "' }\n"
#define CHARGE "{ call: charge, metadata: { pawl: { compensate: { call: refund } } } }"
#define CHILD  "{ run: { workflow: { namespace: test, name: child, version: latest } } }"
#define LOOP(version, task, end)                                                                   \
    HEAD("billing", version)                                                                       \
    "do:\n"                                                                                        \
    "- each:\n"                                                                                    \
    "    for: { in: '[range(1100)]' }\n"                                                           \
    "    do:\n"                                                                                    \
    "    - order:\n"                                                                               \
    "        try: [ { charge: " task " } ]\n"                                                      \
    "        catch: { do: [ { undo: { call: pawl.compensate } }, { sorry: { set: { a: 1 } } } ] "  \
    "}\n" end
#define COMMIT "    - done: { call: pawl.commit }\n"

enum { ORDERS = 1100 };

static const struct bytes test = BYTES_INITIAL("test"), workflow_id = BYTES_INITIAL("w");
static struct world world;
static size_t reported_count, charge_count, refund_count;

static enum pawl_error decide(struct command command)
{
    command.request = world_id(world.index + 100);
    if (command.kind == CMD_CONTROL && command.control.act == CONTROL_FORK)
        world_past(&world, &command);
    return world_decide(&world, &command)->rejection;
}

static void deploy(const char *source)
{
    const struct command command = {.kind = CMD_DEPLOY, .deploy = {.source = bytes_string(source)}};
    assert_int_equal(decide(command), PAWL_OK);
}

static enum pawl_error control(struct msg_control asked)
{
    asked.namespace_name = test;
    asked.workflow_id = workflow_id;
    return decide((struct command){.kind = CMD_CONTROL, .control = asked});
}

/* Completes every step and fires every timer that is due. */
static void work(void)
{
    for (;;) {
        const struct shelf_row *timer = world_first(&world, TABLE_TIMER);
        struct command command = {.kind = CMD_TIMER_FIRE};
        if (timer != NULL && timer_key_due_us(timer->key) <= world.now_us) {
            command.timer_key = arena_copy(&world.lasting, timer->key);
        } else if (reported_count < world.handout_count) {
            const struct world_handout *out = &world.handouts[reported_count++];
            charge_count += bytes_equal(out->handout.type, BYTES_LITERAL("charge"));
            refund_count += bytes_equal(out->handout.type, BYTES_LITERAL("refund"));
            command = (struct command){.kind = CMD_STEP_REPORT,
                                       .session = out->session,
                                       .report = {.run = out->handout.run,
                                                  .step = out->handout.step,
                                                  .fence = out->handout.fence,
                                                  .outcome = REPORT_COMPLETED}};
        } else {
            return;
        }
        assert_int_equal(decide(command), PAWL_OK);
    }
}

static struct run_row header(void)
{
    const struct view view = world_view(&world);
    const struct changes rows = {.view = &view, .arena = &world.lasting};
    const struct id128 run = world_run(&world, "test", "w");
    struct run_row row;
    assert_int_equal(find_run(&rows, run, &row), PAWL_OK);
    wf_check(world.engine, &view, run);
    return row;
}

static void world_open(void)
{
    world_init(&world);
    world.level = OLDEST_LEVEL; /* which has a lower limit; see ../limits/ for the current one */
    world.misses_rows = world.is_checked_inside = false;
    reported_count = charge_count = refund_count = 0;
    const struct bytes types[] = {world_type(&world.lasting, "test", "charge"),
                                  world_type(&world.lasting, "test", "refund")};
    assert_int_equal(dispatch_session_put(world.dispatch, world_id(1), types, 2, 9), PAWL_OK);
}

static void run(const char *source)
{
    world_open();
    deploy(HEAD("child", "1.0.0") "do: [ { charge: " CHARGE " } ]\n");
    deploy(source);
    const struct command start = {.kind = CMD_START,
                                  .start = {.namespace_name = test,
                                            .definition = BYTES_LITERAL("billing"),
                                            .workflow_id = workflow_id}};
    assert_int_equal(decide(start), PAWL_OK);
    work();
}

static void run_to_limit(const char *source)
{
    run(source);
    assert_int_equal(header().status, RUN_PAUSED);
    assert_int_equal(header().undos.count, UNDOS_PENDING_MAX);
    assert_int_equal(charge_count, UNDOS_PENDING_MAX);
    assert_int_equal(control((struct msg_control){.act = CONTROL_RETRY}), PAWL_E_CONFLICT);
    assert_non_null(strstr(world.decision.diag.text, "limit of 1024 pending compensations"));
}

static void cancel_refunds_all(void)
{
    assert_int_equal(control((struct msg_control){.act = CONTROL_CANCEL}), PAWL_OK);
    work();
    assert_int_equal(header().status, RUN_CANCELLED);
    assert_int_equal(refund_count, charge_count);
}

static int finish(void **state)
{
    (void)state;
    world_done(&world);
    return 0;
}

static void test_skip_omits_the_step_and_cancel_refunds_all(void **state)
{
    (void)state;
    run_to_limit(LOOP("1.0.0", CHARGE, ""));
    assert_int_equal(control((struct msg_control){.act = CONTROL_SKIP}), PAWL_OK);
    work();
    assert_int_equal(header().incident_last, 2);
    assert_int_equal(charge_count, UNDOS_PENDING_MAX);
    cancel_refunds_all();
}

static void test_running_branches_count(void **state)
{
    (void)state;
    run_to_limit(LOOP(
        "1.0.0",
        "{ fork: { branches: [ { a: " CHARGE " }, { b: " CHILD " }, { c: " CHARGE " } ] } }", ""));
    cancel_refunds_all();
}

static void test_children_count(void **state)
{
    (void)state;
    run_to_limit(LOOP("1.0.0", CHILD, ""));
    cancel_refunds_all();
}

static void test_commit_keeps_a_loop_below_the_limit(void **state)
{
    (void)state;
    run(LOOP("1.0.0", CHILD, COMMIT));
    assert_int_equal(header().status, RUN_COMPLETED);
    assert_int_equal(charge_count, ORDERS);
}

static void test_run_continues_under_a_version_that_commits(void **state)
{
    (void)state;
    run_to_limit(LOOP("1.0.0", CHARGE, ""));
    deploy(LOOP("1.1.0", CHARGE, COMMIT));
    assert_int_equal(
        control((struct msg_control){.act = CONTROL_MIGRATE, .version = BYTES_LITERAL("1.1.0")}),
        PAWL_OK);
    assert_int_equal(control((struct msg_control){.act = CONTROL_RETRY}), PAWL_OK);
    work();
    assert_int_equal(header().status, RUN_COMPLETED);
    assert_int_equal(charge_count, ORDERS);
    assert_int_equal(refund_count, 0);
}

static void test_history_of_an_older_cluster_version_replays(void **state)
{
    (void)state;
    world_open();
    /* Version 9 has finished a loop with more compensations than a run can hold. */
    old_rows_load(&world, "many-compensations");
    reported_count = world.handout_count;
    assert_int_equal(header().status, RUN_COMPLETED);
    assert_int_equal(
        control((struct msg_control){.act = CONTROL_FORK, .task = BYTES_LITERAL("1026")}), PAWL_OK);
    work();
    assert_int_equal(header().status, RUN_PAUSED);
    assert_int_equal(header().step_last, 1025);
    assert_int_equal(header().undos.count, UNDOS_PENDING_MAX);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_teardown(test_skip_omits_the_step_and_cancel_refunds_all, finish),
        cmocka_unit_test_teardown(test_running_branches_count, finish),
        cmocka_unit_test_teardown(test_children_count, finish),
        cmocka_unit_test_teardown(test_commit_keeps_a_loop_below_the_limit, finish),
        cmocka_unit_test_teardown(test_run_continues_under_a_version_that_commits, finish),
        cmocka_unit_test_teardown(test_history_of_an_older_cluster_version_replays, finish),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
