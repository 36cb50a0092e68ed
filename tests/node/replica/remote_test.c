/* Sessions of remote workers: exact times, limits and the cluster version. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "node/replica/base/mutant.h"
#include "node/replica/base/partition.h"
#include "node/replica/sessions/remote.h"
#include "proto/messages/fence_text.h"
#include "tests/node/replica/single.h"

enum { STARTER = 1, GATEWAY = 2, OTHER_GATEWAY = 3, SECOND_US = 1000000 };

static const char once[] =
    "document: { dsl: '1.0.3', namespace: default, name: once, version: '1.0.0' }\n"
    "do:\n"
    "  - work: { call: a.work, metadata: { pawl: { atMostOnce: true } } }\n";

static void connect_all(struct single *single)
{
    for (uint64_t connection = STARTER; connection <= OTHER_GATEWAY; connection++)
        single_attach(single, connection, (uint8_t)connection, 1);
}

static int begin_with(void **state, void (*begin_single)(struct single *))
{
    struct single *single = malloc(sizeof *single);
    if (single == NULL)
        return -1;
    begin_single(single);
    single_deploy(single, 1, once);
    connect_all(single);
    *state = single;
    return 0;
}

static int begin(void **state)
{
    return begin_with(state, single_begin);
}

static int begin_with_followers(void **state)
{
    return begin_with(state, single_begin_with_followers);
}

static int end(void **state)
{
    single_end(*state);
    free(*state);
    return 0;
}

/* In short steps, because a node that was stalled extends all leases. */
static void pass(struct single *single, unsigned seconds)
{
    for (unsigned i = 0; i < seconds; i++) {
        single_sleep(single, SECOND_US);
        for (uint64_t connection = STARTER; connection <= OTHER_GATEWAY; connection++)
            single_frame(single, connection, FRAME_HEARTBEAT, &schema_heartbeat,
                         &(struct msg_heartbeat){.term = replica_status(single->replica).term,
                                                 .attachment = 1});
    }
}

static void start(struct single *single)
{
    const struct msg_start message = {.definition = BYTES_LITERAL("once")};
    single_request(single, STARTER, 1, 60, 11, REQUEST_START, &schema_start, &message);
    assert_int_equal(single->answers[60].error, PAWL_OK);
}

/* The sequence is also the correlation. */
static struct single_answer *poll(struct single *single, uint64_t gateway, uint32_t worker,
                                  uint64_t sequence, uint32_t wait_ms)
{
    struct bytes type = BYTES_LITERAL("a.work");
    const struct msg_poll message = {.worker.id = id_of_number(worker),
                                     .sequence = sequence,
                                     .types = {&type, 1},
                                     .slots = 1,
                                     .wait_ms = wait_ms};
    single->answers[sequence] = (struct single_answer){.is_here = false};
    single_request(single, gateway, 1, sequence, 0, REQUEST_POLL, &schema_poll, &message);
    return &single->answers[sequence];
}

static struct bytes response_member(const struct single *single, const char *key)
{
    return value_map_part(bytes_of(single->value, single->value_size), bytes_string(key));
}

static int64_t integer_of(struct bytes value)
{
    int64_t integer = 0;
    assert_true(value_integer(value, &integer));
    return integer;
}

/* That array of the last response must have one item. */
static struct bytes item_member(const struct single *single, const char *array, const char *key)
{
    const struct bytes items = response_member(single, array);
    assert_true(items.size > 1);
    return value_map_part(bytes_of(items.data + 1, items.size - 1), bytes_string(key));
}

static struct msg_fence step_fence(const struct single *single)
{
    struct bytes text = {NULL, 0};
    struct msg_fence fence = {0};
    assert_true(value_string(item_member(single, "steps", "fence"), &text) &&
                fence_parse(text, &fence));
    return fence;
}

/* Polls as worker 1. */
static bool is_revoked(struct single *single, uint64_t sequence, struct msg_fence fence)
{
    const struct msg_poll message = {
        .worker.id = id_of_number(1), .sequence = sequence, .held = {&fence, 1}};
    single->value_size = 0;
    single_request(single, GATEWAY, 1, sequence, 0, REQUEST_POLL, &schema_poll, &message);
    const struct bytes revoked = response_member(single, "revoked");
    assert_true(revoked.size > 0);
    return revoked.size > 1;
}

static void restart(struct single *single, uint32_t lease_ms)
{
    single_sleep(single, SECOND_US); /* flushes */
    single->lease_ms = lease_ms;
    single_restart(single);
    connect_all(single);
}

static uint64_t slots_taken(const struct single *single)
{
    return dispatch_load(single->replica->partition.dispatch).taken;
}

/* Whether the step is still to be had: a lost at-most-once step is not. */
static bool is_step_offered(struct single *single)
{
    assert_int_equal(slots_taken(single), 0);
    assert_true(poll(single, GATEWAY, 99, 50, 0)->is_here);
    return slots_taken(single) == 1;
}

