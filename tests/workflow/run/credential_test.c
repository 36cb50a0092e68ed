/* Credentials, tokens and the audit trail, as rows have them. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "proto/base/limits.h"
#include "tests/workflow/support/world.h"

struct play {
    struct world world;
    uint64_t request;
};

static int begin(void **state)
{
    static struct play play;
    play = (struct play){.request = 100};
    world_init(&play.world);
    *state = &play;
    return 0;
}

static int end(void **state)
{
    struct play *play = *state;
    world_done(&play->world);
    return 0;
}

static struct bytes key_of(uint8_t number, uint8_t room[KEY_BYTES])
{
    memset(room, number, KEY_BYTES);
    return bytes_of(room, KEY_BYTES);
}

static struct command creation(struct play *play, const char *name, struct bytes key,
                               const struct right *right)
{
    return (struct command){
        .kind = CMD_CREDENTIAL,
        .request = world_id(++play->request),
        .credential = {.name = bytes_string(name),
                       .key = key,
                       .kind = right->verb == VERB_JOIN ? CREDENTIAL_TOKEN : CREDENTIAL_PERSON,
                       .rights = {.elements = (void *)(uintptr_t)right, .count = 1}}};
}

static const struct right reads = {.verb = VERB_READ, .namespace_name = BYTES_INITIAL("shop")};
static const struct right joins = {.verb = VERB_JOIN};

static enum pawl_error create(struct play *play, const char *name, uint8_t key,
                              const struct right *right, uint64_t life_ms)
{
    uint8_t room[KEY_BYTES];
    struct command command = creation(play, name, key_of(key, room), right);
    command.credential.life_ms = life_ms;
    return world_decide(&play->world, &command)->rejection;
}

/* False: there is no such row. */
static bool find(struct play *play, uint8_t key, struct credential_row *row_out)
{
    uint8_t room[KEY_BYTES];
    struct bytes value;
    return world_get(&play->world, TABLE_CREDENTIAL, key_of(key, room), &value) &&
           codec_decode(&schema_credential_row, value, &play->world.lasting, row_out, NULL) ==
               PAWL_OK;
}

static enum pawl_error revoke(struct play *play, const char *name)
{
    const struct command command = {.kind = CMD_REVOKE,
                                    .request = world_id(++play->request),
                                    .revoke = {.name = bytes_string(name)}};
    return world_decide(&play->world, &command)->rejection;
}

static void test_a_name_and_a_key_belong_to_one_credential(void **state)
{
    struct play *play = *state;
    struct credential_row row;
    uint8_t room[KEY_BYTES];
    const struct command first = creation(play, "ann", key_of(1, room), &reads);
    assert_int_equal(world_decide(&play->world, &first)->rejection, PAWL_OK);
    assert_int_equal(world_decide(&play->world, &first)->rejection, PAWL_OK);
    assert_int_equal(play->world.decision.write_count, 0);
    assert_int_equal(create(play, "ann", 2, &reads, 0), PAWL_E_EXISTS);
    assert_int_equal(create(play, "bob", 1, &reads, 0), PAWL_E_EXISTS);
    assert_int_equal(create(play, "bob", 2, &reads, UINT64_MAX), PAWL_E_INVALID);
    assert_true(find(play, 1, &row));
    assert_true(bytes_equal(row.name, BYTES_LITERAL("ann")));
    assert_false(find(play, 2, &row));
}

static void test_a_deleted_name_is_free_again(void **state)
{
    struct play *play = *state;
    struct credential_row row;
    assert_int_equal(create(play, "ann", 1, &reads, 0), PAWL_OK);
    assert_int_equal(revoke(play, "ann"), PAWL_OK);
    assert_int_equal(play->world.decision.writes[0].table, TABLE_CREDENTIAL);
    assert_false(find(play, 1, &row));
    assert_int_equal(revoke(play, "ann"), PAWL_E_NOT_FOUND);
    assert_int_equal(create(play, "ann", 2, &reads, 0), PAWL_OK);
}

