/* What the interface promises: places, options, errors in words, and a bound on everything. How
 * patterns match is compared with Oniguruma in differential_test.c. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

#include "proto/base/limits.h"
#include "workflow/regex/regex.h"

enum { STEPS = 1000000 };

struct bench {
    struct arena arena;
    struct regex_budget budget;
    struct regex regex;
    struct regex_search search;
    struct pawl_diag diag;
};

static enum pawl_error compile(struct bench *bench, struct bytes pattern, uint32_t options)
{
    bench->arena.limit = EXPRESSION_ARENA_MAX;
    bench->budget = (struct regex_budget){&bench->arena, STEPS};
    bench->search.budget = &bench->budget;
    return regex_compile(pattern, options, &bench->budget, &bench->regex, &bench->diag);
}

static enum pawl_error find(struct bench *bench, const char *pattern, uint32_t options,
                            struct bytes text, bool *is_found_out)
{
    if (compile(bench, bytes_string(pattern), options) != PAWL_OK)
        fail_msg("%s: %s", pattern, bench->diag.text);
    return regex_find(&bench->regex, text, 0, &bench->search, is_found_out);
}

static void test_find_gives_the_places_and_names_of_groups(void **state)
{
    struct bench bench = {.budget = {NULL, 0}};
    bool is_found = false;
    (void)state;
    assert_int_equal(find(&bench, "(?<first>é)(x)?b", 0, BYTES_LITERAL("aéb"), &is_found), PAWL_OK);
    assert_true(is_found);
    assert_int_equal(bench.regex.group_count, 2);
    assert_true(bytes_equal(bench.regex.name[0], BYTES_LITERAL("first")));
    assert_null(bench.regex.name[1].data);
    assert_int_equal(bench.search.place[0].begin, 1);
    assert_int_equal(bench.search.place[0].end, 4);
    assert_int_equal(bench.search.place[1].begin, 1);
    assert_int_equal(bench.search.place[1].end, 3);
    assert_int_equal(bench.search.place[2].begin, REGEX_NOWHERE);
    arena_done(&bench.arena);
}

static void test_find_begins_where_it_is_told(void **state)
{
    struct bench bench = {.budget = {NULL, 0}};
    const struct bytes text = BYTES_LITERAL("abab");
    bool is_found;
    (void)state;
    assert_int_equal(find(&bench, "(?<=b)a", 0, text, &is_found), PAWL_OK);
    assert_int_equal(bench.search.place[0].begin, 2);
    assert_int_equal(regex_find(&bench.regex, text, 2, &bench.search, &is_found), PAWL_OK);
    assert_true(is_found);
    assert_int_equal(regex_find(&bench.regex, text, 3, &bench.search, &is_found), PAWL_OK);
    assert_false(is_found);
    arena_done(&bench.arena);
}

/* What Oniguruma does with these is not compared: it has a fault there, or we leave it out. */
static void test_find_takes_what_it_should(void **state)
{
    static const struct {
        const char *pattern;
        uint32_t options;
        const char *text;
        int begin, end; /* -1: no match */
    } cases[] = {
        {"(?<=a)$", 0, "ba", 2, 2},
        {"(?:\\R)+", 0, "a\r\n\n", 1, 4},
        {"(?:a|ab)c?", REGEX_IS_LONGEST, "ab abc", 3, 6},
        {"a+", REGEX_IS_LONGEST, "a aaa aa", 2, 5},
        {"a*", REGEX_IS_NOT_EMPTY, "ba", 1, 2},
        {"a.b", 0, "a\nb", -1, -1},
        {"a.b", REGEX_DOT_IS_ALL, "a\nb", 0, 3},
        {"^b$", 0, "a\nb\nc", -1, -1},
        {"^b$", REGEX_BY_LINE, "a\nb\nc", 2, 3},
        {"a b # c", REGEX_IS_EXTENDED, "ab", 0, 2},
        {"straße", REGEX_IGNORES_CASE, "STRASSE", -1, -1},
        {"ÉK", REGEX_IGNORES_CASE, "é\xe2\x84\xaa", 0, 5}, /* the sign of Kelvin */
        {"(?:|a){3}$", 0, "aaa", 0, 3},
        {"a\\Kb", 0, "ab", 1, 2},
        {"(?=a\\K)", 0, "ab", 0, 0},
    };
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct bench bench = {.budget = {NULL, 0}};
        bool is_found;
        assert_int_equal(find(&bench, cases[i].pattern, cases[i].options,
                              bytes_string(cases[i].text), &is_found),
                         PAWL_OK);
        const int begin = is_found ? (int)bench.search.place[0].begin : -1;
        const int end = is_found ? (int)bench.search.place[0].end : -1;
        if (begin != cases[i].begin || end != cases[i].end)
            fail_msg("/%s/ on '%s' gave %d to %d", cases[i].pattern, cases[i].text, begin, end);
        arena_done(&bench.arena);
    }
}

