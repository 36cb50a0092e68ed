/* The builder of outputs and inputs. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include <math.h>
#include <string.h>

#include "client/pawl_client.h"

/* Each of these frees the builder, and returns a new one. */
static struct pawl_builder *expect_json(struct pawl_builder *builder, const char *expected)
{
    const char *json = NULL;
    for (int i = 0; i < 2; i++) {
        assert_int_equal(pawl_builder_json(builder, &json, NULL), PAWL_OK);
        assert_string_equal(json, expected);
    }
    pawl_builder_free(builder);
    return pawl_builder_new();
}

static struct pawl_builder *expect_error(struct pawl_builder *builder, enum pawl_error error,
                                         const char *message)
{
    const char *json = NULL;
    struct pawl_diag diag;
    assert_int_equal(pawl_builder_json(builder, &json, &diag), error);
    assert_null(json);
    if (strstr(diag.text, message) == NULL)
        fail_msg("%s", diag.text);
    pawl_builder_free(builder);
    return pawl_builder_new();
}

static void test_every_type_is_written_and_text_stays_text(void **state)
{
    (void)state;
    struct pawl_builder *builder = pawl_builder_new();
    pawl_put_string(builder, "a.\"b", "\"},\n%s");
    pawl_put_format(builder, "f", "%s-%d", "ä\"", 7);
    pawl_put_array(builder, "list");
    pawl_put_int(builder, NULL, INT64_MIN);
    pawl_put_double(builder, NULL, 0.1);
    pawl_put_object(builder, NULL);
    pawl_put_bool(builder, "f", true);
    pawl_put_end(builder);
    pawl_put_null(builder, NULL);
    pawl_put_string(builder, NULL, NULL);
    pawl_put_end(builder);
    pawl_put_json(builder, "", " {\"x\": []} ");
    builder = expect_json(builder, "{\"a.\\\"b\":\"\\\"},\\n%s\",\"f\":\"ä\\\"-7\",\"list\":["
                                   "-9223372036854775808,0.1,{\"f\":true},null,null],"
                                   "\"\":{\"x\":[]}}");

    builder = expect_json(builder, "{}");
    pawl_put_int(builder, NULL, 7);
    builder = expect_json(builder, "7");
    pawl_put_array(builder, NULL);
    pawl_put_end(builder);
    pawl_builder_free(expect_json(builder, "[]"));
}

static void test_the_first_wrong_value_is_reported(void **state)
{
    (void)state;
    struct pawl_builder *builder = pawl_builder_new();
    pawl_put_int(builder, "good", 1);
    pawl_put_string(builder, "name", "\xff");
    pawl_put_double(builder, "later", NAN);
    builder = expect_error(builder, PAWL_E_INVALID, "cannot add \"name\": the string is not UTF-8");

    pawl_put_double(builder, "rate", INFINITY);
    builder = expect_error(builder, PAWL_E_INVALID, "\"rate\": the number is not finite");
    pawl_put_json(builder, "part", "{\"a\":");
    builder = expect_error(builder, PAWL_E_INVALID, "cannot add \"part\": ");
    pawl_put_null(builder, "\xff");
    builder = expect_error(builder, PAWL_E_INVALID, "the key is not UTF-8");

    pawl_put_format(builder, "large", "%*s", 64 << 20, "");
    builder = expect_error(builder, PAWL_E_LIMIT, "more than 67108864 bytes");
    for (int i = 0; i < 1000; i++)
        pawl_put_array(builder, NULL);
    pawl_builder_free(expect_error(builder, PAWL_E_LIMIT, "more than 64 levels"));

    pawl_put_format(NULL, "a", "b");
    pawl_put_object(NULL, "a");
    pawl_put_end(NULL);
    pawl_builder_free(expect_error(NULL, PAWL_E_NO_MEMORY, "no memory"));
}

static void test_a_wrong_structure_is_reported(void **state)
{
    (void)state;
    struct pawl_builder *builder = pawl_builder_new();
    pawl_put_array(builder, "long"); /* its header grows when it is closed */
    for (int i = 0; i < 20; i++)
        pawl_put_int(builder, NULL, i);
    pawl_put_end(builder);
    pawl_put_int(builder, "other", 1);
    pawl_put_int(builder, "long", 1);
    builder = expect_error(builder, PAWL_E_INVALID, "the key \"long\" was added twice");

    pawl_put_object(builder, "a");
    builder = expect_error(builder, PAWL_E_INVALID, "still open");
    pawl_put_int(builder, "a", 1);
    pawl_put_end(builder);
    builder = expect_error(builder, PAWL_E_INVALID, "no open object or array");
    pawl_put_int(builder, "a", 1);
    pawl_put_int(builder, NULL, 2);
    builder = expect_error(builder, PAWL_E_INVALID, "needs a key");
    pawl_put_array(builder, "a");
    pawl_put_int(builder, "b", 2);
    builder = expect_error(builder, PAWL_E_INVALID, "takes NULL as its key");
    pawl_put_int(builder, NULL, 1);
    pawl_put_int(builder, NULL, 2);
    builder = expect_error(builder, PAWL_E_INVALID, "already complete");

    const char *json;
    assert_int_equal(pawl_builder_json(builder, &json, NULL), PAWL_OK);
    pawl_put_int(builder, "late", 1);
    pawl_builder_free(expect_error(builder, PAWL_E_INVALID, "already complete"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_every_type_is_written_and_text_stays_text),
        cmocka_unit_test(test_the_first_wrong_value_is_reported),
        cmocka_unit_test(test_a_wrong_structure_is_reported),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
