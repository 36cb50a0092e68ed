/* Large members arrive in chunks, stay while a run needs them, and go with the last one. In the
 * JSON of a case, '@a' and '@b' stand for the handles of two members. */
#include "proto/messages/peer_messages.h"
#include "proto/reasons/reasons.h"
#include "tests/workflow/code/function.h"
#include "tests/workflow/support/member_audit.h"
#include "workflow/query/why.h"
#include "workflow/rows/values/member_row.h"

#define DEFINITION(name, tasks) DRIVER_HEAD(name, "1.0.0", "") "do: [ " tasks " ]\n"
#define PASS(name)              "{ " name ": { call: work, with: { rows: '${ .rows }' } } }, "
#define RUN(space, name, more)                                                                     \
    "{ child: { run: { " more " workflow: { namespace: " space ", name: " name                     \
    ", version: '1.0.0', input: { rows: '${ .rows }' } } } } }, "
#define KEEP "{ keep: { set: { rows: '${ .rows }' } } }, "

enum { HOUR_MS = 3600 * 1000, CHUNKS = 3 };

static const struct bytes space = BYTES_INITIAL("test");

static struct upload {
    struct bytes plain, packed, digests;
    struct value_handle handle;
    uint8_t room[MEMBER_DIGESTS_BYTES_MAX];
} a, b;

static struct bytes kept(struct buffer *buffer)
{
    const struct bytes copy = arena_copy(&driven.lasting, buffer_bytes(buffer));
    buffer_done(buffer);
    return copy;
}

static void upload_describe(struct upload *upload, struct bytes namespace_name, struct bytes plain)
{
    struct buffer out = {};
    upload->plain = plain;
    upload->digests = member_describe(namespace_name, plain, upload->room, &upload->handle);
    pack_handle(&out, &upload->handle);
    upload->packed = kept(&out);
    assert_int_equal(member_chunk_count(upload->handle.size), CHUNKS);
}

static void upload_make(struct upload *upload, struct bytes namespace_name, uint32_t first)
{
    enum { NUMBERS = 250000 };
    struct buffer out = {};
    pack_array(&out, NUMBERS);
    for (uint32_t i = 0; i < NUMBERS; i++)
        pack_unsigned(&out, first + i % 1000);
    upload_describe(upload, namespace_name, kept(&out));
}

static int setup(void **state)
{
    assert_int_equal(driver_setup(state), 0);
    worker_put(1, 50);
    dispatch_session_take_large(driven.dispatch, world_id(1), true);
    upload_make(&a, space, 100000);
    upload_make(&b, space, 200000);
    driver_deploy(DEFINITION("keep", KEEP));
    driver_deploy(DEFINITION("pass", PASS("one")));
    return 0;
}

static const char *audit(void)
{
    const struct view view = world_view(&driven);
    const char *flaw = member_audit(&view);
    return flaw != nullptr ? flaw : "";
}

static int teardown(void **state)
{
    assert_string_equal(audit(), "");
    return driver_teardown(state);
}

static struct bytes with_handles(struct bytes value)
{
    struct buffer out = {};
    for (size_t i = 0; i < value.size; i++) {
        if (i + 2 < value.size && value.data[i] == 0xa2 && value.data[i + 1] == '@') {
            i += 2;
            pack_value(&out, value.data[i] == 'a' ? a.packed : b.packed);
        } else {
            buffer_append(&out, value.data + i, 1);
        }
    }
    return kept(&out);
}

static struct bytes stored(const char *source)
{
    return with_handles(json(source));
}

/* ---- requests ---- */

static struct msg_chunk_put chunk_of(const struct upload *upload, uint32_t index)
{
    struct buffer chunk = {};
    chunk_compress(member_piece(upload->plain, index), &chunk);
    return (struct msg_chunk_put){space, upload->packed, upload->digests, index, kept(&chunk)};
}

static enum pawl_error put(struct msg_chunk_put message)
{
    return driver_decide((struct command){.kind = CMD_CHUNK_PUT, .chunk_put = message});
}

static int64_t next_after(struct msg_chunk_put message)
{
    int64_t next;
    const struct command command = {.kind = CMD_CHUNK_PUT, .chunk_put = message};
    assert_int_equal(world_decide(&driven, &command)->rejection, PAWL_OK);
    assert_true(
        value_integer(value_map_part(driven.decision.answer, BYTES_LITERAL("next")), &next));
    return next;
}

static int64_t ask(const struct upload *upload)
{
    return next_after((struct msg_chunk_put){
        .namespace_name = space, .handle = upload->packed, .digests = upload->digests});
}

static void upload(const struct upload *member)
{
    for (uint32_t i = 0; i < CHUNKS; i++)
        assert_int_equal(put(chunk_of(member, i)), PAWL_OK);
}

static enum pawl_error start_with(const char *definition, const char *id, struct msg_start start)
{
    start.namespace_name = start.namespace_name.size > 0 ? start.namespace_name : space;
    start.definition = bytes_string(definition);
    start.workflow_id = bytes_string(id);
    start.input = start.input.size > 0 ? start.input : stored("{'rows': '@a'}");
    return driver_decide((struct command){.kind = CMD_START, .start = start});
}

#define START_WITH(definition, id, ...) start_with(definition, id, (struct msg_start){__VA_ARGS__})
#define ACCEPTED(error) assert_string_equal((error) == PAWL_OK ? "" : driven.decision.diag.text, "")

