/* Signals, replies, exposed state and continuations. */
#include "proto/messages/peer_messages.h"
#include "tests/workflow/code/function.h"

#define ACCEPTS_ADD ", 'signals': ['add']"
#define CONTINUE    COMMAND("'continue', 'value': 2")

static void signal_send(const char *id, const char *event_id, struct msg_publish signal)
{
    signal.namespace_name = BYTES_LITERAL("test");
    signal.workflow_id = bytes_string(id);
    signal.is_for_run = true;
    signal.event = json(text("{'type': 'add', 'id': '%s', 'source': '/s'}", event_id));
    if (driver_decide((struct command){.kind = CMD_PUBLISH, .publish = signal}) != PAWL_OK)
        fail_msg("%s", driven.decision.diag.text);
}

static enum pawl_error ask(enum request_kind kind, struct id128 run, const char *event_id,
                           struct bytes *answer_out, struct pawl_diag *diag)
{
    const struct view view = world_view(&driven);
    const struct msg_target target = {
        .run = run, .event_id = bytes_string(event_id), .event_source = BYTES_INITIAL("/s")};
    return wf_query(driven.engine, &view, kind,
                    codec_encode_in(&driven.lasting, &schema_target, &target), &driven.lasting,
                    answer_out, NULL, diag);
}

/* Returns the events that consume an offered signal, and answer it. */
static const char *answer(const char *id, int index, const char *command)
{
    const char *name = signal_name(id, index);
    return text("{'input': 'signal', 'signal': '%s'}, {'signal': '%s', 'command': %s},", name, name,
                command);
}

static void assert_reply(struct id128 run, const char *event_id, const char *expected)
{
    struct bytes found;
    assert_int_equal(ask(REQUEST_REPLY, run, event_id, &found, NULL), PAWL_OK);
    assert_true(bytes_equal(value_map_part(found, BYTES_LITERAL("reply")), json(expected)));
}

static void only_awaited_signals_are_offered_in_their_order(void **state)
{
    (void)state;
    driver_signal("w", "{\"type\": \"add\"}");
    driver_signal("w", "{\"type\": \"other\"}");
    driver_signal("w", "{\"type\": \"close\"}");
    turn("w", START, ", 'signals': ['close', 'add']");

    assert_string_equal(offered("w"), "signal add,signal close");
    turn("w", answer("w", 0, "'reply'"), ACCEPTS_ADD ", 'state': {'items': 1}");
    assert_string_equal(offered("w"), "none");
    assert_json(driver_show("w", "[.state, [.pendingEvents[].type]]"),
                "[{'items':1},['other','close']]");
    assert_json(driver_why("w", "[.waits[].values.events[].type]"), "['add']");
}

static void a_refused_signal_does_not_stop_the_function(void **state)
{
    (void)state;
    const struct id128 run = world_run(&driven, "test", "w");
    struct pawl_diag diag;
    struct bytes found;
    signal_send("w", "bad", (struct msg_publish){.wants_reply = true});
    signal_send("w", "good", (struct msg_publish){.wants_reply = true});
    turn("w", START, ACCEPTS_ADD);
    assert_int_equal(ask(REQUEST_REPLY, run, "bad", &found, NULL), PAWL_E_NOT_READY);

    turn("w",
         text("%s%s", answer("w", 0, "'reject', 'message': 'no amount'"),
              answer("w", 1, "'reply', 'value': 3")),
         "");
    assert_int_equal(ask(REQUEST_REPLY, run, "bad", &found, &diag), PAWL_E_CONFLICT);
    assert_string_equal(diag.text, "no amount");
    assert_reply(run, "good", "3");
    assert_json(driver_history("w", "[.events[] | select(.event == \"signal-rejected\").detail]"),
                "['no amount']");
    assert_json(driver_show("w", ".status"), "'waiting'");
}

