/* Which turns are accepted, what they cost, and who may send and read them. */
#include "tests/workflow/code/function.h"
#include "workflow/definition/read/node.h"

static void sequential_steps_take_one_entry_each(void **state)
{
    (void)state;
    const uint64_t before = driven.index - 1; /* the start is one of them */
    turn("w", START WORK(1, ""), "");
    for (uint32_t id = 1; id < 30; id++)
        carry("w", id,
              text("{'input': 'result', 'id': %u}, {'command': 'step', 'id': %u}", id, id + 1));
    carry("w", 30, RESULT(30) RETURN(7));

    assert_int_equal(driven.index - before, 30 + 2);
    assert_json(driver_show("w", "[.status, .output]"), "['completed',7]");
}

static void a_stale_turn_leaves_its_result_pending(void **state)
{
    (void)state;
    turn("w", START WORK(1, "") WORK(2, ""), "");
    const struct msg_report late = {.turn = next_turn("w", RESULT(2) RETURN(2), "")};
    const struct msg_report first = {.turn = next_turn("w", RESULT(1) WORK(3, ""), "")};

    assert_string_equal(report(assigned("w", 1), first), "accepted");
    assert_string_equal(report(assigned("w", 2), late), "stale");
    assert_string_equal(offered("w"), "result 2");

    assert_string_equal(report(assigned("w", 1), first), "accepted");
    assert_string_equal(report(assigned("w", 2), late), "stale");
    assert_json(driver_history("w", "[.events[] | select(.event == \"turn-accepted\").attempt]"),
                "[1,2]");
}

static void a_turn_of_another_history_is_stale(void **state)
{
    (void)state;
    turn("w", START WORK(1, "") WORK(2, ""), "");
    const struct bytes other =
        json("{'number': 2, 'previous': '0-1-1-0', 'events': [" RESULT(1) "]}");
    assert_string_equal(report(assigned("w", 1), (struct msg_report){.turn = other}), "stale");

    /* Nothing of a turn counts if it names an input that is not pending. */
    const struct bytes early = next_turn("w", RESULT(1) WORK(3, "") RESULT(2), "");
    assert_string_equal(report(assigned("w", 0), (struct msg_report){.turn = early}), "stale");
    assert_string_equal(running("w"), "work,fn:1.0.0");
    assert_string_equal(offered("w"), "result 1");
}

static void endless_stale_turns_are_an_incident(void **state)
{
    (void)state;
    const struct msg_report wrong[] = {{.turn = json("{'number': 7, 'events': [" START "]}")},
                                       {.turn = next_turn("w", START RESULT(1), "")}};
    for (size_t i = 0; i < 65; i++)
        assert_string_equal(report(assigned("w", 0), wrong[i % 2]), "stale");
    assert_incident("w", "keeps sending stale turns");

    control("w", CONTROL_RETRY);
    turn("w", START RETURN(1), "");
}

static void a_worker_that_was_ahead_needs_no_turn(void **state)
{
    (void)state;
    turn("w", START WORK(1, "") WORK(2, "") WORK(3, ""), "");
    complete("w", 1);
    carry("w", 2, RESULT(1) RESULT(2));
    assert_string_equal(report(assigned("w", 0), (struct msg_report){.step = 0}), "");
    assert_string_equal(offered("w"), "none");

    complete("w", 3);
    assert_string_equal(report(assigned("w", 0), (struct msg_report){.step = 0}), "");
    assert_incident("w", "without a turn");
}

static void an_invalid_turn_is_an_incident(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {WORK(1, ""), "the start must be the first"},
        {START WORK(2, "") WORK(1, ""), "IDs must ascend"},
        {START COMMAND("'dance'"), "'dance' is not a command"},
        {START COMMAND("'sleep', 'id': 1"), "needs 'until'"},
        {START WORK(1, ", 'retry': {'factor': 0}"), "'factor'"},
        {START COMMAND("'step', 'id': 1, 'name': 'a/b'"), "no '/'"},
        {START COMMAND("'step', 'id': 1, 'type': 'http'"), "is a connector"},
        {START WORK(1, ", 'compensate': 'shell'"), "is a connector"},
        {START COMMAND("'step', 'id': 1, 'type': 'pawl.human'"), "not a valid step type"},
        {START COMMAND("'step', 'id': 1, 'call': 'fetch'"), "without the call 'fetch'"},
        {START COMMAND("'child', 'id': 1, 'workflow': 'other/fn'"), "not the name of a workflow"},
        {START COMMAND("'listen', 'id': 1, 'type': 't', 'correlate': {'a|b': 1}"), "not a path"},
        {START RETURN(1) WORK(1, ""), "nothing can follow"},
    };

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        const struct msg_report outcome = {.turn = next_turn("w", cases[i][0], "")};
        assert_string_equal(report(assigned("w", 0), outcome), "stale");
        assert_incident("w", cases[i][1]);
        assert_string_equal(running("w"), "");
        control("w", CONTROL_RETRY);
    }
    turn("w", START RETURN(1), "");
}

