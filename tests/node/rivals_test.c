/* Whom a node calls in search of a second cluster, and what it does with the answers. The wire and
 * the replica are replaced with the linker's --wrap. */
#include <setjmp.h>
#include <sodium.h>
#include <stdarg.h>
#include <stddef.h>
#include <unistd.h>

#include <cmocka.h>

#include "node/rivals/rivalry.h"
#include "node/rivals/rivals.h"
#include "proto/messages/formation.h"
#include "tests/node/store/scratch.h"

#define WRAP(type, name, ...)                                                                      \
    type __wrap_##name(__VA_ARGS__);                                                               \
    type __wrap_##name(__VA_ARGS__)

/* An address is one letter, which is also the number of its member and of its connection. */
struct site {
    struct rivals rivals;
    struct identity identity;
    struct msg_member members[3];
    struct bytes ancestors, founder;
    struct replica_status status;
    bool is_deferred, is_superseded;
};

static struct site own, other;
static bool is_dialled[128], is_closed[128];
static uint64_t reached;
static struct bytes sent;
static struct arena arena;

WRAP(uint64_t, wire_dial, struct wire *wire, struct bytes address, uint64_t tag, uint32_t ms,
     const struct wire_keys *keys)
{
    (void)wire, (void)tag, (void)ms, (void)keys;
    assert_false(is_dialled[address.data[0]]);
    is_dialled[address.data[0]] = true;
    return address.data[0];
}

WRAP(void, wire_close, struct wire *wire, uint64_t connection)
{
    (void)wire;
    is_closed[connection] = true;
}

WRAP(bool, wire_send, struct wire *wire, uint64_t connection, uint8_t type, struct bytes body)
{
    (void)wire, (void)connection, (void)type;
    sent = arena_copy(&arena, body);
    return true;
}

WRAP(bool, peers_reach, struct peers *peers, uint64_t node)
{
    (void)peers;
    return node != 0 && node == reached;
}

WRAP(struct replica_members, replica_members, const struct site *site, struct msg_member *out)
{
    memcpy(out, site->members, sizeof site->members);
    return (struct replica_members){.count = 3, .absent_founder = site->founder};
}

WRAP(struct replica_status, replica_status, const struct site *site)
{
    return site->status;
}

WRAP(struct bytes, replica_ancestors, const struct site *site)
{
    return site->ancestors;
}

WRAP(void, replica_supersede, struct site *site, const char *why)
{
    site->is_superseded = why[0] != '\0';
}

WRAP(void, replica_defer_campaign, struct site *site, bool is_deferred)
{
    site->is_deferred = is_deferred;
}

static struct msg_member member_at(const char *address)
{
    return (struct msg_member){.node = (uint64_t)address[0],
                               .client_address = bytes_of(address, 1)};
}

static void site_init(struct site *site, const char *self, const char *members)
{
    *site =
        (struct site){.identity = {.node = (uint64_t)self[0], .cluster = {{(uint8_t)self[0]}}},
                      .rivals = {.identity = &site->identity, .client_address = bytes_of(self, 1)}};
    crypto_box_keypair(site->identity.key.open.byte, site->identity.key.secret.byte);
    for (size_t i = 0; i < 3; i++) {
        site->members[i] = member_at(members + i);
        site->members[i].votes = members[i] == self[0];
    }
    memset(is_closed, 0, sizeof is_closed);
    reached = 0;
}

static const char *letters_take(bool *flags)
{
    static char letters[27];
    char *end = letters;
    for (int letter = 'a'; letter <= 'z'; flags[letter++] = false)
        if (flags[letter])
            *end++ = (char)letter;
    *end = 0;
    return letters;
}

/* Returns the addresses that are dialled. */
static const char *tick(uint64_t now_ms)
{
    rivals_follow(&own.rivals, (void *)&own);
    rivals_tick(&own.rivals, (void *)&own, (void *)&own, now_ms * 1000);
    return letters_take(is_dialled);
}

static struct wire_event event_of(enum wire_event_kind kind, uint64_t connection)
{
    return (struct wire_event){.kind = kind,
                               .connection = connection,
                               .plane = PLANE_CLIENT,
                               .type = FRAME_PEER_LINEAGE,
                               .body = sent};
}

static void receive(struct wire_event event)
{
    rivals_event(&own.rivals, (void *)&own, &event, 1000000);
}

static bool serve(struct wire_event event)
{
    return rivals_serve(&other.rivals, (void *)&other, &event);
}

/* Returns whether the answer of the other site, which is at the address b, stops this one. */
static bool call_stops(void)
{
    (void)tick(0);
    (void)tick(500);
    rivals_follow(&other.rivals, (void *)&other);

    receive(event_of(WIRE_MET, 'b'));
    assert_false(serve(event_of(WIRE_MET, 1)));
    assert_true(serve(event_of(WIRE_FRAME, 1)));
    own.is_superseded = false;
    receive(event_of(WIRE_FRAME, 'b'));
    return own.is_superseded;
}

