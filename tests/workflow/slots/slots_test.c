/* Limits that count runs. The worker's assignments show which runs have begun. */
#include <stdlib.h>
#include <string.h>

#include "proto/reasons/reasons.h"
#include "tests/workflow/code/function.h"

#define LIMITED(name, version, limit)                                                              \
    DRIVER_HEAD(name, version, ", metadata: { pawl: { defaults: standard, runLimit: " limit " } }")
#define ONE_STEP         "do: [ { a: { call: work } } ]\n"
#define JOB(limit)       LIMITED("job", "1.0.0", limit) ONE_STEP
#define ONE_BY_TEAM      "{ key: .team, each: { running: 1 } }"
#define SLOTS_TEST(name) cmocka_unit_test_setup_teardown(name, setup, driver_teardown)

static const struct bytes space = BYTES_INITIAL("test");
static size_t seen_count; /* of assignments */

static int setup(void **state)
{
    seen_count = 0;
    const int result = driver_setup(state);
    worker_put(1, 1000);
    return result;
}

/* The first letter of the ID is the team. */
static void start(const char *id)
{
    driver_start("job", id, text("{\"team\": \"%c\"}", id[0]));
}

static enum pawl_error try_start(const char *id, const char *input, enum conflict_policy policy)
{
    const struct msg_start message = {.namespace_name = space,
                                      .definition = BYTES_LITERAL("job"),
                                      .workflow_id = bytes_string(id),
                                      .input = json(input),
                                      .on_conflict = (uint8_t)policy};
    return driver_decide((struct command){.kind = CMD_START, .start = message});
}

/* Returns the workflow IDs of the assignments since the last call, such as "a1 b1". */
static const char *begun(void)
{
    const char *ids = "";
    for (; seen_count < driven.handout_count; seen_count++) {
        const struct bytes id = driven.handouts[seen_count].handout.workflow_id;
        ids = text("%s%s%.*s", ids, ids[0] != '\0' ? " " : "", (int)id.size, (const char *)id.data);
    }
    return ids;
}

static void end_step(const char *id, enum report_outcome outcome)
{
    size_t i = driven.handout_count;
    do
        assert_true(i-- > 0);
    while (!bytes_equal(driven.handouts[i].handout.workflow_id, bytes_string(id)));

    struct msg_report message = {.outcome = (uint8_t)outcome};
    if (outcome == REPORT_FAILED)
        message.fault = (struct msg_fault){.type = BYTES_LITERAL("no"), .is_final = true};
    assert_string_equal(report(driven.handouts[i], message), "");
}

static void finish(const char *id)
{
    end_step(id, REPORT_COMPLETED);
}

static enum pawl_error act(const char *id, enum control_act what)
{
    return driver_control(id, (struct msg_control){.act = (uint8_t)what});
}

/* `argument` is the document of LIMIT_SET, and otherwise the key. */
static enum pawl_error try_limit(enum limit_act what, const char *argument)
{
    struct msg_limit message = {
        .namespace_name = space, .type = BYTES_LITERAL("pawl.runs.job"), .act = (uint8_t)what};
    if (what == LIMIT_SET)
        message.document = json(argument);
    else
        message.key = bytes_string(argument);
    return driver_decide((struct command){.kind = CMD_LIMIT, .limit = message});
}

static void limit(enum limit_act what, const char *argument)
{
    assert_int_equal(try_limit(what, argument), PAWL_OK);
}

static const char *shown(const char *program)
{
    const struct msg_list list = {.namespace_name = space,
                                  .definition = BYTES_LITERAL("pawl.runs.job")};
    return driver_ask(REQUEST_LIMIT_LIST, &schema_list, &list, text(".limits[0] | %s", program));
}

static void assert_rejected(enum pawl_error error, enum reason_id reason, const char *part)
{
    assert_int_not_equal(error, PAWL_OK);
    if (!reason_is(driven.decision.reason, reason) || !strstr(driven.decision.diag.text, part))
        fail_msg("%s", driven.decision.diag.text);
}

