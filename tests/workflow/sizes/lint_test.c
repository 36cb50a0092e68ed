/* Warnings about behaviour, against a model and at the limits of their searches.
 * tests/transcripts/variants/positions.txt has the cases that need no generator. */
#include "tests/workflow/sizes/sizes.h"
#include "tests/workflow/tasks/callers.h"
#include "workflow/definition/definition.h"
#include "workflow/definition/read/finding.h"
#include "workflow/shape/lint/warnings.h"
#include "workflow/tasks/kinds.h"

static size_t warning_count(const char *code, const char *metadata, const char *body)
{
    const struct definition_text source = {
        .source = bytes_string(
            text(DRIVER_HEAD("d", "1.0.0", ", metadata: { %s }") "%s", metadata, body)),
        .check = data_flow_check};
    struct definition *definition;
    struct findings found;
    arena_reset(&driven.arena);
    assert_int_equal(definition_lint(source, task_kinds, &driven.arena, &found, &definition),
                     PAWL_OK);

    size_t count = 0;
    for (size_t i = 0; i < found.count; i++) {
        if (found.finding[i].error != PAWL_OK && !found.finding[i].is_blocking)
            fail_msg("%s: %s", body, found.finding[i].diag.text);
        count += bytes_equal(found.finding[i].reason.name, bytes_string(code));
    }
    definition_free(definition);
    return count;
}

/* ---- covered conditions ---- */

/* The bits of an index say whether the operator holds below, at and above its bound. */
static const char *const operators[] = {NULL, "<", "==", "<=", ">", "!=", ">="};
static const char *const mirrored[] = {NULL, ">", "==", ">=", "<", "!=", "<="};

/* Returns a bit for each of the values from -3 to 3 that satisfies the comparison. */
static unsigned values_of(unsigned kind, int bound)
{
    unsigned values = 0;
    for (int value = -3; value <= 3; value++)
        values = values << 1 | (kind >> ((value >= bound) + (value > bound)) & 1);
    return values;
}

static size_t covered_count(const char *first, const char *second)
{
    return warning_count(
        "covered-branch", "",
        text("do: [ a: { set: '${ if %s then 1 elif %s then 2 else 3 end }' } ]", first, second));
}

static void a_comparison_is_covered_exactly_if_all_its_values_are(void **state)
{
    (void)state;
    for (unsigned pair = 0; pair < 36; pair++)
        for (int bound = -2; bound <= 2; bound += 2) {
            const unsigned wide = 1 + pair / 6, narrow = 1 + pair % 6;
            const size_t expected = (values_of(narrow, bound) & ~values_of(wide, 0)) == 0;
            const char *first = text(".n %s 0", operators[wide]);
            const char *second = text(".n %s %d", operators[narrow], bound);

            /* Lint compares ranges, and `!=` gives none. */
            if (strcmp(operators[narrow], "!=") == 0 && expected == 1)
                continue;
            if (covered_count(first, second) != expected ||
                covered_count(first, text("%d %s .n", bound, mirrored[narrow])) != expected ||
                covered_count(text(".n %s \"m\"", operators[wide]),
                              text(".n %s \"%c\"", operators[narrow], 'm' + bound)) != expected)
                fail_msg("%s after %s should have %zu warnings", second, first, expected);
        }
}

static void long_conditions_and_long_lists_are_searched_to_their_ends(void **state)
{
    (void)state;
    const char *any = text("%s .n == 0", series(".n == # or ", 1, 20));
    assert_int_equal(covered_count(any, text("%s .n == 0", series(".n == # or ", 2, 20))), 1);
    assert_int_equal(covered_count(any, text("%s .n == 0", series(".n == # or ", 2, 21))), 0);
    assert_int_equal(
        covered_count(text("%s .n > 99", series(".n == # then 0 elif ", 1, 20)), ".n > 100"), 1);

    const char *cases = series("c#: { when: '.n == #', then: end }, ", 1, 61);
    assert_int_equal(warning_count("covered-case", "",
                                   text("do: [ s: { switch: [ %s x: { when: '.n > 99', then: end },"
                                        " y: { when: '1 == .n', then: end },"
                                        " z: { when: '.n > 100', then: end } ] } ]",
                                        cases)),
                     2);
}

/* ---- depths ---- */

static void a_race_is_found_at_each_depth_of_a_field(void **state)
{
    (void)state;
    for (uint32_t depth = 1; depth <= 9; depth++) {
        const char *update = "1";
        for (uint32_t i = depth; i >= 1; i--)
            update = text("($context%s + { f%u: %s })", series(".f#", 1, i - 1), i, update);

        /* Paths are compared up to their eighth name. */
        for (uint32_t is_same = 0; is_same <= 1; is_same++) {
            const size_t count = warning_count(
                "racing-export", "",
                text("do: [ k: { metadata: { pawl: { context: shared } }, fork: { branches: ["
                     " a: { call: work, export: { as: '%s' } },"
                     " b: { call: work, with: { n: '${ $context%s.f%u }' } } ] } } ]",
                     update, series(".f#", 1, depth - 1), is_same * depth));
            if (depth <= 8)
                assert_int_equal(count, is_same);
        }
    }
}

static void an_empty_field_is_followed_through_32_formulas(void **state)
{
    const char *formulas = "";
    (void)state;
    for (int i = 1; i <= 32; i++) {
        formulas = text("%s{ key: f%d, formula: '1 + f%d' }, ", formulas, i, i - 1);
        const char *body =
            text("do: [ a: { call: work, with: { n: '${ $context.request.f%d }' } } ]", i);

        for (size_t is_late = 0; is_late <= 1; is_late++) {
            const char *fields = text("designer: { fields: [ %s { key: f0, later: %s } ] }",
                                      formulas, is_late ? "true" : "false");
            assert_int_equal(warning_count("unfilled-field", fields, body), is_late);
        }
    }
}

static void a_write_is_found_through_a_chain_of_functions(void **state)
{
    const char *chain = "";
    (void)state;
    for (int i = 1; i <= 6; i++) {
        chain = text("%sf%d: { call: f%d }, ", chain, i, i - 1);

        for (size_t writes = 0; writes <= 1; writes++) {
            const char *body =
                text("use: { functions: { %s f0: { call: http, with: { method: %s, "
                     "endpoint: 'http://a.example' } } } }\ndo: [ a: { call: f%d } ]",
                     chain, writes ? "PATCH" : "PUT", i);
            assert_int_equal(warning_count("repeatable-write", "pawl: { defaults: safe }", body),
                             writes);
        }
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(a_comparison_is_covered_exactly_if_all_its_values_are),
        TEST(long_conditions_and_long_lists_are_searched_to_their_ends),
        TEST(a_race_is_found_at_each_depth_of_a_field),
        TEST(an_empty_field_is_followed_through_32_formulas),
        TEST(a_write_is_found_through_a_chain_of_functions),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
