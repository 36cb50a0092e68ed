/* Limits on events: at each the last one passes, and the next is refused with words that say what
 * to do, or is a fault of the task that asked for it. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "proto/base/limits.h"
#include "proto/messages/peer_messages.h"
#include "proto/value/value.h"
#include "tests/workflow/support/world.h"
#include "workflow/rows/topic.h"

#define HEAD "document: { dsl: '1.0.3', namespace: test, name: %s, version: '1.0.0' }\ndo: "

static const struct bytes space = BYTES_INITIAL("test");

static int setup(void **state)
{
    static struct world world;
    world_init(&world);
    *state = &world;
    return 0;
}

static int teardown(void **state)
{
    world_done(*state);
    return 0;
}

static const struct decision *decide(struct world *world, struct command command)
{
    command.request = world_id(world->index + 100);
    return world_decide(world, &command);
}

static void assert_refused(const struct decision *decision, enum pawl_error error, const char *why)
{
    assert_int_equal(decision->rejection, error);
    if (strstr(decision->diag.text, why) == NULL)
        fail_msg("'%s' lacks '%s'", decision->diag.text, why);
}

static const struct decision *deploy(struct world *world, struct buffer *text_done)
{
    const struct decision *decision = decide(
        world, (struct command){.kind = CMD_DEPLOY, .deploy = {.source = buffer_bytes(text_done)}});
    buffer_done(text_done);
    return decision;
}

static void say(struct buffer *out, const char *format, ...) __attribute__((format(printf, 2, 3)));
static void say(struct buffer *out, const char *format, ...)
{
    char text[256];
    va_list arguments;
    va_start(arguments, format);
    const int size = vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    buffer_append(out, text, (size_t)size);
}

/* A task that listens with so many filters; each asks something else, or is of another type. */
static void listen_write(struct buffer *out, int first, int count, bool asks)
{
    say(out, "{ ear: { listen: { to: { any: [");
    for (int i = first; i < first + count; i++)
        if (asks)
            say(out, " { with: { type: told, subject: s%d }, correlate: {} },", i);
        else
            say(out, " { with: { type: t%d }, correlate: {} },", i);
    say(out, " ] } } } }");
}

static const struct decision *start(struct world *world, const char *name)
{
    return decide(world, (struct command){.kind = CMD_START,
                                          .start = {.namespace_name = space,
                                                    .definition = bytes_string(name),
                                                    .workflow_id = bytes_string(name)}});
}

static uint8_t status_of(struct world *world, const char *workflow_id)
{
    const struct id128 run = world_run(world, "test", workflow_id);
    struct arena arena = {.limit = 0};
    struct run_row row;
    struct bytes value;
    assert_true(world_get(world, TABLE_INSTANCE, id128_bytes(&run), &value));
    assert_int_equal(run_row_read(value, &arena, &row), PAWL_OK);
    arena_done(&arena);
    return row.status;
}

/* type_bytes, data_bytes: how long they are; for_run: it is a signal. */
static const struct decision *publish(struct world *world, size_t type_bytes, size_t data_bytes,
                                      uint64_t keep_ms, const char *for_run)
{
    struct buffer event = {.limit = 0};
    struct command command = {.kind = CMD_PUBLISH,
                              .publish = {.namespace_name = space, .keep_ms = keep_ms}};
    pack_map(&event, 2);
    pack_text(&event, "type");
    pack_string_head(&event, (uint32_t)type_bytes);
    memset(buffer_extend(&event, type_bytes), 't', type_bytes);
    pack_text(&event, "data");
    pack_string_head(&event, (uint32_t)data_bytes);
    memset(buffer_extend(&event, data_bytes), 'd', data_bytes);
    command.publish.event = buffer_bytes(&event);
    command.publish.is_for_run = for_run != NULL;
    command.publish.workflow_id = bytes_string(for_run != NULL ? for_run : "");
    const struct decision *decision = decide(world, command);
    buffer_done(&event);
    return decision;
}

static void test_event_is_refused_that_is_too_much(void **state)
{
    struct world *world = *state;
    assert_int_equal(publish(world, EVENT_TYPE_BYTES_MAX, 1, 0, NULL)->rejection, PAWL_OK);
    assert_refused(publish(world, EVENT_TYPE_BYTES_MAX + 1, 1, 0, NULL), PAWL_E_LIMIT,
                   "can have at most 256 bytes");
    assert_int_equal(publish(world, 1, PUBLISH_BYTES_MAX - 256, 0, NULL)->rejection, PAWL_OK);
    assert_refused(publish(world, 1, PUBLISH_BYTES_MAX, 0, NULL), PAWL_E_LIMIT,
                   "say where the rest is");
    assert_int_equal(publish(world, 1, 1, EVENT_KEPT_MS_MAX, NULL)->rejection, PAWL_OK);
    assert_refused(publish(world, 1, 1, EVENT_KEPT_MS_MAX + 1, NULL), PAWL_E_LIMIT, "7 days");
}

/* As if there were so many. */
static void kept_put(struct world *world, uint64_t count, uint64_t bytes)
{
    struct arena arena = {.limit = 0};
    const struct events_row row = {.count = count, .bytes = bytes, .next = {0, 1}};
    world_put(world, TABLE_EVENT, key_events(&arena, space),
              codec_encode_in(&arena, &schema_events_row, &row));
    arena_done(&arena);
}

