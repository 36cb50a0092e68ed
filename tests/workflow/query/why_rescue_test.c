/* What the answer to `why` advises is what the engine takes then: each thing that a person could do
 * is tried, as a dry run, beside the sentence about it. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "proto/value/value.h"
#include "tests/workflow/support/world.h"
#include "workflow/query/why.h"

#define BEGIN "document: { dsl: '1.0.3', namespace: test, name: one, version: '1.0.0'"
#define HEAD  BEGIN " }\n"
#define LAST  "  - last: { set: { a: 1 } }\n"

enum { ACTS = 5 };
static const struct {
    const char *word; /* in the sentence */
    uint8_t act;
    bool is_told; /* of a run that has failed, wherever it is possible */
} acts[ACTS] = {{"retry", CONTROL_RETRY, true},
                {"skip", CONTROL_SKIP, true},
                {"move", CONTROL_MOVE, false},
                {"cancel", CONTROL_CANCEL, true},
                {"with set", CONTROL_SET, false}};

static const struct decision *decide(struct world *world, struct command command)
{
    command.request = world_id(world->index + 100);
    const struct decision *decision = world_decide(world, &command);
    return decision;
}

/* A worker fails whatever it gets of "bad", and does everything else. */
static void play(struct world *world, const char *definition)
{
    static const char *const names[] = {"good", "bad", "undo"};
    struct bytes types[3];
    world_init(world);
    for (size_t i = 0; i < 3; i++)
        types[i] = world_type(&world->lasting, "test", names[i]);
    assert_int_equal(dispatch_session_put(world->dispatch, world_id(1), types, 3, 9), PAWL_OK);
    assert_int_equal(decide(world, (struct command){.kind = CMD_DEPLOY,
                                                    .deploy = {.source = bytes_string(definition)}})
                         ->rejection,
                     PAWL_OK);
    assert_int_equal(
        decide(world, (struct command){.kind = CMD_START,
                                       .start = {.namespace_name = BYTES_LITERAL("test"),
                                                 .definition = BYTES_LITERAL("one"),
                                                 .workflow_id = BYTES_LITERAL("w")}})
            ->rejection,
        PAWL_OK);
    for (size_t i = 0; i < world->handout_count; i++) {
        const struct world_handout out = world->handouts[i];
        const bool is_bad = bytes_equal(out.handout.type, BYTES_LITERAL("bad"));
        decide(world,
               (struct command){.kind = CMD_STEP_REPORT,
                                .session = out.session,
                                .report = {.run = out.handout.run,
                                           .step = out.handout.step,
                                           .fence = out.handout.fence,
                                           .outcome = is_bad ? REPORT_FAILED : REPORT_COMPLETED,
                                           .fault = {.is_final = is_bad}}});
    }
}

/* The sentence about the first wait. */
static const char *why(struct world *world)
{
    struct arena *arena = &world->lasting;
    struct buffer body = {0};
    struct bytes found, answer, waits, wait;
    struct value_head head;
    const struct workers_seen nobody = {.since_us = 0};
    const struct view view = world_view(world);
    const struct msg_target target = {.namespace_name = BYTES_LITERAL("test"),
                                      .workflow_id = BYTES_LITERAL("w")};
    codec_encode(&schema_target, &target, &body);
    assert_int_equal(
        wf_query(world->engine, &view, REQUEST_WHY, buffer_bytes(&body), arena, &found, NULL, NULL),
        PAWL_OK);
    buffer_done(&body);
    assert_int_equal(wf_why_tell(found, &nobody, world->now_us, arena, &answer), PAWL_OK);
    assert_true(value_map_get(answer, BYTES_LITERAL("waits"), &waits));
    struct value_cursor cursor = value_cursor_of(waits);
    assert_int_equal(value_next(&cursor, &head), PAWL_OK);
    assert_int_equal(value_take(&cursor, &wait), PAWL_OK);
    return arena_string(arena, value_map_string(wait, BYTES_LITERAL("says")));
}

static bool is_taken(struct world *world, uint8_t act, const char *task)
{
    const bool is_move = act == CONTROL_MOVE;
    const struct msg_control control = {.namespace_name = BYTES_LITERAL("test"),
                                        .workflow_id = BYTES_LITERAL("w"),
                                        .act = act,
                                        .task = bytes_string(is_move ? "last" : task),
                                        .input = act == CONTROL_SET || is_move ? value_empty_map
                                                                               : bytes_of(NULL, 0),
                                        .is_dry_run = true};
    return decide(world, (struct command){.kind = CMD_CONTROL, .control = control})->rejection ==
           PAWL_OK;
}

static void check(const char *definition, const char *task)
{
    struct world world;
    play(&world, definition);
    const char *says = why(&world);
    for (size_t i = 0; i < ACTS; i++) {
        const bool is_advised = strstr(says, acts[i].word) != NULL;
        const bool is_later = acts[i].act == CONTROL_RETRY && strstr(says, "with set") != NULL;
        const bool is_told = acts[i].is_told && strstr(says, "it faulted") != NULL;
        if (is_later || (!is_advised && !is_told))
            continue;
        if (is_taken(&world, acts[i].act, task) != is_advised)
            fail_msg("%s is %s: \"%s\" after %s", acts[i].word, is_advised ? "refused" : "taken",
                     says, strstr(definition, "do:"));
    }
    world_done(&world);
}

static void test_what_is_advised_is_taken(void **state)
{
    (void)state;
    static const struct {
        const char *definition, *task;
    } cases[] = {
        {HEAD "do:\n  - a: { call: bad, with: {} }\n" LAST, ""},
        {HEAD "do:\n  - a: { set: { x: '${ error(\"no\") }' } }\n" LAST, ""},
        {HEAD "do:\n  - a: { raise: { error: { type: validation, status: 400 } } }\n" LAST, ""},
        {HEAD "do:\n  - a: { switch: [ { b: { when: 'error(\"no\")', then: end } } ] }\n" LAST, ""},
        {HEAD "do:\n  - a: { for: { in: 'error(\"no\")' }, do: [ { b: { call: good } } ] }\n" LAST,
         ""},
        {HEAD "do:\n" LAST "output: { as: '${ error(\"no\") }' }\n", ""},
        {HEAD "do:\n  - a: { call: good, output: { as: '${ error(\"no\") }' } }\n" LAST, ""},
        {BEGIN ", metadata: { pawl: { onFault: compensate } } }\n"
               "do:\n  - a: { call: good, metadata: { pawl: { compensate: { call: undo } } } }\n"
               "  - b: { call: bad }\n" LAST,
         ""},
        {HEAD "do:\n  - a:\n      fork:\n        branches:\n          - b: { call: bad }\n"
              "          - c: { wait: PT1H }\n" LAST,
         "b"},
        {HEAD "do:\n  - a:\n      try: [ { b: { call: bad } } ]\n"
              "      catch: { retry: { delay: PT1H, limit: { attempt: { count: 3 } } } }\n" LAST,
         ""},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++)
        check(cases[i].definition, cases[i].task);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_what_is_advised_is_taken)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
