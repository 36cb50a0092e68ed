/* The doubts of single expressions, and their facts. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "proto/base/limits.h"
#include "proto/text/json.h"
#include "workflow/definition/calls/flaws.h"

static const char data[] =
    "{\"big\": \"1000.00\", \"small\": \"250.00\", \"one\": \"1.0\", \"n\": 3, \"name\": \"a/b\", "
    "\"none\": null, \"empty\": \"\", \"list\": [\"9\", \"10\"], \"rows\": [{\"v\": \"9\"}, "
    "{\"v\": \"10\"}], \"off\": \"False\", \"on\": \"true\", \"country\": \"no\", "
    "\"berlin\": \"2027-03-01T09:30:00+01:00\", \"london\": \"2027-03-01T09:00:00Z\"}";

enum { ONLY_EVALUATED = -1 };

/* Returns "CHECK FIX" for each doubt, and "bare" for a key without any value. */
static const char *doubts_of(const char *program, int use)
{
    static char text[512];
    struct arena arena = {0};
    struct buffer input = {0};
    struct doubts doubts = {NULL, 0};
    const struct expression *expression;
    struct bytes result;
    uint64_t fuel = EXPRESSION_FUEL;
    bool is_bare = false;
    assert_int_equal(json_read(bytes_string(data), NULL, &input, NULL), PAWL_OK);
    assert_int_equal(expression_compile(bytes_string(program), NULL, &arena, &expression, NULL),
                     PAWL_OK);

    const struct expression_context context = {
        .input = buffer_bytes(&input), .fuel = &fuel, .arena = &arena, .doubts = &doubts};
    if (expression_evaluate(expression, &context, &result, NULL, NULL) == PAWL_OK &&
        use != ONLY_EVALUATED)
        assert_int_equal(
            flaws_check_result(expression, &context, result, (enum result_use)use, &is_bare),
            PAWL_OK);

    size_t size = (size_t)snprintf(text, sizeof text, "%s", is_bare ? "bare " : "");
    for (const struct doubt *each = doubts.at; each < doubts.at + doubts.count; each++)
        size += (size_t)snprintf(text + size, sizeof text - size, "%s%s%.*s",
                                 doubt_rule(each->check)->name, each->fix.size > 0 ? " " : "",
                                 (int)each->fix.size,
                                 each->fix.size > 0 ? (const char *)each->fix.data : "");
    buffer_done(&input);
    arena_done(&arena);
    return text;
}

#define DOUBTS(program, expected) assert_string_equal(doubts_of(program, ONLY_EVALUATED), expected)

static void comparisons_need_one_type_and_a_value(void **state)
{
    (void)state;
    DOUBTS(".big <= .small", "text-order (.big | tonumber) <= (.small | tonumber)");
    DOUBTS(".n < .big", "mixed-types .n < (.big | tonumber)");
    DOUBTS(".name > 1", "mixed-types");
    DOUBTS(".smal > 1", "missing-operand .small > 1");
    DOUBTS(".lsit > 1", "missing-operand .list > 1");
    DOUBTS(".lats > 1", "missing-operand .lats? > 1");
    DOUBTS("(try .unheard catch 0) > 1", "missing-operand (try .unheard? catch 0) > 1");
    DOUBTS(".unheard.of > 1", "missing-operand .unheard?.of > 1");
    DOUBTS(".unheard as $v | try ($v > 1) catch 0",
           "missing-operand .unheard? as $v | try ($v > 1) "
           "catch 0");
    DOUBTS("if .n < .big then error(1) end", "mixed-types if .n < (.big | tonumber) then error(1) "
                                             "end");
    DOUBTS(".list | max", "text-order .list | (map(tonumber) | max)");
    DOUBTS(".rows | min_by(.v)", "text-order");
}

static void sums_and_products_need_numbers(void **state)
{
    (void)state;
    DOUBTS(".big + .small", "text-sum (.big | tonumber) + (.small | tonumber)");
    DOUBTS("[.rows[].v] | add", "text-sum [.rows[].v] | (map(tonumber) | add)");
    DOUBTS(".big += .small", "text-sum");
    DOUBTS(".big + \"5.00\"", "text-sum (.big | tonumber) + (\"5.00\" | tonumber)");
    DOUBTS("\"1,2\" | split(\",\") | add",
           "text-sum \"1,2\" | split(\",\") | (map(tonumber) | add)");
    DOUBTS("reduce .list[] as $v (null; . + $v)",
           "text-sum reduce .list[] as $v (null; (. // 0 | tonumber) + ($v | tonumber))");
    DOUBTS(".big * 2", "text-product (.big | tonumber) * 2");
    DOUBTS(".list[]", "second-output first(.list[])");
    DOUBTS(".list[] # a comment", "second-output");
}

