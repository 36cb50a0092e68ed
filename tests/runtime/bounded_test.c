#include <semaphore.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "runtime/bounded.h"

enum { FOREVER_MS = 600000 };

static sem_t server, abandoned;

static void count_up(void *count)
{
    ++*(int *)count;
}

static void server_await(void *count)
{
    sem_wait(&server);
    count_up(count);
}

static void abandon(void *count)
{
    (void)count;
    sem_post(&abandoned);
}

static bool call(const char *subject, uint64_t patience_ms, void (*run)(void *), int *count)
{
    return bounded_call(&(struct bounded){subject, patience_ms, run, abandon, count});
}

static void test_a_hung_call_fails_only_its_subject_until_it_returns(void **state)
{
    int hung = 0, rejected = 0, finished = 0;
    (void)state;
    sem_init(&server, 0, 0);
    sem_init(&abandoned, 0, 0);

    assert_false(call("a", 1, server_await, &hung));
    assert_int_equal(sem_trywait(&abandoned), -1);
    for (int i = 0; i < 100; i++) {
        assert_false(call("a", FOREVER_MS, count_up, &rejected));
        sem_wait(&abandoned);
    }
    assert_true(call("b", FOREVER_MS, count_up, &finished));

    sem_post(&server);
    sem_wait(&abandoned);
    assert_true(call("a", FOREVER_MS, count_up, &finished));
    assert_true(hung == 1 && rejected == 0 && finished == 2);
    assert_int_equal(sem_trywait(&abandoned), -1);
}

static void test_a_missing_path_responds(void **state)
{
    (void)state;
    assert_true(path_responds("/", FOREVER_MS) && path_responds("/dev/null/x", FOREVER_MS));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_hung_call_fails_only_its_subject_until_it_returns),
        cmocka_unit_test(test_a_missing_path_responds),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