static void test_runs_of_a_key_begin_in_order(void **state)
{
    (void)state;
    driver_deploy(JOB("{ key: .team, each: { running: 2 } }"));
    for (int i = 1; i <= 5; i++)
        start(text("a%d", i));
    start("b1");
    assert_string_equal(begun(), "a1 a2 b1");
    assert_json(driver_show("a3", ".status"), "'waiting'");
    assert_json(shown("[.running, .waiting, .heldBy, (.keys[] | [.key, .running, .waiting])]"),
                "[3,3,'keys',['a',2,3],['b',1,0]]");
    assert_json(driver_why("a4", ".waits[0] | [.because, (.values | .holders |= sort)]"),
                "['run-limit',{'limit':'pawl.runs.job','key':'a','holders':['a1','a2'],"
                "'paused':false}]");

    finish("b1");
    assert_string_equal(begun(), "");
    finish("a2");
    assert_string_equal(begun(), "a3");
    end_step("a1", REPORT_FAILED);
    assert_string_equal(begun(), "a4");
    assert_int_equal(act("a3", CONTROL_TERMINATE), PAWL_OK);
    assert_string_equal(begun(), "a5");

    finish("a4");
    finish("a5");
    assert_json(shown("[.running, .waiting, .keys]"), "[0,0,[]]");
    assert_null(world_first(&driven, TABLE_TURN));
}

static void test_keys_take_turns_by_weight(void **state)
{
    (void)state;
    driver_deploy(JOB("{ running: 1, key: .team, keys: { b: { weight: 2 } } }"));
    start("x");
    for (int i = 0; i < 15; i++)
        start(text("%c%d", 'a' + i / 5, i % 5));

    const char *order = "", *id = begun();
    for (int i = 0; i < 10; i++) {
        finish(id);
        id = begun();
        order = text("%s %s", order, id);
    }
    assert_string_equal(order, " b0 a0 b1 c0 b2 a1 b3 c1 b4 a2");
}

static void test_new_keys_starve_no_old_one(void **state)
{
    (void)state;
    driver_deploy(JOB("{ running: 1, key: .team }"));
    start("z0");
    start("z1");
    start("z2");

    const char *id = begun();
    for (int i = 0; i < 5 && strcmp(id, "z2") != 0; i++) {
        start(text("%c", 'a' + i));
        finish(id);
        id = begun();
    }
    assert_string_equal(id, "z2");
}

static void test_the_newest_start_sets_the_number(void **state)
{
    (void)state;
    driver_deploy(JOB("{ key: .team, each: { runningFrom: .max }, keys: { b: { running: 1 } } }"));
    for (int i = 1; i <= 3; i++) {
        driver_start("job", text("a%d", i), "{\"team\": \"a\", \"max\": 1}");
        driver_start("job", text("b%d", i), "{\"team\": \"b\", \"max\": 9}");
    }
    assert_string_equal(begun(), "a1 b1");

    driver_start("job", "a4", "{\"team\": \"a\", \"max\": 3}");
    assert_string_equal(begun(), "a2 a3");

    driver_start("job", "a5", "{\"team\": \"a\", \"max\": 1}");
    finish("a1");
    finish("a2");
    assert_string_equal(begun(), "");
    finish("a3");
    assert_string_equal(begun(), "a4");
}

static void test_bad_settings_and_inputs_are_rejected(void **state)
{
    (void)state;
    static const char *const inputs[][2] = {
        {"{'tema': 'a', 'max': 1}", "'.team' gives null"},
        {"{'team': '', 'max': 1}", "gives an empty string"},
        {"{'team': {'id': 1}, 'max': 1}", "a string or a number"},
        {"7", "'.team' fails"},
        {"{'team': 7}", "'.max' gives null"},
        {"{'team': 7, 'max': '2'}", "'.max' gives a string"},
        {"{'team': 7, 'max': 0}", "from 1 to"},
        {"{'team': 7, 'max': 1.5}", "whole number"},
    };
    driver_assert_rejected(JOB("{ rate: 5/s }"), "only counts");
    driver_assert_rejected(JOB("{ runing: 2 }"), "running");
    driver_assert_rejected(JOB("{ each: { running: 2 } }"), "need a 'key'");
    driver_assert_rejected(JOB("{ key: .a, each: { runningFrom: '.[' } }"), "valid expression");
    driver_assert_rejected(JOB("{ key: .a, each: { running: 1, runningFrom: .b } }"), "not both");
    assert_int_equal(try_limit(LIMIT_SET, "{'breaker': {'failures': 1}}"), PAWL_E_UNSUPPORTED);

    driver_deploy(JOB("{ key: .team, each: { runningFrom: .max } }"));
    for (size_t i = 0; i < sizeof inputs / sizeof inputs[0]; i++)
        assert_rejected(try_start("w", inputs[i][0], ON_CONFLICT_FAIL), REASON_LIMIT_INPUT_INVALID,
                        inputs[i][1]);
    assert_null(world_first(&driven, TABLE_INSTANCE));
}

