#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>
#include <poll.h>
#include <time.h>

#include "node/cluster/peers.h"
#include "proto/messages/peer_messages.h"

enum { TAG_LISTENER = 1, TAG_DIAL = 2, SILENT_COUNT = 200, PATIENCE_S = 30, TICK_US = 10000 };

/* Node 1 with its peers, and a stranger's wire that dials it. */
struct pair {
    struct wire *node, *stranger, *listener; /* the last one only where node 2 is dialled */
    struct msg_member members[2];
    struct peers *peers;
    char address[32];
    uint64_t now_us;
    uint64_t older;   /* a connection of the stranger */
    struct list told; /* what his hellos say of members */
    size_t accepted_count, hello_count, heard_count, older_closed_count;
    size_t dialled_count, dial_closed_count, lost_count;
};

/* A node's key is its number over and over. */
static struct wire_keys keys_of(uint64_t node)
{
    struct noise_key secret;
    memset(&secret, (int)node, sizeof secret);
    return (struct wire_keys){.plane = PLANE_PEER, .self = noise_keys_of(&secret)};
}

static struct bytes open_key(uint64_t node)
{
    static struct noise_key keys[10];
    keys[node] = keys_of(node).self.open;
    return bytes_of(keys[node].byte, sizeof keys[node].byte);
}

static void meet_as(struct wire *wire, uint64_t node)
{
    const struct wire_keys keys = keys_of(node);
    assert_true(wire_meet(wire, &keys));
}

static int begin(void **state)
{
    static const struct wire_options options;
    struct pair *pair = calloc(1, sizeof *pair);
    uint16_t port;
    assert_non_null(pair);
    assert_int_equal(wire_new(&options, &pair->node, NULL), PAWL_OK);
    assert_int_equal(wire_new(&options, &pair->stranger, NULL), PAWL_OK);
    assert_int_equal(wire_listen(pair->node, "127.0.0.1:0", TAG_LISTENER, &port, NULL), PAWL_OK);
    snprintf(pair->address, sizeof pair->address, "127.0.0.1:%u", (unsigned)port);
    for (uint64_t i = 0; i < 2; i++)
        pair->members[i] = (struct msg_member){.node = i + 1,
                                               .peer_address = bytes_string(pair->address),
                                               .key = open_key(i + 1),
                                               .votes = MEMBER_VOTES};
    const struct peers_self self = {.cluster = {{7}}, .node = 1, .keys = keys_of(1)};
    meet_as(pair->node, 1);
    pair->peers = peers_new(pair->node, &self, TAG_DIAL);
    assert_non_null(pair->peers);
    peers_set(pair->peers, pair->members, 2, 0, 0);
    *state = pair;
    return 0;
}

static int end(void **state)
{
    struct pair *pair = *state;
    wire_free(pair->stranger);
    if (pair->listener != NULL)
        wire_free(pair->listener);
    wire_free(pair->node);
    peers_free(pair->peers);
    free(pair);
    return 0;
}

static void take(struct pair *pair)
{
    const struct wire_event *events;
    size_t count = wire_take(pair->node, &events);
    for (size_t i = 0; i < count; i++) {
        uint64_t node = 0;
        pair->accepted_count += events[i].kind == WIRE_ACCEPTED;
        pair->dialled_count += events[i].kind == WIRE_DIALLED;
        pair->dial_closed_count += events[i].kind == WIRE_CLOSED && events[i].tag == TAG_DIAL;
        const enum peers_news news = peers_event(pair->peers, &events[i], ++pair->now_us, &node);
        pair->heard_count += news == PEERS_FRAME && node == 2 && events[i].type == FRAME_PEER_RAFT;
        pair->lost_count += news == PEERS_LOST && node == 2;
    }
    if (pair->listener != NULL || pair->dialled_count > 0)
        peers_tick(pair->peers, pair->now_us += TICK_US);
    wire_flush(pair->node);
    count = wire_take(pair->stranger, &events);
    for (size_t i = 0; i < count; i++) {
        pair->hello_count += events[i].kind == WIRE_FRAME && events[i].type == FRAME_PEER_HELLO;
        pair->older_closed_count +=
            events[i].kind == WIRE_CLOSED && events[i].connection == pair->older;
    }
    wire_flush(pair->stranger);
}

