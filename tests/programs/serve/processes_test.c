/* Real children of a supervisor, and their sandboxes. All files are in a temporary directory. */
#include <errno.h>
#include <fcntl.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <sys/xattr.h>

#include <cmocka.h>

#include "programs/cli/process/broker.h"
#include "programs/cli/process/child.h"
#include "programs/cli/process/examine.h"
#include "programs/common/resources/document.h"
#include "tests/programs/serve/directory.h"

/* For a forked process, which must not return into cmocka. */
#define EXPECT(condition) expect(condition, #condition)

static struct arena arena;

static void expect(bool is_true, const char *condition)
{
    if (is_true)
        return;
    dprintf(STDERR_FILENO, "not true: %s\n", condition);
    _exit(1);
}

static struct texts texts_of(const char *const *names)
{
    struct texts texts = {0};
    for (; *names != NULL; names++)
        TEXTS_ADD(&arena, &texts, "%s", *names);
    return texts;
}

static bool opens(const char *path, int flags)
{
    const int fd = open(path, flags, 0600);
    return fd >= 0 && close(fd) == 0;
}

/* Reads until every writer has exited. */
static const char *stream_read(int fd)
{
    struct buffer all = {0};
    char chunk[4096];
    for (ssize_t count; (count = read(fd, chunk, sizeof chunk)) > 0;)
        buffer_append(&all, chunk, (size_t)count);
    close(fd);

    const char *text = arena_string(&arena, buffer_bytes(&all));
    buffer_done(&all);
    return text;
}

/* Returns the script's output, unless the launch has a log. */
static const char *shell_run(struct launch launch, const char *script)
{
    struct child child = {0};
    int ends[2];
    assert_int_equal(pipe2(ends, O_CLOEXEC), 0);
    launch.words = texts_of(NAMES("/bin/bash", "-c", script)).at;
    launch.output_fd = launch.log_name == NULL && launch.log_path == NULL ? ends[1] : 0;

    assert_int_equal(child_start(&child, &launch, NULL), PAWL_OK);
    close(ends[1]);
    child_wait(&child);
    assert_int_equal(child_exit_code(&child), 0);
    return stream_read(ends[0]);
}

static void test_paths_are_compared_by_whole_names(void **state)
{
    (void)state;
    assert_true(path_is_below("/a/b", "/a") && path_is_below("/a", "/"));
    assert_false(path_is_below("/abc", "/a") || path_is_below("/a", "/a") ||
                 path_is_below("/", "/"));

    directory_put("a/b", "");
    directory_put("abc", "");
    assert_int_equal(symlink("../abc", "a/out") | symlink("a", "in"), 0);
    assert_true(path_is_within("a", "a") && path_is_within("in/b", "a") &&
                path_is_within("a/b", "in"));
    assert_false(path_is_within("a/out", "a") || path_is_within("a", "a/b"));
}

static void test_a_path_is_resolved_even_if_it_is_missing(void **state)
{
    static const char *const cases[][2] = {{"e/f/../f//./g", "e/f/g"},
                                           {"near/g", "e/f/g"},
                                           {"near/../x/", "e/x"},
                                           {"far/g", "e/f/g"},
                                           {"e/up/near/new/deep", "e/f/new/deep"},
                                           {"e/..a", "e/..a"}};
    (void)state;
    directory_put("e/f/g", "");
    assert_int_equal(symlink("e/f", "near") | symlink("..", "e/up") | symlink("loop", "loop") |
                         symlink(texts_format(&arena, "/..%s/near/", directory), "far"),
                     0);

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        const struct path_facts facts = path_examine(cases[i][0], NULL, NULL);
        assert_string_equal(facts.resolved, texts_format(&arena, "%s/%s", directory, cases[i][1]));
        assert_int_equal(facts.inode != 0, access(cases[i][1], F_OK) == 0);
    }

    const struct path_facts loop = path_examine("loop/x", NULL, NULL);
    assert_true(loop.resolved[0] == '\0' && loop.read_error == ELOOP);
    assert_int_equal(path_examine(texts_format(&arena, "/%05000d", 0), NULL, NULL).read_error,
                     ENAMETOOLONG);
}

