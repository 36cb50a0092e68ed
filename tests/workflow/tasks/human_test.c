/* The limits and edge cases of human tasks and detached steps. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "tests/workflow/support/driver.h"

#define ASK(more)                                                                                  \
    STANDARD_HEAD("ask", "1.0.0")                                                                  \
    "do: [ ask: { call: pawl.human, with: { title: '${ \"t\" * (.title // 1) }',\n"                \
    "  users: '${ .users // [\"ada\"] }', groups: '${ [range(.groups // 0) | tostring] }',\n"      \
    "  show: '${ \"s\" * (.show // 1) }' }" more " } ]"

static const struct bytes space = BYTES_INITIAL("test");

static const char *inbox(const char *user, const char *workflow, const char *program)
{
    const struct msg_tasks asked = {.namespace_name = space,
                                    .workflow_id = bytes_string(workflow),
                                    .viewer = {.name = bytes_string(user)}};
    return driver_ask(REQUEST_TASKS, &schema_tasks, &asked, program);
}

static struct bytes first_id(void)
{
    const char *quoted = inbox("ada", "", ".tasks[0].id");
    return bytes_of(quoted + 1, strlen(quoted) - 2);
}

static enum pawl_error complete(struct bytes namespace_name, struct bytes id, struct bytes data)
{
    return driver_decide((struct command){
        .kind = CMD_TASK,
        .task = {.namespace_name = namespace_name, .id = id, .act = TASK_COMPLETE, .data = data}});
}

static void assert_failure(const char *id, const char *part)
{
    const char *detail = driver_history(id, ".events | map(.event, .value.detail?) | tostring");
    if (strstr(detail, "workflow-faulted") == NULL || strstr(detail, part) == NULL)
        fail_msg("expected a failure with '%s', got %s", part, detail);
}

static void test_invalid_arguments_fail_the_run_and_open_nothing(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {"{\"title\": 0}", "is not empty"},
        {"{\"users\": [1]}", "must be a string"},
        {"{\"groups\": 33}", "at most 32 names"},
        {"{\"show\": 65536}", "limit is 65536"},
        {"{\"users\": []}", "no candidates"},
        {"{\"users\": \"ada\"}", "must be a list"},
        {"{\"users\": [null]}", "contains null"},
        {"{\"users\": [\"\"]}", "must be a string"},
        {"{\"users\": [\"a\\u0000\"]}", "must be a string"},
    };
    driver_deploy(ASK(""));
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        driver_start("ask", "w", cases[i][0]);
        assert_failure("w", cases[i][1]);
        assert_string_equal(driver_history("w", ".events[-1].value.type | split(\"/\")[-1]"),
                            "\"validation\"");
    }
    assert_string_equal(inbox("ada", "", ".tasks"), "[]");
    driver_start("ask", "w", "{\"title\": 600, \"groups\": 32, \"users\": [\"ada\", \"ada\"]}");
    assert_string_equal(inbox("ada", "", ".tasks | map(.title | length)"), "[512]");
}

static void test_the_arguments_can_have_exactly_64_kib(void **state)
{
    (void)state;
    driver_deploy(ASK(""));
    driver_start("ask", "w", "{\"show\": 65501}");
    assert_failure("w", "have 65537 bytes");
    driver_start("ask", "w", "{\"show\": 65500}");
    assert_string_equal(inbox("ada", "", ".tasks | length"), "1");
}

#define WITH(arguments)                                                                            \
    DRIVER_HEAD("ask", "1.0.0", "") "do: [ a: { call: pawl.human, with: { " arguments " } } ]"

static void test_a_deployment_rejects_malformed_arguments(void **state)
{
    (void)state;
    driver_assert_rejected(WITH("title: t, users: [ a ], exept: [ b ]"), "exept");
    driver_assert_rejected(WITH("title: t, users: [ a ], except: b"), "except");
    driver_assert_rejected(WITH("title: t, users: [], except: [ b ]"), "no candidates");
    driver_assert_rejected(WITH("title: t, groups: [ 1 ]"), "name of a user");
    driver_assert_rejected(WITH("title: [ t ], users: [ a ]"), "title");
}

static void test_the_filter_omits_the_tasks_of_children(void **state)
{
    (void)state;
    driver_deploy(ASK(""));
    driver_deploy(DRIVER_HEAD(
        "parent", "1.0.0",
        "") "do: [ a: { run: { workflow: { namespace: test, name: ask, version: '1.0.0' } } } ]");
    driver_start("parent", "w", "{}");
    assert_string_equal(inbox("ada", "", ".tasks | length"), "1");
    assert_string_equal(inbox("ada", "w", ".tasks"), "[]");
}

static void test_a_rejected_decision_leaves_the_task_open(void **state)
{
    (void)state;
    static uint8_t text[65536];
    struct buffer large = {0};
    memset(text, 'x', sizeof text);
    pack_string(&large, bytes_of(text, sizeof text));
    driver_deploy(ASK(""));
    driver_start("ask", "w", "{}");
    assert_int_equal(complete(space, first_id(), buffer_bytes(&large)), PAWL_E_LIMIT);
    assert_int_equal(complete(BYTES_LITERAL("other"), first_id(), value_null), PAWL_E_NOT_FOUND);
    assert_int_equal(complete(space, first_id(), value_null), PAWL_OK);
    buffer_done(&large);
}

static void test_the_filter_shows_only_a_candidates_tasks(void **state)
{
    (void)state;
    driver_deploy(ASK(""));
    driver_start("ask", "w", "{}");
    driver_start("ask", "other", "{}");
    assert_string_equal(inbox("ada", "w", ".tasks | length"), "1");
    assert_string_equal(inbox("sam", "w", "."), inbox("sam", "missing", "."));
}

static void test_a_retry_opens_a_new_task_and_a_skip_names_no_decider(void **state)
{
    (void)state;
    driver_deploy(ASK(", timeout: { after: PT1M }"));
    driver_start("ask", "w", "{}");
    const struct bytes before = first_id();
    driver_advance_ms(60000);
    assert_int_equal(driver_control("w", (struct msg_control){.act = CONTROL_RETRY}), PAWL_OK);
    assert_false(bytes_equal(first_id(), before));
    assert_int_equal(complete(space, before, value_null), PAWL_E_NOT_FOUND);
    driver_advance_ms(60000);
    const struct msg_control skip = {.act = CONTROL_SKIP,
                                     .output = BYTES_LITERAL("\x81\xa2"
                                                             "by\xa3"
                                                             "ada")};
    assert_int_equal(driver_control("w", skip), PAWL_OK);
    const struct msg_target target = {.namespace_name = space, .workflow_id = BYTES_LITERAL("w")};
    assert_string_equal(driver_ask(REQUEST_RESULT, &schema_target, &target, "[.by, .value.by]"),
                        "[null,\"ada\"]");
}

static void test_a_detached_step_times_out_and_is_compensated(void **state)
{
    (void)state;
    driver_deploy(DRIVER_HEAD(
        "scan", "1.0.0",
        "") "do:\n"
            "  - guard:\n"
            "      try: [ scan: { call: work, timeout: { after: PT1H }, metadata: { pawl: {\n"
            "        compensate: { call: undo }, compensateOn: [ unknown ] } } } ]\n"
            "      catch: { errors: { with: { status: 408 } },\n"
            "               do: [ back: { call: pawl.compensate } ] }\n");
    driver_start("scan", "w", "{}");
    const struct world_handout out = driven.handouts[0];
    const struct msg_report detach = {.run = out.handout.run,
                                      .step = out.handout.step,
                                      .fence = out.handout.fence,
                                      .outcome = REPORT_DETACHED};
    const struct msg_finish late = {
        .namespace_name = space, .key = out.handout.idempotency_key, .outcome = REPORT_COMPLETED};
    assert_int_equal(driver_decide((struct command){
                         .kind = CMD_STEP_REPORT, .session = out.session, .report = detach}),
                     PAWL_OK);
    driver_advance_ms(3599999);
    assert_string_equal(driver_show("w", ".steps | map(.state)"), "[\"detached\"]");
    driver_advance_ms(1);
    assert_int_equal(driven.handout_count, 2);
    assert_true(bytes_equal(driven.handouts[1].handout.type, BYTES_LITERAL("undo")));
    assert_int_equal(driver_decide((struct command){.kind = CMD_FINISH, .finish = late}),
                     PAWL_E_STALE);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, driver_setup, driver_teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_invalid_arguments_fail_the_run_and_open_nothing),
        TEST(test_the_arguments_can_have_exactly_64_kib),
        TEST(test_a_deployment_rejects_malformed_arguments),
        TEST(test_the_filter_omits_the_tasks_of_children),
        TEST(test_a_rejected_decision_leaves_the_task_open),
        TEST(test_the_filter_shows_only_a_candidates_tasks),
        TEST(test_a_retry_opens_a_new_task_and_a_skip_names_no_decider),
        TEST(test_a_detached_step_times_out_and_is_compensated),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
