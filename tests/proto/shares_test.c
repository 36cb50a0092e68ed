#include "proto/base/shares.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

enum { SLOTS, BYTES, POOL_COUNT, HOLDER_COUNT = 1000 };

static struct shares shares;
static struct share_claim claims[HOLDER_COUNT];

static int begin(void **state)
{
    const struct share_pool pools[POOL_COUNT] = {{.limit = SHARE_LIMIT_FOR(4096)}, {.limit = 900}};
    (void)state;
    shares_init(&shares, pools, POOL_COUNT);
    return 0;
}

static int end(void **state)
{
    (void)state;
    for (size_t i = 0; i < HOLDER_COUNT; i++)
        share_release(&claims[i]);
    for (size_t i = 0; i < SHARE_SLOTS; i++)
        assert_null(shares.slots[i]);
    assert_int_equal(shares.pools[SLOTS].used + shares.pools[BYTES].used, 0);
    return 0;
}

/* Holder 0 is anonymous. */
static bool take(size_t claim, size_t holder_number, unsigned pool, uint64_t amount)
{
    char name[32] = "";
    if (holder_number > 0)
        snprintf(name, sizeof name, "tenant-%zu", holder_number);
    struct share_holder *holder = share_holder_get(&shares, bytes_string(name));
    const bool fits = share_take(&claims[claim], holder, pool, amount);
    share_holder_release(holder);
    return fits;
}

static uint64_t take_all(size_t holder)
{
    while (take(holder, holder, SLOTS, claims[holder].amount + 1))
        continue;
    return claims[holder].amount;
}

static void test_each_greedy_holder_leaves_room_for_the_next(void **state)
{
    (void)state;
    assert_int_equal(take_all(1), 4096);
    for (size_t holder = 2; holder <= 10; holder++)
        assert_int_equal(take_all(holder), 1024 >> holder);
    assert_int_equal(take_all(11), 1);
    assert_int_equal(take_all(12), 0);
    assert_int_equal(shares.pools[SLOTS].used, shares.pools[SLOTS].limit);
    assert_int_equal(shares.pools[SLOTS].rejection_count, 12);
    assert_true(take(12, 1, BYTES, 1)); /* another pool */
}

static void test_many_small_holders_can_use_the_reserve(void **state)
{
    (void)state;
    for (size_t holder = 1; holder <= 900; holder++)
        assert_true(take(holder, holder, BYTES, 1));
    assert_false(take(901, 901, BYTES, 1));
}

static void test_anonymous_clients_get_an_eighth_together(void **state)
{
    (void)state;
    assert_int_equal(take_all(0), 576);
    assert_false(take(1, 0, SLOTS, 1));
    assert_true(take(0, 1, SLOTS, 576)); /* the client is identified */
    assert_true(take(1, 0, SLOTS, 1));
}

static void test_a_claim_can_always_shrink_and_survives_a_rejection(void **state)
{
    (void)state;
    assert_true(take(1, 1, BYTES, 500));
    assert_false(take(1, 1, BYTES, 801));
    assert_false(take(1, 1, BYTES, UINT64_MAX));
    assert_int_equal(shares.pools[BYTES].used, 500);
    share_force(&claims[1], claims[1].holder, BYTES, 2000);
    assert_false(take(2, 2, BYTES, 1));
    assert_true(take(1, 1, BYTES, 1999));
    assert_true(take(1, 1, SLOTS, 1));
    assert_true(take(2, 2, BYTES, 900));
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)
    const struct CMUnitTest tests[] = {
        TEST(test_each_greedy_holder_leaves_room_for_the_next),
        TEST(test_many_small_holders_can_use_the_reserve),
        TEST(test_anonymous_clients_get_an_eighth_together),
        TEST(test_a_claim_can_always_shrink_and_survives_a_rejection),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
