/* Runs found by what is written with them: the same as by looking through all runs. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "proto/text/json.h"
#include "tests/workflow/support/world.h"

enum { RUNS = 240 };

static const char source[] =
    "document: { dsl: '1.0.3', namespace: test, name: order, version: '1.0.0',\n"
    "            metadata: { pawl: { attributes: { customer: '${ .who }', total: '${ .n }',\n"
    "                                              none: '${ .nothing }' } } } }\n"
    "do:\n"
    "  - pay: { call: pay }\n";

struct play {
    struct world world;
    uint64_t request;
    struct arena arena;
};

static const struct decision *start(struct play *play, const char *input, const char *attributes)
{
    struct buffer value = {.limit = 0}, given = {.limit = 0};
    assert_int_equal(json_read(bytes_string(input), NULL, &value, NULL), PAWL_OK);
    if (attributes != NULL)
        assert_int_equal(json_read(bytes_string(attributes), NULL, &given, NULL), PAWL_OK);
    const struct command command = {.kind = CMD_START,
                                    .request = world_id(++play->request),
                                    .start = {.namespace_name = BYTES_LITERAL("test"),
                                              .definition = BYTES_LITERAL("order"),
                                              .input = buffer_bytes(&value),
                                              .attributes = buffer_bytes(&given)}};
    const struct decision *decision = world_decide(&play->world, &command);
    buffer_done(&value);
    buffer_done(&given);
    return decision;
}

static void control(struct play *play, struct id128 run, enum control_act act)
{
    const struct command command = {
        .kind = CMD_CONTROL,
        .request = world_id(++play->request),
        .control = {.namespace_name = BYTES_LITERAL("test"), .run = run, .act = (uint8_t)act}};
    assert_int_equal(world_decide(&play->world, &command)->rejection, PAWL_OK);
}

static void setup(struct play *play)
{
    *play = (struct play){.request = 100};
    world_init(&play->world);
    const struct command command = {.kind = CMD_DEPLOY,
                                    .request = world_id(++play->request),
                                    .deploy = {.source = bytes_string(source)}};
    assert_int_equal(world_decide(&play->world, &command)->rejection, PAWL_OK);
}

static void done(struct play *play)
{
    arena_done(&play->arena);
    world_done(&play->world);
}

static struct bytes ask(struct play *play, const struct msg_list *list)
{
    const struct view view = world_view(&play->world);
    struct buffer body = {.limit = 0};
    struct pawl_diag diag = {.text = ""};
    struct bytes answer;
    struct id128 run;
    codec_encode(&schema_list, list, &body);
    if (wf_query(play->world.engine, &view, REQUEST_FIND, buffer_bytes(&body), &play->arena,
                 &answer, &run, &diag) != PAWL_OK)
        fail_msg("%.*s: %s", (int)list->query.size, (const char *)list->query.data, diag.text);
    buffer_done(&body);
    return answer;
}

/* The runs of all pages, as texts one behind the other. */
static struct bytes find_all(struct play *play, const char *query, uint32_t limit, bool *scans_out)
{
    struct msg_list list = {.query = bytes_string(query), .limit = limit, .asked_us = 1};
    struct buffer runs = {.limit = 0};
    do {
        const struct bytes answer = ask(play, &list);
        struct bytes instances, instance;
        struct value_head head;
        assert_true(value_map_get(answer, BYTES_LITERAL("instances"), &instances));
        struct value_cursor cursor = value_cursor_of(instances);
        assert_int_equal(value_next(&cursor, &head), PAWL_OK);
        assert_true(head.count <= limit);
        for (uint32_t i = 0; i < head.count; i++) {
            assert_int_equal(value_take(&cursor, &instance), PAWL_OK);
            const struct bytes run = value_map_string(instance, BYTES_LITERAL("run"));
            buffer_append(&runs, run.data, run.size);
        }
        list.after = value_map_string(answer, BYTES_LITERAL("next"));
        *scans_out = value_map_is_true(answer, BYTES_LITERAL("scans"));
    } while (list.after.size > 0);
    const struct bytes all = arena_copy(&play->arena, buffer_bytes(&runs));
    buffer_done(&runs);
    return all;
}

static uint64_t count_all(struct play *play, const char *query)
{
    const struct msg_list list = {.query = bytes_string(query), .is_count = true, .asked_us = 1};
    struct bytes count;
    int64_t number;
    assert_true(value_map_get(ask(play, &list), BYTES_LITERAL("count"), &count));
    assert_true(value_integer(count, &number));
    return (uint64_t)number;
}

static void fill(struct play *play)
{
    static const char *const names[] = {"acme", "ajax", "zeta"};
    static const enum control_act acts[] = {CONTROL_TERMINATE, CONTROL_PAUSE, CONTROL_CANCEL};
    for (uint64_t i = 0; i < RUNS; i++) {
        char input[80];
        play->world.now_us += 700;
        snprintf(input, sizeof input, "{\"who\":\"%s\",\"n\":%d}",
                 names[world_random(&play->world) % 3],
                 (int)(world_random(&play->world) % 21) - 10);
        assert_int_equal(
            start(play, input, i % 5 == 0 ? "{\"total\":0.5,\"vip\":true}" : NULL)->rejection,
            PAWL_OK);
        struct id128 run;
        assert_true(
            id128_parse(value_map_string(play->world.decision.answer, BYTES_LITERAL("run")), &run));
        const uint64_t act = world_random(&play->world) % 8;
        if (act < 3)
            control(play, run, acts[act]);
        if (act == 1 && i % 2 == 0)
            control(play, run, CONTROL_RESUME);
        if (act == 0 && i % 3 == 0)
            control(play, run, CONTROL_DELETE);
    }
}