static void test_compile_wrong_pattern_says_why(void **state)
{
    static const struct {
        const char *pattern;
        const char *message;
    } cases[] = {
        {"(", "end pattern with unmatched parenthesis"},
        {")", "unmatched close parenthesis"},
        {"[a", "premature end of char-class"},
        {"*", "target of repeat operator is not specified"},
        {"^*", "target of repeat operator is invalid"},
        {"a{3,2}", "upper is smaller than lower in repeat range"},
        {"a{1,100001}", "too big number for repeat range"},
        {"[b-a]", "empty range in char class"},
        {"[\\d-z]", "unmatched range specifier in char-class"},
        {"[[:word]]x[[:nothing:]]", "invalid POSIX bracket type"},
        {"\\", "end pattern at escape"},
        {"\\x{110000}", "invalid code point value"},
        {"\\xe9", "a byte past 7f is no character: write it as \\x{...}"},
        {"\\p{Nothing}", "invalid character property name {Nothing}"},
        {"\\2", "invalid backref number/name"},
        {"\\k<a>", "undefined name <a> reference"},
        {"(?<>a)", "group name is empty"},
        {"(?<1a>a)", "invalid group name <1a>"},
        {"(?<=a+)b", "invalid pattern in look-behind"},
        {"(?q)", "undefined group option"},
        {"(?(1)a|b)", "undefined group option"},
        {"(?~a)", "undefined group option"},
        {"(?<a>a)\\g<a>", "\\g is not known here"},
        {"\\X", "\\X is not known here"},
    };
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct bench bench = {.budget = {NULL, 0}};
        if (compile(&bench, bytes_string(cases[i].pattern), 0) != PAWL_E_INVALID)
            fail_msg("%s compiles", cases[i].pattern);
        assert_string_equal(bench.diag.text, cases[i].message);
        arena_done(&bench.arena);
    }
}

/* `part` again and again, as long as a pattern may be. */
static struct bytes repeated(const char *part, uint8_t text[REGEX_BYTES_MAX])
{
    const size_t size = strlen(part);
    size_t at = 0;
    for (; at + size <= REGEX_BYTES_MAX; at += size)
        memcpy(text + at, part, size);
    return bytes_of(text, at);
}

static void test_compile_hostile_pattern_ends(void **state)
{
    static const char *const parts[] = {
        "(",  "()",  "a{2}",          "{2}", "(?:", "[\\w]",  "(?<=a", "(a|b)", "(a{1,100000})",
        "|",  "\\Q", "(?i)é",         "(?=", "[^",  "\\p{L}", "\\R",   "(?>",   "[[:word:]]",
        "[:", "(?#", "(?<n>)\\\\k<n>"};
    uint8_t *text = malloc(REGEX_BYTES_MAX + 1);
    struct bench bench = {.budget = {NULL, 0}};
    (void)state;
    assert_non_null(text);
    for (size_t i = 0; i < 2 * (sizeof parts / sizeof *parts); i++) {
        const uint32_t options = i % 2 != 0 ? REGEX_IGNORES_CASE : 0;
        const enum pawl_error error = compile(&bench, repeated(parts[i / 2], text), options);
        assert_true(error == PAWL_OK || error == PAWL_E_INVALID || error == PAWL_E_LIMIT);
        arena_done(&bench.arena);
    }
    memset(text, 'a', REGEX_BYTES_MAX + 1);
    assert_int_equal(compile(&bench, bytes_of(text, REGEX_BYTES_MAX + 1), 0), PAWL_E_LIMIT);
    assert_string_equal(bench.diag.text, "a regular expression is longer than 16384 bytes");
    arena_done(&bench.arena);
    free(text);
}

/* Each would go on for seconds, or for ever. */
static void test_find_hostile_pattern_is_a_limit(void **state)
{
    static const char *const patterns[] = {
        "(a*)*[xc]",
        "(?:a|aa)+[xc]",
        "(a|a)*?[xc]",
        "(?>a*)[xc]",
        "(.*)(.*)(.*)[xc]",
        "(.*)\\1[xc]",
        "(?i)(.*)\\1[xc]",
        "(((a{1,1000}){1,1000}){1,1000}){1,100000}[xc]",
        "(?:(?=(?:a|b){900})a){1000}[xc]",
        "(?<=a{1000})a*[xc]",
        "((?:)*){100000}((?:)*){100000}((?:)*){100000}((?:)*){100000}a$",
    };
    uint8_t *text = malloc(VALUE_BYTES_MAX);
    (void)state;
    assert_non_null(text);
    memset(text, 'a', VALUE_BYTES_MAX);
    memcpy(text + VALUE_BYTES_MAX - 2, "-c", 2);
    for (size_t i = 0; i < sizeof patterns / sizeof *patterns; i++) {
        struct bench bench = {.budget = {NULL, 0}};
        bool is_found;
        if (find(&bench, patterns[i], 0, bytes_of(text, VALUE_BYTES_MAX), &is_found) !=
            PAWL_E_LIMIT)
            fail_msg("%s ends", patterns[i]);
        arena_done(&bench.arena);
    }
    free(text);
}

static void test_find_same_work_costs_the_same(void **state)
{
    uint64_t left[2];
    (void)state;
    for (int i = 0; i < 2; i++) {
        struct bench bench = {.budget = {NULL, 0}};
        bool is_found;
        assert_int_equal(find(&bench, "(\\w+|é)*[[:upper:]]$", REGEX_IGNORES_CASE,
                              BYTES_LITERAL("é Ünder_way 12"), &is_found),
                         PAWL_OK);
        left[i] = bench.budget.steps;
        arena_done(&bench.arena);
    }
    assert_true(left[0] == left[1] && left[0] < STEPS);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_find_gives_the_places_and_names_of_groups),
        cmocka_unit_test(test_find_begins_where_it_is_told),
        cmocka_unit_test(test_find_takes_what_it_should),
        cmocka_unit_test(test_compile_wrong_pattern_says_why),
        cmocka_unit_test(test_compile_hostile_pattern_ends),
        cmocka_unit_test(test_find_hostile_pattern_is_a_limit),
        cmocka_unit_test(test_find_same_work_costs_the_same),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
