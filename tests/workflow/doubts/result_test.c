/* A doubt that a connector reports with its result. */
#include <string.h>

#include "proto/messages/peer_messages.h"
#include "proto/reasons/doubts.h"
#include "tests/workflow/recovery/steps.h"

#define STOPPED()   INCIDENTS("doubtful-value")
#define ACCEPT(...) ACCEPTED(CONTROL_RETRY, .accepts_doubt = true, __VA_ARGS__)

static void complete_with(const char *part, enum doubt_check check, const char *subject)
{
    struct buffer doubt = {};
    doubt_pack(&(struct doubt){.check = check, .subject = bytes_string(subject)}, &doubt);

    assert_int_equal(step_report(part, (struct msg_report){.outcome = REPORT_COMPLETED,
                                                           .output = value_empty_map,
                                                           .doubt = buffer_bytes(&doubt)}),
                     PAWL_OK);
    buffer_done(&doubt);
}

static void it_stops_the_run_and_repeats_nothing(void **state)
{
    (void)state;
    steps_start(PLAIN DO(GUARD(WORK("a"), "do: [ " NOTICE("caught") " ]") WORK("b")));
    complete_with("/a/", DOUBT_ROUNDED_NUMBER, ".rate");
    STOPPED();
    SAYS("'.rate'; set 'exact'");
    assert_string_equal(driver_why("w", "[.waits[0].choices[].operation] | join(\" \")"),
                        "\"retry retry move cancel give-up\"");
    REJECTED("would stop again", CONTROL_RETRY);

    ACCEPT();
    step_complete("/b/");
    DISPATCHED("a b");
    STATUS("completed");
}

static void a_cancel_compensates_the_step(void **state)
{
    (void)state;
    steps_start(SAFE DO(SAGA("a") WORK("b")));
    complete_with("/a/", DOUBT_ROUNDED_NUMBER, ".id");
    ACCEPTED(CONTROL_CANCEL);
    DISPATCHED("a -a");
}

static void a_move_leaves_it_behind(void **state)
{
    (void)state;
    steps_start(SAFE DO(WORK("a") WORK("b") WORK("c")));
    complete_with("/a/", DOUBT_ENCODED_TEXT, "");
    ACCEPTED(CONTROL_MOVE, .task = BYTES_LITERAL("a"));
    step_complete("/a");

    complete_with("/b", DOUBT_ENCODED_TEXT, "");
    ACCEPTED(CONTROL_MOVE, .task = BYTES_LITERAL("c"), .input = value_empty_map);
    step_complete("/c");
    STATUS("completed");
}

static void always_covers_every_number_but_only_the_same_lines(void **state)
{
    (void)state;
    steps_start(SAFE DO(TASK("each", "for: { in: '[1, 2, 3]' }, do: [ " WORK("a") WORK("b") " ]")));
    complete_with("/a/", DOUBT_ROUNDED_NUMBER, ".[0].rate");
    ACCEPT(.accepts_always = true);
    complete_with("/b/", DOUBT_UNCERTAIN_HEADER, "line 2");
    ACCEPT(.accepts_always = true);

    complete_with("/a/", DOUBT_ROUNDED_NUMBER, ".[7].rate");
    complete_with("/b/", DOUBT_UNCERTAIN_HEADER, "line 2");
    INCIDENTS("");
    step_complete("/a/");
    complete_with("/b/", DOUBT_UNCERTAIN_HEADER, "line 5");
    STOPPED();
}

static void a_fork_replays_the_answer(void **state)
{
    (void)state;
    steps_start(SAFE DO(WORK("a") WORK("b") WORK("c")));
    complete_with("/a/", DOUBT_UNCERTAIN_HEADER, "line 2");
    ACCEPT();
    step_complete("/b/");

    ACCEPTED(CONTROL_FORK, .task = BYTES_LITERAL("c"), .new_id = BYTES_LITERAL("copy"));
    DISPATCHED("a b c c");
}

static void an_older_cluster_only_warns(void **state)
{
    (void)state;
    driven.level = LEVEL_DOUBTS - 1;
    steps_start(SAFE DO(WORK("a")));
    complete_with("/a/", DOUBT_ROUNDED_NUMBER, ".rate");
    STATUS("completed");
    assert_string_equal(driver_history("w", "tojson | test(\"is rounded\")"), "true");
}

static void a_worker_cannot_raise_a_check_of_the_engine(void **state)
{
    (void)state;
    steps_start(SAFE DO(WORK("a")));
    complete_with("/a/", DOUBT_PRECEDES_COMMIT, "");
    STATUS("completed");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(it_stops_the_run_and_repeats_nothing),
        CASE(a_cancel_compensates_the_step),
        CASE(a_move_leaves_it_behind),
        CASE(always_covers_every_number_but_only_the_same_lines),
        CASE(a_fork_replays_the_answer),
        CASE(an_older_cluster_only_warns),
        CASE(a_worker_cannot_raise_a_check_of_the_engine),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