static void test_a_waiting_run_is_cancelled_paused_and_migrated(void **state)
{
    (void)state;
    driver_deploy(JOB(ONE_BY_TEAM));
    driver_deploy(LIMITED("job", "0.9.0", "{ running: 9 }") ONE_STEP);
    for (int i = 1; i <= 5; i++)
        start(text("a%d", i));
    assert_string_equal(begun(), "a1");

    control("a2", CONTROL_CANCEL);
    assert_json(driver_show("a2", ".status"), "'cancelled'");
    control("a3", CONTROL_PAUSE);
    assert_rejected(act("a4", CONTROL_SKIP), REASON_RUN_QUEUED, "waits for a slot");
    const struct msg_control migrate = {.act = CONTROL_MIGRATE, .version = BYTES_LITERAL("0.9.0")};
    assert_int_equal(driver_control("a4", migrate), PAWL_OK);
    assert_string_equal(begun(), "");

    finish("a1");
    assert_string_equal(begun(), "a4");
    control("a3", CONTROL_RESUME);
    assert_string_equal(begun(), "");
    finish("a4");
    assert_string_equal(begun(), "a3");
}

static void test_a_waiting_run_keeps_its_id_and_signals(void **state)
{
    (void)state;
    driver_deploy(LIMITED("job", "1.0.0", ONE_BY_TEAM) //
                  "timeout: { after: PT10S }\n"
                  "do:\n"
                  "- hear: { listen: { to: { one: { with: { type: go }, correlate: {} } } } }\n"
                  "- a: { call: work }\n");
    start("a1");
    start("a2");
    assert_int_equal(try_start("a2", "{'team': 'b'}", ON_CONFLICT_FAIL), PAWL_E_EXISTS);
    assert_int_equal(try_start("a2", "{'team': 'b'}", ON_CONFLICT_USE_EXISTING), PAWL_OK);
    driver_signal("a2", "{\"type\": \"go\"}");

    const struct msg_publish signal = {.namespace_name = space,
                                       .is_for_run = true,
                                       .workflow_id = BYTES_LITERAL("a3"),
                                       .definition = BYTES_LITERAL("job"),
                                       .input = json("{'team': 'a'}"),
                                       .event = json("{'type': 'go'}")};
    assert_int_equal(driver_decide((struct command){.kind = CMD_PUBLISH, .publish = signal}),
                     PAWL_OK);
    assert_string_equal(begun(), "");

    /* The timeout of each run starts when it begins. */
    driver_advance_ms(15000);
    assert_string_equal(begun(), "a2");
    driver_advance_ms(10000);
    assert_string_equal(begun(), "a3");

    /* The history of such a run can be replayed. */
    finish("a3");
    const struct msg_control fork = {.act = CONTROL_FORK, .task = BYTES_LITERAL("a")};
    assert_int_equal(driver_control("a3", fork), PAWL_OK);
    assert_string_equal(begun(), "a3");
}

static void test_a_run_needs_its_id_before_its_slot(void **state)
{
    (void)state;
    driver_deploy(JOB(ONE_BY_TEAM));
    start("a1");
    assert_int_equal(try_start("a1", "{'team': 'a'}", ON_CONFLICT_QUEUE), PAWL_OK);
    assert_int_equal(try_start("a1", "{}", ON_CONFLICT_QUEUE), PAWL_E_INVALID);
    start("a2");
    assert_string_equal(begun(), "a1");

    finish("a1");
    assert_string_equal(begun(), "a2");
    finish("a2");
    assert_string_equal(begun(), "a1");

    /* A start that terminates a run does not inherit its slot. */
    start("a3");
    assert_int_equal(try_start("a1", "{'team': 'a'}", ON_CONFLICT_TERMINATE), PAWL_OK);
    assert_string_equal(begun(), "a3");
    finish("a3");
    assert_string_equal(begun(), "a1");
}

static void test_a_retry_or_fork_needs_a_free_slot(void **state)
{
    (void)state;
    const struct msg_control fork = {
        .act = CONTROL_FORK, .task = BYTES_LITERAL("a"), .new_id = BYTES_LITERAL("copy")};
    driver_deploy(JOB(ONE_BY_TEAM));
    for (int i = 1; i <= 4; i++)
        start(text("a%d", i));
    end_step("a1", REPORT_FAILED);
    assert_string_equal(begun(), "a1 a2");
    assert_rejected(act("a1", CONTROL_RETRY), REASON_LIMIT_FULL, "pause the limit");
    assert_rejected(driver_control("a1", fork), REASON_LIMIT_FULL, "pause the limit");

    limit(LIMIT_PAUSE, "a");
    end_step("a2", REPORT_FAILED);
    assert_json(driver_why("a3", ".waits[0].values.paused"), "true");
    control("a1", CONTROL_RETRY);
    limit(LIMIT_RESUME, "a");
    assert_string_equal(begun(), "a1");
    control("a2", CONTROL_CANCEL);

    limit(LIMIT_PAUSE, "");
    finish("a1");
    assert_int_equal(driver_control("a1", fork), PAWL_OK);
    limit(LIMIT_RESUME, "");
    assert_string_equal(begun(), "copy");
    finish("copy");
    assert_string_equal(begun(), "a3");
}

