/* What a record asks of pawl under each kind of rule, and what each answer means for the record. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "programs/kafka/formats/avro_type.h"
#include "programs/kafka/records/request.h"
#include "proto/reasons/reasons.h"
#include "proto/text/json.h"
#include "tests/programs/kafka_mapping.h"

#define RULE(members)  "in: [ { topic: orders, " members " } ]"
#define START(members) RULE("start: { definition: a, " members " }")
#define CLOUDEVENT     "ce_specversion", "1.0", "ce_id", "e1", "ce_source", "/b", "ce_type", "paid"
#define STRUCTURED     "content-type", "application/cloudevents+json"

static struct mapping mapping;
static struct arena arena;
static struct request request;
static struct pawl_diag diag;

static void rules(const char *text)
{
    mapping_load(&mapping, MAPPING_HEAD, text);
}

/* `value` NULL is a tombstone. `headers` has names and values, and may be NULL. */
static struct message record_of(const char *value, const char *const *headers)
{
    struct message record = {"orders",
                             3,
                             17,
                             1700000000500,
                             BYTES_LITERAL("k"),
                             .value = value != NULL ? bytes_string(value) : bytes_of(NULL, 0)};
    for (; headers != NULL && *headers != NULL; headers += 2)
        message_header_add(&record, &arena, "", bytes_string(headers[0]), bytes_string(headers[1]));
    return record;
}

static enum pawl_error make(struct message record)
{
    buffer_done(&request.storage);
    request = (struct request){0};
    diag = (struct pawl_diag){0};
    return request_make(&mapping, mapping.topics, &record, &arena, &request, &diag);
}

static void translate(const char *value, const char *const *headers)
{
    if (make(record_of(value, headers)) != PAWL_OK)
        fail_msg("%s", diag.text);
}

static void assert_unusable(const char *value, const char *const *headers, const char *reason)
{
    assert_int_not_equal(make(record_of(value, headers)), PAWL_OK);
    assert_int_equal(strlen(request.id), 36);
    if (strstr(diag.text, reason) == NULL)
        fail_msg("'%s' is missing from: %s", reason, diag.text);
}

static const char *json_of(struct bytes value)
{
    struct message unused = {0};
    return arena_string(&arena, message_json(&unused, &arena, value));
}

static const char *input(void)
{
    return json_of(bytes_of(request.start.input_msgpack, request.start.input_msgpack_bytes));
}

/* Returns the JSON of a member of the request's event, or "" if it has none. */
static const char *attribute(const char *name)
{
    struct buffer event = {0};
    assert_int_equal(json_read(bytes_string(request.publish.event_json), NULL, &event, NULL), 0);
    const struct bytes member = value_member(buffer_bytes(&event), name);
    const char *text = member.size > 0 ? json_of(member) : "";
    buffer_done(&event);
    return text;
}

static void a_record_takes_the_first_rule_that_applies(void **state)
{
    (void)state;
    rules("in: [ { topic: orders, if: '${ .a }', start: { definition: a } },\n"
          "      { topic: other, event: {} },\n"
          "      { topic: orders, if: '${ .b }', signal: { workflowId: w } } ]");
    translate("{\"a\":true,\"b\":true}", NULL);
    assert_int_equal(request.rule->action, ACTION_START);
    translate("{\"a\":0}", NULL);
    assert_int_equal(request.rule->action, ACTION_START);
    translate("{\"a\":false,\"b\":true}", NULL);
    assert_int_equal(request.rule->action, ACTION_SIGNAL);
    translate("{\"a\":null,\"b\":false}", NULL);
    assert_null(request.rule);
    assert_unusable("[]", NULL, "index");
}

