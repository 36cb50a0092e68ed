/* Record IDs, expressions that exhaust a limit, and the feed pages that are hard to produce with
 * real nodes. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <cmocka.h>

#include "programs/kafka/records/page.h"
#include "programs/kafka/records/request.h"
#include "proto/text/json.h"

static struct mapping mapping;
static struct arena arena;

static int mapping_load(void **state)
{
    char path[] = "/tmp/pawl-mapping.XXXXXX";
    const int fd = mkstemp(path);
    (void)state;
    dprintf(fd, "name: shop\n"
                "kafka: { bootstrap.servers: localhost }\n"
                "in: [ { topic: orders, start: { definition: a, input: '${ \"x\" * .n }' } } ]\n"
                "out: [ { topic: a, emitted: all }, { topic: a, history: [ operator-request ] },\n"
                "       { topic: b, emitted: [ other ], history: [ operator-request ] } ]\n");
    close(fd);
    const enum pawl_error error = mapping_read(path, &mapping, &(struct pawl_diag){0});
    unlink(path);
    return error != PAWL_OK;
}

static enum pawl_error id_get(const struct in_topic *topic, const struct message *message,
                              char id_out[REQUEST_UUID_BYTES])
{
    struct request request = {0};
    arena_reset(&arena);
    const enum pawl_error error = request_make(&mapping, topic, message, &arena, &request, NULL);
    memcpy(id_out, request.id, REQUEST_UUID_BYTES);
    buffer_done(&request.storage);
    return error;
}

/* The expected ID is from Python's hashlib.blake2b. Every release must derive the same one. */
static void an_id_is_stable_and_differs_in_a_recreated_topic(void **state)
{
    const struct message record = {
        "orders", 3, 17, 1700000000000, BYTES_LITERAL("k"), .value = BYTES_LITERAL("{\"n\":1}")};
    struct message others[] = {record, record, record, record};
    struct in_topic recreated = mapping.topics[0];
    char id[REQUEST_UUID_BYTES], other[REQUEST_UUID_BYTES];
    (void)state;
    assert_int_equal(id_get(mapping.topics, &record, id), PAWL_OK);
    assert_string_equal(id, "90629435-a921-824b-b2fc-88453fa06e1b");
    others[0].partition++;
    others[1].offset++;
    others[2].timestamp_ms++;
    others[3].value = BYTES_LITERAL("{\"n\":2}");
    for (size_t i = 0; i < sizeof others / sizeof *others; i++) {
        assert_int_equal(id_get(mapping.topics, &others[i], other), PAWL_OK);
        assert_string_not_equal(id, other);
    }
    recreated.generation = "2";
    assert_int_equal(id_get(&recreated, &record, other), PAWL_OK);
    assert_string_not_equal(id, other);
}

/* Otherwise the bridge would stop at every delivery of the record. */
static void an_expensive_record_is_only_unusable(void **state)
{
    char value[32], id[REQUEST_UUID_BYTES];
    (void)state;
    for (long long n = 2 << 20; n < 1LL << 40; n *= 4) {
        snprintf(value, sizeof value, "{\"n\":%lld}", n);
        const struct message record = {.topic = "orders", .value = bytes_string(value)};
        assert_int_equal(id_get(mapping.topics, &record, id), PAWL_E_LIMIT);
    }
    const struct message record = {.topic = "orders", .value = BYTES_LITERAL("{\"n\":100000}")};
    arena.limit = 50000; /* the arena is full before the expression reaches its own limit */
    const enum pawl_error error = id_get(mapping.topics, &record, id);
    arena.limit = 0;
    assert_int_equal(error, PAWL_E_LIMIT);
}

