/* The way into a cluster: from where it is taken, and which files are refused. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "client/lib/access.h"
#include "client/pawl.h"

#define KEYS                                                                                       \
    "?cluster=AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8"                                         \
    "&secret=AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8"

static char home[] = "/tmp/pawl-access.XXXXXX";

/* Replaces the socket of a node that may be installed on this machine. */
static int local_socket_errno = ENOENT;

int __real_lstat(const char *path, struct stat *file);
int __wrap_lstat(const char *path, struct stat *file);

int __wrap_lstat(const char *path, struct stat *file)
{
    if (strcmp(path, "/var/lib/pawl/pawl.sock") != 0)
        return __real_lstat(path, file);
    errno = local_socket_errno;
    return -1;
}

static const char *in_home(const char *name)
{
    static char path[256];
    snprintf(path, sizeof path, "%s/%s", home, name);
    return path;
}

static const char *file_write(const char *name, const char *text, mode_t mode)
{
    const char *path = in_home(name);
    unlink(path);
    const int fd = open(path, O_WRONLY | O_CREAT | O_EXCL, mode);
    assert_int_equal(write(fd, text, strlen(text)), strlen(text));
    assert_int_equal(fchmod(fd, mode), 0);
    close(fd);
    return path;
}

static void finds(const char *given, const char *nodes)
{
    struct access access;
    struct pawl_diag diag = {0};
    if (access_find(given, &access, &diag) != PAWL_OK)
        fail_msg("%s", diag.text);
    assert_string_equal(access.socket[0] != '\0' ? access.socket : access.line.nodes, nodes);
}

static void refuses(const char *given, enum pawl_error expected, const char *words)
{
    struct access access;
    struct pawl_diag diag = {0};
    assert_int_equal(access_find(given, &access, &diag), expected);
    if (strstr(diag.text, words) == NULL)
        fail_msg("%s", diag.text);
    assert_null(strstr(diag.text, "AAEC"));
}

static void test_access_given_is_a_line_or_a_private_file(void **state)
{
    (void)state;
    finds("pawl://a:1" KEYS, "a:1");
    finds(file_write("own", "pawl://b:1" KEYS "\n", 0600), "b:1");
    finds(file_write("own", "pawl://b:1" KEYS, 0400), "b:1");
    finds(file_write("group", "pawl://b:1" KEYS, 0440), "b:1");
    refuses(file_write("all", "pawl://b:1" KEYS, 0444), PAWL_E_INVALID, "chmod 600");
    refuses(file_write("own", "pawl://b:1" KEYS, 0640), PAWL_E_INVALID, "chmod 600");
    refuses(file_write("own", "pawl://b:1" KEYS, 0604), PAWL_E_INVALID, "chmod 600");
    refuses(file_write("own", "", 0600), PAWL_E_INVALID, "starts with pawl://");
    refuses(file_write("own", "pawl://b:1" KEYS "\npawl://a:1" KEYS, 0600), PAWL_E_INVALID,
            "malformed");
    refuses(in_home("missing"), PAWL_E_INVALID, "No such file");
    refuses(home, PAWL_E_INVALID, "neither a file nor");
    refuses("/dev/null", PAWL_E_INVALID, "neither a file nor");
}

static void test_access_connection_string_may_be_quoted_and_is_never_printed(void **state)
{
    (void)state;
    finds("\"pawl://a:1" KEYS "\"", "a:1");
    finds(file_write("own", "'pawl://b:1" KEYS "'\r\n", 0600), "b:1");
    refuses("\"pawl://a:1" KEYS, PAWL_E_INVALID, "starts with pawl://");
    refuses("PAWL_CONNECTION=pawl://a:1" KEYS, PAWL_E_INVALID, "starts with pawl://");
    refuses("a:1" KEYS, PAWL_E_INVALID, "starts with pawl://");
    refuses("pawl1AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8", PAWL_E_INVALID, "pawl1***");
    refuses("a:1,b:1", PAWL_E_INVALID, "needs a credential");
}

static void test_access_inaccessible_local_socket_is_not_called_missing(void **state)
{
    (void)state;
    local_socket_errno = EACCES;
    refuses(NULL, PAWL_E_NOT_FOUND, "run the command as the node's user");
    local_socket_errno = ENOENT;
}

static void test_access_file_of_another_user_is_refused(void **state)
{
    (void)state;
    const char *path = file_write("own", "pawl://b:1" KEYS, 0600);
    if (chown(path, 4711, 4711) != 0) {
        print_message("%s: skipped: needs root to change the owner of a file\n", __func__);
        skip();
    }
    refuses(path, PAWL_E_INVALID, "belongs to another user");
}

