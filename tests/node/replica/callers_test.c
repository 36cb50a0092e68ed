/* Who may do what: every request there is, asked by strangers and by those with too few rights. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "node/replica/base/mutant.h"
#include "proto/large/member.h"
#include "proto/messages/remote_messages.h"
#include "proto/text/callback_token.h"
#include "tests/node/replica/single.h"

static const char definition[] =
    "document: { dsl: '1.0.3', namespace: default, name: one, version: '1.0.0' }\n"
    "do:\n"
    "  - work: { call: a.work, with: { n: 1 } }\n";

enum { BY_NODE = 200 }; /* a connection over the node's socket */

static uint64_t newest[UINT8_MAX + 1]; /* attachments, by session */
static uint8_t request_count;

static int begin(void **state)
{
    memset(newest, 0, sizeof newest);
    request_count = 0;
    struct single *single = malloc(sizeof *single);
    if (single == NULL)
        return -1;
    single_begin(single);
    single_deploy(single, 1, definition);
    single_attach(single, BY_NODE, BY_NODE, 1);
    *state = single;
    return 0;
}

static int end(void **state)
{
    single_end(*state);
    free(*state);
    return 0;
}

struct key {
    uint8_t byte[KEY_BYTES];
};

static struct bytes key_of(uint8_t number, struct key *room)
{
    *room = (struct key){{number, 7}};
    return bytes_of(room->byte, KEY_BYTES);
}

/* ---- what somebody on the node does about credentials ---- */

static enum pawl_error ask(struct single *single, uint64_t connection, uint64_t attachment,
                           enum request_kind kind, const void *body)
{
    if (request_count == 200) /* single_deploy has used the next ID */
        request_count++;
    const uint8_t request = ++request_count;
    const uint64_t correlation = 1 + request % (SINGLE_ANSWERS_MAX - 2);
    single->answers[correlation] = (struct single_answer){.is_here = false};
    const struct schema *schema = request_rule((uint8_t)kind)->schema;
    single_request(single, connection, attachment, correlation, request, kind,
                   schema != NULL ? schema : &schema_backup, body);
    return single->answers[correlation].is_here ? single->answers[correlation].error
                                                : PAWL_E_TIMEOUT;
}

static void create_for(struct single *single, uint8_t number, const char *rights, uint64_t life_ms)
{
    struct arena arena = {0};
    struct key room;
    char name[8] = {'c', (char)('0' + number / 10), (char)('0' + number % 10)};
    struct msg_credential credential = {.name = bytes_string(name),
                                        .key = key_of(number, &room),
                                        .kind = CREDENTIAL_SERVICE,
                                        .life_ms = life_ms};
    assert_int_equal(
        rights_parse(rights, BYTES_LITERAL("default"), &arena, &credential.rights, NULL), PAWL_OK);
    if (strcmp(rights, "join") == 0)
        credential.kind = CREDENTIAL_TOKEN;
    assert_int_equal(ask(single, BY_NODE, 1, REQUEST_CREDENTIAL, &credential), PAWL_OK);
    arena_done(&arena);
}

static void create(struct single *single, uint8_t number, const char *rights)
{
    create_for(single, number, rights, 0);
}

static void revoke(struct single *single, uint8_t number)
{
    char name[8] = {'c', (char)('0' + number / 10), (char)('0' + number % 10)};
    const struct msg_revoke wanted = {.name = bytes_string(name)};
    assert_int_equal(ask(single, BY_NODE, 1, REQUEST_REVOKE, &wanted), PAWL_OK);
}

/* With the key of that number, over the connection of that number. */
static enum pawl_error attach(struct single *single, uint8_t number)
{
    struct key room;
    single_meet(single, number, key_of(number, &room));
    single_attach(single, number, number, ++newest[number]);
    return single->attached;
}

static enum pawl_error attach_worker(struct single *single, uint8_t number, const char *type)
{
    struct key room;
    single_meet(single, number, key_of(number, &room));
    single_attach_worker(single, number, number, ++newest[number], type);
    return single->attached;
}

/* ---- every request ---- */

