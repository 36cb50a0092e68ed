/* A step that is given back spends no attempt, in the engine and for the simulator's checker. */
#include "tests/sim/check/engine/attempts.h"
#include "tests/workflow/recovery/steps.h"
#include "workflow/rows/event.h"

#define TIMED TASK("a", "call: work, timeout: { after: PT9S }")
#define ATTEMPTS(json)                                                                             \
    assert_string_equal(                                                                           \
        driver_history("w", "[.events[] | select(.event == \"step-handed-out\").attempt]"), json)

/* Gives the history to the checker, as if each return had spent `cost` attempts. */
static bool checker_accepts(uint32_t cost, bool may_have_started)
{
    struct attempts attempts = {0};
    uint32_t spent = 0;
    for (size_t i = 0; i < driven.shelf.count; i++) {
        const struct shelf_row *row = &driven.shelf.row[i];
        struct journal_record record;
        if (row->table != TABLE_JOURNAL)
            continue;

        assert_int_equal(journal_record_read(row->value, &driven.lasting, &record), PAWL_OK);
        for (size_t k = 0; k < record.events.count; k++) {
            struct journal_event event = ((const struct journal_event *)record.events.elements)[k];
            event.attempt += spent;
            if (!attempts_follow(&attempts, &event, may_have_started))
                return false;
            if (event.kind == EV_STEP_RETURNED || event.kind == EV_STEP_HANDED_OVER)
                spent += cost;
        }
    }
    return true;
}

static void worker_serve(const char *name)
{
    const struct bytes type = world_type(&driven.lasting, "test", name);
    assert_int_equal(dispatch_session_put(driven.dispatch, world_id(1), &type, 1, 50), PAWL_OK);
}

static void test_a_step_that_is_given_back_keeps_its_attempt(void **state)
{
    (void)state;
    steps_start(PLAIN DO(WORK("a")));
    assert_int_equal(step_report("/a/", (struct msg_report){.outcome = REPORT_RETURNED}), PAWL_OK);
    assert_false(checker_accepts(1, false));

    assert_int_equal(step_report("/a/", (struct msg_report){.outcome = REPORT_HANDED_OVER}),
                     PAWL_OK);
    step_lose("/a/");
    ATTEMPTS("[1,1,1,2]");
    assert_true(checker_accepts(0, true));
}

static void test_a_timeout_in_the_queue_spends_the_attempt_of_a_returned_step(void **state)
{
    (void)state;
    steps_start(PLAIN DO(GUARD(TIMED, "retry: { delay: PT5S, limit: { attempt: { count: 1 } } }")));
    worker_serve("other");
    assert_int_equal(step_report("/a/", (struct msg_report){.outcome = REPORT_RETURNED}), PAWL_OK);
    driver_advance_ms(9000);

    worker_serve("work");
    driver_advance_ms(6000);
    ATTEMPTS("[1,2]");
    assert_true(checker_accepts(0, false));
    assert_false(checker_accepts(1, false));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(test_a_step_that_is_given_back_keeps_its_attempt),
        CASE(test_a_timeout_in_the_queue_spends_the_attempt_of_a_returned_step),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
