/* Connection lines: what is read is written the same way, what is wrong is said in words, and no
 * word of an error comes from the line. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "client/lib/connection_line.h"

#define CLUSTER "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8"
#define SECRET  "__________________________________________8"
#define KEYS    "?cluster=" CLUSTER "&secret=" SECRET

static void test_line_whole_is_written_as_it_was_read(void **state)
{
    static const char *const lines[] = {
        "pawl://10.0.0.1:4770" KEYS,
        "pawl://10.0.0.1:4770/shop" KEYS,
        "pawl://n1.example:4770,[2001:db8::1]:65535,n3_a:1/Shop-2" KEYS,
    };
    (void)state;
    for (size_t i = 0; i < sizeof lines / sizeof lines[0]; i++) {
        struct connection_line line;
        char text[CONNECTION_LINE_BYTES];
        assert_int_equal(connection_line_read(bytes_string(lines[i]), &line, NULL), PAWL_OK);
        connection_line_write(&line, text);
        assert_string_equal(text, lines[i]);
        connection_line_show(&line, text);
        assert_null(strstr(text, "secret"));
        assert_null(strstr(text, SECRET));
    }
}

static void test_line_parts_are_what_they_say(void **state)
{
    struct connection_line line;
    (void)state;
    const char *text =
        "\xef\xbb\xbf  pawl://a:1,b:2/shop?secret=" SECRET "&cluster=" CLUSTER "\r\n";
    assert_int_equal(connection_line_read(bytes_string(text), &line, NULL), PAWL_OK);
    assert_string_equal(line.nodes, "a:1,b:2");
    assert_string_equal(line.namespace_name, "shop");
    for (uint8_t i = 0; i < KEY_BYTES; i++) {
        assert_int_equal(line.cluster[i], i);
        assert_int_equal(line.secret[i], 0xff);
    }
}

static void test_line_wrong_is_refused_in_words(void **state)
{
    static const struct {
        const char *text, *words;
    } wrong[] = {
        {"", "the credential is empty"},
        {"\xef\xbb\xbf\r\n", "the credential is empty"},
        {"10.0.0.1:4770", "starts with pawl://"},
        {"http://10.0.0.1:4770" KEYS, "starts with pawl://"},
        {"PAWL://10.0.0.1:4770" KEYS, "starts with pawl://"},
        {"pawl://" KEYS, "address 1 "},
        {"pawl://a:1,b" KEYS, "address 2 "},
        {"pawl://a:1," KEYS, "address 2 "},
        {"pawl://a:1, b:1" KEYS, "address 2 "},
        {"pawl://a:0" KEYS, "address 1 "},
        {"pawl://a:65536" KEYS, "address 1 "},
        {"pawl://::1:4770" KEYS, "address 1 "},
        {"pawl://me:word@a:1" KEYS, "address 1 "},
        {"pawl://a:1/shop/east" KEYS, "namespace"},
        {"pawl://a:1/sh%20p" KEYS, "namespace"},
        {"pawl://a:1", "missing cluster=KEY"},
        {"pawl://a:1?cluster=" CLUSTER, "missing secret=KEY"},
        {"pawl://a:1?secret=" SECRET, "missing cluster=KEY"},
        {"pawl://a:1?", "unknown parameter"},
        {"pawl://a:1" KEYS "&", "unknown parameter"},
        {"pawl://a:1" KEYS "&secert=" SECRET, "unknown parameter"},
        {"pawl://a:1" KEYS "&secret=" SECRET, "parameter secret twice"},
        {"pawl://a:1?cluster=" CLUSTER "&secret=" SECRET "x", "secret key in the"},
        {"pawl://a:1?cluster=" CLUSTER "&secret=", "secret key in the"},
        {"pawl://a:1?cluster=" CLUSTER "&secret", "secret key in the"},
        /* another text for the same bytes is no second way to write them */
        {"pawl://a:1?cluster=" CLUSTER "&secret=__________________________________________9",
         "secret key in the"},
        {"pawl://a:1?cluster=+AECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8&secret=" SECRET,
         "cluster key in the"},
        {"pawl://a:1" KEYS "\npawl://a:1" KEYS, "secret key in the"},
    };
    (void)state;
    for (size_t i = 0; i < sizeof wrong / sizeof wrong[0]; i++) {
        struct connection_line line;
        struct pawl_diag diag = {0};
        assert_int_equal(connection_line_read(bytes_string(wrong[i].text), &line, &diag),
                         PAWL_E_INVALID);
        if (strstr(diag.text, wrong[i].words) == NULL)
            fail_msg("%s: %s", wrong[i].text, diag.text);
        assert_null(strstr(diag.text, "____"));
        assert_null(strstr(diag.text, "AAEC"));
    }
}

static void test_line_many_addresses_end_at_the_limit(void **state)
{
    char text[8192] = "pawl://";
    struct connection_line line;
    struct pawl_diag diag = {0};
    (void)state;
    for (size_t i = 0; i <= ADDRESSES_MAX; i++) {
        char name[NAME_BYTES_MAX + 2];
        memset(name, 'n', sizeof name);
        strcpy(name + NAME_BYTES_MAX - 5, ":4770");
        strcat(text, i > 0 ? "," : "");
        strcat(text, name);
        const size_t size = strlen(text);
        strcat(text, KEYS);
        assert_int_equal(connection_line_read(bytes_string(text), &line, &diag),
                         i < ADDRESSES_MAX ? PAWL_OK : PAWL_E_INVALID);
        text[size] = '\0';
    }
    assert_non_null(strstr(diag.text, "more than 32 addresses"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_line_whole_is_written_as_it_was_read),
        cmocka_unit_test(test_line_parts_are_what_they_say),
        cmocka_unit_test(test_line_wrong_is_refused_in_words),
        cmocka_unit_test(test_line_many_addresses_end_at_the_limit),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
