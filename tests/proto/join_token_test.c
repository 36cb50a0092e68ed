/* Join tokens and keys as texts. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>

#include <cmocka.h>

#include "proto/messages/join_token.h"

static struct buffer written(struct bytes addresses)
{
    struct join_token token = {.addresses = addresses};
    struct buffer text = {0};
    memset(token.cluster, 7, sizeof token.cluster);
    memset(token.secret, 0xfe, sizeof token.secret);
    join_token_write(&token, &text);
    assert_false(text.is_failed);
    return text;
}

static void test_a_token_is_one_line_and_read_back(void **state)
{
    (void)state;
    struct arena arena = {0};
    struct join_token token;
    struct buffer text = written(BYTES_LITERAL("n1.example:4770,[::1]:4770"));
    for (size_t i = 0; i < text.size; i++)
        assert_true(text.data[i] > ' ' && text.data[i] < 127);
    assert_int_equal(join_token_read(buffer_bytes(&text), &arena, &token, NULL), PAWL_OK);
    assert_int_equal(token.cluster[31], 7);
    assert_int_equal(token.secret[0], 0xfe);
    assert_true(bytes_equal(token.addresses, BYTES_LITERAL("n1.example:4770,[::1]:4770")));
    struct buffer marked = {0};
    buffer_append(&marked, "\xef\xbb\xbf", 3);
    buffer_append(&marked, text.data, text.size);
    assert_int_equal(join_token_read(buffer_bytes(&marked), &arena, &token, NULL), PAWL_OK);
    buffer_done(&marked);
    buffer_done(&text);
    arena_done(&arena);
}

static void test_a_token_that_is_cut_or_changed_is_none(void **state)
{
    (void)state;
    struct arena arena = {0};
    struct join_token token;
    struct pawl_diag diag;
    struct buffer text = written(BYTES_LITERAL("n1:4770"));
    for (size_t size = 0; size < text.size; size++) {
        assert_int_equal(join_token_read(bytes_of(text.data, size), &arena, &token, &diag),
                         PAWL_E_INVALID);
        text.data[size] ^= 1;
        assert_int_equal(join_token_read(buffer_bytes(&text), &arena, &token, &diag),
                         PAWL_E_INVALID);
        text.data[size] ^= 1;
    }
    assert_int_equal(join_token_read(buffer_bytes(&text), &arena, &token, &diag), PAWL_OK);
    buffer_done(&text);
    arena_done(&arena);
}

static void test_a_key_is_43_characters_and_read_back(void **state)
{
    (void)state;
    uint8_t key[KEY_BYTES], read[KEY_BYTES] = {0};
    char text[KEY_TEXT_BYTES];
    for (size_t i = 0; i < sizeof key; i++)
        key[i] = (uint8_t)(i * 37);
    key_format(key, text);
    assert_int_equal(strlen(text), 43);
    assert_true(key_parse(bytes_string(text), read));
    assert_memory_equal(key, read, sizeof key);
    assert_false(key_parse(bytes_of(text, 42), read));
    text[5] = '=';
    assert_false(key_parse(bytes_string(text), read));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_token_is_one_line_and_read_back),
        cmocka_unit_test(test_a_token_that_is_cut_or_changed_is_none),
        cmocka_unit_test(test_a_key_is_43_characters_and_read_back),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
