#include "proto/text/json_plain.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>

#include <cmocka.h>

#include "proto/text/json.h"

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

static void round_trip_check(const char *text)
{
    struct buffer value = {0}, written = {0};
    assert_int_equal(json_read(bytes_string(text), NULL, &value, NULL), PAWL_OK);
    json_write(buffer_bytes(&value), JSON_COMPACT, &written);
    buffer_append(&written, "", 1);
    assert_string_equal((const char *)written.data, text);
    buffer_done(&value);
    buffer_done(&written);
}

/* In a value, the number 34 is the byte of a quote. */
static void test_strings_of_each_size_survive_with_and_without_an_escape(void **state)
{
    static const char *const ends[] = {"", "\\\"", "\\n", "\\u007f"};
    (void)state;
    for (int size = 0; size < 42; size++)
        for (size_t i = 0; i < sizeof ends / sizeof *ends; i++) {
            char text[256];
            snprintf(text, sizeof text, "[\"%*s%s\",34,\"%*s%s\"]", size, "", ends[i], size, "",
                     ends[i]);
            round_trip_check(text);
        }
}

static void test_the_longest_integers_stay_exact(void **state)
{
    (void)state;
    round_trip_check("[0,9999999999999999999,10000000000000000001,-9223372036854775807]");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_plain_end_agrees_with_a_scan_by_bytes),
        cmocka_unit_test(test_plain_end_starts_at_the_offset),
        cmocka_unit_test(test_strings_of_each_size_survive_with_and_without_an_escape),
        cmocka_unit_test(test_the_longest_integers_stay_exact),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
