/* Issued credentials on a node: what an issuer can grant and replace, and when they end. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "node/replica/base/partition.h"
#include "node/replica/sessions/credentials.h"
#include "proto/messages/issued.h"
#include "tests/node/replica/single.h"

/* A number is a key, a connection and a session. */
enum { LOCAL = 60, SSO = 50, OTHER = 51, ADMIN = 52, HOUR_MS = 3600 * 1000 };

static const char definition[] =
    "document: { dsl: '1.0.3', namespace: default, name: one, version: '1.0.0' }\n"
    "do:\n"
    "  - work: { call: a.work, with: { n: 1 } }\n";

static struct single *single;
static uint64_t attachments[UINT8_MAX + 1];
static uint8_t request_count;

static enum pawl_error ask(uint8_t caller, enum request_kind kind, const void *body)
{
    single->answers[1] = (struct single_answer){.error = PAWL_E_TIMEOUT};
    single_request(single, caller, attachments[caller], 1, ++request_count, kind,
                   request_rule((uint8_t)kind)->schema, body);
    return single->answers[1].error;
}

struct wish {
    const char *name, *can, *group;
    uint8_t key, key_tail, subject; /* subject 0: as the key */
    uint8_t scoped;                 /* a key; 0: none */
    uint64_t life_ms;
};

static enum pawl_error submit(uint8_t caller, enum request_kind kind, struct wish wish)
{
    struct arena arena = {0};
    const uint8_t key[KEY_BYTES] = {wish.key, [KEY_BYTES - 1] = wish.key_tail};
    const uint8_t subject[SUBJECT_BYTES] = {wish.subject != 0 ? wish.subject : wish.key};
    const uint8_t scoped[KEY_BYTES] = {wish.scoped};
    struct bytes group = bytes_string(wish.group);
    struct msg_credential message = {.name = bytes_string(wish.name),
                                     .key = bytes_of(key, sizeof key),
                                     .kind = CREDENTIAL_PERSON,
                                     .scoped_key =
                                         bytes_of(scoped, wish.scoped != 0 ? KEY_BYTES : 0),
                                     .life_ms = wish.life_ms,
                                     .groups = {&group, wish.group != NULL},
                                     .subject = bytes_of(subject, sizeof subject)};
    enum pawl_error error = rights_parse(wish.can != NULL ? wish.can : "start", bytes_of(NULL, 0),
                                         &arena, &message.rights, NULL);
    if (error == PAWL_OK)
        error = ask(caller, kind, &message);
    arena_done(&arena);
    return error;
}

#define CREATE(...)        submit(LOCAL, REQUEST_CREDENTIAL, (struct wish){.name = __VA_ARGS__})
#define ISSUE_BY(who, ...) submit(who, REQUEST_ISSUE, (struct wish){.name = __VA_ARGS__})
#define ISSUE(...)         ISSUE_BY(SSO, __VA_ARGS__, .life_ms = HOUR_MS)

static enum pawl_error administer(enum request_kind kind, const char *name)
{
    return ask(LOCAL, kind, &(struct msg_revoke){.name = bytes_string(name)});
}

/* `type` is NULL for a client that is no worker. */
static enum pawl_error attach(uint8_t number, const char *type)
{
    const uint8_t key[KEY_BYTES] = {number};
    single_meet(single, number, bytes_of(key, sizeof key));
    if (type != NULL)
        single_attach_worker(single, number, number, ++attachments[number], type);
    else
        single_attach(single, number, number, ++attachments[number]);
    return single->attached;
}

static const struct credential_row *known(uint8_t number)
{
    const uint8_t key[KEY_BYTES] = {number};
    return credentials_find(&single->replica->partition, key, true);
}

static enum pawl_error start(uint8_t caller)
{
    return ask(caller, REQUEST_START, &(struct msg_start){.definition = BYTES_LITERAL("one")});
}

static void issuer_create(uint8_t number, const char *name, const char *can)
{
    assert_int_equal(CREATE(name, .can = can, .key = number, .group = "shop-*"), PAWL_OK);
    assert_int_equal(attach(number, NULL), PAWL_OK);
}

