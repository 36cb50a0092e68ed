/* Many operations of one function: their queue, their retries, and the limits of their targets. */
#include "tests/workflow/sizes/sizes.h"

enum { LANES = 64, OPERATIONS = 700 };

static const struct msg_fault outage = {.status = 503, .effect = EFFECT_NONE};

static const char *steps(uint32_t first, uint32_t last)
{
    return series(COMMAND("'step', 'id': #, 'type': 'work'"), first, last);
}

static uint32_t newest_operation(void)
{
    size_t at = driven.handout_count - 1;
    while (driven.handouts[at].handout.operation == 0)
        at--;
    return driven.handouts[at].handout.operation;
}

/* ---- the queue ---- */

struct model {
    enum { UNUSED, QUEUED, RUNNING, FINISHED } states[OPERATIONS + 1];
    uint32_t turns[OPERATIONS + 1]; /* in which each was issued */
    uint32_t last, running_count, turn_count;
    size_t seen_count; /* of the world's assignments */
};

static void model_finish(struct model *model, uint32_t id)
{
    model->running_count -= model->states[id] == RUNNING;
    model->states[id] = FINISHED;
}

/* Exactly the oldest queued steps for which there is a lane must have been assigned. */
static void model_compare(struct model *model)
{
    for (uint32_t id = 1; id <= model->last && model->running_count < LANES; id++) {
        const struct msg_handout *step;
        if (model->states[id] != QUEUED)
            continue;

        do {
            assert_true(model->seen_count < driven.handout_count);
            step = &driven.handouts[model->seen_count++].handout;
        } while (step->operation == 0);
        assert_int_equal(step->operation, id);
        assert_int_equal(integer_at(step->input, "inline"), id);
        assert_int_equal(integer_at(step->input, "turn"), model->turns[id]);
        model->states[id] = RUNNING;
        model->running_count++;
    }

    for (; model->seen_count < driven.handout_count; model->seen_count++)
        assert_int_equal(driven.handouts[model->seen_count].handout.operation, 0);
}

/* IDs have gaps, and a cancel can name any of them. */
static const char *commands_draw(struct model *model, uint32_t step_count)
{
    const char *events = "";
    model->turn_count++;
    for (uint32_t i = 0; i < step_count && model->last + 20 <= OPERATIONS; i++) {
        model->last += draw_below(20) == 0 ? 1 + draw_below(20) : 1;
        model->states[model->last] = QUEUED;
        model->turns[model->last] = model->turn_count;
        events = text("%s" COMMAND("'step', 'id': %u"), events, model->last);
    }

    while (draw_below(3) > 0) {
        const uint32_t id = draw_below(10) == 0 ? model->last : 1 + draw_below(OPERATIONS);
        model_finish(model, id);
        events = text("%s" COMMAND("'cancel', 'id': %u"), events, id);
    }
    return events;
}

static void queued_steps_start_in_order_unless_they_were_cancelled(void **state)
{
    (void)state;
    checks_skip();

    for (uint32_t seed = 1; seed <= 3; seed++) {
        const char *run = text("seed%u", seed);
        struct model model = {.seen_count = driven.handout_count};
        driven.random = seed;
        driver_start("fn", run, "null");
        turn(run, text(START "%s", commands_draw(&model, 70 * seed)), "");

        for (model_compare(&model); model.running_count > 0; model_compare(&model)) {
            uint32_t id = 0;
            while (model.states[id] != RUNNING)
                id = 1 + draw_below(model.last);

            model_finish(&model, id);
            const char *commands = commands_draw(&model, draw_below(10) == 0 ? 20 * seed : 0);
            carry(run, id, text("{'input': 'result', 'id': %u},%s", id, commands));
        }
    }
}

static void unconsumed_results_hold_back_the_queue_at_128(void **state)
{
    (void)state;
    checks_skip();
    turn("w", text(START "%s", steps(1, 140)), "");
    for (uint32_t id = 1; id <= 70; id++)
        complete("w", id);
    assert_int_equal(newest_operation(), 128);

    turn("w", RESULT(1) RESULT(70) COMMAND("'cancel', 'id': 129"), "");
    assert_int_equal(newest_operation(), 131);
}

static void large_arguments_lower_the_concurrency_and_all_steps_run(void **state)
{
    (void)state;
    checks_skip();
    turn("w", START, ", 'more': true");
    for (uint32_t id = 1; id <= 12; id++)
        turn("w",
             text(COMMAND("'step', 'id': %u, 'type': 'work', 'arguments': '%u%s'"), id, id,
                  letters(800000)),
             ", 'more': true");
    assert_in_range(newest_operation(), 2, 3);

    for (uint32_t id = 1; id <= 12; id++)
        assert_string_equal(report(assigned("w", id), (struct msg_report){.output = value_null}),
                            "");
    assert_string_equal(driver_show("w", ".incidents | length"), "0");
}

