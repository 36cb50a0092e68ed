/* Avro schemas and data, valid and malformed. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>

#include <cmocka.h>

#include "programs/kafka/formats/avro_decode.h"
#include "proto/text/json.h"

#define ARRAY(items)   "{'type':'array','items':" items "}"
#define MAP            "{'type':'map','values':'int'}"
#define ENUM           "{'type':'enum','name':'e','symbols':['x','y']}"
#define FIXED(rest)    "{'type':'fixed','name':'f','size':" rest "}"
#define DECIMAL(scale) "{'type':'bytes','logicalType':'decimal','scale':" scale "}"
#define RECORD(type)   "{'type':'record','name':'r','fields':[{'name':'a','type':" type "}]}"
#define SPACED(type)   "{'type':'record','name':'n.r','fields':[{'name':'a','type':" type "}]}"

#define ROW(schema, data, expected) {schema, BYTES_INITIAL(data), expected}

struct row {
    const char *schema;
    struct bytes data;
    const char *expected;
};

static const struct row valid[] = {
    ROW("'long'", "\xff\xff\xff\xff\xff\xff\xff\xff\xff\1", "-9223372036854775808"),
    ROW("'int'", "\xfe\xff\xff\xff\x0f", "2147483647"),
    ROW("'float'", "\0\0\xc0\x7f", "'NaN'"),
    ROW("'double'", "\0\0\0\0\0\0\xf0\xff", "'-Infinity'"),
    ROW("'string'", "\0", "''"),
    ROW(ENUM, "\2", "'y'"),
    ROW(FIXED("3"), "abc", "'YWJj'"),
    ROW(ARRAY("'int'"), "\3\4\2\4\2\6\0", "[1,2,3]"),
    ROW(MAP, "\4\2x\2\0\4\0", "{'x':1,'':2}"),
    ROW(DECIMAL("0"), "\2\0", "'0'"),
    ROW(DECIMAL("2"), "\4\xff\0", "'-2.56'"),
    ROW(DECIMAL("3"), "\2\x80", "'-0.128'"),
    ROW("[" FIXED("2,'logicalType':'decimal','scale':1") "," ARRAY("'f'") "]", "\2\2\0\xff\0",
        "['25.5']"),
    ROW(RECORD("['null','r']"), "\2\0", "{'a':{'a':null}}"),
    ROW(RECORD("'bytes','default':'\\u0000'"), "\0", "{'a':''}"),
    ROW("{'type':'error','name':'my-db.é','fields':[{'name':'größe','type':'int'}]}", "\2",
        "{'größe':1}"),
    ROW("[" ENUM "," SPACED("'e'") "]", "\2\2", "{'a':'y'}"),
    ROW("[" FIXED("1") "," SPACED("[" FIXED("3") "," ARRAY("'f'") "]") "]", "\2\2\2abc\0",
        "{'a':['YWJj']}"),
    ROW("[" SPACED(FIXED("3,'namespace':''")) "," ARRAY("{'type':'f'}") "]", "\2\2abc\0",
        "['YWJj']"),
    ROW("[" ARRAY("'e'") "," ENUM "," RECORD(ENUM) "]", "\0\2\2\0", "['y']"),
    ROW("/* ' */{'doc':'\\'//', // '\n'type':'int'}", "\2", "1"),
    ROW(DECIMAL("-2"), "\6abc", "'YWJj'"),
};

