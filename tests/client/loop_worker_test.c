/* A worker in the caller's loop, and its handlers' arguments and outputs, against a fake node. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "client/pawl_client.h"
#include "tests/client/fake_node.h"

static struct {
    struct fake_node *node;
    struct pawl_loop *loop;
    struct pawl *pawl;
    struct pawl_worker *worker;
    pawl_handler handler;
    pawl_answered result_reader; /* optional */
    struct pawl_task *held;
    bool is_held, is_answered, is_stopped, is_withdrawn;
    enum pawl_error stop_result;
    char result[512];
} bed;

static enum pawl_task_state dispatch(struct pawl_task *task, void *user)
{
    return bed.handler(task, user);
}

static enum pawl_task_state hold(struct pawl_task *task, void *user)
{
    (void)user;
    bed.held = task;
    bed.is_held = true;
    return PAWL_TASK_DETACHED;
}

static void record_withdrawal(struct pawl_task *task, void *user)
{
    (void)task, (void)user;
    bed.is_withdrawn = true;
}

static int bed_open(void **state)
{
    (void)state;
    char connection[FAKE_CONNECTION_BYTES];
    uint16_t port;
    memset(&bed, 0, sizeof bed);
    /* With rare heartbeats, a submission that does not wake the loop makes the test time out. */
    bed.node = fake_node_new(&(struct fake_options){.heartbeat_ms = 60000}, 0, &port);
    fake_connection(port, connection);
    assert_int_equal(pawl_loop_new(&bed.loop, NULL), PAWL_OK);
    assert_int_equal(fcntl(pawl_loop_fd(bed.loop), F_SETFL, O_NONBLOCK), 0); /* as libuv does */

    const struct pawl_options options = {
        .size = sizeof options, .connection = connection, .loop = bed.loop};
    assert_int_equal(pawl_open(&options, &bed.pawl, NULL), PAWL_OK);
    assert_int_equal(pawl_worker_new(bed.pawl, NULL, &bed.worker, NULL), PAWL_OK);
    assert_int_equal(pawl_worker_handle(bed.worker, "t", dispatch, NULL, NULL), PAWL_OK);
    pawl_worker_on_withdrawn(bed.worker, record_withdrawal, NULL);
    assert_int_equal(pawl_worker_start(bed.worker, NULL), PAWL_OK);
    bed.handler = hold;
    return 0;
}

static int bed_close(void **state)
{
    (void)state;
    pawl_worker_free(bed.worker);
    pawl_close(bed.pawl);
    pawl_loop_free(bed.loop);
    fake_node_free(bed.node);
    return 0;
}

static void iterate(int wait_ms_max)
{
    const int wait_ms = pawl_loop_prepare(bed.loop);
    struct pollfd poller = {.fd = pawl_loop_fd(bed.loop), .events = POLLIN};
    (void)poll(&poller, 1, wait_ms_max >= 0 && wait_ms != 0 ? wait_ms_max : wait_ms);
    pawl_loop_run(bed.loop);
}

static void run_until(bool *flag)
{
    while (!*flag)
        iterate(-1);
    *flag = false;
}

static void record_result(struct pawl_answer *answer, void *user)
{
    if (bed.result_reader != NULL)
        bed.result_reader(answer, user);
    snprintf(bed.result, sizeof bed.result, "%s", pawl_answer_json(answer));
    bed.is_answered = true;
}

static void await_result(struct pawl_answer *answer, void *user)
{
    const struct pawl_target target = {.size = sizeof target,
                                       .workflow_id = pawl_answer_text(answer, "workflowId")};
    assert_int_equal(pawl_result_async(bed.pawl, &target, record_result, user, NULL), PAWL_OK);
}

static void start(const char *input)
{
    const struct pawl_start request = {
        .size = sizeof request, .definition = "t", .workflow_id = "w", .input_json = input};
    assert_int_equal(pawl_start_async(bed.pawl, &request, await_result, NULL, NULL), PAWL_OK);
}

static struct pawl_task *start_held(const char *input)
{
    start(input);
    run_until(&bed.is_held);
    return bed.held;
}

static void expect_result(const char *status, const char *output)
{
    char expected[sizeof bed.result];
    snprintf(expected, sizeof expected, "{\"status\":\"%s\",\"output\":%s}", status, output);
    run_until(&bed.is_answered);
    assert_string_equal(bed.result, expected);
}

/* ---- arguments and outputs ---- */

