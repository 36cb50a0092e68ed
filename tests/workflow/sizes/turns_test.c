/* Both sides of each limit of a turn, and the pages in which inputs and turns are delivered. */
#include "tests/workflow/sizes/sizes.h"

#define CENTURY_MS 3162240000000LL
#define ADD        ", 'signals': ['add']"

static const char *verdict(const char *id, const char *events, const char *members)
{
    return report(assigned(id, 0), (struct msg_report){.turn = next_turn(id, events, members)});
}

static const char *run_start(void)
{
    const char *id = text("r%u", (unsigned)driven.index);
    driver_start("fn", id, "null");
    return id;
}

/* Sends the first turn of a new run. An invalid turn is stale, and raises an incident. */
static void turn_judge(const char *events, const char *members, bool is_valid)
{
    const char *id = run_start();
    const char *given = verdict(id, text(START "%s", events), members);
    if (strcmp(given, is_valid ? "accepted" : "stale") != 0)
        fail_msg("%.200s%.200s is %s: %s", events, members, given, driver_show(id, ".incidents"));
    assert_string_equal(driver_show(id, ".incidents | length"), is_valid ? "0" : "1");
}

/* `value` replaces the '@' of the command. */
static void command_judge(const char *command, const char *value, bool is_valid)
{
    const int at = (int)strcspn(command, "@");
    turn_judge(text(COMMAND("%.*s%s%s"), at, command, value, command + at + 1), "", is_valid);
}

static void numbers_are_accepted_exactly_within_their_ranges(void **state)
{
    static const struct {
        const char *command;
        long long min, max;
    } ranges[] = {
        {"'step', 'id': @", 1, INT32_MAX},
        {"'cancel', 'id': @", 1, INT32_MAX},
        {"'step', 'id': 1, 'timeoutMs': @", 1, CENTURY_MS},
        {"'step', 'id': 1, 'retry': {'retries': @}", 0, INT32_MAX},
        {"'step', 'id': 1, 'retry': {'delayMs': @}", 0, CENTURY_MS},
        {"'step', 'id': 1, 'retry': {'maxDelayMs': @}", 0, CENTURY_MS},
        {"'step', 'id': 1, 'retry': {'jitterMs': @}", 0, CENTURY_MS},
        {"'step', 'id': 1, 'retry': {'totalMs': @}", 1, CENTURY_MS},
        {"'step', 'id': 1, 'retry': {'retries': null, 'factor': @}", 1, 1000},
    };
    (void)state;

    for (int excess = 0; excess <= 1; excess++) {
        for (size_t i = 0; i < COUNT_OF(ranges); i++) {
            command_judge(ranges[i].command, text("%lld", ranges[i].min - excess), !excess);
            command_judge(ranges[i].command, text("%lld", ranges[i].max + excess), !excess);
        }
        const long long last_ms = (long long)driven.now_us / 1000 + CENTURY_MS;
        command_judge("'sleep', 'id': 1, 'until': @", text("%lld", last_ms + excess), !excess);
    }
}

static void strings_are_accepted_exactly_within_their_sizes(void **state)
{
    static const struct {
        const char *command;
        size_t max;
    } sizes[] = {
        {"'step', 'id': 1, 'name': '@'", 128},
        {"'step', 'id': 1, 'type': '@'", 128},
        {"'step', 'id': 1, 'compensate': '@'", 128},
        {"'listen', 'id': 1, 'type': '@'", 256},
        {"'listen', 'id': 1, 'type': 't', 'correlate': {'a': 1, '@': 1}", 128},
        {"'signal', 'id': 1, 'workflowId': 'w', 'type': '@'", 256},
        {"'signal', 'id': 1, 'workflowId': '@', 'type': 't'", 255},
    };
    (void)state;

    for (size_t i = 0; i < COUNT_OF(sizes); i++) {
        command_judge(sizes[i].command, "", false);
        command_judge(sizes[i].command, "x", true);
        command_judge(sizes[i].command, letters(sizes[i].max), true);
        command_judge(sizes[i].command, letters(sizes[i].max + 1), false);
    }
}