static void wait_for(struct pair *pair, const size_t *counter, size_t wanted)
{
    const time_t deadline = time(NULL) + PATIENCE_S;
    while (*counter < wanted) {
        struct pollfd fds[2] = {{.fd = wire_fd(pair->node), .events = POLLIN},
                                {.fd = wire_fd(pair->stranger), .events = POLLIN}};
        assert_true(time(NULL) < deadline);
        (void)poll(fds, 2, 1000);
        take(pair);
    }
}

static uint64_t dial_with(struct pair *pair, const struct wire_keys *keys)
{
    return wire_dial(pair->stranger, bytes_string(pair->address), TAG_DIAL, 5000, keys);
}

/* As some node, with some key. */
static uint64_t dial_by(struct pair *pair, const struct wire_keys *keys, uint64_t from)
{
    const struct msg_peer_hello hello = {.version_min = PROTOCOL_VERSION,
                                         .version_max = PROTOCOL_VERSION,
                                         .cluster = {{7}},
                                         .from = from,
                                         .to = 1,
                                         .peer_address = from > 2 ? BYTES_LITERAL("127.0.0.1:1")
                                                                  : (struct bytes){NULL, 0},
                                         .members = pair->told,
                                         .knows = pair->told.count};
    struct buffer frame = {0};
    const uint64_t connection = dial_with(pair, keys);
    codec_encode(&schema_peer_hello, &hello, &frame);
    assert_true(wire_send(pair->stranger, connection, FRAME_PEER_HELLO, buffer_bytes(&frame)));
    buffer_done(&frame);
    return connection;
}

static uint64_t dial_as_node_2(struct pair *pair)
{
    const struct wire_keys keys = keys_of(2);
    return dial_by(pair, &keys, 2);
}

/* It is greeted, or left. */
static void expect_heard(struct pair *pair, uint64_t key, uint64_t from, bool is_heard)
{
    const struct wire_keys keys = keys_of(key);
    const size_t hello_count = pair->hello_count, closed_count = pair->older_closed_count;
    pair->older = dial_by(pair, &keys, from);
    if (is_heard)
        wait_for(pair, &pair->hello_count, hello_count + 1);
    else
        wait_for(pair, &pair->older_closed_count, closed_count + 1);
    assert_int_equal(pair->hello_count, hello_count + is_heard);
}

static void test_peers_strangers_do_not_keep_a_node_out(void **state)
{
    struct pair *pair = *state;
    struct wire_keys keys = keys_of(2);
    keys.prologue.byte[0] = 1; /* a stranger's: he says what he can */
    for (size_t i = 0; i < SILENT_COUNT; i++)
        assert_true(dial_with(pair, &keys) != 0);
    wait_for(pair, &pair->accepted_count, SILENT_COUNT);
    (void)dial_as_node_2(pair);
    wait_for(pair, &pair->hello_count, 1);
}

static void test_peers_newer_connection_of_a_node_replaces_the_older(void **state)
{
    struct pair *pair = *state;
    pair->older = dial_as_node_2(pair);
    wait_for(pair, &pair->hello_count, 1);
    const uint64_t newer = dial_as_node_2(pair);
    wait_for(pair, &pair->hello_count, 2);
    wait_for(pair, &pair->older_closed_count, 1);
    assert_true(wire_send(pair->stranger, newer, FRAME_PEER_RAFT, BYTES_LITERAL("new")));
    wire_flush(pair->stranger);
    wait_for(pair, &pair->heard_count, 1);
}

/* Whoever holds a member's key is that one, and nobody else is. */
static void test_peers_a_member_speaks_as_itself_alone(void **state)
{
    static const struct {
        uint64_t key, from;
        bool is_heard;
    } cases[] = {{3, 2, false}, {2, 3, false}, {1, 2, false},
                 {3, 1, false}, {2, 2, true},  {3, 3, false}};
    struct pair *pair = *state;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++)
        expect_heard(pair, cases[i].key, cases[i].from, cases[i].is_heard);
}

/* Whoever knows the cluster's secret may be a thief, or a member that is newer than what this node
 * knows of. An older one tells which. */