union body {
    struct msg_start start;
    struct msg_report report;
    struct msg_finish finish;
    struct msg_task_act task;
    struct msg_tasks tasks;
    struct msg_deploy deploy;
    struct msg_control control;
    struct msg_retention retention;
    struct msg_schedule schedule;
    struct msg_limit limit;
    struct msg_quota quota;
    struct msg_receipt receipt;
    struct msg_chunk_put chunk_put;
    struct msg_chunk_get chunk_get;
    struct msg_serve_record serve_record;
    struct msg_batch batch;
    struct msg_credential credential;
    struct msg_revoke revoke;
    struct msg_target target;
    struct msg_list list;
    struct msg_workers workers;
    struct msg_incidents incidents;
    struct msg_events events;
    struct msg_definition definition;
    struct msg_backup backup;
    struct msg_init init;
    struct msg_join_at join_at;
    struct msg_drain drain;
    struct msg_members members;
    struct msg_compact compact;
    struct msg_transfer transfer;
    struct msg_publish publish;
    struct msg_poll poll;
    struct msg_reports reports;
    struct msg_leave leave;
    struct msg_save save;
};

/* {"type": "a"} */
static const struct bytes event_value = BYTES_INITIAL("\x81\xa4type\xa1"
                                                      "a");

static struct right reading = {.verb = VERB_READ, .namespace_name = BYTES_INITIAL("default")};
static const uint8_t new_key[KEY_BYTES] = {99};
static const struct msg_credential newcomer = {.name = BYTES_INITIAL("new"),
                                               .key = {new_key, sizeof new_key},
                                               .kind = CREDENTIAL_PERSON,
                                               .rights = {.elements = &reading, .count = 1}};
static const struct msg_batch pausing = {.namespace_name = BYTES_INITIAL("default"),
                                         .act = BATCH_BEGIN,
                                         .query = BYTES_INITIAL("status = running"),
                                         .control = {.act = CONTROL_PAUSE}};

/* Most that are of no namespace say nothing, or next to nothing. */
static union body cluster_body_of(enum request_kind kind, struct id128 run)
{
    if (kind == REQUEST_REPLY)
        return (union body){.target = {.namespace_name = BYTES_INITIAL("default"), .run = {{1}}}};
    if (kind == REQUEST_CREDENTIAL || kind == REQUEST_CREDENTIAL_EXTEND || kind == REQUEST_ISSUE)
        return (union body){.credential = newcomer};
    if (kind == REQUEST_SERVE_RECORD)
        return (union body){.serve_record = {.value = value_empty_map}};
    if (kind == REQUEST_REVOKE || kind == REQUEST_NAME_UNBLOCK)
        return (union body){.revoke = {.name = BYTES_LITERAL("new")}};
    if (kind == REQUEST_LOG_OUT)
        return (union body){.revoke = {.login = {{1}}}};
    if (kind == REQUEST_JOIN)
        return (union body){.join_at = {.token = BYTES_LITERAL("pawl1")}};
    if (kind == REQUEST_DRAIN)
        return (union body){.drain = {.node = 1, .is_over = true}};
    if (kind == REQUEST_COMPACT)
        return (union body){.compact = {.node = 1}};
    if (kind == REQUEST_MEMBERS)
        return (union body){.members = {.voters = 1}};
    if (kind == REQUEST_POLL)
        return (union body){.poll = {.worker.id = {{1}}}};
    if (kind == REQUEST_REPORTS || kind == REQUEST_PROGRESS) /* a worker and an empty list */
        return (union body){.reports = {.worker.id = {{2}}}};
    if (kind == REQUEST_SAVE)
        return (union body){.save = {.run = run, .step = 1, .sequence = 1, .value = value_null}};
    if (kind == REQUEST_TURNS)
        return (union body){.save = {.worker.id = {{4}}, .run = run, .step = 1}};
    if (kind == REQUEST_CHUNK_PUT)
        return (union body){.chunk_put = {.handle = value_null}};
    if (kind == REQUEST_CHUNK_GET || kind == REQUEST_STEP_CHUNK_GET)
        return (union body){.chunk_get = {.namespace_name = BYTES_LITERAL("default"), .run = run}};
    if (kind == REQUEST_LEAVE)
        return (union body){.leave = {.worker.id = {{3}}}};
    return (union body){.backup = {.place = {NULL, 0}}};
}

