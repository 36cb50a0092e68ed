/* What each reader in the engine does with a large member, and with a dense value. */
#include <stdio.h>
#include <string.h>

#include "proto/large/member.h"
#include "proto/messages/peer_messages.h"
#include "tests/workflow/recovery/steps.h"

#define COUNT_OF(array)     (sizeof(array) / sizeof *(array))
#define SPACE               BYTES_LITERAL("test")
#define SET(value)          TASK("set", "set: '${ " value " }'")
#define EXPORT(name, value) TASK(name, "set: { x: 1 }, export: { as: '${ " value " }' }")
#define KEEP                TASK("keep", "set: '${ . }', export: { as: '${ . }' }")
#define STOPPED_BY(check)                                                                          \
    assert_string_equal(driver_why("w", "[.waits[].doubt.check // empty] | join(\" \")"),          \
                        "\"" check "\"")

/* Uploads a member of one chunk, and packs its handle. The engine needs no member to be large. */
static void member_pack(struct bytes member, struct buffer *out)
{
    uint8_t room[MEMBER_DIGESTS_BYTES_MAX];
    struct value_handle handle;
    struct buffer packed = {}, chunk = {};
    const struct bytes digests = member_describe(SPACE, member, room, &handle);
    pack_handle(&packed, &handle);
    chunk_compress(member, &chunk);

    const struct msg_chunk_put put = {SPACE, buffer_bytes(&packed), digests, 0,
                                      buffer_bytes(&chunk)};
    assert_int_equal(driver_decide((struct command){.kind = CMD_CHUNK_PUT, .chunk_put = put}),
                     PAWL_OK);
    pack_value(out, buffer_bytes(&packed));
    buffer_done(&packed);
    buffer_done(&chunk);
}

static enum pawl_error start_with(struct buffer *input)
{
    const struct msg_start start = {.namespace_name = SPACE,
                                    .definition = BYTES_LITERAL("w"),
                                    .workflow_id = BYTES_LITERAL("w"),
                                    .input = buffer_bytes(input)};
    const enum pawl_error error =
        driver_decide((struct command){.kind = CMD_START, .start = start});
    buffer_done(input);
    return error;
}

/* The input is {team: "red", rows: [1, 2], other: [3, 4], index: {a: 1}, text: "hi"}. */
static enum pawl_error start(const char *source)
{
    struct buffer input = {};
    dispatch_session_take_large(driven.dispatch, world_id(1), true);
    steps_deploy(source);

    pack_map(&input, 5);
    pack_pair_string(&input, "team", BYTES_LITERAL("red"));
    pack_text(&input, "rows");
    member_pack(BYTES_LITERAL("\x92\1\2"), &input);
    pack_text(&input, "other");
    member_pack(BYTES_LITERAL("\x92\3\4"), &input);
    pack_text(&input, "index");
    member_pack(BYTES_LITERAL("\x81\xa1\x61\1"), &input);
    pack_text(&input, "text");
    member_pack(BYTES_LITERAL("\xa2hi"), &input);
    return start_with(&input);
}

#define START(source)                                                                              \
    assert_string_equal(start(source) == PAWL_OK ? "" : driven.decision.diag.text, "")

static void reset(void)
{
    driver_teardown(nullptr);
    driver_setup(nullptr);
}

static void a_member_passes_through_every_kind_of_data(void **)
{
    START(SAFE
          "input: { schema: { document: { properties: { rows: { type: array, minItems: 2 } } } } "
          "}\n" DO(KEEP TASK(
              "pick", "switch: [ { some: { when: '.team == \"red\" and (.rows | length) == 2', "
                      "then: each } }, { none: { then: end } } ]")
                       TASK("each", "for: { in: '[.rows, .text]' }, do: [ " TASK(
                                        "a", "call: work, with: { item: '${ $item }', n: [ '${ "
                                             "$item | length }' ] }") " ]")
                           SET("[(.item | type), .n[0], ($context.index | length)]")));
    step_complete("/a");
    assert_true(value_has_handle(step_find("/a")->handout.input));
    driver_complete();
    STATUS("completed");
    SHOWS(".output", "[\"string\",2,1]");
}