static struct credential_row worker_with(const char *rights)
{
    struct credential_row row = {.name = BYTES_INITIAL("worker"), .kind = CREDENTIAL_WORKER};
    assert_int_equal(
        rights_parse(rights, BYTES_LITERAL("test"), &driven.lasting, &row.rights, NULL), PAWL_OK);
    return row;
}

static void a_turn_schedules_only_what_its_credential_allows(void **state)
{
    (void)state;
    static const char *const cases[][3] = {
        {WORK(1, ""), "call:work", "call:work"},
        {WORK(1, ""), "serve:work", "call:work"},
        {COMMAND("'step', 'id': 1" UNDOABLE), "call:un*", "call:undo"},
        {COMMAND("'child', 'id': 1, 'workflow': 'fn'"), "start", "start"},
        {COMMAND("'signal', 'id': 1, 'workflowId': 'w', 'type': 't'"), "signal", "signal"},
        {COMMAND("'listen', 'id': 1, 'type': 't'"), "read", "read"},
        {COMMAND("'human', 'id': 1, 'arguments': {'title': 't', 'users': ['u']}"),
         "call:pawl.human", "call:pawl.human"},
    };

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        const char *id = text("w%zu", i), *events = text(START "%s", cases[i][0]);
        const struct credential_row narrow = worker_with("serve:fn:*"),
                                    wide = worker_with(text("serve:fn:*,%s", cases[i][1]));
        driver_start("fn", id, "null");
        driven.by = &narrow;
        assert_string_equal(
            report(assigned(id, 0), (struct msg_report){.turn = next_turn(id, events, "")}),
            "stale");

        driven.by = NULL;
        assert_incident(id, text("no permission to %s", cases[i][2]));
        control(id, CONTROL_RETRY);
        driven.by = &wide;
        turn(id, events, "");
        driven.by = NULL;
    }
}

static const struct decision *turns_read(struct world_handout step, uint64_t after)
{
    const struct command command = {.kind = CMD_TURNS,
                                    .verb = VERB_SERVE,
                                    .session = step.session,
                                    .save = {.worker.namespace_name = BYTES_INITIAL("test"),
                                             .run = step.handout.run,
                                             .step = step.handout.step,
                                             .fence = step.handout.fence,
                                             .sequence = after,
                                             .rules = 2}};
    return world_decide(&driven, &command);
}

static void the_worker_of_a_step_cannot_steer_or_read_the_function(void **state)
{
    (void)state;
    const struct credential_row other = worker_with("serve:work");
    turn("w", START WORK(1, ""), "");

    driven.by = &other;
    assert_int_equal(turns_read(assigned("w", 1), 0)->rejection, PAWL_E_FORBIDDEN);
    const struct msg_report outcome = {.turn = next_turn("w", RESULT(1) RETURN(1), "")};
    assert_string_equal(report(assigned("w", 1), outcome), "stale");
    driven.by = NULL;
    assert_string_equal(offered("w"), "result 1");
}

static void turns_are_read_under_a_fence(void **state)
{
    (void)state;
    turn("w", START WORK(1, ""), ", 'memo': 5");
    carry("w", 1, "{'input': 'result', 'id': 1, 'at': 9}," WORK(2, ""));
    assert_int_equal(turns_read(assigned("w", 1), 0)->rejection, PAWL_E_STALE);

    const struct decision *decision = turns_read(assigned("w", 2), 1);
    assert_int_equal(decision->write_count, 0);
    assert_int_equal(
        node_elements_of(value_map_part(decision->answer, BYTES_LITERAL("turns"))).left, 1);
    assert_json(driver_history("w", "[.events[] | select(.event == \"turn-accepted\").value] | "
                                    "[.[0].memo, .[0].events[0].value, .[1].events[0]]"),
                "[5,{'n':1},{'input':'result','at':9,'id':1,'value':1}]");
}

#define SLEEP COMMAND("'sleep', 'id': 1, 'until': 4000000000000")