static void test_arguments_are_read_by_path(void **state)
{
    (void)state;
    struct pawl_task *task = start_held("{\"a\": {\"s\": \"ü\", \"e\": \"\"}, \"x.y[\": true,"
                                        "\"n\": [[1, 2.0], [2.5]], \"z\": null}");
    const char *text, *empty, *json;
    int64_t integer;
    double real;
    bool boolean = false;
    size_t length;
    assert_int_equal(pawl_task_get_string(task, &text, "a.s"), PAWL_OK);
    assert_int_equal(pawl_task_get_string(task, &empty, ".a.%s", "e"), PAWL_OK);
    assert_int_equal(pawl_task_get_double(task, &real, "n[%d][%zu]", 1, (size_t)0), PAWL_OK);
    assert_int_equal(pawl_task_get_int(task, &integer, "n[0][1]"), PAWL_OK);
    assert_int_equal(pawl_task_get_bool(task, &boolean, "%s", "x.y["), PAWL_OK);
    assert_int_equal(pawl_task_get_length(task, &length, "n"), PAWL_OK);
    assert_int_equal(pawl_task_get_json(task, &json, "n[1]"), PAWL_OK);
    assert_string_equal(text, "ü");
    assert_string_equal(empty, "");
    assert_string_equal(json, "[2.5]");
    assert_true(real == 2.5 && integer == 2 && boolean && length == 2);

    assert_int_equal(pawl_task_get_type(task, "."), PAWL_TYPE_OBJECT);
    assert_int_equal(pawl_task_get_type(task, "n[0][0]"), PAWL_TYPE_NUMBER);
    assert_int_equal(pawl_task_get_type(task, "z"), PAWL_TYPE_NULL);
    assert_int_equal(pawl_task_get_type(task, "a.s.gone[3]"), PAWL_TYPE_NULL);
    assert_int_equal(pawl_task_get_type(task, "n[%d]", -1), PAWL_TYPE_NULL);
    assert_null(pawl_task_argument_error(task));
    assert_int_equal(pawl_task_complete(task, NULL), PAWL_OK);
    expect_result("completed", "null");
}

static enum pawl_task_state add_up(struct pawl_task *task, void *user)
{
    (void)user;
    size_t count = 0;
    int64_t sum = 0, price;
    if (pawl_task_get_length(task, &count, "items") != PAWL_OK)
        return PAWL_TASK_DONE;
    for (size_t i = 0; i < count; i++) {
        if (pawl_task_get_int(task, &price, "items[%zu].price", i) != PAWL_OK)
            return PAWL_TASK_DONE;
        sum += price;
    }

    pawl_put_int(pawl_task_output(task), "sum", sum);
    assert_int_equal(pawl_task_complete(task, NULL), PAWL_OK);
    assert_int_equal(pawl_task_complete(task, NULL), PAWL_E_CONFLICT);
    return PAWL_TASK_DONE;
}

static void test_a_list_of_ten_thousand_is_read(void **state)
{
    (void)state;
    const char *input;
    struct pawl_builder *builder = pawl_builder_new();
    pawl_put_array(builder, "items");
    for (int i = 1; i <= 10000; i++) {
        pawl_put_object(builder, NULL);
        pawl_put_int(builder, "price", i);
        pawl_put_end(builder);
    }
    pawl_put_end(builder);
    assert_int_equal(pawl_builder_json(builder, &input, NULL), PAWL_OK);

    bed.handler = add_up;
    start(input);
    pawl_builder_free(builder);
    expect_result("completed", "{\"sum\":50005000}");
}

static void test_a_wrong_argument_fails_the_step_of_a_handler_that_returns(void **state)
{
    (void)state;
    static const char *const rows[][3] = {
        {"null", "items", "missing; expected an array"},
        {"{\"items\": {}}", "items", "an object; expected an array"},
        {"{\"items\": [{\"price\": \"1\"}, {\"price\": 1}]}", "items[0].price",
         "a string; expected an integer"},
        {"{\"items\": [{\"price\": 1}, {\"price\": 1.5}, {\"price\": 1}]}", "items[1].price",
         "a fraction or out of range; expected a 64-bit integer"},
        {"{\"items\": [{\"price\": 9223372036854775808}]}", "items[0].price",
         "a fraction or out of range; expected a 64-bit integer"},
        {"{\"items\": [{\"price\": 1}, {\"price\": 1}, {\"price\": null}]}", "items[2].price",
         "null; expected an integer"},
    };
    bed.handler = add_up;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        char detail[200];
        snprintf(detail, sizeof detail, "\"the argument \\\"%s\\\" is %s\"", rows[i][1],
                 rows[i][2]);
        start(rows[i][0]);
        expect_result("failed for good", detail);
        assert_int_equal(fake_node_counts(bed.node).effect, PAWL_EFFECT_UNKNOWN);
    }
}

