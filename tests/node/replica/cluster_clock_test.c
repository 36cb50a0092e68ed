#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/replica/base/mutant.h"
#include "node/replica/base/partition.h"
#include "node/replica/membership/timekeeper.h"

#include "node/replica/membership/cluster_clock.h"

enum { SECOND = 1000000 };
static const uint64_t long_us = UINT64_MAX / 4;
static const uint64_t year_us = 365 * 86400 * (uint64_t)SECOND;

static void test_clock_of_a_follower_advances_by_the_monotonic_clock(void **state)
{
    (void)state;
    struct cluster_clock clock;
    cluster_clock_init(&clock, 1000 * SECOND, 5 * SECOND);
    assert_int_equal(cluster_clock_read(&clock, 7 * SECOND), 1002 * SECOND);
}

static void test_clock_observing_an_old_stamp_does_not_run_back(void **state)
{
    (void)state;
    struct cluster_clock clock;
    cluster_clock_init(&clock, 1000 * SECOND, 5 * SECOND);
    cluster_clock_observe(&clock, 900 * SECOND, 6 * SECOND);
    assert_int_equal(cluster_clock_read(&clock, 6 * SECOND), 1001 * SECOND);
    cluster_clock_observe(&clock, 2000 * SECOND, 7 * SECOND);
    assert_int_equal(cluster_clock_read(&clock, 7 * SECOND), 2000 * SECOND);
}

/* One that leads, as a turn of its node does it. */
static bool lead(struct cluster_clock *clock, uint64_t monotonic_us, size_t quorum,
                 bool is_deciding)
{
    const struct clock_quorum walls =
        cluster_clock_quorum(clock, monotonic_us, quorum, 10 * SECOND);
    return cluster_clock_lead(clock, monotonic_us, walls.reached_us, is_deciding);
}

static void test_clock_leading_without_a_quorum_of_walls_keeps_to_the_monotonic_clock(void **state)
{
    (void)state;
    struct cluster_clock clock;
    cluster_clock_init(&clock, 1000 * SECOND, 0);
    cluster_clock_wall(&clock, 1, 5000 * (uint64_t)SECOND, 0);
    assert_false(lead(&clock, SECOND, 2, false));
    assert_int_equal(cluster_clock_read(&clock, SECOND), 1001 * SECOND);
}

static void test_clock_leading_slews_by_a_thousandth_towards_the_lower_median(void **state)
{
    (void)state;
    static const struct {
        const char *name;
        int64_t wall_ahead_us[3];
        uint64_t want_us; /* after one second */
    } cases[] = {
        {"all agree", {0, 0, 0}, 1 * SECOND},
        {"one is a year ahead", {0, 0, (int64_t)365 * 86400 * SECOND}, 1 * SECOND},
        {"one is a year behind", {-(int64_t)365 * 86400 * SECOND / 1000, 0, 0}, 1 * SECOND},
        {"two are a second ahead", {0, SECOND, SECOND}, SECOND + SECOND / 1000},
        {"two are a second behind", {0, -SECOND, -SECOND}, SECOND - SECOND / 1000},
        {"two are a little ahead", {0, 100, 100}, SECOND + 100},
    };
    const uint64_t begin_us = 1000000 * (uint64_t)SECOND;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct cluster_clock clock;
        cluster_clock_init(&clock, begin_us, 0);
        for (uint64_t node = 0; node < 3; node++)
            cluster_clock_wall(&clock, node + 1, begin_us + (uint64_t)cases[i].wall_ahead_us[node],
                               0);
        if (lead(&clock, SECOND, 2, true) ||
            cluster_clock_read(&clock, SECOND) != begin_us + cases[i].want_us)
            fail_msg("%s", cases[i].name);
    }
}

/* A busy leader looks at its clock every few microseconds. */
static void test_clock_looked_at_often_slews_as_much(void **state)
{
    (void)state;
    struct cluster_clock clock;
    const uint64_t begin_us = 1000000 * (uint64_t)SECOND;
    cluster_clock_init(&clock, begin_us, 0);
    cluster_clock_wall(&clock, 1, begin_us - SECOND, 0);
    for (uint64_t at_us = 0; at_us <= SECOND; at_us += 50) {
        const uint64_t before_us = clock.cluster_us;
        assert_false(lead(&clock, at_us, 1, true));
        assert_true(clock.cluster_us >= before_us);
    }
    assert_int_equal(cluster_clock_read(&clock, SECOND), begin_us + SECOND - SECOND / 1000);
}

