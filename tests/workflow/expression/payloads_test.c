/* The largest payloads go through every builtin, within what a heavy expression may spend. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "proto/base/limits.h"
#include "proto/value/handle.h"
#include "workflow/expression/expression.h"

/* Each has about 65,000 parts, or nearly as many bytes as a value may have. The first is 7,000
 * records of ten fields. */
static const char *const payloads[] = {
    "[range(7000) | {id: ., sku: \"s\\(.)\", a: 1, b: 2.5, c: 3, d: 4, e: 5, f: 6, g: 7, h: 8}]",
    "[range(65535) | . * 7919 % 65537]",
    "[range(65535) | . * 7919 % 65537 / 7]",
    "[range(65535) | \"customer-\\(. * 7919 % 65537)\"]",
    "[range(32767) | [. * 7919 % 65537]]",
    "[range(32767) | {key: \"customer-\\(. * 7919 % 65537)\", value: .}] | from_entries",
    "[range(7281) | {key: \"k\\(. * 7919 % 65537)\", value: [., 1], note: (\"x\" * 110)}]",
    "\"Gr\\u00fc\\u00dfe, dear one\" * 61000",
};

/* Of builtins that take arguments and whose work grows with their input, and of operators. */
static const char *const programs[] = {
    "IN(.)",
    "IN(.[]; -1)",
    "INDEX(.)",
    "add(.[])",
    "all(true)",
    "any(false)",
    "bsearch(1)",
    "capture(\"(?<a>d..r)\"; \"g\")",
    "contains(\"none\")",
    "contains([-1])",
    "del(.[])",
    "del(.[][]?)",
    "del(.[] | select(tojson | length % 2 == 0))",
    "delpaths([paths])",
    "endswith(.)",
    "flatten(1)",
    "fromstream(tostream)",
    "group_by(.)",
    "gsub(\"dear\"; \"my\")",
    "has(keys[])",
    "index(\"one\")",
    "indices(\"one\")",
    "indices([1])",
    "join(\"\")",
    "last(..)",
    "limit(70000; ..)",
    "ltrimstr(.)",
    "map({a: .})",
    "map_values([.])",
    "match(\"dear\"; \"g\")",
    "max_by(.)",
    "min_by(.)",
    "nth(30000; ..)",
    "path(..)",
    "paths(true)",
    "getpath(paths)",
    "pick(.[])",
    "pick(.[][]?)",
    "recurse(.[]?; true)",
    "rindex(\"one\")",
    "scan(\"d\\\\w+\")",
    "skip(1; ..)",
    "sort_by(.)",
    "split(\",\")",
    "splits(\", *\")",
    "sub(\"one$\"; \"\")",
    "test(\"\\\\d\")",
    "unique_by(.)",
    "walk(.)",
    "with_entries(.value |= [.])",
    "tojson | fromjson",
    "to_entries | . + . | from_entries",
    "INDEX(.[], .[:999][]; .)",
    "explode | implode",
    ". + .",
    ". * .",
    ". == map_values(.)",
    ".[] = 1",
    ".[] |= empty",
    "(.. | numbers) += 1",
    ".[1:]",
    "@csv",
    "@tsv",
    "@sh",
    "@html",
    "@uri",
    "@base64",
    "@base32",
    ".[:700000] | @base64 | @base64d",
};

static enum pawl_error evaluate(const char *text, struct bytes input, struct arena *arena,
                                struct bytes *value_out, struct pawl_diag *diag)
{
    const struct expression *expression;
    const struct heavy_budget budget = heavy_budget_of(value_node_count(input));
    uint64_t fuel = budget.fuel;
    const struct expression_context context = {
        .input = input, .fuel = &fuel, .arena = arena, .arena_bytes_max = budget.arena_bytes};
    assert_int_equal(expression_compile(bytes_string(text), NULL, arena, &expression, diag),
                     PAWL_OK);
    return expression_evaluate(expression, &context, value_out, NULL, diag);
}

