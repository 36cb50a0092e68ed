/* A loop does not read a large value again for each item, and decides as it would without the
 * cache. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "proto/text/json.h"
#include "tests/workflow/support/driver.h"
#include "workflow/run/decision/decide.h"
#include "workflow/run/eval/cache.h"
#include "workflow/run/storage/slot.h"
#include "workflow/run/storage/value_cache.h"

enum { WARM_ITEMS = CACHED_VALUE_READS_MIN + 1, LOOP_ITEMS = 12 };

/* Returns about 25 kB of JSON. */
static const char *input_make(void)
{
    static char json[40000];
    int size = snprintf(json, 20, "{\"batch\":{\"list\":[");
    for (int n = 0; n < 600; n++)
        size += snprintf(json + size, 40, "{\"n\":%d,\"to\":\"person %d\"},", n, n);
    size += snprintf(json + size, 40, "{}],\"day\":3},\"prices\":{");
    for (int n = 0; n < 600; n++)
        size += snprintf(json + size, 20, "\"sku%d\":%d,", n, 2 * n);
    snprintf(json + size, 40, "\"none\":0},\"campaign\":\"spring\"}");
    return json;
}

static struct value_cache *cache(void)
{
    return engine_values(driven.engine);
}

/* ---- loops ---- */

/* The loop's input and $context are patches, and the workflow's input is a plain row. */
static void loop_deploy(const char *version, const char *expression)
{
    char source[1000];
    snprintf(
        source, sizeof source,
        DRIVER_HEAD("main", "%s",
                    "") "do:\n"
                        "- mark: { set: '${ . + {marked: 1} }', export: { as: '. + {kept: 2}' } }\n"
                        "- all:\n"
                        "    for: { in: '[range(%d)]' }\n"
                        "    metadata: { pawl: { concurrency: 1, collect: .read } }\n"
                        "    do: [ one: { call: work, with: { read: '${ %s }' } } ]\n",
        version, LOOP_ITEMS, expression);
    driver_deploy(source);
}

static void items_complete(int count)
{
    while (count-- > 0)
        driver_complete();
}

static void test_an_item_does_not_read_the_neighbours_of_its_member(void **state)
{
    static const char *const reads[][2] = {
        {"$workflow.input.campaign", "\"spring\""},
        {"$workflow.input.batch.day", "3"},
        {"$workflow.input as $all | $all.batch.list | length", "601"},
        {"$workflow.input.batch.list[$item].to", "\"person 11\""},
        {"$context.prices[\"sku\\($item)\"]", "22"},
        {"$context.kept", "2"},
        {"$input.marked", "1"},
        {".marked", "1"},
    };
    (void)state;
    for (size_t i = 0; i < sizeof reads / sizeof *reads; i++) {
        char name[16];
        snprintf(name, sizeof name, "1.0.%zu", i);
        loop_deploy(name, reads[i][0]);
        driver_start("main", name, input_make());
        items_complete(WARM_ITEMS);

        const uint64_t before = cache()->memos.read_bytes;
        items_complete(1);
        const uint64_t after_hit = cache()->memos.read_bytes;
        const size_t hit_arena_bytes = driven.arena.used;
        assert_in_range(after_hit - before, 0, 2000);

        value_cache_clear(cache());
        items_complete(1);
        assert_true(cache()->memos.read_bytes - after_hit > 15000);
        assert_in_range(driven.arena.used, hit_arena_bytes - 200, hit_arena_bytes + 200);

        items_complete(LOOP_ITEMS - WARM_ITEMS - 2);
        assert_string_equal(driver_show(name, ".output[-1]"), reads[i][1]);
    }
}