/* Returns the number of rows once all are flushed. */
static uint64_t row_count(enum row_table table)
{
    const struct rows_port rows = rows_map_port(single->rows);
    struct rows_snapshot *snapshot;
    struct rows_sum sums[TABLE_COUNT];
    for (int i = 0; i < 10; i++)
        single_sleep(single, 1000000);
    assert_int_equal(rows.snapshot_open(rows.self, 0, &snapshot), PAWL_OK);
    assert_int_equal(rows.sums(rows.self, snapshot, sums), PAWL_OK);
    rows.snapshot_close(rows.self, snapshot);
    return sums[table].count;
}

static int begin(void **state)
{
    (void)state;
    memset(attachments, 0, sizeof attachments);
    request_count = 1;
    single = malloc(sizeof *single);
    assert_non_null(single);
    single_begin(single);
    single_deploy(single, 1, definition);
    single_attach(single, LOCAL, LOCAL, ++attachments[LOCAL]);
    issuer_create(SSO, "sso", "issue:sso:*,start,control,work,shop*/read,serve:a.*");
    return 0;
}

static int end(void **state)
{
    (void)state;
    single_end(single);
    free(single);
    return 0;
}

static void test_an_issuer_grants_only_what_it_was_given(void **state)
{
    static const char *const beyond[] = {
        "admin",   "deploy",    "*/start",       "sho*/read",   "start,read",
        "serve:*", "serve:b.x", "lab/serve:a.x", "issue:sso:*", "issue:sso:a:*"};
    (void)state;
    for (size_t i = 0; i < sizeof beyond / sizeof beyond[0]; i++)
        assert_int_equal(ISSUE("sso:a", .key = 1, .can = beyond[i]), PAWL_E_FORBIDDEN);
    assert_int_equal(ISSUE("sso:a", .key = 1, .group = "finance"), PAWL_E_FORBIDDEN);
    assert_int_equal(ISSUE("ssoa", .key = 1), PAWL_E_FORBIDDEN);
    assert_int_equal(ISSUE_BY(SSO, "sso:a", .key = 1), PAWL_E_INVALID);
    assert_int_equal(ISSUE_BY(SSO, "sso:a", .key = 1, .life_ms = ISSUED_LIFE_MS_MAX + 1),
                     PAWL_E_INVALID);
    assert_int_equal(ISSUE_BY(LOCAL, "sso:a", .key = 1, .life_ms = 1000), PAWL_E_FORBIDDEN);
    assert_int_equal(submit(SSO, REQUEST_CREDENTIAL, (struct wish){.name = "x", .key = 1}),
                     PAWL_E_FORBIDDEN);
    assert_null(known(1));
    assert_int_equal(
        ISSUE("sso:a", .key = 1, .can = "start,shop-eu*/read,serve:a.b*", .group = "shop-eu"),
        PAWL_OK);
    assert_int_equal(attach(1, NULL), PAWL_OK);
    assert_int_equal(start(1), PAWL_OK);
}

static void test_an_administrator_that_issues_cannot_pass_on_issue(void **state)
{
    (void)state;
    issuer_create(OTHER, "other", "issue:other:*,admin");
    assert_int_equal(ISSUE_BY(OTHER, "other:a", .key = 1, .can = "issue:other:*", .life_ms = 1000),
                     PAWL_E_FORBIDDEN);
    assert_int_equal(ISSUE_BY(OTHER, "other:a", .key = 1, .can = "admin", .life_ms = 1000),
                     PAWL_OK);
}