static struct world_handout newest(void)
{
    return driven.handouts[driven.handout_count - 1];
}

static struct id128 run_of(const char *id)
{
    return world_run(&driven, "test", id);
}

static void forget_all(void)
{
    const struct view view = world_view(&driven);
    struct command forget = {.kind = CMD_FORGET};
    struct bytes after = {};
    assert_int_equal(
        wf_expired(&view, driven.now_us, after, &driven.lasting, &forget.expired, &after), PAWL_OK);
    ACCEPTED(driver_decide(forget));
    ACCEPTED(driver_decide(forget)); /* a stale scan releases nothing twice */
}

static void erase(struct id128 run)
{
    ACCEPTED(driver_control("", (struct msg_control){.act = CONTROL_DELETE, .run = run}));
    forget_all();
    driver_advance_ms(100);
}

/* ---- observations ---- */

static size_t row_count(enum row_table table)
{
    size_t count = 0;
    for (size_t i = 0; i < driven.shelf.count; i++)
        count += driven.shelf.row[i].table == table;
    return count;
}

static enum pawl_error chunk_get(enum request_kind kind, struct msg_chunk_get get,
                                 struct bytes *answer_out)
{
    const struct view view = world_view(&driven);
    struct pawl_diag diag;
    return wf_query(driven.engine, &view, kind,
                    codec_encode_in(&driven.lasting, &schema_chunk_get, &get), &driven.lasting,
                    answer_out, nullptr, &diag);
}

static bool can_read_as(enum request_kind kind, struct msg_chunk_get get,
                        const struct upload *member)
{
    static uint8_t piece[CHUNK_PLAIN_BYTES];
    get.id = bytes_of(member->handle.id, MEMBER_ID_BYTES);
    for (get.index = 0; get.index < CHUNKS; get.index++) {
        struct bytes answer;
        if (chunk_get(kind, get, &answer) != PAWL_OK)
            return false;

        struct value_cursor cursor = value_cursor_of(value_map_part(answer, BYTES_LITERAL("data")));
        struct value_head data;
        const struct bytes wanted = member_piece(member->plain, get.index);
        assert_int_equal(value_next(&cursor, &data), PAWL_OK);
        assert_int_equal(chunk_expand(data.bytes, piece, wanted.size), PAWL_OK);
        assert_memory_equal(piece, wanted.data, wanted.size);
    }
    return true;
}

static bool can_read(struct id128 run, const struct upload *member)
{
    return can_read_as(REQUEST_CHUNK_GET, (struct msg_chunk_get){.run = run}, member);
}

static void assert_result(struct id128 run, const char *expected)
{
    const struct view view = world_view(&driven);
    const struct bytes body =
        codec_encode_in(&driven.lasting, &schema_target, &(struct msg_target){.run = run});
    struct pawl_diag diag;
    struct bytes result;
    if (wf_query(driven.engine, &view, REQUEST_RESULT, body, &driven.lasting, &result, nullptr,
                 &diag) != PAWL_OK)
        fail_msg("%s", diag.text);
    assert_true(value_equal(result, stored(expected)));
}

/* The only run besides `other` that holds a member. */
static struct id128 holder_besides(struct id128 other)
{
    struct id128 run = {};
    for (size_t i = 0; i < driven.shelf.count; i++)
        if (driven.shelf.row[i].table == TABLE_HOLDER &&
            !bytes_have_prefix(driven.shelf.row[i].key, id128_bytes(&other)))
            memcpy(run.byte, driven.shelf.row[i].key.data, sizeof run.byte);
    assert_false(id128_is_none(run));
    return run;
}

/* ---- uploads ---- */

static void test_chunks_count_only_in_their_order(void **)
{
    assert_int_equal(ask(&a), 0);
    assert_int_equal(next_after(chunk_of(&a, 1)), 0);
    assert_int_equal(row_count(TABLE_MEMBER), 0);
    assert_int_equal(next_after(chunk_of(&a, 0)), 1);
    assert_int_equal(next_after(chunk_of(&a, 0)), 1);
    assert_int_equal(next_after(chunk_of(&a, 1)), 2);

    assert_int_equal(START_WITH("keep", "w"), PAWL_E_CHUNKS_MISSING);
    assert_true(reason_is(driven.decision.reason, REASON_CHUNKS_MISSING));
    assert_int_equal(row_count(TABLE_INSTANCE), 0);

    assert_int_equal(next_after(chunk_of(&a, 2)), 3);
    ACCEPTED(START_WITH("keep", "w"));
    assert_result(run_of("w"), "{'rows': '@a'}");
    assert_true(can_read(run_of("w"), &a));
}

