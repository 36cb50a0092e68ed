/* Sealed wires over real loopback sockets: both sides are driven by one loop, which keeps what each
 * has seen. As in a cluster they seal with different libraries.
 */
#include <setjmp.h>
#include <sodium.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include <arpa/inet.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "node/host/records_openssl.h"
#include "wire/connection.h"
#include "wire/wire.h"

enum { ROUNDS_MAX = 20000, POLL_MS = 5, DIAL_MS = 5000, CLIENTS_MAX = 200 };

/* What a wire has told its owner. */
struct side {
    struct wire *wire;
    struct wire_keys keys;
    bool is_shy; /* leaves whom it meets */
    size_t met_count, frame_count, closed_count;
    uint64_t connection; /* the newest one */
    struct noise_key peer;
    char reason[80];
};

struct bed {
    struct side server, client;
    char address[32];
};

/* Around the sizes of blocks and records, and some of many records. */
static const size_t sizes[] = {0,     1,     100,   4079,  4080,  4096,   16384,  65500,  65511,
                               65512, 65519, 65520, 65535, 65536, 131072, 262144, 999999, 3};
enum { SIZE_COUNT = sizeof sizes / sizeof sizes[0] };

static struct record_port *openssl; /* the server's */

static uint8_t pattern(size_t frame, size_t at)
{
    return (uint8_t)(frame * 131 + at * 7 + (at >> 8));
}

static struct wire_keys keys_of(uint8_t number, struct bytes prologue)
{
    struct noise_key secret;
    memset(secret.byte, number, sizeof secret.byte);
    struct wire_keys keys = {.plane = 2, .self = noise_keys_of(&secret)};
    if (prologue.size > 0)
        memcpy(keys.prologue.byte, prologue.data, prologue.size);
    return keys;
}

static void side_open(struct side *side, uint8_t number, struct bytes prologue,
                      const struct record_port *records)
{
    struct pawl_diag diag;
    *side = (struct side){.keys = keys_of(number, prologue)};
    assert_int_equal(wire_new(&(struct wire_options){.records = records}, &side->wire, &diag),
                     PAWL_OK);
    assert_true(prologue.size == 0 || wire_meet(side->wire, &side->keys));
}

/* Without a prologue a side meets nobody. */
static void bed_open(struct bed *bed, struct bytes server, struct bytes client)
{
    uint16_t port = 0;
    struct pawl_diag diag;
    side_open(&bed->server, 1, server, openssl);
    side_open(&bed->client, 2, client, NULL);
    assert_int_equal(wire_listen(bed->server.wire, "127.0.0.1:0", 7, &port, &diag), PAWL_OK);
    snprintf(bed->address, sizeof bed->address, "127.0.0.1:%u", port);
}

static void bed_close(struct bed *bed)
{
    wire_free(bed->client.wire);
    wire_free(bed->server.wire);
}

static uint64_t dial(struct bed *bed)
{
    const uint64_t connection =
        wire_dial(bed->client.wire, bytes_string(bed->address), 3, DIAL_MS, &bed->client.keys);
    assert_true(connection != 0);
    return connection;
}

static void check_frame(struct side *side, const struct wire_event *event)
{
    const size_t frame = side->frame_count++;
    assert_int_equal(event->type, 9);
    assert_int_equal(event->body.size, sizes[frame % SIZE_COUNT]);
    for (size_t at = 0; at < event->body.size; at++)
        if (event->body.data[at] != pattern(frame, at))
            fail_msg("frame %zu differs at %zu", frame, at);
}

static void take(struct side *side)
{
    const struct wire_event *events;
    const size_t count = wire_take(side->wire, &events);
    for (size_t i = 0; i < count; i++)
        switch (events[i].kind) {
        case WIRE_ACCEPTED:
        case WIRE_DIALLED:
            side->connection = events[i].connection;
            break;
        case WIRE_MET:
            assert_int_equal(events[i].plane, PLANE_CLIENT);
            side->met_count++;
            side->peer = events[i].peer;
            if (side->is_shy)
                wire_close(side->wire, events[i].connection);
            break;
        case WIRE_FRAME:
            check_frame(side, &events[i]);
            break;
        case WIRE_CLOSED:
            side->closed_count++;
            snprintf(side->reason, sizeof side->reason, "%.*s", (int)events[i].reason.size,
                     (const char *)events[i].reason.data);
            break;
        }
    wire_flush(side->wire);
}