static void a_signal_of_a_batch_wakes_the_function(void **state)
{
    (void)state;
    const struct msg_batch batch = {.namespace_name = BYTES_INITIAL("test"),
                                    .act = BATCH_BEGIN,
                                    .query = BYTES_INITIAL("definition = fn"),
                                    .event = json("{'type': 'add'}")};
    turn("w", START, ACCEPTS_ADD);
    assert_int_equal(driver_decide((struct command){.kind = CMD_BATCH, .batch = batch}), PAWL_OK);

    struct list steps;
    const struct view view = world_view(&driven);
    assert_int_equal(wf_batch_plan(driven.engine, &view, driven.now_us, (struct list){NULL, 0},
                                   &(struct id128){{0}}, &driven.lasting, &steps),
                     PAWL_OK);
    assert_true(steps.count > 0);

    const struct batch_step *first = steps.elements;
    assert_int_equal(driver_decide((struct command){.kind = CMD_BATCH_STEP, .batch_step = *first}),
                     PAWL_OK);
    assert_string_equal(offered("w"), "signal add");
}

static void a_function_signals_another_workflow(void **state)
{
    (void)state;
    driver_start("fn", "cart", "null");
    turn("cart", START, ACCEPTS_ADD);
    turn("w",
         START COMMAND("'signal', 'id': 1, 'workflowId': 'cart', 'type': 'add'")
             COMMAND("'signal', 'id': 2, 'workflowId': 'nobody', 'type': 'add'")
                 COMMAND("'signal', 'id': 3, 'workflowId': 'w', 'type': 'add'"),
         ACCEPTS_ADD);

    assert_string_equal(offered("cart"), "signal add");
    assert_string_equal(offered("w"), "result 1,error 2,result 3,signal add");
    assert_string_equal(driver_show("w", ".steps[-1].input.inputs[1].error.status"), "404");
}

static void a_continuation_takes_over_signals_state_and_waiting_clients(void **state)
{
    (void)state;
    const struct id128 first = world_run(&driven, "test", "w");
    struct bytes found;
    driver_deploy(FUNCTION("2.0.0", ""));
    signal_send("w", "a", (struct msg_publish){.wants_reply = true});
    signal_send("w", "b", (struct msg_publish){.wants_reply = false});
    turn("w", START CONTINUE, ", 'state': 5");
    signal_send("w", "c", (struct msg_publish){.wants_reply = false});
    turn("w", START CONTINUE, "");

    assert_json(driver_show("w", "[.version, .input, .state, [.pendingEvents[].id]]"),
                "['2.0.0',2,5,['a','b','c']]");
    assert_int_equal(ask(REQUEST_RESULT, first, NULL, &found, NULL), PAWL_E_NOT_READY);
    assert_int_equal(ask(REQUEST_REPLY, first, "a", &found, NULL), PAWL_E_NOT_READY);

    turn("w", START, ACCEPTS_ADD);
    turn("w", text("%s" RETURN(9), answer("w", 0, "'reply', 'value': 1")), "");
    assert_reply(first, "a", "1");

    /* A later run of the ID is not part of the chain. */
    driver_start("fn", "w", "null");
    assert_int_equal(ask(REQUEST_RESULT, first, NULL, &found, NULL), PAWL_OK);
    assert_true(bytes_equal(found, json("9")));
    assert_int_equal(ask(REQUEST_SHOW, first, NULL, &found, NULL), PAWL_OK);
    assert_int_equal(value_map_string(found, BYTES_LITERAL("continuedAs")).size, 36);
}

static void a_continuation_recognises_a_repeated_signal(void **state)
{
    (void)state;
    const struct msg_publish request = {.wants_reply = true};
    const struct id128 first = world_run(&driven, "test", "w");
    signal_send("w", "a", request);
    turn("w", START, ACCEPTS_ADD);
    turn("w", text("%s" CONTINUE, answer("w", 0, "'reply', 'value': 1")), "");
    turn("w", START CONTINUE, "");

    /* The answer names the run that has the reply. */
    char expected[37];
    id128_format(first, expected);
    signal_send("w", "a", request);
    assert_true(bytes_equal(value_map_string(driven.decision.answer, BYTES_LITERAL("run")),
                            bytes_string(expected)));
    assert_reply(first, "a", "1");
    assert_json(driver_show("w", "[.pendingEvents[]?.id]"), "[]");

    /* A later run of the ID starts a chain of its own. */
    turn("w", START RETURN(0), "");
    driver_start("fn", "w", "null");
    turn("w", START CONTINUE, "");
    signal_send("w", "a", request);
    assert_json(driver_show("w", "[.pendingEvents[].id]"), "['a']");

    driver_advance_ms(2 * 3600 * 1000);
    assert_null(world_first(&driven, TABLE_EVENT_ID));
}

