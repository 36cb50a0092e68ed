/* A run of many steps is shown with its newest, and says how many there are beside. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "proto/value/value.h"
#include "tests/workflow/support/world.h"

enum { STEPS = 230, SHOWN = 200 };

static void decide(struct world *world, struct command command)
{
    command.request = world_id(world->index + 100);
    const struct decision *decision = world_decide(world, &command);
    if (decision->rejection != PAWL_OK)
        fail_msg("refused: %s", decision->diag.text);
}

/* Steps 1 to STEPS: the last one is out. */
static void play(struct world *world)
{
    const struct bytes type = BYTES_LITERAL("test\0a.one");
    assert_int_equal(dispatch_session_put(world->dispatch, world_id(1), &type, 1, 1), PAWL_OK);
    decide(world,
           (struct command){.kind = CMD_DEPLOY,
                            .deploy = {.source = BYTES_LITERAL(
                                           "document: { dsl: '1.0.3', namespace: test, name: one, "
                                           "version: '1.0.0' }\n"
                                           "do: [ { again: { call: a.one, then: again } } ]")}});
    decide(world, (struct command){.kind = CMD_START,
                                   .start = {.namespace_name = BYTES_LITERAL("test"),
                                             .definition = BYTES_LITERAL("one"),
                                             .workflow_id = BYTES_LITERAL("w")}});
    while (world->handout_count < STEPS) {
        const struct world_handout *out = &world->handouts[world->handout_count - 1];
        decide(world, (struct command){.kind = CMD_STEP_REPORT,
                                       .session = out->session,
                                       .report = {.run = out->handout.run,
                                                  .step = out->handout.step,
                                                  .fence = out->handout.fence,
                                                  .outcome = REPORT_COMPLETED}});
    }
}

/* A view that counts how often a definition is read. */
struct counted {
    struct view view;
    int definition_count;
};

static enum pawl_error counted_get(void *self, enum row_table table, struct bytes key,
                                   struct bytes *value_out)
{
    struct counted *counted = self;
    counted->definition_count += table == TABLE_DEFINITION;
    return counted->view.get(counted->view.self, table, key, value_out);
}

static enum pawl_error counted_scan(void *self, enum row_table table, struct bytes begin,
                                    struct bytes end, size_t row_max, struct row *rows_out,
                                    size_t *count_out)
{
    const struct view *view = &((struct counted *)self)->view;
    return view->scan(view->self, table, begin, end, row_max, rows_out, count_out);
}

/* A definition may be large: it is read for the run, and once for all steps of one version. */
static void test_show_of_a_run_with_many_steps_has_the_newest(void **state)
{
    (void)state;
    struct world world;
    struct arena arena = {.limit = 0};
    struct buffer body = {.limit = 0};
    struct bytes answer, steps, step, value;
    struct value_head head;
    int64_t omitted = 0;
    struct id128 run;
    struct pawl_diag diag;
    const struct msg_target target = {.namespace_name = BYTES_LITERAL("test"),
                                      .workflow_id = BYTES_LITERAL("w")};
    world_init(&world);
    play(&world);
    struct counted counted = {.view = world_view(&world)};
    const struct view view = {.self = &counted, .get = counted_get, .scan = counted_scan};
    codec_encode(&schema_target, &target, &body);
    assert_int_equal(wf_query(world.engine, &view, REQUEST_SHOW, buffer_bytes(&body), &arena,
                              &answer, &run, &diag),
                     PAWL_OK);
    assert_int_equal(counted.definition_count, 2);
    assert_true(value_map_get(answer, BYTES_LITERAL("steps"), &steps));
    struct value_cursor cursor = value_cursor_of(steps);
    assert_int_equal(value_next(&cursor, &head), PAWL_OK);
    assert_int_equal(head.count, SHOWN);
    assert_true(value_map_get(answer, BYTES_LITERAL("omitted"), &value));
    assert_true(value_map_get(value, BYTES_LITERAL("steps"), &value));
    assert_true(value_integer(value, &omitted));
    assert_int_equal(omitted, STEPS - SHOWN);
    for (uint32_t i = 0; i < head.count; i++) {
        int64_t number = 0;
        assert_int_equal(value_take(&cursor, &step), PAWL_OK);
        assert_true(value_map_get(step, BYTES_LITERAL("step"), &value));
        assert_true(value_integer(value, &number));
        assert_int_equal(number, STEPS - SHOWN + 1 + i);
        const bool is_last = i + 1 == head.count;
        assert_true(bytes_equal(value_map_string(step, BYTES_LITERAL("state")),
                                is_last ? BYTES_LITERAL("out") : BYTES_LITERAL("completed")));
    }
    buffer_done(&body);
    arena_done(&arena);
    world_done(&world);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_show_of_a_run_with_many_steps_has_the_newest),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
