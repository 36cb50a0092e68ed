/* The conversions of parameters, cells and errors between workflows and databases. */
#include "programs/sql/copy/columns.h"
#include "programs/sql/database/parameters.h"
#include "programs/sql/database/rows.h"
#include "tests/programs/texts.h"

static void test_parameters(void **state)
{
    (void)state;
    static const struct {
        enum parameter_type type;
        const char *value, *expected; /* NULL: rejected */
    } cases[] = {
        {PARAMETER_DECIMAL, "'-12.50'", "-12.50"},
        {PARAMETER_DECIMAL, "1.5e+300", "1.5e+300"},
        {PARAMETER_DECIMAL, "''", NULL},
        {PARAMETER_DECIMAL, "'-.'", NULL},
        {PARAMETER_DECIMAL, "'1.2.3'", NULL},
        {PARAMETER_DECIMAL, "'1-2'", NULL},
        {PARAMETER_DECIMAL, "'1,5'", NULL},
        {PARAMETER_DECIMAL, "'$1'", NULL},
        {PARAMETER_BYTES, "\"YW\\r\\nI=\"", "ab"},
        {PARAMETER_BYTES, "YWI=x", NULL},
        {PARAMETER_BYTES, "1234", NULL},
        {PARAMETER_JSON, "a", "\"a\""},
        {PARAMETER_TIMESTAMP, "'1970-01-01T00:59:59.000001+01:00'", "1969-12-31 23:59:59.000001"},
        {PARAMETER_TIMESTAMP, "infinity", "infinity"},
        {PARAMETER_ARRAY, "[]", "{}"},
        {PARAMETER_ARRAY, "[[1, null], ['', a]]", "{{\"1\",NULL},{\"\",\"a\"}}"},
        {PARAMETER_BYTES_ARRAY, "[['?'], ['']]", NULL}};
    FOR_EACH (at, cases) {
        const struct parameter parameter = {document_of(at->value)->root, at->type};
        const struct statement statement = {.parameters = &parameter, .parameter_count = 1};
        struct failure failure = {0};
        struct bytes text;
        assert_verdict(at->value,
                       parameter_encode(&statement, 0, at->type, &texts, &text, &failure),
                       failure.text, at->expected != NULL ? NULL : "parameter 1 must be");
        if (at->expected != NULL)
            assert_string_equal((const char *)text.data, at->expected);
    }
}

static void test_cells(void **state)
{
    (void)state;
    const struct {
        enum cell_kind kind;
        const char *text, *expected; /* NULL: rejected */
    } cases[] = {
        {CELL_TEXT, "\xe9", NULL},
        {CELL_JSON, "{", NULL},
        {CELL_FLOAT, "Infinity", "\"Infinity\""},
        {CELL_FLOAT, "-Infinity", "\"-Infinity\""},
        {CELL_JSON, "18446744073709551615", "18446744073709551615"},
        {CELL_JSON, "18446744073709551616", "\"18446744073709551616\""},
        {CELL_JSON, "-9223372036854775808", "-9223372036854775808"},
        {CELL_JSON, "-9223372036854775809", "\"-9223372036854775809\""},
        {CELL_JSON, "[1e400, 1e-400, 25E-2, 0.0]", "[\"1e400\",\"1e-400\",0.25,0]"},
        {CELL_JSON, "\"\\\" 1e400\"", "\"\\\" 1e400\""},
        {CELL_JSON, repeated("1", 400), formatted("\"%s\"", repeated("1", 400))},
        {CELL_TIMESTAMP, "2026-03-01 10:00:10.000", "\"2026-03-01T10:00:10\""},
        {CELL_TIMESTAMP, "0044-03-15 10:00:00 BC", "\"0044-03-15 10:00:00 BC\""},
        {CELL_TIMESTAMP, "12026-03-01 10:00:00", "\"12026-03-01 10:00:00\""},
        {CELL_TIMESTAMP_UTC, "1850-01-01 20:00:00.5-04:56:02", "\"1850-01-02T00:56:02.5Z\""},
        {CELL_TIMESTAMP_UTC, "0044-03-15 10:00:00+01 BC", "\"0044-03-15 10:00:00+01 BC\""},
        {CELL_TIMESTAMP_UTC, "2026-03-01 10:00:00.010+00", "\"2026-03-01T10:00:00.01Z\""}};
    FOR_EACH (at, cases) {
        const struct cell cell = {.name = "a", .kind = at->kind, .text = bytes_string(at->text)};
        struct statement statement = {0};
        struct failure failure = {0};
        assert_verdict(at->text, row_append(&(struct batch){0}, &statement, &cell, 1, &failure),
                       failure.text, at->expected != NULL ? NULL : "column 'a'");
        if (at->expected != NULL)
            assert_string_equal(json_of(value_member(buffer_bytes(&statement.rows), "a")),
                                at->expected);
        else
            assert_int_equal(failure.kind, FAILURE_DATA);
        buffer_done(&statement.rows);
    }
}

