/* The effect ledger knows which steps a function's `compensate` must reverse. */
#include "tests/workflow/code/function.h"
#include "tests/workflow/ledger/books.h"
#include "workflow/rows/event.h"

#define BOOK(id)                                                                                   \
    COMMAND("'step', 'id': " #id ", 'name': 'book', 'call': 'book', 'arguments': {'work': '/" #id  \
            "'}")

static struct books books;
static size_t followed_count;
static const char *compensation_items; /* the operation that the ledger sees compensating */

/* Gives the ledger the records that are new. */
static void follow(void)
{
    const struct view view = world_view(&driven);
    size_t count = 0;
    for (size_t i = 0; i < driven.shelf.count; i++) {
        if (driven.shelf.row[i].table != TABLE_JOURNAL || ++count <= followed_count)
            continue;

        struct journal_record record;
        assert_int_equal(journal_record_read(driven.shelf.row[i].value, &driven.lasting, &record),
                         PAWL_OK);
        struct journal_event *events = record.events.elements;
        for (size_t at = 0; at < record.events.count; at++)
            if (events[at].kind == EV_COMPENSATION_STARTED)
                events[at].items = json(compensation_items);

        if (!books_follow(&books, &view, &record))
            fail_msg("%s", books.violation);
    }
    followed_count = count;
}

static void finish(struct world_handout step, struct msg_report outcome)
{
    outcome.run = step.handout.run;
    outcome.fence = step.handout.fence;
    books_report(&books, &outcome);
    assert_string_equal(report(step, outcome), "");
    follow();
}

static void succeed(struct world_handout step)
{
    finish(step, (struct msg_report){.outcome = REPORT_COMPLETED, .output = json("null")});
}

/* Starts operations 1 and 3, and between them a `compensate`, which waits for the first. */
static void scenario_begin(const char *items, const char *third)
{
    books = (struct books){.engine = driven.engine};
    followed_count = 0;
    compensation_items = items;

    driver_deploy(FUNCTION(
        "2.0.0",
        "calls: { book: { call: work, metadata: { pawl: { compensate: { call: undo } } } } }"));
    driver_start("fn", "saga", "{}");
    turn("saga", text(START BOOK(1) COMMAND("'compensate', 'id': 2") "%s", third), "");
    follow();
}

/* Returns the ledger's violation. */
static const char *scenario_end(void)
{
    succeed(assigned("saga", 1));
    succeed(driven.handouts[driven.handout_count - 1]); /* the compensation of step 1 */
    turn("saga", RETURN(0), "");
    follow();

    const struct view view = world_view(&driven);
    (void)books_audit(&books, &view);
    books_done(&books);
    return books.violation;
}

/* Operation 3 is a step that fails after its effect. */
static const char *step_audit(const char *items)
{
    scenario_begin(items, BOOK(3));
    finish(assigned("saga", 3),
           (struct msg_report){.outcome = REPORT_FAILED,
                               .fault = {.is_final = true, .effect = EFFECT_DONE}});

    const char *violation = scenario_end();
    assert_json(driver_show("saga", "[.status, .unknownSteps[].items]"), "['completed',[3]]");
    return violation;
}

/* Operation 3 is a child that books, and then fails. */
static const char *child_audit(const char *items)
{
    scenario_begin(items,
                   COMMAND("'child', 'id': 3, 'workflow': 'fn', 'arguments': {'work': '/3'}"));
    const char *child = arena_string(&driven.lasting,
                                     driven.handouts[driven.handout_count - 1].handout.workflow_id);
    turn(child, START BOOK(4), "");
    follow();
    succeed(assigned(child, 4));
    turn(child, RESULT(4) COMMAND("'fail'"), "");
    follow();

    return scenario_end();
}

static void a_later_child_with_a_pending_error_is_not_owed(void **state)
{
    (void)state;
    assert_string_equal(child_audit("[2]"), "");
}

static void an_earlier_child_is_owed_although_it_has_failed(void **state)
{
    (void)state;
    assert_non_null(strstr(child_audit("[4]"), "a compensation has left an effect"));
}

static void a_later_step_with_a_pending_error_is_named_instead(void **state)
{
    (void)state;
    assert_string_equal(step_audit("[2]"), "");
}

static void an_earlier_step_is_owed_although_it_is_named(void **state)
{
    (void)state;
    assert_non_null(strstr(step_audit("[4]"), "a compensation has left an effect"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        FUNCTION_TEST(a_later_child_with_a_pending_error_is_not_owed),
        FUNCTION_TEST(an_earlier_child_is_owed_although_it_has_failed),
        FUNCTION_TEST(a_later_step_with_a_pending_error_is_named_instead),
        FUNCTION_TEST(an_earlier_step_is_owed_although_it_is_named),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