static void every_member_of_a_command_is_checked(void **state)
{
#define CORRELATE(more) "'listen', 'id': 1, 'type': 't', 'correlate': {'a': 1, " more "}"
    static const char *const cases[][3] = {
        /* the command, a valid value and an invalid one */
        {CORRELATE("'@': 1"), "az.AZ._09", "a.0"},
        {CORRELATE("'@': 1"), "a.b.c.d", "a..b"},
        {CORRELATE("'@': 1"), "_", "a."},
        {CORRELATE("'b': @"), "false", "null"},
        {CORRELATE("'b': @"), "''", "[]"},
        {CORRELATE("'b': 1, 'c': 1, @"), "'d': 0.5", "'d': 1, 'e': 1"},
        {"'step', 'id': 1, 'atMostOnce': @", "null", "0"},
        {"'step', 'id': 1, 'compensateUnknown': @", "false", "true"},
        {"'step', 'id': 1, '@': 1", "timeoutMs", "until"},
        {"'step', 'id': 1, '@': 1", "timeoutMs", "timeout"},
        {"'step', 'id': 1, 'retry': {'delayMs': 1, '@': 1}", "retries", "count"},
        {"'step', 'id': 1, 'retry': {'factor': @}", "1.5", "0.999"},
        {"'child', 'id': 1, 'workflow': '@'", "fn", "fn:1.0.0"},
        {"'child', 'id': 1, 'workflow': 'fn', 'version': '@'", "1.0.0", "1"},
        {"'human', 'id': 1, 'arguments': {'title': 't', 'users': ['u'], 'form': {'type': @}}",
         "'object'", "7"},
        {"'attributes', 'values': {'a': 1, '@': 1}", "b", "@p"},
    };
    (void)state;

    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        command_judge(cases[i][0], cases[i][1], true);
        command_judge(cases[i][0], cases[i][2], false);
    }
}

/* The encoding of a string adds 3 bytes, or 5 from 64 KiB on. */
static void a_turn_is_accepted_exactly_up_to_its_limits(void **state)
{
    (void)state;
    checks_skip();

    for (uint32_t excess = 0; excess <= 1; excess++) {
        turn_judge(series(COMMAND("'cancel', 'id': #"), 1, 512 + excess), "", !excess);
        turn_judge("", text(", 'signals': [%s]", series("'t#',", 1, 64 + excess)), !excess);
        turn_judge("", text(", 'signals': ['a', '%s', 'b']", letters(256 + excess)), !excess);
        turn_judge(text(WORK(1, ", 'harmless': true") COMMAND("'return', 'losers': [%s]"),
                        series("1,", 1, 1024 + excess)),
                   RULES_2, !excess);
        command_judge(CORRELATE("'b': '@'"), letters(1024 - 3 + excess), !excess);

        const char *exposing = run_start();
        turn(exposing, START, text(", 'state': '%s'", letters((16 << 10) - 3 + excess)));
        assert_string_equal(driver_show(exposing, ".oversizedState"), excess ? "16385" : "null");

        const char *id = run_start();
        driver_signal(id, "{\"type\": \"add\"}");
        turn(id, START, ADD);
        const char *name = signal_name(id, 0);
        const char *reply = text("{'input': 'signal', 'signal': '%s'}," COMMAND(
                                     "'reply', 'signal': '%s', 'value': '%s'"),
                                 name, name, letters((256 << 10) - 5 + excess));
        assert_string_equal(verdict(id, reply, ""), excess ? "stale" : "accepted");
    }
}

static void long_labels_and_errors_are_truncated(void **state)
{
    (void)state;
    turn("w", text(START WORK(1, ", 'source': '%s'"), letters(300)), "");
    assert_json(driver_why("w", "[.waits[].source // empty | length]"), "[256]");

    const char *long_text = letters(9000);
    carry("w", 1,
          text(RESULT(1) COMMAND("'fail', 'error': {'status': -1, 'title': '%s', 'detail': '%s'}"),
               long_text, long_text));
    assert_json(driver_show("w", ".fault | [.status, (.title, .detail | length)]"),
                "[500,8192,8192]");
}

/* ---- inputs ---- */

static void complete_with_letters(uint32_t operation, size_t count)
{
    const struct msg_report outcome = {.output = json(text("'%s'", letters(count)))};
    assert_string_equal(report(assigned("w", operation), outcome), "");
    driver_advance_ms(1);
}

static void assert_offered_ids(const char *expected)
{
    struct node_elements inputs =
        node_elements_of(value_member(assigned("w", 0).handout.input, "inputs"));
    const char *ids = "";
    for (struct bytes input; node_element_next(&inputs, &input);)
        ids = text("%s%d,", ids, (int)integer_at(input, "id"));
    assert_string_equal(ids, expected);
}

