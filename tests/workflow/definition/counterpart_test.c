/* Which task of another version is which. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "proto/text/json.h"
#include "workflow/definition/analysis/counterpart.h"
#include "workflow/tasks/kinds.h"

static struct definition *read_version(const char *version, const char *tasks)
{
    char text[1024];
    struct definition *definition = NULL;
    struct pawl_diag diag = {.line = 0};
    const int size = snprintf(text, sizeof text,
                              "document: { dsl: '1.0.3', namespace: n, name: d, version: '%s' }\n"
                              "do: %s\n",
                              version, tasks);
    assert_in_range(size, 1, sizeof text - 1);
    if (definition_read(bytes_string(text), task_kinds, &definition, &diag) != PAWL_OK)
        fail_msg("%s", diag.text);
    return definition;
}

static uint32_t task_at(const struct definition *definition, const char *pointer)
{
    for (uint32_t i = 1; i < definition->task_count; i++)
        if (bytes_equal(definition->tasks[i]->pointer, bytes_string(pointer)))
            return i;
    fail_msg("there is no %s", pointer);
    return 0;
}

static const char old_tasks[] =
    "[ { a: { do: [] } }, { t: { try: [ { b: { do: [] } } ], "
    "catch: { do: [ { b: { do: [] } }, { c: { do: [] } } ] } } }, { d: { do: [] } } ]";
static const char new_tasks[] =
    "[ { t: { try: [ { x: { do: [] } }, { b: { do: [] } } ], "
    "catch: { do: [ { b: { do: [] } } ] } } }, "
    "{ a: { do: [] } }, { e: { do: [ { c: { do: [] } }, { d: { do: [] } } ] } } ]";

static void test_counterparts_have_the_name_and_the_list(void **state)
{
    (void)state;
    static const struct {
        const char *map, *task, *there; /* NULL: none */
    } cases[] = {
        {"{}", "/do/0/a", "/do/1/a"},
        {"{}", "/do/1/t/try/0/b", "/do/0/t/try/1/b"},
        {"{}", "/do/1/t/catch/do/0/b", "/do/0/t/catch/do/0/b"},
        {"{}", "/do/1/t/catch/do/1/c", NULL},
        {"{}", "/do/2/d", NULL},
        {"{\"d\":\"d\"}", "/do/2/d", "/do/2/e/do/1/d"},
        {"{\"a\":\"/do/2/e/do/0/c\"}", "/do/0/a", "/do/2/e/do/0/c"},
        {"{\"d\":\"a\"}", "/do/0/a", NULL}, /* it is another one's */
        {"{\"t\":\"e\"}", "/do/1/t/try/0/b", NULL},
        {"{\"t\":\"e\",\"/do/1/t/try/0/b\":\"x\"}", "/do/1/t/try/0/b", "/do/0/t/try/0/x"},
    };
    struct definition *from = read_version("1.0.0", old_tasks);
    struct definition *to = read_version("2.0.0", new_tasks);
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct arena arena = {.limit = 0};
        struct buffer map = {0};
        struct counterparts found;
        struct pawl_diag diag = {.line = 0};
        const uint32_t task = task_at(from, cases[i].task);
        const uint32_t there = cases[i].there != NULL ? task_at(to, cases[i].there) : 0;
        assert_int_equal(json_read(bytes_string(cases[i].map), NULL, &map, &diag), PAWL_OK);
        if (counterparts_find(from, to, buffer_bytes(&map), &arena, &found, &diag) != PAWL_OK)
            fail_msg("case %zu: %s", i, diag.text);
        if (found.there[task] != there || (there != 0 && found.back[there] != task))
            fail_msg("case %zu: %s is task %u there", i, cases[i].task, found.there[task]);
        buffer_done(&map);
        arena_done(&arena);
    }
    definition_free(from);
    definition_free(to);
}

static void test_counterparts_that_are_named_must_be_there(void **state)
{
    (void)state;
    static const struct {
        const char *map, *says;
    } cases[] = {
        {"{\"z\":\"a\"}", "version 1.0.0 has no task 'z'"},
        {"{\"a\":\"z\"}", "version 2.0.0 has no task 'z'"},
        {"{\"b\":\"a\"}", "or several with that name"},
        {"{\"a\":1}", "must be a string"},
        {"{\"a\":\"a\",\"d\":\"/do/1/a\"}", "mapped twice"},
        {"{\"a\":\"a\",\"/do/0/a\":\"d\"}", "mapped twice"},
        {"[]", "must be a map"},
    };
    struct definition *from = read_version("1.0.0", old_tasks);
    struct definition *to = read_version("2.0.0", new_tasks);
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct arena arena = {.limit = 0};
        struct buffer map = {0};
        struct counterparts found;
        struct pawl_diag diag = {.line = 0};
        assert_int_equal(json_read(bytes_string(cases[i].map), NULL, &map, &diag), PAWL_OK);
        assert_int_equal(counterparts_find(from, to, buffer_bytes(&map), &arena, &found, &diag),
                         PAWL_E_INVALID);
        if (strstr(diag.text, cases[i].says) == NULL)
            fail_msg("%s: %s", cases[i].map, diag.text);
        buffer_done(&map);
        arena_done(&arena);
    }
    definition_free(from);
    definition_free(to);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_counterparts_have_the_name_and_the_list),
        cmocka_unit_test(test_counterparts_that_are_named_must_be_there),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