static void test_no_other_bytes_get_under_an_id(void **)
{
    struct msg_chunk_put message = chunk_of(&a, 0);
    message.data = chunk_of(&b, 0).data;
    assert_int_equal(put(message), PAWL_E_INVALID);
    message.digests = b.digests;
    assert_int_equal(put(message), PAWL_E_INVALID);

    message = chunk_of(&a, 0);
    message.data.size--;
    assert_int_equal(put(message), PAWL_E_INVALID);

    struct buffer padded = {};
    buffer_append(&padded, message.data.data, message.data.size + 1);
    buffer_append(&padded, "\x50\x2a\x4d\x18\0\0\0\0", 8); /* a skippable frame */
    message.data = kept(&padded);
    assert_int_equal(put(message), PAWL_E_INVALID);

    message = chunk_of(&a, 0);
    message.index = CHUNKS;
    assert_int_equal(put(message), PAWL_E_INVALID);
    message.index = 0;
    message.namespace_name = BYTES_LITERAL("other");
    assert_int_equal(put(message), PAWL_E_INVALID);

    struct value_handle other_sum = a.handle;
    struct buffer packed = {};
    other_sum.id[MEMBER_ID_BYTES - 1]++;
    pack_handle(&packed, &other_sum);
    message = chunk_of(&a, 0);
    message.handle = kept(&packed);
    assert_int_equal(put(message), PAWL_E_INVALID);
    assert_int_equal(row_count(TABLE_CHUNK), 0);
}

/* Each record has the keys 'x' and 'y', in one order or the other. */
static void records_make(struct upload *upload, bool is_reversed, uint32_t first)
{
    enum { RECORDS = 90000 };
    struct buffer out = {};
    pack_array(&out, RECORDS);
    for (uint32_t i = 0; i < RECORDS; i++) {
        pack_map(&out, 2);
        pack_pair_unsigned(&out, is_reversed ? "y" : "x", first + i + is_reversed);
        pack_pair_unsigned(&out, is_reversed ? "x" : "y", first + i + !is_reversed);
    }
    upload_describe(upload, space, kept(&out));
}

static enum pawl_error start_repeat(const struct upload *rows)
{
    const struct command start = {.kind = CMD_START,
                                  .request = world_id(4711),
                                  .start = {.namespace_name = space,
                                            .definition = BYTES_LITERAL("whole"),
                                            .workflow_id = BYTES_LITERAL("w"),
                                            .input = rows->packed}};
    return world_decide(&driven, &start)->rejection;
}

static void test_a_repeated_start_may_order_its_keys_differently(void **)
{
    driver_deploy(DEFINITION("whole", "{ one: { call: work } }"));
    records_make(&a, false, 100000);
    upload(&a);
    ACCEPTED(start_repeat(&a));

    records_make(&b, true, 100000);
    assert_false(bytes_equal(a.packed, b.packed));
    ACCEPTED(start_repeat(&b));

    records_make(&b, true, 100001);
    assert_int_equal(start_repeat(&b), PAWL_E_CONFLICT);
    assert_int_equal(row_count(TABLE_INSTANCE), 1);
}

static void test_an_older_cluster_takes_no_chunk(void **)
{
    driven.level = LEVEL_LARGE_VALUES - 1;
    assert_int_equal(put(chunk_of(&a, 0)), PAWL_E_VERSION);
    assert_int_equal(START_WITH("keep", "w"), PAWL_E_CHUNKS_MISSING);
}

static void test_unclaimed_chunks_go_an_hour_after_the_last_request(void **)
{
    upload(&a);
    assert_int_equal(next_after(chunk_of(&b, 0)), 1);
    driver_advance_ms(HOUR_MS - 1);
    assert_int_equal(ask(&a), CHUNKS);
    driver_advance_ms(1);
    assert_int_equal(row_count(TABLE_CHUNK), CHUNKS);
    assert_int_equal(next_after(chunk_of(&b, 1)), 0);
    driver_advance_ms(HOUR_MS);
    assert_int_equal(row_count(TABLE_CHUNK) + row_count(TABLE_MEMBER), 0);
}

static void credential_use(const char *rights)
{
    static struct credential_row row = {.name = BYTES_INITIAL("client")};
    assert_int_equal(rights_parse(rights, space, &driven.lasting, &row.rights, nullptr), PAWL_OK);
    driven.by = &row;
}

static void test_a_client_uses_only_the_members_of_its_namespace(void **)
{
    credential_use("read,other/start");
    assert_int_equal(put(chunk_of(&a, 0)), PAWL_E_FORBIDDEN);
    credential_use("serve:work");
    upload(&a);

    driven.by = nullptr;
    driver_deploy("document: { dsl: '1.0.3', namespace: other, name: keep, version: '1.0.0' }\n"
                  "do: [ " KEEP " ]");
    credential_use("*/start");
    assert_int_equal(START_WITH("keep", "w", .namespace_name = BYTES_LITERAL("other")),
                     PAWL_E_CHUNKS_MISSING);

    struct value_handle forged = a.handle;
    struct buffer input = {};
    forged.length--;
    pack_handle(&input, &forged);
    assert_int_equal(START_WITH("keep", "w", .input = kept(&input)), PAWL_E_CHUNKS_MISSING);
    ACCEPTED(START_WITH("keep", "w"));
}

static void test_a_request_form_takes_no_large_value(void **)
{
    driver_deploy(DRIVER_HEAD(
        "form", "1.0.0", ", metadata: { pawl: { request: {} } }") "input: { schema: { document: { "
                                                                  "properties: { rows: {} } } } }\n"
                                                                  "do: [ " KEEP " ]");
    upload(&a);
    credential_use("request");
    struct command submission = {.kind = CMD_START,
                                 .verb = VERB_REQUEST,
                                 .start = {.namespace_name = space,
                                           .definition = BYTES_LITERAL("form"),
                                           .input = stored("{'rows': '@a'}")}};
    assert_int_equal(driver_decide(submission), PAWL_E_LIMIT);
    submission.start.input = json("{'rows': []}");
    ACCEPTED(driver_decide(submission));
}

