/* The rule by which a release contains a failed assertion, tested with the product's own. */
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <assert.h>
#include <cmocka.h>

#include "node/replica/base/guard.h"
#include "node/store/lmdb/encoded_row.h"
#include "workflow/run/state/outcome.h"

static void fail_unplanted(void *user)
{
    assert(user != NULL);
}

static void fail_in_the_engine(void *user)
{
    (void)user;
    guard_expect_failure();
    (void)wf_outcome_rule(OUTCOME_DONE + 1);
}

static void fail_in_the_store(void *user)
{
    (void)user;
    guard_expect_failure();
    uint8_t key[ENCODED_PART_KEY_BYTES_MAX];
    (void)encoded_part_key(&(struct encoded_row){.body_bytes = 0}, 0, key); /* it has no key */
}

static void fail_while_suspended(void *user)
{
    (void)guard_suspend();
    fail_in_the_engine(user);
}

static bool aborts(void (*call)(void *user))
{
    int status;
    const pid_t child = fork();
    if (child == 0) {
        struct pawl_diag diag;
        (void)setrlimit(RLIMIT_CORE, &(struct rlimit){0, 0});
        (void)signal(SIGABRT, SIG_DFL);
        close(STDERR_FILENO);
        _exit(guard_call(&(struct engine_work){.at_us = 0}, call, NULL, &diag));
    }
    assert_int_equal(waitpid(child, &status, 0), child);
    return WIFSIGNALED(status) && WTERMSIG(status) == SIGABRT;
}

static void test_test_build_aborts_on_an_unplanted_assertion(void **state)
{
    (void)state;
    assert_true(aborts(fail_unplanted));
}

static void test_a_real_assertion_is_contained_only_in_the_guarded_engine(void **state)
{
    struct pawl_diag diag;
    (void)state;
    assert_false(guard_call(&(struct engine_work){.at_us = 0}, fail_in_the_engine, NULL, &diag));
    assert_non_null(strstr(diag.text, "in wf_outcome_rule"));

    assert_true(aborts(fail_in_the_store));
    assert_true(aborts(fail_while_suspended));
    assert_true(aborts(fail_unplanted)); /* the expectation covered one failure */
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_test_build_aborts_on_an_unplanted_assertion),
        cmocka_unit_test(test_a_real_assertion_is_contained_only_in_the_guarded_engine)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
