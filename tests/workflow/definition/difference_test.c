/* What another version changes, and where it stops runs. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "proto/text/json.h"
#include "tests/workflow/support/world.h"
#include "workflow/definition/definition.h"
#include "workflow/shape/migration/version_check.h"
#include "workflow/tasks/kinds.h"

static const char old_text[] =
    "document: { dsl: '1.0.3', namespace: shop, name: d, version: '1.0.0' }\n"
    "timeout: { after: PT1H }\n"
    "do:\n"
    "- a: { call: x }\n"
    "- b: { call: y, with: { n: 1 } }\n"
    "- c: { do: [ { d: { call: z } }, { e: { wait: PT1S } } ] }\n"
    "- f: { call: q }\n";
static const char new_text[] =
    "document: { dsl: '1.0.3', namespace: shop, name: d, version: '1.1.0' }\n"
    "timeout: { after: PT2H }\n"
    "do:\n"
    "- b: { call: y, with: { n: 2 }, timeout: { after: PT1S } }\n"
    "- a: { call: x }\n"
    "- c: { do: [ { e: { wait: PT1S } } ] }\n"
    "- g: { call: new }\n"
    "- d: { call: z }\n"
    "- f: { call: other }\n";

static struct definition *read(const char *text)
{
    struct definition *definition = NULL;
    struct pawl_diag diag = {.line = 0};
    if (definition_read(bytes_string(text), task_kinds, &definition, &diag) != PAWL_OK)
        fail_msg("%s", diag.text);
    return definition;
}

static void check(const char *old, const char *new, const char *expected)
{
    struct definition *from = read(old), *to = read(new);
    struct arena arena = {.limit = 0};
    struct buffer value = {.limit = 0}, text = {.limit = 0};
    assert_int_equal(versions_compare(from, to, &arena, &value), PAWL_OK);
    json_write(buffer_bytes(&value), JSON_COMPACT, &text);
    buffer_append(&text, "", 1);

    /* shape/consequences_test.c checks the last member. */
    char *consequences = strstr((char *)text.data, ",\"consequences\":");
    if (consequences != NULL)
        memcpy(consequences, "}", 2);
    assert_string_equal((const char *)text.data, expected);
    buffer_done(&value);
    buffer_done(&text);
    arena_done(&arena);
    definition_free(from);
    definition_free(to);
}

static void test_difference_names_changes_and_what_they_stop(void **state)
{
    (void)state;
    check(old_text, new_text,
          "{\"changes\":[{\"change\":\"changed\",\"task\":\"/"
          "\",\"parts\":[\"timeout\"]},{\"change\":\"moved\",\"task\":\"/do/0/b\",\"from\":\"/do/1/"
          "b\"},{\"change\":\"changed\",\"task\":\"/do/0/"
          "b\",\"parts\":[\"with\",\"timeout\"]},{\"change\":\"moved\",\"task\":\"/do/4/"
          "d\",\"from\":\"/do/2/c/do/0/d\"},{\"change\":\"changed\",\"task\":\"/do/5/"
          "f\",\"parts\":[\"call\"]},{\"change\":\"added\",\"task\":\"/do/3/"
          "g\"}],\"refusals\":[{\"task\":\"/do/0/a\",\"because\":\"/do/1/b has not run by then, "
          "but comes earlier in the new version\",\"otherTask\":\"/do/1/b\"},"
          "{\"task\":\"/do/1/b\",\"because\":\"/do/0/a may "
          "be complete by then, but comes later in the new "
          "version\",\"otherTask\":\"/do/0/a\"},"
          "{\"task\":\"/do/2/c/do/0/d\",\"because\":\"/do/2/c/do/0/d is missing in the "
          "new version; map it to its replacement"
          "\",\"needsMapping\":true},{\"task\":\"/do/3/f\",\"because\":\"/do/3/f calls another "
          "step type in the new "
          "version, which matters once a worker has the step\"}]}");
}

static bool is_refused(struct bytes refusals, struct bytes task)
{
    struct value_cursor cursor = value_cursor_of(refusals);
    struct value_head head;
    struct bytes refusal;
    assert_int_equal(value_next(&cursor, &head), PAWL_OK);
    for (uint32_t i = 0; i < head.count; i++) {
        assert_int_equal(value_take(&cursor, &refusal), PAWL_OK);
        if (bytes_equal(value_map_string(refusal, BYTES_LITERAL("task")), task))
            return true;
    }
    return false;
}

