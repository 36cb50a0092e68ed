/* Schemas from OpenAPI and Pydantic keep their meaning, also in their standard form. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>

#include <cmocka.h>

#include "proto/base/limits.h"
#include "proto/text/json.h"
#include "workflow/schema/dialect.h"
#include "workflow/schema/hold.h"

#define PETS                                                                                       \
    "[{'$ref':'#/$defs/Cat'},{'$ref':'#/$defs/Dog'}],'$defs':{'Cat':{},'Dog':{'required':['b']}}"

static struct arena arena;

/* Reads JSON that has single quotes. */
static struct bytes parsed(const char *source)
{
    struct buffer value = {0};
    char text[512];
    snprintf(text, sizeof text, "%s", source);
    for (char *quote = strchr(text, '\''); quote != NULL; quote = strchr(quote, '\''))
        *quote = '"';
    assert_int_equal(json_read(bytes_string(text), NULL, &value, NULL), PAWL_OK);
    const struct bytes copy = arena_copy(&arena, buffer_bytes(&value));
    buffer_done(&value);
    return copy;
}

static bool is_valid(struct bytes schema)
{
    uint64_t fuel = EXPRESSION_FUEL;
    const struct schema_means means = {.arena = &arena, .fuel = &fuel};
    return schema_check(schema, &means, NULL) == PAWL_OK;
}

static enum pawl_error validate(struct bytes schema, const char *value)
{
    uint64_t fuel = EXPRESSION_FUEL;
    return schema_hold(schema, parsed(value),
                       &(struct schema_means){.arena = &arena, .fuel = &fuel}, NULL);
}

static void test_meaning(void **state)
{
    static const struct {
        const char *schema, *valid, *invalid;
    } rows[] = {
        {"{'type':'string','nullable':true}", "null", "1"},
        {"{'type':'string','nullable':false}", "'a'", "null"},
        {"{'items':{'type':['string'],'enum':['a'],'nullable':true}}", "[null,'a']", "['b']"},
        {"{'allOf':[{'type':'string'}],'nullable':true}", "null", "1"},
        {"{'$ref':'#/$defs/a','nullable':true,'$defs':{'a':{'const':2}}}", "null", "1"},
        {"{'minimum':1,'exclusiveMinimum':true}", "1.5", "1"},
        {"{'exclusiveMaximum':true,'maximum':1}", "0.5", "1"},
        {"{'maximum':1,'exclusiveMaximum':false}", "1", "2"},
        {"{'ge':1,'lt':2}", "1", "2"},
        {"{'gt':1,'le':2}", "2", "1"},
        {"{'multiple_of':2}", "4", "3"},
        {"{'const':1,'x-a':{'b':1}}", "1", "2"},
        {"{'const':1,'example':2,'xml':{},'externalDocs':{},'contentSchema':false}", "1", "2"},
        {"{'$ref':'#n','default':{'$anchor':'n'},'$defs':{'a':{'$anchor':'n','const':1}}}", "1",
         "2"},
        {"{'$ref':'#/components/schemas/A','components':{'schemas':{'A':{'const':1}}}}", "1", "2"},
        {"{'discriminator':{'propertyName':'k'},'oneOf':" PETS "}", "{'k':'Dog','b':1}",
         "{'k':'Dog'}"},
        {"{'discriminator':{'propertyName':'k','mapping':{'d':'#/$defs/Dog'}},'anyOf':" PETS "}",
         "{'k':'og'}", "{'k':'d'}"},
        {"{'discriminator':{'propertyName':'k'},'oneOf':[{'$ref':'#/$defs/A'}],'required':['k'],"
         "'$defs':{'A':{'allOf':[{'$ref':'#'}],'properties':{'b':{'$ref':'#'}}}}}",
         "{'k':'A','b':{'k':'A'}}", "{'k':'A','b':{}}"},
    };
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        struct buffer standard = {0};
        schema_standard_pack(parsed(rows[i].schema), &standard);
        const struct bytes forms[] = {parsed(rows[i].schema), buffer_bytes(&standard)};
        for (size_t k = 0; k < 2; k++)
            if (!is_valid(forms[k]) || validate(forms[k], rows[i].valid) != PAWL_OK ||
                validate(forms[k], rows[i].invalid) != PAWL_E_EXPRESSION)
                fail_msg("form %zu of %s", k, rows[i].schema);
        buffer_done(&standard);
    }
}

static void test_mistakes_are_rejected(void **state)
{
    static const char *const schemas[] = {"{'nullable':'yes'}",
                                          "{'exclusiveMinimum':true}",
                                          "{'$ref':'#none'}",
                                          "{'$anchor':'a','items':{'$anchor':'a'}}",
                                          "{'$ref':'#/x-a','x-a':{}}",
                                          "{'schemas':{}}",
                                          "{'components':{'type':'array'}}",
                                          "{'items':{'components':{}}}"};
    (void)state;
    for (size_t i = 0; i < sizeof schemas / sizeof schemas[0]; i++)
        if (is_valid(parsed(schemas[i])))
            fail_msg("%s", schemas[i]);
    assert_true(is_valid(parsed("{'properties':{'nullable':{},'x-a':{}}}")));
}

static void test_anchors_are_found_under_every_keyword_with_schemas(void **state)
{
    (void)state;
    for (size_t i = 0; i < schema_keyword_count; i++) {
        const enum argument argument = schema_keywords[i].argument;
        char text[128];
        snprintf(text, sizeof text, "{'%s':%s}", schema_keywords[i].name,
                 argument == ARGUMENT_SCHEMA ? "{'$anchor':'a'}" : "[{'$anchor':'a'}]");
        assert_int_equal(schema_anchor_find(parsed(text), BYTES_LITERAL("a"), &(size_t){0}).size >
                             0,
                         argument >= ARGUMENT_SCHEMA && argument <= ARGUMENT_SCHEMAS_BY_PATTERN);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_meaning), cmocka_unit_test(test_mistakes_are_rejected),
        cmocka_unit_test(test_anchors_are_found_under_every_keyword_with_schemas)};
    const int failures = cmocka_run_group_tests(tests, NULL, NULL);
    arena_done(&arena);
    return failures;
}
