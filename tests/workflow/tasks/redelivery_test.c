/* A signal with start is applied once per workflow ID, unless it was dropped. */
#include "tests/workflow/tasks/expiry.h"

#define HEAD   DRIVER_HEAD("d", "1.0.0", "")
#define LISTEN "l: { listen: { to: { one: { with: { type: a }, correlate: {} } } } }"
#define WORK   "w: { call: work }"
#define FAIL   "f: { raise: { error: { type: runtime, status: 500 } } }"

static const char *recipient, *replaced; /* from the last answer */

/* Returns false for a duplicate. */
static bool deliver_from(const char *source, const char *workflow_id, const char *id)
{
    char event[100];
    snprintf(event, sizeof event, "{\"type\": \"a\", \"source\": \"%s\", \"id\": \"%s\"}", source,
             id);
    const struct msg_publish signal = {.namespace_name = space,
                                       .workflow_id = bytes_string(workflow_id),
                                       .is_for_run = true,
                                       .definition = BYTES_LITERAL("d"),
                                       .event = json_value(event)};
    assert_int_equal(decide_as(NULL, (struct command){.kind = CMD_PUBLISH, .publish = signal}),
                     PAWL_OK);
    const bool is_duplicate = value_map_is_true(driven.decision.answer, BYTES_LITERAL("known"));
    assert_string_equal(answer_text("workflowId"), workflow_id);
    recipient = answer_text("run");
    replaced = answer_text("replacedRun");
    driver_advance_ms(0);
    return !is_duplicate;
}

static bool deliver(const char *id)
{
    return deliver_from("/shop", "w", id);
}

static void control(enum control_act act)
{
    const struct msg_control request = {
        .act = (uint8_t)act, .signals = bytes_string(act == CONTROL_SKIP_SIGNALS ? "a" : NULL)};
    assert_int_equal(driver_control("w", request), PAWL_OK);
}

static void test_later_runs_recognise_a_signal_for_the_dedup_time(void **state)
{
    (void)state;
    driver_deploy(HEAD "do: [ " LISTEN ", " WORK " ]");
    assert_true(deliver("1") && deliver("2"));
    const char *first = recipient;
    for (int i = 0; i < 2; i++) { /* with the successor open, and then finished */
        driver_complete();
        assert_false(deliver("1"));
        assert_string_equal(recipient, first);
        assert_false(deliver("2"));
        assert_int_equal(strcmp(recipient, first) == 0, i == 1);
    }
    assert_int_equal(driven.handout_count, 2);
    assert_true(deliver_from("/bank", "w", "1"));
    assert_string_equal(replaced, "");
    assert_true(deliver_from("/shop", "v", "1"));
    driver_advance_ms(3599000);
    assert_false(deliver("1"));
    driver_advance_ms(2000);
    assert_null(world_first(&driven, TABLE_EVENT_ID));
    assert_true(deliver("1"));
}

static void test_a_dropped_signal_is_accepted_again_for_a_whole_dedup_time(void **state)
{
    static const enum control_act acts[] = {CONTROL_CANCEL, CONTROL_TERMINATE,
                                            CONTROL_SKIP_SIGNALS};
    (void)state;
    driver_deploy(HEAD "do: [ " WORK ", " LISTEN " ]");
    for (size_t i = 0; i < 3; i++) {
        assert_true(deliver("1") && deliver("2"));
        control(acts[i]);
    }
    driver_advance_ms(3000000);
    assert_true(deliver("1"));
    driver_complete();
    driver_advance_ms(3000000);
    assert_false(deliver("1"));
}

static void test_a_failed_run_holds_its_signal_until_it_is_discarded(void **state)
{
    (void)state;
    driver_deploy(DRIVER_HEAD(
        "d", "1.0.0",
        ", metadata: { pawl: { onFault: compensate } }") "do: [ w: { call: work, metadata: { pawl: "
                                                         "{ compensate: { call: undo } } } }, " FAIL
                                                         ", " LISTEN " ]");
    assert_int_equal(retention_set(10, 0), PAWL_OK);
    for (int i = 0; i < 3; i++) {
        assert_true(deliver("1"));
        driver_complete();
        driver_complete();
        assert_false(deliver("1"));
        assert_non_null(strstr(driver_why("w", ".waits[0].says"), "it holds 1 unconsumed signal"));
        if (i < 2)
            control(i == 0 ? CONTROL_SKIP_SIGNALS : CONTROL_DELETE);
    }
    assert_int_equal(expire_after_s(10), 1);
    assert_true(deliver("1"));
}

static void test_a_start_names_the_failed_run_that_it_replaces(void **state)
{
    (void)state;
    driver_deploy(HEAD "do: [ " WORK ", " FAIL ", " LISTEN " ]");
    driver_deploy(DRIVER_HEAD("e", "1.0.0", "") "do: [ " FAIL " ]");
    assert_true(deliver("1"));
    const char *failed = recipient;
    driver_complete();
    assert_true(deliver("2"));
    assert_string_equal(replaced, failed);
    driver_complete();
    failed = recipient;
    for (uint64_t i = 0; i < 2; i++) {
        const struct command start = {.kind = CMD_START,
                                      .request = world_id(7 + i),
                                      .start = {.namespace_name = space,
                                                .workflow_id = BYTES_LITERAL("w"),
                                                .definition = bytes_string(i == 0 ? "e" : "d")}};
        for (int attempt = 0; attempt < 2; attempt++) {
            assert_int_equal(decide_as(NULL, start), PAWL_OK);
            assert_string_equal(answer_text("replacedRun"), failed);
        }
        failed = answer_text("run");
    }
    control(CONTROL_CANCEL); /* drops the inherited signals */
    assert_true(deliver("1") && deliver("2"));
}

static void test_an_erased_workflow_leaves_only_a_digest(void **state)
{
    (void)state;
    const struct msg_quota quota = {space, json_value("{\"dedup\": \"2d\"}")};
    assert_int_equal(driver_decide((struct command){.kind = CMD_QUOTA, .quota = quota}), PAWL_OK);
    driver_deploy(HEAD "do: [ " LISTEN " ]");
    assert_true(deliver_from("/lovelace", "lovelace", "lovelace"));
    assert_int_equal(driver_control("lovelace", (struct msg_control){.act = CONTROL_DELETE}),
                     PAWL_OK);
    expire_after_s(90000); /* the answers to requests last a day */
    for (size_t i = 0; i < driven.shelf.count; i++) {
        const struct shelf_row *row = &driven.shelf.row[i];
        assert_null(memmem(row->key.data, row->key.size, "lovelace", 8));
        assert_true(row->value.size == 0 ||
                    memmem(row->value.data, row->value.size, "lovelace", 8) == NULL);
    }
    assert_false(deliver_from("/lovelace", "lovelace", "lovelace"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_later_runs_recognise_a_signal_for_the_dedup_time),
        TEST(test_a_dropped_signal_is_accepted_again_for_a_whole_dedup_time),
        TEST(test_a_failed_run_holds_its_signal_until_it_is_discarded),
        TEST(test_a_start_names_the_failed_run_that_it_replaces),
        TEST(test_an_erased_workflow_leaves_only_a_digest),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
