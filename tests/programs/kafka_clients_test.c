/* The properties that librdkafka receives, the masking of secrets, and the request that creates the
 * cursor topic, which the mock cluster cannot answer. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "programs/kafka/outbound.h"
#include "tests/programs/kafka_mapping.h"

#include <librdkafka/rdkafka_mock.h>

#define HEAD "name: shop\nout: [ { topic: a, history: all } ]\nkafka:\n  bootstrap.servers: ''\n"

static struct bridge bridge = {.mutex = PTHREAD_MUTEX_INITIALIZER};
static char creation[256];

/* `expected` has names and values. Closes the client. */
static void assert_properties(struct client *client, const char *const *expected)
{
    for (; *expected != NULL; expected += 2) {
        char value[128];
        size_t size = sizeof value;
        assert_int_equal(rd_kafka_conf_get(rd_kafka_conf(client->kafka), expected[0], value, &size),
                         RD_KAFKA_CONF_OK);
        if (strcmp(value, expected[1]) != 0)
            fail_msg("%s is %s, not %s", expected[0], value, expected[1]);
    }
    rd_kafka_destroy(client->kafka);
}

static void the_mapping_overrides_defaults_but_not_guarantees(void **state)
{
    const struct consumer_options options = {.group = "group"};
    struct client client = {.bridge = &bridge};
    (void)state;
    mapping_load(&bridge.mapping, HEAD, "  log_level: 0");
    assert_int_equal(consumer_open(&client, &options, NULL), PAWL_OK);
    assert_properties(&client,
                      NAMES("group.id", "group", "enable.auto.commit", "false",
                            "enable.auto.offset.store", "false", "enable.partition.eof", "true",
                            "auto.offset.reset", "smallest", "session.timeout.ms", "10000",
                            "max.poll.interval.ms", "300000", "queued.max.messages.kbytes", "2048",
                            "topic.metadata.refresh.interval.ms", "5000"));
    assert_int_equal(producer_open(&client, false, NULL), PAWL_OK);
    assert_properties(&client, NAMES("enable.idempotence", "true", "acks", "-1", "partitioner",
                                     "murmur2_random", "batch.size", "16384", "message.timeout.ms",
                                     "30000", "client.id", "shop"));

    setenv("PAWL_TEST_CLIENT",
           "\xef\xbb\xbf"
           "from-variable",
           1);
    mapping_load(&bridge.mapping, HEAD,
                 "  log_level: 0\n  message.timeout.ms: 700\n  auto.offset.reset: latest\n"
                 "  client.id: { env: PAWL_TEST_CLIENT }\n  check.crcs: false\n"
                 "  socket.keepalive.enable: true");
    assert_int_equal(consumer_open(&client, &options, NULL), PAWL_OK);
    assert_properties(&client, NAMES("auto.offset.reset", "largest", "client.id", "from-variable",
                                     "check.crcs", "false", "socket.keepalive.enable", "true"));
    assert_int_equal(producer_open(&client, false, NULL), PAWL_OK);
    assert_properties(&client, NAMES("message.timeout.ms", "700"));
    assert_int_equal(producer_open(&client, true, NULL), PAWL_OK);
    assert_properties(&client, NAMES("message.timeout.ms", "0"));
}

static void a_login_that_cannot_work_has_a_warning(void **state)
{
    struct mapping *mapping = &bridge.mapping;
    (void)state;
    mapping_load(mapping, HEAD, "  security.protocol: SASL_SSL\n  sasl.mechanisms: SCRAM-SHA-256");
    assert_non_null(login_warning(&mapping->settings, &mapping->oauth, 0x020600ff));
    assert_null(login_warning(&mapping->settings, &mapping->oauth, 0x020601ff));
    mapping_load(mapping, HEAD, "  security.protocol: SASL_SSL\n  sasl.mechanism: PLAIN");
    assert_null(login_warning(&mapping->settings, &mapping->oauth, 0x020002ff));
    mapping_load(mapping, HEAD, "  security.protocol: SASL_SSL\n  sasl.mechanism: OAUTHBEARER");
    assert_non_null(login_warning(&mapping->settings, &mapping->oauth, 0x020800ff));
}

