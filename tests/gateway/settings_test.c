/* The gateway's options, and the defaults that docs/reference/gateway.md states. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <stdio.h>

#include "programs/common/exec/gateway_command.h"
#include "programs/gateway/settings.h"

#define KEY    "jIEOnOlw4dm1LjCoVtE2T8-CopV9iXMXU6XKNGYK_CI"
#define PUBLIC "pawl://127.0.0.1:1?cluster=" KEY

static const struct command commands[] = {GATEWAY_COMMAND(NULL), {0}};

/* The options are separated by spaces. The configuration is valid until the next call. */
static enum pawl_error config_of(const char *options, struct config *config_out)
{
    static char line[1024], *words[64];
    struct arguments arguments;
    struct pawl_diag diag = {0};
    int count = 0;
    snprintf(line, sizeof line, "gateway --connection " PUBLIC "&secret=" KEY " %s", options);
    for (char *rest = line; (words[count] = strtok_r(rest, " ", &rest)) != NULL;)
        count++;
    TRY(arguments_parse(commands, count, words, &arguments, &diag));
    return config_read(&arguments, config_out, &diag);
}

static void test_the_defaults(void **state)
{
    struct config config = {.cluster = ""};
    (void)state;
    assert_int_equal(config_of("", &config), PAWL_OK);
    assert_string_equal(config.cluster, PUBLIC); /* without the secret */
    assert_string_equal(config.listen, "127.0.0.1:4780");
    assert_true(!config.allows_plain_http && config.cors_origins == NULL && config.hosts == NULL);
    assert_int_equal(config.proxy_count, 0);
    assert_int_equal(config.connections_max, 16384);
    assert_int_equal(config.request_timeout_ms, 30000);
    assert_int_equal(config.read_timeout_ms, 30000);
    assert_int_equal(config.idle_timeout_ms, 120000);
    assert_int_equal(config.shutdown_delay_ms, 0);
    assert_int_equal(config.grace_ms, 25000);
    assert_int_equal(config.session_ms, 12 * 3600 * 1000);
    assert_true(config.request_rate.count == 50000 && config.request_rate.period_s == 1);
    assert_true(config.failure_rate.count == 300 && config.failure_rate.period_s == 60);
    assert_int_equal(config.access_log, ACCESS_LOG_ALL);
}

static void test_each_option_has_its_own_setting(void **state)
{
    struct config config = {.cluster = ""};
    (void)state;
    assert_int_equal(config_of("--proxies 2 --max-connections 3 --timeout 4s --read-timeout 5s "
                               "--idle-timeout 6s --shutdown-delay 7s --grace 8s --session-ttl 9s "
                               "--rate 10/m --auth-failure-rate 11/h --allow-plain-http",
                               &config),
                     PAWL_OK);
    assert_int_equal(config.proxy_count, 2);
    assert_int_equal(config.connections_max, 3);
    assert_int_equal(config.request_timeout_ms, 4000);
    assert_int_equal(config.read_timeout_ms, 5000);
    assert_int_equal(config.idle_timeout_ms, 6000);
    assert_int_equal(config.shutdown_delay_ms, 7000);
    assert_int_equal(config.grace_ms, 8000);
    assert_int_equal(config.session_ms, 9000);
    assert_true(config.request_rate.count == 10 && config.request_rate.period_s == 60);
    assert_true(config.failure_rate.count == 11 && config.failure_rate.period_s == 3600);
    assert_true(config.allows_plain_http);
}

static void test_mistakes_are_rejected(void **state)
{
    static const char *const mistakes[] = {"--tls-cert a",
                                           "--tls-key a",
                                           "--tls-client-ca a",
                                           "--stats a:1",
                                           "--stats-key a",
                                           "--sso a:1",
                                           "--sso-key a",
                                           "--namespace shop",
                                           "--auth-failure-rate often",
                                           "--cors-origins app.example.com",
                                           "--cors-origins ftp://app.example.com",
                                           "--cors-origins https://",
                                           "--cors-origins https:/app.example.com",
                                           "--cors-origins https://*.example.com",
                                           "--cors-origins https://a.example.com,null"};
    struct config config;
    (void)state;
    assert_int_equal(config_of("--cors-origins http://a:1,https://b,*", &config), PAWL_OK);
    for (size_t i = 0; i < sizeof mistakes / sizeof mistakes[0]; i++)
        if (config_of(mistakes[i], &config) != PAWL_E_INVALID)
            fail_msg("%s", mistakes[i]);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_the_defaults),
        cmocka_unit_test(test_each_option_has_its_own_setting),
        cmocka_unit_test(test_mistakes_are_rejected),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