static void test_what_has_expired_goes_with_the_next_one(void **state)
{
    struct play *play = *state;
    struct credential_row row;
    assert_int_equal(create(play, "ann", 1, &reads, 1000), PAWL_OK);
    assert_int_equal(create(play, "ann", 2, &reads, 0), PAWL_E_EXISTS);
    play->world.now_us += 1000000;
    assert_true(find(play, 1, &row));
    assert_int_equal(create(play, "ann", 2, &reads, 0), PAWL_OK);
    assert_int_equal(play->world.decision.writes[0].table, TABLE_CREDENTIAL);
    assert_false(find(play, 1, &row));
    assert_true(find(play, 2, &row));
}

static void test_what_is_no_credential_is_refused(void **state)
{
    static const struct right elsewhere = {.verb = VERB_ADMIN,
                                           .namespace_name = BYTES_INITIAL("a")};
    struct play *play = *state;
    uint8_t room[KEY_BYTES];
    struct command wrong[] = {
        creation(play, "", key_of(1, room), &reads),
        creation(play, "ann", bytes_of(room, 8), &reads),
        creation(play, "ann", key_of(1, room), &elsewhere),
        creation(play, "ann", key_of(1, room), &joins),
        creation(play, "ann", key_of(1, room), &reads),
        creation(play, "ann", key_of(1, room), &reads),
    };
    wrong[3].credential.kind = CREDENTIAL_PERSON;
    wrong[4].credential.kind = CREDENTIAL_TOKEN;
    wrong[5].credential.rights.count = 0;
    for (size_t i = 0; i < sizeof wrong / sizeof wrong[0]; i++)
        assert_int_equal(world_decide(&play->world, &wrong[i])->rejection, PAWL_E_INVALID);
    assert_null(world_first(&play->world, TABLE_CREDENTIAL));
}

static void act(struct play *play, uint8_t key, uint64_t joined)
{
    uint8_t room[KEY_BYTES];
    const struct command command = {
        .kind = CMD_ACT,
        .act = {.by = BYTES_LITERAL("ann"),
                .key = key_of(key, room),
                .act = BYTES_LITERAL("node-joined"),
                .joined = joined == 0 ? (struct id128){{0}} : world_id(joined)}};
    assert_int_equal(world_decide(&play->world, &command)->rejection, PAWL_OK);
}

static void test_a_token_is_that_of_the_first_node(void **state)
{
    struct play *play = *state;
    struct credential_row row;
    assert_int_equal(create(play, "token", 1, &joins, 0), PAWL_OK);
    assert_int_equal(create(play, "ann", 2, &reads, 0), PAWL_OK);
    act(play, 1, 7);
    act(play, 1, 8);
    act(play, 2, 9);
    assert_true(find(play, 1, &row));
    assert_true(id128_equal(row.joined, world_id(7)));
    assert_true(find(play, 2, &row));
    assert_true(id128_is_none(row.joined));
}

static void test_the_audit_trail_keeps_the_newest_acts(void **state)
{
    struct play *play = *state;
    struct bytes value;
    play->world.misses_rows = false;
    for (uint64_t i = 0; i < AUDIT_ROWS_MAX + 3; i++)
        act(play, 1, 0);
    struct arena *arena = &play->world.lasting;
    assert_false(world_get(&play->world, TABLE_AUDIT, key_audit(arena, 3), &value));
    assert_true(world_get(&play->world, TABLE_AUDIT, key_audit(arena, 4), &value));
    assert_true(world_get(&play->world, TABLE_AUDIT, key_audit(arena, AUDIT_ROWS_MAX + 3), &value));
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)
    const struct CMUnitTest tests[] = {
        TEST(test_a_name_and_a_key_belong_to_one_credential),
        TEST(test_a_deleted_name_is_free_again),
        TEST(test_what_has_expired_goes_with_the_next_one),
        TEST(test_what_is_no_credential_is_refused),
        TEST(test_a_token_is_that_of_the_first_node),
        TEST(test_the_audit_trail_keeps_the_newest_acts),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