static void every_reader_stops_and_no_catch_sees_it(void **)
{
    static const char *const rows[][3] = {
        {"set: '${ .rows[0]? // 0 }'", "large-member", "'.rows' in '.rows[0]? // 0'"},
        {"set: '${ $context.index.a }'", "large-member", "'$context.index'"},
        {"set: '${ ([range(100000)] | length) + .rows[0] }'", "large-member",
         "'.rows' in"}, /* heavy */
        {"set: { a: 'it is ${ .text }' }", "large-member", "'.text'"},
        {"if: '.index.a == 1', set: { x: 1 }", "large-member", "'.index'"},
        {"switch: [ { one: { when: '.rows == [1, 2]', then: end } } ]", "large-member", "'.rows'"},
        {"set: { x: 1 }, input: { schema: { document: { properties: { rows: { items: { type: "
         "string } } "
         "} } } }",
         "large-member", "'.rows', for 'schema of the input'"},
        {"for: { in: .rows }, do: [ " WORK("a") " ]", "large-list",
         "'.rows'; read a big list from a file"},
        {"emit: { event: { with: { type: e, source: 'https://example.com', data: '${ . }' } } }",
         "large-argument", "'.rows' in '.', for 'data'"},
        {"raise: { error: { type: 'https://example.com/no', status: 400, detail: '${ .text }' } }",
         "large-argument", "'.text'"},
        {"call: pawl.reply", "large-argument", "'.rows'"},
        {"call: pawl.attributes, with: { note: '${ .text }' }", "large-argument", "for 'note'"},
        {"call: pawl.human, with: { title: t, users: [ ann ], show: '${ .index }' }",
         "large-argument", "'.index'"},
        {"wait: '${ .text }'", "large-argument", "'.text'"},
        {"call: http, with: { method: post, endpoint: 'https://example.com', "
         "headers: { Idempotency-Key: '${ .text }' } }",
         "large-argument", "'.text', for 'Idempotency-Key'"},
        {"listen: { to: { one: { with: { type: e }, correlate: { k: { from: .data, expect: '${ "
         ".text }' } } } } }",
         "large-argument", "'.text'"},
    };
    for (size_t i = 0; i < COUNT_OF(rows); i++, reset()) {
        char source[1000], check[40];
        snprintf(source, sizeof source,
                 PLAIN DO(KEEP GUARD(TASK("look", "%s"), "do: [ " NOTICE("caught") " ]")),
                 rows[i][0]);
        snprintf(check, sizeof check, "\"%s\"", rows[i][1]);
        START(source);

        const char *says = driver_why("w", "[.waits[].says]");
        if (strstr(says, rows[i][2]) == nullptr)
            fail_msg("%s: %s", rows[i][0], says);
        assert_string_equal(driver_why("w", ".waits[0].doubt.check"), check);
        INCIDENTS("doubtful-value");
        REJECTED("cannot be accepted", CONTROL_RETRY, .accepts_doubt = true);
        DISPATCHED("");
    }
}

static void a_corrected_definition_continues_the_run(void **)
{
    START(SAFE DO(SET(".index.a") WORK("a")));
    STOPPED_BY("large-member");
    driver_deploy(SAFE_HEAD("w", "1.0.1")
                      DO(SET(".index") TASK("a", "call: work, with: { all: '${ . }' }")));
    ACCEPTED(CONTROL_MIGRATE, .version = BYTES_LITERAL("1.0.1"));
    ACCEPTED(CONTROL_RETRY);
    DISPATCHED("a");
}

static void a_connector_takes_a_large_body(void **)
{
    START(SAFE DO(TASK(
        "post",
        "call: http, with: { method: put, endpoint: 'https://example.com', body: '${ .rows }' }")));
    INCIDENTS("");
    SAYS("http");
}

static void a_filter_that_looks_inside_stops_at_its_event(void **)
{
    START(SAFE DO(KEEP TASK(
        "hear",
        "listen: { to: { one: { with: { type: e, data: '${ . == $context.rows[0] }' } } } }")
                      WORK("a")));
    driver_signal("w", "{\"type\":\"e\",\"data\":1}");
    STOPPED_BY("large-member");
    DISPATCHED("");
}