static void test_a_silent_worker_loses_what_it_was_sent(void **state)
{
    struct single *single = *state;
    const struct single_answer *parked = poll(single, GATEWAY, 1, 1, 5000);
    assert_false(parked->is_here);
    start(single);
    assert_true(parked->is_here);
    const struct msg_fence fence = step_fence(single);
    pass(single, 10); /* the gateway's heartbeats renew nothing */
    assert_int_equal(slots_taken(single), 1);
    assert_int_equal(poll(single, GATEWAY, 1, 1, 0)->error, PAWL_E_STALE); /* nor does this */
    pass(single, 2);
    assert_false(is_step_offered(single));
    assert_true(is_revoked(single, 2, fence));
}

static void test_a_step_is_revoked_when_its_time_has_passed(void **state)
{
    struct single *single = *state;
    single_deploy(single, 2,
                  "document: { dsl: '1.0.3', namespace: default, name: once, version: '2.0.0' }\n"
                  "do: [ work: { call: a.work, timeout: { after: PT6S } } ]\n");
    start(single);
    assert_true(poll(single, GATEWAY, 1, 1, 0)->is_here);
    pass(single, 2);
    assert_true(poll(single, GATEWAY, 1, 2, 0)->is_here);
    assert_in_range(integer_of(item_member(single, "steps", "timeoutMs")), 3000, 4000);
    const struct msg_fence fence = step_fence(single);
    pass(single, 3);
    assert_false(is_revoked(single, 3, fence));
    pass(single, 1);
    assert_true(is_revoked(single, 4, fence));
}

static void test_a_poll_and_a_report_renew_the_lease(void **state)
{
    struct single *single = *state;
    const struct msg_reports reports = {.worker.id = id_of_number(1)};
    start(single);
    assert_true(poll(single, GATEWAY, 1, 1, 0)->is_here);
    pass(single, 8);
    assert_true(poll(single, GATEWAY, 1, 2, 0)->is_here);
    pass(single, 8);
    single_request(single, GATEWAY, 1, 3, 0, REQUEST_REPORTS, &schema_reports, &reports);
    pass(single, 11); /* the lease lasts an eighth longer than it states */
    assert_int_equal(slots_taken(single), 1);
    pass(single, 1);
    assert_false(is_step_offered(single));
}

static void test_polls_return_within_a_second_while_a_revoked_step_is_held(void **state)
{
    struct single *single = *state;
    struct msg_fence unknown = {.term = 1, .index = 1};
    struct msg_poll message = {
        .worker.id = id_of_number(1), .sequence = 1, .held = {&unknown, 1}, .wait_ms = 5000};
    single->answers[1] = single->answers[2] = (struct single_answer){.is_here = false};
    single_request(single, GATEWAY, 1, 1, 0, REQUEST_POLL, &schema_poll, &message);
    assert_true(single->answers[1].is_here); /* the revocation is news */
    message.sequence = 2;
    single_request(single, GATEWAY, 1, 2, 0, REQUEST_POLL, &schema_poll, &message);
    assert_false(single->answers[2].is_here);
    pass(single, 1);
    assert_true(single->answers[2].is_here);
    assert_int_equal(single->answers[2].error, PAWL_OK);
}

static void test_a_report_to_an_overloaded_leader_can_be_sent_again(void **state)
{
    struct single *single = *state;
    start(single);
    assert_true(poll(single, GATEWAY, 1, 1, 0)->is_here);
    struct msg_report report = {.step = 1, .fence = step_fence(single), .outcome = REPORT_RETURNED};
    const struct msg_reports reports = {.worker.id = id_of_number(1), .reports = {&report, 1}};
    struct bytes text = {NULL, 0};
    bool is_retryable = false;
    assert_true(value_string(item_member(single, "steps", "run"), &text));
    assert_true(id128_parse(text, &report.run));
    single->replica->partition.window.head_bytes += 17 << 20;
    single_request(single, GATEWAY, 1, 2, 0, REQUEST_REPORTS, &schema_reports, &reports);
    single->replica->partition.window.head_bytes -= 17 << 20;
    assert_true(value_boolean(item_member(single, "results", "retryable"), &is_retryable));
    assert_true(is_retryable);
    single_request(single, GATEWAY, 1, 3, 0, REQUEST_REPORTS, &schema_reports, &reports);
    assert_true(value_string(item_member(single, "results", "code"), &text));
    assert_true(bytes_equal(text, BYTES_LITERAL("OK")));
}

