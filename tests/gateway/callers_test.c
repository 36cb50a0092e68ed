/* The pool of credentials: its queues and times. The test answers each verification itself. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <sodium.h>
#include <stdlib.h>

#include "client/lib/answer.h"
#include "programs/gateway/callers/callers.h"
#include "proto/value/value.h"

enum { USES_MAX = 1024, UNDECIDED = -1 };

static struct {
    struct config config;
    struct loop loop;
    struct pawl_loop *pawl_loop;
    struct callers callers;
    struct caller_use uses[USES_MAX];
    int decisions[USES_MAX];
    size_t use_count;
    struct {
        pawl_answered answered;
        void *user;
    } asked[USES_MAX];
    size_t asked_count, answered_count;
} world;

/* NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp): the linker's name */
enum pawl_error __wrap_pawl_whoami_async(struct pawl *pawl, uint32_t timeout_ms,
                                         pawl_answered answered, void *user,
                                         struct pawl_diag *diag);
enum pawl_error __wrap_pawl_whoami_async(struct pawl *pawl, uint32_t timeout_ms,
                                         pawl_answered answered, void *user, struct pawl_diag *diag)
{
    (void)pawl, (void)timeout_ms, (void)diag;
    world.asked[world.asked_count].answered = answered;
    world.asked[world.asked_count++].user = user;
    return PAWL_OK;
}
/* NOLINTEND(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp) */

/* Answers the oldest open verification. */
static void answer(enum pawl_error error)
{
    struct pawl_answer given = {0};
    const size_t i = world.answered_count++;
    assert_true(i < world.asked_count);
    answer_set(&given, error, bytes_of(NULL, 0), value_empty_map, 0);
    world.asked[i].answered(&given, world.asked[i].user);
    answer_done(&given);
}

static void pass(uint64_t ms)
{
    struct loop *loop = &world.loop;
    loop->now_ms += ms;
    for (struct timer *timer; (timer = loop->earliest) != NULL && timer->due_ms <= loop->now_ms;) {
        loop_timer_stop(loop, timer);
        timer->fired(timer);
    }
}

static void decided(struct caller_use *use, enum pawl_error error, const char *detail)
{
    (void)detail;
    world.decisions[use - world.uses] = (int)error;
}

/* Returns the number of the use. */
static size_t present(uint32_t token)
{
    uint8_t secret[KEY_BYTES] = {[8] = 1};
    const size_t i = world.use_count++;
    memcpy(secret + 16, &token, sizeof token);
    world.uses[i] = (struct caller_use){.decided = decided};
    world.decisions[i] = UNDECIDED;
    callers_acquire(&world.callers, secret, "192.0.2.1", &world.uses[i]);
    return i;
}

/* Presents a token for one short request. */
static int decision_of(uint32_t token)
{
    const size_t i = present(token);
    caller_release(&world.uses[i]);
    return world.decisions[i];
}

static int begin(void **state)
{
    (void)state;
    memset(&world, 0, sizeof world);
    world.config = (struct config){
        .cluster = "pawl://127.0.0.1:1?cluster=jIEOnOlw4dm1LjCoVtE2T8-CopV9iXMXU6XKNGYK_CI",
        .request_timeout_ms = 30000,
        .request_rate = {1000, 1},
        .failure_rate = {1, 3600}};
    if (sodium_init() < 0 || pawl_loop_new(&world.pawl_loop, NULL) != PAWL_OK)
        return -1;
    callers_init(&world.callers, &world.config, &world.loop, world.pawl_loop);
    return 0;
}

static int end(void **state)
{
    (void)state;
    for (size_t i = 0; i < world.use_count; i++)
        caller_release(&world.uses[i]);
    while (world.answered_count < world.asked_count)
        answer(PAWL_E_UNAUTHENTICATED);
    callers_done(&world.callers);
    pawl_loop_free(world.pawl_loop);
    return 0;
}

