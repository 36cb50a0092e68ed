#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/daemon/gather.h"
#include "node/replica/replica.h"

/* Turns that follow each other after period_us, with frames of so many clients each. Returns how
 * long the last one asks for. */
static uint64_t pause_after(struct gather *gather, uint64_t *now_us, uint64_t period_us,
                            uint64_t client_count)
{
    uint64_t next_us = 0;
    for (int i = 0; i < 100; i++) {
        *now_us += period_us;
        next_us = gather_turn(gather, *now_us, client_count);
    }
    assert_true(next_us >= *now_us);
    return next_us - *now_us;
}

static void test_gather_pauses_only_for_many_clients(void **state)
{
    static const struct {
        uint64_t period_us, client_count, pause_us;
    } rows[] = {
        {.period_us = 100, .client_count = 0, .pause_us = 0},
        {.period_us = 400, .client_count = 1, .pause_us = 0}, /* one, or a few by turns */
        {.period_us = 200, .client_count = 1, .pause_us = 1000},
        {.period_us = 1100, .client_count = 6, .pause_us = 1000},
        {.period_us = 1100, .client_count = 4, .pause_us = 0},
        {.period_us = 50000, .client_count = 100, .pause_us = 0},
    };
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        struct gather gather = {0};
        uint64_t now_us = 123456789;
        assert_int_equal(pause_after(&gather, &now_us, rows[i].period_us, rows[i].client_count),
                         rows[i].pause_us);
    }
}

static void test_gather_ends_when_the_many_are_silent(void **state)
{
    struct gather gather = {0};
    uint64_t now_us = 1;
    (void)state;
    assert_true(pause_after(&gather, &now_us, 1100, 8) > 0);
    now_us += 50000;
    assert_int_equal(gather_turn(&gather, now_us, 1), now_us);
}

static void test_acknowledgements_are_deferred_only_under_load(void **state)
{
    struct gather gather = {0};
    uint64_t now_us = 1;
    (void)state;
    (void)pause_after(&gather, &now_us, 400, 1);
    assert_int_equal(gather.defer_until_us, now_us);
    (void)pause_after(&gather, &now_us, 1100, 8);
    assert_int_equal(gather.defer_until_us, now_us + 20000);
    now_us += 5000; /* a commit, during which no client sends */
    assert_int_equal(gather_turn(&gather, now_us, 0), now_us);
    assert_int_equal(gather.defer_until_us, now_us + 20000);
    for (int i = 0; i < 50; i++) {
        const uint64_t before_us = gather.defer_until_us;
        now_us += 1000;
        (void)gather_turn(&gather, now_us, 0);
        assert_in_range(gather.defer_until_us, before_us, now_us + 20000);
    }
    assert_int_equal(gather.defer_until_us, now_us);
}

static struct replica_input inputs[2000];

static void test_gather_halves_only_a_large_batch_before_an_idle_log(void **state)
{
    (void)state;
    assert_int_equal(gather_count(NULL, 0, true), 0);
    assert_int_equal(gather_count(inputs, 127, true), 127);
    assert_int_equal(gather_count(inputs, 300, true), 150);
    assert_int_equal(gather_count(inputs, 300, false), 300);
}

static void test_gather_bounds_inputs_and_bytes(void **state)
{
    (void)state;
    assert_int_equal(gather_count(inputs, 2000, true), 512);
    inputs[2] = (struct replica_input){.kind = REPLICA_CLIENT_FRAME, .body.size = 1 << 20};
    assert_int_equal(gather_count(inputs, 100, false), 3);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_gather_halves_only_a_large_batch_before_an_idle_log),
        cmocka_unit_test(test_gather_bounds_inputs_and_bytes),
        cmocka_unit_test(test_gather_pauses_only_for_many_clients),
        cmocka_unit_test(test_gather_ends_when_the_many_are_silent),
        cmocka_unit_test(test_acknowledgements_are_deferred_only_under_load),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
