/* Which listed work is only a note, as docs/reference/unsettled-runs.md states it. */
#include "tests/workflow/code/function.h"
#undef WORK /* the next header defines it for definitions */
#include "tests/workflow/recovery/steps.h"
#include "tests/workflow/tasks/expiry.h"
#include "workflow/run/storage/unknown_limit.h"

#define OPTIONS(options) ", metadata: { pawl: { " options " } }"
#define HTTP(method)     "call: http, with: { method: " method ", endpoint: 'https://example.com' }"
#define HARMLESS(name)   TASK(name, "call: work" OPTIONS("harmless: true"))
#define REFUND           "compensate: { call: undo }, compensateOn: [completed, unknown]"
#define TIMED            ", timeout: { after: PT1M }"
#define POLICY           "retry: { delay: PT1S, limit: { attempt: { count: 1 } } }"
#define MCP(method)                                                                                \
    "call: mcp, with: { method: " method                                                           \
    ", transport: { http: { endpoint: 'https://a.example' } } }"
#define SQL(more) "call: sql.x, with: { statements: [ { sql: select 1 } ]" more " }"
#define STEP(id, type, more)                                                                       \
    COMMAND("'step', 'id': " #id ", 'name': 'a', 'type': '" type "', 'arguments': 1" more)
#define CANCEL(id) COMMAND("'cancel', 'id': " #id)

static const struct msg_report success = {.outcome = REPORT_COMPLETED};

static struct msg_report failure(enum step_effect effect)
{
    return (struct msg_report){.outcome = REPORT_FAILED,
                               .fault = {.status = 400, .effect = (uint8_t)effect}};
}

static void connector_start(void)
{
    static const char *const names[] = {"http",  "mcp",     "api.x",
                                        "sql.x", "model.x", "pawl.file.read"};
    enum { COUNT = sizeof names / sizeof *names };

    struct bytes types[COUNT];
    for (size_t i = 0; i < COUNT; i++)
        types[i] = world_type(&driven.lasting, "test", names[i]);
    assert_int_equal(dispatch_session_put(driven.dispatch, world_id(7), types, COUNT, 50), PAWL_OK);
}

static void world_renew(void **state)
{
    assert_int_equal(driver_teardown(state), 0);
    assert_int_equal(driver_setup(state), 0);
    connector_start();
}

static bool finds(const char *query)
{
    const struct msg_list list = {.namespace_name = space,
                                  .query = bytes_string(text("@workflowId = w%s", query))};
    return strcmp(driver_ask(REQUEST_FIND, &schema_list, &list, ".instances | length"), "0") != 0;
}

static void retention_check(bool is_unsettled)
{
    assert_int_equal(finds(" and @unsettled = true"), is_unsettled);
    assert_int_equal(retention_set(10, 0), PAWL_OK);
    assert_int_equal(expire_after_s(10), 0);
    assert_int_equal(finds(""), is_unsettled);
}

/* `expected` has a word for each entry: its note, `undeclared` or `unsettled`. The counts, `why`,
 * searches and retention must agree with it. */
static void verdict_check(const char *expected)
{
    const bool is_unsettled = strstr(expected, "un") != NULL;
    SHOWS(
        "[.unknownSteps[]? | .note // (if .undeclared then \"undeclared\" else \"unsettled\" end)]"
        " | sort | join(\" \")",
        text("\"%s\"", expected));
    SHOWS("(.noteCount // 0) == ([.unknownSteps[] | select(.note)] | length)", "true");
    assert_string_equal(driver_why("w", "any(.waits[]; .because == \"unknown-outcomes\")"),
                        is_unsettled ? "true" : "false");
    retention_check(is_unsettled);
}

/* ---- reads and harmless steps ---- */

static void test_the_loser_of_a_race(void **state)
{
    static const char *const rows[][2] = {
        {HTTP("get"), "read"},
        {HTTP("HEAD"), "read"},
        {HTTP("'${ \"get\" }'"), "read"},
        {"call: api.x, with: { method: get, path: /a }", "read"},
        {"call: model.x, with: { messages: [] }", "read"},
        {"call: model.x, with: { messages: [], options: { seed: 1 }, sensitive: true }", "read"},
        {"call: pawl.file.read, with: { file: '${ . }' }", "read"},
        {MCP("tools/list"), "read"},
        {SQL(", readOnly: true"), "read"},
        {"call: work" OPTIONS("harmless: true"), "harmless"},
        {HTTP("post") OPTIONS("harmless: true, atMostOnce: false"), "harmless"},

        {"call: work, with: { method: get }", "undeclared"},
        {"call: work" OPTIONS("harmless: false"), "undeclared"},
        {HTTP("post"), "undeclared"},
        {HTTP("'${ \"delete\" }'"), "undeclared"},
        {"call: api.x, with: { operation: getPrice }", "undeclared"},
        {"call: model.x, with: { weights: 1 }", "undeclared"},
        {"call: model.x, with: { messages: [], epochs: 3 }", "undeclared"},
        {MCP("tools/call"), "undeclared"},
        {SQL(""), "undeclared"},
        {HTTP("get") OPTIONS("atMostOnce: true"), "unsettled"},
        {HTTP("get") ", " UNDO, "unsettled"},
        {"call: f, " UNDO, "unsettled"},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        world_renew(state);
        steps_start(text(PLAIN "use: { functions: { f: { do: [ " HARMLESS("c") " ] } } }\n" DO(
                             RACE(TASK("a", "%s") WORK("b"))),
                         rows[i][0]));
        step_complete("/b/");
        driver_advance_ms(600000); /* a drain waits that long for a step with a compensation */

        /* The metric of the alert PawlUnknownOutcomes counts this detail. */
        assert_string_equal(driver_history("w", ".events[-1].detail"),
                            strstr(rows[i][1], "un") != NULL ? "\"unknown outcomes\"" : "null");
        verdict_check(rows[i][1]);
    }
}

static void test_a_note_hides_no_other_step(void **state)
{
    (void)state;
    steps_start(SAFE DO(FORK(HARMLESS("a") WORK("b"))));
    ACCEPTED(CONTROL_CANCEL);
    assert_string_equal(driver_why("w", ".waits[0].values.steps"), "1");
    verdict_check("harmless undeclared");

    ACCEPTED(CONTROL_SETTLE, .effect = EFFECT_NONE,
             .key = step_find("/b/")->handout.idempotency_key);
    verdict_check("harmless");
}

static void test_a_read_that_an_operator_turns_into_a_write(void **state)
{
    world_renew(state);
    steps_start(SAFE DO(TASK("a", HTTP("get"))));
    assert_int_equal(step_report("/a/", failure(EFFECT_UNKNOWN)), PAWL_OK);
    INCIDENTS("fault");

    ACCEPTED(CONTROL_SET, .input = json("{'method': 'post'}"));
    ACCEPTED(CONTROL_RETRY);
    ACCEPTED(CONTROL_CANCEL);
    verdict_check("undeclared");
}

static void test_a_stated_effect_overrules_a_read_but_no_declaration(void **state)
{
    world_renew(state);
    steps_start(
        PLAIN DO(GUARD(TASK("a", HTTP("get")), "") BLOCK("next", GUARD(HARMLESS("b"), ""))));
    assert_int_equal(step_report("/a/", failure(EFFECT_DONE)), PAWL_OK);
    assert_int_equal(step_report("/b/", failure(EFFECT_DONE)), PAWL_OK);
    verdict_check("harmless undeclared");
}

static void test_contradictory_declarations_are_rejected(void **state)
{
    (void)state;
    driver_assert_rejected(PLAIN DO(TASK("a", "call: work" OPTIONS("harmless: true, " REFUND))),
                           "'compensate' has an effect");
    driver_assert_rejected(
        PLAIN DO(TASK("a", "call: work" OPTIONS("harmless: true, atMostOnce: true"))),
        "'atMostOnce' has an effect");
    driver_assert_rejected(PLAIN DO(TASK("a", "call: work" OPTIONS("harmless: 1"))), "harmless");
    driver_assert_rejected(PLAIN "use: { functions: { f: { do: [ " WORK("b") " ] } } }\n" DO(
                               TASK("a", "call: f" OPTIONS("harmless: true"))),
                           "inside the reusable task");
}

/* ---- late reports ---- */

static void late_event_play(char event)
{
    const struct world_handout first = driven.handouts[0];
    if (event == 's')
        assert_string_equal(report(first, success), "STALE");
    else if (event == 'n' || event == 'f')
        assert_string_equal(report(first, failure(event == 'n' ? EFFECT_NONE : EFFECT_UNSTATED)),
                            "STALE");
    else if (event == 'S')
        assert_int_equal(step_report("/a/", success), PAWL_E_STALE);
    else if (event == 'l')
        step_lose("/a/");
    else if (event == 'L')
        step_lose("/undo");
    else if (event == 'b' || event == 'u')
        step_complete(event == 'b' ? "/b/" : "/undo");
    else if (event == 'p' || event == 'r')
        ACCEPTED(event == 'p' ? CONTROL_PAUSE : CONTROL_RESUME);
    else if (event == 'c' || event == 't')
        ACCEPTED(event == 'c' ? CONTROL_CANCEL : CONTROL_TERMINATE);
    else
        driver_advance_ms(60000);
}

#define PAY(options, clause)                                                                       \
    PLAIN DO(GUARD(TASK("a", "call: work" TIMED OPTIONS(options)),                                 \
                   clause "do: [ " HARMLESS("b") " ]") COMPENSATE)

/* The first attempt of `a` reports (s)uccess, (n)o effect or a plain (f)ailure, or the last one
 * (S)uccess. `a` is (l)ost, `b` completes, and the compensation is (L)ost or completes (u). An
 * operator can (p)ause, (r)esume, (c)ancel and (t)erminate. A dot is a minute. */
static void test_late_reports(void **state)
{
    static const char *const rows[][3] = {
        {PAY(REFUND, ""), ".sbu", "compensated"},
        {PAY(REFUND, ""), ".snbLu", "compensated"},
        {PAY(REFUND ", atMostOnce: true", ""), "lsbu", "compensated"},
        {PAY(REFUND, ""), "plscu", "compensated"},
        {PAY(REFUND, ""), ".bun", "no-effect"},
        {PLAIN DO(WORK("a")), "cn", "no-effect"},

        {PAY(REFUND, ""), ".bu", "unsettled"},
        {PAY(REFUND, ""), ".bsu", "unsettled"},
        {PAY(REFUND, ""), ".bus", "unsettled"},
        {PAY(REFUND, ""), ".bpLsru", "unsettled"},
        {PAY(REFUND, ""), ".sbt", "unsettled"},
        {PAY(REFUND, ""), ".fbu", "unsettled"},
        {PAY(REFUND, ""), "l.sbu", "unsettled"},
        {PAY(REFUND, ""), "l.Sbu", "unsettled"},
        {PAY(REFUND, ""), "ls.bu", "unsettled"},
        {PAY(REFUND, POLICY ", "), ".s..bu", "unsettled"},
        {PAY(REFUND, POLICY ", "), ".n..bu", "unsettled"},
        {PAY(REFUND, POLICY ", "), "...Sbu", "unsettled"},
        {PAY("compensate: { call: undo }, compensateOn: [completed]", ""), ".sb", "unsettled"},
        {SAFE DO(TASK("a", HTTP("get") OPTIONS("commit: true"))), "ts", "unsettled"},
        {PLAIN DO(WORK("a")), "cs", "undeclared"},
        {PLAIN DO(WORK("a")), "cf", "undeclared"},
        {PLAIN DO(WORK("a")), "cns", "undeclared"},
        {PLAIN DO(WORK("a")), "lcn", "undeclared"},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        print_message("events: %s\n", rows[i][1]);
        world_renew(state);
        steps_start(rows[i][0]);
        for (const char *event = rows[i][1]; *event != '\0'; event++)
            late_event_play(*event);
        verdict_check(rows[i][2]);
    }
}

#define IN_FUNCTION(tasks)                                                                         \
    PLAIN "use: { functions: { f: { do: [ " tasks " ] } } }\n" DO(TASK("f", "call: f, " UNDO))

/* The compensation of the call also covers `b`, which has happened. */
static void test_a_late_rejection_does_not_clear_its_reusable_task(void **state)
{
    (void)state;
    steps_start(IN_FUNCTION(WORK("b") WORK("a")));
    step_complete("/b/");
    ACCEPTED(CONTROL_TERMINATE);
    assert_int_equal(step_report("/a/", failure(EFFECT_NONE)), PAWL_E_STALE);
    verdict_check("unsettled");
}

static void test_a_late_success_counts_while_its_compensation_is_queued(void **state)
{
    (void)state;
    steps_start(PAY("compensate: { call: api.x, with: { paid: '${ $output }' } }, "
                    "compensateOn: [unknown]",
                    ""));
    driver_advance_ms(60000);
    step_complete("/b/");
    assert_int_equal(
        step_report("/a/", (struct msg_report){.outcome = REPORT_COMPLETED, .output = json("7")}),
        PAWL_E_STALE);

    connector_start();
    const struct command dispatch = {.kind = CMD_DISPATCH,
                                     .type = world_type(&driven.lasting, "test", "api.x")};
    assert_int_equal(driver_decide(dispatch), PAWL_OK);
    assert_true(bytes_equal(step_find("/undo")->handout.input, json("{'paid': null}")));
    step_complete("/undo");
    verdict_check("compensated");
}

/* ---- children, and long lists ---- */

static void test_the_notes_of_a_child_survive_its_parents_failure(void **state)
{
    (void)state;
    driver_deploy(DRIVER_HEAD("inner", "1.0.0", "") DO(RACE(HARMLESS("a") WORK("b"))));
    steps_start(PLAIN DO(CHILD("c", "inner") GUARD(WORK("d"), "do: [ " RAISE " ]")));
    step_complete("/b/");
    assert_int_equal(step_report("/d/", failure(EFFECT_UNKNOWN)), PAWL_OK);
    verdict_check("harmless undeclared");

    ACCEPTED(CONTROL_SETTLE, .effect = EFFECT_NONE,
             .key = step_find("/d/")->handout.idempotency_key);
    verdict_check("harmless");
}

static void test_a_loss_is_shown_among_more_notes_than_the_list_holds(void **state)
{
    _Static_assert(UNKNOWN_LISTED_MAX < 520, "the loops exceed the list");
    static const char *const bodies[] = {RACE(HARMLESS("a") WORK("b")), CHILD("c", "inner")};

    for (size_t i = 0; i < 2; i++) {
        world_renew(state);
        driven.misses_rows = false;
        driver_deploy(text(DRIVER_HEAD("inner", "1.0.0", "") DO("%s"), bodies[0]));
        steps_start(
            text(PLAIN DO(TASK("each", "for: { in: '[range(520)]' }, do: [ %s ]") WORK("d")),
                 bodies[i]));
        for (int round = 0; round < 520; round++)
            step_complete("/b/");
        ACCEPTED(CONTROL_CANCEL);
        SHOWS("[.unknownOutcomes, .noteCount, (.unknownSteps | length, .[0].task)]",
              "[521,520,200,\"/do/1/d\"]");

        ACCEPTED(CONTROL_SETTLE, .effect = EFFECT_NONE,
                 .key = step_find("/d/")->handout.idempotency_key);
        assert_false(finds(" and @unsettled = true"));
    }
}

/* ---- functions ---- */

static void queued_step_cancel(const char *options)
{
    turn("w", text(START STEP(1, "work", "%s") STEP(2, "unserved", ""), options), RULES_2);
    control("w", CONTROL_CANCEL);
    turn("w", CANCELLED CANCEL(1) CANCEL(2) RETURN(1), "");
}

static void test_a_cancelled_function(void **state)
{
    (void)state;
    queued_step_cancel(", 'harmless': true");
    verdict_check("harmless no-effect");
}

static void test_dropped_work_keeps_the_doubt_of_its_attempt(void **state)
{
    (void)state;
    turn("w", START STEP(1, "unserved", "") STEP(2, "work", ""), RULES_2);
    fail_step("w", 2, (struct msg_fault){.status = 503, .effect = EFFECT_UNKNOWN});
    control("w", CONTROL_CANCEL);
    turn("w", CANCELLED CANCEL(1) CANCEL(2) RETURN(1), "");
    verdict_check("no-effect undeclared");
}

static void test_an_unfinished_clean_up(void **state)
{
    (void)state;
    turn("w", START STEP(1, "work", ", 'harmless': true"), RULES_2);
    control("w", CONTROL_CANCEL);
    turn("w", CANCELLED COMMAND("'fail'"), "");
    verdict_check("harmless unsettled");
}

static void error_leave_unread(enum step_effect effect)
{
    turn("w", START STEP(1, "work", ""), RULES_2);
    fail_step("w", 1, failure(effect).fault);
    turn_end_early("w", ERROR(1) COMMAND("'return', 'unread': 'a'"));
}

static void test_an_unread_rejection(void **state)
{
    (void)state;
    error_leave_unread(EFFECT_NONE);
    verdict_check("no-effect");
}

static void test_an_unread_doubt_is_not_handled(void **state)
{
    (void)state;
    error_leave_unread(EFFECT_UNKNOWN);
    verdict_check("no-effect undeclared");
}

static void test_the_doubt_of_an_incident_is_not_handled(void **state)
{
    (void)state;
    turn("w", START STEP(1, "work", ""), RULES_2);
    fail_step("w", 1, failure(EFFECT_UNKNOWN).fault);
    SHOWS("[.noteCount, .unknownSteps[].note]", "[1,\"handled\"]");

    turn("w", "", ", 'uncaught': 1");
    SHOWS("[.status, .noteCount // 0, .unknownSteps[].note]", "[\"paused\",0,null]");

    ACCEPTED(CONTROL_RETRY);
    complete("w", 1);
    SHOWS("[.unknownSteps[]?]", "[]");
}

static void test_invalid_declarations_in_a_turn(void **state)
{
    (void)state;
    static const char *const rows[][2] = {{UNDOABLE, "cannot be 'harmless'"},
                                          {", 'atMostOnce': true", "cannot be 'harmless'"}};
    for (size_t i = 0; i < 2; i++) {
        const char *id = text("w%zu", i);
        driver_start("fn", id, "{}");

        struct msg_report outcome = success;
        outcome.turn =
            next_turn(id, text(START STEP(1, "work", ", 'harmless': true%s"), rows[i][0]), "");
        (void)report(assigned(id, 0), outcome);
        assert_incident(id, rows[i][1]);
    }
}

/* ---- runs that have started before the upgrade ---- */

#define RELEASE CONTROL_SETTLE, .effect = EFFECT_NONE, .settles_all = true, .selects_notes = true

static void test_an_old_run_is_held_until_it_is_released(void **state)
{
    (void)state;
    /* Version 14 has started a race of the GET `a` and the step `b`, which `c` follows. */
    steps_resume("race-without-notes");
    step_complete("/b/");
    REJECTED("the run is open", RELEASE);
    step_complete("/c/");
    verdict_check("unsettled");

    assert_int_equal(CONTROL(CONTROL_SETTLE, .effect = EFFECT_DONE, .selects_notes = true),
                     PAWL_E_INVALID);
    ACCEPTED(RELEASE);
    retention_check(false);
}

static void test_a_release_leaves_every_possible_write(void **state)
{
    (void)state;
    /* Version 14 has started six branches: the GET `a`, the POST `b`, the compensated GET `c`, the
     * at-most-once GET `d`, the computed method `e`, and the step `f`. */
    steps_resume("fork-without-notes");
    ACCEPTED(CONTROL_TERMINATE);

    ACCEPTED(RELEASE);
    SHOWS("[.unknownSteps[].task[-1:]] | sort | add", "\"bcdef\"");
    REJECTED("nothing was changed", RELEASE);
    retention_check(true);
}

static void test_releasing_a_child_releases_its_parent(void **state)
{
    (void)state;
    /* Version 14 has started a child with the GET `a`. */
    steps_resume("child-without-notes");
    ACCEPTED(CONTROL_CANCEL);
    verdict_check("unsettled");

    ACCEPTED(RELEASE, .key = step_find("/a/")->handout.idempotency_key);
    retention_check(false);
}

static void test_an_old_function_is_released(void **state)
{
    (void)state;
    steps_resume("function-without-notes");
    queued_step_cancel(", 'harmless': true");
    verdict_check("unsettled unsettled");

    ACCEPTED(RELEASE);
    retention_check(false);
}

static void test_an_old_unread_doubt_is_not_released(void **state)
{
    (void)state;
    steps_resume("function-without-notes");
    error_leave_unread(EFFECT_UNKNOWN);
    REJECTED("nothing was changed", RELEASE);
    retention_check(true);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(test_the_loser_of_a_race),
        CASE(test_a_note_hides_no_other_step),
        CASE(test_a_read_that_an_operator_turns_into_a_write),
        CASE(test_a_stated_effect_overrules_a_read_but_no_declaration),
        CASE(test_contradictory_declarations_are_rejected),
        CASE(test_late_reports),
        CASE(test_a_late_rejection_does_not_clear_its_reusable_task),
        CASE(test_a_late_success_counts_while_its_compensation_is_queued),
        CASE(test_the_notes_of_a_child_survive_its_parents_failure),
        CASE(test_a_loss_is_shown_among_more_notes_than_the_list_holds),
        FUNCTION_TEST(test_a_cancelled_function),
        FUNCTION_TEST(test_dropped_work_keeps_the_doubt_of_its_attempt),
        FUNCTION_TEST(test_an_unfinished_clean_up),
        FUNCTION_TEST(test_an_unread_rejection),
        FUNCTION_TEST(test_an_unread_doubt_is_not_handled),
        FUNCTION_TEST(test_the_doubt_of_an_incident_is_not_handled),
        FUNCTION_TEST(test_invalid_declarations_in_a_turn),
        CASE(test_an_old_run_is_held_until_it_is_released),
        CASE(test_a_release_leaves_every_possible_write),
        CASE(test_releasing_a_child_releases_its_parent),
        FUNCTION_TEST(test_an_old_function_is_released),
        FUNCTION_TEST(test_an_old_unread_doubt_is_not_released),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
