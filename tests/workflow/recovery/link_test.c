/* The commands that a failed child accepts in each state of its link, and what `why` recommends.
 * The second half covers a retry that waits for the parent's resume. */
#include "tests/workflow/code/function.h"
#undef WORK /* the next header defines it for definitions */
#include "tests/workflow/recovery/steps.h"
#include "workflow/rows/batch.h"
#include "workflow/rows/find.h"
#include "workflow/run/repair/link.h"

#define DEFINITION(name, tasks) STANDARD_HEAD(name, "1.0.0") DO(tasks)
#define CAUGHT(tasks)           GUARD(tasks, "")
#define REST                    TASK("rest", "wait: P1D")
#define KEEP                    TASK("keep", "call: pawl.commit")
#define KID                     CHILD("k", "kid")
#define MIDDLE                  CHILD("m", "middle")

static const char *child_id(void)
{
    return arena_string(&driven.lasting, step_find("/b/")->handout.workflow_id);
}

static enum pawl_error child_control(struct msg_control control)
{
    return driver_control(child_id(), control);
}

static void child_fail(enum step_effect effect)
{
    const struct msg_fault fault = {.status = 400, .effect = (uint8_t)effect, .is_final = true};
    step_complete("/a/");
    assert_int_equal(
        step_report("/b/", (struct msg_report){.outcome = REPORT_FAILED, .fault = fault}), PAWL_OK);
}

static void world_renew(void **state)
{
    assert_int_equal(driver_teardown(state), 0);
    assert_int_equal(driver_setup(state), 0);
}

/* ---- families ---- */

static void parent_terminate(void)
{
    ACCEPTED(CONTROL_TERMINATE);
}

static void parent_delete(void)
{
    ACCEPTED(CONTROL_DELETE);
}

static void middle_delete(void)
{
    const char *id = driver_history("w", "[.. | .session? // empty][0]");
    assert_int_equal(
        driver_control(text("%.36s", id + 1), (struct msg_control){.act = CONTROL_DELETE}),
        PAWL_OK);
}

static void parent_replace(void)
{
    driver_deploy(DEFINITION("other", REST));
    driver_start("other", "w", "{}");
}

static void parent_retry_in_pause(void)
{
    ACCEPTED(CONTROL_PAUSE);
    ACCEPTED(CONTROL_RETRY);
}

static void parent_quarantine(void)
{
    const struct defect defect = {
        .run = world_run(&driven, "test", "w"), .at_us = driven.now_us, .cause = "test"};
    driven.defect = &defect;
    assert_true(world_decide(&driven, &(struct command){.kind = CMD_DISPATCH})->has_quarantined);
    driven.defect = NULL;
}

