#include "programs/connect/http/request.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "programs/common/transfer/url.h"
#include "programs/connect/http/body.h"
#include "programs/connect/http/classify.h"
#include "programs/connect/http/content.h"
#include "programs/connect/http/exchange.h"
#include "proto/reasons/argument_notes.h"
#include "proto/text/json.h"

static enum pawl_error read_text(struct call *call, const char *arguments, struct request *request)
{
    struct buffer value = {0};
    struct bytes authentication;
    struct pawl_diag diag;
    assert_int_equal(json_read(bytes_string(arguments), NULL, &value, &diag), PAWL_OK);
    const struct bytes lasting = arena_copy(&call->arena, buffer_bytes(&value));
    buffer_done(&value);
    const struct bytes body = value_map_part(lasting, BYTES_LITERAL("body"));
    TRY(request_read(call, lasting, request, &authentication));
    return body.size > 0 ? body_set(call, request, body, bytes_of(NULL, 0)) : PAWL_OK;
}

static void test_request_has_what_its_arguments_say(void **state)
{
    (void)state;
    struct call call = {.connector = NULL};
    struct request request;
    assert_int_equal(
        read_text(&call,
                  "{\"method\":\"post\",\"endpoint\":\"https://a.example/b?c=d#e\","
                  "\"query\":{\"f g\":\"h&i\",\"j\":7,\"k\":null,\"t\":[1,\"a,b\"],\"u\":[]},"
                  "\"headers\":{\"Accept\":\"x\",\"X-Key\":\"y\"},\"body\":{\"l\":1}}",
                  &request),
        PAWL_OK);
    assert_string_equal(request.method, "POST");
    assert_string_equal(request.uri, "https://a.example/b?c=d&f%20g=h%26i&j=7&t=1&t=a%2Cb");
    assert_string_equal(request_place(&call, &request), "https://a.example/b");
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
        "{\"method\":\"get\",\"endpoint\":\"https:///a.example\"}",
        "{\"method\":\"get\",\"endpoint\":\"https://a.example\",\"query\":{\"a\":[[1]]}}",
        "{\"method\":\"head\",\"endpoint\":\"https://a.example\",\"body\":1}",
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
        {"text/plain; charset=ISO-8859-1", "K\xf6ln", "\"Köln\""},
        {"text/csv;header=present;Charset=\"windows-1252\"", "5 \x80", "\"5 €\""},
        {"text/html; charset=Shift_JIS", "\x93\xfa\x96\x7b", "\"日本\""},
        {"text/plain", "\xff\xfe\xe5\x65", "\"日\""},
        {"text/plain; charset=utf-16", "\x65\xe5", "\"日\""},
        {"text/plain; charset=binary", "Köln", "\"Köln\""},
        {"text/plain; charset=iso-8859-1", "\xef\xbb\xbfKöln", "\"Köln\""},
        {"application/xml", "<?xml encoding='latin1'?>\xf6", "\"<?xml encoding='latin1'?>ö\""},
        {"application/json; charset=ISO-8859-1", "\"Sęk\"", "\"Sęk\""},
        {"Application/Problem+JSON;charset=us-ascii", "\"ö\"", "\"ö\""},
        {"text/plain; name=a.json; charset=latin1", "\xf6", "\"ö\""},
        {"application/xml", "<?xml encoding='utf-16'?>ö", "\"<?xml encoding='utf-16'?>ö\""},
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

static void test_text_that_cannot_be_decoded_is_an_error(void **state)
{
    (void)state;
    static const char *const types[] = {"text/plain; charset=utf-8", "text/plain; charset=x-none",
                                        "text/plain; charset=ascii//IGNORE",
                                        "text/plain; charset=us-ascii",
                                        "application/json; charset=iso-8859-1"};
    for (size_t i = 0; i < sizeof types / sizeof types[0]; i++) {
        struct buffer value = {0};
        struct pawl_diag diag;
        assert_int_equal(
            content_read(BYTES_LITERAL("a\nK\xf6ln\nb"), bytes_string(types[i]), &value, &diag),
            PAWL_E_INVALID);
        assert_non_null(strstr(diag.text, "line 2 is not"));
        buffer_done(&value);
    }
}

static void test_a_rejection_is_parsed_although_its_json_is_not_utf8(void **state)
{
    (void)state;
    struct buffer body = {0};
    response_body_pack(BYTES_LITERAL("{\"text\": \"ung\xfcltig\", \"error\": \"invalid\"}"),
                       BYTES_LITERAL("application/json; charset=iso-8859-1"), &body);

    assert_true(bytes_equal(value_map_string(buffer_bytes(&body), BYTES_LITERAL("error")),
                            BYTES_LITERAL("invalid")));
    buffer_done(&body);
}

static void test_body_is_encoded_as_its_type_declares(void **state)
{
    (void)state;
    static const char *const rows[][3] = {
        /* type, value, body (NULL: rejected) */
        {CONTENT_FORM, "{\"a\":[1,2],\"b\":null,\"c\":\"d e\"}", "a=1&a=2&c=d%20e"},
        {CONTENT_FORM "; charset=iso-8859-1", "{\"a\":\"Köln &\"}", "a=K%F6ln%20%26"},
        {CONTENT_FORM, "{\"a\":{\"b\":1}}", NULL},
        {"image/png", "\"/w==\"", "\xff"},
        {"Application/PDF; a=b", "\"YWJj\\r\\n/w==\"", "abc\xff"},
        {"application/pdf", "\"%PDF-1.4\"", "%PDF-1.4"},
        {"application/pdf", "\"%PDF-1.4\\ufffd\"", NULL},
        {"application/pdf;base64", "\"YWJj\"", "YWJj"},
        {"image/svg+xml", "\"YWJj\"", "YWJj"},
        {"application/pkcs10", "\"YWJj\"", "YWJj"},
        {"application/octet-stream", "\"YWJj\"", "YWJj"},
        {"application/octet-stream", "\"a\\ufffd\"", "a\xef\xbf\xbd"},
        {"application/octet-stream", "\"a\\u0000\\ufffd\"", NULL},
        {"application/octet-stream", "{\"$base64\":\"/w==\"}", "\xff"},
        {"text/plain; charset=iso-8859-1", "{\"$base64\":\"w7Y=\"}", "\xc3\xb6"},
        {"image/png", "{\"$base64\":\"\"}", ""},
        {"application/json", "{\"$base64\":\"aGk=\"}", "{\"$base64\":\"aGk=\"}"},
        {"application/json", "{\"$base64\":true,\"a\":1}", "{\"$base64\":true,\"a\":1}"},
        {CONTENT_FORM, "{\"$base64\":\"a\"}", "%24base64=a"},
        {"image/png", "{\"$base64\":\"/w=\"}", NULL},
        {"image/png", "{\"$base64\":\"/w==\\u0000\"}", NULL},
        {"image/png", "{\"$base64\":null}", NULL},
        {"image/png", "{\"$base64\":\"/w==\",\"filename\":\"a\"}", NULL},
        {"text/plain; charset=iso-8859-1", "\"Köln\"", "K\xf6ln"},
        {"text/plain; charset=iso-8859-1", "\"日本\"", NULL},
        {"application/x-amz-json-1.1", "{\"a\":1}", "{\"a\":1}"},
        {"application/xml", "\"<a/>\"", "<a/>"},
        {"application/xml", "{\"a\":1}", NULL},
        {"multipart/form-data", "\"a\"", NULL},
        {"multipart/mixed", "{\"a\":1}", NULL},
    };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        struct call call = {.connector = NULL};
        struct request request;
        char arguments[300];
        snprintf(arguments, sizeof arguments,
                 "{\"method\":\"post\",\"endpoint\":\"https://a.example\","
                 "\"headers\":{\"content-type\":\"%s\"},\"body\":%s}",
                 rows[i][0], rows[i][1]);
        const enum pawl_error error = read_text(&call, arguments, &request);
        if (rows[i][2] == NULL
                ? error != PAWL_E_EXPRESSION
                : error != PAWL_OK || !bytes_equal(request.body, bytes_string(rows[i][2])))
            fail_msg("row %zu: %s", i, call.detail);
        arena_done(&call.arena);
    }
}

