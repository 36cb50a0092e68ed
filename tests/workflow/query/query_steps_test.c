/* What waits for a worker, by type. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "proto/text/json.h"
#include "workflow/engine.h"
#include "workflow/rows/state.h"

enum { ROWS_MAX = 400 };

struct queue {
    struct arena arena;
    struct bytes keys[ROWS_MAX]; /* of TABLE_READY, ascending */
    size_t count;
};

/* The youngest of them has a priority, and stands first. */
static void wait_for(struct queue *queue, const char *namespace_name, const char *type,
                     uint64_t since_us, uint32_t count)
{
    uint8_t room[STEP_TYPE_NAME_BYTES_MAX];
    const struct bytes name =
        step_type_name(bytes_string(namespace_name), bytes_string(type), room);
    for (uint32_t i = 0; i < count; i++) {
        const struct ready_place place = {
            .priority = i == 0 ? PRIORITY_FIRST : PRIORITY_USUAL,
            .ready_us = since_us + (uint64_t)((i == 0 ? count : i) - 1) * 1000000,
            .step = i + 1};
        queue->keys[queue->count++] = key_ready(&queue->arena, name, bytes_of(NULL, 0), &place);
    }
}

static enum pawl_error scan(void *self, enum row_table table, struct bytes begin, struct bytes end,
                            size_t row_max, struct row *rows_out, size_t *count_out)
{
    struct queue *queue = self;
    size_t count = 0;
    assert_true(table == TABLE_READY || table == TABLE_SET_ASIDE);
    /* A real view can leave a deleted row in a slot that it does not count. */
    if (table == TABLE_SET_ASIDE && queue->count > 0) {
        const struct bytes name = bytes_of(queue->keys[0].data, sizeof "east\0pack" - 1);
        const struct ready_place deleted = {.priority = PRIORITY_USUAL, .ready_us = 1000000};
        rows_out[0].key = key_ready(&queue->arena, name, bytes_of(NULL, 0), &deleted);
    }

    for (size_t i = 0; table == TABLE_READY && i < queue->count && count < row_max; i++)
        if (bytes_compare(queue->keys[i], begin) >= 0 &&
            (end.data == NULL || bytes_compare(queue->keys[i], end) < 0))
            rows_out[count++] = (struct row){.key = queue->keys[i], .value = BYTES_LITERAL("")};
    *count_out = count;
    return PAWL_OK;
}

static void check(struct queue *queue, const char *namespace_name, const char *wanted)
{
    const struct view view = {.self = queue, .scan = scan};
    const struct msg_list list = {.namespace_name = bytes_string(namespace_name)};
    struct engine *engine = engine_new();
    struct buffer body = {0}, json = {0};
    struct bytes answer;
    assert_non_null(engine);
    codec_encode(&schema_list, &list, &body);
    assert_int_equal(wf_query(engine, &view, REQUEST_STEPS, buffer_bytes(&body), &queue->arena,
                              &answer, NULL, NULL),
                     PAWL_OK);
    json_write(answer, JSON_COMPACT, &json);
    buffer_append(&json, "", 1);
    assert_string_equal((const char *)json.data, wanted);
    buffer_done(&body);
    buffer_done(&json);
    engine_free(engine);
}

static void test_steps_that_wait_are_counted_by_type(void **state)
{
    struct queue queue = {.count = 0};
    (void)state;
    check(&queue, "", "{\"steps\":[],\"areMore\":false}");
    wait_for(&queue, "east", "pack", 5000000, 300);
    wait_for(&queue, "east", "pack.fast", 3000000, 1);
    wait_for(&queue, "west", "pack", 4000000, 2);
    check(&queue, "",
          "{\"steps\":[{\"namespace\":\"east\",\"type\":\"pack\",\"waiting\":300,"
          "\"areMore\":false,\"since\":\"1970-01-01T00:00:05.000Z\"},"
          "{\"namespace\":\"east\",\"type\":\"pack.fast\",\"waiting\":1,"
          "\"areMore\":false,\"since\":\"1970-01-01T00:00:03.000Z\"},"
          "{\"namespace\":\"west\",\"type\":\"pack\",\"waiting\":2,"
          "\"areMore\":false,\"since\":\"1970-01-01T00:00:04.000Z\"}],\"areMore\":false}");
    check(&queue, "west",
          "{\"steps\":[{\"namespace\":\"west\",\"type\":\"pack\",\"waiting\":2,"
          "\"areMore\":false,\"since\":\"1970-01-01T00:00:04.000Z\"}],\"areMore\":false}");
    check(&queue, "wes", "{\"steps\":[],\"areMore\":false}");
    arena_done(&queue.arena);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_steps_that_wait_are_counted_by_type)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
