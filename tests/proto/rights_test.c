#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "proto/messages/rights.h"

static struct list parsed(const char *text, const char *namespace_name, struct arena *arena)
{
    struct pawl_diag diag = {.text = ""};
    struct list rights;
    if (rights_parse(text, bytes_string(namespace_name), arena, &rights, &diag) != PAWL_OK)
        fail_msg("%s: %s", text, diag.text);
    return rights;
}

static void test_rights_allow_what_they_say_and_nothing_else(void **state)
{
    static const struct {
        const char *rights;
        enum verb verb;
        const char *namespace_name, *type;
        bool is_allowed;
    } cases[] = {
        {"start", VERB_START, "shop", "", true},
        {"start", VERB_START, "default", "", false},
        {"start", VERB_START, "shops", "", false},
        {"start", VERB_START, "sho", "", false},
        {"start", VERB_START, "", "", false},
        {"start", VERB_READ, "shop", "", false},
        {"start", VERB_ADMIN, "", "", false},
        {"start,read", VERB_READ, "shop", "", true},
        {"read", VERB_OBSERVE, "shop", "", true},
        {"read", VERB_OBSERVE, "lab", "", false},
        {"observe", VERB_READ, "shop", "", false},
        {"lab/read", VERB_READ, "lab", "", true},
        {"lab/read", VERB_READ, "shop", "", false},
        {"lab-*/read", VERB_READ, "lab-1", "", true},
        {"lab-*/read", VERB_READ, "lab", "", false},
        {"lab-*/read", VERB_READ, "", "", false},
        {"*/read", VERB_READ, "shop", "", true},
        {"*/read", VERB_READ, "", "", true},
        {"serve:payment.*", VERB_SERVE, "shop", "payment.charge", true},
        {"serve:payment.*", VERB_SERVE, "shop", "payment", false},
        {"serve:payment.*", VERB_SERVE, "lab", "payment.charge", false},
        {"serve:payment.*", VERB_SERVE, "shop", "", true},
        {"serve:pay", VERB_SERVE, "shop", "pay", true},
        {"serve:pay", VERB_SERVE, "shop", "payment", false},
        {"serve:*", VERB_SERVE, "shop", "pay", true},
        {"join", VERB_JOIN, "", "", true},
        {"join", VERB_ADMIN, "", "", false},
        {"admin", VERB_JOIN, "", "", true},
        {"admin", VERB_SERVE, "anywhere", "anything", true},
        {"admin", VERB_READ, "", "", true},
        {"join", VERB_NONE, "", "", true},
    };
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct arena arena = {0};
        const struct list rights = parsed(cases[i].rights, "shop", &arena);
        if (rights_allow(&rights, cases[i].verb, bytes_string(cases[i].namespace_name),
                         bytes_string(cases[i].type)) != cases[i].is_allowed)
            fail_msg("case %zu: %s", i, cases[i].rights);
        arena_done(&arena);
    }
}

static void test_no_rights_allow_nothing(void **state)
{
    const struct list none = {NULL, 0};
    (void)state;
    for (uint8_t verb = 1; verb < VERB_COUNT; verb++) {
        assert_false(
            rights_allow(&none, (enum verb)verb, BYTES_LITERAL("default"), BYTES_LITERAL("a")));
        assert_false(rights_have(&none, (enum verb)verb));
    }
}

static void test_rights_are_written_as_they_can_be_read(void **state)
{
    static const struct {
        const char *given, *written;
    } cases[] = {
        {"start", "shop/start"},
        {"serve:payment.*", "shop/serve:payment.*"},
        {"a/b/serve:x/y:z", "a/b/serve:x/y:z"},
        {"*/read", "*/read"},
        {"admin", "admin"},
    };
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct arena arena = {0};
        struct buffer text = {0};
        const struct list rights = parsed(cases[i].given, "shop", &arena);
        right_write(rights.elements, &text);
        buffer_append(&text, "", 1);
        assert_string_equal((const char *)text.data, cases[i].written);
        const struct list again = parsed(cases[i].written, "other", &arena);
        const struct right *right = again.elements;
        assert_true(
            rights_allow(&rights, (enum verb)right->verb, right->namespace_name, right->type));
        buffer_done(&text);
        arena_done(&arena);
    }
}

static void test_wrong_rights_are_refused_in_words(void **state)
{
    static const struct {
        const char *given, *said;
    } cases[] = {
        {"", "is not a permission"},
        {"strat", "\"strat\" is not a permission; the permissions are: start, "},
        {"start,", "is not a permission"},
        {"start:a", "does not take a step type"},
        {"serve", "serve needs step types"},
        {"serve:", "serve needs step types"},
        {"serve:a*b", "a * is allowed only at the end"},
        {"sh*op/read", "a * is allowed only at the end"},
        {"shop/admin", "admin applies to the whole cluster"},
        {"/read", "none was specified"},
    };
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct arena arena = {0};
        struct pawl_diag diag = {.text = ""};
        struct list rights;
        assert_int_equal(rights_parse(cases[i].given, bytes_of(NULL, 0), &arena, &rights, &diag),
                         PAWL_E_INVALID);
        if (strstr(diag.text, cases[i].said) == NULL)
            fail_msg("%s: %s", cases[i].given, diag.text);
        arena_done(&arena);
    }
}

static void test_too_many_rights_are_refused(void **state)
{
    char text[RIGHTS_MAX * 6 + 6] = "start";
    struct arena arena = {0};
    struct list rights;
    (void)state;
    for (size_t i = 1; i < RIGHTS_MAX; i++)
        strcat(text, ",start");
    assert_int_equal(parsed(text, "shop", &arena).count, RIGHTS_MAX);
    strcat(text, ",start");
    assert_int_equal(rights_parse(text, bytes_of(NULL, 0), &arena, &rights, NULL), PAWL_E_LIMIT);
    arena_done(&arena);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_rights_allow_what_they_say_and_nothing_else),
        cmocka_unit_test(test_no_rights_allow_nothing),
        cmocka_unit_test(test_rights_are_written_as_they_can_be_read),
        cmocka_unit_test(test_wrong_rights_are_refused_in_words),
        cmocka_unit_test(test_too_many_rights_are_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
