/* Loops and scopes against a real node. PAWL_CONNECTION is an administrator's connection, and the
 * definition shop/hold, whose step no worker serves, is deployed. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include <dirent.h>
#include <poll.h>
#include <semaphore.h>
#include <sodium.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>

#include "client/pawl.h"
#include "proto/messages/key_text.h"
#include "proto/value/value.h"

enum { LONG_MS = 600000, KEY_ROOM = 256 };

static struct pawl *admin; /* has its own thread, and the namespace shop */
static struct pawl_loop *loop;
static char cluster[PAWL_CONNECTION_BYTES];

struct outcome {
    int count;
    enum pawl_error error; /* of the last answer, like json */
    char json[2048];
    struct pawl *closes[2]; /* in the callback */
};

static void record(struct pawl_answer *answer, void *user)
{
    struct outcome *outcome = user;
    outcome->count++;
    outcome->error = pawl_answer_error(answer);
    snprintf(outcome->json, sizeof outcome->json, "%s", pawl_answer_json(answer));
    pawl_close(outcome->closes[0]);
    pawl_close(outcome->closes[1]);
}

static void iterate(int wait_ms_max)
{
    const int wait_ms = pawl_loop_prepare(loop);
    struct pollfd poller = {.fd = pawl_loop_fd(loop), .events = POLLIN};
    (void)poll(&poller, 1, wait_ms_max >= 0 && wait_ms != 0 ? wait_ms_max : wait_ms);
    pawl_loop_run(loop);
}

static enum pawl_error finish(struct outcome *outcome, int count)
{
    while (outcome->count < count)
        iterate(-1);
    assert_int_equal(outcome->count, count);
    return outcome->error;
}

static struct pawl *scope_of(struct pawl *parent, struct pawl_scope options)
{
    struct pawl *scope;
    options.size = sizeof options;
    assert_int_equal(pawl_scope(parent, &options, &scope, NULL), PAWL_OK);
    return scope;
}

static struct pawl *recording(struct pawl *parent, struct outcome *outcome)
{
    return scope_of(
        parent, (struct pawl_scope){.namespace_name = "shop", .answered = record, .user = outcome});
}

/* can NULL: the cluster does not know the secret. */
static struct pawl *open_as(const char *name, const char *can)
{
    unsigned char secret[KEY_BYTES], key[KEY_BYTES];
    char text[KEY_TEXT_BYTES];
    struct pawl *pawl;
    randombytes_buf(secret, sizeof secret);
    assert_int_equal(crypto_scalarmult_base(key, secret), 0);
    key_format(secret, text);
    const struct pawl_credential credential = {
        .size = sizeof credential, .name = name, .key = key, .can = can};
    if (can != NULL)
        assert_int_equal(pawl_credential_create(admin, &credential, NULL, NULL), PAWL_OK);
    const struct pawl_options options = {
        .size = sizeof options, .connection = cluster, .secret = text, .loop = loop};
    assert_int_equal(pawl_open(&options, &pawl, NULL), PAWL_OK);
    return pawl;
}

static struct pawl_target start_held(const char *id)
{
    const struct pawl_start start = {
        .size = sizeof start, .definition = "hold", .workflow_id = id, .input_json = "{}"};
    assert_int_equal(pawl_start(admin, &start, NULL, NULL), PAWL_OK);
    return (struct pawl_target){.size = sizeof(struct pawl_target), .workflow_id = id};
}

static void terminate(const char *id)
{
    const struct pawl_control control = {
        .size = sizeof control, .act = PAWL_ACT_TERMINATE, .workflow_id = id};
    assert_int_equal(pawl_control(admin, &control, NULL, NULL), PAWL_OK);
}

static void wait_until_node_holds(int64_t wait_count)
{
    for (int64_t count = -1; count != wait_count; iterate(1)) {
        struct pawl_answer *answer;
        struct bytes status, value;
        assert_int_equal(pawl_status(admin, &answer, NULL), PAWL_OK);
        status.data = pawl_answer_msgpack(answer, &status.size);
        assert_true(value_map_get(status, BYTES_LITERAL("resultsWaiting"), &value));
        assert_true(value_integer(value, &count));
        pawl_answer_free(answer);
    }
}

