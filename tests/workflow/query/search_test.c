/* Searches for changed attributes, for tasks, for parents and for workflow IDs. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "tests/workflow/support/driver.h"
#include "tests/workflow/support/old_rows.h"
#include "workflow/query/scan/source.h"

#define D(name, tasks)   STANDARD_HEAD(name, "1.0.0") "do: [ " tasks " ]\n"
#define MARK(name, with) "{ " name ": { call: pawl.attributes, with: { " with " } } }"
#define WORK(name)       "{ " name ": { call: work } }"
#define CHILD(name, more)                                                                          \
    "{ " name ": { run: { workflow: { namespace: test, name: leaf, version: latest }" more " } } " \
    "}"
#define STAGES                                                                                     \
    DRIVER_HEAD("d", "1.0.0",                                                                      \
                ", metadata: { pawl: { defaults: standard, "                                       \
                "attributes: { stage: new, due: true, shop: 1 } } }")                              \
    "do: [ " WORK("a") ", " MARK("b", "stage: paid, due: null, total: '${ . }'") ", " WORK(        \
        "c") ", " MARK("d", "stage: sent") " ]\n"

static const char *find(const char *query, const char *program)
{
    const struct msg_list list = {.namespace_name = BYTES_LITERAL("test"),
                                  .query = bytes_string(query)};
    return driver_ask(REQUEST_FIND, &schema_list, &list, program);
}

#define assert_found(query, ids)                                                                   \
    assert_string_equal(find(query, "[.instances[].workflowId] | sort | join(\" \")"),             \
                        "\"" ids "\"")
#define assert_count(query, count_and_scans)                                                       \
    assert_string_equal(find(query, "[(.instances | length), .scans]"), count_and_scans)

static void start(const char *definition, const char *id)
{
    driver_advance_ms(1);
    driver_start(definition, id, "40");
}

static void control(const char *id, enum control_act act)
{
    assert_int_equal(driver_control(id, (struct msg_control){.act = (uint8_t)act}), PAWL_OK);
}

static void sweep(void)
{
    const struct view view = world_view(&driven);
    struct command command = {.kind = CMD_FORGET};
    struct bytes after;
    assert_int_equal(wf_expired(&view, driven.now_us, bytes_of(NULL, 0), &driven.lasting,
                                &command.expired, &after),
                     PAWL_OK);
    assert_int_equal(driver_decide(command), PAWL_OK);
}

static void test_a_search_follows_the_changes(void **state)
{
    (void)state;
    driver_deploy(STAGES);
    start("d", "idle");
    start("d", "w");
    driver_complete();
    assert_found("stage = paid and total > 10 and shop = 1", "w");
    assert_found("stage = new", "idle");
    assert_found("due = true", "idle");
    assert_found("due != true", "w");
    assert_count("stage > a", "[2,false]");
    driver_complete();
    assert_found("stage = paid", "");
    assert_string_equal(driver_feed("[.events[].attributes.stage | values]"),
                        "[\"new\",\"new\",\"sent\"]");
    assert_string_equal(find("stage = sent", ".instances[0].attributes"),
                        "{\"shop\":1,\"total\":40,\"stage\":\"sent\"}");
    assert_string_equal(driver_show("w", "[.output, .attributes.stage]"), "[40,\"sent\"]");
    assert_string_equal(
        driver_history("w", "[.events[] | select(.detail == \"pawl.attributes\")][0].value"),
        "{\"stage\":\"paid\",\"due\":null,\"total\":40}");
}

static void test_a_fork_has_the_attributes_of_its_step_and_deletion_leaves_none(void **state)
{
    const struct msg_control fork = {
        .act = CONTROL_FORK, .task = BYTES_LITERAL("c"), .new_id = BYTES_LITERAL("f")};
    (void)state;
    driver_deploy(STAGES);
    start("d", "w");
    driver_complete();
    driver_complete();
    assert_int_equal(driver_control("w", fork), PAWL_OK);
    assert_found("stage = paid", "f");
    driver_complete();
    control("w", CONTROL_DELETE);
    control("f", CONTROL_DELETE);
    sweep();
    assert_null(world_first(&driven, TABLE_SEARCH));
}

static void test_a_bad_change_fails_the_task_and_changes_nothing(void **state)
{
    (void)state;
    driver_deploy(D("list", MARK("a", "good: 1, bad: '${ [.] }'")));
    driver_deploy(D("long", MARK("a", "first: '${ \"x\" * 3000 }'") ", " MARK(
                                "b", "good: 1, second: '${ \"x\" * 3000 }'")));
    start("list", "list");
    start("long", "long");
    assert_non_null(strstr(driver_show("list", ".fault"), "the attribute 'bad'"));
    assert_non_null(strstr(driver_show("long", ".fault"), "4096 bytes"));
    assert_found("good = 1", "");
    assert_found("first = x*", "long");
}

static void test_rejections(void **state)
{
    (void)state;
    driver_assert_rejected(D("d", "{ a: { call: pawl.attributes } }"), "needs 'with'");
    driver_assert_rejected(D("d", MARK("a", "status: x")), "not a valid attribute name");
    driver_assert_rejected(D("d", MARK("a", "items: [ 1 ]")), "must be a string");
    driver_assert_rejected(D("d", "{ a: { call: pawl.attributes, with: { a: 1 }, metadata: { pawl: "
                                  "{ compensate: { call: undo } } } } }"),
                           "metadata.pawl");
}

static enum pawl_error batch_start(const char *query)
{
    const struct msg_batch batch = {.namespace_name = BYTES_LITERAL("test"),
                                    .act = BATCH_BEGIN,
                                    .query = bytes_string(query),
                                    .control = {.act = CONTROL_TERMINATE}};
    return driver_decide((struct command){.kind = CMD_BATCH, .batch = batch});
}

static void test_a_task_matches_every_branch_and_what_encloses_it(void **state)
{
    (void)state;
    driver_deploy(
        D("d", WORK("first") ", { both: { fork: { branches: [ { rest: { wait: P1D } }, " WORK(
                   "charge") " ] } } }"));
    driver_deploy(D("bad", "{ charge: { set: '${ error }' } }"));
    driver_deploy(D("done", "{ charge: { set: { a: 1 } } }"));
    start("d", "early");
    start("d", "late");
    driver_complete();
    start("bad", "failed");
    start("done", "done");
    assert_found("@task = charge and status != faulted", "late");
    assert_found("@task = charge and status = faulted", "failed");
    assert_found("@task = both and @task = rest", "late");
    assert_found("@task = /do/0/first", "early");
    assert_found("@task in (fir*, rest)", "early late");
    assert_found("@task != charge", "done early");
    assert_count("@task = d", "[0,true]");
}

static void test_a_finished_branch_is_at_no_task(void **state)
{
    (void)state;
    driver_deploy(
        D("d", "{ both: { fork: { branches: [ { rest: { wait: P1D } }, { work: { do: [ " WORK(
                   "charge") " ] } } ] } } }"));
    start("d", "w");
    driver_complete();
    assert_found("@task = rest", "w");
    assert_found("@task in (charge, work)", "");
}

#define LOOP(body)                                                                                 \
    "{ each: { for: { in: '[1, 2, 3]' }, metadata: { pawl: { concurrency: 2 } }, do: [ " body      \
    " ] } }"

static void test_concurrent_items_share_attributes_and_are_found(void **state)
{
    (void)state;
    driver_deploy(D("leaf", "{ a: { set: { a: 1 } } }"));
    driver_deploy(
        D("d", LOOP(MARK("m", "item: '${ $item }'") ", " CHILD("c", "") ", " WORK("pay"))));
    start("d", "p");
    assert_found("item = 2 and @task = each and @task = pay", "p");
    assert_found("item = 1 or @task = m", "");
    assert_count("@parent = p", "[2,false]");
    driver_complete();
    assert_found("item = 3", "p");
    assert_found("item = 2", "");
    assert_count("@parent = p", "[3,false]");
}

static void test_a_long_history_is_replaced_by_a_scan(void **state)
{
    (void)state;
    driven.is_checked_inside = false;
    driver_deploy(D("leaf", "{ a: { set: { a: 1 } } }"));
    driver_deploy(D("d", CHILD("c", "") ", { w: { wait: PT1S, then: w } }"));
    start("d", "p");
    driver_advance_ms(9000000);
    assert_count("@parent = p", "[1,false]");
    driver_advance_ms(1000000);
    assert_count("@parent = p", "[1,true]");
}

static void test_a_batch_checks_the_task_again(void **state)
{
    struct list steps;
    (void)state;
    driver_deploy(D("d", WORK("first") ", " WORK("second")));
    start("d", "stays");
    start("d", "moves");
    assert_int_equal(batch_start("@task = first"), PAWL_OK);
    const struct view view = world_view(&driven);
    assert_int_equal(wf_batch_plan(driven.engine, &view, driven.now_us, (struct list){NULL, 0},
                                   &(struct id128){{0}}, &driven.lasting, &steps),
                     PAWL_OK);
    driver_complete();
    driver_advance_ms(2000);
    for (size_t i = 0; i < steps.count; i++)
        assert_int_equal(
            driver_decide((struct command){.kind = CMD_BATCH_STEP,
                                           .batch_step = ((struct batch_step *)steps.elements)[i]}),
            PAWL_OK);
    assert_found("status = terminated", "stays");
}

static void test_children_are_found_by_their_parent(void **state)
{
    char by_run[64];
    (void)state;
    driver_deploy(D("leaf", "{ a: { set: { a: 1 } } }"));
    driver_deploy(D("d", CHILD("a", "") ", " CHILD("b", ", await: false")));
    start("d", "other");
    start("d", "p");
    start("d", "p");
    snprintf(by_run, sizeof by_run, "@parent = %s", driver_show("p", ".run"));
    assert_count("@parent = p", "[4,false]");
    assert_count(by_run, "[2,false]");
    assert_count("@parent = nobody", "[0,false]");
    assert_count("@parent = o*", "[2,true]");
    assert_count("@parent != p", "[5,true]");
    control("p", CONTROL_DELETE);
    sweep();
    assert_count(by_run, "[2,true]");
    assert_count("@parent = p", "[2,false]");
}

static void test_every_run_of_an_id_is_found_without_a_scan(void **state)
{
    char by_request[64];
    (void)state;
    driver_deploy(D("d", "{ a: { set: { a: 1 } } }"));
    start("d", "");
    snprintf(by_request, sizeof by_request, "@workflowId = %s",
             find("", ".instances[0].workflowId"));
    start("d", "other");
    for (int i = 0; i < 3; i++)
        start("d", "w");
    assert_count("@workflowId = w", "[3,false]");
    assert_count(by_request, "[1,false]");
    assert_count("@workflowId in (other, nobody)", "[1,false]");
    control("w", CONTROL_DELETE);
    sweep();
    assert_count("@workflowId = w", "[2,false]");
    start("d", "w");
    assert_count("@workflowId = w", "[3,false]");
}

static const char *find_everywhere(const char *query)
{
    const struct msg_list list = {.query = bytes_string(query)};
    return driver_ask(REQUEST_FIND, &schema_list, &list, "[(.instances | length), .scans]");
}

static void test_an_id_is_found_in_all_namespaces_without_a_scan(void **state)
{
    char name[16], source[256];
    (void)state;
    driver_deploy(D("leaf", "{ a: { set: { a: 1 } } }"));
    driver_deploy(D("d", CHILD("a", "")));
    start("d", "w");
    start("d", "w");
    assert_string_equal(find_everywhere("@parent = w"), "[2,false]");
    for (int i = 1; i <= SPACES_MAX; i++) {
        snprintf(name, sizeof name, "n%d", i);
        snprintf(source, sizeof source,
                 "document: { dsl: '1.0.3', namespace: %s, name: d, version: '1.0.0' }\n"
                 "do: [ { a: { set: { a: 1 } } } ]",
                 name);
        driver_deploy(source);
        const struct msg_start elsewhere = {.namespace_name = bytes_string(name),
                                            .definition = BYTES_LITERAL("d"),
                                            .workflow_id = BYTES_LITERAL("w"),
                                            .input = value_null};
        if (i <= 2)
            assert_int_equal(driver_decide((struct command){.kind = CMD_START, .start = elsewhere}),
                             PAWL_OK);
        if (i == SPACES_MAX - 1)
            assert_string_equal(find_everywhere("@workflowId = w"), "[4,false]");
    }
    assert_string_equal(find_everywhere("@workflowId = w"), "[4,true]");
}

static void test_queued_runs_are_found_by_their_id(void **state)
{
    const struct msg_start queued = {.namespace_name = BYTES_LITERAL("test"),
                                     .definition = BYTES_LITERAL("d"),
                                     .workflow_id = BYTES_LITERAL("w"),
                                     .input = value_null,
                                     .on_conflict = ON_CONFLICT_QUEUE};
    (void)state;
    driver_deploy(D("d", WORK("a")));
    for (int i = 0; i < 3; i++)
        assert_int_equal(driver_decide((struct command){.kind = CMD_START, .start = queued}),
                         PAWL_OK);
    assert_found("@task = a", "w");
    for (int i = 0; i < 3; i++) {
        assert_count("@workflowId = w", "[3,false]");
        driver_complete();
    }
    assert_count("@workflowId = w and status = completed", "[3,false]");
}

static void test_runs_from_before_the_index_are_scanned(void **state)
{
    (void)state;
    /* Version 9 has finished two runs of `d` with the ID `w`. */
    old_rows_load(&driven, "runs-of-one-id");
    assert_count("@workflowId = w", "[2,true]");
    start("d", "w");
    start("d", "w");
    assert_count("@workflowId = w", "[4,true]");
}

