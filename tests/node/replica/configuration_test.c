/* Which configuration follows which, and what is refused on the way. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>

#include <cmocka.h>

#include "node/replica/membership/configuration.h"
#include "proto/reasons/reasons.h"

enum { NOW = 0, LONG = MEMBER_GONE_MS + 1 };

static struct reason reason;

static const char *const names[] = {"n1", "n2", "n3", "n4", "n5", "n6", "n7", "n8", "n9", "n10"};

/* Of node 1, which wants so many voters; or of so many that vote already. */
static struct configuration cluster_of(size_t voter_count, uint32_t wanted)
{
    struct configuration cluster = {.member_count = voter_count,
                                    .voters_wanted = wanted,
                                    .last_node = voter_count,
                                    .is_formed = voter_count >= wanted};
    for (size_t i = 0; i < voter_count; i++)
        cluster.members[i] = (struct msg_member){.node = i + 1,
                                                 .name = bytes_string(names[i]),
                                                 .peer_address = BYTES_LITERAL("h:1"),
                                                 .client_address = BYTES_LITERAL("h:2"),
                                                 .data = {{(uint8_t)(i + 1)}},
                                                 .votes = MEMBER_VOTES};
    return cluster;
}

static struct msg_join newcomer(const char *name, uint8_t data)
{
    return (struct msg_join){.name = bytes_string(name),
                             .peer_address = BYTES_LITERAL("h:3"),
                             .client_address = BYTES_LITERAL("h:4"),
                             .data = {{data}}};
}

/* As "1v 2v 3l": node ids and what they are: voter, learner; of a joint one old, new, both,
 * learner. */
static void assert_members(const struct configuration *cluster, const char *wanted)
{
    char text[256] = "";
    size_t size = 0;
    const bool is_joint = configuration_is_joint(cluster);
    for (size_t i = 0; i < cluster->member_count; i++) {
        const struct msg_member *member = &cluster->members[i];
        const char *roles = is_joint ? "lnob" : "lv??";
        size += (size_t)snprintf(text + size, sizeof text - size, "%s%llu%c", i > 0 ? " " : "",
                                 (unsigned long long)member->node, roles[member->votes]);
    }
    assert_string_equal(text, wanted);
}

static void join(struct configuration *cluster, const char *name, uint8_t data,
                 const struct member_seen *seen)
{
    const struct msg_join asked = newcomer(name, data);
    uint64_t node;
    assert_int_equal(configuration_join(cluster, &asked, seen, &node, &reason, NULL), PAWL_OK);
}

static void test_configuration_grows_from_one_to_three_in_one_change(void **state)
{
    struct member_seen seen[MEMBERS_MAX] = {{NOW, true}, {NOW, true}, {NOW, false}};
    struct configuration cluster = cluster_of(1, 3);
    (void)state;
    join(&cluster, "n2", 22, seen);
    assert_members(&cluster, "1v 2l");
    assert_false(configuration_promote(&cluster, seen)); /* two survive no more than one */
    join(&cluster, "n3", 33, seen);
    assert_false(configuration_promote(&cluster, seen)); /* the third is not level */
    seen[2].is_level = true;
    assert_true(configuration_promote(&cluster, seen));
    assert_members(&cluster, "1b 2n 3n");
    assert_false(cluster.is_formed);
    configuration_settle(&cluster);
    assert_members(&cluster, "1v 2v 3v");
    assert_true(cluster.is_formed);
    assert_false(configuration_promote(&cluster, seen));
}

static void test_configuration_gives_the_same_data_the_same_id_and_no_id_twice(void **state)
{
    const struct member_seen seen[MEMBERS_MAX] = {{NOW, true}};
    struct configuration cluster = cluster_of(1, 3);
    struct msg_join asked = newcomer("n2", 22);
    uint64_t first, second;
    (void)state;
    assert_int_equal(configuration_join(&cluster, &asked, seen, &first, &reason, NULL), PAWL_OK);
    asked.peer_address = BYTES_LITERAL("elsewhere:3");
    assert_int_equal(configuration_join(&cluster, &asked, seen, &second, &reason, NULL), PAWL_OK);
    assert_int_equal(first, second);
    assert_members(&cluster, "1v 2l");
    assert_true(bytes_equal(cluster.members[1].peer_address, asked.peer_address));
    struct bytes name = BYTES_LITERAL("n2");
    const struct msg_members removal = {.remove = {&name, 1}};
    assert_int_equal(configuration_change(&cluster, &removal, seen, &reason, NULL), PAWL_OK);
    assert_members(&cluster, "1v");
    assert_int_equal(configuration_join(&cluster, &asked, seen, &second, &reason, NULL), PAWL_OK);
    assert_int_equal(second, first + 1);
}