/* Sends a request about the worker's step that has to wait for rows. Returns its result. */
static enum pawl_error request_after_waiting(struct single *single, enum request_kind kind,
                                             const struct schema *schema)
{
    start(single);
    assert_true(poll(single, GATEWAY, 1, 1, 0)->is_here);
    struct msg_save save = {.worker.id = id_of_number(1),
                            .step = 1,
                            .fence = step_fence(single),
                            .sequence = 1,
                            .value = value_empty_map};
    struct bytes text = {NULL, 0};
    assert_true(value_string(item_member(single, "steps", "run"), &text));
    assert_true(id128_parse(text, &save.run));

    restart(single, 0);
    const uint64_t decided = replica_status(single->replica).decision_count;
    single->holds_loads = true;
    single_request(single, GATEWAY, 1, 2, 12, kind, schema, &save);
    assert_int_equal(replica_status(single->replica).waiting_count, 1);

    single->holds_loads = false;
    single_settle(single);
    assert_true(single->answers[2].is_here);
    if (kind == REQUEST_SAVE)
        assert_int_equal(replica_status(single->replica).decision_count, decided + 1);
    return single->answers[2].error;
}

/* Its gateway would attach again after NOT_ATTACHED, and repeat the requests of all its workers. */
static void test_a_checkpoint_that_waited_for_rows_is_saved(void **state)
{
    assert_int_equal(request_after_waiting(*state, REQUEST_SAVE, &schema_save), PAWL_OK);
}

/* The run is not a function, which only the engine can tell. */
static void test_a_read_of_turns_that_waited_for_rows_reaches_the_engine(void **state)
{
    assert_int_equal(request_after_waiting(*state, REQUEST_TURNS, &schema_turns), PAWL_E_INVALID);
}

static void test_a_short_lease_shortens_the_wait(void **state)
{
    struct single *single = *state;
    single->replica->options.session_lease_ms = 4000;
    const struct single_answer *parked = poll(single, GATEWAY, 1, 1, 60000);
    pass(single, 1);
    assert_false(parked->is_here);
    pass(single, 1);
    assert_true(parked->is_here);
    assert_int_equal(integer_of(response_member(single, "leaseMs")), 4000);
    parked = poll(single, GATEWAY, 1, 2, 1000);
    single_sleep(single, 900000);
    assert_false(parked->is_here);
    single_sleep(single, 100000);
    assert_true(parked->is_here);
}

static void test_a_long_lease_applies_but_does_not_lengthen_the_wait(void **state)
{
    struct single *single = *state;
    single->replica->options.session_lease_ms = 32000;
    const struct single_answer *parked = poll(single, GATEWAY, 1, 1, 60000);
    pass(single, 5);
    assert_true(parked->is_here);
    start(single);
    assert_true(poll(single, GATEWAY, 1, 2, 0)->is_here);
    pass(single, 35);
    assert_int_equal(slots_taken(single), 1);
    pass(single, 1);
    assert_false(is_step_offered(single));
}

static void test_a_step_that_was_never_sent_is_not_lost(void **state)
{
    struct single *single = *state;
    assert_true(poll(single, GATEWAY, 1, 1, 0)->is_here);
    single_sleep(single, 900000);
    start(single);
    assert_int_equal(slots_taken(single), 1);
    pass(single, 12);
    assert_true(is_step_offered(single));
}

static void test_a_worker_without_a_poll_gets_nothing(void **state)
{
    struct single *single = *state;
    assert_true(poll(single, GATEWAY, 1, 1, 0)->is_here);
    pass(single, 1);
    const struct single_answer *cancelled = poll(single, GATEWAY, 2, 2, 5000);
    single_frame(single, GATEWAY, FRAME_CANCEL, &schema_cancel,
                 &(struct msg_cancel){.correlation = 2});
    assert_int_equal(cancelled->error, PAWL_E_CANCELLED);
    assert_false(poll(single, OTHER_GATEWAY, 3, 3, 5000)->is_here);
    single_close(single, OTHER_GATEWAY);
    start(single);
    assert_true(is_step_offered(single));
}

static void test_a_newer_poll_replaces_the_parked_one(void **state)
{
    struct single *single = *state;
    const struct single_answer *older = poll(single, GATEWAY, 1, 1, 60000);
    const struct single_answer *newer = poll(single, OTHER_GATEWAY, 1, 2, 60000);
    assert_int_equal(older->error, PAWL_E_STALE);
    pass(single, 4);
    assert_false(newer->is_here);
    pass(single, 1);
    assert_true(newer->is_here);
    assert_int_equal(newer->error, PAWL_OK);
}

static void check_a_new_leader_waits(struct single *single, uint32_t lease_ms, unsigned seconds)
{
    start(single);
    assert_true(poll(single, GATEWAY, 1, 1, 0)->is_here);
    restart(single, lease_ms);
    pass(single, seconds);
    assert_int_equal(slots_taken(single), 1);
    pass(single, 2);
    assert_false(is_step_offered(single));
}