/* Returns a line for each export: its topic, key and event. */
static const char *exports_of(const char *page_json, uint64_t reported_index)
{
    struct buffer page = {0}, text = {0};
    struct exports exports;
    assert_int_equal(json_read(bytes_string(page_json), NULL, &page, NULL), PAWL_OK);
    assert_int_equal(
        page_export(&mapping, "shop", buffer_bytes(&page), reported_index, &arena, &exports),
        PAWL_OK);
    for (const struct export *at = exports.at; at < exports.at + exports.count; at++) {
        char head[200];
        buffer_append(&text, head,
                      (size_t)snprintf(head, sizeof head, "%s %.*s %s", at->topic, TEXT_OF(at->key),
                                       at->is_data_omitted ? "omitted " : ""));
        json_write(at->event, JSON_COMPACT, &text);
        buffer_append(&text, "\n", 1);
    }
    const char *lines = arena_string(&arena, buffer_bytes(&text));
    buffer_done(&page);
    buffer_done(&text);
    return lines;
}

#define GAP(id, data)                                                                              \
    "pawl.feed.gap {\"specversion\":\"1.0\",\"id\":\"" id "\",\"source\":\"/shop\","               \
    "\"type\":\"pawl.feed.gap\",\"data\":" data "}\n"
#define RESTORED GAP("restored-7-c1", "{\"reason\":\"restored\",\"restoredToIndex\":7}")
#define DELETED  GAP("deleted-90-c1", "{\"reason\":\"deleted\",\"missingUpToIndex\":90}")

static void each_topic_gets_a_gap_once(void **state)
{
    const char *deleted = "{\"events\":[],\"next\":\"9-c1\",\"missingUpTo\":90,\"setBackTo\":null}";
    (void)state;
    assert_string_equal(exports_of("{\"events\":[],\"next\":\"9-c1\",\"setBackTo\":7}", 0),
                        "a " RESTORED "b " RESTORED);
    assert_string_equal(exports_of(deleted, 80), "a " DELETED "b " DELETED);
    assert_string_equal(exports_of(deleted, 90), "");
}

static void an_event_that_an_earlier_release_emitted_is_marked(void **state)
{
    (void)state;
    assert_string_equal(
        exports_of("{\"events\":[{\"event\":\"event-emitted\",\"time\":\"T\",\"workflowId\":\"w\","
                   "\"definition\":\"d\",\"type\":\"paid\",\"detail\":\"e1\"}]}",
                   0),
        "a w omitted {\"specversion\":\"1.0\",\"id\":\"e1\",\"source\":\"/shop/d\","
        "\"type\":\"paid\",\"time\":\"T\"}\n");
}

#define REQUEST(type, data)                                                                        \
    " w {\"specversion\":\"1.0\",\"id\":\"7\",\"source\":\"/shop\",\"type\":\"pawl.history." type  \
    "\",\"subject\":\"w\",\"time\":\"T\",\"data\":{\"id\":\"7\",\"event\":\"" type                 \
    "\",\"time\":\"T\",\"workflowId\":\"w\"," data ",\"value\":{\"by\":\"asked-for\"}}}\n"
#define STANDARD REQUEST("operator-request", "\"actor\":\"ada\"")

static void a_record_has_the_names_of_the_api_except_in_its_payload(void **state)
{
    const char *page = "{\"events\":[{\"id\":\"7\",\"event\":\"asked-for\",\"time\":\"T\","
                       "\"workflowId\":\"w\",\"by\":\"ada\",\"value\":{\"by\":\"asked-for\"}}]}";
    (void)state;
    assert_string_equal(mapping.feed_types, "asked-for,event-emitted");
    assert_string_equal(exports_of(page, 0), "a" STANDARD "b" STANDARD);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(an_id_is_stable_and_differs_in_a_recreated_topic),
        cmocka_unit_test(an_expensive_record_is_only_unusable),
        cmocka_unit_test(each_topic_gets_a_gap_once),
        cmocka_unit_test(a_record_has_the_names_of_the_api_except_in_its_payload),
        cmocka_unit_test(an_event_that_an_earlier_release_emitted_is_marked)};
    return cmocka_run_group_tests(tests, mapping_load, NULL);
}
