#include "proto/text/json_plain.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

/* Every pair of neighbouring bytes, across the end of a word and in the tail. */
static void test_plain_end_agrees_with_a_scan_by_bytes(void **state)
{
    (void)state;
    for (size_t at = 0; at < 19; at++)
        for (unsigned pair = 0; pair <= UINT16_MAX; pair++) {
            uint8_t text[20];
            memset(text, 'a', sizeof text);
            le16_put(text + at, (uint16_t)pair);
            const size_t wanted = json_is_escaped(text[at])       ? at
                                  : json_is_escaped(text[at + 1]) ? at + 1
                                                                  : sizeof text;
            assert_int_equal(json_plain_end(bytes_of(text, sizeof text), 0), wanted);
        }
}

static void test_plain_end_starts_at_the_offset(void **state)
{
    (void)state;
    assert_int_equal(json_plain_end(BYTES_LITERAL("\"0123456789\""), 1), 11);
    assert_int_equal(json_plain_end(BYTES_LITERAL("\""), 1), 1);
    assert_int_equal(json_plain_end(bytes_of(NULL, 0), 0), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_plain_end_agrees_with_a_scan_by_bytes),
        cmocka_unit_test(test_plain_end_starts_at_the_offset),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
