/* Repairs after the deadline of the workflow. */
#include <string.h>

#include "proto/messages/peer_messages.h"
#include "proto/reasons/reasons.h"
#include "tests/workflow/recovery/steps.h"

#define DEADLINE "timeout: { after: PT1H }\n"
#define TWO      DO(WORK("a") WORK("b"))
#define ONCE     TASK("a", "call: work, metadata: { pawl: { atMostOnce: true } }")
#define OVERDUE(...)                                                                               \
    assert_true(CONTROL(__VA_ARGS__) == PAWL_E_CONFLICT &&                                         \
                reason_is(driven.decision.reason, REASON_DEADLINE_PASSED))
#define WHY(program, json) assert_string_equal(driver_why("w", program), json)

static constexpr uint64_t HOUR_MS = 3600 * 1000;

static void stop_at_a(const char *source)
{
    steps_start(source);
    DISPATCHED("a");
    step_fail("/a/", 400);
}

static void each_repair_that_continues_needs_a_renewal(void **state)
{
    const struct msg_control repairs[] = {
        {.act = CONTROL_RETRY},
        {.act = CONTROL_SKIP},
        {.act = CONTROL_MOVE, .task = BYTES_LITERAL("b"), .input = value_empty_map}};
    struct msg_control repair = repairs[steps_position(state)];
    stop_at_a(SAFE DEADLINE TWO);
    driver_advance_ms(2 * HOUR_MS);
    assert_int_equal(driver_control("w", repair), PAWL_E_CONFLICT);
    assert_true(reason_is(driven.decision.reason, REASON_DEADLINE_PASSED));
    DISPATCHED("");

    repair.continues_overdue = true;
    assert_int_equal(driver_control("w", repair), PAWL_OK);
    DISPATCHED(repair.act == CONTROL_RETRY ? "a" : "b");
    assert_string_equal(driver_history("w", "any(.events[]; .value.renewDeadline?)"), "true");

    /* The new deadline applies from now on. */
    driver_advance_ms(HOUR_MS - 1);
    step_fail(repair.act == CONTROL_RETRY ? "/a/" : "/b/", 400);
    ACCEPTED(CONTROL_RETRY);
    driver_advance_ms(1);
    STATUS("faulted");
}

static void why_offers_a_renewal_only_to_a_person(void **)
{
    const char *retries = ".waits[0] | [has(\"overdueSince\"), (.repairs, .choices | "
                          "map(select(.operation == \"retry\").request.renewDeadline)[:1])]";
    stop_at_a(SAFE DEADLINE TWO);
    WHY(retries, "[false,[null],[null]]");

    driver_advance_ms(HOUR_MS);
    WHY(retries, "[true,[],[true]]");
    SAYS("the deadline passed at");
}

static void a_failed_run_is_overdue_from_its_deadline_on(void **state)
{
    const int position = steps_position(state);
    steps_start(PLAIN DEADLINE TWO);
    if (position > 0)
        step_fail("/a/", 400);
    driver_advance_ms(position == 2 ? HOUR_MS - 1 : HOUR_MS);
    STATUS("faulted");

    if (position < 2)
        OVERDUE(CONTROL_RETRY);
    WHY(".waits[0] | has(\"overdueSince\")", position < 2 ? "true" : "false");
    ACCEPTED(CONTROL_RETRY, .continues_overdue = position < 2);
    STATUS("running");
}

static void an_incident_that_stops_the_timeout_keeps_the_deadline(void **)
{
    stop_at_a(SAFE DEADLINE DO(TASK("guard",
                                    "try: [ " WORK("a") " ], catch: { retry: { limit: "
                                                        "{ attempt: { count: 0 } } } }, "
                                                        "metadata: { pawl: { onFault: pause } }")));
    STATUS("paused");
    ACCEPTED(CONTROL_RETRY, .is_dry_run = true);
    driver_advance_ms(HOUR_MS);
    OVERDUE(CONTROL_RETRY);
    ACCEPTED(CONTROL_RETRY, .continues_overdue = true);
    DISPATCHED("a");
}

