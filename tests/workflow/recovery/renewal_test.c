/* Migrations that recover inputs and renew compensations from the history. */
#include <stdio.h>

#include "proto/text/json.h"
#include "tests/workflow/recovery/steps.h"

#define SECOND       SAFE_HEAD("w", "2.0.0")
#define THIRD        SAFE_HEAD("w", "3.0.0")
#define PRICE(total) TASK("price", "set: { total: " total " }")
#define CHARGE(name) TASK("a", "call: work, with: { " name ": '${ .total }' }")
#define REFUNDED(with)                                                                             \
    TASK("a", "call: work, metadata: { pawl: { compensate: { call: undo, with: " with " } } }")
/* Item 0 does nothing, because its key is a part of the others. */
#define TWO_ITEMS(tasks)                                                                           \
    TASK("each", "for: { in: '[0, 5, 6]' }, metadata: { pawl: { concurrency: 3 } }, do: [ " TASK(  \
                     "some", "if: '$item > 0', do: [ " tasks " ]") " ]")
#define TO(number)           CONTROL_MIGRATE, .version = BYTES_LITERAL(number ".0.0")
#define RENEW(number)        TO(number), .renews_compensations = true
#define N_IS_NINE            BYTES_LITERAL("\x81\xa1n\x09")
#define RECEIVED(part, json) assert_string_equal(json_of(step_find(part)->handout.input), json)
#define ANSWERED(part)       assert_non_null(strstr(json_of(driven.decision.answer), part))

#define PAGES(count, body) TASK("each", "for: { in: '[range(" #count ")]' }, do: [ " body " ]")

static const char *json_of(struct bytes value)
{
    static char text[1024];
    struct buffer json = {0};
    json_write(value, JSON_COMPACT, &json);
    snprintf(text, sizeof text, "%.*s", (int)json.size, (const char *)json.data);
    buffer_done(&json);
    return text;
}

static void reason_check(const char *name, const char *values)
{
    const struct reason reason = driven.decision.reason;
    assert_string_equal(arena_string(&driven.lasting, reason.name), name);
    assert_non_null(strstr(reason.values.size > 0 ? json_of(reason.values) : "", values));
}

static const char *key_of(size_t assignment)
{
    const struct bytes key = driven.handouts[assignment].handout.idempotency_key;
    return memcpy(arena_alloc(&driven.lasting, key.size + 1), key.data, key.size);
}

static void test_a_failed_run_recovers_its_input_twice_and_can_be_forked(void **state)
{
    (void)state;
    steps_start(PLAIN DO(PRICE("7") CHARGE("x") WORK("b")));
    driver_deploy(SECOND DO(PRICE("8") CHARGE("y") WORK("b")));
    driver_deploy(THIRD DO(PRICE("8") CHARGE("z") WORK("b")));
    step_fail("/a/", 400);
    ACCEPTED(TO("2"));
    ACCEPTED(CONTROL_RETRY);
    RECEIVED("/a/", "{\"y\":7}");

    step_fail("/a/", 400);
    ACCEPTED(TO("3"));
    ACCEPTED(CONTROL_RETRY);
    RECEIVED("/a/", "{\"z\":7}");

    step_complete("/a/");
    ACCEPTED(CONTROL_FORK, .task = BYTES_LITERAL("b"), .new_id = BYTES_LITERAL("copy"));
}

static void test_each_item_recovers_its_own_input_after_a_vain_retry(void **state)
{
    (void)state;
    steps_start(SAFE DO(TWO_ITEMS(PRICE("'${ $item }'") CHARGE("x"))));
    driver_deploy(SECOND DO(TWO_ITEMS(PRICE("'${ $item }'") CHARGE("y"))));
    const char *first = key_of(0), *second = key_of(1);
    for (int round = 0; round < 2; round++) {
        step_fail(first, 400);
        step_fail(second, 400);
        if (round == 1)
            ACCEPTED(TO("2"));
        ACCEPTED(CONTROL_RETRY);
    }
    RECEIVED(first, "{\"y\":5}");
    RECEIVED(second, "{\"y\":6}");
}