static void test_a_child_gets_its_attachments_directory_and_variables(void **state)
{
    const struct bytes files[] = {BYTES_INITIAL("a"), BYTES_INITIAL("b"), BYTES_INITIAL("c")};
    const struct launch launch = {.attachments = files,
                                  .attachment_count = 3,
                                  .directory = "home",
                                  .environment = texts_of(NAMES("GIVEN=e")).at};
    (void)state;
    directory_put("home/file", "d");
    setenv("WITHHELD", "x", 1);

    assert_string_equal(
        shell_run(launch, "cat /proc/self/fd/{3,4,5} file -; echo $GIVEN$WITHHELD >&2"), "abcde\n");
}

static void test_a_log_keeps_every_line(void **state)
{
    (void)state;
    (void)shell_run((struct launch){.log_path = "log"}, "echo a");
    (void)shell_run((struct launch){.log_path = "log"}, "echo b >&2");
    assert_string_equal(stream_read(open("log", O_RDONLY)), "a\nb\n");

    /* The lines exceed the relay's buffer, one of them alone, and the last one has no end. */
    const int saved = dup(STDERR_FILENO), log = open("relayed", O_WRONLY | O_CREAT, 0600);
    dup2(log, STDERR_FILENO);
    (void)shell_run((struct launch){.log_name = "part"},
                    "seq -f '<%0100g>' 1000; printf '%070000d\\nlast' 0");
    const char *rest = "";
    for (int i = 0; i < 30 && strstr(rest, "last") == NULL; i++) {
        child_logs_flush();
        rest = stream_read(open("relayed", O_RDONLY));
    }
    dup2(saved, STDERR_FILENO);
    close(saved);
    close(log);

    for (int i = 1; i <= 1000 && rest != NULL; i++)
        rest = strstr(rest, texts_format(&arena, "<%0100d>", i));
    assert_true(rest != NULL && strstr(rest, "last") != NULL);
}

static void test_scripts_inherit_no_descriptor_and_end_with_their_part(void **state)
{
    const struct sandbox sandbox = {.hidden = &(struct texts){0}, .runs_scripts = true};
    const struct launch launch = {.sandbox = &sandbox, .directory = directory};
    (void)state;
    if (sandbox_problem() != NULL)
        skip();
    for (int fd = 20; fd < 23; fd++)
        dup2(STDERR_FILENO, fd);

    assert_string_equal(
        shell_run(launch, "for n in 20 21 22; do test ! -L /proc/$$/fd/$n || echo $n; done"), "");
    assert_string_equal(shell_run(launch, "set -m; for n in 1 2 3; do (sleep 60; echo $n) & done"),
                        "");
    for (int fd = 20; fd < 23; fd++)
        close(fd);
}

static void confined_run(struct sandbox sandbox, void (*body)(void))
{
    int status;
    if (sandbox_problem() != NULL)
        skip();

    const int broker = sandbox.runs_scripts || sandbox.renewable.count > 0
                           ? broker_open(texts_format(&arena, "%s/w1", directory), &sandbox)
                           : -1;
    const pid_t pid = fork();
    if (pid == 0) {
        EXPECT(sandbox_enter(&sandbox, NULL, broker));
        body();
        _exit(0);
    }
    if (broker >= 0)
        close(broker);
    assert_int_equal(waitpid(pid, &status, 0), pid);
    assert_int_equal(status, 0);
}

#define VISIBLE "r1/a", "r1/keys", "r1/z/file", "r2/deep/other", "r3/other", "r4/file", "single"
#define HIDDEN  "r1/key", "r1/key.old", "r1/key~", "r2/deep/key", "r3/folder/key", "unlisted"

static void files_probe(void)
{
    for (const char *const *path = NAMES(VISIBLE); *path != NULL; path++)
        expect(opens(*path, O_RDONLY) && !opens(*path, O_WRONLY) && unlink(*path) != 0, *path);
    for (const char *const *path = NAMES(HIDDEN, "r1/link"); *path != NULL; path++)
        expect(!opens(*path, O_RDONLY), *path);
    for (const char *const *path = NAMES("w1/new", "w2/new", "w3/new", "/dev/null"); *path != NULL;
         path++)
        expect(opens(*path, O_RDWR | O_CREAT | O_TRUNC), *path);

    EXPECT(!opens("r4", O_RDONLY)); /* a hidden path will appear in it */
    EXPECT(opens("SSL_CERT_FILE", O_RDONLY) && opens("SSL_CERT_DIR", O_RDONLY) &&
           opens("TZDIR", O_RDONLY));
    EXPECT(opens("/dev/urandom", O_RDONLY) && opens("/dev/zero", O_RDONLY) &&
           opens("/etc", O_RDONLY));
}