static void turn(struct bed *bed)
{
    struct pollfd fds[2] = {{.fd = wire_fd(bed->server.wire), .events = POLLIN},
                            {.fd = wire_fd(bed->client.wire), .events = POLLIN}};
    poll(fds, 2, POLL_MS);
    take(&bed->server);
    take(&bed->client);
}

/* Go on until a count of a side has come so far. */
static void run_until(struct bed *bed, const size_t *count, size_t enough)
{
    for (int i = 0; i < ROUNDS_MAX && *count < enough; i++)
        turn(bed);
    assert_true(*count >= enough);
}

static void send_frame(struct side *side, size_t frame)
{
    const size_t size = sizes[frame % SIZE_COUNT];
    uint8_t *body = malloc(size + 1);
    assert_non_null(body);
    for (size_t at = 0; at < size; at++)
        body[at] = pattern(frame, at);
    assert_true(wire_send(side->wire, side->connection, 9, bytes_of(body, size)));
    free(body);
}

static void send_frames(struct side *side, size_t count)
{
    for (size_t frame = 0; frame < count; frame++)
        send_frame(side, frame);
}

static const struct bytes ours = BYTES_INITIAL("cluster"), theirs = BYTES_INITIAL("another"),
                          none = {NULL, 0};

static void test_both_know_each_other_and_frames_arrive_whole(void **state)
{
    (void)state;
    struct bed bed;
    bed_open(&bed, ours, ours);
    bed.client.connection = dial(&bed);
    send_frames(&bed.client, SIZE_COUNT); /* before anybody is known */
    run_until(&bed, &bed.server.frame_count, SIZE_COUNT);
    assert_memory_equal(bed.server.peer.byte, bed.client.keys.self.open.byte, NOISE_KEY_BYTES);
    assert_memory_equal(bed.client.peer.byte, bed.server.keys.self.open.byte, NOISE_KEY_BYTES);
    send_frames(&bed.server, SIZE_COUNT);
    run_until(&bed, &bed.client.frame_count, SIZE_COUNT);
    assert_int_equal(bed.server.met_count + bed.client.met_count, 2);
    assert_int_equal(bed.server.closed_count + bed.client.closed_count, 0);
    bed_close(&bed);
}

/* Nothing that tells who has dialled leaves before the owner had a look at whom it has met. */
static void test_who_leaves_at_once_stays_unknown(void **state)
{
    (void)state;
    struct bed bed;
    bed_open(&bed, ours, ours);
    bed.client.is_shy = true;
    bed.client.connection = dial(&bed);
    send_frames(&bed.client, 3);
    run_until(&bed, &bed.server.closed_count, 1);
    assert_int_equal(bed.client.met_count, 1);
    assert_int_equal(bed.server.met_count + bed.server.frame_count, 0);
    bed_close(&bed);
}

/* Each pair of sides that do not fit ends in words, and nothing is taken for a frame. */
static void test_who_does_not_fit_is_refused(void **state)
{
    (void)state;
    const struct bytes pairs[][2] = {{ours, theirs}, {none, ours}};
    for (size_t i = 0; i < sizeof pairs / sizeof pairs[0]; i++) {
        struct bed bed;
        bed_open(&bed, pairs[i][0], pairs[i][1]);
        bed.client.connection = dial(&bed);
        send_frames(&bed.client, 2);
        run_until(&bed, &bed.client.closed_count, 1);
        run_until(&bed, &bed.server.closed_count, 1);
        assert_int_equal(bed.server.met_count + bed.server.frame_count, 0);
        assert_true(bed.server.reason[0] != '\0');
        bed_close(&bed);
    }
}

