/* Signals beyond those that a run's header holds. The data of each is its number. */
#include <string.h>

#include "proto/messages/peer_messages.h"
#include "tests/workflow/code/function.h"

#define PLAN(tasks) DRIVER_HEAD("plan", "1.0.0", "") "do: [ " tasks " ]"
#define GATE        "{ gate: { call: work } }, "
#define LISTEN(name, filter)                                                                       \
    "{ " name ": { listen: { to: { one: { with: { " filter " }, correlate: {} } } } } }, "
/* Its output is the number of signals, if they come in their order. */
#define COUNT_ALL                                                                                  \
    "{ all: { listen: { to: { any: [ { with: { type: a }, correlate: {} }, "                       \
    "{ with: { type: b }, correlate: {} } ], until: { one: { with: { type: end }, "                \
    "correlate: {} } } } }, foreach: { do: [ { add: { set: { n: 0 }, export: { as: "               \
    "'{ n: (($context.n // 0) as $n | if $item == $n then $n + 1 else -1 end) }' } } } ] } } }, "  \
    "{ last: { set: '${ $context.n }' } }"
#define BACKLOG_TEST(name) cmocka_unit_test_setup_teardown(name, function_setup, teardown)

enum { MANY = ARRIVALS_MAX + 150 };

static const struct bytes plan = BYTES_INITIAL("plan");

/* Only the rows of a run may outlast its backlog. */
static int teardown(void **state)
{
    const struct view view = world_view(&driven);
    struct row row;
    size_t count = 1;
    for (struct bytes begin = {}; count > 0; begin = key_end(&driven.lasting, row.key)) {
        assert_int_equal(
            view.scan(view.self, TABLE_TAKEN, begin, (struct bytes){}, 1, &row, &count), PAWL_OK);
        if (count == 0)
            break;
        row.key.size = sizeof(struct id128);
        assert_true(world_get(&driven, TABLE_INSTANCE, row.key, &(struct bytes){}));
    }
    return driver_teardown(state);
}

static enum pawl_error send_as(struct msg_publish signal, const char *type, int number)
{
    signal.namespace_name = BYTES_LITERAL("test");
    signal.workflow_id = signal.workflow_id.size > 0 ? signal.workflow_id : BYTES_LITERAL("p");
    signal.is_for_run = true;
    signal.event =
        json(text("{'type': '%s', 'id': '%s%d', 'data': %d}", type, type, number, number));
    return driver_decide((struct command){.kind = CMD_PUBLISH, .publish = signal});
}

static void send_all(struct msg_publish signal, const char *type, int from, int until)
{
    driven.is_checked_inside = driven.misses_rows = false;
    for (int i = from; i < until; i++) {
        driven.is_checked_inside = driven.misses_rows = i + 2 >= until && until <= 2 * MANY;
        assert_int_equal(send_as(signal,
                                 type != nullptr ? type
                                 : i % 3 == 0    ? "a"
                                                 : "b",
                                 i),
                         PAWL_OK);
    }
}

static void plan_start(const char *source, int count)
{
    driver_deploy(source);
    driver_start("plan", "p", "{}");
    send_all((struct msg_publish){}, nullptr, 0, count);
}

static void assert_unconsumed(const char *id, int count)
{
    assert_string_equal(
        driver_show(id, "(.pendingEvents | length) + (.omitted.pendingEvents // 0)"),
        text("%d", count));
}

static uint64_t cost(void)
{
    return driven.cost.written_bytes + 100 * driven.cost.read_count;
}

static void a_listen_gets_all_in_their_order_and_each_once(void **)
{
    plan_start(PLAN(GATE COUNT_ALL), MANY);
    send_all((struct msg_publish){}, nullptr, MANY - 3, MANY);
    assert_int_equal(send_as((struct msg_publish){}, "end", 0), PAWL_OK);
    assert_unconsumed("p", MANY + 1);

    driver_complete();
    assert_json(driver_show("p", "[.status, .output]"), text("['completed',%d]", MANY));
}

static void the_cost_grows_with_the_signals(void **)
{
    uint64_t costs[2];
    driver_deploy(PLAN(GATE COUNT_ALL));
    for (int i = 0, count = SIGNALS_MAX / 10; i < 2; i++, count *= 10) {
        const struct msg_publish signal = {.workflow_id = bytes_string(text("p%d", i))};
        const uint64_t before = cost();
        driver_start("plan", text("p%d", i), "{}");
        send_all(signal, nullptr, 0, count - 1);
        assert_int_equal(send_as(signal, "end", 0), PAWL_OK);
        assert_int_equal(send_as(signal, "c", 0), count < SIGNALS_MAX ? PAWL_OK : PAWL_E_CONFLICT);

        driver_complete();
        costs[i] = cost() - before;
        assert_string_equal(driver_show(text("p%d", i), ".output"), text("%d", count - 1));
    }
    assert_in_range(costs[1], costs[0], 12 * costs[0]);
    assert_in_range(driven.cost.writes_max, 1, 2 * ARRIVALS_MAX);
}