static void test_an_issuer_cannot_take_a_name_or_a_key(void **state)
{
    (void)state;
    assert_int_equal(CREATE("admin", .key = ADMIN, .can = "admin"), PAWL_OK);
    issuer_create(OTHER, "other", "issue:sso:*,issue:other:*,start");
    assert_int_equal(ISSUE("sso:a", .key = 1), PAWL_OK);
    assert_int_equal(ISSUE_BY(OTHER, "other:b", .key = 2, .life_ms = HOUR_MS), PAWL_OK);

    assert_int_equal(ISSUE("sso:x", .key = ADMIN), PAWL_E_EXISTS);
    assert_int_equal(ISSUE("sso:x", .key = ADMIN, .key_tail = 1), PAWL_E_EXISTS);
    assert_int_equal(ISSUE("sso:x", .key = 2), PAWL_E_EXISTS);
    assert_int_equal(ISSUE("sso:x", .key = 1, .key_tail = 1, .subject = 9), PAWL_E_EXISTS);
    assert_int_equal(ISSUE("sso:a", .key = 3), PAWL_E_EXISTS);
    assert_string_equal(single->detail, "cannot issue \"sso:a\": another subject holds the name");
    assert_int_equal(ISSUE_BY(OTHER, "sso:a", .key = 1, .life_ms = HOUR_MS), PAWL_E_EXISTS);
    assert_int_equal(ISSUE_BY(OTHER, "sso:a", .key = 3, .subject = 1, .life_ms = 9), PAWL_E_EXISTS);
    assert_true(bytes_equal(known(ADMIN)->name, BYTES_LITERAL("admin")));
    assert_true(bytes_equal(known(1)->created_by, BYTES_LITERAL("sso")));
    assert_true(bytes_equal(known(2)->name, BYTES_LITERAL("other:b")));
}

static void test_ordinary_names_and_keys_stay_apart_from_issued_ones(void **state)
{
    (void)state;
    assert_int_equal(ISSUE("sso:a", .key = 1), PAWL_OK);
    assert_int_equal(CREATE("sso:b", .key = 2), PAWL_E_EXISTS);
    assert_int_equal(CREATE("b", .key = 1, .key_tail = 1), PAWL_E_EXISTS);
    assert_int_equal(CREATE("ops:b", .key = 2), PAWL_OK);
    assert_int_equal(CREATE("c", .key = 3, .can = "issue:ops:*"), PAWL_E_EXISTS);
    assert_int_equal(CREATE("own:c", .key = 3, .can = "issue:own:*"), PAWL_E_EXISTS);
    assert_int_equal(CREATE("c", .key = 3, .can = "issue:*"), PAWL_E_INVALID);
    assert_int_equal(CREATE("c", .key = 3, .can = "issue:loc*"), PAWL_E_INVALID);
    assert_int_equal(administer(REQUEST_REVOKE, "sso"), PAWL_OK);
    assert_int_equal(CREATE("sso:a", .key = 3), PAWL_E_EXISTS);
}

static void test_extending_disturbs_nothing_and_only_a_change_is_audited(void **state)
{
    const struct credentials *credentials = &single->replica->partition.credentials;
    const uint64_t audited = row_count(TABLE_AUDIT), change_count = credentials->change_count;
    (void)state;
    assert_int_equal(attach(SSO, NULL), PAWL_OK); /* its session has expired meanwhile */
    assert_int_equal(ISSUE("sso:a", .key = 1, .can = "start,serve:a.*"), PAWL_OK);
    assert_int_equal(attach(1, "a.work"), PAWL_OK);
    const uint64_t expires_us = known(1)->expires_us;
    assert_int_equal(ISSUE_BY(SSO, "sso:a", .key = 1, .can = "serve:a.*,start", .life_ms = 1),
                     PAWL_OK);
    assert_int_equal(known(1)->expires_us, expires_us);
    assert_int_equal(ISSUE("sso:renamed", .key = 1, .can = "start,serve:a.*"), PAWL_OK);
    assert_true(known(1)->expires_us > expires_us);
    assert_true(bytes_equal(known(1)->name, BYTES_LITERAL("sso:a")));
    assert_int_equal(credentials->change_count, change_count);
    assert_int_equal(start(1), PAWL_OK);
    assert_int_equal(single->handouts.count, 1);
    assert_int_equal(row_count(TABLE_AUDIT), audited);
    assert_int_equal(attach(SSO, NULL), PAWL_OK);
    assert_int_equal(ISSUE("sso:a", .key = 1, .can = "start,serve:a.*", .group = "shop-x"),
                     PAWL_OK);
    assert_int_equal(ISSUE("sso:a", .key = 1, .can = "start", .group = "shop-x"), PAWL_OK);
    assert_int_equal(row_count(TABLE_AUDIT), audited + 2);
}