static void test_a_node_that_joins_as_a_standby_fills_no_vacancy(void **state)
{
    struct member_seen seen[MEMBERS_MAX] = {{NOW, true}, {NOW, true}, {NOW, true}, {NOW, true}};
    struct configuration cluster = cluster_of(1, 3);
    struct msg_join asked = newcomer("far", 22);
    uint64_t node;
    (void)state;
    asked.is_standby = true;

    assert_int_equal(configuration_join(&cluster, &asked, seen, &node, &reason, NULL), PAWL_OK);
    join(&cluster, "n2", 33, seen);
    assert_false(configuration_promote(&cluster, seen));

    /* A promoted standby that loses its disk is still a voter. */
    cluster = cluster_of(3, 3);
    asked.name = BYTES_LITERAL("n2");
    seen[1].silent_ms = LONG;
    assert_int_equal(configuration_join(&cluster, &asked, seen, &node, &reason, NULL), PAWL_OK);
    assert_true(configuration_promote(&cluster, seen));
}

static void test_configuration_name_of_a_member_that_lives_is_refused(void **state)
{
    const struct member_seen seen[MEMBERS_MAX] = {{NOW, true}, {MEMBER_GONE_MS - 1, true}};
    struct configuration cluster = cluster_of(3, 3);
    const struct msg_join asked = newcomer("n2", 22);
    struct pawl_diag diag;
    uint64_t node;
    (void)state;
    assert_int_equal(configuration_join(&cluster, &asked, seen, &node, &reason, &diag),
                     PAWL_E_EXISTS);
    assert_non_null(strstr(diag.text, "n2 already exists at h:1 and was last seen 29 s ago"));
    assert_members(&cluster, "1v 2v 3v");
}

static void test_configuration_newcomer_takes_the_place_of_the_gone(void **state)
{
    struct member_seen seen[MEMBERS_MAX] = {{NOW, true}, {LONG, true}, {NOW, true}, {NOW, true}};
    struct configuration cluster = cluster_of(3, 3);
    (void)state;
    join(&cluster, "n2", 22, seen);
    assert_members(&cluster, "1v 2v 3v 4l");
    struct configuration back = cluster;
    seen[1].silent_ms = NOW;
    assert_false(configuration_promote(&back, seen)); /* it was not gone */
    seen[1].silent_ms = LONG;
    assert_true(configuration_promote(&cluster, seen));
    assert_members(&cluster, "1b 2o 3b 4n");
    configuration_settle(&cluster);
    assert_members(&cluster, "1v 3v 4v");
    assert_int_equal(cluster.members[2].replaces, 0);
}

/* A learner that was wiped before it voted is in nobody's way. */
static void test_configuration_newcomer_takes_the_place_of_a_gone_learner(void **state)
{
    struct member_seen seen[MEMBERS_MAX] = {{NOW, true}, {LONG, true}, {NOW, true}, {LONG, false}};
    struct configuration cluster = cluster_of(3, 3);
    (void)state;
    join(&cluster, "n2", 22, seen);
    join(&cluster, "n2", 23, seen);
    assert_members(&cluster, "1v 2v 3v 5l");
    assert_int_equal(cluster.members[3].replaces, 2);
}