static void test_namespace_keeps_no_more_events_than_it_may(void **state)
{
    struct world *world = *state;
    kept_put(world, 1000000, 1);
    assert_int_equal(publish(world, 1, 1, 0, NULL)->rejection, PAWL_OK);
    kept_put(world, 1, EVENTS_KEPT_BYTES_MAX - 1000);
    assert_refused(publish(world, 1, 500, 0, NULL), PAWL_E_QUOTA, "the event budget is full");
}

static void test_the_event_budget_is_used_to_its_last_byte(void **state)
{
    struct world *world = *state;
    struct arena arena = {};
    struct events_row kept;
    struct bytes value;
    assert_int_equal(publish(world, 1, 500, 0, NULL)->rejection, PAWL_OK);
    assert_true(world_get(world, TABLE_EVENT, key_events(&arena, space), &value));
    assert_int_equal(codec_decode(&schema_events_row, value, &arena, &kept, NULL), PAWL_OK);

    /* Each of the two events uses its size and 256 bytes. */
    const uint64_t room = EVENTS_KEPT_BYTES_MAX - kept.bytes - 2 * 256ULL;
    kept_put(world, 1, room + 1);
    assert_refused(publish(world, 1, 500, 0, NULL), PAWL_E_QUOTA, "the event budget is full");
    kept_put(world, 1, room);
    assert_int_equal(publish(world, 1, 500, 0, NULL)->rejection, PAWL_OK);
    arena_done(&arena);
}

static void test_task_listens_with_no_more_filters_than_it_may(void **state)
{
    struct world *world = *state;
    for (int more = 0; more < 2; more++) {
        struct buffer text = {.limit = 0};
        say(&text, HEAD "[ ", "one");
        listen_write(&text, 0, EVENT_FILTERS_MAX + more, false);
        say(&text, " ]");
        if (more == 0)
            assert_int_equal(deploy(world, &text)->rejection, PAWL_OK);
        else
            assert_refused(deploy(world, &text), PAWL_E_LIMIT, "at most 32 event filters");
    }
}

static void test_run_listens_with_no_more_filters_than_it_may(void **state)
{
    struct world *world = *state;
    static const char *const names[] = {"all", "more"};
    for (int more = 0; more < 2; more++) {
        struct buffer text = {.limit = 0};
        say(&text, HEAD "[ { ears: { fork: { branches: [ ", names[more]);
        for (int i = 0; i < LISTENERS_MAX / EVENT_FILTERS_MAX + more; i++) {
            say(&text, i > 0 ? ", { b%d: { do: [ " : "{ b%d: { do: [ ", i);
            const int first = i * EVENT_FILTERS_MAX;
            listen_write(&text, first, first < LISTENERS_MAX ? EVENT_FILTERS_MAX : 1, false);
            say(&text, " ] } }");
        }
        say(&text, " ] } } } ]");
        assert_int_equal(deploy(world, &text)->rejection, PAWL_OK);
        assert_int_equal(start(world, names[more])->rejection, PAWL_OK);
        assert_int_equal(status_of(world, names[more]), more == 0 ? RUN_RUNNING : RUN_PAUSED);
    }
}

static void test_listeners_ask_no_more_of_a_type_than_they_may(void **state)
{
    struct world *world = *state;
    for (int asked = 0; asked <= QUESTIONS_MAX; asked += EVENT_FILTERS_MAX) {
        struct buffer text = {.limit = 0};
        char name[16];
        (void)snprintf(name, sizeof name, "d%d", asked);
        say(&text, HEAD "[ ", name);
        listen_write(&text, asked, asked < QUESTIONS_MAX ? EVENT_FILTERS_MAX : 1, true);
        say(&text, " ]");
        assert_int_equal(deploy(world, &text)->rejection, PAWL_OK);
        assert_int_equal(start(world, name)->rejection, PAWL_OK);
        assert_int_equal(status_of(world, name), asked < QUESTIONS_MAX ? RUN_RUNNING : RUN_PAUSED);
    }
}

static void test_run_holds_no_more_signals_than_it_may(void **state)
{
    struct world *world = *state;
    struct buffer text = {.limit = 0};
    say(&text, HEAD "[ { rest: { wait: PT1H } } ]", "deaf");
    assert_int_equal(deploy(world, &text)->rejection, PAWL_OK);
    assert_int_equal(start(world, "deaf")->rejection, PAWL_OK);
    world->level = OLDEST_LEVEL; /* without a backlog, few signals fill the run */
    for (int i = 0; i < ARRIVALS_MAX; i++)
        assert_int_equal(publish(world, 1, 1, 0, "deaf")->rejection, PAWL_OK);
    assert_refused(publish(world, 1, 1, 0, "deaf"), PAWL_E_CONFLICT, "never listens for");
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)
    static const struct CMUnitTest tests[] = {
        TEST(test_event_is_refused_that_is_too_much),
        TEST(test_namespace_keeps_no_more_events_than_it_may),
        TEST(test_the_event_budget_is_used_to_its_last_byte),
        TEST(test_task_listens_with_no_more_filters_than_it_may),
        TEST(test_run_listens_with_no_more_filters_than_it_may),
        TEST(test_listeners_ask_no_more_of_a_type_than_they_may),
        TEST(test_run_holds_no_more_signals_than_it_may),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