static void large_results_arrive_oldest_first_in_turns_of_512_kib(void **state)
{
    (void)state;
    turn("w", text(START "%s", series(COMMAND("'step', 'id': #"), 1, 6)), "");
    complete_with_letters(6, 1);
    complete_with_letters(5, (256 << 10) - 5);
    complete_with_letters(4, (256 << 10) - 5);
    complete_with_letters(3, 0);
    complete_with_letters(2, 600 << 10);
    complete_with_letters(1, 1);

    turn("w", RESULT(6), "");
    assert_offered_ids("5,4,");
    turn("w", RESULT(5) RESULT(4), "");
    assert_offered_ids("3,");
    turn("w", RESULT(3), "");
    assert_offered_ids("2,");
    turn("w", RESULT(2), "");
    assert_offered_ids("1,");
}

static void a_turn_is_offered_2048_inputs(void **state)
{
    const char *nap = text(COMMAND("'sleep', 'id': #, 'until': %llu"),
                           (unsigned long long)driven.now_us / 1000 + 1000);
    (void)state;
    checks_skip();
    turn("w", text(START "%s", series(nap, 1, 1)), RULES_2 ", 'more': true");
    for (uint32_t first = 2; first < 2049; first += 512)
        turn("w", series(nap, first, first + 511), ", 'more': true");
    driver_advance_ms(1000);

    turn("w", COMMAND("'commit'"), ", 'more': true");
    const struct bytes inputs = value_member(assigned("w", 0).handout.input, "inputs");
    assert_int_equal(node_elements_of(inputs).left, 2048);
}

static void signals_and_results_are_merged_by_time(void **state)
{
    (void)state;
    turn("w", START WORK(1, "") WORK(2, "") WORK(3, ""),
         text(", 'signals': [%s]", series("'t#',", 1, 64)));
    for (uint32_t id = 3; id >= 1; id--) {
        complete_with_letters(id, 1);
        driver_signal("w", text("{\"type\": \"t%u\"}", 61 + id));
        driver_advance_ms(1);
    }

    turn("w", RESULT(3), "");
    assert_string_equal(offered("w"), "signal t64,result 2,signal t63,result 1,signal t62");
    turn("w", text("{'input': 'signal', 'signal': '%s'}", signal_name("w", 2)), "");
    assert_string_equal(offered("w"), "signal t64,result 2,result 1,signal t62");
    turn("w", RESULT(1), ", 'signals': []");
    assert_string_equal(offered("w"), "result 2");
}

static void an_input_of_the_wrong_kind_or_a_consumed_one_is_stale(void **state)
{
    (void)state;
    turn("w", START WORK(1, "") WORK(3, ""), "");
    complete("w", 1);
    complete("w", 3);

    assert_string_equal(verdict("w", ERROR(1), ""), "stale");
    assert_string_equal(verdict("w", RESULT(2), ""), "stale");
    assert_string_equal(verdict("w", RESULT(1) RESULT(1), ""), "stale");
    assert_string_equal(verdict("w", CANCELLED, ""), "stale");
    assert_string_equal(verdict("w", "", ", 'uncaught': 1"), "stale");
    turn("w", "{'input': 'result', 'id': 1, 'at': 0}", "");
    assert_string_equal(offered("w"), "result 3");
}

/* ---- long histories ---- */

/* Reads all turns of a run, and returns the sizes of the pages. */
static const char *pages_read(const char *id, uint32_t total)
{
    const struct world_handout step = assigned(id, 0);
    struct command command = {.kind = CMD_TURNS,
                              .session = step.session,
                              .save = {.worker.namespace_name = BYTES_INITIAL("test"),
                                       .run = step.handout.run,
                                       .step = step.handout.step,
                                       .fence = step.handout.fence,
                                       .rules = 2}};

    for (const char *sizes = "";;) {
        const struct bytes answer = world_decide(&driven, &command)->answer;
        struct node_elements turns = node_elements_of(value_member(answer, "turns"));
        assert_int_equal(integer_at(answer, "count"), total);
        if (turns.left == 0)
            return sizes;

        sizes = text("%s%u,", sizes, turns.left);
        for (struct bytes each; node_element_next(&turns, &each);)
            assert_int_equal(integer_at(each, "number"), ++command.save.sequence);
    }
}

