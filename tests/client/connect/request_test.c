#include "client/connect/http/request.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "client/connect/http/content.h"
#include "proto/text/json.h"

static enum pawl_error read_text(struct call *call, const char *arguments, struct request *request)
{
    struct buffer value = {0};
    struct bytes authentication;
    struct pawl_diag diag;
    assert_int_equal(json_read(bytes_string(arguments), NULL, &value, &diag), PAWL_OK);
    const struct bytes lasting = arena_copy(&call->arena, buffer_bytes(&value));
    buffer_done(&value);
    return request_read(call, lasting, request, &authentication);
}

static void test_request_has_what_its_arguments_say(void **state)
{
    (void)state;
    struct call call = {.connector = NULL};
    struct request request;
    assert_int_equal(read_text(&call,
                               "{\"method\":\"post\",\"endpoint\":\"https://a.example/b?c=d#e\","
                               "\"query\":{\"f g\":\"h&i\",\"j\":7,\"k\":null},"
                               "\"headers\":{\"Accept\":\"x\",\"X-Key\":\"y\"},\"body\":{\"l\":1}}",
                               &request),
                     PAWL_OK);
    assert_string_equal(request.method, "POST");
    assert_string_equal(request.uri, "https://a.example/b?c=d&f%20g=h%26i&j=7");
    assert_true(bytes_equal(request_place(&request), BYTES_LITERAL("https://a.example/b")));
    assert_true(bytes_equal(request.body, BYTES_LITERAL("{\"l\":1}")));
    assert_false(request_find_header(&request, "accept")->is_secret);
    assert_true(request_find_header(&request, "x-key")->is_secret);
    assert_string_equal(request_find_header(&request, "content-type")->value, "application/json");
    arena_done(&call.arena);
}

static void test_request_that_is_none_is_refused(void **state)
{
    (void)state;
    static const char *const rows[] = {
        "{\"method\":\"get\"}",
        "{\"method\":\"get\",\"endpoint\":\"file:///etc/passwd\"}",
        "{\"method\":\"get\",\"endpoint\":\"https://user:password@a.example\"}",
        "{\"method\":\"get\",\"endpoint\":\"https://a.example/\\r\\nX: y\"}",
        "{\"method\":\"get x\",\"endpoint\":\"https://a.example\"}",
        "{\"method\":\"get\",\"endpoint\":\"https://a.example\",\"headers\":{\"a:\":\"b\"}}",
        "{\"method\":\"get\",\"endpoint\":\"https://a.example\",\"headers\":{\"a\":\"b\\nc: d\"}}",
        "{\"method\":\"get\",\"endpoint\":\"https://a.example\",\"headers\":{\"a\":[]}}",
        "{\"method\":\"get\",\"endpoint\":\"https://a.example\",\"headers\":"
        "{\"Content-Length\":\"9\"}}",
    };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        struct call call = {.connector = NULL};
        struct request request;
        if (read_text(&call, rows[i], &request) != PAWL_E_EXPRESSION)
            fail_msg("%s was taken", rows[i]);
        assert_string_equal(call.problem.type, "configuration");
        assert_true(call.problem.is_final);
        arena_done(&call.arena);
    }
}

static void test_content_is_read_by_its_type(void **state)
{
    (void)state;
    static const char *const rows[][3] = {
        {"application/json; charset=utf-8", "{\"a\": 1}", "{\"a\":1}"},
        {"application/problem+json", "7", "7"},
        {"text/plain", "{\"a\": 1}", "\"{\\\"a\\\": 1}\""},
        {"", "a", "\"a\""},
        {"image/png", "ab", "\"YWI=\""},
        {"text/plain", "\xff", "\"/w==\""},
        {"application/json", "", "null"},
    };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        struct buffer value = {0}, json = {0};
        struct pawl_diag diag;
        assert_int_equal(
            content_read(bytes_string(rows[i][1]), bytes_string(rows[i][0]), &value, &diag),
            PAWL_OK);
        json_write(buffer_bytes(&value), JSON_COMPACT, &json);
        if (!bytes_equal(buffer_bytes(&json), bytes_string(rows[i][2])))
            fail_msg("row %zu: %.*s", i, (int)json.size, (const char *)json.data);
        buffer_done(&value);
        buffer_done(&json);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_request_has_what_its_arguments_say),
        cmocka_unit_test(test_request_that_is_none_is_refused),
        cmocka_unit_test(test_content_is_read_by_its_type),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