static void test_peers_a_stranger_is_heard_when_a_member_has_told_of_him(void **state)
{
    struct pair *pair = *state;
    struct msg_member members[3];
    for (uint64_t i = 0; i < 3; i++)
        members[i] = (struct msg_member){
            .node = i + 1, .peer_address = BYTES_LITERAL("127.0.0.1:1"), .key = open_key(i + 1)};
    expect_heard(pair, 3, 3, false);
    pair->told = (struct list){members, 3};
    expect_heard(pair, 3, 3, false); /* his own word counts for nothing */
    expect_heard(pair, 2, 2, true);
    expect_heard(pair, 3, 3, true);
    expect_heard(pair, 4, 3, false);
    expect_heard(pair, 4, 4, false);
    peers_set(pair->peers, pair->members, 2, 3, 0); /* he has left since */
    expect_heard(pair, 3, 3, false);
}

/* Then all that it knows may have been replaced while it was down. */
static void test_peers_strangers_are_heard_by_who_has_long_heard_no_member(void **state)
{
    enum { TICK = 500000, LONG_US = 5000000 };
    struct pair *pair = *state;
    const uint64_t begin_us = pair->now_us += 3 * TICK; /* a pause, after which it waits anew */
    for (; pair->now_us < begin_us + LONG_US - TICK; pair->now_us += TICK) {
        peers_tick(pair->peers, pair->now_us);
        expect_heard(pair, 3, 3, false);
    }
    peers_tick(pair->peers, pair->now_us += TICK);
    peers_tick(pair->peers, pair->now_us += TICK);
    expect_heard(pair, 3, 3, true);
    pair->told = (struct list){pair->members, 2};
    expect_heard(pair, 2, 2, true);
    expect_heard(pair, 3, 3, false);
}

/* Two that were down together while the others went on with new ones: neither could tell. */
static void test_peers_strangers_are_heard_by_who_hears_no_quorum(void **state)
{
    enum { TICK = 500000, LONG_US = 5000000, VOTERS = 5 };
    struct pair *pair = *state;
    struct msg_member members[VOTERS];
    for (uint64_t i = 0; i < VOTERS; i++)
        members[i] = (struct msg_member){.node = i + 1,
                                         .peer_address = BYTES_LITERAL("127.0.0.1:1"),
                                         .key = open_key(i + 1),
                                         .votes = MEMBER_VOTES};
    peers_set(pair->peers, members, VOTERS, 5, 0);
    const uint64_t begin_us = pair->now_us += 3 * TICK;
    for (; pair->now_us < begin_us + LONG_US + 2 * TICK; pair->now_us += TICK) {
        peers_tick(pair->peers, pair->now_us);
        pair->told = (struct list){members, VOTERS};
        expect_heard(pair, 2, 2, true);
    }
    pair->told = (struct list){NULL, 0};
    expect_heard(pair, 6, 6, true);
    pair->told = (struct list){members, VOTERS};
    expect_heard(pair, 3, 3, true);
    expect_heard(pair, 7, 7, false); /* one of three would know him */
}

/* A foreign cluster's members hold other secrets, and come no further than the handshake. */
static void test_peers_of_another_cluster_are_never_met(void **state)
{
    struct pair *pair = *state;
    struct wire_keys keys = keys_of(2);
    keys.prologue.byte[5] = 1;
    pair->older = dial_by(pair, &keys, 2);
    wait_for(pair, &pair->older_closed_count, 1);
    assert_int_equal(pair->hello_count, 0);
    (void)dial_as_node_2(pair);
    wait_for(pair, &pair->hello_count, 1);
}

/* Node 2 listens, is dialled, and has dialled. */
static void link_both_ways(struct pair *pair)
{
    static const struct wire_options options;
    static char address[32];
    uint16_t port;
    assert_int_equal(wire_new(&options, &pair->listener, NULL), PAWL_OK);
    assert_int_equal(wire_listen(pair->listener, "127.0.0.1:0", TAG_LISTENER, &port, NULL),
                     PAWL_OK);
    meet_as(pair->listener, 2);
    snprintf(address, sizeof address, "127.0.0.1:%u", (unsigned)port);
    pair->members[1].peer_address = bytes_string(address);
    peers_set(pair->peers, pair->members, 2, 0, 0);
    pair->older = dial_as_node_2(pair);
    wait_for(pair, &pair->hello_count, 1);
    wait_for(pair, &pair->dialled_count, 1);
}

static void stop_listening(struct pair *pair)
{
    wire_free(pair->listener);
    pair->listener = NULL;
    wait_for(pair, &pair->dial_closed_count, 2); /* it broke, and then it was refused */
}

