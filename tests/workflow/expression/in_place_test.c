/* A `reduce` or `foreach` changes its state in place, which saves work and changes no result. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "proto/base/limits.h"
#include "workflow/expression/expression.h"

#define COUNT_OF(array) (sizeof(array) / sizeof *(array))

struct outcome {
    enum pawl_error error;
    struct bytes value;
    uint64_t spent;
};

static struct outcome evaluate(struct arena *arena, const char *format, ...)
{
    const struct expression *expression;
    struct pawl_diag diag;
    char text[1000];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    if (expression_compile(bytes_string(text), nullptr, arena, &expression, &diag) != PAWL_OK)
        fail_msg("%s: %s", text, diag.text);

    uint64_t fuel = HEAVY_FUEL;
    struct outcome outcome = {};
    const struct expression_context context = {
        .input = value_null, .fuel = &fuel, .arena = arena, .arena_bytes_max = HEAVY_ARENA_MAX};
    outcome.error = expression_evaluate(expression, &context, &outcome.value, nullptr, &diag);
    outcome.spent = HEAVY_FUEL - fuel;
    return outcome;
}

/* Some stages make stores of the edit. The others keep, repeat or revisit those stores. */
static const char *const stages[] = {
    ".n += $x",
    ".a.n += 1",
    ".a.b.n = $x",
    ".l[0] += 1",
    ".l += [$x]",
    ".[\"k\\($x % 2)\"] |= [.]",
    ".copy = .a",
    ".copy = [.a, .l]",
    ".copy = (.a + {m: 1})",
    ".copy = (.a | del(.n))",
    ".copy = {a: (.a | .z = 1)}",
    ".copy = (. | {a, l} | .l |= .[0:])",
    ".copy |= {old: .}",
    ".copy.n = $x",
    ".a |= {b: ., c: .}",
    ".a //= {n: 0}",
    ".copy //= .a",
    ".n = (.n + 1, .n + 2)",
    ".a.n += (1, 10)",
    "(.a.n, .n) += 1",
    ".a.n |= (. + 1, . + 2)",
    ".n |= empty",
    ".n += (.a.n? // 1)",
    ". + {n: $x}",
    ". + {copy: .a}",
    ". + ({n: (.n + 1)}, {m: .n})",
    ". * {a: {n: $x, \"k\\($x)\": 1}}",
    ". * {copy: .a}",
    ". * ({a: {n: (.a.n + 1)}}, {m: .a.n})",
    "(.a as $old | . * {a: {b: {n: 9}, z: 1}} | .a.n += 1 | .copy = $old)",
    "setpath([\"a\", \"n\"]; $x)",
    "setpath([\"copy\"]; .a)",
    "setpath([\"n\"]; .n + (1, 2))",
    "(. as $old | .a.n += 1 | .m = $old.a.n)",
    "(.a as $old | setpath([\"a\", \"n\"]; 9) | . + {m: $old.n})",
    "(.a as $old | .a.n += 1 | .copy = $old)",
    "if (true, false) then .a.n += 1 else .m = .a.n end",
    "((1, 2) as $y | .a.n += $y | ($y | select(. == 1)) as $z | .)",
    "reduce $all[] as $y (.; .a.n += $y)",
    "reduce .l[] as $y (.; .l[1] += $y)",
    ".m = (reduce $all[] as $y (.; .a.n += $y) | .a.n)",
    ". = $start",
    ".copy = path(.l[.r])",
    ".r.end = $x",
    "(. as $old | . + {n: 9} | . + {m: $old.n})",
};

static void the_result_is_that_of_copying(void **)
{
    static const char program[] = "{n: 0, a: {n: 0, b: {n: 0}}, l: [1, 2], r: {start: 0, end: 1}} "
                                  "as $start | [1, 2, 3] as $all | "
                                  "[reduce $all[] as $x ($start; .a.n += 1 | %s | %s %s), $start]";
    struct arena arena = {};
    size_t failed_count = 0;

    for (size_t i = 0; i < COUNT_OF(stages); i++)
        for (size_t k = 0; k < COUNT_OF(stages); k++) {
            /* No update with a comma is linear. */
            const struct outcome copied =
                evaluate(&arena, program, stages[i], stages[k], "| (., empty)");
            const struct outcome edited = evaluate(&arena, program, stages[i], stages[k], "");
            if (edited.error != copied.error || !bytes_equal(edited.value, copied.value))
                fail_msg("%s | %s", stages[i], stages[k]);
            failed_count += copied.error != PAWL_OK;
            arena_reset(&arena);
        }
    arena_done(&arena);
    assert_true(failed_count < COUNT_OF(stages) * COUNT_OF(stages) / 10);
}