static void test_a_malformed_path_is_kept_but_the_handler_may_report_itself(void **state)
{
    (void)state;
    struct pawl_task *task = start_held("{\"a\": [1], \"s\": \"a\\u0000b\"}");
    const char *text = "unchanged";
    assert_int_equal(pawl_task_get_type(task, "a[0"), PAWL_TYPE_ERROR);
    assert_int_equal(pawl_task_get_type(task, "a..b"), PAWL_TYPE_ERROR);
    assert_int_equal(pawl_task_get_type(task, "a[]"), PAWL_TYPE_ERROR);
    assert_int_equal(pawl_task_get_type(task, "a[0]b"), PAWL_TYPE_ERROR);
    assert_int_equal(pawl_task_get_type(task, "a%s", "b"), PAWL_TYPE_ERROR);
    assert_int_equal(pawl_task_get_type(task, "gone[%ld]", 0L), PAWL_TYPE_ERROR);
    assert_int_equal(pawl_task_get_string(task, &text, "s"), PAWL_E_INVALID);
    assert_string_equal(text, "unchanged");
    assert_non_null(strstr(pawl_task_argument_error(task), "the path \"a[0\" is malformed"));
    assert_int_equal(pawl_task_save_json(task, "1", NULL), PAWL_E_INVALID);

    const struct pawl_problem problem = {
        .size = sizeof problem, .detail = "own", .effect = PAWL_EFFECT_NONE};
    assert_int_equal(pawl_task_fail_as(task, &problem, NULL), PAWL_OK);
    expect_result("failed", "\"own\"");
    assert_int_equal(fake_node_counts(bed.node).effect, PAWL_EFFECT_NONE);
}

static void *complete_with_its_argument(void *error_out)
{
    const char *json;
    if (pawl_task_get_string(bed.held, &json, ".") == PAWL_OK)
        pawl_put_json(pawl_task_output(bed.held), NULL, json);
    *(enum pawl_error *)error_out = pawl_task_complete(bed.held, NULL);
    return NULL;
}

static void test_another_thread_ends_the_task_whatever_is_wrong(void **state)
{
    (void)state;
    static const struct {
        const char *input, *status, *output;
        enum pawl_error error;
        enum pawl_effect effect;
    } rows[] = {
        {"\"[1]\"", "completed", "[1]", PAWL_OK, PAWL_EFFECT_UNSTATED},
        {"7", "failed for good", "\"the argument \\\".\\\" is a number; expected a string\"",
         PAWL_E_INVALID, PAWL_EFFECT_UNKNOWN},
        {"\"[1\"", "failed", NULL, PAWL_E_INVALID, PAWL_EFFECT_DONE},
    };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        pthread_t thread;
        enum pawl_error error = PAWL_E_INTERNAL;
        (void)start_held(rows[i].input);
        assert_int_equal(pthread_create(&thread, NULL, complete_with_its_argument, &error), 0);
        if (rows[i].output != NULL) {
            expect_result(rows[i].status, rows[i].output);
        } else {
            run_until(&bed.is_answered);
            assert_non_null(
                strstr(bed.result, "output of the handler cannot be taken: cannot add"));
        }
        pthread_join(thread, NULL);
        assert_int_equal(error, rows[i].error);
        assert_int_equal(fake_node_counts(bed.node).effect, rows[i].effect);
    }
}

/* ---- the loop ---- */

static void test_ending_a_task_makes_the_descriptor_readable(void **state)
{
    (void)state;
    struct pawl_task *task = start_held("1");
    while (pawl_loop_prepare(bed.loop) == 0)
        pawl_loop_run(bed.loop);

    struct pollfd poller = {.fd = pawl_loop_fd(bed.loop), .events = POLLIN};
    assert_int_equal(pawl_task_complete(task, NULL), PAWL_OK);
    assert_int_equal(poll(&poller, 1, 0), 1);
    expect_result("completed", "null");
}