static const struct bytes space = BYTES_INITIAL("default"), one = BYTES_INITIAL("one");

static struct bytes step_key(struct id128 run)
{
    static char key[38];
    id128_format(run, key);
    key[36] = '/';
    return bytes_string(key);
}

static union body other_body_of(enum request_kind kind, struct id128 run)
{
    const struct schema *schema = request_rule((uint8_t)kind)->schema;
    if (schema == &schema_control)
        return (union body){.control = {.namespace_name = space, .run = run, .act = CONTROL_PAUSE}};
    if (schema == &schema_retention)
        return (union body){.retention = {.namespace_name = space, .keep_s = 60}};
    if (schema == &schema_publish)
        return (union body){.publish = {.namespace_name = space, .event = event_value}};
    if (schema == &schema_workers)
        return (union body){.workers = {.namespace_name = space, .worker = one}};
    if (schema == &schema_start)
        return (union body){.start = {.namespace_name = space, .definition = one}};
    if (kind == REQUEST_REPORT)
        return (union body){.report = {.run = run, .step = 1, .outcome = REPORT_COMPLETED}};
    if (kind == REQUEST_DEPLOY)
        return (union body){.deploy = {.source = bytes_string(definition)}};
    if (kind == REQUEST_SCHEDULE)
        return (union body){
            .schedule = {.namespace_name = space, .definition = one, .act = SCHEDULE_PAUSE}};
    if (kind == REQUEST_LIMIT)
        return (union body){.limit = {.namespace_name = space, .type = one, .act = LIMIT_PAUSE}};
    if (kind == REQUEST_BATCH || kind == REQUEST_EVALUATE)
        return (union body){.batch = pausing};
    if (kind == REQUEST_QUOTA)
        return (union body){.quota = {.namespace_name = space, .document = value_empty_map}};
    if (kind == REQUEST_EVENTS)
        return (union body){.events = {.namespace_name = space}};
    if (kind == REQUEST_TASK || kind == REQUEST_OPEN_TASK)
        return (union body){.task = {.namespace_name = space, .id = one, .act = TASK_RELEASE}};
    if (kind == REQUEST_REQUESTER_ACT)
        return (union body){.task = {.namespace_name = space, .id = one, .act = TASK_WITHDRAW}};
    if (request_rule((uint8_t)kind)->schema == &schema_tasks)
        return (union body){.tasks = {.namespace_name = space}};
    static char token[CALLBACK_TOKEN_BYTES];
    callback_token_make((const uint8_t[CALLBACK_SECRET_BYTES]){0}, run, step_key(run), token);
    if (kind == REQUEST_BATCHES)
        return (union body){.batch = {.namespace_name = space}};
    if (kind == REQUEST_CALLBACK)
        return (union body){.finish = {.key = bytes_string(token), .outcome = REPORT_COMPLETED}};
    if (kind == REQUEST_FINISH)
        return (union body){.finish = {.key = step_key(run), .outcome = REPORT_COMPLETED}};
    if (kind == REQUEST_INCIDENTS)
        return (union body){.incidents = {.namespace_name = space}};
    if (kind == REQUEST_DEFINITION_SHOW)
        return (union body){.definition = {.namespace_name = space, .name = one}};
    if (kind == REQUEST_UNDEPLOY || kind == REQUEST_WITHDRAW || kind == REQUEST_RESTORE)
        return (union body){.definition = {space, one, BYTES_LITERAL("9.0.0")}};
    if (kind == REQUEST_LOGIN_RECORD)
        return (union body){
            .serve_record = {.namespace_name = space, .type = BYTES_LITERAL("http")}};
    if (kind == REQUEST_RECEIPT)
        return (union body){.receipt = {.namespace_name = space, .answer = value_empty_map}};
    return cluster_body_of(kind, run);
}

