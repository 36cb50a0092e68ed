/* Runs that are at several places at once: the branches of a fork. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "proto/value/value.h"
#include "tests/workflow/support/world.h"
#include "workflow/definition/read/compile.h"
#include "workflow/run/eval/cache.h"
#include "workflow/run/eval/run.h"
#include "workflow/tasks/kinds.h"

#define HEAD "document: { dsl: '1.0.3', namespace: test, name: one, version: '1.0.0' }\n"

/* ---- playing ---- */

static const struct decision *decide(struct world *world, struct command command)
{
    command.request = world_id(world->index + 100);
    const struct decision *decision = world_decide(world, &command);
    if (decision->rejection != PAWL_OK)
        fail_msg("refused: %s", decision->diag.text);
    return decision;
}

/* One worker takes whatever there is. */
static void begin(struct world *world, const char *definition)
{
    static const char *const names[] = {"a.one", "a.two", "b.one", "b.two", "undo"};
    struct bytes types[5];
    struct arena arena = {.limit = 0};
    world_init(world);
    for (size_t i = 0; i < 5; i++)
        types[i] = world_type(&arena, "test", names[i]);
    assert_int_equal(dispatch_session_put(world->dispatch, world_id(1), types, 5, 9), PAWL_OK);
    arena_done(&arena);
    decide(world,
           (struct command){.kind = CMD_DEPLOY, .deploy = {.source = bytes_string(definition)}});
    decide(world, (struct command){.kind = CMD_START,
                                   .start = {.namespace_name = BYTES_LITERAL("test"),
                                             .definition = BYTES_LITERAL("one"),
                                             .workflow_id = BYTES_LITERAL("w")}});
}

static const struct world_handout *newest(const struct world *world, const char *type)
{
    for (size_t i = world->handout_count; i-- > 0;)
        if (bytes_equal(world->handouts[i].handout.type, bytes_string(type)))
            return &world->handouts[i];
    fail_msg("nothing of the type %s was handed out", type);
    return NULL;
}

static struct command report_of(const struct world_handout *out, uint8_t outcome)
{
    return (struct command){.kind = CMD_STEP_REPORT,
                            .session = out->session,
                            .report = {.run = out->handout.run,
                                       .step = out->handout.step,
                                       .fence = out->handout.fence,
                                       .outcome = outcome,
                                       .fault = {.is_final = outcome == REPORT_FAILED}}};
}

static void report(struct world *world, const char *type, uint8_t outcome)
{
    decide(world, report_of(newest(world, type), outcome));
}

/* The timer in that place among those of runs; false: there are fewer. */
static bool fire(struct world *world, size_t place)
{
    for (size_t i = 0; i < world->shelf.count; i++) {
        const struct shelf_row *row = &world->shelf.row[i];
        const struct row timer = {row->key, row->value};
        struct id128 run;
        uint8_t key[ROW_KEY_BYTES_MAX];
        if (row->table != TABLE_TIMER || !timer_run(&timer, &world->lasting, &run) || place-- > 0)
            continue;
        const struct bytes copy = bytes_of(key, row->key.size);
        memcpy(key, row->key.data, row->key.size);
        if (timer_key_due_us(copy) > world->now_us)
            world->now_us = timer_key_due_us(copy);
        decide(world, (struct command){.kind = CMD_TIMER_FIRE, .timer_key = copy});
        return true;
    }
    return false;
}

static struct run_row header(struct world *world, struct arena *arena)
{
    struct run_row row;
    struct bytes value;
    const struct id128 run = world_run(world, "test", "w");
    assert_true(world_get(world, TABLE_INSTANCE, id128_bytes(&run), &value));
    assert_int_equal(run_row_read(value, arena, &row), PAWL_OK);
    return row;
}

/* Branches that have ended wait for the others, and are at no place. */
static void assert_at(struct world *world, enum run_status status, size_t place_count)
{
    struct arena arena = {.limit = 0};
    const struct run_row row = header(world, &arena);
    const struct token_row *tokens = row.tokens.elements;
    size_t count = 0;
    for (size_t i = 0; i < row.tokens.count; i++)
        count += tokens[i].state != TOKEN_JOINED;
    assert_int_equal(row.status, status);
    assert_int_equal(count, place_count);
    arena_done(&arena);
}

