/* A history that needs more than one page is told whole, whatever ends a page. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "proto/value/value.h"
#include "tests/workflow/support/world.h"

#define HEAD "document: { dsl: '1.0.3', namespace: test, name: one, version: '1.0.0' }\ndo: "

/* A definition that goes round, so that its history has `rounds` events and some. */
static const struct history {
    const char *definition;
    uint32_t rounds;
} histories[] = {
    /* by their number */
    {HEAD "[ { next: { set: { i: '${ (.i // 0) + 1 }' } } }, { more: { switch: [ { again: { when: "
          "'.i < 6000', then: next } } ] } } ]",
     6000},
    /* by their size */
    {HEAD
     "[ { next: { set: { i: '${ (.i // 0) + 1 }' } } }, { say: { try: [ { no: { raise: { "
     "error: { type: 'https://example.com/no', status: 500, detail: '${ [range(2000) | \"xx\"] "
     "| add }' } } } } ], catch: { do: [ { so: { set: '${ $input }' } } ] } } }, { more: { "
     "switch: [ { again: { when: '.i < 1500', then: next } } ] } } ]",
     1500},
};

static void decide(struct world *world, struct command command)
{
    command.request = world_id(world->index + 100);
    const struct decision *decision = world_decide(world, &command);
    if (decision->rejection != PAWL_OK)
        fail_msg("refused: %s", decision->diag.text);
}

static void fire_due(struct world *world)
{
    const struct shelf_row *timer;
    while ((timer = world_first(world, TABLE_TIMER)) != NULL &&
           timer_key_due_us(timer->key) <= world->now_us) {
        uint8_t key[ROW_KEY_BYTES_MAX];
        memcpy(key, timer->key.data, timer->key.size);
        decide(world, (struct command){.kind = CMD_TIMER_FIRE,
                                       .timer_key = bytes_of(key, timer->key.size)});
    }
}

static void start(struct world *world, const char *definition, const char *workflow_id)
{
    decide(world,
           (struct command){.kind = CMD_DEPLOY, .deploy = {.source = bytes_string(definition)}});
    decide(world, (struct command){.kind = CMD_START,
                                   .start = {.namespace_name = BYTES_LITERAL("test"),
                                             .definition = BYTES_LITERAL("one"),
                                             .workflow_id = bytes_string(workflow_id),
                                             .input = value_empty_map}});
    fire_due(world);
}

static enum pawl_error ask_between(struct world *world, struct id128 run, struct bytes after,
                                   struct bytes before, struct arena *arena,
                                   struct bytes *answer_out)
{
    struct buffer body = {0};
    struct id128 asked;
    struct pawl_diag diag;
    const struct msg_target target = {
        .namespace_name = BYTES_LITERAL("test"), .run = run, .before = before, .after = after};
    const struct view view = world_view(world);
    codec_encode(&schema_target, &target, &body);
    enum pawl_error error = wf_query(world->engine, &view, REQUEST_HISTORY, buffer_bytes(&body),
                                     arena, answer_out, &asked, &diag);
    buffer_done(&body);
    return error;
}

static enum pawl_error ask(struct world *world, struct id128 run, struct bytes before,
                           struct arena *arena, struct bytes *answer_out)
{
    return ask_between(world, run, bytes_of(NULL, 0), before, arena, answer_out);
}

/* What is told, from the last event to the first. */
struct reading {
    uint32_t pages, events, rounds;
    struct bytes first, last;
};

static void page_read(struct reading *reading, struct bytes answer)
{
    struct bytes events, event;
    struct value_head head;
    assert_true(value_map_get(answer, BYTES_LITERAL("events"), &events));
    struct value_cursor cursor = value_cursor_of(events);
    assert_int_equal(value_next(&cursor, &head), PAWL_OK);
    assert_true(head.count > 0);
    for (uint32_t i = 0; i < head.count; i++) {
        assert_int_equal(value_take(&cursor, &event), PAWL_OK);
        const struct bytes kind = value_map_string(event, BYTES_LITERAL("event"));
        const struct bytes task = value_map_string(event, BYTES_LITERAL("task"));
        reading->rounds += bytes_equal(kind, BYTES_LITERAL("task-completed")) &&
                           bytes_equal(task, BYTES_LITERAL("/do/0/next"));
        if (i == 0)
            reading->first = kind;
        if (reading->last.size == 0 && i + 1 == head.count)
            reading->last = kind;
    }
    reading->pages++;
    reading->events += head.count;
}

static void test_history_in_pages_is_whole(void **state)
{
    (void)state;
    for (size_t i = 0; i < sizeof histories / sizeof histories[0]; i++) {
        struct world world;
        struct arena arena = {0};
        struct reading reading = {0};
        struct bytes answer, before = {NULL, 0};
        world_init(&world);
        start(&world, histories[i].definition, "w");
        do {
            assert_int_equal(ask(&world, world_run(&world, "test", "w"), before, &arena, &answer),
                             PAWL_OK);
            page_read(&reading, answer);
            before = value_map_string(answer, BYTES_LITERAL("previous"));
        } while (before.size > 0);
        assert_true(reading.pages > 1);
        assert_int_equal(reading.rounds, histories[i].rounds);
        assert_true(bytes_equal(reading.first, BYTES_LITERAL("workflow-started")));
        assert_true(bytes_equal(reading.last, BYTES_LITERAL("workflow-completed")));
        arena_done(&arena);
        world_done(&world);
    }
}