static void test_a_changed_limit_applies_to_waiting_runs(void **state)
{
    (void)state;
    enum { TEAMS = 300 }; /* more than one decision reviews */
    driven.misses_rows = false;
    driver_deploy(DRIVER_HEAD("job", "1.0.0", "") ONE_STEP);
    limit(LIMIT_PAUSE, "");
    for (int i = 0; i < 3 * TEAMS; i++)
        driver_start("job", text("w%d", i), text("{\"team\": %d}", i % TEAMS));

    limit(LIMIT_SET, "{'key': '.team', 'each': {'running': 1}}");
    assert_int_equal(driven.handout_count, 0);
    limit(LIMIT_RESUME, "");
    assert_int_equal(driven.handout_count, TEAMS);
    limit(LIMIT_SET, "{'key': '.team', 'each': {'running': 2}}");
    assert_int_equal(driven.handout_count, 2 * TEAMS);
    limit(LIMIT_REMOVE, "");
    assert_int_equal(driven.handout_count, 3 * TEAMS);

    for (int i = 0; i < 3 * TEAMS; i++)
        finish(text("w%d", i));
    assert_null(world_first(&driven, TABLE_LIMIT));
    assert_null(world_first(&driven, TABLE_LANE));
    assert_null(world_first(&driven, TABLE_TURN));
}

static void test_a_release_replaces_the_declared_limit(void **state)
{
    (void)state;
    driver_deploy(JOB(ONE_BY_TEAM));
    for (int i = 1; i <= 4; i++)
        start(text("a%d", i));
    assert_int_equal(try_limit(LIMIT_REMOVE, ""), PAWL_E_CONFLICT);

    limit(LIMIT_SET, "{'running': 2}");
    assert_string_equal(begun(), "a1 a2");
    limit(LIMIT_REMOVE, "");
    finish("a1");
    assert_string_equal(begun(), "");

    driver_deploy(DRIVER_HEAD("job", "2.0.0", "") ONE_STEP);
    assert_string_equal(begun(), "a3 a4");
}

#define CHILD(name)                                                                                \
    "{ run: { workflow: { namespace: test, name: " name ", version: latest, "                      \
    "input: { team: '${ .next.team }', next: '${ .next.next }' } } } }"

static void test_a_child_never_waits_for_its_ancestor(void **state)
{
    (void)state;
    driver_deploy(LIMITED("job", "1.0.0", ONE_BY_TEAM) //
                  "do:\n"
                  "- down: { if: .next, do: [ { call: " CHILD("middle") " } ], then: end }\n"
                                                                        "- a: { call: work }\n");
    driver_deploy(STANDARD_HEAD("middle", "1.0.0") "do: [ { call: " CHILD("job") " } ]\n");

    driver_start("job", "same", json_text("{'team': 'a', 'next': {'next': {'team': 'a'}}}"));
    assert_json(driver_show("same", "[.status, (.fault.detail | test(\"its ancestor 'same'\"))]"),
                "['faulted',true]");

    /* It does wait for a run that is no ancestor. */
    start("b1");
    driver_start("job", "other", json_text("{'team': 'a', 'next': {'next': {'team': 'b'}}}"));
    assert_string_equal(begun(), "b1");
    finish("b1");
    finish(begun());
    assert_json(driver_show("other", ".status"), "'completed'");

    limit(LIMIT_SET, "{'running': 1, 'key': '.team'}");
    driver_start("job", "all", json_text("{'team': 'a', 'next': {'next': {'team': 'b'}}}"));
    assert_json(driver_show("all", ".status"), "'faulted'");

    limit(LIMIT_SET, "{'key': '.team', 'each': {'running': 2}}");
    driver_start("job", "room", json_text("{'team': 'a', 'next': {'next': {'team': 'a'}}}"));
    finish(begun());
    assert_json(driver_show("room", ".status"), "'completed'");
}

