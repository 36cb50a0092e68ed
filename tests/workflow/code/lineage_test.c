/* Requests that name a started run besides its workflow ID. */
#include "tests/workflow/code/function.h"

#define CONTINUE COMMAND("'continue', 'value': 2")
#define FAIL     COMMAND("'fail', 'error': {'type': 'runtime', 'status': 500}")

static struct id128 current(void)
{
    return world_run(&driven, "test", "w");
}

static const char *id_text(struct id128 run)
{
    char formatted[37];
    id128_format(run, formatted);
    return text("%s", formatted);
}

static struct id128 start_again(enum conflict_policy on_conflict)
{
    const struct command start = {.kind = CMD_START,
                                  .request = world_id(driven.index << 32),
                                  .start = {.namespace_name = BYTES_INITIAL("test"),
                                            .definition = BYTES_INITIAL("fn"),
                                            .workflow_id = BYTES_INITIAL("w"),
                                            .on_conflict = (uint8_t)on_conflict}};
    struct id128 run;
    const struct msg_target target = {.namespace_name = BYTES_INITIAL("test"),
                                      .workflow_id = BYTES_INITIAL("w")};
    assert_int_equal(driver_decide(start), PAWL_OK);

    const char *quoted = driver_ask(REQUEST_SHOW, &schema_target, &target, ".nextRun // .run");
    assert_true(id128_parse(bytes_of(quoted + 1, 36), &run));
    return run;
}

static void continue_once(void)
{
    driver_advance_ms(1);
    turn("w", START CONTINUE, "");
}

static enum pawl_error control_of(struct id128 started, enum control_act act)
{
    return driver_control("w", (struct msg_control){.act = (uint8_t)act,
                                                    .started_run = bytes_string(id_text(started))});
}

static const char *shown(struct id128 started, const char *program)
{
    const struct msg_target target = {.namespace_name = BYTES_INITIAL("test"),
                                      .workflow_id = BYTES_INITIAL("w"),
                                      .started_run = started};
    return driver_ask(REQUEST_SHOW, &schema_target, &target, program);
}

static void assert_selects(struct id128 started, struct id128 expected)
{
    assert_string_equal(shown(started, ".run"), text("\"%s\"", id_text(expected)));
}

static void run_delete(struct id128 run)
{
    assert_int_equal(driver_control("w", (struct msg_control){.act = CONTROL_DELETE, .run = run}),
                     PAWL_OK);
}

static void a_queued_run_is_cancelled_instead_of_the_one_ahead(void **state)
{
    (void)state;
    const struct id128 queued = start_again(ON_CONFLICT_QUEUE);
    assert_int_equal(control_of(queued, CONTROL_CANCEL), PAWL_OK);

    assert_json(shown(queued, ".status"), "'cancelled'");
    assert_json(driver_show("w", ".status"), "'running'");
}

static void a_reused_id_is_spared(void **state)
{
    (void)state;
    const struct id128 first = current();
    continue_once();
    const struct id128 last = current();
    turn("w", START RETURN(1), "");
    driver_advance_ms(1);
    start_again(ON_CONFLICT_FAIL);

    assert_selects(first, last);
    assert_int_equal(control_of(first, CONTROL_TERMINATE), PAWL_E_CONFLICT);
    assert_true(bytes_equal(driven.decision.reason.name, BYTES_LITERAL("run-finished")));

    continue_once();
    run_delete(first);
    assert_int_equal(control_of(first, CONTROL_TERMINATE), PAWL_E_NOT_FOUND);
    assert_json(driver_show("w", ".status"), "'running'");
}

static void continuations_are_followed_after_a_deletion(void **state)
{
    (void)state;
    const struct id128 first = current();
    continue_once();
    const struct id128 middle = current();
    continue_once();
    assert_selects(first, current());
    assert_selects(middle, current());

    run_delete(first);
    run_delete(middle);
    assert_selects(first, current());
    assert_int_equal(control_of(middle, CONTROL_CANCEL), PAWL_OK);
    assert_json(driver_show("w", ".status"), "'cancelled'");
}

static void a_continuation_is_found_in_the_queue(void **state)
{
    (void)state;
    const struct id128 first = current(), other = start_again(ON_CONFLICT_QUEUE);
    continue_once();
    assert_true(id128_equal(current(), other));

    run_delete(first);
    assert_int_equal(control_of(first, CONTROL_CANCEL), PAWL_OK);
    assert_json(driver_show("w", "[.status, .nextRun]"), "['running',null]");
}

static void a_fork_under_the_same_id_is_followed(void **state)
{
    (void)state;
    const struct id128 first = current();
    turn("w", START WORK(1, ""), "");
    carry("w", 1, RESULT(1) FAIL);

    const struct msg_control fork = {.act = CONTROL_FORK,
                                     .task = BYTES_INITIAL("w"),
                                     .started_run = bytes_string(id_text(first))};
    assert_int_equal(driver_control("w", fork), PAWL_OK);
    assert_false(id128_equal(current(), first));
    assert_selects(first, current());

    carry("w", 1, RESULT(1) CONTINUE);
    assert_selects(first, current());
}

static enum pawl_error signal_send(struct id128 started)
{
    const struct msg_publish signal = {.namespace_name = BYTES_INITIAL("test"),
                                       .event = json("{'type': 'go'}"),
                                       .is_for_run = true,
                                       .workflow_id = BYTES_INITIAL("w"),
                                       .started_run = started};
    return driver_decide((struct command){.kind = CMD_PUBLISH, .publish = signal});
}

static void a_signal_reaches_only_its_own_lineage(void **state)
{
    (void)state;
    const struct id128 first = current();
    continue_once();
    turn("w", START, ", 'signals': ['go']");

    const struct id128 queued = start_again(ON_CONFLICT_QUEUE);
    assert_int_equal(signal_send(queued), PAWL_E_CONFLICT);
    assert_string_equal(offered("w"), "none");
    assert_int_equal(signal_send(first), PAWL_OK);
    assert_string_equal(offered("w"), "signal go");

    assert_int_equal(control_of(first, CONTROL_TERMINATE), PAWL_OK);
    assert_int_equal(signal_send(first), PAWL_E_CONFLICT);
    assert_int_equal(signal_send(queued), PAWL_OK);
}

static void a_malformed_or_foreign_run_is_rejected(void **state)
{
    (void)state;
    struct msg_control cancel = {.act = CONTROL_CANCEL, .started_run = BYTES_INITIAL("w")};
    assert_int_equal(driver_control("w", cancel), PAWL_E_INVALID);

    cancel.namespace_name = BYTES_LITERAL("other");
    cancel.workflow_id = BYTES_LITERAL("w");
    cancel.started_run = bytes_string(id_text(current()));
    assert_int_equal(driver_decide((struct command){.kind = CMD_CONTROL, .control = cancel}),
                     PAWL_E_NOT_FOUND);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        FUNCTION_TEST(a_queued_run_is_cancelled_instead_of_the_one_ahead),
        FUNCTION_TEST(a_reused_id_is_spared),
        FUNCTION_TEST(continuations_are_followed_after_a_deletion),
        FUNCTION_TEST(a_continuation_is_found_in_the_queue),
        FUNCTION_TEST(a_fork_under_the_same_id_is_followed),
        FUNCTION_TEST(a_signal_reaches_only_its_own_lineage),
        FUNCTION_TEST(a_malformed_or_foreign_run_is_rejected),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
