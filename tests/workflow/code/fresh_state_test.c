/* A fresh read waits for the inputs that a function can take, and for nothing else. */
#include "tests/workflow/code/function.h"

#define ACCEPTS_ADD ", 'signals': ['add']"

static struct msg_target read_begin(void)
{
    driver_advance_ms(1);
    return (struct msg_target){.run = world_run(&driven, "test", "w"), .asked_us = driven.now_us};
}

/* Returns "fresh", or the reason why the read waits. */
static const char *verdict(struct msg_target read)
{
    const struct view view = world_view(&driven);
    struct bytes answer;
    const enum pawl_error error = wf_query(driven.engine, &view, REQUEST_STATE,
                                           codec_encode_in(&driven.lasting, &schema_target, &read),
                                           &driven.lasting, &answer, NULL, NULL);
    if (error == PAWL_OK)
        return "fresh";

    assert_int_equal(error, PAWL_E_NOT_READY);
    return arena_string(&driven.lasting, value_map_string(answer, BYTES_LITERAL("reason")));
}

static void add_send(void)
{
    driver_advance_ms(1);
    driver_signal("w", "{\"type\": \"add\"}");
}

static void add_consume(void)
{
    turn("w", text("{'input': 'signal', 'signal': '%s'}", signal_name("w", 0)), "");
}

static void a_read_does_not_wait_for_a_step_or_the_signals_behind_it(void **state)
{
    (void)state;
    assert_string_equal(verdict(read_begin()), "turn-running");
    turn("w", START WORK(1, ""), RULES_2);
    add_send();
    assert_string_equal(verdict(read_begin()), "fresh");

    complete("w", 1);
    const struct msg_target read = read_begin();
    assert_string_equal(verdict(read), "turn-running");
    turn("w", RESULT(1), ACCEPTS_ADD);
    assert_string_equal(verdict(read), "turn-running");
    add_consume();
    assert_string_equal(verdict(read), "fresh");
}

static void later_signals_do_not_starve_a_read(void **state)
{
    (void)state;
    turn("w", START, RULES_2 ACCEPTS_ADD);
    add_send();
    const struct msg_target read = read_begin();
    add_send();
    add_consume();

    assert_string_equal(verdict(read), "fresh");
    assert_string_equal(verdict(read_begin()), "turn-running");
}

static void a_read_follows_its_signal_into_a_continuation(void **state)
{
    (void)state;
    add_send();
    const struct msg_target read = read_begin();
    driver_advance_ms(1);
    turn("w", START COMMAND("'continue'"), RULES_2);
    turn("w", START, RULES_2 ACCEPTS_ADD);

    assert_string_equal(verdict(read), "turn-running");
    add_consume();
    assert_string_equal(verdict(read), "fresh");
}

static void a_read_names_its_obstacle(void **state)
{
    (void)state;
    turn("w", START, RULES_2 ACCEPTS_ADD);
    control("w", CONTROL_PAUSE);
    assert_string_equal(verdict(read_begin()), "fresh");
    add_send();
    assert_string_equal(verdict(read_begin()), "run-paused");

    control("w", CONTROL_RESUME);
    fail_step("w", 0, (struct msg_fault){.is_final = true});
    assert_string_equal(verdict(read_begin()), "incident-open");

    worker_put(1, 0);
    control("w", CONTROL_RETRY);
    assert_string_equal(verdict(read_begin()), "no-worker");
    control("w", CONTROL_TERMINATE);
    assert_string_equal(verdict(read_begin()), "fresh");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        FUNCTION_TEST(a_read_does_not_wait_for_a_step_or_the_signals_behind_it),
        FUNCTION_TEST(later_signals_do_not_starve_a_read),
        FUNCTION_TEST(a_read_follows_its_signal_into_a_continuation),
        FUNCTION_TEST(a_read_names_its_obstacle),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
