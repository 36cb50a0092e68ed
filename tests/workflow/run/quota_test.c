/* A census over more runs than one range has, while they change. What quotas refuse, the
 * transcripts tell. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "tests/workflow/support/world.h"

enum { RUNS = 30, STRANGERS = CENSUS_RUNS / 10 }; /* of another namespace, behind each run */

static const struct bytes space = BYTES_INITIAL("test");

struct play {
    struct world world;
    struct id128 runs[RUNS];
};

static void accept(struct world *world, struct command command)
{
    command.request = world_id(world->index + 1);
    world->now_us += 1000;
    assert_int_equal(world_decide(world, &command)->rejection, PAWL_OK);
}

static struct id128 start(struct world *world)
{
    struct id128 run;
    accept(world, (struct command){
                      .kind = CMD_START,
                      .start = {.namespace_name = space, .definition = BYTES_LITERAL("one")}});
    assert_true(id128_parse(value_map_string(world->decision.answer, BYTES_LITERAL("run")), &run));
    return run;
}

static void setup(struct play *play)
{
    static const char one[] =
        "document: { dsl: 1.0.3, namespace: test, name: one, version: 1.0.0 }\n"
        "do: [ { work: { call: work } } ]\n";
    const struct run_row stranger = {.status = RUN_RUNNING,
                                     .namespace_name = BYTES_LITERAL("other")};
    struct world *world = &play->world;
    world_init(world);
    accept(world, (struct command){.kind = CMD_DEPLOY, .deploy = {.source = bytes_string(one)}});
    const struct bytes header = codec_encode_in(&world->lasting, &schema_run_row, &stranger);
    for (size_t i = 0; i < RUNS; i++) {
        play->runs[i] = start(world);
        for (size_t k = 0; k < STRANGERS; k++) {
            const struct id128 id = run_id_bound(++world->now_us, 0);
            world_put(world, TABLE_INSTANCE, id128_bytes(&id), header);
        }
    }
}

static void allot(struct world *world, struct bytes document)
{
    accept(world, (struct command){.kind = CMD_QUOTA, .quota = {space, document}});
}

/* Of every third run, from the first on. */
static void ask(struct play *play, size_t first, enum control_act act)
{
    for (size_t i = first; i < RUNS; i += 3)
        accept(&play->world, (struct command){.kind = CMD_CONTROL,
                                              .control = {.namespace_name = space,
                                                          .run = play->runs[i],
                                                          .act = (uint8_t)act}});
}

static struct quotas_found find(struct world *world)
{
    const struct view view = world_view(world);
    struct quotas_found found;
    assert_int_equal(wf_quotas_find(&view, &world->lasting, &found), PAWL_OK);
    return found;
}

/* False: it came to nothing. */
static bool count(struct world *world, struct census_range range)
{
    accept(world, (struct command){.kind = CMD_CENSUS, .census = range});
    return world->decision.write_count > 0;
}

static struct quota_use used_in_the_end(struct world *world)
{
    struct quotas_found found;
    while ((found = find(world)).range.namespace_name.size > 0)
        assert_true(count(world, found.range));
    return ((const struct named_quota *)found.named.elements)->row.used;
}

static void test_census_of_runs_that_change_is_as_one_at_rest(void **state)
{
    static const enum control_act acts[] = {CONTROL_PAUSE, CONTROL_RESUME, CONTROL_TERMINATE,
                                            CONTROL_DELETE};
    struct play play;
    struct world *world = &play.world;
    (void)state;
    setup(&play);
    allot(world, value_empty_map);
    for (size_t i = 0; i < 4; i++) {
        ask(&play, 0, acts[i]);
        const struct census_range range = find(world).range;
        ask(&play, 1, acts[i]);
        (void)start(world);
        assert_true(count(world, range));
        assert_false(count(world, range));
    }
    const struct quota_use moving = used_in_the_end(world);
    assert_int_equal(moving.open_count, RUNS / 3 + 4);
    allot(world, bytes_of(NULL, 0));
    allot(world, value_empty_map);
    assert_int_equal(moving.stored_bytes, used_in_the_end(world).stored_bytes);
    world_done(world);
}

static void test_census_for_an_earlier_quota_comes_to_nothing(void **state)
{
    struct play play;
    struct world *world = &play.world;
    (void)state;
    setup(&play);
    allot(world, value_empty_map);
    assert_true(count(world, find(world).range));
    const struct census_range earlier = find(world).range;
    allot(world, bytes_of(NULL, 0));
    assert_false(count(world, earlier));
    ask(&play, 0, CONTROL_TERMINATE);
    allot(world, value_empty_map);
    assert_true(count(world, find(world).range));
    assert_false(count(world, earlier));
    assert_int_equal(used_in_the_end(world).open_count, RUNS - RUNS / 3);
    world_done(world);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_census_of_runs_that_change_is_as_one_at_rest),
        cmocka_unit_test(test_census_for_an_earlier_quota_comes_to_nothing),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
