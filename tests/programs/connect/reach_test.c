#include "programs/connect/call/reach.h"

#include <arpa/inet.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

static bool has(const struct reach *reach, const char *host, const char *address)
{
    struct sockaddr_in narrow = {.sin_family = AF_INET};
    struct sockaddr_in6 wide = {.sin6_family = AF_INET6};
    if (inet_pton(AF_INET, address, &narrow.sin_addr) == 1)
        return reach_has(reach, bytes_string(host), (const struct sockaddr *)&narrow);
    assert_int_equal(inet_pton(AF_INET6, address, &wide.sin6_addr), 1);
    return reach_has(reach, bytes_string(host), (const struct sockaddr *)&wide);
}

struct row {
    const char *address;
    bool is_open, is_private; /* "private" opens it */
};
static const struct row rows[] = {
    {"93.184.216.34", true, false},
    {"2606:2800:220:1::1", true, false},
    {"127.0.0.1", false, true},
    {"127.9.9.9", false, true},
    {"10.255.0.1", false, true},
    {"172.16.0.1", false, true},
    {"172.32.0.1", true, false},
    {"192.168.1.1", false, true},
    {"100.64.0.1", false, true},
    {"169.254.169.254", false, false},
    {"0.0.0.0", false, false},
    {"224.0.0.1", false, false},
    {"255.255.255.255", false, false},
    {"::1", false, true},
    {"::", false, false},
    {"fe80::1", false, false},
    {"fd00::1", false, true},
    {"ff02::1", false, false},
    {"::ffff:127.0.0.1", false, true},
    {"::ffff:93.184.216.34", true, false},
    {"64:ff9b::7f00:1", false, true}, /* 127.0.0.1 behind NAT64 */
    {"64:ff9b::a9fe:a9fe", false, false},
    {"2002:7f00:1::", false, true}, /* ... and over 6to4 */
    {"2001:db8::1", false, false},
};

static void test_reach_is_the_open_internet_and_what_was_named(void **state)
{
    (void)state;
    struct reach open, private;
    struct pawl_diag diag;
    assert_int_equal(reach_read(NULL, &open, &diag), PAWL_OK);
    assert_int_equal(reach_read("private", &private, &diag), PAWL_OK);
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        if (has(&open, "a", rows[i].address) != rows[i].is_open ||
            has(&private, "a", rows[i].address) != (rows[i].is_open || rows[i].is_private))
            fail_msg("%s", rows[i].address);
    }
    reach_done(&open);
    reach_done(&private);
}

static void test_reach_names_hosts_addresses_and_networks(void **state)
{
    (void)state;
    struct reach reach;
    struct pawl_diag diag;
    assert_int_equal(reach_read("Stock.internal,10.1.0.0/16,fd00::7,169.254.0.0/17", &reach, &diag),
                     PAWL_OK);
    assert_true(has(&reach, "stock.INTERNAL", "127.0.0.1"));
    assert_false(has(&reach, "stock.internal.evil.example", "127.0.0.1"));
    assert_true(has(&reach, "a", "10.1.255.1"));
    assert_false(has(&reach, "a", "10.2.0.1"));
    assert_true(has(&reach, "a", "fd00::7"));
    assert_false(has(&reach, "a", "fd00::8"));
    assert_true(has(&reach, "a", "169.254.127.1"));
    assert_false(has(&reach, "a", "169.254.128.1"));
    reach_done(&reach);
}

static void test_reach_that_is_wrong_is_refused(void **state)
{
    (void)state;
    static const char *const wrong[] = {"a b", "", "a,,b", "10.0.0.0/33", "10.0.0.0/", "http://a"};
    for (size_t i = 0; i < sizeof wrong / sizeof wrong[0]; i++) {
        struct reach reach;
        struct pawl_diag diag;
        if (reach_read(wrong[i], &reach, &diag) != PAWL_E_INVALID)
            fail_msg("'%s' was taken", wrong[i]);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_reach_is_the_open_internet_and_what_was_named),
        cmocka_unit_test(test_reach_names_hosts_addresses_and_networks),
        cmocka_unit_test(test_reach_that_is_wrong_is_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
