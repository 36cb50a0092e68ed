#include "proto/text/yaml.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

#include "proto/base/limits.h"
#include "proto/text/json.h"

#define COUNT_OF(array) (sizeof(array) / sizeof((array)[0]))

static const struct {
    const char *yaml;
    const char *json;
} good[] = {
    {"\xef\xbb\xbf"
     "a: 1\r\n",
     "{\"a\":1}"},
    {"\xef\xbb\xbf{\"a\":1}", "{\"a\":1}"},
    {"{\"a\": 1, # why\n\"b\": 'x', \"c\": [NaN]}", "{\"a\":1,\"b\":\"x\",\"c\":[\"NaN\"]}"},
    /* Tags */
    {"[!!str 01234, !!str true, !!int '7', !!float 1.5, !!bool 'true', !!null '', ! 'x']",
     "[\"01234\",\"true\",7,1.5,true,null,\"x\"]"},
    {"a: !!timestamp 2026-01-01\nb: !<tag:yaml.org,2002:str> 1\nc: !!str",
     "{\"a\":\"2026-01-01\",\"b\":\"1\",\"c\":\"\"}"},
    {"!!map { !!str 1: !!seq [&z !!str 007, *z] }", "{\"1\":[\"007\",\"007\"]}"},
    /* A tab after the indentation of a literal block */
    {"a: |\n  \tx\n  \ty\nb: |-\n\n  \t\tz\nc: x",
     "{\"a\":\"\\tx\\n\\ty\\n\",\"b\":\"\\n\\t\\tz\",\"c\":\"x\"}"},
    {"a: Note:\u00a0ok", "{\"a\":\"Note:\u00a0ok\"}"},
    {"? a\n: ?b", "{\"a\":\"?b\"}"},
    /* Plain scalars: the core schema of YAML 1.2.2, 10.3.2 */
    {"null", "null"},
    {"Null", "null"},
    {"NULL", "null"},
    {"~", "null"},
    {"", "null"},
    {"nULL", "\"nULL\""},
    {"true", "true"},
    {"True", "true"},
    {"TRUE", "true"},
    {"false", "false"},
    {"False", "false"},
    {"FALSE", "false"},
    {"tRUE", "\"tRUE\""},
    {"yes", "\"yes\""},
    {"no", "\"no\""},
    {"on", "\"on\""},
    {"off", "\"off\""},
    {"y", "\"y\""},
    {"0", "0"},
    {"-1", "-1"},
    {"+12", "12"},
    {"010", "10"},
    {"0o17", "15"},
    {"0o18", "\"0o18\""},
    {"0o", "\"0o\""},
    {"-0o17", "\"-0o17\""},
    {"0x1F", "31"},
    {"0xffffffffffffffff", "18446744073709551615"},
    {"0o1777777777777777777777", "18446744073709551615"},
    {"0x", "\"0x\""},
    {"0xg", "\"0xg\""},
    {"0X1f", "\"0X1f\""},
    {"0b1", "\"0b1\""},
    {"1_000", "\"1_000\""},
    {"18446744073709551615", "18446744073709551615"},
    {"-9223372036854775808", "-9223372036854775808"},
    {"18446744073709551616", "18446744073709552000"},
    {"1.5", "1.5"},
    {".5", "0.5"},
    {"5.", "5"},
    {"-.5e1", "-5"},
    {"+1e+2", "100"},
    {"1E-2", "0.01"},
    {".", "\".\""},
    {"..", "\"..\""},
    {"-", "[null]"},
    {"-.", "\"-.\""},
    {"e1", "\"e1\""},
    {"1e", "\"1e\""},
    {"1e+", "\"1e+\""},
    {"1.2.3", "\"1.2.3\""},
    {"12:30:45", "\"12:30:45\""},
    {"2024-01-01", "\"2024-01-01\""},
    {"inf", "\"inf\""},
    {"nan", "\"nan\""},

    /* Quotes make text */
    {"'null'", "\"null\""},
    {"\"12\"", "\"12\""},
    {"''", "\"\""},
    {"'it''s'", "\"it's\""},
    {"\"\\x41\\u00e9\\U0001F600\\e\\0\"", "\"A\xc3\xa9\xf0\x9f\x98\x80\\u001b\\u0000\""},
    {"\".inf\"", "\".inf\""},
    {"'*a'", "\"*a\""},

    /* Block and flow */
    {"a: 1\nb:\n  - x\n  - y: 2\n    z: 3\n", "{\"a\":1,\"b\":[\"x\",{\"y\":2,\"z\":3}]}"},
    {"- - 1\n  - 2\n- 3", "[[1,2],3]"},
    {"a:\n- 1\n- 2", "{\"a\":[1,2]}"},
    {"{a: 1, b: [x, {c: d}], e}", "{\"a\":1,\"b\":[\"x\",{\"c\":\"d\"}],\"e\":null}"},
    {"[a, b, ]", "[\"a\",\"b\"]"},
    {"{a: 1, }", "{\"a\":1}"},
    {"a: {}\nb: []", "{\"a\":{},\"b\":[]}"},
    {"a:\nb:", "{\"a\":null,\"b\":null}"},
    {"? a\n: b\n? c", "{\"a\":\"b\",\"c\":null}"},
    {"a: b c\n  d", "{\"a\":\"b c d\"}"},
    {"\"a\": 'b'", "{\"a\":\"b\"}"},
    {"url: http://x:80/#a", "{\"url\":\"http://x:80/#a\"}"},

    /* Keys are their text */
    {"404: a", "{\"404\":\"a\"}"},
    {"true: a\nnull: b\n~: c\n1.0: d", "{\"true\":\"a\",\"null\":\"b\",\"~\":\"c\",\"1.0\":\"d\"}"},
    {"1: a\n1.0: b", "{\"1\":\"a\",\"1.0\":\"b\"}"},
    {"'': a", "{\"\":\"a\"}"},
    {"{a: {a: {a: 1}}}", "{\"a\":{\"a\":{\"a\":1}}}"},

    /* Block scalars */
    {"a: |\n  x\n   y\n\n  z\n", "{\"a\":\"x\\n y\\n\\nz\\n\"}"},
    {"a: |-\n  x\n", "{\"a\":\"x\"}"},
    {"a: |+\n  x\n\n", "{\"a\":\"x\\n\\n\"}"},
    {"a: >\n  x\n  y\n\n  z\n", "{\"a\":\"x y\\nz\\n\"}"},
    {"a: >-\n  x\n  y\n", "{\"a\":\"x y\"}"},
    {"a: |2\n   x\n", "{\"a\":\" x\\n\"}"},
    {"a: |\n  # no comment\n  12\n", "{\"a\":\"# no comment\\n12\\n\"}"},

    /* Anchors and aliases */
    {"a: &x 1\nb: *x", "{\"a\":1,\"b\":1}"},
    {"a: &x\nb: *x", "{\"a\":null,\"b\":null}"},
    {"a: &x '1'\nb: *x", "{\"a\":\"1\",\"b\":\"1\"}"},
    {"- &x [1, {a: b}]\n- *x\n- [*x]", "[[1,{\"a\":\"b\"}],[1,{\"a\":\"b\"}],[[1,{\"a\":\"b\"}]]]"},
    {"- &x {a: &y {b: 1}}\n- *y\n- *x", "[{\"a\":{\"b\":1}},{\"b\":1},{\"a\":{\"b\":1}}]"},
    {"- &x 1\n- *x\n- &x 2\n- *x", "[1,1,2,2]"},
    {"- &x []\n- &x [*x]\n- *x", "[[],[[]],[[]]]"},
    {"&x 0x10: a\nb: *x", "{\"0x10\":\"a\",\"b\":16}"},
    {"a: &x 0x10\n*x : b", "{\"a\":16,\"0x10\":\"b\"}"},
    {"&x a: *x", "{\"a\":\"a\"}"},
    {"&x\na: 1", "{\"a\":1}"},
    {"a: &x |\n  t\nb: *x", "{\"a\":\"t\\n\",\"b\":\"t\\n\"}"},

    /* Merge keys: https://yaml.org/type/merge.html */
    {"- &c { x: 1, y: 2 }\n- &l { x: 0, y: 2 }\n- &b { r: 10 }\n- &s { r: 1 }\n"
     "- { <<: *c, r: 10, n: c }\n- { <<: [ *c, *b ], n: c }\n- { <<: [ *b, *l, *s ], x: 1, n: c }",
     "[{\"x\":1,\"y\":2},{\"x\":0,\"y\":2},{\"r\":10},{\"r\":1},"
     "{\"x\":1,\"y\":2,\"r\":10,\"n\":\"c\"},{\"x\":1,\"y\":2,\"r\":10,\"n\":\"c\"},"
     "{\"r\":10,\"y\":2,\"x\":1,\"n\":\"c\"}]"},
    {"a: 1\n<<: {a: 2, b: {c: [3]}}\nd: [4]", "{\"a\":1,\"b\":{\"c\":[3]},\"d\":[4]}"},
    {"<<: []\na: 1", "{\"a\":1}"},
    {"<<: {}", "{}"},
    {"<<: {<<: {a: 1, b: 1}, b: 2}\nc: 3", "{\"a\":1,\"b\":2,\"c\":3}"},
    {"a: &x {<<: {b: 1}}\nc: {<<: *x, d: 2}", "{\"a\":{\"b\":1},\"c\":{\"b\":1,\"d\":2}}"},
    {"a: {<<: &x {b: &y [1]}, c: 2}\nd: *x\ne: *y",
     "{\"a\":{\"b\":[1],\"c\":2},\"d\":{\"b\":[1]},\"e\":[1]}"},
    {"'<<': a", "{\"<<\":\"a\"}"},
    {"{\"<<\": {\"a\": 1}}", "{\"<<\":{\"a\":1}}"},
    {"'<<': 1\n<<: {a: 2}", "{\"<<\":1,\"a\":2}"},
    {"- <<", "[\"<<\"]"},

    /* Comments and documents */
    {"# only a comment\n", "null"},
    {"\n\n", "null"},
    {"---", "null"},
    {"---\n...\n", "null"},
    {"%YAML 1.2\n---\na\n...", "\"a\""},
    {"--- a", "\"a\""},
    {"a: 1 # one\n# two\nb: 2 #\n", "{\"a\":1,\"b\":2}"},
    {"a: 1#x", "{\"a\":\"1#x\"}"},
    {"\xef\xbb\xbfk: 1", "{\"k\":1}"},
    {"a: 1\r\nb: 2\r\n", "{\"a\":1,\"b\":2}"},
    {"\xc3\xa9: \xe2\x82\xac", "{\"\xc3\xa9\":\"\xe2\x82\xac\"}"},

    /* JSON */
    {"{\"a\":[1,2.5,\"\\ud83d\\ude00\",\"\\/\"]}", "{\"a\":[1,2.5,\"\xf0\x9f\x98\x80\",\"/\"]}"},
    {"\t[\n\t1,\n\t2\n]", "[1,2]"},
    {"\"\\ud83d\\ude00\"", "\"\xf0\x9f\x98\x80\""},
    {"{\"a\":1,}", "{\"a\":1}"},
};