static void test_a_migration_changes_the_cached_workflow_variable(void **state)
{
    const struct msg_control migrate = {.act = CONTROL_MIGRATE, .version = BYTES_INITIAL("2.0.0")};
    (void)state;
    loop_deploy("1.0.0", "$workflow.definition.document.version[:1]");
    driver_start("main", "w", input_make());
    items_complete(8);

    loop_deploy("2.0.0", "$workflow.definition.document.version[:1]");
    assert_int_equal(driver_control("w", migrate), PAWL_OK);
    items_complete(LOOP_ITEMS - 8);
    assert_string_equal(driver_show("w", ".output | add"), "\"111111111222\"");
}

/* ---- the identity of a value ---- */

/* A read of one value, which consists of one repeated byte. */
struct reading {
    uint64_t term, index, run, started_us;
    size_t size;
    uint8_t content;
    bool is_own_write; /* the decision has written the row, and the view does not have it */
    size_t row_reads;
};

static struct bytes content_of(const struct reading *reading)
{
    static uint8_t row[VALUE_BYTES_MAX];
    return bytes_of(memset(row, reading->content, reading->size), reading->size);
}

static enum pawl_error row_get(void *self, enum row_table table, struct bytes key,
                               struct bytes *value_out)
{
    struct reading *reading = self;
    (void)table, (void)key;
    reading->row_reads++;
    *value_out = content_of(reading);
    return reading->is_own_write ? PAWL_E_NOT_FOUND : PAWL_OK;
}

/* Checks what each of several decisions gets. Returns true if the last one needed no row. */
static bool read_repeatedly(struct reading *reading)
{
    const struct view view = {.self = reading, .get = row_get};
    const struct run run = {.id = world_id(reading->run), .row.started_us = reading->started_us};
    for (int i = 0; i < WARM_ITEMS; i++) {
        const struct command_context context = {.term = reading->term, .index = ++reading->index};
        struct decide decide = {.values = cache(),
                                .context = &context,
                                .arena = &driven.arena,
                                .changes = {.view = &view, .arena = &driven.arena}};
        struct slot slot = {.number = 1, .value.size = reading->size};
        const struct bytes key = key_run_number(&driven.arena, run.id, slot.number);
        if (reading->is_own_write)
            assert_int_equal(
                changes_put_new(&decide.changes, TABLE_VALUE, key, content_of(reading)), PAWL_OK);

        reading->row_reads = 0;
        value_cache_begin(cache(), context.term, context.index);
        assert_int_equal(value_cache_fill(&decide, &run, &slot), PAWL_OK);
        assert_int_equal(slot.value.data[0], reading->content);
    }
    return reading->row_reads == 0;
}

static void test_a_value_number_that_is_used_again_gets_the_new_bytes(void **state)
{
    struct reading reading = {.term = 1, .run = 1, .size = CACHED_VALUE_BYTES_MIN};
    (void)state;

    /* Dry runs and rejected decisions use the number first. */
    reading.is_own_write = true;
    read_repeatedly(&reading);
    reading.is_own_write = false;

    uint64_t *const changed[] = {&reading.index, &reading.term, &reading.run, &reading.started_us};
    for (size_t i = 0; i < sizeof changed / sizeof *changed; i++) {
        ++*changed[i];
        reading.content++;
        assert_true(read_repeatedly(&reading));
    }

    reading.index = 0; /* an earlier state is restored */
    reading.content++;
    assert_true(read_repeatedly(&reading));

    reading.term = 0; /* a query */
    assert_false(read_repeatedly(&reading));
}

static void test_a_full_cache_evicts_the_least_recently_used(void **state)
{
    struct reading reading = {.term = 1};
    (void)state;
    for (reading.run = 1; reading.run < 2 * (uint64_t)CACHED_VALUES_MAX; reading.run++) {
        reading.size = reading.run < 40 ? VALUE_BYTES_MAX : CACHED_VALUE_BYTES_MIN;
        reading.content = (uint8_t)(reading.run % 100);
        assert_true(read_repeatedly(&reading));
        assert_true(cache()->memos.held_bytes <= MEMOS_BYTES_MAX);
    }
    assert_int_equal(cache()->count, CACHED_VALUES_MAX);
    assert_true(cache()->memos.held_bytes < 2 * VALUE_BYTES_MAX);
}