static void test_a_sandbox_applies_every_path_of_its_lists(void **state)
{
    struct texts hidden = {0};
    (void)state;
    for (const char *const *path = NAMES(VISIBLE, HIDDEN, "w1/", "w2/", "w3/"); *path != NULL;
         path++)
        directory_put(*path, "");
    for (const char *const *name = NAMES("SSL_CERT_FILE", "SSL_CERT_DIR", "TZDIR"); *name != NULL;
         name++) {
        directory_put(*name, "");
        setenv(*name, *name, 1);
    }
    assert_int_equal(symlink("key", "r1/link") | symlink("r4/mount/later", "dangling"), 0);
    for (const char *const *path = NAMES("r1/key", "r2/deep/key", "dangling", "r3/folder");
         *path != NULL; path++) {
        const struct path_facts facts = path_examine(*path, NULL, NULL);
        TEXTS_ADD(&arena, &hidden, "%s", facts.resolved);
    }

    confined_run(
        (struct sandbox){.readable = texts_of(NAMES("r1", "r2", "absent", "r3", "r4", "single")),
                         .writable = texts_of(NAMES("w1", "w2", "w3")),
                         .hidden = &hidden},
        files_probe);
}

static void calls_probe(void)
{
    struct rlimit limit;
    int ends[2];
    EXPECT(socket(AF_UNIX, SOCK_STREAM, 0) < 0 && socket(AF_INET, SOCK_STREAM, 0) >= 0);
    EXPECT(socketpair(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0, ends) < 0);
    EXPECT(socketpair(AF_UNIX, SOCK_STREAM, 0, ends) == 0);
    EXPECT(truncate("w1/file", 0) < 0 && !opens("w1/file", O_RDONLY | O_TRUNC));
    EXPECT(!opens("w1/file", O_ACCMODE) && opens("w1/file", O_WRONLY | O_TRUNC));
    EXPECT(syscall(SYS_socket, 1L << 32 | AF_UNIX, SOCK_STREAM, 0) < 0 && errno == EACCES);
    EXPECT(syscall(463 /* setxattrat */, -1, NULL, 0, NULL, NULL, 0) < 0 && errno == ENOTSUP);
    EXPECT(chmod("w1/file", 0700) < 0 && fchmodat(AT_FDCWD, "w1/file", 0700, 0) < 0);
    EXPECT(setxattr("w1/file", "user.a", "", 0, 0) < 0 &&
           lsetxattr("w1/file", "user.a", "", 0, 0) < 0);
    EXPECT(chown("w1/file", getuid() + 1, getgid()) < 0);
    EXPECT(prlimit(getppid(), RLIMIT_CORE, NULL, &limit) < 0 &&
           getrlimit(RLIMIT_CORE, &limit) == 0);
    EXPECT(!sandbox_confines_signals() || kill(getppid(), 0) < 0);
}

static void trusted_probe(void)
{
    EXPECT(socket(AF_UNIX, SOCK_STREAM, 0) >= 0 && !opens("w1-other/file", O_RDONLY));
}

static bool has_mode(mode_t mode)
{
    struct stat file;
    return stat("file", &file) == 0 && (file.st_mode & 0777) == mode;
}

static void modes_probe(void)
{
    char path[100];
    EXPECT(chdir("w1") == 0 && symlink("../w1-other/file", "out") == 0 &&
           mkdir("inner", 0700) == 0);
    EXPECT(chmod("out", 0700) < 0 && chmod("../w1-other/file", 0700) < 0 && errno == EACCES);
    EXPECT(chmod("absent", 0700) < 0 && errno == ENOENT);

    EXPECT(chmod("file", 0751) == 0 && has_mode(0751));
    EXPECT(fchmodat(open("inner", O_RDONLY), "../file", 0640, 0) == 0 && has_mode(0640));
    snprintf(path, sizeof path, "/proc/self/fd/%d", open("file", O_RDONLY));
    EXPECT(chmod(path, 0700) == 0 && has_mode(0700));
    snprintf(path, sizeof path, "%s/w1/file", directory);
    EXPECT(chmod(path, 0600) == 0 && has_mode(0600));
}