static void assert_has(const char *text, const char *part)
{
    if (strstr(text, part) == NULL)
        fail_msg("%s is missing in %s", part, text);
}

static int thread_count(void)
{
    int count = 0;
    DIR *tasks = opendir("/proc/self/task");
    if (tasks == NULL)
        abort();
    while (readdir(tasks) != NULL)
        count++;
    closedir(tasks);
    return count;
}

static void test_secret_never_falls_back(void **state)
{
    (void)state;
    struct pawl *pawl;
    struct outcome outcome = {0};
    assert_null(strstr(cluster, "secret"));
    struct pawl_options options = {.size = sizeof options,
                                   .secret = "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8"};
    assert_int_equal(pawl_open(&options, &pawl, NULL), PAWL_E_INVALID);
    options.connection = getenv("PAWL_CONNECTION"); /* a file */
    assert_int_equal(pawl_open(&options, &pawl, NULL), PAWL_E_INVALID);
    options.connection = cluster;
    options.secret = "";
    assert_int_equal(pawl_open(&options, &pawl, NULL), PAWL_E_UNAUTHENTICATED);
    pawl = open_as("unknown", NULL);
    struct pawl *scope = recording(pawl, &outcome);
    for (int count = 1; count <= 2; count++) {
        assert_int_equal(pawl_whoami(scope, NULL, NULL), PAWL_OK);
        assert_int_equal(finish(&outcome, count), PAWL_E_UNAUTHENTICATED);
    }
    pawl_close(scope);
    pawl_close(pawl);
}

static void test_revocation_ends_a_wait(void **state)
{
    (void)state;
    struct outcome outcome = {0};
    struct pawl *pawl = open_as("revoked", "read"), *scope = recording(pawl, &outcome);
    const struct pawl_target target = start_held("revoked");
    assert_int_equal(pawl_await(scope, &target, LONG_MS, NULL, NULL), PAWL_OK);
    wait_until_node_holds(1);
    assert_int_equal(pawl_credential_delete(admin, "revoked", NULL, NULL, NULL), PAWL_OK);
    assert_int_equal(finish(&outcome, 1), PAWL_E_UNAUTHENTICATED);
    pawl_close(scope);
    pawl_close(pawl);
}

static void test_handles_share_a_thread_and_close_in_callbacks(void **state)
{
    (void)state;
    enum { HANDLES = 20 };
    static struct outcome outcomes[HANDLES];
    struct pawl_worker *worker;
    char name[32];
    const int threads = thread_count();
    for (int i = 0; i < HANDLES; i++) {
        snprintf(name, sizeof name, "user-%d-", i);
        struct pawl *pawl = outcomes[i].closes[i % 2] = open_as(name, "read");
        struct pawl *scope = outcomes[i].closes[1 - i % 2] = recording(pawl, &outcomes[i]);
        assert_int_equal(pawl_whoami(pawl, NULL, NULL), PAWL_E_INVALID);
        assert_int_equal(pawl_worker_new(scope, NULL, &worker, NULL), PAWL_E_INVALID);
        assert_int_equal(pawl_whoami(scope, NULL, NULL), PAWL_OK);
        assert_int_equal(pawl_whoami(scope, NULL, NULL), PAWL_OK); /* is never called back */
    }
    assert_int_equal(thread_count(), threads);
    for (int i = 0; i < HANDLES; i++) {
        snprintf(name, sizeof name, "user-%d-", i);
        assert_int_equal(finish(&outcomes[i], 1), PAWL_OK);
        assert_has(outcomes[i].json, name);
    }
}