/* ---- limits ---- */

/* Evaluates twice in a new series, and appends everything that a decision could observe. */
static void observe(const struct expression *expression, struct bytes input, struct memos *memos,
                    uint64_t fuel, size_t bytes_max, struct buffer *out)
{
    struct arena arena = {.limit = 0};
    struct expression_series *series = expression_series_new(&arena);
    const struct expression_context context = {
        .fuel = &fuel, .arena = &arena, .arena_bytes_max = bytes_max};
    expression_series_use_memos(series, memos);
    for (int i = 0; i < 2; i++) {
        struct series_value value = {.bytes = input};
        struct pawl_diag diag = {.text = ""};
        if (expression_series_evaluate(series, expression, &context, value, &value, &diag) ==
            PAWL_OK)
            pack_value(out, value.bytes);
        pack_text(out, diag.text);
        pack_unsigned(out, fuel);
        pack_unsigned(out, arena.used);
    }
    arena_done(&arena);
}

static void assert_same_with_memo(const struct expression *expression, struct memos *memos,
                                  uint64_t fuel, size_t bytes_max)
{
    struct buffer with = {.limit = 0}, without = {.limit = 0};
    observe(expression, memos->active->value, memos, fuel, bytes_max, &with);
    observe(expression, memos->active->value, NULL, fuel, bytes_max, &without);
    if (!bytes_equal(buffer_bytes(&with), buffer_bytes(&without)))
        fail_msg("%.*s differs with %zu units and %zu bytes", (int)expression_text(expression).size,
                 (const char *)expression_text(expression).data, (size_t)fuel, bytes_max);
    buffer_done(&with);
    buffer_done(&without);
}

static void test_notes_change_no_result_and_no_charge(void **state)
{
    static const char *const texts[] = {
        ".batch.list[7].n += 1 | .batch.list += [1] | .batch.list | [.[7], length]",
        ".prices.sku7 += 1 | .prices.more = 1 | del(.prices.sku8) | .prices | add",
        ".batch.list | sort_by(.to) | reverse | .[0]",
        ".campaign",
        ".batch.day",
        ".batch.list[7]",
        ".prices | [.sku7, .sku8, .more]",
    };
    struct memos memos = {.active = NULL};
    struct buffer input = {.limit = 0};
    (void)state;
    assert_int_equal(json_read(bytes_string(input_make()), NULL, &input, NULL), PAWL_OK);
    struct memo *memo = memo_new(&memos, buffer_bytes(&input));
    (void)memo_activate(&memos, memo);

    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        const struct expression *expression;
        assert_int_equal(
            expression_compile(bytes_string(texts[i]), NULL, &driven.lasting, &expression, NULL),
            PAWL_OK);
        for (uint64_t fuel = EXPRESSION_FUEL; fuel > 100; fuel -= fuel / 8)
            assert_same_with_memo(expression, &memos, fuel, 0);
        for (size_t bytes = 100000; bytes > 4096; bytes -= bytes / 8)
            assert_same_with_memo(expression, &memos, EXPRESSION_FUEL, bytes);
    }
    assert_true(memo->note_count >= 4);

    memos.active = NULL;
    memo_free(&memos, memo);
    buffer_done(&input);
}

#define DRIVEN(name) cmocka_unit_test_setup_teardown(name, driver_setup, driver_teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        DRIVEN(test_an_item_does_not_read_the_neighbours_of_its_member),
        DRIVEN(test_a_migration_changes_the_cached_workflow_variable),
        DRIVEN(test_a_value_number_that_is_used_again_gets_the_new_bytes),
        DRIVEN(test_a_full_cache_evicts_the_least_recently_used),
        DRIVEN(test_notes_change_no_result_and_no_charge),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