static void a_skipped_signal_can_be_sent_again_to_a_continuation(void **state)
{
    (void)state;
    const struct msg_publish plain = {.wants_reply = false};
    const struct msg_control skip = {.act = CONTROL_SKIP, .signals = BYTES_INITIAL("add")};
    signal_send("w", "a", plain);
    turn("w", START CONTINUE, "");
    assert_int_equal(driver_control("w", skip), PAWL_OK);

    signal_send("w", "a", plain);
    assert_json(driver_show("w", "[.pendingEvents[].id]"), "['a']");
}

static void a_continuation_with_compensations_is_an_incident(void **state)
{
    (void)state;
    turn("w", START WORK(1, UNDOABLE), "");
    complete("w", 1);
    (void)report(assigned("w", 0),
                 (struct msg_report){.turn = next_turn("w", RESULT(1) CONTINUE, "")});
    assert_incident("w", "commit first");

    control("w", CONTROL_RETRY);
    turn("w", RESULT(1) COMMAND("'commit'") CONTINUE, "");
    assert_string_equal(offered("w"), "start");
}

static void a_parent_follows_the_continuations_of_its_child(void **state)
{
    (void)state;
    turn("w",
         START COMMAND("'child', 'id': 1, 'workflow': 'fn'")
             COMMAND("'child', 'id': 2, 'workflow': 'fn'"),
         "");
    const char *children[2];
    for (size_t i = 0; i < 2; i++)
        children[i] = arena_string(
            &driven.lasting, driven.handouts[driven.handout_count - 2 + i].handout.workflow_id);
    for (size_t i = 0; i < 4; i++)
        turn(children[i % 2], START CONTINUE, "");
    assert_string_equal(offered("w"), "none");

    turn(children[0], START RETURN(4), "");
    assert_string_equal(driver_show("w", ".steps[-1].input.inputs[0].value"), "4");
    control("w", CONTROL_TERMINATE);
    assert_json(driver_show(children[1], ".status"), "'terminated'");
}

static const char *newest_workflow(void)
{
    return arena_string(&driven.lasting,
                        driven.handouts[driven.handout_count - 1].handout.workflow_id);
}

#define WITH_TEAM                                                                                  \
    DRIVER_HEAD("fn", "2.0.0", ", metadata: { pawl: { attributes: { team: '${ .team }' } } }")     \
    "do: [ { function: { call: pawl.code, with: {} } } ]\n"

static void a_continuation_stops_if_its_input_gives_no_attributes(void **)
{
    turn("w", START COMMAND("'child', 'id': 1, 'workflow': 'fn'"), "");
    const char *child = newest_workflow();
    driver_deploy(WITH_TEAM);
    driver_start("fn", "top", "{}");

    const char *const ids[] = {"top", child};
    for (size_t i = 0; i < 2; i++) {
        turn(ids[i], START COMMAND("'continue', 'value': {'team': 'a'}"), "");
        assert_json(driver_show(ids[i], ".attributes"), "{'team':'a'}");

        signal_send(ids[i], "a", (struct msg_publish){});
        turn(ids[i], START CONTINUE, "");
        assert_incident(ids[i], "'attributes'");
        assert_string_equal(offered(ids[i]), "none");

        const struct msg_control accept = {.act = CONTROL_RETRY, .accepts_doubt = true};
        assert_int_equal(driver_control(ids[i], accept), PAWL_OK);
        assert_json(driver_show(ids[i], "[.attributes, .pendingEvents[].id]"), "[null,'a']");
        turn(ids[i], START RETURN(4), "");
    }
    assert_string_equal(offered("w"), "result 1");
}

static void an_older_cluster_continues_without_the_attributes(void **)
{
    driven.level = OLDEST_LEVEL;
    driver_deploy(WITH_TEAM);
    turn("w", START CONTINUE, "");
    assert_json(driver_show("w", "[.version, .attributes]"), "['2.0.0',null]");
    assert_string_equal(offered("w"), "start");
}

