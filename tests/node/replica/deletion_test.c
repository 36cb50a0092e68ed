/* Deletions that scan the store first: of a definition version, and of a run with its children. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "node/replica/base/partition.h"
#include "proto/base/random.h"
#include "tests/node/replica/planted.h"

#define DONE "{ done: { set: { a: 1 } } }"
#define IDLE "{ idle: { wait: P1D } }"
#define RUN(name, version, await)                                                                  \
    "{ child: { run: { await: " await ", workflow: { namespace: default, name: " name              \
    ", version: '" version "' } } } }"
#define EACH(count, task) "{ each: { for: { in: '${ [range(" count ")] }' }, do: [ " task " ] } }"

enum { SLOW = 2 }; /* the correlation of a request that is overtaken */

static enum pawl_error deploy(struct fixture *fixture, const char *name, const char *version,
                              const char *tasks)
{
    char text[1024];
    (void)snprintf(text, sizeof text,
                   "document: { dsl: '1.0.3', namespace: default, name: %s, version: '%s' }\n"
                   "do: [ %s ]",
                   name, version, tasks);
    return ask(fixture, CLIENT, REQUEST_DEPLOY, &(struct msg_deploy){.source = bytes_string(text)});
}

static enum pawl_error start(struct fixture *fixture, const char *name, const char *version,
                             const char *id)
{
    const struct msg_start message = {.definition = bytes_string(name),
                                      .version = bytes_string(version),
                                      .workflow_id = bytes_string(id)};
    return ask(fixture, CLIENT, REQUEST_START, &message);
}

static enum pawl_error control(struct fixture *fixture, const char *id, enum control_act act,
                               const char *version)
{
    const struct msg_control message = {.workflow_id = bytes_string(id),
                                        .act = (uint8_t)act,
                                        .version = bytes_string(version),
                                        .task = bytes_string(act == CONTROL_FORK ? "idle" : ""),
                                        .new_id = bytes_string(act == CONTROL_FORK ? "fork" : "")};
    return ask(fixture, CLIENT, REQUEST_CONTROL, &message);
}

static enum pawl_error undeploy(struct fixture *fixture, const char *name, const char *version)
{
    const struct msg_definition message = {.name = bytes_string(name),
                                           .version = bytes_string(version)};
    return ask(fixture, CLIENT, REQUEST_UNDEPLOY, &message);
}

/* Scans the store for a request, and keeps the result from the loop until scan_deliver. */
static struct job *scan_hold(struct fixture *fixture, enum request_kind kind, const void *body)
{
    struct single *single = &fixture->single;
    single->holds_queries = true;
    single->answers[SLOW].is_here = false;
    single_request(single, CLIENT, 1, SLOW, ++fixture->request_count, kind,
                   request_rule((uint8_t)kind)->schema, body);
    single_sleep(single, 1000);
    struct job *job = single_read_held(single);
    single->holds_queries = false;
    return job;
}

static enum pawl_error scan_deliver(struct fixture *fixture, struct job *job_take)
{
    single_deliver(&fixture->single, job_take);
    single_sleep(&fixture->single, 1000);
    assert_true(fixture->single.answers[SLOW].is_here);
    return fixture->single.answers[SLOW].error;
}

static struct job *undeploy_hold(struct fixture *fixture, const char *version)
{
    return scan_hold(
        fixture, REQUEST_UNDEPLOY,
        &(struct msg_definition){.name = BYTES_LITERAL("job"), .version = bytes_string(version)});
}

static bool has_count(struct fixture *fixture, const char *query, const char *count)
{
    char text[32];
    (void)snprintf(text, sizeof text, "\"count\":%s,", count);
    pass_seconds(fixture, 3);
    return stored_answer_has(fixture, REQUEST_FIND,
                             &(struct msg_list){.query = bytes_string(query), .is_count = true},
                             text);
}

/* ---- definition versions ---- */

static void test_use_after_the_scan_prevents_the_deletion(void **state)
{
    struct fixture *fixture = *state;
    static const char *const versions[] = {"2.0.0", "3.0.0", "4.0.0", "5.0.0"};
    assert_int_equal(deploy(fixture, "job", "1.0.0", IDLE), PAWL_OK);
    assert_int_equal(start(fixture, "job", "1.0.0", "old"), PAWL_OK);
    for (size_t i = 0; i < sizeof versions / sizeof versions[0]; i++) {
        assert_int_equal(deploy(fixture, "job", versions[i], IDLE), PAWL_OK);
        struct job *scan = undeploy_hold(fixture, versions[i]);
        assert_int_equal(i == 0   ? start(fixture, "job", "", "new")
                         : i == 1 ? control(fixture, "old", CONTROL_FORK, versions[i])
                         : i == 2 ? control(fixture, "old", CONTROL_MIGRATE, versions[i])
                                  : deploy(fixture, "up", "1.0.0", RUN("job", "5.0.0", "true")),
                         PAWL_OK);
        assert_int_equal(scan_deliver(fixture, scan), PAWL_E_BUSY);
        assert_int_equal(undeploy(fixture, "job", versions[i]), PAWL_E_CONFLICT);
    }
}