static void test_yaml_of_a_text_is_the_value_of_its_json(void **state)
{
    (void)state;
    for (size_t i = 0; i < COUNT_OF(good); i++) {
        struct buffer value = {0}, text = {0};
        struct pawl_diag diag = {.text = ""};
        if (yaml_read(bytes_string(good[i].yaml), NULL, NULL, &value, NULL, &diag) != PAWL_OK)
            fail_msg("%s: %d:%d %s", good[i].yaml, diag.line, diag.column, diag.text);
        assert_int_equal(value_check(buffer_bytes(&value), NULL, NULL), PAWL_OK);
        json_write(buffer_bytes(&value), JSON_COMPACT, &text);
        buffer_append(&text, "", 1);
        assert_string_equal((const char *)text.data, good[i].json);
        buffer_done(&value);
        buffer_done(&text);
    }
}

static void test_empty_text_without_a_pointer_is_null(void **state)
{
    struct buffer value = {0};
    (void)state;
    assert_int_equal(json_read(bytes_of(NULL, 0), NULL, &value, NULL), PAWL_E_INVALID);
    assert_int_equal(yaml_read(bytes_of(NULL, 0), NULL, NULL, &value, NULL, NULL), PAWL_OK);
    assert_true(bytes_equal(buffer_bytes(&value), value_null));
    buffer_done(&value);
}

