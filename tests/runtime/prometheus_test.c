#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

#include "runtime/prometheus.h"

static void text_check(struct buffer *out, const char *expected)
{
    buffer_append(out, "", 1);
    assert_string_equal((const char *)out->data, expected);
    buffer_done(out);
}

static void test_prometheus_family_has_help_and_type(void **state)
{
    struct buffer out = {0};
    (void)state;
    prometheus_single(&out, "a_total", "counter", "Things", NULL, 123456789012345);
    prometheus_sample(&out, "b", LABELS("x", "1", "y", ""), 0.25);
    text_check(&out, "# HELP a_total Things\n# TYPE a_total counter\na_total 123456789012345\n"
                     "b{x=\"1\",y=\"\"} 0.25\n");
}

static void test_prometheus_label_cannot_end_its_sample(void **state)
{
    struct buffer out = {0};
    (void)state;
    prometheus_sample_text(&out, "a", LABELS("x", "é\\\"} 1\nb"), "1.50");
    text_check(&out, "a{x=\"é\\\\\\\"} 1\\nb\"} 1.50\n");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_prometheus_family_has_help_and_type),
        cmocka_unit_test(test_prometheus_label_cannot_end_its_sample),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
