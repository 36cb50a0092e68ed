/* Projection through response schemas. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "programs/gateway/openapi/project.h"
#include "proto/text/json.h"

struct example {
    const char *schema, *answer, *json;
    const char *unknown_field;
};

/* Reads JSON that is written with ' in place of ". */
static struct bytes value_of(const char *text, struct arena *arena)
{
    struct buffer value = {0};
    char *json = arena_string(arena, bytes_string(text));
    for (char *at = strchr(json, '\''); at != NULL; at = strchr(at, '\''))
        *at = '"';
    assert_int_equal(json_read(bytes_string(json), NULL, &value, NULL), PAWL_OK);
    const struct bytes kept = arena_copy(arena, buffer_bytes(&value));
    buffer_done(&value);
    return kept;
}

static const struct shape *shape_of(const char *schema, struct arena *arena)
{
    const struct bytes document =
        value_of("{'kind': {'type': 'string', 'x-values': {'a': 'b'}}}", arena);
    struct shape_compiler compiler = {.resolver = {.document = document, .arena = arena},
                                      .arena = arena};
    const struct shape *shape;
    assert_int_equal(shape_compile(&compiler, value_of(schema, arena), &shape), PAWL_OK);
    return shape;
}

static void check(struct example example)
{
    struct arena arena = {0};
    struct buffer json = {0}, expected = {0};
    const struct bytes unknown =
        project_json(shape_of(example.schema, &arena), value_of(example.answer, &arena), &json);
    json_write(value_of(example.json, &arena), JSON_COMPACT, &expected);
    assert_string_equal(arena_string(&arena, buffer_bytes(&json)),
                        arena_string(&arena, buffer_bytes(&expected)));
    assert_true(bytes_equal(unknown, bytes_string(example.unknown_field)));
    buffer_done(&expected);
    buffer_done(&json);
    arena_done(&arena);
}

static void renames_fields_and_values(void **state)
{
    (void)state;
    check((struct example){
        .schema = "{'items': {'properties': {'new': {'$ref': '#/kind', 'x-from': 'old'}}}}",
        .answer = "[{'old': 'a'}, {'old': 'c'}, {}]",
        .json = "[{'new': 'b'}, {'new': 'c'}, {}]"});
}

static void leaves_payloads_unchanged(void **state)
{
    (void)state;
    check((struct example){
        .schema = "{'properties': {'new': {'x-from': 'old'}, 'map': {'additionalProperties': {}},"
                  "'error': {'x-convert': 'verbatim', 'properties': {'a': {'type': 'string'}}}}}",
        .answer =
            "{'old': {'old': null}, 'map': {'a\\n': null, 'b': 1}, 'error': {'a': 1, 'b': 2}}",
        .json =
            "{'new': {'old': null}, 'map': {'a\\n': null, 'b': 1}, 'error': {'a': 1, 'b': 2}}"});
}

static void withholds_and_reports_unknown_fields(void **state)
{
    const char *schema = "{'items': {'properties': {'a': {}}, 'x-dropped': ['b']}}";
    (void)state;
    check((struct example){schema, "[{'b': 1, 'a': 2}]", "[{'a': 2}]", NULL});
    check((struct example){schema, "[{'c': 1}, {'a': 2}]", "[{}, {'a': 2}]", "c"});
}

static void omits_null_where_the_schema_allows_none(void **state)
{
    (void)state;
    check((struct example){.schema = "{'properties': {'a': {'type': 'string'}, 'b': {},"
                                     "'c': {'type': 'string', 'nullable': true}}}",
                           .answer = "{'a': null, 'b': null, 'c': null}",
                           .json = "{'b': null, 'c': null}"});
}

static void converts_numbers(void **state)
{
    (void)state;
    check((struct example){.schema = "{'items': {'type': 'string'}}",
                           .answer = "[0, 18446744073709551615]",
                           .json = "['0', '18446744073709551615']"});
    check((struct example){.schema = "{'items': {'type': 'integer', 'x-convert': 'seconds'}}",
                           .answer = "[90, null]",
                           .json = "[90000, null]"});
}

static void converts_fences(void **state)
{
    (void)state;
    check((struct example){.schema = "{'type': 'string', 'x-convert': 'fence'}",
                           .answer = "{'partition': 1, 'term': 2, 'index': 3, 'ordinal': 4}",
                           .json = "'1-2-3-4'"});
    check((struct example){.schema = "{'items': {'x-dropped': ['term', 'index'], 'properties':"
                                     "{'fence': {'x-from': '.', 'x-convert': 'fence'}}}}",
                           .answer = "[{'term': 2, 'index': 3}, {}]",
                           .json = "[{'fence': '0-2-3-0'}, {}]"});
}

static void maps_filter_values_back(void **state)
{
    struct arena arena = {0};
    const struct shape *shape = shape_of("{'$ref': '#/kind'}", &arena);
    (void)state;
    assert_true(
        bytes_equal(project_value_from_public(shape, BYTES_LITERAL("b")), BYTES_LITERAL("a")));
    assert_true(
        bytes_equal(project_value_from_public(shape, BYTES_LITERAL("c")), BYTES_LITERAL("c")));
    arena_done(&arena);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(renames_fields_and_values),
        cmocka_unit_test(leaves_payloads_unchanged),
        cmocka_unit_test(withholds_and_reports_unknown_fields),
        cmocka_unit_test(omits_null_where_the_schema_allows_none),
        cmocka_unit_test(converts_numbers),
        cmocka_unit_test(converts_fences),
        cmocka_unit_test(maps_filter_values_back),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