static const struct decision *decide(struct world *world, struct command command)
{
    command.request = world_id(world->index + 1000);
    return world_decide(world, &command);
}

/* The run can go on under the new version, as the engine says. A changed input is among the
 * consequences and not the refusals, because an operator can accept it. */
static bool can_migrate(struct world *world)
{
    const struct decision *decision =
        decide(world, (struct command){.kind = CMD_CONTROL,
                                       .control = {.act = CONTROL_MIGRATE,
                                                   .namespace_name = BYTES_LITERAL("shop"),
                                                   .workflow_id = BYTES_LITERAL("w"),
                                                   .version = BYTES_LITERAL("1.1.0"),
                                                   .accepts_doubt = true,
                                                   .is_dry_run = true}});
    assert_true(decision->rejection == PAWL_OK || decision->rejection == PAWL_E_CONFLICT);
    return decision->rejection == PAWL_OK;
}

/* The next step ends, or the next timer fires. */
static void go_on(struct world *world, size_t *answered)
{
    const struct shelf_row *timer = world_first(world, TABLE_TIMER);
    if (*answered < world->handout_count) {
        const struct world_handout handout = world->handouts[(*answered)++];
        (void)decide(world, (struct command){.kind = CMD_STEP_REPORT,
                                             .session = handout.session,
                                             .report = {.run = handout.handout.run,
                                                        .step = handout.handout.step,
                                                        .fence = handout.handout.fence,
                                                        .outcome = REPORT_COMPLETED}});
        return;
    }
    world->now_us = timer_key_due_us(timer->key);
    (void)decide(world, (struct command){.kind = CMD_TIMER_FIRE,
                                         .timer_key = arena_copy(&world->lasting, timer->key)});
}

static void test_difference_refuses_where_the_engine_does(void **state)
{
    (void)state;
    static const char *const places[] = {"/do/0/a", "/do/1/b", "/do/2/c/do/0/d", "/do/2/c/do/1/e",
                                         "/do/3/f"};
    static const char *const types[] = {"x", "y", "z", "q"};
    struct definition *from = read(old_text), *to = read(new_text);
    struct buffer value = {.limit = 0};
    struct world world;
    struct bytes served[4];
    size_t answered = 0;
    world_init(&world);
    for (size_t i = 0; i < 4; i++)
        served[i] = world_type(&world.lasting, "shop", types[i]);
    assert_int_equal(dispatch_session_put(world.dispatch, world_id(1), served, 4, 9), PAWL_OK);
    assert_int_equal(versions_compare(from, to, &world.lasting, &value), PAWL_OK);
    const struct bytes refusals = value_map_part(buffer_bytes(&value), BYTES_LITERAL("refusals"));
    (void)decide(
        &world, (struct command){.kind = CMD_DEPLOY, .deploy = {.source = bytes_string(old_text)}});
    (void)decide(
        &world, (struct command){.kind = CMD_DEPLOY, .deploy = {.source = bytes_string(new_text)}});
    (void)decide(&world, (struct command){.kind = CMD_START,
                                          .start = {.namespace_name = BYTES_LITERAL("shop"),
                                                    .definition = BYTES_LITERAL("d"),
                                                    .version = BYTES_LITERAL("1.0.0"),
                                                    .workflow_id = BYTES_LITERAL("w")}});
    for (size_t i = 0; i < sizeof places / sizeof places[0]; i++) {
        if (can_migrate(&world) == is_refused(refusals, bytes_string(places[i])))
            fail_msg("at %s the engine says otherwise", places[i]);
        go_on(&world, &answered);
    }
    buffer_done(&value);
    world_done(&world);
    definition_free(from);
    definition_free(to);
}

static void test_difference_of_a_version_alone_is_none(void **state)
{
    (void)state;
    check("document: { dsl: '1.0.3', namespace: n, name: d, version: '1.0.0' }\n"
          "do: [ { a: { wait: PT1S } } ]",
          "document: { dsl: '1.0.3', namespace: n, name: d, version: '1.0.1' }\n"
          "do: [ { a: { wait: PT1S } } ]",
          "{\"changes\":[],\"refusals\":[]}");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_difference_names_changes_and_what_they_stop),
        cmocka_unit_test(test_difference_refuses_where_the_engine_does),
        cmocka_unit_test(test_difference_of_a_version_alone_is_none),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
