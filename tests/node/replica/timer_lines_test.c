/* Keys of due timers: their order in a line, and that of the lines. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/replica/requests/timer_lines.h"

static void add(struct timer_lines *lines, const char *name, uint64_t due_us)
{
    struct timer_key key = {{0}};
    be64_put(key.byte, due_us);
    assert_true(timer_lines_add(lines, bytes_string(name), key));
}

static uint64_t take(struct timer_lines *lines)
{
    const struct timer_key key = timer_lines_take(lines);
    return be64_get(key.byte);
}

static void test_line_gives_the_least_first(void **state)
{
    (void)state;
    enum { COUNT = 2003 };
    struct timer_lines lines = {.key_count = 0};
    for (uint64_t i = 0; i < 2 * COUNT; i++)
        add(&lines, "shop", 10 + i * 1237 % COUNT);
    for (uint64_t i = 0; i < 2 * COUNT; i++) {
        add(&lines, "shop", i % 10);
        assert_int_equal(take(&lines), i % 10);
        assert_int_equal(take(&lines), 10 + i / 2);
    }
    assert_null(lines.circle.first);
    timer_lines_clear(&lines);
}

static void test_lines_stand_in_a_circle_that_a_new_one_joins_last(void **state)
{
    (void)state;
    struct timer_lines lines = {.key_count = 0};
    add(&lines, "shop", 1);
    add(&lines, "", 2);
    add(&lines, "bank", 3);
    add(&lines, "shop", 4);
    assert_int_equal(take(&lines), 1);
    timer_lines_rotate(&lines);
    assert_int_equal(take(&lines), 2);
    add(&lines, "", 0);
    assert_int_equal(take(&lines), 3);
    assert_int_equal(take(&lines), 4);
    assert_int_equal(lines.key_count, 1);
    timer_lines_clear(&lines);
    add(&lines, "", 5);
    assert_int_equal(take(&lines), 5);
    timer_lines_clear(&lines);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_line_gives_the_least_first),
        cmocka_unit_test(test_lines_stand_in_a_circle_that_a_new_one_joins_last),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
