/* Signals that no task consumes do not keep others from a run. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "proto/messages/peer_messages.h"
#include "tests/workflow/support/driver.h"

#define LISTEN(type)                                                                               \
    "{ " type ": { listen: { to: { one: { with: { type: " type " }, correlate: {} } } } } }"
#define PLAN(tasks) DRIVER_HEAD("plan", "1.0.0", "") "do: [ " tasks " ]"

static const struct msg_publish plain = {.wants_reply = false};

static enum pawl_error send_as(struct msg_publish signal, const char *type)
{
    struct buffer event = {0};
    pack_map(&event, 2);
    pack_pair_string(&event, "type", bytes_string(type));
    pack_pair_unsigned(&event, "data", 7);
    signal.namespace_name = BYTES_LITERAL("test");
    signal.workflow_id = BYTES_LITERAL("w");
    signal.is_for_run = true;
    signal.event = buffer_bytes(&event);
    const enum pawl_error error =
        driver_decide((struct command){.kind = CMD_PUBLISH, .publish = signal});
    buffer_done(&event);
    return error;
}

static void start_full(const char *source)
{
    driver_deploy(source);
    driver_start("plan", "w", "{}");
    driven.level = OLDEST_LEVEL; /* without a backlog, few signals fill the run */
    driven.is_checked_inside = driven.misses_rows = false;
    for (int i = 0; i < ARRIVALS_MAX; i++)
        assert_int_equal(send_as(plain, "usage"), PAWL_OK);
    driven.is_checked_inside = true;
}

static void test_only_an_awaited_signal_is_accepted_and_replayed(void **state)
{
    (void)state;
    start_full(PLAN(LISTEN("paid") ", " LISTEN("cancel") ", { last: { call: work } }"));
    assert_int_equal(send_as(plain, "usage"), PAWL_E_CONFLICT);
    assert_int_equal(send_as(plain, "cancel"), PAWL_E_QUOTA);
    assert_int_equal(send_as(plain, "paid"), PAWL_OK);
    assert_int_equal(send_as(plain, "cancel"), PAWL_OK);
    driver_complete();
    assert_string_equal(driver_show("w", ".output"), "[7]");
    const struct msg_control fork = {
        .act = CONTROL_FORK, .task = BYTES_LITERAL("last"), .new_id = BYTES_LITERAL("f")};
    assert_int_equal(driver_control("w", fork), PAWL_OK);
    driver_complete();
    assert_string_equal(driver_show("f", ".output"), "[7]");
}

static void test_signals_with_a_reply_and_with_start_are_accepted(void **state)
{
    (void)state;
    start_full(PLAN(LISTEN("ask") ", { answer: { call: pawl.reply } }, " LISTEN("cancel")));
    assert_int_equal(send_as((struct msg_publish){.wants_reply = true}, "ask"), PAWL_OK);
    assert_int_equal(send_as((struct msg_publish){.definition = BYTES_LITERAL("plan")}, "cancel"),
                     PAWL_OK);
    assert_string_equal(driver_show("w", "[.status, .output]"), "[\"completed\",[7]]");
}

static void test_filter_without_a_type_may_consume_any_signal_later(void **state)
{
    (void)state;
    start_full(PLAN(LISTEN("paid") ", { rest: { listen: { to: { any: [] } } } }"));
    assert_int_equal(send_as(plain, "other"), PAWL_E_QUOTA);
}

static enum pawl_error discard(const char *type)
{
    return driver_control(
        "w", (struct msg_control){.act = CONTROL_SKIP_SIGNALS, .signals = bytes_string(type)});
}

static void test_a_full_mailbox_advises_the_skip_that_makes_room(void **state)
{
    (void)state;
    start_full(PLAN("{ first: { call: work } }, " LISTEN("paid")));
    for (int i = 0; i < 2; i++) {
        assert_int_not_equal(send_as(plain, i == 0 ? "paid" : "usage"), PAWL_OK);
        assert_non_null(strstr(driven.decision.diag.text, "skip unwanted signals"));
    }
    assert_int_equal(discard("paid"), PAWL_E_CONFLICT);
    assert_int_equal(discard("usage"), PAWL_OK);
    assert_int_equal(send_as(plain, "paid"), PAWL_OK);
    driver_complete();
    assert_string_equal(driver_show("w", ".output"), "[7]");
}

static void test_a_skipped_signal_can_be_sent_again_and_reaches_no_fork(void **state)
{
    (void)state;
    driver_deploy(PLAN("{ a: { call: work } }, { b: { call: work } }, " LISTEN("paid")));
    driver_start("plan", "w", "{}");
    driver_signal("w", "{\"type\": \"paid\", \"id\": \"1\", \"data\": 1}");
    driver_signal("w", "{\"type\": \"other\", \"id\": \"2\"}");
    driver_signal("w", "{\"type\": \"paid\", \"id\": \"3\", \"data\": 3}");
    assert_int_equal(discard("paid"), PAWL_OK);
    assert_string_equal(
        driver_history("w", "[.events[] | select(.event == \"event-dropped\").detail]"),
        "[\"1\",\"3\"]");
    driver_signal("w", "{\"type\": \"paid\", \"id\": \"3\", \"data\": 4}");
    driver_complete();
    assert_int_equal(driver_control("w", (struct msg_control){.act = CONTROL_TERMINATE}), PAWL_OK);
    for (char task[] = "a"; task[0] <= 'b'; task[0]++) {
        const struct msg_control fork = {
            .act = CONTROL_FORK, .task = bytes_string(task), .new_id = bytes_string(task)};
        assert_int_equal(driver_control("w", fork), PAWL_OK);
        assert_string_equal(driver_show(task, "[.pendingEvents[].id]"), "[\"2\",\"3\"]");
    }
    driver_complete();
    assert_string_equal(driver_show("b", ".output"), "[4]");
}

static void test_a_skipped_published_event_does_not_return(void **state)
{
    (void)state;
    driver_deploy(PLAN("{ all: { listen: { to: { any: [ { with: { type: a }, correlate: {} } ], "
                       "until: 'false' } },"
                       " foreach: { do: [ { one: { call: work } } ] } } }"));
    driver_start("plan", "w", "{}");
    const struct command publish = {.kind = CMD_PUBLISH,
                                    .publish = {.namespace_name = BYTES_LITERAL("test"),
                                                .event = BYTES_LITERAL("\x81\xa4type\xa1\x61")}};
    assert_int_equal(driver_decide(publish), PAWL_OK);
    assert_int_equal(driver_decide(publish), PAWL_OK);
    assert_int_equal(discard("a"), PAWL_OK);
    driver_complete();
    assert_int_equal(driven.handout_count, 1);
    assert_int_equal(driver_decide(publish), PAWL_OK);
    assert_int_equal(driven.handout_count, 2);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, driver_setup, driver_teardown)
    static const struct CMUnitTest tests[] = {
        TEST(test_only_an_awaited_signal_is_accepted_and_replayed),
        TEST(test_signals_with_a_reply_and_with_start_are_accepted),
        TEST(test_filter_without_a_type_may_consume_any_signal_later),
        TEST(test_a_full_mailbox_advises_the_skip_that_makes_room),
        TEST(test_a_skipped_signal_can_be_sent_again_and_reaches_no_fork),
        TEST(test_a_skipped_published_event_does_not_return),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