static void test_a_sandbox_limits_system_calls(void **state)
{
    const struct texts none = {0}, own = texts_of(NAMES("w1"));
    (void)state;
    directory_put("w1/file", "");
    directory_put("w1-other/file", "");

    confined_run((struct sandbox){.hidden = &none, .writable = own}, calls_probe);
    confined_run((struct sandbox){.hidden = &none, .is_trusted = true}, trusted_probe);
    confined_run((struct sandbox){.hidden = &none, .writable = own, .runs_scripts = true},
                 modes_probe);
}

#define RENEWED "site/first", "site/second", "site/third"

/* None of the files has a rule, just as if they had been replaced. */
static void renewal_probe(void)
{
    for (const char *const *name = NAMES(RENEWED); *name != NULL; name++) {
        const char *path = texts_format(&arena, "%s/%s", directory, *name);
        expect(strcmp(stream_read(open(path, O_RDONLY | O_CLOEXEC)), *name) == 0, path);
        expect(!opens(path, O_RDWR | O_CLOEXEC) && !opens(path, O_WRONLY | O_CLOEXEC), path);
    }
    EXPECT(!opens(texts_format(&arena, "%s/site/secret", directory), O_RDONLY | O_CLOEXEC));
    EXPECT(!opens(texts_format(&arena, "%s/site/absent", directory), O_RDONLY | O_CLOEXEC) &&
           errno == ENOENT);
    EXPECT(opens("/dev/zero", O_RDONLY | O_CLOEXEC));
}

/* No read of a script reaches the broker. */
static void script_renewal_probe(void)
{
    for (const char *const *name = NAMES(RENEWED); *name != NULL; name++) {
        const char *path = texts_format(&arena, "%s/%s", directory, *name);
        expect(!opens(path, O_RDONLY) && !opens(path, O_RDONLY | O_CLOEXEC), path);
    }
    EXPECT(!opens(texts_format(&arena, "%s/site/secret", directory), O_RDONLY));
    EXPECT(opens("/dev/null", O_WRONLY | O_TRUNC) && !opens("/dev/null", O_RDONLY | O_TRUNC) &&
           !opens("/dev/null", O_ACCMODE));
}

static void test_a_renewable_file_is_readable_by_its_name(void **state)
{
    struct sandbox sandbox = {.hidden = &(struct texts){0}};
    (void)state;
    if (!sandbox_can_renew())
        skip();
    directory_put("site/secret", "");
    TEXTS_ADD(&arena, &sandbox.renewable, "%s/site/absent", directory);
    for (const char *const *name = NAMES(RENEWED); *name != NULL; name++) {
        directory_put(*name, *name);
        TEXTS_ADD(&arena, &sandbox.renewable, "%s/%s", directory, *name);
    }

    confined_run(sandbox, renewal_probe);
    sandbox.runs_scripts = true;
    confined_run(sandbox, script_renewal_probe);
    sandbox.runs_scripts = false;
    sandbox.is_trusted = true;
    confined_run(sandbox, renewal_probe);
}

static void test_system_files_are_renewable_if_etc_has_a_hidden_path(void **state)
{
    const struct texts outside = texts_of(NAMES("/etcetera", "/var/lib/pawl")),
                       inside = texts_of(NAMES("/etcetera", "/etc/pawl-absent/secret", "/var"));
    struct texts files = {0};
    (void)state;

    sandbox_list_system_files(&(struct sandbox){.hidden = &outside}, &arena, &files);
    assert_false(texts_contain(&files, "/etc/hosts"));
    sandbox_list_system_files(&(struct sandbox){.hidden = &inside}, &arena, &files);
    assert_true(texts_contain(&files, "/etc/hosts") && texts_contain(&files, "/etc/passwd"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_paths_are_compared_by_whole_names),
        cmocka_unit_test(test_a_path_is_resolved_even_if_it_is_missing),
        cmocka_unit_test(test_a_child_gets_its_attachments_directory_and_variables),
        cmocka_unit_test(test_a_sandbox_applies_every_path_of_its_lists),
        cmocka_unit_test(test_a_sandbox_limits_system_calls),
        cmocka_unit_test(test_scripts_inherit_no_descriptor_and_end_with_their_part),
        cmocka_unit_test(test_a_renewable_file_is_readable_by_its_name),
        cmocka_unit_test(test_system_files_are_renewable_if_etc_has_a_hidden_path),
        cmocka_unit_test(test_a_log_keeps_every_line),
    };
    directory_renew();
    const int failures = cmocka_run_group_tests(tests, NULL, NULL);

    directory_remove();
    arena_done(&arena);
    return failures;
}
