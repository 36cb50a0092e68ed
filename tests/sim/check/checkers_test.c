/* The simulator's checkers accept a correct history, and reject a similar one that is wrong. */
#include "tests/node/replica/single.h"
#include "tests/sim/check/cluster/explicit_deletion.h"
#include "tests/sim/check/cluster/read_verdict.h"
#include "tests/sim/check/engine/stalls.h"
#include "tests/workflow/recovery/steps.h"

static void a_stall_counts_only_while_the_cluster_has_a_quorum(void **state)
{
    static struct sim sim;
    static struct single node;
    uint64_t since_us = 0;
    (void)state;
    single_begin_with_followers(&node);
    sim.is_healing = sim.nodes[2].is_up = true;
    sim.nodes[2].replica = node.replica;
    sim.plan.node_count = 3;

    sim.events.now_us = 1;
    assert_false(stall_is_overdue(&sim, true, &since_us));
    sim.events.now_us += STALL_UNREPORTED_US_MAX + 1;
    assert_true(stall_is_overdue(&sim, true, &since_us));

    node.are_followers_silent = true;
    for (int i = 0; i < 10; i++) {
        node.now_us += 1000000;
        single_run(&node, 5);
    }
    assert_false(stall_is_overdue(&sim, true, &since_us));
    node.are_followers_silent = false;
    single_end(&node);
}

static struct read_outcome answered(enum pawl_error error, bool is_fresh, uint64_t state)
{
    struct buffer map = {.limit = 0};
    pack_map(&map, 2);
    pack_text(&map, "fresh");
    pack_bool(&map, is_fresh);
    pack_pair_unsigned(&map, "state", state);

    const struct read_outcome outcome = {error, arena_copy(&driven.lasting, buffer_bytes(&map))};
    buffer_done(&map);
    return outcome;
}

static void a_pending_input_excuses_no_wrong_state(void **state)
{
    const struct read_outcome pending = answered(PAWL_E_NOT_READY, false, 2);
    const struct read_outcome fresh = answered(PAWL_OK, true, 2);
    (void)state;
    assert_int_equal(read_judge(REQUEST_STATE, pending, fresh), READ_RIGHT);

    assert_int_equal(read_judge(REQUEST_STATE, pending, answered(PAWL_OK, true, 1)),
                     READ_WRONG_ANSWER);
    assert_int_equal(read_judge(REQUEST_STATE, fresh, answered(PAWL_OK, false, 2)),
                     READ_WRONG_ANSWER);
    assert_int_equal(read_judge(REQUEST_STATE, pending, pending), READ_WRONG_ERROR);
    assert_int_equal(read_judge(REQUEST_RESULT, pending, fresh), READ_WRONG_ERROR);
}

static void an_expiry_is_no_explicit_deletion(void **state)
{
    const struct row_write run = {.table = TABLE_INSTANCE, .is_deleted = true};
    struct row_write of_retention[] = {run, {.table = TABLE_EXPIRY, .is_deleted = true}};
    struct row_write of_batch[] = {run, {.table = TABLE_BATCH_OPEN}};
    const struct entry expiry = {.writes = of_retention, .write_count = 2};
    const struct entry batch_step = {.writes = of_batch, .write_count = 2};
    const struct bytes no_act = {NULL, 0};
    (void)state;

    assert_false(is_explicit_deletion(&expiry, no_act));
    assert_true(is_explicit_deletion(&batch_step, no_act));
    assert_true(is_explicit_deletion(&expiry, BYTES_LITERAL("workflow-deleted")));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(a_stall_counts_only_while_the_cluster_has_a_quorum),
        CASE(a_pending_input_excuses_no_wrong_state),
        CASE(an_expiry_is_no_explicit_deletion),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