static size_t row_count(const struct world *world, enum row_table table)
{
    size_t count = 0;
    for (size_t i = 0; i < world->shelf.count; i++)
        count += world->shelf.row[i].table == table;
    return count;
}

/* ---- tests ---- */

/* What may happen next: the report of a step that is out, or a timer. False: nothing. */
static bool happen(struct world *world, size_t choice)
{
    for (size_t i = 0; i < world->handout_count; i++) {
        const struct world_handout *out = &world->handouts[i];
        struct arena arena = {.limit = 0};
        struct bytes value;
        const bool is_out = world_get(
            world, TABLE_HANDOUT, key_handout(&arena, out->session, &out->handout.fence), &value);
        arena_done(&arena);
        if (!is_out || choice-- > 0)
            continue;
        decide(world, report_of(out, REPORT_COMPLETED));
        return true;
    }
    return fire(world, choice);
}

/* Play one order; choices holds, for each moment, which of the things that may happen does. Returns
 * how many moments there were. */
static size_t order_play(const size_t *choices, bool *is_possible_out)
{
    struct world world;
    size_t moment = 0;
    begin(&world, HEAD "do:\n"
                       "- both:\n"
                       "    fork:\n"
                       "     branches:\n"
                       "     - a: { do: [ { one: { call: a.one } }, { two: { call: a.two } } ] }\n"
                       "     - b: { do: [ { pause: { wait: PT5S } }, { one: { call: b.one } } ] }\n"
                       "- behind: { call: b.two }\n");
    assert_at(&world, RUN_RUNNING, 2);
    while (happen(&world, choices[moment]))
        moment++;
    struct arena arena = {.limit = 0};
    *is_possible_out = header(&world, &arena).status == RUN_COMPLETED;
    arena_done(&arena);
    if (*is_possible_out) {
        assert_int_equal(moment, 5);
        assert_int_equal(world.handout_count, 4); /* each step once, the last behind all others */
        assert_true(newest(&world, "b.two") == &world.handouts[3]);
    }
    world_done(&world);
    return moment;
}

static void test_two_tokens_go_on_in_any_order(void **state)
{
    (void)state;
    size_t choices[8] = {0}, played = 0;
    for (size_t moment = 0;;) {
        bool is_possible;
        moment = order_play(choices, &is_possible);
        played += is_possible;
        if (is_possible) /* another choice at the last moment, or at one before it */
            moment--;
        else if (moment == 0)
            break;
        else
            choices[moment--] = 0;
        choices[moment]++;
        memset(&choices[moment + 1], 0, sizeof choices - (moment + 1) * sizeof choices[0]);
    }
    assert_int_equal(played, 6); /* two of one in any places among four */
}

#define TWO_CALLS "{ a: { call: a.one } }, { b: { call: b.one } }"

static void test_fault_ends_whoever_is_in_the_same_task(void **state)
{
    (void)state;
    struct world world;
    begin(&world, HEAD "do:\n"
                       "- guarded:\n"
                       "    try: [ { both: { fork: { branches: [ " TWO_CALLS " ] } } } ]\n"
                       "    catch: { do: [ { instead: { call: a.two,\n"
                       "      metadata: { pawl: { harmless: true } } } } ] }\n");
    const struct command late = report_of(newest(&world, "b.one"), REPORT_COMPLETED);
    report(&world, "a.one", REPORT_FAILED);
    assert_at(&world, RUN_RUNNING, 1);
    assert_int_equal(world.decision.withdrawn_count, 1);
    assert_int_equal(row_count(&world, TABLE_HANDOUT), 1);
    assert_int_equal(world_decide(&world, &late)->rejection, PAWL_E_STALE);
    report(&world, "a.two", REPORT_COMPLETED);
    assert_at(&world, RUN_COMPLETED, 0);
    world_done(&world);
}

