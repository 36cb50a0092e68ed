/* Who gets how much of the workers over time, while everybody wants more: keys by their weights,
 * and priorities. Weights, places and how long steps take are drawn from a seed. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "proto/base/random.h"
#include "tests/workflow/support/world.h"

enum { KINDS = 4, PLACES_MAX = 6, SEEDS = 12, STEPS = 1500, STEP_US_MAX = 200000 };

struct play {
    struct world world;
    uint64_t request, random;
    uint32_t places;
    uint64_t step_us[KINDS + 1]; /* that one takes at most */
    struct out {
        size_t handout;
        uint64_t begin_us, end_us;
    } outs[PLACES_MAX];
    size_t out_count, seen;
    uint64_t had_us[KINDS + 1], had_count[KINDS + 1];
};

static uint64_t draw(struct play *play, uint64_t least, uint64_t most)
{
    return least + random_next(&play->random) % (most - least + 1);
}

static const struct decision *decide(struct play *play, struct command command)
{
    command.request = world_id(++play->request);
    const struct decision *decision = world_decide(&play->world, &command);
    if (decision->rejection != PAWL_OK)
        fail_msg("%s", decision->diag.text);
    return decision;
}

/* Of each kind more runs than places, which do one step for ever; its input is the kind. */
static void begin(struct play *play, const char *metadata)
{
    char source[600];
    const struct bytes type = BYTES_LITERAL("test\0work");
    snprintf(source, sizeof source,
             "document: { dsl: '1.0.3', namespace: test, name: w, version: '1.0.0',\n"
             "            metadata: { pawl: { %s } } }\n"
             "do: [ { work: { call: work, then: work } } ]\n",
             metadata);
    world_init(&play->world);
    play->world.misses_rows = play->world.is_checked_inside = false;
    play->places = (uint32_t)draw(play, 1, PLACES_MAX);
    decide(play, (struct command){.kind = CMD_DEPLOY, .deploy = {.source = bytes_string(source)}});
    play->step_us[KINDS] = STEP_US_MAX / 2;
    for (uint8_t kind = 0; kind < KINDS; kind++) {
        play->step_us[kind] = draw(play, STEP_US_MAX / 10, STEP_US_MAX);
        for (uint32_t i = 0; i < 2 * PLACES_MAX; i++)
            decide(play, (struct command){.kind = CMD_START,
                                          .start = {.namespace_name = BYTES_LITERAL("test"),
                                                    .definition = BYTES_LITERAL("w"),
                                                    .input = bytes_of(&kind, 1)}});
    }
    assert_int_equal(
        dispatch_session_put(play->world.dispatch, world_id(1), &type, 1, play->places), PAWL_OK);
}

/* KINDS: any other input. */
static uint8_t kind_of(const struct msg_handout *step)
{
    return step->input.data[0] < KINDS ? step->input.data[0] : KINDS;
}

static void places_fill(struct play *play)
{
    struct world *world = &play->world;
    while (play->out_count < play->places) {
        for (int i = 0; i < 10 && play->seen == world->handout_count; i++)
            decide(play,
                   (struct command){.kind = CMD_DISPATCH, .type = BYTES_LITERAL("test\0work")});
        assert_true(play->seen < world->handout_count); /* no place stays empty */
        const uint8_t kind = kind_of(&world->handouts[play->seen].handout);
        play->outs[play->out_count++] = (struct out){
            play->seen++, world->now_us, world->now_us + draw(play, 1000, play->step_us[kind])};
    }
}

/* Until the next step has ended. */
static void go_on(struct play *play)
{
    struct out *first = play->outs;
    places_fill(play);
    for (size_t i = 1; i < play->out_count; i++)
        if (play->outs[i].end_us < first->end_us)
            first = &play->outs[i];
    const struct msg_handout step = play->world.handouts[first->handout].handout;
    play->world.now_us = first->end_us;
    play->had_us[kind_of(&step)] += first->end_us - first->begin_us;
    play->had_count[kind_of(&step)]++;
    *first = play->outs[--play->out_count];
    decide(play, (struct command){.kind = CMD_STEP_REPORT,
                                  .session = world_id(1),
                                  .report = {.run = step.run,
                                             .step = step.step,
                                             .fence = step.fence,
                                             .outcome = REPORT_COMPLETED,
                                             .output = step.input}});
}

