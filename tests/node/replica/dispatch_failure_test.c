/* A step reaches its worker wherever its arguments are stored. If it cannot, only its run stops. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/replica/base/partition.h"
#include "tests/node/replica/planted.h"

enum { GOOD_BYTES = 600, BAD_BYTES = 2000, POLL = 2, MOMENT_US = 20000 };

static bool is_broken; /* values of BAD_BYTES are not found */

/* As in patch.h, which cannot be included together with partition.h. */
typedef enum pawl_error value_finder(const void *rows, struct id128 run, const struct list *values,
                                     uint32_t number, unsigned lifetime, struct bytes *value_out);
value_finder real_find __asm__("__real_stored_value_find");
value_finder broken_find __asm__("__wrap_stored_value_find");

enum pawl_error broken_find(const void *rows, struct id128 run, const struct list *values,
                            uint32_t number, unsigned lifetime, struct bytes *value_out)
{
    TRY(real_find(rows, run, values, number, lifetime, value_out));
    return is_broken && value_out->size >= BAD_BYTES ? PAWL_E_NOT_FOUND : PAWL_OK;
}

/* The stored rows are consistent, so the check of a run must find all of its values. */
typedef void run_checker(struct engine *engine, const struct view *view, struct id128 run);
run_checker real_check __asm__("__real_wf_check");
run_checker unbroken_check __asm__("__wrap_wf_check");

void unbroken_check(struct engine *engine, const struct view *view, struct id128 run)
{
    const bool was_broken = is_broken;
    is_broken = false;
    real_check(engine, view, run);
    is_broken = was_broken;
}

static int setup(void **state)
{
    if (setup_assertion(state) != 0)
        return -1;
    struct fixture *fixture = *state;
    single_deploy(&fixture->single, 1,
                  "document: { dsl: '1.0.3', namespace: default, name: one, version: '1.0.0',\n"
                  "  metadata: { pawl: { defaults: standard } } }\n"
                  "do: [ { work: { call: a.work, with: { note: '${ \"x\" * . }' } } } ]");
    is_broken = true;
    return 0;
}

static void start(struct fixture *fixture, const char *id, int64_t note_bytes)
{
    struct buffer input = {0};
    pack_integer(&input, note_bytes);
    const struct msg_start message = {.definition = BYTES_LITERAL("one"),
                                      .workflow_id = bytes_string(id),
                                      .input = buffer_bytes(&input)};
    assert_int_equal(ask(fixture, CLIENT, REQUEST_START, &message), PAWL_OK);
    buffer_done(&input);
}

static void retry(struct fixture *fixture, const char *id)
{
    const struct msg_control message = {.workflow_id = bytes_string(id), .act = CONTROL_RETRY};
    assert_int_equal(ask(fixture, CLIENT, REQUEST_CONTROL, &message), PAWL_OK);
}

static void attach(struct fixture *fixture, uint64_t attachment)
{
    single_attach_holder(&fixture->single, WORKER, WORKER, attachment, "a.work", 8, NULL, 0);
    single_sleep(&fixture->single, MOMENT_US);
    single_sleep(&fixture->single, MOMENT_US);
}

static void poll_open(struct fixture *fixture, uint64_t sequence)
{
    struct bytes type = BYTES_LITERAL("a.work");
    const struct msg_poll message = {.worker.id = {{7}},
                                     .sequence = sequence,
                                     .types = {&type, 1},
                                     .slots = 1,
                                     .wait_ms = 10000};
    fixture->single.answers[POLL].is_here = false;
    single_request(&fixture->single, CLIENT, 1, POLL, 0, REQUEST_POLL, &schema_poll, &message);
    single_sleep(&fixture->single, MOMENT_US);
}

static void assert_polled(const struct fixture *fixture, const char *text)
{
    assert_true(fixture->single.answers[POLL].is_here);
    assert_non_null(memmem(fixture->single.value, fixture->single.value_size, text, strlen(text)));
}

static void assert_quarantines(struct fixture *fixture, uint64_t count)
{
    const struct defects *defects = &fixture->single.replica->partition.defects;
    assert_true(stored_run(fixture, "bad", NULL).is_quarantined);
    assert_int_equal(defects->quarantine_count, count);
    assert_int_equal(defects->dispatch_failure_count, count);
    assert_true(stored_answer_has(fixture, REQUEST_INCIDENTS, &(struct msg_incidents){.limit = 0},
                                  "the dispatch of a step failed"));
}

static void test_corrected_arguments_in_the_header_reach_a_worker(void **state)
{
    struct fixture *fixture = *state;
    const struct single_handouts *out = &fixture->single.handouts;
    attach(fixture, 1);
    start(fixture, "good", GOOD_BYTES);
    const struct msg_report failure = {.run = out->run,
                                       .step = out->step,
                                       .fence = out->fences[0],
                                       .outcome = REPORT_FAILED,
                                       .fault.type = BYTES_LITERAL("runtime")};
    const struct msg_control set = {
        .run = out->run, .act = CONTROL_SET, .input = BYTES_LITERAL("\x81\xa2to\xa5right")};
    assert_int_equal(ask(fixture, WORKER, REQUEST_REPORT, &failure), PAWL_OK);
    single_close(&fixture->single, WORKER);
    assert_int_equal(ask(fixture, CLIENT, REQUEST_CONTROL, &set), PAWL_OK);
    retry(fixture, "good");
    poll_open(fixture, 1);
    assert_polled(fixture, "\xa2to\xa5right");
}

static void test_queue_continues_behind_steps_that_cannot_be_dispatched(void **state)
{
    struct fixture *fixture = *state;
    start(fixture, "first", GOOD_BYTES);
    start(fixture, "bad", BAD_BYTES);
    start(fixture, "worse", BAD_BYTES);
    start(fixture, "last", GOOD_BYTES);
    attach(fixture, 1);
    assert_quarantines(fixture, 2);
    assert_int_equal(fixture->single.handouts.count, 2);
    is_broken = false;
    retry(fixture, "bad");
    assert_int_equal(fixture->single.handouts.count, 3);
}

static void test_steps_that_cannot_be_sent_again_quarantine_their_runs(void **state)
{
    struct fixture *fixture = *state;
    attach(fixture, 1);
    start(fixture, "bad", BAD_BYTES);
    start(fixture, "worse", BAD_BYTES);
    start(fixture, "good", GOOD_BYTES);
    attach(fixture, 2); /* it has received none of them */
    assert_quarantines(fixture, 2);
    assert_int_equal(fixture->single.handouts.count, 4);
    assert_int_equal(fixture->single.withdrawn_count, 2);
}

static void test_step_that_cannot_be_polled_frees_the_only_slot(void **state)
{
    struct fixture *fixture = *state;
    poll_open(fixture, 1);
    start(fixture, "bad", BAD_BYTES);
    start(fixture, "good", GOOD_BYTES);
    single_sleep(&fixture->single, MOMENT_US);
    assert_quarantines(fixture, 1);
    single_sleep(&fixture->single, 1000000);
    assert_true(fixture->single.answers[POLL].is_here);
    poll_open(fixture, 2);
    assert_polled(fixture, "good");
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)
    static const struct CMUnitTest tests[] = {
        TEST(test_corrected_arguments_in_the_header_reach_a_worker),
        TEST(test_queue_continues_behind_steps_that_cannot_be_dispatched),
        TEST(test_steps_that_cannot_be_sent_again_quarantine_their_runs),
        TEST(test_step_that_cannot_be_polled_frees_the_only_slot),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