static void quota_set(const char *document)
{
    ACCEPTED(driver_decide((struct command){.kind = CMD_QUOTA, .quota = {space, json(document)}}));
}

static void test_the_payload_quota_counts_the_whole_value(void **)
{
    upload(&a);
    quota_set("{'payload': 1000000}");
    assert_int_equal(put(chunk_of(&b, 0)), PAWL_E_QUOTA_PAYLOAD);
    assert_int_equal(START_WITH("keep", "w"), PAWL_E_QUOTA_PAYLOAD);

    /* The step fails, although the chunks of its result could never arrive. */
    driver_start("pass", "w", "{\"rows\": []}");
    assert_string_equal(report(newest(), (struct msg_report){.output = stored("'@b'")}),
                        pawl_error_name(PAWL_E_QUOTA_PAYLOAD));
    assert_incident("w", "quota");
}

static void test_the_stored_quota_counts_uploads_and_runs(void **)
{
    quota_set("{'stored': 1000000}");
    driver_advance_ms(1); /* so that no census has to count the runs */
    upload(&a);
    assert_int_equal(put(chunk_of(&b, 0)), PAWL_E_QUOTA);
    ACCEPTED(START_WITH("keep", "w"));
    assert_int_equal(put(chunk_of(&b, 0)), PAWL_E_QUOTA);
    assert_int_equal(START_WITH("keep", "x"), PAWL_E_QUOTA);
    erase(run_of("w"));
    upload(&b);
}

/* ---- holders ---- */

static void test_equal_members_are_stored_once_and_go_with_the_last_run(void **)
{
    upload(&a);
    ACCEPTED(START_WITH("keep", "w", .input = stored("{'rows': '@a', 'again': '@a'}")));
    assert_int_equal(ask(&a), CHUNKS);
    ACCEPTED(START_WITH("keep", "x"));
    driver_advance_ms(2 * HOUR_MS);
    assert_int_equal(row_count(TABLE_CHUNK), CHUNKS);

    const struct id128 first = run_of("w");
    erase(first);
    assert_false(can_read(first, &a));
    assert_true(can_read(run_of("x"), &a));
    erase(run_of("x"));
    assert_int_equal(row_count(TABLE_CHUNK) + row_count(TABLE_MEMBER) + row_count(TABLE_HOLDER), 0);
}

static void test_retention_deletes_the_chunks(void **)
{
    upload(&a);
    ACCEPTED(driver_decide((struct command){.kind = CMD_RETAIN,
                                            .retention = {.namespace_name = space, .keep_s = 60}}));
    ACCEPTED(START_WITH("keep", "w"));
    driver_advance_ms(60 * 1000);
    forget_all();
    assert_int_equal(row_count(TABLE_CHUNK), 0);
}

static void test_the_last_holder_can_go_during_a_repeated_upload(void **)
{
    upload(&a);
    ACCEPTED(START_WITH("keep", "w"));
    assert_int_equal(ask(&a), CHUNKS);
    erase(run_of("w"));
    assert_int_equal(START_WITH("keep", "x"), PAWL_E_CHUNKS_MISSING);
    upload(&a);
    ACCEPTED(START_WITH("keep", "x"));

    /* This time, the start overtakes the deletion of the chunks. */
    driver_delay_timers();
    ACCEPTED(driver_control("x", (struct msg_control){.act = CONTROL_DELETE}));
    forget_all();
    ACCEPTED(START_WITH("keep", "y"));
    driver_advance_ms(2 * HOUR_MS);
    assert_true(can_read(run_of("y"), &a));
}

static void test_a_report_keeps_its_step_until_the_chunks_have_come(void **)
{
    driver_start("pass", "w", "{\"rows\": []}");
    const struct msg_report result = {.output = stored("{'rows': '@b'}")};
    assert_string_equal(report(newest(), result), pawl_error_name(PAWL_E_CHUNKS_MISSING));
    upload(&b);
    assert_string_equal(report(newest(), result), "");
    assert_result(run_of("w"), "{'rows': '@b'}");
}

static void test_only_the_holder_of_a_fence_reads_by_it(void **)
{
    upload(&a);
    upload(&b);
    ACCEPTED(START_WITH("pass", "w"));
    const struct world_handout step = newest();
    struct msg_chunk_get get = {
        .namespace_name = space, .fence = step.handout.fence, .session = world_id(2)};
    assert_false(can_read_as(REQUEST_STEP_CHUNK_GET, get, &a));
    get.session = step.session;
    assert_true(can_read_as(REQUEST_STEP_CHUNK_GET, get, &a));
    assert_false(can_read_as(REQUEST_STEP_CHUNK_GET, get, &b));
    driver_complete();
    assert_false(can_read_as(REQUEST_STEP_CHUNK_GET, get, &a));

    get = (struct msg_chunk_get){.namespace_name = BYTES_LITERAL("other"), .run = run_of("w")};
    assert_false(can_read_as(REQUEST_CHUNK_GET, get, &a));
}

