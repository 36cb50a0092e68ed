/* What a cluster is busy with, and what of a text fits into a terminal. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "programs/cli/admin/glance.h"
#include "programs/common/shell/screen.h"
#include "proto/text/json.h"

static struct bytes read(const char *text, struct buffer *out)
{
    assert_int_equal(json_read(bytes_string(text), NULL, out, NULL), PAWL_OK);
    return buffer_bytes(out);
}

static void has(const struct glance_sources *sources, const char *const *wanted)
{
    struct buffer glance = {0}, json = {0};
    glance_make(sources, &glance);
    json_write(buffer_bytes(&glance), JSON_COMPACT, &json);
    buffer_append(&json, "", 1);
    for (; *wanted != NULL; wanted++)
        if (strstr((const char *)json.data, *wanted) == NULL)
            fail_msg("no %s in %s", *wanted, (const char *)json.data);
    buffer_done(&glance);
    buffer_done(&json);
}

static void test_glance_of_nothing_says_that_nothing_is_known(void **state)
{
    (void)state;
    const struct glance_sources nothing = {.namespace_name = "shop", .trouble = "nobody answers"};
    static const char *const wanted[] = {
        "\"leader\":null",         "\"problems\":[\"nobody answers\"]",
        "\"stepsPerSecond\":null", "\"steps\":null",
        "\"workflowsOpen\":null",  NULL};
    has(&nothing, wanted);
}

/* One node was started anew, one is gone, and one was not there before. */
static void test_glance_counts_what_is_done_a_second(void **state)
{
    struct buffer texts[2] = {{0}};
    (void)state;
    const struct glance_sources sources = {
        .before = read("{\"nodes\":[{\"node\":1,\"stepsCompleted\":100},"
                       "{\"node\":2,\"stepsCompleted\":50},{\"node\":3,\"stepsCompleted\":9}]}",
                       &texts[0]),
        .report = read("{\"nodes\":[{\"node\":1,\"stepsCompleted\":130},"
                       "{\"node\":2,\"stepsCompleted\":5},{\"node\":3,\"stepsCompleted\":null},"
                       "{\"node\":4,\"stepsCompleted\":1000}]}",
                       &texts[1]),
        .between_ms = 2000,
        .namespace_name = "shop",
        .trouble = ""};
    static const char *const wanted[] = {"\"stepsPerSecond\":17.5", "\"startedPerSecond\":0",
                                         "\"problems\":[]", NULL};
    has(&sources, wanted);
    buffer_done(&texts[0]);
    buffer_done(&texts[1]);
}

static void test_glance_puts_who_waits_beside_who_serves(void **state)
{
    struct buffer texts[3] = {{0}};
    (void)state;
    const struct glance_sources sources = {
        .steps = read("{\"steps\":[{\"type\":\"a\",\"waiting\":1,\"since\":"
                      "\"1970-01-01T00:01:00.500Z\"},{\"type\":\"b\",\"waiting\":7,"
                      "\"areMore\":true,\"since\":\"1970-01-01T00:00:10.000Z\"}]}",
                      &texts[0]),
        .workers = read("{\"workers\":[{\"types\":[\"a\",\"c\"],\"taken\":2,\"free\":1},"
                        "{\"types\":[\"a\"],\"taken\":1,\"free\":0}]}",
                        &texts[1]),
        .limits = read("{\"limits\":[{\"type\":\"b\",\"heldBy\":\"breaker\"},{\"type\":\"d\","
                       "\"heldBy\":null}]}",
                       &texts[2]),
        .now_s = 70,
        .namespace_name = "shop",
        .trouble = ""};
    static const char *const wanted[] = {
        "\"steps\":[{\"type\":\"b\",\"waiting\":7,\"areMore\":true,\"waitingSeconds\":60,"
        "\"taken\":0,\"free\":0,\"workers\":0,\"heldBy\":\"breaker\"},"
        "{\"type\":\"a\",\"waiting\":1,\"areMore\":false,\"waitingSeconds\":10,"
        "\"taken\":3,\"free\":1,\"workers\":2,\"heldBy\":null},"
        "{\"type\":\"c\",\"waiting\":0,\"areMore\":false,\"waitingSeconds\":null,"
        "\"taken\":2,\"free\":1,\"workers\":1,\"heldBy\":null}]",
        NULL};
    has(&sources, wanted);
    buffer_done(&texts[0]);
    buffer_done(&texts[1]);
    buffer_done(&texts[2]);
}

static void test_screen_shows_what_fits(void **state)
{
#define NEXT "\n\x1b[K"
    static const struct {
        const char *text;
        struct screen_size size;
        const char *wanted;
    } rows[] = {
        {"", {5, 9, false}, ""},
        {"one\ntwo\n\nthree\n", {4, 9, false}, "one" NEXT "two" NEXT NEXT "three"},
        {"one\ntwo\n\nthree\n", {4, 3, false}, "one" NEXT "two" NEXT NEXT "thr"},
        {"h\xc3\xa4nsel\n", {4, 2, false}, "h\xc3\xa4"},
        {"a\nb\nc\nd\n\ne\nf\n", {5, 10, false}, "a" NEXT "... 3 more" NEXT NEXT "e" NEXT "f"},
        {"a\n\nb\n\nc\n", {3, 9, false}, "a" NEXT NEXT "b"},
        {"a\nproblem: b\n", {3, 99, true}, "\x1b[1ma\x1b[0m" NEXT "\x1b[31mproblem: b\x1b[0m"},
    };
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        struct buffer out = {0};
        screen_fit(bytes_string(rows[i].text), &rows[i].size, &out);
        buffer_append(&out, "", 1);
        assert_memory_equal(out.data, "\x1b[K", 3); /* the first line is cleared as well */
        assert_string_equal((const char *)out.data + 3, rows[i].wanted);
        buffer_done(&out);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_glance_of_nothing_says_that_nothing_is_known),
        cmocka_unit_test(test_glance_counts_what_is_done_a_second),
        cmocka_unit_test(test_glance_puts_who_waits_beside_who_serves),
        cmocka_unit_test(test_screen_shows_what_fits),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
