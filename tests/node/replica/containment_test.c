/* A defect in the engine fails one request or quarantines one run. Most tests run twice: with a
 * failed assertion, and with the note of a crash. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <unistd.h>

#include <assert.h>
#include <cmocka.h>

#include "node/replica/base/guard.h"
#include "node/replica/base/partition.h"
#include "node/replica/requests/defects.h"
#include "tests/node/replica/planted.h"

#define NAP    "{ nap: { wait: PT2S } }"
#define POISON "{ poison: { set: { done: true } } }"
#define WORK   "{ work: { call: a.work } }"
#define ONCE   "{ work: { call: a.work, metadata: { pawl: { atMostOnce: true } } } }"
#define CHILD(name)                                                                                \
    "{ child: { run: { workflow: { namespace: default, name: " name ", version: '1.0.0' } } } }"

static void deploy(struct fixture *fixture, const char *name, const char *tasks)
{
    char text[4096];
    (void)snprintf(text, sizeof text,
                   "document: { dsl: '1.0.3', namespace: default, name: %s, version: '1.0.0',\n"
                   "  metadata: { pawl: { defaults: standard } } }\n"
                   "do: [ %s ]",
                   name, tasks);
    const struct msg_deploy message = {.source = bytes_string(text)};
    assert_int_equal(ask(fixture, CLIENT, REQUEST_DEPLOY, &message), PAWL_OK);
}

static enum pawl_error start(struct fixture *fixture, const char *definition, const char *id)
{
    const struct msg_start message = {.definition = bytes_string(definition),
                                      .workflow_id = bytes_string(id)};
    return ask(fixture, CLIENT, REQUEST_START, &message);
}

/* Deploys the tasks and starts them, both under the name. */
static void launch(struct fixture *fixture, const char *name, const char *tasks)
{
    deploy(fixture, name, tasks);
    assert_int_equal(start(fixture, name, name), PAWL_OK);
}

static enum pawl_error control(struct fixture *fixture, const char *id, enum control_act act)
{
    const struct msg_control message = {.workflow_id = bytes_string(id), .act = (uint8_t)act};
    return ask(fixture, CLIENT, REQUEST_CONTROL, &message);
}

static enum pawl_error read_run(struct fixture *fixture, const char *id, enum request_kind kind)
{
    const struct msg_target target = {.workflow_id = bytes_string(id), .is_told = true};
    return ask(fixture, CLIENT, kind, &target);
}

static enum pawl_error report_last(struct fixture *fixture)
{
    const struct single_handouts *handouts = &fixture->single.handouts;
    const struct msg_report report = {.run = handouts->run,
                                      .step = handouts->step,
                                      .fence = handouts->fences[handouts->count - 1],
                                      .outcome = REPORT_COMPLETED};
    return ask(fixture, WORKER, REQUEST_REPORT, &report);
}

static uint8_t status_of(struct fixture *fixture, const char *id)
{
    return stored_run(fixture, id, NULL).status;
}

static void assert_quarantined(struct fixture *fixture, const char *id)
{
    const struct run_row row = stored_run(fixture, id, NULL);
    const struct msg_target target = {.workflow_id = bytes_string(id)};
    assert_true(row.is_quarantined);
    assert_int_equal(row.status, RUN_PAUSED);
    assert_true(stored_answer_has(fixture, REQUEST_SHOW, &target, "planted defect"));
    assert_true(stored_answer_has(fixture, REQUEST_INCIDENTS, &(struct msg_incidents){.limit = 0},
                                  "\"kind\":\"quarantine\""));
    assert_int_equal(read_run(fixture, id, REQUEST_SHOW), PAWL_OK);
    assert_int_equal(read_run(fixture, id, REQUEST_WHY), PAWL_OK);
    assert_int_equal(read_run(fixture, id, REQUEST_HISTORY), PAWL_OK);
    assert_int_equal(read_run(fixture, id, REQUEST_RESULT), PAWL_E_INCIDENT_OPEN);
}

static const struct defects *defects_of(const struct fixture *fixture)
{
    return &fixture->single.replica->partition.defects;
}

