/* Failures and repairs at each boundary of a status, among many steps, and in later iterations. */
#include "tests/workflow/sizes/sizes.h"

#undef WORK /* here it is a task, not a command of a function */
#include "tests/workflow/recovery/steps.h"

#define OPTIONS(members) ", metadata: { pawl: { " members " } }"
#define ONCE(name)       TASK(name, "call: work" OPTIONS("atMostOnce: true"))
#define LOOP(name, count, tasks, more)                                                             \
    TASK(name, "for: { in: '[range(" #count ")]' }, do: [ " tasks " ]" more)
#define POLICY "errors: { with: { status: 409 } }, retry: { delay: PT1S }"
#define PAUSING(tasks)                                                                             \
    TASK("ask", "try: [ " tasks " ], catch: { " POLICY " }" OPTIONS("onFault: pause"))
#define HAPPENED     CONTROL_SETTLE, .effect = EFFECT_DONE
#define NOT_HAPPENED CONTROL_SETTLE, .effect = EFFECT_NONE
#define MIGRATE      CONTROL_MIGRATE, .version = BYTES_LITERAL("2.0.0")

static size_t newest(void)
{
    return driven.handout_count - 1;
}

static struct bytes key_of(size_t assignment)
{
    return driven.handouts[assignment].handout.idempotency_key;
}

static void fail_with(size_t assignment, struct msg_fault fault)
{
    const struct msg_report failure = {.outcome = REPORT_FAILED, .fault = fault};
    assert_string_equal(report(driven.handouts[assignment], failure), "");
}

static void fail_as(size_t assignment, enum step_effect effect, uint32_t status)
{
    fail_with(assignment, (struct msg_fault){.status = status, .effect = (uint8_t)effect});
}

/* Fails the step in doubt. If the next write stops for that, allows it for the whole version. */
static void fail_and_continue(size_t assignment, uint32_t status)
{
    fail_as(assignment, EFFECT_UNKNOWN, status);
    if (newest() == assignment && strstr(driver_why("w", "[.waits[].doubt]"), "caught-unknown"))
        ACCEPTED(CONTROL_RETRY, .accepts_doubt = true, .accepts_always = true);
}

static void world_renew(void **world)
{
    assert_int_equal(driver_teardown(world), 0);
    assert_int_equal(driver_setup(world), 0);
}

/* Answers the newest step for each letter: 'c' completes it, 'r' has POLICY repeat it, 'n' fails it
 * without an effect, and 'd' fails it after its effect. */
static void play(const char *answers)
{
    for (; *answers != '\0'; answers++) {
        if (*answers == 'c')
            driver_complete();
        else
            fail_as(newest(), *answers == 'd' ? EFFECT_DONE : EFFECT_NONE,
                    *answers == 'r' ? 409 : 400);
        driver_advance_ms(1000);
    }
}

/* ---- workers that state no effect ---- */

static void the_effect_and_the_retry_are_inferred_at_each_boundary(void **state)
{
    enum { FINAL = 1, UNKNOWN = 2, RETRIED = 4 };
    static const struct {
        const char *step, *type, *title;
        uint32_t status, flags;
    } cases[] = {
        {"work", "communication", "", 399, UNKNOWN},
        {"work", "communication", "", 400, 0},
        {"work", "communication", "", 408, UNKNOWN | RETRIED},
        {"work", "communication", "", 421, 0},
        {"work", "communication", "", 429, RETRIED},
        {"work", "communication", "", 499, 0},
        {"work", "communication", "", 500, UNKNOWN | RETRIED},
        {"work", "communication", "", 550, FINAL | UNKNOWN},
        {"work", "timeout", "", 400, UNKNOWN},
        {"work", "runtime", "OSError", 500, UNKNOWN | RETRIED},
        {"work", "runtime", "OSError", 500, FINAL},
        {"work", "runtime", "No stock", 501, UNKNOWN | RETRIED},
        {"work", "runtime", "No stock", 409, 0},
        {"work", "runtime", "No answer", 504, FINAL | UNKNOWN},
        {"work", "urn:stock", "", 407, 0},
        {"work", "urn:stock", "", 408, UNKNOWN | RETRIED},
        {"work", "urn:stock", "", 501, RETRIED},
        {"work", "urn:stock", "", 502, UNKNOWN | RETRIED},
        {"work", "urn:stock", "", 503, UNKNOWN | RETRIED},
        {"work", "urn:stock", "", 504, UNKNOWN | RETRIED},
        {"work", "urn:stock", "", 505, RETRIED},
        {"mail.a", "communication", "", 550, FINAL | UNKNOWN},
        {"sql.a", "communication", "SQLSTATE 08001", 503, UNKNOWN | RETRIED},
    };

    for (size_t i = 0; i < COUNT_OF(cases); i++, world_renew(state)) {
        const struct bytes type = world_type(&driven.lasting, "test", cases[i].step);
        assert_int_equal(dispatch_session_put(driven.dispatch, world_id(1), &type, 1, 1), PAWL_OK);
        steps_start(text(SAFE DO(TASK("a", "call: %s, " UNDO)), cases[i].step));

        uint32_t flags = cases[i].flags & FINAL;
        fail_with(0, (struct msg_fault){.type = bytes_string(cases[i].type),
                                        .title = bytes_string(cases[i].title),
                                        .status = cases[i].status,
                                        .is_final = flags != 0});
        flags |= strcmp(driver_show("w", ".unknownSteps | length"), "1") == 0 ? UNKNOWN : 0;
        driver_advance_ms(5000);
        flags |= driven.handout_count == 2 ? RETRIED : 0;
        if (flags != cases[i].flags)
            fail_msg("case %zu has the flags %u", i, flags);
    }
}

/* ---- settling ---- */

/* The count of such steps has one byte, and saturates. */
static void a_try_repeats_only_when_none_of_its_steps_is_in_doubt(void **state)
{
    static const size_t cases[][2] = {{3, 3}, {3, 2}, {254, 254}, {256, 0}, {256, 255}};

    for (size_t i = 0; i < COUNT_OF(cases); i++, world_renew(state)) {
        const size_t doubtful = cases[i][0], settled = cases[i][1];
        checks_skip();
        engine_skip_lint(driven.engine); /* as a stored version */
        steps_start(
            text(PLAIN DO(GUARD(TASK("each", "for: { in: '[range(%zu)]' }, do: [ %s ]") WORK("b"),
                                POLICY)),
                 doubtful, GUARD(ONCE("a"), "")));
        for (size_t k = 0; k < doubtful; k++)
            fail_and_continue(k, 500);
        for (size_t k = 0; k < settled; k++)
            ACCEPTED(NOT_HAPPENED, .key = key_of(k));

        play("r");
        assert_int_equal(newest(), doubtful + (settled == doubtful));
    }
}

static void settling_one_iteration_does_not_free_the_try_of_another(void **state)
{
    (void)state;
    engine_skip_lint(driven.engine); /* as a stored version */
    steps_start(PLAIN DO(LOOP("each", 12, GUARD(GUARD(ONCE("a"), "") WORK("b"), POLICY), "")));
    for (int i = 0; i < 12; i++) {
        fail_and_continue(newest(), 500);
        play(i < 11 ? "c" : "");
    }
    for (size_t i = 0; i < 11; i++)
        ACCEPTED(NOT_HAPPENED, .key = key_of(2 * i));

    play("r");
    STATUS("faulted");
}

static void a_task_and_its_items_select_exactly_one_step(void **state)
{
    (void)state;
    checks_skip();
    steps_start(PLAIN DO(
        LOOP("x", 3, LOOP("y", 12, GUARD(WORK("pay"), "") BLOCK("b", GUARD(WORK("repay"), "")), ""),
             "")));
    for (size_t i = 0; i < 72; i++)
        fail_and_continue(i, 500);

    for (uint32_t i = 0; i < 36; i++) {
        const uint32_t item = i * 7 % 36;
        ACCEPTED(NOT_HAPPENED, .task = bytes_string(text("pay[%u][%u]", item / 12, item % 12)));
        assert_int_equal(CONTROL(NOT_HAPPENED, .key = key_of(2 * (size_t)item)), PAWL_E_CONFLICT);
    }
    SHOWS(".unknownSteps | length", "36");
}

static void exactly_the_items_that_happened_are_compensated(void **state)
{
    enum { ITEMS = 23 };

    for (uint32_t seed = 1; seed <= 4; seed++, world_renew(state)) {
        bool is_owed[ITEMS];
        checks_skip();
        driven.random = seed;
        steps_start(SAFE DO(LOOP("each", 23, GUARD(SAGA("a"), ""), "") TASK("z", "wait: P1D")));
        for (size_t i = 0; i < ITEMS; i++)
            fail_and_continue(i, 400);

        /* The cancel comes first, or among the statements. */
        for (uint32_t i = 0; i < ITEMS; i++) {
            const size_t item = i * (seed + 4) % ITEMS;
            if (i == (seed - 1) * 7)
                ACCEPTED(CONTROL_CANCEL);
            is_owed[item] = draw_below(2) == 0;
            ACCEPTED(CONTROL_SETTLE, .effect = is_owed[item] ? EFFECT_DONE : EFFECT_NONE,
                     .key = key_of(item));
        }

        bool is_compensated[ITEMS] = {false};
        while (running("w")[0] != '\0') {
            size_t item = ITEMS - 1;
            while (item > 0 && !bytes_have_prefix(key_of(newest()), key_of(item)))
                item--;
            assert_false(is_compensated[item]);
            is_compensated[item] = true;
            driver_complete();
        }
        assert_memory_equal(is_compensated, is_owed, sizeof is_owed);
        STATUS("cancelled");
    }
}

static void settling_all_also_clears_the_steps_beyond_the_list(void **state)
{
    const struct msg_list unsettled = {.namespace_name = BYTES_LITERAL("test"),
                                       .query = BYTES_LITERAL("@unsettled = true")};
    (void)state;
    checks_skip();
    steps_start(PLAIN DO(LOOP("each", 515, GUARD(ONCE("a"), ""), "")));
    for (size_t i = 0; i < 515; i++)
        fail_and_continue(i, 500);

    /* The tasks of the unlisted steps are not known. */
    ACCEPTED(NOT_HAPPENED, .settles_all = true, .task = BYTES_LITERAL("a"));
    assert_json(driver_ask(REQUEST_FIND, &schema_list, &unsettled, ".instances | length"), "1");
    ACCEPTED(NOT_HAPPENED, .settles_all = true);
    assert_json(driver_ask(REQUEST_FIND, &schema_list, &unsettled, ".instances | length"), "0");
}

static void only_an_ancestor_settles_the_step_of_a_distant_descendant(void **state)
{
    (void)state;
    driver_deploy(DRIVER_HEAD("c0", "1.0.0", "") DO(GUARD(WORK("a"), "")));
    for (int i = 1; i <= 30; i++)
        driver_deploy(text(DRIVER_HEAD("c%d", "1.0.0", "") DO(CHILD("k", "c%d")), i, i - 1));
    steps_start(PLAIN DO(CHILD("k", "c30")));
    driver_start("c1", "other", "{}");
    fail_as(0, EFFECT_UNKNOWN, 500);
    fail_as(1, EFFECT_UNKNOWN, 500);

    assert_int_equal(CONTROL(NOT_HAPPENED, .key = key_of(1)), PAWL_E_CONFLICT);
    SHOWS(".unknownSteps | length", "1");
    ACCEPTED(NOT_HAPPENED, .key = key_of(0));
    SHOWS(".unknownSteps | length", "0");
}

/* ---- advice ---- */

static void why_asks_about_16_keys_together_and_about_more_one_by_one(void **state)
{
    const char *question = ".waits[-1] | [(.keys | length), .repairs[0].request.key == .keys[0]]";
    (void)state;
    steps_start(text(SAFE "use: { functions: { f: { do: [ " FORK("%s") " ] } } }\n%s",
                     series(WORK("a#"), 1, 18), DO(TASK("pay", "call: f, " UNDO))));
    for (size_t i = 0; i < 18; i++)
        fail_as(i, EFFECT_UNKNOWN, 400);
    ACCEPTED(CONTROL_CANCEL);

    /* The function's compensation stays in question until the last answer. */
    for (size_t left = 18; left > 0; left--) {
        assert_json(driver_why("w", question), left > 16 ? "[1,true]" : text("[%zu,false]", left));
        ACCEPTED(NOT_HAPPENED, .key = key_of(left * 5 % 18));
    }
    STATUS("cancelled");
}

static void why_considers_every_task_of_a_paused_try(void **state)
{
    static const char *const cases[][3] = {
        /* its tasks, the answers of the workers, and the repairs */
        {WORK("a") WORK("b") ONCE("c"), "ccn", "['retry']"},
        {WORK("a") ONCE("b") TASK("s", "set: { a: 1 }") WORK("c"), "ccn", "[]"},
        {WORK("a") LOOP("each", 2, ONCE("b"), ""), "ccn", "[]"},
        {WORK("a") WORK("b") CHILD("k", "w"), "cn", "[]"},
        {WORK("a") WORK("b") WORK("c"), "ccd", "['skip','cancel']"},
        {WORK("a") WORK("b") WORK("c") WORK("d"), "ccd", "['move','cancel']"},
        {WORK("a") WORK("b") TASK("c", "call: work, then: a"), "cd", "['cancel']"},
        {WORK("a") WORK("b") BLOCK("c", WORK("d")), "cd", "['cancel']"},
        {TASK("a", "call: work, export: { as: . }") WORK("b"), "d", "['cancel']"},
    };

    for (size_t i = 0; i < COUNT_OF(cases); i++, world_renew(state)) {
        engine_skip_lint(driven.engine); /* as a stored version */
        steps_start(text(PLAIN DO(PAUSING("%s")), cases[i][0]));
        play(cases[i][1]);
        assert_json(text("%zu %s", i, driver_why("w", "[.waits[].repairs[]?.operation]")),
                    text("%zu %s", i, cases[i][2]));
    }
}

/* ---- new keys ---- */

static void a_key_is_renewed_unless_a_try_could_repeat_other_iterations(void **state)
{
    static const struct {
        const char *tasks, *answers;
        enum pawl_error expected;
    } cases[] = {
        {LOOP("x", 3, SAGA("a"), ""), "ccn", PAWL_OK},
        {LOOP("x", 3, GUARD(WORK("a"), POLICY), ""), "ccrn", PAWL_OK},
        {GUARD(LOOP("x", 3, WORK("a"), ""), POLICY), "n", PAWL_OK},
        {GUARD(LOOP("x", 3, WORK("a"), ""), POLICY), "crn", PAWL_E_CONFLICT},
        {GUARD(BLOCK("b", LOOP("x", 3, LOOP("y", 1, WORK("a"), ""), "")), POLICY), "cn",
         PAWL_E_CONFLICT},
        {GUARD(TASK("a", "call: work, then: a"), POLICY), "cn", PAWL_E_CONFLICT},
        {GUARD(SAGA("a") SAGA("b") WORK("c"), POLICY), "ccrn", PAWL_E_CONFLICT},
        {GUARD(SAGA("a") SAGA("b") WORK("c"), POLICY), "ccrcn", PAWL_E_CONFLICT},
    };

    for (size_t i = 0; i < COUNT_OF(cases); i++, world_renew(state)) {
        steps_start(text(SAFE DO("%s"), cases[i].tasks));
        play(cases[i].answers);
        if (CONTROL(CONTROL_RETRY, .renews_key = true) != cases[i].expected)
            fail_msg("case %zu: %s", i, driven.decision.diag.text);
    }
}

static void every_renewal_gives_a_key_that_was_never_used(void **state)
{
    (void)state;
    steps_start(SAFE DO(LOOP("x", 3, WORK("a"), "")));
    for (int i = 0; i < 36; i++) {
        play(i % 13 == 12 ? "cn" : "n");
        ACCEPTED(CONTROL_RETRY, .renews_key = true);
    }

    for (size_t i = 0; i < driven.handout_count; i++)
        for (size_t k = 0; k < i; k++)
            assert_false(bytes_equal(key_of(i), key_of(k)));
}

/* ---- timeouts ---- */

static void a_timeout_restarts_in_full_after_each_of_several_incidents(void **state)
{
    static const char *const sources[] = {
        SAFE DO(TASK("b", "timeout: { after: PT10S }, do: [ " WORK("a") " ]")),
        SAFE DO(GUARD(PAUSING(WORK("a")),
                      "errors: { with: { status: 408 } }, retry: { delay: PT1H, "
                      "limit: { attempt: { count: 9, duration: PT10S } } }")),
    };

    for (size_t i = 0; i < COUNT_OF(sources); i++, world_renew(state)) {
        steps_start(sources[i]);
        for (int round = 0; round < 3; round++) {
            play("n");
            driver_advance_ms(86400000);
            ACCEPTED(CONTROL_RETRY);
            driver_advance_ms(9999);
            assert_string_equal(running("w"), "work");
        }
        driver_advance_ms(1);
        assert_string_equal(running("w"), "");
    }
}

/* ---- migrations ---- */

static void the_input_of_a_late_jump_iteration_and_attempt_is_recovered(void **state)
{
#define COUNTING(key)                                                                              \
    DO(LOOP("x", 3,                                                                                \
            GUARD(TASK("n", "set: { n: '${ ($context.n // 0) + 1 }' }, export: { as: . }") TASK(   \
                      "a", "call: work, input: { from: '.n * 10' }, with: { " key ": '${ . }' }"), \
                  POLICY),                                                                         \
            ", then: x"))
    (void)state;
    steps_start(SAFE COUNTING("old"));
    driver_deploy(SAFE_HEAD("w", "2.0.0") COUNTING("new"));
    play("cccccrrrn");
    const int64_t sent = integer_at(driven.handouts[newest()].handout.input, "old");

    ACCEPTED(MIGRATE);
    ACCEPTED(CONTROL_RETRY);
    assert_int_equal(integer_at(driven.handouts[newest()].handout.input, "new"), sent);

    /* Histories store the position, so its formula must not change. */
    const char *positions = "";
    for (const struct shelf_row *row = driven.shelf.row;
         row < driven.shelf.row + driven.shelf.count; row++) {
        const char *found = row->table == TABLE_JOURNAL
                                ? memmem(row->value.data, row->value.size, "position", 8)
                                : NULL;
        positions = text("%s%.16s", positions, found != NULL ? found + 9 : "");
    }
    assert_string_equal(positions, "038e09db064014a3");
}

static void hundreds_of_compensations_are_renewed_after_a_commit(void **state)
{
#define REFUNDS(key)                                                                               \
    DO(SAGA("first") TASK("keep", "call: pawl.commit")                                             \
           LOOP("x", 260,                                                                          \
                TASK("a", "call: work, with: { i: '${ $item }' }" OPTIONS(                         \
                              "compensate: { call: undo, with: { " key ": '${ $output.i }' } }")), \
                "") TASK("z", "wait: P1D"))
    (void)state;
    checks_skip();
    steps_start(SAFE REFUNDS("old"));
    driver_deploy(SAFE_HEAD("w", "2.0.0") REFUNDS("new"));
    play(series("c", 0, 260));

    ACCEPTED(MIGRATE, .renews_compensations = true);
    ACCEPTED(CONTROL_CANCEL);
    for (int item = 259; item >= 0; item--) {
        assert_int_equal(integer_at(driven.handouts[newest()].handout.input, "new"), item);
        driver_complete();
    }
    STATUS("cancelled");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(the_effect_and_the_retry_are_inferred_at_each_boundary),
        CASE(a_try_repeats_only_when_none_of_its_steps_is_in_doubt),
        CASE(settling_one_iteration_does_not_free_the_try_of_another),
        CASE(a_task_and_its_items_select_exactly_one_step),
        CASE(exactly_the_items_that_happened_are_compensated),
        CASE(settling_all_also_clears_the_steps_beyond_the_list),
        CASE(only_an_ancestor_settles_the_step_of_a_distant_descendant),
        CASE(why_asks_about_16_keys_together_and_about_more_one_by_one),
        CASE(why_considers_every_task_of_a_paused_try),
        CASE(a_key_is_renewed_unless_a_try_could_repeat_other_iterations),
        CASE(every_renewal_gives_a_key_that_was_never_used),
        CASE(a_timeout_restarts_in_full_after_each_of_several_incidents),
        CASE(the_input_of_a_late_jump_iteration_and_attempt_is_recovered),
        CASE(hundreds_of_compensations_are_renewed_after_a_commit),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
