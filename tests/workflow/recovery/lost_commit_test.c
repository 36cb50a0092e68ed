/* A child passes a point of no return, and its parent continues without it. */
#include "proto/messages/peer_messages.h"
#include "tests/workflow/recovery/steps.h"

#define COMMITTING(name, value) TASK(name, "call: work, metadata: { pawl: { commit: " value " } }")
#define SHIP                    COMMITTING("ship", "true")
#define FINAL_SHIP              COMMITTING("ship", "workflow")
#define LOSER(tasks)            SAFE_HEAD("c", "1.0.0") DO(tasks)
#define CHILDREN                CHILD("first", "d") CHILD("second", "c")
#define SLOW_CHILD                                                                                 \
    TASK("second", "run: { workflow: { namespace: test, name: c, version: latest } }, "            \
                   "timeout: { after: PT9S }")
#define FALLBACK     SAFE DO(GUARD(SLOW_CHILD, "do: [ " WORK("other") " ]"))
#define LISTED(json) SHOWS("[.status, (.unknownSteps[]? | .task, .type, .cause, .note)]", json)
#define ABANDONED(status, task)                                                                    \
    LISTED("[\"" status "\",\"" task "\",\"c:1.0.0\",\"abandoned\",null]")
#define HOLDS(check)                                                                               \
    assert_string_equal(driver_why("w", "[.waits[].doubt.check | strings]"), "[\"" check "\"]")

/* The children are deployed after their parent, so no deployment sees the conflict. */
static void family_start(const char *parent, const char *child)
{
    steps_deploy(parent);
    driver_deploy(SAFE_HEAD("d", "1.0.0") DO(COMMITTING("post", "true")));
    driver_deploy(SAFE_HEAD("g", "1.0.0") DO(SHIP));
    driver_deploy(child);
    driver_start("w", "w", "{}");
    (void)steps_dispatched();
}

static void test_a_finished_parent_lists_its_loser(void **state)
{
    static const char *const losers[] = {LOSER(SHIP), LOSER(FINAL_SHIP), LOSER(CHILD("sub", "g"))};
    family_start(SAFE DO(RACE(CHILDREN)), losers[steps_position(state)]);
    step_complete("/post/");
    LISTED("[\"completed\"]");

    step_complete("/ship/");
    ABANDONED("completed", "/");
    ACCEPTED(CONTROL_SETTLE, .effect = EFFECT_DONE);
    SHOWS(".unknownOutcomes", "null");
}

static void test_an_open_parent_lists_its_loser(void **)
{
    family_start(SAFE DO(RACE(CHILDREN) WORK("invoice")), LOSER(SHIP));
    step_complete("/post/");
    step_complete("/ship/");
    step_complete("/invoice/");
    ABANDONED("completed", "/do/0/race/fork/branches/1/second");
}

static void test_a_loser_of_another_namespace_is_listed(void **)
{
#define FOREIGN(name)                                                                              \
    "document: { dsl: '1.0.3', namespace: post, name: " name ", version: '1.0.0', "                \
    "metadata: { pawl: { runBy: [ test ] } } }\n"
#define SEND TASK("send", "run: { workflow: { namespace: post, name: c, version: latest } }")
    const struct bytes type = world_type(&driven.lasting, "post", "work");
    assert_int_equal(dispatch_session_put(driven.dispatch, world_id(2), &type, 1, 1), PAWL_OK);
    family_start(SAFE DO(RACE(CHILD("first", "d") SEND)), FOREIGN("c") DO(SHIP));
    step_complete("/post/");
    step_complete("/ship/");
    SHOWS("[.unknownSteps[] | .type, .cause]", "[\"post/c:1.0.0\",\"abandoned\"]");
}

static void test_a_loser_that_has_finished_before_its_cancel_is_listed(void **)
{
    family_start(SAFE DO(RACE(CHILDREN)), LOSER(SHIP));
    const struct world_handout *post = step_find("/post/");
    const struct command report = {.kind = CMD_STEP_REPORT,
                                   .session = post->session,
                                   .report = {.run = post->handout.run,
                                              .step = post->handout.step,
                                              .fence = post->handout.fence,
                                              .outcome = REPORT_COMPLETED}};
    driver_delay_timers();
    assert_int_equal(driver_decide(report), PAWL_OK);
    step_complete("/ship/");
    driver_advance_ms(1);
    ABANDONED("completed", "/");
}