static void record_stop(enum pawl_error error, void *user)
{
    (void)user;
    bed.stop_result = error;
    bed.is_stopped = true;
    pawl_worker_free(bed.worker);
    bed.worker = NULL;
}

static void wait_for_goodbye(void)
{
    while (fake_node_counts(bed.node).goodbyes == 0)
        iterate(1);
}

static void test_stopping_waits_for_running_steps(void **state)
{
    (void)state;
    struct pawl_task *task = start_held("1");
    assert_int_equal(pawl_worker_stop(bed.worker, 0), PAWL_E_INVALID);
    assert_int_equal(pawl_worker_stop_async(bed.worker, 0, record_stop, NULL, NULL), PAWL_OK);
    assert_int_equal(pawl_worker_stop_async(bed.worker, 0, NULL, NULL, NULL), PAWL_E_CONFLICT);
    for (int i = 0; i < 10; i++)
        iterate(-1);
    assert_false(bed.is_stopped);

    assert_int_equal(pawl_task_complete(task, NULL), PAWL_OK);
    expect_result("completed", "null");
    run_until(&bed.is_stopped);
    assert_int_equal(bed.stop_result, PAWL_OK);
    assert_false(bed.is_withdrawn);
    wait_for_goodbye();
}

static void test_stopping_hands_over_at_its_timeout(void **state)
{
    (void)state;
    struct pawl_task *task = start_held("1");
    assert_int_equal(pawl_worker_stop_async(bed.worker, 1, record_stop, NULL, NULL), PAWL_OK);
    run_until(&bed.is_stopped);
    assert_int_equal(bed.stop_result, PAWL_E_TIMEOUT);
    assert_true(bed.is_withdrawn);
    wait_for_goodbye();
    assert_int_equal(fake_node_counts(bed.node).reports, 1);
    assert_int_equal(pawl_task_complete(task, NULL), PAWL_E_CLOSED);
}

/* The handover is the first report, and the handler's is the second. */
static void expect_unknown_effect(void)
{
    run_until(&bed.is_stopped);
    wait_for_goodbye();
    assert_int_equal(fake_node_counts(bed.node).reports, 2);
    assert_int_equal(fake_node_counts(bed.node).effect, PAWL_EFFECT_UNKNOWN);
}

static void test_a_result_fails_after_the_handler_has_read_its_cancellation(void **state)
{
    (void)state;
    pawl_worker_on_withdrawn(bed.worker, NULL, NULL);
    struct pawl_task *task = start_held("1");
    assert_int_equal(pawl_worker_stop_async(bed.worker, 1, record_stop, NULL, NULL), PAWL_OK);
    while (!pawl_task_is_withdrawn(task))
        iterate(-1);

    assert_int_equal(pawl_task_complete(task, NULL), PAWL_OK);
    expect_unknown_effect();
}

static void complete_early(struct pawl_task *task, void *user)
{
    (void)user;
    assert_int_equal(pawl_task_complete_json(task, "20", NULL), PAWL_OK);
}

static void test_a_result_fails_after_the_callback_of_a_cancellation(void **state)
{
    (void)state;
    pawl_worker_on_withdrawn(bed.worker, complete_early, NULL);
    (void)start_held("1");
    assert_int_equal(pawl_worker_stop_async(bed.worker, 1, record_stop, NULL, NULL), PAWL_OK);
    expect_unknown_effect();
}

static void test_closing_the_handle_ends_a_stop(void **state)
{
    (void)state;
    struct pawl_task *task = start_held("1");
    assert_int_equal(pawl_worker_stop_async(bed.worker, 0, record_stop, NULL, NULL), PAWL_OK);
    pawl_close(bed.pawl);
    bed.pawl = NULL;
    run_until(&bed.is_stopped);
    assert_int_equal(bed.stop_result, PAWL_E_CLOSED);
    assert_int_equal(pawl_task_complete(task, NULL), PAWL_E_CLOSED);
}

static void test_a_freed_worker_leaves_without_calling_back(void **state)
{
    (void)state;
    struct pawl_task *task = start_held("1");
    assert_int_equal(pawl_worker_stop_async(bed.worker, 0, record_stop, NULL, NULL), PAWL_OK);
    pawl_worker_free(bed.worker);
    bed.worker = NULL;
    wait_for_goodbye();
    assert_false(bed.is_stopped || bed.is_withdrawn);
    assert_true(pawl_task_is_withdrawn(task));
    assert_int_equal(pawl_task_complete(task, NULL), PAWL_E_CLOSED);

    const struct pawl_worker_options options = {.size = sizeof options, .threads = 2};
    assert_int_equal(pawl_worker_new(bed.pawl, &options, &bed.worker, NULL), PAWL_E_INVALID);
}