/* A request that is in order, so that only its caller can be what is wrong with it. */
static union body body_of(enum request_kind kind, struct id128 run)
{
    switch (kind) {
    case REQUEST_SHOW:
    case REQUEST_STATE:
    case REQUEST_FOLLOW:
    case REQUEST_HISTORY:
    case REQUEST_RESULT:
    case REQUEST_AWAIT:
    case REQUEST_WHY:
        return (union body){.target = {.run = run}};
    case REQUEST_LIST:
    case REQUEST_FIND:
    case REQUEST_DEFINITION_LIST:
    case REQUEST_STEPS:
    case REQUEST_ORPHANS:
    case REQUEST_SCHEDULE_LIST:
    case REQUEST_LIMIT_LIST:
    case REQUEST_QUOTAS:
        return (union body){.list = {.namespace_name = space}};
    case REQUEST_WORKERS:
    case REQUEST_WORKER_DRAIN:
    case REQUEST_RETENTION:
    case REQUEST_INCIDENTS:
    case REQUEST_DEFINITION_SHOW:
    case REQUEST_REPLY:
    case REQUEST_CREDENTIAL_LIST:
    case REQUEST_AUDIT:
    case REQUEST_BACKUP:
    case REQUEST_EVENTS:
    case REQUEST_TASKS:
    case REQUEST_TASK_SEARCH:
    case REQUEST_OPEN_TASKS:
    case REQUEST_FORMS:
    case REQUEST_SUBMISSIONS:
    case REQUEST_EVALUATE:
    case REQUEST_BATCHES:
    case REQUEST_WHOAMI:
    case REQUEST_CHUNK_GET:
    case REQUEST_STEP_CHUNK_GET:
        REQUESTS_DECIDED(REQUEST_CASE)
        REQUESTS_OF_NODE(REQUEST_CASE)
        REQUESTS_OF_CLUSTER(REQUEST_CASE)
        REQUESTS_REMOTE(REQUEST_CASE)
        break;
    }
    return other_body_of(kind, run);
}

#define REQUEST_NUMBER(way, name, number, schema, id, verb) REQUEST_##name,
static const enum request_kind all_requests[] = {REQUESTS(REQUEST_NUMBER)};

static enum pawl_error ask_as(struct single *single, uint8_t number, enum request_kind kind)
{
    struct id128 run = single->handouts.run;
    union body body = body_of(kind, run);
    return ask(single, number, newest[number], kind, &body);
}

static bool is_refusal(enum pawl_error error)
{
    return error == PAWL_E_UNAUTHENTICATED || error == PAWL_E_FORBIDDEN;
}

/* A run in the namespace, of which a step is out. */
static void start_one(struct single *single)
{
    create(single, 90, "start,serve:*");
    assert_int_equal(attach_worker(single, 90, "a.work"), PAWL_OK);
    assert_int_equal(ask_as(single, 90, REQUEST_START), PAWL_OK);
}

static void test_a_stranger_can_do_nothing(void **state)
{
    struct single *single = *state;
    start_one(single);
    assert_int_equal(attach(single, 1), PAWL_E_UNAUTHENTICATED);
    const uint64_t decided = replica_status(single->replica).decision_count;
    for (size_t i = 0; i < sizeof all_requests / sizeof all_requests[0]; i++) {
        const enum pawl_error error = ask_as(single, 1, all_requests[i]);
        if (!is_refusal(error) && error != PAWL_E_NOT_ATTACHED)
            fail_msg("request %d: %s", (int)all_requests[i], pawl_error_name(error));
    }
    assert_int_equal(replica_status(single->replica).decision_count, decided);
}

static void test_strangers_leave_room_for_others(void **state)
{
    enum { STRANGERS = 300 };
    struct single *single = *state;
    const struct msg_hello hello = {.version_min = PROTOCOL_VERSION,
                                    .version_max = PROTOCOL_VERSION};
    struct key room = {{255}};
    create(single, 1, "read");
    for (uint64_t i = 0; i < STRANGERS; i++) {
        single_meet(single, 2000 + i, bytes_of(room.byte, KEY_BYTES));
        single_frame(single, 2000 + i, FRAME_HELLO, &schema_hello, &hello);
    }
    assert_int_equal(single->closed, 2000 + STRANGERS - 1);
    assert_int_equal(attach(single, 1), PAWL_OK);
    assert_int_equal(ask_as(single, 1, REQUEST_LIST), PAWL_OK);
}