static void a_listen_finds_the_one_that_it_wants_and_a_fork_replays_that(void **)
{
    plan_start(PLAN(GATE LISTEN("one", "type: b, data: '${ . == 400 }'")
                        LISTEN("two", "type: a, data: '${ . == 300 }'") "{ last: { call: work } }"),
               MANY);
    driver_complete();
    assert_unconsumed("p", MANY - 2);

    const struct msg_control fork = {
        .act = CONTROL_FORK, .task = BYTES_LITERAL("last"), .new_id = BYTES_LITERAL("f")};
    assert_int_equal(driver_control("p", fork), PAWL_OK);
    driver_complete();
    assert_json(driver_show("f", ".output"), "[300]");
    control("p", CONTROL_TERMINATE);
}

static void the_history_has_each_that_a_run_has_outlived(void **)
{
    plan_start(PLAN(GATE COUNT_ALL), ARRIVALS_MAX + 3);
    control("p", CONTROL_CANCEL);
    assert_unconsumed("p", 0);
    assert_json(
        driver_history("p", "[.events[-6:][] | select(.event == \"event-dropped\").detail] | sort"),
        "['a258','b256','b257']");
}

static void skipped_signals_can_be_sent_again(void **)
{
    plan_start(PLAN(GATE COUNT_ALL), MANY);
    const struct msg_control skip = {.act = CONTROL_SKIP_SIGNALS, .signals = BYTES_LITERAL("a")};
    assert_int_equal(driver_control("p", skip), PAWL_OK);
    assert_unconsumed("p", MANY - (MANY + 2) / 3);

    send_all((struct msg_publish){}, nullptr, 0, MANY);
    assert_unconsumed("p", MANY);
    control("p", CONTROL_TERMINATE);
}

static void a_failed_run_keeps_them_until_it_is_retried_or_deleted(void **)
{
    driver_deploy(STANDARD_HEAD("plan", "1.0.0") "do: [ " GATE COUNT_ALL " ]");
    driver_start("plan", "p", "{}");
    send_all((struct msg_publish){}, nullptr, 0, MANY);
    const struct msg_report failure = {.outcome = REPORT_FAILED,
                                       .fault = {.status = 400, .is_final = true}};
    for (int i = 0; i < 2; i++) {
        assert_string_equal(report(driven.handouts[driven.handout_count - 1], failure), "");
        assert_json(driver_show("p", ".status"), "'faulted'");
        assert_unconsumed("p", MANY);

        const struct msg_control fork = {.act = CONTROL_FORK, .task = BYTES_LITERAL("gate")};
        assert_int_equal(driver_control("p", fork), PAWL_E_LIMIT);
        control("p", i == 0 ? CONTROL_RETRY : CONTROL_DELETE);
    }
}

static void successors_consume_the_signals_with_start(void **)
{
    const struct msg_publish starting = {.definition = plan, .on_reuse = ON_REUSE_ALLOW};
    driver_deploy(
        PLAN(LISTEN("two", "type: a") "{ use: { call: work, with: { n: '${ .[0] }' } } }"));
    send_all(starting, "a", 0, ARRIVALS_MAX + 20);
    assert_int_equal(send_as((struct msg_publish){}, "a", -1), PAWL_OK); /* for this run only */

    driven.is_checked_inside = driven.misses_rows = false;
    for (int i = 0; i < ARRIVALS_MAX + 20; i++) {
        assert_true(bytes_equal(driven.handouts[driven.handout_count - 1].handout.input,
                                json(text("{'n': %d}", i))));
        driver_complete();
    }
    assert_json(driver_show("p", ".status"), "'completed'");
}

/* Takes a turn that consumes what is offered, and checks that the numbers ascend from `next`. */
static int signals_consume(const char *id, int next, const char *types)
{
    struct buffer events = {};
    struct value_cursor inputs =
        value_cursor_of(value_map_part(assigned(id, 0).handout.input, BYTES_LITERAL("inputs")));
    struct value_head head;
    assert_int_equal(value_next(&inputs, &head), PAWL_OK);

    for (uint32_t i = 0; i < head.count; i++, next++) {
        struct bytes input;
        int64_t number;
        assert_int_equal(value_take(&inputs, &input), PAWL_OK);
        assert_true(value_integer(value_map_part(input, BYTES_LITERAL("value")), &number));
        assert_int_equal(number, next);

        const struct bytes name = value_map_string(input, BYTES_LITERAL("signal"));
        const char *event =
            text("{'input': 'signal', 'signal': '%.*s'},", (int)name.size, name.data);
        buffer_append(&events, event, strlen(event));
    }
    buffer_append(&events, "", 1);
    turn(id, (const char *)buffer_bytes(&events).data, types);
    buffer_done(&events);
    return next;
}

