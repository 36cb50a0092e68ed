/* The history of a completed child stays readable when its parent compensates it. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "tests/workflow/support/world.h"

#define HEAD(name) "document: { dsl: '1.0.3', namespace: test, name: " name ", version: '1.0.0' }\n"
#define BOOK       "do:\n- b: { call: work, metadata: { pawl: { compensate: { call: work } } } }\n"

static const char parent[] = HEAD(
    "parent") "do:\n"
              "- one: { run: { workflow: { namespace: test, name: child, version: latest } } }\n"
              "- rest: { wait: PT1H }\n";

static struct world world;

static void decide(struct command command)
{
    command.request = world_id(world.index + 100);
    assert_int_equal(world_decide(&world, &command)->rejection, PAWL_OK);
}

static void timers_fire(void)
{
    const struct shelf_row *row;
    while ((row = world_first(&world, TABLE_TIMER)) != NULL &&
           timer_key_due_us(row->key) <= world.now_us)
        decide((struct command){.kind = CMD_TIMER_FIRE,
                                .timer_key = arena_copy(&world.lasting, row->key)});
}

static void step_complete(void)
{
    timers_fire();
    const struct world_handout out = world.handouts[world.handout_count - 1];
    decide((struct command){.kind = CMD_STEP_REPORT,
                            .session = out.session,
                            .report = {.run = out.handout.run,
                                       .step = out.handout.step,
                                       .fence = out.handout.fence,
                                       .outcome = REPORT_COMPLETED,
                                       .output = BYTES_LITERAL("\xa6ticket")}});
    timers_fire();
}

/* Completes the child, cancels the parent, and returns the run id of the child. */
static struct id128 child_compensate(const char *child)
{
    const struct bytes test = BYTES_LITERAL("test"), id = BYTES_LITERAL("parent");
    world_init(&world);
    const struct bytes type = world_type(&world.lasting, "test", "work");
    assert_int_equal(dispatch_session_put(world.dispatch, world_id(1), &type, 1, 4), PAWL_OK);
    decide((struct command){.kind = CMD_DEPLOY, .deploy = {.source = bytes_string(child)}});
    decide((struct command){.kind = CMD_DEPLOY, .deploy = {.source = bytes_string(parent)}});
    decide((struct command){
        .kind = CMD_START, .start = {.namespace_name = test, .definition = id, .workflow_id = id}});
    step_complete();
    decide((struct command){
        .kind = CMD_CONTROL,
        .control = {.namespace_name = test, .workflow_id = id, .act = CONTROL_CANCEL}});
    step_complete();
    return world.handouts[0].handout.run;
}

/* Returns how often the history contains the text. */
static size_t history_count(struct id128 run, const char *text)
{
    const struct view view = world_view(&world);
    const struct msg_target target = {.run = run};
    struct bytes answer;
    size_t count = 0;
    assert_int_equal(wf_query(world.engine, &view, REQUEST_HISTORY,
                              codec_encode_in(&world.lasting, &schema_target, &target),
                              &world.lasting, &answer, NULL, NULL),
                     PAWL_OK);
    for (size_t at = 0; at < answer.size; at++)
        count +=
            bytes_have_prefix(bytes_of(answer.data + at, answer.size - at), bytes_string(text));
    return count;
}

static void value_delete(struct id128 run, uint32_t number)
{
    const struct row_write write = {.table = TABLE_VALUE,
                                    .key = key_run_number(&world.lasting, run, number),
                                    .is_deleted = true};
    struct bytes value;
    assert_true(world_get(&world, TABLE_VALUE, write.key, &value));
    shelf_write(&world.shelf, &write);
}

static void test_small_result_is_kept(void **state)
{
    (void)state;
    /* The step, the workflow and the compensation each return it. */
    assert_int_equal(history_count(child_compensate(HEAD("child") BOOK), "ticket"), 3);
    world_done(&world);
}

static void test_large_computed_result_is_kept(void **state)
{
    (void)state;
    const struct id128 run =
        child_compensate(HEAD("child") BOOK "output: { as: '${ [range(500) | \"seat\"] }' }\n");
    assert_int_equal(history_count(run, "seat"), 500);
    world_done(&world);
}

static void test_result_deleted_by_an_earlier_release_is_reported(void **state)
{
    (void)state;
    const struct id128 run = child_compensate(HEAD("child") BOOK);
    const struct view view = world_view(&world);
    size_t lost_count;
    value_delete(run, 2);
    assert_int_equal(history_count(run, "did not keep this value"), 2);
    assert_int_equal(wf_history_verify(&view, run, &lost_count), PAWL_OK);
    assert_int_equal(lost_count, 2);
    world_done(&world);
}

static void test_other_missing_value_is_corruption(void **state)
{
    (void)state;
    const struct id128 run = child_compensate(HEAD("child") BOOK);
    const struct view view = world_view(&world);
    size_t lost_count;
    value_delete(run, 1); /* the input */
    assert_int_equal(wf_history_verify(&view, run, &lost_count), PAWL_E_CORRUPT);
    world_done(&world);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_small_result_is_kept),
        cmocka_unit_test(test_large_computed_result_is_kept),
        cmocka_unit_test(test_result_deleted_by_an_earlier_release_is_reported),
        cmocka_unit_test(test_other_missing_value_is_corruption),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
