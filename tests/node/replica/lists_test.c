/* Decisions that depend on a list, of members or of former clusters, use all of it. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "node/replica/base/metric_text.h"
#include "node/replica/base/partition.h"
#include "node/replica/membership/cluster_version.h"
#include "node/replica/sessions/connections.h"
#include "node/replica/welcome.h"

static struct replica replica;
static struct partition *const partition = &replica.partition;

/* Three members support version 18, and the cluster has version 16. */
static void leader_init(size_t index)
{
    memset(&replica, 0, sizeof replica);
    replica.options.node = index + 1;
    replica.options.level = 18;
    replica.options.cluster.byte[0] = 99;
    partition->replica = &replica;
    partition->role.kind = RAFT_LEADER;
    partition->role.is_active = true;
    partition->role.term = 5;

    partition->members.latest.is.level = 16;
    partition->members.count = 3;
    for (size_t i = 0; i < 3; i++)
        partition->members.at[i] = (struct member){
            .who = {.node = i + 1, .name = bytes_of(&"abc"[i], 1)}, .level = 18, .level_term = 5};
}

static void test_any_member_holds_the_version(void **state)
{
    static const struct {
        uint32_t release, setting, term, target;
        const char *hold;
    } rows[] = {{19, 0, 5, 18, ""},
                {17, 0, 5, 17, ""},
                {18, 17, 5, 17, ""},
                {16, 0, 5, 16, "older-release"},
                {16, 16, 5, 16, "older-release"},
                {16, 17, 5, 16, "older-release"},
                {18, 16, 5, 16, "setting"},
                {18, 15, 5, 16, "setting"},
                {18, 0, 4, 16, "unreachable"}};
    (void)state;
    for (size_t row = 0; row < sizeof rows / sizeof rows[0]; row++)
        for (size_t i = 0; i < 3; i++) {
            leader_init((i + 1) % 3);
            partition->members.at[i].level = rows[row].release;
            partition->members.at[i].level_max = rows[row].setting;
            partition->members.at[i].level_term = rows[row].term;

            const char *hold = cluster_version_hold(partition, i);
            assert_int_equal(cluster_version_target(partition), rows[row].target);
            assert_string_equal(hold != NULL ? hold : "", rows[row].hold);
            assert_int_equal(replica_version(&replica).holds != 0, hold != NULL);
            assert_null(cluster_version_hold(partition, (i + 2) % 3));
        }
}

static void test_a_leader_names_every_holder(void **state)
{
    char text[VERSION_HOLDERS_BYTES];
    (void)state;
    leader_init(1);
    partition->members.at[0].level = replica.options.level_max = 16;
    partition->members.at[2].level_term = 0;
    replica_version_holders(&replica, text);
    assert_string_equal(
        text, "a runs an older release, b sets max-cluster-version, c has not answered the leader");

    replica.options.level_min = 17;
    assert_int_equal(cluster_version_target(partition), 17);
    partition->role.kind = RAFT_FOLLOWER;
    assert_null(cluster_version_hold(partition, 0));
    partition->role.kind = RAFT_LEADER;
    partition->members.latest.is.level = 18;
    assert_null(cluster_version_hold(partition, 2));
}

static struct client_connection connection;
static struct msg_welcome welcome;

static enum pawl_error greet(uint8_t cluster, uint8_t ancestor, uint64_t term)
{
    const struct msg_hello hello = {.version_min = PROTOCOL_VERSION,
                                    .version_max = PROTOCOL_VERSION,
                                    .cluster = {{cluster}},
                                    .ancestor = {{ancestor}},
                                    .term = term};
    welcome = (struct msg_welcome){0};
    welcome_decide(&replica, &connection, &hello, &welcome);
    return (enum pawl_error)welcome.error;
}

static void test_the_clients_of_every_former_cluster_are_welcome(void **state)
{
    (void)state;
    leader_init(0);
    for (uint8_t count = 1; count <= (uint8_t)FORMER_CLUSTERS_MAX; count++) {
        assert_int_equal(greet(count, 0, 1), PAWL_E_WRONG_CLUSTER);
        assert_int_equal(greet(77, count, 1), PAWL_E_WRONG_CLUSTER);
        replica.former_clusters[count - 1].byte[0] = count;

        for (uint8_t id = 1; id <= count; id++) {
            assert_int_equal(greet(id, 0, 9), PAWL_OK);
            assert_int_equal(greet(77, id, 4), PAWL_OK);
            assert_int_equal(greet(77, id, 5), PAWL_E_WRONG_CLUSTER);
            assert_int_equal(welcome.ancestor.byte[0], count);
        }
    }
}

static void test_a_node_that_may_be_superseded_admits_only_its_socket(void **state)
{
    (void)state;
    leader_init(0);
    assert_int_equal(greet(0, 0, 0), PAWL_OK);
    partition->consensus.is_campaign_deferred = true;
    assert_int_equal(greet(99, 0, 0), PAWL_E_NO_LEADER);
    partition->role.leader = 2;
    assert_int_equal(greet(99, 0, 0), PAWL_OK);

    snprintf(partition->stopped.why, sizeof partition->stopped.why, SUPERSEDED_PREFIX "by b");
    for (int is_known = 0; is_known < 2; is_known++) {
        connection.is_known = is_known;
        assert_int_equal(greet(99, 0, 0), PAWL_E_WRONG_CLUSTER);
        assert_int_equal(bytes_equal(welcome.detail, bytes_string(partition->stopped.why)),
                         is_known);
    }

    partition->role.leader = 0;
    connection.caller.is_local = true;
    assert_int_equal(greet(99, 0, 0), PAWL_OK);
}

static void test_every_special_byte_of_a_label_is_escaped(void **state)
{
    struct buffer text = {0};
    (void)state;
    print_quoted(&text, BYTES_LITERAL("\"a\nb\"\\"));
    print_value(&text, 1234567.5);
    assert_true(
        bytes_equal(buffer_bytes(&text), BYTES_LITERAL("\"\\\"a\\nb\\\"\\\\\" 1234567.5\n")));
    buffer_done(&text);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_any_member_holds_the_version),
        cmocka_unit_test(test_a_leader_names_every_holder),
        cmocka_unit_test(test_the_clients_of_every_former_cluster_are_welcome),
        cmocka_unit_test(test_a_node_that_may_be_superseded_admits_only_its_socket),
        cmocka_unit_test(test_every_special_byte_of_a_label_is_escaped),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