static void test_clock_of_who_decides_jumps_when_it_is_far_behind_and_never_back(void **state)
{
    (void)state;
    struct cluster_clock clock;
    cluster_clock_init(&clock, 0, 0);
    cluster_clock_wall(&clock, 1, 1000 * (uint64_t)SECOND, 0);
    cluster_clock_wall(&clock, 2, 1001 * (uint64_t)SECOND, 0);
    assert_true(lead(&clock, SECOND, 2, true));
    assert_int_equal(cluster_clock_read(&clock, SECOND), 1001 * (uint64_t)SECOND);
    cluster_clock_wall(&clock, 1, 5 * SECOND, SECOND);
    cluster_clock_wall(&clock, 2, 5 * SECOND, SECOND);
    assert_false(lead(&clock, 2 * SECOND, 2, true));
    assert_true(cluster_clock_read(&clock, 2 * SECOND) >= 1001 * (uint64_t)SECOND);
}

/* It was down for four seconds and has heard no leader since. */
static void test_clock_of_a_new_leader_is_right_before_it_decides(void **state)
{
    (void)state;
    struct cluster_clock clock;
    const uint64_t stamp_us = 1000000 * (uint64_t)SECOND, right_us = stamp_us + 4 * SECOND;
    cluster_clock_init(&clock, stamp_us, 0);
    cluster_clock_wall(&clock, 1, right_us, 0);
    cluster_clock_wall(&clock, 2, right_us, 0);
    assert_false(lead(&clock, 0, 2, false));
    assert_int_equal(cluster_clock_read(&clock, 0), right_us);
}

/* All wall clocks were set back, so the two that were restarted lead with a clock that is late. The
 * third knows better, and does not bring a leap when it leads. */
static void test_clock_of_a_node_that_stayed_up_follows_one_that_is_late(void **state)
{
    (void)state;
    struct cluster_clock third;
    const uint64_t stamp_us = 1000000 * (uint64_t)SECOND;
    cluster_clock_init(&third, 0, 0);
    cluster_clock_follow(&third, 1, stamp_us, 0);
    assert_int_equal(cluster_clock_read(&third, 4 * SECOND), stamp_us + 4 * SECOND);
    cluster_clock_follow(&third, 2, stamp_us + SECOND, 5 * SECOND);
    cluster_clock_wall(&third, 1, stamp_us - 3600 * (uint64_t)SECOND, 5 * SECOND);
    assert_false(lead(&third, 6 * SECOND, 1, false));
    assert_in_range(cluster_clock_read(&third, 6 * SECOND), stamp_us + 2 * SECOND - SECOND / 500,
                    stamp_us + 2 * SECOND);
}

static void test_clock_of_a_follower_never_falls_behind_its_log(void **state)
{
    (void)state;
    struct cluster_clock clock;
    cluster_clock_init(&clock, 100 * SECOND, 0);
    cluster_clock_observe(&clock, 110 * SECOND, SECOND);
    /* who leads now was down, and has not applied that entry yet */
    cluster_clock_follow(&clock, 2, 104 * SECOND, 2 * SECOND);
    assert_int_equal(cluster_clock_read(&clock, 2 * SECOND), 110 * SECOND);
}

static void test_clock_of_a_follower_is_not_set_back_by_slow_messages(void **state)
{
    (void)state;
    struct cluster_clock clock;
    const uint64_t told_us = 1000000 * (uint64_t)SECOND;
    cluster_clock_init(&clock, 0, 0);
    cluster_clock_follow(&clock, 3, told_us, 0);
    cluster_clock_follow(&clock, 3, told_us + 1000, SECOND); /* a second on its way */
    assert_in_range(cluster_clock_read(&clock, SECOND), told_us + SECOND - SECOND / 500,
                    told_us + SECOND);
}