static const struct {
    const char *text;
    int line, column;
    const char *what;
} bad[] = {
    {"a:\n\tb: 1", 2, 1, "a tab cannot indent"},
    {"\xef\xbb\xbf"
     "a: [",
     1, 5, NULL},
    {"\xff\xfe"
     "a",
     1, 1, "save it as UTF-8"},
    {"a: *x", 1, 4, "no value that ends before here is '&x'"},
    {"a: 1\n*x : 2", 2, 1, "no value that ends before here"},
    {"a: *x\nb: &x 1", 1, 4, "no value that ends before here"},
    {"a: &x [1, *x]", 1, 11, "no value that ends before here"},
    {"a: &x {<<: *x}", 1, 12, "no value that ends before here"},
    {"a: &x [1]\n*x : 2", 2, 1, "a key must be a scalar"},
    {"a: &x 1\n*x : 2\n'1': 3", 3, 1, "duplicate key"},
    {"- &x !a 1", 1, 3, "unsupported tag"},
    {"- &x ! 1", 1, 3, "'!' is a YAML tag"},
    {"- ! &x 1", 1, 3, "'!' is a YAML tag"},
    {"<<: a", 1, 5, "'<<' takes a map, or a list of maps"},
    {"a: {b: 1,\n <<: [{c: 1}, [{d: 1}]]}", 2, 15, "'<<' takes a map, or a list of maps"},
    {"a: &x 1\nb: {<<: *x}", 2, 9, "'<<' takes a map, or a list of maps"},
    {"<<: {a: 1}\n<<: {b: 1}", 2, 1, "duplicate key"},
    {"<<: {a: 1}\nb: 1\nb: 2", 3, 1, "duplicate key"},
    {"<<: {a: 1, a: 2}", 1, 12, "duplicate key"},
    {"a: !local 1", 1, 4, "unsupported tag"},
    {"a: !!binary aGk=", 1, 4, "unsupported tag"},
    {"a: ! .ready", 1, 4, "'!' is a YAML tag"},
    {"a: !!int 1.5", 1, 4, "the type that its tag names"},
    {"a: !!bool yes", 1, 4, "the type that its tag names"},
    {"- !!map []", 1, 3, "the type that its tag names"},
    {"- !!seq x", 1, 3, "the type that its tag names"},
    {"{\"a\": NaN}", 1, 7, "JSON has no NaN or Infinity"},
    {"{\"é\": -Infinity}", 1, 8, "JSON has no NaN or Infinity"},
    {"{\n  // why\n  \"a\": 1\n}", 2, 3, "JSON has no comments"},
    {"[ ?page ]", 1, 4, "starts with '?'"},
    {"{ ?page: 1 }", 1, 4, "starts with '?'"},
    {"v: &my:anchor text", 1, 4, "the name of an anchor"},
    {"a:\n  x:\xc2\xa0z", 2, 3, "U+00A0"},
    {"a:\n\xc2\xa0\xc2\xa0x: 1", 2, 1, "U+00A0"},
    {"a:\n  x:\xc2\xa0z\n  y: 2", 2, 3, "U+00A0"},
    {"```yaml\na: 1\n```", 1, 1, "Markdown code fence"},
    {"a: ${ {b: .c} }", 1, 9, "in single quotes"},
    {"a:\n  b: |\n\tc: 1", 3, 1, "a tab cannot indent"},
    {"a:\n  b: |\n    x\n\ty", 4, 1, "a tab cannot indent"},
    {"%TAG !e! tag:e,2024:\n---\na", 1, 1, "%TAG is not supported"},
    {"a: 1\nb: 2\na: 3", 3, 1, "duplicate key"},
    {"{a: 1, 'a': 2}", 1, 8, "duplicate key"},
    {"x:\n  \xc3\xa9: 1\n  k: {\xc3\xa9: 0}\n  \xc3\xa9: 2", 4, 3, "duplicate key"},
    {"404: a\n'404': b", 2, 1, "duplicate key"},
    {"? [a]\n: 1", 1, 3, "a key must be a scalar"},
    {"? {a: b}\n: 1", 1, 3, "a key must be a scalar"},
    {"{[a]: 1}", 1, 2, "a key must be a scalar"},
    {"a\n---\nb", 2, 1, "expected one document only"},
    {"---\na\n---", 3, 1, "expected one document only"},
    {"a: .inf", 1, 4, "infinity and NaN are no values here"},
    {"a: -.Inf", 1, 4, "infinity and NaN are no values here"},
    {"- .NaN", 1, 3, "infinity and NaN are no values here"},
    {"a: 1e999", 1, 4, "the number is too large"},
    {"a: 0x10000000000000000", 1, 4, "the number is too large"},
    {"a: 0o2000000000000000000000", 1, 4, "the number is too large"},

    {"a: b: c", 1, 5, "mapping values are not allowed in this context"},
    {"a: 1\n b: 2", 2, 3, "mapping values are not allowed in this context"},
    {"a: [1, 2", 1, 9, NULL},
    {"a: 'x", 1, 6, NULL},
    {"a: \"\\q\"", 1, 5, NULL},
    {"a: \"\\ud83d\"", 1, 7, NULL},
    {"{a: 1\nb: 2}", 2, 2, NULL},
    {"\tb: 2", 1, 1, NULL},
    {"a: @x", 1, 4, NULL},
    {"a: `x", 1, 4, NULL},
    {"- a\nb", 2, 2, NULL},
    {"a: |\n  x\n y", 3, 2, NULL},
    {"[a]]", 1, 4, NULL},
    {"%YAML 2.0\n---\na", 1, 1, NULL},
    {"k: \x01", 1, 4, NULL},
    {"k\xc3\xa9: \xff", 1, 5, "the text is not UTF-8"},
    {"{\"a\":1,\n\"a\":2}", 2, 1, "duplicate key"},
    {"{\"a\":1", 1, 7, NULL},
};