static void a_retry_reaches_a_child_that_has_continued(void **state)
{
    (void)state;
    turn("w", START COMMAND("'child', 'id': 1, 'workflow': 'fn', 'arguments': 1"), "");
    const char *child = newest_workflow();
    turn(child, START CONTINUE, "");
    turn(child, START COMMAND("'fail'"), "");
    turn("w", "", ", 'uncaught': 1");

    control("w", CONTROL_RETRY);
    assert_string_equal(offered("w"), "error 1");
}

static void a_schedule_waits_for_the_continuations_of_its_run(void **state)
{
    (void)state;
    driver_deploy(FUNCTION("2.0.0", "") "schedule: { after: PT1M }\n");
    driver_advance_ms(61000);
    const char *id = newest_workflow();
    assert_string_not_equal(id, "w");

    turn(id, START CONTINUE, "");
    driver_advance_ms(120000);
    assert_string_equal(newest_workflow(), id);

    turn(id, START RETURN(1), "");
    driver_advance_ms(61000);
    assert_string_not_equal(newest_workflow(), id);
}

static void a_reply_follows_a_signal_with_start_to_the_next_run(void **state)
{
    (void)state;
    const struct msg_publish starting = {.wants_reply = true, .definition = BYTES_INITIAL("fn")};
    signal_send("key", "a", starting);
    const struct id128 first = world_run(&driven, "test", "key");
    turn("key", START, ACCEPTS_ADD);
    signal_send("key", "b", starting);

    turn("key", text("%s" RETURN(0), answer("key", 0, "'reply', 'value': 1")), "");
    turn("key", START, ACCEPTS_ADD);
    turn("key", answer("key", 0, "'reply', 'value': 2"), "");
    assert_reply(first, "a", "1");
    assert_reply(first, "b", "2");
}

static void a_full_mailbox_says_what_the_function_is_doing(void **state)
{
    (void)state;
    const struct command signal = {.kind = CMD_PUBLISH,
                                   .publish = {.namespace_name = BYTES_LITERAL("test"),
                                               .workflow_id = BYTES_LITERAL("w"),
                                               .is_for_run = true,
                                               .event = json("{'type': 'add'}")}};
    turn("w", START WORK(1, ""), "");
    driven.level = OLDEST_LEVEL; /* without a backlog, few signals fill the run */
    for (int i = 0; i < ARRIVALS_MAX; i++)
        assert_int_equal(driver_decide(signal), PAWL_OK);
    assert_int_equal(driver_decide(signal), PAWL_E_QUOTA);
    assert_non_null(strstr(driven.decision.diag.text, "is not waiting for this type"));
    assert_non_null(strstr(driven.decision.diag.text, "into one signal"));

    complete("w", 1);
    turn("w", RESULT(1) WORK(2, ""), ACCEPTS_ADD);
    assert_int_equal(driver_decide(signal), PAWL_E_QUOTA);
    assert_non_null(strstr(driven.decision.diag.text, "has yet to take its turn"));
    turn("w", answer("w", 0, "'reply'"), "");
    assert_int_equal(driver_decide(signal), PAWL_OK);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        FUNCTION_TEST(only_awaited_signals_are_offered_in_their_order),
        FUNCTION_TEST(a_refused_signal_does_not_stop_the_function),
        FUNCTION_TEST(a_signal_of_a_batch_wakes_the_function),
        FUNCTION_TEST(a_function_signals_another_workflow),
        FUNCTION_TEST(a_continuation_takes_over_signals_state_and_waiting_clients),
        FUNCTION_TEST(a_continuation_recognises_a_repeated_signal),
        FUNCTION_TEST(a_skipped_signal_can_be_sent_again_to_a_continuation),
        FUNCTION_TEST(a_continuation_with_compensations_is_an_incident),
        FUNCTION_TEST(a_parent_follows_the_continuations_of_its_child),
        FUNCTION_TEST(a_continuation_stops_if_its_input_gives_no_attributes),
        FUNCTION_TEST(an_older_cluster_continues_without_the_attributes),
        FUNCTION_TEST(a_retry_reaches_a_child_that_has_continued),
        FUNCTION_TEST(a_schedule_waits_for_the_continuations_of_its_run),
        FUNCTION_TEST(a_reply_follows_a_signal_with_start_to_the_next_run),
        FUNCTION_TEST(a_full_mailbox_says_what_the_function_is_doing),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