static void test_a_heavy_expression_is_replayed(void **state)
{
    (void)state;
    steps_start(SAFE DO(PRICE("'${ [range(60000)] | length }'") CHARGE("x")));
    driver_deploy(SECOND DO(PRICE("1") CHARGE("y")));
    step_fail("/a/", 400);
    ACCEPTED(TO("2"));
    ACCEPTED(CONTROL_RETRY);
    RECEIVED("/a/", "{\"y\":60000}");
}

static void test_a_history_that_is_too_long_for_a_fork_is_replayed(void **state)
{
    (void)state;
    steps_start(SAFE DO(PAGES(2000, WORK("page")) PRICE("7") CHARGE("x")));
    driver_deploy(SECOND DO(PAGES(2000, WORK("page")) PRICE("8") CHARGE("y")));
    for (int i = 0; i < 2000; i++)
        driver_complete();
    step_fail("/a/", 400);
    ACCEPTED(TO("2"));
    ACCEPTED(CONTROL_RETRY);
    RECEIVED("/a/", "{\"y\":7}");
}

static void pages_complete_and_fail(int count)
{
    for (int i = 0; i < count; i++)
        driver_complete();
    step_fail("/a/", 400);
}

static void test_a_history_of_many_steps_is_replayed_or_rejected_with_a_reason(void **state)
{
#define PAGE(key) TASK("a", "call: work, with: { " key ": '${ (.x // 0) + 1 }' }")
    (void)state;
    driven.misses_rows = driven.is_checked_inside = false; /* both take quadratic time */
    steps_start(SAFE DO(PAGES(20000, PAGE("x"))));
    driver_deploy(SECOND DO(PAGES(20000, PAGE("y"))));
    pages_complete_and_fail(2500);
    ACCEPTED(TO("2"), .is_dry_run = true);
    ACCEPTED(CONTROL_RETRY);

    pages_complete_and_fail(5000);
    REJECTED("the history is too long to recover it", TO("2"));
    reason_check("migration-blocked", "\"isHistoryTooLong\":true");
    SHOWS(".version", "\"1.0.0\"");

    ACCEPTED(TO("2"), .input = BYTES_LITERAL("\x81\xa1x\x07"));
    ACCEPTED(CONTROL_RETRY);
    RECEIVED("/a/", "{\"y\":8}");
}

static void test_a_history_that_is_too_large_to_replay_has_a_remedy(void **state)
{
#define BULKY                                                                                      \
    TASK("fill", "set: { a: 1 }, export: { as: '{ x: (\"x\" * 900000) }' }")                       \
    PAGES(300, TASK("page", "call: work, export: { as: '$context + { i: $index }' }"))
    (void)state;
    steps_start(SAFE DO(BULKY PRICE("7") CHARGE("x")));
    driver_deploy(SECOND DO(BULKY PRICE("7") CHARGE("y")));
    driver_deploy(
        THIRD DO(BULKY PRICE("7") TASK("a", "call: work, with: { y: '${ $workflow.input }' }")));
    for (int i = 0; i < 300; i++)
        driver_complete();
    step_fail("/a/", 400);
    REJECTED("the history is too long to recover it", TO("2"));
    reason_check("migration-blocked", "\"isHistoryTooLong\":true");
    ACCEPTED(TO("3"));
}

static void test_a_useless_input_and_a_wrong_map_have_reasons(void **state)
{
    (void)state;
    steps_start(SAFE DO(WORK("a")));
    driver_deploy(SECOND DO(WORK("a")));
    REJECTED("no effect", TO("2"), .input = N_IS_NINE);
    reason_check("input-unused", "");
    assert_int_equal(CONTROL(TO("2"), .map = N_IS_NINE), PAWL_E_INVALID);
    reason_check("invalid-task-map", "2.0.0");

    for (int i = 0; i < 32; i++) {
        ACCEPTED(TO("2"));
        ACCEPTED(TO("1"));
    }
    assert_int_equal(CONTROL(TO("2")), PAWL_E_LIMIT);
    reason_check("too-many-migrations", "\"limit\":64");
}

