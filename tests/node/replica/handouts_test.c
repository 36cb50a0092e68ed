/* Steps that are out: to whom they are sent again, and whose slots they take. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "node/replica/base/partition.h"
#include "node/replica/membership/timekeeper.h"
#include "tests/node/replica/single.h"

static const char patient[] =
    "document: { dsl: '1.0.3', namespace: default, name: patient, version: '1.0.0' }\n"
    "do:\n"
    "  - work: { call: a.work, with: { n: '${ . }' } }\n";

static const char hurried[] =
    "document: { dsl: '1.0.3', namespace: default, name: hurried, version: '1.0.0' }\n"
    "do:\n"
    "  - work: { call: a.work, timeout: { after: PT1S } }\n";

static const struct bytes none = {NULL, 0};

static int begin(void **state)
{
    struct single *single = malloc(sizeof *single);
    if (single == NULL)
        return -1;
    single_begin(single);
    single_deploy(single, 1, patient);
    single_deploy(single, 2, hurried);
    single_attach(single, 1, 1, 1);
    single_attach_worker(single, 2, 2, 1, "a.work");
    *state = single;
    return 0;
}

static int end(void **state)
{
    single_end(*state);
    free(*state);
    return 0;
}

static void start(struct single *single, uint64_t correlation, uint8_t request,
                  const char *definition, struct bytes input)
{
    const struct msg_start message = {.definition = bytes_string(definition), .input = input};
    single_request(single, 1, 1, correlation, request, REQUEST_START, &schema_start, &message);
}

/* Its run and a large input are loaded one after the other, and memory keeps little: each would
 * drive the other out, for ever. */
static void test_handout_sent_again_gets_all_its_rows_at_once(void **state)
{
    static uint8_t text[200000] = {0xdb}; /* a string of 32 bits of size */
    struct single *single = *state;
    memset(text + 5, 'x', sizeof text - 5);
    be32_put(text + 1, sizeof text - 5);
    start(single, 1, 11, "patient", bytes_of(text, sizeof text));
    assert_int_equal(single->handouts.count, 1);
    single->clean_bytes_max = 1000;
    single_restart(single);
    single_attach_worker(single, 2, 2, 2, "a.work");
    assert_int_equal(single->handouts.count, 2);
    assert_memory_equal(&single->handouts.fences[1], &single->handouts.fences[0],
                        sizeof(struct msg_fence));
}

/* Its time is up, which is decided and not committed when the worker attaches anew: the step may
 * still run there. */
static void test_step_that_is_being_taken_back_keeps_its_slot(void **state)
{
    struct single *single = *state;
    start(single, 1, 11, "hurried", none);
    assert_int_equal(single->handouts.count, 1);
    const struct msg_fence held = single->handouts.fences[0];
    single->holds_appends = true;
    single_sleep(single, 1500000);
    single_attach_holder(single, 3, 2, 2, "a.work", 1, &held, 1);
    assert_int_equal(single->withdrawn_count, 0);
    start(single, 2, 12, "hurried", none);
    single->holds_appends = false;
    single_settle(single);
    assert_true(single->answers[2].is_here);
    assert_int_equal(single->withdrawn_count, 1);
    assert_int_equal(single->handouts.count, 1);
}

/* It was handed out to an attachment that is gone when that is committed, and its time was up
 * before. */
static void test_step_that_was_taken_back_is_not_sent_to_who_attached_anew(void **state)
{
    struct single *single = *state;
    single->holds_appends = true;
    start(single, 1, 11, "hurried", none);
    single_attach_worker(single, 3, 2, 2, "a.work");
    single_sleep(single, 1500000);
    single->holds_appends = false;
    single_settle(single);
    assert_true(single->answers[1].is_here);
    assert_int_equal(single->handouts.count, 0);
}

/* Its step lies in so many tasks with a timeout, each of which is moved when it leaves a queue. */
static void deep_deploy(struct single *single, int depth)
{
    char text[4096];
    int size = snprintf(text, sizeof text,
                        "document: { dsl: '1.0.3', namespace: default, name: deep, "
                        "version: '1.0.0' }\ndo: ");
    for (int i = 0; i < depth; i++)
        size += snprintf(text + size, sizeof text - (size_t)size,
                         "[ { t%d: { timeout: { after: PT1H }, do: ", i);
    size += snprintf(text + size, sizeof text - (size_t)size, "[ { work: { call: a.deep } } ]");
    for (int i = 0; i < depth; i++)
        size += snprintf(text + size, sizeof text - (size_t)size, " } } ]");
    single_deploy(single, 3, text);
}

static void deep_start(struct single *single, uint8_t number)
{
    const struct msg_start message = {.definition = BYTES_LITERAL("deep"),
                                      .workflow_id = bytes_of(&number, 1)};
    single_request(single, 1, 1, 1, number, REQUEST_START, &schema_start, &message);
    assert_int_equal(single->answers[1].error, PAWL_OK);
}

