/* When a node writes its store anew. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "node/replica/base/partition.h"
#include "tests/node/replica/single.h"

static const char definition[] =
    "document: { dsl: '1.0.3', namespace: default, name: one, version: '1.0.0' }\n"
    "do:\n"
    "  - only: { set: { n: 1 } }\n";

enum { MINUTE_US = 60 * 1000 * 1000 };
static const uint64_t mib = (uint64_t)1 << 20;

static int begin(void **state)
{
    struct single *single = malloc(sizeof *single);
    if (single == NULL)
        return -1;
    single_begin(single);
    single_attach(single, 1, 1, 1);
    single_sleep(single, MINUTE_US); /* its first round is over */
    *state = single;
    return 0;
}

static int end(void **state)
{
    single_end(*state);
    free(*state);
    return 0;
}

/* A flush finds it so. */
static void measure(struct single *single, uint64_t file_bytes, uint64_t used_bytes)
{
    static uint8_t number;
    single->store_size = (struct rows_size){file_bytes, used_bytes};
    single_deploy(single, ++number, definition);
    single_sleep(single, MINUTE_US);
}

static void test_store_is_compacted_when_most_of_it_is_unused(void **state)
{
    struct single *single = *state;
    measure(single, 100 * mib, 51 * mib);
    measure(single, 60 * mib, mib);
    assert_int_equal(single->compaction_count, 0);
    measure(single, 100 * mib, 30 * mib);
    assert_int_equal(single->compaction_count, 1);
    measure(single, 100 * mib, 30 * mib); /* it did not help */
    assert_int_equal(single->compaction_count, 1);
    for (int minute = 0; minute < 60; minute++)
        single_sleep(single, MINUTE_US);
    measure(single, 100 * mib, 30 * mib);
    assert_int_equal(single->compaction_count, 2);
}

static void test_store_is_not_compacted_without_room_for_a_second_one(void **state)
{
    struct single *single = *state;
    single->free_bytes = 280 * mib;
    measure(single, 100 * mib, 30 * mib);
    assert_int_equal(single->compaction_count, 0);
    single->free_bytes = 290 * mib;
    measure(single, 100 * mib, 30 * mib);
    assert_int_equal(single->compaction_count, 1);
}

static enum pawl_error ask(struct single *single, uint64_t correlation, uint64_t node)
{
    const struct msg_compact message = {.node = node};
    single_request(single, 1, 1, correlation, 0, REQUEST_COMPACT, &schema_compact, &message);
    single_sleep(single, MINUTE_US);
    assert_int_equal(single->answers[correlation].count, 1);
    return single->answers[correlation].error;
}

static void test_store_is_compacted_for_the_asking(void **state)
{
    struct single *single = *state;
    const uint64_t node = single->replica->options.node;
    measure(single, 10 * mib, 9 * mib);
    assert_int_equal(ask(single, 1, node + 1), PAWL_E_NOT_FOUND);
    assert_int_equal(single->compaction_count, 0);
    assert_int_equal(ask(single, 2, node), PAWL_OK);
    assert_int_equal(single->compaction_count, 1);
    single->free_bytes = 200 * mib;
    measure(single, 10 * mib, 9 * mib);
    assert_int_equal(ask(single, 3, node), PAWL_E_CONFLICT);
    assert_int_equal(single->compaction_count, 1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_store_is_compacted_when_most_of_it_is_unused, begin,
                                        end),
        cmocka_unit_test_setup_teardown(test_store_is_not_compacted_without_room_for_a_second_one,
                                        begin, end),
        cmocka_unit_test_setup_teardown(test_store_is_compacted_for_the_asking, begin, end),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