static void all_lanes_and_190_waits_fit_and_a_cancel_frees_a_place(void **state)
{
    const char *nap = COMMAND("'sleep', 'id': #, 'until': 1800000000000");
    (void)state;
    checks_skip();
    turn("w", text(START "%s%s", steps(1, 70), series(nap, 71, 260)), "");

    carry("w", 1, text(RESULT(1) COMMAND("'cancel', 'id': 200") "%s", series(nap, 261, 261)));
    assert_int_equal(newest_operation(), 65);
    assert_string_equal(driver_show("w", ".incidents | length"), "0");
}

static void a_compensation_waits_for_earlier_queued_steps_but_not_for_later_ones(void **state)
{
    (void)state;
    checks_skip();
    turn("w",
         text(START "%s" WORK(66, UNDOABLE) COMMAND("'compensate', 'id': 67") "%s", steps(1, 65),
              series(COMMAND("'step', 'id': #" UNDOABLE), 68, 75)),
         "");
    carry("w", 1, RESULT(1));
    carry("w", 2, RESULT(2));
    assert_string_equal(offered("w"), "none");
    assert_null(strstr(running("w"), "undo"));

    carry("w", 66, RESULT(66));
    assert_non_null(strstr(running("w"), "undo"));
}

static void an_uncaught_error_keeps_its_own_step_among_many_lanes(void **state)
{
    (void)state;
    turn("w", text(START "%s", steps(298, 305)), "");
    const struct bytes key = assigned("w", 303).handout.idempotency_key;
    fail_step("w", 303, (struct msg_fault){.is_final = true, .effect = EFFECT_NONE});
    complete("w", 299);
    turn("w", RESULT(299), ", 'uncaught': 303");

    control("w", CONTROL_RETRY);
    assert_int_equal(newest_operation(), 303);
    assert_true(bytes_equal(assigned("w", 303).handout.idempotency_key, key));
}

/* ---- time ---- */

static void assert_retry_after(const char *id, uint64_t delay_ms)
{
    const uint32_t attempt = assigned(id, 1).handout.attempt;
    fail_step(id, 1, outage);
    if (delay_ms > 0) {
        driver_advance_ms(delay_ms - 1);
        assert_int_equal(assigned(id, 1).handout.attempt, attempt);
    }
    driver_advance_ms(1);
    assert_int_equal(assigned(id, 1).handout.attempt, attempt + 1);
}

static void delays_grow_to_their_maximum_and_stay_there(void **state)
{
    static const struct {
        const char *policy;
        uint64_t first_ms, percent, max_ms;
    } cases[] = {
        {"", 500, 200, 60000},
        {"'delayMs': 1600, 'factor': 1.5, 'maxDelayMs': 8000", 1600, 150, 8000},
        {"'delayMs': 10, 'factor': 1", 10, 100, 10},
        {"'delayMs': 5000, 'factor': 1000, 'maxDelayMs': 5000000000", 5000, 100000, 5000000000},
        {"'delayMs': 0", 0, 200, 0},
        {"'maxDelayMs': 0", 0, 200, 0},
    };
    (void)state;
    checks_skip();

    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        const char *id = text("w%zu", i);
        uint64_t delay_ms = cases[i].first_ms;
        driver_start("fn", id, "null");
        turn(id, text(START WORK(1, ", 'retry': {%s}"), cases[i].policy), "");

        for (int attempt = 1; attempt < 270; attempt++) {
            assert_retry_after(id, delay_ms);
            delay_ms = delay_ms * cases[i].percent / 100;
            delay_ms = delay_ms < cases[i].max_ms ? delay_ms : cases[i].max_ms;
        }
    }
}

static void retries_end_after_their_total_time(void **state)
{
    (void)state;
    turn("w", START WORK(1, ", 'retry': {'delayMs': 1000, 'factor': 1, 'totalMs': 3500}"), "");
    for (int i = 0; i < 3; i++)
        assert_retry_after("w", 1000);

    driver_advance_ms(600);
    fail_step("w", 1, outage);
    assert_string_equal(offered("w"), "error 1");
}

static void jitter_spreads_retries_within_its_bound(void **state)
{
    const char *step = COMMAND("'step', 'id': #, 'retry': {'delayMs': 1000, 'jitterMs': 400}");
    (void)state;
    turn("w", text(START "%s", series(step, 1, 20)), "");
    for (uint32_t id = 1; id <= 20; id++)
        fail_step("w", id, outage);
    const size_t before = driven.handout_count;

    driver_advance_ms(999);
    assert_int_equal(driven.handout_count - before, 0);
    driver_advance_ms(201);
    assert_in_range(driven.handout_count - before, 1, 19);
    driver_advance_ms(200);
    assert_int_equal(driven.handout_count - before, 20);
}