static void a_start_has_defaults_and_takes_each_member(void **state)
{
    (void)state;
    rules(START(""));
    translate("{\"n\":1}", NULL);
    assert_string_equal(request.start.definition, "a");
    assert_string_equal(request.start.request_id, request.id);
    assert_string_equal(input(), "{\"n\":1}");
    assert_true(!request.start.version && !request.start.workflow_id);
    assert_true(!request.start.attributes_json && !request.start.traceparent);
    assert_int_equal(request.start.on_conflict, PAWL_CONFLICT_FAIL);
    assert_int_equal(request.start.on_reuse, PAWL_REUSE_ALLOW);

    rules(START("version: '${ .v }.0.0', workflowId: '${ .n }', input: [ '${ .n }', 'n${ .n }' ],"
                "attributes: { total: '${ .n }' }, onConflict: use-existing, onReuse: reject"));
    translate("{\"n\":7,\"v\":2}", NULL);
    assert_string_equal(request.start.version, "2.0.0");
    assert_string_equal(request.start.workflow_id, "7");
    assert_string_equal(input(), "[7,\"n7\"]");
    assert_string_equal(request.start.attributes_json, "{\"total\":7}");
    assert_int_equal(request.start.on_conflict, PAWL_CONFLICT_USE_EXISTING);
    assert_int_equal(request.start.on_reuse, PAWL_REUSE_REJECT);
    assert_unusable("{\"n\":7}", NULL, "'.v', for 'version'");
    assert_unusable("{\"n\":[],\"v\":2}", NULL, "workflowId must be");
    assert_unusable("{\"n\":\"\",\"v\":2}", NULL, "for 'workflowId'");
    assert_unusable("{\"n\":\"a\\u0000b\",\"v\":2}", NULL, "workflowId must be");

    rules(START("onConflict: terminate, onReuse: allow-if-failed"));
    translate("1", NULL);
    assert_int_equal(request.start.on_conflict, PAWL_CONFLICT_TERMINATE);
    assert_int_equal(request.start.on_reuse, PAWL_REUSE_ALLOW_IF_FAILED);
}

static void a_start_links_the_traceparent(void **state)
{
    (void)state;
    rules(START(""));
    translate("1", NAMES(CLOUDEVENT, "ce_traceparent", "of the event"));
    assert_string_equal(request.start.traceparent, "of the event");
    translate("1",
              NAMES(CLOUDEVENT, "ce_traceparent", "of the event", "traceparent", "of the record"));
    assert_string_equal(request.start.traceparent, "of the record");
}

static void the_value_is_json_unless_its_type_differs(void **state)
{
    static const char *const json_types[] = {"application/json", "application/json; charset=utf-8",
                                             "application/problem+json", "Application/JSON"};
    (void)state;
    rules(START(""));
    for (size_t i = 0; i < sizeof json_types / sizeof *json_types; i++) {
        translate("[1]", NAMES("content-type", json_types[i]));
        assert_string_equal(input(), "[1]");
        assert_unusable("[1", NAMES("content-type", json_types[i]), "cannot be read as JSON");
    }
    translate("[1]", NAMES("Content-Type", "text/plain"));
    assert_string_equal(input(), "\"[1]\"");
    translate("[1]",
              NAMES("content-type", "application/json", "content-type", "application/x-ndjson"));
    assert_string_equal(input(), "\"[1]\"");
    translate(NULL, NULL);
    assert_string_equal(input(), "null");
    translate("", NAMES(CLOUDEVENT));
    assert_string_equal(input(), "null");
    assert_unusable("text", NULL, "cannot be read as JSON");
    assert_unusable("\xff", NAMES("content-type", "text/plain"), "neither JSON nor UTF-8");
    assert_unusable("[{}]", NAMES(STRUCTURED), "one JSON object");
    assert_unusable("1", NAMES(CLOUDEVENT, "ce_data", "2"), "a header cannot hold");
}

static void expressions_see_the_record_the_event_and_the_time(void **state)
{
    (void)state;
    rules(START("input: '${ [($record | del(.id)), $event, now] }'"));
    translate("1", NAMES("h", "old", "h", "new"));
    assert_string_equal(input(), "[{\"topic\":\"orders\",\"partition\":3,\"offset\":17,"
                                 "\"timestamp\":1700000000500,\"key\":\"k\","
                                 "\"headers\":{\"h\":\"new\"}},null,1700000000.5]");
    rules(START("input: '${ [., $event] }'"));
    translate("1", NAMES(CLOUDEVENT, "other", "header"));
    assert_string_equal(
        input(), "[1,{\"specversion\":\"1.0\",\"id\":\"e1\",\"source\":\"/b\",\"type\":\"paid\"}]");
    translate("{\"id\":\"e2\",\"data\":{\"n\":1}}", NAMES(STRUCTURED));
    assert_string_equal(input(), "[{\"n\":1},{\"id\":\"e2\"}]");
}

