/* A migration checks the data of a run, and a comparison that of two versions. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "tests/workflow/support/driver.h"
#include "workflow/definition/definition.h"
#include "workflow/definition/read/node.h"
#include "workflow/shape/migration/version_check.h"
#include "workflow/tasks/kinds.h"

/* A run completes its steps, which return their arguments, and is migrated in `rest`. */
#define INPUT            "{\"risk\": 95, \"list\": [{\"a\": 1}, {\"a\": 2, \"b\": 2}]}"
#define STEP(name, more) "{ " name ": { call: work, " more " } }, "
#define EXPORT(what)     "export: { as: '$context + " what "' }"
#define FIND             STEP("find", "")
#define KEEP             STEP("find", EXPORT("{ found: . }"))
#define ALL              STEP("all", EXPORT("."))
#define REST             "{ rest: { wait: PT1S } }, "
#define WITH(what)       "with: { x: '${ " what " }' }"
#define USE(what)        STEP("use", WITH(what))
#define RISK             "$context.found.risk"
#define LOOP(options, body)                                                                        \
    "{ each: { for: { in: $workflow.input.list }, " options " do: [ " body " ] } }, "
#define LANES                "metadata: { pawl: { concurrency: 2 } },"
#define FORK(branches)       "{ both: { fork: { branches: [ " branches " ] } } }, "
#define CATCH(body, handler) "{ safe: { try: [ " body " ], catch: { do: [ " handler " ] } } }, "
#define EXTENDED                                                                                   \
    "]\nuse: { extensions: [ { log: { extend: wait, after: [ { note: { set: { a: 1 } } } ] } } ] " \
    "}\n#"
#define ASK(groups)                                                                                \
    "{ ask: { call: pawl.human, input: { from: .list }, with: { title: 'Pay ${ length }', "        \
    "groups: [ " groups " ] } } }, "