static void test_clock_hearing_a_bare_quorum_is_not_pushed_by_a_minority(void **state)
{
    (void)state;
    struct cluster_clock clock;
    const uint64_t begin_us = 1000000 * (uint64_t)SECOND;
    cluster_clock_init(&clock, begin_us, 0);
    cluster_clock_wall(&clock, 1, begin_us, 0);
    cluster_clock_wall(&clock, 2, begin_us + year_us, 0);
    cluster_clock_wall(&clock, 3, begin_us + 2 * year_us, 0);
    assert_false(lead(&clock, SECOND, 3, false));
    assert_int_equal(cluster_clock_read(&clock, SECOND), begin_us + SECOND);
}

static void test_clock_forgets_walls_not_heard_lately(void **state)
{
    (void)state;
    struct cluster_clock clock;
    cluster_clock_init(&clock, 0, 0);
    cluster_clock_wall(&clock, 1, 1000 * (uint64_t)SECOND, 0);
    cluster_clock_wall(&clock, 2, 1000 * (uint64_t)SECOND, 0);
    assert_false(lead(&clock, 20 * SECOND, 2, false));
    assert_int_equal(cluster_clock_read(&clock, 20 * SECOND), 20 * SECOND);
}

/* Nobody is told to set a clock right by one other that differs. */
static void test_clock_quorum_agrees_only_when_its_walls_do(void **state)
{
    (void)state;
    static const struct {
        const char *name;
        int64_t ahead_s[3];
        size_t count;
        int64_t agreed_s; /* -1: nothing */
    } cases[] = {
        {"all", {0, 0, 0}, 3, 0},
        {"one ahead", {0, 0, 3600}, 3, 0},
        {"one behind", {-3600, 0, 0}, 3, 0},
        {"one against one", {0, 3600, 0}, 2, -1},
        {"each for itself", {0, 10, 20}, 3, -1},
        {"too few", {0, 0, 0}, 1, -1},
    };
    const uint64_t begin_us = 1000000 * (uint64_t)SECOND;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct cluster_clock clock;
        cluster_clock_init(&clock, 0, 0);
        for (uint64_t node = 0; node < cases[i].count; node++)
            cluster_clock_wall(&clock, node + 1,
                               begin_us + (uint64_t)(cases[i].ahead_s[node] * SECOND), 0);
        const uint64_t want_us =
            cases[i].agreed_s < 0 ? 0 : begin_us + (uint64_t)cases[i].agreed_s * SECOND;
        if (cluster_clock_quorum(&clock, 0, 2, long_us).agreed_us != want_us)
            fail_msg("%s", cases[i].name);
    }
}

static void test_clock_watch_counts_no_time_in_which_nobody_told_the_time(void **state)
{
    (void)state;
    const uint64_t agreed_us = 1000000 * (uint64_t)SECOND;
    struct clock_watch watch = {0};
    clock_watch_look(&watch, agreed_us, agreed_us - 9 * SECOND, 100 * SECOND);
    clock_watch_look(&watch, 0, agreed_us - 8 * SECOND, 101 * SECOND);
    clock_watch_look(&watch, agreed_us, agreed_us - 9 * SECOND, 110 * SECOND);
    assert_false(watch.is_off);
    clock_watch_look(&watch, agreed_us, agreed_us - 9 * SECOND, 115 * SECOND);
    assert_true(watch.is_off);
}

static void test_clock_watch_tells_of_a_clock_that_stays_far_off_and_of_its_return(void **state)
{
    (void)state;
    const struct {
        uint64_t at_us;
        int64_t ahead_us;
        bool is_off;
    } looks[] = {
        {100 * SECOND, 0, false},
        {101 * SECOND, -9 * (int64_t)SECOND, false}, /* not for long yet */
        {105 * SECOND, -9 * (int64_t)SECOND, false},
        {105 * SECOND + 600000, 500000, false}, /* it was nothing */
        {107 * SECOND, 2 * (int64_t)SECOND, false},
        {112 * SECOND, 2 * (int64_t)SECOND, true},
        {113 * SECOND, -2 * (int64_t)SECOND, true},
        {114 * SECOND, 1000000, true}, /* a second is not far */
        {119 * SECOND, 0, false},
    };
    struct clock_watch watch = {0};
    for (size_t i = 0; i < sizeof looks / sizeof looks[0]; i++) {
        const uint64_t agreed_us = 1000000 * (uint64_t)SECOND + looks[i].at_us;
        clock_watch_look(&watch, agreed_us, agreed_us + (uint64_t)looks[i].ahead_us,
                         looks[i].at_us);
        assert_int_equal(watch.off_us, looks[i].ahead_us);
        assert_int_equal(watch.is_off, looks[i].is_off);
    }
}