static void an_event_keeps_the_attributes_that_its_rule_leaves(void **state)
{
    (void)state;
    rules(RULE("event: {}"));
    translate("[1]", NULL);
    assert_string_equal(attribute("type"), "\"orders\"");
    assert_string_equal(attribute("source"), "\"/kafka/orders\"");
    assert_memory_equal(attribute("id") + 1, request.id, 36);
    assert_string_equal(attribute("data"), "[1]");
    assert_string_equal(request.publish.request_id, request.id);
    assert_true(request.publish.keep_ms == 0 && request.publish.workflow_id == NULL);
    translate("[1]", NAMES(CLOUDEVENT, "ce_subject", "s"));
    assert_string_equal(attribute("type"), "\"paid\"");
    assert_string_equal(attribute("source"), "\"/b\"");
    assert_string_equal(attribute("id"), "\"e1\"");
    assert_string_equal(attribute("subject"), "\"s\"");

    rules(RULE("event: { ttl: 7d }"));
    translate("1", NULL);
    assert_int_equal(request.publish.keep_ms, 7 * 24 * 3600 * 1000);

    rules(RULE("signal: { workflowId: w, type: t, source: /s, id: 5, subject: u, data: [ 2 ] }"));
    translate("\xff", NAMES(CLOUDEVENT, "ce_zone", "eu", "content-type", "image/png"));
    assert_string_equal(request.publish.workflow_id, "w");
    assert_string_equal(request.publish.event_json,
                        "{\"id\":\"5\",\"source\":\"/s\",\"type\":\"t\",\"specversion\":\"1.0\","
                        "\"zone\":\"eu\",\"subject\":\"u\",\"data\":[2]}");
}

static void the_id_depends_on_name_topic_generation_and_key(void **state)
{
    static const char *const others[] = {"name: shop2\n" START(""),
                                         "name: shop\n" RULE("generation: 2, event: {}"),
                                         "name: shop\nin: [ { topic: orders2, event: {} } ]"};
    const char *kafka = "kafka: { bootstrap.servers: localhost }\n";
    struct message record = record_of("1", NULL);
    char id[REQUEST_UUID_BYTES];
    (void)state;
    rules(START(""));
    translate("1", NULL);
    memcpy(id, request.id, sizeof id);
    rules(RULE("generation: 1, event: {}"));
    translate("1", NAMES("a", "header"));
    assert_string_equal(request.id, id);
    record.key = BYTES_LITERAL("l");
    assert_int_equal(make(record), PAWL_OK);
    assert_string_not_equal(request.id, id);
    for (size_t i = 0; i < sizeof others / sizeof *others; i++) {
        mapping_load(&mapping, kafka, others[i]);
        translate("1", NULL);
        assert_string_not_equal(request.id, id);
    }
}

/* The expected ID is from Python's hashlib.blake2b. Every release must derive the same one. */
static void a_rule_can_set_the_request_id(void **state)
{
    static const char *const others[] = {
        RULE("event: { requestId: '${ . }' }"),
        RULE("signal: { workflowId: w, requestId: '${ . }' }"),
        "in: [ { topic: other, event: { requestId: '${ . }' } } ]"};
    const char *expected = "edd59726-f101-8758-9672-472a2832fb6a";
    char ids[3][REQUEST_UUID_BYTES];
    struct message repeated = record_of("\"7\"", NULL);
    (void)state;
    rules(START("requestId: '${ . }'"));
    translate("7", NULL);
    assert_string_equal(request.start.request_id, expected);
    assert_string_not_equal(request.id, expected);
    repeated.partition++;
    assert_int_equal(make(repeated), PAWL_OK);
    assert_string_equal(request.start.request_id, expected);
    translate("8", NULL);
    assert_string_not_equal(request.start.request_id, expected);
    assert_unusable("null", NULL, "for 'requestId'");
    assert_unusable("\"\"", NULL, "for 'requestId'");
    assert_unusable("{}", NULL, "requestId must be");
    for (size_t i = 0; i < 3; i++) {
        rules(others[i]);
        translate("7", NULL);
        memcpy(ids[i], request.publish.request_id, REQUEST_UUID_BYTES);
        assert_string_not_equal(ids[i], request.id);
        assert_string_not_equal(ids[i], expected);
        assert_true(i == 0 || strcmp(ids[i], ids[0]) != 0);
    }
}