/* The bound of docs/guides/rate-limits.md, at every moment. */
static void test_keys_have_the_workers_by_their_weights(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        struct play play = {.random = seed};
        unsigned weights[KINDS] = {1};
        char limits[200];
        for (size_t i = 1; i < KINDS; i++)
            weights[i] = (unsigned)draw(&play, 1, 5);
        snprintf(limits, sizeof limits,
                 "limits: { work: { key: ., keys: { '1': { weight: %u }, '2': { weight: %u }, "
                 "'3': { weight: %u } } } }",
                 weights[1], weights[2], weights[3]);
        begin(&play, limits);
        const uint64_t bound_us = (uint64_t)2 * play.places * STEP_US_MAX;
        for (int step = 0; step < STEPS; step++) {
            go_on(&play);
            for (size_t a = 0; a < KINDS; a++)
                for (size_t b = 0; b < KINDS; b++)
                    if (play.had_us[a] / weights[a] > play.had_us[b] / weights[b] + bound_us)
                        fail_msg("seed %d, step %d: key %zu is ahead of %zu", (int)seed, step, a,
                                 b);
        }
        assert_true(play.had_us[0] > bound_us); /* so the bound has said something */
        world_done(&play.world);
    }
}

/* Keys that have one step each come faster than they are served. */
static void test_new_keys_do_not_keep_the_others_waiting(void **state)
{
    (void)state;
    struct play play = {.random = 1};
    uint64_t count = 0;
    begin(&play, "limits: { work: { key: . } }");
    decide(&play, (struct command){.kind = CMD_DEPLOY,
                                   .deploy = {BYTES_LITERAL(
                                       "document: { dsl: '1.0.3', namespace: test, name: once, "
                                       "version: '1.0.0' }\ndo: [ { work: { call: work } } ]")}});
    for (int step = 0; step < 600; step++) {
        while (count < (uint64_t)step * 21 / 20 + 3 * PLACES_MAX) {
            const uint8_t key[] = {0xcd, (uint8_t)(++count / 256 + 1), (uint8_t)count};
            decide(&play, (struct command){.kind = CMD_START,
                                           .start = {.namespace_name = BYTES_LITERAL("test"),
                                                     .definition = BYTES_LITERAL("once"),
                                                     .input = bytes_of(key, sizeof key)}});
        }
        go_on(&play);
    }
    for (size_t kind = 0; kind < KINDS; kind++)
        assert_in_range(play.had_count[kind], 3, 100);
    world_done(&play.world);
}

static void test_first_priority_goes_first_and_nothing_starves(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        struct play play = {.random = seed};
        uint64_t young = 0;
        begin(&play, seed % 2 == 0 ? "priority: '${ . + 2 }'"
                                   : "priority: '${ . + 2 }', limits: { work: { running: 9 } }");
        play.step_us[0] = STEP_US_MAX;
        for (const uint64_t aged_us = play.world.now_us + 10000000; play.world.now_us < aged_us;
             young++)
            go_on(&play);
        assert_int_equal(play.had_count[0], young);
        for (int step = 0; step < STEPS; step++)
            go_on(&play);
        assert_true(play.had_count[0] - young > STEPS * 85 / 100);
        for (size_t kind = 1; kind < KINDS; kind++)
            assert_true(play.had_count[kind] >= 2 * PLACES_MAX);
        world_done(&play.world);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_keys_have_the_workers_by_their_weights),
        cmocka_unit_test(test_new_keys_do_not_keep_the_others_waiting),
        cmocka_unit_test(test_first_priority_goes_first_and_nothing_starves),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