static const struct family {
    const char *name;
    enum link_state state;
    const char *top;
    const char *middle;                   /* between `w` and the child; may be NULL */
    bool is_plain;                        /* the child has no compensation */
    void (*before)(void), (*after)(void); /* the child's failure */
} families[] = {
    {"no parent", LINK_NONE, .top = PLAIN DO(SAGA("a") WORK("b") WORK("z"))},
    {"failed parent", LINK_BETWEEN_ATTEMPTS, .top = PLAIN DO(KID)},
    {"parent with an incident", LINK_BETWEEN_ATTEMPTS, .top = SAFE DO(KID)},
    {"pending retry", LINK_BETWEEN_ATTEMPTS, .top = SAFE DO(KID), .after = parent_retry_in_pause},
    {"failed ancestors", LINK_BETWEEN_ATTEMPTS, .top = PLAIN DO(MIDDLE),
     .middle = DEFINITION("middle", KID)},
    {"waiting grandparent", LINK_AWAITED, .top = PLAIN DO(MIDDLE),
     .middle = SAFE_HEAD("middle", "1.0.0") DO(KID)},
    {"caught", LINK_COMPENSABLE, .top = PLAIN DO(CAUGHT(KID) REST)},
    {"caught by the parent", LINK_COMPENSABLE, .top = PLAIN DO(MIDDLE),
     .middle = DEFINITION("middle", CAUGHT(KID) REST)},
    {"caught by the grandparent", LINK_COMPENSABLE, .top = PLAIN DO(CAUGHT(MIDDLE) REST),
     .middle = DEFINITION("middle", KID)},
    {"completed parent", LINK_COMPENSABLE, .top = PLAIN DO(MIDDLE REST),
     .middle = DEFINITION("middle", CAUGHT(KID))},
    {"replaced parent", LINK_COMPENSABLE, .top = PLAIN DO(KID), .after = parent_replace},
    {"quarantined parent", LINK_REPORTING, .top = PLAIN DO(KID), .before = parent_quarantine},
    {"nothing to compensate", LINK_RELEASED, .top = PLAIN DO(CAUGHT(KID) REST), .is_plain = true},
    {"committed", LINK_RELEASED, .top = PLAIN DO(CAUGHT(KID) KEEP REST)},
    {"committed by the grandparent", LINK_RELEASED, .top = PLAIN DO(CAUGHT(MIDDLE) KEEP REST),
     .middle = DEFINITION("middle", KID)},
    {"completed top", LINK_ORPHANED, .top = PLAIN DO(CAUGHT(KID)), .is_plain = true},
    {"completed top above a commit", LINK_ORPHANED, .top = PLAIN DO(MIDDLE),
     .middle = DEFINITION("middle", CAUGHT(KID) KEEP)},
    {"terminated", LINK_ORPHANED, .top = PLAIN DO(CAUGHT(KID) KEEP REST),
     .after = parent_terminate},
    {"deleted", LINK_ORPHANED, .top = PLAIN DO(KID), .after = parent_delete},
    {"deleted below the top", LINK_SEVERED, .top = PLAIN DO(MIDDLE),
     .middle = DEFINITION("middle", KID), .is_plain = true, .after = middle_delete},
};
enum { FAMILY_COUNT = sizeof families / sizeof *families };

/* What the manual promises for a continuation by itself, and in a batch. */
static const struct {
    const char *alone, *in_batch;
} promised[LINK_STATES] = {
    [LINK_NONE] = {"accepted", "continued"},
    [LINK_BETWEEN_ATTEMPTS] = {"accepted", "continued"},
    [LINK_AWAITED] = {"accepted", "continued"},
    [LINK_COMPENSABLE] = {"child-given-up", "unchanged"},
    [LINK_REPORTING] = {"child-not-awaited", "unchanged"},
    [LINK_RELEASED] = {"child-not-awaited", "unchanged"},
    [LINK_ORPHANED] = {"child-given-up", "unchanged"},
    [LINK_SEVERED] = {"child-not-awaited", "unchanged"},
};

static void family_start(const struct family *family, enum step_effect effect)
{
    driver_deploy(family->is_plain ? DEFINITION("kid", WORK("a") WORK("b") WORK("z"))
                                   : DEFINITION("kid", SAGA("a") WORK("b") WORK("z")));
    if (family->middle != NULL)
        driver_deploy(family->middle);
    steps_start(family->top);

    if (family->before != NULL)
        family->before();
    child_fail(effect);
    if (family->after != NULL)
        family->after();
    DISPATCHED("a b");
}

static const struct family *family_named(const char *name)
{
    const struct family *family = families;
    while (strcmp(family->name, name) != 0)
        family++;
    return family;
}

static void expect(const struct family *family, const char *actual, const char *expected)
{
    assert_string_equal(text("%s: %s", family->name, actual),
                        text("%s: %s", family->name, expected));
}

/* Returns the reason of the dry run's rejection or warning, or "accepted". */
static const char *verdict(struct msg_control control)
{
    control.is_dry_run = true;
    if (child_control(control) != PAWL_OK)
        return arena_string(&driven.lasting, driven.decision.reason.name);

    const struct bytes warning = value_map_part(driven.decision.answer, BYTES_LITERAL("warning"));
    const struct bytes reason = value_map_string(warning, BYTES_LITERAL("reason"));
    return reason.size > 0 ? arena_string(&driven.lasting, reason) : "accepted";
}