static void test_thousands_of_waits_leave_room_and_are_released(void **state)
{
    (void)state;
    enum { WAITS = 6000 };
    static struct pawl *scopes[WAITS];
    struct outcome waits = {0}, other = {0};
    struct pawl *pawl = open_as("waiter", "read"), *scope = recording(pawl, &other);
    const struct pawl_target target = start_held("many");
    for (int i = 0; i < WAITS; i++) {
        scopes[i] = recording(pawl, &waits);
        assert_int_equal(i % 2 == 0 ? pawl_await(scopes[i], &target, LONG_MS, NULL, NULL)
                                    : pawl_result(scopes[i], &target, NULL, NULL),
                         PAWL_OK);
    }
    wait_until_node_holds(WAITS);
    assert_int_equal(pawl_show(scope, &target, NULL, NULL), PAWL_OK);
    assert_int_equal(finish(&other, 1), PAWL_OK);
    for (int i = 1; i < WAITS; i += 2)
        pawl_cancel(scopes[i]);
    assert_int_equal(finish(&waits, WAITS / 2), PAWL_E_CANCELLED);
    wait_until_node_holds(WAITS / 2);
    for (int i = 0; i < WAITS / 2; i++)
        pawl_close(scopes[i]);
    wait_until_node_holds(WAITS / 4);
    terminate("many");
    assert_int_equal(finish(&waits, WAITS / 2 + WAITS / 4), PAWL_OK);
    assert_has(waits.json, "\"status\":\"terminated\",\"error\":{");
    pawl_close(pawl);
    for (int i = WAITS / 2; i < WAITS; i++)
        pawl_close(scopes[i]);
    iterate(0);
    assert_int_equal(pawl_show(scope, &target, NULL, NULL), PAWL_E_CLOSED);
    pawl_close(scope);
}

static void test_await_reports_an_open_run_and_then_its_output(void **state)
{
    (void)state;
    struct pawl_answer *answer;
    struct pawl_target target = start_held("open");
    for (uint32_t wait_ms = 0; wait_ms <= 50; wait_ms += 50) {
        assert_int_equal(pawl_await(admin, &target, wait_ms, &answer, NULL), PAWL_OK);
        assert_has(pawl_answer_json(answer),
                   "{\"namespace\":\"shop\",\"workflowId\":\"open\",\"run\":");
        assert_has(pawl_answer_json(answer), "\"status\":\"running\"}");
        pawl_answer_free(answer);
    }
    wait_until_node_holds(0);
    const struct pawl_control skip = {
        .size = sizeof skip, .act = PAWL_ACT_SKIP, .workflow_id = "open", .output_json = "7"};
    assert_int_equal(pawl_control(admin, &skip, NULL, NULL), PAWL_OK);
    assert_int_equal(pawl_await(admin, &target, LONG_MS, &answer, NULL), PAWL_OK);
    assert_has(pawl_answer_json(answer), "\"status\":\"completed\",\"output\":7}");
    pawl_answer_free(answer);
    target.workflow_id = "missing";
    assert_int_equal(pawl_await(admin, &target, LONG_MS, NULL, NULL), PAWL_E_NOT_FOUND);
}

static void test_scope_has_its_own_namespace_and_request_id(void **state)
{
    (void)state;
    static const char source[] =
        "document: {dsl: '1.0.3', namespace: lab, name: once, version: '1.0.0'}\n"
        "do: [{a: {set: {b: 1}}}]\n";
    const struct pawl_start start = {.size = sizeof start, .definition = "once"};
    struct pawl_answer *answer;
    struct pawl *scope =
        scope_of(admin, (struct pawl_scope){.request_id = "0197a1b2-0000-7000-8000-000000000001"});
    for (int i = 0; i < 2; i++) {
        assert_int_equal(pawl_deploy(scope, source, &answer, NULL), PAWL_OK);
        assert_has(pawl_answer_json(answer), "\"existing\":false");
        pawl_answer_free(answer);
    }
    pawl_close(scope);
    assert_int_equal(pawl_start(admin, &start, NULL, NULL), PAWL_E_NOT_FOUND);
    scope = scope_of(admin, (struct pawl_scope){.namespace_name = "lab"});
    assert_int_equal(pawl_start(scope, &start, NULL, NULL), PAWL_OK);
    pawl_close(scope);
    const struct pawl_list list = {.size = sizeof list, .definition = "once"};
    scope = scope_of(admin, (struct pawl_scope){.namespace_name = ""});
    assert_int_equal(pawl_list(scope, &list, &answer, NULL), PAWL_OK);
    assert_has(pawl_answer_json(answer), "\"namespace\":\"lab\"");
    pawl_answer_free(answer);
    pawl_close(scope);
}

