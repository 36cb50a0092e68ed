#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "node/cluster/joining.h"

enum { SECOND_US = 1000 * 1000 };

static struct joining begin(const char *addresses, bool is_unattended)
{
    struct joining joining;
    assert_int_equal(
        joining_begin(&joining, bytes_string(addresses), is_unattended, SECOND_US, NULL), PAWL_OK);
    return joining;
}

/* Who is asked next, whenever that is. */
static void assert_asks(struct joining *joining, uint64_t *now_us, const char *address)
{
    if (*now_us < joining_deadline_us(joining))
        *now_us = joining_deadline_us(joining);
    const struct bytes asked = joining_next(joining, *now_us);
    assert_true(bytes_equal(asked, bytes_string(address)));
    assert_int_equal(joining_next(joining, *now_us).size, 0); /* one at a time */
}

static enum joining_verdict answer(struct joining *joining, enum pawl_error error,
                                   const char *contact, uint64_t now_us)
{
    struct bytes text = bytes_string(contact);
    const struct msg_joined joined = {.error = (uint32_t)error,
                                      .detail = BYTES_LITERAL("a reason"),
                                      .contacts = {&text, contact[0] != '\0'}};
    return joining_answered(joining, &joined, now_us);
}

static void test_joining_follows_to_the_leader(void **state)
{
    struct joining joining = begin("a:1,b:1", false);
    struct bytes contact = BYTES_LITERAL("c:1");
    uint64_t now_us = SECOND_US;
    (void)state;
    assert_asks(&joining, &now_us, "a:1");
    assert_int_equal(joining_unanswered(&joining, BYTES_LITERAL("refused"), now_us),
                     JOINING_GOES_ON);
    assert_asks(&joining, &now_us, "b:1");
    assert_int_equal(answer(&joining, PAWL_E_NOT_LEADER, "c:1", now_us), JOINING_GOES_ON);
    const uint64_t before_us = now_us;
    assert_asks(&joining, &now_us, "c:1");
    assert_int_equal(now_us, before_us);
    const struct msg_joined joined = {.cluster = {{1}}, .node = 4, .contacts = {&contact, 1}};
    assert_int_equal(joining_answered(&joining, &joined, now_us), JOINING_IS_IN);
}

static void test_joining_two_that_name_each_other_are_not_asked_without_a_pause(void **state)
{
    struct joining joining = begin("a:1", true);
    uint64_t now_us = SECOND_US;
    (void)state;
    for (int i = 0; i < 10; i++) {
        assert_asks(&joining, &now_us, i % 2 == 0 ? "a:1" : "b:1");
        (void)answer(&joining, PAWL_E_NOT_LEADER, i % 2 == 0 ? "b:1" : "a:1", now_us);
    }
    assert_true(now_us > 2 * SECOND_US);
}

/* What an answer means for a person, and for a node that joins by itself. */
static const struct answer_row {
    enum pawl_error error;
    enum joining_verdict attended;
} answers[] = {
    {PAWL_E_BUSY, JOINING_GOES_ON},
    {PAWL_E_NOT_LEADER, JOINING_GOES_ON},
    {PAWL_E_NO_LEADER, JOINING_GOES_ON},
    {PAWL_E_NOT_BOOTSTRAPPED, JOINING_GOES_ON},
    {PAWL_E_EXISTS, JOINING_FAILED},
    {PAWL_E_LIMIT, JOINING_FAILED},
    {PAWL_E_WRONG_CLUSTER, JOINING_FAILED},
    {PAWL_E_INVALID, JOINING_FAILED},
    {PAWL_OK, JOINING_FAILED}, /* and does not say of which cluster */
};

static void test_joining_tries_again_what_may_pass(void **state)
{
    (void)state;
    for (size_t i = 0; i < sizeof answers / sizeof answers[0]; i++)
        for (int is_unattended = 0; is_unattended < 2; is_unattended++) {
            struct joining joining = begin("a:1", is_unattended);
            uint64_t now_us = SECOND_US;
            assert_asks(&joining, &now_us, "a:1");
            assert_int_equal(answer(&joining, answers[i].error, "", now_us),
                             is_unattended ? JOINING_GOES_ON : answers[i].attended);
            assert_string_equal(joining.trouble.text, "a:1: a reason");
            assert_asks(&joining, &now_us, "a:1");
        }
}

static void test_joining_a_person_does_not_wait_for_ever(void **state)
{
    (void)state;
    for (int is_answered = 0; is_answered < 2; is_answered++) {
        struct joining joining = begin("a:1", false);
        enum joining_verdict verdict = JOINING_GOES_ON;
        uint64_t now_us = SECOND_US;
        while (verdict == JOINING_GOES_ON) {
            assert_asks(&joining, &now_us, "a:1");
            verdict = is_answered ? answer(&joining, PAWL_E_NO_LEADER, "", now_us)
                                  : joining_unanswered(&joining, BYTES_LITERAL("refused"), now_us);
        }
        assert_int_equal(verdict, JOINING_FAILED);
        assert_int_equal(joining.error, is_answered ? PAWL_E_NO_LEADER : PAWL_E_NETWORK);
        assert_in_range(now_us / SECOND_US, is_answered ? 21 : 5, is_answered ? 22 : 6);
    }
}

static void test_joining_nowhere_is_refused(void **state)
{
    static const char *const texts[] = {"", ",", ",,"};
    struct joining joining;
    struct pawl_diag diag;
    (void)state;
    for (size_t i = 0; i < 3; i++)
        assert_int_equal(joining_begin(&joining, bytes_string(texts[i]), true, 0, &diag),
                         PAWL_E_INVALID);
}

static void test_failure_at_a_loopback_address_names_the_remedy(void **state)
{
    (void)state;
    struct joining joining;
    assert_int_equal(joining_begin(&joining, BYTES_LITERAL("127.0.0.1:1,a:1"), false, 0, NULL),
                     PAWL_OK);
    for (uint64_t i = 0; i < 2; i++) {
        assert_true(joining_next(&joining, i * 1000000).size > 0);
        assert_int_equal(joining_unanswered(&joining, BYTES_LITERAL("closed"), i * 1000000),
                         JOINING_GOES_ON);
        assert_int_equal(strstr(joining.trouble.text, "--peer and --client") != NULL, i == 0);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_joining_follows_to_the_leader),
        cmocka_unit_test(test_joining_two_that_name_each_other_are_not_asked_without_a_pause),
        cmocka_unit_test(test_joining_tries_again_what_may_pass),
        cmocka_unit_test(test_joining_a_person_does_not_wait_for_ever),
        cmocka_unit_test(test_joining_nowhere_is_refused),
        cmocka_unit_test(test_failure_at_a_loopback_address_names_the_remedy),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