static const char *batch_result(struct msg_control control)
{
    const struct msg_batch batch = {.namespace_name = BYTES_LITERAL("test"),
                                    .act = BATCH_BEGIN,
                                    .list = bytes_string(child_id()),
                                    .control = control};
    assert_int_equal(driver_decide((struct command){.kind = CMD_BATCH, .batch = batch}), PAWL_OK);

    const struct view view = world_view(&driven);
    struct list steps;
    assert_int_equal(wf_batch_plan(driven.engine, &view, driven.now_us, (struct list){NULL, 0},
                                   &(struct id128){{0}}, &driven.lasting, &steps),
                     PAWL_OK);
    const struct batch_step *first = steps.elements;
    assert_true(steps.count > 0 && id128_equal(first->run, step_find("/b/")->handout.run));
    assert_int_equal(driver_decide((struct command){.kind = CMD_BATCH_STEP, .batch_step = *first}),
                     PAWL_OK);
    return steps_dispatched()[0] != '\0' ? "continued" : "unchanged";
}

static void test_each_state_has_its_verdict_for_every_continuation(void **state)
{
    const struct msg_control continuations[] = {
        {.act = CONTROL_RETRY},
        {.act = CONTROL_SKIP},
        {.act = CONTROL_MOVE, .task = BYTES_LITERAL("z"), .input = value_empty_map},
        {.act = CONTROL_SETTLE, .effect = EFFECT_DONE, .output = value_empty_map}};
    unsigned seen = 0;

    for (const struct family *family = families; family < families + FAMILY_COUNT; family++) {
        world_renew(state);
        family_start(family, EFFECT_UNKNOWN);

        const struct view view = world_view(&driven);
        const struct changes rows = {.view = &view, .arena = &driven.lasting};
        struct run_row row;
        enum link_state link;
        assert_int_equal(find_run(&rows, step_find("/b/")->handout.run, &row), PAWL_OK);
        assert_int_equal(wf_link_find(&rows, &row, &link), PAWL_OK);
        expect(family, text("%d", link), text("%d", family->state));
        seen |= 1U << link;

        for (size_t i = 0; i < sizeof continuations / sizeof *continuations; i++)
            expect(family, verdict(continuations[i]), promised[link].alone);

        /* These do not continue the child. */
        expect(family, verdict((struct msg_control){.act = CONTROL_CANCEL}), "accepted");
        expect(family, verdict((struct msg_control){.act = CONTROL_SETTLE, .effect = EFFECT_DONE}),
               "accepted");
    }
    assert_int_equal(seen, (1U << LINK_STATES) - 1);
}

static void test_a_batch_continues_no_child_that_is_given_up(void **state)
{
    const struct msg_control continuations[] = {
        {.act = CONTROL_RETRY},
        {.act = CONTROL_SKIP},
        {.act = CONTROL_SETTLE, .effect = EFFECT_DONE, .output = value_empty_map}};

    for (const struct family *family = families; family < families + FAMILY_COUNT; family++)
        for (size_t i = 0; i < sizeof continuations / sizeof *continuations; i++) {
            world_renew(state);
            family_start(family, EFFECT_UNKNOWN);
            expect(family, batch_result(continuations[i]), promised[family->state].in_batch);
        }
}

static void test_another_warning_does_not_hide_that_of_the_link(void **state)
{
    (void)state;
    family_start(family_named("caught"), EFFECT_DONE);
    assert_string_equal(
        verdict((struct msg_control){.act = CONTROL_RETRY, .task = BYTES_LITERAL("b")}),
        "repeats-step");

    const struct bytes warning = value_map_part(driven.decision.answer, BYTES_LITERAL("warning"));
    const struct bytes message = value_map_string(warning, BYTES_LITERAL("message"));
    assert_non_null(strstr(arena_string(&driven.lasting, message), "runs its remaining tasks"));
}

/* ---- why ---- */

static const char *recommended(void)
{
    return driver_why(child_id(),
                      "[.waits[] | select(.because == \"failed\") | (.repairs // [])[], "
                      "(.choices // [])[] | .operation + (if .needs or .request.lateReport "
                      "then \"+\" else \"\" end)] | unique | join(\" \")");
}