static void test_a_lost_permission_applies_to_an_attached_worker(void **state)
{
    (void)state;
    assert_int_equal(ISSUE("sso:a", .key = 1, .can = "start,serve:a.*"), PAWL_OK);
    assert_int_equal(attach(1, "a.work"), PAWL_OK);
    assert_int_equal(ISSUE("sso:a", .key = 1, .can = "start,serve:a.other"), PAWL_OK);
    assert_int_equal(start(LOCAL), PAWL_OK);
    assert_int_equal(single->handouts.count, 0);
}

static void test_a_new_key_of_a_subject_replaces_the_old_one(void **state)
{
    (void)state;
    assert_int_equal(ISSUE("sso:a", .key = 1), PAWL_OK);
    assert_int_equal(attach(1, NULL), PAWL_OK);
    assert_int_equal(ISSUE("sso:a", .key = 2, .subject = 1), PAWL_OK);
    assert_int_equal(single->closed, 1);
    assert_null(known(1));
    assert_non_null(known(2));
}

static void test_deleting_blocks_the_name_and_the_subject(void **state)
{
    (void)state;
    assert_int_equal(ISSUE("sso:a", .key = 1), PAWL_OK);
    assert_int_equal(attach(1, NULL), PAWL_OK);
    assert_int_equal(administer(REQUEST_REVOKE, "sso:a"), PAWL_OK);
    assert_int_equal(single->closed, 1);
    assert_int_equal(administer(REQUEST_REVOKE, "sso:absent"), PAWL_OK);
    assert_int_equal(administer(REQUEST_REVOKE, "absent"), PAWL_E_NOT_FOUND);
    assert_int_equal(ISSUE("sso:a", .key = 1), PAWL_E_CONFLICT);
    assert_int_equal(ISSUE("sso:renamed", .key = 2, .subject = 1), PAWL_E_CONFLICT);
    assert_int_equal(ISSUE("sso:absent", .key = 3), PAWL_E_CONFLICT);
    assert_int_equal(
        ask(SSO, REQUEST_NAME_UNBLOCK, &(struct msg_revoke){.name = BYTES_LITERAL("sso:a")}),
        PAWL_E_FORBIDDEN);
    assert_int_equal(administer(REQUEST_NAME_UNBLOCK, "sso"), PAWL_E_NOT_FOUND);
    assert_int_equal(administer(REQUEST_NAME_UNBLOCK, "sso:a"), PAWL_OK);
    assert_int_equal(administer(REQUEST_NAME_UNBLOCK, "sso:absent"), PAWL_OK);
    assert_int_equal(ISSUE("sso:a", .key = 1), PAWL_OK);
    assert_int_equal(ISSUE("sso:absent", .key = 3), PAWL_OK);
}

static void test_issued_credentials_end_with_their_issuer(void **state)
{
    (void)state;
    assert_int_equal(ISSUE("sso:a", .key = 1, .can = "serve:a.*"), PAWL_OK);
    assert_int_equal(attach(1, "a.work"), PAWL_OK);
    assert_int_equal(administer(REQUEST_REVOKE, "sso"), PAWL_OK);
    assert_int_equal(start(LOCAL), PAWL_OK);
    assert_int_equal(single->handouts.count, 0);
    assert_null(known(1));

    issuer_create(SSO, "sso", "issue:sso:*,start"); /* the same key, with fewer permissions */
    assert_null(known(1));
    issuer_create(OTHER, "other", "issue:sso:*,start");
    assert_int_equal(ISSUE_BY(OTHER, "sso:a", .key = 2, .life_ms = HOUR_MS), PAWL_E_EXISTS);
    assert_int_equal(ISSUE_BY(OTHER, "sso:a", .key = 1, .life_ms = HOUR_MS), PAWL_OK);
    assert_non_null(known(1));
}

static enum pawl_error extend(const char *name, const char *can, uint8_t key, const char *group)
{
    return submit(LOCAL, REQUEST_CREDENTIAL_EXTEND,
                  (struct wish){.name = name, .can = can, .key = key, .group = group});
}