static int socket_of(struct sockaddr_in *address, uint16_t port)
{
    const int fd = socket(AF_INET, SOCK_STREAM, 0);
    assert_true(fd >= 0);
    *address = (struct sockaddr_in){
        .sin_family = AF_INET, .sin_port = htons(port), .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    return fd;
}

/* Frames as they are over a path, text, a preamble of no plane, one of another version. */
static void test_who_comes_without_a_seal_is_closed_unheard(void **state)
{
    (void)state;
    static const struct bytes beginnings[] = {
        BYTES_INITIAL("\0\0\0\0\1\0\0\0\0\0\0\0\1\0\0\0"), BYTES_INITIAL("GET / HTTP/1.1\r\n\r\n"),
        BYTES_INITIAL("\xffpawl\1\0\0"), BYTES_INITIAL("\xffpawl\1\7\0"),
        BYTES_INITIAL("\xffpawl\2\2\0")};
    for (size_t i = 0; i < sizeof beginnings / sizeof beginnings[0]; i++) {
        struct bed bed;
        struct sockaddr_in address;
        bed_open(&bed, ours, ours);
        const int fd = socket_of(&address, (uint16_t)atoi(strchr(bed.address, ':') + 1));
        assert_int_equal(connect(fd, (struct sockaddr *)&address, sizeof address), 0);
        assert_true(send(fd, beginnings[i].data, beginnings[i].size, 0) > 0);
        run_until(&bed, &bed.server.closed_count, 1);
        assert_int_equal(bed.server.met_count + bed.server.frame_count, 0);
        assert_true(bed.server.reason[0] != '\0');
        close(fd);
        bed_close(&bed);
    }
}

static void test_a_storm_is_greeted(void **state)
{
    (void)state;
    struct bed bed;
    bed_open(&bed, ours, ours);
    for (size_t i = 0; i < CLIENTS_MAX; i++)
        (void)dial(&bed);
    run_until(&bed, &bed.server.met_count, CLIENTS_MAX);
    assert_int_equal(bed.client.met_count, CLIENTS_MAX);
    assert_int_equal(bed.server.closed_count, 0);
    bed_close(&bed);
}

/* Wires end while their handshakes are at every stage. */
static void test_ends_amid_handshakes_are_clean(void **state)
{
    (void)state;
    for (size_t turns = 0; turns < 12; turns++) {
        struct bed bed;
        bed_open(&bed, ours, ours);
        for (size_t i = 0; i < 20; i++)
            (void)dial(&bed);
        for (size_t i = 0; i < turns; i++) {
            turn(&bed);
            wire_close(bed.server.wire, bed.server.connection);
        }
        bed_close(&bed);
    }
}

static _Atomic size_t handshake_step_count;

void __real_seal_greet(struct seal *seal);
void __wrap_seal_greet(struct seal *seal);
void __wrap_seal_greet(struct seal *seal)
{
    handshake_step_count++;
    __real_seal_greet(seal);
}

/* The handshake thread would use the connection after the owner has freed it. */
static void test_a_closed_connection_starts_no_handshake(void **state)
{
    (void)state;
    struct bed bed;
    struct sockaddr_in address;
    bed_open(&bed, ours, ours);
    const int fd = socket_of(&address, (uint16_t)atoi(strchr(bed.address, ':') + 1));
    assert_int_equal(connect(fd, (struct sockaddr *)&address, sizeof address), 0);
    while (bed.server.connection == 0)
        turn(&bed);
    struct pollfd received = {.fd = wire_fd(bed.server.wire), .events = POLLIN};
    struct seal *seal = seal_dial(&bed.client.keys);
    assert_int_equal(send(fd, seal->said.data, seal->said.size, 0), seal->said.size);
    seal_free(seal);
    assert_int_equal(poll(&received, 1, ROUNDS_MAX * POLL_MS), 1);
    wire_close(bed.server.wire, bed.server.connection);
    while (bed.server.wire->connection_count > 0) /* until the reaper has finished */
        poll(NULL, 0, POLL_MS);

    handshake_step_count = 0;
    run_until(&bed, &bed.server.closed_count, 1);
    (void)dial(&bed); /* the thread works in order, and each side of this one takes two steps */
    run_until(&bed, &bed.server.met_count, 1);
    assert_int_equal(handshake_step_count, 4);
    close(fd);
    bed_close(&bed);
}

/* What was to be flushed to him is not said to the next one. */
static void test_who_has_gone_takes_nobody_with_him(void **state)
{
    (void)state;
    struct bed bed;
    struct pollfd gone = {.events = POLLIN};
    uint64_t at_server[2], at_client[2];
    bed_open(&bed, ours, ours);
    for (size_t i = 0; i < 2; i++) {
        at_client[i] = dial(&bed);
        run_until(&bed, &bed.server.met_count, i + 1);
        at_server[i] = bed.server.connection;
    }
    for (size_t i = 0; i < 2; i++) {
        bed.server.connection = at_server[i];
        send_frame(&bed.server, 0);
    }
    wire_close(bed.client.wire, at_client[0]);
    while (wire_send(bed.server.wire, at_server[0], 9, none)) { /* it does not know yet */
        gone.fd = wire_fd(bed.server.wire);
        poll(&gone, 1, POLL_MS);
    }
    wire_flush(bed.server.wire);
    run_until(&bed, &bed.client.frame_count, 1);
    run_until(&bed, &bed.client.closed_count, 1);
    assert_int_equal(bed.client.closed_count, 1);
    bed_close(&bed);
}

/* ---- somebody between the two ---- */

struct between {
    int listener, down, up; /* to who dialled; to the server */
    char address[32];
    size_t passed[2], changed_at; /* upwards */
    uint8_t said[4096];           /* so too, as far as there is room */
};

static void between_open(struct between *between, struct bed *bed)
{
    struct sockaddr_in address;
    socklen_t size = sizeof address;
    between->listener = socket_of(&address, 0);
    assert_int_equal(bind(between->listener, (struct sockaddr *)&address, sizeof address), 0);
    assert_int_equal(listen(between->listener, 1), 0);
    assert_int_equal(getsockname(between->listener, (struct sockaddr *)&address, &size), 0);
    snprintf(between->address, sizeof between->address, "127.0.0.1:%u", ntohs(address.sin_port));
    bed->client.connection =
        wire_dial(bed->client.wire, bytes_string(between->address), 3, DIAL_MS, &bed->client.keys);
    between->down = accept(between->listener, NULL, NULL);
    assert_true(between->down >= 0);
    between->up = socket_of(&address, (uint16_t)atoi(strchr(bed->address, ':') + 1));
    assert_int_equal(connect(between->up, (struct sockaddr *)&address, sizeof address), 0);
}

static void between_close(struct between *between)
{
    close(between->listener);
    close(between->down);
    close(between->up);
}

static void pass_on(struct between *between, int from, int to, bool is_upwards)
{
    uint8_t bytes[4096];
    const ssize_t size = recv(from, bytes, sizeof bytes, MSG_DONTWAIT);
    if (size == 0)
        shutdown(to, SHUT_WR);
    if (size <= 0)
        return;
    size_t *passed = &between->passed[is_upwards];
    if (is_upwards && between->changed_at >= *passed &&
        between->changed_at < *passed + (size_t)size)
        bytes[between->changed_at - *passed] ^= 1;
    if (is_upwards && *passed + (size_t)size <= sizeof between->said)
        memcpy(between->said + *passed, bytes, (size_t)size);
    *passed += (size_t)size;
    (void)send(to, bytes, (size_t)size, MSG_NOSIGNAL);
}

/* A changed byte ends the connection, or is part of a size and holds it up; never does the server
 * see what was not sent. */
static void test_whoever_changes_a_byte_gains_nothing(void **state)
{
    (void)state;
    enum { PLACES = 251, TURNS = 60 }; /* all that goes up: 8 + 34 + 66 bytes, and a record */
    for (size_t place = 0; place < PLACES; place += 7) {
        struct bed bed;
        struct between between = {.changed_at = place};
        bed_open(&bed, ours, ours);
        between_open(&between, &bed);
        send_frames(&bed.client, 3);
        for (size_t i = 0; i < TURNS && bed.server.closed_count == 0; i++) {
            turn(&bed);
            pass_on(&between, between.down, between.up, true);
            pass_on(&between, between.up, between.down, false);
        }
        assert_true(between.passed[true] <= PLACES);
        assert_int_equal(bed.server.frame_count, 0);
        bed_close(&bed);
        between_close(&between);
    }
}

/* What goes up once both know each other is held back, a frame in each record, and goes on as a row
 * of deeds says: a digit passes that record on, 'h' half of the next one, 'r' sends the first one
 * back to who has sealed it. */
static const struct deeds {
    const char *row;
    size_t frames_most; /* that the server may take; what came with a wrong record it need not */
} deeds[] = {{"012", 3}, {"102", 0}, {"0012", 1}, {"02", 1}, {"0120", 3}, {"01h", 2}, {"r", 0}};

struct held {
    uint8_t bytes[512];
    size_t ends[3]; /* of records, each behind the one before */
};

static void hold(struct between *between, struct side *client, struct held *held)
{
    size_t size = 0;
    for (size_t i = 0; i < 3; i++) {
        send_frame(client, i);
        wire_flush(client->wire);
        held->ends[i] =
            (i > 0 ? held->ends[i - 1] : 0) + 2 + FRAME_HEAD_BYTES + sizes[i] + NOISE_TAG_BYTES;
    }
    while (size < held->ends[2]) {
        const ssize_t more = recv(between->down, held->bytes + size, held->ends[2] - size, 0);
        assert_true(more > 0);
        size += (size_t)more;
    }
}

static void act(const struct between *between, const struct held *held, const char *row)
{
    for (size_t passed = 0; *row != '\0'; row++, passed++) {
        const size_t record = *row == 'h' ? passed : *row == 'r' ? 0 : (size_t)(*row - '0');
        const size_t begin = record > 0 ? held->ends[record - 1] : 0;
        const size_t size = (held->ends[record] - begin) / (*row == 'h' ? 2 : 1);
        const int to = *row == 'r' ? between->down : between->up;
        assert_int_equal(send(to, held->bytes + begin, size, MSG_NOSIGNAL), size);
    }
}

static void test_records_count_in_their_order_once_and_one_way(void **state)
{
    (void)state;
    for (size_t i = 0; i < sizeof deeds / sizeof deeds[0]; i++) {
        struct bed bed;
        struct between between = {.changed_at = SIZE_MAX};
        struct held held;
        bed_open(&bed, ours, ours);
        between_open(&between, &bed);
        while (bed.server.met_count == 0) {
            turn(&bed);
            pass_on(&between, between.down, between.up, true);
            pass_on(&between, between.up, between.down, false);
        }
        hold(&between, &bed.client, &held);
        act(&between, &held, deeds[i].row);
        run_until(&bed, &bed.server.frame_count, i == 0 ? 3 : 0);
        shutdown(between.up, SHUT_WR);
        run_until(&bed,
                  deeds[i].row[0] == 'r' ? &bed.client.closed_count : &bed.server.closed_count, 1);
        assert_true(bed.server.frame_count <= deeds[i].frames_most);
        assert_int_equal(bed.client.frame_count, 0);
        bed_close(&bed);
        between_close(&between);
    }
}

/* All that one connection has said is said again to the same server. */
static void test_a_connection_cannot_be_repeated(void **state)
{
    (void)state;
    struct bed bed;
    struct between between = {.changed_at = SIZE_MAX};
    struct sockaddr_in address;
    bed_open(&bed, ours, ours);
    between_open(&between, &bed);
    send_frames(&bed.client, 3);
    while (bed.server.frame_count < 3) {
        turn(&bed);
        pass_on(&between, between.down, between.up, true);
        pass_on(&between, between.up, between.down, false);
    }
    const int again = socket_of(&address, (uint16_t)atoi(strchr(bed.address, ':') + 1));
    assert_int_equal(connect(again, (struct sockaddr *)&address, sizeof address), 0);
    assert_int_equal(send(again, between.said, between.passed[true], 0), between.passed[true]);
    run_until(&bed, &bed.server.closed_count, 1);
    assert_int_equal(bed.server.met_count, 1);
    assert_int_equal(bed.server.frame_count, 3);
    close(again);
    bed_close(&bed);
    between_close(&between);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_both_know_each_other_and_frames_arrive_whole),
        cmocka_unit_test(test_who_leaves_at_once_stays_unknown),
        cmocka_unit_test(test_who_does_not_fit_is_refused),
        cmocka_unit_test(test_who_comes_without_a_seal_is_closed_unheard),
        cmocka_unit_test(test_a_storm_is_greeted),
        cmocka_unit_test(test_ends_amid_handshakes_are_clean),
        cmocka_unit_test(test_a_closed_connection_starts_no_handshake),
        cmocka_unit_test(test_who_has_gone_takes_nobody_with_him),
        cmocka_unit_test(test_whoever_changes_a_byte_gains_nothing),
        cmocka_unit_test(test_records_count_in_their_order_once_and_one_way),
        cmocka_unit_test(test_a_connection_cannot_be_repeated),
    };
    openssl = records_openssl_new();
    if (sodium_init() < 0 || openssl == NULL)
        return 1;
    const int failed_count = cmocka_run_group_tests(tests, NULL, NULL);
    records_openssl_free(openssl);
    return failed_count;
}