static void test_peers_refused_while_the_peer_is_heard_is_not_lost(void **state)
{
    struct pair *pair = *state;
    link_both_ways(pair);
    stop_listening(pair);
    assert_int_equal(pair->lost_count, 0);
    wire_close(pair->stranger, pair->older);
    wait_for(pair, &pair->lost_count, 1);
}

static void test_peers_closed_and_then_refused_is_lost(void **state)
{
    struct pair *pair = *state;
    link_both_ways(pair);
    wire_close(pair->stranger, pair->older);
    wait_for(pair, &pair->older_closed_count, 1);
    assert_int_equal(pair->lost_count, 0);
    stop_listening(pair);
    wait_for(pair, &pair->lost_count, 1);
}

/* One of two nodes that know each other. */
struct side {
    struct wire *wire;
    struct peers *peers;
    char address[32];
    size_t frame_count, closed_count;
    size_t answer_count; /* of frames: over the connection that this side has dialled */
    size_t news_count[PEERS_DOUBLED + 1];
    bool is_deaf; /* what others say over connections that they have dialled is lost on its way */
};

static void side_begin(struct side *side, uint64_t node, uint8_t process)
{
    static const struct wire_options options;
    uint16_t port;
    assert_int_equal(wire_new(&options, &side->wire, NULL), PAWL_OK);
    assert_int_equal(wire_listen(side->wire, "127.0.0.1:0", TAG_LISTENER, &port, NULL), PAWL_OK);
    snprintf(side->address, sizeof side->address, "127.0.0.1:%u", (unsigned)port);
    const struct peers_self self = {.cluster = {{7}},
                                    .node = node,
                                    .peer_address = bytes_string(side->address),
                                    .process = {{(uint8_t)node, process}},
                                    .keys = keys_of(node)};
    meet_as(side->wire, node);
    side->peers = peers_new(side->wire, &self, TAG_DIAL);
    assert_non_null(side->peers);
}

static void side_turn(struct side *side, uint64_t now_us)
{
    const struct wire_event *events;
    uint64_t node;
    const size_t count = wire_take(side->wire, &events);
    for (size_t i = 0; i < count; i++) {
        if (side->is_deaf && events[i].kind == WIRE_FRAME && events[i].tag == TAG_LISTENER)
            continue;
        side->frame_count += events[i].kind == WIRE_FRAME;
        side->answer_count += events[i].kind == WIRE_FRAME && events[i].tag == TAG_DIAL;
        side->closed_count += events[i].kind == WIRE_CLOSED;
        const enum peers_news news = peers_event(side->peers, &events[i], now_us, &node);
        side->news_count[news]++;
    }
    peers_tick(side->peers, now_us);
    wire_flush(side->wire);
}

/* Until each has received so many frames more. */
static void talk(struct side sides[2], size_t frame_count, uint64_t now_us)
{
    const size_t wanted[2] = {sides[0].frame_count + frame_count,
                              sides[1].frame_count + frame_count};
    const time_t deadline = time(NULL) + PATIENCE_S;
    while (sides[0].frame_count < wanted[0] || sides[1].frame_count < wanted[1]) {
        side_turn(&sides[0], now_us);
        side_turn(&sides[1], now_us);
        struct pollfd fds[2] = {{.fd = wire_fd(sides[0].wire), .events = POLLIN},
                                {.fd = wire_fd(sides[1].wire), .events = POLLIN}};
        assert_true(time(NULL) < deadline);
        (void)poll(fds, 2, 1000);
    }
}

/* Until the counter is there, while time passes. */
static void talk_until(struct side sides[2], const size_t *counter, size_t wanted, uint64_t *now_us)
{
    const time_t deadline = time(NULL) + PATIENCE_S;
    while (*counter < wanted) {
        side_turn(&sides[0], *now_us);
        side_turn(&sides[1], *now_us += TICK_US);
        struct pollfd fds[2] = {{.fd = wire_fd(sides[0].wire), .events = POLLIN},
                                {.fd = wire_fd(sides[1].wire), .events = POLLIN}};
        assert_true(time(NULL) < deadline);
        (void)poll(fds, 2, 1);
    }
}

