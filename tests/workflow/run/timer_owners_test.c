/* The random engine test rejects a timer that no branch, task, attempt or stopping child owns. */
#include "tests/workflow/recovery/steps.h"
#include "tests/workflow/support/play.h"

static const char *rows_violation(void)
{
    static struct play play;
    play = (struct play){.world = driven};
    (void)play_rows_check(&play);
    return play.violation;
}

static void an_attempt_timer_belongs_only_to_its_own_attempt(void **state)
{
    (void)state;
    steps_start(PLAIN DO(TASK("a", "call: work, metadata: { pawl: { attemptTimeout: PT5S } }") TASK(
        "b", "call: work, metadata: { pawl: { attemptTimeout: PT5S } }")));
    const struct shelf_row *timer = world_first(&driven, TABLE_TIMER);
    const struct bytes key = arena_copy(&driven.lasting, timer->key);
    const struct bytes value = arena_copy(&driven.lasting, timer->value);
    assert_int_equal(timer_key_due_us(key), driven.now_us + 5000000);
    assert_string_equal(rows_violation(), "");

    step_complete("/a/");
    assert_string_equal(rows_violation(), "");

    world_put(&driven, TABLE_TIMER, key, value);
    assert_string_equal(rows_violation(), "a timer belongs to nobody");
}

static void the_timer_for_a_cancelled_child_ends_when_that_child_stops(void **state)
{
    (void)state;
    steps_deploy(SAFE_HEAD("part", "1.0.0") DO(SAGA("a")));
    steps_start(PLAIN DO(RACE(CHILD("child", "part") NOTICE("quick")) NOTICE("b")));
    step_complete("/quick/");
    const struct shelf_row *timer = world_first(&driven, TABLE_TIMER);
    const struct bytes key = arena_copy(&driven.lasting, timer->key);
    const struct bytes value = arena_copy(&driven.lasting, timer->value);
    assert_int_equal(timer_key_due_us(key), driven.now_us + 600000000);
    assert_string_equal(rows_violation(), "");

    step_complete("/a/");
    step_complete("/undo");
    STATUS("running");
    assert_string_equal(rows_violation(), "");

    world_put(&driven, TABLE_TIMER, key, value);
    assert_string_equal(rows_violation(), "a timer belongs to nobody");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(an_attempt_timer_belongs_only_to_its_own_attempt),
        CASE(the_timer_for_a_cancelled_child_ends_when_that_child_stops),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
