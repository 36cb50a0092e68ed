/* What a worker with shares offers to the cluster, given the steps that it holds. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "client/worker/shares.h"

enum { THREADS = 64, TASKS_MAX = 1100, SLOW_MS = 2000 };
enum { HTTP, BILLING, CRM, TYPE_COUNT };

struct rig {
    struct pawl_worker worker;
    struct handler handlers[TYPE_COUNT];
    uint64_t busy[THREADS];
    struct pawl_task *tasks[TASKS_MAX];
    struct share_use uses[TASKS_MAX];
    size_t task_count;
    uint64_t now_ms;
    uint64_t host, timeout_ms; /* of the next steps; 0: the first host, and no timeout */
};

static uint64_t no_share(const struct pawl_task *task, void *user)
{
    (void)task, (void)user;
    return 0;
}

static int begin(void **state)
{
    struct rig *rig = calloc(1, sizeof *rig);
    if (rig == NULL)
        return -1;

    rig->handlers[BILLING].is_one_share = rig->handlers[CRM].is_one_share = true;
    rig->worker.handlers = rig->handlers;
    rig->worker.handler_count = TYPE_COUNT;
    rig->worker.thread_count = rig->worker.concurrency = THREADS;
    rig->worker.shares.share_of = no_share;
    rig->worker.shares.busy = rig->busy;
    *state = rig;
    return 0;
}

static int end(void **state)
{
    struct rig *rig = *state;
    for (size_t i = 0; i < rig->task_count; i++)
        free(rig->tasks[i]);
    free(rig);
    return 0;
}

/* Steps of one share arrive, and begin as far as they may. */
static void arrive(struct rig *rig, size_t type, size_t count, bool is_at_most_once)
{
    struct pawl_worker *worker = &rig->worker;
    for (size_t i = 0; i < count; i++) {
        struct pawl_task *task = calloc(1, sizeof *task);
        assert_non_null(task);
        rig->tasks[rig->task_count++] = task;
        task->handler = &rig->handlers[type];
        task->share = type + 1 + TYPE_COUNT * rig->host;
        task->handout.step = (uint32_t)rig->task_count - 1;
        task->late_at_ms = rig->timeout_ms > 0 ? rig->now_ms + rig->timeout_ms : UINT64_MAX;
        task->arrived_ms = rig->now_ms;
        task->handout.is_at_most_once = is_at_most_once;
        LIST_APPEND(&worker->open, task, open_link);
        LIST_APPEND(&worker->waiting, task, waiting_link);
    }

    for (struct pawl_task *task; (task = shares_next(worker)) != NULL;) {
        LIST_REMOVE(&worker->waiting, task, waiting_link);
        rig->uses[task->handout.step] = shares_enter(worker, task);
    }
}

static void finish(struct rig *rig, size_t first, size_t count)
{
    for (size_t i = first; i < first + count; i++) {
        rig->tasks[i]->is_ended = true;
        shares_leave(&rig->worker, rig->uses[i], rig->now_ms);
    }
}

/* Returns the credit that the worker offers after some time. */
static int review(struct rig *rig, uint64_t ms)
{
    rig->now_ms += ms;
    (void)shares_review(&rig->worker, rig->now_ms);
    return THREADS + rig->worker.shares.extra_credit;
}

static void test_a_service_gets_no_more_steps_than_it_can_begin(void **state)
{
    struct rig *rig = *state;
    assert_int_equal(review(rig, 0), 48);
    arrive(rig, BILLING, 48, false);
    assert_int_equal(review(rig, SLOW_MS - 1), 48);
    assert_false(rig->handlers[BILLING].is_crowded);

    assert_int_equal(review(rig, 1), 60);
    assert_true(rig->handlers[BILLING].is_crowded);
    arrive(rig, CRM, 12, false);
    assert_int_equal(review(rig, 0), 60);
    assert_int_equal(review(rig, SLOW_MS), THREADS);
    assert_null(rig->worker.waiting.first);
}

static void test_a_slow_service_is_offered_again_when_it_has_room(void **state)
{
    struct rig *rig = *state;
    arrive(rig, BILLING, 48, false);
    (void)review(rig, SLOW_MS);

    finish(rig, 0, 5);
    (void)review(rig, 1);
    assert_true(rig->handlers[BILLING].is_crowded);
    finish(rig, 5, 1);
    assert_int_equal(review(rig, 1), 48);
    assert_false(rig->handlers[BILLING].is_crowded);
}