static void test_a_child_in_another_namespace_outlives_its_parent(void **)
{
    driver_deploy("document: { dsl: '1.0.3', namespace: other, name: keep, version: '1.0.0',\n"
                  "            metadata: { pawl: { runBy: [ test ] } } }\n"
                  "do: [ " KEEP " ]");
    driver_deploy(DEFINITION("parent", RUN("other", "keep", "")));
    upload(&a);
    ACCEPTED(START_WITH("parent", "w"));
    const struct id128 parent = run_of("w"), child = holder_besides(parent);
    assert_result(parent, "{'rows': '@a'}");
    erase(parent);
    assert_true(can_read(child, &a));
}

static void test_a_detached_child_starts_after_its_parent_is_deleted(void **)
{
    driver_deploy(DEFINITION("parent", RUN("test", "keep", "await: false,")));
    upload(&a);
    driver_delay_timers();
    ACCEPTED(START_WITH("parent", "w"));
    const struct id128 parent = run_of("w");
    ACCEPTED(driver_control("w", (struct msg_control){.act = CONTROL_DELETE}));
    forget_all();
    assert_int_equal(row_count(TABLE_HOLDER), 0);
    assert_string_equal(audit(), "");

    driver_advance_ms(2 * HOUR_MS);
    assert_true(can_read(holder_besides(parent), &a));
}

static void test_the_result_of_a_child_outlives_it(void **)
{
    driver_deploy(DEFINITION("parent", RUN("test", "pass", "")));
    driver_start("parent", "w", "{\"rows\": []}");
    upload(&b);
    const struct world_handout step = newest();
    assert_string_equal(report(step, (struct msg_report){.output = stored("{'rows': '@b'}")}), "");
    erase(step.handout.run);
    assert_result(run_of("w"), "{'rows': '@b'}");
    assert_true(can_read(run_of("w"), &b));
}

static void test_a_fork_compensates_after_its_original_is_deleted(void **)
{
    driver_deploy(DEFINITION("saga", "{ one: { call: work, with: { rows: '${ .rows }' }, metadata: "
                                     "{ pawl: { compensate: { call: undo, with: { rows: "
                                     "'${ $output.rows }' } } } } } }, " PASS("two")));
    upload(&a);
    upload(&b);
    ACCEPTED(START_WITH("saga", "w"));
    assert_string_equal(report(newest(), (struct msg_report){.output = stored("{'rows': '@b'}")}),
                        "");
    driver_complete();

    const struct id128 original = run_of("w");
    ACCEPTED(driver_control(
        "w", (struct msg_control){.act = CONTROL_FORK, .task = BYTES_LITERAL("two")}));
    erase(original);
    assert_true(can_read(run_of("w"), &a));

    driver_complete();
    assert_result(run_of("w"), "{'rows': '@b'}");
    ACCEPTED(driver_control(
        "w", (struct msg_control){.act = CONTROL_FORK, .task = BYTES_LITERAL("two")}));
    const struct world_handout second = newest();
    control("w", CONTROL_CANCEL);
    (void)report(second, (struct msg_report){.output = value_null});
    assert_true(bytes_equal(newest().handout.type, BYTES_LITERAL("undo")));
    assert_true(value_equal(newest().handout.input, stored("{'rows': '@b'}")));
    assert_true(can_read(newest().handout.run, &b));
}

static void test_queued_and_delayed_starts_hold_their_input(void **)
{
    upload(&a);
    upload(&b);
    driver_start("pass", "w", "{\"rows\": []}");
    const struct world_handout first = newest();
    ACCEPTED(START_WITH("keep", "w", .on_conflict = ON_CONFLICT_QUEUE));
    ACCEPTED(START_WITH("keep", "x", .input = stored("{'rows': '@b'}"),
                        .start_at_us = driven.now_us + (uint64_t)2 * HOUR_MS * 1000));
    driver_advance_ms(3 * HOUR_MS);
    assert_string_equal(report(first, (struct msg_report){.output = value_null}), "");
    assert_result(run_of("w"), "{'rows': '@a'}");
    assert_true(can_read(run_of("w"), &a));
    assert_true(can_read(run_of("x"), &b));
}

static void test_a_signal_with_start_and_a_finish_bring_members(void **)
{
    upload(&a);
    upload(&b);
    driver_deploy(DEFINITION("hear", PASS("one") "{ hear: { listen: { to: { one: { with: "
                                                 "{ type: go }, correlate: {} } } } } }"));
    const struct msg_publish signal = {.namespace_name = space,
                                       .event = json("{'type': 'go'}"),
                                       .is_for_run = true,
                                       .workflow_id = BYTES_LITERAL("w"),
                                       .definition = BYTES_LITERAL("hear"),
                                       .input = stored("{'rows': '@a'}")};
    ACCEPTED(driver_decide((struct command){.kind = CMD_PUBLISH, .publish = signal}));
    const struct msg_finish finish = {.key = newest().handout.idempotency_key,
                                      .outcome = REPORT_COMPLETED,
                                      .output = stored("{'rows': '@b'}")};
    ACCEPTED(driver_decide((struct command){.kind = CMD_FINISH, .finish = finish}));
    assert_true(can_read(run_of("w"), &a) && can_read(run_of("w"), &b));
}

