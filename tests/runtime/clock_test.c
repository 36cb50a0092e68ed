#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

#include "runtime/clock.h"

static void test_clock_wall_counts_from_1970(void **state)
{
    (void)state;
    const uint64_t before_s = (uint64_t)time(NULL), now_ms = clock_wall_ms();
    assert_in_range(now_ms / 1000, before_s, (uint64_t)time(NULL) + 1);
    assert_true(clock_monotonic_ms() < now_ms / 2);
}

static void test_clock_timespec_splits_seconds(void **state)
{
    (void)state;
    assert_int_equal(clock_timespec(61999).tv_sec, 61);
    assert_int_equal(clock_timespec(61999).tv_nsec, 999000000);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_clock_wall_counts_from_1970),
        cmocka_unit_test(test_clock_timespec_splits_seconds),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