static void test_the_statements_of_a_batch_share_its_size_limit(void **state)
{
    (void)state;
    const struct cell cells[] = {{.name = "a"}, {.name = "A"}, {.name = "a"}};
    struct batch batch = {.bytes_max = 14};
    struct failure failure;
    for (int i = 0; i < 3; i++) {
        struct statement statement = {0};
        assert_int_equal(row_append(&batch, &statement, cells, 2, &failure), i < 2);
        buffer_done(&statement.rows);
    }
    assert_int_equal(failure.kind, FAILURE_TOO_LARGE);
    assert_false(row_append(&(struct batch){0}, &(struct statement){0}, cells, 3, &failure));
}

static void test_a_copy_needs_a_column_that_keeps_every_digit(void **state)
{
    (void)state;
    static const struct {
        const char *text;
        long digits;
    } cases[] = {{"100", 0},     {"1.000", 0},  {"-0.1090", 3},
                 {"1.25e+1", 1}, {"1.5e-7", 8}, {"2026-01-01 10:00:00.120+00", 2}};
    FOR_EACH (at, cases)
        for (long digits = -1; digits < 10; digits++) {
            const struct cell cell = {.name = "a", .text = bytes_string(at->text)};
            const struct pool pool = {.dialect = DIALECT_MARIADB};
            const struct columns columns = {.source = &pool,
                                            .target = &pool,
                                            .count = 1,
                                            .at = &(struct target_column){.scale = digits}};
            assert_int_equal(columns_check(&columns, &cell, &(struct failure){0}),
                             digits < 0 || digits >= at->digits);
        }
}

static void test_the_sqlstate_decides_the_kind_of_a_failure(void **state)
{
    (void)state;
    const struct {
        enum failure_kind kind;
        bool is_transient;
        const char *const *states;
    } cases[] = {{FAILURE_CONNECTION, true, NAMES("08006", "08S01", "57P01")},
                 {FAILURE_CONFLICT, true, NAMES("40001", "40P01")},
                 {FAILURE_BUSY, true, NAMES("40003", "53100", "55P03", "58030")},
                 {FAILURE_TIMEOUT, true, NAMES("57014")},
                 {FAILURE_DUPLICATE, false, NAMES("23505")},
                 {FAILURE_DATA, false, NAMES("22003", "23503")},
                 {FAILURE_AUTHENTICATION, false, NAMES("28000", "28P01")},
                 {FAILURE_AUTHORIZATION, false, NAMES("42501")},
                 {FAILURE_MISSING_TABLE, false, NAMES("42P01", "42S02")},
                 {FAILURE_INVALID, false,
                  NAMES("08P01", "42703", "0A000", "25006", "2D000", "3D000", "3F000")},
                 {FAILURE_OTHER, false, NAMES("P0001", "40002", "55000", "HY000")}};
    FOR_EACH (at, cases)
        for (const char *const *code = at->states; *code != NULL; code++) {
            struct failure failure;
            (void)failure_set_state(&failure, *code, "two\n\tlines\n");
            assert_string_equal(failure.text, formatted("two lines (SQLSTATE %s)", *code));
            if (failure.kind != at->kind || failure_is_transient(&failure) != at->is_transient)
                fail_msg("%s has the kind %d", *code, (int)failure.kind);
            (void)failure_set(&failure, FAILURE_OTHER, "x%s", repeated("é", 600));
            assert_true(utf8_is_valid(bytes_string(failure.text)));
            assert_string_equal(failure.sqlstate, "");
        }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_parameters),
        TEST(test_cells),
        TEST(test_the_statements_of_a_batch_share_its_size_limit),
        TEST(test_a_copy_needs_a_column_that_keeps_every_digit),
        TEST(test_the_sqlstate_decides_the_kind_of_a_failure),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