static const struct example {
    const char *before, *after;
    const char *missing; /* NULL: the migration succeeds */
    enum { RUN_ONLY, ALSO_IN_DIFF } found;
} examples[] = {
    {FIND REST, KEEP REST USE(RISK " > 70"), "/do/2/use reads " RISK, ALSO_IN_DIFF},
    {FIND REST USE(RISK), KEEP REST USE(RISK), RISK, ALSO_IN_DIFF},
    {FIND REST, KEEP REST STEP("use", "if: " RISK), RISK, ALSO_IN_DIFF},
    {FIND REST, KEEP REST USE("$context | { found }"), ".found", ALSO_IN_DIFF},
    {FIND REST, KEEP REST USE("def f: " RISK "; f"), RISK, ALSO_IN_DIFF},
    {FIND REST, KEEP REST USE("\"a\" | sub(\"a\"; " RISK ")"), RISK, ALSO_IN_DIFF},
    {FIND REST, KEEP REST STEP("more", EXPORT(".")) USE(RISK), RISK, ALSO_IN_DIFF},
    {FIND REST, KEEP REST STEP("more", "if: " RISK " != null") USE(RISK), RISK, ALSO_IN_DIFF},
    {FIND REST, KEEP REST "]\noutput: { as: " RISK " }\n#", "the workflow reads", ALSO_IN_DIFF},
    {FIND REST,
     KEEP REST STEP("use", "metadata: { pawl: { compensate: { call: undo, " WITH(RISK) " } } }"),
     RISK, ALSO_IN_DIFF},
    {FIND REST EXTENDED, KEEP REST USE(RISK) EXTENDED, RISK, ALSO_IN_DIFF},
    {FIND REST, FIND STEP("rate", "") REST USE(".score"), ".score", ALSO_IN_DIFF},
    {STEP("find", "output: { as: '{ list }' }") REST, FIND REST USE(".risk"), ".risk",
     ALSO_IN_DIFF},
    {FIND CATCH(REST, ), KEEP CATCH(REST, USE(RISK)), RISK, ALSO_IN_DIFF},
    {FORK(FIND REST), FORK(KEEP REST) USE(RISK), RISK, ALSO_IN_DIFF},
    {LOOP("", FIND REST), LOOP("", KEEP REST USE(RISK)), RISK, ALSO_IN_DIFF},
    {FIND LOOP("", REST), KEEP LOOP("", USE(RISK) REST), RISK, ALSO_IN_DIFF},
    {FIND LOOP(LANES, REST), KEEP LOOP(LANES, REST) USE(RISK), RISK, ALSO_IN_DIFF},
    {LOOP(LANES, REST), LOOP(LANES, REST USE("$item.b")), "$item.b", RUN_ONLY},
    {REST, REST USE("$workflow.input.region"), "$workflow.input.region", RUN_ONLY},
    {KEEP REST, KEEP REST USE("$context.found.score"), "found.score", RUN_ONLY},
    {STEP("find", EXPORT("{ found: null }")) REST, KEEP REST USE("$context.found"),
     "$context.found", RUN_ONLY},
    {REST,
     REST USE(".region") "]\ninput: { schema: { document: { required: [region], properties: { "
                         "region: {} } } } }\n#",
     ".region", ALSO_IN_DIFF},
    {FIND REST, STEP("find", "export: { as: . }") REST USE("$context.risk"), "$context.risk",
     ALSO_IN_DIFF},
    {FIND REST, KEEP REST USE("$context.found.list | map(.a)"), "found.list", ALSO_IN_DIFF},
    {FIND REST, KEEP REST USE("$context.found.list[0].a"), "found.list", ALSO_IN_DIFF},
    {FIND REST, STEP("find", "if: .risk, " EXPORT("{ found: . }")) REST USE(RISK), RISK,
     ALSO_IN_DIFF},
    {FORK(FIND) REST, FORK(KEEP) REST USE(RISK), RISK, ALSO_IN_DIFF},
    {FORK(ALL REST), FORK(ALL REST) USE("$context.score"), "$context.score", RUN_ONLY},

    /* The run has the data, or will have it. */
    {KEEP REST, .after = KEEP REST USE(RISK)},
    {FORK(ALL REST), .after = FORK(ALL REST) USE("$context.risk")},
    {FORK(REST ALL), .after = FORK(REST ALL) USE("$context.risk")},
    {FORK(KEEP ALL REST), .after = FORK(KEEP ALL REST) USE(RISK " + $context.risk")},
    {REST FIND, .after = REST KEEP USE(RISK)},
    {REST FIND, .after = REST FIND USE(".score")},
    {FIND REST, .after = KEEP USE(RISK) REST},
    {LOOP(LANES, REST), .after = LOOP(LANES, REST USE("$item.a"))},
    {FIND REST, .after = KEEP REST STEP(
                    "again", "if: $context.found == null, " EXPORT("{ found: . }")) USE(RISK)},
    /* The read is guarded. */
    {FIND REST, .after = KEEP REST USE("(" RISK " // 0) > 70")},
    {FIND REST, .after = KEEP REST USE(RISK " | . // 0")},
    {FIND REST, .after = KEEP REST USE("($context.found // {}).risk")},
    {FIND REST, .after = KEEP REST USE("$context.found?.risk")},
    {FIND REST, .after = KEEP REST USE("try " RISK " catch 0")},
    {FIND REST, .after = KEEP REST USE("[" RISK " | numbers]")},
    {FIND REST, .after = KEEP REST USE("if $context.found then " RISK " else 0 end")},
    {FIND REST, .after = KEEP REST USE("($context | has(\"found\")) and " RISK " > 70")},
    {FIND REST, .after = KEEP REST "{ group: { if: $context.found, do: [ " USE(RISK) " ] } }"},
    {FIND REST, .after = KEEP REST "{ old: { switch: [ { a: { when: " RISK
                                   " == null, then: end } } ] } }, " USE(RISK)},
    {FIND REST, .after = KEEP REST USE("$context | .found | .risk // 0")},
    {FIND REST, .after = KEEP REST USE("$context.found as $f | $f.risk // 0")},
    {FIND REST, .after = KEEP REST USE("[$context.found.list[]?]")},
    /* The field is optional, whatever the version. */
    {REST USE(".note"), .after = REST USE(".note") FIND},
    {REST USE(".note"), .after = REST STEP("renamed", WITH(".note"))},
    {REST, .after = REST STEP("use", "if: .express")},
    {REST, .after = REST STEP("count", EXPORT("{ n: ($context.n + 1) }"))},
    {STEP("vip", "if: .vip, " EXPORT("{ vip: 1 }")) REST,
     .after = STEP("vip", "if: .vip, " EXPORT("{ vip: 1 }")) REST USE("$context.vip")},
};