static void test_a_limit_error_names_the_limit(void **state)
{
    static const char *const rows[][2] = {
        {"[range(1024)] as $row | [range(1024) | $row]", "the limit is 1048576 bytes"},
        {"[range(2) | \"a\" * 600000]", "its output is too large; the limit is 1048576 bytes"},
        {"[range(2) | \"a\" * 600000] | tojson", "too long; the limit is 1048576 bytes"},
        {"reduce range(65) as $i (0; [.])", "the limit is 64 levels"},
        {"setpath([range(65)]; 1)", "the limit is 64 levels"},
        {"\"[\" * 65 + \"]\" * 65 | fromjson", "more than 64 levels"},
        {"\"a\" | test(\"(\" * 300)", "nests too deeply; the limit is 256"},
    };
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        struct arena arena = {.limit = HEAVY_ARENA_MAX};
        struct pawl_diag diag = {0};
        struct bytes value;
        if (evaluate(rows[i][0], value_null, &arena, &value, &diag) != PAWL_E_LIMIT ||
            strstr(diag.text, rows[i][1]) == NULL)
            fail_msg("%s: %s", rows[i][0], diag.text);
        arena_done(&arena);
    }
}

/* It may fail, as of a wrong type, and may make what is too large for a value. */
static bool is_stopped(const char *program, size_t size, struct bytes payload)
{
    struct arena arena = {.limit = DENSE_ARENA_MAX};
    struct pawl_diag diag;
    struct bytes value;
    char text[128];
    snprintf(text, sizeof text, "(%.*s)? | empty", (int)size, program);
    const bool is_stopped = evaluate(text, payload, &arena, &value, &diag) != PAWL_OK &&
                            strstr(diag.text, "a string grows too long") == NULL;
    if (is_stopped)
        print_error("%s, of %zu bytes: %s\n", text, payload.size, diag.text);
    arena_done(&arena);
    return is_stopped;
}

static void test_largest_payloads_go_through_builtins(void **state)
{
    size_t stopped_count = 0;
    (void)state;
    for (size_t i = 0; i < sizeof payloads / sizeof payloads[0]; i++) {
        struct arena arena = {.limit = HEAVY_ARENA_MAX};
        struct pawl_diag diag;
        struct bytes payload, same;
        if (evaluate(payloads[i], value_null, &arena, &payload, &diag) != PAWL_OK)
            fail_msg("%s: %s", payloads[i], diag.text);
        assert_int_equal(evaluate("map_values(.)? // .", payload, &arena, &same, &diag), PAWL_OK);
        assert_true(bytes_equal(same, payload));
        for (const char *const *name = expression_builtins(); *name != NULL; name++) {
            const char *arity = strstr(*name, "/0");
            if (arity != NULL && strcmp(*name, "combinations/0") != 0)
                stopped_count += is_stopped(*name, (size_t)(arity - *name), payload);
        }
        for (size_t k = 0; k < sizeof programs / sizeof programs[0]; k++)
            stopped_count += is_stopped(programs[k], strlen(programs[k]), payload);
        arena_done(&arena);
    }
    assert_int_equal(stopped_count, 0);
}

static void test_a_million_small_integers_can_be_read(void **state)
{
    static const char *const ordinary[] = {"add",
                                           "max",
                                           "map(. + 1)",
                                           "map(select(. > 50)) | length",
                                           "reverse",
                                           "sort",
                                           "unique",
                                           "reduce .[] as $x ({}; .[$x | tostring] += 1)",
                                           "group_by(. % 2) | map(length)"};
    struct buffer list = {0};
    (void)state;
    pack_array(&list, 1000000);
    for (uint64_t i = 0; i < 1000000; i++)
        pack_unsigned(&list, i * 7919 % 101);
    assert_int_equal(value_check(buffer_bytes(&list), NULL, NULL), PAWL_OK);

    for (size_t i = 0; i < sizeof ordinary / sizeof *ordinary; i++) {
        struct arena arena = {.limit = DENSE_ARENA_MAX};
        struct pawl_diag diag;
        struct bytes value;
        if (evaluate(ordinary[i], buffer_bytes(&list), &arena, &value, &diag) != PAWL_OK)
            fail_msg("%s: %s", ordinary[i], diag.text);
        arena_done(&arena);
    }
    buffer_done(&list);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_a_limit_error_names_the_limit),
                                       cmocka_unit_test(test_a_million_small_integers_can_be_read),
                                       cmocka_unit_test(test_largest_payloads_go_through_builtins)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
