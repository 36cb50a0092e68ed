/* A function fails on another runtime than that of its last turn. */
#include "tests/workflow/code/function.h"

#define ON(runtime) ", 'memo': {'runtime': '" runtime "'}"
#define INLINE(id)  COMMAND("'step', 'id': " #id ", 'atMostOnce': true, 'retry': {'retries': 0}")
#define CHANGE      "[.waits[].runtimeChange // empty]"
#define RETRIES     "[.waits[].choices[]? | select(.operation == \"retry\").when]"
#define INCIDENTS   "[.incidents[]? | select(.resolvedAt == null)] | length"

/* Without a runtime, it is the error of an older SDK. */
static struct msg_fault defect_on(const char *runtime)
{
    const char *member = runtime != nullptr ? text(", 'runtime': '%s'", runtime) : "";
    return (struct msg_fault){
        .type = BYTES_LITERAL("https://pawl.dev/errors/function-code"),
        .is_final = true,
        .effect = EFFECT_NONE,
        .data.value = json(text("{'changedArguments': [{'digest': '%016d'}]%s}", 1, member))};
}

static bool is_with(const char *id, uint32_t operation, uint64_t worker)
{
    return id128_equal(assigned(id, operation).session, world_id(worker));
}

/* Worker 1 takes a turn, and then the next turn step is out. */
static void begin(const char *id, const char *members)
{
    turn(id, START WORK(1, ""), text(RULES_2 "%s", members));
    complete(id, 1);
}

static void why_names_both_runtimes_and_one_way_out(void **state)
{
    (void)state;
    begin("w", ON("Python 3.15"));
    fail_step("w", 0, defect_on("Python 3.16"));

    assert_json(driver_why("w", CHANGE), "[{'recorded':'Python 3.15','failed':'Python 3.16'}]");
    assert_json(driver_why("w", RETRIES), "['earlier-runtime']");
    assert_non_null(strstr(driver_why("w", ".waits[0].notes"), "from Python 3.15 to Python 3.16"));
    assert_non_null(strstr(driver_why("w", ".waits[0].says"), "from Python 3.15 to Python 3.16"));
}

static void an_sdk_that_states_no_runtime_leaves_the_cause_open(void **state)
{
    (void)state;
    begin("w", "");
    fail_step("w", 0, defect_on("Go 1.27"));
    assert_json(driver_why("w", CHANGE), "[{'failed':'Go 1.27'}]");
    assert_json(driver_why("w", RETRIES), "['earlier-runtime','corrected-code','intended-change']");

    driver_start("fn", "new", "1");
    begin("new", ON("Go 1.27"));
    fail_step("new", 0, defect_on(nullptr));
    assert_json(driver_why("new", CHANGE), "[{'recorded':'Go 1.27'}]");
}

static void a_runtime_has_at_most_32_bytes(void **state)
{
    (void)state;
    begin("w", text(ON("%032d"), 1));
    fail_step("w", 0, defect_on(text("%033d", 2)));
    assert_json(driver_why("w", CHANGE), text("[{'recorded':'%032d'}]", 1));
}

static void changed_code_does_not_blame_the_runtime_of_the_last_turn(void **state)
{
    (void)state;
    begin("w", ON("Java 21"));
    turn("w", RESULT(1) WORK(2, ""), ON("Java 25"));
    complete("w", 2);
    worker_put(2, 1);
    fail_step("w", 0, defect_on("Java 25"));

    assert_json(driver_why("w", CHANGE), "[]");
    assert_json(driver_why("w", RETRIES), "['corrected-code','intended-change']");
}

static void other_errors_do_not_blame_it_either(void **state)
{
    (void)state;
    fail_step("w", 0, defect_on("Java 25")); /* before any turn */
    assert_json(driver_why("w", CHANGE), "[]");
    control("w", CONTROL_RETRY);

    turn("w", START WORK(1, "") INLINE(2), RULES_2 ON("Java 21"));
    fail_step("w", 1, defect_on("Java 25"));
    fail_step("w", 2, (struct msg_fault){.is_final = true, .effect = EFFECT_NONE});
    turn("w", "", ", 'uncaught': 1" ON("Java 21"));
    turn("w", "", ", 'uncaught': 2" ON("Java 21"));
    assert_json(driver_show("w", INCIDENTS), "2");
    assert_json(driver_why("w", CHANGE), "[]");
}

/* Returns how many of the newer workers got the step before `old` did. */
static int failures_until(const char *id, uint32_t operation, uint64_t old)
{
    int count = 0;
    for (; !is_with(id, operation, old); count++) {
        fail_step(id, operation, defect_on("Python 3.15"));
        assert_json(driver_show(id, INCIDENTS), "0");
        if (*running(id) == '\0')
            driver_advance_ms(25);
    }
    return count;
}

