/* Limits that count runs. The worker's assignments show which runs have begun. */
#include <stdlib.h>
#include <string.h>

#include "proto/messages/peer_messages.h"
#include "tests/workflow/slots/jobs.h"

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
                "'incidents':[],'paused':false}]");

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

static enum pawl_error fork_as(const char *id, const char *task, const char *new_id)
{
    return driver_control(id, (struct msg_control){.act = CONTROL_FORK,
                                                   .task = bytes_string(task),
                                                   .new_id = bytes_string(new_id)});
}

static void test_retries_and_forks_wait_at_the_end_of_the_queue(void **)
{
    driver_deploy(JOB(ONE_BY_TEAM));
    for (int i = 1; i <= 4; i++)
        start(text("a%d", i));
    end_step("a1", REPORT_FAILED);
    end_step("a2", REPORT_FAILED);
    assert_string_equal(begun(), "a1 a2 a3");

    assert_int_equal(fork_as("a1", "a", "copy"), PAWL_OK);
    control("a2", CONTROL_RETRY);
    start("a5");
    assert_json(driver_show("a2", ".status"), "'waiting'");
    assert_json(driver_why("a2", "[.waits[] | .because, .values.holders]"), "['run-limit',['a3']]");
    assert_json(shown("[.running, .waiting]"), "[1,4]");

    const char *order = "", *id = "a3";
    for (int i = 0; i < 4; i++) {
        finish(id);
        id = begun();
        order = text("%s %s", order, id);
    }
    assert_string_equal(order, " a4 copy a2 a5");
    assert_int_equal(newest_step("a2").handout.attempt, 2);
}

static void test_a_waiting_retry_spends_no_time_and_can_be_replayed(void **)
{
    driver_deploy(LIMITED("job", "1.0.0", ONE_BY_TEAM) //
                  "do:\n"
                  "- both:\n"
                  "    timeout: { after: PT20S }\n"
                  "    fork:\n"
                  "      branches:\n"
                  "      - a: { call: work, timeout: { after: PT10S } }\n"
                  "      - nap: { wait: PT5S }\n"
                  "- b: { call: work }\n");
    start("a1");
    end_step("a1", REPORT_FAILED);
    start("a2");
    driver_advance_ms(5000);
    finish("a2");
    assert_string_equal(begun(), "a1 a2 a2");

    control("a1", CONTROL_RETRY);
    driver_advance_ms(3600000);
    finish("a2");
    assert_string_equal(begun(), "a1");
    assert_int_equal(newest_step("a1").handout.deadline_ms, driven.now_us / 1000 + 10000);
    driver_advance_ms(9000);
    finish("a1");
    assert_string_equal(begun(), "a1");

    /* The second fork replays both the retry's wait and that of the first fork. */
    assert_int_equal(fork_as("a1", "b", "copy"), PAWL_OK);
    finish("a1");
    assert_string_equal(begun(), "copy");
    assert_int_equal(fork_as("copy", "b", "again"), PAWL_OK);
    finish("copy");
    assert_string_equal(begun(), "again");

    /* Such a run's timeouts do fire later. */
    finish("again");
    start("a3");
    end_step("a3", REPORT_FAILED);
    limit(LIMIT_PAUSE, "");
    control("a3", CONTROL_RETRY);
    driver_advance_ms(60000);
    limit(LIMIT_RESUME, "");
    driver_advance_ms(10001);
    assert_json(driver_show("a3", "[.status, .fault.status]"), "['faulted',408]");
}

