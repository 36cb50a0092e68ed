/* A document as words of a command line, and back. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include <cmocka.h>

#include "programs/common/shell/settings.h"
#include "proto/text/json.h"

enum { WORDS_MAX = 8 };

static size_t word_count(const char *const *words)
{
    size_t count = 0;
    while (count < WORDS_MAX && words[count] != NULL)
        count++;
    return count;
}

static void test_settings_build_a_document_and_back(void **state)
{
    static const struct {
        const char *words[WORDS_MAX];
        const char *json, *back;
    } rows[] = {
        {{"running=20", "rate=100/s"},
         "{\"rate\":\"100/s\",\"running\":20}",
         "rate=100/s running=20"},
        {{"breaker.wait=10s", "keys.b.weight=2", "breaker.failures=5", "keys.a.running=1"},
         "{\"breaker\":{\"failures\":5,\"wait\":\"10s\"},"
         "\"keys\":{\"a\":{\"running\":1},\"b\":{\"weight\":2}}}",
         "breaker.failures=5 breaker.wait=10s keys.a.running=1 keys.b.weight=2"},
        {{"keys.\"acme.com\".weight=2", "keys.\"acme.com\".running=1"},
         "{\"keys\":{\"acme.com\":{\"running\":1,\"weight\":2}}}",
         "'keys.\"acme.com\".running=1' 'keys.\"acme.com\".weight=2'"},
        {{"key=.a // \"it's\"", "errors=[\"timeout\"]"},
         "{\"errors\":[\"timeout\"],\"key\":\".a // \\\"it's\\\"\"}",
         "'errors=[\"timeout\"]' 'key=.a // \"it'\\''s\"'"},
    };
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        struct buffer value = {0}, json = {0}, back = {0};
        struct pawl_diag diag = {.text = ""};
        if (settings_read(rows[i].words, word_count(rows[i].words), &value, &diag) != PAWL_OK)
            fail_msg("%s: %s", rows[i].json, diag.text);
        json_write(buffer_bytes(&value), JSON_COMPACT, &json);
        buffer_append(&json, "", 1);
        assert_string_equal((const char *)json.data, rows[i].json);
        settings_write(buffer_bytes(&value), &back);
        buffer_append(&back, "", 1);
        assert_string_equal((const char *)back.data, rows[i].back);
        buffer_done(&value);
        buffer_done(&json);
        buffer_done(&back);
    }
}

static void test_settings_that_say_nothing_or_two_things_are_refused(void **state)
{
    static const char *const rows[][WORDS_MAX] = {
        {"running"}, {"=5"}, {"running=1", "running=2"}, {"each=1", "each.running=2"}};
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        struct buffer value = {0};
        struct pawl_diag diag = {.text = ""};
        assert_int_equal(settings_read(rows[i], word_count(rows[i]), &value, &diag),
                         PAWL_E_INVALID);
        assert_string_not_equal(diag.text, "");
        buffer_done(&value);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_settings_build_a_document_and_back),
        cmocka_unit_test(test_settings_that_say_nothing_or_two_things_are_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