static void test_connections_close_after_a_minute_without_requests(void **state)
{
    const size_t first = present(1), second = present(1);
    (void)state;
    answer(PAWL_OK);
    assert_int_equal(world.decisions[second], PAWL_OK);
    caller_release(&world.uses[first]);
    pass(120000);
    assert_int_equal(world.callers.open_count, 1);
    caller_release(&world.uses[second]);
    pass(59999);
    assert_int_equal(decision_of(1), PAWL_OK);
    pass(59999);
    assert_int_equal(world.callers.open_count, 1);
    pass(1);
    assert_int_equal(world.callers.open_count, 0);
    pass(3600000);
    assert_int_equal(decision_of(1), PAWL_OK);
    assert_int_equal(world.asked_count, 1);
}

static void test_only_the_newest_idle_connections_stay_open(void **state)
{
    const size_t busy = present(0);
    (void)state;
    answer(PAWL_OK);
    for (uint32_t token = 1; token <= 600; token++) {
        const size_t use = present(token);
        answer(PAWL_OK);
        caller_release(&world.uses[use]);
    }
    pass(0);
    assert_int_equal(world.callers.open_count, 1 + 512);
    assert_non_null(caller_handle(&world.uses[busy]));
    assert_int_equal(decision_of(1), PAWL_OK);
}

static void test_a_rejection_is_remembered_briefly(void **state)
{
    const size_t use = present(1);
    (void)state;
    answer(PAWL_E_UNAUTHENTICATED);
    assert_int_equal(world.decisions[use], PAWL_E_UNAUTHENTICATED);
    caller_release(&world.uses[use]);
    assert_int_equal(world.callers.open_count, 0);
    pass(4999);
    assert_int_equal(decision_of(1), PAWL_E_UNAUTHENTICATED);
    pass(1);
    assert_int_equal(decision_of(1), UNDECIDED);
}

static void test_a_token_is_not_accepted_without_an_answer(void **state)
{
    const size_t use = present(1);
    (void)state;
    answer(PAWL_E_TIMEOUT);
    assert_int_equal(world.decisions[use], PAWL_OK); /* the cluster checks each of its calls */
    assert_null(caller_name(&world.uses[use]));
    assert_int_equal(decision_of(1), UNDECIDED);
}

static void test_an_address_with_failures_gets_50_verifications_a_second(void **state)
{
    (void)state;
    (void)present(0);
    answer(PAWL_OK);
    assert_int_equal(callers_count_failure(&world.callers, "192.0.2.1"), 0);
    for (uint32_t token = 1; token <= 1 + 256; token++) /* the first one does not wait */
        assert_int_equal(world.decisions[present(token)], UNDECIDED);
    assert_int_equal(decision_of(999), PAWL_E_BUSY);
    assert_int_equal(decision_of(0), PAWL_OK);
    for (size_t token = 1; token <= 50; token++) {
        answer(PAWL_OK);
        assert_int_equal(world.decisions[token], PAWL_OK);
        pass(19);
        assert_int_equal(world.asked_count, 1 + token);
        pass(1);
    }
}

static void test_other_addresses_wait_only_for_a_free_verification(void **state)
{
    (void)state;
    for (uint32_t token = 0; token < 300; token++)
        assert_int_equal(world.decisions[present(token)], UNDECIDED);
    assert_int_equal(world.asked_count, 16);
    answer(PAWL_OK);
    assert_int_equal(world.asked_count, 17);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)
    const struct CMUnitTest tests[] = {
        TEST(test_connections_close_after_a_minute_without_requests),
        TEST(test_only_the_newest_idle_connections_stay_open),
        TEST(test_a_rejection_is_remembered_briefly),
        TEST(test_a_token_is_not_accepted_without_an_answer),
        TEST(test_an_address_with_failures_gets_50_verifications_a_second),
        TEST(test_other_addresses_wait_only_for_a_free_verification),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