static void a_limit_error_names_the_limit(void **state)
{
    const size_t size = (size_t)65 << 20;
    char *text = memset(test_calloc(size + 1, 1), 'x', size);
    (void)state;
    rules(START("input: 1"));
    assert_unusable(text, NAMES("content-type", "text/plain"), "larger than 64 MiB");
    test_free(text);
}

static void a_signal_waits_for_its_workflow_and_its_mailbox(void **state)
{
    (void)state;
    rules(RULE("signal: { workflowId: w }"));
    translate("1", NULL);
    assert_int_equal(request.rule->wait_ms, 30000);
    assert_int_equal(request_outcome(&request, PAWL_E_NOT_FOUND, NO_REASON), OUTCOME_WAIT);
    assert_int_equal(request_outcome(&request, PAWL_E_CONFLICT, NO_REASON), OUTCOME_REJECTED);
    assert_int_equal(request_outcome(&request, PAWL_E_LIMIT, REASON(MAILBOX_FULL)), OUTCOME_RETRY);
    rules(RULE("signal: { workflowId: w, wait: 0 }"));
    assert_int_equal(mapping.topics->rules->wait_ms, 0);
}

/* Returns true if the second record is sent only after pawl has answered the first. */
static bool waits(const char *first_key, const char *first, const char *second_key,
                  const char *second)
{
    struct entry entries[2] = {{0}};
    struct window window;
    window_init(&window);
    for (size_t i = 0; i < 2; i++) {
        struct message record = record_of(i == 0 ? first : second, NULL);
        record.key = bytes_string(i == 0 ? first_key : second_key);
        assert_int_equal(make(record), PAWL_OK);
        request_keys(&request, mapping.topics, &record, entries[i].keys);
        window_add(&window, &entries[i]);
    }
    assert_ptr_equal(window_next(&window, 0), &entries[0]);
    return window_next(&window, 0) == NULL;
}

static void records_are_ordered_by_partition_or_by_key_and_workflow(void **state)
{
    (void)state;
    rules(START("workflowId: '${ . }'"));
    assert_true(waits("a", "1", "b", "2"));
    assert_true(waits("", "1", "", "2"));
    rules("in: [ { topic: orders, order: key, if: . > 0,\n"
          "        start: { definition: a, workflowId: '${ . }' } },\n"
          "      { topic: orders, if: . < 0, signal: { workflowId: '${ -. }' } },\n"
          "      { topic: orders, event: {} } ]");
    assert_true(waits("a", "1", "a", "2"));
    assert_true(waits("a", "0", "a", "0"));
    assert_true(waits("a", "1", "b", "1"));
    assert_true(waits("a", "1", "b", "-1"));
    assert_false(waits("a", "1", "b", "2"));
    assert_false(waits("a", "0", "b", "0"));
    assert_false(waits("", "1", "", "2"));
}