static void test_repairs_bring_members(void **)
{
    const struct msg_control repairs[] = {
        {.act = CONTROL_SKIP, .output = stored("{'rows': '@a'}")},
        {.act = CONTROL_SET, .input = stored("{'rows': '@a'}")},
        {.act = CONTROL_SET, .variables = stored("{'rows': '@a'}")},
        {.act = CONTROL_SETTLE, .effect = EFFECT_DONE, .output = stored("{'rows': '@a'}")},
        {.act = CONTROL_MOVE, .task = BYTES_LITERAL("two"), .input = stored("{'rows': '@a'}")},
        {.act = CONTROL_FORK,
         .task = BYTES_LITERAL("one"),
         .new_id = BYTES_LITERAL("fork"),
         .input = stored("{'rows': '@a'}")},
    };
    driver_deploy(DEFINITION("twice", PASS("one") PASS("two")));
    for (size_t i = 0; i < sizeof repairs / sizeof *repairs; i++) {
        const char *id = text("w%zu", i);
        const enum step_effect effect =
            repairs[i].act == CONTROL_SETTLE ? EFFECT_UNKNOWN : EFFECT_NONE;
        driver_start("twice", id, "{\"rows\": []}");
        (void)report(newest(), (struct msg_report){.outcome = REPORT_FAILED,
                                                   .fault = {.is_final = true, .effect = effect}});

        upload_make(&a, space, 300000 + (uint32_t)i);
        struct msg_control repair = repairs[i];
        const struct bytes value = stored("{'rows': '@a'}");
        *(repair.output.size > 0  ? &repair.output
          : repair.input.size > 0 ? &repair.input
                                  : &repair.variables) = value;
        assert_int_equal(driver_control(id, repair), PAWL_E_CHUNKS_MISSING);
        upload(&a);
        ACCEPTED(driver_control(id, repair));
        assert_true(can_read(run_of(repair.act == CONTROL_FORK ? "fork" : id), &a));
    }
}

static void test_a_batch_takes_no_large_value(void **)
{
    upload(&a);
    const struct msg_batch batch = {.namespace_name = space,
                                    .act = BATCH_BEGIN,
                                    .query = BYTES_LITERAL("status = \"paused\""),
                                    .control = {.act = CONTROL_SKIP, .output = stored("'@a'")}};
    assert_int_equal(driver_decide((struct command){.kind = CMD_BATCH, .batch = batch}),
                     PAWL_E_LIMIT);
}

/* ---- functions ---- */

static const char *turn_take(const char *events, const char *members)
{
    const struct msg_report outcome = {.turn = with_handles(next_turn("w", events, members))};
    return report(assigned("w", 0), outcome);
}

static void function_start(void)
{
    driver_deploy(FUNCTION("1.0.0", "cleanUpMs: 60000"));
    upload(&a);
    upload(&b);
    ACCEPTED(START_WITH("fn", "w"));
}

