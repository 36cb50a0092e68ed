#include "programs/connect/call/secrets.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "proto/text/json.h"

/* What arguments become, as JSON; NULL: an error, in error_out. */
static char *filled(const char *arguments, enum pawl_error *error_out, struct pawl_diag *diag)
{
    static char text[1000];
    struct arena arena = {0};
    struct buffer value = {0}, json = {0};
    struct masks masks = {0};
    struct bytes whole;
    assert_int_equal(json_read(bytes_string(arguments), NULL, &value, diag), PAWL_OK);
    *error_out = secrets_fill(NULL, NULL, buffer_bytes(&value), &arena, &whole, &masks, NULL, diag);
    if (*error_out == PAWL_OK) {
        assert_int_equal(value_check(whole, NULL, diag), PAWL_OK);
        json_write(whole, JSON_COMPACT, &json);
        snprintf(text, sizeof text, "%.*s", (int)json.size, (const char *)json.data);
    }
    buffer_done(&value);
    buffer_done(&json);
    arena_done(&arena);
    return *error_out == PAWL_OK ? text : NULL;
}

static void test_secrets_are_put_where_the_list_says(void **state)
{
    (void)state;
    static const char *const rows[][2] = {
        {"{\"a\":1}", "{\"a\":1}"},
        {"{\"a\":[\"x \",{\"secret\":[\"my-key\"]},\"!\"],\"secrets\":[[\"a\"]]}",
         "{\"a\":\"x k1!\",\"secrets\":[[\"a\"]]}"},
        {"{\"a\":{\"b\":[1,[{\"secret\":[\"account\"]}]]},\"secrets\":[[\"a\",\"b\",1]]}",
         "{\"a\":{\"b\":[1,{\"user\":\"u1\",\"n\":7}]},\"secrets\":[[\"a\",\"b\",1]]}"},
        {"{\"a\":[{\"secret\":[\"account\",\"user\"]},\":\",{\"secret\":[\"account\",\"n\"]}],"
         "\"secrets\":[[\"a\"]]}",
         "{\"a\":\"u1:7\",\"secrets\":[[\"a\"]]}"},
        /* what only looks like one is data */
        {"{\"a\":[{\"secret\":[\"my-key\"]}],\"b\":[{\"secret\":[\"my-key\"]}],"
         "\"secrets\":[[\"b\"]]}",
         "{\"a\":[{\"secret\":[\"my-key\"]}],\"b\":\"k1\",\"secrets\":[[\"b\"]]}"},
    };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        enum pawl_error error;
        struct pawl_diag diag = {0};
        const char *text = filled(rows[i][0], &error, &diag);
        if (text == NULL)
            fail_msg("%s: %s", rows[i][0], diag.text);
        assert_string_equal(text, rows[i][1]);
    }
}

static void test_secret_that_is_not_there_is_forbidden(void **state)
{
    (void)state;
    static const char *const names[] = {"[\"gone\"]", "[\"../my-key\"]", "[\"my-key\",\"user\"]",
                                        "[\"account\",\"gone\"]"};
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        char arguments[200];
        enum pawl_error error;
        struct pawl_diag diag = {0};
        snprintf(arguments, sizeof arguments, "{\"a\":[{\"secret\":%s}],\"secrets\":[[\"a\"]]}",
                 names[i]);
        assert_null(filled(arguments, &error, &diag));
        assert_int_equal(error, PAWL_E_FORBIDDEN);
        assert_null(strstr(diag.text, "k1"));
    }
}

static void test_secret_has_no_byte_order_mark_and_is_not_empty(void **state)
{
    (void)state;
    static const char *const rows[][2] = {
        /* the variable, what it becomes (NULL: rejected) */
        {"\xef\xbb\xbfk2\r\n", "\"k2\""},
        {"\xef\xbb\xbf{\"a\":\"\"}", "{\"a\":\"\"}"},
        {" k2\n\n", "\" k2\\n\""},
        {"", NULL},
        {" \r\n\n", NULL},
        {"\xef\xbb\xbf", NULL},
    };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        enum pawl_error error;
        struct pawl_diag diag = {0};
        setenv("PAWL_SECRET_SAVED", rows[i][0], 1);
        const char *text =
            filled("{\"a\":[{\"secret\":[\"saved\"]}],\"secrets\":[[\"a\"]]}", &error, &diag);
        if (rows[i][1] != NULL) {
            assert_non_null(text);
            assert_memory_equal(text + strlen("{\"a\":"), rows[i][1], strlen(rows[i][1]));
        } else {
            assert_int_equal(error, PAWL_E_INVALID);
            assert_string_equal(diag.text, "the secret 'saved' is empty; check PAWL_SECRET_SAVED");
        }
    }
}

static void test_masks_hide_the_longest(void **state)
{
    (void)state;
    struct arena arena = {0};
    struct masks masks = {0};
    struct buffer out = {0};
    assert_int_equal(masks_add(&masks, &arena, BYTES_LITERAL("key")), PAWL_OK);
    assert_int_equal(masks_add(&masks, &arena, BYTES_LITERAL("key-2")), PAWL_OK);
    assert_int_equal(masks_add(&masks, &arena, BYTES_LITERAL("")), PAWL_OK);
    masks_write(&masks, BYTES_LITERAL("a key-2, a key"), &out);
    assert_true(bytes_equal(buffer_bytes(&out), BYTES_LITERAL("a ***, a ***")));
    buffer_done(&out);
    arena_done(&arena);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_secrets_are_put_where_the_list_says),
        cmocka_unit_test(test_secret_that_is_not_there_is_forbidden),
        cmocka_unit_test(test_secret_has_no_byte_order_mark_and_is_not_empty),
        cmocka_unit_test(test_masks_hide_the_longest),
    };
    setenv("PAWL_SECRET_MY_KEY", "k1\n", 1);
    setenv("PAWL_SECRET_ACCOUNT", "{\"user\":\"u1\",\"n\":7}", 1);
    return cmocka_run_group_tests(tests, NULL, NULL);
}