static void a_wake_gives_its_worker_a_turn_step_for_a_defect(void **state)
{
    (void)state;
    worker_put(2, 1);
    turn("w", START SLEEP, RULES_2);

    for (uint64_t worker = 2; worker > 0; worker--) {
        assert_string_equal(offered("w"), "none");
        assert_int_equal(wake("w", worker), PAWL_OK);
        assert_true(id128_equal(assigned("w", 0).session, world_id(worker)));
        assert_string_equal(offered("w"), "");
        assert_int_equal(wake("w", worker), PAWL_E_BETWEEN_ATTEMPTS);
        assert_string_equal(report(assigned("w", 0), (struct msg_report){0}), "");
    }

    assert_int_equal(wake("w", 1), PAWL_OK);
    fail_step("w", 0,
              (struct msg_fault){
                  .detail = BYTES_LITERAL("stray"), .is_final = true, .effect = EFFECT_NONE});
    assert_int_equal(wake("w", 1), PAWL_OK);
    assert_string_equal(offered("w"), "none");
    assert_incident("w", "stray");

    control("w", CONTROL_RETRY);
    assert_string_equal(report(assigned("w", 0), (struct msg_report){0}), "");
    assert_json(driver_show("w", "[.incidents[] | select(.resolvedAt == null)]"), "[]");
}

static void a_wake_needs_the_permission_and_the_last_turn(void **state)
{
    (void)state;
    const struct credential_row other = worker_with("serve:work"),
                                own = worker_with("serve:fn:1.0.0");
    const struct msg_fence first = assigned("w", 0).handout.fence;
    assert_int_equal(wake("w", 1), PAWL_E_STALE);
    turn("w", START WORK(1, ""), "");
    carry("w", 1, RESULT(1) WORK(2, ""));

    assert_int_equal(wake_after("w", 1, first), PAWL_E_STALE);
    driven.by = &other;
    assert_int_equal(wake("w", 1), PAWL_E_FORBIDDEN);
    assert_string_equal(offered("w"), "none");
    driven.by = &own;
    assert_int_equal(wake("w", 1), PAWL_OK);
    driven.by = NULL;

    carry("w", 2, RESULT(2) RETURN(1));
    assert_int_equal(wake("w", 1), PAWL_E_STALE);
    assert_json(driver_show("w", ".status"), "'completed'");
}

static void the_turn_step_of_a_wake_waits_for_the_end_of_a_pause(void **state)
{
    (void)state;
    turn("w", START SLEEP, RULES_2);
    control("w", CONTROL_PAUSE);
    assert_int_equal(wake("w", 1), PAWL_OK);
    assert_string_equal(offered("w"), "none");

    control("w", CONTROL_RESUME);
    assert_string_equal(offered("w"), "");
}

static void endless_wakes_are_rejected_and_a_fork_repeats_the_others(void **state)
{
    (void)state;
    const struct msg_control fork = {
        .act = CONTROL_FORK, .task = BYTES_LITERAL("last"), .new_id = BYTES_LITERAL("copy")};
    enum pawl_error error;
    int count = 0;
    turn("w", START WORK(1, "") WORK(2, ""), RULES_2);

    while ((error = wake("w", 1)) == PAWL_OK && count++ < 100)
        assert_string_equal(report(assigned("w", 0), (struct msg_report){0}), "");
    assert_int_equal(error, PAWL_E_LIMIT);
    assert_in_range(count, 32, 40);

    complete("w", 1);
    turn("w", RESULT(1) COMMAND("'step', 'id': 3, 'name': 'last', 'type': 'work'"), "");
    assert_int_equal(driver_control("w", fork), PAWL_OK);
    assert_string_equal(running("copy"), "work,work");
}

static void the_last_worker_is_preferred_while_it_has_room(void **state)
{
    (void)state;
    worker_put(1, 2);
    worker_put(2, 2);
    turn("w", START WORK(1, "") WORK(2, "") WORK(3, ""), "");

    assert_true(id128_equal(assigned("w", 1).session, world_id(1)));
    assert_true(id128_equal(assigned("w", 2).session, world_id(1)));
    assert_true(id128_equal(assigned("w", 3).session, world_id(2)));

    /* A turn step needs no free slot. */
    complete("w", 3);
    assert_true(id128_equal(assigned("w", 0).session, world_id(1)));
    assert_string_equal(offered("w"), "result 3");
}

static void a_paused_function_takes_no_turn(void **state)
{
    (void)state;
    turn("w", START WORK(1, ""), "");
    control("w", CONTROL_PAUSE);
    const struct msg_report outcome = {.turn = next_turn("w", RESULT(1) RETURN(1), "")};
    assert_string_equal(report(assigned("w", 1), outcome), "stale");
    assert_string_equal(offered("w"), "none");

    control("w", CONTROL_RESUME);
    turn("w", RESULT(1) RETURN(1), "");
}