static void test_a_new_leader_waits_for_a_whole_lease(void **state)
{
    check_a_new_leader_waits(*state, 14000, 14);
}

static void test_a_new_leader_waits_for_at_least_ten_seconds(void **state)
{
    check_a_new_leader_waits(*state, 4000, 10);
}

static void test_only_the_same_leader_rejects_polls_after_a_leave(void **state)
{
    struct single *single = *state;
    const struct msg_leave leave = {.worker.id = id_of_number(1), .sequence = 2};
    const struct single_answer *parked = poll(single, GATEWAY, 1, 1, 5000);
    single_request(single, GATEWAY, 1, 2, 0, REQUEST_LEAVE, &schema_leave, &leave);
    assert_int_equal(parked->error, PAWL_E_STALE);
    assert_int_equal(poll(single, GATEWAY, 1, 3, 0)->error, PAWL_E_CONFLICT);
    restart(single, 0);
    start(single);
    assert_int_equal(poll(single, GATEWAY, 1, 3, 5000)->error, PAWL_OK);
    assert_int_equal(slots_taken(single), 1);
    pass(single, 12);
    assert_false(is_step_offered(single));
}

static void test_the_number_of_workers_is_limited(void **state)
{
    struct single *single = *state;
    single->replica->options.session_lease_ms = 3600 * 1000;
    for (uint32_t worker = 1; worker <= REMOTE_WORKERS_MAX; worker++)
        assert_int_equal(poll(single, GATEWAY, worker, 1, 0)->error, PAWL_OK);
    assert_int_equal(poll(single, GATEWAY, REMOTE_WORKERS_MAX + 1, 1, 0)->error, PAWL_E_QUOTA);
    assert_int_equal(poll(single, GATEWAY, 1, 2, 0)->error, PAWL_OK);
    single_attach(single, 9, 9, 1);
    assert_int_equal(single->attached, PAWL_OK);
}

static void test_a_poll_needs_a_quorum(void **state)
{
    struct single *single = *state;
    assert_int_equal(poll(single, GATEWAY, 1, 2, 0)->error, PAWL_OK);
    assert_true(single->answers[2].is_here);
    single->are_followers_silent = true;
    assert_false(poll(single, GATEWAY, 1, 3, 0)->is_here);
#ifdef PAWL_MUTANTS
    node_mutant_set(NODE_MUTANT_REMOTE_POLL_UNCONFIRMED);
    const bool is_answered = poll(single, GATEWAY, 1, 4, 0)->is_here;
    node_mutant_set(NODE_MUTANT_NONE);
    assert_true(is_answered);
#endif
}

static void test_fences_are_read_as_they_are_written(void **state)
{
    static const char *const wrong[] = {
        "",       "1-2-3",    "1-2-3-",           "1-2-3-4-5",
        "1--3-4", "1-2-3-4 ", "4294967296-2-3-4", "1-18446744073709551616-3-4"};
    const struct msg_fence largest = {UINT32_MAX, UINT64_MAX, UINT64_MAX, UINT32_MAX};
    struct msg_fence read;
    char text[FENCE_TEXT_BYTES];
    (void)state;
    fence_format(&largest, text);
    assert_true(fence_parse(bytes_string(text), &read) && fence_equal(&read, &largest));
    for (size_t i = 0; i < sizeof wrong / sizeof wrong[0]; i++)
        assert_false(fence_parse(bytes_string(wrong[i]), &read));
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)
    const struct CMUnitTest tests[] = {
        TEST(test_a_silent_worker_loses_what_it_was_sent),
        TEST(test_a_step_is_revoked_when_its_time_has_passed),
        TEST(test_a_poll_and_a_report_renew_the_lease),
        TEST(test_polls_return_within_a_second_while_a_revoked_step_is_held),
        TEST(test_a_report_to_an_overloaded_leader_can_be_sent_again),
        TEST(test_a_checkpoint_that_waited_for_rows_is_saved),
        TEST(test_a_read_of_turns_that_waited_for_rows_reaches_the_engine),
        TEST(test_a_short_lease_shortens_the_wait),
        TEST(test_a_long_lease_applies_but_does_not_lengthen_the_wait),
        TEST(test_a_step_that_was_never_sent_is_not_lost),
        TEST(test_a_worker_without_a_poll_gets_nothing),
        TEST(test_a_newer_poll_replaces_the_parked_one),
        TEST(test_a_new_leader_waits_for_a_whole_lease),
        TEST(test_a_new_leader_waits_for_at_least_ten_seconds),
        TEST(test_only_the_same_leader_rejects_polls_after_a_leave),
        TEST(test_the_number_of_workers_is_limited),
        cmocka_unit_test_setup_teardown(test_a_poll_needs_a_quorum, begin_with_followers, end),
        cmocka_unit_test(test_fences_are_read_as_they_are_written),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