static const struct row malformed[] = {
    ROW("'string'", "\1", "negative"),
    ROW("'string'", "\x80\x80\x80\x80\x10", "ends too early"),
    ROW("'string'", "\2\xff", "not UTF-8"),
    ROW("'long'", "\xff\xff\xff\xff\xff\xff\xff\xff\xff\2", "64 bits"),
    ROW("'int'", "\x80\x80\x80\x80\x10", "32 bits"),
    ROW("'int'", "\0\0", "more data"),
    ROW("'boolean'", "\2", "boolean"),
    ROW(ENUM, "\4", "out of range"),
    ROW("['null']", "\1", "out of range"),
    ROW(MAP, "\4\2x\2\2x\4\0", "duplicate key"),
    ROW(ARRAY("'int'"), "\1\4\2\0", "wrong size"),
    ROW(ARRAY("'null'"), "\xff\xff\xff\xff\xff\xff\xff\xff\xff\1\0", "more than 1048576 bytes"),
    ROW(RECORD("'r'"), "", "more than 64 levels"),
    ROW(DECIMAL("2"), "\0", "1 to 416 bytes"),
    ROW(DECIMAL("1001"), "\2\1", "scale"),
    ROW(FIXED("-1"), "", "negative size"),
    ROW(FIXED("9000000000000"), "", "ends too early"),
    ROW(RECORD("'strnig'"), "", "strnig"),
    ROW("{'type':'record','name':'r'}", "", "fields"),
    ROW(RECORD("'boolean'"), "\2", "in the field a"),
    ROW("[" SPACED(ENUM) ",'e']", "", "'e' is not a defined type"),
    ROW("[" FIXED("1") "," FIXED("2") "]", "", "'f' is defined twice"),
    ROW(RECORD(RECORD("'int'")), "", "'r' is defined twice"),
    ROW("{'type':'enum','symbols':[]}", "", "needs a name"),
    ROW("{'type':'record','name':'r','fields':[1]}", "", "without a name"),
    ROW("{'type':'record','name':'r','fields':[{'name':'a'}]}", "", "'a' has no type"),
    ROW("{'type':'array'}", "", "a type must be"),
    ROW("'int'/*", "\2", ""),
    ROW("{", "", ""),
    ROW("", "", ""),
};

static const char *double_quoted(const char *text, struct arena *arena)
{
    char *copy = arena_string(arena, bytes_string(text));
    for (char *at = copy; (at = strchr(at, '\'')) != NULL;)
        *at = '"';
    return copy;
}

static void row_check(struct row row, bool is_valid)
{
    struct arena arena = {0};
    struct buffer value = {0}, json = {0};
    struct pawl_diag diag = {0};
    const struct avro_type *type;
    const struct bytes text = bytes_string(double_quoted(row.schema, &arena));
    const bool is_read = avro_type_parse(&text, 1, &arena, &type, &diag) == PAWL_OK &&
                         avro_decode(type, row.data, NULL, &value, &diag) == PAWL_OK;
    if (is_read != is_valid || (!is_read && strstr(diag.text, row.expected) == NULL))
        fail_msg("%s: expected %s, got '%s'", row.schema, row.expected, diag.text);
    if (is_read) {
        json_write(buffer_bytes(&value), JSON_COMPACT, &json);
        assert_string_equal(arena_string(&arena, buffer_bytes(&json)),
                            double_quoted(row.expected, &arena));
    }
    buffer_done(&value);
    buffer_done(&json);
    arena_done(&arena);
}

static void valid_data_is_read_unless_it_is_truncated(void **state)
{
    (void)state;
    for (size_t i = 0; i < sizeof valid / sizeof *valid; i++) {
        row_check(valid[i], true);
        for (size_t size = 0; size < valid[i].data.size; size++)
            row_check((struct row){valid[i].schema, {valid[i].data.data, size}, "ends too early"},
                      false);
    }
}

static void malformed_schemas_and_data_are_errors(void **state)
{
    char schema[2000] = "";
    (void)state;
    for (size_t i = 0; i < sizeof malformed / sizeof *malformed; i++)
        row_check(malformed[i], false);
    memset(schema, '[', sizeof schema - 1);
    row_check((struct row)ROW(schema, "", "levels"), false);
    snprintf(schema, sizeof schema, FIXED("0,'namespace':'n%01100d'"), 0);
    row_check((struct row)ROW(schema, "", "a name has more than"), false);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(valid_data_is_read_unless_it_is_truncated),
        cmocka_unit_test(malformed_schemas_and_data_are_errors),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