static void a_policy_repeats_only_its_statuses(void **state)
{
    static const uint32_t statuses[] = {408, 429, 500, 599, 407, 409, 428, 499};
    (void)state;
    turn("w", text(START "%s", series(COMMAND("'step', 'id': #, 'retry': {}"), 1, 8)), "");

    for (uint32_t i = 0; i < COUNT_OF(statuses); i++) {
        fail_step("w", i + 1, (struct msg_fault){.status = statuses[i], .effect = EFFECT_NONE});
        driver_advance_ms(500);
        assert_int_equal(assigned("w", i + 1).handout.attempt, i < 4 ? 2 : 1);
    }
}

static void a_sleep_can_end_in_the_past_or_after_decades(void **state)
{
    (void)state;
    turn("w",
         START COMMAND("'sleep', 'id': 1, 'until': -1") COMMAND("'sleep', 'id': 2, 'until': 0")
             COMMAND("'sleep', 'id': 3, 'until': 4000000000000"),
         "");
    turn("w", RESULT(1) RESULT(2), "");

    driver_advance_ms(4000000000000 - driven.now_us / 1000 - 1);
    assert_string_equal(offered("w"), "none");
    driver_advance_ms(1);
    assert_string_equal(offered("w"), "result 3");
}

static void the_time_for_a_clean_up_counts_from_the_cancel(void **state)
{
    static const struct {
        const char *source;
        uint64_t ms;
    } cases[] = {{FUNCTION("2.0.0+a", ""), 300000},
                 {FUNCTION("2.0.0+b", "cleanUpMs: 1"), 1},
                 {FUNCTION("2.0.0+c", "cleanUpMs: 3162240000000"), 3162240000000}};
    driver_assert_rejected(FUNCTION("2.0.0", "cleanUpMs: 0"), "cleanUpMs");
    driver_assert_rejected(FUNCTION("2.0.0", "cleanUpMs: 3162240000001"), "cleanUpMs");

    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        assert_int_equal(driver_teardown(state), 0);
        assert_int_equal(function_setup(state), 0);
        driver_deploy(cases[i].source);
        driver_start("fn", "old", "null");
        turn("old", START, "");
        driver_advance_ms(86400000);

        control("old", CONTROL_CANCEL);
        driver_advance_ms(cases[i].ms - 1);
        assert_string_equal(offered("old"), "cancel");
        driver_advance_ms(1);
        assert_json(driver_show("old", ".status"), "'cancelled'");
    }
}

/* ---- targets ---- */

static void a_listen_needs_all_four_correlations(void **state)
{
    (void)state;
    turn("w",
         START COMMAND("'listen', 'id': 1, 'type': 't', 'correlate': "
                       "{'data.a': 0, 'data.b': 0, 'data.c': 0, 'data.d.e': 0}"),
         "");

    for (int wrong = 0; wrong <= 4; wrong++) {
        const struct msg_publish event = {
            .namespace_name = BYTES_INITIAL("test"),
            .event = json(text("{'type': 't', 'data': {'a': %d, 'b': %d, 'c': %d, 'd': {'e': %d}}}",
                               wrong == 0, wrong == 1, wrong == 2, wrong == 3))};
        assert_int_equal(driver_decide((struct command){.kind = CMD_PUBLISH, .publish = event}),
                         PAWL_OK);
        assert_string_equal(offered("w"), wrong < 4 ? "none" : "result 1");
    }
}

static void signals_arrive_until_the_mailbox_is_full_or_the_run_has_ended(void **state)
{
    const char *signal = COMMAND("'signal', 'id': #, 'workflowId': 'box', 'type': 't'");
    const char *statuses = "[.steps[-1].input.inputs[].error.status // empty]";
    (void)state;
    checks_skip();
    driver_start("fn", "box", "null");
    driver_start("fn", "v", "null");

    /* Two senders use the same operation IDs. Only rules 1 send so many signals at once. */
    turn_under_rules_1("v", text(START "%s", series(signal, 1, 128)), "");
    turn_under_rules_1("w", text(START "%s", series(signal, 1, 128)), "");

    /* They have filled the header. The backlog has room for one more signal after these. */
    const struct command other = {.kind = CMD_PUBLISH,
                                  .publish = {.namespace_name = BYTES_LITERAL("test"),
                                              .workflow_id = BYTES_LITERAL("box"),
                                              .is_for_run = true,
                                              .event = json("{'type': 't'}")}};
    for (int count = 2 * 128; count < SIGNALS_MAX - 1; count++)
        assert_int_equal(driver_decide(other), PAWL_OK);

    turn("w",
         text("%s%s", series("{'input': 'result', 'id': #},", 1, 128), series(signal, 129, 129)),
         "");
    assert_string_equal(offered("w"), "result 129");
    turn("w", text(RESULT(129) "%s", series(signal, 130, 130)), "");
    assert_json(driver_show("w", statuses), "[429]");

    control("box", CONTROL_TERMINATE);
    turn("w", text(ERROR(130) "%s", series(signal, 131, 131)), "");
    assert_json(driver_show("w", statuses), "[409]");
}