static void nap(struct fixture *fixture)
{
    pass_seconds(fixture, 3);
}

static void attach_worker(struct fixture *fixture)
{
    single_attach_holder(&fixture->single, WORKER, WORKER, 1, "a.work", 8, NULL, 0);
    single_sleep(&fixture->single, 1000);
}

/* ---- requests ---- */

static void start_poisoned(struct fixture *fixture)
{
    assert_int_equal(start(fixture, "bad", "bad"), PAWL_E_INTERNAL);
}

static void test_command_fails_alone_until_its_suspect_expires(void **state)
{
    struct fixture *fixture = *state;
    deploy(fixture, "bad", POISON);
    provoke(fixture, "task", "poison", start_poisoned);
    start_poisoned(fixture); /* under another request id */
    assert_int_equal(defects_of(fixture)->assertion_count, !fixture->is_crash);
    assert_int_equal(status_of(fixture, "bad"), 0);
    launch(fixture, "good", "{ fine: { set: { a: 1 } } }");
    assert_int_equal(status_of(fixture, "good"), RUN_COMPLETED);
    repair();
    pass_seconds(fixture, fixture->is_crash ? 3604 : 12);
    assert_int_equal(defects_of(fixture)->count, 0);
    assert_int_equal(start(fixture, "bad", "bad"), PAWL_OK);
}

static void test_operator_unblocks_a_command(void **state)
{
    struct fixture *fixture = *state;
    deploy(fixture, "bad", POISON);
    provoke(fixture, "task", "poison", start_poisoned);
    repair();
    start_poisoned(fixture);
    assert_int_equal(ask(fixture, CLIENT, REQUEST_UNBLOCK, NULL), PAWL_OK);
    assert_int_equal(start(fixture, "bad", "bad"), PAWL_OK);
}

static void test_heavy_expression_fails_its_command(void **state)
{
    struct fixture *fixture = *state;
    deploy(fixture, "bad", "{ heavy: { set: '${ last(range(100001)) }' } }");
    provoke(fixture, "compute", "100001", start_poisoned);
    launch(fixture, "good", "{ heavy: { set: '${ last(range(100002)) }' } }");
    assert_int_equal(status_of(fixture, "good"), RUN_COMPLETED);
}

static void read_result(struct fixture *fixture)
{
    assert_int_equal(read_run(fixture, "bad", REQUEST_RESULT), PAWL_E_INTERNAL);
}

static void read_history(struct fixture *fixture)
{
    assert_int_equal(read_run(fixture, "bad", REQUEST_HISTORY), PAWL_E_INTERNAL);
}

static void test_query_fails_alone_on_the_loop_and_on_the_reader(void **state)
{
    struct fixture *fixture = *state;
    launch(fixture, "bad", POISON);
    launch(fixture, "good", POISON);
    provoke(fixture, "query", "bad", read_result);
    provoke(fixture, "query", "bad", read_history);
    read_history(fixture);
    assert_int_equal(defects_of(fixture)->assertion_count, fixture->is_crash ? 0 : 2);
    assert_int_equal(read_run(fixture, "good", REQUEST_RESULT), PAWL_OK);
    assert_int_equal(read_run(fixture, "good", REQUEST_HISTORY), PAWL_OK);
}

/* ---- timers ---- */

static void test_timer_quarantines_its_run_until_retry(void **state)
{
    struct fixture *fixture = *state;
    launch(fixture, "bad", NAP ", " POISON);
    launch(fixture, "good", NAP);
    provoke(fixture, "task", "poison", nap);
    assert_quarantined(fixture, "bad");
    assert_int_equal(status_of(fixture, "good"), RUN_COMPLETED);
    pass_seconds(fixture, 12);
    assert_int_equal(defects_of(fixture)->assertion_count, !fixture->is_crash);
    assert_int_equal(defects_of(fixture)->quarantine_count, 1);
    assert_int_equal(control(fixture, "bad", CONTROL_CANCEL), PAWL_E_INCIDENT_OPEN);
    assert_int_equal(control(fixture, "bad", CONTROL_SKIP), PAWL_E_INCIDENT_OPEN);
    repair();
    assert_int_equal(control(fixture, "bad", CONTROL_RETRY), PAWL_OK);
    assert_int_equal(status_of(fixture, "bad"), RUN_COMPLETED);
    assert_int_equal(stored_parked_count(fixture), 0);
}

