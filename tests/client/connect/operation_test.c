#include "client/connect/http/operation.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "proto/text/json.h"

static enum pawl_error find(const char *document, const char *id, char text[1000],
                            struct pawl_diag *diag)
{
    struct buffer value = {0}, operation = {0}, json = {0};
    assert_int_equal(json_read(bytes_string(document), NULL, &value, diag), PAWL_OK);
    const enum pawl_error error =
        operation_find(buffer_bytes(&value), bytes_string(id),
                       "https://a.example/docs/api.json?x=/y", &operation, diag);
    if (error == PAWL_OK) {
        assert_int_equal(value_check(buffer_bytes(&operation), NULL, diag), PAWL_OK);
        json_write(buffer_bytes(&operation), JSON_COMPACT, &json);
        snprintf(text, 1000, "%.*s", (int)json.size, (const char *)json.data);
    }
    buffer_done(&value);
    buffer_done(&operation);
    buffer_done(&json);
    return error;
}

static void test_operation_has_its_server(void **state)
{
    (void)state;
    static const char *const rows[][2] = {
        {"\"swagger\":\"2.0\"", "https://a.example/p"},
        {"\"swagger\":\"2.0\",\"host\":\"b:8\",\"basePath\":\"/v1/\"", "https://b:8/v1/p"},
        {"\"swagger\":\"2.0\",\"host\":\"b\",\"schemes\":[\"http\"]", "http://b/p"},
        {"\"openapi\":\"3.1.0\"", "https://a.example/p"},
        {"\"openapi\":\"3.0.0\",\"servers\":[{\"url\":\"https://b/v1\"}]", "https://b/v1/p"},
        {"\"openapi\":\"3.0.0\",\"servers\":[{\"url\":\"/v1/\"}]", "https://a.example/v1/p"},
        {"\"openapi\":\"3.0.0\",\"servers\":[{\"url\":\"v1\"}]", "https://a.example/docs/v1/p"},
        {"\"openapi\":\"3.0.0\",\"servers\":[{\"url\":\"https://{r}.b\",\"variables\":"
         "{\"r\":{\"default\":\"eu\"}}}]",
         "https://eu.b/p"},
    };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        char document[500], text[1000], wanted[200];
        struct pawl_diag diag = {0};
        snprintf(document, sizeof document,
                 "{%s,\"paths\":{\"/p\":{\"get\":{\"operationId\":\"o\"}}}}", rows[i][0]);
        snprintf(wanted, sizeof wanted, "\"uri\":\"%s\"", rows[i][1]);
        assert_int_equal(find(document, "o", text, &diag), PAWL_OK);
        if (strstr(text, wanted) == NULL)
            fail_msg("%s gives %s", rows[i][0], text);
    }
}

static void test_operation_has_the_parameters_of_its_path(void **state)
{
    (void)state;
    char text[1000];
    struct pawl_diag diag = {0};
    static const char document[] =
        "{\"openapi\":\"3.0.0\",\"paths\":{\"/p/{a}\":{\"parameters\":["
        "{\"name\":\"a\",\"in\":\"path\",\"required\":true},{\"name\":\"b\",\"in\":\"query\"}],"
        "\"post\":{\"operationId\":\"o\",\"parameters\":[{\"$ref\":\"#/components/parameters/"
        "b~1b\"}],"
        "\"requestBody\":{\"content\":{\"text/xml\":{},\"application/json\":{}}}}}},"
        "\"components\":{\"parameters\":{\"b/"
        "b\":{\"name\":\"b\",\"in\":\"query\",\"explode\":false}}}"
        "}";
    assert_int_equal(find(document, "o", text, &diag), PAWL_OK);
    assert_string_equal(
        text,
        "{\"method\":\"POST\",\"uri\":\"https://a.example/p/{a}\",\"form\":\"application/json\","
        "\"parameters\":["
        "{\"name\":\"b\",\"in\":\"query\",\"isNeeded\":false,\"between\":\",\"},"
        "{\"name\":\"a\",\"in\":\"path\",\"isNeeded\":true,\"between\":\",\"},"
        "{\"name\":\"body\",\"in\":\"member\",\"isNeeded\":false,\"between\":\"\"}]}");
}

static void test_operation_that_is_not_there_is_told(void **state)
{
    (void)state;
    char text[1000];
    struct pawl_diag diag = {0};
    assert_int_equal(find("{\"openapi\":\"3.0.0\",\"paths\":{\"/p\":{\"get\":{\"operationId\":"
                          "\"getPet\"}}}}",
                          "getPett", text, &diag),
                     PAWL_E_NOT_FOUND);
    assert_non_null(strstr(diag.text, "did you mean 'getPet'?"));
    assert_int_equal(find("{\"openapi\":\"4.0.0\"}", "o", text, &diag), PAWL_E_INVALID);
    assert_int_equal(find("[]", "o", text, &diag), PAWL_E_INVALID);
    assert_int_equal(find("{\"swagger\":\"2.0\",\"paths\":{\"/p\":{\"$ref\":\"#/paths/~1p\"}}}",
                          "o", text, &diag),
                     PAWL_E_NOT_FOUND);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_operation_has_its_server),
        cmocka_unit_test(test_operation_has_the_parameters_of_its_path),
        cmocka_unit_test(test_operation_that_is_not_there_is_told),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