/* Until each has heard the other one, and that it was heard. */
static void hear_each_other(struct side sides[2], uint64_t now_us)
{
    const time_t deadline = time(NULL) + PATIENCE_S;
    size_t answers[2], others[2];
    for (size_t i = 0; i < 2; i++) {
        answers[i] = sides[i].answer_count;
        others[i] = sides[i].frame_count - answers[i];
    }
    for (size_t i = 0; i < 2; i++)
        while (sides[i].answer_count == answers[i] ||
               sides[i].frame_count - sides[i].answer_count == others[i]) {
            side_turn(&sides[0], now_us);
            side_turn(&sides[1], now_us);
            struct pollfd fds[2] = {{.fd = wire_fd(sides[0].wire), .events = POLLIN},
                                    {.fd = wire_fd(sides[1].wire), .events = POLLIN}};
            assert_true(time(NULL) < deadline);
            (void)poll(fds, 2, 10);
        }
}

static void know_each_other(struct side sides[2])
{
    struct msg_member members[2];
    for (uint64_t i = 0; i < 2; i++) {
        side_begin(&sides[i], i + 1, 1);
        members[i] = (struct msg_member){
            .node = i + 1, .peer_address = bytes_string(sides[i].address), .key = open_key(i + 1)};
    }
    for (size_t i = 0; i < 2; i++)
        peers_set(sides[i].peers, members, 2, 0, 0);
}

static void say_to(struct side *side, uint64_t node)
{
    const struct bytes body = BYTES_LITERAL("something");
    peers_send(side->peers, node, FRAME_PEER_RAFT, &body, 1);
}

static void side_end(struct side *side)
{
    wire_free(side->wire);
    peers_free(side->peers);
}

/* Two followers, until one of them wants a vote. */
static void test_peers_with_nothing_to_say_keep_their_connection(void **state)
{
    enum { SECONDS = 20, SECOND_US = 1000 * 1000, HELLOS = 2 };
    struct side sides[2] = {{0}, {0}};
    uint64_t now_us = SECOND_US;
    (void)state;
    know_each_other(sides);
    talk(sides, HELLOS, now_us); /* one over each connection */
    for (int second = 0; second < SECONDS; second++)
        hear_each_other(sides, now_us += SECOND_US);
    assert_int_equal(sides[0].closed_count + sides[1].closed_count, 0);
    assert_int_equal(sides[0].news_count[PEERS_LOST] + sides[1].news_count[PEERS_LOST], 0);
    for (size_t i = 0; i < 2; i++)
        side_end(&sides[i]);
}

/* Although it hears the other one all the time. */
static void test_peers_who_is_not_heard_dials_again(void **state)
{
    struct side sides[2] = {{0}, {0}};
    uint64_t now_us = 1000 * 1000;
    (void)state;
    know_each_other(sides);
    talk(sides, 2, now_us);
    sides[1].is_deaf = true;
    talk_until(sides, &sides[0].closed_count, 1, &now_us);
    sides[1].is_deaf = false;
    const size_t heard_count = sides[1].news_count[PEERS_FRAME];
    talk_until(sides, &sides[1].news_count[PEERS_FRAME], heard_count + 1, &now_us);
    for (size_t i = 0; i < 2; i++)
        side_end(&sides[i]);
}

/* A newcomer knows nobody. Its member dials it, and it answers over a connection of its own. */
static void test_peers_who_is_dialled_by_a_member_dials_back(void **state)
{
    struct side sides[2] = {{0}, {0}};
    uint64_t now_us = 1000 * 1000;
    (void)state;
    for (uint64_t i = 0; i < 2; i++)
        side_begin(&sides[i], i + 1, 1);
    const struct msg_member newcomer = {
        .node = 2, .peer_address = bytes_string(sides[1].address), .key = open_key(2)};
    peers_set(sides[0].peers, &newcomer, 1, 0, 0);
    talk(sides, 2, now_us);
    say_to(&sides[1], 1);
    talk_until(sides, &sides[0].news_count[PEERS_FRAME], 2, &now_us);
    for (size_t i = 0; i < 2; i++)
        side_end(&sides[i]);
}