static void one_retry_reaches_the_only_old_worker_among_many(void **state)
{
    (void)state;
    enum { OLD = 101 };
    driver_start("fn", "second", "1");
    begin("w", "");
    begin("second", "");
    fail_step("w", 0, defect_on("Python 3.15"));
    assert_json(driver_show("w", INCIDENTS), "1");

    for (uint64_t worker = 2; worker <= OLD; worker++)
        worker_put(worker, 4);
    control("w", CONTROL_RETRY);
    assert_int_equal(failures_until("w", 0, OLD), OLD - 1);
    turn("w", RESULT(1) RETURN(1), "");

    /* The leader knows the workers by now, and this run needs no operator. */
    assert_int_equal(failures_until("second", 0, OLD), 1);
    turn("second", RESULT(1) WORK(2, ""), "");

    const struct msg_control fork = {
        .act = CONTROL_FORK, .task = bytes_string(text("%u", assigned("second", 2).handout.step))};
    carry("second", 2, RESULT(2) RETURN(1));
    assert_int_equal(driver_control("second", fork), PAWL_OK);
    assert_string_equal(running("second"), "work");
}

static void a_defect_on_both_runtimes_is_one_of_the_code(void **state)
{
    (void)state;
    begin("w", "");
    worker_put(2, 1);
    assert_int_equal(failures_until("w", 0, 2), 1);
    fail_step("w", 0, defect_on(nullptr));

    assert_json(driver_show("w", INCIDENTS), "1");
    assert_json(driver_why("w", CHANGE), "[]");
}

static void an_inline_step_needs_one_retry_and_keeps_its_key(void **state)
{
    (void)state;
    turn("w", START INLINE(1), RULES_2);
    const struct bytes key = assigned("w", 1).handout.idempotency_key;
    fail_step("w", 1, defect_on("Python 3.15"));
    assert_json(driver_why("w", CHANGE), "[{'failed':'Python 3.15'}]");
    assert_string_equal(running("w"), "");

    worker_put(2, 1);
    control("w", CONTROL_RETRY);
    assert_int_equal(failures_until("w", 1, 2), 1);
    assert_true(bytes_equal(assigned("w", 1).handout.idempotency_key, key));
    carry("w", 1, RESULT(1) WORK(2, ""));

    const struct msg_control fork = {
        .act = CONTROL_FORK, .task = bytes_string(text("%u", assigned("w", 2).handout.step))};
    carry("w", 2, RESULT(2) RETURN(1));
    assert_int_equal(driver_control("w", fork), PAWL_OK);
    assert_string_equal(running("w"), "work");
}

static void a_step_waits_for_an_old_worker_that_is_busy(void **state)
{
    (void)state;
    turn("w", START INLINE(1) INLINE(2), RULES_2);
    worker_put(2, 1);
    assert_int_equal(failures_until("w", 1, 2), 1);
    for (int i = 0; i < 3; i++) {
        assert_true(is_with("w", 2, 1));
        fail_step("w", 2, defect_on("Python 3.15"));
        assert_string_equal(running("w"), "fn:1.0.0"); /* only the first, so nothing spins */
        driver_advance_ms(1000);
    }

    carry("w", 1, RESULT(1));
    fail_step("w", 2, defect_on("Python 3.15"));
    driver_advance_ms(1000);
    assert_true(is_with("w", 2, 2));
}

static void the_old_worker_also_cleans_up_after_a_cancel(void **state)
{
    (void)state;
    turn("w", START COMMAND("'sleep', 'id': 1, 'until': 4102444800000"), RULES_2);
    worker_put(2, 1);
    control("w", CONTROL_CANCEL);
    assert_int_equal(failures_until("w", 0, 2), 1);
    turn("w", CANCELLED RETURN(null), "");
    assert_json(driver_show("w", "[.status, .unknownOutcomes // 0]"), "['cancelled',0]");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        FUNCTION_TEST(why_names_both_runtimes_and_one_way_out),
        FUNCTION_TEST(an_sdk_that_states_no_runtime_leaves_the_cause_open),
        FUNCTION_TEST(a_runtime_has_at_most_32_bytes),
        FUNCTION_TEST(changed_code_does_not_blame_the_runtime_of_the_last_turn),
        FUNCTION_TEST(other_errors_do_not_blame_it_either),
        FUNCTION_TEST(one_retry_reaches_the_only_old_worker_among_many),
        FUNCTION_TEST(a_defect_on_both_runtimes_is_one_of_the_code),
        FUNCTION_TEST(an_inline_step_needs_one_retry_and_keeps_its_key),
        FUNCTION_TEST(a_step_waits_for_an_old_worker_that_is_busy),
        FUNCTION_TEST(the_old_worker_also_cleans_up_after_a_cancel),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
