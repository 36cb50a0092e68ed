/* An event or a signal reaches only the run and the wait that it was meant for. */
#include <stdio.h>
#include <string.h>

#include "proto/messages/peer_messages.h"
#include "proto/text/json.h"
#include "tests/workflow/recovery/steps.h"

/* clang-format off */
#define TRIP \
    "correlate: { trip: { from: .data.trip, expect: '${ $workflow.input.trip }' } }"
#define APPROVED       "{ with: { type: approved }, " TRIP " }"
#define LARGE(more)    "{ with: { type: approved, data: '${ (.sum | tonumber) > 1 }' }" more " }"
#define HEAR(to, more) TASK("hear", "listen: { to: { " to " } }" more)
#define PAWL(options)  ", metadata: { pawl: { " options " } }"
#define ONE(more)      HEAR("one: " APPROVED, more)
/* clang-format on */

#define INPUT       "{ \"trip\": 7 }"
#define ACCEPT(...) ACCEPTED(CONTROL_RETRY, .accepts_doubt = true, __VA_ARGS__)
#define STOPS(id, checks)                                                                          \
    assert_string_equal(driver_why(id, "[.waits[].doubt.check | values] | join(\" \")"),           \
                        "\"" checks "\"")
#define LISTS(types)                                                                               \
    SHOWS("[.unknownSteps[]? | select(.cause == \"unfit\" and .note == null).type] | join(\" \")", \
          "\"" types "\"")

/* The JSON may have single quotes. */
static struct bytes json(const char *source)
{
    struct buffer value = {};
    char *quoted = arena_string(&driven.lasting, bytes_string(source));
    for (char *at = quoted; (at = strchr(at, '\'')) != nullptr;)
        *at = '"';
    assert_int_equal(json_read(bytes_string(quoted), nullptr, &value, nullptr), PAWL_OK);

    const struct bytes kept = arena_copy(&driven.lasting, buffer_bytes(&value));
    buffer_done(&value);
    return kept;
}

static void event_publish(const char *type, const char *data)
{
    char source[200];
    snprintf(source, sizeof source, "{'type': '%s', 'data': %s}", type, data);
    const struct msg_publish event = {.namespace_name = BYTES_INITIAL("test"),
                                      .event = json(source)};
    assert_int_equal(driver_decide((struct command){.kind = CMD_PUBLISH, .publish = event}),
                     PAWL_OK);
}

static void publish(const char *data)
{
    event_publish("approved", data);
}

/* Starts "w" after another run has taken an approval of its trip. */
static void second_start(const char *source)
{
    steps_start_with(source, INPUT);
    publish("{'trip': 7, 'sum': 20}");
    (void)CONTROL(CONTROL_TERMINATE); /* it may have finished */
    (void)steps_dispatched();
    const struct command again = {.kind = CMD_START,
                                  .start = {.namespace_name = BYTES_INITIAL("test"),
                                            .definition = BYTES_INITIAL("w"),
                                            .workflow_id = BYTES_INITIAL("w"),
                                            .input = json(INPUT),
                                            .on_reuse = ON_REUSE_ALLOW}};
    assert_int_equal(driver_decide(again), PAWL_OK);
}

/* ---- used events ---- */

static void a_retry_ignores_used_events_and_keeps_waiting(void **)
{
    driver_deploy(SAFE DO(ONE(", timeout: { after: PT10S }") TASK("sum", "set: '${ .[0].sum }'")));
    driver_start("w", "first", INPUT);
    publish("{'trip': 7, 'sum': 20}");
    driver_start("w", "second", INPUT);
    assert_int_equal(driver_control("second", (struct msg_control){.act = CONTROL_RETRY}), PAWL_OK);
    publish("{'trip': 7, 'sum': 30}");
    assert_string_equal(driver_show("second", ".output"), "30");

    driver_start("w", "w", INPUT);
    STOPS("w", "used-event");
    assert_string_equal(driver_why("w", "[.waits[0].choices[].when][:3] | join(\" \")"),
                        "\"not-meant right-value always-right\"");
    driver_advance_ms(20000);
    STOPS("w", "used-event");

    ACCEPTED(CONTROL_RETRY);
    STOPS("w", "");
    publish("{'trip': 7, 'sum': 9000}");
    SHOWS(".output", "9000");
}

static void a_new_event_follows_the_ignored_one_also_in_a_fork(void **)
{
    second_start(SAFE DO(ONE("") TASK("a", "call: work, with: { sum: '${ .[0].sum }' }")));
    publish("{'trip': 7, 'sum': 9000}");
    DISPATCHED("");

    ACCEPTED(CONTROL_RETRY);
    driver_complete();
    SHOWS(".output.sum", "9000");
    ACCEPTED(CONTROL_FORK, .task = BYTES_LITERAL("a"));
    driver_complete();
    SHOWS(".output.sum", "9000");
}

