#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <cmocka.h>

#include "node/settings.h"

static const char *const path = "settings-test.yaml";

static enum pawl_error read_text(struct settings *settings, const char *text,
                                 struct pawl_diag *diag)
{
    FILE *file = fopen(path, "w");
    assert_non_null(file);
    assert_true(fputs(text, file) >= 0);
    assert_int_equal(fclose(file), 0);
    const enum pawl_error error = settings_read(settings, path, diag);
    assert_int_equal(unlink(path), 0);
    return error;
}

static void test_settings_option_wins_over_file_and_file_over_preset(void **state)
{
    struct settings settings;
    struct buffer text = {0};
    (void)state;
    settings_begin(&settings);
    assert_int_equal(settings_option(&settings, SETTING_NUMBER_OF_name, "by-option", NULL), 0);
    assert_int_equal(
        read_text(&settings, "# a node\nname: by-file\ndata: /x\n\ndebug: true\n", NULL), 0);
    assert_string_equal(settings.options.name, "by-option");
    assert_string_equal(settings.options.data_path, "/x");
    assert_string_equal(settings.options.client_address, "127.0.0.1:4770");
    assert_true(settings.options.is_debug);
    settings_write(&settings, &text);
    buffer_append(&text, "", 1);
    assert_non_null(strstr((const char *)text.data, "name: \"by-option\" # option\n"));
    assert_non_null(strstr((const char *)text.data, "data: \"/x\" # line 3\n"));
    assert_non_null(strstr((const char *)text.data, "client: \"127.0.0.1:4770\" # preset\n"));
    buffer_done(&text);
    arena_done(&settings.arena);
}

static void test_settings_what_is_written_reads_back(void **state)
{
    struct settings settings, again;
    struct buffer text = {0}, second = {0};
    (void)state;
    settings_begin(&settings);
    settings_begin(&again);
    assert_int_equal(settings_option(&settings, SETTING_NUMBER_OF_name, "a \"b\": # c", NULL), 0);
    assert_int_equal(settings_option(&settings, SETTING_NUMBER_OF_join, "a:1,[::1]:2", NULL), 0);
    settings_write(&settings, &text);
    buffer_append(&text, "", 1);
    assert_int_equal(read_text(&again, (const char *)text.data, NULL), 0);
    assert_string_equal(again.options.name, settings.options.name);
    assert_string_equal(again.options.join, settings.options.join);
    buffer_done(&text);
    buffer_done(&second);
    arena_done(&again.arena);
    arena_done(&settings.arena);
}

static void test_settings_mistake_in_file_is_refused_with_its_place(void **state)
{
    static const struct {
        const char *text, *problem;
    } cases[] = {
        {"data: /x\nnme: n1\n", ":2:1: unknown key 'nme'; did you mean 'name'?"},
        {"data: /x\nfrobnicate: 1\n", ":2:1: unknown key 'frobnicate'"},
        {"name: 7\n", ":1:7: name must be a string; put it in quotes"},
        {"name:\n", ":1:6: name must be a string; put it in quotes"},
        {"data: /x\n\ndebug: yes\n", ":3:8: debug must be true or false"},
        {"peer: \"4771\"\n", ":1:7: peer is not an address like"},
        {"peer: \":4771\"\n", ":1:7: peer is not an address like"},
        {"peer: 'n1:65536'\n", ":1:7: peer is not an address like"},
        {"peer: '0.0.0.0:4771'\n",
         ":1:7: peer is not an address that other machines can connect to"},
        {"client: '[::]:4770'\n",
         ":1:9: client is not an address that other machines can connect to"},
        {"listen-peer: '4771'\n", ":1:14: listen-peer is not an address like"},
        {"name: \"a\\0b\"\n", ":1:7: name contains a zero byte"},
        {"election-timeout: 300\n", ":1:19: election-timeout is not a duration"},
        {"election-timeout: '300'\n", ":1:19: election-timeout is not a duration"},
        {"flush-interval: 0.5ms\n", ":1:17: flush-interval is not a duration"},
        {"worker-lease: -PT10S\n", ":1:15: worker-lease is not a duration"},
        {"worker-lease: 50d\n", ":1:15: worker-lease is not a duration"},
        {"max-cluster-version: 15\n",
         ":1:22: max-cluster-version is not a cluster version that this release can hold: 16"},
        {"max-cluster-version: 111\n", ":1:22: max-cluster-version is not a cluster version"},
        {"max-cluster-version: 0.3.0\n", ":1:22: max-cluster-version is not a cluster version"},
        {"max-cluster-version: true\n", ":1:22: max-cluster-version is not a cluster version"},
        {"name: a\nname: b\n", ":2:1: "},
        {"- name\n", ":1:1: expected lines like"},
        {"{\"name\": \"n1\", \"pear\": \"\"}", ":1:16: unknown key 'pear'; did you mean 'peer'?"},
        {"\tname: a\n", ":1:1: "},
    };
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct settings settings;
        struct pawl_diag diag = {0};
        settings_begin(&settings);
        assert_int_equal(read_text(&settings, cases[i].text, &diag), PAWL_E_INVALID);
        assert_memory_equal(diag.text, path, strlen(path));
        assert_memory_equal(diag.text + strlen(path), cases[i].problem, strlen(cases[i].problem));
        arena_done(&settings.arena);
    }
}