static void test_an_issuer_that_gains_a_permission_keeps_what_it_issued(void **state)
{
    static const char *const fewer[] = {"start,read,deploy", "issue:lab:*,read,deploy",
                                        "issue:lab:*,start,deploy"};
    const char *more = "deploy,issue:lab:*,start,read";
    (void)state;
    issuer_create(OTHER, "old", "issue:lab:*,start,read");
    assert_int_equal(ISSUE_BY(OTHER, "lab:a", .key = 1, .life_ms = HOUR_MS), PAWL_OK);

    for (size_t i = 0; i < sizeof fewer / sizeof fewer[0]; i++)
        assert_int_not_equal(extend("new", fewer[i], OTHER, "shop-*"), PAWL_OK);
    assert_int_equal(extend("new", more, OTHER, "other"), PAWL_E_CONFLICT);
    assert_int_equal(extend("new", more, 9, "shop-*"), PAWL_E_NOT_FOUND);
    assert_int_equal(extend("sso", more, OTHER, "shop-*"), PAWL_E_EXISTS);
    assert_int_equal(extend("sso:x", more, OTHER, "shop-*"), PAWL_E_EXISTS);
    assert_int_equal(ISSUE_BY(OTHER, "lab:b", .key = 2, .can = "deploy", .life_ms = HOUR_MS),
                     PAWL_E_FORBIDDEN);

    for (int repetition = 0; repetition < 2; repetition++)
        assert_int_equal(extend("new", more, OTHER, "shop-*"), PAWL_OK);
    assert_non_null(known(1));
    assert_int_equal(ISSUE_BY(OTHER, "lab:b", .key = 2, .can = "deploy", .life_ms = HOUR_MS),
                     PAWL_OK);
    assert_int_equal(administer(REQUEST_REVOKE, "old"), PAWL_E_NOT_FOUND);
    assert_int_equal(administer(REQUEST_REVOKE, "new"), PAWL_OK);
    assert_null(known(1));
}

/* Returns the version in the answer, or -1 after a conflict. */
static int64_t record_ask(uint64_t version, struct bytes value, struct bytes expected)
{
    int64_t answered = -1;
    if (ask(LOCAL, REQUEST_SERVE_RECORD,
            &(struct msg_serve_record){.version = version, .value = value}) == PAWL_E_CONFLICT)
        return -1;

    const struct bytes answer = bytes_of(single->value, single->value_size);
    assert_true(bytes_equal(value_map_part(answer, BYTES_LITERAL("value")), expected));
    assert_true(value_integer(value_map_part(answer, BYTES_LITERAL("version")), &answered));
    return answered;
}

static void test_the_record_of_pawl_serve_is_replaced_only_from_its_version(void **state)
{
    const struct bytes none = {0}, one = BYTES_LITERAL("\x01"), two = BYTES_LITERAL("\x02");
    (void)state;
    assert_int_equal(record_ask(0, none, value_null), 0);
    assert_int_equal(record_ask(1, one, none), -1);
    assert_int_equal(record_ask(0, one, one), 1);
    assert_int_equal(record_ask(0, one, one), 1); /* a repetition */
    assert_int_equal(record_ask(0, two, none), -1);
    assert_int_equal(record_ask(1, two, two), 2);
    assert_int_equal(record_ask(0, none, two), 2);
}

static void test_a_worker_gets_nothing_once_its_credential_has_expired(void **state)
{
    (void)state;
    assert_int_equal(ISSUE_BY(SSO, "sso:a", .key = 1, .can = "serve:a.*", .life_ms = 500), PAWL_OK);
    assert_int_equal(attach(1, "a.work"), PAWL_OK);
    single->now_us += 600000;
    assert_int_equal(start(LOCAL), PAWL_OK);
    assert_int_equal(single->handouts.count, 0);
    assert_int_equal(single->closed, 1);
}

static void receipt_store(uint8_t caller)
{
    const struct msg_receipt receipt = {.namespace_name = BYTES_LITERAL("default"),
                                        .answer = BYTES_LITERAL("\x80")};
    assert_int_equal(attach(caller, NULL), PAWL_OK);
    assert_int_equal(ask(caller, REQUEST_RECEIPT, &receipt), PAWL_OK);
}

