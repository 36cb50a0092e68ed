#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "proto/reasons/legacy.h"
#include "proto/text/json.h"

static struct arena arena;

static void values_expect(struct bytes values, const char *expected)
{
    struct buffer json = {0};
    json_write(values.size > 0 ? values : value_empty_map, JSON_COMPACT, &json);
    assert_string_equal(arena_string(&arena, buffer_bytes(&json)), expected);
    buffer_done(&json);
}

static void text_expect(struct bytes text, const char *expected)
{
    assert_true(bytes_equal(text, bytes_string(expected)));
}

static void test_values_are_typed_and_valid(void **state)
{
    (void)state;
    struct reason reason =
        REASON_WITH(&arena, MAILBOX_FULL, named_number("limit", 0), named_string("absent", ""),
                    named_flag("no", false), named_string("text", "ok\xff"));
    reason = REASON_ADD(&arena, reason, named_number("limit", 7), named_flag("yes", true));

    values_expect(reason.values, "{\"limit\":0,\"no\":false,\"text\":\"ok\",\"yes\":true}");
    assert_true(reason_has(reason, "limit") && reason_has(reason, "yes"));
    assert_false(reason_has(reason, "no") || reason_has(reason, "absent"));
}

static void test_the_name_survives_a_full_arena(void **state)
{
    struct arena full = {.limit = 1};
    (void)state;
    const struct reason reason =
        REASON_WITH(&full, RUN_FINISHED, named_string("status", "completed"));
    assert_true(reason_is(reason, REASON_RUN_FINISHED));
    values_expect(reason.values, "{}");
    arena_done(&full);
}

static void test_stored_texts(void **state)
{
    (void)state;
    assert_true(legacy_is_termination(BYTES_LITERAL("the workflow was terminated")));
    assert_false(legacy_is_termination(BYTES_LITERAL("the workflow was deleted")));
    assert_true(legacy_is_superseded(BYTES_LITERAL("superseded: by b")));
    assert_false(legacy_is_superseded(bytes_of(NULL, 0)));

    text_expect(legacy_compensation_count(BYTES_LITERAL("12 undone")), "12");
    text_expect(legacy_compensation_count(bytes_of(NULL, 0)), "");
}

static void test_parts_of_messages(void **state)
{
    (void)state;
    text_expect(legacy_cause("it failed; retry; or wait"), "it failed");
    assert_string_equal(legacy_remedy("it failed; retry; or wait"), "retry; or wait");
    assert_null(legacy_remedy("it failed"));
}

static void test_an_error_without_a_reason_gets_that_of_its_code(void **state)
{
    char name[REASON_GENERAL_BYTES];
    (void)state;
    text_expect(reason_or_general(NO_REASON, "WAITS_FOR_IO", name).name, "waits-for-io");
    text_expect(reason_or_general(REASON(RUN_OPEN), "CONFLICT", name).name, "run-open");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_values_are_typed_and_valid),
        cmocka_unit_test(test_the_name_survives_a_full_arena),
        cmocka_unit_test(test_stored_texts),
        cmocka_unit_test(test_parts_of_messages),
        cmocka_unit_test(test_an_error_without_a_reason_gets_that_of_its_code),
    };
    const int failed = cmocka_run_group_tests(tests, NULL, NULL);
    arena_done(&arena);
    return failed;
}