static void deep_limit(struct single *single)
{
    static const uint8_t rule[] = "\x81\xa7running\x7f";
    const struct msg_limit limit = {.type = BYTES_LITERAL("a.deep"),
                                    .act = LIMIT_SET,
                                    .document = bytes_of(rule, sizeof rule - 1)};
    single_request(single, 1, 1, 1, 199, REQUEST_LIMIT, &schema_limit_act, &limit);
}

static void test_steps_that_take_more_writes_than_an_entry_has_leave_in_several(void **state)
{
    enum { DEPTH = 19, WAITING = 105 };
    struct single *single = *state;
    deep_deploy(single, DEPTH);
    for (uint8_t i = 1; i <= WAITING; i++)
        deep_start(single, i);
    deep_limit(single);
    single_attach_holder(single, 3, 3, 1, "a.deep", HANDOUTS_MAX, NULL, 0);
    assert_int_equal(single->handouts.count, WAITING);
}

/* In the store alone, as damage would be. */
static void stray_put(struct single *single)
{
    struct arena arena = {.limit = 0};
    const struct rows_port rows = rows_map_port(single->rows);
    const struct ready_place place = {.priority = PRIORITY_USUAL, .step = 1};
    const struct row_write write = {
        .table = TABLE_READY,
        .key = key_ready(&arena, BYTES_LITERAL("default\0a.deep"), bytes_of(NULL, 0), &place)};
    struct rows_snapshot *snapshot;
    assert_int_equal(rows.snapshot_open(rows.self, 0, &snapshot), PAWL_OK);
    const struct rows_mark mark = rows.snapshot_mark(rows.self, snapshot);
    rows.snapshot_close(rows.self, snapshot);
    assert_int_equal(rows.flush(rows.self, 0, &mark, &write, 1, NULL), PAWL_OK);
    arena_done(&arena);
}

/* A new step would go past the gate if the type counted as one without limits. */
static void test_dispatch_that_is_refused_is_tried_again_and_keeps_the_limits(void **state)
{
    struct single *single = *state;
    single_sleep(single, 1000000);
    stray_put(single);
    single_restart(single);
    single_attach(single, 1, 1, 1);
    deep_deploy(single, 0);
    deep_limit(single);
    single_attach_holder(single, 3, 3, 1, "a.deep", HANDOUTS_MAX, NULL, 0);
    deep_start(single, 1);
    assert_int_equal(single->handouts.count, 0);
    const struct partition *partition = &single->replica->partition;
    assert_in_range(dispatch_wake_us(partition->dispatch) - timekeeper_now_us(partition), 1,
                    1000000);
}

static uint32_t expired_step_count;

static void expiry_count(const struct worker_seen *worker, uint32_t step_count, uint32_t lease_ms)
{
    (void)worker, (void)lease_ms;
    expired_step_count += step_count;
}

/* Second by second, because a node extends the leases by a pause of its own. */
static void seconds_pass(struct single *single, int count)
{
    expired_step_count = 0;
    single->replica->options.lease_expired = expiry_count;
    while (count-- > 0)
        single_sleep(single, 1000000);
}

static void expect_one_whole_lease(struct single *single)
{
    seconds_pass(single, SESSION_LEASE_MS / 1000 - 1);
    single_attach_worker(single, 3, 3, 1, "a.work");
    assert_int_equal(single->handouts.count, 1);
    assert_int_equal(expired_step_count, 0);

    seconds_pass(single, 2);
    assert_int_equal(single->handouts.count, 2);
    assert_int_equal(expired_step_count, 1);
}

static void test_a_closed_connection_does_not_shorten_the_lease(void **state)
{
    start(*state, 1, 11, "patient", none);
    single_close(*state, 2);
    expect_one_whole_lease(*state);
}

static void test_a_new_leader_renews_the_lease_in_full(void **state)
{
    start(*state, 1, 11, "patient", none);
    seconds_pass(*state, 8);
    single_restart(*state);
    expect_one_whole_lease(*state);
}

static void test_sessions_without_steps_do_not_pile_up(void **state)
{
    struct single *single = *state;
    const size_t before = single->replica->partition.sessions.count;
    single_close(single, 1);
    single_close(single, 2);

    seconds_pass(single, 2);
    assert_true(single->replica->partition.sessions.count <= before - 2);
    assert_int_equal(expired_step_count, 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_handout_sent_again_gets_all_its_rows_at_once, begin,
                                        end),
        cmocka_unit_test_setup_teardown(test_step_that_is_being_taken_back_keeps_its_slot, begin,
                                        end),
        cmocka_unit_test_setup_teardown(
            test_step_that_was_taken_back_is_not_sent_to_who_attached_anew, begin, end),
        cmocka_unit_test_setup_teardown(
            test_steps_that_take_more_writes_than_an_entry_has_leave_in_several, begin, end),
        cmocka_unit_test_setup_teardown(
            test_dispatch_that_is_refused_is_tried_again_and_keeps_the_limits, begin, end),
        cmocka_unit_test_setup_teardown(test_a_closed_connection_does_not_shorten_the_lease, begin,
                                        end),
        cmocka_unit_test_setup_teardown(test_a_new_leader_renews_the_lease_in_full, begin, end),
        cmocka_unit_test_setup_teardown(test_sessions_without_steps_do_not_pile_up, begin, end),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