static void test_an_issued_credential_leaves_no_row_behind(void **state)
{
    (void)state;
    receipt_store(SSO);
    const uint64_t credentials = row_count(TABLE_CREDENTIAL), metas = row_count(TABLE_META),
                   timers = row_count(TABLE_TIMER);
    assert_int_equal(attach(SSO, NULL), PAWL_OK);
    for (uint64_t life_ms = 1000; life_ms <= 15000; life_ms += 7000)
        assert_int_equal(ISSUE_BY(SSO, "sso:a", .key = 1, .can = "control", .life_ms = life_ms),
                         PAWL_OK);
    receipt_store(1);
    assert_int_equal(row_count(TABLE_META), metas + 1);
    assert_int_equal(row_count(TABLE_CREDENTIAL), credentials);
    assert_int_equal(row_count(TABLE_META), metas);
    assert_int_equal(row_count(TABLE_TIMER), timers + 1); /* that of the receipt */
}

static void test_an_ordinary_credential_leaves_no_receipt_counter_behind(void **state)
{
    (void)state;
    receipt_store(SSO);
    assert_int_equal(CREATE("deleted", .key = 1, .can = "control"), PAWL_OK);
    assert_int_equal(CREATE("expired", .key = 2, .can = "control", .life_ms = 5000), PAWL_OK);
    receipt_store(1);
    receipt_store(2);
    const uint64_t metas = row_count(TABLE_META);
    single_attach(single, LOCAL, LOCAL, ++attachments[LOCAL]);
    assert_int_equal(administer(REQUEST_REVOKE, "deleted"), PAWL_OK);
    assert_int_equal(row_count(TABLE_META), metas - 1);
    single_attach(single, LOCAL, LOCAL, ++attachments[LOCAL]);
    assert_int_equal(CREATE("next", .key = 3), PAWL_OK); /* deletes the expired credentials */
    assert_int_equal(row_count(TABLE_META), metas - 2);
}

static void test_issued_credentials_have_their_own_limit(void **state)
{
    struct partition *partition = &single->replica->partition;
    struct arena arena = {0};
    uint8_t count[8];
    (void)state;
    be64_put(count, ISSUED_MAX - 1);
    const struct row_write write = {.table = TABLE_CREDENTIAL,
                                    .key = issued_key(&arena, ISSUED_COUNT, bytes_of(NULL, 0)),
                                    .value = bytes_of(count, sizeof count)};
    assert_int_equal(
        memory_write(partition->memory, partition->window.applied_index + 1, &write, 1), PAWL_OK);
    assert_int_equal(ISSUE("sso:a", .key = 1), PAWL_OK);
    assert_int_equal(ISSUE("sso:b", .key = 2), PAWL_E_LIMIT);
    assert_int_equal(ISSUE("sso:a", .key = 3, .subject = 1), PAWL_OK);
    assert_int_equal(CREATE("b", .key = 2), PAWL_OK);
    assert_int_equal(ISSUE("sso:a", .key = 3, .subject = 1, .scoped = 4), PAWL_OK);
    assert_int_equal(ISSUE("sso:a", .key = 3, .subject = 1, .scoped = 5), PAWL_E_LIMIT);
    arena_done(&arena);
}

static void test_scoped_credentials_keep_their_permissions_and_end_together(void **state)
{
    (void)state;
    assert_int_equal(ISSUE("sso:a", .key = 1, .scoped = 2), PAWL_OK);
    assert_null(known(1));
    assert_int_equal(ISSUE("sso:a", .key = 1, .can = "work"), PAWL_OK);
    assert_int_equal(ISSUE("sso:renamed", .key = 1, .scoped = 3, .can = "control"), PAWL_OK);
    for (uint8_t key = 1; key <= 3; key++) {
        assert_true(bytes_equal(known(key)->name, BYTES_LITERAL("sso:a")));
        assert_int_equal(attach(key, NULL), PAWL_OK);
        assert_int_equal(start(key), key == 2 ? PAWL_OK : PAWL_E_FORBIDDEN);
    }
    assert_int_equal(administer(REQUEST_REVOKE, "sso:renamed"), PAWL_OK);
    assert_int_equal(ISSUE("sso:renamed", .key = 1), PAWL_E_CONFLICT);
    assert_int_equal(administer(REQUEST_REVOKE, "sso:a"), PAWL_OK);
    assert_true(known(1) == NULL && known(2) == NULL && known(3) == NULL);
    assert_int_equal(ISSUE("sso:b", .key = 1, .scoped = 4), PAWL_E_CONFLICT);
}