/* Each member has left, and another one has come, more often than a cluster has members. */
static void test_clock_hears_newcomers_however_many_there_have_been(void **state)
{
    (void)state;
    enum { QUORUM = 2 };
    struct cluster_clock clock;
    cluster_clock_init(&clock, 1000 * SECOND, 0);
    for (uint64_t node = 1; node <= 3 * MEMBERS_MAX; node++) {
        const uint64_t now_us = node * 20 * SECOND;
        cluster_clock_wall(&clock, node, 5000 * (uint64_t)SECOND + now_us, now_us);
        cluster_clock_wall(&clock, node + 1, 5000 * (uint64_t)SECOND + now_us, now_us);
        assert_int_equal(cluster_clock_quorum(&clock, now_us, QUORUM, 10 * SECOND).reached_us,
                         5000 * (uint64_t)SECOND + now_us);
    }
}

/* Returns a follower's clock after a new leader has announced a time four seconds behind it. */
static uint64_t clock_under_a_late_leader_us(void)
{
    static struct replica replica;
    replica = (struct replica){.partition.replica = &replica};
    timekeeper_follow(&replica.partition, &(struct msg_raft){.term = 1, .clock_us = 100 * SECOND});
    replica.now_us += 5 * SECOND;
    timekeeper_follow(&replica.partition, &(struct msg_raft){.term = 2, .clock_us = 101 * SECOND});
    return timekeeper_now_us(&replica.partition);
}

static void test_follower_sets_its_clock_back_to_that_of_a_new_leader(void **state)
{
    (void)state;
    assert_int_equal(clock_under_a_late_leader_us(), 101 * SECOND);
#ifdef PAWL_MUTANTS
    node_mutant_set(NODE_MUTANT_CLOCK_COPY_RUNS_ON);
    assert_int_equal(clock_under_a_late_leader_us(), 105 * SECOND);
    node_mutant_set(NODE_MUTANT_NONE);
#endif
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_clock_of_a_follower_advances_by_the_monotonic_clock),
        cmocka_unit_test(test_clock_observing_an_old_stamp_does_not_run_back),
        cmocka_unit_test(test_clock_leading_without_a_quorum_of_walls_keeps_to_the_monotonic_clock),
        cmocka_unit_test(test_clock_leading_slews_by_a_thousandth_towards_the_lower_median),
        cmocka_unit_test(test_clock_looked_at_often_slews_as_much),
        cmocka_unit_test(test_clock_of_who_decides_jumps_when_it_is_far_behind_and_never_back),
        cmocka_unit_test(test_clock_of_a_new_leader_is_right_before_it_decides),
        cmocka_unit_test(test_clock_of_a_node_that_stayed_up_follows_one_that_is_late),
        cmocka_unit_test(test_follower_sets_its_clock_back_to_that_of_a_new_leader),
        cmocka_unit_test(test_clock_of_a_follower_never_falls_behind_its_log),
        cmocka_unit_test(test_clock_of_a_follower_is_not_set_back_by_slow_messages),
        cmocka_unit_test(test_clock_hearing_a_bare_quorum_is_not_pushed_by_a_minority),
        cmocka_unit_test(test_clock_forgets_walls_not_heard_lately),
        cmocka_unit_test(test_clock_quorum_agrees_only_when_its_walls_do),
        cmocka_unit_test(test_clock_watch_counts_no_time_in_which_nobody_told_the_time),
        cmocka_unit_test(test_clock_watch_tells_of_a_clock_that_stays_far_off_and_of_its_return),
        cmocka_unit_test(test_clock_hears_newcomers_however_many_there_have_been),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