static void lift(struct fixture *fixture)
{
    assert_int_equal(control(fixture, "bad", CONTROL_RESUME), PAWL_OK);
}

static void test_lift_without_a_repair_quarantines_again(void **state)
{
    struct fixture *fixture = *state;
    launch(fixture, "bad", NAP ", " POISON);
    provoke(fixture, "task", "poison", nap);
    provoke(fixture, "task", "poison", lift);
    assert_quarantined(fixture, "bad");
    assert_int_equal(stored_run(fixture, "bad", NULL).incident_last, 2);
}

static void test_paused_run_can_be_cancelled_after_a_lift(void **state)
{
    struct fixture *fixture = *state;
    launch(fixture, "bad", NAP ", " POISON);
    provoke(fixture, "task", "poison", nap);
    assert_int_equal(control(fixture, "bad", CONTROL_PAUSE), PAWL_OK);
    assert_int_equal(control(fixture, "bad", CONTROL_RETRY), PAWL_OK);
    assert_int_equal(status_of(fixture, "bad"), RUN_PAUSED);
    assert_int_equal(control(fixture, "bad", CONTROL_CANCEL), PAWL_OK);
    assert_int_equal(status_of(fixture, "bad"), RUN_CANCELLED);
}

static void restart(struct fixture *fixture)
{
    single_restart(&fixture->single);
    single_attach(&fixture->single, CLIENT, CLIENT, 1);
}

static void test_run_whose_definition_cannot_be_loaded_is_terminated_and_deleted(void **state)
{
    struct fixture *fixture = *state;
    launch(fixture, "bad", "{ both: { fork: { branches: [ " NAP ", " WORK " ] } } }");
    restart(fixture); /* nothing is cached or in memory */
    provoke(fixture, "compile", "both", nap);
    restart(fixture);
    assert_quarantined(fixture, "bad");
    assert_int_equal(control(fixture, "bad", CONTROL_TERMINATE), PAWL_OK);
    assert_int_equal(status_of(fixture, "bad"), RUN_TERMINATED);
    assert_int_equal(stored_parked_count(fixture), 0);
    assert_int_equal(control(fixture, "bad", CONTROL_DELETE), PAWL_OK);
    assert_int_equal(status_of(fixture, "bad"), 0);
}

static void terminate_poisoned(struct fixture *fixture)
{
    assert_int_equal(control(fixture, "bad", CONTROL_TERMINATE), PAWL_E_INTERNAL);
}

static void test_second_terminate_succeeds_where_the_first_failed(void **state)
{
    struct fixture *fixture = *state;
    launch(fixture, "bad", WORK);
    restart(fixture);
    provoke(fixture, "compile", "a.work", terminate_poisoned);
    assert_int_equal(control(fixture, "bad", CONTROL_TERMINATE), PAWL_OK);
    assert_int_equal(status_of(fixture, "bad"), RUN_TERMINATED);
}

static void test_heavy_expression_behind_a_timer_quarantines_its_run(void **state)
{
    struct fixture *fixture = *state;
    launch(fixture, "bad", NAP ", { heavy: { set: '${ last(range(100001)) }' } }");
    provoke(fixture, "compute", "100001", nap);
    assert_quarantined(fixture, "bad");
    repair();
    lift(fixture);
    assert_int_equal(status_of(fixture, "bad"), RUN_COMPLETED);
}

/* ---- steps ---- */

static void report_poisoned(struct fixture *fixture)
{
    assert_int_equal(report_last(fixture), PAWL_E_INTERNAL);
}