static void the_task_needs_its_own_safe_definition(void **state)
{
    (void)state;
    driver_assert_rejected(STANDARD_HEAD("a", "1.0.0") "do: [ { f: { call: pawl.code } } ]",
                           "defaults: standard");
    driver_assert_rejected(DRIVER_HEAD("a", "1.0.0", "") "do: [ { f: { call: pawl.code } }, "
                                                         "{ g: { wait: PT1S } } ]",
                           "the only task");
    driver_assert_rejected(FUNCTION("3.0.0", "calls: { c: { call: pawl.commit } }"), "single step");

    driver_deploy(FUNCTION("3.0.0", ""));
    assert_int_equal(
        node_elements_of(value_map_part(driven.decision.answer, BYTES_LITERAL("warnings"))).left,
        0);
}

static void a_function_can_choose_safe_defaults(void **state)
{
    (void)state;
    driver_assert_rejected(FUNCTION("2.0.0", "defaults: fast"), "can only be 'safe'");
    driver_assert_rejected(FUNCTION("2.0.0", "defaults: true"), "defaults");
    driver_deploy(FUNCTION("2.0.0", "defaults: safe"));
}

/* ---- growth ---- */

static uint64_t written_bytes(void)
{
    uint64_t bytes = 0;
    for (size_t i = 0; i < driven.decision.write_count; i++)
        bytes += driven.decision.writes[i].key.size + driven.decision.writes[i].value.size;
    return bytes;
}

/* Issues all steps at once, in turns of 500, and lets every second one fail. Returns the bytes that
 * their reports have written. */
static uint64_t fan_out(const char *id, uint32_t count)
{
    uint64_t bytes = 0;
    driver_start("fn", id, "null");
    for (uint32_t first = 1; first <= count; first += 500) {
        struct buffer events = {0};
        for (uint32_t i = first; i < first + 500 && i <= count; i++) {
            const char *event = text("{'command': 'step', 'id': %u, 'type': 'work'},", i);
            buffer_append(&events, event, strlen(event));
        }
        turn(id, text("%s%.*s", first == 1 ? START : "", (int)events.size, (char *)events.data),
             first + 500 <= count ? ", 'more': true" : "");
        buffer_done(&events);
    }
    assert_string_equal(driver_show(id, "[.steps[] | select(.state == \"out\")] | length"), "64");

    for (uint32_t i = 1; i <= count; i++) {
        if (i % 2 == 0) {
            carry(id, i, text("{'input': 'result', 'id': %u}", i));
        } else {
            fail_step(id, i, (struct msg_fault){.is_final = true, .effect = EFFECT_NONE});
            bytes += written_bytes();
            turn(id, text("{'input': 'error', 'id': %u}", i), "");
        }
        bytes += written_bytes();
    }
    return bytes;
}

static void ten_times_the_steps_write_ten_times_as_much(void **state)
{
    (void)state;
    driven.misses_rows = driven.is_checked_inside = false;
    const uint64_t few = fan_out("few", 300), many = fan_out("many", 3000);
    assert_in_range(many, 9 * few, 12 * few);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        FUNCTION_TEST(sequential_steps_take_one_entry_each),
        FUNCTION_TEST(a_stale_turn_leaves_its_result_pending),
        FUNCTION_TEST(a_turn_of_another_history_is_stale),
        FUNCTION_TEST(a_function_can_choose_safe_defaults),
        FUNCTION_TEST(endless_stale_turns_are_an_incident),
        FUNCTION_TEST(a_worker_that_was_ahead_needs_no_turn),
        FUNCTION_TEST(an_invalid_turn_is_an_incident),
        FUNCTION_TEST(a_turn_schedules_only_what_its_credential_allows),
        FUNCTION_TEST(the_worker_of_a_step_cannot_steer_or_read_the_function),
        FUNCTION_TEST(turns_are_read_under_a_fence),
        FUNCTION_TEST(a_wake_gives_its_worker_a_turn_step_for_a_defect),
        FUNCTION_TEST(a_wake_needs_the_permission_and_the_last_turn),
        FUNCTION_TEST(the_turn_step_of_a_wake_waits_for_the_end_of_a_pause),
        FUNCTION_TEST(endless_wakes_are_rejected_and_a_fork_repeats_the_others),
        FUNCTION_TEST(the_last_worker_is_preferred_while_it_has_room),
        FUNCTION_TEST(a_paused_function_takes_no_turn),
        FUNCTION_TEST(the_task_needs_its_own_safe_definition),
        FUNCTION_TEST(ten_times_the_steps_write_ten_times_as_much),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