static void a_cancel_and_its_compensations_need_none(void **)
{
    steps_start(SAFE DEADLINE DO(SAGA("a") WORK("b")));
    step_complete("/a/");
    step_fail("/b/", 400);
    driver_advance_ms(2 * HOUR_MS);
    ACCEPTED(CONTROL_CANCEL);
    DISPATCHED("a b -a");

    step_fail("/a/", 400);
    ACCEPTED(CONTROL_RETRY);
    DISPATCHED("-a");
}

static void the_retry_of_a_parent_renews_the_deadline_of_its_child(void **)
{
    steps_deploy(SAFE_HEAD("kid", "1.0.0") DEADLINE TWO);
    steps_start(SAFE DO(CHILD("call", "kid")));
    DISPATCHED("a");
    driver_advance_ms(HOUR_MS);
    STATUS("paused");

    OVERDUE(CONTROL_RETRY);
    WHY(".waits[0] | has(\"overdueSince\")", "true");
    ACCEPTED(CONTROL_RETRY, .continues_overdue = true);
    DISPATCHED("a");
}

static void a_settlement_needs_a_renewal_only_to_continue(void **state)
{
    const char *settlements = ".waits[0] | [.repairs, .choices | map(select(.request.effect == "
                              "\"done\") | [.needs, .request.renewDeadline])]";
    const bool has_failed = steps_position(state) == 1;
    steps_start(has_failed ? PLAIN DEADLINE DO(ONCE WORK("b")) : SAFE DEADLINE DO(ONCE WORK("b")));
    step_lose("/a/");
    DISPATCHED("a");
    driver_advance_ms(2 * HOUR_MS);
    WHY(settlements, "[[[null,null]],[[\"output\",true]]]");

    OVERDUE(CONTROL_SETTLE, .effect = EFFECT_DONE, .output = value_empty_map);
    ACCEPTED(CONTROL_SETTLE, .effect = EFFECT_DONE);
    DISPATCHED("");

    ACCEPTED(CONTROL_SETTLE, .effect = EFFECT_DONE, .output = value_empty_map,
             .continues_overdue = true);
    DISPATCHED("b");
    assert_string_equal(driver_history("w", "any(.events[]; .value.renewDeadline?)"), "true");
}

static void a_fork_replays_a_renewal(void **)
{
    stop_at_a(SAFE DEADLINE TWO);
    driver_advance_ms(2 * HOUR_MS);
    ACCEPTED(CONTROL_RETRY, .continues_overdue = true);
    step_complete("/a/");
    step_complete("/b/");

    driver_advance_ms(2 * HOUR_MS);
    ACCEPTED(CONTROL_FORK, .task = BYTES_LITERAL("b"));
    step_fail("/b/", 400);
    ACCEPTED(CONTROL_RETRY);
}

/* The option is not available yet. */
static void an_older_cluster_version_needs_none(void **)
{
    stop_at_a(SAFE DEADLINE TWO);
    driven.level = OLDEST_LEVEL;
    driver_advance_ms(2 * HOUR_MS);
    ACCEPTED(CONTROL_RETRY);
}

int main()
{
    const struct CMUnitTest tests[] = {
        AT_EACH_POSITION(each_repair_that_continues_needs_a_renewal),
        CASE(why_offers_a_renewal_only_to_a_person),
        AT_EACH_POSITION(a_failed_run_is_overdue_from_its_deadline_on),
        CASE(an_incident_that_stops_the_timeout_keeps_the_deadline),
        CASE(a_cancel_and_its_compensations_need_none),
        CASE(the_retry_of_a_parent_renews_the_deadline_of_its_child),
        AT(a_settlement_needs_a_renewal_only_to_continue, 0),
        AT(a_settlement_needs_a_renewal_only_to_continue, 1),
        CASE(a_fork_replays_a_renewal),
        CASE(an_older_cluster_version_needs_none),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
