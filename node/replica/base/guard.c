#include "node/replica/base/guard.h"

#include <assert.h>
#include <errno.h>
#include <setjmp.h>
#include <stdio.h>
#include <stdlib.h>

#include "proto/memory/arena_try.h"

struct guard {
    const struct engine_work *work;
    struct pawl_diag *diag;
    jmp_buf landing;
};

static _Thread_local struct guard *volatile active __attribute__((tls_model("initial-exec")));

bool guard_call(const struct engine_work *work, void (*call)(void *user), void *user,
                struct pawl_diag *diag)
{
    struct guard guard; /* no initializer: this runs for every decision */
    guard.work = work;
    guard.diag = diag;
    if (_setjmp(guard.landing) != 0)
        return false;
    active = &guard;
    call(user);
    active = NULL;
    return true;
}

const struct engine_work *guard_work(void)
{
    const struct guard *guard = active;
    return guard != NULL ? guard->work : NULL;
}

struct guard *guard_suspend(void)
{
    struct guard *guard = active;
    active = NULL;
    return guard;
}

void guard_resume(struct guard *guard)
{
    active = guard;
}

#ifdef PAWL_FAILPOINTS
static _Thread_local bool is_failure_expected;

void guard_expect_failure(void)
{
    is_failure_expected = true;
}

void guard_fail_planted(void)
{
    guard_expect_failure();
    assert(false && "planted defect");
}
#endif

static bool is_contained(const char *file)
{
#ifdef PAWL_FAILPOINTS
    if (!is_failure_expected)
        return false;
    is_failure_expected = false;
#endif

    return strstr(file, "node/store/") == NULL; /* decisions read rows from its memory */
}

/* Replaces the C library's handler, so that plain assert() works in the engine and in the
 * libraries that it calls. NOLINTNEXTLINE(bugprone-reserved-identifier) */
void __assert_fail(const char *expression, const char *file, unsigned line, const char *function)
{
    struct guard *guard = active;
    if (guard != NULL && is_contained(file)) {
        const char *slash = strrchr(file, '/');
        active = NULL;
        snprintf(guard->diag->text, sizeof guard->diag->text, "assertion failed at %s:%u in %s: %s",
                 slash != NULL ? slash + 1 : file, line, function, expression);
        arena_try_unwind();
        _longjmp(guard->landing, 1);
    }
    fprintf(stderr, "%s: %s:%u: %s: Assertion `%s' failed.\n", program_invocation_short_name, file,
            line, function, expression);
    abort();
}