/* `not not` hides the query from the rows that it could be answered from. */
static void test_rows_find_what_looking_through_all_runs_finds(void **state)
{
    static const char *const queries[] = {
        "customer = acme",
        "customer = a*",
        "customer > acme and customer < zz",
        "total > 3",
        "total <= -2.5 or total = 10",
        "total = 0.5 and vip = true and customer = ajax",
        "customer = acme and total = 1",
        "(customer = acme or customer = zeta) and status = terminated",
        "status = paused or status = cancelled",
        "status in (paused, terminated) and total >= 0",
        "status = paused and @startedAt < 2023-11-14T22:13:20.050Z",
        "customer = acme and @startedAt > 2023-11-14T22:13:20.050Z",
        "customer = nobody",
        "none = 1",
    };
    struct play play;
    (void)state;
    setup(&play);
    fill(&play);
    for (size_t i = 0; i < sizeof queries / sizeof queries[0]; i++) {
        char hidden[200];
        bool scans;
        snprintf(hidden, sizeof hidden, "not not (%s)", queries[i]);
        const struct bytes found = find_all(&play, queries[i], 7, &scans);
        assert_false(scans);
        const struct bytes wanted = find_all(&play, hidden, 1000, &scans);
        assert_true(scans);
        if (!bytes_equal(found, wanted))
            fail_msg("%s: %zu runs in the place of %zu", queries[i], found.size / 36,
                     wanted.size / 36);
        assert_int_equal(count_all(&play, queries[i]), wanted.size / 36);
        assert_true((wanted.size > 0) == (i < sizeof queries / sizeof queries[0] - 2));
    }
    done(&play);
}

/* More than could be picked one by one, among values that few have. */
static void test_range_of_common_values_needs_no_scan(void **state)
{
    enum { MANY = 10000 };
    struct play play;
    bool scans;
    (void)state;
    setup(&play);
    play.world.misses_rows = play.world.is_checked_inside = false;
    for (int i = 0; i < MANY; i++) {
        char input[40];
        play.world.now_us += 700;
        snprintf(input, sizeof input, "{\"who\":\"%c%d\"}", i % 10 == 0 ? 'b' : 'a',
                 i % 37 == 0 ? i : i % 7);
        assert_int_equal(start(&play, input, NULL)->rejection, PAWL_OK);
    }
    const struct bytes found = find_all(&play, "customer = a*", 700, &scans);
    assert_false(scans);
    assert_int_equal(found.size / 36, MANY - MANY / 10);
    assert_true(bytes_equal(found, find_all(&play, "not not (customer = a*)", 1000, &scans)));
    done(&play);
}

/* Others come and go between two pages. */
static void test_pages_have_once_what_is_there_all_the_time(void **state)
{
    struct play play;
    bool scans;
    (void)state;
    setup(&play);
    fill(&play);
    struct bytes before = find_all(&play, "customer = acme", 1000, &scans);
    struct msg_list list = {.query = BYTES_LITERAL("customer = acme"), .limit = 1};
    for (size_t i = 0; i < before.size / 36; i++) {
        struct bytes instances, instance;
        struct value_head head;
        const struct bytes answer = ask(&play, &list);
        assert_true(value_map_get(answer, BYTES_LITERAL("instances"), &instances));
        struct value_cursor cursor = value_cursor_of(instances);
        assert_int_equal(value_next(&cursor, &head), PAWL_OK);
        assert_int_equal(head.count, 1);
        assert_int_equal(value_take(&cursor, &instance), PAWL_OK);
        assert_memory_equal(value_map_string(instance, BYTES_LITERAL("run")).data,
                            before.data + i * 36, 36);
        list.after = value_map_string(answer, BYTES_LITERAL("next"));
        play.world.now_us += 700;
        assert_int_equal(start(&play, "{\"who\":\"acme\"}", NULL)->rejection, PAWL_OK);
    }
    done(&play);
}

static void test_start_with_attributes_that_cannot_be_has_no_effect(void **state)
{
    static const struct {
        const char *input, *attributes, *why;
    } cases[] = {
        {"{}", "{\"status\":1}", "no attribute can be called 'status'"},
        {"{}", "{\"a b\":1}", "no attribute can be called 'a b'"},
        {"{}", "{\"a\":[1]}", "the attribute 'a' is neither a text nor a number"},
        {"{}", "7", "attributes are a map"},
        {"{\"who\":{}}", NULL, "the attribute 'customer' is neither"},
        {"\"text\"", NULL, "the definition finds no attributes in this input"},
    };
    struct play play;
    (void)state;
    setup(&play);
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        const struct decision *decision = start(&play, cases[i].input, cases[i].attributes);
        assert_int_equal(decision->rejection, PAWL_E_INVALID);
        assert_int_equal(decision->write_count, 0);
        if (strstr(decision->diag.text, cases[i].why) == NULL)
            fail_msg("%s", decision->diag.text);
    }
    done(&play);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_rows_find_what_looking_through_all_runs_finds),
        cmocka_unit_test(test_range_of_common_values_needs_no_scan),
        cmocka_unit_test(test_pages_have_once_what_is_there_all_the_time),
        cmocka_unit_test(test_start_with_attributes_that_cannot_be_has_no_effect),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
