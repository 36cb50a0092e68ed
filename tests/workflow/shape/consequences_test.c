/* What a migration means for deadlines, for the data that tasks read, and for variables. */
#include <stdio.h>

#include "tests/workflow/recovery/steps.h"
#include "workflow/definition/definition.h"
#include "workflow/definition/read/node.h"
#include "workflow/shape/migration/version_check.h"
#include "workflow/tasks/kinds.h"

#define SECOND       SAFE_HEAD("w", "2.0.0")
#define MIGRATE      CONTROL_MIGRATE, .version = BYTES_LITERAL("2.0.0")
#define RENEW        MIGRATE, .renews_deadlines = true
#define FORKED(name) CONTROL_FORK, .task = BYTES_LITERAL(name), .new_id = BYTES_LITERAL("copy")
#define STATES(text) assert_string_equal(messages_of(driven.decision.answer), text)

#define AFTER(time)  ", timeout: { after: " time " }"
#define LISTEN(more) TASK("a", "listen: { to: { one: { with: { type: x }, correlate: {} } } }" more)
#define ASK(more)    TASK("a", "call: pawl.human, with: { title: t, groups: [g] }" more)
#define WAIT(time)   TASK("a", "wait: " time)
#define THEN_B(tasks) DO(GUARD(tasks, "do: []") WORK("b"))
#define GUARDED       "/do/0/guard/try/0/a"

static const char *messages_of(struct bytes answer)
{
    static char text[1024];
    text[0] = '\0';
    struct node_elements all =
        node_elements_of(value_map_part(answer, BYTES_LITERAL("consequences")));
    for (struct bytes each; node_element_next(&all, &each);) {
        const size_t size = strlen(text);
        const struct bytes message = value_map_string(each, BYTES_LITERAL("message"));
        snprintf(text + size, sizeof text - size, "%s%.*s", size > 0 ? "; " : "", (int)message.size,
                 (const char *)message.data);
    }
    return text;
}

/* ---- deadlines ---- */

static void five_minutes_pass(const char *first, const char *second)
{
    steps_start(first);
    driver_deploy(second);
    driver_advance_ms(300000);
}

static void b_starts_in(uint64_t minutes)
{
    driver_advance_ms(minutes * 60000 - 1000);
    DISPATCHED("");
    driver_advance_ms(2000);
    DISPATCHED("b");
}

static void test_a_deadline_is_kept_and_named(void **state)
{
    (void)state;
    five_minutes_pass(SAFE THEN_B(LISTEN(AFTER("PT2H"))), SECOND THEN_B(LISTEN(AFTER("PT20M"))));
    ACCEPTED(RENEW, .is_dry_run = true);
    ACCEPTED(MIGRATE);
    STATES(GUARDED " keeps its old deadline");
    b_starts_in(115);
}

static void test_a_later_renewal_counts_from_the_start_and_can_be_repeated(void **state)
{
    (void)state;
    five_minutes_pass(SAFE THEN_B(ASK(AFTER("PT2H"))), SECOND THEN_B(ASK(AFTER("PT20M"))));
    ACCEPTED(MIGRATE);
    ACCEPTED(RENEW);
    STATES(GUARDED " gets its new deadline");
    ACCEPTED(RENEW);
    STATES("");
    b_starts_in(15);
}

static void test_an_overdue_deadline_expires(void **state)
{
    (void)state;
    five_minutes_pass(SAFE THEN_B(WAIT("PT2H")), SECOND THEN_B(WAIT("PT1M")));
    ACCEPTED(RENEW, .is_dry_run = true);
    STATES(GUARDED " is past its new deadline, and expires immediately");
    DISPATCHED("");
    ACCEPTED(RENEW);
    DISPATCHED("b");
}

static void test_an_expression_sees_the_start_as_now(void **state)
{
    (void)state;
    five_minutes_pass(SAFE THEN_B(WAIT("PT10M")),
                      SECOND THEN_B(WAIT("'${ now + 1800 | todate }'")));
    ACCEPTED(RENEW);
    b_starts_in(25);
}

static void test_a_failing_expression_changes_nothing(void **state)
{
    (void)state;
    five_minutes_pass(SAFE THEN_B(WAIT("PT10M")), SECOND THEN_B(WAIT("'${ error(\"no\") }'")));
    REJECTED("cannot renew a deadline", RENEW);
    b_starts_in(5);
}