#define LARGE_WORK(id)                                                                             \
    COMMAND("'step', 'id': " #id ", 'name': 'w', 'type': 'work', 'arguments': {'rows': '@b'}")

static void test_a_continuation_outlives_its_first_run(void **)
{
    function_start();
    const struct id128 first = run_of("w");
    assert_string_equal(turn_take(START COMMAND("'continue', 'value': ['@a', '@b']"), ""),
                        "accepted");
    erase(first);
    assert_true(can_read(run_of("w"), &a) && can_read(run_of("w"), &b));
}

static void test_a_turn_step_offers_one_large_input(void **)
{
    function_start();
    assert_string_equal(turn_take(START WORK(1, "") LARGE_WORK(2) LARGE_WORK(3), ""), "accepted");
    complete("w", 1);
    complete("w", 2);
    complete("w", 3);
    assert_string_equal(turn_take(RESULT(1), ""), "accepted");

    const struct bytes offer = assigned("w", 0).handout.input;
    assert_true(value_has_handle(offer));
    assert_true(value_whole_size(offer) < 2 * b.handle.size);

    const struct world_handout step = assigned("w", 0);
    const struct command read = {.kind = CMD_TURNS,
                                 .session = step.session,
                                 .save = {.worker.namespace_name = space,
                                          .run = step.handout.run,
                                          .step = step.handout.step,
                                          .fence = step.handout.fence,
                                          .rules = 2}};
    struct value_cursor page = value_cursor_of(
        value_map_part(world_decide(&driven, &read)->answer, BYTES_LITERAL("turns")));
    struct value_head turns;
    assert_int_equal(value_next(&page, &turns), PAWL_OK);
    assert_int_equal(turns.count, 1);
}

static void test_only_the_payloads_of_a_turn_can_be_large(void **)
{
    static const char *const turns[][2] = {
        {START, ", 'state': '@a'"},
        {START, ", 'memo': '@a'"},
        {START COMMAND("'fail', 'error': {'title': 'no', 'data': '@a'}"), ""},
        {START COMMAND("'attributes', 'values': {'rows': '@a'}"), ""},
    };
    function_start();
    for (size_t i = 0; i < sizeof turns / sizeof *turns; i++) {
        assert_string_equal(turn_take(turns[i][0], turns[i][1]), "stale");
        assert_incident("w", "can have more than 1 MiB");
        control("w", CONTROL_RETRY);
    }
}

/* ---- workers that take no large values ---- */

static void dispatch(const char *type)
{
    const struct command command = {.kind = CMD_DISPATCH,
                                    .type = world_type(&driven.lasting, "test", type)};
    while (world_decide(&driven, &command)->write_count > 0)
        continue;
    assert_int_equal(driven.decision.rejection, PAWL_OK);
}

static struct bytes why_reason(const char *id, bool takes_large_values)
{
    struct bytes type = BYTES_LITERAL("work"), answer;
    struct worker_seen worker = {.namespace_name = space,
                                 .types = {&type, 1},
                                 .places = 1,
                                 .taken = 1,
                                 .takes_large_values = takes_large_values};
    const struct view view = world_view(&driven);
    const struct bytes body =
        codec_encode_in(&driven.lasting, &schema_target, &(struct msg_target){.run = run_of(id)});
    struct pawl_diag diag;
    assert_int_equal(
        wf_query(driven.engine, &view, REQUEST_WHY, body, &driven.lasting, &answer, nullptr, &diag),
        PAWL_OK);
    assert_int_equal(wf_why_tell(answer, &(struct workers_seen){.now = {&worker, 1}}, driven.now_us,
                                 &driven.lasting, &answer),
                     PAWL_OK);
    return answer;
}

static bool mentions(struct bytes answer, const char *part)
{
    return memmem(answer.data, answer.size, part, strlen(part)) != nullptr;
}

static void test_an_old_worker_gets_the_steps_behind_a_large_one(void **state)
{
    if (*state != nullptr)
        ACCEPTED(driver_decide((struct command){
            .kind = CMD_LIMIT,
            .limit = {space, BYTES_LITERAL("work"), LIMIT_SET, json(*state), {}}}));
    worker_put(1, 0);
    dispatch_session_take_large(driven.dispatch, world_id(1), false);
    dispatch_know_plain(driven.dispatch, world_type(&driven.lasting, "test", "work"), false);
    upload(&a);
    ACCEPTED(START_WITH("pass", "w"));
    driver_advance_ms(1);
    driver_start("pass", "small", "{\"rows\": []}");

    worker_put(1, 1);
    dispatch("work");
    assert_int_equal(driven.handout_count, 1);
    assert_true(id128_equal(newest().handout.run, run_of("small")));
    assert_true(mentions(why_reason("w", false), "workers-too-old"));
    assert_true(mentions(why_reason("w", true), "worker slot"));
    assert_string_equal(driver_ask(REQUEST_STEPS, &schema_list, &(struct msg_list){},
                                   "[.steps[] | .type, .waiting]"),
                        "[\"work\",1]");
    driver_complete();

    worker_put(2, 1);
    dispatch_session_take_large(driven.dispatch, world_id(2), true);
    dispatch("work");
    assert_true(id128_equal(newest().session, world_id(2)));
    driver_complete();
    assert_result(run_of("w"), "{'rows': '@a'}");
}

static void test_an_old_worker_gets_no_step_with_a_long_workflow_id(void **)
{
    char id[NAME_BYTES_MAX + 2] = {};
    memset(id, 'x', NAME_BYTES_MAX + 1);
    worker_put(1, 2);
    dispatch_session_take_large(driven.dispatch, world_id(1), false);
    driver_start("pass", id, "{\"rows\": []}");
    driver_start("pass", id + 1, "{\"rows\": []}");
    dispatch("work");
    assert_int_equal(driven.handout_count, 1);
    assert_int_equal(newest().handout.workflow_id.size, NAME_BYTES_MAX);
    assert_true(mentions(why_reason(id, false), "workers-too-old"));
    assert_true(mentions(why_reason(id, false), "the workflow ID has more than 128 bytes"));

    worker_put(2, 1);
    dispatch_session_take_large(driven.dispatch, world_id(2), true);
    dispatch("work");
    assert_true(id128_equal(newest().session, world_id(2)));
    assert_int_equal(newest().handout.workflow_id.size, NAME_BYTES_MAX + 1);
}

static void test_a_step_of_a_function_stops_at_a_key_inside_a_member(void **)
{
    struct msg_limit limit = {space,
                              BYTES_LITERAL("work"),
                              LIMIT_SET,
                              json("{'key': '.rows[0]', 'each': {'running': 1}}"),
                              {}};
    ACCEPTED(driver_decide((struct command){.kind = CMD_LIMIT, .limit = limit}));
    function_start();
    dispatch_know_plain(driven.dispatch, world_type(&driven.lasting, "test", "work"), false);
    assert_string_equal(turn_take(START LARGE_WORK(1), ""), "accepted");
    dispatch("work");
    assert_string_equal(running("w"), "");
    assert_incident("w", "key of the limit");

    limit.document = json("{'running': 1}");
    ACCEPTED(driver_decide((struct command){.kind = CMD_LIMIT, .limit = limit}));
    control("w", CONTROL_RETRY);
    dispatch("work");
    complete("w", 1);
    assert_string_equal(turn_take(RESULT(1), ""), "accepted");
}

static void test_a_step_that_is_set_aside_can_be_changed_or_ended(void **)
{
    dispatch_session_take_large(driven.dispatch, world_id(1), false);
    upload(&a);
    ACCEPTED(START_WITH("pass", "w"));
    ACCEPTED(START_WITH("pass", "x"));
    ACCEPTED(START_WITH("pass", "y"));
    dispatch("work");
    assert_int_equal(row_count(TABLE_SET_ASIDE), 3);

    control("x", CONTROL_CANCEL);
    control("y", CONTROL_PAUSE);
    ACCEPTED(driver_control(
        "w", (struct msg_control){.act = CONTROL_SET, .input = json("{'rows': []}")}));
    dispatch("work");
    assert_int_equal(row_count(TABLE_SET_ASIDE), 0);
    assert_int_equal(driven.handout_count, 1);
}

static void test_a_step_that_is_set_aside_can_get_another_limit_key(void **)
{
    const struct bytes limit = json("{'key': '.team', 'each': {'running': 5}}");
    ACCEPTED(driver_decide((struct command){
        .kind = CMD_LIMIT, .limit = {space, BYTES_LITERAL("work"), LIMIT_SET, limit, {}}}));
    dispatch_know_plain(driven.dispatch, world_type(&driven.lasting, "test", "work"), false);
    dispatch_session_take_large(driven.dispatch, world_id(1), false);
    upload(&a);
    ACCEPTED(START_WITH("pass", "w"));
    dispatch("work");

    const struct bytes arguments = stored("{'rows': '@a', 'team': 'red'}");
    ACCEPTED(driver_control("w", (struct msg_control){.act = CONTROL_SET, .input = arguments}));
    assert_int_equal(row_count(TABLE_SET_ASIDE), 1);
    assert_int_equal(row_count(TABLE_READY), 0);

    dispatch_session_take_large(driven.dispatch, world_id(1), true);
    dispatch("work");
    assert_int_equal(driven.handout_count, 1);
    assert_true(bytes_equal(newest().handout.input, arguments));
}

static void test_an_old_worker_gets_no_turn_after_a_large_value(void **)
{
    function_start();
    assert_string_equal(turn_take(START WORK(1, ""), ""), "accepted");
    dispatch_session_take_large(driven.dispatch, world_id(1), false);
    const size_t count = driven.handout_count;
    complete("w", 1);
    dispatch("fn:1.0.0");
    assert_int_equal(driven.handout_count, count);
    assert_int_equal(row_count(TABLE_SET_ASIDE), 1);
}

static void test_only_a_free_new_worker_wakes_what_is_set_aside(void **)
{
    const struct bytes work = world_type(&driven.lasting, "test", "work");
    struct bytes offered_type;
    worker_put(1, 1);
    worker_put(2, 1);
    dispatch_take(driven.dispatch, world_id(1));
    dispatch_type_has_set_aside(driven.dispatch, work);
    assert_false(dispatch_offer_take(driven.dispatch, &offered_type));

    dispatch_give_back(driven.dispatch, world_id(1));
    assert_true(dispatch_offer_take(driven.dispatch, &offered_type));
    assert_true(bytes_equal(offered_type, work));
    assert_false(dispatch_offer_take(driven.dispatch, &offered_type));
}

#define CASE(name)           cmocka_unit_test_setup_teardown(name, setup, teardown)
#define LIMITED(name, limit) cmocka_unit_test_prestate_setup_teardown(name, setup, teardown, limit)

int main(void)
{
    static char whole[] = "{'running': 5}";
    const struct CMUnitTest tests[] = {
        CASE(test_chunks_count_only_in_their_order),
        CASE(test_no_other_bytes_get_under_an_id),
        CASE(test_a_repeated_start_may_order_its_keys_differently),
        CASE(test_an_older_cluster_takes_no_chunk),
        CASE(test_unclaimed_chunks_go_an_hour_after_the_last_request),
        CASE(test_a_client_uses_only_the_members_of_its_namespace),
        CASE(test_a_request_form_takes_no_large_value),
        CASE(test_the_payload_quota_counts_the_whole_value),
        CASE(test_the_stored_quota_counts_uploads_and_runs),
        CASE(test_equal_members_are_stored_once_and_go_with_the_last_run),
        CASE(test_retention_deletes_the_chunks),
        CASE(test_the_last_holder_can_go_during_a_repeated_upload),
        CASE(test_a_report_keeps_its_step_until_the_chunks_have_come),
        CASE(test_only_the_holder_of_a_fence_reads_by_it),
        CASE(test_a_child_in_another_namespace_outlives_its_parent),
        CASE(test_a_detached_child_starts_after_its_parent_is_deleted),
        CASE(test_the_result_of_a_child_outlives_it),
        CASE(test_a_fork_compensates_after_its_original_is_deleted),
        CASE(test_queued_and_delayed_starts_hold_their_input),
        CASE(test_a_signal_with_start_and_a_finish_bring_members),
        CASE(test_repairs_bring_members),
        CASE(test_a_batch_takes_no_large_value),
        CASE(test_a_continuation_outlives_its_first_run),
        CASE(test_a_turn_step_offers_one_large_input),
        CASE(test_only_the_payloads_of_a_turn_can_be_large),
        CASE(test_an_old_worker_gets_the_steps_behind_a_large_one),
        LIMITED(test_an_old_worker_gets_the_steps_behind_a_large_one, whole),
        CASE(test_an_old_worker_gets_no_step_with_a_long_workflow_id),
        CASE(test_a_step_of_a_function_stops_at_a_key_inside_a_member),
        CASE(test_a_step_that_is_set_aside_can_be_changed_or_ended),
        CASE(test_a_step_that_is_set_aside_can_get_another_limit_key),
        CASE(test_an_old_worker_gets_no_turn_after_a_large_value),
        CASE(test_only_a_free_new_worker_wakes_what_is_set_aside),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