static void test_report_quarantines_its_run_and_the_step_runs_again(void **state)
{
    struct fixture *fixture = *state;
    launch(fixture, "bad", WORK ", " POISON);
    attach_worker(fixture);
    provoke(fixture, "task", "poison", report_poisoned);
    assert_quarantined(fixture, "bad");
    assert_int_equal(report_last(fixture), PAWL_E_STALE);
    assert_int_equal(dispatch_load(fixture->single.replica->partition.dispatch).taken, 0);
    assert_int_equal(fixture->single.handouts.count, 1);
    repair();
    lift(fixture);
    assert_int_equal(fixture->single.handouts.attempt, 2);
    assert_int_equal(report_last(fixture), PAWL_OK);
    assert_int_equal(status_of(fixture, "bad"), RUN_COMPLETED);
}

static void test_at_most_once_step_does_not_run_again_after_a_lift(void **state)
{
    struct fixture *fixture = *state;
    const struct msg_target target = {.workflow_id = BYTES_LITERAL("bad")};
    launch(fixture, "bad",
           "{ both: { fork: { branches: [ " ONCE ", { late: { do: [ " NAP ", " POISON
           " ] } } ] } } }");
    attach_worker(fixture);
    provoke(fixture, "task", "poison", nap);
    assert_quarantined(fixture, "bad");
    assert_int_equal(fixture->single.withdrawn_count, 1);
    repair();
    lift(fixture);
    assert_int_equal(fixture->single.handouts.count, 1);
    assert_int_equal(status_of(fixture, "bad"), RUN_FAULTED);
    assert_true(stored_answer_has(fixture, REQUEST_SHOW, &target, "outcome-unknown"));
}

static void test_dispatch_quarantines_one_run_and_serves_the_others(void **state)
{
    struct fixture *fixture = *state;
    launch(fixture, "first", WORK);
    launch(fixture, "bad", WORK);
    launch(fixture, "last", WORK);
    provoke(fixture, "dispatch", "bad", attach_worker);
    assert_quarantined(fixture, "bad");
    assert_int_equal(fixture->single.handouts.count, 2);
    assert_int_equal(defects_of(fixture)->quarantine_count, 1);
    repair();
    lift(fixture);
    assert_int_equal(fixture->single.handouts.attempt, 1);
    assert_int_equal(report_last(fixture), PAWL_OK);
    assert_int_equal(status_of(fixture, "bad"), RUN_COMPLETED);
}

/* ---- children ---- */

static void test_child_that_cannot_start_quarantines_its_parent(void **state)
{
    struct fixture *fixture = *state;
    deploy(fixture, "kid", POISON);
    launch(fixture, "bad", NAP ", " CHILD("kid"));
    launch(fixture, "other", "{ long: { wait: PT5S } }, " CHILD("kid"));
    provoke(fixture, "task", "poison", nap);
    provoke(fixture, "task", "poison", nap);
    assert_quarantined(fixture, "bad");
    assert_int_equal(control(fixture, "other", CONTROL_TERMINATE), PAWL_OK);
    nap(fixture);
    assert_int_equal(defects_of(fixture)->assertion_count, fixture->is_crash ? 0 : 2);
    repair();
    lift(fixture);
    assert_int_equal(status_of(fixture, "bad"), RUN_COMPLETED);
}

/* The results are too large to be restored by one decision. */
static void test_results_of_children_wait_for_the_lift(void **state)
{
    struct fixture *fixture = *state;
#define LARGE(name) "{ " name ": { do: [ " CHILD("kid") ", { size: { set: '${ length }' } } ] } }, "
    deploy(fixture, "kid", "{ long: { wait: PT5S } }, { big: { set: '${ \"x\" * 600000 }' } }");
    launch(fixture, "bad",
           "{ all: { fork: { branches: [ " LARGE("a") LARGE("b") LARGE("c")
               LARGE("d") "{ late: { do: [ " NAP ", " POISON " ] } } ] } } }");
    provoke(fixture, "task", "poison", nap);
    nap(fixture);
    assert_quarantined(fixture, "bad");
    assert_int_equal(stored_parked_count(fixture), 5);
    repair();
    lift(fixture);
    assert_int_equal(stored_parked_count(fixture), 0);
    assert_true(stored_answer_has(fixture, REQUEST_RESULT,
                                  &(struct msg_target){.workflow_id = BYTES_LITERAL("bad")},
                                  "[600000,600000,600000,600000,{\"done\":true}]"));
}

/* ---- many runs ---- */