static void test_settings_file_of_comments_changes_nothing(void **state)
{
    struct settings settings;
    (void)state;
    settings_begin(&settings);
    assert_int_equal(read_text(&settings, "# name: n7\n", NULL), PAWL_OK);
    assert_string_equal(settings.options.name, "n1");
    arena_done(&settings.arena);
}

static void test_settings_file_that_is_missing_or_endless_is_refused(void **state)
{
    struct settings settings;
    (void)state;
    settings_begin(&settings);
    assert_int_equal(settings_read(&settings, "no-such-file.yaml", NULL), PAWL_E_IO);
    assert_int_equal(settings_read(&settings, "/", NULL), PAWL_E_IO);
    assert_int_equal(settings_read(&settings, "/dev/zero", NULL), PAWL_E_LIMIT);
}

static void test_settings_timing_has_its_defaults_and_reads_back(void **state)
{
    const struct timing defaults = {300, 50, 10000, 200}, tuned = {1500, 100, 90000, 1000};
    struct settings settings, again;
    struct buffer text = {0};
    (void)state;
    settings_begin(&settings);
    settings_begin(&again);
    assert_memory_equal(&settings.options.timing, &defaults, sizeof defaults);
    assert_int_equal(read_text(&settings,
                               "election-timeout: 1.5s\nheartbeat-interval: 100ms\n"
                               "worker-lease: 1m30s\nflush-interval: PT1S\n",
                               NULL),
                     PAWL_OK);
    settings_write(&settings, &text);
    buffer_append(&text, "", 1);
    assert_int_equal(read_text(&again, (const char *)text.data, NULL), PAWL_OK);
    assert_memory_equal(&again.options.timing, &tuned, sizeof tuned);
    buffer_done(&text);
    arena_done(&again.arena);
    arena_done(&settings.arena);
}

static void test_settings_timing_is_checked_alone_and_together(void **state)
{
    static const struct {
        struct timing timing;
        const char *problem; /* NULL: valid */
    } cases[] = {
        {{200, 50, 5000, 10}, NULL},
        {{30000, 500, 600000, 2000}, NULL},
        {{2500, 10, 5000, 200}, NULL},
        {{199, 10, 10000, 200}, "election-timeout is 199ms"},
        {{30001, 50, 600000, 200}, "election-timeout is 30001ms"},
        {{300, 9, 10000, 200}, "heartbeat-interval is 9ms"},
        {{3000, 501, 10000, 200}, "heartbeat-interval is 501ms"},
        {{300, 50, 4999, 200}, "worker-lease is 4999ms"},
        {{300, 50, 600001, 200}, "worker-lease is 600001ms"},
        {{300, 50, 10000, 0}, "flush-interval is 0ms"},
        {{300, 50, 10000, 2001}, "flush-interval is 2001ms"},
        {{300, 76, 10000, 200}, "set election-timeout to at least 304ms"},
        {{5001, 50, 10000, 200}, "set worker-lease to at least 10002ms"},
    };
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct pawl_diag diag = {0};
        const char *problem = cases[i].problem;
        assert_int_equal(timing_check(&cases[i].timing, &diag),
                         problem != NULL ? PAWL_E_INVALID : PAWL_OK);
        assert_true(problem == NULL || strstr(diag.text, problem) != NULL);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_settings_option_wins_over_file_and_file_over_preset),
        cmocka_unit_test(test_settings_what_is_written_reads_back),
        cmocka_unit_test(test_settings_mistake_in_file_is_refused_with_its_place),
        cmocka_unit_test(test_settings_file_of_comments_changes_nothing),
        cmocka_unit_test(test_settings_file_that_is_missing_or_endless_is_refused),
        cmocka_unit_test(test_settings_timing_has_its_defaults_and_reads_back),
        cmocka_unit_test(test_settings_timing_is_checked_alone_and_together),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