static void test_fault_that_a_branch_catches_is_its_own(void **state)
{
    (void)state;
    struct world world;
    begin(&world, HEAD "do:\n"
                       "- both:\n"
                       "    fork:\n"
                       "     branches:\n"
                       "     - a:\n"
                       "         try: [ { one: { call: a.one } } ]\n"
                       "         catch: { do: [ { instead: { call: a.two } } ] }\n"
                       "     - b: { call: b.one }\n");
    report(&world, "a.one", REPORT_FAILED);
    assert_at(&world, RUN_RUNNING, 2);
    report(&world, "b.one", REPORT_COMPLETED);
    assert_at(&world, RUN_RUNNING, 1);
    report(&world, "a.two", REPORT_COMPLETED);
    assert_at(&world, RUN_COMPLETED, 0);
    world_done(&world);
}

static void test_timeout_ends_everybody_inside(void **state)
{
    (void)state;
    struct world world;
    begin(&world, HEAD "timeout: { after: PT1M }\n"
                       "do: [ { both: { timeout: { after: PT1H }, fork: { branches: [ " TWO_CALLS
                       " ] } } } ]\n");
    assert_true(fire(&world, 0));
    assert_at(&world, RUN_FAULTED, 2);
    assert_int_equal(world.decision.withdrawn_count, 2);
    assert_false(fire(&world, 0));
    world_done(&world);
}

static void test_end_ends_everybody(void **state)
{
    (void)state;
    struct world world;
    begin(&world, HEAD "do:\n"
                       "- both: { fork: { branches: [ { a: { call: a.one, then: end } }, "
                       "{ b: { wait: PT1H } } ] } }\n"
                       "- never: { call: a.two }\n");
    report(&world, "a.one", REPORT_COMPLETED);
    assert_at(&world, RUN_COMPLETED, 0);
    assert_false(fire(&world, 0));
    world_done(&world);
}

/* One token waits for a person; the other goes on, without the timeout around both. */
static void test_incident_stops_one_token(void **state)
{
    (void)state;
    struct world world;
    begin(&world,
          HEAD "do:\n"
               "- both:\n"
               "    timeout: { after: PT1H }\n"
               "    fork:\n"
               "     branches:\n"
               "     - a:\n"
               "         do:\n"
               "         - one:\n"
               "             call: a.one\n"
               "             metadata: { pawl: { compensate: { call: undo } } }\n"
               "         - back: { call: pawl.compensate }\n"
               "     - b: { do: [ { one: { call: b.one } }, { two: { call: b.two } } ] }\n");
    report(&world, "a.one", REPORT_COMPLETED);
    report(&world, "undo", REPORT_FAILED);
    assert_at(&world, RUN_PAUSED, 2);
    assert_false(fire(&world, 0));
    report(&world, "b.one", REPORT_COMPLETED);
    report(&world, "b.two", REPORT_COMPLETED);
    assert_at(&world, RUN_PAUSED, 1);
    world_done(&world);
}

static void test_show_tells_every_position(void **state)
{
    (void)state;
    struct world world;
    struct arena arena = {.limit = 0};
    struct buffer body = {.limit = 0};
    struct bytes answer, positions, at;
    struct value_head head;
    struct id128 run;
    struct pawl_diag diag;
    const struct msg_target target = {.namespace_name = BYTES_LITERAL("test"),
                                      .workflow_id = BYTES_LITERAL("w")};
    begin(&world, HEAD "do: [ { both: { fork: { branches: [ { a: { call: a.one } }, "
                       "{ b: { wait: PT1H } } ] } } } ]\n");
    const struct view view = world_view(&world);
    codec_encode(&schema_target, &target, &body);
    assert_int_equal(wf_query(world.engine, &view, REQUEST_SHOW, buffer_bytes(&body), &arena,
                              &answer, &run, &diag),
                     PAWL_OK);
    assert_true(
        bytes_equal(value_map_string(answer, BYTES_LITERAL("status")), BYTES_LITERAL("running")));
    assert_true(value_map_get(answer, BYTES_LITERAL("positions"), &positions));
    struct value_cursor cursor = value_cursor_of(positions);
    assert_int_equal(value_next(&cursor, &head), PAWL_OK);
    assert_int_equal(head.count, 2);
    assert_int_equal(value_take(&cursor, &at), PAWL_OK);
    assert_true(bytes_equal(value_map_string(at, BYTES_LITERAL("position")),
                            BYTES_LITERAL("/do/0/both/fork/branches/0/a")));
    assert_int_equal(value_take(&cursor, &at), PAWL_OK);
    assert_true(bytes_equal(value_map_string(at, BYTES_LITERAL("position")),
                            BYTES_LITERAL("/do/0/both/fork/branches/1/b")));
    assert_int_equal(value_map_string(at, BYTES_LITERAL("due")).size, 24);
    buffer_done(&body);
    arena_done(&arena);
    world_done(&world);
}