static const char *source_of(int version, const char *tasks)
{
    const size_t size = strlen(tasks) + 200;
    char *source = arena_alloc(&driven.lasting, size);
    (void)snprintf(source, size, STANDARD_HEAD("d", "%d.0.0") "do: [ %s ]", version, tasks);
    return source;
}

static void start(const char *before, const char *after)
{
    driver_deploy(source_of(1, before));
    driver_start("d", "w", INPUT);
    for (size_t done = 0; done < driven.handout_count; done++)
        driver_complete();
    driver_deploy(source_of(2, after));
}

static enum pawl_error migrate(struct msg_control control)
{
    control.act = control.act != 0 ? control.act : CONTROL_MIGRATE;
    control.version = BYTES_LITERAL("2.0.0");
    return driver_control("w", control);
}

static void assert_rejected(struct msg_control control, const char *part)
{
    assert_int_equal(migrate(control), PAWL_E_CONFLICT);
    if (strstr(driven.decision.diag.text, part) == NULL)
        fail_msg("%s", driven.decision.diag.text);
}

/* Returns the reason that the comparison gives for `rest`, or "". */
static const char *diff_reason(const struct example *example)
{
    struct definition *from, *to;
    struct buffer value = {0};
    const char *reason = "";
    assert_int_equal(
        definition_read_known(bytes_string(source_of(1, example->before)), task_kinds, &from),
        PAWL_OK);
    assert_int_equal(
        definition_read_known(bytes_string(source_of(2, example->after)), task_kinds, &to),
        PAWL_OK);
    assert_int_equal(versions_compare(from, to, &driven.lasting, &value), PAWL_OK);
    struct node_elements all =
        node_elements_of(value_map_part(buffer_bytes(&value), BYTES_LITERAL("refusals")));
    for (struct bytes each; node_element_next(&all, &each);) {
        const struct bytes task = value_map_string(each, BYTES_LITERAL("task"));
        if (strstr(arena_string(&driven.lasting, task), "rest") != NULL)
            reason =
                arena_string(&driven.lasting, value_map_string(each, BYTES_LITERAL("because")));
    }
    buffer_done(&value);
    definition_free(from);
    definition_free(to);
    return reason;
}

static bool is_reported(const char *text, const char *missing)
{
    return missing != NULL ? strstr(text, missing) != NULL : text[0] == '\0';
}

static void test_missing_fields_are_named_and_no_others(void **state)
{
    size_t wrong = 0;
    for (size_t i = 0; i < sizeof examples / sizeof examples[0]; i++) {
        const struct example *example = &examples[i];
        start(example->before, example->after);
        const enum pawl_error dry = migrate((struct msg_control){.is_dry_run = true});
        const char *run = driven.decision.diag.text, *diff = diff_reason(example);
        if (!is_reported(run, example->missing) ||
            !is_reported(diff, example->found == ALSO_IN_DIFF ? example->missing : NULL)) {
            print_error("%s\n  run: %s\n  diff: %s\n", example->after, run, diff);
            wrong++;
        }
        assert_int_equal(migrate((struct msg_control){0}), dry);
        assert_string_equal(driver_show("w", ".version[:1]"), dry == PAWL_OK ? "\"2\"" : "\"1\"");
        assert_int_equal(driver_teardown(state), 0);
        assert_int_equal(driver_setup(state), 0);
    }
    assert_int_equal(wrong, 0);
}