static void test_why_offers_a_child_that_is_given_up_only_statements_and_a_cancel(void **state)
{
    static const enum step_effect effects[] = {EFFECT_NONE, EFFECT_UNKNOWN, EFFECT_DONE};

    for (const struct family *family = families; family < families + FAMILY_COUNT; family++)
        for (size_t i = 0; i < sizeof effects / sizeof *effects; i++) {
            world_renew(state);
            family_start(family, effects[i]);
            const char *says = driver_why(child_id(), ".waits[0].says");
            const bool is_given_up =
                family->state >= LINK_COMPENSABLE && family->state != LINK_REPORTING;

            expect(family, strstr(says, "has given it up") != NULL ? "given up" : "wanted",
                   is_given_up ? "given up" : "wanted");
            if (is_given_up) {
                expect(family, recommended(),
                       effects[i] == EFFECT_UNKNOWN ? "\"cancel settle\"" : "\"cancel\"");
                assert_null(strstr(says, "continues"));
            } else if (family->state != LINK_REPORTING) {
                assert_non_null(
                    strstr(recommended(), effects[i] == EFFECT_NONE ? "retry" : "settle+"));
            }
        }
}

static void test_the_statement_that_why_offers_runs_nothing(void **state)
{
    (void)state;
    family_start(family_named("completed top"), EFFECT_UNKNOWN);
    const struct msg_control statement = {.act = CONTROL_SETTLE, .effect = EFFECT_DONE};
    assert_int_equal(child_control(statement), PAWL_OK);
    DISPATCHED("");
    assert_string_equal(recommended(), "\"cancel\"");
}

static void test_why_does_not_continue_such_a_child_with_a_late_report(void **state)
{
    const bool is_given_up = steps_position(state) == 1;
    driver_deploy(DEFINITION("kid", SAGA("a") TASK("b", "call: work, timeout: { after: PT1S }")));
    steps_start(is_given_up ? PLAIN DO(CAUGHT(KID) REST) : PLAIN DO(KID));
    step_complete("/a/");
    driver_advance_ms(1000);
    const struct msg_report late = {.outcome = REPORT_COMPLETED, .output = value_empty_map};
    assert_int_equal(step_report("/b/", late), PAWL_E_STALE);

    assert_string_equal(
        driver_why(child_id(), "[.waits[0].choices[].when] | any(. == \"reported\")"),
        is_given_up ? "false" : "true");
}

static void test_why_offers_no_retry_of_a_function_that_is_given_up(void **state)
{
    (void)state;
    turn("w", START COMMAND("'child', 'id': 1, 'workflow': 'fn'"), "");
    const char *child = arena_string(&driven.lasting,
                                     driven.handouts[driven.handout_count - 1].handout.workflow_id);
    fail_step(child, 0, (struct msg_fault){.status = 400, .is_final = true});
    control(child, CONTROL_GIVE_UP);
    turn("w", ERROR(1) RETURN(1), "");

    assert_json(driver_why(child, "[.waits[] | (.repairs // [])[], .choices[] | .operation]"),
                "['cancel']");
}

/* ---- a retry that waits for the resume ---- */

#define COMMITTING_KID DEFINITION("kid", SAGA("a") KEEP WORK("b"))

static void child_cancel(void)
{
    assert_int_equal(child_control((struct msg_control){.act = CONTROL_CANCEL}), PAWL_OK);
}

static void paused_parent_start(const char *source)
{
    driver_deploy(COMMITTING_KID);
    steps_start(source);
    child_fail(EFFECT_NONE);
    DISPATCHED("a b");
    ACCEPTED(CONTROL_PAUSE);
}

/* The cancel of the grandchild overtakes the plain retry on its way to the child. */
static void test_a_timeout_ends_an_accepted_repetition(void **state)
{
    (void)state;
    driver_deploy(DEFINITION("middle", KID));
    paused_parent_start(SAFE DO(TASK("block", "do: [ " MIDDLE " ], timeout: { after: PT1M }")));
    ACCEPTED(CONTROL_RETRY, .repeats = true);
    driver_advance_ms(60000);
    STATUS("faulted");

    const struct command retry = {.kind = CMD_CONTROL,
                                  .request = world_id(7),
                                  .control = {.act = CONTROL_RETRY,
                                              .namespace_name = BYTES_LITERAL("test"),
                                              .workflow_id = BYTES_LITERAL("w")}};
    assert_int_equal(world_decide(&driven, &retry)->rejection, PAWL_OK);
    child_cancel();
    DISPATCHED("");
    SAYS("would repeat work");
}

