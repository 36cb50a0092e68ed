/* A step that fails after it has taken effect, or may have, is compensated. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "proto/messages/remote_messages.h"
#include "tests/workflow/support/old_rows.h"
#include "tests/workflow/support/world.h"
#include "workflow/rows/find.h"

#define PAWL(with, more) "metadata: { pawl: { compensate: { call: refund" with " }" more " } }"
#define BY_INPUT         PAWL("", "")
#define BY_OUTPUT        PAWL(", with: { id: '${ $output.id }' }", "")
#define ALSO_UNKNOWN                                                                               \
    PAWL(", with: { id: '${ $output.id }' }", ", compensateOn: [completed, unknown]")
#define CHARGE       "{ a: { call: charge } }"
#define SECOND_FAILS "{ a: { call: charge, output: { as: 'if $index == 1 then error end' } } }"
#define FIRST_FAILS  "{ a: { call: charge, output: { as: 'if $index == 0 then error end' } } }"
#define SPOILT       "{ b: { call: charge, output: { as: error } } }"
#define ITEMS        "for: { in: [1, 2] }, metadata: { pawl: { "
#define FUNCTIONS                                                                                  \
    "use: { functions: {\n%s"                                                                      \
    "  shaped: { call: charge, output: { as: error } },\n"                                         \
    "  checked: { do: [ { a: { call: charge } } ], output: { schema: { document: { not: {} } } } " \
    "},\n"                                                                                         \
    "  nested: { call: shaped, output: { as: . } },\n"                                             \
    "  plain: { call: charge, output: { as: . } },\n"                                              \
    "  inner: { do: [ { a: { call: charge, " BY_INPUT " } }, { b: { set: '${ error }' } } ] },\n"  \
    "  listed: { do: [ { a: { do: [ { b: { call: charge } } ] } } ] },\n"                          \
    "  last: { do: [ { a: { call: charge, output: { as: error } } } ] },\n"                        \
    "  looped: { for: { in: [1, 2] }, do: [ { a: { call: charge, output: { as: error } } } ] },\n" \
    "  partial: { do: [ { a: { call: charge, output: { as: error } } }, { b: { call: ship } } ] "  \
    "} } }\n"
/* Some of these need the newest cluster version. */
static const char loops_and_forks[] =
    "  twice: { for: { in: [1, 2] }, do: [ " SECOND_FAILS " ] },\n"
    "  thrice: { for: { in: [1, 2, 3] }, do: [ " SECOND_FAILS " ] },\n"
    "  deep: { for: { in: [1] }, do: [ { i: { call: twice } } ] },\n"
    "  again: { for: { in: [1, 2] }, do: [ { i: { call: twice } } ] },\n"
    "  each: { for: { in: [1, 2] }, do: [ " CHARGE " ] },\n"
    "  lanes: { " ITEMS "concurrency: 2 } }, do: [ " SECOND_FAILS " ] },\n"
    "  lane: { " ITEMS "concurrency: 1 } }, do: [ " FIRST_FAILS " ] },\n"
    "  summed: { " ITEMS "collect: 'if $index == 1 then error end' } }, do: [ " CHARGE " ] },\n"
    "  unsummed: { " ITEMS "collect: error } }, do: [ " CHARGE " ] },\n"
    "  joined: { fork: { branches: [ " CHARGE ", " SPOILT " ] } },\n"
    "  ahead: { fork: { branches: [ " SPOILT ", { c: { wait: PT1H } } ] } },\n"
    "  raced: { fork: { compete: true, branches: [ " SPOILT ", { c: { wait: PT1H } } ] } },\n";

enum attempt { COMPLETES, IS_UNDELIVERABLE, FAILS, IS_LOST, IS_HANDED_OVER, IS_RETURNED };
/* INCIDENT: the refund lacks its arguments. ASKED: an operator decides whether it runs. */
enum fate { KEPT, REFUNDED, INCIDENT, ASKED };

struct example {
    const char *task;
    enum fate fate;
    enum attempt attempts[2]; /* of `charge` */
};

static const struct bytes test = BYTES_INITIAL("test"), workflow_id = BYTES_INITIAL("w");
static struct world world;
static size_t reported_count, charge_count, refund_count;

static void decide(struct command command)
{
    command.request = world_id(world.index + 100);
    if (command.kind == CMD_CONTROL)
        world_past(&world, &command);
    if (world_decide(&world, &command)->rejection != PAWL_OK)
        fail_msg("%s", world.decision.diag.text);
}