static void test_yaml_read_of_anything_else_says_where_and_what(void **state)
{
    (void)state;
    for (size_t i = 0; i < COUNT_OF(bad); i++) {
        struct buffer value = {0};
        struct pawl_diag diag = {.text = ""};
        buffer_append(&value, "kept", 4);
        assert_int_equal(yaml_read(bytes_string(bad[i].text), NULL, NULL, &value, NULL, &diag),
                         PAWL_E_INVALID);
        const bool is_told =
            bad[i].what == NULL ? diag.text[0] != '\0' : strstr(diag.text, bad[i].what) != NULL;
        if (!is_told || diag.line != bad[i].line || diag.column != bad[i].column)
            fail_msg("%s: %d:%d %s", bad[i].text, diag.line, diag.column, diag.text);
        assert_true(bytes_equal(buffer_bytes(&value), BYTES_LITERAL("kept")));
        buffer_done(&value);
    }
}

static void test_yaml_read_past_a_limit_is_a_limit(void **state)
{
    (void)state;
    const struct {
        struct value_limits limits;
        const char *text;
        enum pawl_error error;
    } rows[] = {
        {{100, 10, 4}, "- 1\n- 2\n- 3", PAWL_OK},
        {{100, 10, 3}, "- 1\n- 2\n- 3", PAWL_E_LIMIT},
        {{100, 2, 100}, "a: {b: 1}", PAWL_OK},
        {{100, 1, 100}, "a: {b: 1}", PAWL_E_LIMIT},
        {{4, 10, 10}, "abc", PAWL_OK},
        {{3, 10, 10}, "abc", PAWL_E_LIMIT},
        {{100, 2, 10}, "[[1]]", PAWL_OK},
        {{100, 1, 10}, "[[1]]", PAWL_E_LIMIT},
        {{100, 10, 7}, "[&x [1, 2], *x]", PAWL_OK},
        {{100, 10, 6}, "[&x [1, 2], *x]", PAWL_E_LIMIT},
        {{100, 3, 10}, "[&x [1], [*x]]", PAWL_OK},
        {{100, 2, 10}, "[&x [1], [*x]]", PAWL_E_LIMIT},
        {{9, 10, 10}, "[&x abc, *x]", PAWL_OK},
        {{8, 10, 10}, "[&x abc, *x]", PAWL_E_LIMIT},
        {{100, 10, 11}, "[&x {a: 1}, {a: 2, <<: *x}]", PAWL_OK}, /* what is passed over counts */
        {{100, 10, 10}, "[&x {a: 1}, {a: 2, <<: *x}]", PAWL_E_LIMIT},
    };
    for (size_t i = 0; i < COUNT_OF(rows); i++) {
        struct buffer value = {0};
        struct pawl_diag diag = {.text = ""};
        const enum pawl_error error =
            yaml_read(bytes_string(rows[i].text), &rows[i].limits, NULL, &value, NULL, &diag);
        assert_int_equal(error, rows[i].error);
        assert_int_equal(diag.line > 0, error != PAWL_OK);
        assert_int_equal(value.size == 0, error != PAWL_OK);
        buffer_done(&value);
    }
}