/* A wrong retry blocks the partition forever, and a wrong rejection discards a good record. */
static void only_a_fault_of_the_record_makes_a_dead_letter(void **state)
{
    static const enum pawl_error all[] = {
#define PAWL_ERROR(name, ...) PAWL_E_##name,
#include "proto/base/errors.def"
#undef PAWL_ERROR
    };
    static const enum pawl_error rejected[] = {
        PAWL_E_INVALID, PAWL_E_LIMIT,    PAWL_E_UNSUPPORTED,   PAWL_E_EXPRESSION, PAWL_E_NOT_FOUND,
        PAWL_E_EXISTS,  PAWL_E_CONFLICT, PAWL_E_QUOTA_PAYLOAD, PAWL_E_INTERNAL};
    (void)state;
    rules(RULE("start: { definition: '${ . }' }"));
    translate("\"a\"", NULL);
    assert_int_equal(request_outcome(&request, PAWL_OK, NO_REASON), OUTCOME_ACKNOWLEDGED);
    for (size_t i = 0; i < sizeof all / sizeof *all; i++) {
        enum request_outcome expected = OUTCOME_RETRY;
        for (size_t k = 0; k < sizeof rejected / sizeof *rejected; k++)
            expected = rejected[k] == all[i] ? OUTCOME_REJECTED : expected;
        if (request_outcome(&request, all[i], NO_REASON) != expected)
            fail_msg("%s has the wrong outcome", pawl_error_name(all[i]));
    }
    assert_int_equal(request_outcome(&request, PAWL_E_CONFLICT, REASON(REQUEST_ID_REUSED)),
                     OUTCOME_ACKNOWLEDGED);
}

static void a_missing_definition_pauses_unless_the_record_chose_it(void **state)
{
    static const struct {
        const char *rule;
        enum request_outcome outcome;
    } cases[] = {{START(""), OUTCOME_RETRY},
                 {START("version: 1.0.0, workflowId: '${ . }'"), OUTCOME_RETRY},
                 {START("version: '${ . }.0.0'"), OUTCOME_REJECTED},
                 {RULE("start: { definition: 'a${ . }', version: 1.0.0 }"), OUTCOME_REJECTED}};
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        rules(cases[i].rule);
        translate("1", NULL);
        assert_int_equal(request_outcome(&request, PAWL_E_NOT_FOUND, NO_REASON), cases[i].outcome);
        assert_int_equal(request_outcome(&request, PAWL_E_QUOTA_PAYLOAD, NO_REASON),
                         OUTCOME_REJECTED);
    }
}

static const char *dead_letter(bool is_shortened)
{
    static char text[512];
    struct message letter = record_of("value", NAMES("h", "v"));
    dead_letter_make(&letter, "dead", "ID", PAWL_E_LIMIT, "why", is_shortened, &arena);
    assert_non_null(letter.value.data);
    int size =
        sprintf(text, "%s %.*s=%.*s", letter.topic, TEXT_OF(letter.key), TEXT_OF(letter.value));
    for (size_t i = 0; i < letter.header_count; i++)
        size += sprintf(text + size, " %s=%.*s", letter.headers[i].name,
                        TEXT_OF(letter.headers[i].value));
    return text;
}

#define ORIGIN                                                                                     \
    "pawl_id=ID pawl_topic=orders pawl_partition=3 pawl_offset=17 pawl_error=LIMIT "               \
    "pawl_reason=why"

static void a_dead_letter_has_the_record_and_its_origin(void **state)
{
    (void)state;
    assert_string_equal(dead_letter(false), "dead k=value h=v " ORIGIN);
    assert_string_equal(dead_letter(true), "dead ID= " ORIGIN " pawl_omitted=true");
}

#define FORMATS(members) RULE(members ", start: { definition: a, input: '${ [$record.key, .] }' }")

#define DECODED(key, value, headers) decoded(BYTES_LITERAL(key), BYTES_LITERAL(value), headers)

/* Returns the input of the start, "skipped", or the error. */
static const char *decoded(struct bytes key, struct bytes value, const char *const *headers)
{
    struct message record = record_of(NULL, headers);
    record.key = key;
    record.value = value;
    return make(record) != PAWL_OK ? diag.text : request.rule != NULL ? input() : "skipped";
}