static void test_a_scoped_credential_takes_no_key_and_revives_no_permission(void **state)
{
    static const uint8_t taken[] = {1, 2, 3, SSO};
    (void)state;
    assert_int_equal(ISSUE_BY(SSO, "sso:a", .key = 1, .life_ms = 500), PAWL_OK);
    assert_int_equal(ISSUE("sso:a", .key = 1, .scoped = 2), PAWL_OK);
    for (size_t i = 0; i < sizeof taken; i++)
        assert_int_equal(ISSUE("sso:b", .key = 3, .scoped = taken[i]), PAWL_E_EXISTS);
    assert_int_equal(ISSUE("sso:a", .key = 2, .subject = 1), PAWL_E_EXISTS);
    assert_non_null(known(1));
    single->now_us += 600000;
    assert_int_equal(ISSUE("sso:a", .key = 1, .scoped = 2), PAWL_OK);
    assert_null(known(1));

    assert_int_equal(ISSUE("sso:a", .key = 1, .can = "control"), PAWL_OK);
    assert_int_equal(administer(REQUEST_REVOKE, "sso"), PAWL_OK);
    issuer_create(OTHER, "other", "issue:sso:*,start");
    assert_int_equal(ISSUE_BY(OTHER, "sso:a", .key = 1, .scoped = 3, .life_ms = HOUR_MS), PAWL_OK);
    assert_true(known(1) == NULL && known(2) == NULL && known(3) != NULL);
}

static void test_scoped_credentials_are_bounded_and_leave_no_row_behind(void **state)
{
    const uint64_t credentials = row_count(TABLE_CREDENTIAL), timers = row_count(TABLE_TIMER);
    (void)state;
    assert_int_equal(attach(SSO, NULL), PAWL_OK);
    for (uint8_t key = 2; key < 42; key++)
        assert_int_equal(
            ISSUE_BY(SSO, "sso:a", .key = 1, .scoped = key, .life_ms = key % 2 ? 20000 : 30000),
            PAWL_OK);
    for (uint8_t key = 2; key < 42; key++)
        assert_int_equal(known(key) != NULL, key >= 42 - SCOPED_MAX);
    for (int i = 0; i < 30; i++)
        single_sleep(single, 1000000);
    assert_int_equal(row_count(TABLE_CREDENTIAL), credentials);
    assert_int_equal(row_count(TABLE_TIMER), timers);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)
    const struct CMUnitTest tests[] = {
        TEST(test_an_issuer_grants_only_what_it_was_given),
        TEST(test_an_administrator_that_issues_cannot_pass_on_issue),
        TEST(test_an_issuer_cannot_take_a_name_or_a_key),
        TEST(test_ordinary_names_and_keys_stay_apart_from_issued_ones),
        TEST(test_extending_disturbs_nothing_and_only_a_change_is_audited),
        TEST(test_a_lost_permission_applies_to_an_attached_worker),
        TEST(test_a_new_key_of_a_subject_replaces_the_old_one),
        TEST(test_deleting_blocks_the_name_and_the_subject),
        TEST(test_issued_credentials_end_with_their_issuer),
        TEST(test_an_issuer_that_gains_a_permission_keeps_what_it_issued),
        TEST(test_the_record_of_pawl_serve_is_replaced_only_from_its_version),
        TEST(test_a_worker_gets_nothing_once_its_credential_has_expired),
        TEST(test_an_issued_credential_leaves_no_row_behind),
        TEST(test_an_ordinary_credential_leaves_no_receipt_counter_behind),
        TEST(test_issued_credentials_have_their_own_limit),
        TEST(test_scoped_credentials_keep_their_permissions_and_end_together),
        TEST(test_a_scoped_credential_takes_no_key_and_revives_no_permission),
        TEST(test_scoped_credentials_are_bounded_and_leave_no_row_behind),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