static void fill(struct buffer *text, const char *part, size_t count)
{
    for (size_t i = 0; i < count; i++)
        buffer_append(text, part, strlen(part));
}

/* Each of them would take long or much if it were believed. */
static void test_yaml_read_of_a_bomb_is_refused(void **state)
{
    (void)state;
    static const struct {
        const char *part;
        size_t count;
    } rows[] = {
        {"[", 1000000},
        {"{a: ", 250000},
        {"- ", 500000},
        {"? ", 500000},
        {"[{", 500000},
        {"a: [*a,", 100000},
        {"- x\n", VALUE_BYTES_MAX / 2},
        {"a:\n", 300000},
        {"{", 1000000},
    };
    for (size_t i = 0; i < COUNT_OF(rows); i++) {
        struct buffer text = {0}, value = {0};
        fill(&text, rows[i].part, rows[i].count);
        assert_true(text.size <= TEXT_BYTES_MAX);
        assert_int_not_equal(yaml_read(buffer_bytes(&text), NULL, NULL, &value, NULL, NULL),
                             PAWL_OK);
        assert_int_equal(value.size, 0);
        buffer_done(&text);
        buffer_done(&value);
    }
}

/* A few lines that stand for 10^9 values, or for much work whose result is small. */
static void test_yaml_read_of_aliases_past_a_limit_says_where(void **state)
{
    (void)state;
    static const struct {
        const char *head, *part;
        size_t count;
        int line;
    } rows[] = {
        {"- &a [1,1,1,1,1,1,1,1,1]\n"
         "- &b [*a,*a,*a,*a,*a,*a,*a,*a,*a]\n- &c [*b,*b,*b,*b,*b,*b,*b,*b,*b]\n"
         "- &d [*c,*c,*c,*c,*c,*c,*c,*c,*c]\n- &e [*d,*d,*d,*d,*d,*d,*d,*d,*d]\n"
         "- &f [*e,*e,*e,*e,*e,*e,*e,*e,*e]\n- &g [*f,*f,*f,*f,*f,*f,*f,*f,*f]\n",
         "", 0, 7},
        {"- &a {b: [1,2,3,4,5,6,7,8,9,0,1,2,3,4,5,6,7,8,9,0]}\n", "- {b: 0, <<: *a}\n", 50000, 0},
        {"- &a b\n", "- &a b\n", 1100, 1025},
    };
    for (size_t i = 0; i < COUNT_OF(rows); i++) {
        struct buffer text = {0}, value = {0};
        struct pawl_diag diag = {.text = ""};
        fill(&text, rows[i].head, 1);
        fill(&text, rows[i].part, rows[i].count);
        assert_int_equal(yaml_read(buffer_bytes(&text), NULL, NULL, &value, NULL, &diag),
                         PAWL_E_LIMIT);
        assert_true(diag.line > 1 && diag.column > 0);
        if (rows[i].line != 0)
            assert_int_equal(diag.line, rows[i].line);
        assert_int_equal(value.size, 0);
        buffer_done(&text);
        buffer_done(&value);
    }
}

