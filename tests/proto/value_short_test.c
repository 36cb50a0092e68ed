/* Short scalars have a faster path, which is taken only far from the end of the input. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "proto/value/value.h"

enum { PADDED_BYTES = 200 };

static enum pawl_error padded_check(const uint8_t padded[PADDED_BYTES],
                                    const struct value_limits *limits)
{
    struct value_cursor cursor = {padded, padded + PADDED_BYTES};
    struct bytes value;
    return value_check_next(&cursor, limits, &value, NULL);
}

static void test_each_scalar_is_skipped_as_it_is_decoded(void **state)
{
    (void)state;
    for (unsigned first = 0; first <= UINT8_MAX; first++) {
        const uint8_t padded[PADDED_BYTES] = {0x91, (uint8_t)first};
        struct value_cursor skipped = {padded, padded + PADDED_BYTES}, checked = skipped;
        struct value_cursor decoded = {padded + 1, skipped.end};
        struct value_head head;
        struct bytes value;
        if (first > 0x80 && first < 0xa0)
            continue;
        const enum pawl_error error = value_next(&decoded, &head);
        assert_int_equal(value_skip(&skipped), error);
        assert_int_equal(value_check_next(&checked, NULL, &value, NULL), error);
        assert_true(error != PAWL_OK || (skipped.at == decoded.at && checked.at == decoded.at));
    }
}

static void test_short_containers_are_skipped_with_their_members(void **)
{
    for (uint8_t first = 0x80; first < 0xa0; first++) {
        const uint8_t padded[PADDED_BYTES] = {0x91, first};
        const size_t size = 2 + (size_t)(first & 0x0f) * (first < 0x90 ? 2 : 1);
        for (size_t readable = 0; readable <= PADDED_BYTES; readable++) {
            struct value_cursor cursor = {padded, padded + readable};
            assert_int_equal(value_skip(&cursor), readable < size ? PAWL_E_INVALID : PAWL_OK);
            assert_int_equal(cursor.at - padded, readable < size ? 0 : size);
        }
    }
}

static void test_nan_is_rejected_and_infinity_is_not(void **)
{
    for (unsigned sign = 0; sign <= 0x80; sign += 0x80) {
        uint8_t padded[PADDED_BYTES] = {0x91, 0xcb, (uint8_t)(sign | 0x7f), 0xf0};
        assert_int_equal(padded_check(padded, NULL), PAWL_OK);
        padded[9] = 1;
        assert_int_equal(padded_check(padded, NULL), PAWL_E_INVALID);
    }
}

static void test_invalid_utf8_is_found_at_every_position(void **state)
{
    (void)state;
    for (size_t size = 1; size < 32; size++)
        for (size_t at = 0; at < 2 * size; at++) {
            uint8_t padded[PADDED_BYTES] = {at < size ? 0x81 : 0x91, (uint8_t)(0xa0 + size)};
            assert_int_equal(padded_check(padded, NULL), PAWL_OK);
            padded[2 + at % size] = 0x80;
            assert_int_equal(padded_check(padded, NULL), PAWL_E_INVALID);
        }
}

static void test_keys_are_distinct_strings(void **state)
{
    static const uint8_t similar[PADDED_BYTES] = "\x82\xa3sum\1\xa3sim\1";
    static const uint8_t wrong[][PADDED_BYTES] = {"\x82\xa1k\1\xa1k\1", "\x82\xa1k\1\xd9\1k\1",
                                                  "\x82\xa1k\x81\xa1m\1\xa1k\1", "\x82\xa0\1\xa0\1",
                                                  "\x82\xa1k\1\1\1"};
    (void)state;
    assert_int_equal(padded_check(similar, NULL), PAWL_OK);
    for (size_t i = 0; i < sizeof wrong / sizeof *wrong; i++)
        assert_int_equal(padded_check(wrong[i], NULL), PAWL_E_INVALID);
}

static void test_limits_are_exact(void **state)
{
    static const uint8_t padded[PADDED_BYTES] = {0x92, 0xdc, 0, 100};
    struct value_limits limits = {.bytes_max = 105, .depth_max = 2, .nodes_max = 103};
    (void)state;
    assert_int_equal(padded_check(padded, &limits), PAWL_OK);
    limits.bytes_max--;
    assert_int_equal(padded_check(padded, &limits), PAWL_E_LIMIT);
    limits.bytes_max = PADDED_BYTES;
    limits.nodes_max--;
    assert_int_equal(padded_check(padded, &limits), PAWL_E_LIMIT);
    limits.nodes_max = 50;
    assert_int_equal(padded_check((const uint8_t[PADDED_BYTES]){0xdc, 0, 50}, &limits),
                     PAWL_E_LIMIT);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_each_scalar_is_skipped_as_it_is_decoded),
        cmocka_unit_test(test_short_containers_are_skipped_with_their_members),
        cmocka_unit_test(test_nan_is_rejected_and_infinity_is_not),
        cmocka_unit_test(test_invalid_utf8_is_found_at_every_position),
        cmocka_unit_test(test_keys_are_distinct_strings),
        cmocka_unit_test(test_limits_are_exact),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