static void test_a_parent_retries_its_child_when_a_slot_is_free(void **state)
{
    (void)state;
    driver_deploy(JOB(ONE_BY_TEAM));
    driver_deploy(STANDARD_HEAD("middle", "1.0.0") "do: [ { call: " CHILD("job") " } ]\n");
    driver_start("middle", "p", json_text("{'next': {'team': 'a'}}"));
    const char *child = begun();
    start("a1");
    end_step(child, REPORT_FAILED);
    assert_string_equal(begun(), "a1");

    control("p", CONTROL_RETRY);
    assert_string_equal(begun(), "");
    assert_json(driver_show("p", ".fault.detail | test(\"no free slot\")"), "true");

    finish("a1");
    control("p", CONTROL_RETRY);
    assert_string_equal(begun(), child);
}

static void test_a_defect_in_one_run_stops_no_other(void **state)
{
    (void)state;
    driver_deploy(JOB(ONE_BY_TEAM));
    for (int i = 1; i <= 3; i++)
        start(text("a%d", i));
    const struct command terminate = {.kind = CMD_CONTROL,
                                      .request = world_id(1),
                                      .control = {.act = CONTROL_TERMINATE,
                                                  .namespace_name = space,
                                                  .workflow_id = BYTES_LITERAL("a1")}};
    assert_int_equal(world_decide(&driven, &terminate)->rejection, PAWL_OK);

    const struct defect defect = {
        .run = world_run(&driven, "test", "a2"), .cause = "a test", .at_us = driven.now_us};
    const struct command admission = {
        .kind = CMD_TIMER_FIRE,
        .timer_key = arena_copy(&driven.lasting, world_first(&driven, TABLE_TIMER)->key)};
    driven.defect = &defect;
    assert_int_equal(world_decide(&driven, &admission)->rejection, PAWL_OK);
    driven.defect = NULL;
    driver_advance_ms(0);
    assert_string_equal(begun(), "a1 a3");

    control("a2", CONTROL_RETRY);
    assert_string_equal(begun(), "");
    finish("a3");
    assert_string_equal(begun(), "a2");
}

static void test_scheduled_runs_wait(void **state)
{
    (void)state;
    driver_deploy(JOB("{ running: 1 }") "schedule: { every: PT1S }\n");
    driver_advance_ms(3500);
    assert_json(shown("[.running, .waiting]"), "[1,2]");

    finish(begun());
    assert_json(shown("[.running, .waiting]"), "[1,1]");
}

static void test_a_continuation_keeps_the_slot(void **state)
{
    (void)state;
    driver_deploy(DRIVER_HEAD("fn", "1.0.0",
                              ", metadata: { pawl: { runLimit: " ONE_BY_TEAM
                              " } }") "do: [ { function: { call: pawl.code } } ]\n");
    for (int i = 1; i <= 3; i++)
        driver_start("fn", text("a%d", i), "{\"team\": \"a\"}");
    assert_string_equal(begun(), "a1");

    /* The new input has no team. */
    turn("a1", START COMMAND("'continue', 'value': 2"), "");
    assert_string_equal(begun(), "a1");
    control("a2", CONTROL_CANCEL);
    assert_json(driver_show("a2", ".status"), "'cancelled'");
    assert_string_equal(begun(), "");

    turn("a1", START RETURN(1), "");
    assert_string_equal(begun(), "a3");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        SLOTS_TEST(test_runs_of_a_key_begin_in_order),
        SLOTS_TEST(test_keys_take_turns_by_weight),
        SLOTS_TEST(test_new_keys_starve_no_old_one),
        SLOTS_TEST(test_the_newest_start_sets_the_number),
        SLOTS_TEST(test_bad_settings_and_inputs_are_rejected),
        SLOTS_TEST(test_a_waiting_run_is_cancelled_paused_and_migrated),
        SLOTS_TEST(test_a_waiting_run_keeps_its_id_and_signals),
        SLOTS_TEST(test_a_run_needs_its_id_before_its_slot),
        SLOTS_TEST(test_a_retry_or_fork_needs_a_free_slot),
        SLOTS_TEST(test_a_changed_limit_applies_to_waiting_runs),
        SLOTS_TEST(test_a_release_replaces_the_declared_limit),
        SLOTS_TEST(test_a_child_never_waits_for_its_ancestor),
        SLOTS_TEST(test_a_parent_retries_its_child_when_a_slot_is_free),
        SLOTS_TEST(test_a_defect_in_one_run_stops_no_other),
        SLOTS_TEST(test_scheduled_runs_wait),
        SLOTS_TEST(test_a_continuation_keeps_the_slot),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