static void test_corrected_arguments_are_not_reversed(void **state)
{
    (void)state;
    steps_start(SAFE DO(PRICE("7") CHARGE("n")));
    driver_deploy(SECOND DO(PRICE("7") CHARGE("y")));
    step_fail("/a/", 400);
    ACCEPTED(CONTROL_SET, .input = N_IS_NINE);
    REJECTED("specify the input", TO("2"));
}

static void test_each_compensation_is_renewed_with_the_data_of_its_time(void **state)
{
    (void)state;
    steps_start(SAFE DO(TWO_ITEMS(PRICE("'${ $item * 2 }'") SAGA("a")) WORK("b")));
    driver_deploy(
        SECOND DO(TWO_ITEMS(PRICE("0") REFUNDED("{ n: '${ [$item, .total] }' }")) WORK("b")));
    step_complete(key_of(0));
    step_complete(key_of(1));
    ACCEPTED(TO("2"));
    ANSWERED("\"outdatedCompensations\":2");
    ACCEPTED(CONTROL_CANCEL);
    REJECTED("a worker is running", RENEW("2"));
    reason_check("renewal-rejected", "running");

    (void)step_report("/undo", (struct msg_report){.outcome = REPORT_FAILED,
                                                   .fault = {.status = 400, .is_final = true}});
    ACCEPTED(RENEW("2"));
    ANSWERED("\"renewedCompensations\":2");
    ACCEPTED(CONTROL_RETRY);
    RECEIVED("/undo", "{\"n\":[6,12]}");
    step_complete("/undo");
    RECEIVED("/undo", "{\"n\":[5,10]}");
}

static void test_a_renewal_is_whole_reversible_and_inherited_by_a_fork(void **state)
{
    (void)state;
    steps_start(SAFE DO(REFUNDED("{ n: 1 }") WORK("b") WORK("c")));
    driver_deploy(SECOND DO(REFUNDED("{ n: 2 }") WORK("b") WORK("c")));
    driver_deploy(THIRD DO(REFUNDED("{ n: '${ error(\"typo\") }' }") WORK("b") WORK("c")));
    step_complete("/a/");
    REJECTED("typo", RENEW("3"));
    reason_check("renewal-rejected", "not-computable");
    SHOWS(".version", "\"1.0.0\"");

    ACCEPTED(RENEW("2"));
    ACCEPTED(RENEW("1"));
    ANSWERED("\"renewedCompensations\":1");
    ACCEPTED(RENEW("2"));
    step_complete("/b/");
    ACCEPTED(CONTROL_TERMINATE);
    ACCEPTED(CONTROL_FORK, .task = BYTES_LITERAL("c"));
    ACCEPTED(CONTROL_CANCEL);
    RECEIVED("/undo", "{\"n\":2}");
}

static void test_a_compensation_after_the_scan_rejects_the_renewal(void **state)
{
    (void)state;
    struct command command = {.kind = CMD_CONTROL,
                              .request = world_id(9),
                              .control = {.namespace_name = BYTES_LITERAL("test"),
                                          .workflow_id = BYTES_LITERAL("w"),
                                          .act = RENEW("2")}};
    steps_start(SAFE DO(REFUNDED("{ n: 1 }") WORK("b")));
    driver_deploy(SECOND DO(REFUNDED("{ n: 2 }") WORK("b")));
    world_past(&driven, &command);
    step_complete("/a/");
    assert_non_null(strstr(world_decide(&driven, &command)->diag.text, "changed meanwhile"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(test_a_failed_run_recovers_its_input_twice_and_can_be_forked),
        CASE(test_each_item_recovers_its_own_input_after_a_vain_retry),
        CASE(test_a_heavy_expression_is_replayed),
        CASE(test_a_history_that_is_too_long_for_a_fork_is_replayed),
        CASE(test_a_history_of_many_steps_is_replayed_or_rejected_with_a_reason),
        CASE(test_a_history_that_is_too_large_to_replay_has_a_remedy),
        CASE(test_a_useless_input_and_a_wrong_map_have_reasons),
        CASE(test_corrected_arguments_are_not_reversed),
        CASE(test_each_compensation_is_renewed_with_the_data_of_its_time),
        CASE(test_a_renewal_is_whole_reversible_and_inherited_by_a_fork),
        CASE(test_a_compensation_after_the_scan_rejects_the_renewal),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
