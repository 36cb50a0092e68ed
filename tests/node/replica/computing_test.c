/* While something is computed beside the loop: who waits for it, and who does not. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "node/replica/base/partition.h"
#include "node/replica/requests/commands.h"
#include "tests/node/replica/single.h"

#define HEAD(space, name)                                                                          \
    "document: { dsl: '1.0.3', namespace: " space ", name: " name ", version: '1.0.0' }\n"
#define HEAVY "{ heavy: { set: '${ [last(range(200000)), now, $workflow.id, $context] }' } }"
#define NAP   "{ nap: { wait: PT1S } }"
#define WORK  "{ work: { call: a.work } }"

enum { SECOND_US = 1000000 };

static int begin(void **state)
{
    struct single *single = malloc(sizeof *single);
    if (single == NULL)
        return -1;
    single_begin(single);
    single_deploy(single, 1, HEAD("default", "heavy") "do: [ " HEAVY ", " WORK " ]");
    single_deploy(single, 2, HEAD("default", "later") "do: [ " NAP ", " HEAVY ", " WORK " ]");
    single_deploy(single, 3, HEAD("default", "light") "do: [ " NAP ", " WORK " ]");
    single_deploy(single, 4, HEAD("other", "heavy") "do: [ " HEAVY " ]");
    single_deploy(single, 5,
                  HEAD("default", "heard") "do: [ { hear: { listen: { to: { one: { with: { type: "
                                           "news }, correlate: {} } } },"
                                           " output: { as: 'last(range(200000))' } } }, " WORK
                                           " ]");
    single_attach(single, 1, 1, 1);
    single_attach_holder(single, 2, 2, 1, "a.work", SINGLE_HANDOUTS_MAX, NULL, 0);
    single->holds_computations = true;
    single->replica->partition.computing.count = 0;
    *state = single;
    return 0;
}

static int end(void **state)
{
    single_end(*state);
    free(*state);
    return 0;
}

static void ask(struct single *single, uint8_t number, enum request_kind kind,
                const struct schema *schema, const void *body)
{
    single->answers[number].is_here = false;
    single_request(single, 1, 1, number, 10 + number, kind, schema, body);
}

static void start(struct single *single, uint8_t number, const char *space, const char *name)
{
    const char id[] = {(char)('0' + number), '\0'};
    const struct msg_start message = {.namespace_name = bytes_string(space),
                                      .definition = bytes_string(name),
                                      .workflow_id = bytes_string(id)};
    ask(single, number, REQUEST_START, &schema_start, &message);
}

static void release(struct single *single)
{
    single->holds_computations = false;
    single_sleep(single, 1);
    assert_int_equal(single->replica->partition.commands.waiting.count, 0);
}

static void test_timers_of_others_overtake_those_that_wait(void **state)
{
    struct single *single = *state;
    for (uint8_t i = 1; i <= 3; i++)
        start(single, i, "default", "later");
    start(single, 4, "default", "light");
    single_sleep(single, 2 * SECOND_US);
    single_sleep(single, SECOND_US);
    assert_int_equal(single->handouts.count, 1);
    assert_int_equal(single_held(single, JOB_COMPUTE), 1);
    assert_int_equal(single->replica->partition.commands.waiting.count, 3);
    assert_true(commands_deadline_us(&single->replica->partition) > single->now_us);
    release(single);
    assert_int_equal(single->handouts.count, 4);
    assert_int_equal(single->replica->partition.computing.count, 3);
}

static void test_namespaces_take_turns(void **state)
{
    struct single *single = *state;
    for (uint8_t i = 1; i <= 3; i++)
        start(single, i, "default", "heavy");
    start(single, 4, "other", "heavy");
    release(single);
    assert_true(single->answers[1].at_us < single->answers[4].at_us);
    assert_true(single->answers[4].at_us < single->answers[2].at_us);
    assert_true(single->answers[2].at_us < single->answers[3].at_us);
}

static void test_event_stays_for_who_waits_to_take_it(void **state)
{
    struct single *single = *state;
    struct buffer event = {.limit = 0};
    pack_map(&event, 1);
    pack_pair_string(&event, "type", BYTES_LITERAL("news"));
    const struct msg_publish publish = {.event = buffer_bytes(&event), .keep_ms = 1};
    start(single, 2, "default", "heard");
    ask(single, 1, REQUEST_PUBLISH, &schema_publish, &publish);
    buffer_done(&event);
    for (int i = 0; i < 10; i++)
        single_sleep(single, SECOND_US / 2);
    assert_int_equal(single_held(single, JOB_COMPUTE), 1);
    single_frame(
        single, 2, FRAME_HEARTBEAT, &schema_heartbeat,
        &(struct msg_heartbeat){.term = replica_status(single->replica).term, .attachment = 1});
    release(single);
    assert_int_equal(single->handouts.count, 1);
}

static void test_run_that_is_terminated_meanwhile_stays_so(void **state)
{
    struct single *single = *state;
    const struct msg_control control = {.act = CONTROL_TERMINATE,
                                        .workflow_id = BYTES_LITERAL("1")};
    start(single, 1, "default", "later");
    start(single, 2, "default", "later");
    single_sleep(single, 2 * SECOND_US);
    ask(single, 3, REQUEST_CONTROL, &schema_control, &control);
    assert_true(single->answers[3].is_here && single->answers[3].error == PAWL_OK);
    release(single);
    assert_int_equal(single->handouts.count, 1);
}

static void test_run_whose_data_are_others_by_then_is_computed_anew(void **state)
{
    static const uint8_t note[] = {0x81, 0xa4, 'n', 'o', 't', 'e', 0x01};
    struct single *single = *state;
    const struct msg_control control = {.act = CONTROL_SET,
                                        .workflow_id = BYTES_LITERAL("1"),
                                        .variables = bytes_of(note, sizeof note)};
    start(single, 1, "default", "later");
    single_sleep(single, 2 * SECOND_US);
    ask(single, 2, REQUEST_CONTROL, &schema_control, &control);
    assert_true(single->answers[2].is_here && single->answers[2].error == PAWL_OK);
    release(single);
    assert_int_equal(single->replica->partition.computing.count, 2);
    assert_int_equal(single->handouts.count, 1);
}

/* Larger than what the loop compiles. */
static void large_write(struct buffer *out)
{
    const struct bytes tasks = BYTES_LITERAL("\ndo: [ " WORK " ]");
    const struct bytes head = BYTES_LITERAL(
        "document:\n  dsl: '1.0.3'\n  namespace: default\n  name: large\n  version: '1.0.0'\n"
        "  summary: ");
    buffer_append(out, head.data, head.size);
    memset(buffer_extend(out, DEFINITION_LIGHT_BYTES), 'x', DEFINITION_LIGHT_BYTES);
    buffer_append(out, tasks.data, tasks.size);
}