static void test_a_resume_stops_at_a_child_that_was_deleted(void **state)
{
    (void)state;
    paused_parent_start(SAFE DO(KID));
    ACCEPTED(CONTROL_RETRY);
    assert_int_equal(child_control((struct msg_control){.act = CONTROL_DELETE}), PAWL_OK);

    ACCEPTED(CONTROL_RESUME);
    DISPATCHED("");
    INCIDENTS("fault");
    REJECTED("would repeat work", CONTROL_RETRY);
    ACCEPTED(CONTROL_RETRY, .repeats = true);
    DISPATCHED("a");
}

static void test_the_resume_of_a_function_stops_at_a_cancelled_child(void **state)
{
    (void)state;
    driver_deploy(COMMITTING_KID);
    turn("w", START COMMAND("'child', 'id': 1, 'workflow': 'kid'"), "");
    child_fail(EFFECT_NONE);
    turn("w", "", ", 'uncaught': 1");
    parent_retry_in_pause();
    child_cancel();

    const size_t handout_count = driven.handout_count;
    ACCEPTED(CONTROL_RESUME);
    assert_int_equal(driven.handout_count, handout_count);
    assert_incident("w", "would repeat work");

    ACCEPTED(CONTROL_RETRY, .repeats = true);
    step_complete("/a/");
    step_complete("/b/");
    assert_string_equal(offered("w"), "result 1");
}

/* ---- forks ---- */

/* At position 1, the branch of the child has an incident when the other one reaches `y`. */
static void test_a_fork_forgets_only_the_children_that_it_starts_again(void **state)
{
    const bool has_failed = steps_position(state) == 1;
    driver_deploy(COMMITTING_KID);
    steps_start(SAFE DO(FORK(KID BLOCK("other", WORK("x") WORK("y"))) WORK("c")));
    if (has_failed)
        child_fail(EFFECT_NONE);
    step_complete("/x/");
    ACCEPTED(CONTROL_TERMINATE);
    (void)steps_dispatched();

    ACCEPTED(CONTROL_FORK, .task = BYTES_LITERAL("y"));
    DISPATCHED(has_failed ? "y" : "y a");
    if (has_failed) {
        REJECTED("would repeat work", CONTROL_RETRY);
        ACCEPTED(CONTROL_RETRY, .repeats = true);
    }

    step_complete("/a/");
    step_complete("/b/");
    step_complete("/y/");
    step_complete("/c/");
    (void)steps_dispatched();
    ACCEPTED(CONTROL_FORK, .task = BYTES_LITERAL("c"));
    DISPATCHED("c");
}

static void test_a_fork_retries_a_child_that_has_left_no_work(void **state)
{
    (void)state;
    driver_deploy(DEFINITION("kid", WORK("b")));
    steps_start(SAFE DO(FORK(KID BLOCK("other", WORK("x") WORK("y")))));
    step_fail("/b/", 400);
    step_complete("/x/");
    ACCEPTED(CONTROL_TERMINATE);
    ACCEPTED(CONTROL_FORK, .task = BYTES_LITERAL("y"));
    (void)steps_dispatched();

    ACCEPTED(CONTROL_RETRY);
    DISPATCHED("b");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(test_each_state_has_its_verdict_for_every_continuation),
        CASE(test_a_batch_continues_no_child_that_is_given_up),
        CASE(test_another_warning_does_not_hide_that_of_the_link),
        CASE(test_why_offers_a_child_that_is_given_up_only_statements_and_a_cancel),
        CASE(test_the_statement_that_why_offers_runs_nothing),
        AT(test_why_does_not_continue_such_a_child_with_a_late_report, 0),
        AT(test_why_does_not_continue_such_a_child_with_a_late_report, 1),
        FUNCTION_TEST(test_why_offers_no_retry_of_a_function_that_is_given_up),
        CASE(test_a_timeout_ends_an_accepted_repetition),
        CASE(test_a_resume_stops_at_a_child_that_was_deleted),
        FUNCTION_TEST(test_the_resume_of_a_function_stops_at_a_cancelled_child),
        AT(test_a_fork_forgets_only_the_children_that_it_starts_again, 0),
        AT(test_a_fork_forgets_only_the_children_that_it_starts_again, 1),
        CASE(test_a_fork_retries_a_child_that_has_left_no_work),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