static const char *const orders[] = {"bca", "abc", "cab"}; /* b is at the index */

static void test_unreached_members_are_called_until_they_leave(void **state)
{
    (void)state;
    for (size_t i = 0; i < 3; i++) {
        site_init(&own, "a", orders[i]);
        own.founder = BYTES_LITERAL("f");
        assert_string_equal(tick(0), "");
        assert_false(own.is_deferred);
        assert_string_equal(tick(499), "");
        assert_string_equal(tick(500), "bcf");

        const char closed[] = {"bcf"[i], '\0'};
        receive(event_of(WIRE_CLOSED, (uint64_t)closed[0]));
        assert_int_equal(claim_calls_deadline_us(&own.rivals.calls), 1500000);
        assert_string_equal(tick(1500), closed);
        assert_string_equal(letters_take(is_closed), closed);
        assert_string_equal(tick(3499), "");

        own.members[i] = member_at("d");
        reached = 'c';
        assert_string_equal(tick(5000), "f");
        assert_string_equal(letters_take(is_closed), "bcf");
        assert_int_equal(own.rivals.calls.count, 3);
        assert_int_equal(claim_calls_deadline_us(&own.rivals.calls), 5500000);
        own.founder = bytes_of(NULL, 0);
        assert_string_equal(tick(9000), "d");
    }
}

static void test_a_connected_replacement_ends_the_calls_to_its_address(void **state)
{
    (void)state;
    site_init(&own, "a", "abb");
    reached = own.members[2].node = 'z';
    assert_string_equal(tick(0), "");
    assert_string_equal(tick(500), "");
}

static void test_a_campaign_waits_for_one_call_to_a_standby(void **state)
{
    (void)state;
    for (size_t i = 0; i < 3; i++) {
        site_init(&own, "a", orders[i]);
        own.members[i].is_standby = true;
        assert_string_equal(tick(0), "b");
        receive(event_of(WIRE_MET, 'b'));
        (void)tick(2999);
        assert_true(own.is_deferred);

        (void)tick(3000);
        (void)tick(3001);
        assert_false(own.is_deferred);
    }
}

static void test_a_restored_node_first_calls_every_address_of_its_source(void **state)
{
    static const struct formation formation = {.member_count = 3,
                                               .members = {{.client_address = BYTES_INITIAL("x")},
                                                           {.client_address = BYTES_INITIAL("q")},
                                                           {.client_address = BYTES_INITIAL("y")}}};
    (void)state;
    for (size_t i = 0; i < 4; i++) {
        struct msg_member source[3];
        for (size_t k = 0; k < 3; k++)
            source[(i + k) % 3] = member_at(&"apq"[k]);
        site_init(&own, "a", "abc");
        own.rivals.formation = &formation;
        own.rivals.source = (struct source_file){.members = {source, 3}, .started_us = 1};
        assert_string_equal(tick(0), "pqxy");
        assert_true(own.rivals.is_in_place);

        for (size_t k = 0; k < 4; k++) {
            assert_true(own.is_deferred);
            receive(event_of(k == 0 ? WIRE_FRAME : WIRE_CLOSED, (uint64_t)"pqxy"[(i + k) % 4]));
            (void)tick(1);
        }
        assert_false(own.is_deferred);
    }
}

static void test_a_descendant_stops_a_cluster_only_with_the_key_of_its_member(void **state)
{
    (void)state;
    for (size_t i = 0; i < 3; i++) {
        struct id128 ancestors[3] = {{{1}}, {{2}}, {{3}}};
        site_init(&own, "a", orders[i]);
        site_init(&other, "b", "bxy");
        other.ancestors = bytes_of(ancestors, sizeof ancestors);
        own.members[i].key = bytes_of(other.identity.key.open.byte, KEY_BYTES);
        assert_false(call_stops());

        ancestors[i] = own.identity.cluster;
        assert_true(call_stops());

        own.members[(i + 1) % 3].key = own.members[i].key;
        own.members[i].key = bytes_of(own.identity.key.open.byte, KEY_BYTES);
        assert_false(call_stops());
    }
}

static void test_only_a_sole_voter_gives_way_to_a_running_cluster(void **state)
{
    (void)state;
    for (size_t i = 0; i < 3; i++) {
        site_init(&own, "a", orders[i]);
        site_init(&other, "b", orders[i]);
        own.rivals.source.started_us = 5;
        other.status.leader = 'b';
        assert_false(call_stops());
        own.rivals.is_in_place = true;
        assert_true(call_stops());

        own.members[i].votes = 1;
        assert_false(call_stops());
        own.members[i].votes = other.members[i].votes = 0;
        assert_false(call_stops()); /* a learner reports no leader */

        other.rivals.source.started_us = 6;
        assert_false(call_stops());
        other.rivals.source.is_recovered = true;
        assert_true(call_stops());
        other.status.stopped = BYTES_LITERAL("stopped");
        assert_false(call_stops());
    }
}

