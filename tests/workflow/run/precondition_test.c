/* The `visit` precondition in the moments between a signal and the decision that consumes it. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "proto/text/json.h"
#include "tests/workflow/support/world.h"
#include "workflow/rows/find.h"
#include "workflow/run/repair/precondition.h"

#define LISTEN "{listen: {to: {one: {with: {type: decided}, correlate: {}}}}}"
#define SPACE  .namespace_name = BYTES_INITIAL("test")
#define TARGET SPACE, .workflow_id = BYTES_INITIAL("w")

static enum pawl_error decide(struct world *world, struct command command)
{
    command.request = world_id(world->index + 100);
    return world_decide(world, &command)->rejection;
}

static int setup(void **state)
{
    static struct world world;
    const struct bytes source =
        BYTES_LITERAL("document: {dsl: '1.0.3', namespace: test, name: d, version: '1.0.0'}\n"
                      "do: [manager: " LISTEN ", director: " LISTEN "]");
    const struct msg_start start = {TARGET, .definition = BYTES_INITIAL("d")};
    world_init(&world);
    *state = &world;
    return decide(&world, (struct command){.kind = CMD_DEPLOY, .deploy.source = source}) ||
           decide(&world, (struct command){.kind = CMD_START, .start = start});
}

static int teardown(void **state)
{
    world_done(*state);
    return 0;
}

static struct run_row row_of(struct world *world)
{
    const struct view view = world_view(world);
    struct changes rows = {.view = &view, .arena = &world->lasting};
    struct run_row row;
    assert_int_equal(find_run(&rows, world_run(world, "test", "w"), &row), PAWL_OK);
    return row;
}

static struct bytes visit_of(struct world *world)
{
    const struct run_row row = row_of(world);
    return wf_precondition_text(&world->lasting, world_run(world, "test", "w"), &row,
                                row.tokens.elements);
}

static enum pawl_error approve(struct world *world, struct bytes visit)
{
    struct buffer event = {0};
    assert_int_equal(json_read(BYTES_LITERAL("{\"type\":\"decided\"}"), NULL, &event, NULL),
                     PAWL_OK);
    const struct msg_publish publish = {TARGET, .is_for_run = true, .event = buffer_bytes(&event),
                                        .visit = visit};
    const enum pawl_error error =
        decide(world, (struct command){.kind = CMD_PUBLISH, .publish = publish});
    buffer_done(&event);
    return error;
}

/* No timer fires here, so a timeout could not have come between either. */
static void test_a_signal_is_consumed_in_its_own_decision(void **state)
{
    const struct bytes manager = visit_of(*state);
    assert_int_equal(approve(*state, manager), PAWL_OK);
    assert_int_equal(approve(*state, manager), PAWL_E_CONFLICT);
    assert_int_equal(row_of(*state).arrivals.count, 0);
    assert_int_equal(approve(*state, visit_of(*state)), PAWL_OK);
    assert_int_equal(row_of(*state).status, RUN_COMPLETED);
}

static void test_a_signal_does_not_overtake_an_unconsumed_one(void **state)
{
    const struct bytes manager = visit_of(*state);
    assert_int_equal(approve(*state, bytes_of(NULL, 0)), PAWL_OK);
    assert_int_equal(approve(*state, manager), PAWL_E_BUSY);
    assert_int_equal(row_of(*state).arrivals.count, 1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_a_signal_is_consumed_in_its_own_decision, setup,
                                        teardown),
        cmocka_unit_test_setup_teardown(test_a_signal_does_not_overtake_an_unconsumed_one, setup,
                                        teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