static void turns_are_read_in_pages_of_256_or_one_mib(void **state)
{
    (void)state;
    assert_string_equal(pages_read("w", 0), "");
    checks_skip();
    for (int i = 0; i < 513; i++)
        turn("w", i == 0 ? START : COMMAND("'commit'"), ", 'more': true");

    const char *large = run_start();
    for (int i = 0; i < 9; i++)
        turn(large, i == 0 ? START : COMMAND("'commit'"),
             text(", 'more': true, 'memo': '%s'", letters(300000)));

    driven.misses_rows = true;
    assert_string_equal(pages_read("w", 513), "256,256,1,");
    assert_string_equal(pages_read(large, 9), "4,4,1,");
}

static void a_stale_turn_before_each_accepted_one_is_never_an_incident(void **state)
{
    (void)state;
    checks_skip();
    turn("w", START, ", 'more': true");
    for (int i = 0; i < 150; i++) {
        assert_string_equal(verdict("w", CANCELLED, ""), "stale");
        turn("w", COMMAND("'commit'"), ", 'more': true");
    }

    /* Steps and their compensations are no stale turns either. */
    turn("w", series(COMMAND("'step', 'id': #" UNDOABLE), 1, 100), "");
    for (uint32_t id = 1; id <= 100; id++)
        complete("w", id);
    turn("w",
         text("%s" COMMAND("'compensate', 'id': 101"),
              series("{'input': 'result', 'id': #},", 1, 100)),
         "");
    for (int i = 0; i < 100; i++)
        driver_complete();

    assert_string_equal(verdict("w", CANCELLED, ""), "stale");
    turn("w", RESULT(101) RETURN(1), "");
}

static void letters_signal(size_t count)
{
    driver_signal("w", text("{\"type\": \"add\", \"data\": \"%s\"}", letters(count)));
}

static void a_continuation_takes_up_to_two_mib_of_signals(void **state)
{
    enum { COUNT = 16, ATTRIBUTES_BYTES = 200, DATA_BYTES = (2 << 20) / COUNT - ATTRIBUTES_BYTES };
    (void)state;
    checks_skip();
    for (int i = 0; i < COUNT; i++)
        letters_signal(DATA_BYTES);
    turn("w", START COMMAND("'continue'"), "");
    assert_string_equal(driver_show("w", ".pendingEvents | length"), "16");

    letters_signal((size_t)COUNT * ATTRIBUTES_BYTES);
    assert_string_equal(verdict("w", START COMMAND("'continue'"), ""), "stale");
}

static void a_long_chain_keeps_its_state_its_signals_and_a_released_version(void **state)
{
    const char *consumed = "{\"type\": \"add\", \"source\": \"/s\", \"id\": \"0\"}";
    (void)state;
    driver_deploy(FUNCTION("2.0.0-rc", ""));
    driver_signal("w", consumed);
    turn("w", START, ADD);
    turn("w",
         text("{'input': 'signal', 'signal': '%s'}," COMMAND("'continue'"), signal_name("w", 0)),
         ", 'state': 0");

    for (int i = 1; i <= 40; i++) {
        driver_signal("w", text("{\"type\": \"add\", \"source\": \"/s\", \"id\": \"%d\"}", i));
        driver_signal("w", consumed);
        turn("w", text(START COMMAND("'continue', 'value': %d"), i), "");
    }
    assert_json(driver_show("w", "[.version, .input, .state, .pendingEvents[].id]"),
                text("['1.0.0',40,0,%s]", series("'#',", 1, 40)));

    turn("w", START COMMAND("'continue'"), ", 'state': null");
    assert_json(driver_show("w", "[.input, .state]"), "[null,null]");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        FUNCTION_TEST(numbers_are_accepted_exactly_within_their_ranges),
        FUNCTION_TEST(strings_are_accepted_exactly_within_their_sizes),
        FUNCTION_TEST(every_member_of_a_command_is_checked),
        FUNCTION_TEST(a_turn_is_accepted_exactly_up_to_its_limits),
        FUNCTION_TEST(long_labels_and_errors_are_truncated),
        FUNCTION_TEST(large_results_arrive_oldest_first_in_turns_of_512_kib),
        FUNCTION_TEST(a_turn_is_offered_2048_inputs),
        FUNCTION_TEST(signals_and_results_are_merged_by_time),
        FUNCTION_TEST(an_input_of_the_wrong_kind_or_a_consumed_one_is_stale),
        FUNCTION_TEST(turns_are_read_in_pages_of_256_or_one_mib),
        FUNCTION_TEST(a_stale_turn_before_each_accepted_one_is_never_an_incident),
        FUNCTION_TEST(a_continuation_takes_up_to_two_mib_of_signals),
        FUNCTION_TEST(a_long_chain_keeps_its_state_its_signals_and_a_released_version),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