/* Every right but the one that is needed. */
static void rights_without(uint8_t missing, bool is_elsewhere, char *text_out)
{
    text_out[0] = '\0';
    for (uint8_t verb = 1; verb < VERB_COUNT; verb++) {
        const bool is_missing = verb == missing || (verb == VERB_OBSERVE && missing == VERB_READ);
        if (verb == VERB_ADMIN || verb == VERB_JOIN || verb == VERB_ISSUE ||
            (is_missing && !is_elsewhere))
            continue;
        if (text_out[0] != '\0')
            strcat(text_out, ",");
        strcat(text_out, is_missing ? "lab/" : "");
        strcat(text_out, verb_rule(verb)->text);
        strcat(text_out, verb_rule(verb)->scope == IN_TYPE ? ":*" : "");
    }
}

static void refuse_without(struct single *single, uint8_t caller, enum request_kind kind,
                           bool is_elsewhere)
{
    const uint8_t verb = request_rule((uint8_t)kind)->verb;
    char rights[256];
    if (verb == VERB_NONE)
        return;
    rights_without(verb, is_elsewhere, rights);
    create(single, caller, rights);
    assert_int_equal(attach(single, caller), PAWL_OK);
    const uint64_t decided = replica_status(single->replica).decision_count;
    const enum pawl_error error = ask_as(single, caller, kind);
    if (error != PAWL_E_FORBIDDEN)
        fail_msg("request %d with %s: %s", (int)kind, rights, pawl_error_name(error));
    assert_int_equal(replica_status(single->replica).decision_count, decided);
    revoke(single, caller);
}

static void test_every_request_needs_its_right(void **state)
{
    struct single *single = *state;
    start_one(single);
    for (size_t i = 0; i < sizeof all_requests / sizeof all_requests[0]; i++)
        refuse_without(single, (uint8_t)(1 + i), all_requests[i], false);
}

static void test_a_right_ends_with_its_namespace(void **state)
{
    struct single *single = *state;
    start_one(single);
    for (size_t i = 0; i < sizeof all_requests / sizeof all_requests[0]; i++)
        refuse_without(single, (uint8_t)(1 + i), all_requests[i], true);
}

static void test_with_its_right_a_request_is_not_refused(void **state)
{
    struct single *single = *state;
    start_one(single);
    for (size_t i = 0; i < sizeof all_requests / sizeof all_requests[0]; i++) {
        const struct request_rule *rule = request_rule((uint8_t)all_requests[i]);
        const uint8_t caller = (uint8_t)(1 + i);
        char rights[32] = "*/read";
        if (rule->verb == VERB_LOCAL || rule->verb == VERB_ISSUE) /* see issued_test.c */
            continue;
        if (rule->verb == VERB_SERVE || all_requests[i] == REQUEST_CHUNK_PUT)
            strcpy(rights, "serve:*");
        else if (rule->verb != VERB_NONE && rule->verb != VERB_READ)
            strcpy(rights, verb_rule(rule->verb)->text);
        create(single, caller, rights);
        assert_int_equal(attach(single, caller), PAWL_OK);
        const enum pawl_error error = ask_as(single, caller, all_requests[i]);
        if (is_refusal(error) || error == PAWL_E_NOT_ATTACHED)
            fail_msg("request %d: %s", (int)all_requests[i], pawl_error_name(error));
    }
}

/* ---- workers ---- */

static void test_a_worker_serves_only_its_step_types(void **state)
{
    struct single *single = *state;
    create(single, 1, "serve:pay.*");
    assert_int_equal(attach_worker(single, 1, "pay.charge"), PAWL_OK);
    create(single, 2, "serve:pay.*");
    assert_int_equal(attach_worker(single, 2, "a.work"), PAWL_E_FORBIDDEN);
    create(single, 3, "shop/serve:*");
    assert_int_equal(attach_worker(single, 3, "pay.charge"), PAWL_E_FORBIDDEN);
}

/* Somebody on the node does. */
static void start_workflow(struct single *single)
{
    const struct msg_start start = {.definition = BYTES_LITERAL("one")};
    assert_int_equal(ask(single, BY_NODE, 1, REQUEST_START, &start), PAWL_OK);
}