static void test_other_work_does_not_delay_the_deletion(void **state)
{
    struct fixture *fixture = *state;
    assert_int_equal(deploy(fixture, "job", "1.0.0", IDLE), PAWL_OK);
    assert_int_equal(deploy(fixture, "job", "1.0.0+1", IDLE), PAWL_OK);
    struct job *scan = undeploy_hold(fixture, "1.0.0");
    assert_int_equal(start(fixture, "job", "1.0.0+1", "other"), PAWL_OK);
    assert_int_equal(scan_deliver(fixture, scan), PAWL_OK);
    assert_int_equal(start(fixture, "job", "1.0.0", "late"), PAWL_E_NOT_FOUND);
}

static void test_expired_watch_rejects_the_deletion(void **state)
{
    struct fixture *fixture = *state;
    assert_int_equal(deploy(fixture, "job", "1.0.0", IDLE), PAWL_OK);
    struct job *scan = undeploy_hold(fixture, "1.0.0");
    pass_seconds(fixture, 12);
    assert_int_equal(deploy(fixture, "other", "1.0.0", IDLE), PAWL_OK);
    assert_int_equal(fixture->single.replica->partition.undeploys.count, 0);
    assert_int_equal(start(fixture, "job", "1.0.0", "unwatched"), PAWL_OK);
    assert_int_equal(scan_deliver(fixture, scan), PAWL_E_BUSY);
}

/* Compiling the callers uses up several chunks of the scan. */
static void test_scan_continues_to_the_last_row(void **state)
{
    struct fixture *fixture = *state;
    char version[16];
    assert_int_equal(deploy(fixture, "job", "1.0.0", DONE), PAWL_OK);
    assert_int_equal(deploy(fixture, "job", "2.0.0", DONE), PAWL_OK);
    for (int i = 0; i < 130; i++) {
        (void)snprintf(version, sizeof version, "1.0.%d", i);
        assert_int_equal(deploy(fixture, "caller", version, RUN("job", "latest", "true")), PAWL_OK);
    }
    assert_int_equal(start(fixture, "job", "1.0.0", "kept"), PAWL_OK);
    assert_int_equal(undeploy(fixture, "job", "1.0.0"), PAWL_E_CONFLICT);
    assert_int_equal(control(fixture, "kept", CONTROL_DELETE, ""), PAWL_OK);
    assert_int_equal(undeploy(fixture, "job", "1.0.0"), PAWL_OK);
    assert_int_equal(undeploy(fixture, "job", "2.0.0"), PAWL_E_CONFLICT); /* the last release */
}

/* Until a detached child has started, only a timer names its version. */
static void test_child_that_is_about_to_start_keeps_its_version(void **state)
{
    struct fixture *fixture = *state;
    const struct undeploy target = {.namespace_name = BYTES_LITERAL("default"),
                                    .name = BYTES_LITERAL("job"),
                                    .version = BYTES_LITERAL("1.0.0")};
    struct timer_row timer = {.kind = TIMER_ERRAND,
                              .errand = {.kind = ERRAND_START,
                                         .namespace_name = BYTES_LITERAL("other"),
                                         .type = BYTES_LITERAL("default/job:1.0.0")}};
    struct row_write write = {.table = TABLE_TIMER};
    write.value = codec_encode_in(&fixture->arena, &schema_timer_row, &timer);
    assert_true(wf_writes_concern_version(&write, 1, &target));
    const struct timer_row parked = {.kind = TIMER_PARKED, .after = write.value};
    write.value = codec_encode_in(&fixture->arena, &schema_timer_row, &parked);
    assert_true(wf_writes_concern_version(&write, 1, &target));
    timer.errand.type = BYTES_LITERAL("job:1.0.0");
    write.value = codec_encode_in(&fixture->arena, &schema_timer_row, &timer);
    assert_false(wf_writes_concern_version(&write, 1, &target));
}

/* ---- random histories ---- */

static const char *const random_versions[] = {"1.0.0", "2.0.0", "3.0.0-rc.1"};
static const char *const random_ids[] = {"a", "fork"};