static void launch_paused(struct fixture *fixture, const char *name, const char *tasks)
{
    launch(fixture, name, tasks);
    assert_int_equal(control(fixture, name, CONTROL_PAUSE), PAWL_OK);
    nap(fixture);
}

static void begin_batch(struct fixture *fixture, const char *query)
{
    const struct msg_batch batch = {
        .act = BATCH_BEGIN, .query = bytes_string(query), .control.act = CONTROL_RESUME};
    assert_int_equal(ask(fixture, CLIENT, REQUEST_BATCH, &batch), PAWL_OK);
}

static void resume_all(struct fixture *fixture)
{
    begin_batch(fixture, "status = paused");
    pass_seconds(fixture, 9);
}

static void test_batch_counts_one_run_as_refused_and_continues(void **state)
{
    struct fixture *fixture = *state;
    launch_paused(fixture, "first", NAP);
    launch_paused(fixture, "bad", NAP ", " POISON);
    launch_paused(fixture, "last", NAP);
    provoke(fixture, "task", "poison", resume_all);
    assert_int_equal(status_of(fixture, "first"), RUN_COMPLETED);
    assert_int_equal(status_of(fixture, "bad"), RUN_PAUSED);
    assert_int_equal(status_of(fixture, "last"), RUN_COMPLETED);
    assert_true(stored_answer_has(fixture, REQUEST_BATCHES, &(struct msg_batch){.act = 0},
                                  "\"refused\":1"));
}

static void begin_two_batches(struct fixture *fixture)
{
    begin_batch(fixture, "definition = bad");
    begin_batch(fixture, "definition = good");
    pass_seconds(fixture, 9);
}

static void test_batch_that_cannot_be_scanned_does_not_block_others(void **state)
{
    struct fixture *fixture = *state;
    launch_paused(fixture, "bad", NAP);
    launch_paused(fixture, "good", NAP);
    provoke(fixture, "batch-scan", "bad", begin_two_batches);
    assert_int_equal(status_of(fixture, "bad"), RUN_PAUSED);
    assert_int_equal(status_of(fixture, "good"), RUN_COMPLETED);
}

static void expire_runs(struct fixture *fixture)
{
    pass_seconds(fixture, 64);
    pass_seconds(fixture, 9);
}

static void test_retention_deletes_the_other_runs(void **state)
{
    struct fixture *fixture = *state;
    const struct msg_retention rule = {.keep_s = 60};
    assert_int_equal(ask(fixture, CLIENT, REQUEST_RETENTION_SET, &rule), PAWL_OK);
    launch(fixture, "first", POISON);
    assert_int_equal(start(fixture, "first", "bad"), PAWL_OK);
    assert_int_equal(start(fixture, "first", "last"), PAWL_OK);
    provoke(fixture, "forget", "bad", expire_runs);
    assert_int_equal(status_of(fixture, "first"), 0);
    assert_int_equal(status_of(fixture, "bad"), RUN_COMPLETED);
    assert_int_equal(status_of(fixture, "last"), 0);
}

static void test_crashed_background_work_waits_for_an_operator(void **state)
{
    struct fixture *fixture = *state;
    const struct msg_retention rule = {.keep_s = 60};
    assert_int_equal(ask(fixture, CLIENT, REQUEST_RETENTION_SET, &rule), PAWL_OK);
    launch(fixture, "bad", POISON);
    provoke(fixture, "forget", "bad", expire_runs);
    pass_seconds(fixture, 3 * 3600); /* reaching the defect again would fail the test */
    repair();
    assert_int_equal(status_of(fixture, "bad"), RUN_COMPLETED);
    assert_int_equal(ask(fixture, CLIENT, REQUEST_UNBLOCK, NULL), PAWL_OK);
    expire_runs(fixture);
    assert_int_equal(status_of(fixture, "bad"), 0);
}

/* ---- the list of suspects ---- */