static void test_old_words_are_rejected_but_a_stored_batch_keeps_them(void **state)
{
    static const char *const queries[] = {"id = a", "Started > 1h ago", "not ended < 1h ago",
                                          "status in (paused, FAILED)"};
    struct list steps;
    (void)state;
    driver_deploy(D("d", WORK("first")));
    start("d", "a");
    start("d", "b");
    driven.level = 16;
    assert_int_equal(batch_start("id = a and started > 1h ago and status != failed"), PAWL_OK);

    driven.level = 17;
    for (size_t i = 0; i < sizeof queries / sizeof queries[0]; i++)
        assert_int_equal(batch_start(queries[i]), PAWL_E_INVALID);

    const struct view view = world_view(&driven);
    assert_int_equal(wf_batch_plan(driven.engine, &view, driven.now_us, (struct list){NULL, 0},
                                   &(struct id128){{0}}, &driven.lasting, &steps),
                     PAWL_OK);
    driver_advance_ms(2000);
    for (size_t i = 0; i < steps.count; i++)
        assert_int_equal(
            driver_decide((struct command){.kind = CMD_BATCH_STEP,
                                           .batch_step = ((struct batch_step *)steps.elements)[i]}),
            PAWL_OK);
    assert_found("status = terminated", "a");
}

static void skip_incident(const char *id, const char *actor, const char *reason)
{
    struct right admin = {.verb = VERB_ADMIN};
    const struct credential_row by = {.name = bytes_string(actor), .rights = {&admin, 1}};
    const struct command command = {.kind = CMD_CONTROL,
                                    .verb = VERB_CONTROL,
                                    .control = {.namespace_name = BYTES_LITERAL("test"),
                                                .workflow_id = bytes_string(id),
                                                .act = CONTROL_SKIP,
                                                .incident = 1,
                                                .reason = bytes_string(reason)}};
    start("d", id);
    driven.by = &by;
    assert_int_equal(driver_decide(command), PAWL_OK);
    driven.by = NULL;
}