static void a_rule_chooses_the_formats(void **state)
{
    (void)state;
    rules(FORMATS("format: text, keyFormat: integer"));
    assert_string_equal(DECODED("\0\0\0\0\0\0\0\x11", "a,b", NULL), "[17,\"a,b\"]");
    assert_string_equal(DECODED("\0\0\0\1", "{}", NAMES(STRUCTURED)), "[1,\"{}\"]");
    assert_string_equal(DECODED("\0\0\0\1", "\xff", NULL), "the value is not UTF-8");
    assert_non_null(strstr(DECODED("17", "", NULL), "the key has 2 bytes"));
    assert_string_equal(decoded(bytes_of(NULL, 0), bytes_of(NULL, 0), NULL), "[null,null]");
    rules(FORMATS("format: bytes, keyFormat: hex"));
    assert_string_equal(DECODED("\0\xab", "abc", NULL), "[\"00ab\",\"YWJj\"]");
    rules(FORMATS("format: json, keyFormat: json"));
    assert_string_equal(DECODED("[1]", "\0\0\0\0\1true", NAMES("content-type", "text/plain")),
                        "[[1],true]");
    rules(FORMATS("format: auto"));
    assert_string_equal(DECODED("k", "\0\0\0\0\1{}", NULL), "[\"k\",{}]");
    assert_non_null(strstr(DECODED("k", "\0\0\0\0\1\x30", NULL), "add 'schemaRegistry'"));
}

static void a_condition_decodes_only_what_it_uses(void **state)
{
    (void)state;
    rules(FORMATS("keyFormat: integer, if: '$record.headers.key or $event.type == \"mine\"'"));
    assert_string_equal(DECODED("k", "\xff", NAMES(CLOUDEVENT)), "skipped");
    assert_string_equal(DECODED("\0\0\0\1", "2", NAMES("key", "a")), "[1,2]");
    assert_string_equal(DECODED("\0\0\0\1", "{\"type\":\"mine\",\"data\":3}", NAMES(STRUCTURED)),
                        "[1,3]");
    rules(FORMATS("keyFormat: integer, if: '$record | .key == 1'"));
    assert_string_equal(DECODED("\0\0\0\1", "2", NULL), "[1,2]");
    assert_string_equal(DECODED("\0\0\0\2", "\xff", NULL), "skipped");
    rules(
        "in:\n- { topic: orders, format: text, keyFormat: hex, if: . == $record.key, event: {} }\n"
        "- { topic: orders, start: { definition: a, input: '${ [$record.key, .] }' } }");
    assert_string_equal(DECODED("k", "2", NULL), "[\"k\",2]");
}

static enum pawl_error schema_find(void *self, uint32_t id, const struct avro_type **type_out,
                                   struct pawl_diag *problem)
{
    static const struct avro_type number = {.kind = AVRO_INT32, .name = BYTES_INITIAL("int")};
    static const struct avro_type placed = {.kind = AVRO_RECORD, .name = BYTES_INITIAL("a.Placed")};
    static const struct avro_type paid = {.kind = AVRO_RECORD, .name = BYTES_INITIAL("a.Paid")};
    static struct avro_member branches[] = {{.type = &placed}, {.type = &paid}};
    static const struct avro_type either = {
        .kind = AVRO_UNION, .members = branches, .member_count = 2};
    (void)self, (void)problem;
    *type_out = id == 1 ? &number : id == 3 ? &either : id == 4 ? &paid : NULL;
    return PAWL_OK;
}

static void avro_needs_an_avro_schema_and_becomes_json(void **state)
{
    (void)state;
    rules("schemaRegistry: { url: 'http://localhost' }\n" FORMATS("format: avro"));
    mapping.schemas.find = schema_find;
    assert_string_equal(DECODED("k", "\0\0\0\0\1\x30", NULL), "[\"k\",24]");
    assert_non_null(strstr(DECODED("k", "\0\0\0\0\2{}", NULL), "is a JSON Schema"));
    assert_non_null(strstr(DECODED("k", "{}", NULL), "does not start with a schema ID"));
    rules(RULE("event: {}"));
    mapping.schemas.find = schema_find;
    struct message record = record_of(NULL, NAMES(CLOUDEVENT, "content-type", "application/avro"));
    record.value = BYTES_LITERAL("\0\0\0\0\1\x30");
    assert_int_equal(make(record), PAWL_OK);
    assert_string_equal(attribute("data"), "24");
    assert_string_equal(attribute("datacontenttype"), "\"application/json\"");
}