static void random_command(struct fixture *fixture, uint64_t *seed)
{
    const char *version = random_versions[random_next(seed) % 3];
    const char *id = random_ids[random_next(seed) % 2];
    switch (random_next(seed) % 8) {
    case 0:
    case 1:
        (void)deploy(fixture, "job", version, random_next(seed) % 2 == 0 ? IDLE : DONE ", " IDLE);
        return;
    case 2:
    case 3:
        (void)start(fixture, "job", random_next(seed) % 2 == 0 ? version : "", id);
        return;
    case 4:
        (void)control(fixture, id, random_next(seed) % 2 == 0 ? CONTROL_MIGRATE : CONTROL_FORK,
                      version);
        return;
    default:
        (void)control(fixture, id, CONTROL_TERMINATE, "");
        (void)control(fixture, id, CONTROL_DELETE, "");
    }
}

/* stored_run asserts that all versions of a run exist, and that the run fits its definition. */
static void test_no_run_loses_its_version_in_random_histories(void **state)
{
    size_t deleted_count = 0, overtaken_count = 0;
    for (uint64_t number = 1; number <= 40; number++) {
        uint64_t seed = number;
        assert_int_equal(teardown(state), 0);
        assert_int_equal(setup_assertion(state), 0);
        struct fixture *fixture = *state;
        while (fixture->request_count < 240) {
            struct job *scan = undeploy_hold(fixture, random_versions[random_next(&seed) % 3]);
            for (uint64_t left = random_next(&seed) % 4; left > 0; left--)
                random_command(fixture, &seed);
            const enum pawl_error error = scan_deliver(fixture, scan);
            deleted_count += error == PAWL_OK;
            overtaken_count += error == PAWL_E_BUSY;
            single_sleep(&fixture->single, 1000000);
            for (size_t i = 0; i < 2; i++)
                (void)stored_run(fixture, random_ids[i], NULL);
            if (random_next(&seed) % 16 == 0) {
                single_restart(&fixture->single);
                single_attach(&fixture->single, CLIENT, CLIENT, 1);
            }
        }
    }
    assert_true(deleted_count > 100 && overtaken_count > 100);
}

/* ---- children ---- */

static void family_start(struct fixture *fixture)
{
    assert_int_equal(deploy(fixture, "leaf", "1.0.0", DONE), PAWL_OK);
    assert_int_equal(deploy(fixture, "kid", "1.0.0", RUN("leaf", "1.0.0", "false")), PAWL_OK);
    assert_int_equal(deploy(fixture, "job", "1.0.0", EACH("100", RUN("kid", "1.0.0", "true"))),
                     PAWL_OK);
    assert_int_equal(start(fixture, "job", "", "root"), PAWL_OK);
    assert_int_equal(start(fixture, "kid", "", "unrelated"), PAWL_OK);
    assert_true(has_count(fixture, "status = completed", "203"));
    single_restart(&fixture->single);
    single_attach(&fixture->single, CLIENT, CLIENT, 1);
}

static void test_all_generations_are_deleted(void **state)
{
    struct fixture *fixture = *state;
    family_start(fixture);
    assert_int_equal(control(fixture, "root", CONTROL_DELETE_WITH_CHILDREN, ""), PAWL_OK);
    assert_true(has_count(fixture, "status = completed", "2"));
    assert_int_equal(undeploy(fixture, "job", "1.0.0"), PAWL_OK);
}

static void test_run_that_finishes_after_the_scan_is_scanned_again(void **state)
{
    struct fixture *fixture = *state;
    const struct msg_control message = {.workflow_id = BYTES_LITERAL("root"),
                                        .act = CONTROL_DELETE_WITH_CHILDREN};
    assert_int_equal(deploy(fixture, "leaf", "1.0.0", DONE), PAWL_OK);
    assert_int_equal(deploy(fixture, "job", "1.0.0", IDLE ", " RUN("leaf", "1.0.0", "true")),
                     PAWL_OK);
    assert_int_equal(start(fixture, "job", "", "root"), PAWL_OK);
    struct job *scan = scan_hold(fixture, REQUEST_CONTROL, &message);
    assert_int_equal(control(fixture, "root", CONTROL_SKIP, ""), PAWL_OK);
    assert_int_equal(scan_deliver(fixture, scan), PAWL_E_BUSY);
    assert_true(has_count(fixture, "status = completed", "2"));
    assert_int_equal(ask(fixture, CLIENT, REQUEST_CONTROL, &message), PAWL_OK);
    assert_true(has_count(fixture, "status = completed", "0"));
}