static void test_branches_share_an_added_timeout_which_a_fork_replays(void **state)
{
    (void)state;
#define BRANCHES(more) TASK("a", "do: [" FORK(WAIT("P1D") TASK("c", "wait: P1D")) "]" more)
    five_minutes_pass(SAFE THEN_B(BRANCHES("")), SECOND THEN_B(BRANCHES(AFTER("PT20M"))));
    ACCEPTED(MIGRATE, .is_dry_run = true);
    STATES(GUARDED " stays without a deadline");
    ACCEPTED(RENEW);
    b_starts_in(15);
    ACCEPTED(FORKED("b"));
}

static void test_a_removed_timeout_does_not_fire(void **state)
{
    (void)state;
    five_minutes_pass(SAFE "timeout: { after: PT10M }\n" THEN_B(WAIT("PT1H")),
                      SECOND THEN_B(WAIT("PT60M")));
    ACCEPTED(RENEW);
    STATES("the workflow loses its deadline");
    b_starts_in(55);
}

static void test_a_worker_keeps_the_timeout_of_its_attempt(void **state)
{
    (void)state;
    five_minutes_pass(SAFE DO(TASK("a", "call: work" AFTER("PT1H"))),
                      SECOND DO(TASK("a", "call: work" AFTER("PT1M"))));
    ACCEPTED(RENEW);
    STATES("/do/0/a keeps its old deadline");
    step_complete("/a/");
    STATUS("completed");
}

/* ---- inputs ---- */

#define STEP(name, more)        TASK(name, "call: " name ", with: {}" more)
#define SOURCE                  STEP("a", "")
#define NEW                     STEP("n", "")
#define READER                  STEP("r", ", if: '${ .ok }'")
#define PAUSE                   TASK("p", "wait: PT1H")
#define REPLACED                " reads '.', which now comes from 'n' instead of 'a'"
#define DIFFERS(old, new, text) diff_check(SAFE DO(old), SECOND DO(new), text)

static void diff_check(const char *old, const char *new, const char *expected)
{
    struct definition *from, *to;
    struct arena arena = {.limit = 0};
    struct buffer answer = {0};
    struct pawl_diag diag;
    assert_int_equal(definition_read(bytes_string(old), task_kinds, &from, &diag), PAWL_OK);
    assert_int_equal(definition_read(bytes_string(new), task_kinds, &to, &diag), PAWL_OK);
    assert_int_equal(versions_compare(from, to, &arena, &answer), PAWL_OK);
    assert_string_equal(messages_of(buffer_bytes(&answer)), expected);

    buffer_done(&answer);
    arena_done(&arena);
    definition_free(from);
    definition_free(to);
}

static void test_a_diff_names_a_reader_with_another_producer(void **state)
{
    (void)state;
    DIFFERS(SOURCE READER, SOURCE NEW READER, "/do/2/r" REPLACED);
    DIFFERS(NEW SOURCE READER, NEW READER, "/do/1/r" REPLACED);
    DIFFERS(SOURCE WORK("r"), SOURCE NEW WORK("r"), "/do/2/r" REPLACED);
    DIFFERS(SOURCE PAUSE BLOCK("d", READER), SOURCE NEW PAUSE BLOCK("d", READER),
            "/do/3/d/do/0/r" REPLACED);
    DIFFERS(BLOCK("d", SOURCE) READER, BLOCK("d", SOURCE NEW) READER, "/do/1/r" REPLACED);
    DIFFERS(TASK("d", "do: [" SOURCE "], export: { as: .x }"),
            TASK("d", "do: [" SOURCE NEW "], export: { as: .x }"), "/do/0/d" REPLACED);
    DIFFERS(SOURCE READER, STEP("a", ", if: $context.x") READER,
            "/do/1/r reads '.', which can now also come from the workflow's input");
    DIFFERS(SOURCE READER, SOURCE READER STEP("n", ", if: $context.x, then: r"),
            "/do/1/r reads '.', which can now also come from 'n'");
}

#define CALL(with)  TASK("r", "call: r, with: { " with " }")
#define CASES(more) TASK("r", "switch: [{ a: { when: .ok, then: end } }, " more "]")

