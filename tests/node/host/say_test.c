#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

#include "node/host/say.h"
#include "runtime/log.h"

enum { LINES = 40000, TEXT_BYTES = 4 << 20 };

static char text[TEXT_BYTES];
static size_t text_bytes;

static void read_some(int from)
{
    const ssize_t count = read(from, text + text_bytes, sizeof text - 1 - text_bytes);
    assert_true(count > 0);
    text_bytes += (size_t)count;
}

static void test_what_others_have_sent_makes_no_line(void **state)
{
    (void)state;
    int ends[2];
    char line[200] = "";
    const int before = dup(STDERR_FILENO);
    assert_int_equal(pipe(ends), 0);
    assert_true(dup2(ends[1], STDERR_FILENO) >= 0);
    say(SAY_INFO, "somebody came", "name=%s", "a\nlevel=error\x1b[31m");
    assert_true(dup2(before, STDERR_FILENO) >= 0);
    assert_true(read(ends[0], line, sizeof line - 1) > 0);
    assert_non_null(strstr(line, "name=a?level=error?[31m\n"));
    close(before);
    close(ends[0]);
    close(ends[1]);
}

static void test_a_value_adds_no_field_to_a_json_line(void **state)
{
    (void)state;
    int ends[2];
    char line[400] = "";
    const int before = dup(STDERR_FILENO);
    assert_int_equal(pipe(ends), 0);
    assert_true(dup2(ends[1], STDERR_FILENO) >= 0);
    log_use_json(true);
    say(SAY_WARNING, "met", "name=%s why=\"%.*s\" id=%s ms=%lld what=inputs empty=%s", "a b=c", 6,
        "\" x=\n\xff cut", "7", -12LL, "");
    log_use_json(false);
    assert_true(dup2(before, STDERR_FILENO) >= 0);
    assert_true(read(ends[0], line, sizeof line - 1) > 0);
    assert_string_equal(strchr(line, ','),
                        ",\"level\":\"warn\",\"msg\":\"met\",\"name\":\"a b=c\","
                        "\"why\":\"\\\" x=\\u000a\\u00ff\",\"id\":\"7\",\"ms\":-12,"
                        "\"what\":\"inputs\",\"empty\":\"\"}\n");
    close(before);
    close(ends[0]);
    close(ends[1]);
}

static void test_nobody_waits_for_who_reads_the_log(void **state)
{
    (void)state;
    int ends[2];
    const int before = dup(STDERR_FILENO);
    assert_int_equal(pipe(ends), 0);
    assert_true(fcntl(ends[1], F_SETPIPE_SZ, 4096) > 0);
    assert_true(dup2(ends[1], STDERR_FILENO) >= 0);
    say_begin();
    for (int i = 0; i < LINES; i++)
        say(SAY_INFO, "one of many", "number=%d", i); /* returns, or this test does not end */
    say_end();                                        /* not for ever either */
    while (strstr(text, "log lines were dropped because standard error was blocked") == NULL) {
        say(SAY_INFO, "one more", "number=%d", LINES);
        read_some(ends[0]);
    }
    assert_non_null(strstr(text, "number=0\n"));
    /* Which lines are dropped depends on when the writer starts. The warning takes their place. */
    const char *warning = strstr(text, "log lines were dropped");
    int kept = 0;
    for (const char *at = text; at < warning; at++)
        kept += *at == '\n';
    char first_dropped[32];
    snprintf(first_dropped, sizeof first_dropped, "number=%d\n", kept);
    assert_in_range(kept, 1, LINES - 1);
    assert_null(strstr(text, first_dropped));
    assert_true(dup2(before, STDERR_FILENO) >= 0);
    close(before);
    close(ends[0]);
    close(ends[1]);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_what_others_have_sent_makes_no_line),
        cmocka_unit_test(test_a_value_adds_no_field_to_a_json_line),
        cmocka_unit_test(test_nobody_waits_for_who_reads_the_log),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