static void test_yaml_read_of_a_text_past_the_limit_is_refused(void **state)
{
    (void)state;
    struct buffer text = {0}, value = {0};
    memset(buffer_extend(&text, TEXT_BYTES_MAX + 1), '\n', TEXT_BYTES_MAX + 1);
    assert_int_equal(yaml_read(buffer_bytes(&text), NULL, NULL, &value, NULL, NULL), PAWL_E_LIMIT);
    buffer_done(&text);
    buffer_done(&value);
}

static void test_yaml_read_cut_short_anywhere_stays_inside(void **state)
{
    (void)state;
    const struct bytes text = BYTES_LITERAL("# c\na: \"\\u00e9\xc3\xa9\"\nb: |-\n  x\n"
                                            "c: {d: &d [1, ~], 'e': >\n f}\n? g\n: - 0x1f\n"
                                            "  - {<<: [{h: *d}], i: 1}\n");
    for (size_t size = 0; size <= text.size; size++) {
        struct buffer value = {0};
        struct pawl_diag diag = {.text = ""};
        uint8_t *exact = malloc(size);
        assert_true(size == 0 || exact != NULL);
        memcpy(exact, text.data, size);
        const enum pawl_error error =
            yaml_read(bytes_of(exact, size), NULL, NULL, &value, NULL, &diag);
        assert_true(error == PAWL_OK || (diag.line > 0 && diag.column > 0));
        assert_true(error != PAWL_OK || value_check(buffer_bytes(&value), NULL, NULL) == PAWL_OK);
        free(exact);
        buffer_done(&value);
    }
}

