/* The rules of an outbox, and the order in which it sends a window of rows. */
#include "programs/sql/outbox/delivery.h"
#include "runtime/clock.h"
#include "tests/programs/texts.h"

static const char rules_text[] = "- { topic: S, start: { definition: d, workflowId: '${ . }' } }\n"
                                 "- { topic: s, signal: { workflowId: '${ . }', wait: 1h } }\n"
                                 "- { topic: e, event: {} }\n"
                                 "- { topic: brief, signal: { workflowId: '${ . }', wait: 1ms } }\n"
                                 "- { topic: default, signal: { workflowId: w } }\n"
                                 "- { topic: one, event: { requestId: '${ 1 }' } }\n"
                                 "- { topic: two, event: { requestId: '${ 1 }' } }\n"
                                 "- { topic: failing, if: .a, event: {} }\n"
                                 "- { topic: failing, event: {} }\n";

static struct topic_rules rules;
static struct delivery delivery;
static struct row rows[70];
static size_t row_count;
static enum pawl_error errors[70]; /* with which pawl answers each row; PAWL_OK: not yet */

__typeof__(request_send) fake_send __asm__("__wrap_request_send");

enum pawl_error fake_send(struct pawl *pawl, const struct request *request, pawl_answered answered,
                          void *user, struct pawl_diag *diag)
{
    (void)pawl, (void)request, (void)answered, (void)diag;
    return errors[(struct row *)user - rows];
}

static void rows_clear(void)
{
    while (row_count > 0)
        buffer_done(&rows[--row_count].request.storage);
}

static void outbox_reset(void)
{
    const struct document *document = document_of(rules_text);
    rules = (struct topic_rules){.resource = "sql.shop"};
    assert_int_equal(topic_rules_read(document, document->root, &rules), PAWL_OK);
    delivery.waiting_count = 0;
    rows_clear();
}

static struct row *row_add(const char *topic, char workflow, enum pawl_error error)
{
    struct arena scratch = {0};
    struct row *row = &rows[row_count];
    errors[row_count++] = error;
    *row = (struct row){.seq = (int64_t)row_count,
                        .id = bytes_string(formatted("00000000-0000-0000-0000-%012zu", row_count)),
                        .topic = bytes_string(topic),
                        .payload = bytes_string(formatted("\"%c\"", workflow))};
    row_prepare(row, &rules, &scratch);
    arena_done(&scratch);
    return row;
}

/* Sends what may be sent, and returns the initial of each row's state. */
static const char *advance(bool may_send)
{
    static const char initials[] = {[ROW_UNSENT] = 'u',   [ROW_SENT] = 's', [ROW_DELIVERED] = 'd',
                                    [ROW_REJECTED] = 'r', [ROW_HELD] = 'h', [ROW_WAITING] = 'w'};
    const bool is_outstanding = delivery_advance(&delivery, may_send);
    char *states = arena_alloc(&texts, row_count + 1);
    for (size_t i = 0; i < row_count; i++)
        states[i] = initials[rows[i].state];
    assert_int_equal(is_outstanding, strchr(states, 's') != NULL);
    return states;
}

static const char *window_send(void)
{
    delivery_begin(&delivery, rows, row_count);
    return advance(true);
}

static void test_a_row_is_sent_after_the_answer_to_the_previous_one_of_its_workflow(void **state)
{
    (void)state;
    outbox_reset();
    for (const char *at = "Sa sA sa ?a sa ea ea "; *at != '\0'; at += 3)
        (void)row_add(formatted("%c", at[0]), at[1], PAWL_OK);
    assert_string_equal(window_send(), "ssuruss");
    rows[0].state = ROW_DELIVERED;
    assert_string_equal(advance(false), "dsuruss");
    assert_string_equal(advance(true), "dssruss");
    rows[2].state = ROW_REJECTED;
    assert_string_equal(advance(true), "dsrrsss");
}

static void test_at_most_64_rows_are_in_flight(void **state)
{
    (void)state;
    outbox_reset();
    while (row_count < 66)
        (void)row_add("e", 'a', PAWL_OK);
    assert_string_equal(window_send() + 63, "suu");
    rows[0].state = ROW_DELIVERED;
    assert_string_equal(advance(true) + 63, "ssu");
}