static struct bytes object_with(const char *key)
{
    struct buffer value = {0};
    pack_map(&value, 1);
    pack_pair_unsigned(&value, key, 7);
    const struct bytes copy = arena_copy(&driven.lasting, buffer_bytes(&value));
    buffer_done(&value);
    return copy;
}

static void test_failed_run_migrates_once_the_data_is_set(void **state)
{
    (void)state;
    start(FIND USE("error"), KEEP USE("$context.found"));
    assert_string_equal(driver_show("w", ".status"), "\"faulted\"");
    assert_rejected((struct msg_control){0}, "$context.found");
    const struct msg_control set = {.act = CONTROL_SET, .variables = object_with("found")};
    assert_int_equal(driver_control("w", set), PAWL_OK);
    assert_int_equal(migrate((struct msg_control){0}), PAWL_OK);
    assert_int_equal(driver_control("w", (struct msg_control){.act = CONTROL_RETRY}), PAWL_OK);
    driver_complete();
    assert_string_equal(driver_show("w", ".output.x"), "7");
}

static void test_run_with_an_incident_is_checked(void **state)
{
    (void)state;
#define SAFE(version, tasks) DRIVER_HEAD("d", version, "") "do: [ " tasks " ]"
    driver_deploy(SAFE("1.0.0", FIND USE("error")));
    driver_start("d", "w", INPUT);
    driver_complete();
    assert_string_equal(driver_show("w", ".incidents | length"), "1");
    driver_deploy(SAFE("2.0.0", KEEP USE("[.risk, " RISK "]")));
    assert_rejected((struct msg_control){0}, ": /do/1/use reads " RISK ", which");
}

static void test_run_migrates_once_it_has_moved_back(void **state)
{
    (void)state;
    start(FIND REST, KEEP REST USE(RISK));
    assert_rejected((struct msg_control){0}, RISK);
    const struct msg_control move = {.act = CONTROL_MOVE, .task = BYTES_LITERAL("find")};
    assert_int_equal(driver_control("w", move), PAWL_OK);
    assert_int_equal(migrate((struct msg_control){0}), PAWL_OK);
    driver_complete();
    driver_advance_ms(1000);
    assert_string_equal(driver_show("w", ".steps[-1].input.x"), "95");
}

static void test_result_that_failed_in_output_is_checked(void **state)
{
    (void)state;
    start(STEP("find", "output: { as: error }"), STEP("find", "output: { as: .score }"));
    assert_rejected((struct msg_control){0}, "/do/0/find reads .score");
}

static void test_finished_items_do_not_count(void **state)
{
    (void)state;
    start(FIND LOOP("", REST), KEEP LOOP("", STEP("first", WITH(RISK)) REST USE("$item.b")));
    assert_rejected((struct msg_control){0}, RISK ", /do/1/each/do/2/use reads $item.b");
    driver_advance_ms(1000);
    assert_int_equal(migrate((struct msg_control){0}), PAWL_OK);
}

static void test_fork_into_a_version_is_checked_with_its_input(void **state)
{
    (void)state;
    struct msg_control fork = {.act = CONTROL_FORK, .task = BYTES_LITERAL("use")};
    start(FIND USE("1"), FIND USE(".score"));
    assert_rejected(fork, ".score");
    fork.input = object_with("score");
    assert_int_equal(migrate(fork), PAWL_OK);
}

static void test_check_past_its_limit_is_reported(void **state)
{
    (void)state;
#define WIDE "{ wide: { set: '${ [range(20000) | { (tostring): 1 }] }' } }, "
    start(WIDE REST, WIDE REST FIND);
    const struct msg_control fork = {
        .act = CONTROL_FORK, .task = BYTES_LITERAL("rest"), .new_id = BYTES_LITERAL("copy")};
    assert_rejected(fork, "too complex");
    assert_int_equal(migrate((struct msg_control){0}), PAWL_OK);
    assert_true(value_map_is_true(driven.decision.answer, BYTES_LITERAL("dataUnchecked")));
}