struct expected_place {
    uint32_t line, column;
};

static void assert_places(const char *text, const struct expected_place *expected, size_t count)
{
    struct arena arena = {0};
    struct buffer value = {0};
    struct yaml_places places;
    buffer_append(&value, "before", 6);
    assert_int_equal(yaml_read(bytes_string(text), NULL, &arena, &value, &places, NULL), PAWL_OK);
    assert_int_equal(places.count, count);
    struct value_cursor cursor = {value.data + 6, value.data + value.size};
    for (size_t i = 0; i < count; i++) {
        struct value_head head;
        assert_int_equal(places.place[i].offset, cursor.at - value.data);
        assert_int_equal(places.place[i].line, expected[i].line);
        assert_int_equal(places.place[i].column, expected[i].column);
        assert_int_equal(value_next(&cursor, &head), PAWL_OK);
    }
    buffer_done(&value);
    arena_done(&arena);
}

static void test_yaml_places_are_those_of_the_nodes(void **state)
{
    (void)state;
    /* The map, then keys and values in their order. */
    static const struct expected_place block[] = {
        {2, 1}, {2, 1}, {2, 4}, {3, 1}, {4, 3}, {4, 5}, {5, 5}, {6, 1}, {6, 4},
    };
    assert_places("# c\na: 1\nb:\n  - x\n  - \xc3\xa9\xc3\xa9 z\nc: |\n  t\n", block,
                  COUNT_OF(block));
}

static void test_yaml_places_of_json_are_those_of_the_nodes(void **state)
{
    (void)state;
    static const struct expected_place flow[] = {
        {1, 1}, {1, 2}, {1, 6}, {1, 7}, {2, 2}, {2, 7}, {3, 1}, {3, 5},
    };
    assert_places("{\"a\":[1,\n \"\xc3\xa9\", null],\n\"b\":{}}", flow, COUNT_OF(flow));
}

