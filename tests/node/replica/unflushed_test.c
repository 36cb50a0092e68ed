/* Answers that depend on entries which are not yet committed, or not yet in the store. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/replica/base/partition.h"
#include "tests/node/replica/single.h"
#include "workflow/definition/read/node.h"

#define HEAD(name)                                                                                 \
    "document: { dsl: '1.0.3', namespace: default, name: " name ", version: '1.0.0',\n"            \
    "  metadata: { pawl: { defaults: standard } } }\n"

static struct single node;
static struct id128 started;

static int setup(void **state)
{
    (void)state;
    single_begin(&node);
    single_attach(&node, 1, 1, 1);
    single_attach_worker(&node, 2, 2, 1, "work");
    return 0;
}

static int teardown(void **state)
{
    (void)state;
    single_end(&node);
    return 0;
}

static void start(const char *definition)
{
    const struct msg_start message = {.definition = bytes_string(definition)};
    single_request(&node, 1, 1, 1, 11, REQUEST_START, &schema_start, &message);
    assert_true(id128_parse(
        value_map_string(bytes_of(node.value, node.value_size), BYTES_LITERAL("run")), &started));
}

/* The answer renews the lease, so the worker would otherwise start a step that it has lost. */
static void an_attach_waits_until_the_loss_of_the_worker_is_committed(void **state)
{
    (void)state;
    single_deploy(&node, 1, HEAD("one") "do: [ { a: { call: work } } ]");
    start("one");
    const struct msg_fence held = node.handouts.fences[0];
    const uint64_t assigned_index = raft_last_index(node.replica->partition.raft);

    node.holds_appends = true;
    for (int i = 0; i < 600 && raft_last_index(node.replica->partition.raft) == assigned_index; i++)
        single_sleep(&node, 100000);
    assert_true(raft_last_index(node.replica->partition.raft) > assigned_index);

    node.attached = PAWL_E_NOT_READY;
    single_attach_holder(&node, 3, 2, 2, "work", 1, &held, 1);
    single_sleep(&node, 1000);
    assert_int_equal(node.attached, PAWL_E_NOT_READY);

    node.holds_appends = false;
    single_sleep(&node, 1000);
    assert_int_equal(node.withdrawn_count, 1);
    assert_true(fence_equal(&node.withdrawn[0], &held));
}

static bool is_shown_as_compensated(void)
{
    const struct msg_target parent = {.run = started};
    node.value_size = 0;
    single_request(&node, 1, 1, 2, 0, REQUEST_SHOW, &schema_target, &parent);
    single_settle(&node);

    struct node_elements steps = node_elements_of(
        value_map_part(bytes_of(node.value, node.value_size), BYTES_LITERAL("unknownSteps")));
    struct bytes step;
    assert_true(node_element_next(&steps, &step));
    return value_map_is_true(step, BYTES_LITERAL("compensated"));
}

static void step_report(uint8_t request, uint64_t attachment, struct msg_report report)
{
    report.run = node.handouts.run;
    report.step = node.handouts.step;
    report.fence = node.handouts.fences[node.handouts.count - 1];
    single_request(&node, 2, attachment, 3, request, REQUEST_REPORT, &schema_report, &report);
    single_sleep(&node, 1000);
    assert_int_equal(node.answers[3].error, PAWL_OK);
}

/* The parent's header does not change, so the store seems to be current for it. */
static void show_has_the_unflushed_change_of_a_childs_unknown_step(void **state)
{
    (void)state;
    single_deploy(&node, 1,
                  HEAD("child") "do:\n"
                                "- guard:\n"
                                "    try: [ a: { call: work, metadata: { pawl: { compensate: "
                                "{ call: work }, compensateOn: [unknown] } } } ]\n"
                                "    catch: { do: [ back: { call: pawl.compensate } ] }\n"
                                "- rest: { wait: P1D }\n");
    single_deploy(&node, 2,
                  HEAD("parent") "do: [ a: { run: { workflow: "
                                 "{ namespace: default, name: child, version: latest } } } ]");
    start("parent");
    single_sleep(&node, 1000);
    step_report(12, 1,
                (struct msg_report){.outcome = REPORT_FAILED, .fault.effect = EFFECT_UNKNOWN});

    /* After a restart, the parent's rows are only in the store. */
    single_restart(&node);
    single_attach(&node, 1, 1, 1);
    single_attach_worker(&node, 2, 2, 2, "work");
    assert_false(is_shown_as_compensated());

    node.holds_flushes = true;
    step_report(13, 2, (struct msg_report){.outcome = REPORT_COMPLETED});
    assert_true(is_shown_as_compensated());
    node.holds_flushes = false;
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(an_attach_waits_until_the_loss_of_the_worker_is_committed),
        TEST(show_has_the_unflushed_change_of_a_childs_unknown_step),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