static uint32_t event_count(struct bytes answer)
{
    struct bytes events;
    struct value_head head;
    assert_true(value_map_get(answer, BYTES_LITERAL("events"), &events));
    struct value_cursor cursor = value_cursor_of(events);
    assert_int_equal(value_next(&cursor, &head), PAWL_OK);
    return head.count;
}

/* From any event of a record on, and never more than there is. */
static void test_history_goes_on_behind_a_place(void **state)
{
    (void)state;
    struct world world;
    struct arena arena = {0};
    struct bytes whole, page, last;
    const struct bytes none = {NULL, 0};
    char place[64];
    world_init(&world);
    start(&world,
          HEAD "[ { a: { set: { a: 1 } } }, { b: { set: { b: 2 } } }, { c: { wait: PT1H } } ]",
          "w");
    const struct id128 run = world_run(&world, "test", "w");
    assert_int_equal(ask(&world, run, none, &arena, &whole), PAWL_OK);
    const uint32_t count = event_count(whole);
    last = value_map_string(whole, BYTES_LITERAL("next"));
    const char *ordinal = memchr(last.data, '-', last.size);
    for (uint32_t told = 0; told <= count; told++) {
        snprintf(place, sizeof place, "%.*s-0-%u", (int)(ordinal - (const char *)last.data),
                 (const char *)last.data, told);
        assert_int_equal(ask_between(&world, run, bytes_string(place), none, &arena, &page),
                         PAWL_OK);
        assert_int_equal(event_count(page), count - told);
        assert_true(bytes_equal(value_map_string(page, BYTES_LITERAL("next")), last));
        assert_int_equal(value_map_string(page, BYTES_LITERAL("previous")).size, 0);
    }
    world.now_us += (uint64_t)3600 * 1000000;
    fire_due(&world);
    assert_int_equal(ask_between(&world, run, last, none, &arena, &page), PAWL_OK);
    assert_int_equal(event_count(page), 2); /* the timer, and the end */
    assert_true(
        bytes_equal(value_map_string(page, BYTES_LITERAL("status")), BYTES_LITERAL("completed")));
    arena_done(&arena);
    world_done(&world);
}

/* The pages that lead back end where the reader was. */
static void test_history_between_two_places_is_whole(void **state)
{
    (void)state;
    struct world world;
    struct arena arena = {0};
    struct bytes answer, next, before = {NULL, 0};
    const struct bytes none = {NULL, 0};
    uint32_t told = 0;
    world_init(&world);
    start(&world, histories[0].definition, "w");
    const struct id128 run = world_run(&world, "test", "w");
    for (int page = 0; page < 2; page++) { /* back to somewhere in the middle */
        assert_int_equal(ask(&world, run, before, &arena, &answer), PAWL_OK);
        before = value_map_string(answer, BYTES_LITERAL("previous"));
        told += page == 0 ? event_count(answer) : 0;
    }
    next = value_map_string(answer, BYTES_LITERAL("next"));
    before = none;
    do {
        assert_int_equal(ask_between(&world, run, next, before, &arena, &answer), PAWL_OK);
        told -= event_count(answer);
        before = value_map_string(answer, BYTES_LITERAL("previous"));
    } while (before.size > 0);
    assert_int_equal(told, 0);
    arena_done(&arena);
    world_done(&world);
}

static void test_history_of_a_place_that_is_none_is_refused(void **state)
{
    static const char *const places[] = {
        "x", "1", "1-2", "1-2-", "1-2-3-4", "-1-2-3", "99999999999999999999-0-1", "1-4294967296-1"};
    (void)state;
    struct world world;
    struct arena arena = {0};
    struct bytes answer;
    const struct bytes none = {NULL, 0};
    char other[64];
    world_init(&world);
    start(&world, HEAD "[ { a: { wait: PT1H } } ]", "w");
    const uint64_t index_of_w = world.index - 1;
    start(&world, HEAD "[ { a: { wait: PT1H } } ]", "v");
    const struct id128 run = world_run(&world, "test", "v");
    for (size_t i = 0; i < sizeof places / sizeof places[0]; i++)
        for (int is_after = 0; is_after < 2; is_after++)
            assert_int_equal(ask_between(&world, run, is_after ? bytes_string(places[i]) : none,
                                         is_after ? none : bytes_string(places[i]), &arena,
                                         &answer),
                             PAWL_E_INVALID);
    /* Somebody else's events. */
    snprintf(other, sizeof other, "%llu-0-1", (unsigned long long)index_of_w);
    assert_int_equal(ask(&world, run, bytes_string(other), &arena, &answer), PAWL_E_INVALID);
    assert_int_equal(ask_between(&world, run, bytes_string(other), none, &arena, &answer),
                     PAWL_E_INVALID);
    arena_done(&arena);
    world_done(&world);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_history_in_pages_is_whole),
        cmocka_unit_test(test_history_goes_on_behind_a_place),
        cmocka_unit_test(test_history_between_two_places_is_whole),
        cmocka_unit_test(test_history_of_a_place_that_is_none_is_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