static struct command report_of(const struct world_handout *out, enum attempt attempt)
{
    static const uint8_t outcomes[] = {[COMPLETES] = REPORT_COMPLETED,
                                       [IS_UNDELIVERABLE] = REPORT_FAILED,
                                       [FAILS] = REPORT_FAILED,
                                       [IS_HANDED_OVER] = REPORT_HANDED_OVER,
                                       [IS_RETURNED] = REPORT_RETURNED};
    if (attempt == IS_LOST)
        return (struct command){.kind = CMD_LEASE_LOST,
                                .lease = {.session = out->session, .fence = out->handout.fence}};
    const struct msg_fault fault = {
        .title = bytes_string(attempt == IS_UNDELIVERABLE ? REPORT_UNDELIVERABLE : "Declined"),
        .detail = BYTES_LITERAL("no"),
        .effect = attempt == FAILS ? EFFECT_NONE : EFFECT_UNSTATED};
    return (struct command){.kind = CMD_STEP_REPORT,
                            .session = out->session,
                            .report = {.run = out->handout.run,
                                       .step = out->handout.step,
                                       .fence = out->handout.fence,
                                       .outcome = outcomes[attempt],
                                       .fault = fault}};
}

static void work(const struct example *example)
{
    for (;;) {
        const struct shelf_row *timer = world_first(&world, TABLE_TIMER);
        if (timer != NULL && timer_key_due_us(timer->key) <= world.now_us + 1000000) {
            world.now_us += 1000000;
            decide((struct command){.kind = CMD_TIMER_FIRE,
                                    .timer_key = arena_copy(&world.lasting, timer->key)});
        }
        if (reported_count == world.handout_count)
            return;
        const struct world_handout out = world.handouts[reported_count++];
        const bool is_charge = bytes_equal(out.handout.type, BYTES_LITERAL("charge"));
        refund_count += bytes_equal(out.handout.type, BYTES_LITERAL("refund"));
        assert_true(!is_charge || charge_count < 2);
        decide(report_of(&out, is_charge ? example->attempts[charge_count++] : COMPLETES));
    }
}

static struct run_row header(void)
{
    const struct view view = world_view(&world);
    const struct changes rows = {.view = &view, .arena = &world.lasting};
    struct run_row row;
    assert_int_equal(find_run(&rows, world_run(&world, "test", "w"), &row), PAWL_OK);
    return row;
}

static void world_prepare(void)
{
    world_init(&world);
    reported_count = charge_count = refund_count = 0;
    const struct bytes types[] = {world_type(&world.lasting, "test", "charge"),
                                  world_type(&world.lasting, "test", "refund"),
                                  world_type(&world.lasting, "test", "ship")};
    assert_int_equal(dispatch_session_put(world.dispatch, world_id(1), types, 3, 9), PAWL_OK);
}

/* A fork from the last step replays everything before it, and must compensate nothing again. */
static void fork_check(const struct example *example)
{
    const struct msg_control fork = {.namespace_name = test,
                                     .workflow_id = workflow_id,
                                     .act = CONTROL_FORK,
                                     .task = BYTES_LITERAL("last")};
    const size_t refunded_count = refund_count;
    decide((struct command){.kind = CMD_CONTROL, .control = fork});
    work(example);
    assert_int_equal(header().status, RUN_COMPLETED);
    assert_int_equal(refund_count, refunded_count);
}

static void check(const struct example *example)
{
    char source[4096];
    world_prepare();
    snprintf(source, sizeof source,
             "document: { dsl: '1.0.3', namespace: test, name: d, version: '1.0.0',\n"
             "  metadata: { pawl: { defaults: standard } } }\n" FUNCTIONS "do:\n"
             "- order: { try: [ { pay: { %s } } ], catch: { as: error } }\n"
             "- undo: { call: pawl.compensate }\n"
             "- last: { call: ship, metadata: { pawl: { harmless: true } } }\n",
             loops_and_forks, example->task);
    decide((struct command){.kind = CMD_DEPLOY, .deploy = {.source = bytes_string(source)}});
    const struct msg_start start = {
        .namespace_name = test, .definition = BYTES_LITERAL("d"), .workflow_id = workflow_id};
    decide((struct command){.kind = CMD_START, .start = start});
    work(example);

    if (header().status != (example->fate >= INCIDENT ? RUN_PAUSED : RUN_COMPLETED) ||
        refund_count != (example->fate == REFUNDED))
        fail_msg("%s: status %d, %zu refunds", example->task, header().status, refund_count);
    if (example->fate < INCIDENT)
        fork_check(example);
    world_done(&world);
}

/* Version 9 has completed the example without a compensation, and its replay must do the same. */
static void old_history_check(const struct example *example, const char *group, size_t index)
{
    char name[64];
    snprintf(name, sizeof name, "late-failures/%s-%zu", group, index);
    world_prepare();
    old_rows_load(&world, name);
    reported_count = world.handout_count;

    fork_check(example);
    world_done(&world);
}

static void check_all(const char *group, const struct example *examples, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        check(&examples[i]);
        if (examples[i].fate == REFUNDED || examples[i].fate == INCIDENT)
            old_history_check(&examples[i], group, i);
    }
}