static struct msg_report report_of(const struct single *single)
{
    return (struct msg_report){.run = single->handouts.run,
                               .step = 1,
                               .fence = single->handouts.fences[0],
                               .outcome = REPORT_COMPLETED};
}

static void test_nobody_ends_the_step_of_another_one(void **state)
{
    struct single *single = *state;
    struct key room;
    create(single, 1, "serve:*");
    create(single, 2, "serve:*");
    assert_int_equal(attach_worker(single, 1, "a.work"), PAWL_OK);
    start_workflow(single);
    assert_int_equal(single->handouts.count, 1);
    const struct msg_report report = report_of(single);

    /* He knows the session, the fence, and all else that can be known. */
    single_meet(single, 2, key_of(2, &room));
    single_attach_holder(single, 2, 1, 9, "a.work", 1, single->handouts.fences, 1);
    assert_int_equal(ask(single, 2, 9, REQUEST_REPORT, &report), PAWL_E_STALE);
    assert_int_equal(ask(single, 1, newest[1], REQUEST_REPORT, &report), PAWL_OK);
}

/* ---- large values ---- */

/* A string of one chunk. */
struct upload {
    struct value_handle handle;
    uint8_t digests[MEMBER_DIGESTS_BYTES_MAX];
    struct buffer packed_handle, chunk;
    struct msg_chunk_put put;
};

static void upload_init(struct upload *upload, const char *text)
{
    struct buffer member = {0};
    *upload = (struct upload){};
    pack_text(&member, text);
    upload->put.digests = member_describe(BYTES_LITERAL("default"), buffer_bytes(&member),
                                          upload->digests, &upload->handle);
    pack_handle(&upload->packed_handle, &upload->handle);
    chunk_compress(buffer_bytes(&member), &upload->chunk);
    upload->put.handle = buffer_bytes(&upload->packed_handle);
    upload->put.data = buffer_bytes(&upload->chunk);
    buffer_done(&member);
}

static void upload_done(struct upload *upload)
{
    buffer_done(&upload->packed_handle);
    buffer_done(&upload->chunk);
}

static void test_only_a_reader_or_the_worker_of_a_run_gets_its_chunks(void **state)
{
    struct single *single = *state;
    struct upload upload;
    upload_init(&upload, "a secret");
    create(single, 1, "serve:*");
    create(single, 2, "serve:*");
    create(single, 3, "observe");
    create(single, 4, "read");
    assert_int_equal(attach_worker(single, 1, "a.work"), PAWL_OK);
    for (uint8_t number = 2; number <= 4; number++)
        assert_int_equal(attach(single, number), PAWL_OK);

    const struct msg_start start = {.definition = BYTES_LITERAL("one"), .input = upload.put.handle};
    assert_int_equal(ask(single, BY_NODE, 1, REQUEST_START, &start), PAWL_E_CHUNKS_MISSING);
    assert_int_equal(ask(single, 4, 1, REQUEST_CHUNK_PUT, &upload.put), PAWL_E_FORBIDDEN);
    assert_int_equal(ask(single, 2, 1, REQUEST_CHUNK_PUT, &upload.put), PAWL_OK);
    assert_int_equal(ask(single, BY_NODE, 1, REQUEST_START, &start), PAWL_OK);

    const struct msg_chunk_get get = {.namespace_name = BYTES_LITERAL("default"),
                                      .run = single->handouts.run,
                                      .id = bytes_of(upload.handle.id, MEMBER_ID_BYTES),
                                      .fence = single->handouts.fences[0]};
    assert_int_equal(ask(single, 4, 1, REQUEST_CHUNK_GET, &get), PAWL_OK);
    assert_int_equal(ask(single, 3, 1, REQUEST_CHUNK_GET, &get), PAWL_E_FORBIDDEN);
    assert_int_equal(ask(single, 1, 1, REQUEST_CHUNK_GET, &get), PAWL_E_FORBIDDEN);
    assert_int_equal(ask(single, 1, 1, REQUEST_STEP_CHUNK_GET, &get), PAWL_OK);
    assert_int_equal(ask(single, 2, 1, REQUEST_STEP_CHUNK_GET, &get), PAWL_E_STALE);
    upload_done(&upload);
}