static void test_human_task_opens_again_with_its_input(void **state)
{
    (void)state;
    start(ASK("finance"), ASK("finance, deputies"));
    assert_int_equal(migrate((struct msg_control){0}), PAWL_OK);
    assert_string_equal(driver_show("w", ".steps[-1].input | [.title, .groups[1]]"),
                        "[\"Pay 2\",\"deputies\"]");
}

static void test_a_call_that_ignores_its_input_needs_none(void **state)
{
    (void)state;
#define UNSERVED(what) "{ use: { call: unserved, " WITH(what) " } }"
    start(UNSERVED("1"), UNSERVED("$workflow.input.list"));
    assert_int_equal(migrate((struct msg_control){0}), PAWL_OK);
}

static void test_a_call_that_reads_its_input_recovers_it(void **state)
{
    (void)state;
    start(UNSERVED("1"), UNSERVED(".list"));
    assert_int_equal(migrate((struct msg_control){0}), PAWL_OK);
    assert_non_null(strstr(driver_history("w", "."), "\"recovered\""));
}

static void test_unchanged_human_task_still_accepts_an_input(void **state)
{
    (void)state;
#define PLAIN_ASK(more) "{ ask: { call: pawl.human, with: { title: t, groups: [ g ] }, " more " } }"
    start(PLAIN_ASK(""), PLAIN_ASK("output: { as: $input.score }"));
    assert_rejected((struct msg_control){0}, "$input.score");
    assert_int_equal(migrate((struct msg_control){.input = object_with("score")}), PAWL_OK);
}

static struct msg_control queue(const char *field)
{
    struct msg_control control = {0};
    const struct msg_start queued = {.namespace_name = BYTES_LITERAL("test"),
                                     .definition = BYTES_LITERAL("d"),
                                     .version = BYTES_LITERAL("1.0.0"),
                                     .workflow_id = BYTES_LITERAL("w"),
                                     .input = object_with(field),
                                     .on_conflict = ON_CONFLICT_QUEUE};
    assert_int_equal(driver_decide((struct command){.kind = CMD_START, .start = queued}), PAWL_OK);
    assert_true(
        id128_parse(value_map_string(driven.decision.answer, BYTES_LITERAL("run")), &control.run));
    return control;
}

static void test_queued_run_migrates_and_keeps_its_turn(void **state)
{
    (void)state;
    start(REST, USE(".score") "]\ninput: { schema: { document: { properties: { bad: { type: string "
                              "} } } } }\n#");
    const struct msg_control next = queue("score");
    assert_rejected(queue("other"), "/do/0/use reads .score");
    assert_rejected(queue("bad"), "does not fit its schema");
    assert_int_equal(migrate(next), PAWL_OK);
    assert_int_equal(driven.handout_count, 0);
    driver_advance_ms(1000);
    assert_string_equal(driver_show("w", "[.version, .steps[0].input.x]"), "[\"2.0.0\",7]");
    const struct msg_control fork = {
        .act = CONTROL_FORK, .task = BYTES_LITERAL("use"), .new_id = BYTES_LITERAL("copy")};
    assert_int_equal(driver_control("w", fork), PAWL_OK);
    assert_string_equal(driver_show("copy", "[.version, .steps[0].input.x]"), "[\"2.0.0\",7]");
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, driver_setup, driver_teardown)
    static const struct CMUnitTest tests[] = {
        TEST(test_missing_fields_are_named_and_no_others),
        TEST(test_failed_run_migrates_once_the_data_is_set),
        TEST(test_run_with_an_incident_is_checked),
        TEST(test_run_migrates_once_it_has_moved_back),
        TEST(test_result_that_failed_in_output_is_checked),
        TEST(test_finished_items_do_not_count),
        TEST(test_fork_into_a_version_is_checked_with_its_input),
        TEST(test_check_past_its_limit_is_reported),
        TEST(test_human_task_opens_again_with_its_input),
        TEST(test_unchanged_human_task_still_accepts_an_input),
        TEST(test_a_call_that_ignores_its_input_needs_none),
        TEST(test_a_call_that_reads_its_input_recovers_it),
        TEST(test_queued_run_migrates_and_keeps_its_turn),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
