/* How much past another run can have: all of it becomes one entry of the log. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "proto/base/limits.h"
#include "tests/workflow/support/world.h"
#include "workflow/rows/past.h"

static const char definition[] =
    "document: { dsl: '1.0.3', namespace: test, name: one, version: '1.0.0' }\n"
    "do:\n"
    "  - each:\n"
    "      for: { in: '[range(3000)]' }\n"
    "      do:\n"
    "        - pay: { call: a.pay, with: { n: '${ $index }' } }\n"
    "        - wide: { set: '${ . }' }\n";

static struct world world;

static void decide(struct command command)
{
    command.request = world_id(world.index + 100);
    (void)world_decide(&world, &command);
}

static void begin(void)
{
    world_init(&world);
    world.misses_rows = world.is_checked_inside = false;
    const struct bytes type = world_type(&world.lasting, "test", "a.pay");
    assert_int_equal(dispatch_session_put(world.dispatch, world_id(1), &type, 1, 4), PAWL_OK);
    decide((struct command){.kind = CMD_DEPLOY, .deploy = {.source = bytes_string(definition)}});
    assert_int_equal(world.decision.rejection, PAWL_OK);
    decide((struct command){.kind = CMD_START,
                            .start = {.namespace_name = BYTES_LITERAL("test"),
                                      .definition = BYTES_LITERAL("one"),
                                      .workflow_id = BYTES_LITERAL("w")}});
    assert_int_equal(world.decision.rejection, PAWL_OK);
}

/* The newest step returns so many bytes. */
static void complete(size_t bytes)
{
    const struct world_handout *out = &world.handouts[world.handout_count - 1];
    struct buffer output = {.limit = 0};
    pack_string_head(&output, (uint32_t)bytes);
    memset(buffer_extend(&output, bytes), 'x', bytes);
    decide((struct command){.kind = CMD_STEP_REPORT,
                            .session = out->session,
                            .report = {.run = out->handout.run,
                                       .step = out->handout.step,
                                       .fence = out->handout.fence,
                                       .outcome = REPORT_COMPLETED,
                                       .output = buffer_bytes(&output)}});
    buffer_done(&output);
    assert_int_equal(world.decision.rejection, PAWL_OK);
}

static const struct decision *fork_at_last(void)
{
    struct command command = {.kind = CMD_CONTROL,
                              .request = world_id(world.index + 100),
                              .control = {.namespace_name = BYTES_LITERAL("test"),
                                          .workflow_id = BYTES_LITERAL("w"),
                                          .act = CONTROL_FORK,
                                          .task = BYTES_LITERAL("pay"),
                                          .new_id = BYTES_LITERAL("other"),
                                          .is_dry_run = true}};
    world_past(&world, &command);
    return world_decide(&world, &command);
}

static void refused_past(size_t steps, size_t bytes)
{
    begin();
    for (size_t i = 0; i < steps; i++)
        complete(bytes);
    assert_int_equal(fork_at_last()->rejection, PAWL_OK);
    for (size_t i = 0; i < steps; i++)
        complete(bytes);
    assert_int_equal(fork_at_last()->rejection, PAWL_E_LIMIT);
    assert_non_null(strstr(world.decision.diag.text, "move"));
    assert_non_null(strstr(world.decision.diag.text, "; the limit is "));
    world_done(&world);
}

static void test_fork_behind_many_steps_is_refused(void **state)
{
    (void)state;
    refused_past(1200, 2);
}

static void test_fork_behind_large_results_is_refused(void **state)
{
    (void)state;
    refused_past(10, 200000);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_fork_behind_many_steps_is_refused),
        cmocka_unit_test(test_fork_behind_large_results_is_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