static void test_start_records_only_a_valid_traceparent(void **state)
{
    (void)state;
    static const char first[] = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";
    struct pawl_answer *answer;
    struct pawl_start start = {.size = sizeof start,
                               .definition = "hold",
                               .workflow_id = "traced",
                               .request_id = "0197a1b2-0000-7000-8000-000000000002",
                               .traceparent = first};
    assert_int_equal(pawl_start(admin, &start, NULL, NULL), PAWL_OK);
    start.traceparent = "00-4bf92f3577b34da6a3ce929d0e0e4736-1111111111111111-01";
    assert_int_equal(pawl_start(admin, &start, NULL, NULL), PAWL_OK); /* a retry */
    struct pawl_target target = {.size = sizeof target, .workflow_id = "traced"};
    assert_int_equal(pawl_history(admin, &target, &answer, NULL), PAWL_OK);
    assert_has(pawl_answer_json(answer),
               "\"traceparent\":\"00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01\"");
    pawl_answer_free(answer);
    start.workflow_id = target.workflow_id = "untraced";
    start.request_id = NULL;
    start.traceparent = "\xff";
    assert_int_equal(pawl_start(admin, &start, NULL, NULL), PAWL_OK);
    assert_int_equal(pawl_history(admin, &target, &answer, NULL), PAWL_OK);
    assert_null(strstr(pawl_answer_json(answer), "traceparent"));
    pawl_answer_free(answer);
}

static void post_if_cancelled(struct pawl_answer *answer, void *user)
{
    if (pawl_answer_error(answer) == PAWL_E_CANCELLED)
        sem_post(user);
}

static void touch(struct pawl_answer *answer, void *user)
{
    (void)answer;
    ++*(int *)user;
}

/* A callback after pawl_close would use freed memory, which the sanitizers report. */
static void test_scope_is_cancelled_and_closed_from_another_thread(void **state)
{
    (void)state;
    sem_t cancelled;
    sem_init(&cancelled, 0, 0);
    const struct pawl_target target = start_held("threads");
    struct pawl *scope =
        scope_of(admin, (struct pawl_scope){.answered = post_if_cancelled, .user = &cancelled});
    for (int i = 0; i < 20; i++) {
        assert_int_equal(pawl_result(scope, &target, NULL, NULL), PAWL_OK);
        if (i % 2 == 0)
            wait_until_node_holds(1);
        pawl_cancel(scope);
        sem_wait(&cancelled);
        wait_until_node_holds(0);
    }
    pawl_close(scope);
    sem_destroy(&cancelled);
    for (int i = 0; i < 200; i++) {
        int *count = calloc(1, sizeof *count);
        scope = scope_of(admin, (struct pawl_scope){.answered = touch, .user = count});
        for (int call = 0; call < 8; call++)
            assert_int_equal(pawl_whoami(scope, NULL, NULL), PAWL_OK);
        if (i % 2 == 0)
            assert_int_equal(pawl_status(admin, NULL, NULL), PAWL_OK);
        pawl_close(scope);
        free(count);
    }
}

static void test_freeing_the_loop_cancels_what_is_pending(void **state)
{
    (void)state;
    struct outcome outcome = {0};
    struct pawl *pawl = open_as("last", "read"), *scope = recording(pawl, &outcome);
    const struct pawl_events events = {
        .size = sizeof events, .types = "clock-jumped", .waits = true};
    assert_int_equal(pawl_events(scope, &events, NULL, NULL), PAWL_OK);
    pawl_loop_free(loop);
    assert_int_equal(outcome.count, 1);
    assert_int_equal(outcome.error, PAWL_E_CANCELLED);
    assert_int_equal(pawl_whoami(scope, NULL, NULL), PAWL_E_CLOSED);
    pawl_close(pawl);
    pawl_close(scope);
}