/* The first run has too many rows for one entry. */
static void test_each_run_that_expires_with_work_is_counted_once(void **state)
{
    struct fixture *fixture = *state;
    const struct msg_retention rule = {.keep_s = 10, .keep_failed_s = 60};
    struct msg_publish signal = {.is_for_run = true,
                                 .definition = BYTES_LITERAL("job"),
                                 .event = BYTES_LITERAL("\x81\xa4type\xa1x")};
    assert_int_equal(
        deploy(fixture, "job", "1.0.0",
               EACH(".", "{ rest: { wait: PT0.001S } }") ", { f: { raise: { error: { type: "
                                                         "runtime, status: 500 } } } },"
                                                         "{ l: { listen: { to: { one: { with: { "
                                                         "type: x }, correlate: {} } } } } }"),
        PAWL_OK);
    assert_int_equal(ask(fixture, CLIENT, REQUEST_RETENTION_SET_FAILED, &rule), PAWL_OK);
    for (int i = 0; i < 2; i++) {
        signal.workflow_id = bytes_string(i == 0 ? "large" : "small");
        signal.input = bytes_string(i == 0 ? "\xcd\x08\x34" : "\x01"); /* 2,100 and 1 */
        assert_int_equal(ask(fixture, CLIENT, REQUEST_SIGNAL, &signal), PAWL_OK);
    }
    for (int i = 0; i < 2100; i++)
        single_sleep(&fixture->single, 10000);
    assert_true(has_count(fixture, "status = faulted", "2"));
    pass_seconds(fixture, 90);
    assert_true(has_count(fixture, "status = faulted", "0"));
    assert_int_equal(fixture->single.replica->partition.tally.runs_expired_with_work, 2);
}

static void test_suspended_retention_deletes_nothing_until_it_resumes(void **state)
{
    struct fixture *fixture = *state;
    const struct msg_retention usual = {.keep_s = 10};
    const struct msg_retention own = {.definition = BYTES_LITERAL("job"), .keep_s = 20};
    const struct msg_retention suspend = {.change = RETENTION_SUSPEND};
    const struct msg_retention resume = {.change = RETENTION_RESUME};
    assert_int_equal(deploy(fixture, "job", "1.0.0", DONE), PAWL_OK);
    assert_int_equal(ask(fixture, CLIENT, REQUEST_RETENTION_SET, &usual), PAWL_OK);
    assert_int_equal(start(fixture, "job", "", "earlier"), PAWL_OK);

    assert_int_equal(ask(fixture, CLIENT, REQUEST_RETENTION_SUSPEND, &suspend), PAWL_OK);
    assert_int_equal(start(fixture, "job", "", "later"), PAWL_OK);
    assert_int_equal(start(fixture, "job", "", "erased"), PAWL_OK);
    assert_int_equal(control(fixture, "erased", CONTROL_DELETE, ""), PAWL_OK);
    assert_int_equal(ask(fixture, CLIENT, REQUEST_RETENTION_SET, &own), PAWL_OK);
    pass_seconds(fixture, 90);
    assert_true(has_count(fixture, "status = completed", "2"));

    assert_int_equal(ask(fixture, CLIENT, REQUEST_RETENTION_SUSPEND, &resume), PAWL_OK);
    pass_seconds(fixture, 90);
    assert_true(has_count(fixture, "status = completed", "0"));
}

/* The command line waits for a deletion, and the leader's own search for batches rests a second. */
static void test_new_batch_starts_without_a_rest(void **state)
{
    struct fixture *fixture = *state;
    const struct msg_batch batch = {.act = BATCH_BEGIN,
                                    .query = BYTES_LITERAL("status = completed"),
                                    .control.act = CONTROL_DELETE};
    assert_int_equal(deploy(fixture, "done", "1.0.0", DONE), PAWL_OK);
    assert_int_equal(start(fixture, "done", "", "one"), PAWL_OK);
    assert_true(has_count(fixture, "status = completed", "1"));

    assert_int_equal(ask(fixture, CLIENT, REQUEST_BATCH, &batch), PAWL_OK);
    for (int i = 0; i < 5; i++)
        single_sleep(&fixture->single, 20 * 1000);
    const struct msg_list count = {.query = batch.query, .is_count = true};
    assert_true(stored_answer_has(fixture, REQUEST_FIND, &count, "\"count\":0,"));
}

#define TEST(test) cmocka_unit_test_setup_teardown(test, setup_assertion, teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_use_after_the_scan_prevents_the_deletion),
        TEST(test_other_work_does_not_delay_the_deletion),
        TEST(test_expired_watch_rejects_the_deletion),
        TEST(test_scan_continues_to_the_last_row),
        TEST(test_child_that_is_about_to_start_keeps_its_version),
        TEST(test_suspended_retention_deletes_nothing_until_it_resumes),
        TEST(test_no_run_loses_its_version_in_random_histories),
        TEST(test_all_generations_are_deleted),
        TEST(test_run_that_finishes_after_the_scan_is_scanned_again),
        TEST(test_each_run_that_expires_with_work_is_counted_once),
        TEST(test_new_batch_starts_without_a_rest),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
