#include "proto/base/array.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

struct numbers {
    uint64_t *at;
    size_t count, capacity;
};

static void expect(const struct numbers *numbers)
{
    for (size_t i = 0; i < numbers->count; i++)
        assert_int_equal(numbers->at[i], i);
}

static void test_array_grows_and_keeps_its_elements(void **state)
{
    (void)state;
    struct numbers heap = {0}, placed = {0};
    struct arena arena = {0};
    for (uint64_t i = 0; i < 1000; i++) {
        assert_true(ARRAY_RESERVE(&heap.at, &heap.capacity, heap.count + 1));
        heap.at[heap.count++] = i;
        assert_true(ARENA_RESERVE(&arena, &placed.at, &placed.capacity, placed.count + 1));
        placed.at[placed.count++] = i;
    }
    expect(&heap);
    expect(&placed);
    free(heap.at);
    arena_done(&arena);
}

static void test_array_has_room_for_many_at_once_and_grows_only_when_it_must(void **state)
{
    (void)state;
    struct numbers numbers = {0};
    assert_true(ARRAY_RESERVE(&numbers.at, &numbers.capacity, 0));
    assert_null(numbers.at);
    assert_true(ARRAY_RESERVE(&numbers.at, &numbers.capacity, 100));
    assert_true(numbers.capacity >= 100);
    const struct numbers before = numbers;
    assert_true(ARRAY_RESERVE(&numbers.at, &numbers.capacity, before.capacity));
    assert_ptr_equal(numbers.at, before.at);
    assert_true(ARRAY_RESERVE(&numbers.at, &numbers.capacity, before.capacity + 1));
    assert_true(numbers.capacity >= 2 * before.capacity);
    free(numbers.at);
}

static void test_array_without_memory_stays_as_it_was(void **state)
{
    (void)state;
    static const size_t counts[] = {SIZE_MAX, SIZE_MAX / 8 + 1, SIZE_MAX / 32};
    uint64_t elements[4];
    struct arena arena = {.limit = 4096};
    for (size_t i = 0; i < sizeof counts / sizeof counts[0]; i++) {
        struct numbers numbers = {.at = elements, .capacity = 4};
        /* the heap is not asked for what no arithmetic can say */
        if (counts[i] > SIZE_MAX / 32)
            assert_false(ARRAY_RESERVE(&numbers.at, &numbers.capacity, counts[i]));
        assert_false(ARENA_RESERVE(&arena, &numbers.at, &numbers.capacity, counts[i]));
        assert_ptr_equal(numbers.at, elements);
        assert_int_equal(numbers.capacity, 4);
    }
    arena_done(&arena);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_array_grows_and_keeps_its_elements),
        cmocka_unit_test(test_array_has_room_for_many_at_once_and_grows_only_when_it_must),
        cmocka_unit_test(test_array_without_memory_stays_as_it_was),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
