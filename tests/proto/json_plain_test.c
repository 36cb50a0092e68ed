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

/* The reader takes its fast path only far from the end of the text, so spaces there enable it. */
static void paths_compare(const char *text, const struct value_limits *limits)
{
    char padded[512];
    struct buffer slow = {}, fast = {};
    struct pawl_diag slow_diag = {}, fast_diag = {};
    assert_true(strlen(text) < 96);
    snprintf(padded, sizeof padded, "%-500s", text);

    assert_int_equal(json_read(bytes_string(padded), limits, &fast, &fast_diag),
                     json_read(bytes_string(text), limits, &slow, &slow_diag));
    assert_true(bytes_equal(buffer_bytes(&fast), buffer_bytes(&slow)));
    assert_string_equal(fast_diag.text, slow_diag.text);
    assert_int_equal(fast_diag.column, slow_diag.column);
    buffer_done(&slow);
    buffer_done(&fast);
}

static void test_the_fast_path_reads_and_rejects_as_the_slow_one(void **)
{
    static const char *const members[] = {
        "0",     "00",   "01",    "0.0",  "0.19",   "3.0",     "1.",          ".5",
        "1.5.2", "1e3",  "1.5e3", "-1",   "-0",     "127",     "128",         "256",
        "1x",    "0.5x", "65536", "1 ",   "",       "1,",      "1:2",         "1 2",
        "true",  "[1]",  "{}",    "\"\"", "\"\t\"", "\"\\n\"", "\"\xc3\xa9\""};
    char text[96];
    for (size_t i = 0; i < sizeof members / sizeof *members; i++) {
        snprintf(text, sizeof text, "[%s, %s]", members[i], members[i]);
        paths_compare(text, nullptr);
        snprintf(text, sizeof text, "{\"a\":%s,\"b\": %s}", members[i], members[i]);
        paths_compare(text, nullptr);
        snprintf(text, sizeof text, "{\"a\":1,%s:1,\"\":2}", members[i]);
        paths_compare(text, nullptr);
    }

    const char *digits = "9007199254740993123456789";
    for (int whole = 1; whole < 22; whole++)
        for (int fraction = 1; fraction < 22; fraction++) {
            snprintf(text, sizeof text, "[%.*s,%.*s.%.*s,0.%.*s]", whole, digits, whole, digits,
                     fraction, digits + 1, fraction, digits + 1);
            paths_compare(text, nullptr);
        }
    for (int size = 0; size < 36; size++) {
        snprintf(text, sizeof text, "{\"%*s\":\"%*s\",\"  \":1]", size, "", size, "");
        paths_compare(text, nullptr);
        text[strlen(text) - 1] = '}';
        paths_compare(text, nullptr);
    }
}

static void test_the_fast_path_keeps_limits_exact(void **)
{
    enum { COUNT = 300, BYTES = 3 + COUNT };
    char text[2 * COUNT + 200] = "[1";
    for (size_t i = 1; i < COUNT; i++)
        strcat(text, ",1");
    snprintf(text + strlen(text), 150, "%-140s", "]");

    for (uint32_t lack = 0; lack < 200; lack++) {
        const struct value_limits limits[] = {
            {.bytes_max = BYTES - lack, .depth_max = 1, .nodes_max = UINT32_MAX},
            {.bytes_max = SIZE_MAX, .depth_max = 1, .nodes_max = 1 + COUNT - lack}};
        for (size_t i = 0; i < sizeof limits / sizeof *limits; i++) {
            struct buffer value = {};
            assert_int_equal(json_read(bytes_string(text), &limits[i], &value, nullptr),
                             lack == 0 ? PAWL_OK : PAWL_E_LIMIT);
            buffer_done(&value);
        }
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_plain_end_agrees_with_a_scan_by_bytes),
        cmocka_unit_test(test_plain_end_starts_at_the_offset),
        cmocka_unit_test(test_strings_of_each_size_survive_with_and_without_an_escape),
        cmocka_unit_test(test_the_longest_integers_stay_exact),
        cmocka_unit_test(test_the_fast_path_reads_and_rejects_as_the_slow_one),
        cmocka_unit_test(test_the_fast_path_keeps_limits_exact),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
