/* The ways of the client core to a leader that does not answer at its own address. */
#include <stdlib.h>
#include <string.h>

#include "tests/client/core_rig.h"

/* Time passes, and n2 refuses every dial, until n1 is dialled, after_ms at the earliest and
 * before_ms at the latest: the slot of that dial. */
static uint32_t wait_for_way_round(struct rig *rig, uint64_t after_ms, uint64_t before_ms)
{
    const uint64_t begin_ms = rig->now_ms;
    for (;;) {
        buffer_append(&rig->film, "", 1);
        const char *dial = strstr((const char *)rig->film.data, "dial ");
        const uint32_t slot = dial != NULL ? (uint32_t)atoi(dial + strlen("dial ")) : 0;
        const bool is_way_round = dial != NULL && strstr(dial, "n1:1") != NULL;
        buffer_reset(&rig->film);
        if (is_way_round) {
            assert_in_range(rig->now_ms - begin_ms, after_ms, before_ms);
            return slot;
        }
        if (slot != 0)
            dial_lost(rig, slot, "refused");
        else
            tick_due(rig, before_ms);
    }
}

/* Connection 1 is to n1, and n2 leads. */
static void open_at_follower(struct rig *rig, const char *address)
{
    rig_open(rig, address);
    tick(rig);
    dialled(rig, 1, 1);
    hear_welcome_alone(rig, 1);
    buffer_reset(&rig->film);
    hear_leader(rig, 1, 5, 2);
}

static void test_leader_out_of_reach_is_reached_by_way_of_another_node(void **state)
{
    (void)state;
    struct rig rig;
    open_at_follower(&rig, "n1:1");
    dialled(&rig, wait_for_way_round(&rig, 300, 1000), 2);
    expect(&rig, "2> hello to its cluster, for node 2\n");
    hear_welcome(&rig, 2, 2);
    expect(&rig, "2> attach 1 term 5 credit 0\n");
    hear_attached(&rig, 2, 5, 1, PAWL_OK);
    ask(&rig, 1, REQUEST_START);
    expect(&rig, "2> request 1 kind 1 attachment 1\n");
    /* What is asked of any node is not for the leader. */
    ask(&rig, 2, REQUEST_STATUS);
    expect(&rig, "1> request 2 kind 10 attachment 0\n");
    rig_close(&rig);
}

static void test_leader_within_reach_again_takes_the_place_of_the_way_round(void **state)
{
    (void)state;
    struct rig rig;
    open_at_follower(&rig, "n1:1");
    dialled(&rig, wait_for_way_round(&rig, 300, 1000), 2);
    hear_welcome_alone(&rig, 2); /* n1 itself: an older release, which passes nobody on */
    expect(&rig, "2> hello to its cluster, for node 2\nclose 2\n");
    dialled(&rig, wait_for_way_round(&rig, 0, 1000), 3);
    hear_welcome(&rig, 3, 2);
    hear_attached(&rig, 3, 5, 1, PAWL_OK);
    ask(&rig, 1, REQUEST_START);
    buffer_reset(&rig.film);
    uint32_t slot = 0;
    const uint64_t begin_ms = rig.now_ms;
    while (slot == 0) {
        tick_due(&rig, 10000);
        buffer_append(&rig.film, "", 1);
        const char *dial = strstr((const char *)rig.film.data, "dial ");
        if (dial != NULL && strstr(dial, "n2:1") != NULL)
            slot = (uint32_t)atoi(dial + strlen("dial "));
        buffer_reset(&rig.film);
        hear(&rig, 3, FRAME_HEARTBEAT, &schema_heartbeat,
             &(struct msg_heartbeat){.term = 5, .attachment = 1, .sent_ms = rig.now_ms});
    }
    assert_in_range(rig.now_ms - begin_ms, 0, 6000);
    dialled(&rig, slot, 4);
    hear_welcome(&rig, 4, 2);
    expect(&rig, "4> hello to its cluster\nclose 3\n4> attach 2 term 5 credit 0\n");
    hear_attached(&rig, 4, 5, 2, PAWL_OK);
    expect(&rig, "4> request 1 kind 1 attachment 2\n");
    rig_close(&rig);
}

static void test_who_came_by_a_socket_goes_round_at_once_and_dials_nobody_else(void **state)
{
    (void)state;
    struct rig rig;
    open_at_follower(&rig, "/var/lib/pawl/pawl.sock");
    expect(&rig, "leader 2 term 5\ndial 2 /var/lib/pawl/pawl.sock\n");
    dialled(&rig, 2, 2);
    hear_welcome(&rig, 2, 2);
    hear_attached(&rig, 2, 5, 1, PAWL_OK);
    expect(&rig, "2> hello to its cluster, for node 2\n2> attach 1 term 5 credit 0\n");
    hear_leader(&rig, 2, 6, 3);
    expect(&rig, "leader 3 term 6\ndial 3 /var/lib/pawl/pawl.sock\n");
    rig_close(&rig);
}

static void open_with_fallback(struct rig *rig)
{
    const struct client_options options = {.nodes = BYTES_LITERAL("n1:1"),
                                           .fallback_nodes = BYTES_LITERAL("n1:1,invalid,,n2:1\n"),
                                           .session = {{1}}};
    *rig = (struct rig){.now_ms = 1000};
    assert_int_equal(client_new(&options, rig->now_ms, &rig->core, NULL), PAWL_OK);
    tick(rig);
    expect(rig, "dial 1 n1:1\n");
}

static void test_fallback_is_dialled_when_the_seed_fails_or_is_silent(void **state)
{
    (void)state;
    struct rig rig;
    open_with_fallback(&rig);
    dial_lost(&rig, 1, "refused");
    expect(&rig, "dial 2 n2:1\n");
    rig_close(&rig);

    open_with_fallback(&rig);
    tick_due(&rig, 1000);
    expect(&rig, "");
    tick_due(&rig, 1000);
    expect(&rig, "dial 2 n2:1\n");
    rig_close(&rig);
}

static void test_fallback_that_leads_is_dialled_without_delay(void **state)
{
    (void)state;
    struct rig rig;
    struct buffer members = {0};
    open_with_fallback(&rig);
    dialled(&rig, 1, 1);
    hear_welcome_alone(&rig, 1);
    client_member_addresses(rig.core, &members);
    assert_int_equal(members.size, 0);
    hear_leader(&rig, 1, 5, 2);
    expect(&rig, "1> hello\nleader 2 term 5\ndial 2 n2:1\n");
    client_member_addresses(rig.core, &members);
    assert_true(bytes_equal(buffer_bytes(&members), BYTES_LITERAL("n1:1,n2:1")));
    buffer_done(&members);
    rig_close(&rig);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_leader_out_of_reach_is_reached_by_way_of_another_node),
        cmocka_unit_test(test_leader_within_reach_again_takes_the_place_of_the_way_round),
        cmocka_unit_test(test_who_came_by_a_socket_goes_round_at_once_and_dials_nobody_else),
        cmocka_unit_test(test_fallback_is_dialled_when_the_seed_fails_or_is_silent),
        cmocka_unit_test(test_fallback_that_leads_is_dialled_without_delay),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
