/* How a pile of inputs is divided among iterations. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/daemon/turns.h"

static struct replica_input inputs[2000];

static void test_turns_halve_only_a_large_batch_before_an_idle_log(void **state)
{
    (void)state;
    assert_int_equal(turns_count(NULL, 0, true), 0);
    assert_int_equal(turns_count(inputs, 127, true), 127);
    assert_int_equal(turns_count(inputs, 300, true), 150);
    assert_int_equal(turns_count(inputs, 300, false), 300);
}

static void test_turns_bound_inputs_and_bytes(void **state)
{
    (void)state;
    assert_int_equal(turns_count(inputs, 2000, true), 512);
    inputs[2] = (struct replica_input){.kind = REPLICA_CLIENT_FRAME, .body.size = 1 << 20};
    assert_int_equal(turns_count(inputs, 100, false), 3);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_turns_halve_only_a_large_batch_before_an_idle_log),
        cmocka_unit_test(test_turns_bound_inputs_and_bytes),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