static void test_large_definition_is_compiled_beside_the_loop_and_once_for_all(void **state)
{
    struct single *single = *state;
    struct buffer text = {.limit = 0};
    large_write(&text);
    ask(single, 0, REQUEST_DEPLOY, &schema_deploy,
        &(struct msg_deploy){.source = buffer_bytes(&text)});
    buffer_done(&text);
    assert_false(single->answers[0].is_here);
    release(single);
    assert_true(single->answers[0].is_here && single->answers[0].error == PAWL_OK);
    single->holds_computations = true;
    for (uint8_t i = 1; i <= 3; i++)
        start(single, i, "default", "large");
    start(single, 4, "default", "light");
    assert_true(single->answers[4].is_here && !single->answers[1].is_here);
    start(single, 5, "other", "heavy");
    start(single, 6, "other", "heavy");
    release(single);
    assert_int_equal(single->handouts.count, 3);
    assert_int_equal(single->replica->partition.computing.count, 5); /* one of them is lint */
    assert_true(single->answers[3].at_us < single->answers[6].at_us);
}

static void test_namespace_that_brings_too_much_is_refused_alone(void **state)
{
    enum { MANY = 100, BYTES = 400000 };
    struct single *single = *state;
    struct buffer input = {.limit = 0};
    pack_string_head(&input, BYTES);
    memset(buffer_extend(&input, BYTES), 'x', BYTES);
    const struct msg_start large = {.definition = BYTES_LITERAL("heavy"),
                                    .input = buffer_bytes(&input)};
    for (uint8_t i = 0; i < MANY; i++)
        single_request(single, 1, 1, 3, 20 + i, REQUEST_START, &schema_start, &large);
    buffer_done(&input);
    assert_int_equal(single->answers[3].error, PAWL_E_BUSY);
    start(single, 1, "default", "light");
    assert_true(single->answers[1].is_here && single->answers[1].error == PAWL_OK);
    start(single, 2, "other", "heavy");
    assert_false(single->answers[2].is_here);
}

static void test_result_that_comes_after_the_role_has_ended_is_nobodys(void **state)
{
    struct single *single = *state;
    start(single, 1, "default", "heavy");
    commands_fail_all(&single->replica->partition, PAWL_E_NOT_LEADER);
    start(single, 2, "default", "heavy");
    assert_int_equal(single_held(single, JOB_COMPUTE), 2);
    release(single);
    assert_int_equal(single->answers[1].error, PAWL_E_NOT_LEADER);
    assert_int_equal(single->handouts.count, 1);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_timers_of_others_overtake_those_that_wait),
        TEST(test_namespaces_take_turns),
        TEST(test_event_stays_for_who_waits_to_take_it),
        TEST(test_run_that_is_terminated_meanwhile_stays_so),
        TEST(test_run_whose_data_are_others_by_then_is_computed_anew),
        TEST(test_large_definition_is_compiled_beside_the_loop_and_once_for_all),
        TEST(test_namespace_that_brings_too_much_is_refused_alone),
        TEST(test_result_that_comes_after_the_role_has_ended_is_nobodys),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
