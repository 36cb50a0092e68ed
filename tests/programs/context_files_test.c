/* Contexts, while those who change them are killed, meet each other, and find no room. */
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include <fcntl.h>
#include <stdio.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "programs/common/shell/context_files.h"
#include "tests/node/killed.h"

static char home[] = "/tmp/pawl-contexts.XXXXXX";

int __real_linkat(int from_fd, const char *from, int to_fd, const char *to, int flags);
int __wrap_linkat(int from_fd, const char *from, int to_fd, const char *to, int flags);
int __wrap_linkat(int from_fd, const char *from, int to_fd, const char *to, int flags)
{
    killed_call();
    return __real_linkat(from_fd, from, to_fd, to, flags);
}

int __real_symlink(const char *target, const char *path);
int __wrap_symlink(const char *target, const char *path);
int __wrap_symlink(const char *target, const char *path)
{
    killed_call();
    return __real_symlink(target, path);
}

int __real_rename(const char *from, const char *to);
int __wrap_rename(const char *from, const char *to);
int __wrap_rename(const char *from, const char *to)
{
    killed_call();
    return __real_rename(from, to);
}

int __real_unlink(const char *path);
int __wrap_unlink(const char *path);
int __wrap_unlink(const char *path)
{
    killed_call();
    return __real_unlink(path);
}

static struct access access_to(const char *nodes)
{
    struct access access = {.line = {.secret = {1}}};
    strcpy(access.line.nodes, nodes);
    return access;
}

/* Nobody's home has anything. */
static int begin(void **state)
{
    char command[64];
    (void)state;
    snprintf(command, sizeof command, "rm -rf %s/pawl", home);
    return system(command);
}

/* What is there can be used, and what is used is there. */
static void assert_sound(void)
{
    static const char *const names[] = {"shop", "test"};
    char path[ACCESS_PATH_BYTES];
    struct access access;
    struct stat file;
    struct pawl_diag diag = {0};
    for (size_t i = 0; i < 2; i++) {
        assert_int_equal(context_path(names[i], path, &diag), PAWL_OK);
        if (lstat(path, &file) == 0 && access_find(path, &access, &diag) != PAWL_OK)
            fail_msg("%s", diag.text);
    }
    const enum pawl_error error = access_find(NULL, &access, &diag);
    if (error != PAWL_OK && error != PAWL_E_NOT_FOUND)
        fail_msg("%s", diag.text);
}

static bool keep_use_and_remove(void)
{
    const struct access shop = access_to("shop:1"), test = access_to("test:1");
    return context_keep("shop", &shop, NULL) == PAWL_OK &&
           context_use_first("shop", NULL) == PAWL_OK &&
           context_keep("test", &test, NULL) == PAWL_OK && context_use("test", NULL) == PAWL_OK &&
           context_remove("test", NULL, NULL) == PAWL_OK;
}

static void test_contexts_are_sound_whenever_their_owner_is_killed(void **state)
{
    const int calls = calls_of(keep_use_and_remove);
    assert_true(calls > 10);
    for (int at = 0; at < calls; at++) {
        assert_int_equal(begin(state), 0);
        assert_true(killed_at(at, keep_use_and_remove));
        assert_sound();
        assert_false(killed_at(-1, keep_use_and_remove)); /* again, to its end */
        assert_sound();
    }
}

static bool others_do(int rounds)
{
    const struct access shop = access_to("shop:1");
    for (int i = 0; i < rounds; i++) {
        if (context_keep("shop", &shop, NULL) != PAWL_OK)
            return false;
        const enum pawl_error used = context_use("shop", NULL);
        const enum pawl_error removed = context_remove("shop", NULL, NULL);
        if ((used != PAWL_OK && used != PAWL_E_NOT_FOUND) ||
            (removed != PAWL_OK && removed != PAWL_E_NOT_FOUND))
            return false;
    }
    return true;
}

static void test_contexts_are_sound_when_many_change_them_at_once(void **state)
{
    enum { PROCESSES = 4, ROUNDS = 20 };
    int status;
    (void)state;
    for (int i = 0; i < PROCESSES; i++) {
        const pid_t child = fork();
        assert_true(child >= 0);
        if (child == 0)
            _exit(others_do(ROUNDS) ? 0 : 1);
    }
    for (int i = 0; i < PROCESSES; i++) {
        assert_true(wait(&status) > 0);
        assert_int_equal(status, 0);
    }
    assert_sound();
}

static void test_context_without_room_for_it_is_not_there(void **state)
{
    const struct rlimit none = {.rlim_cur = 20, .rlim_max = RLIM_INFINITY};
    struct rlimit before;
    const struct access shop = access_to("shop:1");
    struct pawl_diag diag = {0};
    char path[ACCESS_PATH_BYTES];
    (void)state;
    signal(SIGXFSZ, SIG_IGN);
    assert_int_equal(getrlimit(RLIMIT_FSIZE, &before), 0);
    assert_int_equal(setrlimit(RLIMIT_FSIZE, &none), 0);
    const enum pawl_error error = context_keep("shop", &shop, &diag);
    assert_int_equal(setrlimit(RLIMIT_FSIZE, &before), 0);
    assert_int_equal(error, PAWL_E_IO);
    assert_non_null(strstr(diag.text, "cannot write"));
    assert_int_equal(context_path("shop", path, NULL), PAWL_OK);
    assert_int_not_equal(access(path, F_OK), 0);
    assert_true(keep_use_and_remove());
}

static void test_link_is_removed_only_by_who_has_made_it(void **state)
{
    char file[ACCESS_PATH_BYTES];
    (void)state;
    assert_int_equal(context_link("dev", "/a/connection", NULL), PAWL_OK);
    assert_int_equal(context_link("dev", "/a/connection", NULL), PAWL_OK);
    assert_int_equal(context_link("dev", "/b/connection", NULL), PAWL_E_EXISTS);
    assert_true(context_linked("dev", file));
    assert_string_equal(file, "/a/connection");
    assert_int_equal(context_remove("dev", "/b/connection", NULL), PAWL_E_CONFLICT);
    assert_int_equal(context_remove("dev", "/a/connection", NULL), PAWL_OK);
    assert_false(context_linked("dev", file));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup(test_contexts_are_sound_whenever_their_owner_is_killed, begin),
        cmocka_unit_test_setup(test_contexts_are_sound_when_many_change_them_at_once, begin),
        cmocka_unit_test_setup(test_context_without_room_for_it_is_not_there, begin),
        cmocka_unit_test_setup(test_link_is_removed_only_by_who_has_made_it, begin),
    };
    if (mkdtemp(home) == NULL || setenv("XDG_CONFIG_HOME", home, 1) != 0 ||
        unsetenv("PAWL_CONNECTION") != 0)
        return 1;
    const int failed = cmocka_run_group_tests(tests, NULL, NULL);
    return begin(NULL) != 0 || rmdir(home) != 0 || failed != 0;
}