static void each_output_of_a_foreach_is_that_of_copying(void **)
{
    static const char *const extracts[] = {
        ".",
        ".n",
        ".a",
        ".l",
        "{state: .}",
        "[.a, .l, .copy]",
        ".a.b, .n, .l[0:1]",
        ".wide",
        ".[]",
        "to_entries",
        "map_values(.)",
        "[..]",
        ". + {z: 1} | length",
        ".a + {z: 1}",
        ".a.n = 7 | .a",
        "reduce $all[] as $y (.; .a.n += $y) | .a",
        "foreach $all[] as $y (.; .a.n += $y; .a)",
        "path(.l[.r])",
        "try error(.a) catch .",
        "select($x == 2)",
        "if $x == 2 then error(.a) else .a end",
    };
    static const char program[] =
        "{n: 0, a: {n: 0, b: {n: 0}}, l: [1, 2], r: {start: 0, end: 1}, wide: [range(40)]} as "
        "$start | [1, 2, 3] as $all | [try foreach $all[] as $x ($start; .a.n += 1 | "
        ".wide[0] += 1 | %s %s; %s) catch ., $start]";
    struct arena arena = {};

    for (size_t i = 0; i < COUNT_OF(stages); i++)
        for (size_t k = 0; k < COUNT_OF(extracts); k++) {
            const struct outcome copied =
                evaluate(&arena, program, stages[i], "| (., empty)", extracts[k]);
            const struct outcome edited = evaluate(&arena, program, stages[i], "", extracts[k]);
            if (edited.error != PAWL_OK || !bytes_equal(edited.value, copied.value))
                fail_msg("%s; %s", stages[i], extracts[k]);
            arena_reset(&arena);
        }
    arena_done(&arena);
}

static void assert_linear(const char *kind, const char *fold)
{
    static const char program[] = "[range(%d) | . %% %d | {c: \"c\\(.)\", p: .} | .lines = [.]] | "
                                  "[%s .[] as $x (%s)] | length";
    struct arena arena = {};
    const struct outcome few = evaluate(&arena, program, 1000, 100, kind, fold);
    const struct outcome many = evaluate(&arena, program, 10000, 1000, kind, fold);
    if (few.error != PAWL_OK || many.error != PAWL_OK || many.spent > 11 * few.spent)
        fail_msg("%s: %llu units, and %llu for a tenth", fold, (unsigned long long)many.spent,
                 (unsigned long long)few.spent);
    arena_done(&arena);
}

static void a_foreach_with_small_outputs_is_linear(void **)
{
    static const char *const folds[] = {
        "{}; .[$x.c] += $x.p; .[$x.c]",
        "{}; .[$x.c] += $x.p; $x + {total: .[$x.c]}",
        "{}; .[$x.c] += [$x.p]; .[$x.c]",
        "{}; .[$x.c] += 1; select(.[$x.c] == 1) | $x",
        "{}; .by[$x.c].n += 1 | .by[$x.c].sum += $x.p; .by[$x.c]",
        "{}; . * {($x.c): {p: $x.p}}; {($x.c): .[$x.c]}",
        "[]; .[$x.p] += 1; .[$x.p]",
    };
    for (size_t i = 0; i < COUNT_OF(folds); i++)
        assert_linear("foreach", folds[i]);
}

static void the_work_grows_only_with_the_records(void **)
{
    static const char *const folds[] = {
        "{}; .[$x.c] += $x.p",
        "{}; .[$x.c] = .[$x.c] + $x.p",
        "{}; .[$x.c] |= (. // 0) + $x.p",
        "{}; .[$x.c] += [$x.p]",
        "{}; .[$x.c] = (.[$x.c] // []) + [$x.p]",
        "{}; .[$x.c? // \"none\"] += ($x.p? // 0)",
        "{}; .by[$x.c] //= {n: 0} | .by[$x.c].n += 1 | .total += $x.p",
        "{}; $x.c as $c | if $x.p > 0 then .[$c] += ([$x.p] | map(. * 2) | add) else . end",
        "{}; . + {($x.c): (.[$x.c] + $x.p)}",
        "{}; . * {($x.c): {p: $x.p}}",
        "{}; setpath([$x.c]; .[$x.c] + $x.p)",
        "{}; reduce $x.lines[] as {$c} (.; .[$c] += 1)",
        "[]; .[$x.p] += 1",
        "\"\"; . + $x.c + \",\"",
    };
    for (size_t i = 0; i < COUNT_OF(folds); i++)
        assert_linear("reduce", folds[i]);
}

static void add_does_not_copy_for_a_repeated_key(void **)
{
    struct arena arena = {};
    const struct outcome outcome = evaluate(
        &arena, "[range(10000) | {\"c\\(. %% 1000)\": .}] | [add.c7, .[7].c7] == [9007, 7]");
    assert_int_equal(outcome.error, PAWL_OK);
    assert_true(bytes_equal(outcome.value, BYTES_LITERAL("\xc3")));
    arena_done(&arena);
}

static void a_string_keeps_its_older_forms(void **)
{
    struct arena arena = {};
    const struct outcome outcome = evaluate(
        &arena,
        "(\"a\" * 300 + \"b\") as $s | [$s + \"c\", $s + \"d\", $s, ($s + \"e\" | . + .)] | "
        "map(.[300:303]) == [\"bc\", \"bd\", \"b\", \"bea\"]");
    assert_int_equal(outcome.error, PAWL_OK);
    assert_true(bytes_equal(outcome.value, BYTES_LITERAL("\xc3")));
    arena_done(&arena);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_result_is_that_of_copying),
        cmocka_unit_test(each_output_of_a_foreach_is_that_of_copying),
        cmocka_unit_test(a_foreach_with_small_outputs_is_linear),
        cmocka_unit_test(the_work_grows_only_with_the_records),
        cmocka_unit_test(add_does_not_copy_for_a_repeated_key),
        cmocka_unit_test(a_string_keeps_its_older_forms),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
