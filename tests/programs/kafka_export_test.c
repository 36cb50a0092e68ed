/* The records that a page of the event feed becomes. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "programs/kafka/records/cloudevent.h"
#include "programs/kafka/records/page.h"
#include "proto/text/json.h"
#include "tests/programs/kafka_mapping.h"

#define HISTORY(id, event, definition)                                                             \
    "{\"id\":\"" id "\",\"event\":\"" event "\",\"time\":\"T\",\"workflowId\":\"w" id "\","        \
    "\"definition\":\"" definition "\""
#define EMITTED(id, definition, type)                                                              \
    HISTORY(id, "event-emitted", definition) ",\"type\":\"" type "\",\"value\":{\"id\":\"e\"}}"
#define PAGE                                                                                       \
    "{\"events\":[" EMITTED("1", "order", "paid") "," EMITTED(                                     \
        "2", "orders",                                                                             \
        "paid.late") "," HISTORY("3", "step-failed",                                               \
                                 "order") ",\"type\":\"paid\"}," HISTORY("4", "timer-fired",       \
                                                                         "orders") "}]}"

static struct mapping mapping;
static struct arena arena;
static char text[1024];

static struct bytes parsed(const char *json)
{
    struct buffer value = {0};
    assert_int_equal(json_read(bytes_string(json), NULL, &value, NULL), PAWL_OK);
    const struct bytes copy = arena_copy(&arena, buffer_bytes(&value));
    buffer_done(&value);
    return copy;
}

static struct exports exports_of(const char *rules, const char *page, uint64_t reported_index)
{
    struct exports exports;
    mapping_load(&mapping, MAPPING_HEAD "out: ", rules);
    assert_int_equal(page_export(&mapping, "shop", parsed(page), reported_index, &arena, &exports),
                     PAWL_OK);
    return exports;
}

/* Returns the topic and the key of each record that PAGE becomes. */
static const char *selected(const char *rules)
{
    const struct exports exports = exports_of(rules, PAGE, 0);
    int size = 0;
    text[0] = '\0';
    for (size_t i = 0; i < exports.count; i++)
        size += sprintf(text + size, "%s:%.*s ", exports.at[i].topic, TEXT_OF(exports.at[i].key));
    return text;
}

/* Returns the record's headers, and then its value. */
static const char *encoded(struct bytes event, bool is_data_omitted)
{
    struct message record = {0};
    int size = 0;
    cloudevent_encode(event, is_data_omitted, &arena, &record);
    assert_non_null(record.value.data); /* a tombstone would delete the workflow's records */
    for (size_t i = 0; i < record.header_count; i++)
        size += sprintf(text + size, "%s=%.*s ", record.headers[i].name,
                        TEXT_OF(record.headers[i].value));
    sprintf(text + size, "<%.*s>", TEXT_OF(record.value));
    return text;
}

static void rules_select_exact_types_and_definitions_in_the_order_of_the_feed(void **state)
{
    (void)state;
    assert_string_equal(selected("[ { topic: a, emitted: [ other, paid ] } ]"), "a:w1 ");
    assert_string_equal(mapping.feed_types, "event-emitted");
    assert_string_equal(selected("[ { topic: a, emitted: [ paid.late ] } ]"), "a:w2 ");
    assert_string_equal(selected("[ { topic: a, emitted: all } ]"), "a:w1 a:w2 ");
    assert_string_equal(selected("[ { topic: a, emitted: all, definition: order } ]"), "a:w1 ");
    assert_string_equal(selected("[ { topic: a, history: all, definition: orders } ]"),
                        "a:w2 a:w4 ");
    assert_null(mapping.feed_types);
    assert_string_equal(selected("[ { topic: a, history: [ timer-fired, step-failed ] },"
                                 "  { topic: b, history: [ step-failed ], emitted: [ paid ] } ]"),
                        "b:w1 a:w3 b:w3 a:w4 ");
    for (const char *const *type = NAMES("timer-fired", "step-failed", "event-emitted"); *type;)
        assert_non_null(strstr(mapping.feed_types, *type++));
}

static void a_history_event_is_the_data_of_its_record(void **state)
{
    (void)state;
    const struct exports exports =
        exports_of("[ { topic: a, history: [ timer-fired ] } ]", PAGE, 0);
    assert_string_equal(
        encoded(exports.at[0].event, exports.at[0].is_data_omitted),
        "ce_specversion=1.0 ce_id=4 ce_source=/shop/orders "
        "ce_type=pawl.history.timer-fired ce_subject=w4 ce_time=T "
        "content-type=application/json <" HISTORY("4", "timer-fired", "orders") "}>");
}

static void an_event_is_written_in_binary_mode(void **state)
{
    static const char *const cases[][2] = {
        {"{\"id\":\"e\",\"count\":2}", "ce_id=e ce_count=2 <>"},
        {"{\"data\":null}", "content-type=application/json <null>"},
        {"{\"data\":\"a\"}", "content-type=application/json <\"a\">"},
        {"{\"data\":\"a\",\"datacontenttype\":\"x/y+json\"}", "content-type=x/y+json <\"a\">"},
        {"{\"data\":\"a\",\"datacontenttype\":\"text/csv\"}", "content-type=text/csv <a>"},
        {"{\"data_base64\":\"/wE=\"}", "content-type=application/octet-stream <\xff\x01>"}};
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
        assert_string_equal(encoded(parsed(cases[i][0]), false), cases[i][1]);
    assert_string_equal(encoded(parsed("{\"id\":\"e\",\"data\":1}"), true),
                        "ce_id=e ce_dataomitted=true <>");
}

static void a_gap_is_reported_again_after_a_restore(void **state)
{
    const char *rules = "[ { topic: a, emitted: all } ]";
    (void)state;
    assert_int_equal(exports_of(rules, "{\"missingUpTo\":9}", 9).missing_index, 9);
    assert_int_equal(exports_of(rules, "{\"missingUpTo\":9,\"setBackTo\":7}", 9).count, 2);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(rules_select_exact_types_and_definitions_in_the_order_of_the_feed),
        cmocka_unit_test(a_history_event_is_the_data_of_its_record),
        cmocka_unit_test(an_event_is_written_in_binary_mode),
        cmocka_unit_test(a_gap_is_reported_again_after_a_restore)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