static void test_uploads_wait_for_free_space_but_starts_do_not(void **state)
{
    struct single *single = *state;
    struct upload upload;
    upload_init(&upload, "rows");
    single->free_bytes = 500 << 20;
    start_workflow(single);
    single_sleep(single, 5'000'000);

    const struct msg_start start = {.definition = BYTES_LITERAL("one")};
    assert_int_equal(ask(single, BY_NODE, 1, REQUEST_CHUNK_PUT, &upload.put), PAWL_E_DISK_FULL);
    assert_int_equal(ask(single, BY_NODE, 1, REQUEST_START, &start), PAWL_OK);
    single_sleep(single, 2'000'000);

    single->free_bytes = 600 << 20; /* an idle node notices */
    single_sleep(single, 1'000'000);
    assert_int_equal(ask(single, BY_NODE, 1, REQUEST_CHUNK_PUT, &upload.put), PAWL_OK);
    upload_done(&upload);
}

#ifdef PAWL_MUTANTS
/* Without the two checks that the tests above are about they would fail. */
static void test_those_tests_see_what_they_look_for(void **state)
{
    struct single *single = *state;
    struct key room;
    create(single, 1, "read");
    create(single, 2, "serve:*");
    node_mutant_set(NODE_MUTANT_SERVE_BY_ANYBODY);
    assert_int_equal(attach_worker(single, 1, "a.work"), PAWL_OK);
    single_close(single, 1);
    node_mutant_set(NODE_MUTANT_SESSION_OF_ANYBODY);
    assert_int_equal(attach_worker(single, 2, "a.work"), PAWL_OK);
    start_workflow(single);
    const struct msg_report report = report_of(single);
    create(single, 3, "serve:*");
    single_meet(single, 3, key_of(3, &room));
    single_attach_holder(single, 3, 2, 9, "a.work", 1, single->handouts.fences, 1);
    assert_int_equal(ask(single, 3, 9, REQUEST_REPORT, &report), PAWL_OK);
    node_mutant_set(NODE_MUTANT_NONE);
}
#endif

static void test_what_a_deleted_credential_holds_ends_as_if_its_worker_had_died(void **state)
{
    struct single *single = *state;
    create(single, 1, "serve:*");
    assert_int_equal(attach_worker(single, 1, "a.work"), PAWL_OK);
    start_workflow(single);
    assert_int_equal(single->handouts.count, 1);
    const struct msg_report report = report_of(single);
    revoke(single, 1);
    assert_int_equal(single->closed, 1);
    start_workflow(single);
    assert_int_equal(single->handouts.count, 1);

    assert_int_equal(attach_worker(single, 1, "a.work"), PAWL_E_UNAUTHENTICATED);
    assert_int_equal(ask(single, 1, newest[1], REQUEST_REPORT, &report), PAWL_E_NOT_ATTACHED);
    create(single, 2, "serve:*");
    assert_int_equal(attach_worker(single, 2, "a.work"), PAWL_OK);
    assert_int_equal(single->handouts.count, 2); /* the second workflow's */
    single_attach_holder(single, 2, 2, ++newest[2], "a.work", 2, &single->handouts.fences[1], 1);
    for (int i = 0; i < 5; i++)
        single_sleep(single, 1000000);
    assert_int_equal(single->handouts.count, 3); /* the first one's, again */
}

/* ---- nodes that join ---- */

static enum pawl_error join(struct single *single, uint8_t key, const char *name, uint8_t data)
{
    static uint64_t connection = 500;
    struct key room, own;
    const struct msg_join message = {.name = bytes_string(name),
                                     .peer_address = BYTES_LITERAL("n:2"),
                                     .client_address = BYTES_LITERAL("n:1"),
                                     .data = {{data}},
                                     .key = key_of(data, &own),
                                     .level = RELEASE_LEVEL};
    single->joined.error = PAWL_E_TIMEOUT;
    single_meet(single, ++connection, key_of(key, &room));
    single_frame(single, connection, FRAME_PEER_JOIN, &schema_join, &message);
    single_sleep(single, 100000);
    return single->joined.error;
}