/* An alias stands where it is written, and what it stands for where that was written. */
static void test_yaml_places_of_aliases_lead_to_where_a_thing_was_written(void **state)
{
    (void)state;
    static const struct expected_place rows[] = {
        {1, 1}, {1, 1}, {1, 4}, {1, 8},  {1, 11},         /* the map, a, its map, x, 1 */
        {2, 1}, {2, 4}, {2, 5}, {1, 8},  {1, 11}, {2, 9}, /* b, its list, the alias, x, 1, 2 */
        {3, 1}, {4, 3}, {1, 8}, {1, 11}, {5, 3},  {5, 6}, /* c, its map, x, 1, y, 3 */
    };
    assert_places("a: &a {x: 1}\nb: [*a, 2]\nc:\n  <<: *a\n  y: 3\n", rows, COUNT_OF(rows));
}

static void test_yaml_places_move_with_heads_that_grow(void **state)
{
    (void)state;
    struct arena arena = {0};
    struct buffer text = {0}, value = {0};
    struct yaml_places places;
    fill(&text, "- {a: [1,2,3,4,5,6,7,8,9,0,1,2,3,4,5,6,7,8]}\n", 20);
    assert_int_equal(yaml_read(buffer_bytes(&text), NULL, &arena, &value, &places, NULL), PAWL_OK);
    assert_int_equal(places.count, 1 + 20 * 21);
    struct value_cursor cursor = value_cursor_of(buffer_bytes(&value));
    for (size_t i = 0; i < places.count; i++) {
        struct value_head head;
        assert_int_equal(places.place[i].offset, cursor.at - value.data);
        assert_int_equal(places.place[i].line, i == 0 ? 1 : 1 + (i - 1) / 21);
        assert_int_equal(value_next(&cursor, &head), PAWL_OK);
    }
    buffer_done(&text);
    buffer_done(&value);
    arena_done(&arena);
}

static void test_yaml_place_at_finds_the_node_or_the_one_before(void **state)
{
    (void)state;
    struct yaml_place place[] = {{4, 1, 1}, {5, 2, 1}, {9, 3, 1}};
    const struct yaml_places places = {place, COUNT_OF(place)}, none = {NULL, 0};
    static const int lines[] = {0, 0, 0, 0, 1, 2, 2, 2, 2, 3, 3, 3};
    for (size_t offset = 0; offset < COUNT_OF(lines); offset++) {
        const struct yaml_place *found = yaml_place_at(&places, offset);
        assert_int_equal(found == NULL ? 0 : (int)found->line, lines[offset]);
    }
    assert_null(yaml_place_at(&none, 7));
}

static void test_yaml_read_without_room_for_places_is_no_memory(void **state)
{
    (void)state;
    struct arena arena = {.limit = 16};
    struct buffer value = {0};
    struct yaml_places places;
    assert_int_equal(yaml_read(BYTES_LITERAL("[1,2,3]"), NULL, &arena, &value, &places, NULL),
                     PAWL_E_NO_MEMORY);
    assert_int_equal(value.size, 0);
    buffer_done(&value);
    arena_done(&arena);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_yaml_of_a_text_is_the_value_of_its_json),
        cmocka_unit_test(test_empty_text_without_a_pointer_is_null),
        cmocka_unit_test(test_yaml_read_of_anything_else_says_where_and_what),
        cmocka_unit_test(test_yaml_read_past_a_limit_is_a_limit),
        cmocka_unit_test(test_yaml_read_of_a_bomb_is_refused),
        cmocka_unit_test(test_yaml_read_of_aliases_past_a_limit_says_where),
        cmocka_unit_test(test_yaml_read_of_a_text_past_the_limit_is_refused),
        cmocka_unit_test(test_yaml_read_cut_short_anywhere_stays_inside),
        cmocka_unit_test(test_yaml_places_are_those_of_the_nodes),
        cmocka_unit_test(test_yaml_places_of_json_are_those_of_the_nodes),
        cmocka_unit_test(test_yaml_places_of_aliases_lead_to_where_a_thing_was_written),
        cmocka_unit_test(test_yaml_places_move_with_heads_that_grow),
        cmocka_unit_test(test_yaml_place_at_finds_the_node_or_the_one_before),
        cmocka_unit_test(test_yaml_read_without_room_for_places_is_no_memory),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
