#include "proto/base/list.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdint.h>

#include <cmocka.h>

#include "proto/base/random.h"

struct item {
    int number;
    LIST_LINK(struct item) link, other;
};

struct list {
    LIST_OF(struct item) items;
};

/* Both ways through the list are the numbers given, in order. */
static void expect(const struct list *list, const int *numbers, size_t count)
{
    size_t at = 0;
    for (const struct item *i = list->items.first; i != NULL; i = i->link.next) {
        assert_true(at < count);
        assert_int_equal(i->number, numbers[at++]);
    }
    assert_int_equal(at, count);
    for (const struct item *i = list->items.last; i != NULL; i = i->link.previous)
        assert_int_equal(i->number, numbers[--at]);
    assert_int_equal(at, 0);
}

static void test_list_keeps_the_order_of_both_ends(void **state)
{
    (void)state;
    struct item items[] = {{.number = 0}, {.number = 1}, {.number = 2}, {.number = 3}};
    struct list list = {0};
    expect(&list, NULL, 0);
    LIST_PREPEND(&list.items, &items[1], link);
    LIST_APPEND(&list.items, &items[2], link);
    LIST_PREPEND(&list.items, &items[0], link);
    LIST_APPEND(&list.items, &items[3], link);
    expect(&list, (const int[]){0, 1, 2, 3}, 4);
}

static void test_list_that_was_moved_goes_on(void **state)
{
    (void)state;
    struct item items[] = {{.number = 0}, {.number = 1}};
    struct list before = {0};
    LIST_APPEND(&before.items, &items[0], link);
    struct list list = before;
    LIST_APPEND(&list.items, &items[1], link);
    LIST_REMOVE(&list.items, &items[0], link);
    expect(&list, (const int[]){1}, 1);
}

static void test_list_walk_goes_on_from_an_item_that_was_removed(void **state)
{
    (void)state;
    struct item items[5];
    struct list list = {0};
    for (int i = 0; i < 5; i++) {
        items[i].number = i;
        LIST_APPEND(&list.items, &items[i], link);
    }
    for (struct item *at = list.items.first; at != NULL; at = at->link.next)
        if (at->number % 2 == 0)
            LIST_REMOVE(&list.items, at, link);
    expect(&list, (const int[]){1, 3}, 2);
}

/* Against an array that does the same the slow way; each item also stands in a second list, which
 * must not notice. */
static void test_list_agrees_with_an_array_over_many_changes(void **state)
{
    (void)state;
    enum { ITEMS = 12, CHANGES = 20000 };
    struct item items[ITEMS];
    bool is_listed[ITEMS] = {false};
    int numbers[ITEMS];
    size_t count = 0;
    struct list list = {0}, others = {0};
    uint64_t random = 1;
    for (int i = 0; i < ITEMS; i++) {
        items[i].number = i;
        LIST_APPEND(&others.items, &items[i], other);
    }
    for (int change = 0; change < CHANGES; change++) {
        const uint64_t drawn = random_next(&random);
        struct item *item = &items[drawn % ITEMS];
        if (is_listed[item->number]) {
            size_t at = 0;
            while (numbers[at] != item->number)
                at++;
            for (count--; at < count; at++)
                numbers[at] = numbers[at + 1];
            LIST_REMOVE(&list.items, item, link);
        } else if (drawn >> 63 != 0) {
            numbers[count++] = item->number;
            LIST_APPEND(&list.items, item, link);
        } else {
            for (size_t at = count++; at > 0; at--)
                numbers[at] = numbers[at - 1];
            numbers[0] = item->number;
            LIST_PREPEND(&list.items, item, link);
        }
        is_listed[item->number] = !is_listed[item->number];
        expect(&list, numbers, count);
    }
    int number = 0;
    for (const struct item *at = others.items.first; at != NULL; at = at->other.next)
        assert_int_equal(at->number, number++);
    assert_int_equal(number, ITEMS);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_list_keeps_the_order_of_both_ends),
        cmocka_unit_test(test_list_that_was_moved_goes_on),
        cmocka_unit_test(test_list_walk_goes_on_from_an_item_that_was_removed),
        cmocka_unit_test(test_list_agrees_with_an_array_over_many_changes),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
