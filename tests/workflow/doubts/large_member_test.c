/* What each reader in the engine does with a large member, and with a dense value. */
#include <stdio.h>
#include <string.h>

#include "proto/large/member.h"
#include "proto/messages/peer_messages.h"
#include "proto/text/json.h"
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

static void dispatch(const char *type)
{
    const struct command command = {.kind = CMD_DISPATCH,
                                    .type = world_type(&driven.lasting, "test", type)};
    while (world_decide(&driven, &command)->write_count > 0)
        continue;
    assert_int_equal(driven.decision.rejection, PAWL_OK);
}

static struct bytes json(const char *text)
{
    struct buffer value = {};
    assert_int_equal(json_read(bytes_string(text), nullptr, &value, nullptr), PAWL_OK);
    const struct bytes kept = arena_copy(&driven.lasting, buffer_bytes(&value));
    buffer_done(&value);
    return kept;
}

static void limit_set(const char *type, const char *limits)
{
    const struct msg_limit limit = {SPACE, bytes_string(type), LIMIT_SET, json(limits), {}};
    assert_string_equal(driver_decide((struct command){.kind = CMD_LIMIT, .limit = limit}) ==
                                PAWL_OK
                            ? ""
                            : driven.decision.diag.text,
                        "");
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

#define KEYED(key) "{\"key\": \"" key "\", \"each\": {\"running\": 1}}"

static void assert_stopped_at_key(const char *type, const char *path)
{
    dispatch(type);
    DISPATCHED("");
    STOPPED_BY("large-member");
    SAYS(path);
    SAYS("key of the limit");
    REJECTED("cannot be accepted", CONTROL_RETRY, .accepts_doubt = true);
}

static void assert_forks_at(const char *task)
{
    ACCEPTED(CONTROL_FORK, .task = bytes_string(task), .new_id = BYTES_LITERAL("f"));
}

static void a_step_does_not_escape_the_limit_of_its_key(void **)
{
    START(DRIVER_HEAD(
        "w", "1.0.0",
        ", metadata: { pawl: { limits: { work: { key: .index.a, each: { running: 1 } } } } }")
              DO(GUARD(WORK("a"), "do: [ " NOTICE("caught") " ]") WORK("b")));
    assert_stopped_at_key("work", "'.index' in '.index.a'");
    ACCEPTED(CONTROL_RETRY);
    assert_stopped_at_key("work", "'.index'");

    ACCEPTED(CONTROL_SET, .input = json("{\"index\": {\"a\": 1}}"));
    ACCEPTED(CONTROL_RETRY);
    dispatch("work");
    DISPATCHED("a");
    assert_int_equal(step_find("/a")->handout.attempt, 1);
    step_complete("/a");
    assert_forks_at("b");
}

static void a_later_limit_stops_a_waiting_step(void **)
{
    limit_set("work", "{\"running\": 1}");
    driver_deploy(SAFE_HEAD("other", "1.0.0") DO(WORK("first")));
    driver_start("other", "other", "{}");
    dispatch("work");
    START(SAFE DO(WORK("a")));
    DISPATCHED("first");
    driver_advance_ms(1);
    driver_start("other", "behind", "{}");

    limit_set("work", KEYED(".text"));
    dispatch("work");
    DISPATCHED("first");
    assert_stopped_at_key("work", "'.text'");

    limit_set("work", KEYED(".team"));
    ACCEPTED(CONTROL_RETRY);
    dispatch("work");
    DISPATCHED("a");
}

static void a_set_does_not_hide_the_key(void **)
{
    struct buffer input = {};
    limit_set("work", KEYED(".index.a"));
    START(SAFE DO(TASK("a", "call: work, with: { index: { a: 1 } }")));
    pack_map(&input, 1);
    pack_text(&input, "index");
    member_pack(BYTES_LITERAL("\x81\xa1\x61\2"), &input);
    ACCEPTED(CONTROL_SET, .input = buffer_bytes(&input));
    buffer_done(&input);
    assert_stopped_at_key("work", "'.index'");

    ACCEPTED(CONTROL_GIVE_UP);
    STATUS("faulted");
}

static void a_compensation_does_not_escape_the_limit_of_its_key(void **)
{
    limit_set("undo", KEYED(".index.a"));
    START(SAFE DO(TASK("a", "call: work, metadata: { pawl: { compensate: { call: undo, with: "
                            "{ index: '${ .index }' } } } }") COMPENSATE WORK("b")));
    DISPATCHED("a");
    step_complete("/a");
    assert_stopped_at_key("undo", "'.index'");

    ACCEPTED(CONTROL_SET, .input = json("{\"index\": {\"a\": 1}}"));
    ACCEPTED(CONTROL_RETRY);
    dispatch("undo");
    DISPATCHED("-a");
    assert_int_equal(step_find("/a")->handout.attempt, 1);
    driver_complete();
    DISPATCHED("b");
    assert_forks_at("b");
}

static void a_cancel_stops_at_the_key_of_a_compensation(void **)
{
    limit_set("undo", KEYED(".index.a"));
    START(SAFE DO(TASK("a", "call: work, metadata: { pawl: { compensate: { call: undo, with: "
                            "{ index: '${ .index }' } } } }") TASK("b", "wait: PT1H")));
    DISPATCHED("a");
    step_complete("/a");
    ACCEPTED(CONTROL_CANCEL);
    assert_stopped_at_key("undo", "'.index'");

    limit_set("undo", "{\"running\": 1}");
    ACCEPTED(CONTROL_RETRY);
    dispatch("undo");
    driver_complete();
    STATUS("cancelled");
}

static void a_later_limit_on_runs_holds_a_waiting_run(void **)
{
    steps_deploy(SAFE DO(WORK("a")));
    limit_set("pawl.runs.w", "{\"running\": 1}");
    driver_start("w", "first", "{\"text\": \"hi\"}");
    START(SAFE DO(WORK("a")));
    DISPATCHED("a");

    limit_set("pawl.runs.w", KEYED(".text"));
    driver_complete();
    DISPATCHED("");
    STOPPED_BY("unfit-input");
}

static void the_input_of_a_workflow_stops_it(void **)
{
    START(PLAIN "input: { from: .index.a }\n" DO(WORK("a") WORK("b")));
    STOPPED_BY("large-member");
    SAYS("'.index' in '.index.a'");
    REJECTED("cannot be accepted", CONTROL_RETRY, .accepts_doubt = true);
    assert_int_equal(CONTROL(CONTROL_RETRY), PAWL_E_CONFLICT);

    driver_deploy(STANDARD_HEAD("w", "1.0.1") "input: { from: .team }\n" DO(WORK("a") WORK("b")));
    ACCEPTED(CONTROL_MIGRATE, .version = BYTES_LITERAL("1.0.1"));
    ACCEPTED(CONTROL_RETRY);
    DISPATCHED("a");
    driver_complete();
    assert_forks_at("b");
}

static void the_input_of_a_child_stops_the_child(void **)
{
    static const char *const inputs[] = {
        "from: .index.a", "schema: { document: { properties: { index: { required: [ a ] } } } }"};
    for (size_t i = 0; i < 2 * COUNT_OF(inputs); i++, reset()) {
        char source[500];
        snprintf(source, sizeof source, SAFE_HEAD("part", "1.0.0") "input: { %s }\n" DO(WORK("a")),
                 inputs[i / 2]);
        driver_deploy(source);
        START(SAFE DO(GUARD(CHILD("c", "part"), "do: [ " NOTICE("caught") " ]")));
        DISPATCHED("");
        SAYS("'.index'");
        assert_string_equal(driver_ask(REQUEST_INCIDENTS, &schema_list, &(struct msg_list){},
                                       "[.incidents[].kind]"),
                            "[\"doubtful-value\"]");
        ACCEPTED(i % 2 == 0 ? CONTROL_CANCEL : CONTROL_TERMINATE);
    }
}

static void a_setting_of_a_child_stops_the_child(void **)
{
    static const char *const settings[] = {"attributes: { a: '${ .index.a }' }",
                                           "priority: '${ .index.a }'",
                                           "runLimit: { key: .index.a, each: { running: 1 } }"};
    for (size_t i = 0; i < COUNT_OF(settings); i++, reset()) {
        char source[500];
        snprintf(source, sizeof source,
                 DRIVER_HEAD("part", "1.0.0", ", metadata: { pawl: { %s } }") DO(WORK("a")),
                 settings[i]);
        driver_deploy(source);
        START(SAFE DO(GUARD(CHILD("c", "part"), "do: [ " NOTICE("caught") " ]")));
        DISPATCHED("");
        assert_string_equal(driver_ask(REQUEST_INCIDENTS, &schema_list, &(struct msg_list){},
                                       "[.incidents[].kind]"),
                            "[\"doubtful-value\"]");
        ACCEPTED(CONTROL_CANCEL);
        STATUS("cancelled");
    }
}

static void a_later_limit_on_runs_rejects_a_retry(void **)
{
    limit_set("pawl.runs.w", KEYED(".team"));
    START(PLAIN DO(WORK("a")));
    DISPATCHED("a");
    step_fail("/a", 400);
    STATUS("faulted");

    limit_set("pawl.runs.w", KEYED(".text"));
    assert_int_equal(CONTROL(CONTROL_RETRY), PAWL_E_INVALID);
    assert_non_null(strstr(driven.decision.diag.text, "needs a large member"));
    DISPATCHED("");

    limit_set("pawl.runs.w", KEYED(".team"));
    ACCEPTED(CONTROL_RETRY);
    DISPATCHED("a");
}

#define LOOK          "$context.index.a == 1"
#define SLOW          TASK("slow", "wait: PT1H, timeout: { after: PT1S }")
#define OUTER(tasks)  TASK("outer", "try: [ " tasks " ], catch: { do: [ " NOTICE("outside") " ] }")
#define HANDLE(start) start ", do: [ " NOTICE("caught") " ]"

static void a_catch_stops_after_any_error(void **)
{
    static const char *const guards[] = {
        GUARD(RAISE, HANDLE("when: '" LOOK "'")),
        GUARD(SLOW, HANDLE("when: '" LOOK "'")),
        GUARD(SLOW, HANDLE("exceptWhen: '" LOOK "'")),
        GUARD(TASK("slow", "call: absent, timeout: { after: PT1S }"), HANDLE("when: '" LOOK "'")),
        GUARD(FORK(SLOW TASK("other", "wait: PT1H")), HANDLE("when: '" LOOK "'")),
        GUARD(SLOW, "retry: { when: '" LOOK "', limit: { attempt: { count: 2 } } }"),
        GUARD(TASK("slow", "wait: PT1H"),
              HANDLE("when: '" LOOK "', retry: { limit: { attempt: { duration: PT1S } } }")),
    };
    for (size_t i = 0; i < 2 * COUNT_OF(guards); i++, reset()) {
        char source[1000];
        snprintf(source, sizeof source, "%s" DO(KEEP OUTER("%s")), i % 2 == 0 ? SAFE : PLAIN,
                 guards[i / 2]);
        START(source);
        driver_advance_ms(2000);
        DISPATCHED("");
        STOPPED_BY("large-member");
        SAYS("'$context.index'");
        REJECTED("cannot be accepted", CONTROL_RETRY, .accepts_doubt = true);

        ACCEPTED(CONTROL_GIVE_UP);
        DISPATCHED("");
        STATUS("faulted");
    }
}

static void a_corrected_catch_gets_the_next_timeout(void **)
{
    START(SAFE DO(KEEP GUARD(SLOW, HANDLE("when: '" LOOK "'")) WORK("b")));
    driver_advance_ms(2000);
    ACCEPTED(CONTROL_SET, .variables = json("{\"index\": {\"a\": 1}}"));
    ACCEPTED(CONTROL_RETRY);
    driver_advance_ms(2000);
    DISPATCHED("caught");
    driver_complete();
    assert_forks_at("b");
}

static void the_retry_policy_of_a_compensation_stops(void **)
{
    START(SAFE DO(KEEP TASK("a", "call: work, metadata: { pawl: { compensate: { call: undo, "
                                 "retry: { when: '" LOOK "' } } } }") COMPENSATE));
    step_complete("/a");
    step_fail_to_communicate("/a", 503);
    STOPPED_BY("large-member");
    DISPATCHED("a -a");
    ACCEPTED(CONTROL_RETRY);
    DISPATCHED("-a");
}

static void a_merge_after_a_race_stops(void **)
{
    START(PLAIN DO(
        KEEP RACE(TASK("slow", "wait: PT1H") EXPORT("one", "$context | .index = {b: 2}"))));
    STOPPED_BY("large-member");
}

static void a_repair_does_not_expire_a_timeout_that_looks_inside(void **)
{
    struct buffer variables = {};
    START(SAFE DO(
        TASK("small", "set: '${ . }', export: { as: '${ {limit: {after: \"PT1H\"}} }' }")
            TASK("timed", "timeout: { after: '${ $context.limit.after }' }, do: [ " TASK(
                              "look", "set: '${ $context.fixed // .index.a }'") WORK("a") " ]")));
    pack_map(&variables, 2);
    pack_pair_string(&variables, "fixed", BYTES_LITERAL("yes"));
    pack_text(&variables, "limit");
    member_pack(BYTES_LITERAL("\x81\xa1\x61\2"), &variables);
    ACCEPTED(CONTROL_SET, .variables = buffer_bytes(&variables));
    buffer_done(&variables);
    REJECTED("'$context.limit'", CONTROL_RETRY);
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
        CASE(a_later_limit_stops_a_waiting_step),
        CASE(a_set_does_not_hide_the_key),
        CASE(a_compensation_does_not_escape_the_limit_of_its_key),
        CASE(a_cancel_stops_at_the_key_of_a_compensation),
        CASE(a_later_limit_on_runs_holds_a_waiting_run),
        CASE(the_input_of_a_workflow_stops_it),
        CASE(the_input_of_a_child_stops_the_child),
        CASE(a_setting_of_a_child_stops_the_child),
        CASE(a_later_limit_on_runs_rejects_a_retry),
        CASE(a_catch_stops_after_any_error),
        CASE(a_corrected_catch_gets_the_next_timeout),
        CASE(the_retry_policy_of_a_compensation_stops),
        CASE(a_merge_after_a_race_stops),
        CASE(a_repair_does_not_expire_a_timeout_that_looks_inside),
        CASE(repeated_members_have_a_limit),
        CASE(a_dense_value_is_read_in_full),
        CASE(no_dense_value_is_stored_during_an_upgrade),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
