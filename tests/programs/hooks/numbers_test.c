/* Long numbers in the messages that rules read. */
#include "programs/common/rules/numbers.h"
#include "programs/common/rules/request.h"
#include "proto/base/limits.h"
#include "tests/programs/texts.h"

static const char *read_back(const char *json)
{
    struct buffer value = {0};
    const bool is_read = numbers_json_read(bytes_string(json), NULL, &value, NULL, NULL) == PAWL_OK;
    const char *text = is_read ? json_of(buffer_bytes(&value)) : "invalid";
    buffer_done(&value);
    return text;
}

static void test_only_a_number_that_would_lose_digits_becomes_a_string(void **state)
{
    (void)state;
    static const char *const ordinary[] = {"19.99",
                                           "19.989999999999998",
                                           "0.30000000000000004",
                                           "19.990000000000000000000",
                                           "-0.0",
                                           "1E+100",
                                           "5e-324",
                                           "9.223372036854776e18",
                                           "1.7976931348623157e308",
                                           "18446744073709551615",
                                           "-9223372036854775808",
                                           "100000000000000000000"};
    const char *const kept[] = {"12345678901234567.89",
                                "99999999999999.99",
                                "0.123456789012345678",
                                "18446744073709551616",
                                "-9223372036854775809",
                                "9007199254740993.0",
                                "1e999",
                                "1e-999",
                                repeated("7", 500)};
    FOR_EACH (at, ordinary)
        if (read_back(*at)[0] == '"' || strtod(read_back(*at), NULL) != strtod(*at, NULL))
            fail_msg("%s became %s", *at, read_back(*at));
    FOR_EACH (at, kept)
        assert_string_equal(read_back(formatted("[%s]", *at)), formatted("[\"%s\"]", *at));
    assert_string_equal(read_back("{18446744073709551616: 1}"), "invalid");
    assert_string_equal(read_back("018446744073709551616"), "invalid");
}

/* Returns the input of the start, "skipped", or the error. */
static const char *input_of(const char *condition, const char *template)
{
    static const struct rule_source source = {.noun = "message"};
    const struct document *document = document_of(
        formatted("{ if: '%s', start: { definition: d, input: '%s' } }", condition, template));
    const struct bytes json = BYTES_LITERAL(
        "{\"n\": 2.50000000000000000001, \"id\": 12345678901234567890123, \"huge\": 1e999, "
        "\"near\": [12345678901234567890124], \"small\": 99999999999999999999, \"word\": "
        "9007199254740993}");
    struct arena scratch = {.limit = HEAVY_ARENA_MAX};
    struct buffer data = {0}, rounded = {0};
    struct request request = {0};
    struct pawl_diag diag = {0};
    struct in_rule rule;
    assert_int_equal(rule_read(&source, document, document->root, &rule), PAWL_OK);
    assert_int_equal(numbers_json_read(json, NULL, &data, &rounded, NULL), PAWL_OK);
    const struct rule_input input = {.rules = &rule,
                                     .rule_count = 1,
                                     .data = buffer_bytes(&data),
                                     .rounded = buffer_bytes(&rounded),
                                     .description = value_null,
                                     .event = value_null};
    const char *text = "skipped";
    if (request_build(&input, &scratch, &request, &diag) != PAWL_OK)
        text = formatted("%s", diag.text);
    else if (request.rule != NULL)
        text = json_of(bytes_of(request.start.input_msgpack, request.start.input_msgpack_bytes));
    buffer_done(&data);
    buffer_done(&rounded);
    buffer_done(&request.storage);
    arena_done(&scratch);
    return text;
}

static void test_a_rule_copies_all_digits_and_never_computes_with_the_string(void **state)
{
    (void)state;
    static const char *const computed[] = {"${ .n * 2 }", "${ .n + .n }", "${ .n > 1000 }",
                                           "${ if .n < 3 then \"low\" else \"high\" end }"};
    assert_string_equal(input_of(".n > 1000", "x"), "skipped");
    assert_string_equal(input_of(".n < 3", "${ [.n, .huge] }"),
                        "[\"2.50000000000000000001\",\"1e999\"]");
    assert_string_equal(input_of("true", "order-${ .id }"), "\"order-12345678901234567890123\"");
    assert_string_equal(input_of("true", "${ (.n | tonumber) * 2 }"), "5");
    assert_string_equal(input_of("true", "${ .id | tostring }"), "\"12345678901234567890123\"");
    assert_non_null(strstr(input_of("true", "${ [\"a\" + .id, .n * 2] }"), "cannot"));
    assert_non_null(
        strstr(input_of("true", "${ if .n < 3 then error(\"too low\") else 1 end }"), "too low"));
    assert_non_null(strstr(input_of("\"1.00\" > .n", "x"), "different types"));
    FOR_EACH (at, computed)
        assert_non_null(strstr(input_of("true", *at), "round it with tonumber"));
}

static void test_a_condition_tells_long_ids_apart_and_still_orders_them(void **state)
{
    (void)state;
    static const char *const matching[] = {
        ".id == \"12345678901234567890123\"", ".id != .near[0]",
        ".id | tostring | endswith(\"123\")", ".id > .small",
        ".id > \"12345678901234567890122\"",  ".n + 1 < 4",
        ".id | type == \"number\"",           ".word == 9007199254740993",
        ".word != 9007199254740992"};

    FOR_EACH (at, matching) {
        assert_string_equal(input_of(*at, "x"), "\"x\"");
        assert_string_equal(input_of(formatted("%s | not", *at), "x"), "skipped");
    }
}

static void test_only_an_unquoted_long_integer_in_code_is_found(void **state)
{
    (void)state;
    static const char *const harmless[] = {
        ".id == 9007199254740993", ".n < 100000000000000000000000",
        ".id == \"\\\" 12345678901234567890123\"", ".n > 0.12345678901234567890123"};

    assert_int_equal(numbers_long_literal_find(BYTES_LITERAL(".id==12345678901234567890123")).size,
                     23);
    FOR_EACH (at, harmless)
        assert_int_equal(numbers_long_literal_find(bytes_string(*at)).size, 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_only_a_number_that_would_lose_digits_becomes_a_string),
        TEST(test_a_rule_copies_all_digits_and_never_computes_with_the_string),
        TEST(test_a_condition_tells_long_ids_apart_and_still_orders_them),
        TEST(test_only_an_unquoted_long_integer_in_code_is_found),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