static void test_the_only_type_stays_offered(void **state)
{
    struct rig *rig = *state;
    rig->worker.handlers = &rig->handlers[CRM];
    rig->worker.handler_count = 1;
    arrive(rig, CRM, 48, false);

    assert_int_equal(review(rig, SLOW_MS), 48);
    assert_false(rig->handlers[CRM].is_crowded);
}

static void test_only_a_slow_service_gives_its_waiting_steps_back(void **state)
{
    struct rig *rig = *state;
    arrive(rig, BILLING, 49, false);
    arrive(rig, HTTP, 20, false);
    (void)review(rig, 1);
    assert_null(shares_surplus(&rig->worker));

    (void)review(rig, SLOW_MS);
    assert_ptr_equal(shares_surplus(&rig->worker), rig->tasks[48]);
    LIST_REMOVE(&rig->worker.waiting, rig->tasks[48], waiting_link);
    assert_non_null(rig->worker.waiting.first);
    assert_null(shares_surplus(&rig->worker));
}

static void waiting_bound_check(struct rig *rig, size_t bound, bool is_at_most_once)
{
    arrive(rig, HTTP, 48 + bound - 1, is_at_most_once);
    assert_int_equal(review(rig, SLOW_MS), 48 + bound - 1 + 12);
    assert_false(rig->handlers[HTTP].is_crowded);

    arrive(rig, HTTP, 1, is_at_most_once);
    (void)review(rig, 1);
    assert_true(rig->handlers[HTTP].is_crowded);
}

static void test_few_steps_with_an_effect_wait_for_a_host(void **state)
{
    waiting_bound_check(*state, 32, true);
}

static void test_many_other_steps_wait_for_a_host(void **state)
{
    waiting_bound_check(*state, 1000, false);
}

static void test_only_a_step_with_a_short_timeout_borrows(void **state)
{
    struct rig *rig = *state;
    arrive(rig, HTTP, 50, false);
    rig->timeout_ms = 300001;
    arrive(rig, HTTP, 5, false);
    assert_int_equal(rig->worker.shares.busy_count, 48);

    rig->timeout_ms = 300000;
    arrive(rig, HTTP, 5, false);
    assert_int_equal(rig->worker.shares.busy_count, 53);
}

static void test_three_hosts_that_borrow_leave_a_thread(void **state)
{
    struct rig *rig = *state;
    const size_t busy_counts[] = {60, 62, 63};
    rig->timeout_ms = 10000;
    for (rig->host = 0; rig->host < 3; rig->host++) {
        arrive(rig, HTTP, 100, false);
        assert_int_equal(rig->worker.shares.busy_count, busy_counts[rig->host]);
    }
}

static void test_a_silent_host_borrows_again_once_it_answers(void **state)
{
    struct rig *rig = *state;
    rig->timeout_ms = 10000;
    while (++rig->host <= SILENT_SHARES_MAX + 1) {
        arrive(rig, HTTP, 50, false);
        rig->now_ms += rig->timeout_ms;
        finish(rig, rig->task_count - 50, 50);
    }

    rig->host--;
    arrive(rig, HTTP, 70, false);
    assert_int_equal(rig->worker.shares.busy_count, 48);

    finish(rig, rig->task_count - 70, 1);
    arrive(rig, HTTP, 0, false);
    assert_int_equal(rig->worker.shares.busy_count, 60);
}

static void test_a_service_asks_for_the_steps_that_it_can_borrow_for(void **state)
{
    struct rig *rig = *state;
    rig->timeout_ms = 10000;
    arrive(rig, BILLING, 48, false);
    assert_int_equal(review(rig, 0), 60);

    arrive(rig, BILLING, 12, false);
    assert_int_equal(review(rig, 0), 60);
    assert_null(rig->worker.waiting.first);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_a_service_gets_no_more_steps_than_it_can_begin),
        TEST(test_a_slow_service_is_offered_again_when_it_has_room),
        TEST(test_only_a_step_with_a_short_timeout_borrows),
        TEST(test_three_hosts_that_borrow_leave_a_thread),
        TEST(test_a_silent_host_borrows_again_once_it_answers),
        TEST(test_a_service_asks_for_the_steps_that_it_can_borrow_for),
        TEST(test_the_only_type_stays_offered),
        TEST(test_only_a_slow_service_gives_its_waiting_steps_back),
        TEST(test_few_steps_with_an_effect_wait_for_a_host),
        TEST(test_many_other_steps_wait_for_a_host),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