static void test_dot_segments_are_found_in_the_path_only(void **state)
{
    (void)state;
    static const char *const with[] = {"http://a/b/..", "http://a/./b", "http://a/b/.?c",
                                       "http://a/%2e%2E/b", "http://a/b/.%2e#c"};
    static const char *const without[] = {"http://a", "http://a/.well-known/b..", "http://a/...",
                                          "http://a/b?c=/../", "http://a/..%2Fb"};
    for (size_t i = 0; i < sizeof with / sizeof with[0]; i++) {
        assert_true(url_has_dot_segment(with[i]));
        assert_false(url_has_dot_segment(without[i]));
    }
}

static void test_non_ascii_characters_in_a_url_are_encoded(void **state)
{
    (void)state;
    struct arena arena = {0};
    struct url url;
    assert_true(url_parse(&arena, NULL, "https://a.example/%2Fb?c=Köln", &url));
    assert_string_equal(url.text, "https://a.example/%2Fb?c=K%C3%B6ln");
    arena_done(&arena);
}

static void test_errors_hide_every_spelling_of_a_secret(void **state)
{
    (void)state;
    static const char *const spellings[] = {"zu/lu \"ö\"", "zu%2Flu%20%22%C3%B6%22",
                                            "zu%2flu+%22%c3%b6%22", "zu\\/lu \\\"\\u00f6\\\""};
    /* The padding moves the secret across the places where the URL and the body are shortened. */
    for (int padding = 370; padding < 1010; padding++) {
        struct call call = {.connector = NULL};
        char text[1100];
        assert_int_equal(masks_add(&call.masks, &call.arena, bytes_string(spellings[0])), PAWL_OK);
        snprintf(text, sizeof text, "%*s%s.", padding, "", spellings[padding % 4]);
        (void)exchange_refused(&call, &(struct request){.method = "GET", .uri = text},
                               &(struct answer){.status = 400, .body = bytes_string(text)});
        assert_null(strstr(call.detail, "z"));
        assert_true(padding > 990 || strstr(call.detail, " ***.") != NULL);
        arena_done(&call.arena);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_request_has_what_its_arguments_say),
        cmocka_unit_test(test_request_that_is_none_is_refused),
        cmocka_unit_test(test_content_is_read_by_its_type),
        cmocka_unit_test(test_text_that_cannot_be_decoded_is_an_error),
        cmocka_unit_test(test_a_rejection_is_parsed_although_its_json_is_not_utf8),
        cmocka_unit_test(test_body_is_encoded_as_its_type_declares),
        cmocka_unit_test(test_dot_segments_are_found_in_the_path_only),
        cmocka_unit_test(test_non_ascii_characters_in_a_url_are_encoded),
        cmocka_unit_test(test_errors_hide_every_spelling_of_a_secret),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
