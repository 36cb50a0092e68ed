/* The compensation of work that a fork relies on. */
#include <stdio.h>

#include "proto/messages/peer_messages.h"
#include "tests/workflow/recovery/steps.h"

#define ORDER SAFE DO(SAGA("a") SAGA("b") SAGA("c") WORK("d"))
#define CONTROL_OF(id, ...)                                                                        \
    assert_string_equal(driver_control(id, (struct msg_control){.act = __VA_ARGS__}) == PAWL_OK    \
                            ? ""                                                                   \
                            : driven.decision.diag.text,                                           \
                        "")

static void fork_make(const char *id, const char *task, const char *new_id)
{
    CONTROL_OF(id, CONTROL_FORK, .task = bytes_string(task), .new_id = bytes_string(new_id));
}

static void assert_held(const char *id)
{
    assert_string_equal(driver_why(id, "[.waits[].doubt.check // empty]"), "[\"forked-work\"]");
    DISPATCHED("");
}

/* The original is at `d`. Its fork `copy` relies on `a` and `b`, and has got as far. */
static void order_fork()
{
    steps_start(ORDER);
    step_complete("/a/");
    step_complete("/b/");
    step_complete("/c/");
    fork_make("w", "c", "copy");
    step_complete("/c/");
    DISPATCHED("a b c d c d");
}

static void original_cancel()
{
    ACCEPTED(CONTROL_CANCEL);
    DISPATCHED("-c");
    step_complete("/undo");
}

/* The fork runs, has completed, or has been deleted since. */
static void a_skip_keeps_copied_work(void **state)
{
    order_fork();
    if (steps_position(state) > 0)
        step_complete("/d/");
    if (steps_position(state) == 2)
        CONTROL_OF("copy", CONTROL_DELETE);
    original_cancel();
    assert_held("w");
    SAYS("a fork of the run relies on that work");
    REJECTED("would stop again", CONTROL_RETRY);

    ACCEPTED(CONTROL_SKIP);
    assert_held("w");
    ACCEPTED(CONTROL_SKIP);
    STATUS("cancelled");
    DISPATCHED("");
}

static void one_acceptance_compensates_all_of_it(void **)
{
    order_fork();
    original_cancel();
    ACCEPTED(CONTROL_RETRY, .accepts_doubt = true);
    step_complete("/undo");
    step_complete("/undo");
    DISPATCHED("-b -a");
    STATUS("cancelled");
}

/* The fork is cancelled, is still compensating, or is cancelled only after the incident. */
static void a_cancelled_fork_relies_on_nothing(void **state)
{
    order_fork();
    if (steps_position(state) == 2)
        original_cancel();
    CONTROL_OF("copy", CONTROL_CANCEL);
    DISPATCHED("-c");
    if (steps_position(state) == 0)
        step_complete("/undo");

    if (steps_position(state) == 2)
        ACCEPTED(CONTROL_RETRY);
    else
        original_cancel();
    DISPATCHED("-b");
}

static void the_fork_of_a_cancelled_fork_still_relies_on_it(void **)
{
    order_fork();
    fork_make("copy", "c", "second");
    CONTROL_OF("copy", CONTROL_CANCEL);
    step_complete("/undo");
    DISPATCHED("c -c");
    original_cancel();
    assert_held("w");
}

static void a_fork_that_takes_over_the_compensations_asks_too(void **)
{
    order_fork();
    ACCEPTED(CONTROL_TERMINATE);
    fork_make("w", "d", "heir");
    CONTROL_OF("heir", CONTROL_CANCEL);
    DISPATCHED("d -c");
    step_complete("/undo");
    assert_held("heir");
}

static void more_forks_than_a_header_lists_are_remembered(void **)
{
    char id[32];
    steps_start(SAFE DO(SAGA("a") TASK("later", "wait: PT1H")));
    step_complete("/a/");
    for (int i = 0; i < 20; i++) {
        snprintf(id, sizeof id, "copy-%d", i);
        fork_make("w", "later", id);
        if (i != 18)
            CONTROL_OF(id, CONTROL_CANCEL);
    }
    DISPATCHED("a");
    ACCEPTED(CONTROL_CANCEL);
    assert_held("w");
}

static void work_that_is_repeated_under_its_key_stays_held(void **)
{
    steps_start(SAFE DO(GUARD(SAGA("a") WORK("b"), "retry: { delay: PT1S }")));
    step_complete("/a/");
    step_fail("/b/", 400);
    fork_make("w", "b", "copy");
    driver_advance_ms(1000);
    step_complete("/a/");
    DISPATCHED("a b b a b");
    ACCEPTED(CONTROL_CANCEL);
    assert_held("w");
}

static void a_parent_does_not_reverse_the_work_of_its_forked_child(void **)
{
    steps_deploy(SAFE_HEAD("kid", "1.0.0") DO(SAGA("a") WORK("b")));
    steps_start(SAFE DO(CHILD("c", "kid") WORK("d")));
    step_complete("/a/");
    step_complete("/b/");
    const struct id128 child = step_find("/b/")->handout.run;
    CONTROL_OF("", CONTROL_FORK, .run = child, .task = BYTES_LITERAL("b"),
               .new_id = BYTES_LITERAL("copy"));
    DISPATCHED("a b d b");

    ACCEPTED(CONTROL_CANCEL);
    DISPATCHED("");
    CONTROL_OF("", CONTROL_SKIP, .run = child);
    STATUS("cancelled");
}

/* The operator has skipped or accepted, or no older node could have read the list. */
static void a_replay_stops_where_the_run_has_stopped(void **state)
{
    const int position = steps_position(state);
    driven.level = position == 2 ? LEVEL_DOUBTS - 1 : LEVEL_DOUBTS;
    steps_start(SAFE DO(SAGA("a") SAGA("b") TASK("later", "wait: PT1H") COMPENSATE WORK("d")));
    step_complete("/a/");
    step_complete("/b/");
    fork_make("w", "later", "copy");
    CONTROL_OF("copy", CONTROL_PAUSE);
    driver_advance_ms(3600 * 1000);

    if (position < 2)
        ACCEPTED(position == 0 ? CONTROL_SKIP : CONTROL_RETRY, .accepts_doubt = position == 1);
    if (position == 0)
        ACCEPTED(CONTROL_SKIP);
    for (int i = 0; i < 2 && position > 0; i++)
        step_complete("/undo");
    DISPATCHED(position == 0 ? "a b d" : "a b -b -a d");

    fork_make("w", "d", "second");
    DISPATCHED("d");
}

int main()
{
    const struct CMUnitTest tests[] = {
        AT_EACH_POSITION(a_skip_keeps_copied_work),
        CASE(one_acceptance_compensates_all_of_it),
        AT_EACH_POSITION(a_cancelled_fork_relies_on_nothing),
        CASE(the_fork_of_a_cancelled_fork_still_relies_on_it),
        CASE(a_fork_that_takes_over_the_compensations_asks_too),
        CASE(more_forks_than_a_header_lists_are_remembered),
        CASE(work_that_is_repeated_under_its_key_stays_held),
        CASE(a_parent_does_not_reverse_the_work_of_its_forked_child),
        AT_EACH_POSITION(a_replay_stops_where_the_run_has_stopped),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
