/* The simulator's checkers accept a correct history, and reject a similar one that is wrong. */
#include "tests/node/replica/single.h"
#include "tests/sim/check/engine/stalls.h"
#include "tests/workflow/recovery/steps.h"
#include "tests/workflow/support/effects.h"
#include "workflow/rows/event.h"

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

/* ---- the ledger of effects ---- */

static struct effects ledger;
static size_t followed_count;

/* Gives the ledger the records that are new. */
static void ledger_follow(void)
{
    const struct view view = world_view(&driven);
    size_t count = 0;
    for (size_t i = 0; i < driven.shelf.count; i++) {
        struct journal_record record;
        if (driven.shelf.row[i].table != TABLE_JOURNAL || ++count <= followed_count)
            continue;

        assert_int_equal(journal_record_read(driven.shelf.row[i].value, &driven.lasting, &record),
                         PAWL_OK);
        if (!effects_follow(&ledger, &view, &record))
            fail_msg("%s", ledger.violation);
    }
    followed_count = count;
}

static void a_compensation_with_an_operators_arguments_counts(void **state)
{
    const struct bytes types[] = {world_type(&driven.lasting, "test", EFFECT_APPLY),
                                  world_type(&driven.lasting, "test", EFFECT_REVERT)};
    (void)state;
    assert_int_equal(dispatch_session_put(driven.dispatch, world_id(1), types, 2, 9), PAWL_OK);
    steps_start(PLAIN DO(
        TASK("a", "call: " EFFECT_APPLY ", with: { item: 1 }, metadata: { pawl: "
                  "{ compensate: { call: " EFFECT_REVERT ", with: { n: '${ $output + 1 }' } } } }")
            TASK("rest", "wait: P1D")));
    ledger_follow();
    step_complete("/a/");
    ACCEPTED(CONTROL_CANCEL);

    ACCEPTED(CONTROL_SET, .input = BYTES_LITERAL("\x81\xa1n\x07"));
    ACCEPTED(CONTROL_RETRY);
    ledger_follow();
    struct effects unfinished = ledger;
    assert_false(effects_are_settled(&unfinished));

    step_complete("/undo");
    ledger_follow();
    STATUS("cancelled");
    assert_true(effects_are_settled(&ledger));
    effects_done(&ledger);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(a_stall_counts_only_while_the_cluster_has_a_quorum),
        CASE(a_compensation_with_an_operators_arguments_counts),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