static void test_access_socket_is_known_by_its_kind(void **state)
{
    (void)state;
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    strcpy(address.sun_path, in_home("pawl.sock"));
    const int fd = socket(AF_UNIX, SOCK_STREAM, 0);
    assert_int_equal(bind(fd, (struct sockaddr *)&address, sizeof address), 0);
    finds(address.sun_path, address.sun_path);
    assert_int_equal(chdir(home), 0);
    finds("pawl.sock", address.sun_path);
    finds("./pawl.sock", address.sun_path);
    char *const folder = strdup(in_home("a-folder-with-a-name-that-leaves-too-little-room-for-the-"
                                        "path-of-any-socket-that-is-in-it-whatever-its-name"));
    char path[256];
    snprintf(path, sizeof path, "%s/s", folder);
    assert_int_equal(mkdir(folder, 0700), 0);
    assert_int_equal(rename(address.sun_path, path), 0);
    refuses(path, PAWL_E_INVALID, "at most 107 bytes");
    free(folder);
    close(fd);
}

/* What is nearest to the program comes first. */
static void test_access_without_being_given_is_looked_for(void **state)
{
    (void)state;
    refuses(NULL, PAWL_E_NOT_FOUND, "no connection is configured");
    assert_int_equal(mkdir(in_home(".config"), 0700), 0);
    assert_int_equal(mkdir(in_home(".config/pawl"), 0700), 0);
    file_write("shop", "pawl://c:1" KEYS, 0600);
    assert_int_equal(symlink("../../shop", in_home(".config/pawl/context")), 0);
    finds(NULL, "c:1");
    setenv("PAWL_CONNECTION", "pawl://d:1" KEYS, 1);
    finds(NULL, "d:1");
    finds("pawl://a:1" KEYS, "a:1");
    setenv("PAWL_CONNECTION", "nowhere", 1);
    refuses(NULL, PAWL_E_INVALID, "PAWL_CONNECTION: cannot open nowhere");
    setenv("PAWL_CONNECTION", "", 1);
    finds(NULL, "c:1");
    unlink(in_home("shop"));
    refuses(NULL, PAWL_E_INVALID, "pawl context use");
    setenv("XDG_CONFIG_HOME", in_home("elsewhere"), 1);
    refuses(NULL, PAWL_E_NOT_FOUND, "no connection is configured");
}

static int setup(void **state)
{
    (void)state;
    unsetenv("XDG_CONFIG_HOME");
    unsetenv("PAWL_CONNECTION");
    return mkdtemp(home) == NULL || setenv("HOME", home, 1) != 0;
}

static int teardown(void **state)
{
    char command[64];
    (void)state;
    snprintf(command, sizeof command, "rm -r %s", home);
    return chdir("/") != 0 || system(command) != 0;
}

static void test_public_connection_needs_and_shows_no_secret(void **state)
{
    (void)state;
#define KEY_TEXT "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8"
    static const char without[] = "pawl://a:1,b:2/shop?cluster=" KEY_TEXT;
    char path[] = "/tmp/pawl-public.XXXXXX", out[PAWL_CONNECTION_BYTES];
    const int fd = mkstemp(path);
    assert_int_equal(fchmod(fd, 0644), 0);
    dprintf(fd, "%s", without);
    assert_int_equal(pawl_connection_public(path, out, sizeof out, NULL), PAWL_OK);
    assert_string_equal(out, without);
    assert_int_equal(pawl_connection_public(without, out, sizeof without - 1, NULL), PAWL_E_LIMIT);
    dprintf(fd, "&secret=%s", KEY_TEXT);
    assert_int_equal(pawl_connection_public(path, out, sizeof out, NULL), PAWL_E_INVALID);
    assert_int_equal(fchmod(fd, 0600), 0);
    assert_int_equal(pawl_connection_public(path, out, sizeof out, NULL), PAWL_OK);
    assert_string_equal(out, without);
    close(fd);
    unlink(path);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_public_connection_needs_and_shows_no_secret),
        cmocka_unit_test(test_access_given_is_a_line_or_a_private_file),
        cmocka_unit_test(test_access_connection_string_may_be_quoted_and_is_never_printed),
        cmocka_unit_test(test_access_inaccessible_local_socket_is_not_called_missing),
        cmocka_unit_test(test_access_file_of_another_user_is_refused),
        cmocka_unit_test(test_access_socket_is_known_by_its_kind),
        cmocka_unit_test(test_access_without_being_given_is_looked_for),
    };
    return cmocka_run_group_tests(tests, setup, teardown);
}
