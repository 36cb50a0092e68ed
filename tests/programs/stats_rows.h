/* Rows in memory, pages of the feed to fold into them, and queries. */
#ifndef PAWL_TESTS_STATS_ROWS_H
#define PAWL_TESTS_STATS_ROWS_H

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "programs/stats/fold.h"
#include "programs/stats/report.h"
#include "programs/stats/rows/row_cache.h"
#include "programs/stats/rows/sums.h"
#include "proto/text/json.h"
#include "runtime/zones.h"
#include "workflow/time/time.h"
#include "workflow/time/zone.h"

#define EPOCH_MS (20000 * DAY_MS)

enum { ROWS_MAX = 32768 };

static struct row {
    struct buffer key, value;
} table[ROWS_MAX];
static size_t row_count;
static int64_t started_count;
static struct buffer events, report, fork_run;
static const char *namespace_name = "shop", *definition = "order"; /* of events and queries */
static struct freshness freshness = {.now_ms = EPOCH_MS + HOUR_MS};

static size_t row_find(struct bytes key)
{
    size_t low = 0, high = row_count;
    while (low < high) {
        const size_t middle = (low + high) / 2;
        if (bytes_compare(buffer_bytes(&table[middle].key), key) < 0)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

static enum pawl_error row_seek(void *self, struct bytes key, struct bytes *key_out,
                                struct bytes *value_out)
{
    const size_t i = row_find(key);
    (void)self;
    *key_out = i < row_count ? buffer_bytes(&table[i].key) : bytes_of(NULL, 0);
    *value_out = i < row_count ? buffer_bytes(&table[i].value) : bytes_of(NULL, 0);
    return PAWL_OK;
}

static enum pawl_error row_remove(void *self, struct bytes key)
{
    const size_t i = row_find(key);
    (void)self;
    if (i < row_count && bytes_equal(buffer_bytes(&table[i].key), key)) {
        buffer_done(&table[i].key);
        buffer_done(&table[i].value);
        memmove(&table[i], &table[i + 1], (--row_count - i) * sizeof *table);
    }
    return PAWL_OK;
}

static enum pawl_error row_put(void *self, struct bytes key, struct bytes value)
{
    const size_t i = row_find(key);
    (void)self;
    if (i < row_count && bytes_equal(buffer_bytes(&table[i].key), key)) {
        buffer_reset(&table[i].value);
        buffer_append(&table[i].value, value.data, value.size);
        return PAWL_OK;
    }
    assert_true(row_count < ROWS_MAX);
    memmove(&table[i + 1], &table[i], (row_count++ - i) * sizeof *table);
    table[i] = (struct row){.key = {0}};
    buffer_append(&table[i].key, key.data, key.size);
    buffer_append(&table[i].value, value.data, value.size);
    return PAWL_OK;
}

/* A test can substitute the rows of a real store. */
static struct rows rows = {NULL, row_seek, row_put, row_remove, NULL};

static int teardown(void **state)
{
    (void)state;
    while (row_count > 0)
        (void)row_remove(NULL, buffer_bytes(&table[row_count - 1].key));
    buffer_done(&events);
    buffer_done(&report);
    buffer_done(&fork_run);
    namespace_name = "shop";
    definition = "order";
    freshness = (struct freshness){.now_ms = EPOCH_MS + HOUR_MS};
    return 0;
}

static inline size_t rows_in(enum table wanted)
{
    size_t count = 0;
    for (size_t i = 0; i < row_count; i++)
        count += table[i].key.data[0] == wanted;
    return count;
}

static void parse(const char *json, struct buffer *value)
{
    buffer_reset(value);
    assert_int_equal(json_read(bytes_string(json), NULL, value, NULL), PAWL_OK);
}

/* `run` is the run's start, and `at` the event's time, both in milliseconds after EPOCH_MS. */
static void event(uint64_t run, uint64_t at, const char *name, const char *members)
{
    struct id128 id = {{0}};
    char run_text[37], time[25], text[1024];
    be64_put(id.byte, (EPOCH_MS + run) << 16);
    id128_format(id, run_text);
    time_format((EPOCH_MS + at) * 1000, time);
    snprintf(text, sizeof text,
             "%s{\"event\":\"%s\",\"time\":\"%s\",\"run\":\"%s\",\"namespace\":\"%s\","
             "\"definition\":\"%s\"%s%s}",
             events.size > 0 ? "," : "", name, time, run_text, namespace_name, definition,
             members[0] ? "," : "", members);
    buffer_append(&events, text, strlen(text));
}

static enum pawl_error describe(void *user, struct id128 run, struct bytes *run_out)
{
    (void)user, (void)run;
    *run_out = buffer_bytes(&fork_run);
    return fork_run.size > 0 ? PAWL_OK : PAWL_E_NOT_FOUND;
}

static enum pawl_error page_fold(const char *missing)
{
    struct row_cache cache;
    row_cache_init(&cache, &rows, 1);
    const struct fold_options options = {&cache.rows, 5 * DAY_MS, describe, NULL, &started_count};
    struct buffer page = {0};
    char *json = NULL;
    buffer_append(&events, "", 1);
    assert_true(asprintf(&json, "{\"events\":[%s],\"next\":\"7-x\",\"missingUpTo\":%s}",
                         (const char *)events.data, missing) > 0);
    parse(json, &page);
    free(json);
    buffer_reset(&events);
    const enum pawl_error error = fold_page(&options, buffer_bytes(&page), EPOCH_MS + MINUTE_MS);
    assert_int_equal(row_cache_flush(&cache), PAWL_OK);
    buffer_done(&page);
    return error;
}

static enum pawl_error ask(const char *members)
{
    struct buffer query = {0};
    char json[256];
    snprintf(json, sizeof json, "{\"namespace\":\"%s\",\"definition\":\"%s\",%s}", namespace_name,
             definition, members);
    parse(json, &query);
    buffer_reset(&report);
    const enum pawl_error error =
        report_pack(&rows, buffer_bytes(&query), &freshness, zones_installed(), &report, NULL);
    buffer_done(&query);
    if (error == PAWL_OK)
        assert_int_equal(value_check(buffer_bytes(&report), NULL, NULL), PAWL_OK);
    return error;
}

static void fold_and_ask(void)
{
    assert_int_equal(page_fold("null"), PAWL_OK);
    assert_int_equal(ask("\"from\":\"2024-10-04\",\"attribute\":\"country\""), PAWL_OK);
}

/* The path has keys and indexes, separated by dots. */
static struct bytes part_at(const char *path)
{
    struct bytes value = buffer_bytes(&report);
    for (size_t size; (size = strcspn(path, ".")) > 0; path += size + (path[size] == '.')) {
        struct value_cursor cursor = value_cursor_of(value);
        struct value_head head;
        assert_int_equal(value_next(&cursor, &head), PAWL_OK);
        if (head.kind == VALUE_MAP)
            value = value_map_part(value, bytes_of(path, size));
        for (long i = 0; head.kind == VALUE_ARRAY && i <= strtol(path, NULL, 10); i++)
            if (value_take(&cursor, &value) != PAWL_OK)
                return value_null;
    }
    return value.size > 0 ? value : value_null;
}

#define EXPECT(path, json)                                                                         \
    do {                                                                                           \
        struct buffer actual = {0};                                                                \
        json_write(part_at(path), JSON_COMPACT, &actual);                                          \
        buffer_append(&actual, "", 1);                                                             \
        assert_string_equal((const char *)actual.data, json);                                      \
        buffer_done(&actual);                                                                      \
    } while (0)

#define V1     "\"version\":\"1.0.0\""
#define V2     "\"version\":\"2.0.0\""
#define SWISS  ",\"attributes\":{\"country\":\"CH\",\"total\":12.5}"
#define CHARGE "\"task\":\"/do/0/charge\",\"step\":1"

#endif