static void test_a_waiting_retry_is_paused_cancelled_and_terminated(void **)
{
    driver_deploy(LIMITED("job", "1.0.0", ONE_BY_TEAM) //
                  "do:\n"
                  "- a: { call: work, metadata: { pawl: { compensate: { call: undo } } } }\n"
                  "- b: { call: work }\n");
    for (int i = 1; i <= 4; i++)
        start(text("a%d", i));
    for (int i = 1; i <= 3; i++) {
        finish(text("a%d", i));
        end_step(text("a%d", i), REPORT_FAILED);
    }
    for (int i = 1; i <= 3; i++)
        control(text("a%d", i), CONTROL_RETRY);
    assert_string_equal(begun(), "a1 a1 a2 a2 a3 a3 a4");

    control("a1", CONTROL_PAUSE);
    control("a2", CONTROL_CANCEL);
    assert_string_equal(begun(), "a2"); /* its compensation needs no slot */
    control("a3", CONTROL_TERMINATE);
    finish("a2");
    finish("a4");
    finish("a4");
    assert_string_equal(begun(), "a4");
    assert_json(shown("[.running, .waiting]"), "[0,0]");

    control("a1", CONTROL_RESUME);
    assert_string_equal(begun(), "a1");
    finish("a1");
    assert_null(world_first(&driven, TABLE_TURN));
}

static void test_a_retried_function_waits(void **)
{
    driver_deploy(DRIVER_HEAD("fn", "1.0.0",
                              ", metadata: { pawl: { runLimit: " ONE_BY_TEAM
                              " } }") "do: [ { function: { call: pawl.code } } ]\n");
    for (int i = 1; i <= 2; i++)
        driver_start("fn", text("a%d", i), "{\"team\": \"a\"}");
    end_step("a1", REPORT_FAILED);
    control("a1", CONTROL_GIVE_UP);
    assert_string_equal(begun(), "a1 a2");

    control("a1", CONTROL_RETRY);
    assert_string_equal(begun(), "");
    turn("a2", START RETURN(1), "");
    assert_string_equal(begun(), "a1");
}