static void each_call_and_each_child_has_its_own_target(void **state)
{
    (void)state;
    driver_deploy(text(FUNCTION("2.0.0", "calls: { %s }"),
                       series("c#: { call: work, with: { n: # } }, ", 1, 12)));
    driver_start("fn", "v", "null");
    turn("v", text(START "%s", series(COMMAND("'step', 'id': #, 'call': 'c#'"), 1, 12)), "");
    for (uint32_t id = 1; id <= 12; id++)
        assert_int_equal(integer_at(assigned("v", id).handout.input, "n"), id);

    turn("w",
         START COMMAND("'child', 'id': 1, 'workflow': 'fn', 'detach': true, 'version': '1.0.0'")
             COMMAND("'child', 'id': 2, 'workflow': 'fn', 'detach': true")
                 COMMAND("'child', 'id': 3, 'workflow': 'fn', 'timeoutMs': 50"),
         "");
    struct node_elements inputs =
        node_elements_of(value_member(assigned("w", 0).handout.input, "inputs"));
    assert_int_equal(inputs.left, 2);
    for (struct bytes input; node_element_next(&inputs, &input);)
        assert_json(driver_show(string_at(value_member(input, "value"), "workflowId"), ".version"),
                    text("'%d.0.0'", (int)integer_at(input, "id")));

    turn("w", RESULT(1) RESULT(2), "");
    driver_advance_ms(50);
    assert_string_equal(offered("w"), "error 3");
}

static void a_fork_repeats_the_outcomes_of_signals_without_sending_them(void **state)
{
    const struct msg_control fork = {
        .act = CONTROL_FORK, .task = BYTES_INITIAL("3"), .new_id = BYTES_INITIAL("copy")};
    (void)state;
    driver_start("fn", "box", "null");
    turn("w",
         START COMMAND("'signal', 'id': 1, 'workflowId': 'box', 'type': 'a'")
             COMMAND("'signal', 'id': 2, 'workflowId': 'absent', 'type': 'b'")
                 COMMAND("'signal', 'id': 3, 'workflowId': 'w', 'type': 'c'"),
         "");
    turn("w", RESULT(1) ERROR(2) RESULT(3) WORK(4, ""), "");

    assert_int_equal(driver_control("w", fork), PAWL_OK);
    assert_string_equal(running("copy"), "work");
    assert_json(driver_show("copy", "[.pendingEvents[].type]"), "['c']");
    assert_json(driver_show("box", "[.pendingEvents[].type]"), "['a']");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        FUNCTION_TEST(queued_steps_start_in_order_unless_they_were_cancelled),
        FUNCTION_TEST(unconsumed_results_hold_back_the_queue_at_128),
        FUNCTION_TEST(large_arguments_lower_the_concurrency_and_all_steps_run),
        FUNCTION_TEST(all_lanes_and_190_waits_fit_and_a_cancel_frees_a_place),
        FUNCTION_TEST(a_compensation_waits_for_earlier_queued_steps_but_not_for_later_ones),
        FUNCTION_TEST(an_uncaught_error_keeps_its_own_step_among_many_lanes),
        FUNCTION_TEST(delays_grow_to_their_maximum_and_stay_there),
        FUNCTION_TEST(retries_end_after_their_total_time),
        FUNCTION_TEST(jitter_spreads_retries_within_its_bound),
        FUNCTION_TEST(a_policy_repeats_only_its_statuses),
        FUNCTION_TEST(a_sleep_can_end_in_the_past_or_after_decades),
        FUNCTION_TEST(the_time_for_a_clean_up_counts_from_the_cancel),
        FUNCTION_TEST(a_listen_needs_all_four_correlations),
        FUNCTION_TEST(signals_arrive_until_the_mailbox_is_full_or_the_run_has_ended),
        FUNCTION_TEST(each_call_and_each_child_has_its_own_target),
        FUNCTION_TEST(a_fork_repeats_the_outcomes_of_signals_without_sending_them),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
