#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cmocka.h>

#include "runtime/file.h"

static char folder[64], path[80];
static struct buffer content;
static struct pawl_diag diag;

static int set_up(void **state)
{
    (void)state;
    snprintf(folder, sizeof folder, "/tmp/pawl-file-XXXXXX");
    assert_non_null(mkdtemp(folder));
    snprintf(path, sizeof path, "%s/file", folder);
    return 0;
}

static int tear_down(void **state)
{
    (void)state;
    buffer_done(&content);
    (void)unlink(path);
    return rmdir(folder);
}

static void file_write(size_t size)
{
    FILE *file = fopen(path, "we");
    assert_non_null(file);
    for (size_t i = 0; i < size; i++)
        fputc((int)(i % 251), file);
    assert_int_equal(fclose(file), 0);
}

static void content_check(size_t size)
{
    assert_int_equal(content.size, size);
    for (size_t i = 0; i < size; i++)
        assert_int_equal(content.data[i], i % 251);
    buffer_done(&content);
}

static void regular_fails(const char *name, const char *reason)
{
    char expected[256];
    snprintf(expected, sizeof expected, "cannot read the key %s: %s", name, reason);
    assert_int_equal(file_read_regular(name, "key", &content, &diag), PAWL_E_INVALID);
    assert_string_equal(diag.text, expected);
    buffer_done(&content);
}

static void test_file_empty_is_read_unless_content_is_required(void **state)
{
    (void)state;
    file_write(0);
    assert_int_equal(file_read(path, 10, &content, &diag), PAWL_OK);
    content_check(0);
    regular_fails(path, "it is empty");
}

static void test_file_missing_or_directory_is_an_error(void **state)
{
    (void)state;
    assert_int_equal(file_read(path, 10, &content, &diag), PAWL_E_IO);
    assert_string_equal(diag.text, "No such file or directory");
    regular_fails(path, "No such file or directory");
    assert_int_equal(file_read(folder, 10, &content, &diag), PAWL_E_IO);
    assert_string_equal(diag.text, "Is a directory");
    regular_fails(folder, "it is not a regular file");
}

static void test_file_limit_is_exact(void **state)
{
    (void)state;
    file_write(5000);
    assert_int_equal(file_read(path, 5000, &content, &diag), PAWL_OK);
    content_check(5000);
    assert_int_equal(file_read(path, 4999, &content, &diag), PAWL_E_LIMIT);
    assert_string_equal(diag.text, "it is larger than 4999 bytes");
    content_check(4999);
    assert_int_equal(file_read_regular(path, "key", &content, &diag), PAWL_OK);
    content_check(5000);
    assert_int_equal(truncate(path, (4 << 20) + 1), 0);
    regular_fails(path, "it is larger than 4 MiB");
    assert_int_equal(file_read("/dev/zero", 1 << 20, &content, &diag), PAWL_E_LIMIT);
}

static void test_file_pipe_is_read_to_its_end(void **state)
{
    char command[128], name[32];
    (void)state;
    file_write(200000);
    snprintf(command, sizeof command, "cat %s", path);
    FILE *pipe = popen(command, "re"); /* NOLINT(bugprone-command-processor) */
    assert_non_null(pipe);
    snprintf(name, sizeof name, "/dev/fd/%d", fileno(pipe));
    assert_int_equal(file_read(name, 1 << 20, &content, &diag), PAWL_OK);
    assert_int_equal(pclose(pipe), 0);
    content_check(200000);
}

static void test_file_regular_does_not_wait_for_a_pipe(void **state)
{
    (void)state;
    assert_int_equal(mkfifo(path, 0600), 0);
    regular_fails(path, "it is not a regular file");
}

static void test_file_change_is_reported_once(void **state)
{
    struct file_version version = {0};
    (void)state;
    assert_false(file_has_changed(path, &version));
    file_write(1);
    assert_true(file_has_changed(path, &version));
    assert_false(file_has_changed(path, &version));
    assert_int_equal(unlink(path), 0);
    assert_true(file_has_changed(path, &version));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_file_empty_is_read_unless_content_is_required, set_up,
                                        tear_down),
        cmocka_unit_test_setup_teardown(test_file_missing_or_directory_is_an_error, set_up,
                                        tear_down),
        cmocka_unit_test_setup_teardown(test_file_limit_is_exact, set_up, tear_down),
        cmocka_unit_test_setup_teardown(test_file_pipe_is_read_to_its_end, set_up, tear_down),
        cmocka_unit_test_setup_teardown(test_file_regular_does_not_wait_for_a_pipe, set_up,
                                        tear_down),
        cmocka_unit_test_setup_teardown(test_file_change_is_reported_once, set_up, tear_down),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