static void test_newest_crashes_are_kept_and_sent_to_the_peers(void **state)
{
    struct single single;
    uint8_t record[SUSPECT_RECORD_BYTES];
    (void)state;
    single_begin_with_followers(&single);
    struct partition *partition = &single.replica->partition;
    const uint64_t now_us = replica_status(single.replica).clock_us;
    for (uint64_t i = 0; i < 4 * SUSPECTS_MAX; i++) { /* each arrives twice */
        const uint64_t number = i % (2 * SUSPECTS_MAX);
        suspect_encode(&(struct suspect){.fingerprint = number, .at_us = now_us + number}, record);
        replica_learn_crashes(single.replica, bytes_of(record, sizeof record));
    }
    defects_remember(partition, &(struct suspect){.fingerprint = 1000, .at_us = now_us});
    defects_remember(partition, &(struct suspect){.fingerprint = 1001, .at_us = now_us});
    assert_null(defects_find(partition, SUSPECTS_MAX, NULL));
    assert_non_null(defects_find(partition, SUSPECTS_MAX + 1, NULL));
    assert_non_null(defects_find(partition, 1001, NULL));
    single_sleep(&single, 1000);
    assert_int_equal(single.crash_bytes_sent, (SUSPECTS_MAX - 1) * sizeof record);
    single_end(&single);
}

static void test_late_note_of_an_unblocked_crash_is_answered(void **state)
{
    struct single single;
    uint8_t record[SUSPECT_RECORD_BYTES];
    (void)state;
    single_begin_with_followers(&single);
    struct partition *partition = &single.replica->partition;
    struct suspect crash = {.kind = SUSPECT_LASTING,
                            .fingerprint = 1,
                            .at_us = replica_status(single.replica).clock_us};
    single_sleep(&single, 1000);
    assert_int_equal(defects_unblock(partition), 0);
    single_sleep(&single, 200000);
    single.crash_bytes_sent = 0;
    suspect_encode(&crash, record);
    replica_learn_crashes(single.replica, bytes_of(record, sizeof record));
    assert_null(defects_find(partition, 1, NULL));
    single_sleep(&single, 200000);
    assert_int_equal(single.crash_bytes_sent, sizeof record);
    crash.at_us = replica_status(single.replica).clock_us; /* the defect has remained */
    suspect_encode(&crash, record);
    replica_learn_crashes(single.replica, bytes_of(record, sizeof record));
    assert_non_null(defects_find(partition, 1, NULL));
    single_end(&single);
}

#define TEST(name, test, setup) {name, test, setup, teardown, NULL}
#define BOTH(test)                                                                                 \
    TEST(#test " (assertion)", test, setup_assertion), TEST(#test " (crash)", test, setup_crash)

int main(void)
{
    const struct CMUnitTest tests[] = {
        BOTH(test_command_fails_alone_until_its_suspect_expires),
        BOTH(test_operator_unblocks_a_command),
        BOTH(test_heavy_expression_fails_its_command),
        BOTH(test_query_fails_alone_on_the_loop_and_on_the_reader),
        BOTH(test_timer_quarantines_its_run_until_retry),
        BOTH(test_lift_without_a_repair_quarantines_again),
        BOTH(test_paused_run_can_be_cancelled_after_a_lift),
        BOTH(test_run_whose_definition_cannot_be_loaded_is_terminated_and_deleted),
        BOTH(test_second_terminate_succeeds_where_the_first_failed),
        BOTH(test_heavy_expression_behind_a_timer_quarantines_its_run),
        BOTH(test_report_quarantines_its_run_and_the_step_runs_again),
        BOTH(test_at_most_once_step_does_not_run_again_after_a_lift),
        BOTH(test_dispatch_quarantines_one_run_and_serves_the_others),
        BOTH(test_child_that_cannot_start_quarantines_its_parent),
        BOTH(test_results_of_children_wait_for_the_lift),
        BOTH(test_batch_counts_one_run_as_refused_and_continues),
        BOTH(test_batch_that_cannot_be_scanned_does_not_block_others),
        BOTH(test_retention_deletes_the_other_runs),
        cmocka_unit_test_setup_teardown(test_crashed_background_work_waits_for_an_operator,
                                        setup_crash, teardown),
        cmocka_unit_test(test_late_note_of_an_unblocked_crash_is_answered),
        cmocka_unit_test(test_newest_crashes_are_kept_and_sent_to_the_peers),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