static void the_timeout_restarts_after_an_ignored_event(void **)
{
    second_start(PLAIN DO(ONE(", timeout: { after: PT10S }")));
    ACCEPTED(CONTROL_RETRY);
    STOPS("w", "");
    driver_advance_ms(11000);
    STATUS("faulted");
}

static void an_acceptance_takes_the_event_also_in_a_fork(void **)
{
    second_start(SAFE DO(ONE("") WORK("a")));
    ACCEPT(.accepts_always = true);
    DISPATCHED("a");
    step_complete("/a/");
    ACCEPTED(CONTROL_FORK, .task = BYTES_LITERAL("a"));
    DISPATCHED("a");

    driver_start("w", "third", INPUT);
    DISPATCHED("a");
}

static void since_or_a_broadcast_stops_nothing(void **state)
{
    static const char *const sources[] = {
        SAFE DO(ONE(PAWL("since: any")) WORK("a")),
        SAFE DO(HEAR("one: { with: { type: approved }, correlate: {} }", "") WORK("a")),
        SAFE DO(ONE(PAWL("since: run")) WORK("a"))};

    second_start(sources[steps_position(state)]);
    STOPS("w", "");
    DISPATCHED(steps_position(state) < 2 ? "a" : "");
}

static void open_runs_siblings_and_other_definitions_share_an_event(void **)
{
    steps_start_with(SAFE DO(TASK("nap", "wait: '${ \"PT\\(.nap // 0)S\" }'") ONE("") WORK("a")),
                     INPUT);
    driver_start("w", "slow", "{ \"trip\": 7, \"nap\": 1 }");
    publish("{'trip': 7}");
    driver_advance_ms(1000);
    DISPATCHED("a a");

    driver_deploy(SAFE_HEAD("kid", "1.0.0") DO(ONE("")));
    driver_deploy(SAFE_HEAD("parent", "1.0.0") DO(
        CHILD("one", "kid") TASK("again", "set: { trip: 7 }") CHILD("two", "kid")));
    driver_start("parent", "parent", INPUT);
    assert_string_equal(driver_show("parent", ".status"), "\"completed\"");
}

static void a_queued_run_is_later_than_the_one_ahead(void **)
{
    const struct command queued = {.kind = CMD_START,
                                   .start = {.namespace_name = BYTES_INITIAL("test"),
                                             .definition = BYTES_INITIAL("w"),
                                             .workflow_id = BYTES_INITIAL("w"),
                                             .input = json(INPUT),
                                             .on_conflict = ON_CONFLICT_QUEUE}};
    steps_start_with(SAFE DO(ONE("")), INPUT);
    assert_int_equal(driver_decide(queued), PAWL_OK);
    publish("{'trip': 7}");
    STOPS("w", "used-event");
}

static void a_used_event_also_stops_a_task_that_was_busy(void **)
{
    driver_deploy(SAFE DO(ONE(", if: '${ .early? }'") TASK(
        "each", "listen: { to: { any: [ { with: { type: go }, correlate: {} }, " APPROVED " ], "
                "until: 'false' } }, foreach: { do: [ " WORK("a") " ] }")));
    driver_start("w", "first", "{ \"trip\": 7, \"early\": true }");
    event_publish("go", "null");
    publish("{'trip': 7}");

    driver_start("w", "w", INPUT);
    STOPS("w", "");
    driver_complete();
    STOPS("w", "used-event");
}

static void gathering_ends_after_an_ignored_event(void **)
{
    driver_deploy(SAFE DO(ONE(", if: '${ .early? }'" PAWL("since: run")) TASK(
        "all", "listen: { to: { one: " APPROVED
               " } }, if: '${ $workflow.input.early? | not }'" PAWL("gather: { quiet: PT1S }"))));
    publish("{'trip': 7, 'sum': 1}");
    driver_start("w", "first", "{ \"trip\": 7, \"early\": true }");
    publish("{'trip': 7, 'sum': 2}");

    driver_start("w", "w", INPUT);
    driver_advance_ms(5000);
    STOPS("w", "used-event");
    ACCEPTED(CONTROL_RETRY);
    driver_advance_ms(1000);
    SHOWS("[.output[].sum]", "[1]");
}

static void since_excludes_an_event_that_another_branch_finds(void **)
{
    publish("{'trip': 7}");
    steps_start_with(SAFE DO(FORK(BLOCK("old", ONE("") WORK("a")) BLOCK(
                         "new", TASK("fresh", "listen: { to: { one: " APPROVED
                                              " } }" PAWL("since: run")) WORK("b")))),
                     INPUT);
    DISPATCHED("a");
}

static void later_runs_add_nothing_to_the_event(void **)
{
    second_start(SAFE DO(ONE(PAWL("since: any"))));
    const struct bytes row =
        arena_copy(&driven.lasting, world_first(&driven, TABLE_EVENT_ID)->value);
    for (char id[] = "a"; id[0] < 'k'; id[0]++)
        driver_start("w", id, INPUT);
    assert_true(bytes_equal(world_first(&driven, TABLE_EVENT_ID)->value, row));
}