static void test_undeliverable_result(void **state)
{
    (void)state;
    static const struct example examples[] = {
        {"call: charge, " BY_INPUT, REFUNDED, {IS_UNDELIVERABLE}},
        {"call: charge, " BY_OUTPUT, INCIDENT, {IS_UNDELIVERABLE}},
        {"call: charge, " ALSO_UNKNOWN, REFUNDED, {IS_UNDELIVERABLE}},
        {"call: charge, " BY_INPUT, KEPT, {FAILS}},
        {"call: charge", KEPT, {IS_UNDELIVERABLE}},
        {"try: [ { a: { call: charge, " BY_INPUT " } } ], catch: { retry: { delay: PT1S, "
         "limit: { attempt: { count: 1 } } } }",
         REFUNDED,
         {IS_UNDELIVERABLE, IS_UNDELIVERABLE}},
    };
    check_all("result", examples, sizeof examples / sizeof examples[0]);
}

static void test_function_whose_result_fails(void **state)
{
    (void)state;
    static const struct example examples[] = {
        {"call: shaped, " BY_INPUT, REFUNDED, {COMPLETES}},
        {"call: shaped, " BY_OUTPUT, INCIDENT, {COMPLETES}},
        {"call: checked, " BY_INPUT, REFUNDED, {COMPLETES}},
        {"call: nested, " BY_INPUT, REFUNDED, {COMPLETES}},
        {"call: plain, " BY_INPUT, REFUNDED, {IS_UNDELIVERABLE}},
        {"call: plain, " BY_INPUT, KEPT, {FAILS}},
        {"call: listed, " BY_INPUT, REFUNDED, {IS_UNDELIVERABLE}},
        {"call: listed, " BY_INPUT, KEPT, {FAILS}},
        {"call: last, " BY_INPUT, REFUNDED, {COMPLETES}},
        {"call: looped, " BY_INPUT, ASKED, {COMPLETES}},
        {"call: partial, " BY_INPUT, ASKED, {COMPLETES}},
    };
    check_all("function", examples, sizeof examples / sizeof examples[0]);
}

static void test_function_whose_last_iteration_or_branch_fails(void **state)
{
    (void)state;
    static const struct example examples[] = {
        {"call: twice, " BY_INPUT, REFUNDED, {COMPLETES, COMPLETES}},
        {"call: twice, " BY_OUTPUT, INCIDENT, {COMPLETES, COMPLETES}},
        {"call: thrice, " BY_INPUT, ASKED, {COMPLETES, COMPLETES}},
        {"call: deep, " BY_INPUT, REFUNDED, {COMPLETES, COMPLETES}},
        {"call: again, " BY_INPUT, ASKED, {COMPLETES, COMPLETES}},
        {"call: each, " BY_INPUT, REFUNDED, {COMPLETES, IS_UNDELIVERABLE}},
        {"call: each, " BY_INPUT, ASKED, {COMPLETES, FAILS}},
        {"call: lanes, " BY_INPUT, REFUNDED, {COMPLETES, COMPLETES}},
        {"call: lane, " BY_INPUT, ASKED, {COMPLETES}},
        {"call: summed, " BY_INPUT, REFUNDED, {COMPLETES, COMPLETES}},
        {"call: unsummed, " BY_INPUT, ASKED, {COMPLETES}},
        {"call: joined, " BY_INPUT, REFUNDED, {COMPLETES, COMPLETES}},
        {"call: ahead, " BY_INPUT, ASKED, {COMPLETES}},
        {"call: raced, " BY_INPUT, REFUNDED, {COMPLETES}},
    };
    for (size_t i = 0; i < sizeof examples / sizeof examples[0]; i++)
        check(&examples[i]);
}

static void test_step_of_a_function_that_fails_later(void **state)
{
    (void)state;
    check(&(struct example){"call: inner", REFUNDED, {COMPLETES}});
    check(&(struct example){"call: inner, " BY_INPUT, REFUNDED, {COMPLETES}});
}

static void test_failure_after_an_interrupted_attempt(void **state)
{
    (void)state;
    static const struct example examples[] = {
        {"call: charge, " ALSO_UNKNOWN, REFUNDED, {IS_LOST, FAILS}},
        {"call: charge, " ALSO_UNKNOWN, REFUNDED, {IS_HANDED_OVER, FAILS}},
        {"call: charge, " ALSO_UNKNOWN, KEPT, {IS_RETURNED, FAILS}},
        {"call: charge, " ALSO_UNKNOWN, KEPT, {FAILS}},
        {"call: charge, " BY_INPUT, ASKED, {IS_LOST, FAILS}},
    };
    check_all("attempt", examples, sizeof examples / sizeof examples[0]);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_undeliverable_result),
        cmocka_unit_test(test_function_whose_result_fails),
        cmocka_unit_test(test_function_whose_last_iteration_or_branch_fails),
        cmocka_unit_test(test_step_of_a_function_that_fails_later),
        cmocka_unit_test(test_failure_after_an_interrupted_attempt),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