/* Both come back elsewhere at once. Each knows where the other was, and one address to call. */
static void test_peers_find_each_other_at_new_addresses(void **state)
{
    struct side sides[2] = {{0}, {0}};
    uint64_t now_us = 1000 * 1000;
    (void)state;
    for (uint64_t i = 0; i < 2; i++)
        side_begin(&sides[i], i + 1, 1);
    const struct msg_member gone[2] = {
        {.node = 1, .peer_address = BYTES_LITERAL("127.0.0.1:1"), .key = open_key(1)},
        {.node = 2, .peer_address = BYTES_LITERAL("127.0.0.1:1"), .key = open_key(2)}};
    for (size_t i = 0; i < 2; i++)
        peers_set(sides[i].peers, gone, 2, 0, 0);
    peers_call(sides[0].peers, bytes_string(sides[1].address));
    for (size_t i = 0; i < 2; i++)
        talk_until(sides, &sides[i].news_count[PEERS_FRAME], 1, &now_us);
    for (uint64_t i = 0; i < 2; i++) {
        const size_t heard_count = sides[1 - i].news_count[PEERS_FRAME];
        say_to(&sides[i], 2 - i);
        talk_until(sides, &sides[1 - i].news_count[PEERS_FRAME], heard_count + 1, &now_us);
    }
    for (size_t i = 0; i < 2; i++)
        side_end(&sides[i]);
}

/* It learns it from whoever can tell, and from a node of another process not at all. */
static void test_peers_tell_a_node_that_has_left(void **state)
{
    struct side sides[2] = {{0}, {0}};
    uint64_t now_us = 1000 * 1000;
    (void)state;
    know_each_other(sides);
    talk(sides, 2, now_us);
    peers_set(sides[0].peers, NULL, 0, 0, 2);
    talk_until(sides, &sides[1].news_count[PEERS_REMOVED], 1, &now_us);
    for (size_t i = 0; i < 2; i++)
        side_end(&sides[i]);
}

/* A copy of node 2's directory runs beside it. */
static void test_peers_refuse_the_second_process_of_a_node(void **state)
{
    struct side sides[2] = {{0}, {0}}, copy[2] = {{0}, {0}};
    const time_t deadline = time(NULL) + PATIENCE_S;
    uint64_t now_us = 1000 * 1000;
    (void)state;
    know_each_other(sides);
    talk(sides, 2, now_us);
    side_begin(&copy[0], 2, 2);
    const struct msg_member first = {
        .node = 1, .peer_address = bytes_string(sides[0].address), .key = open_key(1)};
    peers_set(copy[0].peers, &first, 1, 0, 0);
    while (copy[0].news_count[PEERS_DOUBLED] == 0) {
        assert_true(time(NULL) < deadline);
        side_turn(&sides[0], now_us);
        side_turn(&sides[1], now_us);
        side_turn(&copy[0], now_us += TICK_US);
        struct pollfd fds[3] = {{.fd = wire_fd(sides[0].wire), .events = POLLIN},
                                {.fd = wire_fd(sides[1].wire), .events = POLLIN},
                                {.fd = wire_fd(copy[0].wire), .events = POLLIN}};
        (void)poll(fds, 3, 1);
    }
    assert_int_equal(copy[0].news_count[PEERS_FRAME], 0);
    assert_int_equal(sides[1].news_count[PEERS_DOUBLED], 0);
    side_end(&copy[0]);
    for (size_t i = 0; i < 2; i++)
        side_end(&sides[i]);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)
        TEST(test_peers_strangers_do_not_keep_a_node_out),
        TEST(test_peers_newer_connection_of_a_node_replaces_the_older),
        TEST(test_peers_a_member_speaks_as_itself_alone),
        TEST(test_peers_a_stranger_is_heard_when_a_member_has_told_of_him),
        TEST(test_peers_strangers_are_heard_by_who_has_long_heard_no_member),
        TEST(test_peers_strangers_are_heard_by_who_hears_no_quorum),
        TEST(test_peers_of_another_cluster_are_never_met),
        TEST(test_peers_refused_while_the_peer_is_heard_is_not_lost),
        TEST(test_peers_closed_and_then_refused_is_lost),
        TEST(test_peers_with_nothing_to_say_keep_their_connection),
        TEST(test_peers_who_is_not_heard_dials_again),
        TEST(test_peers_who_is_dialled_by_a_member_dials_back),
        TEST(test_peers_find_each_other_at_new_addresses),
        TEST(test_peers_tell_a_node_that_has_left),
        TEST(test_peers_refuse_the_second_process_of_a_node),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