static void test_equal_resolutions_share_an_audit_record_for_a_minute(void **state)
{
    (void)state;
    driver_deploy(D("d", "{ pay: { try: [ { stop: { raise: { error: { type: 'https://a.example/b', "
                         "status: 400 } } } } ], catch: { retry: { limit: { attempt: { count: 0 } "
                         "} } }, metadata: { pawl: { onFault: pause } } } }"));
    skip_incident("1", "a", "x");
    skip_incident("2", "b", "x");
    skip_incident("3", "a", "y");
    skip_incident("4", "a", "x");
    driver_advance_ms(60000);
    skip_incident("5", "a", "x");
    assert_string_equal(driver_ask(REQUEST_AUDIT, &schema_list, &(struct msg_list){.limit = 0},
                                   "[.acts[] | .by + .reason + (.count | tostring)] | join(\" \")"),
                        "\"ax1 ay1 bx1 ax2\"");
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, driver_setup, driver_teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_equal_resolutions_share_an_audit_record_for_a_minute),
        TEST(test_a_search_follows_the_changes),
        TEST(test_a_fork_has_the_attributes_of_its_step_and_deletion_leaves_none),
        TEST(test_a_bad_change_fails_the_task_and_changes_nothing),
        TEST(test_rejections),
        TEST(test_a_task_matches_every_branch_and_what_encloses_it),
        TEST(test_a_finished_branch_is_at_no_task),
        TEST(test_concurrent_items_share_attributes_and_are_found),
        TEST(test_a_long_history_is_replaced_by_a_scan),
        TEST(test_a_batch_checks_the_task_again),
        TEST(test_old_words_are_rejected_but_a_stored_batch_keeps_them),
        TEST(test_children_are_found_by_their_parent),
        TEST(test_every_run_of_an_id_is_found_without_a_scan),
        TEST(test_an_id_is_found_in_all_namespaces_without_a_scan),
        TEST(test_queued_runs_are_found_by_their_id),
        TEST(test_runs_from_before_the_index_are_scanned),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