static void test_a_loser_that_stops_during_a_drain_is_listed(void **)
{
    family_start(SAFE DO(RACE(CHILDREN SAGA("slow"))), LOSER(SHIP));
    step_complete("/post/");
    step_complete("/ship/");
    step_fail("/slow/", 400);
    ABANDONED("completed", "/do/0/race/fork/branches/1/second");
}

/* Its step fails, it keeps work with `pawl.commit`, or the cluster has older nodes. */
static void test_another_loser_is_not_listed(void **state)
{
    const bool keeps_work = steps_position(state) == 1;
    driven.level = steps_position(state) == 2 ? OLDEST_LEVEL : RELEASE_LEVEL;
    family_start(SAFE DO(RACE(CHILDREN)), keeps_work
                                              ? LOSER(SAGA("ship") TASK("keep", "call: pawl.commit")
                                                          TASK("rest", "wait: P1D"))
                                              : LOSER(SHIP));
    if (keeps_work)
        step_complete("/ship/");
    step_complete("/post/");

    if (steps_position(state) == 0)
        step_fail("/ship/", 400);
    if (steps_position(state) == 2)
        step_complete("/ship/");
    LISTED("[\"completed\"]");
}

/* The child stops, or goes forward beyond the parent's wait. */
static void test_a_timeout_stops_before_the_second_effect(void **state)
{
    family_start(FALLBACK, steps_position(state) == 0
                               ? LOSER(SHIP)
                               : LOSER(FINAL_SHIP TASK("rest", "wait: PT1H")));
    driver_advance_ms(9000);
    step_complete("/ship/");
    driver_advance_ms(600000);
    DISPATCHED("");
    HOLDS("caught-effect");

    ACCEPTED(CONTROL_RETRY, .accepts_doubt = true);
    step_complete("/other/");
    driver_advance_ms(3600000);
    SHOWS("[.status, .unknownSteps[].cause]", "[\"completed\",\"abandoned\"]");
    ACCEPTED(CONTROL_FORK, .task = BYTES_LITERAL("other"), .new_id = BYTES_LITERAL("fork"));
}

static void test_a_timeout_without_a_commit_takes_the_fallback(void **)
{
    family_start(FALLBACK, LOSER(SHIP));
    driver_advance_ms(9000);
    step_fail("/ship/", 400);
    DISPATCHED("other");
    step_complete("/other/");
    LISTED("[\"completed\"]");
}

/* An operator takes the result of the child after all, or skips it. */
static void test_a_child_that_an_operator_takes_back_is_not_listed(void **state)
{
    family_start(SAFE DO(SLOW_CHILD), LOSER(FINAL_SHIP WORK("track")));
    step_complete("/ship/");
    driver_advance_ms(9000);
    STATUS("faulted");

    if (steps_position(state) == 0) {
        ACCEPTED(CONTROL_RETRY);
        step_complete("/track/");
    } else {
        ACCEPTED(CONTROL_SKIP);
    }
    SHOWS("[.status, (.unknownSteps[]? | select(.cause == \"abandoned\"))]", "[\"completed\"]");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        AT_EACH_POSITION(test_a_finished_parent_lists_its_loser),
        CASE(test_an_open_parent_lists_its_loser),
        CASE(test_a_loser_of_another_namespace_is_listed),
        CASE(test_a_loser_that_has_finished_before_its_cancel_is_listed),
        CASE(test_a_loser_that_stops_during_a_drain_is_listed),
        AT_EACH_POSITION(test_another_loser_is_not_listed),
        AT(test_a_timeout_stops_before_the_second_effect, 0),
        AT(test_a_timeout_stops_before_the_second_effect, 1),
        CASE(test_a_timeout_without_a_commit_takes_the_fallback),
        AT(test_a_child_that_an_operator_takes_back_is_not_listed, 0),
        AT(test_a_child_that_an_operator_takes_back_is_not_listed, 1),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