static void test_a_token_lets_one_node_in_however_often_that_asks(void **state)
{
    struct single *single = *state;
    create(single, 1, "join");
    assert_int_equal(join(single, 1, "n2", 7), PAWL_OK);
    const uint64_t node = single->joined.node;
    assert_int_equal(join(single, 1, "n2", 7), PAWL_OK);
    assert_int_equal(single->joined.node, node);
    assert_int_equal(join(single, 1, "n3", 8), PAWL_E_FORBIDDEN);
}

static void test_who_has_no_token_lets_no_node_in(void **state)
{
    struct single *single = *state;
    create(single, 1, "start,read,serve:*");
    create(single, 2, "join");
    revoke(single, 2);
    assert_int_equal(join(single, 1, "n2", 7), PAWL_E_FORBIDDEN);
    assert_int_equal(join(single, 2, "n2", 7), PAWL_E_UNAUTHENTICATED);
    assert_int_equal(join(single, 3, "n2", 7), PAWL_E_UNAUTHENTICATED);
}

static void test_a_credential_ends_with_its_time(void **state)
{
    struct single *single = *state;
    create_for(single, 1, "start", 5000);
    assert_int_equal(attach(single, 1), PAWL_OK);
    assert_int_equal(ask_as(single, 1, REQUEST_START), PAWL_OK);
    single_sleep(single, 6000000);
    assert_int_equal(single->closed, 1);
    assert_int_equal(attach(single, 1), PAWL_E_UNAUTHENTICATED);
}

static void test_a_worker_gets_nothing_in_the_turn_that_ends_his_time(void **state)
{
    struct single *single = *state;
    create_for(single, 1, "serve:*", 500);
    assert_int_equal(attach_worker(single, 1, "a.work"), PAWL_OK);
    single->now_us += 600000;
    start_workflow(single);
    assert_int_equal(single->handouts.count, 0);
    create(single, 2, "serve:*");
    assert_int_equal(attach_worker(single, 2, "a.work"), PAWL_OK);
    assert_int_equal(single->handouts.count, 1); /* else it would count as his for a while */
}

static void test_credentials_are_known_after_a_restart(void **state)
{
    struct single *single = *state;
    create(single, 1, "start");
    create(single, 2, "start");
    revoke(single, 2);
    single_restart(single);
    assert_int_equal(attach(single, 1), PAWL_OK);
    assert_int_equal(attach(single, 2), PAWL_E_UNAUTHENTICATED);
}

/* Else one that attaches during the read round would be drained, and nothing be on record. */
static void test_drain_that_means_nobody_is_refused_as_it_comes(void **state)
{
    (void)state;
    struct single single;
    single_begin_with_followers(&single);
    single_attach(&single, 1, 1, 1);
    single.are_followers_silent = true;
    single_request(&single, 1, 1, 1, 1, REQUEST_WORKER_DRAIN, &schema_workers,
                   &(struct msg_workers){.worker = BYTES_LITERAL("late")});
    assert_true(single.answers[1].is_here);
    assert_int_equal(single.answers[1].error, PAWL_E_NOT_FOUND);
    single_end(&single);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)
    const struct CMUnitTest tests[] = {
        TEST(test_a_stranger_can_do_nothing),
        TEST(test_strangers_leave_room_for_others),
        TEST(test_every_request_needs_its_right),
        TEST(test_a_right_ends_with_its_namespace),
        TEST(test_with_its_right_a_request_is_not_refused),
        TEST(test_a_worker_serves_only_its_step_types),
        TEST(test_nobody_ends_the_step_of_another_one),
        TEST(test_only_a_reader_or_the_worker_of_a_run_gets_its_chunks),
        TEST(test_uploads_wait_for_free_space_but_starts_do_not),
#ifdef PAWL_MUTANTS
        TEST(test_those_tests_see_what_they_look_for),
#endif
        TEST(test_what_a_deleted_credential_holds_ends_as_if_its_worker_had_died),
        TEST(test_a_token_lets_one_node_in_however_often_that_asks),
        TEST(test_who_has_no_token_lets_no_node_in),
        TEST(test_a_credential_ends_with_its_time),
        TEST(test_a_worker_gets_nothing_in_the_turn_that_ends_his_time),
        TEST(test_credentials_are_known_after_a_restart),
        cmocka_unit_test(test_drain_that_means_nobody_is_refused_as_it_comes),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