/* What is asked of a cluster, and what comes of it. */
static const struct change_row {
    size_t voters;
    size_t learners; /* level */
    uint32_t wanted;
    unsigned silent; /* bit i: the node i + 1 */
    const char *remove[3];
    uint32_t more; /* voters that are wanted from now on */
    const char *becomes;
    const char *settled;
    enum pawl_error error;
    const char *says;
} changes[] = {
    {3,
     0,
     3,
     0,
     {"n2"},
     0,
     "1v 2v 3v",
     NULL,
     PAWL_E_CONFLICT,
     "removing n2: 3 -> 2 voters, which tolerates no failures. Join another node first, or "
     "remove one more node and lower the number of voters to 1"},
    {3, 1, 3, 0, {"n2"}, 0, "1b 2o 3b 4n", "1v 3v 4v", PAWL_OK, NULL},
    {3, 1, 3, 2, {"n2"}, 0, "1b 2o 3b 4n", "1v 3v 4v", PAWL_OK, NULL},
    {3, 1, 3, 0, {"n4"}, 0, "1v 2v 3v", NULL, PAWL_OK, NULL},
    {3, 1, 3, 0, {"1"}, 0, "1o 2b 3b 4n", "2v 3v 4v", PAWL_OK, NULL},
    {3, 0, 3, 0, {"n7"}, 0, "1v 2v 3v", NULL, PAWL_E_NOT_FOUND, "no other member is named n7"},
    {3,
     0,
     3,
     0,
     {NULL},
     1,
     "1v 2v 3v",
     NULL,
     PAWL_E_CONFLICT,
     "the cluster has 3 voters. Specify which nodes to remove, to leave 1"},
    {3, 0, 3, 0, {"n2", "n3"}, 1, "1b 2o 3o", "1v", PAWL_OK, NULL},
    {3, 0, 3, 0, {NULL}, 4, "1v 2v 3v", NULL, PAWL_E_INVALID, "1, 3, 5, 7 or 9 voters"},
    {3, 2, 3, 0, {NULL}, 5, "1b 2b 3b 4n 5n", "1v 2v 3v 4v 5v", PAWL_OK, NULL},
    {3, 1, 3, 0, {NULL}, 5, "1v 2v 3v 4l", NULL, PAWL_OK, NULL},
    {5, 0, 5, 0, {"n4", "n5"}, 3, "1b 2b 3b 4o 5o", "1v 2v 3v", PAWL_OK, NULL},
    {5,
     0,
     5,
     0,
     {"n4", "n5"},
     0,
     "1v 2v 3v 4v 5v",
     NULL,
     PAWL_E_CONFLICT,
     "removing n4, n5: 5 -> 3 voters, which tolerates only one failure"},
    {5,
     0,
     5,
     6,
     {"n4", "n5"},
     3,
     "1v 2v 3v 4v 5v",
     NULL,
     PAWL_E_CONFLICT,
     "3 voters would remain and only 1 of them are responding"},
};

static void check_change(const struct change_row *row)
{
    struct configuration cluster = cluster_of(row->voters + row->learners, row->wanted);
    struct member_seen seen[MEMBERS_MAX];
    struct bytes remove[3];
    struct msg_members asked = {.remove = {remove, 0}, .voters = row->more};
    struct pawl_diag diag = {.text = ""};
    for (size_t i = 0; i < MEMBERS_MAX; i++) {
        seen[i] = (struct member_seen){(row->silent >> i & 1) != 0 ? LONG : NOW, true};
        if (i >= row->voters)
            cluster.members[i].votes = 0;
    }
    for (size_t i = 0; i < 3 && row->remove[i] != NULL; i++)
        remove[asked.remove.count++] = bytes_string(row->remove[i]);
    assert_int_equal(configuration_change(&cluster, &asked, seen, &reason, &diag), row->error);
    assert_members(&cluster, row->becomes);
    if (row->says != NULL)
        assert_non_null(strstr(diag.text, row->says));
    assert_int_equal(configuration_is_joint(&cluster), row->settled != NULL);
    if (row->settled == NULL)
        return;
    configuration_settle(&cluster);
    assert_members(&cluster, row->settled);
}

static void test_configuration_changes_as_asked_or_says_why_not(void **state)
{
    (void)state;
    for (size_t i = 0; i < sizeof changes / sizeof changes[0]; i++)
        check_change(&changes[i]);
}

static void test_configuration_has_room_for_nine(void **state)
{
    const struct member_seen seen[MEMBERS_MAX] = {{NOW, true}};
    struct configuration cluster = cluster_of(MEMBERS_MAX - 1, 7);
    const struct msg_join asked = newcomer("n10", 22);
    uint64_t node;
    (void)state;
    join(&cluster, "n9", 21, seen);
    assert_int_equal(configuration_join(&cluster, &asked, seen, &node, &reason, NULL),
                     PAWL_E_LIMIT);
    assert_true(reason_is(reason, REASON_TOO_MANY_MEMBERS));
}

