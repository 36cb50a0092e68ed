#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

#include "runtime/tcp.h"

static struct pawl_diag diag;

/* Listens on a free port, connects to it, and fails to listen on it again. */
static void host_check(const char *host)
{
    struct tcp_listener listener, second;
    struct addrinfo *addresses = NULL;
    char text[512];
    snprintf(text, sizeof text, "%s:0", host);
    assert_int_equal(tcp_listen(text, &listener, &diag), PAWL_OK);
    assert_memory_equal(listener.address, text, strlen(host) + 1);
    assert_int_equal(tcp_resolve(listener.address, &addresses, &diag), PAWL_OK);
    int fd = -1;
    assert_int_equal(tcp_connect(addresses, 60000, &fd), 0);
    assert_int_equal(tcp_listen(listener.address, &second, &diag), PAWL_E_IO);
    snprintf(text, sizeof text, "cannot listen on %s: Address already in use", listener.address);
    assert_string_equal(diag.text, text);
    close(fd);
    close(listener.fd);
    assert_int_equal(tcp_resolve(listener.address, &addresses, &diag), PAWL_OK);
    assert_int_equal(tcp_connect(addresses, 60000, &fd), ECONNREFUSED);
}

static void test_tcp_listens_on_ipv4(void **state)
{
    (void)state;
    host_check("127.0.0.1");
}

static void test_tcp_listens_on_ipv6(void **state)
{
    struct addrinfo *addresses = NULL;
    (void)state;
    assert_int_equal(tcp_resolve("[::1]:0", &addresses, &diag), PAWL_OK);
    assert_int_equal(addresses->ai_family, AF_INET6);
    const int fd = socket(AF_INET6, SOCK_STREAM, 0);
    const bool has_ipv6 = fd >= 0 && bind(fd, addresses->ai_addr, addresses->ai_addrlen) == 0;
    freeaddrinfo(addresses);
    if (fd >= 0)
        close(fd);
    if (has_ipv6)
        host_check("[::1]");
}

static void test_tcp_rejects_malformed_addresses(void **state)
{
    static const char *const addresses[] = {
        "", "80", ":80", "a", "a:", "a:http", "a:-1", "a:65536", "[::1]"};
    struct tcp_listener listener;
    (void)state;
    for (size_t i = 0; i < sizeof addresses / sizeof *addresses; i++) {
        assert_int_equal(tcp_listen(addresses[i], &listener, &diag), PAWL_E_INVALID);
        assert_non_null(strstr(diag.text, "is not an address; expected HOST:PORT"));
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_tcp_listens_on_ipv4),
        cmocka_unit_test(test_tcp_listens_on_ipv6),
        cmocka_unit_test(test_tcp_rejects_malformed_addresses),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