/* ---- states and results ---- */

static void expect_state(const char *name)
{
    assert_string_equal(pawl_worker_state_name(pawl_worker_get_state(bed.worker, NULL)), name);
}

static void test_the_state_follows_a_start_and_a_stop(void **state)
{
    (void)state;
    struct pawl_diag why = {.text = "stale"};
    expect_state("starting");

    struct pawl_task *task = start_held("1");
    assert_int_equal(pawl_worker_get_state(bed.worker, &why), PAWL_WORKER_SERVING);
    assert_string_equal(why.text, "");

    assert_int_equal(pawl_worker_stop_async(bed.worker, 0, NULL, NULL, NULL), PAWL_OK);
    expect_state("draining");
    assert_int_equal(pawl_task_complete(task, NULL), PAWL_OK);
    while (pawl_worker_get_state(bed.worker, NULL) == PAWL_WORKER_DRAINING)
        iterate(-1);
    expect_state("stopped");
}

static void read_parts(struct pawl_answer *answer, void *user)
{
    (void)user;
    const char *text;
    int64_t integer;
    double real;
    size_t length;
    bool flag;
    pawl_answer_free(answer); /* it is borrowed, so this does nothing */
    assert_string_equal(pawl_answer_path_error(answer), "");

    assert_int_equal(pawl_answer_get_length(answer, &length, "output"), PAWL_OK);
    assert_int_equal(pawl_answer_get_int(answer, &integer, "output[%d].%s", 0, "a.b"), PAWL_OK);
    assert_int_equal(pawl_answer_get_double(answer, &real, "output[1]"), PAWL_OK);
    assert_int_equal(pawl_answer_get_bool(answer, &flag, "output[2]"), PAWL_OK);
    assert_true(length == 3 && integer == 7 && real == 2.5 && flag);
    assert_int_equal(pawl_answer_get_string(answer, &text, "status"), PAWL_OK);
    assert_string_equal(text, "completed");
    assert_int_equal(pawl_answer_get_json(answer, &text, "output[0]"), PAWL_OK);
    assert_string_equal(text, "{\"a.b\":7}");
    assert_int_equal(pawl_answer_get_type(answer, "output[3]"), PAWL_TYPE_NULL);

    assert_int_equal(pawl_answer_get_int(answer, &integer, "status"), PAWL_E_INVALID);
    assert_int_equal(pawl_answer_get_type(answer, "output["), PAWL_TYPE_ERROR);
    assert_string_equal(pawl_answer_path_error(answer),
                        "the value \"status\" is a string; expected an integer");
    assert_int_equal(pawl_answer_error(answer), PAWL_OK);
}

static void test_a_result_is_read_by_path(void **state)
{
    (void)state;
    const char *output = "[{\"a.b\":7},2.5,true]";
    bed.result_reader = read_parts;

    /* Callbacks share one answer, which must keep neither positions nor errors. */
    for (int round = 0; round < 2; round++) {
        assert_int_equal(pawl_task_complete_json(start_held("1"), output, NULL), PAWL_OK);
        run_until(&bed.is_answered);
    }
}

#define CASE(name) cmocka_unit_test_setup_teardown(name, bed_open, bed_close)

int main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(test_arguments_are_read_by_path),
        CASE(test_a_list_of_ten_thousand_is_read),
        CASE(test_a_wrong_argument_fails_the_step_of_a_handler_that_returns),
        CASE(test_a_malformed_path_is_kept_but_the_handler_may_report_itself),
        CASE(test_another_thread_ends_the_task_whatever_is_wrong),
        CASE(test_ending_a_task_makes_the_descriptor_readable),
        CASE(test_stopping_waits_for_running_steps),
        CASE(test_stopping_hands_over_at_its_timeout),
        CASE(test_a_result_fails_after_the_handler_has_read_its_cancellation),
        CASE(test_a_result_fails_after_the_callback_of_a_cancellation),
        CASE(test_closing_the_handle_ends_a_stop),
        CASE(test_a_freed_worker_leaves_without_calling_back),
        CASE(test_the_state_follows_a_start_and_a_stop),
        CASE(test_a_result_is_read_by_path),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