static void test_a_retry_cannot_wait_before_the_upgrade_is_final(void **)
{
    driven.level = OLDEST_LEVEL;
    driver_deploy(JOB(ONE_BY_TEAM));
    start("a1");
    start("a2");
    end_step("a1", REPORT_FAILED);
    assert_rejected(act("a1", CONTROL_RETRY), REASON_LIMIT_FULL, "upgrade is final");
    assert_rejected(fork_as("a1", "a", "copy"), REASON_LIMIT_FULL, "upgrade is final");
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

static void test_an_operator_overrides_the_declared_limit(void **)
{
    driver_deploy(JOB(ONE_BY_TEAM));
    for (int i = 1; i <= 4; i++)
        start(text("a%d", i));
    assert_int_equal(try_limit(LIMIT_REMOVE, ""), PAWL_E_CONFLICT);

    limit(LIMIT_SET, "{'key': '.tema', 'each': {'running': 2}}"); /* the runs keep their key */
    assert_string_equal(begun(), "a1 a2");
    limit(LIMIT_REMOVE, "");
    finish("a1");
    assert_string_equal(begun(), "");
    finish("a2");
    assert_string_equal(begun(), "a3");
}

static enum pawl_error start_version(const char *id, const char *version, const char *input)
{
    const struct msg_start message = {.namespace_name = space,
                                      .definition = BYTES_LITERAL("job"),
                                      .version = bytes_string(version),
                                      .workflow_id = bytes_string(id),
                                      .input = json(input)};
    return driver_decide((struct command){.kind = CMD_START, .start = message});
}

/* The backlog may also be one that the previous release of pawl has stored. */
static void backlog_check(const char *first, const char *second, uint32_t level)
{
    assert_int_equal(setup(nullptr), 0);
    driven.level = level;
    driver_deploy(first);
    for (int i = 1; i <= 3; i++)
        assert_int_equal(start_version(text("a%d", i), "1.0.0", "{'team': 'a', 'max': 1}"),
                         PAWL_OK);
    driven.level = RELEASE_LEVEL;
    driver_deploy(second);
    assert_int_equal(start_version("a4", "1.0.0", "{'team': 'a', 'max': 1}"), PAWL_OK);
    assert_json(shown("[.running, .waiting]"), "[1,3]");

    for (int i = 1; i <= 4; i++) {
        assert_string_equal(begun(), text("a%d", i));
        finish(text("a%d", i));
    }
    assert_null(world_first(&driven, TABLE_TURN));

    /* The limit of the old version returns even if the newest has none. */
    assert_int_equal(start_version("a5", "1.0.0", "{'team': 'a', 'max': 1}"), PAWL_OK);
    assert_int_equal(start_version("a6", "1.0.0", "{'team': 'a', 'max': 1}"), PAWL_OK);
    assert_string_equal(begun(), "a5");
    assert_int_equal(driver_teardown(nullptr), 0);
}

static void test_a_release_neither_frees_a_backlog_nor_rejects_old_starts(void **)
{
    static const char *const firsts[] = {JOB(ONE_BY_TEAM), JOB("{ running: 1 }"),
                                         JOB("{ key: .team, each: { runningFrom: .max } }")};
    static const char *const seconds[] = {
        LIMITED("job", "1.1.0", "{ key: .organisation, each: { running: 1 } }") ONE_STEP,
        LIMITED("job", "1.1.0", "{ key: .team, each: { runningFrom: .plan } }") ONE_STEP,
        LIMITED("job", "1.1.0", "{ running: 9, key: .team, each: { running: 5 } }") ONE_STEP,
        STANDARD_HEAD("job", "1.1.0") ONE_STEP};
    for (size_t i = 0; i < 3 * 4 * 2; i++)
        backlog_check(firsts[i % 3], seconds[i / 3 % 4], i < 12 ? RELEASE_LEVEL : OLDEST_LEVEL);
}

static void test_versions_share_the_slots_and_the_queue_of_a_key(void **)
{
    driver_deploy(STANDARD_HEAD("job", "0.9.0") ONE_STEP);
    driver_deploy(JOB(ONE_BY_TEAM));
    driver_deploy(LIMITED("job", "1.1.0", "{ key: .org, each: { runningFrom: .max } }") ONE_STEP);
    assert_int_equal(start_version("old1", "1.0.0", "{'team': 'a'}"), PAWL_OK);
    assert_int_equal(start_version("old2", "1.0.0", "{'team': 'a'}"), PAWL_OK);
    for (int i = 1; i <= 3; i++)
        assert_int_equal(start_version(text("new%d", i), "1.1.0", "{'org': 'a', 'max': 3}"),
                         PAWL_OK);
    assert_int_equal(start_version("old3", "1.0.0", "{'team': 'a'}"), PAWL_OK);
    assert_int_equal(start_version("free", "0.9.0", "{}"), PAWL_OK);
    assert_string_equal(begun(), "old1 free");

    finish("old1");
    assert_string_equal(begun(), "old2 new1 new2");
    finish("old2");
    assert_string_equal(begun(), "new3");
    finish("new1");
    finish("new2");
    assert_string_equal(begun(), "");
    assert_json(driver_why("old3", ".waits[0].says | test(\"limit is 1, with 1 running\")"),
                "true");

    /* The run behind a cancelled one is judged by its own limit. */
    assert_int_equal(start_version("new4", "1.1.0", "{'org': 'a', 'max': 3}"), PAWL_OK);
    control("old3", CONTROL_CANCEL);
    assert_string_equal(begun(), "new4");
}

static void test_a_higher_total_starves_no_older_run(void **)
{
    driver_deploy(JOB("{ running: 1, key: .team }"));
    start("a1");
    start("b1");
    driver_deploy(LIMITED("job", "1.1.0", "{ running: 3, key: .team }") ONE_STEP);
    start("c1");
    start("d1");
    start("e1");
    assert_string_equal(begun(), "a1");

    finish("a1");
    assert_string_equal(begun(), "b1 c1 d1");
}

static void test_a_schedule_whose_input_lacks_the_key_is_rejected(void **)
{
    driver_assert_rejected(JOB(ONE_BY_TEAM) "schedule: { every: PT1S }\n", "nothing was deployed");

    driver_deploy(JOB(ONE_BY_TEAM));
    struct command set = {.kind = CMD_SCHEDULE,
                          .schedule = {.namespace_name = space,
                                       .definition = BYTES_LITERAL("job:a"),
                                       .act = SCHEDULE_SET,
                                       .settings = json("{'everyMs': 60000}")}};
    assert_rejected(driver_decide(set), REASON_LIMIT_INPUT_INVALID, "nothing was changed");
    set.schedule.settings = json("{'everyMs': 60000, 'input': {'team': 'a'}}");
    assert_int_equal(driver_decide(set), PAWL_OK);
}

static void test_why_names_the_incidents_that_block_a_run(void **)
{
    driver_deploy(DRIVER_HEAD("job", "1.0.0", ", metadata: { pawl: { runLimit: " ONE_BY_TEAM " } }")
                      ONE_STEP);
    start("a1");
    start("a2");
    assert_int_equal(try_start("a1", "{'team': 'a'}", ON_CONFLICT_QUEUE), PAWL_OK);
    end_step("a1", REPORT_FAILED);
    assert_json(driver_why("a2", ".waits[0].values.incidents"),
                "[{'workflowId':'a1','incident':1}]");
    assert_json(driver_why("a2", ".waits[0].says | test(\"incident 1: fault at /do/0/a\")"),
                "true");

    struct msg_target queued = {.namespace_name = space};
    const char *next = driver_show("a1", ".nextRun");
    assert_true(id128_parse(bytes_of(next + 1, 36), &queued.run));
    const struct view view = world_view(&driven);
    struct bytes why;
    assert_int_equal(wf_query(driven.engine, &view, REQUEST_WHY,
                              codec_encode_in(&driven.lasting, &schema_target, &queued),
                              &driven.lasting, &why, nullptr, &(struct pawl_diag){}),
                     PAWL_OK);
    struct why found;
    assert_int_equal(codec_decode(&schema_why, why, &driven.lasting, &found, nullptr), PAWL_OK);
    const struct wait *wait = found.waits.elements;
    assert_non_null(strstr(arena_string(&driven.lasting, wait->detail), "incident 1: fault"));
}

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

static void test_a_retried_child_waits_for_a_slot(void **state)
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
    finish("a1");
    assert_string_equal(begun(), child);
    finish(child);
    assert_json(driver_show("p", ".status"), "'completed'");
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
        SLOTS_TEST(test_retries_and_forks_wait_at_the_end_of_the_queue),
        SLOTS_TEST(test_a_waiting_retry_spends_no_time_and_can_be_replayed),
        SLOTS_TEST(test_a_waiting_retry_is_paused_cancelled_and_terminated),
        SLOTS_TEST(test_a_retried_function_waits),
        SLOTS_TEST(test_a_retry_cannot_wait_before_the_upgrade_is_final),
        SLOTS_TEST(test_a_changed_limit_applies_to_waiting_runs),
        cmocka_unit_test(test_a_release_neither_frees_a_backlog_nor_rejects_old_starts),
        SLOTS_TEST(test_an_operator_overrides_the_declared_limit),
        SLOTS_TEST(test_versions_share_the_slots_and_the_queue_of_a_key),
        SLOTS_TEST(test_a_higher_total_starves_no_older_run),
        SLOTS_TEST(test_a_schedule_whose_input_lacks_the_key_is_rejected),
        SLOTS_TEST(test_why_names_the_incidents_that_block_a_run),
        SLOTS_TEST(test_a_child_never_waits_for_its_ancestor),
        SLOTS_TEST(test_a_retried_child_waits_for_a_slot),
        SLOTS_TEST(test_a_defect_in_one_run_stops_no_other),
        SLOTS_TEST(test_scheduled_runs_wait),
        SLOTS_TEST(test_a_continuation_keeps_the_slot),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