static void test_a_diff_names_a_reader_that_is_also_edited(void **state)
{
    (void)state;
    DIFFERS(SOURCE CALL("id: '${ .id }'"), SOURCE NEW CALL("id: '${ .id }', note: hi"),
            "/do/2/r" REPLACED);
    DIFFERS(SOURCE CALL("id: '${ .id }'"), SOURCE NEW CALL("key: 'k-${ $input.id | @uri }'"),
            "/do/2/r" REPLACED);
    DIFFERS(SOURCE READER, SOURCE NEW STEP("r", ", if: .ok and $context.x"), "/do/2/r" REPLACED);
    DIFFERS(SOURCE CASES(""), SOURCE NEW CASES("{ b: { then: exit } }"), "/do/2/r" REPLACED);
    DIFFERS(TASK("d", "do: [" SOURCE "], export: { as: '{ x: .x }' }"),
            TASK("d", "do: [" SOURCE NEW "], export: { as: '{ x: .x, y: 1 }' }"),
            "/do/0/d" REPLACED);

    DIFFERS(SOURCE CALL("id: '${ .id }'"), SOURCE NEW CALL("id: '${ $context.id }'"), "");
    DIFFERS(SOURCE CALL("id: '${ .id }'"), SOURCE NEW CALL("id: '${ .order.id }'"), "");
    DIFFERS(SOURCE CALL("id: '${ .id }'"), SOURCE CALL("id: '${ .id }', note: hi"), "");
}

#define RESULT TASK("a", "set: { paid: true }")
#define OUTPUT "the workflow returns an output that "

static void test_a_diff_names_a_replaced_output(void **state)
{
    (void)state;
    DIFFERS(RESULT, RESULT NEW, OUTPUT "now comes from 'n' instead of 'a'");
    DIFFERS(STEP("a", ", output: { as: .id }"), STEP("a", ", output: { as: .id }") NEW PAUSE,
            OUTPUT "now comes from 'n' instead of 'a'");
    DIFFERS(RESULT, RESULT STEP("n", ", if: $context.x"), OUTPUT "can now also come from 'n'");

    DIFFERS(RESULT, NEW RESULT PAUSE, "");
    DIFFERS(RESULT, RESULT STEP("n", ", output: { as: $input }"), "");
    DIFFERS(RESULT, RESULT NEW TASK("z", "set: { paid: true, sent: true }"), "");
    DIFFERS(SOURCE, SOURCE NEW, "");
}

static void test_a_diff_names_a_changed_deadline(void **state)
{
    (void)state;
    DIFFERS(WAIT("PT1H"), WAIT("PT2H"),
            "/do/0/a has another deadline, but a run that has started it keeps the old one");
    DIFFERS(LISTEN(AFTER("PT1H")), LISTEN(AFTER("PT60M")), "");
}

#define LONG_NAME   "a-name-that-is-long-enough-to-make-a-long-path"
#define DEEP(tasks) BLOCK(LONG_NAME "1", BLOCK(LONG_NAME "2", BLOCK(LONG_NAME "3", tasks)))
#define DEEP_PATH   "/do/0/" LONG_NAME "1/do/0/" LONG_NAME "2/do/0/" LONG_NAME "3"

static void test_a_long_path_stays_whole(void **state)
{
    (void)state;
    DIFFERS(DEEP(SOURCE READER), DEEP(SOURCE NEW READER), DEEP_PATH "/do/2/r" REPLACED);
    DIFFERS(DEEP(WAIT("PT1H")), DEEP(WAIT("PT2H")),
            DEEP_PATH "/do/0/a has another deadline, but a run that has started it keeps the old "
                      "one");

    five_minutes_pass(SAFE DO(DEEP(WAIT("PT1H"))), SECOND DO(DEEP(WAIT("PT2H"))));
    ACCEPTED(MIGRATE);
    STATES(DEEP_PATH "/do/0/a keeps its old deadline");
}

