/* What people write of limits, and what it means. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <string.h>
/* cmocka needs those before it */
#include <cmocka.h>

#include "proto/text/json.h"
#include "workflow/definition/clauses/limit.h"

static struct arena arena;

static struct bytes value_of(const char *text)
{
    struct buffer out = {0};
    struct pawl_diag diag;
    assert_int_equal(json_read(bytes_string(text), NULL, &out, &diag), PAWL_OK);
    const struct bytes value = arena_copy(&arena, buffer_bytes(&out));
    buffer_done(&out);
    return value;
}

static struct limit limit_of(const char *text)
{
    struct limit limit;
    struct pawl_diag diag = {.text = ""};
    const enum pawl_error error = limit_read(value_of(text), &arena, &limit, &diag);
    if (error != PAWL_OK)
        fail_msg("%s: %s", text, diag.text);
    return limit;
}

static void test_limit_is_read(void **state)
{
    (void)state;
    struct limit limit = limit_of("{\"running\": 20, \"rate\": \"100/s\"}");
    assert_int_equal(limit.whole.running, 20);
    assert_int_equal(limit.whole.rate, 100);
    assert_int_equal(limit.whole.rate_us, 1000000);
    assert_int_equal(limit.whole.burst, 10);
    limit = limit_of("{\"rate\": \"5/10m\", \"burst\": 5}");
    assert_int_equal(limit.whole.rate_us, 600000000);
    assert_int_equal(limit.whole.burst, 5);
    limit = limit_of("{\"breaker\": {\"failures\": \"50%\", \"wait\": \"PT1M\", \"slow\": \"2s\","
                     "\"errors\": [\"timeout\"]}}");
    assert_int_equal(limit.whole.breaker.share, 50);
    assert_int_equal(limit.whole.breaker.wait_us, 60000000);
    assert_int_equal(limit.whole.breaker.slow_us, 2000000);
    assert_int_equal(limit.whole.breaker.errors.count, 1);
    limit = limit_of("{\"key\": \".customer\", \"each\": {\"running\": 2, \"rate\": \"1/s\"},"
                     "\"keys\": {\"acme\": {\"weight\": 3, \"running\": 8}}}");
    uint32_t weight;
    const struct gate_rule rule = limit_rule_of(&limit, BYTES_LITERAL("acme"), &weight);
    assert_int_equal(weight, 3);
    assert_int_equal(rule.running, 8);
    assert_int_equal(rule.rate, 1); /* what is not said of it is as of each */
}

static const char misspelt[] = "{\"breaker\": {\"failures\": 1, \"errors\": [\"comunication\"]}}";

static void test_limit_that_was_taken_before_is_loaded(void **state)
{
    (void)state;
    struct limit limit;
    assert_int_equal(limit_load(value_of(misspelt), &arena, &limit, NULL), PAWL_OK);
}

static void test_limit_refuses_what_it_does_not_know(void **state)
{
    (void)state;
    static const struct {
        const char *text, *says;
    } rows[] = {
        {"{\"runing\": 1}", "runing"},
        {"{\"running\": 0}", "from 1 to"},
        {"{\"rate\": 5}", "100/s"},
        {"{\"rate\": \"5\"}", "100/s"},
        {"{\"rate\": \"5/w\"}", "100/s"},
        {"{\"rate\": \"0/s\"}", "100/s"},
        {"{\"rate\": \"5/\"}", "100/s"},
        {"{\"burst\": 5}", "requires a 'rate'"},
        {"{\"breaker\": {}}", "failures"},
        {"{\"breaker\": {\"failures\": \"101%\"}}", "50%"},
        {"{\"breaker\": {\"failures\": 5, \"wait\": \"soon\"}}", "wait must be a duration"},
        {misspelt, "did you mean 'communication'?"},
        {"{\"each\": {\"running\": 1}}", "need a 'key'"},
        {"{\"key\": \".a |\"}", "not a valid expression"},
        {"{\"key\": \".a\", \"keys\": {\"b\": {\"weight\": 0}}}", "a weight must be"},
        {"{\"key\": \".a\", \"each\": {\"rate\": \"1/s\"}, \"keys\": {\"b\": {\"rate\": 7}}}",
         "a rate must"},
        {"[]", "must be a map"},
    };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        struct limit limit;
        struct pawl_diag diag = {.text = ""};
        assert_int_equal(limit_read(value_of(rows[i].text), &arena, &limit, &diag), PAWL_E_INVALID);
        if (strstr(diag.text, rows[i].says) == NULL)
            fail_msg("%s: %s", rows[i].text, diag.text);
    }
}

static struct bytes key_of(const char *json)
{
    struct bytes key;
    assert_int_equal(limit_key_of(value_of(json), &arena, &key), PAWL_OK);
    return key;
}

static void test_limit_finds_keys(void **state)
{
    (void)state;
#define LONG "01234567890123456789012345678901234567890123456789012345678901234567890123456789"
    assert_true(bytes_equal(key_of("\"x\""), BYTES_LITERAL("x")));
    assert_true(bytes_equal(key_of("7"), BYTES_LITERAL("7")));
    assert_int_equal(key_of("null").size, 0);
    assert_int_equal(key_of("\"\"").size, 0);
    const struct bytes shortened = key_of("\"" LONG "\"");
    assert_int_equal(shortened.size, LIMIT_KEY_BYTES_MAX);
    assert_false(bytes_equal(shortened, key_of("\"" LONG "!\"")));
    const struct bytes with_end = key_of("\"x\\u0000y\"");
    assert_true(with_end.size > 2 && memchr(with_end.data, 0, with_end.size) == NULL);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_limit_is_read),
        cmocka_unit_test(test_limit_that_was_taken_before_is_loaded),
        cmocka_unit_test(test_limit_refuses_what_it_does_not_know),
        cmocka_unit_test(test_limit_finds_keys),
    };
    const int failed = cmocka_run_group_tests(tests, NULL, NULL);
    arena_done(&arena);
    return failed;
}