static void passwords_secrets_and_keys_are_masked(void **state)
{
    struct buffer masked = {0};
    (void)state;
    mapping_load(&bridge.mapping, HEAD,
                 "  sasl.username: user\n  sasl.password: one\n  ssl.key.password: one-more\n"
                 "  ssl.keystore.password: two\n  ssl.key.pem: three\n"
                 "  sasl.oauthbearer.config: four");
    settings_mask(&bridge.mapping.settings, "user one one-more two,three four", &masked);
    assert_string_equal((const char *)masked.data, "user *** *** ***,*** ***");
    buffer_done(&masked);
}

/* NOLINTBEGIN(bugprone-reserved-identifier): the linker's --wrap needs these names */
rd_kafka_NewTopic_t *__real_rd_kafka_NewTopic_new(const char *, int, int, char *, size_t);
rd_kafka_NewTopic_t *__wrap_rd_kafka_NewTopic_new(const char *, int, int, char *, size_t);
rd_kafka_resp_err_t __wrap_rd_kafka_NewTopic_set_config(rd_kafka_NewTopic_t *, const char *,
                                                        const char *);

rd_kafka_NewTopic_t *__wrap_rd_kafka_NewTopic_new(const char *name, int partition_count,
                                                  int replica_count, char *problem, size_t size)
{
    snprintf(creation, sizeof creation, "%s %d %d", name, partition_count, replica_count);
    bridge.is_stopping = true;
    return __real_rd_kafka_NewTopic_new(name, partition_count, replica_count, problem, size);
}

rd_kafka_resp_err_t __wrap_rd_kafka_NewTopic_set_config(rd_kafka_NewTopic_t *topic,
                                                        const char *name, const char *value)
{
    const size_t size = strlen(creation);
    (void)topic;
    snprintf(creation + size, sizeof creation - size, " %s=%s", name, value);
    return RD_KAFKA_RESP_ERR_NO_ERROR;
}
/* NOLINTEND(bugprone-reserved-identifier) */

static void a_missing_cursor_topic_is_created_compacted(void **state)
{
    static struct outbound outbound;
    struct client host = {.bridge = &bridge};
    struct pawl_diag problem = {0};
    char rest[128];
    (void)state;
    mapping_load(&bridge.mapping, HEAD, "  log_level: 0");
    assert_int_equal(producer_open(&host, false, NULL), PAWL_OK);
    rd_kafka_mock_cluster_t *mock = rd_kafka_mock_cluster_new(host.kafka, 1);
    rd_kafka_mock_topic_set_error(mock, "shop.cursor", RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART);
    snprintf(rest, sizeof rest, "kafka: { bootstrap.servers: '%s', socket.timeout.ms: 1000 }",
             rd_kafka_mock_cluster_bootstraps(mock));
    mapping_load(&bridge.mapping, "name: shop\nout: [ { topic: a, history: all } ]\n", rest);
    assert_int_equal(outbound_open(&outbound, &bridge, NULL, NULL), PAWL_OK);
    assert_false(outbound_is_ready(&outbound, &problem));
    outbound_run(&outbound);
    assert_string_equal(creation, "shop.cursor 1 -1 cleanup.policy=compact");
    assert_properties(&outbound.consumer,
                      NAMES("group.id", "shop.out", "allow.auto.create.topics", "false"));
    assert_properties(&outbound.producer, NAMES("message.timeout.ms", "0"));
    rd_kafka_mock_cluster_destroy(mock);
    rd_kafka_destroy(host.kafka);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_login_that_cannot_work_has_a_warning),
        cmocka_unit_test(the_mapping_overrides_defaults_but_not_guarantees),
        cmocka_unit_test(passwords_secrets_and_keys_are_masked),
        cmocka_unit_test(a_missing_cursor_topic_is_created_compacted)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