static void an_older_cluster_records_and_stops_nothing(void **)
{
    driven.level = LEVEL_MEANT_MESSAGES - 1;
    driver_assert_rejected(SAFE DO(ONE(PAWL("since: any"))), "upgrade");
    second_start(SAFE DO(ONE("") WORK("a")));
    DISPATCHED("a");

    driven.level = LEVEL_MEANT_MESSAGES;
    step_complete("/a/");
    ACCEPTED(CONTROL_FORK, .task = BYTES_LITERAL("a"));
    DISPATCHED("a");
}

/* ---- unfit messages ---- */

static void an_event_on_which_the_filter_fails_is_listed_in_its_run(void **)
{
    steps_start_with(SAFE DO(HEAR("one: " LARGE(", " TRIP), "") WORK("a")), INPUT);
    publish("{'trip': 8, 'sum': '1,200'}");
    publish("{'trip': 7, 'sum': '0'}");
    LISTS("");

    for (int i = 0; i < 2; i++)
        publish("{'trip': 7, 'sum': '1,200'}");
    LISTS("approved");
    publish("{'trip': 7, 'sum': '1200'}");
    DISPATCHED("a");

    const char *key = driver_show("w", ".unknownSteps[0].key");
    ACCEPTED(CONTROL_SETTLE, .effect = EFFECT_NONE, .key = bytes_of(key + 1, strlen(key) - 2));
    LISTS("");
}

static void a_key_of_the_other_type_is_listed(void **state)
{
    static const char *const cases[][3] = {{"{ \"trip\": 7 }", "{'trip': '7'}", "{'trip': 7}"},
                                           {"{ \"trip\": 7 }", "{'trip': '7'}", "{'trip': 7.0}"},
                                           {"{ \"trip\": \"7\" }", "{'trip': 7}", "{'trip': '7'}"}};
    const char *const *values = cases[steps_position(state)];

    steps_start_with(SAFE DO(ONE("") WORK("a")), values[0]);
    publish(values[1]);
    LISTS("approved");
    DISPATCHED("");
    publish(values[2]);
    DISPATCHED("a");
}

static void a_failed_signal_is_listed_until_another_task_takes_it(void **)
{
    steps_start(SAFE DO(HEAR("one: " LARGE(", correlate: {}"), "") TASK(
        "rest", "listen: { to: { one: { with: { type: approved }, correlate: {} } } }" PAWL(
                    "since: run"))));
    driver_signal("w", "{ \"type\": \"approved\", \"data\": { \"sum\": \"many\" } }");
    LISTS("approved");
    driver_signal("w", "{ \"type\": \"approved\", \"data\": { \"sum\": \"2\" } }");
    STATUS("completed");
    LISTS("");
}

static void a_failed_broadcast_is_listed_nowhere(void **)
{
    steps_start_with(SAFE DO(HEAR("one: { with: { type: approved, data: '${ (.trip | tonumber) == "
                                  "$workflow.input.trip }' } }",
                                  "")),
                     INPUT);
    publish("{'trip': 'none'}");
    LISTS("");
}

static void a_listener_of_the_older_cluster_still_gets_its_event(void **)
{
    driven.level = LEVEL_MEANT_MESSAGES - 1;
    steps_start_with(SAFE DO(HEAR("all: [ " APPROVED ", " LARGE(", " TRIP) " ]", "") WORK("a")),
                     INPUT);
    driven.level = LEVEL_MEANT_MESSAGES;
    for (int i = 0; i < 2; i++)
        publish("{'trip': 7, 'sum': '2'}");
    DISPATCHED("a");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(a_retry_ignores_used_events_and_keeps_waiting),
        CASE(a_new_event_follows_the_ignored_one_also_in_a_fork),
        CASE(the_timeout_restarts_after_an_ignored_event),
        CASE(an_acceptance_takes_the_event_also_in_a_fork),
        AT_EACH_POSITION(since_or_a_broadcast_stops_nothing),
        CASE(open_runs_siblings_and_other_definitions_share_an_event),
        CASE(a_queued_run_is_later_than_the_one_ahead),
        CASE(a_used_event_also_stops_a_task_that_was_busy),
        CASE(gathering_ends_after_an_ignored_event),
        CASE(since_excludes_an_event_that_another_branch_finds),
        CASE(later_runs_add_nothing_to_the_event),
        CASE(an_older_cluster_records_and_stops_nothing),
        CASE(an_event_on_which_the_filter_fails_is_listed_in_its_run),
        AT_EACH_POSITION(a_key_of_the_other_type_is_listed),
        CASE(a_failed_signal_is_listed_until_another_task_takes_it),
        CASE(a_failed_broadcast_is_listed_nowhere),
        CASE(a_listener_of_the_older_cluster_still_gets_its_event),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
