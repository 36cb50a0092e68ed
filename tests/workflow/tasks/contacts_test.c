/* Users of single sign-on are known between their sessions. */
#include "proto/messages/issued.h"
#include "tests/workflow/tasks/callers.h"

#define DAY_MS (24ull * 3600 * 1000)
#define GROUP  "{\"groups\": [\"finance\"]}"
#define ADA    "{\"users\": [\"sso:ada\"]}"

static struct credential_row *issuer;

static struct bytes filled(char byte, size_t size)
{
    return bytes_of(memset(arena_room(&driven.lasting, size), byte, size), size);
}

static struct command creation(const struct credential_row *row, char key)
{
    return (struct command){.kind = CMD_CREDENTIAL,
                            .credential = {.name = row->name,
                                           .key = filled(key, KEY_BYTES),
                                           .kind = row->kind,
                                           .rights = row->rights,
                                           .groups = row->groups}};
}

static void prepare(void)
{
    issuer = caller("sso", "issue:sso:*,*/work,request,read", "*");
    issuer->kind = CREDENTIAL_SERVICE;
    issuer->key = filled('i', KEY_BYTES);
    issuer->created_us = driven.now_us;
    assert_int_equal(decide_as(NULL, creation(issuer, 'i')), PAWL_OK);

    driver_deploy(
        DRIVER_HEAD("find", "1.0.0", "") "do: [ find: { call: pawl.people, with: { users: '${ "
                                         ".users // [] }', groups: '${ .groups // [] }' } } ]");
}

/* `can` is NULL if no rule matches. */
static void log_in(const char *name, char subject, const char *can, const char *group)
{
    struct command command = creation(caller(name, can != NULL ? can : "read", group), subject);
    command.verb = VERB_ISSUE;
    command.credential.subject = filled(subject, SUBJECT_BYTES);
    command.credential.email = BYTES_LITERAL("someone@example.com");
    command.credential.life_ms = DAY_MS / 3;
    if (can == NULL)
        command.credential.rights.count = 0;
    assert_int_equal(decide_as(issuer, command), PAWL_OK);
}

static void log_in_yesterday(const char *name, char subject, const char *can, const char *group)
{
    log_in(name, subject, can, group);
    driver_advance_ms(DAY_MS);
}

static void name_delete(const char *name)
{
    const struct command command = {.kind = CMD_REVOKE, .revoke = {.name = bytes_string(name)}};
    assert_int_equal(decide_as(NULL, command), PAWL_OK);
}

static const char *found(const char *input)
{
    driver_start("find", "find", input);
    return driver_show("find", ".output | map(.name)");
}

static void test_a_person_is_found_for_180_days_and_leaves_no_row(void **state)
{
    (void)state;
    prepare();
    log_in_yesterday("sso:ada", 'a', "work", "finance");
    log_in("sso:ada", 'a', "work", "finance");
    assert_string_equal(found(GROUP), "[\"sso:ada\"]");

    driver_advance_ms(180 * DAY_MS - 1000);
    assert_string_equal(found(GROUP), "[\"sso:ada\"]");
    assert_string_equal(found(ADA), "[\"sso:ada\"]");

    driver_advance_ms(2000);
    assert_string_equal(found(ADA), "[]");
    name_delete("sso");
    assert_null(world_first(&driven, TABLE_CREDENTIAL));
}

static void test_the_latest_login_decides(void **state)
{
    (void)state;
    prepare();
    log_in_yesterday("sso:byron", 'a', "work", "finance");
    log_in_yesterday("sso:ada", 'a', "work", "finance");
    assert_string_equal(found(GROUP), "[\"sso:ada\"]");

    /* The name passes to another person, who can only submit requests. */
    log_in_yesterday("sso:ada", 'b', "request", "finance");
    log_in_yesterday("sso:king", 'a', "work", "legal");
    assert_string_equal(found(GROUP), "[]");
    assert_string_equal(found(ADA), "[\"sso:ada\"]");

    static const char *const others[] = {"bank/work", "read", NULL};
    for (size_t i = 0; i < sizeof others / sizeof others[0]; i++) {
        log_in_yesterday("sso:ada", 'b', "work", "finance");
        log_in_yesterday("sso:ada", 'b', others[i], NULL);
        assert_string_equal(found(ADA), "[]");
    }
}

static void test_a_contact_ends_with_its_name_or_its_issuer(void **state)
{
    (void)state;
    prepare();
    log_in_yesterday("sso:ada", 'a', "work", "finance");
    log_in_yesterday("sso:bob", 'b', "work", "finance");
    log_in("sso:cy", 'c', "work", "finance");

    name_delete("sso:ada");
    assert_string_equal(found(GROUP), "[\"sso:bob\",\"sso:cy\"]");
    name_delete("sso");
    assert_string_equal(found(GROUP), "[]");
}

static void test_a_task_reaches_a_signed_out_person(void **state)
{
    (void)state;
    const struct msg_tasks asked = {.namespace_name = space,
                                    .viewer = task_viewer_of(caller("root", "admin", NULL))};
    prepare();
    driver_deploy(DRIVER_HEAD(
        "ask", "1.0.0",
        "") "do: [ ask: { call: pawl.human, with: { title: Pay, groups: [ finance ] } } ]");
    driver_start("ask", "ask", "{}");

    log_in_yesterday("sso:ada", 'a', "work", "finance");
    assert_string_equal(
        driver_ask(REQUEST_OPEN_TASKS, &schema_tasks, &asked, "[.tasks[].unreachable]"), "[null]");
}

static void test_a_login_succeeds_without_space_for_its_contact(void **state)
{
    (void)state;
    prepare();
    uint8_t total[8];
    be64_put(total, ISSUED_MAX);
    world_put(&driven, TABLE_CREDENTIAL,
              issued_key(&driven.lasting, ISSUED_TOTAL, bytes_of(NULL, 0)),
              bytes_of(total, sizeof total));

    log_in("sso:ada", 'a', "work", "finance");
    assert_string_equal(found(ADA), "[\"sso:ada\"]");
    driver_advance_ms(DAY_MS);
    assert_string_equal(found(ADA), "[]");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_a_person_is_found_for_180_days_and_leaves_no_row),
        TEST(test_the_latest_login_decides),
        TEST(test_a_contact_ends_with_its_name_or_its_issuer),
        TEST(test_a_task_reaches_a_signed_out_person),
        TEST(test_a_login_succeeds_without_space_for_its_contact),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