static void a_rule_sees_the_type_and_the_schema_id(void **state)
{
    (void)state;
    rules("in:\n- { topic: orders, if: '$record.schema.type == \"a.Placed\" and .x', event: {} }\n"
          "- { topic: orders, if: '$record[\"schema\"].id != 1', typeField: t,\n"
          "    start: { definition: a, input: '${ [$record.schema[]?, .t?] }' } }");
    mapping.schemas.find = schema_find;
    assert_string_equal(DECODED("k", "\0\0\0\0\3\0", NULL), "[3,\"a.Placed\",\"a.Placed\"]");
    assert_string_equal(DECODED("k", "\0\0\0\0\3\2", NULL), "[3,\"a.Paid\",\"a.Paid\"]");
    assert_string_equal(DECODED("k", "\0\0\0\0\4", NULL), "[4,\"a.Paid\",\"a.Paid\"]");
    assert_string_equal(DECODED("k", "\0\0\0\0\2{}", NULL), "[2,null,null]");
    assert_string_equal(DECODED("k", "{}", NULL), "[null]");
    assert_string_equal(DECODED("k", "\0\0\0\0\1\2", NULL), "skipped");

    rules(FORMATS("if: '$record.schema.type == \"a.Paid\"'"));
    assert_non_null(strstr(DECODED("k", "\0\0\0\0\3\2", NULL), "add 'schemaRegistry'"));
    mapping.schemas.find = schema_find;
    assert_string_equal(DECODED("k", "\0\0\0\0\3\2", NULL), "[\"k\",{}]");
    assert_string_equal(DECODED("k", "\0\0\0\0\3\0not decoded", NULL), "skipped");
    assert_non_null(strstr(DECODED("k", "\0\0\0\0\3\4", NULL), "selects no branch"));
    rules(FORMATS("if: '$record | .headers.type'"));
    assert_string_equal(DECODED("k", "\0\0\0\0\3\2", NULL), "skipped");
}

#define LONG_NUMBER "1.123456789012345678"

static void a_long_number_keeps_its_digits(void **state)
{
    static const char both[] = "[\"" LONG_NUMBER "\",\"" LONG_NUMBER "\"]";
    (void)state;
    rules(FORMATS("keyFormat: json, if: . < 2"));
    assert_string_equal(DECODED(LONG_NUMBER, LONG_NUMBER, NULL), both);
    assert_string_equal(DECODED(LONG_NUMBER, "{\"data\":" LONG_NUMBER "}", NAMES(STRUCTURED)),
                        both);
    assert_string_equal(DECODED("1", "1.99", NULL), "[1,1.99]");
    rules(START("input: '${ . * 2 }'"));
    assert_unusable(LONG_NUMBER, NULL, "tonumber");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_rule_chooses_the_formats),
        cmocka_unit_test(a_condition_decodes_only_what_it_uses),
        cmocka_unit_test(avro_needs_an_avro_schema_and_becomes_json),
        cmocka_unit_test(a_rule_sees_the_type_and_the_schema_id),
        cmocka_unit_test(a_long_number_keeps_its_digits),
        cmocka_unit_test(a_record_takes_the_first_rule_that_applies),
        cmocka_unit_test(a_start_has_defaults_and_takes_each_member),
        cmocka_unit_test(a_start_links_the_traceparent),
        cmocka_unit_test(the_value_is_json_unless_its_type_differs),
        cmocka_unit_test(expressions_see_the_record_the_event_and_the_time),
        cmocka_unit_test(an_event_keeps_the_attributes_that_its_rule_leaves),
        cmocka_unit_test(the_id_depends_on_name_topic_generation_and_key),
        cmocka_unit_test(a_rule_can_set_the_request_id),
        cmocka_unit_test(a_limit_error_names_the_limit),
        cmocka_unit_test(a_signal_waits_for_its_workflow_and_its_mailbox),
        cmocka_unit_test(records_are_ordered_by_partition_or_by_key_and_workflow),
        cmocka_unit_test(only_a_fault_of_the_record_makes_a_dead_letter),
        cmocka_unit_test(a_missing_definition_pauses_unless_the_record_chose_it),
        cmocka_unit_test(a_dead_letter_has_the_record_and_its_origin)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