static void timestamps_need_the_order_of_their_times(void **state)
{
    (void)state;
    DOUBTS(".berlin < .london", "time-order");
    DOUBTS(".berlin >= .london", "time-order");
    DOUBTS("[.berlin, .london] | max", "time-order");
    DOUBTS("[{ at: .berlin }, { at: .london }] | min_by(.at)", "time-order");

    DOUBTS("(.berlin | fromdate) < (.london | fromdate)", "");
    DOUBTS(".berlin < \"2027-03-02T00:00:00Z\"", "");
    DOUBTS("[.berlin, \"2027-03-02T00:00:00Z\"] | max", "");
    DOUBTS("\"2027-03-01T09:00:00.500Z\" <= .london", "");
    DOUBTS(".berlin > \"2027-03-01T09:00\"", ""); /* a local time */
}

static void no_condition_is_the_string_false(void **state)
{
    static const char *const programs[] = {"if .off then 1 else 2 end",
                                           "if (.off, empty) then 1 else 2 end",
                                           "[.off] | map(select(.))",
                                           ".off and .on",
                                           ".on and .off",
                                           ".none or (.off, empty)",
                                           "(.off, empty) or .none",
                                           ".off | not",
                                           "[.on, .off] | all",
                                           "[.none, .off] | any",
                                           "any(.off; .)"};
    (void)state;

    for (size_t i = 0; i < sizeof programs / sizeof *programs; i++)
        DOUBTS(programs[i], "text-condition");

    DOUBTS("if .off | ascii_downcase | toboolean then 1 else 2 end", "");
    DOUBTS(".off != null and .on and .country", "");
    DOUBTS(".off // \"true\"", "");
    DOUBTS("[.on, .off] | any", "");
    DOUBTS("with_entries(.) | map_values(values) | [paths, tostream] | length", "");
}

static void right_programs_have_no_doubts(void **state)
{
    static const char *const programs[] = {".none < 1",
                                           ".x? < 1",
                                           ".x?.y < 1",
                                           "(.x.y)? < 1",
                                           "(.x // 0) < 1",
                                           ".x != null and .x < 1",
                                           ".x == 1",
                                           "true > false",
                                           ".name < .big",
                                           ".small > \"100\"",
                                           ".one <= \"1.00\"",
                                           "\"-5\" < .one",
                                           "\"2027-01-02\" < \"2027-10-01\"",
                                           "[\"9\", \"10\", \"95\"] | max",
                                           ".list | sort",
                                           "\"0\" + .big",
                                           ".big + \"0\" + .small",
                                           ".big += \"0\"",
                                           ".name + .big",
                                           "(.n | tostring) + .big",
                                           ".big[:1] + .big[2:]",
                                           "[\"0\", .big] | add",
                                           "\"0\" * 3",
                                           "\"0.0\" + .list[0]",
                                           ".list[0] + \".50\"",
                                           "\"2027-01\" | split(\"-\") | add",
                                           "(try .x.y catch null) < 1",
                                           ".list | map(tostring) | add",
                                           ".list | join(\"\")",
                                           "first(.list[])",
                                           "[.list[]]",
                                           ".list[] | select(. == \"9\")",
                                           "1, error(2)",
                                           "1, (.x < 1 | empty)",
                                           "empty",
                                           ".list | any(. == \"9\")",
                                           ".name | sub(\"a\"; \"1\")",
                                           "[paths] | length",
                                           "del(.list[0])"};
    (void)state;

    for (size_t i = 0; i < sizeof programs / sizeof *programs; i++)
        if (doubts_of(programs[i], ONLY_EVALUATED)[0] != '\0')
            fail_msg("%s: %s", programs[i], doubts_of(programs[i], ONLY_EVALUATED));
}

static void a_result_is_checked_for_its_use(void **state)
{
    (void)state;
    assert_string_equal(doubts_of("{ nam }", RESULT_DATA), "missing-value { nam: .name }");
    assert_string_equal(doubts_of("{ a: .none, b: .unheard? }", RESULT_DATA), "");

    assert_string_equal(doubts_of("\"\\(.n)-\\(.unheard)\"", RESULT_KEY),
                        "missing-key-part \"\\(.n)-\\(.unheard?)\"");
    assert_string_equal(doubts_of("\"\\(.n)-\\(.unheard?)\"", RESULT_KEY), "");
    assert_string_equal(doubts_of(".name + (.empty // \"\")", RESULT_KEY),
                        "missing-key-part .name + (.empty? // \"\")");
    assert_string_equal(doubts_of(".name + .empty?", RESULT_KEY), "");
    assert_string_equal(doubts_of("\"order-\" + .unheard?", RESULT_KEY), "bare ");

    assert_string_equal(doubts_of("\"https://h/a/\" + .name", RESULT_URL),
                        "reserved-character \"https://h/a/\" + (.name | @uri)");
    assert_string_equal(doubts_of("@uri \"https://h/a/\\(.name)\"", RESULT_URL), "");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(comparisons_need_one_type_and_a_value),
        cmocka_unit_test(sums_and_products_need_numbers),
        cmocka_unit_test(timestamps_need_the_order_of_their_times),
        cmocka_unit_test(no_condition_is_the_string_false),
        cmocka_unit_test(right_programs_have_no_doubts),
        cmocka_unit_test(a_result_is_checked_for_its_use),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
