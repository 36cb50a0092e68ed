/* The traceparent header, with cases from the W3C Trace Context recommendation. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "proto/messages/traceparent.h"

#define TRACE  "4bf92f3577b34da6a3ce929d0e0e4736"
#define PARENT "00f067aa0ba902b7"
#define VALID  "00-" TRACE "-" PARENT "-01"

static void test_only_valid_headers_are_kept(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {VALID, VALID},
        {" \t" VALID " ", VALID},
        {"cc-" TRACE "-" PARENT "-09-future", "cc-" TRACE "-" PARENT "-09"},
        {"cc-" TRACE "-" PARENT "-09.future", ""},
        {VALID "-future", ""},
        {"ff-" TRACE "-" PARENT "-01", ""},
        {"00-00000000000000000000000000000000-" PARENT "-01", ""},
        {"00-" TRACE "-0000000000000000-01", ""},
        {"00-" TRACE "-00F067AA0BA902B7-01", ""},
        {"00-" TRACE "_" PARENT "-01", ""},
        {"00-" TRACE "-" PARENT "-1", ""},
        {" ", ""},
        {NULL, ""},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++)
        if (!bytes_equal(traceparent_valid(bytes_string(cases[i][0])), bytes_string(cases[i][1])))
            fail_msg("case %zu", i);
}

static void test_step_has_its_run_number_and_attempt(void **state)
{
    (void)state;
    struct id128 run;
    char text[TRACEPARENT_BYTES];
    assert_true(id128_parse(BYTES_LITERAL("4bf92f35-77b3-4da6-a3ce-929d0e0e4736"), &run));
    traceparent_of_step(run, 0x00f067aa, 0x0ba902b7, text);
    assert_string_equal(text, VALID);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_only_valid_headers_are_kept),
        cmocka_unit_test(test_step_has_its_run_number_and_attempt),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
