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

/* Messages as releases up to 0.4.0 send them. They must not follow a later rewording. */
static const struct {
    enum pawl_error error;
    const char *message, *name, *values;
} released[] = {
    {PAWL_E_CONFLICT, "the run has completed and cannot be changed any more", "run-finished", "{}"},
    {PAWL_E_CONFLICT, "the run has failed; use retry, skip or move to continue it", "", "{}"},
    {PAWL_E_INVALID, "the request id was used", "", "{}"},
    {PAWL_E_CONFLICT, "", "", "{}"},
    {PAWL_E_CONFLICT, "the request id was used for another kind of request", "request-id-reused",
     "{\"earlierUse\":\"for another kind of request\"}"},
    {PAWL_E_CONFLICT, "the request id was used for a different request; use another id",
     "request-id-reused", "{\"earlierUse\":\"for a different request\",\"hasOtherContent\":true}"},
    {PAWL_E_CONFLICT, "the task is claimed by \"cannot be changed any more\"; nothing was changed",
     "task-claimed", "{\"user\":\"cannot be changed any more\"}"},
    {PAWL_E_CONFLICT,
     "the task was already completed by \"a\" at 2030-01-01T00:00:00Z; nothing was changed",
     "task-completed", "{\"user\":\"a\",\"at\":\"2030-01-01T00:00:00Z\"}"},
    {PAWL_E_CONFLICT,
     "cannot migrate to version 2.0.0: /do/0/a (missing in that version: map it to its "
     "replacement, or keep it); /do/1/b (its input is needed but no longer stored: specify the "
     "input)",
     "migration-blocked", "{\"version\":\"2.0.0\",\"needsMapping\":true,\"needsInput\":true}"},
    {PAWL_E_LIMIT, "the namespace keeps 9 events of 1 MiB", "event-budget-full", "{}"},
    {PAWL_E_LIMIT,
     "the run already has 256 unconsumed events, and accepts no more until it listens",
     "mailbox-full", "{}"},
    {PAWL_E_LIMIT, "an input can have at most 9 bytes", "", "{}"},
    {PAWL_E_INVALID,
     "the data does not fit its schema: /lines/1 must have 'sku'; the task is still open",
     "schema-mismatch",
     "{\"path\":\"/lines/1\",\"problem\":\"must have 'sku'\",\"missing\":\"sku\"}"},
    {PAWL_E_INVALID,
     "the input does not fit its schema: it must be an object; nothing was submitted",
     "schema-mismatch", "{\"problem\":\"must be an object\"}"},
    {PAWL_E_VERSION, "upgrade all nodes; the cluster version stays at 11 because n2 is unreachable",
     "cluster-version-too-low", "{\"versionHeldBy\":\"n2 is unreachable\"}"},
    {PAWL_E_WAITS_FOR_PERSON, "run 7 is quarantined; nothing was changed", "run-quarantined",
     "{\"run\":\"7\"}"},
    {PAWL_OK, "an operator has set the limits of 'a'; those apply until they are removed",
     "limits-overridden", "{\"type\":\"a\"}"},
    {PAWL_OK, "no worker serves 'http' in namespace shop yet; start a connector",
     "unserved-step-type", "{\"type\":\"http\",\"isConnector\":true}"},
};

static void test_errors_of_old_leaders(void **state)
{
    (void)state;
    for (size_t i = 0; i < sizeof released / sizeof released[0]; i++) {
        const struct reason reason =
            legacy_reason(released[i].error, bytes_string(released[i].message), &arena);
        assert_string_equal(arena_string(&arena, reason.name), released[i].name);
        values_expect(reason.values, released[i].values);
    }
}

static void test_waits_of_old_leaders(void **state)
{
    static const char *const waits[][2] = {
        {"a limit holds back 'a': it is paused until the limit is resumed", "{\"paused\":true}"},
        {"item 2: its child workflow 7 has not finished; explain that run for details",
         "{\"child\":\"7\"}"},
        {"it faulted 1 s ago: no; retry continues from there, skip (task /do/0/a[1]) without that "
         "task",
         "{\"selector\":\"/do/0/a[1]\"}"},
        {"it is paused", "{}"},
    };
    (void)state;
    for (size_t i = 0; i < sizeof waits / sizeof waits[0]; i++)
        values_expect(legacy_wait_values(bytes_string(waits[i][0]), &arena), waits[i][1]);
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
    const struct bytes wait = BYTES_LITERAL("'paid', or 'sent'");
    (void)state;
    assert_true(legacy_wait_names_type(wait, BYTES_LITERAL("paid")));
    assert_true(legacy_wait_names_type(wait, BYTES_LITERAL("sent")));
    assert_false(legacy_wait_names_type(wait, BYTES_LITERAL("pai")));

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
        cmocka_unit_test(test_errors_of_old_leaders),
        cmocka_unit_test(test_stored_texts),
        cmocka_unit_test(test_parts_of_messages),
        cmocka_unit_test(test_an_error_without_a_reason_gets_that_of_its_code),
        cmocka_unit_test(test_waits_of_old_leaders),
    };
    const int failed = cmocka_run_group_tests(tests, NULL, NULL);
    arena_done(&arena);
    return failed;
}