static void branches_replace_members_without_a_look(void **)
{
    START(SAFE DO(TASK("keep", "set: '${ . }', export: { as: '${ . + {empty: {}} }' }") FORK(
        EXPORT("one", "$context | .rows = .other") EXPORT("two", "$context | .empty = .index"))
                      SET("$context | [.rows == .other, .empty == .index, .team]")));
    STATUS("completed");
    SHOWS(".output", "[true,true,\"red\"]");
}

static void a_merge_into_a_large_object_stops(void **)
{
    START(SAFE DO(KEEP FORK(EXPORT("one", "$context | .index = {b: 2}") WORK("a"))));
    step_complete("/a");
    STOPPED_BY("large-member");
    SAYS("'.index' in '$context'");
}

static void a_start_is_rejected_for_its_schema_or_its_key(void **)
{
    assert_int_equal(
        start(
            SAFE
            "input: { schema: { document: { properties: { index: { required: [ a ] } } } } }\n" DO(
                WORK("a"))),
        PAWL_E_INVALID);
    assert_non_null(strstr(driven.decision.diag.text, "large member"));

    reset();
    assert_int_equal(start(DRIVER_HEAD(
                         "w", "1.0.0",
                         ", metadata: { pawl: { runLimit: { key: .text, each: { running: 1 } } } }")
                               DO(WORK("a"))),
                     PAWL_E_INVALID);
    assert_non_null(strstr(driven.decision.diag.text, "needs a large member"));
}

static void a_step_does_not_escape_the_limit_of_its_key(void **)
{
    START(DRIVER_HEAD(
        "w", "1.0.0",
        ", metadata: { pawl: { limits: { work: { key: .index.a, each: { running: 1 } } } } }")
              DO(WORK("a")));
    STOPPED_BY("large-member");
    DISPATCHED("");
}

static void repeated_members_have_a_limit(void **)
{
    struct buffer text = {}, input = {};
    pack_string_head(&text, 400000);
    memset(buffer_extend(&text, 400000), 'a', 400000);
    steps_deploy(
        SAFE DO(TASK("a", "call: work, with: { all: '${ . as $text | [range(170) | $text] }' }")));
    member_pack(buffer_bytes(&text), &input);
    buffer_done(&text);

    assert_int_equal(start_with(&input), PAWL_OK);
    SAYS("more than 64 MiB with its large members");
}

static enum pawl_error dense_start(void)
{
    struct buffer input = {};
    pack_array(&input, DENSE_VALUE_NODES);
    memset(buffer_extend(&input, DENSE_VALUE_NODES), 1, DENSE_VALUE_NODES);
    return start_with(&input);
}

static void a_dense_value_is_read_in_full(void **)
{
    steps_deploy(SAFE DO(SET("[., ., .]") TASK("sum", "set: '${ flatten | add }'")));
    assert_int_equal(dense_start(), PAWL_OK);
    SHOWS(".output", "393216");
}

static void no_dense_value_is_stored_during_an_upgrade(void **)
{
    driven.level = LEVEL_DENSE_VALUES - 1;
    steps_deploy(
        PLAIN DO(SET("[range(70000) | 1]") TASK("twice", "set: { a: '${ . }', b: '${ . }' }")));
    assert_int_equal(dense_start(), PAWL_E_VERSION);

    driver_start("w", "w", "{}");
    STATUS("faulted");
    assert_string_equal(driver_history("w", "tojson | contains(\"more than 131072\")"), "true");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(a_member_passes_through_every_kind_of_data),
        CASE(every_reader_stops_and_no_catch_sees_it),
        CASE(a_corrected_definition_continues_the_run),
        CASE(a_connector_takes_a_large_body),
        CASE(a_filter_that_looks_inside_stops_at_its_event),
        CASE(branches_replace_members_without_a_look),
        CASE(a_merge_into_a_large_object_stops),
        CASE(a_start_is_rejected_for_its_schema_or_its_key),
        CASE(a_step_does_not_escape_the_limit_of_its_key),
        CASE(repeated_members_have_a_limit),
        CASE(a_dense_value_is_read_in_full),
        CASE(no_dense_value_is_stored_during_an_upgrade),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