static void test_each_caller_with_the_cluster_key_gets_one_answer(void **state)
{
    (void)state;
    site_init(&own, "a", "abc");
    site_init(&other, "b", "abc");
    assert_false(call_stops());
    for (uint64_t i = 1; i <= RIVAL_CALLERS_MAX; i++)
        assert_false(serve(event_of(WIRE_MET, i)));
    for (uint64_t i = 1; i <= RIVAL_CALLERS_MAX; i++) {
        assert_true(serve(event_of(WIRE_FRAME, i)));
        assert_false(serve(event_of(WIRE_FRAME, i)));
    }

    struct wire_event met = event_of(WIRE_MET, 'c');
    const uint8_t *last = sent.data;
    met.peer.byte[KEY_BYTES - 1] = 1;
    assert_false(serve(met) || serve(event_of(WIRE_FRAME, 'c')));
    receive(met);
    assert_true(is_closed['c'] && sent.data == last);
}

static void test_the_source_file_keeps_the_first_start_of_its_own_cluster(void **state)
{
    struct scratch scratch;
    struct data_dir dir;
    struct source_file *found = &own.rivals.source;
    (void)state;
    scratch_make(&scratch);
    assert_int_equal(data_dir_open(scratch.path, &dir, NULL), PAWL_OK);
    site_init(&own, "a", "abc");
    const struct source_file source = {
        .cluster = {{'z'}}, .members = {own.members, 3}, .is_recovered = true};
    for (int i = 0; i < 2; i++) { /* without a file, and with that of another cluster */
        assert_int_equal(rivals_open(&own.rivals, &dir, &arena, NULL), PAWL_OK);
        assert_int_equal(found->started_us, 0);
        assert_int_equal(source_file_write(&dir, &source, NULL), PAWL_OK);
    }

    own.identity.cluster = source.cluster;
    assert_int_equal(rivals_open(&own.rivals, &dir, &arena, NULL), PAWL_OK);
    const uint64_t first_us = found->started_us;
    assert_int_equal(rivals_open(&own.rivals, &dir, &arena, NULL), PAWL_OK);
    assert_true(first_us != 0 && found->started_us == first_us);
    assert_true(found->is_recovered && found->members.count == 3);

    assert_int_equal(data_dir_write(&dir, "source", BYTES_LITERAL("x"), NULL), PAWL_OK);
    assert_int_equal(rivals_open(&own.rivals, &dir, &arena, NULL), PAWL_E_CORRUPT);
    assert_int_equal(unlinkat(dir.fd, "source", 0) | unlinkat(dir.fd, "lock", 0), 0);
    data_dir_close(&dir);
    scratch_remove(&scratch);
}

static void test_verdicts_between_generations(void **state)
{
    const struct rivalry_facts placed = {.is_in_place = true}, member = {.is_member = true};
    const struct id128 line[] = {{{2}}, {{1}}};
    struct msg_lineage parent = {.cluster = line[0],
                                 .ancestors = id128_bytes(&line[1]),
                                 .started_us = 9,
                                 .has_leader = true};
    struct msg_lineage child = {.cluster = {{3}},
                                .ancestors = bytes_of(line, sizeof line),
                                .started_us = 5,
                                .has_leader = true};
    (void)state;
    assert_int_equal(rivalry_judge(&parent, &child, placed), RIVALRY_BOTH_SERVE);
    assert_int_equal(rivalry_judge(&child, &parent, placed), RIVALRY_RUNNING);
    assert_int_equal(rivalry_judge(&child, &child, placed), RIVALRY_NONE);

    child.is_recovered = true;
    assert_int_equal(rivalry_judge(&child, &parent, placed), RIVALRY_BOTH_SERVE);
    parent.has_leader = false;
    assert_int_equal(rivalry_judge(&child, &parent, placed), RIVALRY_NONE);
    assert_int_equal(rivalry_judge(&parent, &child, placed), RIVALRY_NONE);

    child.is_stopped = true;
    assert_int_equal(rivalry_judge(&parent, &child, member), RIVALRY_ABANDONED);
    parent.is_stopped = true;
    assert_int_equal(rivalry_judge(&parent, &child, member), RIVALRY_NONE);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_unreached_members_are_called_until_they_leave),
        cmocka_unit_test(test_a_connected_replacement_ends_the_calls_to_its_address),
        cmocka_unit_test(test_a_campaign_waits_for_one_call_to_a_standby),
        cmocka_unit_test(test_a_restored_node_first_calls_every_address_of_its_source),
        cmocka_unit_test(test_a_descendant_stops_a_cluster_only_with_the_key_of_its_member),
        cmocka_unit_test(test_only_a_sole_voter_gives_way_to_a_running_cluster),
        cmocka_unit_test(test_each_caller_with_the_cluster_key_gets_one_answer),
        cmocka_unit_test(test_the_source_file_keeps_the_first_start_of_its_own_cluster),
        cmocka_unit_test(test_verdicts_between_generations),
    };
    const int failures = sodium_init() < 0 || cmocka_run_group_tests(tests, NULL, NULL);
    arena_done(&arena);
    return failures;
}