static enum pawl_task_state detach(struct pawl_task *task, void *user)
{
    char *key = user;
    if (strcmp(pawl_task_workflow_id(task), "detached") == 0)
        snprintf(key, KEY_ROOM, "%s", pawl_task_idempotency_key(task));
    (void)pawl_task_detach(task);
    return PAWL_TASK_DONE;
}

static void wait_until_detached(const struct pawl_target *target)
{
    for (bool is_detached = false; !is_detached; iterate(1)) {
        struct pawl_answer *answer;
        assert_int_equal(pawl_show(admin, target, &answer, NULL), PAWL_OK);
        is_detached = strstr(pawl_answer_json(answer), "\"state\":\"detached\"") != NULL;
        pawl_answer_free(answer);
    }
}

static void test_detached_step_outlives_its_worker(void **state)
{
    (void)state;
    char key[KEY_ROOM] = "";
    struct pawl_worker *worker;
    struct pawl_answer *answer;
    const struct pawl_target target = start_held("detached");
    assert_int_equal(pawl_worker_new(admin, NULL, &worker, NULL), PAWL_OK);
    assert_int_equal(pawl_worker_handle(worker, "payment.charge", detach, key, NULL), PAWL_OK);
    assert_int_equal(pawl_worker_start(worker, NULL), PAWL_OK);
    wait_until_detached(&target);
    assert_int_equal(pawl_worker_stop(worker, LONG_MS), PAWL_OK);
    pawl_worker_free(worker);
    wait_until_detached(&target);
    const struct pawl_step_finish outcome = {
        .size = sizeof outcome, .idempotency_key = key, .output_json = "[7]"};
    struct pawl_step_finish ambiguous[] = {outcome, outcome};
    ambiguous[0].problem = &(struct pawl_problem){.size = sizeof(struct pawl_problem)};
    ambiguous[1].callback_token = "pcb_0";
    for (size_t i = 0; i < 2; i++)
        assert_int_equal(pawl_step_finish(admin, &ambiguous[i], NULL, NULL), PAWL_E_INVALID);
    assert_int_equal(pawl_human_task_show(admin, "", NULL, NULL), PAWL_E_INVALID);
    assert_int_equal(pawl_step_finish(admin, &outcome, NULL, NULL), PAWL_OK);
    assert_int_equal(pawl_result(admin, &target, &answer, NULL), PAWL_OK);
    assert_has(pawl_answer_json(answer), "[7]");
    pawl_answer_free(answer);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_secret_never_falls_back),
        cmocka_unit_test(test_revocation_ends_a_wait),
        cmocka_unit_test(test_handles_share_a_thread_and_close_in_callbacks),
        cmocka_unit_test(test_thousands_of_waits_leave_room_and_are_released),
        cmocka_unit_test(test_await_reports_an_open_run_and_then_its_output),
        cmocka_unit_test(test_scope_has_its_own_namespace_and_request_id),
        cmocka_unit_test(test_start_records_only_a_valid_traceparent),
        cmocka_unit_test(test_scope_is_cancelled_and_closed_from_another_thread),
        cmocka_unit_test(test_detached_step_outlives_its_worker),
        cmocka_unit_test(test_freeing_the_loop_cancels_what_is_pending),
    };
    const struct pawl_options options = {.size = sizeof options, .namespace_name = "shop"};
    struct pawl_diag diag;
    if (pawl_open(&options, &admin, &diag) != PAWL_OK || pawl_loop_new(&loop, &diag) != PAWL_OK ||
        pawl_connection_public(NULL, cluster, sizeof cluster, &diag) != PAWL_OK) {
        fprintf(stderr, "%s\n", diag.text);
        return 1;
    }
    const int failed_count = cmocka_run_group_tests(tests, NULL, NULL);
    pawl_close(admin);
    return failed_count;
}