static void test_a_diff_accepts_harmless_edits(void **state)
{
    (void)state;
#define SUM TASK("r", "set: '${ reduce ($context.all[], range(3)) as $x (0; . + $x) }'")
    DIFFERS(SOURCE SUM, SOURCE NEW SUM, "");
    DIFFERS(SOURCE READER, SOURCE PAUSE READER, "");
    DIFFERS(SOURCE READER, NEW SOURCE READER STEP("z", ""), "");
    DIFFERS(SOURCE READER, SOURCE STEP("n", ", output: { as: $input }") READER, "");
    DIFFERS(SOURCE READER, SOURCE TASK("n", "set: '${ . + {x: 1} }'") READER, "");
    DIFFERS(SOURCE READER, SOURCE TASK("n", "set: { ok: true }") READER, "");
    DIFFERS(SOURCE READER, SOURCE NEW STEP("r", ", if: .sent"), "");
    DIFFERS(SOURCE READER, TASK("renamed", "call: a, with: { x: 1 }") READER, "");
    DIFFERS(SOURCE READER, GUARD(SOURCE, "retry: { delay: PT1S }") READER, "");
    DIFFERS(SOURCE READER, BLOCK("a", SOURCE) READER, "");
    DIFFERS(STEP("r", ", if: $context.x"), NEW STEP("r", ", if: $context.x"), "");
}

static void test_a_dry_run_names_only_what_is_ahead(void **state)
{
    (void)state;
    steps_start(SAFE DO(WORK("a") PAUSE READER));
    driver_deploy(SECOND DO(WORK("a") NEW PAUSE READER));
    ACCEPTED(MIGRATE, .is_dry_run = true, .accepts_doubt = true);
    STATES("/do/3/r" REPLACED);

    step_complete("/a/");
    ACCEPTED(MIGRATE, .is_dry_run = true);
    STATES("");
}

static void test_a_changed_input_needs_acceptance(void **state)
{
    (void)state;
    steps_start(SAFE DO(WORK("a") PAUSE READER));
    driver_deploy(SECOND DO(WORK("a") NEW PAUSE READER));
    REJECTED("/do/3/r" REPLACED, MIGRATE, .is_dry_run = true);
    REJECTED("/do/3/r" REPLACED, MIGRATE);
    ACCEPTED(MIGRATE, .accepts_doubt = true);
}

static void test_a_task_that_has_its_input_needs_no_acceptance(void **state)
{
    (void)state;
    steps_start(SAFE DO(WORK("a") WORK("n") TASK("r", "call: work")));
    step_complete("/a/");
    step_complete("/n/");
    driver_deploy(SECOND DO(WORK("a") TASK("r", "call: work")));
    ACCEPTED(MIGRATE);
}

/* ---- variables ---- */

#define UPDATING(spec)                                                                             \
    DRIVER_HEAD("w", "2.0.0", ", metadata: { pawl: { defaults: safe, onMigrate: { " spec " } } }")
#define HALVING       UPDATING("updates: [ { title: Fee, as: '. + {fee: 4}', approved: .ok } ]")
#define OPEN(members) TASK("open", "set: { " members " }, export: { as: . }")
#define PAY           TASK("pay", "call: work, with: { n: '${ $context.fee }' }")
#define APPROVED      DO(OPEN("fee: 8, ok: true") FORK(BLOCK("d", WORK("a") PAY) WORK("c")))

static int64_t paid(void)
{
    int64_t amount;
    assert_true(value_integer(value_map_part(step_find("/pay")->handout.input, BYTES_LITERAL("n")),
                              &amount));
    return amount;
}

static void test_an_approved_value_changes_only_on_request(void **state)
{
    (void)state;
    five_minutes_pass(SAFE APPROVED, HALVING APPROVED);
    REJECTED("'Fee' another value than was approved", MIGRATE);
    assert_int_equal(CONTROL(MIGRATE, .keeps_approved = true, .changes_approved = true),
                     PAWL_E_INVALID);
    ACCEPTED(MIGRATE, .changes_approved = true);
    STATES("'Fee' changes after its approval");
    step_complete("/a/");
    assert_int_equal(paid(), 4);

    ACCEPTED(FORKED("pay"));
    assert_int_equal(paid(), 4);
}

static void test_an_approved_value_can_be_kept(void **state)
{
    (void)state;
    five_minutes_pass(SAFE APPROVED, HALVING APPROVED);
    ACCEPTED(MIGRATE, .keeps_approved = true);
    STATES("'Fee' keeps its approved value");
    step_complete("/a/");
    ACCEPTED(FORKED("pay"));
    assert_int_equal(paid(), 8);
}

