#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "workflow/run/eval/text_cache.h"

static struct text_cache cache;
static struct arena spare;

static int end(void **state)
{
    (void)state;
    text_cache_clear(&cache);
    arena_done(&spare);
    return 0;
}

static const struct expression *get(int number)
{
    const struct expression *expression;
    char text[32];
    (void)snprintf(text, sizeof text, ".n == %d", number);
    assert_int_equal(text_cache_get(&cache, bytes_string(text), &spare, &expression), PAWL_OK);
    return expression;
}

static void test_text_is_compiled_once(void **state)
{
    const struct expression *first = get(1), *invalid;
    (void)state;
    assert_ptr_not_equal(get(2), first);
    assert_int_equal(text_cache_get(&cache, BYTES_LITERAL(".n =="), &spare, &invalid),
                     PAWL_E_INVALID);
    text_cache_trim(&cache);
    assert_ptr_equal(get(1), first);
    assert_int_equal(cache.count, 2);
}

static void test_a_thousand_texts_are_each_compiled_once(void **state)
{
    enum { TEXTS = 1000 };
    static const struct expression *compiled[TEXTS];
    const uint64_t earlier_misses = cache.miss_count;
    (void)state;
    for (int i = 0; i < TEXTS; i++)
        compiled[i] = get(i);
    text_cache_trim(&cache);

    for (int i = 0; i < TEXTS; i++)
        assert_ptr_equal(get(i), compiled[i]);
    assert_int_equal(cache.miss_count - earlier_misses, TEXTS);
}

static void test_full_cache_keeps_its_entries_until_it_is_trimmed(void **state)
{
    const struct expression *first = get(0);
    (void)state;
    for (int i = 1; i < TEXT_CACHE_BYTES_MAX / 64 && spare.used == 0; i++)
        (void)get(i);
    assert_ptr_equal(get(0), first);
    assert_true(spare.used > 0);
    assert_in_range(cache.arena.used, TEXT_CACHE_BYTES_MAX, TEXT_CACHE_BYTES_MAX * 9 / 8);
    text_cache_trim(&cache);
    assert_int_equal(cache.count, 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_teardown(test_text_is_compiled_once, end),
        cmocka_unit_test_teardown(test_a_thousand_texts_are_each_compiled_once, end),
        cmocka_unit_test_teardown(test_full_cache_keeps_its_entries_until_it_is_trimmed, end),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