static void test_a_row_that_stays_holds_back_only_its_workflow(void **state)
{
    (void)state;
    static const enum pawl_error causes[] = {PAWL_E_TIMEOUT,         PAWL_E_NETWORK,
                                             PAWL_E_QUOTA,           PAWL_E_FORBIDDEN,
                                             PAWL_E_UNAUTHENTICATED, PAWL_E_NOT_FOUND};
    FOR_EACH (cause, causes) {
        outbox_reset();
        (void)row_add("S", 'a', *cause);
        (void)row_add("s", 'a', PAWL_OK);
        (void)row_add("S", 'b', PAWL_OK);
        (void)row_add("S", 'a', PAWL_OK);
        assert_string_equal(window_send(), "hhsh");
    }
}

static void test_only_a_start_passes_a_waiting_signal(void **state)
{
    (void)state;
    outbox_reset();
    (void)row_add("s", 'a', PAWL_E_NOT_FOUND);
    (void)row_add("s", 'a', PAWL_OK);
    (void)row_add("S", 'a', PAWL_OK);
    (void)row_add("s", 'a', PAWL_OK);
    assert_string_equal(window_send(), "wwsu");
    rows[2].state = ROW_DELIVERED;
    assert_string_equal(advance(true), "wwdw");
}

/* Also lets a millisecond pass. */
static void window_end(void)
{
    delivery_end(&delivery);
    for (const uint64_t ended_ms = clock_monotonic_ms(); clock_monotonic_ms() == ended_ms;)
        continue;
}

static void test_an_expired_signal_waits_again_when_it_is_retried(void **state)
{
    (void)state;
    outbox_reset();
    for (int window = 0; window < 3; window++) {
        rows_clear();
        (void)row_add("brief", 'a', PAWL_E_NOT_FOUND);
        assert_string_equal(window_send(), window == 1 ? "r" : "w");
        window_end();
    }
}

static void test_a_signal_expires_unless_its_start_is_held_back(void **state)
{
    (void)state;
    outbox_reset();
    for (int window = 0; window < 2; window++) {
        rows_clear();
        (void)row_add("brief", 'a', PAWL_E_NOT_FOUND);
        (void)row_add("S", 'a', PAWL_E_QUOTA);
        (void)row_add("brief", 'b', PAWL_E_NOT_FOUND);
        (void)row_add("brief", 'b', PAWL_E_NOT_FOUND);
        (void)row_add("s", 'c', PAWL_E_NOT_FOUND);
        assert_string_equal(window_send(), window == 0 ? "whwww" : "whrrw");
        window_end();
    }
    assert_int_equal(row_add("default", 'a', PAWL_OK)->request.rule->wait_ms, 30000);
}

static void test_a_row_takes_a_rule_of_its_exact_topic(void **state)
{
    (void)state;
    static const char *const rejected[][2] = {{"ONE", "no rule"},
                                              {"on", "no rule"},
                                              {"ones", "no rule"},
                                              {"\xe9", "UTF-8"},
                                              {"failing", "EXPRESSION"}};
    outbox_reset();
    const struct bytes event =
        document_of(row_add("e", 'a', PAWL_OK)->request.publish.event_json)->root;
    assert_true(bytes_equal(value_map_string(event, BYTES_LITERAL("id")), rows[0].id));
    FOR_EACH (at, rejected) {
        const struct row *row = row_add((*at)[0], 'a', PAWL_OK);
        assert_verdict((*at)[0], row->state != ROW_REJECTED, row->error, (*at)[1]);
    }
    for (int shift = 0; shift < 2; shift++) {
        row_fail(rows, ROW_REJECTED, PAWL_E_INVALID,
                 formatted("%*s%s", shift, "", repeated("é", 400)));
        assert_true(utf8_is_valid(bytes_string(rows->error)));
    }
}

static void test_a_request_id_is_unique_within_the_resource_and_the_topic(void **state)
{
    (void)state;
    outbox_reset();
    const char *id = row_add("one", 'a', PAWL_OK)->request.request_id;
    assert_string_equal(row_add("one", 'b', PAWL_OK)->request.request_id, id);
    assert_string_not_equal(row_add("two", 'a', PAWL_OK)->request.request_id, id);
    rules.resource = "sql.other";
    assert_string_not_equal(row_add("one", 'a', PAWL_OK)->request.request_id, id);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_a_row_is_sent_after_the_answer_to_the_previous_one_of_its_workflow),
        TEST(test_at_most_64_rows_are_in_flight),
        TEST(test_a_row_that_stays_holds_back_only_its_workflow),
        TEST(test_only_a_start_passes_a_waiting_signal),
        TEST(test_an_expired_signal_waits_again_when_it_is_retried),
        TEST(test_a_signal_expires_unless_its_start_is_held_back),
        TEST(test_a_row_takes_a_rule_of_its_exact_topic),
        TEST(test_a_request_id_is_unique_within_the_resource_and_the_topic),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