static void test_a_step_gets_new_values_only_if_it_had_no_effect(void **state)
{
    (void)state;
    five_minutes_pass(SAFE DO(OPEN("fee: 8") PAY), HALVING DO(OPEN("fee: 8") PAY));
    REJECTED("may have taken effect with values that change", MIGRATE);
    step_lose("/pay/");
    driver_advance_ms(60000);
    step_fail("/pay/", 400);
    REJECTED("may have taken effect with values that change", MIGRATE);

    ACCEPTED(CONTROL_SETTLE, .effect = EFFECT_NONE);
    ACCEPTED(MIGRATE);
    ACCEPTED(CONTROL_RETRY, .renews_key = true);
    assert_int_equal(paid(), 4);
}

static void test_a_required_variable_is_asked_for(void **state)
{
    (void)state;
    five_minutes_pass(SAFE DO(OPEN("ok: true") WORK("a")),
                      UPDATING("required: [$context.fee], updates: [ { as: '{fee: null} + .' } ]")
                          DO(OPEN("fee: 8") WORK("a") PAY));
    REJECTED("reads $context.fee", MIGRATE);
    ACCEPTED(MIGRATE, .variables = BYTES_LITERAL("\201\243fee\5"));
    step_complete("/a/");
    assert_int_equal(paid(), 5);
}

static void test_variables_need_on_migrate(void **state)
{
    (void)state;
    five_minutes_pass(SAFE DO(PAUSE), SECOND DO(PAUSE));
    ACCEPTED(MIGRATE, .variables = value_empty_map);
    assert_non_null(strstr(messages_of(driven.decision.answer), "variables are ignored"));
    driver_assert_rejected(UPDATING("updates: [ { as: ., approved: . } ]") DO(PAUSE), "title");
}

/* ---- versions and children ---- */

static void test_the_version_of_a_file_means_its_last_save(void **state)
{
    (void)state;
    five_minutes_pass(SAFE DO(PAUSE), SAFE_HEAD("w", "2.0.0+dev.0002") DO(PAUSE));
    for (int i = 0; i < 2; i++)
        ACCEPTED(MIGRATE);
    SHOWS(".version", "\"2.0.0+dev.0002\"");
}

static void test_setting_the_input_of_a_parent_names_its_child(void **state)
{
    (void)state;
    driver_deploy(SAFE_HEAD("c", "1.0.0") DO(WORK("a")));
    steps_start(SAFE DO(CHILD("child", "c")));
    step_fail("/a/", 400);
    REJECTED("waits for its child workflow", CONTROL_SET, .input = value_empty_map);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(test_a_deadline_is_kept_and_named),
        CASE(test_a_later_renewal_counts_from_the_start_and_can_be_repeated),
        CASE(test_an_overdue_deadline_expires),
        CASE(test_an_expression_sees_the_start_as_now),
        CASE(test_a_failing_expression_changes_nothing),
        CASE(test_branches_share_an_added_timeout_which_a_fork_replays),
        CASE(test_a_removed_timeout_does_not_fire),
        CASE(test_a_worker_keeps_the_timeout_of_its_attempt),
        CASE(test_a_diff_names_a_reader_with_another_producer),
        CASE(test_a_diff_names_a_reader_that_is_also_edited),
        CASE(test_a_diff_names_a_replaced_output),
        CASE(test_a_diff_names_a_changed_deadline),
        CASE(test_a_long_path_stays_whole),
        CASE(test_a_diff_accepts_harmless_edits),
        CASE(test_a_dry_run_names_only_what_is_ahead),
        CASE(test_a_changed_input_needs_acceptance),
        CASE(test_a_task_that_has_its_input_needs_no_acceptance),
        CASE(test_an_approved_value_changes_only_on_request),
        CASE(test_an_approved_value_can_be_kept),
        CASE(test_a_step_gets_new_values_only_if_it_had_no_effect),
        CASE(test_a_required_variable_is_asked_for),
        CASE(test_variables_need_on_migrate),
        CASE(test_the_version_of_a_file_means_its_last_save),
        CASE(test_setting_the_input_of_a_parent_names_its_child),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