static void test_configuration_read_back_is_what_was_written(void **state)
{
    const struct member_seen seen[MEMBERS_MAX] = {{NOW, true}, {LONG, true}, {NOW, true}};
    struct configuration cluster = cluster_of(3, 3), read;
    struct buffer payload = {0}, again = {0};
    struct arena arena = {0};
    (void)state;
    join(&cluster, "n2", 22, seen);
    configuration_entry_encode(&cluster, &payload);
    assert_int_equal(configuration_entry_decode(buffer_bytes(&payload), &arena, &read), PAWL_OK);
    assert_members(&read, "1v 2v 3v 4l");
    assert_int_equal(read.members[3].replaces, 2);
    configuration_entry_encode(&read, &again);
    assert_true(bytes_equal(buffer_bytes(&payload), buffer_bytes(&again)));
    buffer_done(&payload);
    buffer_done(&again);
    arena_done(&arena);
}

static void assert_refused(const struct configuration *cluster)
{
    struct configuration read;
    struct buffer payload = {0};
    struct arena arena = {0};
    configuration_entry_encode(cluster, &payload);
    assert_int_equal(configuration_entry_decode(buffer_bytes(&payload), &arena, &read),
                     PAWL_E_INVALID);
    buffer_done(&payload);
    arena_done(&arena);
}

static void test_configuration_that_no_node_proposes_is_refused(void **state)
{
    struct configuration bad[5];
    (void)state;
    for (size_t i = 0; i < 5; i++)
        bad[i] = cluster_of(3, 3);
    bad[0].members[2].node = 2; /* twice */
    bad[1].last_node = 2;       /* 3 would be given out again */
    bad[2].members[0].votes = 4;
    bad[3].voters_wanted = 0;
    bad[4].members[0].votes = bad[4].members[1].votes = bad[4].members[2].votes = 0;
    for (size_t i = 0; i < 5; i++)
        assert_refused(&bad[i]);
}

static void test_configuration_tells_raft_who_votes(void **state)
{
    const struct member_seen seen[MEMBERS_MAX] = {
        {NOW, true}, {LONG, true}, {NOW, true}, {NOW, true}, {NOW, false}};
    struct configuration cluster = cluster_of(3, 3);
    (void)state;
    join(&cluster, "n2", 22, seen);
    join(&cluster, "n5", 55, seen);
    assert_true(configuration_promote(&cluster, seen));
    const struct raft_configuration raft = configuration_for_raft(&cluster);
    assert_int_equal(raft.voter_count, 3);
    assert_int_equal(raft.voters[2], 4);
    assert_int_equal(raft.old_voter_count, 3);
    assert_int_equal(raft.old_voters[1], 2);
    assert_int_equal(raft.learner_count, 1);
    assert_int_equal(raft.learners[0], 5);
}

static void test_intended_voters(void **state)
{
    const struct member_seen seen[MEMBERS_MAX] = {{.silent_ms = NOW}};
    struct configuration cluster = cluster_of(1, 1);
    (void)state;
    assert_int_equal(configuration_intended_voters(&cluster, true, 0), 1);
    assert_int_equal(configuration_intended_voters(&cluster, true, 5), 5);
    join(&cluster, "n2", 2, seen);
    assert_int_equal(configuration_intended_voters(&cluster, true, 0), 1);
    join(&cluster, "n3", 3, seen);
    assert_int_equal(configuration_intended_voters(&cluster, true, 0), 3);
    assert_int_equal(configuration_intended_voters(&cluster, false, 0), 1);
    cluster = cluster_of(3, 3);
    assert_int_equal(configuration_intended_voters(&cluster, false, 1), 3);
    cluster.change.byte[0] = 1; /* an operator has shrunk it */
    assert_int_equal(configuration_intended_voters(&cluster, false, 5), 3);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_intended_voters),
        cmocka_unit_test(test_configuration_grows_from_one_to_three_in_one_change),
        cmocka_unit_test(test_configuration_gives_the_same_data_the_same_id_and_no_id_twice),
        cmocka_unit_test(test_a_node_that_joins_as_a_standby_fills_no_vacancy),
        cmocka_unit_test(test_configuration_name_of_a_member_that_lives_is_refused),
        cmocka_unit_test(test_configuration_newcomer_takes_the_place_of_the_gone),
        cmocka_unit_test(test_configuration_newcomer_takes_the_place_of_a_gone_learner),
        cmocka_unit_test(test_configuration_changes_as_asked_or_says_why_not),
        cmocka_unit_test(test_configuration_has_room_for_nine),
        cmocka_unit_test(test_configuration_read_back_is_what_was_written),
        cmocka_unit_test(test_configuration_that_no_node_proposes_is_refused),
        cmocka_unit_test(test_configuration_tells_raft_who_votes),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