#define OTHER "document: { dsl: '1.0.3', namespace: test, name: one, version: '2.0.0' }\n"

static struct command migration_to(const char *version)
{
    return (struct command){.kind = CMD_CONTROL,
                            .control = {.namespace_name = BYTES_LITERAL("test"),
                                        .workflow_id = BYTES_LITERAL("w"),
                                        .act = CONTROL_MIGRATE,
                                        .version = bytes_string(version)}};
}

/* Both are inside of a try that has been run again, and whose step is known by its key. */
static void test_another_version_takes_every_token_over(void **state)
{
    (void)state;
    struct world world;
    begin(&world, HEAD
          "do:\n"
          "- safe:\n"
          "    try:\n"
          "    - both: { fork: { branches: [ { a: { call: a.one } }, { b: { call: b.one } } ] } }\n"
          "    catch: { retry: { limit: { attempt: { count: 1 } } } }\n");
    const struct command failed = report_of(newest(&world, "a.one"), REPORT_FAILED);
    struct command lost = failed;
    lost.report.fault.is_final = false;
    decide(&world, lost);
    assert_true(fire(&world, 0));
    assert_at(&world, RUN_RUNNING, 2);
    decide(&world, (struct command){
                       .kind = CMD_DEPLOY,
                       .deploy = {.source = BYTES_LITERAL(
                                      OTHER "do:\n"
                                            "- first: { call: a.two }\n"
                                            "- safe:\n"
                                            "    try:\n"
                                            "    - both: { fork: { branches: [ "
                                            "{ a: { call: a.one } }, { b: { call: b.one } } ] } }\n"
                                            "    catch: {}\n"
                                            "- behind: { call: b.two }\n")}});
    decide(&world, migration_to("2.0.0"));
    assert_at(&world, RUN_RUNNING, 2);
    report(&world, "b.one", REPORT_COMPLETED);
    assert_at(&world, RUN_RUNNING, 1);
    report(&world, "a.one", REPORT_COMPLETED);
    report(&world, "b.two", REPORT_COMPLETED);
    assert_at(&world, RUN_COMPLETED, 0);
    world_done(&world);
}

static void test_versions_of_a_run_are_limited(void **state)
{
    enum { VERSIONS_MAX = 64 };
    (void)state;
    struct world world;
    begin(&world, HEAD "do: [ { a: { call: a.one } } ]\n");
    decide(&world, (struct command){.kind = CMD_DEPLOY,
                                    .deploy = {.source = BYTES_LITERAL(
                                                   OTHER "do: [ { a: { call: a.one } } ]")}});
    for (int i = 0; i < VERSIONS_MAX; i++)
        decide(&world, migration_to(i % 2 == 0 ? "2.0.0" : "1.0.0"));
    struct command further = migration_to("2.0.0");
    further.request = world_id(9999);
    assert_int_equal(world_decide(&world, &further)->rejection, PAWL_E_LIMIT);
    report(&world, "a.one", REPORT_COMPLETED);
    assert_at(&world, RUN_COMPLETED, 0);
    world_done(&world);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_two_tokens_go_on_in_any_order),
        cmocka_unit_test(test_fault_ends_whoever_is_in_the_same_task),
        cmocka_unit_test(test_fault_that_a_branch_catches_is_its_own),
        cmocka_unit_test(test_timeout_ends_everybody_inside),
        cmocka_unit_test(test_end_ends_everybody),
        cmocka_unit_test(test_incident_stops_one_token),
        cmocka_unit_test(test_show_tells_every_position),
        cmocka_unit_test(test_another_version_takes_every_token_over),
        cmocka_unit_test(test_versions_of_a_run_are_limited),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