static void a_function_and_its_continuation_get_them_in_their_order(void **)
{
    static const char both[] = ", 'signals': ['a', 'b']";
    const struct msg_publish signal = {.workflow_id = BYTES_LITERAL("w")};
    turn("w", START WORK(1, ""), "");
    send_all(signal, nullptr, 0, 2 * MANY);
    complete("w", 1);
    turn("w", RESULT(1) COMMAND("'continue', 'value': 1"), "");
    send_all(signal, nullptr, 2 * MANY - 3, 2 * MANY + 3);
    assert_unconsumed("w", 2 * MANY + 3);

    turn("w", START, both);
    for (int next = 0; next < 2 * MANY + 3;)
        next = signals_consume("w", next, both);
    assert_string_equal(offered("w"), "none");
    assert_unconsumed("w", 0);
}

static void a_continuation_keeps_the_order_of_all_types(void **)
{
    static const char both[] = ", 'signals': ['a', 'b']";
    const struct msg_publish signal = {.workflow_id = BYTES_LITERAL("w")};
    turn("w", START WORK(1, ""), "");
    send_all(signal, "a", 0, ARRIVALS_MAX);
    send_all(signal, nullptr, ARRIVALS_MAX, MANY);
    complete("w", 1);
    turn("w", RESULT(1), ", 'signals': ['b']"); /* admits some, ahead of the others */
    turn("w", COMMAND("'continue', 'value': 1"), "");

    turn("w", START, both);
    for (int next = 0; next < MANY;)
        next = signals_consume("w", next, both);
    assert_unconsumed("w", 0);
}

static void an_unwanted_signal_does_not_keep_a_backlog(void **)
{
    static const char only_a[] = ", 'signals': ['a']";
    const struct msg_publish signal = {.workflow_id = BYTES_LITERAL("w")};
    const struct msg_publish request = {.workflow_id = BYTES_LITERAL("w"), .wants_reply = true};
    turn("w", START, only_a);
    send_all(signal, "a", 0, MANY);
    send_all(signal, "unwanted", 0, 1);
    assert_int_equal(send_as(request, "b", 0), PAWL_E_QUOTA); /* it would overtake the others */

    for (int next = 0; next < MANY;)
        next = signals_consume("w", next, only_a);
    assert_int_equal(send_as(request, "b", 0), PAWL_OK);
}

static void a_function_gets_the_type_that_it_waits_for_and_a_fork_replays_that(void **)
{
    static const char only_b[] = ", 'signals': ['b']";
    const struct msg_publish signal = {.workflow_id = BYTES_LITERAL("w")};
    turn("w", START WORK(1, ""), "");
    send_all(signal, "a", 0, MANY);
    send_all(signal, "b", 0, 100);
    complete("w", 1);
    turn("w", RESULT(1) WORK(2, ""), only_b);
    for (int next = 0; next < 100;)
        next = signals_consume("w", next, only_b);
    assert_unconsumed("w", MANY);

    complete("w", 2);
    turn("w", RESULT(2) COMMAND("'step', 'id': 3, 'name': 'last', 'type': 'work'"), "");
    const struct msg_control fork = {
        .act = CONTROL_FORK, .task = BYTES_LITERAL("last"), .new_id = BYTES_LITERAL("f")};
    assert_string_equal(driver_control("w", fork) == PAWL_OK ? "" : driven.decision.diag.text, "");
    assert_string_equal(running("f"), "work");
    control("w", CONTROL_TERMINATE);
}

static void an_older_cluster_version_has_no_backlog(void **)
{
    plan_start(PLAN(GATE COUNT_ALL), ARRIVALS_MAX);
    driven.level = OLDEST_LEVEL;
    assert_int_equal(send_as((struct msg_publish){}, "a", -1), PAWL_E_QUOTA);
}

int main()
{
    const struct CMUnitTest tests[] = {
        BACKLOG_TEST(a_listen_gets_all_in_their_order_and_each_once),
        BACKLOG_TEST(the_cost_grows_with_the_signals),
        BACKLOG_TEST(a_listen_finds_the_one_that_it_wants_and_a_fork_replays_that),
        BACKLOG_TEST(the_history_has_each_that_a_run_has_outlived),
        BACKLOG_TEST(skipped_signals_can_be_sent_again),
        BACKLOG_TEST(a_failed_run_keeps_them_until_it_is_retried_or_deleted),
        BACKLOG_TEST(successors_consume_the_signals_with_start),
        BACKLOG_TEST(an_unwanted_signal_does_not_keep_a_backlog),
        BACKLOG_TEST(a_function_and_its_continuation_get_them_in_their_order),
        BACKLOG_TEST(a_continuation_keeps_the_order_of_all_types),
        BACKLOG_TEST(a_function_gets_the_type_that_it_waits_for_and_a_fork_replays_that),
        BACKLOG_TEST(an_older_cluster_version_has_no_backlog),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
